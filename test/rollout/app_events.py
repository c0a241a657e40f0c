"""Events of ./failures with real applications, and with the annotations that docs/applications.md recommends. Each has a Service
of its own. Its clients begin on a pod of the last node, and another pod joins afterwards."""
import itertools
import re
import socket
import subprocess
import threading
import time

import world as w
from idle_events import LAST, power
from traffic import Client, Traffic

PROGRAMS = ["/usr/bin/python3", "-B", w.HERE + "/app_programs.py"]  # the one that finds Debian's libraries
CLIENT = "client2"  # its node has none of these pods
WATCHED = 110       # seconds from the power loss until a client counts as stuck
SLOW = 0.5          # a request that takes longer has not recovered
LOOK_UP = 0.08      # seconds that a name server needs for a forwarded name
NGINX = ("daemon off; master_process off; pid /run/%s.pid; events {} http { access_log off; %s server { listen %s:8080; "
         "return 200 $server_addr; } }")
NGINX_FOLDERS = " ".join("%s_temp_path /run;" % name for name in "client_body proxy fastcgi uwsgi scgi".split())
numbers = itertools.count(200)


def advice(heading):
    """The annotations below this heading of the manual."""
    with open(w.HERE + "/../../docs/applications.md") as f:
        section = f.read().split("\n## " + heading + "\n")[1].split("\n## ")[0]
    return dict(re.findall(r"^    (sluice/[a-z-]+): \"?([^\"\s]+)", section, re.MULTILINE))


class Pod(w.Pod):
    def listen(self):
        pass


class App:
    def __init__(self, cluster, kind, annotations=None, protocol="TCP", port=80):
        number = next(numbers)
        self.cluster, self.kind, self.name, self.address = cluster, kind, "app-%d" % number, "10.96.0.%d" % number
        self.first, self.second = Pod(self.name, LAST, number), Pod(self.name + "-second", 1, number)
        self.port = {"name": "app", "port": port, "protocol": protocol}
        cluster.put_service(self.name, self.address, "ClusterIP", self.port, annotations)
        self.publish(self.first)

    def publish(self, *pods):
        self.cluster.put_slice(self.name, [pod.endpoint() for pod in pods], self.port, suffix="")


class Programs:
    """The servers and clients of some apps, from `with` until its end."""

    def __init__(self, apps):
        self.apps, self.processes, self.requests = apps, [], []

    def start(self, ns, *command, **more):
        with w.Namespace.named(ns).entered():
            self.processes.append(subprocess.Popen(command, **{"stdout": subprocess.DEVNULL, **more}))

    def serve(self, kind, pod):
        ns = "pods%d" % pod.node
        if kind == "redis":  # Debian's redis-server is a link to that program, in a package that would enable a service
            self.start(ns, "redis-server", "--bind", pod.ip, *"--port 8080 --protected-mode no --hz 1 --save".split(), "",
                       executable="redis-check-rdb")
        elif kind != "grpc":
            with open("/run/%s.conf" % pod.name, "w") as f:
                f.write(NGINX % (pod.name, NGINX_FOLDERS, pod.ip))
            self.start(ns, "nginx", "-e", "stderr", "-c", f.name)

    def read(self, lines):
        for address, began, took, answer in map(str.split, lines):
            self.requests.append((address, float(began), float(took), answer))

    def __enter__(self):
        pods = [(app.kind, pod) for app in self.apps for pod in (app.first, app.second)]
        for kind, pod in pods:
            self.serve(kind, pod)
        for node in {pod.node for kind, pod in pods if kind == "grpc"}:
            self.start("pods%d" % node, *PROGRAMS, "serve", *(p.ip for kind, p in pods if kind == "grpc" and p.node == node))
        time.sleep(20)
        self.start(CLIENT, *PROGRAMS, "ask", *("%s=%s" % (app.kind, app.address) for app in self.apps),
                   stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self.read, args=(self.processes[-1].stdout,), daemon=True).start()
        w.rig.until(lambda: {app.first.ip for app in self.apps} <= {r[3] for r in self.requests},
                    lambda: "not all clients are served: %s" % self.requests[-20:], 120, 1)
        return self

    def __exit__(self, *_):
        for process in reversed(self.processes):  # the clients first, or their last request would fail
            process.kill()
            process.wait()

    def figures(self, app, began):
        """recovered: seconds until the last request ended that failed, was slow, or reached the first pod. None: never."""
        mine = [(at - began, took, answer) for address, at, took, answer in self.requests
                if address == app.address and at + took > began]
        bad = [at + took for at, took, answer in mine if answer != app.second.ip or took > SLOW]
        last = max(bad, default=0)
        return {"failed": sum(answer == "failed" for _, _, answer in mine),
                "recovered": round(last, 1) if any(at > last for at, _, _ in mine) else None}


def dead_node(cluster, grace):
    apps = {kind: App(cluster, kind) for kind in ("http", "short_timeout", "grpc", "redis")}
    apps["grpc_advised"] = App(cluster, "grpc", advice("gRPC, HTTP/2 and other pools"))
    with Programs(apps.values()) as programs:
        for app in apps.values():
            app.publish(app.first, app.second)
        time.sleep(10)
        power(cluster, False)
        began = time.monotonic()
        time.sleep(grace)
        for app in apps.values():
            app.first.ready = False
            app.publish(app.first, app.second)
        time.sleep(WATCHED - grace)
    power(cluster, True)
    return {name: programs.figures(app, began) for name, app in apps.items()}


def new_primary(cluster):
    """The label moves, and the old primary lives on."""
    app = App(cluster, "redis", advice("A database whose primary moves by label"))
    with Programs([app]) as programs:
        began = time.monotonic()
        app.publish(app.second)
        time.sleep(20)
    return {"primary": programs.figures(app, began)}


def answer_datagrams(pod, delay):
    def loop():
        while True:
            threading.Timer(delay, s.sendto, (pod.name.encode(), s.recvfrom(100)[1])).start()
    s = w.socket_in("pods%d" % pod.node, socket.SOCK_DGRAM)
    s.bind((pod.ip, w.PORT))
    threading.Thread(target=loop, daemon=True).start()


def terminating_udp(cluster):
    """Each first pod is terminating, but serves on."""
    names, game = App(cluster, "udp", advice("DNS"), "UDP", 53), App(cluster, "udp", advice("UDP sessions"), "UDP")
    for app, delay in ((names, LOOK_UP), (game, 0)):
        answer_datagrams(app.first, delay)
        answer_datagrams(app.second, delay)
    time.sleep(10)
    sessions = [w.socket_in(CLIENT, socket.SOCK_DGRAM) for _ in range(10)]

    def moved():
        for s in sessions:
            s.settimeout(2)
            s.sendto(b"?", (game.address, 80))
        return sum(s.recv(100).decode() != game.first.name for s in sessions)

    assert not moved()
    with Traffic([Client(2, CLIENT, "10.2.2.2", (names.address, 53), socket.SOCK_DGRAM)], 25) as traffic:
        time.sleep(1)
        for app in (names, game):
            app.first.terminating = True
            app.publish(app.first, app.second)
        time.sleep(5)
    return {"udp": {"lost": sum(a.result != "answered" for a in traffic.attempts), "moved": moved()}}


class Worker(w.Pod):
    delay = 0

    def reply(self, s):
        threading.Timer(self.delay, super().reply, (s,)).start()


def uneven(cluster):
    """One of two pods needs a second for each request."""
    app = App(cluster, "tcp", advice("Uneven backends"))
    slow, fast = (Worker(pod.name, pod.node, int(pod.ip.split(".")[3])) for pod in (app.first, app.second))
    slow.delay = 1
    app.publish(slow, fast)
    time.sleep(10)
    with Traffic([Client(2, CLIENT, "10.2.2.2", (app.address, 80))], 3) as traffic:
        time.sleep(150)  # IPVS counts closed connections too, for two minutes
    attempts = traffic.attempts[-100:]
    return {"uneven": {"slow": round(100 * sum(a.answer != fast.name for a in attempts) / len(attempts))}}


def check(cluster, result, **most_s):
    """What docs/applications.md promises."""
    for name, most in most_s.items() if cluster.is_default else ():
        assert result[name]["recovered"] is not None and result[name]["recovered"] <= most, (name, result)
    return result


def apps(cluster, grace):
    return check(cluster, dead_node(cluster, grace), http=12, short_timeout=10, grpc=57, redis=55, grpc_advised=18)


def settings(cluster):
    result = {**new_primary(cluster), **terminating_udp(cluster), **uneven(cluster)}
    assert not cluster.is_default or (result["udp"] == {"lost": 0, "moved": 0} and result["uneven"]["slow"] <= 35), result
    return check(cluster, result, primary=3)
