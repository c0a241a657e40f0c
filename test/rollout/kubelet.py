#!/usr/bin/env python3
"""A real kubelet with static pods, and sluice with manifests: which forms of the hook hold their pod, and what is
said of the others?

KUBELET=PATH SLUICE=PATH kubelet.py; as root, in a virtual machine. Needs containerd, crun, the CNI plugins and a static busybox.
The node is dual-stack, with IPv6 first. On user-mode Linux, /proc/cpuinfo needs the line that test/cluster/machine adds."""
import hashlib
import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request

FOLDER = tempfile.mkdtemp()
IMAGE = "registry.example/box:1"
NODE = {"IPv4": "172.30.0.11", "IPv6": "fd00:30::11"}
SUCCESSOR = {"IPv4": "10.244.9.9", "IPv6": "fd00:244:9::9"}
QUIET = "/quiet?timeout=5m"
HOOK = {"httpGet": {"port": 10261, "path": QUIET}}
HOST = {"hostNetwork": True}
# name: its hook, the families of its Services, more of its spec
HELD = {
    "control": (HOOK, ["IPv4"], {}),
    "both-families": (HOOK, ["IPv4", "IPv6"], {}),
    "from-inside": ({"exec": {"command": ["/busybox", "wget", "-O-", "http://[%s]:10256%s" % (NODE["IPv6"], QUIET)]}}, ["IPv6"],
                    {}),
    "loopback": ({"httpGet": {"host": "127.0.0.1", "port": 10261, "path": QUIET + "&port=8080"}}, ["IPv4"], HOST),
    "wrong-path": ({"httpGet": {"port": 10261, "path": "/quite?timeout=5m"}}, ["IPv4"], {}),
}
NOT_REACHED = {"only-ipv6": (HOOK, ["IPv6"], {}), "host-network": (HOOK, [], HOST)}
PODS = {**HELD, **NOT_REACHED, "liveness": (HOOK, ["IPv4"], {})}
started = []


def write(path, thing):
    path = os.path.join(FOLDER, path)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(FOLDER + "/new", "w") as f:
        f.write(thing if isinstance(thing, str) else json.dumps(thing))
    os.rename(FOLDER + "/new", path)


def output(command):
    return subprocess.run(command, shell=True, capture_output=True, text=True).stdout


def start(name, command):
    with open("%s/%s.log" % (FOLDER, name), "w") as f:
        started.append(subprocess.Popen("exec " + command, shell=True, stdout=f, stderr=f))


def log(name):
    with open("%s/%s.log" % (FOLDER, name)) as f:
        return f.read()


def logged(name, *words):
    return any(all(word in line for word in words) for line in log(name).splitlines())


def until(what, condition, timeout=200):
    end = time.time() + timeout
    while not condition():
        if time.time() > end or any(process.poll() is not None for process in started):
            sys.exit("FAIL %s\n%s" % (what, "\n".join(log(n[:-4])[-3000:] for n in os.listdir(FOLDER) if n.endswith(".log"))))
        time.sleep(0.5)
    print("ok   " + what, flush=True)


def tar(entries):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for name, data in entries.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(data), 0o755
            archive.addfile(entry, io.BytesIO(data))
    return out.getvalue()


def start_containerd():
    with open(shutil.which("busybox"), "rb") as f:
        layer = tar({"busybox": f.read()})
    config = {"architecture": "amd64", "os": "linux", "config": {"Entrypoint": ["/busybox", "sleep", "9999"]},
              "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest()]}}
    manifest = [{"Config": "c.json", "RepoTags": [IMAGE], "Layers": ["l.tar"]}]
    with open(FOLDER + "/image.tar", "wb") as f:
        f.write(tar({"l.tar": layer, "c.json": json.dumps(config).encode(), "manifest.json": json.dumps(manifest).encode()}))
    write("cni/10.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [{
        "type": "bridge", "bridge": "cni0", "isGateway": True, "ipam": {
            "type": "host-local", "ranges": [[{"subnet": "fd00:244::/64"}], [{"subnet": "10.244.1.0/24"}]],
            "routes": [{"dst": "::/0"}, {"dst": "0.0.0.0/0"}]}}]})
    write("containerd.toml", """version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "%s"
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "%s/cni" }
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = { BinaryName = "crun" }
""" % (IMAGE, FOLDER))
    start("containerd", "containerd --config %s/containerd.toml" % FOLDER)
    until("containerd runs", lambda: os.path.exists("/run/containerd/containerd.sock"))
    subprocess.run("ctr -n k8s.io images import %s/image.tar >/dev/null" % FOLDER, shell=True, check=True)


def start_kubelet():
    write("kubelet.json", {
        "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "cgroupDriver": "cgroupfs",
        "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False, "enableServer": False, "readOnlyPort": 10255,
        "address": "127.0.0.1", "authentication": {"webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
        "staticPodPath": FOLDER + "/pods", "evictionHard": {"memory.available": "10Mi"}, "imageGCHighThresholdPercent": 100,
        "resolvConf": "", "makeIPTablesUtilChains": False})
    os.makedirs(FOLDER + "/out")
    for name, (hook, _, more) in PODS.items():
        script = "trap ': >/out/%s; exit' TERM; /busybox sleep 9999 & wait" % name
        container = {"name": "c", "image": IMAGE, "imagePullPolicy": "Never", "lifecycle": {"preStop": hook},
                     "command": ["/busybox", "sh", "-c", script], "volumeMounts": [{"name": "out", "mountPath": "/out"}]}
        if name == "liveness":
            container["livenessProbe"] = {"exec": {"command": ["/busybox", "test", "!", "-e", "/out/sick"]},
                                          "periodSeconds": 10, "timeoutSeconds": 60, "failureThreshold": 1}
        write("pods/%s.json" % name, {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {
            "containers": [container], "volumes": [{"name": "out", "hostPath": {"path": FOLDER + "/out"}}],
            "terminationGracePeriodSeconds": 400, **more}})
    start("kubelet", "%s --config %s/kubelet.json --node-ip %s,%s --housekeeping-interval 1m -v 3 --container-runtime-endpoint "
          "unix:///run/containerd/containerd.sock" % (os.environ["KUBELET"], FOLDER, NODE["IPv6"], NODE["IPv4"]))


def running():
    """The addresses of each pod that runs, by family."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://127.0.0.1:10255/pods") as answer:
            pods = json.load(answer)["items"] or []
    except OSError:
        return {}
    return {pod["metadata"]["name"][:-len("-node1")]: {**NODE, **{"IPv6" if ":" in entry["ip"] else "IPv4": entry["ip"]
                                                                  for entry in pod["status"].get("podIPs", [])}}
            for pod in pods if pod["status"].get("phase") == "Running"}


def publish(name, addresses, terminating=False, successor=False):
    for family in PODS[name][1]:
        service = "%s-%s" % (name, family.lower())
        ip = ("fd00:96::%d" if family == "IPv6" else "10.96.0.%d") % (10 + list(PODS).index(name))
        endpoints = [{"addresses": [addresses[family]], "nodeName": "node1",
                      "targetRef": {"kind": "Pod", "name": name, "uid": name},
                      "conditions": {"ready": not terminating, "serving": True, "terminating": terminating}}]
        write("manifests/%s.json" % service, {"apiVersion": "v1", "kind": "Service", "metadata": {"name": service}, "spec": {
            "clusterIP": ip, "ipFamilies": [family], "ports": [{"name": "p", "port": 80}]}})
        write("manifests/%s-1.json" % service, {
            "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": family,
            "ports": [{"name": "p", "port": 8080}],
            "metadata": {"name": service, "labels": {"kubernetes.io/service-name": service}},
            "endpoints": endpoints + [{"addresses": [SUCCESSOR[family]]}] * successor})


def is_told(name):
    return os.path.exists("%s/out/%s" % (FOLDER, name))


def try_hooks():
    addresses = running()
    for name in PODS:
        publish(name, addresses[name], terminating=name != "liveness")  # the last endpoint stays in use
    start("sluice", "%s run --manifests %s/manifests --hostname-override node1 --run-dir %s/run "
          "--healthz-bind-address 0.0.0.0:10256" % (os.environ["SLUICE"], FOLDER, FOLDER))
    until("sluice serves", lambda: logged("sluice", "hook-pods", addresses["liveness"]["IPv4"]))
    write("out/sick", "")
    for name in {**HELD, **NOT_REACHED}:
        os.remove("%s/pods/%s.json" % (FOLDER, name))
    for name in NOT_REACHED:
        until(name + ": the kubelet reports that the hook failed",
              lambda: is_told(name) and logged("kubelet", "PreStop hook failed", "default/%s-node1" % name))
    until("liveness: the hook ends early, with its reason",
          lambda: is_told("liveness") and logged("sluice", " warn ", "default/liveness-ipv4", "its pod is not being deleted"))
    for name, (_, families, _) in HELD.items():
        at = addresses[name][families[-1]] + (":8080" if name == "loopback" else "")
        until(name + ": the hook waits",
              lambda: at + " is quiet on 0 of 1" in output("%s drains --run-dir %s/run" % (os.environ["SLUICE"], FOLDER)))
        assert not is_told(name), name
        publish(name, addresses[name], terminating=True, successor=True)
        until(name + ": and ends when the pod is quiet", lambda: is_told(name))
    until("wrong-path: is reported", lambda: logged("sluice", " warn ", "default/wrong-path-ipv4", "is neither /quiet"))
    assert log("sluice").count("the hook of") == 2, log("sluice")


def main():
    subprocess.run("""set -e; hostname node1; ip link set lo up; mount --make-rshared /
        sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0
        ip link add lan type dummy; ip addr add %s/24 dev lan; ip addr add %s/64 dev lan nodad; ip link set lan up
        ip route add default via 172.30.0.1; ip route add default via fd00:30::1
        for d in containerd kubelet; do mkdir -p /var/lib/$d; mount -t tmpfs -o mode=755 $d /var/lib/$d; done
        modprobe -qa overlay veth bridge || true""" % (NODE["IPv4"], NODE["IPv6"]), shell=True, check=True)
    try:
        start_containerd()
        start_kubelet()
        until("the pods run", lambda: len(running()) == len(PODS), 300)
        try_hooks()
    finally:
        for process in started:
            process.kill()


if __name__ == "__main__":
    main()
