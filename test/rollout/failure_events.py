"""failure_events.py PROXY [EVENT...]: one run of ./failures, inside its virtual machine. Prints a line of JSON with the figures.

It plays the kubelet and the node controller; docs/dev/testing.md explains their timings."""
import collections
import glob
import json
import os
import re
import resource
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
import app_events  # noqa: E402
import idle_events  # noqa: E402
import rig  # noqa: E402
import world as w  # noqa: E402 (no __pycache__ in the tree)
from traffic import Client, Traffic  # noqa: E402

NOTICED = (0.25, 0.5, 0.75)  # seconds until the kubelet sees that a process has ended: it looks once a second
RESTART = 2                  # seconds from then until the pod listens and is ready again
GRACE = 50                   # kube-controller-manager's --node-monitor-grace-period
OUTAGE = 90
LATE = 2                     # seconds that the last node is late in a roll-out
GROUP = 4                    # seconds between two groups of new pods
FLOOD = 6                    # seconds that a blocked pod connects
NODES = range(1, w.NODES + 1)
LAST = w.NODES               # the node that is late, or loses power
NODE_PORT = 30080
NAME_SERVICE = ("10.96.0.53", 53)
DNS = {"name": "dns", "port": 53, "protocol": "UDP"}
BLOCKED = {"dropped": ("10.2.1.3", "drop"), "rejected": ("10.2.1.4", "reject with tcp reset")}
MODULES = ("veth bridge dummy nf_conntrack_netlink nfnetlink_log nft_log nft_limit nft_ct nft_nat nft_masq nft_chain_nat "
           "nft_fib_inet nft_reject_inet nft_reject_ipv4")


class NameServer(w.Pod):
    def listen(self):
        self.listener = w.socket_in("pods%d" % self.node, socket.SOCK_DGRAM)
        self.listener.bind((self.ip, 53))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            self.listener.sendto(self.name.encode(), self.listener.recvfrom(100)[1])


class Cluster(w.World):
    """The world of roll-outs with either proxy, hosts outside, a node port and two name servers."""

    def __init__(self, proxy):
        super().__init__(tempfile.mkdtemp())
        self.proxy, _, options = proxy.partition(":")
        self.is_default = proxy == "sluice"
        self.add_host("outside", "outside", ["10.9.0.10%d" % i for i in NODES])
        for i in NODES:
            w.must("ip -n n%d link set eth0 address 02:00:00:00:00:0%d" % (i, i))
        for i in NODES:
            for j in set(NODES) - {i}:  # no ARP that fails, so no ICMP error tells of a dead node
                w.must("ip -n n%d neigh replace 10.9.0.%d lladdr 02:00:00:00:00:0%d dev eth0 nud permanent" % (i, j, j))
        self.put_service("web", w.VIP, "NodePort", {**w.HTTP, "nodePort": NODE_PORT})
        self.put_service("names", NAME_SERVICE[0], "ClusterIP", DNS)
        self.name_servers = [NameServer("names-%d" % i, i, 253) for i in (1, LAST)]
        for _ in range(8):
            self.add_pod()
        self.publish()
        self.publish_names()
        for i in NODES:
            self.start(i, "--cluster-cidr 10.0.0.0/14 --nodeport-addresses 10.9.0.0/24 --conntrack-max-per-core 0 "
                          "--kube-api-content-type application/json " + options)
            os.mkdir("/sys/fs/cgroup/n%d" % i)
            with open("/sys/fs/cgroup/n%d/cgroup.procs" % i, "w") as f:
                f.write(str(self.sluices[i].pid))

    def command(self, daemon):
        if self.proxy == "sluice":
            return super().command(daemon)
        return [os.environ["KUBERNETES"] + "/kube-proxy", "--proxy-mode", self.proxy]

    def put_service(self, name, ip, kind, port, annotations=None):
        self.api.put(rig.service_object(name, [ip], [port], annotations=annotations, type=kind))

    def publish_names(self):
        self.put_slice("names", [pod.endpoint() for pod in self.name_servers], DNS, 53)

    def set_ready(self, node, ready):
        for pod in self.pods + self.name_servers:
            if pod.node == node:
                pod.ready = ready
        self.publish()
        self.publish_names()

    def await_answers(self):
        """Until each client is answered by each pod, and nothing fails. So an event inherits nothing from the one before."""
        end = time.monotonic() + 600
        for clients, pods in ((web_clients(NODES), self.pods), (name_clients(NODES), self.name_servers)):
            for client in clients:
                seen = set()
                while seen != {pod.name for pod in pods}:
                    assert all(p.poll() is None for p in self.sluices.values()), "a proxy has ended"
                    assert time.monotonic() < end, "%s is answered only by %s" % (client, seen)
                    with Traffic([client], 20) as traffic:
                        time.sleep(len(pods) / 20)
                    answers = {attempt.answer for attempt in traffic.attempts}
                    seen = set() if None in answers else seen | answers
                    time.sleep(0 if seen else 2)

    def metric(self, name):
        """Its sum over nodes and labels; None if the proxy has no such metric."""
        text = "".join(w.get("n%d" % i, ("127.0.0.1", 10249), "/metrics")[1] for i in NODES)
        values = re.findall(r"^%s(?:\{(?!ip_family=\"IPv6).*\})? (\S+)$" % name, text, re.MULTILINE)
        return sum(map(float, values)) if values else None

    def cpu(self, i):
        """Seconds that the node's proxy and its children have used."""
        with open("/sys/fs/cgroup/n%d/cpu.stat" % i) as f:
            return int(f.readline().split()[1]) / 1e6


def web_clients(nodes):
    return [client for i in nodes for client in (Client(i, "client%d" % i, "10.2.%d.2" % i, (w.VIP, 80)),
                                                 Client(i, "outside", "10.9.0.10%d" % i, ("10.9.0.%d" % i, NODE_PORT)))]


def name_clients(nodes):
    return [Client(i, "client%d" % i, "10.2.%d.2" % i, NAME_SERVICE, socket.SOCK_DGRAM) for i in nodes]


def figures(traffic, began):
    """last: seconds from `began` until the last attempt that failed was begun. slowest: of those that were answered."""
    results = collections.Counter(a.result for a in traffic.attempts)
    failed = [a for a in traffic.attempts if a.result not in ("answered", "broke")]
    return {"attempts": len(traffic.attempts), "failed": len(failed), "broke": results["broke"],
            "how": collections.Counter(a.result for a in failed),
            "by_node": [sum(a.client.node == i for a in failed) for i in NODES],
            "last": round(max((a.began - began for a in failed), default=0), 2),
            "slowest": round(max((a.took for a in traffic.attempts if a.result == "answered"), default=0), 3)}


def crash(cluster):
    with Traffic(web_clients(NODES), 10) as traffic:
        time.sleep(1)
        began = time.monotonic()
        for pod, noticed in zip(cluster.pods, NOTICED):
            pod.terminate()
            time.sleep(noticed)
            pod.ready = False
            cluster.publish()
            time.sleep(RESTART)
            pod.listen()
            pod.ready = True
            cluster.publish()
            time.sleep(2)
    return {"crash": figures(traffic, began)}


def roll_out(cluster):
    cluster.api.delay["n%d" % LAST] = LATE
    with Traffic(web_clients(NODES), 10) as traffic:
        time.sleep(1)
        began = time.monotonic()
        for _ in range(5):
            old = cluster.pods[:4]
            for pod in old:
                cluster.add_pod()
                pod.terminating = True
            cluster.publish()  # one change for the group, so that kube-proxy's --*-min-sync-period does not delay it
            for pod in old:
                pod.terminate()
            time.sleep(0.5)
            del cluster.pods[:4]
            cluster.publish()
            time.sleep(GROUP - 0.5)
    cluster.api.delay.clear()
    return {"rollout": figures(traffic, began)}


def outage(cluster):
    others = [i for i in NODES if i != LAST]
    with Traffic(web_clients(others), 5) as web, Traffic(name_clients(others), 5) as names:
        time.sleep(2)
        cluster.sluices[LAST].send_signal(signal.SIGSTOP)
        w.must("ip link set lan%d down" % LAST)
        began = time.monotonic()
        time.sleep(GRACE)
        cluster.set_ready(LAST, False)
        time.sleep(OUTAGE - GRACE)
        web.over = names.over = True
    w.must("ip link set lan%d up" % LAST)
    cluster.sluices[LAST].send_signal(signal.SIGCONT)
    cluster.set_ready(LAST, True)
    course = {"withdrawn": GRACE, "end": OUTAGE,
              "failed_at": sorted(round(a.began - began, 1) for a in web.attempts if a.result != "answered")}
    return {"outage": {**figures(web, began), **course}, "names": figures(names, began)}


def blocked(cluster):
    """A policy at the backends keeps one pod out, while the node's other clients go on."""
    rules = "".join("ip saddr %s tcp dport %d %s; " % (source, w.PORT, verdict) for source, verdict in BLOCKED.values())
    for i in NODES:
        w.must("ip netns exec pods%d nft 'table ip plugin { chain pods { type filter hook input priority 0; %s }; }'"
               % (i, rules))
    result = {}
    for name, (source, _) in BLOCKED.items():
        w.must("ip -n client1 addr add %s/24 dev eth0" % source)
        before = cluster.metric("sluice_ejections_total")
        with Traffic(web_clients([1]), 5) as others, Traffic([Client(1, "client1", source, (w.VIP, 80))], 1000) as flood:
            began, cpu = time.monotonic(), cluster.cpu(1)
            time.sleep(FLOOD)
            took, cpu, count = time.monotonic() - began, cluster.cpu(1) - cpu, len(flood.attempts)
        assert not any(a.sent for a in flood.attempts), "the policy let a connection pass"
        after = cluster.metric("sluice_ejections_total")
        result[name] = {"rate": round(count / took), "cpu": round(100 * cpu / took, 2), "others": figures(others, began),
                        "ejections": None if after is None else int(after - (before or 0))}
    return result


def idle(cluster):
    return {**idle_events.waiting(cluster, GRACE), **idle_events.living(cluster)}


def apps(cluster):
    return app_events.apps(cluster, GRACE)


EVENTS = {event.__name__: event for event in (crash, roll_out, outage, blocked, idle, apps, app_events.settings)}


def prepare(proxy):
    """Takes what the events need from the host now. Later, the clock would run on while a proxy waits for a file."""
    with open("/proc/sys/kernel/randomize_va_space", "w") as f:
        f.write("0")  # or QEMU translates a program anew at each start
    w.must("modprobe -a " + MODULES + " ip_vs ip_vs_rr" * (proxy != "nftables"))
    programs = ["sh", "ip", "nft", w.SLUICE if proxy == "sluice" else os.environ["KUBERNETES"] + "/kube-proxy"]
    files = ["/etc/ld.so.cache", "/etc/protocols", "/etc/services", "/etc/nsswitch.conf", *glob.glob("/etc/iproute2/*")]
    if proxy == "ipvs":
        programs += ["iptables", "ipset"]
        for match in "standard tcp udp set comment mark MARK conntrack addrtype MASQUERADE REJECT".split():
            files += glob.glob("/usr/lib/*/xtables/lib*_%s.so" % match)
    text = subprocess.run("ldd $(which %s)" % " ".join(programs), shell=True, capture_output=True, text=True).stdout
    for path in set(files + re.findall(r"/[^\s:]+", text)):
        if os.path.isfile(path):
            os.utime(path)  # the root is an overlay, which now copies the file into memory
    resource.setrlimit(resource.RLIMIT_NOFILE, (20000, 20000))


def main():
    proxy = sys.argv[1]
    prepare(proxy.partition(":")[0])
    cluster = Cluster(proxy)
    result = {"proxy": proxy, "kernel": os.uname().release}
    syncs = ["kubeproxy_sync_proxy_rules_duration_seconds_" + part for part in ("sum", "count")]
    try:
        cluster.await_answers()
        time.sleep(35)  # a start has been followed by a periodic sync
        for event in (EVENTS[name] for name in sys.argv[2:] or EVENTS):
            cluster.await_answers()
            print("%s: %s" % (proxy, event.__name__), file=sys.stderr, flush=True)
            before = [cluster.metric(name) for name in syncs] if event == roll_out else None
            result.update(event(cluster))
            if before:
                seconds, count = (cluster.metric(name) - old for name, old in zip(syncs, before))
                result["sync"] = round(seconds / max(count, 1), 3)
    except BaseException:
        print(cluster.last_logs(), file=sys.stderr)
        raise
    finally:
        for process in cluster.sluices.values():
            process.kill()
        if os.environ.get("LOGS"):
            for i in NODES:
                with open("%s/%s-n%d.log" % (os.environ["LOGS"], proxy, i), "w") as f:
                    f.write(cluster.log(i))
    print(json.dumps(result), flush=True)


if __name__ == "__main__":
    main()
