#!/usr/bin/python3 -B
"""Follows docs/new-pair.md: runs each of its ```sh blocks unchanged, with the examples that the package would install.
Then it causes the failures that the page lists. apt does not run. Only for a virtual machine, like pair.py."""
import re
import sys
import tempfile
import time
from pathlib import Path

import rig
from machines import HERE, WEB, Director, Held, Machine, Network, Server, calls, load, until

ROOT = Path(HERE).parents[2]
GATEWAY = "192.0.2.254"
ELECTION_S = 20  # five failures of a script, three missing advertisements, and a margin
MARGIN_S = 2  # for the page's "about"


class Site:
    def __init__(self, docs):
        self.docs, self.network = docs, Network()
        rig.run(f"{sys.executable} {ROOT}/tools/install-docs {docs}/sluice")
        self.client = self.network.plug(Machine("client"), "lan", 2)
        self.servers = [Server(self.network.plug(Machine(f"web{n}"), "back", 10 + n)) for n in (1, 2)]
        self.active, self.standby = self.new_director(1), self.new_director(2)

    def new_director(self, number):
        """With the package's paths, which only this machine sees."""
        director = Director(self.network, number)
        director.sh(f"""mount --bind {self.docs} /usr/share/doc
            mkdir /run/bin; cp /usr/local/bin/sluice /run/bin; mount -t overlay -o lowerdir=/run/bin:/usr/bin none /usr/bin""")
        return director

    def await_roles(self):
        def roles():
            return [(d.has(WEB), GATEWAY in d.sh("ip addr show dev eth1"), d.states()) for d in (self.active, self.standby)]

        until(lambda: roles() == [(True, True, {"serving"}), (False, False, {"standby"})], lambda: f"wrong roles: {roles()}")

    def assert_both_serve(self):
        assert (got := calls(self.client, WEB, 4)) == {"web1": 2, "web2": 2}, got

    def fails_over(self, when, cause, about_s):
        held = Held(self.client, [WEB] * 4)
        until(lambda: self.standby.knows(held.conns), "the standby does not learn the connections")
        cause()
        began = time.monotonic()
        until(lambda: self.standby.has(WEB), when + ": no fail-over")
        took = time.monotonic() - began
        print(f"     {when}: the addresses move after {took:.1f} s", flush=True)
        assert took < about_s + MARGIN_S, when
        self.active, self.standby = self.standby, self.active
        held.use(when)
        self.assert_both_serve()

    def keeps_roles(self, when, cause):
        changes = self.active.log("keepalived").count("Entering")
        with load(self.client, [WEB], Held(self.client, [WEB] * 2), when):
            cause()
            time.sleep(ELECTION_S)
        assert 0 < changes == self.active.log("keepalived").count("Entering"), when + ": the addresses have moved"
        self.await_roles()


def follow_the_page(s):
    page = (ROOT / "docs/new-pair.md").read_text()
    copy, start, route, check, call, stop, bring_back = re.findall(r"(?ms)^```sh\n(.*?)^```", page)
    for director in s.active, s.standby:
        director.sh(copy)
        director.sh(start)
        until(lambda: s.active.has(WEB), "the first director does not become active")
    s.await_roles()
    for server in s.servers:
        server.machine.sh(route)
    for director, state in (s.active, "serving"), (s.standby, "standby"):
        said = director.sh(check)
        assert re.search(rf"{WEB}:80.* {state}\b", said), said
    assert s.client.sh(call).endswith("ok")
    s.assert_both_serve()
    s.fails_over("keepalived stops", lambda: s.active.sh(stop), 0)
    s.keeps_roles("keepalived returns", lambda: s.standby.sh(bring_back))


def lose_power(s):
    """Of the second director, whose higher address would win a tie. A boot is a new machine with the old one's files."""
    def switch_off():
        s.network.sh("ip link set d2lan nomaster; ip link set d2back nomaster")
        s.active.end()

    def boot():
        s.network.attempt("ip link del d2lan; ip link del d2back")  # unless they have ended with the machine
        s.standby = s.new_director(2)
        s.standby.write("/run/files", files)
        s.standby.sh("base64 -d /run/files | tar -Pxz; systemctl daemon-reload; systemctl start multi-user.target")

    files = s.active.sh("tar -Pcz /etc/keepalived /etc/sluice /etc/default /etc/systemd/system | base64")
    s.fails_over("the power fails", switch_off, 4)
    s.keeps_roles("the director boots", boot)


def lose_link(s, bridge):
    link = f"ip link set {s.active.name}{bridge} "
    s.fails_over(f"the link to {bridge} fails", lambda: s.network.sh(link + "down"), 4)
    s.keeps_roles("the link returns", lambda: s.network.sh(link + "up"))


def a_new_pair():
    with tempfile.TemporaryDirectory() as docs:
        s = Site(docs)
        follow_the_page(s)
        lose_power(s)
        lose_link(s, "back")
        lose_link(s, "lan")
        s.keeps_roles("sluice restarts", lambda: s.active.sh("systemctl restart sluice"))
        s.fails_over("sluice stops", lambda: s.active.sh("systemctl stop sluice"), 13)
        s.servers[0].well = False
        until(lambda: calls(s.client, WEB, 4) == {"web2": 4}, "a server that fails its check stays in service")


def logs():
    return "".join(f"-- {d.name}, {unit}:\n{d.log(unit)[-2500:]}"
                   for d in Machine.all if isinstance(d, Director) for unit in ("sluice", "keepalived"))


def passes(name):
    try:
        return rig.judge(name, CASES[name], logs)
    finally:
        for machine in Machine.all:
            machine.end()


CASES = rig.by_name(a_new_pair)
sys.exit(rig.main(__doc__, CASES, passes))
