#!/usr/bin/python3 -B
"""The packet filter with a firewall mark that sluice sets, and with all ports: flushes, saved rulesets, and conntrack's entries.

    client ── director ── server

$SLUICE is the program."""
import contextlib
import os
import re
import signal
import socket
import sys
from typing import Callable, Iterator

import rig

ROOT = os.path.dirname(os.path.realpath(__file__)) + "/../../.."
ADDRESS, ADDRESS6, SERVER, SERVER6 = "203.0.113.10", "2001:db8:5::10", "10.1.0.2", "fd00::2"
SINGLE, IN_BLOCK, UNMARKED = 500, 10500, 9999
MARK = f"firewall-mark: 7, ports: [{SINGLE}, {SINGLE}/udp, 10000-20000, 10000-20000/udp]"
ALL = "ports: [all, all/udp], persistence: 1s"
DIRECT = ", forwarding: route"
FIREWALL = """table inet site {
    chain input { type filter hook input priority 0; ct state invalid drop; }
    chain forward { type filter hook forward priority 0; ct state invalid drop; }
}"""


def shop(settings: str, name: str = "shop", address: str = ADDRESS) -> str:
    return f"{name}: {{address: {address}, servers: [web], {settings}}}"


class World:
    """The thread stays on the director."""

    def __init__(self, folder: str) -> None:
        self.folder, self.sluice = folder, rig.Daemon(folder)
        self.client, self.server, self.director = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.director, "client", self.client, "198.51.100.", "2001:db8:3::")
        rig.link(self.director, "server", self.server, "10.1.0.", "fd00::")
        for port in SINGLE, IN_BLOCK, UNMARKED:
            rig.serve(self.server, port, "web", dual_stack=True)

    def prepare_direct_routing(self) -> None:
        """The server answers on a link of its own."""
        self.server.ip([f"address add {ADDRESS} dev lo", f"link add back up type veth peer name back netns {self.client.path}",
                        "address add 10.2.0.1/24 dev back", f"route add 198.51.100.2 via 10.2.0.2 src {ADDRESS}"])
        self.client.ip(["link set back up", "address add 10.2.0.2/24 dev back"])

    def write(self, *services: str) -> None:
        with open(self.folder + "/site.new", "w") as f:
            f.write(f"apiVersion: sluice/v1\nservers: {{web: [{SERVER}, '{SERVER6}']}}\nservices: {{{', '.join(services)}}}\n")
        os.rename(f.name, self.folder + "/site.yaml")

    def start(self, *services: str, options: str = "--shared-filter", program: str | None = None) -> None:
        self.write(*services)
        self.sluice.start(f"--manifests {self.folder}/site.yaml {options}", program)
        self.sluice.await_ready()

    def edit(self, *services: str) -> None:
        self.write(*services)
        done = self.sluice.command("reload")
        assert done.returncode == 0, done.stdout + done.stderr

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        self.sluice.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.sluice.process.send_signal(signal.SIGCONT)

    def flow(self, port: int) -> socket.socket:
        client = rig.connect_udp(self.client, (ADDRESS, port))
        client.settimeout(0.5)
        return client

    def visit(self, port: int, address: str = ADDRESS, space: rig.Namespace | None = None) -> str:
        try:
            with rig.connect(space or self.client, (address, port)) as client:
                return rig.ask(client)
        except OSError as error:
            return type(error).__name__

    def expect_served(self) -> None:
        """A single port and one of a block. The guard refuses the others."""
        for port in SINGLE, IN_BLOCK:
            assert (outcome := self.visit(port)) == "web", f"TCP port {port}: {outcome}"
            with self.flow(port) as flow:
                await_answer(flow)
        assert self.visit(UNMARKED) == "ConnectionRefusedError"

    def stop(self) -> None:
        self.sluice.stop()


def answer(flow: socket.socket) -> str:
    try:
        return rig.ask(flow)
    except OSError:
        return ""


def await_answer(flow: socket.socket) -> None:
    rig.until(lambda: answer(flow) == "web", lambda: f"no answer from {flow.getpeername()}:\n{rig.run('conntrack -L')}", 8, 0.2)


def entry_of(client: socket.socket) -> str:
    """Its line in conntrack, with the ID."""
    lines = [line for line in rig.run("conntrack -L -o id").splitlines() if f" sport={client.getsockname()[1]} " in line]
    assert len(lines) == 1, lines
    return lines[0]


def ruleset(nft: str = "nft") -> str:
    return re.sub(r"packets \d+ bytes \d+|# progname.*", "", rig.run(f"{nft} list table inet sluice"))


def await_direct_routing() -> None:
    rig.until(lambda: " Route " in rig.run("ipvsadm -Ln"), "the forwarding method stays", 10, 0.1)


def track_all() -> None:
    """As a firewall does, also while sluice's table is missing."""
    rig.run("nft -f -", "table inet other { chain c { type filter hook input priority 0; ct state new counter; }; }")


def flush() -> None:
    rig.run("nft flush ruleset")
    track_all()


def remove_address() -> None:
    rig.run(f"ip address del {ADDRESS}/32 dev kube-ipvs0")
    rig.run(f"ip route flush table local {ADDRESS}")


def begin_flows(w: World) -> list[socket.socket]:
    """The director forwards them, or refuses them itself."""
    w.director.ip([f"route replace {ADDRESS} via {SERVER}"])
    flows = [w.flow(SINGLE), w.flow(IN_BLOCK)]
    for flow in flows:
        assert not answer(flow) and entry_of(flow)
    return flows


def flows_from_a_gap(w: World, settings: str, make_gap: Callable[[], None]) -> None:
    w.start(shop(settings))
    with w.paused():
        make_gap()
        flows = begin_flows(w)
    for flow in flows:
        await_answer(flow)


def flows_from_a_flush_are_served(w: World) -> None:
    flows_from_a_gap(w, MARK, flush)


def flows_from_a_lost_address_are_served(w: World) -> None:
    flows_from_a_gap(w, MARK, remove_address)


def flows_to_all_ports_from_a_lost_address_are_served(w: World) -> None:
    flows_from_a_gap(w, ALL, remove_address)


def flows_from_before_the_mark_are_served(w: World) -> None:
    w.start(shop("ports: [80]", "other", "203.0.113.11"))
    flows = begin_flows(w)
    w.edit(shop("ports: [80]", "other", "203.0.113.11"), shop(MARK))
    for flow in flows:
        await_answer(flow)


def other_flows_keep_their_entries(w: World) -> None:
    """Those of the director's own port beside a mark, and of direct routing beside all ports, have no backend either."""
    rig.run(f"ip address add {ADDRESS}/32 dev client")
    with socket.socket(type=socket.SOCK_DGRAM) as own:
        own.bind((ADDRESS, UNMARKED))
        for services in [shop(MARK)], [shop(ALL), shop(f"ports: [{UNMARKED}/udp]{DIRECT}", "other")]:
            w.start(*services, options="--shared-filter --service-drain-limit 1s")
            with w.flow(UNMARKED) as other:
                answer(other)
                entry = entry_of(other).split()[-1]
                with w.paused():
                    flush()
                    rig.run(f"conntrack -I -p udp -s 198.51.100.2 -d {ADDRESS} --sport 1 --dport {SINGLE} -t 100")
                rig.until(lambda: " sport=1 " not in rig.run("conntrack -L"), "a stale entry stays", 10, 0.2)
                assert entry_of(other).split()[-1] == entry
            w.stop()
            assert w.sluice.command("cleanup").returncode == 0


def connections_from_a_flush_pass_a_firewall(w: World) -> None:
    """With direct routing, the entry of a SYN that conntrack has seen makes the later packets invalid."""
    w.prepare_direct_routing()
    w.start(shop(ALL + DIRECT))
    with w.paused():
        flush()
        client = rig.connect(w.client, (ADDRESS, IN_BLOCK))
    rig.run("nft -f -", FIREWALL)
    assert rig.ask(client) == "web"


def connections_with_nat_outlast_a_change_to_direct_routing(w: World) -> None:
    """conntrack does not see their FIN any more, and must accept the server's response to it."""
    rig.run("nft -f -", FIREWALL)
    w.start(shop(MARK))
    client = rig.connect(w.client, (ADDRESS, IN_BLOCK))
    assert rig.ask(client) == "web"
    w.edit(shop(MARK + DIRECT))
    await_direct_routing()
    assert rig.ask(client) == "web"
    client.shutdown(socket.SHUT_WR)
    assert client.recv(1) == b""


def serves(w: World, options: str) -> None:
    w.start(shop(MARK, address=f"[{ADDRESS}, '{ADDRESS6}']"), options=options)
    w.expect_served()
    assert [w.visit(port, ADDRESS6) for port in (SINGLE, IN_BLOCK, UNMARKED)] == ["web", "web", "ConnectionRefusedError"]
    if "tracking" not in options:
        assert w.visit(IN_BLOCK, space=w.director) == "web"
    w.prepare_direct_routing()
    w.edit(shop(MARK + DIRECT))
    await_direct_routing()
    w.expect_served()
    assert "drift" not in w.sluice.log()


def a_mark_serves(w: World) -> None:
    serves(w, "")


def a_mark_serves_without_tracking(w: World) -> None:
    serves(w, "--connection-tracking=off")
    assert not re.search(r"\bct ", ruleset())


def a_locked_table_keeps_its_marks(w: World) -> None:
    """sluice locks its table from Linux 6.9 on, if nft's library knows the flag. Older kernels get it back after the flush."""
    locks = tuple(map(int, re.findall(r"\d+", os.uname().release)[:2])) >= (6, 9)
    plain = shop("ports: [80]", "other", "203.0.113.11")
    w.write(shop(MARK), plain)
    new_nft = (f"library=$(echo /usr/lib/*/libnftables.so.1) copy={w.folder}/library; cat $library >$copy; "
               "printf 'persist\\0' >>$copy; mount --bind $copy $library; exec \"$@\"")
    for _ in range(2):
        w.sluice.kill()
        w.sluice.start(f"--manifests {w.folder}/site.yaml", before=["unshare", "-m", "sh", "-c", new_nft, "sh"])
        w.sluice.await_ready()
        rig.run("nft flush ruleset")
        rig.until(lambda: "sluice\n" in rig.run("nft list tables") and w.visit(SINGLE) == "web", "the mark is gone", 10, 0.2)
        w.expect_served()
        assert ("drift what=filter" in w.sluice.log()) != locks
    w.edit(plain)
    rig.until(lambda: "marked-ports" not in ruleset(), "the maps stay", 200, 2)


def a_saved_ruleset_serves(w: World) -> None:
    w.start(shop(MARK))
    for suite in "bookworm", "trixie":
        nft = rig.run(f"{ROOT}/tools/nft-of {suite}").strip()
        before = set(ruleset(nft).splitlines())  # the order of the sets may change
        with w.paused():
            rig.run(f"{nft} -f /dev/stdin", "flush ruleset\n" + rig.run(f"{nft} list table inet sluice"))
            w.expect_served()
        rig.until(lambda: set(ruleset(nft).splitlines()) == before,
                  lambda: "\n".join(before.symmetric_difference(ruleset(nft).splitlines())), 10, 0.5)
        w.expect_served()
    w.edit(shop(MARK.replace("10000-", "9000-")))
    rig.until(lambda: w.visit(UNMARKED) == "web", "the new ports are not served", 10, 0.2)
    assert "retrying" not in w.sluice.log()


def mac_of(space: rig.Namespace, device: str = "eth0") -> str:
    return re.findall(r"link/ether (\S+)", space.run(f"ip link show {device}"))[0]


def a_routing_mark_lasts_until_the_route_is_found(w: World) -> None:
    """As with two uplinks: only the site's mark gives the client a route that satisfies the reverse-path filter."""
    rig.run("nft -f -", "table ip site { chain uplinks { type filter hook prerouting priority mangle; "
                        "iifname client meta mark set 0x100; }; chain replies { type filter hook prerouting priority mangle; "
                        "ip daddr 198.51.100.2 meta mark set 0x100; }; }")
    w.director.ip(["route add 198.51.100.2 dev server", "route add 198.51.100.2 dev client table 100",
                   "rule add fwmark 0x100 lookup 100"])
    for key in "rp_filter", "src_valid_mark":
        rig.sysctl(f"ipv4/conf/client/{key}", 1)
    w.director.ip([f"neighbour add 198.51.100.2 dev client lladdr {mac_of(w.client)}"])
    w.client.ip([f"neighbour replace 198.51.100.1 dev eth0 lladdr {mac_of(w.director, 'client')}"])
    w.start(shop(MARK))
    assert w.visit(SINGLE) == "web"


def replies_to_the_director_get_no_mark(w: World) -> None:
    own = "10.1.0.1"
    w.start(f"shop: {{address: {own}, firewall-mark: 7, ports: [1024-65535, 1024-65535/udp], servers: [web]}}")
    assert w.visit(IN_BLOCK, own) == "web"
    assert w.visit(SINGLE, SERVER, w.director) == "web"
    with rig.connect_udp(w.director, (SERVER, SINGLE)) as flow:
        assert answer(flow) == "web"


def each_segment_gets_its_mark_without_tracking(w: World) -> None:
    """Behind BGP, a director schedules a connection that another one has begun."""
    w.prepare_direct_routing()
    w.start(shop(MARK + DIRECT), options="--connection-tracking=off")
    rig.sysctl("ipv4/vs/sloppy_tcp", 1)
    with rig.connect(w.client, (ADDRESS, SINGLE)) as client:
        assert rig.ask(client) == "web"
        rig.run("ipvsadm --set 1 1 1")
        assert rig.ask(client) == "web"
        rig.until(lambda: "ESTABLISHED" not in rig.run("ipvsadm -Lnc"), lambda: rig.run("ipvsadm -Lnc"), 10, 0.5)
        assert rig.ask(client) == "web"


CASES = rig.by_name(a_routing_mark_lasts_until_the_route_is_found, replies_to_the_director_get_no_mark,
                    each_segment_gets_its_mark_without_tracking,
                    a_mark_serves, a_mark_serves_without_tracking, flows_from_a_flush_are_served,
                    flows_from_a_lost_address_are_served, flows_to_all_ports_from_a_lost_address_are_served,
                    flows_from_before_the_mark_are_served, other_flows_keep_their_entries,
                    connections_from_a_flush_pass_a_firewall, connections_with_nat_outlast_a_change_to_direct_routing,
                    a_locked_table_keeps_its_marks, a_saved_ruleset_serves)
QUICK = "a-mark-serves", "flows-from-a-flush-are-served", "a-saved-ruleset-serves"
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
