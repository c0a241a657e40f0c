"""The events of the move from kube-proxy to sluice and back, by the commands of docs/migration.md."""
import json
import os
import re
import subprocess
import time

import chart
import rig
from clients import answers

LOGS = os.path.join(os.path.abspath(os.environ.get("OUT", os.path.join(chart.TREE, "out/cluster"))), "logs")
BEFORE = os.path.join(LOGS, "kube-proxy.json")  # the spec of its DaemonSet, from `replace` for `back`
MODE = os.environ.get("MODE") or "ipvs"
NODES = ("node1", "node2")
KUBELETS = {"KUBE-FIREWALL", "KUBE-KUBELET-CANARY", "KUBE-IPTABLES-HINT"}
TABLE_FILE = "/etc/modprobe.d/0-0-sluice.conf"
LIMIT = 600  # seconds


def kubectl(*words):
    return chart.output("kubectl", *words)


def on_node(node, command):
    """The node looks for this file, and runs it."""
    path = os.path.join(LOGS, node + ".run")
    with open(path + ".new", "w") as f:
        f.write(command)
    os.rename(path + ".new", path)


def until(holds, complaint):
    rig.until(holds, complaint, LIMIT, 1)


def ask_node(node, command):
    path = os.path.join(LOGS, node + ".said")
    on_node(node, "{ %s; } >%s.new 2>&1; mv %s.new %s" % (command, path, path, path))
    until(lambda: os.path.exists(path), node + " does not answer")
    with open(path) as f:
        os.remove(path)
        return f.read()


def plugin(*words, code=0, program=("kubectl", "sluice")):
    """Returns what it prints, which move.log gets too."""
    lines = []
    with subprocess.Popen([*program, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        for line in process.stdout:
            lines.append(line)
            with open(os.path.join(LOGS, "move.log"), "a") as f:
                f.write(time.strftime("%T ", time.gmtime()) + line)
    assert code in (None, process.returncode), "".join(lines)
    return "".join(lines)


def proxy_pods():
    return kubectl("get", "pods", chart.WHERE, "--selector=k8s-app=kube-proxy", "--output=name").split()


def proxy_spec():
    return json.loads(kubectl("get", "daemonset/kube-proxy", chart.WHERE, "--output=json"))["spec"]


def errands():
    return kubectl("get", "pods", chart.WHERE, "--selector=sluice/errand", "--output=jsonpath={.items[*].status.phase}").split()


def uninstall():
    chart.output("helm", "uninstall", "sluice", chart.WHERE)
    kubectl("label", "nodes", "--all", "sluice/back-")


def objections():
    """The install takes no node, even while kube-proxy's pods are replaced. Then an objection that plan has, and a firewall.
    Without virtual servers, doctor finds that only once sluice serves."""
    chart.install("--wait", chart.LIMIT)
    kubectl("delete", "pods", chart.WHERE, "--selector=k8s-app=kube-proxy")
    until(lambda: "OK: kube-proxy serves node1, node2" in plugin("status", code=None), "kube-proxy does not return")
    assert not any("sluice" in ask_node(node, "nft list tables") for node in NODES)
    spec, pods = proxy_spec(), proxy_pods()
    kubectl("annotate", "service/web", "sluice/scheduler=none")
    said = plugin("take-over", code=1)
    assert "node1: objections" in said and "default/web" in said and "node2: asking" not in said, said
    assert (proxy_spec(), proxy_pods()) == (spec, pods)
    kubectl("annotate", "service/web", "sluice/scheduler-")

    kubectl("expose", "deployment/web", "--name=blocked", "--cluster-ip=10.96.0.81", "--port=80", "--target-port=8080")
    ask_node("node1", "nft 'table ip wall { chain in { type filter hook input priority 0; ip daddr 10.96.0.81 drop; }; }'")
    said = plugin("take-over", code=1)
    assert "blocks" in said and "node2: asking" not in said, said
    assert len(proxy_pods()) == len(NODES) and not chart.serves(), said
    ask_node("node1", "nft delete table ip wall")
    kubectl("delete", "service/blocked")
    plugin("hand-back")
    assert proxy_spec() == spec
    uninstall()


def firewalls():
    """Two that let a nat rule's connections pass and not those of IPVS, by conditions that doctor cannot judge."""
    chart.install("--wait", chart.LIMIT)
    spec = proxy_spec()
    for hook in ("input", "forward"):
        assert not ask_node("node1", f"nft 'table ip wall {{ chain c {{ type filter hook {hook} priority -1; "
                                     "meta l4proto tcp ct original ip saddr 10.244.0.0/16 ct original proto-dst 443 "
                                     "ct status ! dnat drop; }; }'")
        said = plugin("take-over", code=1)
        assert "from a pod to a cluster IP with a remote backend worked before" in said and "node2: asking" not in said, said
        assert "  doctor:" not in said and len(proxy_pods()) == len(NODES) and not chart.serves(), said
        ask_node("node1", "nft delete table ip wall")
    plugin("hand-back")
    assert proxy_spec() == spec
    uninstall()


def prepare():
    """kube-proxy refuses a Service without endpoints by rules, which must be no objection."""
    subprocess.run(["kubectl", "create", "service", "clusterip", "empty", "--tcp=80"], capture_output=True)
    with open(BEFORE, "w") as f:
        json.dump(proxy_spec(), f)
    assert leftovers("node1")


def replace():
    if chart.RELEASED:
        chart.install_released()
        plugin("take-over", program=[chart.RELEASED + "/deploy/kubectl-sluice"])
    else:
        chart.install()
        assert "untested" not in plugin("take-over")
        check_unprivileged()
        for node in NODES:  # `node` loads ip_vs at boot
            assert "conn_tab_bits=17" in ask_node(node, "cat " + TABLE_FILE), node


def check_unprivileged():
    """As the node's kernel sees the daemon: three capabilities, a seccomp filter, and the pod's own PID namespace.
    It is not process 1 there, which would miss a signal while it starts."""
    for node in NODES:
        status = ask_node(node, "cat /proc/$(pgrep --oldest --exact sluice)/status")
        for line in (r"CapPrm:\t0+3400", r"CapBnd:\t0+3400", r"NoNewPrivs:\t1", r"Seccomp:\t2", r"NSpid:\t\d+\t(?!1$)\d+"):
            assert re.search(f"(?m)^{line}$", status), (node, line, status)
        assert ask_node(node, "cat /proc/sys/net/ipv4/tcp_early_demux") == "0\n", "sluice cannot write sysctls"


def returns_told():
    return len(kubectl("get", "events", "--all-namespaces", "--field-selector=reason=KubeProxyReturned", "--output=name").split())


def let_kube_proxy_return():
    """kube-proxy's DaemonSet is written again, as by `kubeadm upgrade`."""
    told = returns_told()
    with open(BEFORE) as f:
        kubectl("patch", "daemonset/kube-proxy", chart.WHERE, "--type=json",
                "--patch=" + json.dumps([{"op": "replace", "path": "/spec", "value": json.load(f)}]))
    until(lambda: returns_told() > told, "there is no Event")
    until(lambda: all("kube-proxy serves" in state.stderr for state in chart.states()), "sluice does not yield")
    if MODE == "ipvs":  # in the other modes, open connections keep sluice's table
        until(lambda: not any("sluice" in ask_node(node, "nft list tables").split() for node in NODES), "sluice's rules stay")


def returns():
    let_kube_proxy_return()
    plugin("take-over")


def leaves():
    """In the end, the DaemonSet is put back as take-over had left it, so that its image can remove the rules."""
    bound = json.loads(kubectl("get", "daemonset/kube-proxy", chart.WHERE, "--output=json"))
    kubectl("label", "nodes", "--all", "sluice/serve-")
    let_kube_proxy_return()
    kubectl("delete", "daemonset/kube-proxy", chart.WHERE, "--cascade=foreground")
    address = kubectl("expose", "deployment/web", "--name=after", "--port=80", "--target-port=8080",
                      "--output=jsonpath={.spec.clusterIP}")
    until(lambda: chart.serves(all), "sluice does not serve again")
    until(lambda: answers((address, 80, "")), "a new Service does not answer")
    bound["metadata"] = {key: bound["metadata"][key] for key in ("name", "namespace", "labels", "annotations")}
    chart.output("kubectl", "create", "--filename=-", input=json.dumps(bound))
    plugin("take-over")
    kubectl("delete", "service/after")


def leftovers(node):
    rules = ask_node(node, "for i in iptables ip6tables; do $i-nft-save; $i-legacy-save; done; ipset list -n; nft list tables")
    return set(re.findall(r"KUBE-[\w-]+|kube-proxy", rules)) - KUBELETS


def check_replaced():
    for node in NODES:
        assert not leftovers(node), (node, leftovers(node))
    chart.rolled_out()  # take-over has restarted sluice's pods, to give them their priority
    assert not proxy_pods() and chart.daemonset(".status.numberReady") == str(len(NODES))
    assert chart.daemonset(".spec.template.spec.priorityClassName") == "system-node-critical"
    assert not errands()


def back():
    refusal = subprocess.run(["helm", "uninstall", "sluice", chart.WHERE], capture_output=True, text=True)
    assert refusal.returncode and "hand-back" in refusal.stderr, refusal
    assert "flushed" not in plugin("hand-back")
    pods = proxy_pods()
    uninstall()
    kubectl("rollout", "status", "daemonset/kube-proxy", chart.WHERE, chart.LIMIT)
    assert proxy_pods() == pods, "kube-proxy's pods were restarted"


def check_back():
    with open(BEFORE) as f:
        assert proxy_spec() == json.load(f)
    until(lambda: "Running" not in errands(), "the clean-up does not end")
    assert set(errands()) <= {"Succeeded"}
    for node in NODES:
        left = ask_node(node, "nft list tables; ls /run/sluice; cat /proc/net/ip_vs; ip -o link")
        assert not re.search("sluice$|journal", left, re.M), left
        assert not ask_node(node, f"! test -e {TABLE_FILE} || echo left"), node
        assert MODE == "ipvs" or not re.search("TCP|kube-ipvs0", left), left
