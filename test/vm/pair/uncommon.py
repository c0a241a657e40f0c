"""Cases of pair.py: less common directors, on which the move or the doctor's advice could do harm."""
import json
import os
import re

from directors import Pair
from guide import CONF
from machines import NAT, WEB, Held, Machine, Server, call, calls, load, until
from switch import BACK, DROP_IN, RELOAD, TAKE, Keepalived, virtual, vrrp

AS_SERVER = f"sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2; ip addr add {WEB}/32 dev lo"


def direct(address, servers, more=""):
    blocks = "".join(f"real_server {server} 80 {{;TCP_CHECK {{;}};}};" for server in servers)
    return f"virtual_server {address} 80 {{;delay_loop 2;lb_algo rr;lb_kind DR;protocol TCP;{more};{blocks}}};"


def findings(director, options=""):
    return json.loads(director.attempt("sluice doctor -o json " + options).stdout)["checks"]


def has_finding(director, name):
    return any(check.get("id") == name for check in findings(director))


def an_address_on_a_dummy():
    """As with BGP. The director has a sorry page."""
    p = Pair()
    d = p.d1
    for n in 1, 2:
        server = p.network.plug(Machine(f"r{n}"), "lan", 20 + n)
        server.sh(AS_SERVER)
        Server(server)
    Server(d)
    d.sh("ip link add vip up type dummy")
    p.client.sh(f"ip route add {WEB} via 203.0.113.101")
    site = direct(WEB, ["203.0.113.21", "203.0.113.22"], "sorry_server 127.0.0.1 80")

    def start(conf):
        d.write(CONF, conf.replace(";", "\n"))
        d.sh("systemctl restart keepalived")
        until(lambda: calls(p.client, WEB, 4) == {"r1": 2, "r2": 2}, "keepalived does not balance")

    start(vrrp(WEB + " dev vip") + site)
    refused = d.attempt(TAKE + " --dry-run")
    assert refused.returncode == 1 and "let VRRP put it on a network card" in " ".join(refused.stdout.split()), refused.stdout
    d.sh(f"systemctl stop keepalived; ip addr add {WEB}/32 dev vip")
    start(site.replace("sorry_server 127.0.0.1 80", ""))
    assert "--bind-mode=vrrp" in d.sh("sluice export --options"), "a script could no longer withdraw the address"
    start(site)
    assert "takes it for static" in " ".join(d.sh(TAKE).split())
    assert (got := calls(p.client, WEB, 4)) == {"r1": 2, "r2": 2}, got
    assert d.states() == {"serving"} and not has_finding(d, "CountsAsStandby")
    d.sh("sed -i 's|--manifests|--bind-mode=vrrp &|' /etc/default/sluice; systemctl restart sluice; sluice doctor")
    until(lambda: calls(p.client, WEB, 4) == {"d1": 4}, "the doctor's note is out of date")
    assert has_finding(d, "CountsAsStandby"), findings(d)


def backup_only_moves_and_returns():
    """Both directors are servers. The address moves during the trial, so the sync daemons return in other roles."""
    p = Pair()
    for director in p.both:
        director.sh(AS_SERVER + "; modprobe ip_vs; sysctl -w net.ipv4.vs.backup_only=1")
        Server(director)
    conf = ("global_defs {;lvs_sync_daemon eth1 inst lb;};" + vrrp(WEB, "priority 150") +
            direct(WEB, ["203.0.113.101", "203.0.113.102"]))
    p.start_keepalived(conf.replace(";", "\n"), WEB)

    def await_balance(when):
        until(lambda: calls(p.client, WEB, 8) == {"d1": 4, "d2": 4}, "clients are not balanced " + when)

    await_balance("by keepalived")
    advice, = (check["advice"] for check in findings(p.d2, "--bind-mode=vrrp") if "backup_only" in check["subject"])
    assert "sysctl -w" not in advice, advice
    held = Held(p.client, [WEB] * 4)
    for director in reversed(p.both):
        director.sh(TAKE)
        await_balance("after the move of " + director.name)
        held.use("after the move of " + director.name)
    until(lambda: held.use("before a fail-over") or p.d2.knows(held.conns), "d2 does not learn the connections")
    p.d1.sh("sed -i 's/priority 150/priority 50/' " + CONF + "; " + RELOAD)
    p.await_roles(p.d2, p.d1)
    for director in p.both:
        with load(p.client, [WEB], held, "the hand-back of " + director.name):
            director.sh(BACK)
        assert director.sh("sysctl -n net.ipv4.vs.backup_only").strip() == "1"
        await_balance("after the hand-back of " + director.name)
    until(lambda: "backup sync daemon" in p.d1.sh("ipvsadm -L --daemon"), "the standby receives nothing")


def backup_only_needs_a_choice():
    """Both directors are servers, and another program than keepalived moves the address."""
    p = Pair()
    for director in p.both:
        director.sh(AS_SERVER + "; modprobe ip_vs; sysctl -w net.ipv4.vs.backup_only=1")
        Server(director)
        director.write(CONF, direct(WEB, ["203.0.113.101", "203.0.113.102"]).replace(";", "\n"))
        director.sh("systemctl start keepalived")
    p.d1.sh(f"ip addr add {WEB}/32 dev eth0")
    until(lambda: len(p.d2.table()) == 3, "keepalived adds no servers")
    for director, daemon in zip(p.both, ("master", "backup")):
        director.sh(f"ipvsadm --start-daemon {daemon} --mcast-interface eth1")
    refused = p.d2.attempt(TAKE)
    assert refused.returncode == 1 and "backup_only" in refused.stdout, refused.stdout
    p.d2.write("/etc/default/sluice", re.search("SLUICE_OPTIONS=.*vrrp.*", refused.stdout)[0])
    for director in reversed(p.both):
        director.sh(TAKE)
        assert (got := calls(p.client, WEB, 8)) == {"d1": 4, "d2": 4}, got
    p.await_roles(p.d1, p.d2)
    p.d2.sh("systemctl stop sluice; sysctl -w net.ipv4.vs.backup_only=1; sed -i s/--bind-mode=vrrp// /etc/default/sluice")
    p.d2.sh("systemctl start sluice")  # without that mode, it leaves the sysctl alone
    assert (got := calls(p.client, WEB, 8)) == {"d1": 4, "d2": 4}, got


def backup_only_without_sync_returns():
    """It had no effect, because keepalived ran no sync daemon."""
    s = Keepalived(prepare=lambda site: site.sh("modprobe ip_vs; sysctl -w net.ipv4.vs.backup_only=1"))
    s.harmless(TAKE + " --connection-sync eth1")
    s.sh(f"ip addr del {NAT}/32 dev eth0; {BACK}; systemctl restart keepalived")
    s.await_serving("n1", "n2")


def a_standby_receives_again_after_backup_only_returns():
    s = Keepalived("global_defs {;lvs_sync_daemon eth1 inst lb;};" + vrrp() + virtual(),
                   lambda site: site.sh("modprobe ip_vs; sysctl -w net.ipv4.vs.backup_only=1"))
    s.harmless(TAKE)
    s.sh(f"ip link set eth0 down; {BACK}; ip link set eth0 up")
    until(lambda: "backup sync daemon" in s.sh("ipvsadm -L --daemon"), "keepalived starts no receiver")
    s.await_serving("n1", "n2")


def vrrp_strict_is_named():
    s = Keepalived()
    d = s.director
    s.harmless(TAKE)
    s.write("global_defs {;vrrp_strict;};" + vrrp() + virtual())
    s.sh("systemctl restart keepalived")
    until(lambda: d.has(NAT) and NAT in s.sh("nft list ruleset | sed -n '/^table ip keepalived/,/^}/p'"), "no rule drops")
    assert call(s.client, NAT) not in ("n1", "n2")
    for command in "doctor", f"why {NAT}:80", f"why {NAT}:80 --from 203.0.113.2":
        done = d.attempt("sluice " + command)
        assert done.returncode == 1 and "vrrp_strict" in done.stdout, done.stdout
    s.sh(f"sed -i /vrrp_strict/d {CONF}; systemctl restart keepalived")
    s.await_serving("n1", "n2")
    s.sh(f"sluice doctor; sluice why {NAT}:80")
    s.sh(f"""nft 'table inet own {{ set vips {{ type ipv4_addr; elements = {{ {NAT} }}; }}
        chain in {{ type filter hook input priority 0; ip daddr @vips tcp dport {{ 22, 3306 }} drop; }}; }}'
        sluice why {NAT}:80""")  # an operator's set of the same name


def the_configuration_is_tested_with_the_variables_of_the_unit():
    """keepalived 2.4 can use them in its file. Debian's is older, so the dynamic linker shows that they arrive."""
    def prepare(site):
        own = os.path.dirname(DROP_IN) + "/variable.conf"
        site.sh(f"mkdir -p {os.path.dirname(own)}")
        site.director.write(own, '[Service]\nEnvironment=LD_PRELOAD=/of-the-unit.so "WORDS=a b=c"\n')
        site.sh("systemctl daemon-reload")

    s = Keepalived("global_defs {;reload_check_config /run/check.log;};" + vrrp() + virtual(), prepare)
    assert "/of-the-unit.so" in s.director.attempt(TAKE + " --dry-run").stdout
    s.harmless(TAKE)
    s.harmless(BACK)


CASES = (an_address_on_a_dummy, backup_only_moves_and_returns, backup_only_without_sync_returns, vrrp_strict_is_named,
         backup_only_needs_a_choice, a_standby_receives_again_after_backup_only_returns,
         the_configuration_is_tested_with_the_variables_of_the_unit)
