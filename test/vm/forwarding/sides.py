#!/usr/bin/env python3
"""A director with NAT is no router, serves its servers' neighbours, and lets a UDP server send first. $SLUICE is the program.

    outside 198.51.100.2 -- wan, director, lan -- server 192.0.2.2, neighbour 192.0.2.3
                                        guest -- 172.17.0.2, as a container or a VPN"""
import contextlib
import os
import socket
import sys
import threading
import time

sys.dont_write_bytecode = True
import rig

VIP, VIP6 = "203.0.113.10", "2001:db8:2::10"
OUTSIDE, SERVER, NEIGHBOUR, GUEST, GATEWAY = "198.51.100.2", "192.0.2.2", "192.0.2.3", "172.17.0.2", "192.0.2.1"
OUTSIDE6, SERVER6, NEIGHBOUR6, GATEWAY6 = "2001:db8::2", "2001:db8:1::2", "2001:db8:1::3", "2001:db8:1::1"
PRIVATE, CLONE_NEWNS = 5432, 0x20000
MASQUERADE = "table inet site { chain out { type nat hook postrouting priority srcnat; oifname wan masquerade; }; }"


def family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def tell_sources(space, port):
    """A TCP server that answers each byte with its client's address."""
    def talk(peer, address):
        with peer, contextlib.suppress(OSError):
            while peer.recv(1):
                peer.send(address[0].removeprefix("::ffff:").encode())

    def accept():
        while True:
            threading.Thread(target=talk, args=listener.accept(), daemon=True).start()

    with space.entered():
        listener = socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
    threading.Thread(target=accept, daemon=True).start()


def seen_as(space, address, port=80):
    """None if the call times out."""
    with space.socket(family(address)) as client:
        client.settimeout(2)
        return None if client.connect_ex((address, port)) else rig.ask(client)


def hide_files_of_sysctls():
    """They are those of the machine that runs the tests, which may be a router."""
    rig.checked(rig.LIBC.unshare(CLONE_NEWNS), "unshare")
    rig.run("sh -e", "mount --make-rprivate /; mkdir -p /etc/sysctl.d; mount -t tmpfs none /etc/sysctl.d; "
                     "[ ! -e /etc/sysctl.conf ] || mount --bind /dev/null /etc/sysctl.conf")


class World:
    def __init__(self, folder):
        rig.run("modprobe -a ip_vs dummy")
        hide_files_of_sysctls()
        self.outside, self.server, self.neighbour, self.guest, self.director = (rig.host() for _ in range(5))
        rig.sysctl("ipv4/ip_forward", 0), rig.sysctl("ipv6/conf/all/forwarding", 1)
        rig.link(self.director, "wan", self.outside, "198.51.100.", "2001:db8::")
        rig.link(self.director, "guest", self.guest, "172.17.0.")
        rig.add_bridge(self.director, "lan", rig.on_link([GATEWAY, GATEWAY6]))
        rig.plug(self.director, "port1", self.server, rig.on_link([SERVER, SERVER6]), [GATEWAY, GATEWAY6], "lan")
        rig.plug(self.director, "port2", self.neighbour, rig.on_link([NEIGHBOUR, NEIGHBOUR6]), [GATEWAY, GATEWAY6], "lan")
        self.director.ip([f"route add default via {OUTSIDE}"])
        with contextlib.suppress(OSError):
            rig.sysctl("bridge/bridge-nf-call-iptables", 0), rig.sysctl("bridge/bridge-nf-call-ip6tables", 0)
        for space in self.outside, self.server, self.guest:
            tell_sources(space, 80), tell_sources(space, PRIVATE)
        self.folder, self.sluice = folder, rig.Daemon(folder)

    def write(self, *services):
        with open(self.folder + "/new", "w") as f:
            f.write(f"apiVersion: sluice/v1\nservers: {{web1: [{SERVER}, '{SERVER6}']}}\nservices:\n")
            f.writelines(f"  s{i}: {{address: [{VIP}, '{VIP6}'], servers: [web1], {text}}}\n" for i, text in enumerate(services))
        os.rename(self.folder + "/new", self.folder + "/lvs.yaml")

    def start(self, *services, options=""):
        self.write(*services)
        self.sluice.start(f"--manifests {self.folder}/lvs.yaml {options}")
        self.sluice.await_ready()

    def edit(self, *services):
        self.write(*services)
        assert self.sluice.command("reload").returncode == 0

    def is_open(self):
        return seen_as(self.outside, SERVER, PRIVATE) is not None

    def stop(self):
        self.sluice.kill()


def forwards():
    return rig.run("cat /proc/sys/net/ipv4/ip_forward").strip() == "1"


def only_nat_forwards(w):
    w.start("ports: 80, forwarding: route")
    assert not forwards()
    assert "ip_forward" not in w.sluice.says("status --brief") + w.sluice.says("plan") + w.sluice.says("doctor")
    w.edit("ports: 80")
    assert seen_as(w.outside, VIP) == OUTSIDE and not w.is_open()
    w.edit("ports: 80, forwarding: route")
    w.sluice.stop(), w.start("ports: 80, forwarding: route")
    assert not w.is_open()
    w.sluice.stop(), w.sluice.command("cleanup --force")
    assert not forwards()


def clients_reach_only_services(w):
    w.director.run("nft -f -", "table ip other { chain in { type nat hook prerouting priority dstnat; "
                               f"tcp dport 8080 dnat to {GUEST}:80; }}; }}")
    w.start("ports: 80")
    assert seen_as(w.outside, VIP) == OUTSIDE
    assert not w.is_open() and not seen_as(w.outside, GUEST, PRIVATE)
    assert seen_as(w.outside, "198.51.100.1", 8080) == OUTSIDE, "a published port is closed"
    for space, source in (w.server, SERVER), (w.neighbour, NEIGHBOUR), (w.guest, GUEST):
        assert seen_as(space, OUTSIDE) == source
    assert seen_as(w.guest, SERVER, PRIVATE) == GUEST
    assert "drift" not in w.sluice.log()


def a_virtual_mac_is_on_its_cards_side(w):
    w.start("ports: 80")
    for card, address, mac in ("wan", "198.51.100.9", "0:0:5e:0:1:1"), ("lan", "192.0.2.9", "0:0:5e:0:1:2"):
        w.director.ip([f"link add vrrp-{card} link {card} up address {mac} type macvlan",
                       f"address add {address} dev vrrp-{card}"])
        space = w.outside if card == "wan" else w.server
        space.ip([f"route replace default via {address}", f"neighbour replace {address} lladdr {mac} dev eth0"])
    rig.until(lambda: "vrrp-wan" in rig.run("nft list ruleset"), "the new device is not closed", pause_s=0.3)
    assert seen_as(w.outside, VIP) == OUTSIDE and seen_as(w.server, OUTSIDE) == SERVER
    assert not w.is_open()


def a_servers_own_connection_outlasts_a_failover(w):
    """The standby has no entry of conntrack for it, and the other end speaks first."""
    w.start("ports: 80")
    with w.outside.entered():
        listener = socket.create_server(("", 7000))
    with listener, rig.connect(w.server, (OUTSIDE, 7000)) as near, listener.accept()[0] as far:
        near.settimeout(3)
        rig.run("conntrack -F")
        far.send(b"!")
        assert near.recv(1) == b"!"
    assert not w.is_open()


def a_server_on_the_director_opens_no_side(w):
    tell_sources(w.director, 81)
    w.start("ports: 80")
    with open(w.folder + "/lvs.yaml", "a") as f:
        f.write(f"  own: {{address: {VIP}, ports: 81, servers: [198.51.100.1]}}\n")
    assert w.sluice.command("reload").returncode == 0
    rig.until(lambda: seen_as(w.outside, VIP, 81) == OUTSIDE, "the director does not serve")
    assert not w.is_open()


def a_service_without_a_good_version_keeps_its_side(w):
    w.director.ip(["route del default"])
    w.start("ports: 80")
    w.sluice.stop(), w.write("prots: 80")
    w.sluice.start(f"--manifests {w.folder}/lvs.yaml")
    time.sleep(3)
    assert seen_as(w.neighbour, VIP) == GATEWAY and seen_as(w.server, OUTSIDE) == SERVER
    assert not w.is_open()


def a_server_in_maintenance_keeps_its_side(w):
    """It has to fetch its updates, although a service address is in its network."""
    with open(w.folder + "/lvs.yaml", "w") as f:
        f.write(f"apiVersion: sluice/v1\nservers: {{web1: {SERVER}}}\nmaintenance: [web1]\n"
                "services: {inner: {address: 192.0.2.100, ports: 80, servers: [web1]}}\n")
    w.sluice.start(f"--manifests {w.folder}/lvs.yaml")
    w.sluice.await_ready()
    assert seen_as(w.server, OUTSIDE) == SERVER
    assert not w.is_open()


def the_operators_router_stays_one(w):
    rig.sysctl("ipv4/ip_forward", 1)
    w.start("ports: 80")
    assert w.is_open()


def a_file_of_sysctls_makes_a_router(w):
    w.start("ports: 80", options="--ipvs-sync-period=2s")
    assert not w.is_open()
    with open("/etc/sysctl.d/50-router.conf", "w") as f:
        f.write("# a comment\nnet.ipv4.ip_forward = 1\n")
    rig.until(w.is_open, "the director is still closed")


def without_tracking_no_connection_reaches_the_servers(w):
    w.start("ports: 80", options="--connection-tracking=off")
    assert seen_as(w.outside, VIP) == OUTSIDE and seen_as(w.server, OUTSIDE) == SERVER
    assert not w.is_open()


def neighbours_are_served(w, more=""):
    w.start("ports: 80, " + more)
    for address, outside, gateway in (VIP, OUTSIDE, GATEWAY), (VIP6, OUTSIDE6, GATEWAY6):
        assert seen_as(w.outside, address) == outside
        assert seen_as(w.neighbour, address) == gateway and seen_as(w.server, address) == gateway
    assert seen_as(w.guest, VIP) == GUEST
    assert "an address of this node" in w.sluice.says(f"why {VIP}:80 --from {NEIGHBOUR}")
    w.server.ip([f"route add {NEIGHBOUR} via {GATEWAY}"]), w.neighbour.ip([f"route add {SERVER} via {GATEWAY}"])
    rig.sysctl("ipv4/conf/all/send_redirects", 0), rig.sysctl("ipv4/conf/lan/send_redirects", 0)
    assert seen_as(w.neighbour, SERVER) == NEIGHBOUR, "a routed connection is masqueraded"
    w.edit("ports: 80, keep-client-address: true, " + more)
    assert seen_as(w.neighbour, VIP) == NEIGHBOUR


def received(s):
    """The senders of the datagrams that wait."""
    senders = []
    s.settimeout(0.5)
    with contextlib.suppress(TimeoutError):
        while True:
            senders.append(s.recvfrom(99)[1][:2])
    return senders


def server_sends_first(w, service, port, rule="", server_port=10002, options=""):
    rule and w.director.run("nft -f -", rule)
    w.start(service + ", drain-udp: true", options=options)
    for address, outside in (VIP, OUTSIDE), (VIP6, OUTSIDE6):
        near, far = (space.socket(family(address), socket.SOCK_DGRAM) for space in (w.outside, w.server))
        near.bind(("", 4000)), far.bind(("", server_port))
        with near, far:
            far.sendto(b"early", (outside, 4000))
            assert len(received(near)) == 1
            for _ in range(5):
                near.sendto(b"up", (address, port)), time.sleep(0.2), far.sendto(b"down", (outside, 4000))
            assert received(far) == [(outside, 4000)] * 5 and received(near) == [(address, port)] * 5
    assert w.sluice.command("drain web1 --force --wait --timeout 5s").returncode, "the wait overlooks the call"


def server_of_an_own_mark_sends_first(w):
    """In a pair, --masquerade-all does not apply to that mark."""
    w.director.ip(rig.address_lines("wan", [VIP, VIP6]))
    rule = "table inet site { chain in { type filter hook prerouting priority raw; iif wan udp dport 10002 mark set 8; }; }"
    server_sends_first(w, "firewall-mark: 8", 10002, rule, options="--masquerade-all --bind-mode=vrrp")


def a_forwarded_port_leaves_the_servers_flow_alone(w):
    """As for a container's published port. It belongs to no Service."""
    w.director.run("nft -f -", MASQUERADE + "\ntable ip ports { chain in { type nat hook prerouting priority dstnat; "
                   f"udp dport 15060 dnat to {SERVER}:5060; }}; }}")
    w.start("ports: 53/udp")
    with w.outside.socket(kind=socket.SOCK_DGRAM) as near, w.server.socket(kind=socket.SOCK_DGRAM) as far:
        near.bind(("", 5060)), far.bind(("", 5060))
        far.sendto(b"register", (OUTSIDE, 5060))
        (public,) = received(near)
        near.sendto(b"call", (public[0], 15060)), time.sleep(0.2), near.sendto(b"registered", public)
        assert len(received(far)) == 2
        far.sendto(b"register", (OUTSIDE, 5060))
        assert (got := received(near)) == [public], got


def a_call_that_begins_during_a_restart_keeps_its_port(w):
    w.start("ports: 5060/udp")
    with w.outside.socket(kind=socket.SOCK_DGRAM) as near, w.server.socket(kind=socket.SOCK_DGRAM) as far:
        near.bind(("", 4000)), far.bind(("", 5060))
        far.sendto(b"early", (OUTSIDE, 4000))
        w.sluice.stop()
        near.sendto(b"up", (VIP, 5060))
        w.start("ports: 5060/udp")
        near.sendto(b"up", (VIP, 5060))
        assert (got := set(received(far))) == {(OUTSIDE, 4000)}, got


def a_masqueraded_client_leaves_the_servers_flow_alone(w, mark="", rule=""):
    """Both have the same ports, as with SIP."""
    w.director.run("nft -f -", MASQUERADE + "\n" + rule)
    w.start("ports: 5060/udp" + mark, options="" if rule else "--masquerade-all")
    with w.outside.socket(kind=socket.SOCK_DGRAM) as near, w.server.socket(kind=socket.SOCK_DGRAM) as far:
        near.bind(("", 5060)), far.bind(("", 5060))
        far.sendto(b"register", (OUTSIDE, 5060))
        (public,) = received(near)
        near.sendto(b"call", (VIP, 5060)), time.sleep(0.2), near.sendto(b"registered", public)
        assert (got := [address for address, _ in received(far)]) == [GATEWAY, OUTSIDE], got


CASES = rig.by_name(only_nat_forwards, clients_reach_only_services, a_virtual_mac_is_on_its_cards_side,
                    a_servers_own_connection_outlasts_a_failover, a_server_on_the_director_opens_no_side,
                    a_service_without_a_good_version_keeps_its_side, a_server_in_maintenance_keeps_its_side,
                    the_operators_router_stays_one, a_file_of_sysctls_makes_a_router,
                    without_tracking_no_connection_reaches_the_servers, neighbours_are_served,
                    a_masqueraded_client_leaves_the_servers_flow_alone, a_call_that_begins_during_a_restart_keeps_its_port,
                    a_forwarded_port_leaves_the_servers_flow_alone)
CASES.update({
    "neighbours-of-a-mark-are-served": lambda w: neighbours_are_served(w, "firewall-mark: 7"),
    "a-masqueraded-mark-leaves-the-servers-flow-alone":
        lambda w: a_masqueraded_client_leaves_the_servers_flow_alone(w, ", firewall-mark: 8"),
    "the-sites-masquerade-leaves-the-servers-flow-alone": lambda w: a_masqueraded_client_leaves_the_servers_flow_alone(
        w, rule=f"table ip late {{ chain out {{ type nat hook postrouting priority 300; ip saddr {OUTSIDE} masquerade; }}; }}"),
    "server-of-an-own-mark-sends-first": server_of_an_own_mark_sends_first,
    "server-sends-first": lambda w: server_sends_first(w, "ports: '443:1194/udp'", 443, server_port=1194),
    "server-of-a-mark-sends-first": lambda w: server_sends_first(
        w, "ports: 10000-10100/udp, firewall-mark: 8", 10002, MASQUERADE),
})
QUICK = "clients-reach-only-services", "neighbours-are-served", "server-of-a-mark-sends-first"
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
