#!/usr/bin/python3 -B
"""The short UDP timeout of a cluster whose only UDP flows are for DNS. $SLUICE is the program."""
import select
import socket
import sys
import time
from collections.abc import Sequence
from typing import Any

import rig

DNS, GAME = ("10.96.0.10", 53), ("10.96.0.11", 7777)
PODS = ["10.244.0.2", "10.244.1.2"]
STREAMS, STREAM_POD, NODE = rig.both("10.96.0.12", "fd00:96::12"), rig.both("10.244.8.2", "fd00:8::2"), "192.0.2.1"
NODE_PORT = 30777
PERIOD_S = 3
SHORT, DEFAULT = 30, 300
Stream = tuple[socket.socket, Any]  # the client, and its address as the server sees it


class World:
    def __init__(self, folder: str) -> None:
        self.pod, self.outside, servers = rig.host(), rig.host(), [rig.host() for _ in PODS]
        self.streamer = rig.host()
        self.node = rig.host(forwards=True)
        rig.link(self.node, "pod", self.pod, "10.244.9.", "fd00:9::")
        rig.link(self.node, "streamer", self.streamer, "10.244.8.", "fd00:8::")
        rig.link(self.node, "outside", self.outside, "192.0.2.")
        for i, server in enumerate(servers):
            rig.link(self.node, f"server{i}", server, f"10.244.{i}.")
            rig.serve(server, 8080, f"server{i}")
        self.api, self.sluice = rig.Api(), rig.Daemon(folder)
        self.api.put_node("here", [NODE])
        self.add("dns", DNS)

    def add(self, name: str, address: tuple[str, int]) -> None:
        self.api.put(*rig.service(name, address[0], PODS, address[1], protocol="UDP"))

    def add_streams(self) -> None:
        """A Service with both families and a node port. Its pod answers only when a test says so."""
        self.api.put(rig.service_object("streams", STREAMS.values(), rig.named_ports(["udp"], 7777, nodePort=NODE_PORT),
                                        type="NodePort"),
                     *(rig.slice_object("streams", rig.named_ports(["udp"], 9000), [rig.endpoint(pod)], family, f"-{family}")
                       for family, pod in STREAM_POD.items()))
        self.server = self.streamer.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        self.server.bind(("::", 9000))
        self.server.settimeout(2)

    def begin_stream(self, space: rig.Namespace, address: str, port: int = 7777) -> Stream:
        """With a single datagram."""
        client = space.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
        client.settimeout(2)
        client.connect((address, port))
        client.send(b"?")
        return client, self.server.recvfrom(9)[1]

    def answer_late(self, *streams: Stream) -> None:
        time.sleep(2 * SHORT)
        assert not select.select([self.server, *(client for client, _ in streams)], [], [], 0)[0], "a packet that nobody sent"
        for client, peer in streams:
            self.server.sendto(b"!", peer)
            assert client.recv(9) == b"!"

    def start(self, options: str = "--cluster-cidr 10.244.0.0/16,fd00:8::/31", before: Sequence[str] = ()) -> None:
        self.sluice.start(f"{self.api.options} --hostname-override here --conntrack-max-per-core 0 "
                          f"--ipvs-sync-period {PERIOD_S}s {options}", before=before)
        self.sluice.await_ready()

    def stop(self) -> None:
        self.sluice.stop()
        self.api.stop()


def timeout() -> int:
    return int(rig.run("ipvsadm -L --timeout").split()[-1])


def becomes(seconds: int) -> None:
    rig.until(lambda: timeout() == seconds, f"the timeout does not become {seconds}", 4 * PERIOD_S, 0.5)


def stays(seconds: int) -> None:
    time.sleep(2 * PERIOD_S)
    assert timeout() == seconds, timeout()


def flows() -> int:
    with open("/proc/thread-self/net/ip_vs_conn") as table:
        return table.read().count("\nUDP ")


def clients_that_pause_get_answers(w: World) -> None:
    """The client outside is masqueraded. After three seconds of queries, conntrack would keep a flow for longer than IPVS."""
    w.start()
    clients = [rig.connect_udp(space, DNS) for space in (w.pod, w.outside, w.node)]
    for pause in 0, 3, 25, 40, 0, 3, 40:
        time.sleep(pause)
        assert flows() == (0 if pause > SHORT else len(clients)) or not pause, flows()
        for client in clients:
            assert rig.ask(client).startswith("server")


def another_port_gets_the_default_with_its_first_flow(w: World) -> None:
    w.start()
    assert timeout() == SHORT
    w.add("game", GAME)
    rig.until(lambda: " serve vs=10.96.0.11" in w.sluice.log(), w.sluice.log, pause_s=0.3)
    stays(SHORT)
    assert rig.ask(rig.connect_udp(w.pod, GAME)).startswith("server")
    becomes(DEFAULT)
    stays(DEFAULT)
    w.api.say("del services game")
    becomes(SHORT)


def the_first_flows_get_late_answers(w: World) -> None:
    """conntrack forgets a masqueraded flow without an answer after 30 s, so only IPVS shows that those have the default too."""
    w.add_streams()
    w.start()
    stays(SHORT)
    streams = [w.begin_stream(w.pod, address) for address in STREAMS.values()]
    masqueraded = [w.begin_stream(w.outside, NODE, NODE_PORT), *(w.begin_stream(w.node, a) for a in STREAMS.values())]
    w.answer_late(*streams)
    assert flows() == len(streams + masqueraded), rig.run("ipvsadm -Lnc")
    assert not select.select([client for client, _ in masqueraded], [], [], 0)[0], "a packet that nobody sent"


def a_flow_to_a_node_port_counts(w: World) -> None:
    """Also after it has ended."""
    w.add_streams()
    w.start()
    stays(SHORT)
    w.begin_stream(w.outside, NODE, NODE_PORT)
    becomes(DEFAULT)
    w.api.put(rig.slice_object("streams", rig.named_ports(["udp"], 9000), [], 4, "-4"))
    rig.until(lambda: STREAM_POD[4] + ":9000" not in rig.run("ipvsadm -Ln"), "the backend stays", pause_s=1)
    stays(DEFAULT)


def a_first_flow_needs_no_conntrack(w: World) -> None:
    w.add_streams()
    w.start("--connection-tracking=off")
    stays(SHORT)
    w.answer_late(w.begin_stream(w.pod, STREAMS[4]))


def a_first_flow_survives_a_stop(w: World) -> None:
    w.add_streams()
    w.start()
    stays(SHORT)
    stream = w.begin_stream(w.pod, STREAMS[4])
    w.sluice.stop()
    w.answer_late(stream)


def a_first_flow_survives_a_crash(w: World) -> None:
    w.add_streams()
    w.start()
    stays(SHORT)
    w.sluice.kill()
    stream = w.begin_stream(w.pod, STREAMS[4])
    time.sleep(10)
    w.start()
    w.answer_late(stream)


def a_start_finds_open_flows(w: World) -> None:
    """They have begun without a daemon, like those of kube-proxy."""
    w.add_streams()
    w.start()
    w.sluice.stop()
    stream = w.begin_stream(w.pod, STREAMS[6])
    shortened = w.sluice.log().count("udp=30s")
    w.start()
    w.answer_late(stream)
    assert (timeout(), w.sluice.log().count("udp=30s")) == (DEFAULT, shortened)


def a_restart_shortens_it_at_once(w: World) -> None:
    w.add("game", GAME)
    for _ in range(2):
        w.start("--ipvs-sync-period 1h")
        assert timeout() == SHORT
        w.sluice.stop()


def without_raw_sockets_another_port_gets_the_default(w: World) -> None:
    w.start(before=["setpriv", "--bounding-set", "-net_raw"])
    assert timeout() == SHORT
    w.add("game", GAME)
    rig.until(lambda: " serve vs=10.96.0.11" in w.sluice.log(), w.sluice.log, pause_s=0.3)
    assert w.sluice.log().index("(restored)") < w.sluice.log().index("vs-add vs=10.96.0.11")
    stays(DEFAULT)


def other_programs_count(w: World) -> None:
    w.start()
    for server in "-u 198.51.100.1:514", "-f 7", "-u 198.51.100.1:0":
        rig.run(f"ipvsadm -A {server} -s rr -p")
        becomes(DEFAULT)
        rig.run(f"ipvsadm -D {server}")
        becomes(SHORT)
    rig.run("ipvsadm -A -u 198.51.100.1:53 -s rr")
    rig.run("ipvsadm -A -t 198.51.100.1:0 -s rr -p")
    stays(SHORT)


def it_ends_with_the_process(w: World) -> None:
    """The next program may be an older sluice, or kube-proxy."""
    for options in "", "--connection-tracking=off":
        w.start(options)
        assert timeout() == SHORT
        w.sluice.stop()
        assert timeout() == DEFAULT


def a_start_after_a_crash_knows_its_own_value(w: World) -> None:
    w.start()
    w.sluice.kill()
    w.start()
    assert timeout() == SHORT
    w.sluice.kill()
    w.start("--conntrack-udp-timeout 40s")
    assert timeout() == DEFAULT


def cleanup_after_a_crash_restores_it(w: World) -> None:
    for command, options in ("cleanup", ""), ("cleanup --hand-over --force", "--bind-mode=address"):
        w.start(options)
        w.sluice.kill()
        assert timeout() == SHORT
        said = w.sluice.says(command)
        assert timeout() == DEFAULT and "UDP timeout: restored" in said and "by others" not in said, said


def it_is_not_recorded_as_the_old_value(w: World) -> None:
    """sluice first changes a TCP timeout while the one for UDP is short."""
    w.start("--ipvs-tcp-timeout 900s")
    rig.run("ipvsadm --set 100 0 0")
    rig.until(lambda: "ipvs-timeouts tcp=" in w.sluice.log(), w.sluice.log, pause_s=0.5)
    w.sluice.stop()
    cleanup = w.sluice.command("cleanup")
    assert cleanup.returncode == 0, cleanup.stderr
    assert timeout() == DEFAULT


def an_earlier_value_stays(w: World) -> None:
    for seconds in SHORT, 100:
        rig.run(f"ipvsadm --set 0 0 {seconds}")
        w.start()
        w.sluice.stop()
        assert timeout() == seconds


def cleanup_restores_only_what_sluice_has_set(w: World) -> None:
    for options in "--ipvs-tcpfin-timeout 5s --ipvs-tcp-timeout 1000s", "--ipvs-tcp-timeout 2000s":
        w.start(options)
        w.sluice.stop()
    rig.run("ipvsadm --set 0 0 77")
    w.sluice.says("cleanup")
    assert rig.run("ipvsadm -L --timeout").split()[-3:] == ["900", "120", "77"]


def a_later_value_stays(w: World) -> None:
    w.start()
    rig.run(f"ipvsadm --set 0 0 {DEFAULT}")
    stays(DEFAULT)
    w.sluice.stop()
    w.start()
    stays(DEFAULT)


def options_turn_it_off(w: World) -> None:
    for option in "--conntrack-udp-timeout 40s", "--conntrack-udp-timeout-stream 3m", "--ipvs-udp-timeout 5m":
        w.start(option)
        assert timeout() == DEFAULT, option
        w.sluice.stop()
    rig.write_manifest(w.sluice.folder + "/dns.json", rig.service("dns", DNS[0], PODS, DNS[1], protocol="UDP"))
    w.sluice.start(f"--manifests {w.sluice.folder}/dns.json")
    w.sluice.await_ready()
    assert timeout() == DEFAULT


CASES = rig.by_name(clients_that_pause_get_answers, another_port_gets_the_default_with_its_first_flow, other_programs_count,
                    the_first_flows_get_late_answers, a_flow_to_a_node_port_counts, a_first_flow_needs_no_conntrack,
                    a_first_flow_survives_a_stop, a_first_flow_survives_a_crash, a_start_finds_open_flows,
                    a_restart_shortens_it_at_once, without_raw_sockets_another_port_gets_the_default,
                    it_ends_with_the_process, a_start_after_a_crash_knows_its_own_value, cleanup_after_a_crash_restores_it,
                    it_is_not_recorded_as_the_old_value, an_earlier_value_stays, a_later_value_stays, options_turn_it_off,
                    cleanup_restores_only_what_sluice_has_set)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), list(CASES)[:2]))
