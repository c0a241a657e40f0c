#!/usr/bin/env python3
"""check.py SLUICE ETCD KUBE-APISERVER CHANGES SEED HOST COMMAND…: sluice follows a real API server through random changes, with faults of the
API server, etcd and sluice itself. After each round IPVS must match the server's objects. "COMMAND HOST PORT" must run node.py on a kernel
with ip_vs; HOST is the address there of this machine's 127.0.0.1."""
import json
import os
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True  # the tree stays clean
from changes import OWNER, SERVICES, SLICES, Changes, parsed, wanted  # noqa: E402
from cluster import Cluster, Refused  # noqa: E402

LIMIT = 60  # seconds: emulated machines are slow, but a silent watch must be noticed before 90 s
BOOT_LIMIT = 600  # for the boot, and for the first start of sluice, which loads kernel modules
NODE = "node-1"
JSON = "--kube-api-content-type=application/json"
began = time.monotonic()


def say(text):
    print("%5.0f s  %s" % (time.monotonic() - began, text), flush=True)


def difference(want, have):
    lines = ["%s: wanted %s, the kernel has %s" % (key, want.get(key), have.get(key))
             for key in sorted(set(want) | set(have), key=str) if want.get(key) != have.get(key)]
    return "\n".join(lines[:20])


class Node:
    """The connection to node.py."""

    def __init__(self, host, command):
        with socket.create_server(("127.0.0.1", 0)) as server:
            server.settimeout(BOOT_LIMIT)
            self.process = subprocess.Popen([*command, host, str(server.getsockname()[1])], stdin=subprocess.DEVNULL)
            try:
                self.connection = server.accept()[0]
            except OSError:
                self.process.terminate()
                raise
        self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.lines = self.connection.makefile("rw")

    def ask(self, *words):
        self.lines.write(json.dumps(words) + "\n")
        self.lines.flush()
        return json.loads(self.lines.readline())

    def table(self):
        return parsed(self.ask("table"))

    def end(self):
        self.lines.close()
        self.connection.close()
        self.process.wait()


class Check:
    def __init__(self, folder, sluice, etcd, apiserver, seed, host, command):
        self.sluice = sluice
        self.cluster = Cluster(folder, etcd, apiserver, host)
        self.node = Node(host, command)
        self.changes = Changes(self.cluster, seed)
        self.heard, self.answered, self.healed, self.rounds = [], [], [], 0
        self.excused = set()  # lines of the log

    def fail(self, text):
        log = "\n".join(self.node.ask("log").splitlines()[-60:])
        raise SystemExit("FAIL %s\n--- sluice\n%s\n--- kube-apiserver\n%s" % (text, log, self.cluster.tail("kube-apiserver")))

    def await_(self, condition, text, limit=LIMIT):
        end = time.monotonic() + limit
        while not condition():
            if not self.node.ask("alive"):
                self.fail("sluice ended unexpectedly")
            if time.monotonic() > end:
                self.fail(text())
            time.sleep(0.002)

    def sluice_begins(self, kubeconfig, *options):
        self.node.ask("start", self.sluice, "run", "--kubeconfig", self.cluster.path(kubeconfig), "--run-dir", "/run/sluice-real",
                      "--hostname-override", NODE, *options)

    def sluice_ends(self):
        self.node.ask("signal", signal.SIGTERM)
        status = self.node.ask("wait")
        if status != 0:
            self.fail("sluice ended with status %d" % status)

    def converge(self, after):
        want = wanted(self.cluster)
        self.await_(lambda: self.node.table() == want, lambda: "not converged %d s after %s\n%s" % (LIMIT, after, difference(want, self.node.table())))
        self.rounds += 1
        return len(want), sum(len(servers) for _, servers in want.values())

    def make_probe(self):
        """Creates the endpoint for measurements, which random changes leave alone."""
        service = self.cluster.ask("POST", SERVICES, {"metadata": {"name": "probe"}, "spec": {"ports": [{"name": "web", "port": 80}]}})
        self.probe = self.cluster.ask("POST", SLICES, {
            "metadata": {"name": "probe", "labels": {OWNER: "probe"}}, "addressType": "IPv4", "ports": [{"name": "web", "port": 8080}],
            "endpoints": [{"addresses": ["10.1.9.9"], "conditions": {"ready": True}}]})
        self.probe_key = ("TCP", service["spec"]["clusterIP"], 80)

    def measure(self):
        """Changes one endpoint's readiness. Returns the seconds from the request to the change in the kernel, and to the server's answer."""
        conditions = self.probe["endpoints"][0]["conditions"]
        conditions["ready"] = not conditions["ready"]
        want = {("10.1.9.9", 8080)} if conditions["ready"] else set()
        sent = time.monotonic()
        self.probe = self.cluster.ask("PUT", SLICES + "/probe", self.probe)
        answered = time.monotonic()
        self.await_(lambda: self.node.table()[self.probe_key][1] == want, lambda: "the change of one endpoint did not reach the kernel")
        return time.monotonic() - sent, answered - sent

    # ---- faults: after each one the server was started, but may not be ready yet

    def restart(self, names, how):
        for name in names:
            self.cluster.end(name, how)
        if "etcd" in names:
            self.cluster.start_etcd()
        if "api" in names:
            self.cluster.start_api()

    def api_is_killed(self):
        self.restart(["api"], signal.SIGKILL)

    def api_is_restarted(self):
        self.restart(["api"], signal.SIGTERM)

    def etcd_is_killed(self):
        self.restart(["etcd"], signal.SIGKILL)

    def both_are_killed(self):
        self.restart(["api", "etcd"], signal.SIGKILL)

    def sluice_sleeps_and_versions_expire(self):
        self.node.ask("signal", signal.SIGSTOP)
        self.changes.some(10)
        self.restart(["api"], signal.SIGKILL)
        self.cluster.ready()
        self.changes.some(10)
        self.cluster.compact()
        self.node.ask("signal", signal.SIGCONT)

    def etcd_comes_back_from_a_backup(self):
        data, backup = self.cluster.path("data"), self.cluster.path("backup")
        self.cluster.end("etcd", signal.SIGTERM)
        shutil.copytree(data, backup)
        self.cluster.start_etcd()
        self.cluster.ready()
        self.changes.some(10)
        self.converge("the changes that will be lost")
        self.cluster.end("api")
        self.cluster.end("etcd")
        shutil.rmtree(data)
        os.rename(backup, data)
        self.cluster.start_etcd()
        self.cluster.start_api()

    def round(self, trouble, n):
        """Makes changes, then the fault at once, and more changes when the server is ready again."""
        name = trouble.__name__.replace("_", " ") if trouble else "changes"
        self.changes.some(n // 2)
        if trouble:
            earlier = self.refusals()
            trouble()
            took = self.cluster.ready()
            ready = time.monotonic()
            self.changes.refresh()
            self.probe = self.cluster.ask("GET", SLICES + "/probe")
            self.measure()
            self.converge(name)
            self.healed.append(time.monotonic() - ready)
            self.excused |= self.refusals() - earlier  # a server that starts answers 403 until it has read its roles
            name += ": ready again after %.1f s, converged %.1f s later" % (took, self.healed[-1])
        self.changes.some(n - n // 2)
        shape = self.converge(name)
        for _ in range(3):
            heard, answered = self.measure()
            self.heard.append(heard)
            self.answered.append(answered)
        say("%4d changes, %d virtual servers, %d real servers; %s" % (self.changes.done, *shape, name))

    def rounds_until(self, n):
        troubles = [None, self.api_is_killed, self.etcd_is_killed, self.api_is_restarted, self.sluice_sleeps_and_versions_expire, self.both_are_killed]
        i = 0
        while self.changes.done < n:
            self.round(troubles[i % len(troubles)], 40)
            i += 1

    # ---- the role, and Events

    def check_role(self):
        """Checks that the server enforces the role; otherwise this test would prove nothing."""
        try:
            self.cluster.ask("GET", "/api/v1/secrets", token=self.cluster.token)
        except Refused as e:
            if e.status == 403:
                return
        self.fail("the user system:kube-proxy may read Secrets")

    def check_event(self):
        def there():
            events = self.cluster.ask("GET", "/apis/events.k8s.io/v1/events")["items"]
            return [e for e in events if (e["reason"], e["regarding"]["kind"], e["regarding"]["name"]) == ("Starting", "Node", NODE)]
        self.await_(there, lambda: "the Event of the start is not there", BOOT_LIMIT)
        say("the Event is there: " + there()[0]["note"])

    def refusals(self):
        return {line for line in self.node.ask("log").splitlines() if "does not allow" in line or "Events (403)" in line}

    def check_log(self):
        lines = self.node.ask("log").splitlines()
        refusals = self.refusals() | {line for line in lines if "refuses" in line}
        bad = [line for line in lines if " error " in line] + sorted(refusals - self.excused)
        if bad:
            self.fail("the log has unexpected lines:\n" + "\n".join(bad[:10]))

    def run(self, n):
        self.cluster.start_etcd()
        self.cluster.start_api()
        say("%s: ready after %.0f s" % (self.cluster.version, self.cluster.ready()))
        self.cluster.ask("POST", "/api/v1/nodes", {"metadata": {"name": NODE}})
        self.make_probe()
        self.check_role()
        self.sluice_begins("by-certificate")
        self.check_event()
        self.await_(lambda: any(each["metadata"]["name"] == "kubernetes" for each in self.cluster.ask("GET", SLICES)["items"]),
                    lambda: "the API server does not create its own EndpointSlice")
        self.converge("the start")
        self.rounds_until(n * 7 // 10)
        self.round(self.etcd_comes_back_from_a_backup, 40)
        self.sluice_ends()
        self.changes.some(10)
        self.sluice_begins("by-token", JSON)
        self.converge("a restart with a token and JSON")
        self.rounds_until(n)
        self.sluice_ends()
        self.check_log()
        say("from a request to the kernel: median %.0f ms, of which the server's answer took %.0f ms; worst %.0f ms" % (
            1000 * statistics.median(self.heard), 1000 * statistics.median(self.answered), 1000 * max(self.heard)))
        say("from a server that is ready again to a kernel that has all: median %.1f s, worst %.1f s" % (
            statistics.median(self.healed), max(self.healed)))


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder = tempfile.mkdtemp(prefix="real-api.")
    sluice, etcd, apiserver = (os.path.abspath(path) for path in sys.argv[1:4])
    n, seed = int(sys.argv[4]), int(sys.argv[5])
    check = Check(folder, sluice, etcd, apiserver, seed, sys.argv[6], sys.argv[7:])
    try:
        check.run(n)
        print("%d rounds\n1 passed, 0 failed" % check.rounds)
    except BaseException:
        print("%d rounds\n0 passed, 1 failed" % check.rounds)
        raise
    finally:
        check.node.end()
        check.cluster.end("api")
        check.cluster.end("etcd")
        shutil.rmtree(folder)


if __name__ == "__main__":
    main()
