#!/usr/bin/python3 -B
"""An operator restarts servers: what the commands say, and what keep-alive clients of nginx lose. $SLUICE is the program."""
import collections
import http.client
import os
import random
import re
import select
import socket
import subprocess
import sys
import threading
import time

import rig

ROOT = os.path.dirname(os.path.realpath(__file__)) + "/../../.."
SERVICE = {4: "10.96.0.10", 6: "2001:db8:5::10"}
SERVERS = [{4: f"10.1.0.{i}", 6: f"fd00::{i}"} for i in (5, 6, 7)]
NGINX = """daemon off; pid {name}.pid; user root; events {{}}
http {{ access_log off; {settings} server {{ listen 80; root {folder}; limit_rate 2000; }} }}"""


class World:
    def __init__(self, folder):
        self.folder, self.sluice, self.nginx = folder, rig.Daemon(folder), {}
        self.client, self.servers, node = rig.host(), [rig.host() for _ in SERVERS], rig.host(forwards=True)
        rig.link(node, "client", self.client, "198.51.100.", "2001:db8:3::")
        for i, server in enumerate(self.servers):
            rig.link_pod(node, f"server{i}", server, SERVERS[i].values(), ["10.1.0.1", "fd00::1"])

    def start(self, options=""):
        ports = [{"name": "", "port": 80, "protocol": "TCP"}]
        slices = [rig.slice_object("web", ports, [rig.endpoint(s[f]) for s in SERVERS], f, f"-{f}") for f in rig.FAMILIES]
        service = rig.service_object("web", SERVICE.values(), ports)
        rig.write_manifest(self.folder + "/web.json", [service, *slices])
        self.sluice.start(f"--manifests {self.folder}/web.json {options}")
        self.sluice.await_ready()

    def listen(self):
        self.listeners = []
        for server in self.servers:
            with server.entered():
                self.listeners.append(socket.create_server(("", 80), family=socket.AF_INET6, dualstack_ipv6=True))

    def connect(self, family=4):
        """Both ends of a connection to the first server."""
        while True:
            with self.client.entered():
                client = socket.create_connection((SERVICE[family], 80), 10)
            listener = select.select(self.listeners, [], [], 10)[0][0]
            ends = client, listener.accept()[0]
            if listener is self.listeners[0]:
                return ends
            close(ends)

    def expect(self, line, code, *patterns):
        done = self.sluice.command(line)
        said = done.stdout + done.stderr
        assert done.returncode == code and all(re.search(p, said) for p in patterns), f"{line}: {done.returncode}\n{said}"

    def start_nginx(self, i, settings):
        name = f"{self.folder}/nginx{i}"
        settings += "".join(f"{kind}_temp_path {self.folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        with open(name, "w") as f:
            f.write(NGINX.format(name=name, settings=settings, folder=self.folder))
        with self.servers[i].entered():
            self.nginx[i] = subprocess.Popen(["nginx", "-e", name + ".log", "-c", name])
        rig.until(lambda: os.path.exists(name + ".pid"), "nginx does not start", pause_s=0.1)

    def stop(self):
        self.sluice.stop()
        for process in self.nginx.values():
            process.terminate()
            process.wait()


def close(ends):
    for end in ends:
        end.close()


def check_like_a_balancer(world):
    """SYN, SYN-ACK, reset."""
    for _ in SERVERS:
        with world.client.socket() as s:
            s.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
            rig.reset_on_close(s)
            s.connect((SERVICE[4], 80))


def all_views_agree_with_the_wait(world):
    world.listen()
    world.start()
    for _ in range(10):
        close(world.connect())
    established, half_closed = world.connect(), world.connect()
    half_closed[0].shutdown(socket.SHUT_WR)
    check_like_a_balancer(world)
    world.expect("drain 10.1.0.5 --wait --timeout 12s", 3, "2 connections are open", "with 2 connections left open",
                 "docs/restarts.md")
    world.expect("drains", 0, r"10.1.0.5:80 +\S+ +2 +2 +11 .* draining", "10.1.0.5 is not drained: 2 connections are open")
    world.expect("status", 0, "draining by operator .*: 2 connections are open")
    close([*established, *half_closed])
    world.expect("wait drained 10.1.0.5 --timeout 30s", 0, "is drained")
    world.expect("drains", 0, r"10.1.0.5:80 +\S+ +0 +1 .* drained", "10.1.0.5 may be stopped")
    world.expect("status", 0, "drained by operator .*: no connection is open", "1 drained")
    drain, = world.sluice.request("GET /v1/drains")["drains"]
    released = drain["verdict"], drain["standing"]["state"], drain["now"]
    assert released == ("keep", "draining by operator", {"active": 1, "inactive": 12}), drain
    world.sluice.stop()
    world.start()
    rig.until(lambda: "may be stopped" in world.sluice.says("drains"), "a view alone gets no proof", 30, 1)


def closed_connections_hide_no_holder(world):
    world.listen()
    world.start()
    half_closed = world.connect()
    half_closed[0].shutdown(socket.SHUT_WR)
    for _ in range(25):
        close(world.connect())
    world.expect("drain 10.1.0.5", 0)
    said = world.sluice.says("drains --holders")
    assert re.findall(r"198.51.100.2:(\d+)", said) == [str(half_closed[0].getsockname()[1])], said
    assert "time-wait 25" in said and "more:" not in said, said


def a_wait_says_why_it_has_no_proof(world):
    world.listen()
    world.start("--connection-tracking=off")
    close(world.connect())
    world.expect("drain 10.1.0.5 --wait --timeout 2s", 3, "tracking is off.*two minutes")
    world.expect("drains", 0, "10.1.0.5 is not drained: .*tracking is off")


def both_addresses_drain_together(world):
    world.listen()
    world.start()
    ends = world.connect(6)
    world.expect("drain 10.1.0.5 fd00::9", 1, "has a backend fd00::9")
    world.expect("drain 10.1.0.5 fd00::5 fd00::6 fd00::7", 1, "would be the last backend")
    world.listeners[2].close()
    world.expect("drain 10.1.0.5 10.1.0.6", 1, "last working backend")
    world.expect("drains", 0, "no backend is draining")
    world.expect("drain 10.1.0.5 fd00::5 --wait --timeout 2s", 3, "10.1.0.5 is drained", "fd00::5: timed out with 1 connection")
    close(ends)
    world.expect("wait drained 10.1.0.5 fd00::5 --timeout 30s", 0, "10.1.0.5 is drained", "fd00::5 is drained")
    world.expect("undrain 10.1.0.5 fd00::5", 0, "10.1.0.5 is no longer", "fd00::5 is no longer")


def keep_asking(world, seed, count):
    """Like most pools, it tests an idle connection before it uses it, and repeats no request."""
    dice, pool = random.Random(seed), http.client.HTTPConnection(SERVICE[4], timeout=10)
    world.client.enter()
    while True:
        time.sleep(dice.random())
        if pool.sock and select.select([pool.sock], [], [], 0)[0]:
            pool.close()
        try:
            pool.request("GET", "/")
            count["served" if len(pool.getresponse().read()) == 3000 else "failed"] += 1
        except (OSError, http.client.HTTPException):
            count["failed"] += 1
            pool.close()


def restart_all(world, drain, stop, settings=""):
    """Returns the number of failed requests. A response takes a second."""
    os.environ["PATH"] += ":" + rig.run(ROOT + "/tools/unpacked").strip()
    with open(world.folder + "/index.html", "w") as f:
        f.write("x" * 3000)
    for i in range(len(SERVERS)):
        world.start_nginx(i, settings)
    world.start()
    count = collections.Counter()
    for seed in range(9):
        threading.Thread(target=keep_asking, args=(world, seed, count), daemon=True).start()
    time.sleep(3)
    began = time.monotonic()
    for i, server in enumerate(SERVERS):
        world.expect(f"drain {server[4]} {drain}", 0)
        subprocess.run([*world.nginx[i].args, "-s", stop], check=True)
        world.nginx[i].wait()
        world.start_nginx(i, settings)
        world.expect("undrain " + server[4], 0)
    took_s = time.monotonic() - began
    time.sleep(12)
    print(f"three restarts took {took_s:.0f} s: {count['served']} requests were served, and {count['failed']} failed")
    assert count["served"]
    return count["failed"]


def a_graceful_stop_loses_nothing(world):
    assert restart_all(world, "", "quit") == 0


def a_maximum_age_loses_nothing(world):
    assert restart_all(world, "--wait --timeout 1m", "stop", "keepalive_time 10s;") == 0


def a_limit_loses_requests(world):
    assert restart_all(world, "--wait --limit 10s", "stop") > 0


QUICK = rig.by_name(all_views_agree_with_the_wait, a_wait_says_why_it_has_no_proof, both_addresses_drain_together,
                    closed_connections_hide_no_holder)
CASES = {**QUICK, **rig.by_name(a_graceful_stop_loses_nothing, a_maximum_age_loses_nothing, a_limit_loses_requests)}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
