"""The guest as a node: its network with a client and the pods, and its counters. Its clock counts instructions."""
import contextlib
import re
import socket
import struct
import subprocess
import time
from pathlib import Path

import layout
import rig

CLIENT = "10.244.1.2"
ETH_P_IP = 0x0800
SMALLEST_EVENT = 400  # bytes; bookmarks and the frames of HTTP/2 itself are shorter


def run(*words: str, text: str | None = None) -> str:
    return subprocess.run(words, input=text, text=True, check=True, stdout=subprocess.PIPE).stdout.strip()


def field(path: str, name: str) -> int:
    """The first number after `name` in a file."""
    match = re.search(name + r"\D+(\d+)", Path(path).read_text())
    if not match:
        raise SystemExit(f"{path} has no {name}")
    return int(match[1])


def instructions() -> int:
    """Of the whole machine, so far. /proc/stat has the idle time only in hundredths of a second."""
    return time.monotonic_ns() - field("/proc/timer_list", "idle_sleeptime")


def kernel_memory() -> int:
    """Bytes that the kernel cannot give back."""
    return 1024 * sum(field("/proc/meminfo", name) for name in ("SUnreclaim", "Percpu", "VmallocUsed"))


def tracked_flows() -> int:
    return int(Path("/proc/sys/net/netfilter/nf_conntrack_count").read_text())


def remembered_flows() -> int:
    """In conntrack or in IPVS, whichever has more."""
    table = Path("/proc/net/ip_vs_conn")
    return max(tracked_flows(), table.read_text().count("\n") - 1 if table.exists() else 0)


def modules() -> set[str]:
    return {line.split()[0] for line in Path("/proc/modules").read_text().splitlines()}


def possible_cpus() -> int:
    return int(Path("/sys/devices/system/cpu/possible").read_text().split("-")[-1]) + 1


class Namespace(rig.Namespace):
    """A pod's network, behind a device of the node."""

    def __init__(self, name: str, gateway: str, address: str) -> None:
        run("ip", "-batch", "-", text=f"netns add {name}\nlink add {name} up type veth peer name eth0 netns {name}\n"
                                      f"addr add {gateway}/24 dev {name}\n")
        run("ip", "-n", name, "-batch", "-", text=f"link set lo up\nlink set eth0 up\naddr add {address}/24 dev eth0\n"
                                                  f"route add default via {gateway}\n")
        super().__init__("/run/netns/" + name)


class Node:
    """It has no default route: packets to an address that is not served end here."""

    def __init__(self) -> None:
        Path("/proc/sys/kernel/randomize_va_space").write_text("0")  # or QEMU translates a program anew at each start
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        run("modprobe", "-a", "veth", "dummy")
        self.pods = Namespace("pods", "10.244.0.1", "10.244.0.2")
        self.client = Namespace("client", "10.244.1.1", CLIENT)
        run("ip", "-n", "pods", "route", "add", "local", layout.ENDPOINT_RANGE, "dev", "lo")
        run("ip", "-batch", "-", text=f"route add {layout.ENDPOINT_RANGE} via 10.244.0.2\n"
                                      f"addr add {layout.NODE_ADDRESS}/32 dev eth0\n")
        with self.pods.entered():
            self.listener = socket.create_server(("", layout.ENDPOINT_PORT))
            self.sink = socket.socket(type=socket.SOCK_DGRAM)  # so that no ICMP error answers a flow
        self.listener.setblocking(False)
        self.sink.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 0)
        self.sink.bind(("", layout.ENDPOINT_PORT))

    def reached(self, address: str) -> str | None:
        """The endpoint that a new connection gets to. Over veth, the handshake is over when connect() returns."""
        with self.client.entered():
            client = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        with client:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            client.connect_ex((address, layout.PORT))
            try:
                with self.listener.accept()[0] as accepted:
                    client.close()
                    return str(accepted.getsockname()[0])
            except BlockingIOError:
                return None

    def send_flows(self, address: str, count: int) -> None:
        """One UDP datagram from each of `count` ports, without a socket for each."""
        with self.client.entered(), socket.socket(type=socket.SOCK_RAW, proto=socket.IPPROTO_UDP) as raw:
            for left in reversed(range(count)):
                raw.sendto(struct.pack("!4H", 1024 + left, layout.PORT, 8, 0), (address, 0))
                if left % 50 == 0:
                    time.sleep(0.001)  # lets the kernel's threads empty their queues


class Tap:
    """Sees the first packet of a watch event arrive."""

    def __init__(self, api_port: int) -> None:
        self.port = api_port.to_bytes(2, "big")
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, 0)
        self.socket.bind(("eth0", ETH_P_IP))

    def forget(self) -> None:
        self.socket.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            while self.socket.recv(1):
                pass

    def await_event(self) -> None:
        self.socket.settimeout(300)
        while len(data := self.socket.recv(SMALLEST_EVENT)) < SMALLEST_EVENT or data[20:22] != self.port:
            pass
