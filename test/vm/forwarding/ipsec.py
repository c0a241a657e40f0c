#!/usr/bin/env python3
"""ESP follows the client's flow at UDP port 500 to its server, and never reaches the director. $SLUICE is the program.

    client 198.51.100.2 -- director -- server 192.0.2.2"""
import os
import socket
import sys

sys.dont_write_bytecode = True
import rig

VIP, OTHER, VIP6, IKE = "203.0.113.10", "203.0.113.11", "2001:db8:2::10", 500
SERVERS = {VIP: "192.0.2.2", OTHER: "192.0.2.2", VIP6: "2001:db8:1::2"}
PACKET = bytes.fromhex("00001234 00000001") + b"sealed.."


def family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


class World:
    def __init__(self, folder):
        rig.run("modprobe -a ip_vs dummy")
        self.folder, self.client, self.server, self.director = folder, rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.director, "wan", self.client, "198.51.100.", "2001:db8::")
        rig.link(self.director, "lan", self.server, "192.0.2.", "2001:db8:1::")
        self.director.enter()
        self.sluice = rig.Daemon(folder)

    def write(self, address, ports, more=""):
        with open(self.folder + "/new", "w") as f:
            f.write(f"""apiVersion: sluice/v1
services:
  vpn: {{address: "{address}", ports: {ports}, servers: ["{SERVERS[address]}"], {more}}}
  other: {{address: {OTHER}, ports: [500/tcp, 501/udp], servers: [{SERVERS[OTHER]}]}}
""")
        os.rename(self.folder + "/new", self.folder + "/lvs.yaml")

    def stop(self):
        self.sluice.kill()


def receive(s, seconds):
    """The sender; None if nothing comes."""
    s.settimeout(seconds)
    try:
        return s.recvfrom(999)[1]
    except OSError:
        return None


def has_rules():
    return "ipsec" in rig.run("nft list ruleset").lower()


def esp_follows(w, address, ports, more="", options=""):
    client, server, director = (space.socket(family(address), socket.SOCK_RAW, socket.IPPROTO_ESP)
                                for space in (w.client, w.server, w.director))
    client_ike, server_ike = (space.socket(family(address), socket.SOCK_DGRAM) for space in (w.client, w.server))
    if "route" in more:
        w.server.ip([f"address add {address} dev lo"])
        w.director.run("sysctl -w net.ipv4.conf.lan.accept_local=1")  # the replies have no other path here
        server.bind((address, 0))
    client_ike.bind(("", IKE)), server_ike.bind((address if "route" in more else "", IKE))
    w.write(address, ports, more)
    w.sluice.start(f"--manifests {w.folder}/lvs.yaml {options}")
    w.sluice.await_ready()

    client.sendto(PACKET, (address, 0))
    assert not receive(director, 1) and not receive(server, 0.1), "ESP passes without a flow"
    client_ike.sendto(b"?", (address, IKE))
    server_ike.sendto(b"!", receive(server_ike, 10))
    assert receive(client_ike, 10)
    for _ in range(3):
        client.sendto(PACKET, (address, 0))
        peer = receive(server, 10)
        assert peer, "ESP does not reach the server"
        server.sendto(PACKET, peer)
        assert receive(client, 10)[0] == address
    if address == VIP:
        client.sendto(PACKET, (OTHER, 0))
    assert not receive(director, 1), "ESP reaches the director"
    assert OTHER not in rig.run("nft list set inet sluice ipsec-ips")
    rig.run("unshare -n nft -f -", rig.run("nft list ruleset"))
    assert "drift" not in w.sluice.log()


def nat(w):
    esp_follows(w, VIP, "[500/udp, 4500/udp]")
    w.write(VIP, "4500/udp")
    rig.until(lambda: not has_rules(), "the rules stay", 90, 0.3)
    client, director = (space.socket(kind=socket.SOCK_RAW, protocol=socket.IPPROTO_ESP) for space in (w.client, w.director))
    client.sendto(PACKET, (VIP, 0))
    assert not receive(director, 1), "ESP reaches the director after its Service has gone"


CASES = {
    "nat": nat,
    "ipv6": lambda w: esp_follows(w, VIP6, "500/udp"),
    "direct": lambda w: esp_follows(w, VIP, "500/udp", "forwarding: route"),
    "untracked": lambda w: esp_follows(w, VIP, "500/udp", "forwarding: route", "--connection-tracking=off"),
    "mark": lambda w: esp_follows(w, VIP, "[500/udp, 4500/udp]", "firewall-mark: 7, persistence: 1m"),
    "all-ports": lambda w: esp_follows(w, VIP, "all/udp", "persistence: 1m"),
}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
