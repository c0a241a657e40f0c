"""A kube-apiserver and its etcd on loopback, in their own directory, and a client of the REST interface with administrator rights."""
import http.client
import json
import os
import secrets
import signal
import socket
import ssl
import subprocess
import time

GRACE = 10  # seconds: the API server waits for its clients for minutes if it is let
ADDRESS = "192.0.2.1"  # what the server tells the cluster to be reached by; nobody calls it there
KUBECONFIG = """apiVersion: v1
kind: Config
current-context: c
contexts: [{name: c, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {server: "https://%s:%d", certificate-authority: ca.crt}}]
users: [{name: u, user: {%s}}]
"""


class Refused(Exception):
    """The server refused a request."""

    def __init__(self, status, text):
        super().__init__("%d %s" % (status, text))
        self.status = status


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


class Cluster:
    def __init__(self, folder, etcd, apiserver, host):
        """host: the address of this machine's 127.0.0.1 as seen by nodes."""
        self.folder, self.etcd_path, self.api_path, self.host = folder, etcd, apiserver, host
        self.etcd = self.api = self.connection = None
        self.port, self.etcd_port, peer_port = free_port(), free_port(), free_port()
        self.etcd_url, self.peer_url = ("http://127.0.0.1:%d" % port for port in (self.etcd_port, peer_port))
        self.token = secrets.token_hex(16)
        self.version = subprocess.run([apiserver, "--version"], check=True, capture_output=True, text=True).stdout.strip()
        self.make_secrets()
        self.context = ssl.create_default_context(cafile=self.path("ca.crt"))
        self.context.load_cert_chain(self.path("admin.crt"), self.path("admin.key"))

    def path(self, name):
        return os.path.join(self.folder, name)

    def write(self, name, text):
        with open(self.path(name), "w") as f:
            f.write(text)

    def openssl(self, *words):
        subprocess.run(["openssl", *words], check=True, cwd=self.folder, stderr=subprocess.DEVNULL)

    def certificate(self, name, subject, extensions):
        self.openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", subject,
                     "-keyout", name + ".key", "-out", name + ".csr")
        self.write(name + ".ext", extensions)
        self.openssl("x509", "-req", "-in", name + ".csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial", "-days", "2",
                     "-extfile", name + ".ext", "-out", name + ".crt")

    def make_secrets(self):
        """Creates a certificate authority, the server's certificate, an administrator, and kube-proxy's user with a certificate and a token."""
        self.openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", "/CN=ca",
                     "-keyout", "ca.key", "-out", "ca.crt")
        self.certificate("server", "/CN=kube-apiserver", "subjectAltName=IP:127.0.0.1,IP:%s\n" % self.host)
        self.certificate("admin", "/O=system:masters/CN=admin", "extendedKeyUsage=clientAuth\n")
        self.certificate("proxy", "/CN=system:kube-proxy", "extendedKeyUsage=clientAuth\n")
        self.openssl("genrsa", "-out", "accounts.key", "2048")
        self.write("tokens.csv", "%s,system:kube-proxy,proxy\n" % self.token)
        self.write("by-certificate", KUBECONFIG % (self.host, self.port, "client-certificate: proxy.crt, client-key: proxy.key"))
        self.write("by-token", KUBECONFIG % (self.host, self.port, "token: " + self.token))

    def run(self, name, words):
        with open(self.path(name + ".log"), "ab") as log:
            return subprocess.Popen(words, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def start_etcd(self):
        # As kubeadm sets it. Otherwise quiet watches get no bookmarks, and sluice connects again because they seem broken.
        os.environ["ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL"] = "5s"
        self.etcd = self.run("etcd", [
            self.etcd_path, "--name=n", "--data-dir=" + self.path("data"), "--listen-client-urls=" + self.etcd_url,
            "--advertise-client-urls=" + self.etcd_url, "--listen-peer-urls=" + self.peer_url, "--initial-advertise-peer-urls=" + self.peer_url,
            "--initial-cluster=n=" + self.peer_url, "--heartbeat-interval=500", "--election-timeout=5000"])

    def start_api(self, *more):
        """more: options, which win over those here."""
        words = [
            self.api_path, "--etcd-servers=" + self.etcd_url, "--bind-address=127.0.0.1", "--advertise-address=" + ADDRESS,
            "--secure-port=%d" % self.port, "--tls-cert-file=server.crt", "--tls-private-key-file=server.key", "--client-ca-file=ca.crt",
            "--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/24,fd00:96::/112",
            "--service-account-issuer=https://cluster.test", "--service-account-key-file=accounts.key",
            "--service-account-signing-key-file=accounts.key"]
        self.api = self.run("kube-apiserver", [*words, *more])

    def end(self, which, how=signal.SIGKILL):
        process = getattr(self, which)
        if process and process.poll() is None:
            process.send_signal(how)
            try:
                process.wait(GRACE)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
        if which == "api":
            self.hang_up()

    def hang_up(self):
        if self.connection:
            self.connection.close()
        self.connection = None

    def ask(self, method, path, body=None, token=None):
        """The answer as an object. Raises Refused, or OSError or HTTPException if there is none."""
        headers = {"Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
                   "Accept": "application/json"}
        context = self.context
        if token:
            headers["Authorization"] = "Bearer " + token
            context = ssl.create_default_context(cafile=self.path("ca.crt"))
            self.hang_up()
        if not self.connection:
            self.connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=context, timeout=60)
        try:
            self.connection.request(method, path, json.dumps(body) if body is not None else None, headers)
            answer = self.connection.getresponse()
            data = answer.read()
        except (OSError, http.client.HTTPException):
            self.hang_up()
            raise
        if token:
            self.hang_up()
        if answer.status >= 300:
            raise Refused(answer.status, data.decode(errors="replace")[:500])
        return json.loads(data) if data[:1] == b"{" else {}

    def ready(self, limit=600):
        """Waits until the server reports that it is ready; returns the seconds that this took."""
        start = time.monotonic()
        while True:
            try:
                self.ask("GET", "/readyz")
                self.ask("GET", "/api/v1/namespaces/default")  # a new server may create it only afterwards
                return time.monotonic() - start
            except (OSError, http.client.HTTPException, Refused) as e:
                for name in ("etcd", "api"):
                    if getattr(self, name).poll() is not None:
                        raise SystemExit("FAIL %s ended unexpectedly:\n%s" % (name, self.tail("kube-apiserver" if name == "api" else name))) from e
                if time.monotonic() - start > limit:
                    raise SystemExit("FAIL the API server is not ready after %d s: %s\n%s" % (limit, e, self.tail("kube-apiserver"))) from e
            time.sleep(0.1)

    def compact(self):
        """Makes etcd forget all versions except the present one."""
        connection = http.client.HTTPConnection("127.0.0.1", self.etcd_port, timeout=60)
        connection.request("POST", "/v3/kv/range", json.dumps({"key": "AA=="}))
        revision = json.loads(connection.getresponse().read())["header"]["revision"]
        connection.request("POST", "/v3/kv/compaction", json.dumps({"revision": revision, "physical": True}))
        answer = connection.getresponse()
        answer.read()
        connection.close()
        if answer.status != 200:
            raise SystemExit("FAIL etcd does not compact: %d" % answer.status)

    def report_ended(self, processes):
        """For those that no test ends. processes: by the name of their log. Returns whether one has ended."""
        ended = [name for name, process in processes.items() if process.poll() is not None]
        for name in ended:
            print("broken rig: %s has ended, so failures from then on say nothing about sluice. Its log ends:\n%s"
                  % (name, self.tail(name)), flush=True)
        return bool(ended)

    def tail(self, name, lines=25):
        with open(self.path(name + ".log"), errors="replace") as f:
            return "".join(f.readlines()[-lines:])
