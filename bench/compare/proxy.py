"""The proxy in the guest: how it is started, what it has used, and when it has finished its work."""
import re
import socket
import subprocess
import time
from pathlib import Path
from typing import Callable

import layout
import node

GROUP = Path("/sys/fs/cgroup/proxy")
LOG = Path("/run/proxy.log")
OPTIONS = ["--hostname-override", layout.NODE, "--cluster-cidr", layout.POD_RANGE, "--nodeport-addresses", "primary"]
# Each mode of kube-proxy also looks for what the other modes have left.
MODULES = """ip6t_REJECT ip_set_bitmap_port ip_set_hash_ip ip_set_hash_ipport ip_set_hash_ipportip ip_set_hash_ipportnet ip_vs_rr
    ipt_REJECT nf_conntrack_netlink nfnetlink_acct nfnetlink_log nft_chain_nat nft_compat nft_ct nft_fib_inet nft_limit nft_log
    nft_masq nft_nat nft_numgen nft_redir nft_reject_inet nft_reject_ipv4 nft_reject_ipv6 xt_MASQUERADE xt_addrtype xt_comment
    xt_conntrack xt_mark xt_set""".split()

LOOK = 0.5  # seconds between two looks at what the proxy has used
CALM = 25_000_000  # less than this between two looks is no work
CALM_LOOKS = 6  # longer than kube-proxy's pause between two syncs, and than sluice's drain without connections
BUSY_LOOKS = 30  # a proxy that is not calm is asked this seldom, because the answer costs it something


class Proxy:
    """It runs in a control group of its own, which counts its system calls and its children too."""

    def __init__(self, command: list[str], helpers: list[str]) -> None:
        self.command, self.helpers = command, helpers
        self.changes = 0  # of EndpointSlices, that it has been sent
        self.restless = False
        GROUP.mkdir()

    def preload(self) -> None:
        """Reads modules and programs from the host's disk, so that the start does not include that."""
        node.run("modprobe", "-a", *MODULES)
        with open(self.command[0], "rb") as program:
            while program.read(1 << 20):
                pass
        for helper in self.helpers:
            subprocess.run([helper, "--version"], capture_output=True)

    def start(self, kubeconfig: str, options: list[str]) -> None:
        with LOG.open("w") as log:
            self.process = subprocess.Popen(["sh", "-c", f'echo $$ >{GROUP}/cgroup.procs && exec "$@"', "sh", *self.command,
                                             "--kubeconfig", kubeconfig, *OPTIONS, *options], stdout=log, stderr=log)

    def failure(self, why: str) -> SystemExit:
        lines = [line[:300] for line in LOG.read_text().splitlines()[-15:]]
        return SystemExit("\n".join([f"{why}; the end of its log:", *lines]))

    def instructions(self) -> int:
        """Or nanoseconds of CPU time, where the clock is real."""
        return 1000 * node.field(f"{GROUP}/cpu.stat", "usage_usec")

    def memory(self) -> int:
        return 1024 * node.field(f"/proc/{self.process.pid}/status", "VmRSS")

    def has_finished(self, calm: bool) -> bool:
        return calm

    def settle(self, progress: Callable[[], None]) -> int:
        """Waits until all changes are in the kernel. Returns instructions() of that moment."""
        used, calm_looks, looks = self.instructions(), 0, 0
        while True:
            time.sleep(LOOK)
            if self.process.poll() is not None:
                raise self.failure(f"the proxy ended with status {self.process.returncode}")
            before, used = used, self.instructions()
            calm_looks = calm_looks + 1 if used - before < CALM else 0
            looks += 1
            if not calm_looks:
                progress()
            if calm_looks == CALM_LOOKS or (looks >= BUSY_LOOKS and not calm_looks):
                if self.has_finished(calm_looks > 0):
                    return used
                calm_looks = looks = 0


class Sluice(Proxy):
    """It never pauses while it has work, so nobody has to read its metrics."""

    def __init__(self, program: str) -> None:
        node.run(program, "prepare")  # this and --serve are as in the chart
        super().__init__([program, "run", "--serve=if-given"], [program, "curl"])  # curl: for the libraries


class KubeProxy(Proxy):
    def __init__(self, program: str, mode: str) -> None:
        super().__init__([program, "--proxy-mode", mode], [program, "nft", "iptables", "ipset"])
        self.syncs_at_last_change: float | None = None

    @staticmethod
    def metrics() -> dict[str, float]:
        """Those of syncs for IPv4, without their common prefix."""
        try:
            with socket.create_connection(("127.0.0.1", 10249)) as server:
                server.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
                text = server.makefile().read()
        except ConnectionRefusedError:
            return {}
        found = re.findall(r'^kubeproxy_sync_proxy_rules_(\w+)(?:\{ip_family="IPv4"\})? (\S+)$', text, re.MULTILINE)
        return {name: float(value) for name, value in found}

    def has_finished(self, calm: bool) -> bool:
        metrics = self.metrics()
        if metrics.get("nftables_sync_failures_total"):
            raise self.failure("a sync of kube-proxy failed")
        syncs = metrics.get("duration_seconds_count", 0)
        if metrics.get("endpoint_changes_total", 0) < self.changes or metrics["endpoint_changes_pending"]:
            return False
        # Changes are no longer pending when their sync begins. If it and two more end without a pause, there will be none.
        if self.syncs_at_last_change is None:
            self.syncs_at_last_change = syncs
        if not (syncs and calm) and syncs < self.syncs_at_last_change + 3:
            return False
        self.restless |= not calm
        self.syncs_at_last_change = None
        return True


def named(name: str, program: str) -> Proxy:
    return Sluice(program) if name == "sluice" else KubeProxy(program, name)
