#!/usr/bin/python3 -B
"""soak.py [SEED...]: the whole daemon on a small share of one processor, with churn, failing checks, hooks and operator drains.
First it is also stopped, killed and robbed of its run directory; then it has to run on with flat memory and descriptors.
Needs root, IPVS and the cpu controller of cgroup v2. SLUICE names the program. STEPS: of each half, at least 30."""
import contextlib
import functools
import glob
import itertools
import multiprocessing
import os
import random
import re
import selectors
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import traceback

import rig
from rig import run

STEPS = int(os.environ.get("STEPS", 30))
CHECKED, BACKENDS, BULK = 12, 6, 40  # Services with checks; backends of each; backends of the Service that is replaced whole
SHARE, RATION = 5, 0.9  # per cent of a processor; on a slow one, this part of what the daemon uses while nothing changes
PORT = 8080
CHANGE_S, VERDICT_S, START_S, LASTING_S = 60, 240, 300, 10  # with room for an emulated processor
CALM_STEP_S = 3  # at least. The daemon keeps a departed pod for 30 s, so its memory follows the rate of changes
MORE_KB = 128  # by which the last third of the calm half may exceed the third before it
MORE_FDS = 2  # by which the end of the calm half may exceed its beginning
ROUTINE = re.compile(r" info +(rs-|drain |filter |unfilter )")  # lines of the log that a failure does not show


def write(path, text):
    with open(path, "w") as f:
        f.write(text)


def read(path):
    with open(path, errors="replace") as f:
        return f.read()


@functools.lru_cache(1)  # most readings find no change, and parsing them would be most of the test's work
def weights_in(table):
    return {ip: int(weight) for ip, weight in re.findall(r" -r ([\d.]+):.* -w (\d+)", table)}


def weights():
    """Of all backends that the kernel has. No address is used twice.
    /proc/net/ip_vs skips rows after its first page if another network namespace has virtual servers."""
    return weights_in(run("ipvsadm -Sn"))


def serve(listener):
    """All backends at once. In a process of its own that goes first: on a slow machine, it would else be late itself."""
    os.nice(-20)
    selector = selectors.DefaultSelector()
    selector.register(listener, selectors.EVENT_READ)
    while True:
        for key, _ in selector.select():
            if key.fileobj is listener:
                selector.register(listener.accept()[0], selectors.EVENT_READ)
                continue
            selector.unregister(key.fileobj)
            with key.fileobj as client:
                try:
                    if client.recv(4096):
                        client.send(b"HTTP/1.0 200 OK\r\n\r\n")
                except OSError:
                    pass


class Soak:
    def __init__(self, seed, directory, cgroup):
        self.random, self.directory, self.cgroup = random.Random(seed), directory, cgroup
        self.sluice, self.daemon = rig.Daemon(directory), None
        self.addresses = ("10.1.%d.%d" % (n // 250, n % 250 + 1) for n in itertools.count())
        self.services = [self.fresh(BACKENDS) for _ in range(CHECKED)] + [self.fresh(BULK)]
        self.drained, self.broken, self.ever_broken = set(), set(), set()
        self.out, self.returned = set(), set()  # must have no weight; had one all the same
        self.lock = threading.Lock()  # of out, and held while the kernel is compared with it
        self.watcher = threading.Thread(target=self.watch, daemon=True)
        self.slowest, self.starts = 0, 0

    def fresh(self, n):
        return [next(self.addresses) for _ in range(n)]

    def write_service(self, n):
        name, protocol = "s%d" % n, "UDP" if n % 4 == 3 else "TCP"
        check = {"": "http://:%d/" % PORT if n % 2 else "tcp", "-interval": "1s", "-timeout": "2s"} if n < CHECKED else {}
        annotations = {"sluice/health-check" + key: check[key] for key in check}
        rig.write_manifest("%s/manifests/%s.json" % (self.directory, name),
                           rig.service(name, "10.96.0.%d" % (n + 1), self.services[n], 80, PORT, protocol, annotations, "node"))

    def watch(self):
        while True:
            with self.lock:
                self.returned |= {ip for ip, weight in weights().items() if weight and ip in self.out}
            time.sleep(0.1)

    def wait(self, limit_s, condition, what):
        began = time.monotonic()
        while not condition():
            assert self.daemon.poll() is None, "the daemon has ended with status %d" % self.daemon.returncode
            assert time.monotonic() - began < limit_s, "not within %d s: %s" % (limit_s, what)
            time.sleep(0.05)
        return time.monotonic() - began

    def wait_for_weights(self, serving, out, limit_s=CHANGE_S):
        def is_so():
            now = weights()
            return all(now.get(ip) for ip in serving) and not any(now.get(ip) for ip in out)

        took = self.wait(limit_s, is_so, "%s in service, %s out of it" % (serving, out))
        with self.lock:
            self.out |= set(out)
        if limit_s == CHANGE_S:
            self.slowest = max(self.slowest, took)

    def start(self):
        self.daemon = self.sluice.start(
            f"--manifests {self.directory}/manifests --hostname-override node --ipvs-sync-period 10s --conntrack-max-per-core 0",
            before=["sh", "-c", 'echo $$ >"$0" && exec "$@"', self.cgroup + "/cgroup.procs"])
        self.starts += 1
        self.wait(START_S, lambda: (self.sluice.request("GET /v1/status?brief=1") or {}).get("synced"), "the start")
        self.check_drains()

    def check_drains(self):
        listed = {drain["backend"] for drain in self.sluice.request("GET /v1/drains")["byHand"]}
        assert listed == self.drained, "operator drains are %s, not %s" % (sorted(listed), sorted(self.drained))

    def pick(self):
        """A Service with checks and one of its backends that serve, such that two others do. None if there are too few."""
        n = self.random.randrange(CHECKED)
        serving = [ip for ip in self.services[n] if ip not in self.drained | self.broken]
        return n, self.random.choice(serving) if len(serving) > 2 else None

    def change(self, n, old):
        """Replaces backends in the file; returns the new ones."""
        new = self.fresh(len(old))
        self.services[n] = [ip for ip in self.services[n] if ip not in old] + new
        self.write_service(n)
        return new

    # ---- steps ----

    def churn(self):
        old = self.services[CHECKED]
        self.wait_for_weights(self.change(CHECKED, old), old)

    def roll_out(self):
        n, ip = self.pick()
        if not ip:
            return
        hook = socket.create_connection(("127.0.0.1", 10256), CHANGE_S, (ip, 0))
        new = self.change(n, [ip])
        status, text = rig.http(hook, "GET /quiet?timeout=%ds" % (CHANGE_S - 10))
        assert status == 200 and not weights().get(ip), "the hook of %s: %d %s" % (ip, status, text)
        self.wait_for_weights(new, [ip])

    def fail(self):
        _, ip = self.pick()
        if ip:
            self.broken.add(ip)
            self.ever_broken.add(ip)
            run("nft add element ip soak %s { %s }" % (self.random.choice(("refusing", "silent")), ip))
            self.wait_for_weights([], [ip], VERDICT_S)

    def drain(self):
        _, ip = self.pick()
        if ip:
            self.wait(CHANGE_S, lambda: self.sluice.request("POST /v1/drain?address=" + ip), "the order to drain " + ip)
            self.drained.add(ip)
            self.wait_for_weights([], [ip])

    def bring_back(self):
        if not self.drained | self.broken:
            return
        ip = self.random.choice(sorted(self.drained | self.broken))
        with self.lock:
            self.out.remove(ip)
        if ip in self.drained:
            assert self.sluice.request("POST /v1/undrain?address=" + ip), "undrain is refused"
        else:
            run("nft -f -", "".join("add element ip soak {0} {{ {1} }}; delete element ip soak {0} {{ {1} }}\n".format(name, ip)
                                    for name in ("refusing", "silent")))
        self.wait_for_weights([ip], [], CHANGE_S if ip in self.drained else VERDICT_S)
        self.drained.discard(ip)
        self.broken.discard(ip)

    def during_a_change(self, deed):
        old = self.services[CHECKED]
        new = self.change(CHECKED, old)
        time.sleep(self.random.uniform(0, 0.5))
        deed()
        self.wait_for_weights(new, old)

    def freeze(self):
        def deed():
            self.daemon.send_signal(signal.SIGSTOP)
            time.sleep(self.random.uniform(1, 5))
            self.daemon.send_signal(signal.SIGCONT)

        self.during_a_change(deed)

    def restart(self, signum=None):
        def deed():
            self.daemon.send_signal(signum or self.random.choice((signal.SIGTERM, signal.SIGKILL)))
            assert self.daemon.wait(CHANGE_S) in (0, -signal.SIGKILL), "it has ended with %d" % self.daemon.returncode
            self.start()

        self.during_a_change(deed)

    def remove_run_dir(self):
        os.rename(self.sluice.run_dir, self.directory + "/gone")
        shutil.rmtree(self.directory + "/gone")
        self.wait(CHANGE_S, lambda: self.sluice.request("GET /v1/drains"), "the run directory is restored")
        self.restart(signal.SIGKILL)

    # ---- the whole ----

    def step(self, steps):
        step = self.random.choice(steps)
        step()
        assert self.watcher.is_alive(), "nothing watches the weights"
        assert not self.returned, "after %s: %s had a weight again" % (step.__name__, sorted(self.returned))

    def memory_kb(self):
        """Not RssAnon of /proc/PID/status, which moves in steps of 264 kB."""
        return int(re.search(r"Anonymous:\s*(\d+)", read("/proc/%d/smaps_rollup" % self.daemon.pid))[1])

    def descriptors(self):
        found = set()
        for name in glob.glob("/proc/%d/fd/*" % self.daemon.pid):
            with contextlib.suppress(OSError):  # it was closed meanwhile
                link = os.readlink(name)
                found.add((name, link, link.startswith("socket:") and os.getxattr(name, "system.sockprotoname") == b"TCP\0"))
        return found

    def lasting_descriptors(self):
        """How many stay open for much longer than a check takes: TCP sockets, and others. A socket's link has its inode."""
        first = self.descriptors()
        time.sleep(LASTING_S)
        is_tcp = [tcp for _, _, tcp in first & self.descriptors()]
        return sum(is_tcp), len(is_tcp) - sum(is_tcp)

    def cpu(self, key):
        return int(dict(line.split() for line in read(self.cgroup + "/cpu.stat").splitlines())[key])

    def ration(self):
        """Limits the daemon, and returns its share in per cent. A fixed share would starve it on an emulated processor."""
        began, used_us = time.monotonic(), self.cpu("usage_usec")
        time.sleep(5)
        share = max(SHARE, RATION * (self.cpu("usage_usec") - used_us) / (time.monotonic() - began) / 1e4)
        write(self.cgroup + "/cpu.max", "%d 100000" % (share * 1000))
        return share

    def soak(self):
        # Without a source of its own, a check would look like a pod that reaches itself, and be masqueraded.
        run("ip -b -", "address add 192.0.2.1/32 dev lo\nroute add local 10.1.0.0/16 dev lo src 192.0.2.1\n")
        run("nft -f -", """table ip soak { set refusing { type ipv4_addr; }; set silent { type ipv4_addr; }
            chain in { type filter hook input priority 0; ip daddr @silent drop
                       ip daddr @refusing tcp dport %d reject with tcp reset; }; }""" % PORT)
        multiprocessing.get_context("fork").Process(
            target=serve, args=(socket.create_server(("", PORT), backlog=4096),), daemon=True).start()
        os.mkdir(self.directory + "/manifests")
        for n in range(len(self.services)):
            self.write_service(n)
        self.start()
        self.watcher.start()  # only now is the module of IPVS sure to be loaded
        self.wait_for_weights(sum(self.services, []), [], START_S)
        share = self.ration()
        calm = [self.churn, self.churn, self.roll_out, self.roll_out, self.fail, self.drain, self.bring_back, self.freeze]
        for _ in range(STEPS):
            self.step(calm + [self.restart, self.restart, self.remove_run_dir])
        memory, (tcp, others) = [], self.lasting_descriptors()
        for _ in range(STEPS):
            end = time.monotonic() + CALM_STEP_S
            self.step(calm)
            self.step([self.churn])
            time.sleep(max(0, end - time.monotonic()))
            memory.append(self.memory_kb())
        tcp_now, others_now = self.lasting_descriptors()
        self.check_drains()
        healthy = set(re.findall(r"check-fails \S+ backend=([\d.]+)", self.sluice.log())) - self.ever_broken
        assert not healthy, "healthy backends have failed their checks: %s" % sorted(healthy)
        third = STEPS // 3
        before, last = statistics.median_low(memory[-2 * third:-third]), statistics.median_low(memory[-third:])
        result = "%d starts, slowest change %.1f s, memory %d -> %d kB, TCP sockets %d -> %d, other descriptors %d -> %d" % (
            self.starts, self.slowest, before, last, tcp, tcp_now, others, others_now)
        assert last <= before + MORE_KB and others_now <= others + MORE_FDS, "it grows: %s; each step: %s" % (result, memory)
        # The daemon keeps sockets for later checks: as many as have ever run at once.
        assert tcp_now <= tcp + CHECKED * BACKENDS, "it has more sockets than its checks can use: " + result
        assert self.cpu("nr_throttled"), "the daemon was never short of processor time"
        return "%s, %.1f %% of a processor, throttled in %d of %d periods" % (
            result, share, self.cpu("nr_throttled"), self.cpu("nr_periods"))


def passes(seed):
    rig.host()
    began, directory = time.monotonic(), tempfile.mkdtemp()
    root = directory + "/cgroups"
    soak = Soak(seed, directory, "%s/sluice-soak-%d" % (root, os.getpid()))
    os.mkdir(root)
    run("mount -t cgroup2 none " + root)
    try:
        os.mkdir(soak.cgroup)
        write(root + "/cgroup.subtree_control", "+cpu")
        result = soak.soak()
        print("ok   soak-%d (%.0f s): %s" % (seed, time.monotonic() - began, result))
        return True
    except (AssertionError, OSError, subprocess.TimeoutExpired):
        log = soak.sluice.log().splitlines()
        print("FAIL soak-%d" % seed, traceback.format_exc(), *[line for line in log if not ROUTINE.search(line)][-60:], sep="\n")
        return False
    finally:
        soak.sluice.kill()
        os.rmdir(soak.cgroup)
        run("umount " + root)
        shutil.rmtree(directory)


if __name__ == "__main__":
    sys.exit(rig.summary([rig.apart(passes, int(seed)) for seed in sys.argv[1:] or [1]]))
