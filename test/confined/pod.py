"""The chart's pod as a static pod, without its service account, on a kernel that has loaded neither ip_vs nor nf_conntrack."""
import glob
import hashlib
import io
import json
import os
import shutil
import socket
import subprocess
import tarfile

import yaml
from rig import Api, run, until

IMAGE, PAUSE = "registry.example/sluice", "registry.example/pause:1"
SERVICE, BACKEND = ("10.96.0.80", 80), ("192.0.2.1", 8080)
LIMIT_S = 300
CONTAINERD = f"""version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{PAUSE}"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {{BinaryName = "{os.environ['RUNTIME']}"}}
"""
KUBELET = {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "staticPodPath": "/run/pods",
           "failSwapOn": False, "address": "127.0.0.1", "makeIPTablesUtilChains": False, "resolvConf": "",
           "imageGCHighThresholdPercent": 100, "evictionHard": {"memory.available": "10Mi"},
           "authentication": {"webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"}}


def read(path):
    with open(path, "rb") as f:
        return f.read()


def write(path, text):
    with open(path, "w") as f:
        f.write(text)


def archive(files):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as tar:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(data), 0o755
            tar.addfile(entry, io.BytesIO(data))
    return out.getvalue()


def pause_image():
    layer = archive({"busybox": read(shutil.which("busybox"))})
    config = {"architecture": run("dpkg --print-architecture").strip(), "os": "linux",
              "config": {"Entrypoint": ["/busybox", "sleep", "99999"]},
              "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest()]}}
    manifest = [{"Config": "config.json", "RepoTags": [PAUSE], "Layers": ["layer.tar"]}]
    return archive({"layer.tar": layer, "config.json": json.dumps(config).encode(),
                    "manifest.json": json.dumps(manifest).encode()})


def spawn(command):
    with open("/run/%s.log" % command.split()[0], "w") as log:
        subprocess.Popen(command.split(), stdout=log, stderr=log)


def start_node():
    run("mount --make-rshared /")
    run("mount -t securityfs none /sys/kernel/security")
    run("sysctl -w kernel.printk_ratelimit=0")
    run("ip -batch -", f"link set lo up\nlink add eth9 up type dummy\naddress add {BACKEND[0]}/24 dev eth9\n"
                       "route replace default dev eth9\n")
    for folder in ("/var/lib/containerd", "/var/lib/kubelet", "/run/pods"):
        run("mount --mkdir -t tmpfs none " + folder)
    if not os.path.exists("/sbin/apparmor_parser"):  # containerd looks only there
        os.symlink(shutil.which("apparmor_parser"), "/sbin/apparmor_parser")
        os.makedirs("/etc/apparmor", exist_ok=True)
        write("/etc/apparmor/parser.conf", "")
    write("/run/containerd.toml", CONTAINERD)
    write("/run/kubelet.json", json.dumps(KUBELET))
    spawn("containerd --config=/run/containerd.toml")
    until(lambda: os.path.exists("/run/containerd/containerd.sock"), "containerd does not start", LIMIT_S, 1)
    subprocess.run("ctr -n k8s.io images import -".split(), input=pause_image(), check=True, stdout=subprocess.DEVNULL)
    run(f"ctr -n k8s.io images import --base-name={IMAGE} out/image.tar")
    spawn(f"kubelet --config=/run/kubelet.json --hostname-override=node --node-ip={BACKEND[0]} --housekeeping-interval=1m")


def start_api():
    api = Api()
    api.put_node("node", [BACKEND[0]])
    api.put({"kind": "Service", "metadata": {"name": "web"}, "spec": {"clusterIP": SERVICE[0], "ports": [{"port": SERVICE[1]}]}},
            {"kind": "EndpointSlice", "metadata": {"name": "web", "labels": {"kubernetes.io/service-name": "web"}},
             "addressType": "IPv4", "endpoints": [{"addresses": [BACKEND[0]]}], "ports": [{"port": BACKEND[1]}]})
    return api


def start_pod(api):
    text = run(f"helm template sluice deploy/chart --show-only=templates/daemonset.yaml --set=image.repository={IMAGE} "
               "--set=image.pullPolicy=Never,apiServer=https://api.example:6443")
    spec = yaml.safe_load(text)["spec"]["template"]["spec"]
    del spec["serviceAccountName"]
    container = spec["containers"][0]
    container["args"] = [word for word in container["args"] if not word.startswith(("--master", "--serve=", "--api-server"))]
    container["args"] += [*api.options.split(), "--conntrack-min=1048576"]
    write("/run/pod.json", json.dumps({"apiVersion": "v1", "kind": "Pod", "spec": spec,
                                       "metadata": {"name": "sluice", "namespace": "kube-system"}}))
    shutil.copy("/run/pod.json", "/run/pods")


def connects():
    with socket.socket() as client:
        client.settimeout(2)
        return client.connect_ex(SERVICE) == 0


def logs():
    return run("tail -n 15 /run/kubelet.log " + " ".join(glob.glob("/var/log/pods/*/*/*.log")))


def main():
    start_node()
    start_pod(start_api())
    with socket.create_server(BACKEND):
        until(connects, logs, LIMIT_S, 2)
    pid = run("pgrep --oldest --exact sluice").strip()
    assert b"(enforce)" in read(f"/proc/{pid}/attr/current")
    assert int(read("/sys/module/ip_vs/parameters/conn_tab_bits")) > 12, logs()
    assert int(read("/sys/module/nf_conntrack/parameters/hashsize")) >= 262144, logs()
    assert read("/proc/sys/net/ipv4/vs/conntrack") == b"1\n", logs()
    denials = [line for line in run("dmesg").splitlines() if "DENIED" in line]
    assert not denials, denials
    print("1 passed, 0 failed")


main()
