#!/usr/bin/env python3
"""standby.py [CASE...]: `sluice run --serve=if-given` on a real kernel, with packets. $SLUICE is the program.

kube-proxy is a stand-in: its two ports, and rules as in its iptables mode. They lead to another backend than sluice's
Service does, so each connection tells which proxy it has passed. The API server is a stand-in too."""
import json
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True  # the tree stays clean
from proxy_ports import ProxyPorts  # noqa: E402
import rig  # noqa: E402
from rig import ask, run, until  # noqa: E402

LEFTOVERS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../../deploy/kube-proxy-leftovers")
SERVICE, BACKEND = ("10.96.0.80", 80), "10.244.1.2"
PORTS = {"s": 8080, "k": 8081, "m": 8082}  # sluice's, kube-proxy's, and sluice's after a change
HEALTH_CHECK = 900
RULES = f"""*nat
:KUBE-SERVICES -
:KUBE-SVC-A -
:KUBE-POSTROUTING -
-A PREROUTING -j KUBE-SERVICES
-A POSTROUTING -j KUBE-POSTROUTING
-A KUBE-POSTROUTING -j RETURN
-A KUBE-SERVICES -d {SERVICE[0]} -p tcp --dport 80 -j KUBE-SVC-A
-A KUBE-SVC-A -p tcp -j DNAT --to-destination {BACKEND}:{PORTS['k']}
COMMIT
"""
NFT_RULES = f"""add table ip kube-proxy
add chain ip kube-proxy services {{ type nat hook prerouting priority dstnat; }}
flush chain ip kube-proxy services
add rule ip kube-proxy services ip daddr {SERVICE[0]} tcp dport 80 dnat to {BACKEND}:{PORTS['k']}
"""
WRITERS = {"iptables": ("iptables-restore --noflush", RULES), "legacy": ("iptables-legacy-restore --noflush", RULES),
           "nftables": ("nft -f -", NFT_RULES)}
# As in the chart's container: three capabilities, no other process in sight, and only two folders of sysctls to write.
POD = """mount -t tmpfs none /mnt
for part in ipv4 netfilter; do mount --mkdir --bind /proc/sys/net/$part /mnt/net/$part; done
mount --bind -o ro /proc/sys /proc/sys
SLUICE_SYSCTL_ROOT=/mnt exec setpriv --bounding-set=-all,+net_admin,+net_raw,+net_bind_service --no-new-privs "$@"
"""
IN_POD = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", POD, "sh")


def web(port):
    return rig.service("web", SERVICE[0], [BACKEND], target_port=port, type="LoadBalancer", externalTrafficPolicy="Local",
                       ports=[{"port": 80, "nodePort": 30080}], healthCheckNodePort=HEALTH_CHECK)


def proxy_daemonset(**spec):
    return {"kind": "DaemonSet", "metadata": {"name": "kube-proxy"},
            "spec": {"template": {"spec": {"hostNetwork": True, "containers": [{"name": "kube-proxy"}], **spec}}}}


class World:
    def __init__(self, folder):
        self.folder, self.processes = folder, []
        self.client, pod, self.here = rig.host(), rig.host(), rig.host(forwards=True)
        self.sluice = rig.Daemon(folder)
        for n, space in enumerate((self.client, pod)):
            rig.link(self.here, f"p{n}", space, f"10.244.{n}.")
        for name, port in PORTS.items():
            rig.serve(pod, port, name)
        self.api = rig.Api()
        self.api.put(*web(PORTS["s"]), rig.node_object("n1", []), proxy_daemonset())
        self.set_host("127.0.0.1")

    def set_host(self, host):
        with open(self.folder + "/kubeconfig", "w") as f:
            json.dump({"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
                       "clusters": [{"name": "c", "cluster": {"server": f"http://{host}:{self.api.port}"}}]}, f)

    def label(self, name):
        self.api.put({"kind": "Node", "metadata": {"name": "n1", "labels": {"sluice/" + name: "yes"}}})

    def move_backend(self, port):
        self.api.put(web(port)[1])

    def delete_daemonset(self):
        self.api.say("del daemonsets kube-proxy")

    @property
    def events(self):
        """Their reasons."""
        return [event.split(":")[1] for event in self.api.ask("posted").split()]

    def follows_services(self):
        return self.api.ask("watching") == "3"

    def stop(self):
        self.sluice.kill()
        self.api.stop()
        for process in self.processes:
            process.kill()
            process.wait()

    def start_proxy(self, writer="iptables", **more):
        ports = ProxyPorts(**more)
        run(*WRITERS[writer])
        return ports

    def start_sluice(self, serve="if-given", before=()):
        return self.sluice.start(f"--serve={serve} --kubeconfig={self.folder}/kubeconfig --hostname-override=n1 "
                                 "--cluster-cidr=10.244.0.0/16", before=before)

    def state(self):
        return json.loads(self.sluice.command("probe up --output=json").stdout)

    def becomes(self, **wanted):
        until(lambda: wanted.items() <= self.state().items(), lambda: f"not {wanted}, but {self.state()}", 120, 2)

    def leads_to(self, proxy):
        until(lambda: self.passes() == proxy, lambda: f"connections do not pass {proxy}: {self.state()}", 120, 1)

    def connect(self):
        return rig.connect(self.client, SERVICE)

    def passes(self):
        with self.connect() as link:
            return ask(link)


def is_open(port):
    with socket.socket() as link:
        return link.connect_ex(("127.0.0.1", port)) == 0


def end(process):
    process.terminate()
    return process.wait()


def kernel():
    return [run(command) for command in ("nft -s list ruleset", "ip -4 -o address", "ss -Hltn", "ipvsadm -Sn",
                                         "sysctl net.ipv4.vs net.netfilter.nf_conntrack_tcp_timeout_established")]


def take_over(w):
    proxy = w.start_proxy()
    sluice = w.start_sluice(before=IN_POD)
    w.becomes(reason="ProxyAtWork")
    w.delete_daemonset()
    w.label("serve")
    proxy.close()
    w.becomes(state="serving")
    until(lambda: w.passes() == "s", "sluice gets no connection")
    assert "kube-proxy's rules" in w.sluice.command("status --brief").stdout
    run(LEFTOVERS + " --remove")
    until(lambda: not w.sluice.command("status --brief").returncode, "status is not OK", pause_s=1)
    assert is_open(HEALTH_CHECK)
    return sluice


def changes_nothing(w):
    """Neither beside kube-proxy nor after it has stopped, with or without a DaemonSet."""
    run(*WRITERS["iptables"])
    before = kernel()
    proxy = ProxyPorts()
    sluice = w.start_sluice()
    w.becomes(reason="ProxyAtWork")
    assert [w.sluice.command("probe " + what).returncode for what in ("up", "live", "ready")] == [0, 0, 1]
    assert "only watches" in w.sluice.command("status").stderr
    assert set(w.api.ask("asked").split()) <= {"nodes:list", "nodes:watch"}
    assert "answers at port 10256" in w.sluice.command("doctor").stdout
    proxy.close()
    w.becomes(reason="ProxyExpected")
    w.delete_daemonset()
    w.becomes(reason="NotGiven")
    assert w.sluice.command("probe up").returncode == 1
    until(lambda: w.events == ["NoServiceProxy"], "there is no Event", 120, 1)
    assert w.passes() == "k" and kernel() == before and end(sluice) == 0


def hands_back(w):
    """By the label. An open connection goes on, and nothing of sluice's is left after it."""
    take_over(w)
    held = w.connect()
    w.label("back")
    w.becomes(reason="HandedBack", handOver="waiting")
    assert w.passes() == "s" and not any(map(is_open, (10256, 10249, HEALTH_CHECK)))
    w.move_backend(PORTS["m"])
    w.leads_to("m")
    w.start_proxy()
    w.becomes(reason="ProxyAtWork", handOver="draining")
    assert (w.passes(), ask(held)) == ("k", "s")
    held.close()
    w.becomes(handOver=None)
    assert "sluice" not in run("nft list tables") and not run("ipvsadm -Sn") and w.passes() == "k"


def serve_alone(w):
    w.delete_daemonset()
    sluice = w.start_sluice()
    w.becomes(state="serving")
    w.api.put(proxy_daemonset())
    return sluice


def serves_again_after_kube_proxy_left(w, writer="iptables"):
    """On a node without a label. The second time, kube-proxy writes the rules that are there, and sluice restarts meanwhile."""
    sluice = serve_alone(w)
    for n in (1, 2):
        proxy = w.start_proxy(writer)
        w.leads_to("k")
        until(lambda: w.events.count("KubeProxyReturned") == n, "there is no Event", pause_s=1)
        w.becomes(handOver=None)
        proxy.close()
        if n == 2:
            end(sluice)
            w.start_sluice()
        w.leads_to("s")
    assert "NoServiceProxy" not in w.events


def the_same_with_iptables_legacy(w):
    serves_again_after_kube_proxy_left(w, "legacy")


def the_same_with_nftables(w):
    serves_again_after_kube_proxy_left(w, "nftables")


def yields_only_to_a_proxy_that_works(w):
    serve_alone(w)
    w.processes.append(subprocess.Popen([shutil.copy("/bin/sleep", w.folder + "/kube-proxy"), "3600"]))
    proxy = ProxyPorts(synced=False)
    time.sleep(15)
    assert w.state()["state"] == "serving" and "yielding" not in w.sluice.log()
    held = w.connect()
    run(*WRITERS["iptables"])  # but the sync fails
    until(lambda: "state=standing-in" in w.sluice.log(), "sluice does not serve again", 120, 1)
    assert (w.passes(), ask(held)) == ("s", "s")
    assert "it has not synced" in w.sluice.log() and "KubeProxyReturned" not in w.events
    run(*WRITERS["iptables"])
    proxy.synced = True
    w.leads_to("k")
    proxy.healthy = False
    w.leads_to("s")
    assert ask(held) == "s"


def saved_rules_are_no_proxy(w):
    """A firewall is reloaded from a file of kube-proxy's time. Load balancers notice nothing, and changes are followed."""
    serve_alone(w)
    until(lambda: is_open(HEALTH_CHECK) and w.follows_services(), "sluice does not serve")
    run(*WRITERS["iptables"])
    until(lambda: "state=yielding" in w.sluice.log(), "sluice does not notice the rules", pause_s=0.5)
    w.move_backend(PORTS["m"])
    w.leads_to("m")
    assert "state=standing-in" not in w.sluice.log()
    while "state=standing-in" not in w.sluice.log():
        assert is_open(10256) and is_open(HEALTH_CHECK) and w.state()["state"] == "serving"
        time.sleep(1)
    until(lambda: is_open(10249), "the metrics port stays closed")
    assert w.sluice.log().count("start version=") == 1 and w.events == ["Starting"]


def stands_in_if_the_way_back_fails(w):
    """Old rules and another user's ports are no proxy."""
    run(*WRITERS["iptables"])
    serve_alone(w)
    until(w.follows_services, "sluice does not watch")
    w.label("back")
    w.becomes(reason="HandedBack")
    os.seteuid(65534)
    impostor = ProxyPorts()
    os.seteuid(0)
    w.becomes(state="serving")
    impostor.close()
    w.start_proxy()
    w.becomes(ownership="watching", handOver=None)
    assert w.passes() == "k" and "KubeProxyReturned" not in w.events


def avoid_this_node(w):
    w.api.put(proxy_daemonset(nodeSelector={"pool": "other"}))


def leaves_a_node_that_kube_proxy_avoids(w):
    avoid_this_node(w)
    before = kernel()
    w.start_sluice()
    until(lambda: w.events == ["NoServiceProxy"], "there is no Event", 120, 1)
    assert w.state()["reason"] == "Avoided" and not w.sluice.command("probe up").returncode and kernel() == before
    w.label("serve")
    w.becomes(state="serving")


def keeps_watching(w, reason):
    """For longer than sluice doubts."""
    w.becomes(reason=reason)
    time.sleep(45)
    assert w.state()["reason"] == reason and "ownership state=serving" not in w.sluice.log()


def forbid_everything(w, seconds):
    """As a server does that has just started."""
    for line in "down", "set starting on", "up":
        w.api.say(line)
    time.sleep(seconds)
    w.api.say("set starting off")


def a_restart_of_the_api_server_gives_no_node_away(w):
    avoid_this_node(w)
    w.start_sluice()
    keeps_watching(w, "Avoided")
    forbid_everything(w, 60)
    keeps_watching(w, "Avoided")


def starts_while_the_api_server_does(w):
    """The server allows the Node before the DaemonSets, because it reads ClusterRoles and Roles separately."""
    w.api.say("set starting on")
    w.start_sluice()
    time.sleep(65)  # by then, sluice has slowed down to a request in 20 s
    assert w.state()["reason"] == "NoAnswer" and "403" in w.state()["text"]
    w.api.say("next daemonsets list 403 4")
    w.api.say("set starting off")
    w.becomes(reason="ProxyExpected")
    assert "ownership state=serving" not in w.sluice.log()


def a_stall_gives_no_node_away(w):
    """Two refusals prove nothing, however far apart they are."""
    w.api.say("next daemonsets list 403 4")
    process = w.start_sluice()
    until(lambda: "daemonsets" in w.api.ask("asked"), "sluice does not ask", pause_s=0.1)
    time.sleep(1.5)
    process.send_signal(signal.SIGSTOP)
    time.sleep(30)
    process.send_signal(signal.SIGCONT)
    keeps_watching(w, "ProxyExpected")


def a_static_pod_is_not_overlooked(w):
    """The server begins to allow requests while the first ones are under way."""
    w.delete_daemonset()
    w.api.put({"kind": "Pod", "metadata": {"name": "kube-proxy-n1", "annotations": {"kubernetes.io/config.mirror": "x"}},
               "spec": proxy_daemonset()["spec"]["template"]["spec"]})
    w.api.say("delay daemonsets 3")
    w.api.say("next pods get 403 1000")
    w.start_sluice()
    until(lambda: "daemonsets" in w.api.ask("asked"), "sluice does not ask", pause_s=0.1)
    time.sleep(1)
    w.api.say("relent")
    keeps_watching(w, "ProxyExpected")
    w.api.say("next pods get 403 1000")
    keeps_watching(w, "NoAnswer")


def a_deleted_node_is_not_given_away(w):
    avoid_this_node(w)
    w.start_sluice()
    w.becomes(reason="Avoided")
    w.api.say("del nodes n1")
    keeps_watching(w, "Avoided")


def serves_with_only_the_permissions_of_kube_proxy(w):
    w.api.say("next daemonsets list 403 1000")
    w.api.say("next pods get 403 1000")
    w.start_sluice()
    w.becomes(reason="Unsure")
    w.becomes(state="serving")


def name_servers(w, *addresses):
    """The API server gets a name. Returns the set of the name servers that stay silent."""
    def answer(server, address):
        while True:
            query, peer = server.recvfrom(512)
            question = query[12:query.index(0, 12) + 5]
            record = bytes.fromhex("c00c 0001 0001 0000001e 0004 7f000001") * question.endswith(b"\0\1\0\1")
            if address not in silent:
                server.sendto(query[:2] + struct.pack("!5H", 0x8180, 1, bool(record), 0, 0) + question + record, peer)

    silent = set()
    for address in addresses:
        server = socket.socket(type=socket.SOCK_DGRAM)
        server.bind((address, 53))
        threading.Thread(target=answer, args=(server, address), daemon=True).start()
    with open(w.folder + "/resolv.conf", "w") as f:
        f.writelines(f"nameserver {address}\n" for address in addresses)
    w.set_host("api.cluster.test")
    return silent


def boot_given(w, before=()):
    w.delete_daemonset()
    w.label("serve")
    sluice = w.start_sluice(before=before)
    w.becomes(state="serving")
    assert w.passes() == "s"
    return sluice


def with_names(w):
    return ("unshare", "--mount", "sh", "-ec", f'mount --bind {w.folder}/resolv.conf /etc/resolv.conf; exec "$@"', "sh")


def boots_with_a_dead_name_server(w):
    name_servers(w, "127.0.0.2", "127.0.0.3").add("127.0.0.2")
    boot_given(w, with_names(w))


def boots_with_a_slow_api_server(w):
    w.api.say("delay all 6")
    boot_given(w)


def boots_while_daemonsets_get_no_answer(w):
    w.api.say("delay daemonsets 3600")
    boot_given(w)


def boots_while_the_api_server_throttles_and_flaps(w):
    """Without the label, it waits for the DaemonSets."""
    w.api.say("set flaky on")
    w.api.say("next daemonsets list 429 1000")
    w.delete_daemonset()
    w.start_sluice()
    time.sleep(45)
    assert w.state()["reason"] == "NoAnswer"
    w.api.say("relent")
    w.label("serve")
    w.becomes(state="serving")


def answers_while_all_name_servers_are_dead(w):
    """The resolver takes longer than sluice waits for it, and SIGHUP gives up requests. A stuck loop fails `probe live`."""
    silent = name_servers(w, "127.0.0.2", "127.0.0.3", "127.0.0.4")
    with open(w.folder + "/resolv.conf", "a") as f:
        f.write("options timeout:20\n")
    sluice = boot_given(w, with_names(w))
    time.sleep(70)  # libcurl keeps an address for a minute
    silent.update(("127.0.0.2", "127.0.0.3", "127.0.0.4"))
    w.api.say("cut")
    for n in range(60):
        assert not w.sluice.command("probe live").returncode and w.passes() == "s"
        if n == 5:
            sluice.send_signal(signal.SIGHUP)
        time.sleep(2)
    assert "its name is not resolved" in w.sluice.command("status").stdout
    silent.clear()
    until(lambda: ": back after" in w.sluice.log(), "sluice does not recover", 180, 2)
    time.sleep(70)
    silent.update(("127.0.0.2", "127.0.0.3", "127.0.0.4"))
    w.api.say("cut")
    time.sleep(3)
    sluice.terminate()
    assert sluice.wait(20) == 0


def drops_capabilities(w):
    """In each thread. Another user's kubeconfig and the score for the OOM killer still work."""
    shutil.chown(w.folder, "nobody")
    sluice = w.start_sluice("always")
    w.becomes(state="serving")
    for thread in os.listdir(f"/proc/{sluice.pid}/task"):
        status = run(f"cat /proc/{sluice.pid}/task/{thread}/status")
        assert "CapPrm:\t0000000010003402" in status and "NoNewPrivs:\t1" in status, status
    assert run(f"cat /proc/{sluice.pid}/oom_score_adj") == "-999\n" and w.passes() == "s"


def goes_on_after_an_upgrade(w):
    """From a sluice without the option, on a node without a label that a DaemonSet of kube-proxy wants."""
    old = w.start_sluice("always")
    w.becomes(state="serving")
    held = w.connect()
    end(old)
    w.start_sluice()
    w.becomes(state="serving")
    assert (w.passes(), ask(held)) == ("s", "s")


def sees_a_proxy_inside_another_program(w):
    """As in K3s, where the API server knows of none. Either port is enough."""
    w.delete_daemonset()
    proxy = w.start_proxy(ports=[10256])
    w.start_sluice()
    w.becomes(reason="ProxyAtWork")
    proxy.close()
    w.becomes(reason="NotGiven")
    w.start_proxy(ports=[10249])
    w.becomes(reason="ProxyAtWork")
    assert w.passes() == "k" and "stop it first" in w.sluice.command("cleanup --kube-proxy-tables").stderr


def removes_tables_beside_a_newer_set(w):
    """The set has the user data that nft 1.1.3 writes, which crashes nft 1.0.6."""
    def message(kind, flags, family, *attributes):
        body = struct.pack("!BBH", family, 0, 10) + b"".join(
            struct.pack("HH", 4 + len(value), number) + value + bytes(-len(value) % 4) for number, value in attributes)
        return struct.pack("IHHII", 16 + len(body), kind, flags, 1, 0) + body

    run("nft add table inet wall")
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 12) as link:
        link.send(message(16, 1, 0) + message(
            0xa09, 0x405, 1, (1, b"wall\0"), (2, b"banned\0"), (4, struct.pack("!I", 7)), (5, struct.pack("!I", 4)),
            (10, struct.pack("!I", 1)), (13, bytes.fromhex("00040200000003080004040000000100"))) + message(17, 1, 0))
        assert link.recv(999)[16:20] == bytes(4)
    run("nft add table ip kube-proxy")
    assert run(LEFTOVERS) == "nft table ip kube-proxy\n" and run(LEFTOVERS + " --remove").endswith("\nremoved\n")
    run("nft add table ip6 kube-proxy")
    assert json.loads(w.sluice.command("cleanup --kube-proxy-tables --output=json").stdout) == {"removed": ["ip6"]}
    assert run(LEFTOVERS) == "nothing of kube-proxy is left\n"


CASES = rig.by_name(
    changes_nothing, hands_back, serves_again_after_kube_proxy_left, the_same_with_iptables_legacy, the_same_with_nftables,
    yields_only_to_a_proxy_that_works, stands_in_if_the_way_back_fails, leaves_a_node_that_kube_proxy_avoids,
    saved_rules_are_no_proxy, boots_with_a_dead_name_server, boots_with_a_slow_api_server,
    boots_while_daemonsets_get_no_answer, boots_while_the_api_server_throttles_and_flaps, answers_while_all_name_servers_are_dead,
    drops_capabilities, goes_on_after_an_upgrade, sees_a_proxy_inside_another_program, removes_tables_beside_a_newer_set,
    a_restart_of_the_api_server_gives_no_node_away, starts_while_the_api_server_does, a_static_pod_is_not_overlooked,
    a_stall_gives_no_node_away, a_deleted_node_is_not_given_away, serves_with_only_the_permissions_of_kube_proxy)


run("modprobe -a ip_vs nf_conntrack nf_tables")
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
