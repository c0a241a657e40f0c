"""A cluster in network namespaces: three nodes with a kernel table and a sluice each, pods, clients, and one API server.

  client N 10.2.N.2 ─┐
                     ├─ 10.2.N.1, 10.1.N.1 node N 10.9.0.N ── the other nodes
  pods N 10.1.N.10… ─┘

Everything but sluice runs in this process. A socket belongs to the namespace that its thread was in when it made it."""
import collections
import contextlib
import json
import os
import queue
import select
import socket
import subprocess
import sys
import threading
import time

import rig
from rig import Namespace

HERE = os.path.dirname(os.path.realpath(__file__))
API_SERVER = os.path.join(HERE, "../api/server.py")
SLUICE = os.environ["SLUICE"]
NODES = 3
VIP = "10.96.0.10"
PORT = 8080
HOOK_PORT = 10261
HEALTH_PORT = 10256


def must(command):
    subprocess.run(command, shell=True, check=True)


def socket_in(ns, kind=socket.SOCK_STREAM):
    return Namespace.named(ns).socket(kind=kind)


def connect(ns, address, timeout, source=None):
    s = socket_in(ns)
    s.settimeout(timeout)
    try:
        if source:
            s.bind((source, 0))
        s.connect(address)
    except OSError:
        s.close()
        raise
    return s


def get(ns, address, path, timeout=150, source=None):
    """Status and body of an HTTP request from this namespace."""
    with connect(ns, address, timeout, source) as s:
        s.sendall(b"GET %s HTTP/1.0\r\n\r\n" % path.encode())
        answer = b""
        while data := s.recv(4096):
            answer += data
    head, _, body = answer.partition(b"\r\n\r\n")
    return int(head.split()[1]), body.decode()


def ask_hook(path):
    """preStop: httpGet. Its answer does not matter to the kubelet."""
    def hook(pod):
        pod.answer = get("n%d" % pod.node, (pod.ip, HOOK_PORT), path)
    return hook


def visit(ns):
    """One connection to the Service. Returns the pod that has answered, or else what went wrong."""
    try:
        with connect(ns, (VIP, 80), 30) as s:
            s.sendall(b"x")
            name = s.recv(100).decode()
            return name, None if name else "closed"
    except OSError as e:
        return None, e.strerror or str(e)


class Api:
    """test/api/server.py, and a relay to it in each node that can be slow."""

    def __init__(self):
        self.server = subprocess.Popen([sys.executable, API_SERVER], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.port = int(self.server.stdout.readline().split()[1])
        self.lock = threading.Lock()
        self.delay = collections.Counter()  # in seconds, by node
        self.held = set()  # nodes that hear nothing for now

    def ask(self, command):
        with self.lock:
            self.server.stdin.write(command + "\n")
            self.server.stdin.flush()
            return self.server.stdout.readline().strip()

    def say(self, command):
        answer = self.ask(command)
        assert answer == "ok", command + ": " + answer

    def put(self, kind, thing):
        self.say("object %s %s" % (kind, json.dumps(thing)))

    @contextlib.contextmanager
    def deaf(self, node):
        """The node hears of everything only afterwards."""
        self.held.add(node)
        try:
            yield
        finally:
            self.held.remove(node)

    def relay(self, node):
        listener = socket_in(node)
        listener.bind(("127.0.0.1", 6443))
        listener.listen(16)
        threading.Thread(target=self.accept, args=(node, listener), daemon=True).start()

    def accept(self, node, listener):
        while True:
            inside, _ = listener.accept()
            try:
                outside = socket.create_connection(("127.0.0.1", self.port))
            except OSError:  # it is down
                inside.close()
                continue
            threading.Thread(target=self.copy, args=(inside, outside, None), daemon=True).start()
            threading.Thread(target=self.copy, args=(outside, inside, node), daemon=True).start()

    def copy(self, source, to, node):
        late = queue.Queue()
        threading.Thread(target=self.deliver, args=(late, to, node), daemon=True).start()
        data = b"x"
        while data:
            try:
                data = source.recv(65536)
            except OSError:
                data = b""
            late.put((time.time() + self.delay[node], data))

    def deliver(self, late, to, node):
        """Each piece after its delay, so a slow node is late, but does not fall back further with each change."""
        while True:
            due, data = late.get()
            time.sleep(max(0, due - time.time()))
            while node in self.held:
                time.sleep(0.01)
            try:
                if data:
                    to.sendall(data)
                else:
                    to.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass
            if not data:
                return


class Pod:
    """A server that stops listening when it is told to end, as most frameworks do."""

    def __init__(self, name, node, number):
        self.name, self.node, self.ip = name, node, "10.1.%d.%d" % (node, number)
        self.ready, self.terminating, self.told = True, False, None
        self.answer = None  # of its hook
        self.more = {}  # fields of its endpoint
        must("ip -n pods%d addr replace %s/32 dev lo" % (node, self.ip))
        self.listen()

    def listen(self):
        self.listener = socket_in("pods%d" % self.node)
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.listener.bind((self.ip, PORT))
        self.listener.listen(64)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            try:
                s, _ = self.listener.accept()
            except OSError:
                return
            request = select.poll()
            request.register(s, select.POLLIN)
            if request.poll(100):
                self.reply(s)
            else:
                threading.Thread(target=self.reply, args=(s,), daemon=True).start()

    def reply(self, s):
        with s:
            try:
                s.recv(100)
                s.sendall(self.name.encode())
            except OSError:
                pass

    def terminate(self, clients=None):
        """SIGTERM. The clients' connections that are under way may still be in the accept queue: they are served first."""
        self.told = time.time()
        if clients:
            clients.await_begun(self.told)
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def endpoint(self):
        return {"addresses": [self.ip], "nodeName": "n%d" % self.node, "targetRef": {"kind": "Pod", "name": self.name, "uid": "uid-" + self.name},
                "conditions": {"ready": self.ready and not self.terminating, "serving": self.ready,
                               "terminating": self.terminating},
                **self.more}


def until(condition, complaint):
    """Asks seldom: most conditions start a process or read /metrics, and a busy second takes the emulator ten."""
    rig.until(condition, complaint, pause_s=0.1, polite=True)


class Clients:
    """One on each node, that connects all the time. A connection also fails if it begins after its pod was told to end.
    So the order of events decides, not the speed of the machine."""

    def __init__(self, world):
        self.world, self.over = world, False
        self.connections, self.failures = collections.Counter(), []
        self.began = {"client%d" % i: 0 for i in range(1, NODES + 1)}  # the last connection of each
        self.threads = [threading.Thread(target=self.run, args=(ns,), daemon=True) for ns in self.began]
        for thread in self.threads:
            thread.start()
        world.clients = self

    def run(self, ns):
        while not self.over:
            began = self.began[ns] = time.time()
            name, failure = visit(ns)
            if name and (self.world.named[name].told or began) < began:
                failure = "reached %s after it was told to end" % name
            self.connections[ns] += 1
            if failure:
                self.failures.append("%s %.3f %s" % (ns, began, failure))
            time.sleep(0.04)

    def await_begun(self, when):
        """Until the connections that began before this time are over."""
        until(lambda: self.over or min(self.began.values()) > when, "the clients do not go on")

    def end(self):
        """Connections, and those that failed."""
        self.over, self.world.clients = True, None
        for thread in self.threads:
            thread.join()
        return sum(self.connections.values()), len(self.failures)

    def __str__(self):
        return "%d of %d connections failed: %s" % (len(self.failures), sum(self.connections.values()),
                                                    "; ".join(self.failures[:5]))


class World:
    def __init__(self, directory, options=""):
        self.directory, self.options = directory, options
        self.publishing = threading.Lock()
        self.named, self.clients = {}, None  # all pods that there were; the Clients that run
        self.api, self.pods, self.sluices, self.number = Api(), [], {}, 10
        must("ip link set lo up && ip link add lan type bridge && ip link set lan up")
        for i in range(1, NODES + 1):
            self.add_node(i)
        for i in range(1, NODES + 1):
            for j in range(1, NODES + 1):
                if i != j:
                    must("ip -n n%d route add 10.1.%d.0/24 via 10.9.0.%d && ip -n n%d route add 10.2.%d.0/24 via 10.9.0.%d" % (i, j, j, i, j, j))
            self.api.relay("n%d" % i)
            self.put_node(i)
        self.api.put("services", {"metadata": {"name": "web", "namespace": "default"},
                                  "spec": {"clusterIP": VIP, "clusterIPs": [VIP], "ports": [{"name": "http", "port": 80, "protocol": "TCP"}]}})

    def put_node(self, i, with_address=True):
        pods = "10.1.%d.0/24" % i
        self.api.put("nodes", {"metadata": {"name": "n%d" % i}, "spec": {"podCIDR": pods, "podCIDRs": [pods]},
                               "status": {"addresses": [{"type": "InternalIP",
                                                         "address": "10.9.0.%d" % i}] if with_address else []}})

    def add_node(self, i):
        for ns in ("n%d" % i, "pods%d" % i, "client%d" % i):
            must("ip netns add %s && ip -n %s link set lo up" % (ns, ns))
        must("ip link add lan%d type veth peer name eth0 netns n%d && ip link set lan%d master lan up" % (i, i, i))
        must("ip -n n%d addr add 10.9.0.%d/24 dev eth0 && ip -n n%d link set eth0 up" % (i, i, i))
        for ns, net in (("pods", 1), ("client", 2)):
            must("ip -n n%d link add %s type veth peer name eth0 netns %s%d && ip -n n%d link set %s up" % (i, ns, ns, i, i, ns))
            must("ip -n n%d addr add 10.%d.%d.1/24 dev %s" % (i, net, i, ns))
            must("ip -n %s%d addr add 10.%d.%d.2/24 dev eth0 && ip -n %s%d link set eth0 up" % (ns, i, net, i, ns, i))
            must("ip -n %s%d route add default via 10.%d.%d.1" % (ns, i, net, i))
        must("ip netns exec n%d sysctl -qw net.ipv4.ip_forward=1" % i)

    def command(self, directory):
        return "%s run --run-dir %s" % (SLUICE, directory)

    def start(self, i, options="", program=None):
        directory = "%s/n%d" % (self.directory, i)
        command = "%s run --run-dir %s" % (program, directory) if program else self.command(directory) + " " + self.options
        os.makedirs(directory, exist_ok=True)
        with open(directory + "/kubeconfig", "w") as f:
            f.write("current-context: x\ncontexts: [{name: x, context: {cluster: c, user: u}}]\n"
                    "clusters: [{name: c, cluster: {server: \"http://127.0.0.1:6443\"}}]\nusers: [{name: u, user: {}}]\n")
        with open(directory + "/log", "a") as log:
            self.sluices[i] = subprocess.Popen("exec ip netns exec n%d %s --kubeconfig %s/kubeconfig --hostname-override n%d %s"
                                               % (i, command, directory, i, options),
                                               shell=True, stdout=log, stderr=log)

    def stop(self, i):
        self.sluices[i].terminate()
        status = self.sluices[i].wait()
        del self.sluices[i]
        assert status == 0

    def log(self, i):
        with open("%s/n%d/log" % (self.directory, i)) as f:
            return f.read()

    def waits(self, i):
        """What `sluice drains` shows, as JSON text."""
        with socket.socket(socket.AF_UNIX) as s:
            s.connect("%s/n%d/sluice.sock" % (self.directory, i))
            s.sendall(b"GET /v1/drains HTTP/1.0\r\n\r\n")
            return s.makefile().read()

    def problems(self, i, reason):
        metrics = get("n%d" % i, ("127.0.0.1", 10249), "/metrics")[1]
        return int(metrics.split('\nsluice_problems{reason="%s"} ' % reason)[1].split()[0])

    def table(self, i):
        """Weights of the Service web by address, as the node's kernel has them."""
        lines = subprocess.run("ip netns exec n%d ipvsadm -Ln -t %s:80" % (i, VIP), shell=True, capture_output=True,
                               text=True).stdout.splitlines()
        return {line.split()[1].split(":")[0]: int(line.split()[3]) for line in lines if line.startswith("  -> 10.")}

    def await_served(self, timeout=60):
        want = {pod.ip for pod in self.pods if pod.ready and not pod.terminating}
        end = time.time() + timeout
        while any({ip for ip, weight in self.table(i).items() if weight} != want for i in self.sluices):
            assert time.time() < end, "not served: %s" % [self.table(i) for i in self.sluices]
            time.sleep(0.05)

    def await_reachable(self):
        """The packet filter opens a new Service after IPVS has its backends."""
        for i in self.sluices:
            until(lambda: visit("client%d" % i)[0], "client%d does not reach the Service" % i)

    def publish(self):
        with self.publishing:  # or an older list could come last
            self.api.put("endpointslices", {"metadata": {"name": "web-1", "namespace": "default", "labels": {"kubernetes.io/service-name": "web"}},
                                            "addressType": "IPv4", "ports": [{"name": "http", "port": PORT, "protocol": "TCP"}],
                                            "endpoints": [pod.endpoint() for pod in list(self.pods)]})

    def add_pod(self, at=None, node=None):
        """at: a pod that has ended, whose address the new one gets."""
        self.number += 1
        node = at.node if at else node or self.number % NODES + 1
        pod = Pod("web-%d" % self.number, node, int(at.ip.split(".")[3]) if at else self.number)
        self.pods.append(pod)
        self.named[pod.name] = pod
        return pod

    def end_pod(self, pod, hook):
        """What the kubelet and the API server do with a pod that is deleted. hook: waits, before the pod is told to end."""
        pod.terminating = True
        self.publish()
        if hook:
            hook(pod)
        pod.terminate(self.clients)
        time.sleep(0.5)
        self.pods.remove(pod)
        self.publish()

    def close(self):
        for i in list(self.sluices):
            self.stop(i)
        self.api.server.stdin.close()
        self.api.server.wait()
        for i in range(1, NODES + 1):
            must("ip netns del n{0} && ip netns del pods{0} && ip netns del client{0}".format(i))
