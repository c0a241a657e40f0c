#!/usr/bin/python3 -B
"""Waits find the copies of connections that a director's kernel forwards, but does not count. $SLUICE is the program."""
import socket
import sys
import time

import rig
from lab import SECOND_VIP, SERVERS, SYNC_S, VIP, keep_busy
from logins import Site, service, start

WEB3 = SERVERS["web3"]
RESYNC_S = 30 + 2 * SYNC_S  # by then, a busy connection has been copied again


def early_copies_hold_a_wait(s):
    """The standby gets the server after the copy of its connection, so its kernel never counts that."""
    lb1, lb2 = start(s, service(servers="web1, web2"))
    lb1.write(service())
    lb1.expect("reload --here", 0)
    client = s.connection_to("web3")
    time.sleep(2 * SYNC_S)
    lb2.write(service())
    lb2.expect("reload --here", 0)
    s.activate(lb2)
    lb2.expect("drain web3 --wait --timeout 8s", 3, "web3 on lb2: 1 connection is open")
    assert "may be stopped" not in lb2.expect("drains web3", 0)
    assert keep_busy([client]) == ["web3"]
    lb2.expect("drain web3 --wait --limit 1s", 0, "could not cut 1 connection")
    lb2.expect("drain web3 --limit none", 0)
    client.close()
    lb2.expect("wait drained web3 --timeout 30s", 0, "no connection is left")


def remove_before_a_boot(s, key, *others):
    """lb2 starts after web3's removal, so it knows only the copy of the connection that this returns."""
    lb1, lb2 = s.directors
    lb1.write(service(key=key), *others)
    lb1.join()
    s.activate(lb1)
    client = s.connection_to("web3")
    for d in lb1, lb2:
        d.write(service(key=key, servers="web1, web2"), *others)
    lb1.expect("reload --here", 0)
    lb2.join()
    keep_busy([client], RESYNC_S)
    return client


def a_removed_server_holds_a_wait_after_a_boot(s):
    lb1, lb2 = s.directors
    client = remove_before_a_boot(s, "ports: [80]")
    s.activate(lb2)
    for d in lb1, lb2:
        d.expect(f"wait drained {WEB3} --timeout 8s", 3, "on lb2: 1 connection is open")
    assert keep_busy([client]) == ["web3"]
    client.close()
    lb2.begin(f"wait drained {WEB3} --timeout 150s").expect(0, "no connection is left", limit_s=160)


def a_server_that_left_one_service_holds_a_wait_after_a_boot(s):
    """lb2 is the standby of the Service that still has it."""
    lb1, lb2 = s.directors
    client = remove_before_a_boot(s, "ports: [80]", service("shop", SECOND_VIP))
    s.activate(lb1, address=SECOND_VIP)
    s.activate(lb2)
    lb2.expect("drain web3", 0)
    lb1.expect(f"wait drained {WEB3} --timeout 8s", 3, "on lb2: 1 connection is open")
    assert keep_busy([client]) == ["web3"]


def a_copy_makes_its_server_known(s):
    lb2 = s.directors[1]
    client = remove_before_a_boot(s, "ports: [80]")
    s.activate(lb2)
    lb2.expect("wait drained 10.1.0.99 --here", 1, "unknown backend")
    wait = lb2.begin(f"wait drained {WEB3} --here")
    wait.await_text("1 connection is open")
    client.close()
    wait.expect(0, "no connection is left", limit_s=160)


def a_limit_counts_from_the_wait_if_the_service_never_had_the_server(s):
    key, shop = "ports: [80], drain-limit: 15s", service("shop", SECOND_VIP)
    lb1, lb2 = start(s, service(key=key, servers="web1, web2"), shop)
    lb1.write(service(key=key), shop)
    lb1.expect("reload --here", 0)
    client = s.connection_to("web3")
    keep_busy([client], 20)
    for address in VIP, SECOND_VIP:
        s.activate(lb2, address=address)
    lb2.expect("drain web3 --wait --timeout 8s", 3, "on lb2: 1 connection is open")
    lb2.expect("wait drained web3 --timeout 30s", 0, "could not cut 1 connection")
    assert keep_busy([client]) == ["web3"]


def a_standbys_copy_of_a_removed_server_holds_no_wait(s):
    """lb2 is active for another mark, and keeps the copy of a connection that lb1 has cut."""
    lb1, lb2 = s.directors
    shop = service("shop", SECOND_VIP, key="ports: [80], firewall-mark: 8", servers="web1, web2")
    with remove_before_a_boot(s, "ports: [80], firewall-mark: 7, drain-limit: 45s", shop):
        s.activate(lb2, address=SECOND_VIP)
        lb1.expect(f"wait drained {WEB3} --timeout 20s", 0)


def early_copies_on_a_standby_hold_no_wait(s):
    """lb2 is active for one address, and keeps the early copy of a cut connection to the other."""
    shop = service("shop", SECOND_VIP)
    lb1, lb2 = start(s, service(servers="web1, web2"), shop)
    s.activate(lb2, address=SECOND_VIP)
    lb1.write(service(), shop)
    lb1.expect("reload --here", 0)
    client = s.connection_to("web3")
    time.sleep(2 * SYNC_S)
    lb2.write(service(), shop)
    lb2.expect("reload --here", 0)
    lb1.expect("drain web3 --here --wait --limit 1s", 0)
    client.close()
    lb1.expect("drain web3 --wait --timeout 20s", 0)


def a_long_lookup_hides_no_typo(s):
    lb1, _ = start(s, service(), f"dns: {{address: {VIP}, ports: [53/udp], servers: [web1, web2], forwarding: route}}")
    with s.client.entered():
        for i in range(20000):
            with socket.socket(type=socket.SOCK_DGRAM) as flow:
                flow.bind((f"198.18.0.{1 + i % 250}", 0))
                flow.sendto(b"?", (VIP, 53))
    lb1.expect("wait quiet 10.1.0.98", 1, "unknown backend")
    lb1.expect("wait drained 10.1.0.99", 1, "unknown backend")


CASES = rig.by_name(early_copies_hold_a_wait, a_removed_server_holds_a_wait_after_a_boot,
                    a_server_that_left_one_service_holds_a_wait_after_a_boot, a_copy_makes_its_server_known,
                    a_limit_counts_from_the_wait_if_the_service_never_had_the_server,
                    a_standbys_copy_of_a_removed_server_holds_no_wait, early_copies_on_a_standby_hold_no_wait,
                    a_long_lookup_hides_no_typo)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, Site, CASES[name])))
