#!/usr/bin/python3 -B
"""`sluice roll` stops at a server that passes its test but cannot serve clients, and at no other.
$SLUICE is the program. SHOW=1 prints what it says."""
import contextlib
import signal
import sys
import threading
import time

import rig
from lan import CHECK, DIRECT, IPV4, NAMES, SERVICE, World, site
from roll import DONE, FAILED, STOPPED, USAGE, Roll


def connects(world, port=80):
    with world.client.socket() as client:
        client.settimeout(0.5)
        return client.connect_ex((SERVICE, port)) == 0


@contextlib.contextmanager
def clients(world, act=connects):
    def repeat():
        while not over.wait(0.3):
            act(world)

    over = threading.Event()
    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        time.sleep(1)
        yield
    finally:
        over.set()
        thread.join()


def address(world, verb, server="web1"):
    world.servers[IPV4[server]].ip([f"address {verb} {SERVICE}/32 dev lo"])


def roll_and_lose_address(world, arguments="web --graceful"):
    roll = Roll(world, arguments)
    with roll.at("web1"):
        address(world, "delete")
    return roll


def a_lost_address_stops_it(world):
    world.serve(site(DIRECT))
    with clients(world):
        roll = roll_and_lose_address(world, "web web1 web2 --graceful --watch 3s")
        roll.ends(FAILED, "lost the service address", "roll web web1 web2 --graceful --watch 3s", drained=["web1"])
        assert all(connects(world) for _ in range(6))
        address(world, "add")
        roll.resume().runs("web1", "web2").ends(DONE, "web1 serves clients", r"web2 serves clients\nrolled .*\ds\n")


def a_lost_route_stops_it(world):
    for server in world.servers.values():
        server.ip(["route replace default via 10.1.0.1"])
    world.serve(site(), "--masquerade-all=false")
    with clients(world):
        roll = Roll(world)
        with roll.at("web1"):
            world.servers[IPV4["web1"]].ip(["route delete default"])
        roll.ends(FAILED, "With NAT.* route", drained=["web1"])
    assert all(connects(world) for _ in range(6))


def a_lost_tunnel_stops_it(world):
    rig.run("modprobe ipip")
    for server in world.servers.values():
        server.ip(["link set tunl0 up"])
    world.serve(site(CHECK | {"sluice/forwarding": "tunnel"}))
    with clients(world):
        roll = Roll(world, "web web1 --graceful")
        with roll.at("web1"):
            world.servers[IPV4["web1"]].ip(["link set tunl0 down"])
        roll.ends(FAILED, "tunnel device", drained=["web1"])


def sticky_clients_test_it_before_the_next_command(world):
    world.serve(site(DIRECT, servers=NAMES[:2], sessionAffinity="ClientIP"))
    with clients(world):
        roll_and_lose_address(world).ends(FAILED, "web1 is unproven", "web2 is untouched", "web web1 web2", drained=["web1"])
    assert connects(world)


def the_broken_server_is_not_the_one_that_stays(world):
    """The only client sticks to the last server, so nothing speaks for the others."""
    world.serve(site(DIRECT | {"sluice/scheduler": "sh"}))
    assert connects(world)
    last = next(name for name in NAMES if f" {IPV4[name]}:" in rig.run("ipvsadm -Lnc"))
    first, second = (name for name in NAMES if name != last)
    roll = Roll(world, f"web --graceful {first} {second} {last}").runs(first)
    with roll.at(second):
        assert connects(world)
    with roll.at(last):
        address(world, "delete", last)
    roll.command.await_text(last + ".*back in service", 60)
    with clients(world):
        roll.ends(FAILED, "cannot all be drained", drained=[last])
    assert all(connects(world) for _ in range(6))


def a_release_that_breaks_under_traffic_stops_it(world):
    world.serve(site(DIRECT))
    with clients(world):
        roll = Roll(world, "web --graceful").runs("web1")
        roll.command.await_text("back in service")
        threading.Timer(5, world.spoil, ["web1"]).start()
        roll.ends(FAILED, "web1 was restarted, but now .*503")


def a_half_open_monitor_stops_nothing(world):
    def monitor(world):
        with world.client.socket() as client:
            client.bind(("198.51.100.9", 0))
            client.setblocking(False)
            client.connect_ex((SERVICE, 80))

    world.client.ip(["address add 198.51.100.9/24 dev eth0"])
    world.router.ip(["route add blackhole 198.51.100.9"])
    world.serve(site(DIRECT))
    with world.connection_to("web3"), clients(world, monitor):
        Roll(world, "web web1 web2 --graceful").runs("web1", "web2").ends(DONE, "2 of 2 unproven")


def without_clients_it_says_what_is_unproven(world):
    world.serve(site(DIRECT))
    roll_and_lose_address(world, "web web1 --timeout 3s").ends(DONE, r"rolled .* 1 of 1 unproven \(web1\).*\n\Z")


def the_watch_can_be_skipped(world):
    world.serve(site(DIRECT))
    Roll(world, "web --watch soon").ends(USAGE, "--watch")
    with clients(world):
        roll_and_lose_address(world, "web web1 --graceful --watch 0").ends(DONE, r"back in service\nrolled .*\ds\n")


def an_interrupted_watch_needs_no_second_restart(world):
    world.serve(site())
    roll = Roll(world).runs("web1")
    roll.command.await_text("watching")
    roll.command.process.send_signal(signal.SIGTERM)
    roll.ends(STOPPED, "web1 is in service, but unproven", "roll web web2 web3")


def the_guards_work_during_the_second_watch(world):
    world.serve(site())
    with world.connection_to("web3"):
        roll = Roll(world, "web --watch 30s").runs("web1")
        roll.command.await_text(r"\[2/3\].*\nweb1: watching", 60)
        world.expect("undrain web2", 0)
        roll.command.expect(FAILED, "changed its drain", limit_s=5)


def cuts_during_the_second_watch_are_reported(world):
    world.serve(site())
    with world.connection_to("web2"), world.connection_to("web3"):
        Roll(world, "web web1 web2 --limit 5s").runs("web1", "web2").ends(DONE, "web2 is drained.*cut 1 connection")


def another_service_proves_nothing(world):
    world.serve(site(DIRECT) + site(name="metrics", port=81))
    with clients(world, lambda world: connects(world, 81)):
        roll_and_lose_address(world, "web web1 --graceful").ends(DONE, "1 of 1 unproven")


def a_port_that_was_closed_before_stops_nothing(world):
    for name in NAMES:
        world.start_nginx(IPV4[name], "" if name == "web1" else "listen 81;")
    world.start_with(site(DIRECT) + site({"sluice/forwarding": "route"}, name="write", port=81, target_port=81))
    with clients(world), clients(world, lambda world: connects(world, 81)):
        time.sleep(20)
        Roll(world, "web web1 --graceful").runs("web1").ends(DONE, "web1 serves clients")


QUICK = rig.by_name(a_lost_address_stops_it, a_lost_route_stops_it, sticky_clients_test_it_before_the_next_command,
                    a_release_that_breaks_under_traffic_stops_it)
CASES = QUICK | rig.by_name(
    a_lost_tunnel_stops_it, a_half_open_monitor_stops_nothing, without_clients_it_says_what_is_unproven, the_watch_can_be_skipped,
    an_interrupted_watch_needs_no_second_restart, the_guards_work_during_the_second_watch,
    cuts_during_the_second_watch_are_reported, another_service_proves_nothing, a_port_that_was_closed_before_stops_nothing,
    the_broken_server_is_not_the_one_that_stays)
if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
