#!/usr/bin/python3 -B
"""Flows that begin while their address is away work once it arrives, and other flows stay as they were.

    client 198.51.100.2 ── front node back ── server 192.0.2.2; the same with IPv6

The client routes the service addresses to the node, which forwards their packets while it lacks them. `ip address` plays the part
of VRRP. $SLUICE is the program. With KUBE_PROXY='PROGRAM --proxy-mode=MODE', that serves the node ports instead, as a control."""
import contextlib
import os
import signal
import socket
import sys
import threading
import time

import rig

ADDRESSES, SERVERS = ["203.0.113.10", "2001:db8:3::10"], ["192.0.2.2", "2001:db8:1::2"]
PORT, CHECKED_PORT, NODE_PORT = 80, 81, 30080
KINDS = {"tcp": (socket.SOCK_STREAM, 0), "udp": (socket.SOCK_DGRAM, 0), "sctp": (socket.SOCK_STREAM, socket.IPPROTO_SCTP)}
FIREWALL = """table inet site { chain input { type filter hook input priority 0; policy drop;
    ct state established,related accept; meta l4proto ipv6-icmp accept; ct state invalid drop; th dport 80 accept; }; }"""
MASQUERADE = "table inet nat { chain out { type nat hook postrouting priority 100; meta l4proto { tcp, udp } masquerade; }; }"


def thread(work, *arguments):
    threading.Thread(target=work, args=arguments, daemon=True).start()


def socket_for(space, address, protocol):
    return space.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, *KINDS[protocol])


def echo(space, protocol, port=PORT, address="::"):
    def talk(peer):
        with peer, contextlib.suppress(OSError):
            while data := peer.recv(999):
                peer.send(data)

    def serve():
        while True:
            if protocol == "udp":
                listener.sendto(*listener.recvfrom(999))
            else:
                thread(talk, listener.accept()[0])

    listener = socket_for(space, address, protocol)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, port))
    if protocol != "udp":
        listener.listen()
    thread(serve)


class Flow:
    """Sends its first packet, and does not wait."""

    def __init__(self, space, address, port, protocol):
        self.name, self.state = f"{protocol} to {address}", "hangs"
        self.socket = socket_for(space, address, protocol)
        self.socket.setblocking(False)
        self.socket.connect_ex((address, port))
        if protocol == "udp":
            self.socket.send(b".")

    def echoes(self, token):
        try:
            self.socket.send(token)
            time.sleep(0.05)
            while data := self.socket.recv(9999):
                if token in data:
                    return True
        except BlockingIOError:
            pass
        except OSError as error:
            self.state = error.strerror
        return False


def must_work(flows):
    token = os.urandom(4)
    for _ in range(10):
        time.sleep(1)
        flows = [flow for flow in flows if not flow.echoes(token)]
        if not flows:
            return
    raise AssertionError(", ".join(f"{flow.name}: {flow.state}" for flow in flows))


class World:
    def __init__(self, folder):
        self.file, self.sluice, self.api = folder + "/lvs.yaml", rig.Daemon(folder), None
        self.protocols, self.port = ["tcp", "udp"], PORT
        self.client, self.server, self.node = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.node, "front", self.client, "198.51.100.", "2001:db8:2::")
        rig.link(self.node, "back", self.server, "192.0.2.", "2001:db8:1::")
        self.node.ip(["link add uplink up type dummy", "route add default dev uplink", "route add ::/0 dev uplink"])
        for protocol in self.protocols:
            echo(self.server, protocol)
        time.sleep(2)  # IPv6 comes up

    def write(self, settings=""):
        ports = ", ".join(f"{PORT}/{protocol}" for protocol in self.protocols)
        with open(self.file + "~", "w") as f:
            f.write(f"apiVersion: sluice/v1\nservices:\n  web: {{address: {ADDRESSES}, ports: [{ports}], servers: {SERVERS}, "
                    f"{settings}}}\n")
        os.rename(f.name, self.file)

    def start(self, options="", settings=""):
        self.sluice.stop()
        self.write(settings)
        self.sluice.start(f"--manifests {self.file} --bind-mode=vrrp {options}")
        time.sleep(1)
        self.sluice.await_ready()

    def start_direct(self, options="", protocols=("tcp",)):
        self.protocols = protocols
        self.client.ip([f"link add eth1 up type veth peer name eth1 netns {self.server.path}",
                        *rig.address_lines("eth1", ["fe80::1/64"])])
        self.server.ip(["link set eth1 up", *rig.address_lines("lo", ADDRESSES), "route add 198.51.100.2 dev eth1",
                        "route add 2001:db8:2::2 via fe80::1 dev eth1"])
        for address in ADDRESSES:
            echo(self.server, "udp", address=address)
        self.start(options, "forwarding: route")

    def start_in_cluster(self, node_ipv6="2001:db8:2::1"):
        self.api, self.port = rig.Api(), NODE_PORT
        self.api.put_node("n1", ["198.51.100.1", node_ipv6])
        for family, server in zip(rig.FAMILIES, SERVERS):
            self.api.put(rig.slice_object("web", rig.named_ports(self.protocols, PORT), [rig.endpoint(server, "n2", ready=True)],
                                          family, str(family)))
        self.api.put(rig.service_object("web", ["10.96.0.5", "2001:db8:5::5"],
                                        rig.named_ports(self.protocols, PORT, nodePort=NODE_PORT), type="NodePort"))
        options = self.api.options + " --hostname-override n1 --conntrack-max-per-core 0 --nodeport-addresses 0.0.0.0/0,::/0"
        if "KUBE_PROXY" in os.environ:
            rig.run("modprobe nf_conntrack")
            self.sluice.launch(f"{os.environ['KUBE_PROXY']} {options} -v 4".split())
            rig.until(lambda: self.sluice.log().count("yncProxyRules complete") >= 2, self.sluice.log, 200, 1)
        else:
            self.sluice.start(options)
            self.sluice.await_ready()

    def arrive(self):
        self.node.ip(rig.address_lines("front", ADDRESSES))

    def leave(self):
        self.node.ip(rig.address_lines("front", ADDRESSES, "del"))

    def begin(self):
        flows = [Flow(self.client, address, self.port, protocol) for protocol in self.protocols for address in ADDRESSES]
        time.sleep(0.3)
        return flows

    def stop(self):
        self.sluice.kill()
        if self.api:
            self.api.stop()


def survives_a_gap(w):
    held = w.begin()
    must_work(held)
    w.leave()
    early = w.begin()
    w.arrive()
    must_work(early + held)


def nat(w, options=""):
    w.arrive()
    w.start(options)
    survives_a_gap(w)


def behind_a_firewall(w):
    rig.run("nft -f -", FIREWALL)
    nat(w)


def with_masquerading(w):
    nat(w, "--masquerade-all")


def sctp(w):
    w.protocols = ["sctp"]
    echo(w.server, "sctp")
    behind_a_firewall(w)


def with_duplicate_detection(w):
    """The address is on its device, but the node still forwards its packets."""
    rig.sysctl("ipv6/conf/front/accept_dad", 1)
    rig.sysctl("ipv6/conf/front/router_solicitation_delay", 0)
    rig.sysctl("ipv6/neigh/front/retrans_time_ms", 1700)  # it ends between two SYNs: one in that very moment would be lost
    w.start()
    w.node.ip(f"address add {address} dev front" for address in ADDRESSES)
    time.sleep(0.2)
    early = w.begin()
    assert "tentative" in rig.run("ip address show front")
    rig.until(lambda: "tentative" not in rig.run("ip address show front"), "the address stays tentative", pause_s=1)
    must_work(early)


def at_a_boot(w):
    rig.run("nft -f -", FIREWALL)
    early = w.begin()
    w.start()
    early += w.begin()
    w.arrive()
    must_work(early)


def before_a_server_recovers(w):
    """The clients try again only when the Service is served once more."""
    w.protocols = ["tcp"]
    w.start(settings=f"health-check: 'tcp://:{CHECKED_PORT}', health-check-interval: 1s, if-all-fail: refuse")
    early = w.begin()
    time.sleep(20)
    w.arrive()
    time.sleep(1)
    echo(w.server, "tcp", CHECKED_PORT)
    time.sleep(10)
    must_work(early)


def while_sluice_is_stopped(w):
    w.protocols = ["udp"]
    w.start()
    w.sluice.stop()
    early = w.begin()
    w.arrive()
    w.start()
    must_work(early)


def while_sluice_is_busy(w):
    """It reads the same addresses before and after the gap."""
    w.arrive()
    w.start()
    w.sluice.process.send_signal(signal.SIGSTOP)
    w.leave()
    early = w.begin()
    w.arrive()
    w.sluice.process.send_signal(signal.SIGCONT)
    must_work(early)


def queued_packets_are_dropped(w):
    """They would reach the next director, if that announced the address. Their clients must not get an error."""
    w.node.ip([f"route add {ADDRESSES[1]} dev back"])
    w.start()
    early = w.begin()
    assert "INCOMPLETE" in rig.run("ip neighbour show " + ADDRESSES[1])
    w.arrive()
    time.sleep(0.2)
    assert not rig.run("ip neighbour show " + ADDRESSES[1])
    must_work(early)


def direct_routing(w, options=""):
    rig.run("nft -f -", FIREWALL)
    w.arrive()
    w.start_direct(options)
    survives_a_gap(w)


def direct_routing_without_tracking(w):
    direct_routing(w, "--connection-tracking=off")


def direct_routing_beside_a_masquerade_rule(w):
    """The forwarded packets leave by the same device as those of IPVS. Otherwise the kernel would delete their entries."""
    w.node.ip(f"route add {address} dev back" for address in ADDRESSES)
    w.node.ip(f"neighbour add {address} lladdr 2:0:0:0:0:1 dev back" for address in ADDRESSES)
    rig.run("nft -f -", MASQUERADE)
    w.arrive()
    w.start_direct(protocols=("tcp", "udp"))
    survives_a_gap(w)
    w.protocols = ["udp"]
    w.leave()
    busy = w.begin()
    w.sluice.process.send_signal(signal.SIGSTOP)
    w.arrive()
    assert not busy[0].echoes(b"too early")
    w.sluice.process.send_signal(signal.SIGCONT)
    must_work(busy)


def direct_routing_during_a_reload_of_the_firewall(w):
    """Here the gap is in sluice's filter, which keeps the masquerade rule from these flows."""
    w.arrive()
    w.start_direct(protocols=("tcp", "udp"))
    w.sluice.process.send_signal(signal.SIGSTOP)
    rig.run("nft -f -", "flush ruleset\n" + MASQUERADE)
    early = w.begin()
    w.sluice.process.send_signal(signal.SIGCONT)
    must_work(early)


def a_standby_keeps_the_flows_that_it_routes(w):
    """The server plays the active director."""
    w.node.ip(f"route add {address} via {server}" for address, server in zip(ADDRESSES, SERVERS))
    rig.run("nft -f -", MASQUERADE)
    w.start_direct(protocols=("udp",))
    held = w.begin()
    must_work(held)
    rig.run("nft -f -", "flush ruleset\n" + MASQUERADE)
    time.sleep(2)
    assert rig.run("conntrack -L -p udp").count(f"dport={PORT} ") == len(held)


def survives_a_restart_and_a_return(w, held, settings=""):
    w.start("--connection-sync=back", settings)
    must_work(held)
    w.leave()
    time.sleep(1)
    w.arrive()
    must_work(held)


def direct_connections_outlive_a_change_to_nat(w):
    """Their entries have no backend either. The masquerade rule would take new ones."""
    rig.run("nft -f -", MASQUERADE)
    w.arrive()
    w.start_direct()
    held = w.begin()
    must_work(held)
    w.write()
    time.sleep(3)
    survives_a_restart_and_a_return(w, held)


def direct_connections_stay_invalid_for_a_strict_firewall(w):
    """conntrack sees their true flags, so their entries wait for a reply to the SYN."""
    rig.run("nft -f -", "table inet site { chain input { type filter hook input priority 0; "
            "tcp flags & (fin|syn|rst|ack) != syn ct state new drop; }; }")
    w.arrive()
    w.start_direct()
    held = w.begin()
    must_work(held)
    assert "SYN_SENT" in rig.run("conntrack -L")
    survives_a_restart_and_a_return(w, held, "forwarding: route")


def node_port(w):
    w.arrive()
    w.start_in_cluster()
    survives_a_gap(w)


def idle_node_port_connection(w):
    """Its backend drains meanwhile. A keepalive would make the client send, and the kernel forget the connection."""
    w.protocols = ["tcp"]
    w.arrive()
    w.start_in_cluster()
    held = w.begin()
    must_work(held)
    for away_s in 3, 100:
        w.leave()
        time.sleep(away_s)
        w.arrive()
        must_work(held)


def cluster_ips_need_no_tentative_address(w):
    """The kernel refuses it as the source of a route. With a duplicate, or without carrier, it stays tentative."""
    rig.sysctl("ipv6/conf/default/accept_dad", 1)
    w.node.ip(["link add spare up type veth peer name unplugged", "address add 2001:db8:9::1/64 dev spare"])
    w.start_in_cluster("2001:db8:9::1")
    assert "tentative" in rig.run("ip address show spare")
    must_work([Flow(space, "2001:db8:5::5", PORT, "tcp") for space in (w.client, w.node)])
    w.node.ip(["link set unplugged up"])
    rig.until(lambda: "src 2001:db8:9::1" in rig.run("ip -6 route show table local proto 83"), "the source stays", 20, 1)


CASES = rig.by_name(nat, behind_a_firewall, with_masquerading, sctp, with_duplicate_detection, at_a_boot,
                    before_a_server_recovers, while_sluice_is_stopped, while_sluice_is_busy,
                    a_standby_keeps_the_flows_that_it_routes, queued_packets_are_dropped, direct_routing,
                    direct_routing_without_tracking, direct_routing_beside_a_masquerade_rule,
                    direct_connections_outlive_a_change_to_nat, direct_connections_stay_invalid_for_a_strict_firewall,
                    direct_routing_during_a_reload_of_the_firewall, node_port, idle_node_port_connection,
                    cluster_ips_need_no_tentative_address)
QUICK = rig.by_name(nat, direct_connections_outlive_a_change_to_nat, direct_connections_stay_invalid_for_a_strict_firewall,
                    idle_node_port_connection, cluster_ips_need_no_tentative_address)

if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
