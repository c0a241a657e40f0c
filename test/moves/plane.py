"""etcd, the API server, the controller of DaemonSets and the scheduler, and a thread that plays the kubelets."""
import copy
import json
import os
import shutil
import socketserver
import subprocess
import sys
import threading
import time
import traceback

TREE = os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
sys.path.insert(0, os.path.join(TREE, "test/real-api"))
from cluster import KUBECONFIG, Cluster, Refused  # noqa: E402
from kubelet import ADDRESS, Node  # noqa: E402

HOST = "192.0.2.10"
IDLE = 30  # seconds: the API server closes connections that are idle for longer


class Plane(Cluster):
    def __init__(self, folder):
        for words in ("link set lo up", f"address add {HOST}/32 dev lo"):
            subprocess.run(["ip", *words.split()], check=True)
        super().__init__(folder, "etcd", "kube-apiserver", HOST)
        self.url = f"https://{HOST}:{self.port}"
        self.sluice = shutil.copy(os.path.join(TREE, os.environ.get("BUILD", "build"), "src/sluice"), folder)
        self.nodes, self.faults, self.longest_alone = {}, [], 0
        self.logs = {}  # of pods, by name
        self.lock, self.local = threading.RLock(), threading.local()
        user = f"client-certificate: {folder}/admin.crt, client-key: {folder}/admin.key"
        self.write("admin.conf", (KUBECONFIG % (HOST, self.port, user)).replace("ca.crt", self.path("ca.crt")))
        os.chmod(self.path("admin.conf"), 0o600)
        os.mkdir(self.path("bin"))
        for program in ("test/moves/kubectl", "deploy/kubectl-sluice"):
            os.symlink(os.path.join(TREE, program), self.path("bin/" + os.path.basename(program)))
        os.environ.update(REAL_KUBECTL=shutil.which("kubectl"), KUBELETS=self.path("kubelets"), HOME=folder,
                          PYTHON=sys.executable, KUBECONFIG=self.path("admin.conf"),
                          PATH=self.path("bin") + ":" + os.environ["PATH"])

    def start(self):
        self.start_etcd()
        self.start_api("--bind-address=0.0.0.0", "--advertise-address=" + HOST, "--allow-privileged",
                       "--disable-admission-plugins=TaintNodesByCondition")
        self.ready()
        common = "--kubeconfig=admin.conf", "--leader-elect=false", "--secure-port=0"
        self.run("controllers", ["kube-controller-manager", *common, "--controllers=daemonset,serviceaccount,garbagecollector"])
        self.run("scheduler", ["kube-scheduler", *common])
        plane = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                self.wfile.write(json.dumps(plane.answer(*json.loads(self.rfile.readline()))).encode())

        for work in (socketserver.ThreadingUnixStreamServer(self.path("kubelets"), Handler).serve_forever, self.kubelets):
            threading.Thread(target=work, daemon=True).start()

    def call(self, method, path, body=None):
        """None if there is no such object, or it has changed."""
        if not hasattr(self.local, "client"):
            self.local.client = copy.copy(self)
            self.local.client.connection = None
        if time.monotonic() - getattr(self.local, "used", 0) > IDLE:
            self.local.client.hang_up()
        self.local.used = time.monotonic()
        try:
            return self.local.client.ask(method, path, body)
        except Refused as refusal:
            if refusal.status not in (404, 409):
                raise
            return None

    def set_ready(self, name, ready):
        room = {"cpu": "4", "memory": "8Gi", "pods": "110"}
        self.call("PATCH", f"/api/v1/nodes/{name}/status", {"status": {
            "capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": ready}]}})
        self.nodes[name].down = ready == "Unknown"

    def join(self, name, ready="True", labels=(), **traits):
        with self.lock:
            self.nodes[name] = Node(self, name)
            vars(self.nodes[name]).update(traits)
            labels = {"kubernetes.io/os": "linux", "kubernetes.io/hostname": name, **dict(labels)}
            self.call("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": labels}})
            self.set_ready(name, ready)
        return self.nodes[name]

    def leave(self, name):
        """With its pods, as after their garbage collection."""
        with self.lock:
            self.nodes.pop(name).stop()
            self.call("DELETE", "/api/v1/nodes/" + name)
        for pod in self.call("GET", "/api/v1/pods?fieldSelector=spec.nodeName%3D" + name)["items"]:
            self.call("DELETE", path_of(pod) + "?gracePeriodSeconds=0")

    def is_guarded(self):
        """The API server follows a change of an admission policy about a second later."""
        try:
            self.call("POST", "/api/v1/namespaces/kube-system/configmaps?dryRun=All", {"metadata": {"name": "sluice-uninstall"}})
        except Refused:
            return True
        return False

    def unguard(self):
        for kind in ("validatingadmissionpolicybindings", "validatingadmissionpolicies"):
            self.call("DELETE", "/apis/admissionregistration.k8s.io/v1/" + kind)
        while self.is_guarded():
            time.sleep(0.2)

    def reset(self):
        self.unguard()
        releases = self.call("GET", "/api/v1/secrets?labelSelector=owner%3Dhelm")["items"]
        for namespace in {release["metadata"]["namespace"] for release in releases}:
            subprocess.run(["helm", "uninstall", "sluice", "--no-hooks", "--namespace=" + namespace], capture_output=True)
        self.call("DELETE", "/apis/apps/v1/namespaces/kube-system/daemonsets")
        self.call("DELETE", "/api/v1/namespaces/kube-system/configmaps")
        self.call("DELETE", "/api/v1/namespaces/kube-system/serviceaccounts/sluice")
        for kind in ("clusterroles", "clusterrolebindings",
                     "namespaces/kube-system/roles", "namespaces/kube-system/rolebindings"):
            self.call("DELETE", f"/apis/rbac.authorization.k8s.io/v1/{kind}/sluice")
        with self.lock:
            for node in self.nodes.values():
                node.stop()
            self.nodes, self.faults, self.longest_alone = {}, [], 0
            self.call("DELETE", "/api/v1/nodes")
        for pod in self.call("GET", "/api/v1/pods")["items"]:
            self.call("DELETE", path_of(pod) + "?gracePeriodSeconds=0")

    def answer(self, words, text):
        verb, name = [word for word in words if not word.startswith("-")][:2]
        if verb == "logs":
            return 0, '{"checks": []}' if name.startswith("sluice-doctor-") else self.logs.get(name, ""), ""
        for node in list(self.nodes.values()):
            if name in node.pods and not node.down:
                return node.execute(words[words.index("--") + 1:], text)
        return 1, "", "error: unable to upgrade connection"

    def tend(self, node, pod):
        name = pod["metadata"]["name"]
        if "deletionTimestamp" in pod["metadata"]:
            node.remove(name)
            self.call("DELETE", path_of(pod) + "?gracePeriodSeconds=0")
        elif name not in node.pods and pod["status"]["phase"] in ("Pending", "Running"):
            phase, state = node.start(pod)
            status = {"phase": phase, "reason": "OutOfpods"} if not state else {
                "phase": phase, "hostIP": ADDRESS,
                "conditions": [{"type": "Ready", "status": str(phase == "Running"),
                                "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}],
                "containerStatuses": [{"name": pod["spec"]["containers"][0]["name"],
                                       "state": {"waiting": None, "running": None, **state},
                                       "ready": phase == "Running", "restartCount": 0, "image": "i", "imageID": ""}]}
            if phase != pod["status"]["phase"] or not pod["status"].get("containerStatuses"):
                self.call("PATCH", path_of(pod) + "/status", {"status": status})

    def round(self):
        """Pods are read first: whatever has caused one is then in the labels."""
        pods = self.call("GET", "/api/v1/pods")["items"]
        for item in self.call("GET", "/api/v1/nodes")["items"]:
            node = self.nodes.get(item["metadata"]["name"])
            if not node:  # a virtual one
                continue
            if node.down:
                node.alone_since = None
                continue
            node.step(item["metadata"]["labels"])
            own = [pod for pod in pods if pod["spec"].get("nodeName") == node.name]
            for name in set(node.pods) - {pod["metadata"]["name"] for pod in own}:
                node.remove(name)
            for pod in sorted(own, key=lambda pod: "deletionTimestamp" not in pod["metadata"]):
                self.tend(node, pod)
            self.longest_alone = max(self.longest_alone, time.monotonic() - (node.alone_since or time.monotonic()))

    def kubelets(self):
        while True:
            time.sleep(0.4)
            with self.lock:
                try:
                    self.round()
                except Exception:
                    self.faults.append(traceback.format_exc())


def path_of(pod):
    return "/api/v1/namespaces/{namespace}/pods/{name}".format(**pod["metadata"])
