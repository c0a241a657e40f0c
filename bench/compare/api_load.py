"""What a proxy costs a real API server with many Nodes, and how soon it notices that the server has died behind a TCP proxy.

The servers and kube-proxy (nftables mode) run in a private network of this machine, and sluice in a virtual machine."""
import argparse
import collections
import contextlib
import json
import select
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

import layout
from api import SERVICES, SLICES, service_object, slice_object

from cluster import KUBECONFIG, Cluster  # type: ignore
from check import Node  # type: ignore

TREE = Path(__file__).resolve().parents[2]
AUDIT = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, users: ['system:kube-proxy']}]\n"
START_S, NOTICE_MAX_S = 60, 120


class Relay:
    """A TCP proxy. After freeze(), its present connections stay open and carry nothing."""

    def __init__(self, target: int) -> None:
        self.target = target
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self.listener.getsockname()[1]
        self.connections = self.frozen = self.bytes = 0
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            client = self.listener.accept()[0]
            self.connections += 1
            threading.Thread(target=self.carry, args=(client, self.connections), daemon=True).start()

    def carry(self, client: socket.socket, number: int) -> None:
        with client, socket.create_connection(("127.0.0.1", self.target)) as server, contextlib.suppress(OSError):
            while True:
                for source in select.select([client, server], [], [])[0]:
                    data = source.recv(65536)
                    if not data:
                        return
                    if number > self.frozen:
                        self.bytes += len(data)
                        (server if source is client else client).sendall(data)

    def seconds_to_notice(self, ret: list[str]) -> None:
        """Freezes at the worst moment: just after a sign of life."""
        before = self.bytes
        while self.bytes == before:
            time.sleep(0.05)
        time.sleep(0.2)
        self.frozen, began = self.connections, time.monotonic()
        while self.connections == self.frozen and time.monotonic() - began < NOTICE_MAX_S:
            time.sleep(0.1)
        ret.append(f"{time.monotonic() - began:.0f}" if self.connections > self.frozen else f"over {NOTICE_MAX_S}")


def node_object(i: int) -> dict[str, Any]:
    images = [{"names": [f"registry.example/app-{n}@sha256:{hash((i, n)) % 16 ** 15:064x}"], "sizeBytes": n} for n in range(30)]
    return {"metadata": {"name": f"node{i}", "labels": {"kubernetes.io/hostname": f"node{i}"}},
            "status": {"addresses": [{"type": "InternalIP", "address": f"10.200.{i // 250}.{i % 250 + 1}"}], "images": images}}


def fill(cluster: Any, nodes: int) -> None:
    for i in range(nodes):
        cluster.ask("POST", "/api/v1/nodes", node_object(i))
    cluster.ask("POST", SERVICES, service_object("web", "10.96.0.80"))
    cluster.ask("POST", SLICES, slice_object("web", "web", ["10.244.2.2"]))


def options(cluster: Any, name: str, host: str, relay: Relay) -> list[str]:
    cluster.write(name, KUBECONFIG % (host, relay.port, "client-certificate: proxy.crt, client-key: proxy.key"))
    return ["--kubeconfig=" + cluster.path(name), "--hostname-override=node0", "--conntrack-max-per-core=0"]


def requests(cluster: Any) -> collections.Counter[str]:
    with open(cluster.path("audit.log")) as log:
        entries = [json.loads(line) for line in log if line.endswith("\n")]
    return collections.Counter(entry["userAgent"].partition("/")[0] for entry in entries if entry["stage"] == "RequestReceived")


def measure(cluster: Any, relays: dict[str, Relay], minutes: int) -> None:
    def row(title: str, cells: list[object]) -> None:
        print(f"{title:44}" + "".join(f"{cell!s:>12}" for cell in cells), flush=True)

    while not relays["sluice"].connections:
        time.sleep(1)
    time.sleep(START_S)
    start = requests(cluster)
    row("", list(relays))
    row("a start: requests", [start[name] for name in relays])
    row("a start: kB", [relay.bytes // 1000 for relay in relays.values()])
    time.sleep(60 * minutes)
    row(f"{minutes} idle minutes: requests", [(requests(cluster) - start)[name] for name in relays])
    results: list[list[str]] = [[] for _ in relays]
    threads = [threading.Thread(target=relay.seconds_to_notice, args=(ret,)) for relay, ret in zip(relays.values(), results)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    row("seconds until a dead server is noticed", [ret[0] for ret in results])


def main() -> None:
    parser = argparse.ArgumentParser(prog="api-load", description=__doc__)
    parser.add_argument("--nodes", type=int, default=1000)
    parser.add_argument("--minutes", type=int, default=16)
    parser.add_argument("--sluice", default=str(TREE / "build/src/sluice"))
    args = parser.parse_args()
    kernel = subprocess.check_output([TREE / "tools/kernel-of", "bookworm"], text=True).strip()
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        cluster = Cluster(folder, "etcd", "kube-apiserver", layout.HOST)
        cluster.write("audit.yaml", AUDIT)
        cluster.start_etcd()
        cluster.start_api("--audit-policy-file=audit.yaml", "--audit-log-path=audit.log")
        cluster.ready()
        fill(cluster, args.nodes)
        relays = {name: Relay(cluster.port) for name in ("kube-proxy", "sluice")}
        ours = options(cluster, "sluice.conf", layout.HOST, relays["sluice"])
        node = Node(layout.HOST, [TREE / "tools/vm-run", "--net", "--kernel", kernel, "--timeout", "0", "--",
                                  TREE / "test/real-api/node.py"])
        cluster.run("kube-proxy", ["kube-proxy", *options(cluster, "kube-proxy.conf", "127.0.0.1", relays["kube-proxy"]),
                                   "--proxy-mode=nftables"])
        node.ask("start", args.sluice, "run", *ours)
        measure(cluster, relays, args.minutes)
        node.end()


main()
