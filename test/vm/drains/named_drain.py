#!/usr/bin/python3 -B
"""named_drain.py [CASE...]: a server that was drained by its name is rebuilt with another address. $SLUICE is the program."""
import os
import subprocess
import sys
import time

import rig

ADDRESS, OLD, STEADY, NEW = "203.0.113.10", "10.1.1.2", "10.1.2.2", "10.1.3.2"


class World:
    def __init__(self, folder: str) -> None:
        self.file, self.client = folder + "/site.yaml", rig.host()
        servers = {address: rig.host() for address in (OLD, STEADY, NEW)}
        self.director = rig.host(forwards=True)
        rig.link(self.director, "client", self.client, "198.51.100.")
        for i, (address, server) in enumerate(servers.items()):
            rig.link(self.director, f"server{i}", server, address[:-1])
            rig.serve(server, 80, address)
        self.write(web1=OLD, web2=STEADY)
        self.sluice = rig.Daemon(folder, f"--manifests {self.file}")

    def write(self, **servers: str) -> None:
        with open(self.file + ".new", "w") as f:
            f.write(f"apiVersion: sluice/v1\nservers: {servers}\n"
                    f"services: {{web: {{address: {ADDRESS}, ports: 80, scheduler: rr, servers: {list(servers)}}}}}\n")
        os.rename(f.name, self.file)

    def restart(self, program: str | None = None) -> None:
        self.sluice.stop()
        self.sluice.start(f"--manifests {self.file}", program)
        self.sluice.await_ready()

    def order(self, line: str) -> None:
        done = self.sluice.command(line)
        assert done.returncode == 0, done.stdout + done.stderr

    def reached(self) -> set[str]:
        found = set()
        for _ in range(6):
            with rig.connect(self.client, (ADDRESS, 80)) as client:
                found.add(rig.ask(client))
        return found

    def await_reached(self, *servers: str) -> None:
        rig.until(lambda: self.reached() == set(servers), self.sluice.log, 10, 0.3)

    def stop(self) -> None:
        self.sluice.stop()


def the_drain_follows_the_name(w: World) -> None:
    w.order("drain web1")
    w.restart()
    w.write(web1=NEW, web2=STEADY)
    w.order("reload")
    w.write(web1=NEW, web2=STEADY, web3=OLD)
    w.await_reached(STEADY, OLD)
    assert f"rs={NEW}:80 weight=1" not in w.sluice.log()
    w.order("undrain web1")
    w.await_reached(STEADY, OLD, NEW)


def a_drain_stays_at_an_address_that_is_in_use(w: World) -> None:
    w.order("drain web1")
    w.write(web1=NEW, web2=STEADY, web3=OLD)
    w.await_reached(STEADY, NEW)
    assert f"the drain of web1 stays at {OLD}" in w.sluice.log()
    w.order("undrain " + OLD)
    w.await_reached(STEADY, OLD, NEW)


def a_wait_goes_on_at_the_old_address(w: World) -> None:
    clients = [rig.connect(w.client, (ADDRESS, 80)) for _ in range(2)]
    assert {rig.ask(client) for client in clients} == {OLD, STEADY}
    wait = subprocess.Popen(w.sluice.words("drain web1 --wait --timeout 60s"))
    w.await_reached(STEADY)
    w.write(web1=NEW, web2=STEADY)
    rig.until(lambda: "drain-follows" in w.sluice.log(), w.sluice.log, 10, 0.2)
    time.sleep(2)
    assert wait.poll() is None
    for client in clients:
        client.close()
    assert wait.wait() == 0


CASES = rig.by_name(the_drain_follows_the_name, a_drain_stays_at_an_address_that_is_in_use, a_wait_goes_on_at_the_old_address)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), ("the-drain-follows-the-name",)))
