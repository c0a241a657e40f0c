"""What happens to both sites of world.py. Each action gets the world and a random generator."""
import contextlib
import signal
import time
from functools import partial
from typing import Callable, NamedTuple

from sites import BACK, FRONT
from world import end_all

METHOD = {FRONT: "DR", BACK: "NAT"}


class Event(NamedTuple):
    span_s: int  # until all works again
    action: Callable
    directors: int = 1  # at least


def pause(rng, seconds):
    time.sleep(seconds + rng.uniform(-0.8, 0.8))


@contextlib.contextmanager
def isolation(w, network):
    with w.fault("isolated", methods=(METHOD[network],)), w.fault("unsynced") if network == BACK else contextlib.nullcontext():
        yield


def restart_keepalived(name, away_s, w, rng):
    with w.fault("restarted"):
        end_all([director.keepalived for director in w.machines(name)])
        if away_s:
            pause(rng, away_s)
        for director in w.machines(name):
            director.start_keepalived()


def reload_keepalived(w, rng):
    for director in w.machines("d1", "d2"):
        director.keepalived.send_signal(signal.SIGHUP)


def restart_sluice(number, w, rng):
    director = w.ours.directors[0]
    end_all([director.sluice.process], number)
    time.sleep(rng.random())
    director.start_sluice()


def unplug(w, rng, ports, away_s):
    w.set_ports(ports, "down")
    pause(rng, away_s)
    w.set_ports(ports, "up")


def unplug_director(network, away_s, w, rng):
    with isolation(w, network):
        unplug(w, rng, [f"d1-{network}"], away_s)


def lose_the_back_for_long(w, rng):
    """The switch then blocks the port for a while, as spanning tree does. So the director preempts before a check passes."""
    ports = [f"d1-{BACK}"]
    with isolation(w, BACK):
        w.set_ports(ports, "nomaster")
        w.set_ports(ports, "down")
        time.sleep(15)
        for site in w.sites:  # otherwise chance decides when the client's entries expire, and with that whether 55 flows fail
            site.client.space.ip([f"neigh flush dev eth{FRONT}"])
        pause(rng, 34)
        w.set_ports(ports, "up")
        time.sleep(5)
        w.set_ports(ports, f"master lan{BACK}")


def unplug_servers(servers, away_s, w, rng):
    with w.fault("unplugged", servers):
        unplug(w, rng, [f"s{n}-{network}" for n in servers for network in (FRONT, BACK)], away_s)


def ifdown(network, w, rng):
    with isolation(w, network):
        for director in w.machines("d1"):
            director.space.ip([f"address flush dev eth{network}", f"link set eth{network} down"])
        pause(rng, 1.3)
        for director in w.machines("d1"):
            director.space.ip(director.up_lines(network))


def recreate_back(w, rng):
    """ifdown deletes a VLAN or a bond. The sync daemons stay on the old device. sluice starts them again within 30 seconds, but
    keepalived does not, so this has to be the last event."""
    with isolation(w, BACK):
        for director in w.machines("d1"):
            director.space.ip([f"link del eth{BACK}"])
        pause(rng, 1.3)
        for director in w.machines("d1"):
            director.switch.ip([director.cable_line(BACK)])
            director.space.ip(director.up_lines(BACK))
    with w.fault("unsynced"):
        time.sleep(10)


def run_on_directors(command, w, rng):
    for director in w.machines("d1", "d2"):
        director.space.run(command.format(director.folder))


def reload_firewall(w, rng):
    with w.fault("reloaded"):
        run_on_directors("nft -f {}/nftables.conf", w, rng)


def step_the_clock(w, rng):
    for step in rng.sample([3600, -3600], 2):
        time.clock_settime(time.CLOCK_REALTIME, time.time() + step)
        time.sleep(3)


def pause_director(w, rng):
    """Its processes stop, and it gets no packets, but keeps its carrier. Its clock goes on."""
    with isolation(w, FRONT), isolation(w, BACK):
        for director in w.machines("d1"):
            director.signal_all(signal.SIGSTOP)
        w.set_ports([f"d1-{FRONT}", f"d1-{BACK}"], "nomaster")
        pause(rng, 7)
        for network in BACK, FRONT:
            w.set_ports([f"d1-{network}"], f"master lan{network}")
        for director in w.machines("d1"):
            director.signal_all(signal.SIGCONT)


def restart_server(w, rng):
    with w.fault("stopped", "1"):
        end_all([server.process for server in w.machines("s1")])
        pause(rng, 5)
        for server in w.machines("s1"):
            server.start()


@contextlib.contextmanager
def sickness(w, servers):
    machines = w.machines(*("s" + n for n in servers))
    with w.fault("sick", servers):
        for server in machines:
            server.process.send_signal(signal.SIGUSR1)
        yield
        for server in machines:
            server.process.send_signal(signal.SIGUSR2)


def fail_checks(servers, w, rng):
    with sickness(w, servers):
        pause(rng, 6.5)


def fail_over_while_all_fail(w, rng):
    with sickness(w, "12"):
        time.sleep(5)
        unplug_director(FRONT, 8, w, rng)
        time.sleep(8)


def drain_server(w, rng):
    with w.fault("drained", "1"):
        for director in w.machines("d1", "d2"):
            director.set_drained("s1", True)
        pause(rng, 6)
        for director in w.machines("d1", "d2"):
            director.set_drained("s1", False)


def maintain_server(meanwhile, w, rng):
    with w.fault("drained", "1"):
        for director in w.machines("d1", "d2"):
            director.set_maintenance("s1", True)
        pause(rng, 4)
        meanwhile(w, rng)
        pause(rng, 4)
        for director in w.machines("d1", "d2"):
            director.set_maintenance("s1", False)


ROUTINE = {
    "restart-keepalived": Event(8, partial(restart_keepalived, "d1", 0)),
    "restart-standby": Event(4, partial(restart_keepalived, "d2", 0), directors=2),
    "fail-over": Event(14, partial(restart_keepalived, "d1", 6), directors=2),
    "reload-keepalived": Event(4, reload_keepalived),
    "restart-sluice": Event(4, partial(restart_sluice, signal.SIGTERM)),
    "kill-sluice": Event(4, partial(restart_sluice, signal.SIGKILL)),
    "flap-front": Event(10, partial(unplug_director, FRONT, 2)),
    "flap-back": Event(10, partial(unplug_director, BACK, 2)),
    "cable-front": Event(18, partial(unplug_director, FRONT, 10)),
    "cable-back": Event(18, partial(unplug_director, BACK, 10)),
    "long-cable-back": Event(62, lose_the_back_for_long),
    "ifdown-front": Event(10, partial(ifdown, FRONT)),
    "ifdown-back": Event(10, partial(ifdown, BACK)),
    "recreate-back": Event(12, recreate_back),
    "paused": Event(14, pause_director),
    "reload-firewall": Event(4, reload_firewall),
    "flush-conntrack": Event(4, partial(run_on_directors, "conntrack -F")),
    "sysctl": Event(4, partial(run_on_directors, "sysctl -p {}/sysctl.conf")),
    "clock": Event(6, step_the_clock),
    "flap-server": Event(10, partial(unplug_servers, "1", 3)),
    "cable-server": Event(17, partial(unplug_servers, "1", 10)),
    "cable-servers": Event(17, partial(unplug_servers, "12", 10)),
    "restart-server": Event(12, restart_server),
    "one-check-fails": Event(12, partial(fail_checks, "1")),
    "all-checks-fail": Event(12, partial(fail_checks, "12")),
    "drain": Event(8, drain_server),
}
EVENTS = {
    **ROUTINE,
    "fail-over-while-all-fail": Event(27, fail_over_while_all_fail, directors=2),
    "maintenance": Event(10, partial(maintain_server, lambda w, rng: None)),
    "kill-sluice-in-maintenance": Event(12, partial(maintain_server, partial(restart_sluice, signal.SIGKILL))),
    "fail-over-in-maintenance": Event(22, partial(maintain_server, partial(restart_keepalived, "d1", 6)), directors=2),
}
