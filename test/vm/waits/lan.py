"""A director and three real nginx servers on one network, for NAT and direct routing."""
import collections
import contextlib
import http.client
import os
import re
import signal
import subprocess
import tempfile
import threading
import time

import rig

ROOT = os.path.dirname(os.path.realpath(__file__)) + "/../../.."
SERVICE = "10.96.0.10"
SERVICE6 = "2001:db8:5::10"
NAMES = ["web1", "web2", "web3"]
SERVERS = ["10.1.0.5", "10.1.0.6", "10.1.0.7"]
IPV4 = dict(zip(NAMES, SERVERS))
IPV6 = dict(zip(NAMES, ["fd00::5", "fd00::6", "fd00::7"]))
CHECK = {"sluice/health-check": "http", "sluice/health-check-interval": "2s"}
RARE_CHECK = {**CHECK, "sluice/health-check-interval": "60s"}
DIRECT = {**CHECK, "sluice/forwarding": "route"}
NO_SECOND_TRY = {"sluice/second-try": "off"}  # it would hide a connection to a stopped server
NGINX = """pid {name}.pid; user root; events {{}}
http {{
    access_log off; keepalive_timeout 1h; {paths}
    server {{
        listen 80; listen [::]:80; root {name}.d; limit_rate 2000; {settings}
        if (-e {name}.broken) {{ return 503; }}
    }}
}}"""


def site(annotations=CHECK, name="web", port=80, target_port=80, protocol="TCP", families=(4,), servers=NAMES, hostnames=NAMES,
         marks=None, **spec):
    """A Service, and a slice for each address. hostnames: "" for none. marks: by server, the annotations of its slices."""
    addresses = [rig.both(SERVICE, SERVICE6)[family] for family in families]
    objects = [rig.service_object(name, addresses, [{"port": port, "protocol": protocol}], annotations=annotations, **spec)]
    ports = [{"name": "", "port": target_port, "protocol": protocol}]
    for server, hostname in zip(servers, hostnames):
        for family in families:
            endpoint = rig.endpoint(rig.both(IPV4, IPV6)[family][server])
            if hostname:
                endpoint["hostname"] = hostname
            objects.append(rig.slice_object(name, ports, [endpoint], family, f"-{server}-{family}", (marks or {}).get(server)))
    return objects


def weights():
    return {ip: int(weight) for ip, weight in re.findall(r"-> \[?([\da-f.:]+)]?:80 +\w+ +(\d+)", rig.run("ipvsadm -Ln"))}


def get(connection, path="/address"):
    """The IPv4 address of the server."""
    connection.request("GET", path)
    return connection.getresponse().read().decode().strip()


class Command:
    """Runs in the background."""

    def __init__(self, words, **options):
        self.output = tempfile.TemporaryFile("a+")
        self.process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=self.output, stderr=self.output, **options)

    @property
    def said(self):
        return os.pread(self.output.fileno(), 1 << 20, 0).decode()

    def is_running(self):
        return self.process.poll() is None

    def await_text(self, pattern, limit_s=30):
        rig.until(lambda: re.search(pattern, self.said), lambda: f"no '{pattern}' in:\n{self.said}", limit_s, 0.2)

    def expect(self, code, *patterns, limit_s=600):
        """Waits for the end, and returns the output. With $SHOW, also prints it."""
        rig.until(lambda: not self.is_running(), lambda: f"it does not end:\n{self.said}", limit_s, 0.1)
        transcript = f"$ {' '.join(self.process.args)}\n{self.said}exit code {self.process.returncode}"
        if "SHOW" in os.environ:
            print(transcript, flush=True)
        assert self.process.returncode == code, f"{transcript}, not {code}"
        for pattern in patterns:
            assert re.search(pattern, self.said), f"no '{pattern}' in:\n{transcript}"
        return self.said


class World:
    """The servers share a network with the director and the clients' router. The thread stays on the director."""

    def __init__(self, folder):
        self.folder = folder
        self.sluice = rig.Daemon(folder)
        self.commands = []
        self.client = rig.host()
        self.router = router = rig.host(forwards=True)
        gateways = ["10.1.0.254", "fd00::254"]
        rig.add_bridge(router, "lan", rig.on_link(gateways), "address 02:00:00:00:00:01")
        rig.link(router, "client", self.client, "198.51.100.", "2001:db8:3::")
        router.ip([f"route add {SERVICE} via 10.1.0.1", f"route add {SERVICE6} via fd00::1"])
        self.servers = {}
        for name, ip in IPV4.items():
            self.servers[ip] = rig.host()
            rig.sysctl("ipv4/conf/all/arp_ignore", 1)
            rig.sysctl("ipv4/conf/all/arp_announce", 2)
            rig.plug(router, name, self.servers[ip], rig.on_link([ip, IPV6[name]]), gateways, "lan")
            rig.run(f"ip addr add {SERVICE}/32 dev lo")
        node = rig.host(forwards=True)
        rig.plug(router, "node", node, rig.on_link(["10.1.0.1", "fd00::1"]), gateways, "lan")
        self.unpacked = rig.run(ROOT + "/tools/unpacked").strip()
        os.environ["PATH"] = ":".join([folder, os.environ["PATH"], self.unpacked])

    def start_with(self, objects, options=""):
        rig.write_manifest(self.folder + "/web.json", objects)
        self.sluice.stop()
        self.sluice.start(f"--manifests {self.folder}/web.json --masquerade-all {options}")
        self.sluice.await_ready()

    def start(self, annotations=None, protocols=("TCP",), endpoints=None):
        """With unnamed servers."""
        ports = [{"name": protocol.lower(), "port": 80, "protocol": protocol} for protocol in protocols]
        self.start_with([rig.service_object("web", [SERVICE], ports, annotations=annotations),
                         rig.slice_object("web", ports, endpoints or [rig.endpoint(ip) for ip in SERVERS])])

    def start_all(self, *arguments):
        for ip in SERVERS:
            self.start_nginx(ip)
        self.start(*arguments)

    def serve(self, objects, options="", nginx_settings=""):
        """Starts the servers and the daemon."""
        for ip in SERVERS:
            self.start_nginx(ip, nginx_settings)
        self.start_with(objects, options)

    def reload(self, objects):
        rig.write_manifest(self.folder + "/web.json", objects)
        self.expect("reload", 0)

    def write(self, name, text, mode=0o644):
        """name: in the folder, or an absolute path."""
        with open(os.path.join(self.folder, name), "w") as f:
            f.write(text)
        os.chmod(f.name, mode)

    def read(self, name):
        with open(os.path.join(self.folder, name)) as f:
            return f.read()

    def start_nginx(self, ip, settings=""):
        name = f"{self.folder}/{ip}"
        paths = "".join(f"{kind}_temp_path {self.folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        os.makedirs(name + ".d", exist_ok=True)
        self.write(ip + ".d/index.html", ip.ljust(3000))
        self.write(ip + ".d/address", ip)
        self.write(ip, NGINX.format(name=name, paths=paths, settings=settings))
        self.write(ip + ".net", self.servers[ip].path)
        with self.servers[ip].entered():
            subprocess.run(["nginx", "-e", name + ".log", "-c", name], check=True)
        rig.until(lambda: os.path.exists(name + ".pid") and self.read(name + ".pid"), "nginx does not start", pause_s=0.1)
        # A signal that comes just after the PID file is written does not wake nginx.
        pid = self.nginx_pid(ip)
        rig.until(lambda: self.read(f"/proc/{pid}/task/{pid}/children"), "nginx starts no worker", pause_s=0.1)

    def nginx_pid(self, ip):
        return int(self.read(ip + ".pid"))

    def stop_nginx(self, ip):
        pid_file = f"{self.folder}/{ip}.pid"
        if os.path.exists(pid_file):
            os.kill(self.nginx_pid(ip), signal.SIGTERM)
            rig.until(lambda: not os.path.exists(pid_file), "nginx does not stop", pause_s=0.1)

    def spoil(self, server):
        """It responds with status 503 until repair()."""
        self.write(IPV4[server] + ".broken", "")

    def repair(self, server):
        os.remove(f"{self.folder}/{IPV4[server]}.broken")

    def await_passing(self, count):
        """First checks are spread over one interval."""
        rig.until(lambda: self.sluice.says("status").count("check passing") == count, "the checks do not pass", 90, 21)

    def launch(self, words, **options):
        self.commands.append(Command(words, **options))
        return self.commands[-1]

    def begin(self, line):
        return self.launch(self.sluice.words(line))

    def expect(self, line, code, *patterns):
        return self.begin(line).expect(code, *patterns)

    def drains(self):
        """The targets of operator drains: addresses, some with a port."""
        return {drain["backend"] for drain in self.sluice.request("GET /v1/drains")["byHand"]}

    @contextlib.contextmanager
    def connection_to(self, server, address=SERVICE, port=80):
        """A keep-alive connection through the Service."""
        for _ in range(30):
            with contextlib.closing(http.client.HTTPConnection(address, port, timeout=10)) as connection:
                with self.client.entered():
                    connection.connect()
                if get(connection) == IPV4[server]:
                    yield connection
                    return
        raise AssertionError(f"no connection reaches {server}")

    @contextlib.contextmanager
    def traffic(self, addresses=(SERVICE,) * 4, port=80):
        """One client for each address. A response takes a second. Yields the count by server, and fails if a request does."""
        def keep_asking(address):
            self.client.enter()
            while not over.wait(0.2):
                try:
                    with contextlib.closing(http.client.HTTPConnection(address, port, timeout=10)) as connection:
                        outcome = get(connection, "/")
                except (OSError, http.client.HTTPException) as error:
                    outcome = repr(error)
                count[outcome] += 1

        count = collections.Counter()
        over = threading.Event()
        clients = [threading.Thread(target=keep_asking, args=(address,)) for address in addresses]
        for client in clients:
            client.start()
        try:
            time.sleep(2)
            yield count
            time.sleep(2)
        finally:
            over.set()
            for client in clients:
                client.join()
        failed = sum(number for outcome, number in count.items() if outcome not in SERVERS)
        print(f"{failed} of {sum(count.values())} requests failed", flush=True)
        assert count and not failed, count

    def stop(self):
        for command in self.commands:
            command.process.kill()
            command.process.wait()
        self.sluice.stop()
        for ip in SERVERS:
            self.stop_nginx(ip)
