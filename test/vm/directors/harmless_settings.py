#!/usr/bin/python3 -B
"""The export accepts settings of a running keepalived that change nothing. $SLUICE is the program."""
import os
import subprocess
import sys

import rig
from lab import SERVERS, VIP, VIP6, Site, both_families


def export(s, address, server, kind, source):
    """Its result, and the kernel's table."""
    d, conf = s.directors[0], s.folder + "/keepalived.conf"
    with open(conf, "w") as f:
        f.write(f"virtual_server {address} 80 {{\nprotocol TCP\nlb_algo rr\nlb_kind {kind}\n"
                f"real_server {server} 80 {{\nTCP_CHECK {{\nbindto {source}\n}}\n}}\n}}\n")
    with d.space.entered():
        keepalived = subprocess.Popen(f"keepalived -n -C -f {conf} -p {conf}.pid -c {conf}.checker".split())
        try:
            rig.until(lambda: server in rig.run("ipvsadm -Ln"), "keepalived adds no server", pause_s=0.2)
            done = subprocess.run([os.environ["SLUICE"], "export", "--short", "--from", conf], text=True, capture_output=True)
            return done, rig.run("ipvsadm -Ln")
        finally:
            keepalived.terminate()
            keepalived.wait()


def a_method_in_lower_case_means_nat(s):
    done, table = export(s, VIP, SERVERS["web1"], "dr", s.directors[0].ip)
    assert "Masq" in table, table
    assert done.returncode == 0 and "in capitals" in done.stderr and "forwarding: route" not in done.stdout, done


def bindto_has_to_match_the_route(s):
    d = s.directors[0]
    for address, server, own in zip((VIP, VIP6), both_families(SERVERS["web1"]), both_families(d.ip)):
        other = own + "00"
        d.space.ip(rig.address_lines("lo", [other]))
        done, _ = export(s, address, server, "NAT", own)
        assert done.returncode == 0, done
        d.space.ip([f"route add {server} dev eth0 src {other}"])
        done, _ = export(s, address, server, "NAT", own)
        assert done.returncode != 0 and "bindto is lost" in done.stderr, done


CASES = rig.by_name(a_method_in_lower_case_means_nat, bindto_has_to_match_the_route)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, lambda folder: Site(folder, directors=1), CASES[name])))
