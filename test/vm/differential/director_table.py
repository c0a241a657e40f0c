"""Set-ups of a director, the conversations that keepalived.py has in each, and the exceptions of docs/keepalived.md.

A new set-up is a function that changes the director before keepalived starts, below a line that lists its conversations.
Each sysctl and rule that sluice has, and keepalived has not, needs a set-up in which it could matter:

    vs/conntrack                      the firewalls, and the set-ups with nat rules, zones or no tracking
    vs/expire_quiescent_template      maintenance, in plain, and crash
    vs/expire_nodest_conn             the same, and ftp
    vs/conn_reuse_mode                same_port_again
    ip_forward                        no-forwarding
    conntrack's timeouts, early demux settings, in plain
    the guard                         own_port and ping
    the kept destination              redirect
    the kept source of replies        own_datagram, own-snat, and ftp-with-persistence
    the mark, masquerading            mark, and the director as a client
    the second try                    crash
    the rules for direct routing      the firewalls, no-pickup, and standby-as-a-router"""
import collections
import itertools

import director_talks as talks
from director_network import (DATA_PORT, FTP_PORT, INSIDE, LAN, METHODS, OWN_PORT, SERVERS, Virtual, address, addresses,
                              virtual_servers)
from director_talks import Case
from firewalld import Firewalld
from rig import FAMILIES, run, sysctl
from ufw import Ufw

DIRECT = ("DR", "TUN")

# Rows under "What changes". says: a text that `sluice doctor` prints before the move. by_export: the export does too, and fails.
# is_general: it applies to most directors, although only one set-up shows it.
Change = collections.namedtuple("Change", "excuses says by_export is_general", defaults=[False, False])
CHANGES = {
    "Masquerade rule": Change(lambda case, lost: case.method == "NAT" and all("sees" in fact for fact in lost),
                              "servers will no longer see", by_export=True),
    "Redirect": Change(lambda case, lost: case.talk is talks.answerer, "this nat rule has no effect"),
    "Packet mark": Change(lambda case, lost: case.method == "NAT" and all("sees" in fact for fact in lost), "0x4000"),
    "Rule for untracked packets": Change(lambda case, lost: True, "those that IPVS sends are tracked"),
    "Connection limit": Change(lambda case, lost: case.talk is talks.many_at_once, "counts connections"),
    "Reload of the firewall": Change(lambda case, lost: case.talk is talks.reload_while_stopped, "are flushed", is_general=True),
    "Limit on new packets": Change(lambda case, lost: case.talk is talks.same_port_again and "works" not in lost,
                                   "reuses its port"),
    "Other sysctls": Change(lambda case, lost: case.talk is talks.settings, "early demux", is_general=True),
    "The director as a client": Change(lambda case, lost: case.client == "director" and "works" not in lost,
                                       "own connections", is_general=True),
    "FTP": Change(lambda case, lost: case.talk is talks.ftp_in_maintenance, "data connections"),
}
ALSO_UNTRACKED = {"FTP"}
# These rows have unit tests instead: the first needs over 100,000 connections, and the second a move that the export refuses.
UNTRIED = {"Many connections", "Firewall marks and port 0"}

# methods: those of its virtual servers. changes: the rows that it must show. tracking: None for the export's choice.
SetUp = collections.namedtuple("SetUp", "prepare cases methods changes tracking")
SETUPS = {}


def setup(*cases, methods=METHODS, changes=()):
    def is_served(case):
        return case.method in methods or case.talk is talks.past_the_director

    def enter(prepare):
        name = prepare.__name__.replace("_", "-")
        row = SetUp(prepare, [case for case in cases if is_served(case)], methods, changes, None)
        if "NAT" not in methods:  # the export turns tracking off, but the daemon's default has to work too
            SETUPS[name + "-tracked"] = row._replace(tracking="on")
            row = row._replace(changes=[title for title in changes if title in ALSO_UNTRACKED])
        SETUPS[name] = row

    return enter


def each(talk, methods=METHODS, protocols=("tcp",), families=FAMILIES, clients=("outside",)):
    return [Case(talk, *rest) for rest in itertools.product(methods, protocols, families, clients)]


def calls(**where):
    return each(talks.source, protocols=("tcp", "udp"), **where)


def nft(rules):
    run("nft -f -", "table inet operator {\n%s\n}" % rules)


def iptables(*lines, tools=("iptables-nft", "ip6tables-nft")):
    for tool, line in itertools.product(tools, lines):
        run(f"{tool} {line}")


def stateful_firewall(ports="ct state new", first=""):
    nft(f"""chain input {{
        type filter hook input priority 0; policy drop
        {first}
        ct state established,related accept
        ct state invalid drop
        iif lo accept
        meta l4proto {{ icmp, icmpv6, vrrp }} accept
        tcp dport {{ 22, 80, 443 }} {ports} accept
        udp dport 80 {ports} accept
    }}""")


def masquerade(conditions):
    nft(f"chain out {{ type nat hook postrouting priority srcnat; {conditions} masquerade; }}")


BASICS = [*calls(), *each(talks.affinity), *each(talks.own_port, families=[4])]
LARGE = each(talks.large, protocols=("tcp", "udp"))
ROUTED = each(talks.past_the_director, ["NAT"], clients=["inside"])


@setup(*BASICS, *LARGE, *ROUTED, *each(talks.half_close), *each(talks.same_port_again), *each(talks.ping),
       *each(talks.maintenance, protocols=("tcp", "udp")), Case(talks.settings, "NAT"),
       *calls(methods=["NAT"], clients=["inside"]),
       *each(talks.source, ["NAT"], clients=["director"]), changes=("Other sysctls", "The director as a client"))
def plain(net):
    pass


@setup(*each(talks.crash))
def crash(net):
    """Apart from plain, because clients with affinity change their server."""


# ---- firewalls ----

@setup(*BASICS, *ROUTED, *each(talks.maintenance, ["DR"], ("tcp", "udp"), [4]), methods=DIRECT)
def firewall_and_vpn(net):
    """The one that `make test` runs."""
    stateful_firewall()
    masquerade("oifname eth0")


@setup(*BASICS, *LARGE, *each(talks.long_pause))
def nftables(net):
    stateful_firewall()


@setup(Case(talks.reload_while_stopped, "DR"), methods=["DR"], changes=["Reload of the firewall"])
def reload(net):
    stateful_firewall()


GENEROUS_LIMIT = "tcp dport 80 ct state new limit rate over 10000/second burst 1000 packets drop"


@setup(*calls(), *each(talks.same_port_again), methods=["DR"], changes=["Limit on new packets"])
def limit_on_new(net):
    nft("chain input { type filter hook input priority 0; %s; }" % GENEROUS_LIMIT)


@setup(*calls(), methods=["DR"])
def limit_on_new_and_a_closed_device(net):
    nft(f"""chain input {{
        type filter hook input priority 0
        {GENEROUS_LIMIT}
        tcp dport {{ 80, 443 }} ct state new accept
        ct state established accept
        iifname eth0 meta l4proto tcp drop
    }}""")


def classic_firewall(tools):
    iptables("-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT", "-A INPUT -i lo -j ACCEPT", "-A INPUT -p 112 -j ACCEPT",
             "-A INPUT -p icmp -j ACCEPT", "-A INPUT -p ipv6-icmp -j ACCEPT",
             "-A INPUT -p tcp -m state --state NEW -m multiport --dports 22,80,443 -j ACCEPT",
             "-A INPUT -p udp -m state --state NEW --dport 80 -j ACCEPT", "-A INPUT -j REJECT", tools=tools)


@setup(*BASICS)
def iptables_nft(net):
    classic_firewall(("iptables-nft", "ip6tables-nft"))


@setup(*BASICS, changes=["Masquerade rule"])
def iptables_legacy(net):
    classic_firewall(("iptables-legacy", "ip6tables-legacy"))
    iptables("-t nat -A POSTROUTING -o eth+ -j MASQUERADE", tools=("iptables-legacy", "ip6tables-legacy"))


@setup(*BASICS)
def ufw(net):
    firewall = Ufw(net.folder)
    for line in "default allow routed", "allow 80", "allow 22,443/tcp":
        firewall.say(line)


@setup(*BASICS, *ROUTED[:1], methods=DIRECT)
def firewalld(net):
    """It drops the replies of NAT under keepalived, as invalid."""
    net.others.append(Firewalld(net.folder, '<service name="http"/><service name="https"/><port protocol="udp" port="80"/>'
                                            '<protocol value="vrrp"/><masquerade/><forward/>'))


@setup(*calls(families=[4]), methods=DIRECT)
def syns_only_for_ipv6(net):
    """That rule would make sluice show conntrack the true flags, but only those of its family."""
    stateful_firewall()
    iptables("-A INPUT -p tcp ! --syn -m state --state NEW -j DROP", tools=["ip6tables-nft"])
    net.table = [vs for vs in net.table if vs.family == 4]


@setup(*BASICS)
def no_pickup(net):
    """conntrack calls all packets but a SYN invalid, as guides against floods advise."""
    stateful_firewall(first="th dport { 80, 443 } accept")
    sysctl("netfilter/nf_conntrack_tcp_loose", 0)


@setup(*calls(), methods=["DR"])
def no_pickup_and_only_valid_syns(net):
    stateful_firewall(first="tcp dport 80 tcp flags & syn == 0 accept")
    sysctl("netfilter/nf_conntrack_tcp_loose", 0)


@setup(*calls(families=[4]), methods=["NAT"])
def synproxy(net):
    service = f"-i eth0 -d {address('NAT', 4)} -p tcp --dport 80"
    iptables(f"-t raw -A PREROUTING {service} --syn -j CT --notrack",
             f"-A INPUT {service} -m conntrack --ctstate INVALID,UNTRACKED -j SYNPROXY --sack-perm --wscale 7 --mss 1460",
             "-A INPUT -m conntrack --ctstate INVALID -j DROP", tools=["iptables-nft"])
    run("modprobe ip_vs")
    sysctl("ipv4/vs/conntrack", 1)
    sysctl("netfilter/nf_conntrack_tcp_loose", 0)


@setup(*BASICS)
def no_tracking(net):
    stateful_firewall(ports="")
    nft("chain raw { type filter hook prerouting priority raw; th dport { 80, 443 } notrack; th sport { 80, 443 } "
        "fib daddr type != local notrack; }")


@setup(*BASICS, methods=DIRECT)
def own_zone(net):
    stateful_firewall()
    nft("chain raw { type filter hook prerouting priority raw; th dport { 80, 443 } ct zone set 7; }")


@setup(*BASICS)
def tracking_off(net):
    stateful_firewall()
    masquerade("oifname eth0")
    net.tracking = "off"


@setup(*each(talks.source, ["NAT", "DR"]), methods=["NAT", "DR"], changes=["Rule for untracked packets"])
def output_firewall(net):
    nft("""chain output {
        type filter hook output priority 0; policy drop
        ct state established,related,untracked accept
        meta l4proto { icmp, icmpv6, vrrp } accept
        meta skuid root accept
    }""")


@setup(*each(talks.source, families=[4]), methods=["NAT"], changes=["Rule for untracked packets"])
def output_rejects_new(net):
    iptables("-A OUTPUT -m owner --uid-owner 0 -j ACCEPT", "-A OUTPUT -p tcp -m conntrack --ctstate NEW -j REJECT",
             tools=["iptables-nft"])


@setup(*each(talks.many_at_once, ["NAT", "DR"], families=[4]), methods=["NAT", "DR"], changes=["Connection limit"])
def connection_limit(net):
    iptables("-A INPUT -p tcp --syn --dport 80 -m connlimit --connlimit-above 4 -j REJECT", tools=["iptables-nft"])


# ---- nat rules ----

@setup(*BASICS, *ROUTED, *each(talks.long_pause, DIRECT), changes=["Masquerade rule"])
def masquerade_uplink(net):
    masquerade("oifname eth0")


@setup(*calls(), *ROUTED, *each(talks.own_datagram, ["NAT"], ["udp"]))
def masquerade_with_exception(net):
    """As the doctor advises. The chain comes before sluice's own."""
    nft("chain out { type nat hook postrouting priority 0; oif eth0 masquerade; }")
    for server in addresses(*SERVERS["NAT"]):
        run(f"nft insert rule inet operator out {'ip6' if ':' in server else 'ip'} daddr {server} accept")


@setup(*calls(), *ROUTED)
def masquerade_elsewhere(net):
    """None of these rules can match."""
    iptables("-t nat -A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE", "-t nat -A POSTROUTING -o eth1 -j MASQUERADE",
             f"-t nat -A POSTROUTING ! -d {LAN[4]}0/24 -j MASQUERADE", "-t nat -A POSTROUTING -m mark --mark 8 -j MASQUERADE",
             f"-t nat -A POSTROUTING -s {LAN[4]}0/24 -o eth0 -j MASQUERADE",
             "-t nat -A POSTROUTING -m conntrack --ctstate DNAT -j MASQUERADE", tools=["iptables-nft"])
    masquerade('oifname { "eth1", "eth2" }')


@setup(*calls(), methods=["NAT"], changes=["Masquerade rule"])
def masquerade_by_sets(net):
    masquerade('oifname { "eth0", "eth1" }')


@setup(*calls(), methods=["NAT"])
def own_snat(net):
    """The servers' gateway is not the director, so NAT works only by the operator's rule."""
    for name in SERVERS["NAT"]:
        net.spaces[name].ip(f"route replace default via {gateway}" for gateway in addresses("router"))
    run("modprobe ip_vs")
    sysctl("ipv4/vs/conntrack", 1)
    masquerade("th dport { 80, 443 }")


@setup(*each(talks.answerer, ["NAT", "DR"], families=[4]), methods=["NAT", "DR"], changes=["Redirect"])
def redirect(net):
    """Some clients get a page of the director."""
    iptables(f"-t nat -A PREROUTING -s 198.51.100.2 -p tcp --dport 80 -j REDIRECT --to-ports {OWN_PORT}", tools=["iptables-nft"])


@setup(*calls(), changes=["Packet mark"])
def mark(net):
    iptables("-t mangle -A PREROUTING -p tcp --dport 80 -j MARK --set-mark 0x4001")


@setup(*calls(clients=["inside"], families=[4]), methods=["DR"])
def standby_as_a_router(net):
    """The address is at another machine, here at a server itself, and the director masquerades the clients of its VPN."""
    stateful_firewall()
    masquerade(f"ip saddr {INSIDE[4]}0/24")
    net.holds = ["NAT", "TUN"]
    run(f"ip route add {address('DR', 4)} via {address('d1', 4)}")


# ---- sysctls ----

@setup(*calls(), *ROUTED[:1], methods=DIRECT)
def no_forwarding(net):
    sysctl("ipv4/ip_forward", 0)


@setup(*BASICS, *each(talks.large, families=[4]))
def other_sysctls_of_ipvs(net):
    """None of them has its default. backup_only is in pair/uncommon.py, and nat_icmp_send fails keepalived's checks too."""
    for name in ("cache_bypass", "ignore_tunneled", "schedule_icmp", "sloppy_sctp", "sloppy_tcp",
                 "sync_persist_mode", "drop_entry", "drop_packet", "secure_tcp"):
        sysctl("ipv4/vs/" + name, 1)
    for name in "conn_reuse_mode", "pmtu_disc", "snat_reroute", "sync_version":
        sysctl("ipv4/vs/" + name, 0)
    sysctl("ipv4/vs/sync_ports", 2)


@setup(*calls(), methods=DIRECT)
def forward_drops(net):
    """As with ufw or Docker, and as the doctor advises. Replies do not pass the director."""
    iptables("-P FORWARD DROP")
    sysctl("ipv6/conf/all/forwarding", 0)


@setup(Case(talks.ftp_data, "DR"), Case(talks.source, "DR"), Case(talks.server_closes_first, "DR", client="inside"),
       methods=["DR"])
def ftp_with_persistence(net):
    """Connections from inside get the same address, so their replies come to its high ports too."""
    stateful_firewall(first=f"tcp dport {{ {FTP_PORT}, {DATA_PORT} }} ct state new accept")
    nft(f"chain own {{ type nat hook postrouting priority 50; ip saddr {INSIDE[4]}0/24 snat ip to {address('DR', 4)}; }}")
    masquerade("oifname eth0")
    net.table.append(Virtual("DR", 4, "tcp", FTP_PORT))


@setup(Case(talks.ftp_in_maintenance, "NAT"), methods=["NAT"], changes=["FTP"])
def ftp(net):
    run("modprobe ip_vs_ftp")
    net.table = [Virtual("NAT", 4, "tcp", FTP_PORT), *virtual_servers(["NAT"])[:1]]
