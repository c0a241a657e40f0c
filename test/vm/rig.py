"""Networks, objects, the daemon, servers, clients and cases for kernel tests; example.py is a whole test.
A rig in another folder has a link to this file.

A thread is in one network namespace at a time. A socket, or a new process, belongs to the one in which it was made."""
import contextlib
import ctypes
import json
import multiprocessing
import os
import socket
import struct
import subprocess
import sys
import threading
import time
from typing import Any, Callable, Collection, Iterable, Iterator, Sequence

CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


def run(command: str, text: str | None = None) -> str:
    """The output of a command, whose words are separated by blanks. text: its input."""
    done = subprocess.run(command.split(), input=text, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == 0, "%s: %s" % (command, done.stdout)
    return done.stdout


def sysctl(key: str, value: object) -> None:
    with open("/proc/sys/net/" + key, "w") as f:
        f.write(str(value))


def until(condition: Callable[[], object], complaint: str | Callable[[], str], limit_s: float = 60, pause_s: float = 0.01,
          polite: bool = False) -> None:
    """Fails if the condition is still false when it is asked after limit_s. complaint: the message, or a function that makes it.
    polite: also pauses for as long as the condition took, up to 2 seconds. That leaves time for others on a slow machine."""
    end = time.monotonic() + limit_s
    while (began := time.monotonic()) and not condition():
        assert began < end, complaint() if callable(complaint) else complaint
        time.sleep(pause_s + polite * min(time.monotonic() - began, 2))


def checked(result: int, call: str) -> None:
    if result:
        raise OSError(ctypes.get_errno(), "%s: %s" % (call, os.strerror(ctypes.get_errno())))


class Namespace:
    """A network namespace, which lives at least as long as this object. Without a path: the one that this thread is in."""

    def __init__(self, path: str = "/proc/thread-self/ns/net") -> None:
        self.file = open(path, "rb", buffering=0)

    @classmethod
    def new(cls) -> "Namespace":
        """One without a name. The thread is in it afterwards."""
        checked(LIBC.unshare(CLONE_NEWNET), "unshare")
        return cls()

    @classmethod
    def named(cls, name: str) -> "Namespace":
        """One that `ip netns add` has made."""
        return cls("/run/netns/" + name)

    @property
    def path(self) -> str:
        """For `ip link … netns PATH`."""
        return "/proc/%d/fd/%d" % (os.getpid(), self.file.fileno())

    def enter(self) -> None:
        checked(LIBC.setns(self.file.fileno(), CLONE_NEWNET), "setns")

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        before = Namespace()
        self.enter()
        try:
            yield
        finally:
            before.enter()

    def socket(self, family: int = socket.AF_INET, kind: int = socket.SOCK_STREAM, protocol: int = 0) -> socket.socket:
        with self.entered():
            return socket.socket(family, kind, protocol)

    def run(self, command: str, text: str | None = None) -> str:
        with self.entered():
            return run(command, text)

    def ip(self, lines: Iterable[str]) -> None:
        self.run("ip -batch -", "".join(line + "\n" for line in lines))


class Api:
    """test/api/server.py, on the loopback address of this thread's namespace."""

    def __init__(self) -> None:
        server = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../api/server.py")
        self.process = subprocess.Popen([sys.executable, "-B", server], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self.process.stdout
        self.answers = self.process.stdout
        port = self.answers.readline().split()[1]
        self.options = f"--master http://127.0.0.1:{port} --kube-api-content-type application/json"

    def say(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)
        assert self.answers.readline() == "ok\n", line

    def put(self, *things: dict[str, Any]) -> None:
        for thing in things:
            thing["apiVersion"] = "discovery.k8s.io/v1" if thing["kind"] == "EndpointSlice" else "v1"
            if thing["kind"] != "Node":
                thing["metadata"]["namespace"] = "default"
            self.say("object %ss %s" % (thing["kind"].lower(), json.dumps(thing)))

    def put_node(self, name: str, addresses: Iterable[str]) -> None:
        self.put({"kind": "Node", "metadata": {"name": name},
                  "status": {"addresses": [{"type": "InternalIP", "address": address} for address in addresses]}})

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()


def host(forwards: bool = False) -> Namespace:
    """A new namespace whose addresses work at once, with lo up. The thread is in it afterwards."""
    space = Namespace.new()
    for key in ("ipv4/conf/all/rp_filter", "ipv4/conf/default/rp_filter", "ipv6/conf/default/accept_dad",
                "ipv6/conf/default/router_solicitations"):
        sysctl(key, 0)
    for key in ("ipv4/ip_forward", "ipv6/conf/all/forwarding") if forwards else ():
        sysctl(key, 1)
    space.ip(["link set lo up"])
    return space


def link(router: Namespace, device: str, leaf: Namespace, *prefixes: str) -> None:
    """Joins the router's device to the leaf's eth0. In each network, such as "192.0.2." or "2001:db8::", the router is 1,
    and the default gateway of the leaf, which is 2."""
    router.ip([f"link add {device} up type veth peer name eth0 netns {leaf.path}"])
    leaf.ip(["link set eth0 up"])
    for prefix in prefixes:
        rest = "64 nodad" if ":" in prefix else "24"
        router.ip([f"address add dev {device} {prefix}1/{rest}"])
        leaf.ip([f"address add dev eth0 {prefix}2/{rest}", f"route add default via {prefix}1"])


def service(name: str, address: str, backends: Iterable[str], port: int = 80, target_port: int = 8080, protocol: str = "TCP",
            annotations: dict[str, str] | None = None, **spec: object) -> list[dict[str, Any]]:
    """A Service with one port, and its EndpointSlice: for Api.put() or write_manifest()."""
    return [{"apiVersion": "v1", "kind": "Service", "metadata": {"name": name, "annotations": annotations or {}},
             "spec": {"clusterIP": address, "ports": [{"port": port, "protocol": protocol}], **spec}},
            {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv6" if ":" in address else "IPv4",
             "metadata": {"name": name, "labels": {"kubernetes.io/service-name": name}},
             "ports": [{"port": target_port, "protocol": protocol}], "endpoints": [{"addresses": [ip]} for ip in backends]}]


def write_manifest(path: str, things: Iterable[dict[str, Any]]) -> None:
    """Replaces the file in one step."""
    with open(path + ".new", "w") as f:
        json.dump({"apiVersion": "v1", "kind": "List", "items": list(things)}, f)
    os.rename(f.name, path)


class Daemon:
    """`$SLUICE run` in this thread's namespace, with its log and run directory in the folder. It is ready on return."""

    def __init__(self, folder: str, options: str) -> None:
        self.folder = folder
        with open(folder + "/log", "w") as log:
            self.process = subprocess.Popen(self.words("run " + options), stdout=log, stderr=log)
        try:
            until(lambda: self.command("probe ready").returncode == 0, self.log, pause_s=0.3)
        except AssertionError:
            self.process.kill()
            raise

    def words(self, line: str) -> list[str]:
        return [os.environ.get("SLUICE", "sluice"), *line.split(), "--run-dir", self.folder + "/run"]

    def command(self, line: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(self.words(line), capture_output=True, text=True)

    def log(self) -> str:
        with open(self.folder + "/log") as f:
            return f.read()

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()


def serve(space: Namespace, port: int, name: str) -> None:
    """A TCP server on IPv4 that answers each byte with its name, until the process ends."""
    def talk(peer: socket.socket) -> None:
        with peer, contextlib.suppress(OSError):
            while peer.recv(1):
                peer.send(name.encode())

    def accept() -> None:
        while True:
            threading.Thread(target=talk, args=(listener.accept()[0],), daemon=True).start()

    with space.entered():
        listener = socket.create_server(("", port))
    threading.Thread(target=accept, daemon=True).start()


def connect(space: Namespace, address: tuple[str, int]) -> socket.socket:
    """A TCP connection that closes with a reset, so that the kernel soon forgets it."""
    with space.entered():
        client = socket.create_connection(address, 10)
    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    return client


def ask(client: socket.socket) -> str:
    """The name of the server."""
    client.send(b"?")
    return client.recv(99).decode()


def by_name(*cases: Callable[..., Any]) -> dict[str, Callable[..., Any]]:
    return {case.__name__.replace("_", "-"): case for case in cases}


def summary(verdicts: Sequence[bool]) -> int:
    """Prints the closing count, and returns the exit status."""
    print("%d passed, %d failed" % (sum(verdicts), len(verdicts) - sum(verdicts)), flush=True)
    return int(not all(verdicts))


def apart(passes: Callable[[Any], bool], name: object) -> bool:
    """Runs a case in a process of its own, with which its namespaces and threads end."""
    process = multiprocessing.get_context("fork").Process(target=lambda: sys.exit(not passes(name)))
    process.start()
    process.join()
    return process.exitcode == 0


def main(usage: str, cases: Collection[str], passes: Callable[[str], bool], quick: Collection[str] = (),
         words: Sequence[str] | None = None) -> int:
    """Runs the cases that the command line names, or all. -l lists them, -q selects the quick ones, -m the others.
    passes: plays one case, and prints its verdict."""
    words = sys.argv[1:] if words is None else words
    names = [word for word in words if word not in ("-l", "-q", "-m")]
    if not set(names) <= set(cases):
        print(usage, *cases, sep="\n    ", file=sys.stderr)
        return 2
    names = names or [name for name in cases if ("-m" if name in quick else "-q") not in words]
    if "-l" in words:
        print(*names, sep="\n")
        return 0
    return summary([apart(passes, name) for name in names])
