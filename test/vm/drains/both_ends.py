#!/usr/bin/python3 -B
"""On a director with NAT, a connection lives as long as both ends do: while it is idle, and behind a firewall mark while its
server fails its check. Needs a clock that skips idle time. $SLUICE is the program."""
import socket
import sys
import time

import rig

SERVICES = rig.both("10.96.0.10", "fd00:96::10")
CLIENTS = rig.both("198.51.100.", "2001:db8:1::")
NETWORKS = {"a": rig.both("10.1.1.", "fd00:1::"), "b": rig.both("10.1.2.", "fd00:2::")}
PORT, CHECK_PORT = 443, 9000
PLAIN, MARK, ALL_PORTS = f"ports: {PORT}", f"ports: [80, {PORT}], firewall-mark: 7", "ports: all, persistence: 1s"
CHECK = f", health-check: 'tcp://:{CHECK_PORT}'"
NOT_REACHED = 3


def drop(space: rig.Namespace, hook: str, match: str = "") -> None:
    space.run("nft -f -", f"table inet t {{ chain {hook} {{ type filter hook {hook} priority 0; {match} drop; }}; }}\n")


class World:
    def __init__(self, folder: str) -> None:
        self.client, self.node = rig.host(), rig.host(forwards=True)
        rig.link(self.node, "client", self.client, *CLIENTS.values())
        self.servers = {name: rig.host() for name in NETWORKS}
        self.health: dict[str, socket.socket] = {}
        for name, server in self.servers.items():
            rig.link(self.node, "to-" + name, server, *NETWORKS[name].values())
            rig.serve(server, PORT, name, dual_stack=True)
            with server.entered():
                self.health[name] = socket.create_server(("", CHECK_PORT))
        self.node.enter()
        self.sluice = rig.Daemon(folder)

    def start(self, settings: str, options: str = "", family: int = 4) -> dict[str, socket.socket]:
        """Returns a connection to each server."""
        path = self.sluice.folder + "/web.yaml"
        servers = ", ".join(f'{name}: "{network[family]}2"' for name, network in NETWORKS.items())
        with open(path, "w") as f:
            f.write(f"apiVersion: sluice/v1\nservers: {{{servers}}}\n"
                    f'services:\n  web: {{address: "{SERVICES[family]}", servers: [a, b], {settings}}}\n')
        self.sluice.start(f"--manifests {path} {options}")
        self.sluice.await_ready()
        time.sleep(3)
        self.client.ip(rig.address_lines("eth0", rig.on_link([CLIENTS[family] + "3"])))
        found = {}
        for host in "2", "3":
            client = self.client.socket(socket.AF_INET if family == 4 else socket.AF_INET6)
            client.settimeout(10)
            client.bind((CLIENTS[family] + host, 0))
            client.connect((SERVICES[family], PORT))
            found[rig.ask(client)] = client
        assert set(found) == set(NETWORKS), found
        return found

    def drain(self, minutes: int) -> int:
        self.sluice.command("drain a").check_returncode()
        time.sleep(60 * minutes)
        return self.sluice.command("wait drained a --timeout 5s").returncode

    def stop(self) -> None:
        self.sluice.stop()


def stays_open(w: World, settings: str, options: str = "", family: int = 4) -> None:
    held = w.start(settings, options, family)
    assert w.drain(minutes=28) == NOT_REACHED
    assert [rig.ask(client) for client in held.values()] == list(held)


def an_idle_connection_stays(w: World) -> None:
    stays_open(w, PLAIN)


def it_stays_with_ipv6_and_masquerading(w: World) -> None:
    stays_open(w, PLAIN, "--masquerade-all --second-try=off", family=6)


def it_stays_behind_a_mark(w: World) -> None:
    stays_open(w, MARK)


def it_stays_behind_all_ports(w: World) -> None:
    stays_open(w, ALL_PORTS)


def it_stays_if_invalid_output_is_dropped(w: World) -> None:
    drop(w.node, "output", "ct state invalid")
    stays_open(w, PLAIN)


def a_vanished_client_holds_no_drain(w: World) -> None:
    with w.start(PLAIN)["a"]:
        drop(w.client, "input")
        assert w.drain(minutes=16) == 0


def a_dead_servers_idle_client_holds_no_drain(w: World) -> None:
    with w.start(PLAIN)["a"]:
        drop(w.servers["a"], "input")
        assert w.drain(minutes=16) == 0


def a_marks_failing_server_finishes_until_it_dies(w: World) -> None:
    held = w.start(MARK + CHECK, "--second-try=off")["a"]
    drop(w.servers["a"], "input", "tcp dport 80")  # so only the port of the check answers probes
    w.health["a"].close()
    time.sleep(120)
    assert "check-fails" in w.sluice.log() and rig.ask(held) == "a"
    drop(w.servers["a"], "input")
    time.sleep(52)
    try:
        raise AssertionError(f"no reset, but {rig.ask(held)}")
    except ConnectionResetError:
        pass


CASES = rig.by_name(an_idle_connection_stays, it_stays_with_ipv6_and_masquerading, it_stays_behind_a_mark,
                    it_stays_behind_all_ports, it_stays_if_invalid_output_is_dropped, a_vanished_client_holds_no_drain,
                    a_dead_servers_idle_client_holds_no_drain, a_marks_failing_server_finishes_until_it_dies)
QUICK = rig.by_name(a_marks_failing_server_finishes_until_it_dies)

sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
