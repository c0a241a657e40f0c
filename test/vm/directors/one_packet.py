#!/usr/bin/python3 -B
"""`one-packet` spreads the datagrams of one sender. $SLUICE is the program."""
import contextlib
import json
import os
import socket
import subprocess
import sys
import time

import rig
from lab import SERVERS, VIP, Site

PORT = 514
EVEN = dict.fromkeys(SERVERS, 10)


def logs(settings="one-packet: true", ports=f"{PORT}/udp, 80"):
    return f"logs: {{address: {VIP}, ports: [{ports}], servers: [web1, web2, web3], {settings}}}"


class Logging(Site):
    """One director, one sender that keeps its port, and a collector on each server."""

    def __init__(self, folder):
        super().__init__(folder, directors=1)
        self.d = self.directors[0]
        self.collectors = {name: space.socket(socket.AF_INET, socket.SOCK_DGRAM) for name, space in self.servers.items()}
        for collector in self.collectors.values():
            collector.bind(("", PORT))
            collector.setblocking(False)
        self.sender = self.client.socket(socket.AF_INET, socket.SOCK_DGRAM)

    def start(self, service, options="", nat=False):
        self.d.write(service)
        self.d.start(options)
        self.activate(self.d, nat)

    def spread(self, count=30, pause_s=0.02):
        """How many datagrams each collector gets."""
        for _ in range(count):
            self.sender.sendto(b"x", (VIP, PORT))
            time.sleep(pause_s)
        time.sleep(0.3)
        arrived = {}
        for name, collector in self.collectors.items():
            with contextlib.suppress(BlockingIOError):
                while True:
                    if collector.recv(99) == b"x":
                        arrived[name] = arrived.get(name, 0) + 1
        return arrived

    def expect_spread(self, wanted, *how):
        arrived = self.spread(*how)
        assert arrived == wanted, arrived

    def reply(self):
        """What the sender gets if its collector responds; None: nothing."""
        with self.client.socket(socket.AF_INET, socket.SOCK_DGRAM) as asker:
            asker.settimeout(1)
            asker.connect((VIP, PORT))
            asker.send(b"?")
            time.sleep(0.3)
            for collector in self.collectors.values():
                with contextlib.suppress(BlockingIOError):
                    _, address, _, peer = collector.recvmsg(99, 99)
                    collector.sendmsg([b"!"], address, 0, peer)
            with contextlib.suppress(OSError):
                return asker.recv(99)
        return None


def spreads(s, service, options="", nat=False):
    s.start(service, options, nat)
    s.expect_spread(EVEN)
    s.expect_spread({name: 40 for name in SERVERS}, 120, 0.1)  # long enough for each detector of silence
    s.d.expect("status --brief", 0)
    s.d.expect("status logs", 0, r"\(one-packet\)")
    assert "did not answer" not in s.d.expect("status", 0)
    s.d.expect("drain web1 --wait --timeout 10s", 0)
    s.expect_spread({"web2": 15, "web3": 15})
    s.d.expect("undrain web1", 0)
    s.expect_spread(EVEN)


def with_nat(s):
    spreads(s, logs(), nat=True)
    rows = json.loads(s.d.expect("status -o json", 0))["virtualServers"]
    assert {row["protocol"]: row.get("onePacket") for row in rows} == {"UDP": True, "TCP": None}, rows
    assert s.reply() is None
    s.d.expect(f"why {VIP}:{PORT}/udp", 0, "clients get no replies")
    s.d.write(logs(""))
    s.d.expect("reload", 0)
    assert s.reply() == b"!"


def with_direct_routing(s):
    spreads(s, logs("one-packet: true, forwarding: route"))
    for collector in s.collectors.values():
        collector.setsockopt(socket.IPPROTO_IP, 8, 1)  # IP_PKTINFO: it replies from the service address
    assert s.reply() == b"!"


def with_masquerade_all(s):
    spreads(s, logs(), "--masquerade-all")
    assert s.reply() is None


def with_a_mark(s):
    spreads(s, logs("one-packet: true, firewall-mark: 7", "all/udp, 80"), nat=True)
    with s.connect() as client:
        assert rig.ask(client) == rig.ask(client)


def an_open_flow_moves_after_a_drain(s):
    s.start(logs(""), nat=True)
    (server,) = s.spread()
    s.d.write(logs())
    s.d.expect("reload", 0)
    s.expect_spread({server: 30})
    s.d.expect(f"drain {server} --wait", 0)
    time.sleep(1)
    s.d.expect(f"undrain {server}", 0)
    s.expect_spread(EVEN)
    s.d.write(logs("one-packet: true, persistence: 1m"))
    s.d.expect("reload", 1, "persistence keeps them at one server")
    s.expect_spread(EVEN)


def a_stopped_collector_is_taken_out(s):
    s.start(logs("one-packet: true, health-check: udp, health-check-interval: 2s", f"{PORT}/udp"), nat=True)
    s.collectors.pop("web1").close()
    s.spread(400, 0.05)
    s.expect_spread({"web2": 15, "web3": 15})
    assert "misses" not in s.d.expect("status", 0)
    s.d.start("--masquerade-all")
    s.d.expect("status", 0, "a plain udp check misses a closed port")


def it_moves_from_keepalived_and_back(s):
    servers = "".join(f"real_server {ip} {PORT} {{\n}}\n" for ip in SERVERS.values())
    conf, program = s.folder + "/keepalived.conf", os.environ["SLUICE"]
    with open(conf, "w") as f:
        f.write(f"virtual_server {VIP} {PORT} {{\nprotocol UDP\nops\nlb_algo rr\nlb_kind DR\n{servers}}}\n"
                f"virtual_server fwmark 7 {{\nops\nlb_algo rr\nlb_kind DR\n{servers}}}\n")

    def flags():
        return s.d.space.run("ipvsadm -Ln").count(" ops")

    @contextlib.contextmanager
    def keepalived():
        with s.d.space.entered():
            process = subprocess.Popen(f"keepalived -n -C -I -f {conf} -p {conf}.pid -c {conf}.checker".split())
        try:
            time.sleep(3)
            yield
        finally:
            process.terminate()
            process.wait()

    s.activate(s.d)
    with keepalived():
        assert flags() == 2
        with s.d.space.entered():
            exported = subprocess.check_output([program, "export", "--short", "--from", conf], text=True)
    assert exported.count("one-packet: true") == 2 and "drain-udp" not in exported, exported
    for text, wanted in (exported, 2), (exported.replace("one-packet: true", ""), 0):
        with open(s.d.folder + "/site.yaml", "w") as f:
            f.write(text)
        s.d.start("")
        time.sleep(2)
        assert flags() == wanted
    s.d.daemon.stop()
    assert "gets one-packet" in s.d.space.run(f"{program} switch-step restore {conf}")
    with keepalived():
        assert flags() == 2
        s.expect_spread(EVEN)


CASES = rig.by_name(with_nat, with_direct_routing, with_masquerade_all, with_a_mark, an_open_flow_moves_after_a_drain,
                    a_stopped_collector_is_taken_out, it_moves_from_keepalived_and_back)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, Logging, CASES[name])))
