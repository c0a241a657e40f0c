#!/usr/bin/python3 -B
"""A client closes its side, and waits for its result for longer than IPVS would. Needs a clock that skips idle time.
$SLUICE is the program."""
import json
import socket
import sys
import time

import rig

SERVICE, POD = rig.both("10.96.0.1", "fd00:96::1"), rig.both("10.244.1.2", "fd00:1::2")
NEXT_POD = rig.both("10.244.1.3", "fd00:1::3")
NODE, EXTERNAL, NODE_PORT = "192.0.2.1", "203.0.113.7", 30001
WORK_S = 200
FIN_TIMEOUT_S = 60  # for so long, Linux answers for a socket that its program has closed
NOT_REACHED = 3
Ends = tuple[socket.socket, socket.socket]  # of the client, and of the server


class World:
    def __init__(self, folder: str) -> None:
        self.client, self.pod, self.node = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.node, "client", self.client, "192.0.2.", "2001:db8:3::")
        rig.link(self.node, "pod", self.pod, "10.244.1.", "fd00:1::")
        self.node.ip(["route add default via 192.0.2.2"])
        with self.pod.entered():
            self.listener = socket.create_server(("", 80), family=socket.AF_INET6, dualstack_ipv6=True)
        self.node.enter()
        self.api, self.sluice = rig.Api(), rig.Daemon(folder)
        self.api.put_node("here", [NODE])

    def put_pod(self, **conditions: bool) -> None:
        self.api.put(*(rig.slice_object("web", rig.named_ports(["tcp"], 80), [rig.endpoint(POD[family], **conditions)], family,
                                        f"-{family}") for family in POD))

    def replace_pod(self) -> None:
        self.put_pod(ready=False, serving=True, terminating=True)
        self.api.put(*(rig.slice_object("web", rig.named_ports(["tcp"], 80), [rig.endpoint(NEXT_POD[family])], family,
                                        f"-next-{family}") for family in NEXT_POD))

    def start(self, options: str = "") -> None:
        self.sluice.stop()
        self.sluice.start(options or f"{self.api.options} --hostname-override here --conntrack-max-per-core 0")
        self.sluice.await_ready()

    def start_director(self, settings: str) -> None:
        with open(self.sluice.folder + "/web.yaml", "w") as f:
            f.write(f"apiVersion: sluice/v1\nservices:\n  web: {{address: {SERVICE[4]}, servers: [{POD[4]}], {settings}}}\n")
        self.start("--manifests " + f.name)

    def connect(self, space: rig.Namespace, address: str = SERVICE[4], port: int = 80) -> Ends:
        client = space.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
        client.settimeout(10)
        client.connect((address, port))
        server = self.listener.accept()[0]
        server.settimeout(10)
        return client, server

    def ask(self, space: rig.Namespace, address: str = SERVICE[4], port: int = 80) -> Ends:
        client, server = self.connect(space, address, port)
        client.shutdown(socket.SHUT_WR)
        assert server.recv(1) == b""
        return client, server

    def stop(self) -> None:
        self.sluice.stop()
        self.api.stop()


def answer(*connections: Ends) -> None:
    for client, server in connections:
        with client, server:
            server.send(b"result")
            assert client.recv(9) == b"result"


def count_noted() -> int:
    listings = (json.loads(rig.run(f"nft -j list set inet sluice half-closed{suffix}")) for suffix in ("", "-v6"))
    return sum(len(listing["nftables"][1]["set"].get("elem", [])) for listing in listings)


def a_terminating_pod_delivers_its_results(w: World) -> None:
    w.api.put(rig.service_object("web", SERVICE.values(), rig.named_ports(["tcp"], 80, nodePort=NODE_PORT), type="LoadBalancer",
                                 externalIPs=[EXTERNAL], balancers=["203.0.113.8"], loadBalancerSourceRanges=["192.0.2.2/32"]))
    w.put_pod()
    w.start()
    waiting = [w.ask(space, address) for space in (w.client, w.node) for address in (*SERVICE.values(), EXTERNAL)]
    waiting += [w.ask(w.client, NODE, NODE_PORT), w.ask(w.client, "203.0.113.8")]
    w.replace_pod()
    time.sleep(WORK_S / 2)
    w.start()
    assert w.sluice.command(f"wait drained {POD[4]} --timeout {WORK_S // 2}s").returncode == NOT_REACHED
    assert count_noted() == len(waiting)
    answer(*waiting)
    done = w.sluice.command(f"wait drained {POD[4]} --timeout 20s")
    assert done.returncode == 0, done.stderr


def a_pod_that_leaves_the_selector_delivers_its_results(w: World) -> None:
    w.api.put(rig.service_object("web", SERVICE.values(), rig.named_ports(["tcp"], 80)))
    w.put_pod()
    w.start()
    waiting = [w.ask(space, address) for space in (w.client, w.node) for address in SERVICE.values()]
    for family, address in NEXT_POD.items():
        w.api.put(rig.slice_object("web", rig.named_ports(["tcp"], 80), [rig.endpoint(address)], family, f"-{family}"))
    time.sleep(WORK_S)
    answer(*waiting)


def a_drained_server_delivers_its_result(w: World, settings: str) -> None:
    w.start_director(settings)
    waiting = w.ask(w.client)
    w.sluice.command(f"drain {POD[4]} --force").check_returncode()
    assert w.sluice.command(f"wait drained {POD[4]} --timeout {WORK_S}s").returncode == NOT_REACHED
    answer(waiting)


def a_director_renews_too(w: World) -> None:
    a_drained_server_delivers_its_result(w, "ports: 80")


def also_for_a_mark(w: World) -> None:
    a_drained_server_delivers_its_result(w, "ports: [80, 443], firewall-mark: 7")


def a_dead_server_holds_no_drain(w: World) -> None:
    w.start_director("ports: 80")
    client, server = w.ask(w.client)
    with client, server:
        w.pod.ip(["link set eth0 down"])
        assert w.sluice.command(f"drain {POD[4]} --force --wait --timeout 90s").returncode == 0


def a_client_that_has_gone_holds_no_drain(w: World) -> None:
    w.start_director("ports: 80")
    client, server = w.ask(w.client)
    client.close()
    with server:
        assert w.sluice.command(f"drain {POD[4]} --force --wait --timeout 150s").returncode == 0


def only_clients_that_wait_hold_a_terminating_pod(w: World) -> None:
    w.api.put(rig.service_object("web", SERVICE.values(), rig.named_ports(["tcp"], 80, nodePort=NODE_PORT), type="LoadBalancer",
                                 balancers=[EXTERNAL]))
    w.put_pod()
    w.start()
    behind_firewall = w.ask(w.client)
    gone = [w.ask(space, address) for space in (w.client, w.node) for address in (*SERVICE.values(), EXTERNAL)]
    gone.append(w.ask(w.client, NODE, NODE_PORT))
    w.client.run("nft -f -", "table ip wall { chain in { type filter hook input priority 0; "
                             f"tcp dport {behind_firewall[0].getsockname()[1]} tcp flags syn drop; }}; }}")
    for client, _ in gone:
        client.close()
    w.replace_pod()
    time.sleep(WORK_S + FIN_TIMEOUT_S)
    answer(behind_firewall)
    for address in POD.values():
        done = w.sluice.command(f"wait drained {address} --timeout 20s")
        assert done.returncode == 0, done.stderr
    for _, server in gone:
        server.close()


def a_firewall_that_resets_cuts_nothing_in_the_first_minute(w: World) -> None:
    w.api.put(rig.service_object("web", SERVICE.values(), rig.named_ports(["tcp"], 80)))
    w.put_pod()
    w.start()
    w.node.run("nft -f -", "table ip wall { chain out { type filter hook output priority 0; "
                           "oif client ct state invalid reject with tcp reset; }; }")
    waiting = w.ask(w.client)
    w.replace_pod()
    time.sleep(55)
    answer(waiting)


def closed_connections_leave_no_note(w: World) -> None:
    w.start_director("ports: 80")
    answer(w.ask(w.client))
    for end in w.ask(w.client):
        rig.reset_on_close(end)
        end.close()
    for end in reversed(w.connect(w.client)):
        end.close()
        time.sleep(0.1)
    with socket.create_connection((POD[4], 80)) as past_sluice:
        past_sluice.shutdown(socket.SHUT_WR)
        time.sleep(2)
        assert count_noted() == 0


CASES = rig.by_name(a_terminating_pod_delivers_its_results, a_director_renews_too, also_for_a_mark, a_dead_server_holds_no_drain,
                    a_client_that_has_gone_holds_no_drain, closed_connections_leave_no_note,
                    a_pod_that_leaves_the_selector_delivers_its_results, only_clients_that_wait_hold_a_terminating_pod,
                    a_firewall_that_resets_cuts_nothing_in_the_first_minute)
QUICK = rig.by_name(a_terminating_pod_delivers_its_results, a_pod_that_leaves_the_selector_delivers_its_results,
                    closed_connections_leave_no_note)

sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
