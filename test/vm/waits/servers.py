#!/usr/bin/python3 -B
"""`drain`, `undrain` and `wait` with named servers: their probes, and the scope of what they say.
$SLUICE is the program. SHOW=1 prints what it says."""
import json
import sys
import time

import rig
from lan import IPV4, IPV6, NAMES, RARE_CHECK, SERVICE6, World, site, weights

FIRST = IPV4["web1"]
FIRST6 = IPV6["web1"]


def a_name_stands_for_both_addresses(world):
    world.serve(site(families=rig.FAMILIES))
    world.expect("status", 0, *NAMES)
    with world.connection_to("web1", SERVICE6):
        world.expect("drain web1 --wait --timeout 2s", 3, "web1", "1 connection")
        assert {ip for ip, weight in weights().items() if not weight} == {FIRST, FIRST6}
        world.expect("wait quiet web1 --timeout 30s", 0, "web1")
        world.expect("wait drained web1 --timeout 2s", 3)
    world.expect("wait drained web1 --timeout 30s", 0, "web1.* is drained")
    world.expect("undrain web1 --wait --timeout 30s", 0, "web1.* is back in service")
    assert all(weights().values())


def a_name_takes_a_port(world):
    world.serve(site(families=rig.FAMILIES))
    world.expect("drain web1:81", 1)
    world.expect("drain web1:80", 0)
    assert world.drains() == {f"{FIRST}:80", f"[{FIRST6}]:80"}
    world.expect("wait drained web1:80 --timeout 30s", 0)
    world.expect("undrain web1:80", 0)
    assert not world.drains()


def wrong_names_are_refused(world):
    world.serve(site(hostnames=["twin", "twin", "web3"]))
    for command in "drain", "undrain", "wait drained":
        world.expect(f"{command} twin", 1, "twin", FIRST, IPV4["web2"])
        world.expect(f"{command} web3 wbe3", 2, "wbe3: did you mean web3", "goes by its address")
        assert not world.drains()


def drains_selects_a_server(world):
    world.serve(site())
    world.expect("drain web1 web2", 0)
    for server in "web1", FIRST:
        said = world.expect("drains " + server, 0, "web1")
        assert "web2" not in said and IPV4["web2"] not in said, said


def drains_answers_after_a_limit(world):
    """The limit deletes the real server, so no row of the kernel is left. In the second Service it still serves."""
    world.serve(site() + site(name="shop", port=81))
    with world.connection_to("web1"):
        world.expect("drain web1 --service web --limit 0s --wait --timeout 30s", 0)
        world.expect("drains web1", 0, "web1 is not drained: default/shop still uses it")
    with world.connection_to("web1", port=81):
        world.expect("drain web1 --limit 0s --wait --timeout 30s", 0)
    for line in "drains web1", "drains web", "drains":
        said = world.expect(line, 0, "web1 may be stopped")
        assert "web1 is not draining" not in said, said
    world.expect("undrain web1", 0)
    world.expect("drains web1", 0, "web1 is not draining")


def one_address_leaves_the_other_family(world):
    world.serve(site(families=rig.FAMILIES))
    for hostnames in NAMES, [""] * 3:
        world.reload(site(families=rig.FAMILIES, hostnames=hostnames))
        world.expect("drain " + FIRST, 0, "IPv6")
        assert world.drains() == {FIRST}
        assert "IPv" not in world.expect(f"drain {FIRST} {FIRST6}", 0)
        world.expect(f"undrain {FIRST} {FIRST6}", 0)


def the_guard_uses_an_https_check(world):
    key = world.folder + "/key"
    certificate = world.folder + "/certificate"
    rig.run(f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=web -keyout {key} -out {certificate}")
    world.serve(site({**RARE_CHECK, "sluice/health-check": "https:///address"}, target_port=443, servers=NAMES[:2]),
                nginx_settings=f"listen 443 ssl; ssl_certificate {certificate}; ssl_certificate_key {key};")
    world.await_passing(2)
    world.spoil("web2")
    world.expect("drain web1", 1, "last working")
    assert not world.drains()
    world.repair("web2")
    world.expect("drain web1", 0)


def the_guard_uses_the_text_of_a_check(world):
    world.serve(site({**RARE_CHECK, "sluice/health-check": "/address", "sluice/health-check-text": "10.1.0."}, servers=NAMES[:2]))
    world.await_passing(2)
    page = IPV4["web2"] + ".d/address"
    world.write(page, "no database")
    world.expect("drain web1", 1, "last working")
    assert not world.drains()
    world.write(page, IPV4["web2"])
    world.expect("drain web1", 0)


def undrain_checks_at_once(world):
    """Twice, because one regular check could fall into the wait."""
    world.serve(site(RARE_CHECK))
    world.await_passing(3)
    for _ in range(2):
        world.expect("drain web1", 0)
        world.expect("undrain web1 --wait --timeout 5s", 0, "is back in service")
        assert weights()[FIRST]


def drain_says_that_only_a_backup_is_left(world):
    world.serve(site(marks={"web3": {"sluice/backup": "true"}}))
    assert "backup" not in world.expect("drain web1", 0, "reboot")
    world.expect("drain web2", 0, "[Oo]nly a backup is left")


def a_wait_names_its_scope(world):
    world.serve(site() + site(name="shop", port=81))
    with world.connection_to("web1", port=81):
        world.expect("drain web1 --service web --wait --timeout 30s", 0, "no connection is left.* for default/web")
        said = world.expect("drains", 0, "default/shop", "1 (open )?connection")
        assert "may be stopped" not in said, said


def a_later_drain_wins(world):
    world.serve(site())
    world.expect("drain web1", 0)
    world.spoil("web1")
    undrain = world.begin("undrain web1 --wait --timeout 1m")
    time.sleep(3)
    world.expect("drain web1", 0)
    world.repair("web1")
    undrain.expect(1, "another command has changed its drain")
    assert world.drains() == {FIRST}


def a_later_undrain_wins(world):
    world.serve(site())
    with world.connection_to("web1"):
        drain = world.begin("drain web1 --wait --timeout 1m")
        drain.await_text("1 connection")
        world.expect("undrain web1 --wait --timeout 30s", 0)
        drain.expect(1, "no longer drained", limit_s=10)
    assert not world.drains() and weights()[FIRST]


def scripts_see_an_unready_endpoint_go(world):
    objects = site()
    world.serve(objects)
    objects[1]["endpoints"][0]["conditions"] = {"ready": False}
    world.reload(objects)
    rig.until(lambda: FIRST not in weights(), "the drain does not end", pause_s=1)
    rows = json.loads(world.expect("status -o json", 0))["virtualServers"][0]["realServers"]
    assert [row["name"] for row in rows] == NAMES[1:], rows
    assert FIRST not in world.expect("status --no-headers", 0)
    world.expect("status", 0, "web1.*in maintenance")
    world.expect("status web", 0, "web1.*in maintenance")


def the_brief_status_names_drained_servers(world):
    world.serve(site(families=rig.FAMILIES) + site(name="admin", port=81, servers=NAMES[1:], hostnames=NAMES[1:]))
    world.expect("drain web1 web3", 0)
    world.expect("status --brief", 0, "^OK: .*; drained by an operator: web1, web3$")
    world.expect("status admin --brief", 0, "operator: web3$")
    world.expect("undrain web1 web3", 0)
    assert "drained" not in world.expect("status --brief", 0)


def status_of_a_name_hides_no_problem(world):
    """The broken Service was never served, and has the name of a server."""
    world.serve(site())
    world.expect("status --brief web2", 0, "^OK")
    rig.write_manifest(world.folder + "/web.json", site() + rig.service("web1", "10.96.0.311", [FIRST]))
    world.expect("reload", 1)
    world.expect("status web1", 1, "default/web1 cannot be read")
    world.reload(site())
    world.spoil("web2")
    rig.until(lambda: not weights()[IPV4["web2"]], "web2 does not fail", pause_s=2)
    world.expect("status --brief web2", 1, "^PROBLEM.*web2")


QUICK = rig.by_name(a_name_stands_for_both_addresses, scripts_see_an_unready_endpoint_go, the_brief_status_names_drained_servers,
                    status_of_a_name_hides_no_problem)
CASES = QUICK | rig.by_name(
    a_name_takes_a_port, wrong_names_are_refused, drains_selects_a_server, one_address_leaves_the_other_family,
    the_guard_uses_an_https_check, the_guard_uses_the_text_of_a_check, undrain_checks_at_once,
    drain_says_that_only_a_backup_is_left, a_wait_names_its_scope, a_later_drain_wins, a_later_undrain_wins,
    drains_answers_after_a_limit)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
