"""Cases of pair.py with one director."""
import json
import re

from machines import NAT, Director, Held, Machine, Network, Server, calls, service, until

FILE = "/etc/sluice/all.yaml"


class Site:
    """A client, a director, and two servers behind it."""

    def __init__(self):
        network = Network()
        self.client, self.director = network.plug(Machine("client"), "lan", 2), Director(network, 1)
        self.machines = [network.plug(Machine("n%d" % n), "back", 10 + n) for n in (1, 2)]
        for machine in self.machines:
            machine.sh("ip route add default via 192.0.2.1; ip route add default via 2001:db8:1::1")
        self.director.sh("sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1")

    def weights(self):
        return [int(row.split()[-1]) for row in self.director.table() if row.startswith("-a -t")]

    def problems(self):
        return "\n".join("%s %s" % (p["reason"], p["text"]) for p in self.director.status()["problems"])


def slips_do_no_harm():
    """Neither while sluice runs, nor at its next start."""
    s = Site()
    first, _ = (Server(machine) for machine in s.machines)

    def manifests(check, backup):
        annotations = f"sluice/health-check: {check}, sluice/health-check-interval: 1"
        return service("nat", NAT, ["192.0.2.11", "192.0.2.12"], annotations) + f"""---
{{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, ports: [{{port: 80}}],
 metadata: {{name: sorry, labels: {{kubernetes.io/service-name: nat}}, annotations: {{sluice/backup: {backup}}}}},
 endpoints: [{{addresses: [192.0.2.1]}}]}}"""

    def assert_unchanged(instead):
        until(lambda: s.problems().count("FileMistake") == 2 and instead in s.problems(), s.problems)
        assert (got := calls(s.client, NAT, 6)) == {"n2": 6}, got
        assert s.director.attempt("sluice plan --manifests /etc/sluice").returncode == 1

    first.well = False
    s.director.start_sluice("", manifests("/healthz", "yes"))
    until(lambda: "ChecksFail" in s.problems(), s.problems)
    s.director.write(FILE, manifests("healthz", "ys"))
    assert_unchanged("the earlier value stays in use")
    s.director.sh("systemctl restart sluice")
    assert_unchanged("backends keep their last verdict")
    first.well = True
    s.director.write(FILE, manifests("http", "True"))
    until(lambda: not s.problems(), s.problems)
    assert (got := calls(s.client, NAT, 6)) == {"n1": 3, "n2": 3}, got


def a_firewall_mark_is_left():
    """The steps that `sluice export` prints."""
    s = Site()
    d = s.director
    for machine in s.machines:
        Server(machine)
    d.sh(f"""ip addr add {NAT}/32 dev eth0
        nft 'add table ip marks; add chain ip marks in {{ type filter hook prerouting priority mangle; }}'
        nft 'add rule ip marks in ip daddr {NAT} tcp dport {{ 80, 443 }} meta mark set 7'
        iptables -t mangle -A PREROUTING -d 203.0.113.99 -j MARK --set-mark 8
        ipvsadm -A -f 7 -s wrr; ipvsadm -a -f 7 -r 192.0.2.11:0 -m -w 2; ipvsadm -a -f 7 -r 192.0.2.12:0 -m; ipvsadm -A -f 8""")
    held = Held(s.client, [NAT] * 3)
    example = re.search("^# +(sluice example.*192.0.2.*)", d.attempt("sluice export").stdout, re.M)[1]
    manifests = d.sh(example.replace("NAME", "nat").replace("ADDRESS", NAT).replace("PORT", "80"))
    d.write(FILE, manifests)
    said = [d.attempt("sluice plan --manifests /etc/sluice --bind-mode=vrrp").stdout]
    d.start_sluice("--bind-mode=vrrp", manifests)
    assert s.weights() == [2, 1], s.weights()
    for command in ("status", f"why {NAT}:80 --from 203.0.113.2", "doctor"):
        done = d.attempt("sluice " + command)
        said.append(done.stdout)
        assert done.returncode or command == "status", done.stdout
    for text in (" ".join(text.split()) for text in said):
        assert re.search(f"firewall mark 7:? takes the connections to {NAT}:80", text) and "mark 8" not in text, text
    advice, = (problem["advice"] for problem in d.status()["problems"])
    d.sh(re.search("nft delete[^;]*", advice)[0] + "; sluice drain 192.0.2.11")
    held.use("without the mark")
    assert (got := calls(s.client, NAT, 6)) == {"n2": 6}, got
    d.sh(re.search("ipvsadm -D.*", advice)[0] + f"; ipvsadm -A -t {NAT}:0 -p 60")
    until(lambda: "mark" not in (text := json.dumps(d.status())) and f"{NAT}:0/tcp" in text, s.problems)
    d.sh(f"iptables -t mangle -A PREROUTING -d {NAT} -p tcp -j MARK --set-mark 8")
    assert "mark 8" in d.attempt("sluice why default/nat").stdout


CASES = (slips_do_no_harm, a_firewall_mark_is_left)
