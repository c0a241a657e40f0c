#!/usr/bin/env python3
"""The doctor warns of a VRF whose rule hides the Services, and its remedy works. $SLUICE is the program.

    client 198.51.100.2 -- (VRF red) director -- server 192.0.2.2"""
import json
import re
import socket
import sys

sys.dont_write_bytecode = True
import rig

VIP, VIP6 = "203.0.113.10", "2001:db8:2::10"


class World:
    def __init__(self, folder):
        rig.run("modprobe -a ip_vs dummy vrf")
        self.client, server, self.director = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.director, "wan", self.client, "198.51.100.", "2001:db8::")
        rig.link(self.director, "lan", server, "192.0.2.", "2001:db8:1::")
        rig.serve(server, 8080, "server", dual_stack=True)
        self.director.enter()
        self.director.ip(["link add red up type vrf table 10", "link set wan master red", "route add 198.51.100.0/24 dev red",
                          "address replace 2001:db8::1/64 dev wan nodad", "route add 2001:db8::/64 dev red"])
        rig.write_manifest(folder + "/all.json", [*rig.service("web", VIP, ["192.0.2.2"]),
                                                  *rig.service("web6", VIP6, ["2001:db8:1::2"])])
        self.sluice = rig.Daemon(folder, f"--manifests {folder}/all.json")

    def is_served(self, address):
        with self.client.socket(socket.AF_INET6 if address == VIP6 else socket.AF_INET) as s:
            s.settimeout(4)
            return s.connect_ex((address, 80)) == 0 and rig.ask(s) == "server"

    def finding(self):
        checks = json.loads(self.sluice.command("doctor -o json").stdout)["checks"]
        return next((check for check in checks if check.get("id") == "VrfBeforeLocal"), None)

    def stop(self):
        self.sluice.kill()


def hides_services(w, ip, address, route):
    rig.run(f"{ip} route add {route} table 10")
    assert w.is_served(address) and not w.finding()
    for line in "add pref 32765 lookup local", "delete pref 0", f"add pref 2000 to {address} lookup local":
        rig.run(f"{ip} rule {line}")
    found = w.finding()
    assert not w.is_served(address) and found["level"] == "warning", found
    assert w.sluice.command("status --brief").returncode == 0
    rig.run(re.search(f"{ip} rule add .* local", found["advice"])[0].replace("SERVICE_RANGE", address))
    assert w.is_served(address) and not w.finding()


CASES = {"default-route": lambda w: hides_services(w, "ip", VIP, "default via 198.51.100.2 dev wan"),
         "unreachable": lambda w: hides_services(w, "ip", VIP, "unreachable default"),
         "ipv6": lambda w: hides_services(w, "ip -6", VIP6, "default via 2001:db8::2 dev wan")}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
