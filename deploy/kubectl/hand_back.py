"""The command hand-back: which nodes need it, and when sluice may be removed. node_move.py has each node's steps."""
from __future__ import annotations

import argparse
import re
from concurrent.futures import ThreadPoolExecutor

import move
import table_file
from errand import LABEL, NotYet
from kubectl import AT_ONCE, BACK, SERVE, Failure, Json, Kubectl
from node_move import HAND_OVER, NodeMove
from proxies import Proxies, holds
from sluice_pod import SluicePod
from terminal import names, say


def add_options(parser: argparse.ArgumentParser) -> None:
    move.add_options(parser)
    parser.add_argument("--image", default="", metavar="IMAGE",
                        help="if sluice was deleted: its image, to remove its rules (default: the one of the last take-over)")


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


def remove_table_files(proxies: Proxies, nodes: list[str], timeout: float) -> None:
    """After all switches, which must not wait for this."""
    marked = [node for node in nodes if table_file.is_marked(proxies, node)]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        for node, line in zip(marked, pool.map(lambda node: table_file.remove(proxies, node, timeout), marked)):
            if line:
                say(f"{node}: {line}")


def warn_if_outdated(proxies: Proxies) -> None:
    cluster = re.search(r'"gitVersion": *"v1\.(\d+)', proxies.kubectl.attempt("get", "--raw=/version").out)
    if cluster and 0 < proxies.minor_version() < int(cluster[1]):
        say(f"warning: kube-proxy's image has version 1.{proxies.minor_version()}, and the cluster 1.{cluster[1]}: upgrade it")


def report_end(proxies: Proxies) -> None:
    say(f"kube-proxy serves all nodes{', and its DaemonSet is as it was' * bool(proxies.bindings)}. To finish:")
    if release := proxies.release_name():
        say(f"  helm uninstall {release} --namespace={proxies.kubectl.namespace}")
    elif proxies.installed:
        say("  remove sluice with the tool that has installed it")
    say(f"  kubectl label nodes --all {BACK}-")


def run(kubectl: Kubectl, options: argparse.Namespace) -> int:
    proxies = Proxies(kubectl, options)

    def needs_it(node: str) -> bool:
        if not proxies.bindings:
            return False
        if proxies.has(node, SERVE) or proxies.moving(node):
            return True
        if node not in proxies.movable or proxies.has(node, BACK):
            return False
        if proxies.installed:
            return proxies.is_sluices(node)
        # If kube-proxy has returned after sluice was deleted, nothing has removed sluice's rules.
        return node not in proxies.kube_proxies or not any(binding.is_bound() for binding in proxies.bindings)

    def is_up(node: Json) -> bool:
        """A kubelet that says that its node is not ready still runs pods, and the cause may be sluice."""
        return holds(node, "Ready") or holds(node, "Ready", "False")

    if not proxies.bindings:
        expect_no_sluice(proxies, options)
        options.nodes = []
    work = move.Round(proxies, options, needs_it, is_up)
    warn_if_outdated(proxies)
    work.run(NodeMove.hand_back)
    if not options.dry_run:
        proxies.let_ipvs_be_flushed()
        report_errands(kubectl)
        proxies = Proxies(kubectl, options)  # nodes may have joined meanwhile
        rest = sorted(filter(needs_it, proxies.nodes))
        back = [node for node in sorted(proxies.nodes) if not needs_it(node) and is_up(proxies.nodes[node])]
        remove_table_files(proxies, back, options.timeout)
        if rest and not proxies.installed:
            say(f"still without a working proxy: {names(rest)}")
        elif rest:
            say(f"sluice is still needed on {names(rest)}: do not uninstall it yet.")
        else:
            proxies.release(options.timeout)
            report_end(proxies)
        if rest and not options.nodes:
            return work.conclude() or 1
    return work.conclude()
