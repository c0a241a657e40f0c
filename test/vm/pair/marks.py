"""Cases of pair.py: virtual servers with a firewall mark, or for all ports."""
import os
import re
import socket
import time

import scripts
from directors import Pair
from guide import block, patched
from machines import ANSWER_S, HERE, NAT, WEB, WEB6, Director, Held, Server, ask, calls, load, reset, thread, until
from single import Site
from switch import BACK, EXPORT, TAKE, Keepalived, vrrp
from uncommon import AS_SERVER, findings

REFERENCE = os.path.join(HERE, "../../../docs/reference/marks.md")
PAGE = os.path.join(HERE, "../../../docs/several-ports.md")
ALL, CLIENTS = "203.0.113.12", [f"203.0.113.{n}" for n in range(200, 206)]
BEHIND = ["192.0.2.11", "192.0.2.12"]
SYNC_S = 4  # the sender holds its messages back for up to 3 s
UNIT = "/etc/systemd/system/marks.service"


def virtual(key, servers=BEHIND, more="lb_kind NAT", check="TCP_CHECK {;connect_port 80;}"):
    blocks = "".join(f"real_server {server} 0 {{;{check.replace('ADDRESS', server)};}};" for server in servers)
    return f"virtual_server {key} {{;delay_loop 2;lb_algo rr;protocol TCP;{more};{blocks}}};"


def add_rule(director, rule):
    """With the unit of the reference."""
    director.sh("mkdir -p /etc/marks")
    director.write("/etc/marks/site.nft", "table inet site { chain marking { type filter hook prerouting priority mangle\n"
                   + rule + "\n}; }")
    director.write(UNIT, block("Load the rule at each boot", "ini", REFERENCE))
    director.sh("systemctl daemon-reload; systemctl enable marks; systemctl restart marks")


def serve_more(server, udp_ports):
    listener = server.machine.socket()
    listener.bind(("", 443))
    listener.listen(100)
    thread(server.accept, listener)
    for port in udp_ports:
        s = server.machine.socket(kind=socket.SOCK_DGRAM)
        s.bind(("", port))
        thread(server.resolve, s)


def answer(machine, source, address, port):
    """Ports above 443 are UDP's. A reset lets IPVS forget the connection soon."""
    with machine.socket(kind=socket.SOCK_DGRAM if port > 443 else socket.SOCK_STREAM) as s:
        s.settimeout(ANSWER_S)
        s.bind((source, 0))
        s.connect((address, port))
        if port > 443:
            s.send(b"ping")
            return s.recv(99).split()[-1].decode()
        name = ask(s)
        reset(s)
        return name


def assert_one_server_each(machine, address, ports):
    """Round robin would give a client's ports different servers."""
    homes = [{answer(machine, source, address, port) for port in ports} for source in CLIENTS]
    assert all(len(home) == 1 for home in homes) and set.union(*homes) == {"n1", "n2"}, (address, homes)


def boot_again(network, director):
    """A new machine with the old one's files."""
    files = director.sh(f"tar -Pcz --ignore-failed-read /etc/keepalived /etc/sluice* /etc/default /etc/systemd/system /etc/marks "
                        f"{scripts.PROGRAM} 2>/dev/null | base64")
    network.sh(f"ip link del {director.name}lan; ip link del {director.name}back")
    director.end()
    booted = Director(network, int(director.name[1:]))
    booted.write("/run/files", files)
    booted.sh("base64 -d /run/files | tar -Pxz; systemctl daemon-reload")
    return booted


def site_with_clients():
    s = Site()
    for machine in s.machines:
        serve_more(Server(machine), (5060, 10000, 20000))
    s.client.sh("; ".join(f"ip addr add {address} dev eth0" for address in CLIENTS))
    s.director.write("/etc/default/sluice", 'SLUICE_OPTIONS="--manifests /etc/sluice"')
    s.director.sh("systemctl enable --now sluice")
    return s


def boot_site_again(s):
    s.director = boot_again(s.network, s.director)
    s.director.sh("systemctl start multi-user.target")
    for machine in s.client, *s.machines:
        machine.sh("ip neigh flush all")


def the_guide_to_several_ports():
    s, first = site_with_clients(), "Sticky sessions for ports 80 and 443"
    d = s.director
    for name, heading in ("media", "A range of UDP ports"), ("vpn", "All ports"), ("shop", first):
        d.write(f"/etc/sluice/{name}.yaml", block(heading, "yaml", PAGE))
    said = " ".join(d.sh(block(first, "sh", PAGE)).split())
    assert "default/shop" in said and "sees no rule" not in said, said
    for address, ports in (WEB, (80, 443)), (NAT, (5060, 10000, 20000)), (ALL, (80, 443)), (ALL, (10000, 20000)):
        assert_one_server_each(s.client, address, ports)
    d.sh(f"sluice check; sluice why {ALL}:22; sluice status --brief; sluice doctor")

    d.write("/etc/sluice/vpn.yaml", patched(block("All ports", "yaml", PAGE), block("One server for TCP and UDP", "diff", PAGE)))
    d.sh("sluice reload")
    assert_one_server_each(s.client, ALL, (80, 10000, 443, 20000))
    boot_site_again(s)
    for address, ports in (WEB, (80, 443)), (NAT, (10000, 20000)), (ALL, (80, 10000, 443, 20000)):
        assert_one_server_each(s.client, address, ports)


def the_reference_on_your_own_rule():
    s = site_with_clients()
    d = s.director
    d.sh("mkdir -p /etc/marks")
    d.write("/etc/marks/shop.nft", block("Your own rule", "nft", REFERENCE))
    d.write("/etc/sluice/shop.yaml", block("Your own rule", "yaml", REFERENCE))
    assert "sees no rule" in " ".join(d.sh("sluice check; sluice reload; sluice why shop").split())
    d.write(UNIT, block("Load the rule at each boot", "ini", REFERENCE))
    assert "sees no rule" not in " ".join(d.sh(block("Load the rule at each boot", "sh", REFERENCE)).split())
    assert_one_server_each(s.client, WEB, (80, 443))
    assert "sluice why default/shop" in d.attempt(f"sluice why {WEB}:80").stdout
    d.sh("sluice status --brief; sluice doctor")
    boot_site_again(s)
    assert_one_server_each(s.client, WEB, (80, 443))


def a_pair_sets_its_mark():
    """The guide's file, with VRRP and sync: a roll, a fail-over, and a wait for the other director's connections.
    Its client never pauses, so sessions have to move."""
    p = Pair()
    p.nat_servers()
    for server in p.servers:
        serve_more(server, ())
    p.client.sh("; ".join(f"ip addr add {address} dev eth0" for address in CLIENTS))
    p.start("--bind-mode=vrrp --connection-sync=eth1 --drain-sessions=move",
            block("Sticky sessions for ports 80 and 443", "yaml", PAGE), WEB, "192.0.2.254/24 dev eth1")
    assert_one_server_each(p.client, WEB, (80, 443))
    refused = p.d2.attempt("sluice roll shop --here --graceful -- true {}")
    assert refused.returncode == 1 and "standby" in refused.stdout, refused.stdout
    held = Held(p.client, [WEB] * 2)
    with load(p.client, [WEB], held, "the roll") as answers:
        p.d1.sh("sluice roll shop --here --graceful -- true {}")
    assert set(answers) == {"n1", "n2"}, answers

    homes = [answer(p.client, source, WEB, 80) for source in CLIENTS]
    until(lambda: held.use("before a fail-over") or p.d2.knows(held.conns), "d2 does not learn the connections")
    time.sleep(SYNC_S)
    p.d1.sh("systemctl stop keepalived")
    p.await_roles(p.d2, p.d1)
    held.use("after the fail-over")
    assert [answer(p.client, source, WEB, 443) for source in reversed(CLIENTS)] == homes[::-1]

    server = "192.0.2.1" + next(iter(held.conns.values()))[1]
    assert p.d2.attempt(f"sluice drain {server} --here --wait --timeout 5s").returncode == 3
    held.use("during a drain")
    for conn in held.conns:
        reset(conn)
    p.d2.sh(f"sluice wait drained {server} --here --timeout 200s")
    for director in p.both:
        director.sh("sluice status --brief")


def hand_back_needs_a_rule_for_the_mark():
    rule = f"ip daddr {NAT} tcp dport 80 meta mark set 7"
    s = Keepalived(vrrp() + virtual("fwmark 7"), lambda site: add_rule(site.director, rule))
    s.harmless(TAKE)
    s.harmless(f"sed -i 's/^\\( *\\)firewall-mark:.*/&\\n\\1ports: [80]/' {EXPORT}; sluice reload; nft delete table inet site")
    s.sh("sluice status --brief; " + TAKE)
    s.refuses(BACK, "only sluice sets", "mark 7 of default/mark-7", "reference/marks")
    s.harmless(f"systemctl restart marks; sed -i '/^ *ports:/d' {EXPORT}; sluice reload")
    s.sh(f"sed -i 's|^\\( *\\)firewall-mark:.*|&\\n\\1allow: 0.0.0.0/0|' {EXPORT}; sluice reload")
    s.refuses(BACK, "keepalived would admit all clients", "default/mark-7")
    s.sh(f"sed -i '/^ *allow:/d' {EXPORT}; sluice reload")
    s.harmless(BACK)
    assert "sluice" not in s.sh("nft list tables")


def all_ports_on_lo_move_without_vrrp():
    s = site_with_clients()
    d = s.director
    d.sh(f"""systemctl stop sluice; sluice cleanup; ip addr add {ALL}/32 dev lo; ipvsadm -A -t {ALL}:0 -s rr -p 60
        ipvsadm -a -t {ALL}:0 -r 192.0.2.11:0 -m; ipvsadm -a -t {ALL}:0 -r 192.0.2.12:0 -m""")
    held, options = Held(s.client, [ALL]), d.sh("sluice export --options --from /dev/null 2>/dev/null")
    assert "--bind-mode" not in options, options
    d.write("/etc/default/sluice", options)
    d.write(EXPORT, d.sh("sluice export --from /dev/null 2>/dev/null"))
    with load(s.client, [ALL], held, "the move"):
        d.sh("systemctl start sluice; sleep 2; sluice status --brief")
    assert_one_server_each(s.client, ALL, (80, 443))


def a_pair_with_a_mark():
    """The move, a roll, a fail-over, a boot and the way back. A script checks the servers."""
    p = Pair()
    p.nat_servers()
    for director in p.both:
        scripts.install(director, scripts.PROGRAM, scripts.FLAG)
        add_rule(director, f"ip daddr {NAT} tcp dport {{ 80, 443 }} meta mark set 7")
        director.sh("modprobe ip_vs; sysctl -w net.ipv4.ip_forward=1 net.ipv4.vs.expire_quiescent_template=1")
        director.sh("systemctl enable keepalived")
    conf = (vrrp(NAT + ";192.0.2.254/24 dev eth1", "priority 150;nopreempt") + "virtual_server_group web {;fwmark 7;};" +
            virtual("group web", more="lb_kind NAT;persistence_timeout 600", check=scripts.MISC))
    p.start_keepalived(conf.replace(";", "\n"), NAT)
    held, table = Held(p.client, [NAT] * 2), p.d1.table()
    with load(p.client, [NAT], held, "the move"):
        for director in reversed(p.both):
            director.sh(block("3. Take over", "sh"))
    p.await_roles(p.d1, p.d2)
    assert p.d1.table() == p.d2.table() == table, p.d1.table()

    for command, verb in (("roll mark-7 --here --graceful -- true {}", "is"),
                          ("drain 192.0.2.11 --here --wait --timeout 60s", "may be"),
                          ("wait drained 192.0.2.11 --here", "may be")):
        refused = p.d2.attempt("sluice " + command)
        assert refused.returncode == 1 and verb + " the standby" in " ".join(refused.stdout.split()), refused.stdout
    assert "may be stopped as far" not in p.d2.sh("sluice drains 192.0.2.11; sluice undrain 192.0.2.11; sluice why mark-7")
    with load(p.client, [NAT], held, "the roll") as answers:
        p.d1.sh("sluice roll mark-7 --here --graceful -- true {}")
    assert set(answers) == {"n1", "n2"}, answers

    until(lambda: held.use("before a fail-over") or p.d2.knows(held.conns), "d2 does not learn the connections")
    p.d1.sh("systemctl stop keepalived")
    held.use("during the fail-over")
    with load(p.client, [NAT], held, "the boot"):
        booted = boot_again(p.network, p.d1)
        booted.sh("systemctl start multi-user.target")
        p.await_roles(p.d2, booted)
        until(lambda: booted.table() == table, lambda: str(booted.table()))
    with load(p.client, [NAT], held, "the way back"):
        for director in booted, p.d2:
            director.sh(BACK)
    assert p.d2.table() == table


def a_mark_drains_by_the_counters():
    """With IPv6, weights, a backup and maintenance."""
    s = Site()
    d, servers = s.director, [Server(machine) for machine in s.machines]
    Server(d)
    add_rule(d, f"ip6 daddr {WEB6} tcp dport 80 meta mark set 0x10")
    d.sh(f"ip addr add {WEB6}/128 dev eth0 nodad")

    def file(address=f'address: "{WEB6}", ', maintenance=""):
        return (f'apiVersion: sluice/v1\nservers: {{n1: "2001:db8:1::11", n2: "2001:db8:1::12"}}\nmaintenance: [{maintenance}]\n'
                f'services:\n  web: {{firewall-mark: 0x10, {address}servers: [n1=3, n2, "2001:db8:1::1=backup"], '
                'health-check: "http://:80/", health-check-interval: 1s}')

    d.start_sluice("--bind-mode=vrrp", file(address=""))
    until(lambda: calls(s.client, WEB6, 8) == {"n1": 6, "n2": 2}, s.problems)
    assert "without an `address`" in " ".join(d.sh("sluice status --brief; sluice status").split())
    refused = d.attempt("sluice roll web --here -- true {}")
    assert refused.returncode == 1 and "give that Service an `address`" in " ".join(refused.stdout.split()), refused.stdout
    held = Held(s.client, [WEB6] * 4)
    d.write("/etc/sluice/all.yaml", file(maintenance="n1"))
    assert d.attempt("sluice reload; sluice wait drained n1 --here --timeout 5s").returncode == 3
    held.use("during a drain")
    assert (got := calls(s.client, WEB6, 2)) == {"n2": 2}, got
    assert "FWM:16/ipv6" in d.sh("sluice drains") and "ANY FWM:16/ipv6" in " ".join(d.sh("sluice status web").split())
    for conn in held.conns:
        conn.close()
    assert "only the kernel's counters" in " ".join(d.sh("sluice wait drained n1 --here").split())
    servers[1].well = False
    until(lambda: calls(s.client, WEB6, 2) == {"d1": 2}, "the backup does not serve")
    d.sh("systemctl stop sluice; sluice cleanup")
    assert not d.table()


def marks_that_would_work_worse_are_refused():
    s = Keepalived(vrrp() + virtual("fwmark 16391"), lambda site: add_rule(site.director, f"ip daddr {NAT} meta mark set 0x4007"))
    d = s.director
    s.refuses(TAKE + " --dry-run", "--iptables-masquerade-bit")
    d.attempt(TAKE)
    s.sh("mv /etc/sluice/lvs.new /etc/sluice/lvs.yaml")
    s.refuses(TAKE, "the files have warnings")
    assert "0x4000" in d.attempt("sluice check").stdout
    d.write("/etc/default/sluice", 'SLUICE_OPTIONS="--manifests /etc/sluice --bind-mode=vrrp --iptables-masquerade-bit=20"')
    s.harmless(TAKE)
    s.sh("sed -i s/=20/=14/ /etc/default/sluice; systemctl restart sluice")
    assert any("0x4000" in check["found"] and check["level"] == "problem" for check in findings(d))


def direct_routing_by_a_mark_behind_a_firewall():
    """Both directors are servers. NAT for another address makes the export choose connection tracking."""
    p = Pair()
    p.nat_servers()
    for director, other in zip(p.both, reversed(p.both)):
        Server(director)
        mac = other.sh("ip -br link show eth0").split()[2]
        add_rule(director, f"ether saddr != {mac} ip daddr {WEB} meta mark set 8")
        director.sh(AS_SERVER + "; sysctl -w net.ipv4.ip_forward=1; nft 'table ip wall { chain in { "
                    "type filter hook input priority 0; tcp dport 22 ct state invalid drop; }; }'")
    conf = (vrrp(f"{WEB};{NAT};192.0.2.254/24 dev eth1", "priority 150") +
            virtual(NAT + " 0", more="lb_kind NAT;persistence_timeout 9") +
            virtual("fwmark 8", ["203.0.113.101", "203.0.113.102"], "lb_kind DR"))
    p.start_keepalived(conf.replace(";", "\n"), WEB)
    until(lambda: calls(p.client, WEB, 4) == {"d1": 2, "d2": 2}, "keepalived does not balance")
    held, table = Held(p.client, [WEB, WEB, NAT]), p.d1.table()
    for director in reversed(p.both):
        refused = director.attempt(TAKE)
        assert refused.returncode == 1 and "--connection-tracking=off" in refused.stdout, refused.stdout
        director.write("/etc/default/sluice", 'SLUICE_OPTIONS="--manifests /etc/sluice --bind-mode=vrrp --drain-sessions=keep '
                       '--connection-tracking=off"')
        director.attempt(TAKE)
        with load(p.client, [WEB, NAT], held, "the move of " + director.name):
            director.sh(f"mv /etc/sluice/lvs.new /etc/sluice/lvs.yaml; {TAKE}; sluice status --brief")
        assert director.table() == table
    p.await_roles(p.d1, p.d2)
    assert (got := calls(p.client, WEB, 4)) == {"d1": 2, "d2": 2}, got
    p.d1.sh("sed -i s/=off/=on/ /etc/default/sluice; systemctl restart sluice")
    assert any(check.get("id") == "VirtualServerLeftOut" for check in findings(p.d1))


def tunnel_source(s, wanted):
    """A nat rule gives the director's VXLAN the wanted source. Returns what the other end sees."""
    with s.client.socket(kind=socket.SOCK_DGRAM) as end:
        end.bind(("", 4789))
        end.settimeout(ANSWER_S)
        s.client.sh(f"ip addr add {CLIENTS[0]} dev eth0")
        s.director.sh(f"""nft insert rule ip out out udp dport 4789 snat to {wanted}
            ip link add tunnel up type vxlan id 1 remote {CLIENTS[0]} dstport 4789; ip addr add 198.51.100.1/24 dev tunnel""")
        with s.director.socket(kind=socket.SOCK_DGRAM) as inner:
            inner.sendto(b"ping", ("198.51.100.2", 9))
        return end.recvfrom(999)[1][0]


def assert_late_datagram_arrives(s, address):
    """The client's socket takes only what comes from the VIP."""
    with s.machines[0].socket(kind=socket.SOCK_DGRAM) as server, s.client.socket(kind=socket.SOCK_DGRAM) as client:
        server.bind(("", 5060))
        for end in server, client:
            end.settimeout(ANSWER_S)
        client.connect((address, 5060))
        client.send(b"hello")
        source = server.recvfrom(9)[1]
        s.director.sh("conntrack -F")
        server.sendto(b"news", source)
        assert client.recv(9) == b"news"
        server.sendto(b"its own", (source[0], 5061))
        assert "dst=203.0.113.101 sport=5061" in s.director.sh("conntrack -L"), "the server's own flow is not masqueraded"


def a_masquerade_rule_leaves_the_replies_of_a_mark():
    """Conntrack has lost the connections, as after a failover, and the server speaks first. The sorry page is at the VIP."""
    s = Site()
    d = s.director
    listener = s.machines[0].socket()
    listener.bind(("", 80))
    listener.listen(9)
    add_rule(d, f"ip daddr {NAT} meta mark set 7")
    d.sh(f"""ip addr add {NAT} dev eth0; ip addr add {WEB} dev eth0
        nft 'table ip out {{ chain out {{ type nat hook postrouting priority 100; oifname eth0 masquerade; }}; }}'""")
    plain = f"apiVersion: sluice/v1\nservices:\n  web: {{address: {WEB}, ports: [80], servers: [192.0.2.11]}}\n"
    d.start_sluice("--bind-mode=vrrp", plain)
    assert "wide-servers" not in d.sh("nft list table inet sluice")
    d.write("/etc/sluice/all.yaml", plain + f"  shop: {{firewall-mark: 7, address: {NAT}, servers: [192.0.2.11, {NAT}=backup]}}")
    d.sh("sluice reload; sleep 1; nft list table inet sluice | sed 's/inet sluice/inet copy/' | nft -c -f /dev/stdin")
    for machine, address in (s.client, NAT), (s.client, WEB), (d, WEB):
        with machine.socket() as client:
            client.settimeout(ANSWER_S)
            client.connect((address, 80))
            server, (source, _) = listener.accept()
            assert source != WEB, "the director's own connection is not masqueraded"
            if machine is s.client:
                d.sh("conntrack -F")
            server.send(b"news")
            assert client.recv(9) == b"news"
    assert_late_datagram_arrives(s, NAT)
    assert tunnel_source(s, WEB) == WEB
    assert "FWM:7" in d.sh("sluice traffic") and "192.0.2.11" in d.sh("sluice traffic shop")
    assert "192.0.2.11" in d.sh("sluice traffic shop --connections")
    assert "if it is sluice's, name the server" in " ".join(d.sh("sluice drain --force 192.0.2.11:80").split())
    assert "rs-add vs=FWM:7 rs=192.0.2.11:0" in d.log("sluice") and "drift" not in d.log("sluice")

    with s.client.socket() as client:
        client.settimeout(ANSWER_S)
        client.connect((NAT, 80))
        server, _ = listener.accept()
        d.write("/etc/sluice/all.yaml", plain)
        d.sh("sluice reload; systemctl restart sluice; sleep 1; conntrack -F")
        server.send(b"removed")
        assert client.recv(9) == b"removed"
    d.sh("ipvsadm -d -f 7 -r 192.0.2.11:0")
    until(lambda: "192.0.2.11" not in d.sh("nft list set inet sluice wide-servers"), "the server stays in the set")


def a_table_of_ipvsadm_moves():
    """Its other mark stays foreign, also once a Service names it."""
    s = Site()
    d = s.director
    for machine in s.machines:
        Server(machine)
    add_rule(d, f"ip daddr {NAT} meta mark set 7")
    d.sh(f"""ip addr add {NAT} dev eth0; ipvsadm -A -f 7 -s wrr; ipvsadm -a -f 7 -r 192.0.2.11:0 -m -w 2
        ipvsadm -a -f 7 -r 192.0.2.12:80 -m; ipvsadm -A -f 7 -6 -s rr; ipvsadm -a -f 7 -6 -r [2001:db8:2::21]:80 -g
        ipvsadm -A -u {ALL}:0 -s rr -p 60; ipvsadm -a -u {ALL}:0 -r 192.0.2.11:0 -m""")
    held, exported = Held(s.client, [NAT] * 3), d.sh("sluice export --from /dev/null 2>/dev/null")
    assert "Add `address`" in " ".join(exported.replace("#", "").split()), exported
    d.sh("ipvsadm -A -f 9 -s rr; ipvsadm -a -f 9 -r 192.0.2.12:0 -m")
    table = d.table()
    d.start_sluice("--bind-mode=vrrp", exported)
    d.write("/etc/sluice/more.yaml", "apiVersion: sluice/v1\nservices: {more: {firewall-mark: 9, servers: [192.0.2.11]}}")
    d.attempt("sluice reload")
    for _ in "before a restart", "after it":
        until(lambda: "another program" in s.problems(), s.problems)
        assert d.table() == table, d.table()
        d.sh("systemctl restart sluice")
    d.sh(re.search("^    (systemctl stop.*)", open(REFERENCE).read(), re.M)[1])
    until(lambda: "-a -f 9 -r 192.0.2.11:0 -m -w 1" in d.table(), lambda: str(d.table()))
    held.use("after the move")


CASES = (the_guide_to_several_ports, a_pair_with_a_mark, a_mark_drains_by_the_counters, marks_that_would_work_worse_are_refused,
         direct_routing_by_a_mark_behind_a_firewall, a_masquerade_rule_leaves_the_replies_of_a_mark,
         a_table_of_ipvsadm_moves, the_reference_on_your_own_rule, a_pair_sets_its_mark, hand_back_needs_a_rule_for_the_mark,
         all_ports_on_lo_move_without_vrrp)
