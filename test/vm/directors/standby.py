#!/usr/bin/python3 -B
"""What a standby keeps of a server that is out of service. $SLUICE is the program."""
import re
import sys
import time

import rig
from lab import SERVERS, SYNC_S, VIP, Site, keep_busy

RESYNC_S = 30 + SYNC_S  # until a busy connection is sent again


def web(settings, servers="web1, web2, web3"):
    return f"web: {{address: {VIP}, ports: [80], servers: [{servers}], {settings}}}"


def row(d, server="web1"):
    """Its weight and its open connections; None if the kernel does not have it."""
    found = re.search(rf"{re.escape(SERVERS[server])}:80 +\w+ +(\d+) +(\d+)", d.space.run("ipvsadm -Ln"))
    return found and (int(found[1]), int(found[2]))


def put_in_maintenance(d, service):
    d.write(service, maintenance="web1")
    d.expect("reload", 0)


def servers_of_clients(s, count):
    """The same client addresses at each call."""
    s.clients, servers = 0, []
    for _ in range(count):
        with s.connect() as client:
            servers.append(rig.ask(client))
    return servers


def a_tunnel_survives_a_boot_during_maintenance(s):
    first, second = s.directors
    service = web("forwarding: tunnel")
    rig.run("modprobe ipip")
    for server in s.servers.values():
        server.ip([f"address add {VIP}/32 dev tunl0", "link set tunl0 up"])
        server.run("sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0")
    first.write(service)
    first.start()
    s.activate(first)
    held = [s.connection_to("web1") for _ in range(2)]
    put_in_maintenance(first, service)
    second.write(service, maintenance="web1")
    second.start()
    keep_busy(held, RESYNC_S)
    s.activate(second)
    assert keep_busy(held) == ["web1"] * 2
    second.expect("wait drained web1 --timeout 2s", 3, "2 connections are open")
    for client in held:
        client.close()
    second.expect("wait drained web1 --timeout 30s", 0)
    time.sleep(3)
    assert row(second) == (0, 0), row(second)
    assert "draining" not in second.expect("status web", 0, "web1.* in maintenance")
    second.expect("drains", 0, "web1 may be stopped")


def mh_chooses_alike_after_a_boot(s):
    first, second = s.directors
    service = web("forwarding: route, scheduler: mh, scheduler-flags: none", "web1=3, web2=2, web3=1")
    first.write(service)
    first.start()
    put_in_maintenance(first, service)
    second.write(service, maintenance="web1")
    second.start()
    s.activate(first)
    before = servers_of_clients(s, 60)
    s.activate(second)
    after = servers_of_clients(s, 60)
    assert set(before) == {"web2", "web3"}, before
    assert before == after, f"{sum(a != b for a, b in zip(before, after))} of 60 clients change their server"


CASES = rig.by_name(a_tunnel_survives_a_boot_during_maintenance, mh_chooses_alike_after_a_boot)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, Site, CASES[name]),
                  ["a-tunnel-survives-a-boot-during-maintenance"]))
