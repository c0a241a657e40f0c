#!/usr/bin/python3 -B
"""Commands name the connections that reach a server past sluice. $SLUICE is the program. SHOW=1 prints what it says."""
import json
import re
import sys

import rig
from lan import DIRECT, IPV4, IPV6, SERVERS, World, site
from roll import DONE, Roll

ON_LINK = "10.1.0.10"


def another_virtual_server_is_named(world):
    world.serve(site(families=rig.FAMILIES))
    with world.connection_to("web1"):
        for line in "drain web1", "wait quiet web1", "drain web1 --wait --limit 1s":
            assert "another" not in world.expect(line, 0)
    world.servers[IPV4["web1"]].ip(["route replace default via 10.1.0.1"])
    rig.run("ipvsadm --restore", f"-A -t 10.1.0.1:81 -s rr\n-a -t 10.1.0.1:81 -r {IPV4['web1']}:80 -m\n"
                                 f"-A -f 7 -6 -s rr\n-a -f 7 -6 -r [{IPV6['web2']}]:0 -g\n")
    held = [rig.connect(world.client, ("10.1.0.1", 81)) for _ in range(5)]
    named = f"another program's virtual server 10.1.0.1:81/tcp has {len(held)} open connections to it"
    world.expect("drain web1", 0, named + ", and sends it new ones")
    for line in "drain web1 --wait", "wait drained web1", "wait quiet web1:80":
        world.expect(line, 0, "through sluice.*, but " + named)
    assert "another" not in world.expect("wait drained web1 --service web", 0)
    world.expect("drain web2:80 --wait", 0, "FWM:7 has 0 open")
    rig.run(f"ipvsadm -e -t 10.1.0.1:81 -r {IPV4['web1']}:80 -m -w 0")
    world.expect("undrain web2", 0)
    Roll(world, "web web1 --graceful --watch 0").runs("web1").ends(DONE, named + "\n", "connections are still open")


def claims(world):
    checks = json.loads(world.sluice.command("doctor -o json").stdout)["checks"]
    return {check["subject"]: check for check in checks if check.get("id") == "ServerAnswersArp"}


def serve_on_link(world, options=""):
    objects = site(DIRECT)
    objects[0]["spec"].update(clusterIP=ON_LINK, clusterIPs=[ON_LINK])
    for ip in SERVERS:
        world.servers[ip].ip([f"address add {ON_LINK}/32 dev lo"])
    world.serve(objects, options)


def a_server_that_answers_arp_is_named(world):
    serve_on_link(world)
    rig.connect(world.client, (ON_LINK, 80)).close()
    director = world.router.run("ip neigh show " + ON_LINK).split()[4]
    assert not claims(world)
    server = world.servers[IPV4["web2"]]
    server.run("sysctl -w net.ipv4.conf.all.arp_ignore=0")
    found = claims(world)
    assert list(found) == ["server web2"] and found["server web2"]["level"] == "warning", found
    assert director in world.router.run("ip neigh show " + ON_LINK)
    server.run(re.search("sysctl .*", found["server web2"]["advice"])[0])
    assert not claims(world)


def the_active_director_is_no_fault(world):
    serve_on_link(world, "--bind-mode=vrrp")
    world.servers[IPV4["web1"]].ip([f"address add {ON_LINK}/32 dev eth0"])  # it is a director too
    assert not claims(world)
    world.servers[IPV4["web1"]].ip([f"address delete {ON_LINK}/32 dev eth0"])
    world.router.ip([f"address add {ON_LINK}/32 dev lan"])
    assert not claims(world)
    world.servers[IPV4["web3"]].run("sysctl -w net.ipv4.conf.all.arp_ignore=0")
    assert list(claims(world)) == ["server web3"]


CASES = rig.by_name(another_virtual_server_is_named, a_server_that_answers_arp_is_named, the_active_director_is_no_fault)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
