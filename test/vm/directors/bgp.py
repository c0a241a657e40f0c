#!/usr/bin/python3 -B
"""Follows docs/several-directors.md with the real BIRD and FRR. $SLUICE is the program, and $RELEASED an older one.

The page's files and commands run unchanged, except for FRR's router-id and the list of directors. sluice gets a shorter
--learning-time, and a script stands in for systemd."""
import errno
import json
import os
import re
import select
import socket
import sys
import time

import release
import rig
from fabric import FIT, LAST_RESORT, VIPS, Site, blocks_of
from lan import ROOT, Command
from traffic import BUSY_S, IDLE_S, PATIENCE_S, Flow, Load

CHECK, = blocks_of("4. Check each director")
REBOOT_ALL, = blocks_of("Upgrade or reboot all directors")
DRAIN, = blocks_of("Drain and restart servers")
ANYCAST = dict(zip(("bird", "frr"), blocks_of("Anycast: several sites")))
LEARNING = f"--learning-time={IDLE_S + 35}s"  # as the default relates to the longest silence
UPGRADE = "umount --lazy /usr/bin/sluice; systemctl restart sluice; sluice probe fit --timeout 1m"
SYSCTLS = "cat /proc/sys/net/ipv4/vs/sloppy_tcp /proc/sys/net/ipv4/vs/schedule_icmp"


def assert_paths_stay(s, seconds):
    """The router's counters also show a change that is too short to see otherwise."""
    def updates():
        said = rig.run(f"birdcl -s {s.folder}/router.ctl show protocols all")
        return re.findall(r"Import (?:updates|withdraws):.* (\d+)\n", said)  # the last column: accepted ones

    before = updates()
    time.sleep(seconds)
    assert before and updates() == before, f"a path has changed: the counters went from {before} to {updates()}"


def connects(s, family, port):
    with s.begin_connection(family, port) as client:
        select.select([], [client], [], 2)
        return client.connect_ex((VIPS[family], port)) in (0, errno.EISCONN)


def assert_only_the_service_is_open(s):
    """sshd listens on all addresses of each director."""
    for family in rig.FAMILIES:
        assert connects(s, family, 80), f"IPv{family}: the Service is closed"
        assert not connects(s, family, 22), f"IPv{family}: sshd is open at the service address"
    with s.client.entered():
        socket.create_connection(("10.0.0.1", 22), 5).close()


def assert_nothing_is_lost(load):
    loss = load.finish()
    print("    ", loss, flush=True)
    assert not loss.cut and not loss.failed, str(loss)


def assert_paths_follow_a_crash(s, director):
    all_fit = {d: FIT for d in s.directors}
    director.sh("kill -KILL $(cat /run/units/sluice); rm /run/units/sluice")
    s.await_paths({**all_fit, director: LAST_RESORT}, 17)
    director.sh("systemctl start sluice")
    s.await_paths(all_fit, 9)


def boot_quickly(s, directors):
    s.options = "--learning-time=1s"
    del s.directors[directors:]
    s.boot()


def one_director(s):
    """From its boot to `sluice cleanup`."""
    s.options = "--learning-time=15s"
    del s.directors[1:]
    lb1, = s.directors
    lb1.boot()
    s.await_paths({lb1: LAST_RESORT}, 14)
    assert "learns" in lb1.sh("sluice probe fit", 1)
    assert_only_the_service_is_open(s)
    said = lb1.sh(CHECK)
    assert "OK: no problem is known" in said and "BGP: this director asks for traffic" in said, said
    s.await_paths({lb1: FIT}, 5)
    assert_only_the_service_is_open(s)
    assert lb1.sh(SYSCTLS).split() == ["1", "1"]
    lb1.sh("systemctl stop sluice; sluice cleanup")
    assert not re.search("sluice-fit|192.0.0.84", lb1.space.run("ip address"))
    assert lb1.sh(SYSCTLS).split() == ["0", "0"]
    s.await_paths({}, 2)


def routes_follow(s):
    s.options = "--learning-time=20s"
    lb1, lb2, lb3 = s.directors
    all_fit = {lb1: FIT, lb2: FIT, lb3: FIT}
    lb1.boot()
    lb2.boot()
    s.await_paths({lb1: FIT, lb2: FIT}, 40)
    lb3.boot()
    s.await_paths({**all_fit, lb3: LAST_RESORT}, 15)

    # Whether a director has been fit before makes no difference to its last resort.
    s.set_status(503)
    s.await_paths({d: LAST_RESORT for d in s.directors}, 8)
    s.set_status(200)
    s.await_paths(all_fit, 30)
    said = lb3.sh(CHECK)
    assert "OK: no problem is known" in said, said

    lb3.lose_servers()
    s.await_paths({**all_fit, lb3: LAST_RESORT}, 12)
    lb3.lose_servers(False)
    s.await_paths(all_fit, 30)

    restart = lb1.begin("systemctl stop sluice; sleep 8; systemctl start sluice")
    assert_paths_stay(s, 25)
    restart.expect(0)

    lb1.sh("systemctl stop " + s.routing)
    s.await_paths({lb2: FIT, lb3: FIT}, 1)
    lb1.sh("systemctl start " + s.routing)
    s.await_paths(all_fit, 45)

    assert_paths_follow_a_crash(s, lb1)

    lb3.lose_power()
    s.await_paths({lb1: FIT, lb2: FIT}, 1.5)
    lb2.sh("systemctl stop " + s.routing)
    s.await_paths({lb1: FIT}, 1)


def a_removed_address_is_withdrawn(s):
    """The other Service keeps the device from losing its last address."""
    other = "  other: {address: [192.0.2.1, '2001:db8:6::1'], ports: 80, servers: [web1], forwarding: route}\n"
    without_web = s.text[:s.text.index("  web:")] + other
    s.text += other
    boot_quickly(s, 1)
    lb1, = s.directors
    for text, paths in (without_web, {}), (s.text, {lb1: FIT}):
        lb1.write("/etc/sluice/web.yaml", text)
        lb1.sh("sluice reload")
        s.await_paths(paths, 30)


def another_bind_mode_keeps_the_address(s):
    """lb1's kernel promotes a secondary address when the primary one goes. That of lb2 deletes it."""
    boot_quickly(s, 2)
    s.options = ""
    for d in s.directors:
        d.sh("sed -i 's/--bind-mode=bgp/--bind-mode=address/' /etc/default/sluice; systemctl restart sluice")
        d.sh("sluice probe ready --timeout 1m")
        addresses = d.space.run("ip address")
        assert f"inet {VIPS[4]}/32" in addresses and not re.search("sluice-fit|192.0.0.84", addresses), addresses


def renewals_fill_no_queue(s):
    """FRR 10.3 keeps a message for each renewal if bgpd has an IPv6 BFD session."""
    def buffers():
        return int(re.search(r"Stream +: +(\d+)", s.directors[0].sh("vtysh -c 'show memory zebra'"))[1])

    s.text += "".join(f"  s{n}: {{address: 192.0.2.{n}, ports: 80, servers: [web1], forwarding: route}}\n" for n in range(1, 11))
    boot_quickly(s, 1)
    time.sleep(15)  # the socket takes the first ones
    before = buffers()
    assert_paths_stay(s, 15)
    rig.until(lambda: buffers() <= before, lambda: f"zebra had {before} buffers, and now has {buffers()}", 2, 0.5)


def anycast_has_no_last_resort(s):
    boot_quickly(s, 1)
    lb1, = s.directors
    lb1.sh(ANYCAST[s.routing])
    s.await_paths({lb1: FIT}, 45)
    s.set_status(503)
    s.await_paths({}, 12)
    s.set_status(200)
    s.await_paths({lb1: FIT}, 12)


def a_drain_ends_at_its_limit(s):
    boot_quickly(s, 2)
    load, began = Load(s, per_s=2), time.monotonic()
    drain, undrain = DRAIN.splitlines()
    s.directors[0].sh(drain)
    assert time.monotonic() - began < 60
    time.sleep(BUSY_S + 1)  # a connection without a packet before the undrain would be scheduled to its server again
    s.directors[0].sh(undrain)
    load.finish()
    cut = {flow.server for flow in load.long if flow.fault}
    assert cut == {"web1"}, f"connections were cut at {cut}"


def boot_the_last_release(s, more=""):
    """The directors get the files of that release's page. more: lines for the Service."""
    s.follow(release.tree())
    s.text += more
    s.options = "--learning-time=1s"
    del s.directors[2:]
    for d in s.directors:
        d.switch_on()
        d.sh("mount --bind $RELEASED /usr/bin/sluice")
        d.start_balancer(s.text)
        d.start_routing()


def an_upgrade_gives_the_normal_path(s):
    """With FRR 10, the last release has announced only the last resort. The release notes then ask for the page's new file."""
    boot_the_last_release(s)
    rig.until(lambda: len(s.paths()) == 4, lambda: f"the router has only {s.paths()}", 60, 1)
    load, all_fit = Load(s, per_s=2), {d: FIT for d in s.directors}
    for d in s.directors:
        d.sh("sluice probe fit --timeout 1m; " + UPGRADE)
    s.await_paths(all_fit, 5)
    s.follow(ROOT)
    for d in s.directors:
        d.start_routing()
        s.await_paths(all_fit, 45)
    assert_nothing_is_lost(load)
    assert_paths_follow_a_crash(s, s.directors[0])


def an_upgrade_moves_nothing(s):
    """The Service has persistence, whose hash loses the port."""
    boot_the_last_release(s, "    persistence: 10m\n")
    s.boot()
    load = Load(s, per_s=2)
    for d in s.directors:
        upgrade = d.begin(UPGRADE)
        assert_paths_stay(s, 25)
        upgrade.expect(0)
        assert "mh-port" not in d.space.run("ipvsadm -Sn")
    for d in s.directors:
        assert "OK: no problem is known" in d.sh(CHECK)
    assert_nothing_is_lost(load)
    for d in s.directors:
        assert_paths_follow_a_crash(s, d)


def an_upgrade_keeps_a_drain(s):
    """The page's files are unchanged. With BIRD, or FRR before 10, the release notes have no step for them."""
    boot_the_last_release(s)
    s.boot()
    load = Load(s, per_s=2)
    s.directors[0].sh("sluice drain web1 --limit 1h")
    time.sleep(5)
    before, earlier = [release.State(d.sh) for d in s.directors], len(load.short)
    for d in s.directors:
        upgrade = d.begin(UPGRADE)
        assert_paths_stay(s, 15)
        upgrade.expect(0)
    for d, state in zip(s.directors, before):
        release.State(d.sh).assert_continues(state)
        release.assert_all_was_read(d.log())
        assert "OK: no problem is known" in d.sh(CHECK)
    assert_nothing_is_lost(load)
    assert "web1" in {flow.server for flow in load.long} - {flow.server for flow in load.short[earlier:]}


def load_that_the_hash_misses(s):
    """Its long connections began while web1 was out, so some survive a move only by sync."""
    boot_quickly(s, 3)
    s.options = LEARNING
    for d in s.directors:
        d.sh("sluice drain web1 --here")
    load = Load(s, per_s=2)
    for d in s.directors:
        d.sh("sluice undrain web1 --here")
    time.sleep(5)
    return load


def all_reboot(s):
    load, booted = load_that_the_hash_misses(s), []
    script = Command(["sh", "-c", REBOOT_ALL, "reboot-all", s.routing])
    while script.is_running():
        for d in s.directors:
            if not d.init.is_running():
                s.await_paths({other: FIT for other in s.directors if other is not d}, 0)
                d.lose_power()
                time.sleep(10)
                d.boot()
                booted.append(d)
        time.sleep(1)
    script.expect(0)
    assert booted == s.directors, script.said
    s.await_paths({d: FIT for d in s.directors}, 5)
    assert_nothing_is_lost(load)


def one_is_added_and_one_leaves(s):
    load = load_that_the_hash_misses(s)
    s.directors.append(s.director_class(s, 4))
    s.options = "--learning-time=1s"  # they have not run for longer
    for d in s.running():
        d.start_balancer(s.text)
        d.sh("sluice probe fit --timeout 1m")
    s.options = LEARNING
    s.boot()
    s.directors[0].take_out()
    s.await_paths({d: FIT for d in s.running()}, 0)
    assert_nothing_is_lost(load)


def a_mark_is_announced(s):
    """The page's Service gets a firewall mark, which sluice sets."""
    s.options = "--learning-time=5s"
    s.text = s.text.replace("ports: 80", "firewall-mark: 7\n    ports: [80, 10000-20000/udp]")
    s.text = s.text.replace("/healthz", "http://:80/healthz")
    del s.directors[2:]
    s.boot()
    lb1, lb2 = s.directors
    assert "-A -f 7" in lb1.space.run("ipvsadm -Sn")
    assert "OK: no problem is known" in lb1.sh(CHECK)
    assert_only_the_service_is_open(s)
    lb2.lose_servers()
    s.await_paths({lb1: FIT, lb2: LAST_RESORT}, 15)
    lb2.lose_servers(False)
    s.await_paths({lb1: FIT, lb2: FIT}, 60)
    load = Load(s, per_s=2)
    time.sleep(5)
    lb1.take_out()
    assert_nothing_is_lost(load)


def await_cached(s, flows):
    """Each director must cache most packets, in both families."""
    def shares():
        return [vs.get("fastPath", {}).get("hitShare", 0) for d in s.running()
                for vs in json.loads(d.sh("sluice status -o json"))["virtualServers"]]

    rig.until(lambda: min(shares()) > 0.5, lambda: f"the shares of cached packets are {shares()}", 40, 3)
    assert not any(flow.done for flow in flows), [flow.fault for flow in flows]


def the_fast_path_follows_the_routes(s):
    """A director leaves and returns, so cached connections move to the other one and back."""
    def boot(d):
        d.boot()
        d.sh("systemctl start sluice-fast-path")

    s.options = "--learning-time=1s"
    del s.directors[2:]
    lb1, lb2 = s.directors
    for d in s.directors:
        boot(d)
    s.boot()
    s.options = "--learning-time=15s"
    with s.loop.lock:
        flows = [Flow(s, family, 0.1) for family in rig.FAMILIES * 12]
    time.sleep(9)
    await_cached(s, flows)
    servers = [flow.server for flow in flows]
    lb2.take_out()
    s.await_paths({lb1: FIT}, 2)
    await_cached(s, flows)
    boot(lb2)
    s.await_paths({lb1: FIT, lb2: FIT}, 60)
    await_cached(s, flows)
    with s.loop.lock:
        for flow in flows:
            flow.left = 1
    rig.until(lambda: all(flow.done for flow in flows), "a connection hangs", PATIENCE_S, 0.5)
    assert [(flow.server, flow.fault) for flow in flows] == [(server, None) for server in servers]


WITH_BOTH = rig.by_name(one_director, routes_follow, a_removed_address_is_withdrawn, anycast_has_no_last_resort, all_reboot)
if "RELEASED" in os.environ:
    WITH_BOTH |= rig.by_name(an_upgrade_gives_the_normal_path, an_upgrade_moves_nothing, an_upgrade_keeps_a_drain)
CASES = {f"{name}-{routing}": (case, routing) for routing in ("bird", "frr") for name, case in WITH_BOTH.items()}
CASES["one-is-added-and-one-leaves"] = one_is_added_and_one_leaves, "bird"
CASES["a-drain-ends-at-its-limit"] = a_drain_ends_at_its_limit, "bird"
CASES["another-bind-mode-keeps-the-address"] = another_bind_mode_keeps_the_address, "bird"
CASES["renewals-fill-no-queue"] = renewals_fill_no_queue, "frr"
CASES["the-fast-path-follows-the-routes"] = the_fast_path_follows_the_routes, "bird"
CASES["a-mark-is-announced"] = a_mark_is_announced, "bird"


def passes(name):
    case, routing = CASES[name]
    return rig.play(name, lambda folder: Site(folder, routing), case)


sys.exit(rig.main(__doc__, CASES, passes, ["one-director-bird"]))
