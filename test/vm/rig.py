"""What the rigs share that build networks of namespaces. A rig in another folder has a link to this file.

A thread is in one network namespace at a time. A socket, or a new process, belongs to the one in which it was made."""
import contextlib
import ctypes
import json
import os
import socket
import subprocess
import sys
import time
from typing import Any, Callable, Iterable, Iterator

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
