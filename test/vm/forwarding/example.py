#!/usr/bin/python3 -B
"""A whole kernel test, to copy from: how each scheduler spreads UDP flows. $SLUICE is the program."""
import collections
import sys

import rig

SERVICE = "10.96.0.10", 53
SHARES = {"rr": [10, 10, 10], "lc": [10, 10, 10], "sed": [30], "nq": [30]}


class World:
    def __init__(self, folder: str, scheduler: str) -> None:
        self.client, node = rig.host(), rig.host(forwards=True)
        rig.link(node, "client", self.client, "198.51.100.")
        self.pods = [rig.host() for _ in range(3)]
        for i, pod in enumerate(self.pods):
            rig.link(node, f"pod{i}", pod, f"10.244.{i}.")
            rig.serve(pod, 8080, f"pod{i}")
        rig.write_manifest(folder + "/dns.json", rig.service("dns", SERVICE[0], [f"10.244.{i}.2" for i in range(3)], SERVICE[1],
                                                             protocol="UDP", annotations={"sluice/scheduler": scheduler}))
        with node.entered():
            self.sluice = rig.Daemon(folder, f"--manifests {folder}/dns.json")

    def stop(self) -> None:
        self.sluice.stop()


def passes(scheduler: str) -> bool:
    def case(world: World) -> None:
        flows = [rig.connect_udp(world.client, SERVICE) for _ in range(30)]
        answers = collections.Counter(map(rig.ask, flows))
        assert list(answers.values()) == SHARES[scheduler], answers

    return rig.play(scheduler, lambda folder: World(folder, scheduler), case)


sys.exit(rig.main(__doc__, SHARES, passes))
