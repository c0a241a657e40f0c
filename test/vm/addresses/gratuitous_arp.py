#!/usr/bin/env python3
"""A director announces the addresses that it binds, unless another machine answers for them. $SLUICE is the program.

    router 192.0.2.1 -- one LAN -- director .2, rival .3, server .21

The router is the client. It keeps a MAC address for 20 minutes."""
import os
import socket
import struct
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True
import rig

VIP, ALL_PORTS, MARKED, ELSEWHERE = "192.0.2.10", "192.0.2.11", "192.0.2.12", "203.0.113.10"
FIRST_MAC, SECOND_MAC, RIVAL_MAC = "02:00:00:00:00:02", "02:00:00:00:00:22", "02:00:00:00:00:03"
ETH_P_ARP, SO_RCVBUFFORCE, SO_TIMESTAMP, STEPS_S = 0x806, 33, 29, 6


def service(address, more="ports: 80"):
    return f"  at-{address.replace('.', '-')}: {{address: {address}, servers: [192.0.2.21], {more}}}\n"


class World:
    def __init__(self, folder):
        rig.run("modprobe -a ip_vs dummy")
        self.folder, self.router = folder, rig.host()
        rig.add_bridge(self.router, "lan", ["192.0.2.1/24"], "address 2:0:0:0:0:1")
        rig.sysctl("ipv4/neigh/lan/base_reachable_time_ms", 1200000)
        self.server, self.rival, self.director = (self.machine(n) for n in (21, 3, 2))
        rig.serve(self.server, 80, "server")
        rig.serve(self.rival, 80, "rival")
        self.director.enter()
        self.sluice, self.probes, self.announcements = rig.Daemon(folder), [], []
        self.times = []  # of the requests for service addresses
        tap = self.router.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
        tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 24)
        tap.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMP, 1)
        tap.bind(("lan", ETH_P_ARP))
        threading.Thread(target=self.capture, args=[tap], daemon=True).start()

    def machine(self, n):
        made = rig.host()
        rig.plug(self.router, f"to{n}", made, [f"192.0.2.{n}/24"], bridge="lan")
        made.ip([f"link set eth0 address 2:0:0:0:0:{n}"])
        return made

    def capture(self, tap):
        while True:
            packet, [(_, _, stamp)], _, _ = tap.recvmsg(99, 99)
            sender, target = socket.inet_ntoa(packet[14:18]), socket.inet_ntoa(packet[24:28])
            if packet[24:] >= socket.inet_aton("192.0.2.100"):
                seconds, microseconds = struct.unpack("ll", stamp)
                self.times.append(seconds + microseconds / 1e6)
            if sender == "0.0.0.0" or (sender, target) == ("192.0.2.2", VIP):
                self.probes.append(target)
            elif sender == target:
                self.announcements.append((target, packet[8:14].hex(":")))

    def write(self, *services):
        with open(self.folder + "/new", "w") as f:
            f.write("apiVersion: sluice/v1\nservices:\n" + "".join(services))
        os.rename(self.folder + "/new", self.folder + "/lvs.yaml")

    def start(self, options="", before=()):
        self.sluice.start(f"--manifests {self.folder}/lvs.yaml --masquerade-all {options}", before=before)
        self.sluice.await_ready()

    def await_announced(self, addresses, mac):
        wanted = sorted(2 * [(address, mac) for address in addresses])
        rig.until(lambda: sorted(self.announcements) == wanted, lambda: f"announced: {self.announcements[:9]}", 60, 0.1)
        self.announcements.clear()

    def call(self):
        with rig.connect(self.router, (VIP, 80)) as client:
            return rig.ask(client)

    def stop(self):
        self.sluice.kill()


def changes_are_announced(w):
    w.router.ip([f"link add second up master lan type veth peer name eth1 netns {w.director.path}"])
    w.director.ip(["link set eth1 up"])  # it answers the probes of eth0
    w.write(service(VIP), service(ELSEWHERE))
    w.start()
    w.await_announced([VIP], FIRST_MAC)
    w.director.ip(["link delete eth1"])
    w.write(service(VIP), service(ELSEWHERE), service(ALL_PORTS, "ports: all, persistence: 1m"),
            service(MARKED, "ports: [80, 443], firewall-mark: 7"))
    w.await_announced([ALL_PORTS, MARKED], FIRST_MAC)
    assert w.call() == "server"
    w.director.ip([f"link set eth0 address {SECOND_MAC}"])
    w.await_announced([VIP, ALL_PORTS, MARKED], SECOND_MAC)
    assert SECOND_MAC in w.router.run("ip neigh show " + VIP)
    w.director.ip(["address add 203.0.113.2/24 dev eth0"])
    w.await_announced([ELSEWHERE], SECOND_MAC)
    w.sluice.stop()
    w.start("--bind-mode=route")
    w.await_announced([VIP, ALL_PORTS, MARKED, ELSEWHERE], SECOND_MAC)
    assert "0806" not in w.director.run("cat /proc/net/packet"), "an idle director listens to ARP"


def exit_codes(w, address):
    lines = "status --brief", "probe ready", "probe complete", f"why {address}:80"
    return [w.sluice.command(line).returncode for line in lines]


def an_unannounced_address_fails_unless_it_is_routed(w):
    rig.sysctl("ipv4/conf/eth0/arp_ignore", 1)
    w.write(service(VIP), service(ELSEWHERE))
    w.start()
    time.sleep(3)
    assert exit_codes(w, VIP) == [1, 0, 0, 0] and "no client has come" in w.sluice.says("status"), w.sluice.says("status")
    w.router.ip([f"route add {VIP} via 192.0.2.2"])
    assert w.call() == "server"
    time.sleep(3)
    assert exit_codes(w, VIP) == [0, 0, 0, 0], w.sluice.says("status")


def a_rival_keeps_its_clients(w):
    w.rival.ip([f"address add {VIP}/32 dev eth0"])
    assert w.call() == "rival"
    w.write(service(VIP))
    w.start()
    rig.until(lambda: len(w.probes) == 3, "no further probes", 30, 0.1)
    assert not w.announcements and w.call() == "rival"
    assert RIVAL_MAC in w.sluice.says("status"), w.sluice.says("status")
    assert exit_codes(w, VIP) == [1, 0, 0, 0]
    w.rival.ip([f"address delete {VIP}/32 dev eth0"])
    w.await_announced([VIP], FIRST_MAC)
    assert w.call() == "server" and RIVAL_MAC not in w.sluice.says("status")


def a_proxy_keeps_its_clients(w):
    behind = rig.host()
    rig.link(w.rival, "back", behind, "10.9.9.")
    w.rival.run("sysctl -w net.ipv4.ip_forward=1 net.ipv4.conf.eth0.proxy_arp=1")
    w.rival.ip([f"route add {VIP} via 10.9.9.2"])
    w.director.enter()
    w.write(service(VIP))
    w.start()
    time.sleep(2 * STEPS_S)
    assert not w.announcements and RIVAL_MAC in w.sluice.says("status")


def a_proxy_that_is_the_peer_keeps_its_clients(w):
    """It would ignore a request from its own address."""
    w.director.ip(["address flush dev eth0", "address add 192.0.2.2 peer 192.0.2.3/24 dev eth0"])
    a_proxy_keeps_its_clients(w)


def some_directors_send_nothing(w):
    def stays_silent(options, before=()):
        w.start(options, before)
        time.sleep(STEPS_S)
        assert not w.probes and not w.announcements, options
        w.sluice.stop()

    w.write(service(VIP))
    stays_silent("", ["setpriv", "--bounding-set", "-net_raw"])
    assert w.sluice.log().count("gratuitous ARP") == 1
    rig.sysctl("ipv4/conf/eth0/arp_ignore", 1)
    stays_silent("")
    rig.sysctl("ipv4/conf/eth0/arp_ignore", 0)
    stays_silent("--bind-mode=vrrp")


def the_daemon_and_commands_share_one_limit(w):
    addresses = [f"192.0.2.{100 + n}" for n in range(12)]
    w.write(*(service(address, "ports: 80, forwarding: route") for address in addresses))
    w.start()
    commands = [subprocess.Popen(w.sluice.words("doctor"), stdout=subprocess.DEVNULL) for _ in range(3)]
    for command in commands:
        command.wait()
    w.await_announced(addresses, FIRST_MAC)
    most = max(sum(at <= other < at + 1 for other in w.times) for at in w.times)
    print(f"# {len(w.times)} packets, at most {most} in a second")
    assert len(w.times) == (6 + len(commands)) * len(addresses) and most < 10


CASES = rig.by_name(changes_are_announced, a_rival_keeps_its_clients, some_directors_send_nothing,
                    the_daemon_and_commands_share_one_limit, an_unannounced_address_fails_unless_it_is_routed,
                    a_proxy_keeps_its_clients, a_proxy_that_is_the_peer_keeps_its_clients)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), quick=list(CASES)[:5]))
