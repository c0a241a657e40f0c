"""Calico's Felix over time, with the rules of rules.py. It acts only when step() is called, in the node's namespace."""
import os
import re
import subprocess
import time

import rules
from node import FAMILIES, OUR_PODS, run

RESTART_S = 3.6  # from the appearance of kube-ipvs0 to the new rules, as Felix 3.30.7 took once


class Felix:
    def __init__(self, nftables=False):
        self.nftables, self.ipvs, self.restarted_at = nftables, rules.has_proxy_device(), None
        self.monitor = subprocess.Popen("ip monitor route".split(), stdout=subprocess.PIPE)
        os.set_blocking(self.monitor.stdout.fileno(), False)
        for family in FAMILIES:  # the addresses of the node's block that no pod has
            run("ip route add blackhole " + OUR_PODS[family])
        self.own = {family: rules.own_addresses(family) for family in FAMILIES}
        self.write()

    def stop(self):
        self.monitor.terminate()
        self.monitor.wait()

    def write(self):
        rules.load(lambda family: rules.calico(family, ipvs=self.ipvs, own=self.own[family]), self.nftables)

    def follow_routes(self):
        """It believes the kernel's announcements, and reads all routes only every 90 s. Returns whether there were any."""
        found = re.findall(r"(?m)^(Deleted )?local (\S+) dev lo ", (self.monitor.stdout.read() or b"").decode())
        for deleted, address in found:
            own = self.own[6 if ":" in address else 4]
            (own.discard if deleted else own.add)(address)
        return bool(found)

    def step(self):
        changed = self.follow_routes()
        if not self.ipvs and rules.has_proxy_device():
            self.restarted_at = self.restarted_at or time.monotonic() + RESTART_S
            changed = self.ipvs = time.monotonic() >= self.restarted_at
        if changed:
            self.write()
