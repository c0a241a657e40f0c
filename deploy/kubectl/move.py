"""take-over and hand-back: which nodes, in which order, and what is said at the end."""
from __future__ import annotations

import argparse
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable

import objections
from binding import spec_of
from errand import INTERRUPTED, LABEL, NotYet
from kubectl import BACK, SERVE, Failure, Json, Kubectl
from node_move import HAND_OVER, PRINTING, NodeMove
from proxies import Proxies, holds, owner
from sluice_pod import SluicePod
from terminal import count, names, say
from views import AT_ONCE


def positive(text: str) -> int:
    if not text.isdecimal() or not int(text):
        raise argparse.ArgumentTypeError(f"{text} is not a whole number of 1 or more")
    return int(text)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("nodes", nargs="*", metavar="NODE", help="only these nodes")
    parser.add_argument("--dry-run", action="store_true", help="say what would happen on each node, and switch none")
    parser.add_argument("--parallel", type=positive, default=1, metavar="N", help="after the first node, N at a time (1)")
    parser.add_argument("--timeout", type=positive, default=180, metavar="SECONDS", help="for each step on a node (180)")
    parser.add_argument("--kube-proxy", action="append", default=[], metavar="NAME",
                        help="a DaemonSet of kube-proxy in kube-system; may be repeated (default: all that run that program)")


def add_take_over_options(parser: argparse.ArgumentParser) -> None:
    add_options(parser)
    parser.add_argument("--accept-policy-gaps", action="store_true",
                        help="go on although NetworkPolicy has gaps with IPVS that kube-proxy's mode does not have")
    parser.add_argument("--force", action="store_true", help="go on in spite of objections")


def choose(proxies: Proxies, options: argparse.Namespace, needs_it: Callable[[str], bool],
           is_up: Callable[[Json], bool]) -> tuple[list[str], list[str]]:
    """The nodes to work on, those that a run has left unfinished first; and those that are down."""
    unknown = [node for node in options.nodes if node not in proxies.nodes]
    if unknown:
        raise Failure(f"there is no node {names(unknown)}", 2)
    nodes = list(dict.fromkeys(options.nodes)) or sorted(filter(needs_it, proxies.nodes))
    nodes.sort(key=lambda node: not proxies.moving(node))
    down = [node for node in nodes if not is_up(proxies.nodes[node])]
    return [node for node in nodes if node not in down], down


def each(proxies: Proxies, options: argparse.Namespace, nodes: list[str], step: Callable[[NodeMove], None]) -> list[str]:
    """The first node goes alone. After a failure no further node is begun, except in a dry run. Returns those that are done."""
    done: list[str] = []
    failed = threading.Event()

    def one(node: str) -> None:
        if INTERRUPTED.is_set() or (failed.is_set() and not options.dry_run):
            return
        move, start = NodeMove(proxies, options, node), time.monotonic()
        try:
            step(move)
        except BaseException as error:
            failed.set()
            if not isinstance(error, Failure) or INTERRUPTED.is_set():
                raise
            with PRINTING:
                say(f"{node}: {error}", sys.stderr)
        else:
            done.append(node)
            if not options.dry_run:
                move.tell(f"done in {time.monotonic() - start:.0f} s ({len(done)} of {len(nodes)})")

    with ThreadPoolExecutor(options.parallel) as pool:
        try:
            list(pool.map(one, nodes[:1]))
            list(pool.map(one, nodes[1:]))
        except KeyboardInterrupt:
            INTERRUPTED.set()
            say("interrupted. Run the command again: a node may be switched but not yet checked and cleaned up.", sys.stderr)
            raise
    return done


def conclude(options: argparse.Namespace, nodes: list[str], done: list[str], down: list[str]) -> int:
    if down:
        say(f"not ready, and left as they are: {names(down)}. Run the command again when they are back, or deleted.", sys.stderr)
    if len(done) < len(nodes):
        rest = names([node for node in nodes if node not in done])
        say(f"would stop at: {rest}" if options.dry_run else f"stopped. Not done: {rest}. Run it again to continue.", sys.stderr)
    if options.dry_run:
        say("This was a dry run: no node was switched.")
    return int(bool(down) or len(done) < len(nodes))


def refuse_impossible(proxies: Proxies, options: argparse.Namespace) -> None:
    """Before anything changes."""
    proxies.refuse_managed()
    if proxies.old_chart:
        serves = any(node in proxies.scheduled and proxies.is_sluices(node) for node in proxies.nodes)
        if serves and not options.dry_run and proxies.bind():
            say("kube-proxy is kept off the nodes that sluice serves.")
        raise Failure("the chart or manifest is older than this plug-in: upgrade it, then run this command again")
    fixed = sorted(node for node, pod in proxies.kube_proxies.items() if node in (options.nodes or proxies.with_pod)
                   and owner(pod) not in [binding.name for binding in proxies.bindings])
    if fixed:
        raise Failure(f"on {names(fixed)}, kube-proxy is a static pod or belongs to no DaemonSet that was named, so nothing was "
                      "changed: docs/migration.md says how to replace it")
    unsuited = [node for node in options.nodes if node in proxies.nodes and node not in proxies.with_pod]
    if unsuited:
        raise Failure(f"sluice cannot run on {names(unsuited)}: its DaemonSet has no pod there", 2)


def move_over(proxies: Proxies, options: argparse.Namespace) -> tuple[list[str], list[str], list[str]]:
    """One round. Returns its nodes, those that are done, and those that are down."""
    def needs_it(node: str) -> bool:
        done = proxies.is_sluices(node) and proxies.has(node, SERVE) and not proxies.moving(node)
        return node in proxies.with_pod and not done

    nodes, down = choose(proxies, options, needs_it, lambda node: holds(node, "Ready"))
    preparing, prepared = threading.Lock(), threading.Event()

    def prepare() -> None:
        with preparing:
            if not prepared.is_set():
                proxies.guard()
                if proxies.bind():
                    say(f"kube-proxy's DaemonSet now excludes nodes with the label {SERVE}=yes. New nodes still get kube-proxy.")
                prepared.set()

    announcer, targets = (proxies.find_announcer(), objections.targets(proxies.kubectl)) if nodes else ("", [])
    return nodes, each(proxies, options, nodes, lambda move: move.take_over(prepare, announcer, targets)), down


def complete(proxies: Proxies) -> bool:
    """Lets new nodes get sluice, once no node has kube-proxy. Returns whether that is a change."""
    waiting = [binding for binding in proxies.bindings if binding.is_bound() and not binding.selects()]
    if not waiting or proxies.kube_proxies or any(proxies.has(node, BACK) for node in proxies.with_pod & set(proxies.nodes)):
        return False
    for binding in waiting:
        binding.bind(whole=True)
    say("From now on, nodes that join get sluice. Keep upgrades from recreating kube-proxy's DaemonSet: with kubeadm, set\n"
        "  `proxy: {disabled: true}` in the ClusterConfiguration of the ConfigMap kubeadm-config.")
    if set(spec_of(proxies.sluice).get("nodeSelector", {})) - {"kubernetes.io/os"}:
        say(f"warning: a new node outside sluice's nodeSelector has no proxy until it gets the label {BACK}=yes")
    return True


def take_over(kubectl: Kubectl, options: argparse.Namespace) -> int:
    proxies = Proxies(kubectl, options)
    refuse_impossible(proxies, options)
    if proxies.managers():
        say(f"warning: {', '.join(proxies.managers())} may undo the change of kube-proxy's DaemonSet, and so the move.")
    unsuited = sorted(set(proxies.nodes) - proxies.with_pod)
    if unsuited and not options.nodes:
        say(f"left as they are, because sluice's DaemonSet has no pod there: {names(unsuited)}")
    seen = set(proxies.nodes)
    while True:  # nodes may join meanwhile
        nodes, done, down = move_over(proxies, options)
        if options.dry_run or len(done) < len(nodes):
            return conclude(options, nodes, done, down)
        proxies = Proxies(kubectl, options)
        if complete(proxies):
            proxies = Proxies(kubectl, options)
        if options.nodes or set(proxies.nodes) <= seen:
            break
        seen |= set(proxies.nodes)
    say(f"sluice serves {sum(map(proxies.is_sluices, proxies.nodes))} of {count(len(proxies.nodes), 'node')}.")
    return conclude(options, nodes, done, down)


def report_errands(kubectl: Kubectl) -> None:
    selector = f"--selector={LABEL}={HAND_OVER}"
    kubectl.run("delete", "pods", selector, "--field-selector=status.phase=Succeeded")
    pods = kubectl.get("pods", selector)["items"]
    for phase, text in (("Running", "connections still go through IPVS on {}. A pod there removes the rest when they have ended"),
                        ("Failed", "the clean-up has failed on {}. Name these nodes to repeat it")):
        nodes = sorted(pod["spec"]["nodeName"] for pod in pods
                       if pod["status"]["phase"] == phase and "deletionTimestamp" not in pod["metadata"])
        if nodes:
            say(f"{text.format(names(nodes))}:\n  kubectl --namespace={kubectl.namespace} logs {selector} --prefix")


def expect_no_sluice(proxies: Proxies, options: argparse.Namespace) -> None:
    """Without a DaemonSet of kube-proxy, this command can start none."""
    def is_kube_proxys(node: str) -> bool:
        try:
            state = SluicePod(proxies, node, options.timeout).state()
        except (NotYet, Failure):
            return False
        return state.get("reason") == "ProxyAtWork" and not state["handOver"]

    nodes = sorted(proxies.with_pod)
    with ThreadPoolExecutor(AT_ONCE) as pool:
        rest = [node for node, fine in zip(nodes, pool.map(is_kube_proxys, nodes)) if not fine]
    if rest:
        raise Failure(f"there is no DaemonSet of kube-proxy in kube-system, and sluice is still needed on {names(rest)}.\n"
                      "Start kube-proxy there: sluice hands the node over by itself. Then run this command again.")


def hand_back(kubectl: Kubectl, options: argparse.Namespace) -> int:
    proxies = Proxies(kubectl, options)

    def needs_it(node: str) -> bool:
        return bool(proxies.bindings) and (proxies.is_sluices(node) or proxies.has(node, SERVE) or bool(proxies.moving(node)))

    def is_up(node: Json) -> bool:
        """A kubelet that says that its node is not ready still runs pods, and the cause may be sluice."""
        return holds(node, "Ready") or holds(node, "Ready", "False")

    if not proxies.bindings:
        expect_no_sluice(proxies, options)
        options.nodes = []
    nodes, down = choose(proxies, options, needs_it, is_up)
    if nodes and proxies.uses_nftables():
        say("warning: in nftables mode, kube-proxy flushes IPVS when it starts, which cuts the open connections through\n"
            "  Services. With `mode: iptables` in its ConfigMap, none is cut.")
    done = each(proxies, options, nodes, NodeMove.hand_back)
    if not options.dry_run:
        report_errands(kubectl)
        proxies = Proxies(kubectl, options)  # nodes may have joined meanwhile
        rest = sorted(filter(needs_it, proxies.nodes))
        if rest:
            say(f"sluice is still needed on {names(rest)}: do not uninstall it yet.")
        else:
            proxies.release(options.timeout)
            say(f"kube-proxy serves all nodes{', and its DaemonSet is as it was' * bool(proxies.bindings)}. To remove sluice:\n"
                f"  helm uninstall sluice --namespace={kubectl.namespace}\n  kubectl label nodes --all {BACK}-")
    return conclude(options, nodes, done, down)
