#!/usr/bin/python3 -B
"""`sluice undrain --wait`, and the README's loop with real nginx. $SLUICE is the program."""
import collections
import contextlib
import http.client
import os
import re
import socket
import subprocess
import sys
import threading
import time

import rig

ROOT = os.path.dirname(os.path.realpath(__file__)) + "/../../.."
SERVICE = "10.96.0.10"
SERVERS = ["10.1.0.5", "10.1.0.6", "10.1.0.7"]
FIRST = SERVERS[0]
CHECK = {"sluice/health-check": "http", "sluice/health-check-interval": "2s"}
NGINX = """pid {name}.pid; user root; events {{}}
http {{ access_log off; {paths} server {{ listen 80; root {name}.d; limit_rate 2000; }} }}"""
# Stands in for ssh and systemctl. Like many units, it returns before the server listens.
SSH = """#!/bin/sh
nginx="nsenter --net=$(cat {folder}/$1.net) nginx -e {folder}/$1.log -c {folder}/$1"
$nginx -s stop
while [ -e {folder}/$1.pid ]; do sleep 0.1; done
(sleep 4; $nginx) >/dev/null 2>&1 &
"""


class World:
    """The servers share a network with the director and the clients' router."""

    def __init__(self, folder):
        self.folder, self.sluice, self.count = folder, rig.Daemon(folder), collections.Counter()
        self.client = rig.host()
        self.router = router = rig.host(forwards=True)
        rig.add_bridge(router, "lan", ["10.1.0.254/24"])
        rig.link(router, "client", self.client, "198.51.100.")
        with router.entered():
            rig.run(f"ip route add {SERVICE} via 10.1.0.1")
        self.servers = {}
        for i, ip in enumerate(SERVERS):
            self.servers[ip] = rig.host()
            rig.plug(router, f"server{i}", self.servers[ip], [ip + "/24"], ["10.1.0.254"], "lan")
            with self.servers[ip].entered():
                rig.run("sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2")
                rig.run(f"ip addr add {SERVICE}/32 dev lo")
        node = rig.host(forwards=True)
        rig.plug(router, "node", node, ["10.1.0.1/24"], ["10.1.0.254"], "lan")
        node.enter()
        os.environ["PATH"] = ":".join([folder, os.environ["PATH"], rig.run(ROOT + "/tools/unpacked").strip()])

    def start(self, annotations=None, protocols=("TCP",), endpoints=None):
        ports = [{"name": protocol.lower(), "port": 80, "protocol": protocol} for protocol in protocols]
        service = rig.service_object("web", [SERVICE], ports)
        service["metadata"]["annotations"] = annotations or {}
        slice_object = rig.slice_object("web", ports, endpoints or [rig.endpoint(ip) for ip in SERVERS], 4, "")
        rig.write_manifest(self.folder + "/web.json", [service, slice_object])
        if self.sluice.processes:
            self.sluice.stop()
        self.sluice.start(f"--manifests {self.folder}/web.json --masquerade-all")
        self.sluice.await_ready()

    def write(self, name, text, mode=0o644):
        with open(f"{self.folder}/{name}", "w") as f:
            f.write(text)
        os.chmod(f"{self.folder}/{name}", mode)

    def start_nginx(self, ip):
        name = f"{self.folder}/{ip}"
        paths = "".join(f"{kind}_temp_path {self.folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        os.makedirs(name + ".d", exist_ok=True)
        self.write(ip + ".d/index.html", ip.ljust(3000))
        self.write(ip, NGINX.format(name=name, paths=paths))
        self.write(ip + ".net", self.servers[ip].path)
        with self.servers[ip].entered():
            subprocess.run(["nginx", "-e", name + ".log", "-c", name], check=True)
        rig.until(lambda: os.path.exists(name + ".pid"), "nginx does not start", pause_s=0.1)

    def stop_nginx(self, ip):
        name = f"{self.folder}/{ip}"
        if os.path.exists(name + ".pid"):
            subprocess.run(["nginx", "-e", name + ".log", "-c", name, "-s", "stop"], check=True)
            rig.until(lambda: not os.path.exists(name + ".pid"), "nginx does not stop", pause_s=0.1)

    def start_all(self, *arguments):
        for ip in SERVERS:
            self.start_nginx(ip)
        self.start(*arguments)

    def expect(self, line, code, *patterns):
        done = self.sluice.command(line)
        said = done.stdout + done.stderr
        assert done.returncode == code and all(re.search(p, said) for p in patterns), f"{line}: {done.returncode}\n{said}"

    def stop(self):
        self.sluice.stop()
        for ip in SERVERS:
            self.stop_nginx(ip)


def weights():
    return {ip: int(weight) for ip, weight in re.findall(r"-> ([\d.]+):80 +\w+ +(\d+)", rig.run("ipvsadm -Ln"))}


def keep_asking(world, over):
    """A response takes a second."""
    world.client.enter()
    while not over.wait(0.2):
        try:
            with contextlib.closing(http.client.HTTPConnection(SERVICE, timeout=10)) as connection:
                connection.request("GET", "/")
                world.count[connection.getresponse().read().decode().strip()] += 1
        except (OSError, http.client.HTTPException):
            world.count["failed"] += 1


def run_the_loop(world, undrain_options=""):
    """As the README has it, under traffic. Returns what it prints."""
    with open(ROOT + "/README.md") as f:
        loop = re.search(r"for s in .*?done", f.read(), re.DOTALL).group()
    world.write("ssh", SSH.format(folder=world.folder), 0o755)
    world.write("sluice", "#!/bin/sh\nexec " + " ".join(world.sluice.words('"$@"')), 0o755)
    over = threading.Event()
    clients = [threading.Thread(target=keep_asking, args=(world, over)) for _ in range(4)]
    for client in clients:
        client.start()
    time.sleep(2)
    loop = loop.replace("undrain $s --wait", "undrain $s --wait " + undrain_options)
    said = subprocess.run(["timeout", "15m", "sh", "-c", loop], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True).stdout
    time.sleep(2)
    over.set()
    for client in clients:
        client.join()
    print(said, dict(world.count), flush=True)
    assert set(world.count) == set(SERVERS), world.count
    return said


def restart_all(world, annotations):
    world.start_all(annotations)
    assert re.findall(r"(\S+) is back in service", run_the_loop(world)) == SERVERS
    assert all(weights()[ip] for ip in SERVERS)


def the_loop_loses_nothing_with_nat(world):
    restart_all(world, {"sluice/second-try": "off"})


def the_loop_loses_nothing_with_direct_routing(world):
    restart_all(world, {"sluice/forwarding": "route"})


def the_loop_loses_nothing_with_a_check(world):
    restart_all(world, {"sluice/second-try": "off", **CHECK})


def the_loop_stops_at_a_server_that_stays_down(world):
    world.start_all()
    with open(f"{world.folder}/{SERVERS[1]}", "r+") as f:
        broken = f.read().replace("listen 80", "listen 81")
        f.seek(0)
        f.write(broken)
    said = run_the_loop(world, "--timeout 15s")
    assert f"{SERVERS[1]}: timed out, and stays drained: port 80 fails a probe" in said and SERVERS[2] not in said
    assert [bool(weights()[ip]) for ip in SERVERS] == [True, False, True]


def an_earlier_check_does_not_count(world):
    """The server is `passing` for three more checks after it has stopped."""
    world.start_all({**CHECK, "sluice/health-check-interval": "10s"})
    rig.until(lambda: world.sluice.says("status").count("check passing") == 3, "the checks do not pass", 30, 0.5)
    world.expect("drain " + FIRST, 0)
    world.stop_nginx(FIRST)
    world.expect(f"undrain {FIRST} --wait --timeout 20s", 3, "stays drained: the health check of default/web fails")
    assert not weights()[FIRST]
    world.start_nginx(FIRST)
    world.expect(f"undrain {FIRST} --wait --timeout 1m", 0, "has passed its health check", "is back in service")
    assert weights()[FIRST]


def an_ejected_server_returns(world):
    world.start_all()
    world.stop_nginx(FIRST)
    for _ in SERVERS:
        with world.client.entered():
            socket.create_connection((SERVICE, 80), 10).close()
    rig.until(lambda: not weights()[FIRST], "it is not ejected", 20, 0.5)
    world.expect("drain " + FIRST, 0)
    time.sleep(20)
    world.start_nginx(FIRST)
    world.expect(f"undrain {FIRST} --wait --timeout 10s", 0, "is back in service")
    assert weights()[FIRST]


def the_command_says_what_it_cannot_do(world):
    world.start_nginx(FIRST)
    world.start(protocols=["UDP"])
    world.expect(f"undrain {FIRST} --wait", 1, "was not drained")
    world.expect("drain " + FIRST, 0)
    world.expect(f"undrain {FIRST}:80 --wait", 1, "wider drain")
    world.expect(f"undrain {FIRST} --wait", 0, "cannot test .*udp.*health check", "is back in service")
    world.start({"sluice/health-check": "udp"}, ["UDP"])
    with world.servers[FIRST].socket(kind=socket.SOCK_DGRAM) as silent:
        silent.bind(("", 80))
        world.expect("drain --force " + FIRST, 0)
        world.expect(f"undrain {FIRST} --wait --timeout 1m", 0, "also passes without a reply")
    world.start(protocols=["TCP", "UDP"])
    world.expect(f"drain --force {FIRST} {SERVERS[1]}", 0)
    world.expect(f"undrain {FIRST} {SERVERS[1]} --wait --timeout 2s", 3, "refused", "none of these")
    assert not weights()[FIRST]
    world.start(endpoints=[rig.endpoint(ip) for ip in SERVERS[1:]])
    world.expect(f"undrain {FIRST} --wait --timeout 2s", 3, "no Service lists it")


QUICK = rig.by_name(the_loop_stops_at_a_server_that_stays_down, an_earlier_check_does_not_count,
                    the_command_says_what_it_cannot_do)
CASES = {**QUICK, **rig.by_name(the_loop_loses_nothing_with_nat, the_loop_loses_nothing_with_direct_routing,
                                the_loop_loses_nothing_with_a_check, an_ejected_server_returns)}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
