"""Cases of pair.py with one director."""
import base64
import json
import re
import subprocess
import tempfile
import time
from pathlib import Path

from guide import BY_HAND, CONF, DIFFERENCES, block
from machines import HERE, NAT, Director, Held, Machine, Network, Server, call, calls, load, service, thread, until

FILE = "/etc/sluice/all.yaml"


class Site:
    """A client, a director, and two servers behind it."""

    def __init__(self):
        network = self.network = Network()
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
    assert_unchanged("the earlier value stays in use")
    s.director.sh("systemctl stop sluice; rm /var/lib/sluice/*; systemctl start sluice")
    assert_unchanged("backends keep their last verdict")
    first.well = True
    s.director.write(FILE, manifests("http", "True"))
    until(lambda: not s.problems(), s.problems)
    assert (got := calls(s.client, NAT, 6)) == {"n1": 3, "n2": 3}, got


def people_read_the_names_of_servers():
    s = Site()
    d = s.director
    Server(s.machines[1])
    d.start_sluice("", "apiVersion: sluice/v1\nservers: {web1: 192.0.2.11, web2: 192.0.2.12}\n"
                   f"services:\n  web: {{address: {NAT}, ports: 80, servers: [web1, web2], health-check: tcp}}")
    until(lambda: "ChecksFail" in s.problems(), s.problems)
    for command in ("status --brief", "why web", "history"):
        said = d.attempt("sluice " + command).stdout
        assert "192.0.2.11:80 (web1)" in said and "(web1)" not in d.attempt(f"sluice {command} -o json").stdout, said
    assert "web2" not in (said := d.sh("sluice status web1")) and "1 backend, 1 failing" in said, said
    vs, = json.loads(d.sh("sluice status web2 -o json"))["virtualServers"]
    assert [server["name"] for server in vs["realServers"]] == ["web2"]


def a_file_of_a_deploy_user_is_read():
    s = Site()
    Server(s.machines[0])
    s.director.write(FILE, service("nat", NAT, ["192.0.2.11"]))
    s.director.write("/etc/default/sluice", 'SLUICE_OPTIONS="--manifests /etc/sluice"')
    s.director.sh(f"chown -R 1000:1000 /etc/sluice; chmod 750 /etc/sluice; chmod 640 {FILE}; sluice plan --manifests /etc/sluice")
    s.director.sh("systemctl start sluice; sluice probe complete --timeout 20s")
    assert call(s.client, NAT) == "n1"


def a_firewall_mark_is_left():
    """Another program has it, and a Service has the same address."""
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
    manifests = d.sh(f"sluice example --name nat --scheduler wrr {NAT}:80 192.0.2.11:80=2 192.0.2.12:80")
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


def an_api_server_with_tls():
    """`systemctl start` returns when sluice serves, or without an API server after a limit."""
    s = Site()
    d, folder = s.director, Path(tempfile.mkdtemp())
    for machine in s.machines:
        Server(machine)
    (folder / "token").write_text("not used")
    api = subprocess.Popen(["nsenter", "--target", str(d.pid), "--net", "python3", HERE + "/../../api/server.py",
                            "--tls", folder], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    d.children.append(api)
    port = api.stdout.readline().split()[1]

    def tell(line):
        print(line, file=api.stdin, flush=True)
        api.stdout.readline()

    def inline(name):
        return base64.b64encode((folder / name).read_bytes()).decode()

    tell("put nodes d1 192.0.2.1")
    tell("put services web " + NAT)
    tell("object endpointslices " + json.dumps({
        "metadata": {"name": "web", "namespace": "default", "labels": {"kubernetes.io/service-name": "web"}},
        "addressType": "IPv4", "ports": [{"port": 80}], "endpoints": [{"addresses": ["192.0.2.%d" % n]} for n in (11, 12)]}))
    d.write("/etc/sluice/kubeconfig", json.dumps({
        "current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}],
        "clusters": [{"name": "c", "cluster": {"server": "https://127.0.0.1:" + port,
                                               "certificate-authority-data": inline("server.crt")}}],
        "users": [{"name": "c", "user": {"client-certificate-data": inline("client.crt"),
                                         "client-key-data": inline("client.key")}}]}))
    d.write("/etc/default/sluice", 'SLUICE_OPTIONS="--kubeconfig /etc/sluice/kubeconfig --hostname-override d1"')
    tell("down")
    d.sh("systemctl start sluice")
    assert "does not serve after" in d.log("sluice")
    assert "PROBLEM" in d.sh("systemctl show -p StatusText sluice; systemctl stop sluice")
    stopped = d.attempt("sluice status 2>&1")
    assert stopped.returncode == 1 and "systemctl start sluice" in stopped.stdout, stopped.stdout

    start = thread(d.sh, "systemctl start sluice")
    until(lambda: d.log("sluice").count("trying again") == 2, "sluice does not miss the API server")
    assert start.is_alive(), "systemd does not wait for sluice"
    tell("up")
    start.join()
    assert (got := calls(s.client, NAT, 6)) == {"n1": 3, "n2": 3}, got
    assert d.log("sluice").count("does not serve after") == 1
    d.sh("sluice drain 192.0.2.11")
    assert (got := calls(s.client, NAT, 6)) == {"n2": 6}, got


def the_last_working_backend_stays():
    """The other one has just stopped, and sluice does not know yet."""
    s = Site()
    d, (first, second), backends = s.director, s.machines, ["192.0.2.11", "192.0.2.12"]
    Server(first)

    def drain(code, words):
        done = d.attempt("sluice drain 192.0.2.11")
        assert done.returncode == code and words in done.stdout, done.stdout
        assert s.weights()[0] == code, s.weights()
        d.attempt("sluice undrain 192.0.2.11")
        until(lambda: s.weights() == [1, 1], "the backend does not return")

    d.start_sluice("", service("nat", NAT, backends))
    drain(1, "192.0.2.12:80: connection refused")
    other = Server(second)
    second.sh("iptables -A INPUT -s 192.0.2.1 -p tcp -j DROP")
    drain(0, "A policy may block this node")
    second.sh("iptables -F")
    d.write(FILE, service("nat", NAT, backends, "sluice/health-check: /, sluice/health-check-fall: 100"))
    d.sh("systemctl reload sluice")
    drain(0, "gets no new connections")
    other.well = False
    drain(1, "192.0.2.12:80: status 503")
    d.sh("sluice drain --force 192.0.2.11")


def scripts_and_includes():
    """The export names a script, and the guide has its replacement. The file's layout does not matter."""
    s = Site()
    d, servers = s.director, [Server(machine) for machine in s.machines]
    d.write(CONF, "vrrp_instance lb {\ninterface eth0\nvirtual_router_id 51\npriority 150\nvirtual_ipaddress {\n%s\n}\n}\n"
                  "include *.vs" % NAT)
    d.write("/etc/keepalived/web.vs", f"  virtual_server {NAT} 80\n{{\nlb_algo rr\nlb_kind NAT\nprotocol TCP\n"
            'quorum_down "/bin/echo }"\ndelay_loop 2\n' +
            "".join("real_server 192.0.2.%d 80 {\nHTTP_GET {\nurl {\npath /\n}\n}\n}\n" % n for n in (11, 12)) + " }")
    d.sh("systemctl start keepalived")
    until(lambda: d.has(NAT) and s.weights() == [1, 1], "keepalived does not serve")
    held = Held(s.client, [NAT] * 2)
    export = d.attempt(block("1. Export the table", "sh", BY_HAND))
    assert export.returncode == 1 and "web.vs:6: quorum_down is lost" in export.stdout, export.stdout
    d.sh("cd /etc/sluice; test ! -e lvs.yaml; mv lvs.new lvs.yaml")
    with load(s.client, [NAT], held, "the move"):
        d.sh(block("2. Compare", "sh", BY_HAND))
        d.sh(block("3. Switch over", "sh", BY_HAND))
    d.sh("keepalived --config-test")
    assert "virtual_server" not in d.sh("cat " + CONF) and d.log("keepalived").count("Entering MASTER") == 1

    d.sh("echo '# edited' | tee -a /etc/sluice/lvs.yaml /etc/default/sluice")
    assert d.attempt(block("1. Export the table", "sh", BY_HAND)).returncode == 1
    d.attempt(block("2. Compare", "sh", BY_HAND))
    d.sh("grep edited /etc/sluice/lvs.yaml; grep edited /etc/default/sluice; systemctl reload sluice; sluice status --brief")

    script = block("Scripts", "text", DIFFERENCES).replace("203.0.113.10", NAT).replace("/usr/bin", "/usr/local/bin")
    d.write(CONF, script + d.sh("cat " + CONF).replace("priority", "track_script {\nweb\n}\npriority"))
    d.sh("systemctl reload keepalived")
    for well in (True, False, True):
        for server in servers:
            server.well = well
        until(lambda: "VRRP_Script(web) succeeded" in d.log("keepalived") and d.has(NAT) == well, "VRRP does not follow")


def from_ldirectord():
    """One server fails during the move. The fallback is that of Debian's sample file."""
    s = Site()
    d, (first, second) = s.director, [Server(machine) for machine in s.machines]
    Server(d)
    second.well = False
    d.write("/etc/ha.d/ldirectord.cf", f"checkinterval=1\nvirtual={NAT}:80\n\treal=192.0.2.11:80 masq\n"
            '\treal=192.0.2.12:80 masq 2\n\tfallback=127.0.0.1:80 gate\n\trequest="healthz"\n\treceive="ok"')
    d.sh("mkdir -p /run/lock/subsys")  # for its unit: systemd-tmpfiles does not run here
    d.sh(f"ip addr add {NAT}/32 dev eth0; systemctl start ldirectord")
    until(lambda: [row.split()[4] for row in d.table()[1:]] == ["192.0.2.11:80"] and  # it adds each server for a moment first
          "Deleted fallback" in (log := d.sh("cat /var/log/ldirectord.log")) and log.count("Added real server: 192.0.2.11") == 2,
          lambda: "ldirectord does not serve:\n" + d.sh("cat /var/log/ldirectord.log"))
    held = Held(s.client, [NAT] * 4)
    with load(s.client, [NAT], held, "the move") as answers:
        d.sh(block("1. Export the table", "sh", BY_HAND))
        d.sh(block("2. Compare", "sh", BY_HAND))
        d.sh(block("From ldirectord", "sh", BY_HAND))
        until(lambda: d.attempt("pgrep ldirectord").returncode == 1, "ldirectord still runs")  # systemd runs its ExecStop
    assert set(answers) == {"n1"}, answers
    first.well = False
    until(lambda: call(s.client, NAT) == "d1", "the fallback does not serve")
    first.well = second.well = True
    until(lambda: [weight for weight in s.weights() if weight] == [1, 2], "the servers do not return")
    d.sh("sluice status --brief")
    with load(s.client, [NAT], held, "the way back"):
        d.sh("systemctl disable --now sluice; sluice cleanup --hand-over; systemctl enable --now ldirectord")
        time.sleep(5)


def a_server_keeps_its_address():
    """Starts the units of a boot, on a machine that has lost all that the recipe did at once."""
    server = Director(Network(), 1)
    server.sh(block("After a reboot", "sh", HERE + "/../../../docs/forwarding.md"))
    server.sh("systemctl stop service-address; ip address flush dev lo scope global; sysctl -w net.ipv4.conf.all.arp_ignore=0")
    server.sh("systemctl start multi-user.target")
    assert "203.0.113.10/32" in server.sh("ip address show dev lo")
    assert server.sh("sysctl -n net.ipv4.conf.all.arp_ignore") == "1\n"


CASES = (slips_do_no_harm, a_firewall_mark_is_left, an_api_server_with_tls, the_last_working_backend_stays,
         scripts_and_includes, from_ldirectord, a_file_of_a_deploy_user_is_read,
         a_server_keeps_its_address, people_read_the_names_of_servers)
