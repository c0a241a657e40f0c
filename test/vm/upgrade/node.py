#!/usr/bin/python3 -B
"""A node is upgraded from $RELEASED to $SLUICE under traffic. Each version gets the arguments, variables, capabilities and
sysctls of the container in its own deploy/kubernetes.yaml, and the same file of kube-proxy. A case is named after that file's
mode. Of the steps in docs/releases.md, only one applies: the Node has the label sluice/serve=yes."""
import json
import os
import sys
import time
from pathlib import Path

import yaml

import network
import release
import rig
import talk
from network import ADDRESS, FAMILIES

ROOT = Path(__file__).resolve().parents[3]
MODES = {"default": "", "ipvs": "ipvs"}
FIELDS = {"spec.nodeName": "node", "status.hostIP": ADDRESS["node"][4]}
BACKENDS = {"here": "node", "there": "far", "node": "node"}  # each with its node. The last one is in the host's network
WEB, DNS, STICKY = (rig.both(f"10.96.0.{n}", f"2001:db8:5::{n}") for n in (80, 10, 81))
BALANCER, EXTERNAL = (rig.both(f"203.0.113.{n}", f"2001:db8:2::{n}") for n in (10, 11))
NODE_PORT = 30080
WATCH_S = 70  # longer than --address-linger and --service-drain-limit


def slices(owner, protocols, backends, terminating=None):
    def endpoint(name, family):
        ends = name == terminating
        return rig.endpoint(ADDRESS[name][family], BACKENDS[name], ready=not ends, serving=True, terminating=ends)

    return [rig.slice_object(owner, rig.named_ports(protocols, 8080), [endpoint(name, family) for name in backends], family,
                             f"-{family}") for family in FAMILIES]


def objects():
    yield rig.service_object("web", WEB.values(), rig.named_ports(["tcp"], 80, nodePort=NODE_PORT), BALANCER.values(),
                             type="LoadBalancer", externalIPs=list(EXTERNAL.values()))
    yield from slices("web", ["tcp"], BACKENDS)
    yield rig.service_object("dns", DNS.values(), rig.named_ports(["tcp", "udp"], 53))
    yield from slices("dns", ["tcp", "udp"], ["here", "there"])
    yield rig.service_object("sticky", STICKY.values(), rig.named_ports(["tcp"], 80), sessionAffinity="ClientIP")
    yield from slices("sticky", ["tcp"], ["here", "there"])


def container(tree):
    """The words that start its process, up to the program, and the arguments."""
    things = yaml.safe_load_all((tree / "deploy/kubernetes.yaml").read_text())
    pod, = (thing["spec"]["template"]["spec"] for thing in things if thing and thing["kind"] == "DaemonSet")
    spec, = pod["containers"]
    variables = {v["name"]: v.get("value") or FIELDS[v["valueFrom"]["fieldRef"]["fieldPath"]] for v in spec["env"]}
    paths = {volume["name"]: volume.get("hostPath", {}).get("path", "") for volume in pod["volumes"]}
    mounts = [f"mount --mkdir --bind {paths[mount['name']]} {mount['mountPath']}" for mount in spec["volumeMounts"]
              if paths[mount["name"]].startswith("/proc/sys")]
    capabilities = "".join(",+" + name.lower() for name in spec["securityContext"]["capabilities"]["add"])
    script = "; ".join([*mounts, "mount --bind -o ro /proc/sys /proc/sys", 'exec "$@"'])
    before = ["unshare", "--mount", "sh", "-ec", script, "sh",
              "env", *map("=".join, variables.items()), "setpriv", "--no-new-privs", "--bounding-set=-all" + capabilities]
    return before, " ".join(spec["args"]).replace("$(NODE_NAME)", variables["NODE_NAME"])


class Node(talk.World):
    def __init__(self, folder, mode):
        super().__init__(folder)
        talk.own_folders("/var/lib/kube-proxy", "/host")
        rig.run("modprobe -a ip_vs nf_conntrack")
        self.net = network.Network(folder)
        node = rig.node_object("node", ADDRESS["node"].values())
        node["metadata"]["labels"] = {"sluice/serve": "yes"}
        self.net.api.put(node, *objects())
        Path("/var/lib/kube-proxy/kubeconfig.conf").write_text(json.dumps({
            "current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
            "clusters": [{"name": "c", "cluster": {"server": f"http://127.0.0.1:{self.net.api.port}"}}]}))
        Path("/var/lib/kube-proxy/config.conf").write_text(yaml.safe_dump({
            "apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration", "mode": mode,
            "clientConnection": {"kubeconfig": "/var/lib/kube-proxy/kubeconfig.conf"},
            "clusterCIDR": "10.244.0.0/16,2001:db8:a::/48"}))
        for name in BACKENDS:
            self.servers.add(self.net.spaces[name], name, ADDRESS[name].values(), [(8080, "tcp"), (8080, "udp")])
        self.servers.start()

    def ways(self, clients, *targets):
        return [talk.Way(self.net.spaces[client], None, addresses[family], port, protocol)
                for client in clients for addresses, port, protocol in targets for family in FAMILIES]

    def start(self):
        before, arguments = container(ROOT if os.environ["SLUICE"] == self.current else release.tree())
        self.sluice.launch([*before, *self.sluice.words(arguments)])
        self.sluice.await_ready()


def upgrade(n):
    """One pod of web terminates, and an operator has drained another. Both have connections."""
    n.start()
    time.sleep(3)
    ways = n.ways(["pod", "node"], (WEB, 80, "tcp"), (DNS, 53, "udp"))
    ways += n.ways(["pod", "node", "outside"], (ADDRESS["node"], NODE_PORT, "tcp"), (BALANCER, 80, "tcp"), (EXTERNAL, 80, "tcp"))
    clients = talk.Clients(n.servers, ways, n.ways(["pod", "node", "outside"], (STICKY, 80, "tcp")))
    homes = clients.homes()
    n.net.api.put(*slices("web", ["tcp"], BACKENDS, terminating="here"))
    n.sh(f"sluice drain {' '.join(ADDRESS['node'].values())} --limit 1h")
    time.sleep(5)

    n.upgrade(clients, WATCH_S)
    assert (now := clients.homes()) == homes, f"sticky clients have moved from {homes} to {now}"
    n.sh(f"sluice undrain {' '.join(ADDRESS['node'].values())}")
    rig.until(lambda: clients.call(ways[0]) == "node", "the drained pod does not return", pause_s=0.5)
    clients.round()


sys.exit(rig.main(__doc__, MODES, lambda name: rig.play(name, lambda folder: Node(folder, MODES[name]), upgrade)))
