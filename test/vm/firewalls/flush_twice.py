#!/usr/bin/python3 -B
"""A busy connection survives a second `flush ruleset` that comes while sluice restores its table. $SLUICE is the program.

Before Linux 5.12, each flush turns conntrack off. When it starts again, packets are invalid until it has reset its entries."""
import os
import select
import signal
import socket
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import rig

SERVICE = "10.96.0.1", 80
DELAYS_MS = range(0, 20, 2)  # from the first step of the restoration to the second flush
OTHER_FLOWS = 3000
NETLINK_NETFILTER, GET_TABLE, NLMSG_ERROR = 12, 10 << 8 | 1, 2


class World:
    def __init__(self, folder: str) -> None:
        client, pod, node = rig.host(), rig.host(), rig.host(forwards=True)
        self.spaces = client, pod
        rig.link(node, "client", client, "198.51.100.")
        rig.link(node, "pod", pod, "10.244.1.")
        rig.write_manifest(folder + "/web.json", rig.service("web", SERVICE[0], ["10.244.1.2"]))
        self.sluice = rig.Daemon(folder, f"--manifests {folder}/web.json --shared-filter")
        with pod.entered(), socket.create_server(("", 8080)) as listener:
            self.client = rig.connect(client, SERVICE)
            self.server = listener.accept()[0]
        with socket.socket(type=socket.SOCK_DGRAM) as flows:  # so that conntrack takes longer to start
            for i in range(OTHER_FLOWS):
                flows.sendto(b"", ("127.0.0.1", 1024 + i))
        self.talks = True

    def talk(self) -> None:
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))  # like an interrupt
        while self.talks:
            for sender in self.client, self.server:
                sender.send(b"x")
                ready = select.select([self.client, self.server], [], [], 10)[0]
                assert ready and ready[0].recv(1), "the connection hangs"
            time.sleep(0.0005)

    def stop(self) -> None:
        self.sluice.kill()


def has_table() -> bool:
    """Uses netlink, because nft is too slow to catch sluice between its two steps."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        inet_sluice = struct.pack("BxxxHH8s", 1, 11, 1, b"sluice")
        kernel.send(struct.pack("IHH8x", 16 + len(inet_sluice), GET_TABLE, 1) + inet_sluice)
        return struct.unpack_from("4xH", kernel.recv(999))[0] != NLMSG_ERROR


def flush(sluice: rig.Daemon) -> None:
    """Packets pass before and after it, while sluice stands still. Returns as soon as there is a table again."""
    sluice.process.send_signal(signal.SIGSTOP)
    time.sleep(0.3)  # for a retransmission
    rig.run("nft flush ruleset")
    time.sleep(0.1)
    sluice.process.send_signal(signal.SIGCONT)
    rig.until(has_table, "the table does not come back", pause_s=0.001)


def survives(world: World) -> None:
    with ThreadPoolExecutor() as pool:
        talk = pool.submit(world.talk)
        try:
            for delay in DELAYS_MS:
                flush(world.sluice)
                time.sleep(delay / 1000)
                flush(world.sluice)
                time.sleep(0.3)
                assert "type nat" in rig.run("nft list chains"), "the table lacks its nat chains"
        finally:
            world.talks = False
        talk.result()


sys.exit(rig.main(__doc__, ["a-connection-survives-two-flushes"], lambda name: rig.play(name, World, survives)))
