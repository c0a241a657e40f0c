#!/usr/bin/python3 -B
"""Follows docs/new-pair.md: runs each of its ```sh blocks unchanged, with the examples that the package would install.
Then it causes the failures that the page lists, or works on the servers. systemd, keepalived, sshd and Ansible are real, but apt
does not run. Only for a virtual machine, like pair.py. SHOW=1 prints what the commands say."""
import contextlib
import functools
import json
import os
import re
import sys
import tempfile
import threading
import time
from pathlib import Path

import release
import rig
import sshd
from machines import HERE, NAT, WEB, Director, Held, Machine, Network, Server, ask, calls, connect, load, reset, thread, until

ROOT = Path(HERE).parents[2]
GATEWAY = "192.0.2.254"
ELECTION_S = 20  # five failures of a script, three missing advertisements, and a margin
MARGIN_S = 2  # for the page's "about"
VISIT_S = 10
RELAY_IDLE_S = 30  # for this long, the relay of a dead roll keeps its lock
SYNC_S = 3 + MARGIN_S  # a younger connection may be unknown to the standby
ANSIBLE = "LC_ALL=C.UTF-8 ANSIBLE_PIPELINING=1 ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3 ansible-playbook"


def shown(text):
    if "SHOW" in os.environ:
        print(text, flush=True)
    return text


def block(page, heading):
    """The first ```sh or ```yaml block below that heading."""
    return re.search(rf"(?ms)^#+ {heading}$.*?^```(?:sh|yaml)\n(.*?)^```", (ROOT / page).read_text())[1]


class WebServer(Server):
    """A restart cuts all its connections, and new ones until 5 s after the command has returned.
    Unless it is honest, it passes its health check meanwhile, so only a drain protects the clients."""

    def __init__(self, machine, folder):
        self.open, self.is_down, self.is_honest, self.restarts = set(), False, False, 0
        self.request, self.may_return = Path(folder, machine.name + ".restart"), threading.Event()
        self.may_return.set()
        super().__init__(machine)
        sshd.install(machine)
        machine.sh("mount -t tmpfs none /usr/local/bin")
        machine.write("/usr/local/bin/systemctl", f"#!/bin/sh\n{self.restart_command()}")
        machine.sh("chmod +x /usr/local/bin/systemctl")
        machine.spawn("/usr/sbin/sshd", "-D")
        thread(self.obey)

    def restart_command(self):
        return f"touch {self.request}; while [ -e {self.request} ]; do sleep 0.5; done"

    def obey(self):
        while True:
            time.sleep(0.5)
            if self.request.exists():
                self.is_down = True
                self.open.clear()
                self.may_return.wait()
                self.restarts += 1
                self.request.unlink()
                time.sleep(5)
                self.is_down = False

    def talk(self, conn):
        if not self.is_down:
            self.open.add(conn)
        with conn, contextlib.suppress(OSError):
            while request := conn.recv(4096):
                if request.startswith(b"GET"):
                    fails = not self.well or (self.is_down and self.is_honest)
                    conn.sendall(b"HTTP/1.0 %d X\r\nContent-Length: 2\r\n\r\nok" % (503 if fails else 200))
                    break
                if conn not in self.open:
                    reset(conn)
                    break
                conn.sendall(self.name + b"\n")
        self.open.discard(conn)


class Visitors:
    """One connects each second, and talks for VISIT_S. Only one that was too young for sync at a failover may be cut."""

    def __init__(self, client):
        self.client, self.over, self.visits, self.cut, self.failovers = client, threading.Event(), [], [], []

    def visit(self):
        began = time.monotonic()
        try:
            with connect(self.client, WEB) as conn:
                while time.monotonic() < began + VISIT_S:
                    ask(conn)
                    time.sleep(2)
        except OSError as e:
            self.cut.append((began, e))

    def arrive(self):
        while not self.over.wait(1):
            self.visits.append(thread(self.visit))

    def __enter__(self):
        self.arrivals = thread(self.arrive)
        time.sleep(VISIT_S)
        return self

    def __exit__(self, *error):
        self.over.set()
        for each in self.arrivals, *self.visits:
            each.join()
        faults = [e for began, e in self.cut if not any(start - SYNC_S < began < end for start, end in self.failovers)]
        print(f"     {len(self.visits)} connections: {len(self.cut) - len(faults)} too young for sync were cut, "
              f"and {len(faults)} others", flush=True)
        assert error[0] or not faults, faults


class Site:
    def __init__(self, folder, tree):
        """tree: the source of the version that the directors have, with its examples and its guide."""
        self.folder, self.tree, self.network = folder, tree, Network()
        rig.run(f"{sys.executable} {tree}/tools/install-docs {folder}/docs/sluice")
        self.client = self.network.plug(Machine("client"), "lan", 2)
        self.servers = [WebServer(self.network.plug(Machine(f"web{n}"), "back", 10 + n), folder) for n in (1, 2)]
        self.active, self.standby = self.new_director(1), self.new_director(2)
        self.workstation = self.network.plug(Machine("desk"), "back", 50)
        sshd.install(self.workstation)
        self.workstation.sh("ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519")
        for n, director, server in zip((1, 2), (self.active, self.standby), self.servers):
            sshd.start_unit(director)
            sshd.admit(director, director.host, f"192.0.2.{n}", self.workstation)
            sshd.admit(server.machine, f"web{n}", f"192.0.2.{10 + n}", self.workstation)

    def new_director(self, number):
        """With the package's paths, which only this machine sees."""
        director = Director(self.network, number)
        director.host = f"lb{number}"
        director.sh(f"""hostname {director.host}; mount --bind {self.folder}/docs /usr/share/doc
            mkdir /run/bin; ln -s /usr/local/bin/sluice /run/bin
            mount -t overlay -o lowerdir=/run/bin:/usr/bin none /usr/bin""")
        if self.tree != ROOT:
            director.sh(f"{HERE}/install {os.environ['RELEASED']} {self.tree}; systemctl daemon-reload")
        sshd.install(director)
        return director

    def switch_off(self, director):
        self.files = director.sh("tar -Pcz /etc/keepalived /etc/sluice /etc/default /etc/systemd/system /etc/ssh/ssh_host* "
                                 "/root/.ssh | base64")
        self.hosts = director.sh("cat /etc/hosts")
        self.network.sh(f"ip link set {director.name}lan nomaster; ip link set {director.name}back nomaster")
        director.end()

    def boot_standby(self):
        """A new machine with the old one's files."""
        name = self.standby.name
        self.network.attempt(f"ip link del {name}lan; ip link del {name}back")  # unless they have ended with the machine
        self.standby = self.new_director(int(name[1:]))
        self.active.sh("ip neighbour flush all")  # the new cards have other MAC addresses
        self.standby.write("/run/files", self.files)
        self.standby.write("/etc/hosts", self.hosts)
        self.standby.sh("base64 -d /run/files | tar -Pxz; systemctl daemon-reload; systemctl start ssh multi-user.target")

    def drained_on(self, server="web1"):
        return {d.host for d in (self.active, self.standby)
                if server in [row["name"] for row in json.loads(d.sh("sluice drains --here -o json"))["byHand"]]}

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
    """Returns the blocks of the last step."""
    page = (s.tree / "docs/new-pair.md").read_text().partition("## Change the files")[0]
    copy, start, make_key, introduce, route, check, call, *failover = re.findall(r"(?ms)^```sh\n(.*?)^```", page)
    for director in s.active, s.standby:
        director.sh(copy)
        director.sh(start)
        until(lambda: s.active.has(WEB), "the first director does not become active")
    s.await_roles()
    for director in s.active, s.standby:
        director.sh(make_key)
    s.workstation.sh(introduce)
    for server in s.servers:
        server.machine.sh(route)
    for director, other, state in (s.active, s.standby, "serving"), (s.standby, s.active, "standby"):
        said = director.sh(check)
        assert re.search(rf"{WEB}:80.* {state}\b", said), said
        assert re.search(f"ok +director {other.host}.* answers through ssh", said), said
    assert s.client.sh(call).endswith("ok")
    s.assert_both_serve()
    return failover


def lose_power(s):
    """Of the second director, whose higher address would win a tie."""
    s.fails_over("the power fails", lambda: s.switch_off(s.active), 4)
    s.keeps_roles("the director boots", s.boot_standby)


def lose_link(s, bridge):
    link = f"ip link set {s.active.name}{bridge} "
    s.fails_over(f"the link to {bridge} fails", lambda: s.network.sh(link + "down"), 4)
    s.keeps_roles("the link returns", lambda: s.network.sh(link + "up"))


def a_new_pair(s):
    stop, bring_back = s.failover_blocks
    s.fails_over("keepalived stops", lambda: s.active.sh(stop), 0)
    s.keeps_roles("keepalived returns", lambda: s.standby.sh(bring_back))
    lose_power(s)
    lose_link(s, "back")
    lose_link(s, "lan")
    s.keeps_roles("sluice restarts", lambda: s.active.sh("systemctl restart sluice"))
    s.fails_over("sluice stops", lambda: s.active.sh("systemctl stop sluice"), 13)
    s.servers[0].well = False
    until(lambda: calls(s.client, WEB, 4) == {"web2": 4}, "a server that fails its check stays in service")


# ---- sluice doctor and sluice drains ----


def expect_warning(s, word, pattern):
    """The doctor of the active director has this one warning about the standby, and still succeeds."""
    checks = json.loads(s.active.sh("sluice doctor -o json"))["checks"]
    (level, said, found), = [(c["level"], c.get("id"), c["found"]) for c in checks if c["subject"] == "director lb2"]
    assert (level, said) == ("warning", word) and re.search(pattern, shown(found)), (level, said, found)


def the_doctor_tries_each_director(s):
    for director, name, error in (s.active, "known_hosts", "Host key verification"), (s.standby, "authorized_keys", "denied"):
        director.sh(f"mv /root/.ssh/{name} /run/")
        expect_warning(s, "DirectorUnreachable", error)
        director.sh(f"mv /run/{name} /root/.ssh/")
    for unit, error in ("ssh", "connect to host lb2 port 22: Connection refused"), ("sluice", "sluice is not running"):
        s.standby.sh("systemctl stop " + unit)
        expect_warning(s, "DirectorUnreachable", error)
        s.standby.sh("systemctl start " + unit)

    def set_list(names):
        s.standby.sh(f"""sed -i 's/--directors=[^"]*/--directors={names}/' /etc/default/sluice
            systemctl reset-failed sluice; systemctl restart sluice""")

    for names, found in ("lb1,lb2,lb3", "has --directors=lb2,lb1,lb3"), ("lb2,lb3", "=lb2,lb3"), ("", "has no --directors"):
        set_list(names)
        expect_warning(s, "DirectorListsDiffer", found)
    assert "director lb" not in s.standby.sh("sluice doctor")
    set_list("192.0.2.1,lb2")
    assert "answers through ssh" in s.active.sh("sluice doctor")
    s.active.sh("systemctl stop sluice")
    said = s.active.attempt("sluice doctor").stdout
    assert "does not serve this node" in said and "director lb" not in said, said


def drains_shows_where_one_is_missing(s):
    def missing(director, words=""):
        rows = json.loads(director.sh("sluice drains -o json " + words))["missingDrains"]
        return [(row["backend"], *row["drainedOn"], "not", *row["missingOn"]) for row in rows]

    s.active.sh("sluice drain web1")
    assert not missing(s.active) and "MISSING" not in s.active.sh("sluice drains")
    s.standby.sh("sluice undrain web1 --here")
    for director in s.active, s.standby:
        said = shown(director.sh("sluice drains"))
        assert re.search(r"DRAINED ON +MISSING ON\n192.0.2.11 \(web1\) +all +lb1 +lb2\n", said), said
        assert missing(director) == missing(director, "web1") == missing(director, "web") == [("192.0.2.11", "lb1", "not", "lb2")]
    assert not missing(s.active, "web2") and not missing(s.active, "--without lb2")
    assert not {"directors", "missingDrains"} & set(json.loads(s.active.sh("sluice drains --here -o json")))
    s.standby.sh("sluice drain web1:80 --here")
    assert missing(s.standby) == [("192.0.2.11", "lb1", "not", "lb2")], "a wider drain includes a narrower one"
    s.standby.sh("sluice drain web1")
    assert not missing(s.active)

    logins = s.standby.log("ssh").count("Accepted publickey")
    pictures = s.active.sh("timeout --preserve-status 10 sluice drains --watch -o json").splitlines()
    assert len(pictures) > 4 and all(d["answered"] for line in pictures for d in json.loads(line)["directors"]), pictures
    assert s.standby.log("ssh").count("Accepted publickey") == logins + 1

    s.standby.sh("systemctl stop ssh")
    said = shown(s.active.sh("sluice drains"))
    assert re.search("director lb2 does not answer .*Connection refused", said) and "MISSING" not in said, said
    assert [d["answered"] for d in json.loads(s.active.sh("sluice drains -o json"))["directors"]] == [True, False]
    assert "director lb2" not in s.active.sh("sluice drains --without lb2")


def drains_and_the_doctor_ask_both(s):
    assert "has not run" in s.active.sh("! ssh lb2 sluice drain web1 2>&1"), "the restricted key takes another command"
    drains_shows_where_one_is_missing(s)
    s.standby.sh("systemctl start ssh")
    the_doctor_tries_each_director(s)


# ---- work on the servers ----


class Roll:
    """Runs on the active director. Its command restarts the server.
    The limit ends no visit, but only closed connections that a director counts as open after a failover."""

    def __init__(self, s, words):
        self.log = Path(s.folder, "roll.log")
        self.log.write_text("")
        command = s.servers[0].restart_command().replace("web1", "{}")
        line = f"sluice roll web {words} --limit {2 * VISIT_S}s --timeout 2m -- sh -c '{command}'"
        s.active.sh(f"(set +e; {line}; echo exit code $?) >>{self.log} 2>&1 &")

    def says(self, pattern):
        return re.search(pattern, self.log.read_text())

    def finish(self):
        rig.until(lambda: self.says("exit code"), self.log.read_text, 300, 0.5)
        return int(re.search(r"(?m)^exit code (\d+)", shown(self.log.read_text()))[1])


def roll_until(s, step):
    """Returns when the roll of web1 is at that step of sluice-roll(8). At the last one, web2 is still to come."""
    web1 = s.servers[0]
    restarts = web1.restarts
    if step == "command":
        web1.may_return.clear()
    roll = Roll(s, "" if step == "watch" else "web1")
    reached = {"drain": lambda: roll.says("open"), "command": lambda: web1.is_down, "recovery": lambda: web1.restarts > restarts,
               "undrain": lambda: roll.says("web1 has passed"), "watch": lambda: roll.says("back in service")}
    rig.until(reached[step], roll.log.read_text, 120, 0.1)
    if step == "watch":
        time.sleep(2)
    return roll


def fail_over_among(s, visitors, cause):
    began = time.monotonic()
    cause()
    until(lambda: s.standby.has(WEB), "no fail-over")
    visitors.failovers.append((began, time.monotonic()))
    s.active, s.standby = s.standby, s.active
    s.servers[0].may_return.set()


def resume(s, words):
    roll = Roll(s, words)
    assert roll.finish() == 0, roll.log.read_text()


# After a failover at that step: the roll's exit code, and on how many directors web1 stays drained. The undrain is a race.
STEPS = {"drain": [(1, 0)], "command": [(1, 2)], "recovery": [(1, 2)], "undrain": [(1, 2), (0, 0)], "watch": [(1, 0)]}


def a_roll_survives_failovers(s):
    """The roll stops, or ends, on what is now the standby. Both directors then agree, and the active one resumes it."""
    stop, bring_back = s.failover_blocks
    for step in STEPS:
        with Visitors(s.client) as visitors:
            roll = roll_until(s, step)
            fail_over_among(s, visitors, lambda: s.active.sh(stop))
            code, drained = roll.finish(), s.drained_on()
            print(f"     at the {step}: exit code {code}, web1 is drained on {sorted(drained)}", flush=True)
            assert (code, len(drained)) in STEPS[step] and (code == 0 or roll.says("standby")), roll.log.read_text()
            s.standby.sh(bring_back)
            if code:
                resume(s, re.findall(r"sluice roll web (.*?) --limit", roll.log.read_text())[-1])
        assert not s.drained_on() and not s.drained_on("web2")
        s.await_roles()


def a_roll_survives_power_failures(s):
    """The roll dies with its director. The other one resumes it, and needs no undrain first."""
    for step in STEPS:
        with Visitors(s.client) as visitors:
            roll_until(s, step)
            print(f"     at the {step}:", flush=True)
            fail_over_among(s, visitors, lambda: s.switch_off(s.active))
            time.sleep(RELAY_IDLE_S)
            resume(s, f"web1 --without {s.standby.host}")
        s.boot_standby()
        s.await_roles()
        assert not s.drained_on()


def restart_web1(s, script):
    restarts = s.servers[0].restarts
    with Visitors(s.client):
        shown(s.workstation.sh(script))
    assert s.servers[0].restarts == restarts + 1 and not s.drained_on()
    s.assert_both_serve()


def swap_roles(s):
    stop, bring_back = s.failover_blocks
    s.active.sh(stop)
    s.active, s.standby = s.standby, s.active
    s.await_roles()
    s.standby.sh(bring_back)


def busy_connections_survive_repeated_failovers(s):
    """Each one sends while no director has the address."""
    def talk(conn, over, cut):
        try:
            while not over.wait(0.2):
                ask(conn)
        except OSError as e:
            cut.append(e)
        conn.close()

    for n in range(4):
        over, cut = threading.Event(), []
        talks = [thread(talk, connect(s.client, WEB), over, cut) for _ in range(10)]
        time.sleep(SYNC_S)
        swap_roles(s)
        time.sleep(SYNC_S)
        over.set()
        for each in talks:
            each.join()
        assert not cut, f"failover {n + 1}: {cut}"


def the_playbook_of_the_manual_works(s):
    """It gives its commands to lb1, which is first the active director and then the standby."""
    s.servers[0].is_honest = True  # `undrain --wait` trusts one check
    Path(s.folder, "hosts").write_text("[web]\nweb1\n[directors]\nlb1\nlb2\n")
    Path(s.folder, "play").write_text(block("docs/restarts.md", "Ansible"))
    play = f"cd {s.folder}; HOME={s.folder} {ANSIBLE} -i hosts play"
    restart_web1(s, play)
    swap_roles(s)
    restart_web1(s, play)


def assert_orders_work(s, director):
    """The restart cuts any visitor whom the wait has missed."""
    director.sh("sluice drain web1")
    assert s.drained_on() == {"lb1", "lb2"}
    director.sh("sluice wait drained web1 --timeout 1m")
    director.sh(s.servers[0].restart_command() + "; sluice undrain web1 --wait --timeout 1m")
    assert not s.drained_on()


def one_director_has_the_last_release(s):
    """lb2 gets $RELEASED. It is first the standby, and then the active director."""
    released, new, old = os.environ["RELEASED"], s.active, s.standby
    old.sh(f"""{HERE}/install {released} {os.path.dirname(released)}; systemctl daemon-reload; systemctl restart sluice
        cmp {released} /proc/$(systemctl show -P MainPID sluice)/exe; cmp {released} /usr/bin/sluice""")
    s.servers[0].is_honest = True  # `undrain --wait` trusts one check
    for active in new, old:
        if s.active is not active:
            swap_roles(s)
        with Visitors(s.client):
            assert re.search("director lb2:? +not compared", said := shown(new.sh("sluice doctor"))), said
            for director in new, old:
                assert_orders_work(s, director)
                time.sleep(VISIT_S / 2)  # web1 gets visitors again
            restarts = [server.restarts + 1 for server in s.servers]
            resume(s, "")
        assert [server.restarts for server in s.servers] == restarts and not s.drained_on() and not s.drained_on("web2")


def a_pair_of_the_last_release_is_upgraded(s):
    """It is built from that release's guide and examples. The only step of the release notes for it is the new doctor."""
    held = Held(s.client, [WEB] * 4)
    until(lambda: held.use("at first") or s.standby.knows(held.conns), "the standby does not learn the connections")
    s.active.sh("sluice drain web1")
    before = {director: release.State(director.sh) for director in (s.standby, s.active)}
    changes = s.active.log("keepalived").count("Entering")
    with load(s.client, [WEB], held, "the upgrade") as answers:
        for director in before:
            director.sh(f"{HERE}/install {os.environ['SLUICE']} {ROOT}; systemctl daemon-reload; systemctl restart sluice")
            time.sleep(ELECTION_S)
    assert set(answers) == {"web2"} and changes == s.active.log("keepalived").count("Entering")
    for director, state in before.items():
        release.State(director.sh).assert_continues(state)
        release.assert_all_was_read(director.log("sluice"))
        assert "answers through ssh" in shown(director.sh("sluice doctor"))
    swap_roles(s)
    held.use("after a failover")
    s.active.sh("sluice undrain web1")
    assert not s.drained_on()
    s.assert_both_serve()


# ---- Change the files ----


def the_files_are_changed(s):
    desk, script = Path(s.folder, "desk"), block("docs/new-pair.md", "Change the files")
    web = (ROOT / "examples/pair/web.yaml").read_text()
    shop = f"apiVersion: sluice/v1\nservices:\n  shop: {{address: {NAT}, ports: 80, servers: [192.0.2.12]}}\n"
    desk.mkdir()

    def change(code, pattern, script=script, **files):
        for name, text in files.items():
            (desk / f"{name}.yaml").write_text(text)
        done = s.workstation.attempt(f"cd {desk}\n{script}")
        assert done.returncode == code and re.search(pattern, shown(done.stdout)), done.stdout

    def has(director, text):
        return director.sh("cat /etc/sluice/web.yaml") == text

    def add_address():
        for director in s.standby, s.active:
            director.sh(rf"""sed -i 's/^ *track_script/virtual_ipaddress_excluded {{\n{NAT}\n}}\n&/' /etc/keepalived/*.conf
                systemctl reload keepalived""")
            time.sleep(ELECTION_S)
        assert "MASTER STATE" not in s.standby.log("keepalived"), "both directors were active"

    change(1, "prots", web=web.replace("ports", "prots"))
    assert has(s.active, web) and has(s.standby, web)
    change(1, f"{NAT}.* is on no director", web=web, shop=shop)
    s.keeps_roles("keepalived gets an address", add_address)
    change(0, "answers through ssh")
    assert (got := calls(s.client, NAT, 2)) == {"web2": 2}, got

    edited = web.replace("maintenance: []", "maintenance: [web1]")
    s.switch_off(s.standby)
    change(255, "lb2", web=edited)
    assert has(s.active, web)
    change(0, "director lb2", script.replace('"lb1 lb2"', '"lb1"'))
    assert (got := calls(s.client, WEB, 4)) == {"web2": 4}, got
    s.active.sh("sluice drain web1 --without lb2")
    s.boot_standby()
    until(lambda: "DirectorFilesDiffer" in s.active.attempt("sluice doctor -o json").stdout, "the old files are not found")
    change(1, "is on lb1, but not on lb2")
    assert has(s.active, edited) and has(s.standby, edited)
    s.active.sh("sluice undrain web1; sluice doctor")


def in_a_new_pair(case):
    with tempfile.TemporaryDirectory() as folder:
        s = Site(folder, release.tree() if case is a_pair_of_the_last_release_is_upgraded else ROOT)
        s.failover_blocks = follow_the_page(s)
        case(s)


def logs():
    return "".join(f"-- {d.name}, {unit}:\n{d.log(unit)[-2500:]}"
                   for d in Machine.all if isinstance(d, Director) for unit in ("sluice", "keepalived", "ssh"))


def passes(name):
    try:
        return rig.judge(name, functools.partial(in_a_new_pair, CASES[name]), logs)
    finally:
        for machine in Machine.all:
            machine.end()


CASES = rig.by_name(a_new_pair, drains_and_the_doctor_ask_both, a_roll_survives_failovers, a_roll_survives_power_failures,
                    the_playbook_of_the_manual_works, the_files_are_changed, busy_connections_survive_repeated_failovers)
if "RELEASED" in os.environ:
    CASES |= rig.by_name(one_director_has_the_last_release, a_pair_of_the_last_release_is_upgraded)
sys.exit(rig.main(__doc__, CASES, passes))
