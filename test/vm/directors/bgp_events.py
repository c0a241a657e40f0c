#!/usr/bin/python3 -B
"""What the clients of three active directors lose, with sluice and with keepalived. Prints the table of docs/performance.md.

Both run behind the same BIRD, with direct routing, mh, connection sync, and the same sysctls and checks.
$SLUICE is the program."""
import sys
import time

import fabric
import rig
from fabric import VIPS, back
from traffic import IDLE_S, Load

SYSCTLS = {"sloppy_tcp": 1, "schedule_icmp": 1, "sync_threshold": "0 0", "sync_refresh_period": 30, "sync_retries": 1,
           "expire_nodest_conn": 1}
FLAGS = rig.both("", "nodad preferred_lft 0")
REAL_SERVER = """real_server {ip} {port} {{
    weight {weight}
    inhibit_on_failure
    HTTP_GET {{
        url {{
            path /healthz
            status_code 200
        }}
        connect_port 80
        connect_timeout 2
        retry 1
        delay_before_retry 2
    }}
}}
"""
VIRTUAL_SERVER = """virtual_server {address} {port} {{
protocol TCP
lvs_method DR
lvs_sched mh
mh-port
mh-fallback
alpha
delay_loop 2
quorum 1
quorum_up "/bin/ip address replace {address} dev {device} {flags}"
quorum_down "/bin/ip address del {address}/{length} dev {device}"
{servers}}}
"""


class KeepalivedDirector(fabric.Director):
    """Its quorum scripts add and remove the addresses that BIRD announces."""

    def start_balancer(self, text):
        self.space.ip(["link add kube-ipvs0 up type dummy", "link add sluice-fit up type dummy"])
        if self.site.device == "sluice-fit":
            self.space.ip(f"address add {VIPS[family]} dev kube-ipvs0 {FLAGS[family]}" for family in rig.FAMILIES)
        with self.space.entered():
            for key, value in SYSCTLS.items():
                rig.sysctl("ipv4/vs/" + key, value)
        for role in "master", "backup":  # without VRRP, keepalived does not start them
            self.space.run(f"ipvsadm --start-daemon {role} --mcast-interface eth1 --syncid 51")
        self.write("/etc/keepalived/keepalived.conf", text)
        self.sh("systemctl start keepalived")
        time.sleep(5)  # BIRD would otherwise announce after the first check, while the hash lacks the other servers

    def reload(self, text):
        self.write("/etc/keepalived/keepalived.conf", text)
        self.sh("systemctl reload keepalived")


def virtual_servers(device, port=80, drained=None):
    return "".join(VIRTUAL_SERVER.format(
        address=VIPS[family], port=port, device=device, flags=FLAGS[family], length=rig.both(32, 128)[family],
        servers="".join(REAL_SERVER.format(ip=back(10 + n)[i], port=port, weight=int(n != drained)) for n in (1, 2, 3, 4)))
        for i, family in enumerate(rig.FAMILIES))


class Keepalived(fabric.Site):
    director_class, path, device = KeepalivedDirector, fabric.LAST_RESORT, "kube-ipvs0"
    HEAD = "global_defs {\nscript_user root\n}\n"

    def __init__(self, folder):
        super().__init__(folder)
        self.text = self.HEAD + virtual_servers(self.device)
        self.with_drain = self.HEAD + virtual_servers(self.device, drained=1)
        self.with_typo = self.text.replace("lvs_sched mh", "lvs_sched mhh") + virtual_servers(self.device, 81)


class KeepalivedWithLastResort(Keepalived):
    """As with sluice, the longer path always stays."""
    path, device = fabric.FIT, "sluice-fit"


class SluiceDirector(fabric.Director):
    def reload(self, text):
        self.write("/etc/sluice/web.yaml", text)
        self.sh("sluice reload")


class Sluice(fabric.Site):
    director_class, path = SluiceDirector, fabric.FIT

    def __init__(self, folder):
        super().__init__(folder, options=f"--learning-time={IDLE_S + 35}s")
        self.with_drain = self.text + "maintenance: [web1]\n"
        self.with_typo = (self.text.replace("[web1,", "[wbe1,") +
                          f"  other: {{address: {list(VIPS.values())}, ports: 81, servers: [web1], forwarding: route}}\n")


def await_all(s):
    s.await_paths({d: s.path for d in s.directors}, 150)
    time.sleep(4)  # for the connections that the router has just moved


def loses_its_servers(s, lb3):
    load = Load(s)
    lb3.lose_servers()
    time.sleep(15)
    loss = load.finish()
    lb3.lose_servers(False)
    await_all(s)
    return loss


def all_checks_fail(s, lb3):
    """The servers work."""
    load = Load(s)
    s.set_status(503)
    time.sleep(15)
    loss = load.finish()
    s.set_status(200)
    await_all(s)
    return loss


def boots_with_a_typo(s, lb3):
    """A second Service at the same addresses is sound."""
    lb3.take_out()
    load = Load(s)
    lb3.boot(s.with_typo)
    time.sleep(IDLE_S + 45)  # sluice would have finished learning
    return load.finish()


def returns(s, lb3):
    lb3.take_out()
    load, began = Load(s), time.monotonic()
    lb3.boot()
    s.await_paths({d: s.path for d in s.directors}, 150)
    print(f"     it gets traffic {time.monotonic() - began:.0f} s after its boot")
    await_all(s)
    return load.finish()


def joins_during_a_drain(s, lb3):
    """The drain is in each director's file."""
    lb3.take_out()
    load = Load(s)
    for d in s.running():
        d.reload(s.with_drain)
    lb3.boot(s.with_drain)
    await_all(s)
    return load.finish()


def plays(s):
    for d in s.directors:
        d.boot()
    await_all(s)
    losses = {}
    for name, event in rig.by_name(loses_its_servers, all_checks_fail, boots_with_a_typo, returns, joins_during_a_drain).items():
        losses[name] = event(s, s.directors[2])
        print(f"     {name}: {losses[name]}", flush=True)
    return losses


def sluice(s):
    for name, loss in plays(s).items():
        assert not loss.cut, f"{name}: {loss}"
        assert not loss.failed or name == "loses-its-servers", f"{name}: {loss}"  # until the checks notice


def keepalived(s):
    """The control: the site works without sluice, and the clients notice a cut."""
    losses = plays(s)
    assert not losses["returns"].cut and losses["boots-with-a-typo"].cut, losses


CASES = {"sluice": (Sluice, sluice), "keepalived": (Keepalived, keepalived),
         "keepalived-with-last-resort": (KeepalivedWithLastResort, keepalived)}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, *CASES[name])))
