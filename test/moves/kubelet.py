"""One imitated node: processes, files and a network of its own, and no IPVS.

sluice's pod runs the real program, with the chart's arguments and rights. So whether it watches or serves is its own decision.
Its daemon then cannot start, because this file holds the instance lock; from there on, serving is imitated, until
kube-proxy is back. Of kube-proxy, there are only its ports and one rule."""
import itertools
import json
import os
import re
import signal
import socket
import subprocess
import tempfile
import time

from proxy_ports import ProxyPorts
from rig import Namespace

RULES = "*nat\n:PREROUTING ACCEPT\n:KUBE-SERVICES -\n-A PREROUTING -j KUBE-SERVICES\nCOMMIT\n"
ADDRESS = "192.0.2.99"
LINKS = itertools.count()
WITH_MODPROBE_D = """mount -t tmpfs none /etc; mkdir /etc/modprobe.d; mount --bind "$0" /etc/modprobe.d
mount -t tmpfs none /run
mount -t tmpfs none /sys; mkdir -p /sys/module/ip_vs/parameters; cd /sys/module/ip_vs
echo live >initstate; echo 12 >parameters/conn_tab_bits
exec setpriv --bounding-set=-all "$@" """


def child_of(process):
    while process.poll() is None:
        with open(f"/proc/{process.pid}/task/{process.pid}/children") as f:
            for pid in f.read().split():
                return int(pid)
        time.sleep(0.01)
    return 0


def end(process, how=signal.SIGTERM):
    if process and process.poll() is None:
        try:
            os.kill(child_of(process) or process.pid, how)
        except ProcessLookupError:
            pass
        process.wait()


def says(value, code=0, err=""):
    return code, json.dumps(value), err


class Node:
    def __init__(self, plane, name):
        self.plane, self.name = plane, name
        self.first = subprocess.Popen(
            ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c",
             "mount -t tmpfs none /var/lib && mount -t tmpfs none /run && echo && exec sleep inf"], stdout=subprocess.PIPE)
        self.first.stdout.readline()
        self.pid = child_of(self.first)
        self.enter = ["nsenter", f"--target={self.pid}", "--net", "--pid", "--mount"]
        self.network = Namespace(f"/proc/{self.pid}/ns/net")
        self.connect()
        self.instance = self.network.socket(socket.AF_UNIX)
        self.instance.bind("\0sluice/instance")
        self.instance.listen(1000)
        self.log = plane.path(name + ".log")
        self.modprobe_d = tempfile.mkdtemp(dir=plane.path(""))
        self.pods = {}  # that run, by name
        self.proxy = self.proxy_pod = self.watcher = self.sluice_pod = None
        self.serves = self.leaves = self.checked = self.proxy_rules = self.sluice_rules = False
        self.alone_since = None
        # What a case may set
        self.no_image, self.full, self.down, self.cut_off = set(), False, False, False
        self.read_only = False  # /etc, which has no modprobe.d

    def connect(self):
        n = next(LINKS)
        prefix = f"10.{200 + n // 256}.{n % 256}"
        Namespace().ip([f"link add node{n} up type veth peer name eth0 netns {self.pid}",
                        f"address add {prefix}.1/24 dev node{n}"])
        self.network.ip(["link set lo up", "link set eth0 up", f"address add {prefix}.2/24 dev eth0",
                         f"route add default via {prefix}.1"])

    def stop(self):
        self.stop_proxy()
        self.first.kill()
        for process in (self.first, self.watcher):
            process and process.wait()

    def state(self):
        return "k" * bool(self.proxy) + "s" * self.serves or "-"

    def write(self, path, text):
        path = f"/proc/{self.pid}/root{path}"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as f:
            f.write(text)

    def words(self, pod):
        """Also mounts its ConfigMaps."""
        spec, space = pod["spec"], "/api/v1/namespaces/" + pod["metadata"]["namespace"]
        container = spec["containers"][0]
        for mount in container.get("volumeMounts", []):
            volume = next(volume for volume in spec["volumes"] if volume["name"] == mount["name"])
            if "configMap" in volume:
                for key, text in self.plane.call("GET", f"{space}/configmaps/{volume['configMap']['name']}")["data"].items():
                    self.write(f"{mount['mountPath']}/{key}", text)
        words = container.get("command", [""])[1:] + container.get("args", [])
        return [word.replace("$(NODE_NAME)", self.name).replace("$(NODE_IP)", ADDRESS) for word in words]

    def start_proxy(self):
        if self.serves:
            self.plane.faults.append(f"{self.name}: kube-proxy starts while sluice serves")
            self.serves = False
        self.proxy_rules = True
        with self.network.entered():
            subprocess.run(["nft", "table ip nat { chain KUBE-SERVICES { return; }; }"], check=True)
            self.proxy = ProxyPorts()

    def stop_proxy(self):
        if self.proxy:
            self.proxy.close()
        self.proxy = self.proxy_pod = None

    def program(self):
        return [*self.enter, self.plane.sluice]

    def start_watcher(self):
        pod = self.sluice_pod
        words = self.words(pod)
        account = f"/api/v1/namespaces/{pod['metadata']['namespace']}/serviceaccounts/sluice/token"
        self.write("/run/secrets/kubernetes.io/serviceaccount/token", self.plane.call("POST", account, {})["status"]["token"])
        self.write("/run/secrets/kubernetes.io/serviceaccount/namespace", pod["metadata"]["namespace"])
        with open(self.plane.path("ca.crt")) as f:
            self.write("/run/secrets/kubernetes.io/serviceaccount/ca.crt", f.read())
        with open(self.log, "w") as log:
            self.watcher = subprocess.Popen([*self.program(), *words], stderr=log)

    def begin_serving(self):
        if self.proxy:
            self.plane.faults.append(f"{self.name}: sluice starts while kube-proxy runs")
        if self.proxy_rules and not self.checked and not self.sluice_rules:
            self.plane.faults.append(f"{self.name}: sluice replaces kube-proxy without a check")
        self.serves = self.sluice_rules = True

    def start(self, pod):
        """Returns its phase, and the state of its container."""
        name, job = pod["spec"]["containers"][0]["name"], pod["metadata"].get("labels", {}).get("sluice/errand")
        kind = "sluice" if name in ("sluice", "hand-over", "doctor", "table", "client") else "kube-proxy"
        if self.full and pod["spec"].get("priority", 0) < 2000000000:  # a kubelet makes room only for critical pods
            return "Failed", None
        if kind in self.no_image:
            return "Pending", {"waiting": {"reason": "ImagePullBackOff"}}
        if job == "doctor":
            return "Succeeded", {"terminated": {"exitCode": 0}}
        if job == "table":
            return self.run_with_modprobe_d(pod)
        if job == "hand-over":
            if not self.proxy:
                return "Running", {"running": {}}
            self.sluice_rules = False
            return "Succeeded", {"terminated": {"exitCode": 0}}
        self.pods[pod["metadata"]["name"]] = pod
        if name == "sluice":
            self.stop_sluice()
            self.sluice_pod = pod
            self.start_watcher()
        elif not job and name.startswith("kube-proxy"):
            self.stop_proxy()
            self.start_proxy()
            self.proxy_pod = pod
        return "Running", {"running": {}}

    def run_with_modprobe_d(self, pod):
        """The real program, without capabilities. It finds ip_vs loaded with the default size."""
        spec, container = pod["spec"], pod["spec"]["containers"][0]
        if ([volume["hostPath"]["path"] for volume in spec["volumes"]], container["securityContext"]["capabilities"]) != (
                ["/etc/modprobe.d"], {"drop": ["ALL"]}):
            self.plane.faults.append(f"{self.name}: the pod for /etc/modprobe.d has other rights")
        if self.read_only:
            return "Pending", {"waiting": {"reason": "CreateContainerError", "message": "read-only file system"}}
        done = subprocess.run([*self.enter, "unshare", "--mount", "sh", "-ec", WITH_MODPROBE_D, self.modprobe_d,
                               self.plane.sluice, *container["args"]],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.plane.logs[pod["metadata"]["name"]] = done.stdout
        return "Failed" if done.returncode else "Succeeded", {"terminated": {"exitCode": done.returncode}}

    def stop_sluice(self):
        end(self.watcher)
        self.watcher = self.sluice_pod = None
        self.serves = False

    def remove(self, name):
        pod = self.pods.pop(name, None)
        if pod and pod is self.proxy_pod:
            self.stop_proxy()
        if pod and pod is self.sluice_pod:
            self.stop_sluice()

    def step(self, labels):
        if self.watcher and self.watcher.poll() is not None:
            self.watcher = None
            with open(self.log) as f:
                log = f.read()
            if re.search(r"serve reason=.*\n.*another sluice is running", log):
                self.begin_serving()
            else:
                self.plane.faults.append(f"{self.name}: sluice has ended: {log}")
                self.sluice_pod = None
        if self.serves and "sluice/back" in labels:
            self.serves, self.leaves = False, True
        if self.proxy or "sluice/back" not in labels:
            self.leaves = False
        if self.sluice_pod and not (self.serves or self.leaves or self.watcher):
            self.start_watcher()
        if self.watcher and self.proxy:
            self.sluice_rules = False
        self.alone_since = self.alone_since or time.monotonic() if self.state() == "-" else None

    def execute(self, words, text=""):
        """Returns the exit code, the output and the errors."""
        if words[0] == "iptables-nft-save":
            return 0, RULES * self.proxy_rules, ""
        if words[0] == "iptables-nft-restore":
            self.proxy_rules = bool(self.proxy)
            return 0, "", ""
        if words[0] == "nft":
            return (0, "", "") if self.sluice_rules else (1, "", "Error: No such file or directory")
        if words[0] != "sluice":
            return 1, "", "executable file not found in $PATH"
        if words[1] == "doctor":
            self.checked = True
            return says({"checks": []})
        if words[1] == "plan":
            return says({"connectionsCut": 0, "problems": []})
        if words[1] == "probe" and words[2] != "up":
            return says({}, 1, "sluice: connect: Connection timed out") if self.cut_off and self.serves else says({})
        if words[1] == "probe" and self.serves:
            return says({"state": "serving"})
        if words[1] == "probe" and self.leaves:
            return says({"state": "watching", "reason": "HandedBack", "text": "no kube-proxy works", "handOver": "waiting"})
        if words[1] == "status" and self.serves:
            return says({"summary": {"ok": True}, "problems": []}) if "--output=json" in words else (0, "OK", "")
        done = subprocess.run([*self.program(), *words[1:]], input=text, capture_output=True, text=True)
        return done.returncode, done.stdout, done.stderr
