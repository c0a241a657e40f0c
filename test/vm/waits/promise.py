#!/usr/bin/python3 -B
"""If the server's machine vanishes at the moment when the wait ends, each end has every byte that it gets if the server stays.

    promise.py [named] [NAME…] [SEED…] [FIRST-LAST…]    as root on a kernel with IPVS; SLUICE names the program

Each conversation has its own Service and port. One that loses bytes is played again with a server that stays."""
import copy
import functools
import socket
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import cable
import conversation
import rig
from rig import both

AT_ONCE = 20
LATE_S = 5  # from the last segment to the end of the wait
RESET_S = 10  # a late segment may draw a reset that only IPVS believes; the wait then lasts until its entry expires
FIRST_PORT = 30000
TCP_FASTOPEN_NO_COOKIE = 34
NETS = {"pod": both("10.244.0.", "2001:db8:a::"), "server": both("10.244.1.", "2001:db8:a:1::"),
        "outside": both("192.0.2.", "2001:db8:1::")}
NODE = {family: prefix + "1" for family, prefix in NETS["outside"].items()}


class World:
    def __init__(self, folder):
        self.plays, self.lock = {}, threading.Lock()
        self.spaces = {name: rig.host(forwards=name == "node") for name in (*NETS, "node")}
        for name, prefixes in NETS.items():
            role = "server" if name == "server" else "client"
            cable.lay(self.spaces["node"], name, self.spaces[name], role, prefixes.values(), functools.partial(self.delays, role))
        self.spaces["node"].ip(f"route add default via {prefix}2" for prefix in NETS["outside"].values())
        with self.spaces["server"].entered():
            rig.sysctl("ipv4/tcp_fastopen", 3)  # for listeners that ask for it
        self.api = rig.Api()
        self.api.put_node("node", NODE.values())
        self.sluice = rig.Daemon(folder, f"{self.api.options} --hostname-override node "
                                 "--cluster-cidr 10.244.0.0/16,2001:db8:a::/48")

    def delays(self, place, segment):
        play = self.plays.get(segment.server_port)
        return play.delays(place, segment) if play else [0]

    def play(self, talk, vanishes):
        with self.lock:
            play = Play(self, copy.deepcopy(talk), len(self.plays))
            self.plays[play.port] = play
            play.publish(ready=True)
            rig.until(lambda: f"serve vs={join(play.doors[talk.door], play.port)}" in self.sluice.log(), self.sluice.log,
                      pause_s=0.1)
        play.run(vanishes)
        return play

    def stop(self):
        self.sluice.stop()
        self.api.stop()


def join(address, port):
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


class Play:
    """One run of a conversation."""

    def __init__(self, world, talk, number):
        self.world, self.talk, self.port, self.server = world, talk, FIRST_PORT + number, NETS["server"][talk.family] + "2"
        host = both(f"{number // 250}.{number % 250 + 1}", f"{number + 1}")[talk.family]
        self.doors = {"cluster-ip": both("10.96.", "2001:db8:5::")[talk.family] + host, "node-port": NODE[talk.family],
                      "balancer": both("198.18.", "2001:db8:2::")[talk.family] + host}
        self.vanished, self.last_segment = False, 0

    def publish(self, ready):
        name, port = f"s{self.port}", {"name": "", "protocol": "TCP", "port": self.port}
        notes = {"sluice/drain-until": self.talk.wait} if self.talk.wait == "ignore-time-wait" else {}
        pod = rig.endpoint(self.server, "node", ready=ready, serving=ready, terminating=not ready)
        self.world.api.put(rig.service_object(name, [self.doors["cluster-ip"]], [{**port, "nodePort": self.port}],
                                              [self.doors["balancer"]], notes, type="LoadBalancer"),
                           rig.slice_object(name, [port], [pod], self.talk.family))

    def delays(self, place, segment):
        if self.vanished and place == "server":
            return []
        self.last_segment = time.monotonic()
        total = getattr(self.talk, segment.sender).size
        effects = [trouble.delays(segment, total) for trouble in self.talk.troubles if trouble.place == place]
        return next((delays for delays in effects if delays is not None), [0])

    def socket(self, place):
        s = self.world.spaces[place].socket(both(socket.AF_INET, socket.AF_INET6)[self.talk.family])
        s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)  # so that a slow reader closes its window
        s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        s.settimeout(conversation.PATIENCE_S)
        return s

    def wait(self):
        backend = join(self.server, self.port)
        if self.talk.wait == "drain":
            return self.world.sluice.command(f"drain {backend} --force --wait --timeout 5m")
        self.publish(ready=False)
        return self.world.sluice.command(f"wait drained {backend} --timeout 5m" + " --cluster" * (self.talk.wait == "cluster"))

    def connect(self, client, listener):
        """Returns a function that returns the server's socket."""
        door = self.doors[self.talk.door], self.port
        if not self.talk.fast_open:
            client.connect(door)
            return lambda: listener.accept()[0]
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_FASTOPEN, 1)
        for s in client, listener:
            s.setsockopt(socket.IPPROTO_TCP, TCP_FASTOPEN_NO_COOKIE, 1)
        client.sendto(b"x", socket.MSG_FASTOPEN, door)
        peer = listener.accept()[0]
        peer.recv(1)
        return lambda: peer

    def run(self, vanishes):
        talk, (client_steps, server_steps) = self.talk, conversation.STYLES[self.talk.style]
        with self.socket("server") as listener, self.socket(talk.origin) as client, ThreadPoolExecutor(2) as ends:
            listener.bind(("", self.port))
            listener.listen()
            accept = self.connect(client, listener)
            ends.submit(talk.client.play, client, client_steps, talk.server)
            ends.submit(lambda: talk.server.play(accept(), server_steps, talk.client))
            if talk.flush_s:
                time.sleep(talk.flush_s)
                subprocess.run(f"conntrack -D -p tcp --dport {self.port}".split(), capture_output=True, check=True)
            if vanishes:
                self.waited = self.wait()
                self.vanished, self.late_s = True, time.monotonic() - self.last_segment

    def missing(self):
        """Bytes, at the client and at the server."""
        return self.talk.server.size - self.talk.client.got, self.talk.client.size - self.talk.server.got


def complaints(world, talk):
    play = world.play(talk, vanishes=True)
    said = f"{talk}\n{play.waited.stdout}{play.waited.stderr}"
    if play.waited.returncode:
        return ["the wait fails: " + said]
    if any(play.missing()):
        cause = "even with a server that stays" if any(world.play(talk, vanishes=False).missing()) else "the wait ended early"
        return ["%s: the client misses %d bytes, the server %d: %s" % (cause, *play.missing(), said)]
    if talk.cause not in play.waited.stdout + play.waited.stderr:
        return ["the wait does not name its cause: " + said]
    if play.late_s > LATE_S + RESET_S * bool(talk.troubles) and talk.is_provable():
        return [f"the wait ended {play.late_s:.0f} s after the last segment: {said}"]
    return []


def chosen(words):
    for word in words:
        if word == "named" or word in conversation.NAMED:
            yield from ((name, talk) for name, talk in conversation.NAMED.items() if word in ("named", name))
        elif word.replace("-", "", 1).isdigit():
            first, _, last = word.partition("-")
            yield from ((f"seed {seed}", conversation.draw(seed)) for seed in range(int(first), int(last or first) + 1))
        else:
            sys.exit("\n    ".join([__doc__ + " The names:", *conversation.NAMED]))


def main():
    talks = dict(chosen(sys.argv[1:] or ["named", "1-100"]))
    rig.run("modprobe tun")
    with tempfile.TemporaryDirectory() as folder:
        world = World(folder)
        try:
            with ThreadPoolExecutor(AT_ONCE) as pool:
                results = pool.map(functools.partial(complaints, world), talks.values())
                return rig.summary([rig.report(name, wrong) for name, wrong in zip(talks, results)])
        finally:
            world.stop()


if __name__ == "__main__":
    sys.exit(main())
