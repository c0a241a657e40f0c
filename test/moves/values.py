"""The cases of test/moves/run that only render the chart, without a cluster, as Argo CD does."""
import json
import re
import shutil
import subprocess
import tempfile

from plane import TREE

CHART = TREE + "/deploy/chart"
DIGEST = "sha256:" + "1" * 64
API_SERVER = {"apiServer": "https://192.0.2.10:6443"}
# What the last release's manual or values.yaml describes. VERSION stands for its version.
VARIATIONS = [
    {},
    {"image": {"digest": DIGEST}},
    {"image": {"tag": "VERSION"}},
    {"image": {"tag": "VERSION", "digest": DIGEST}},
    {"image": {"repository": "example.test:5000/sluice", "tag": "ours"}, "imagePullSecrets": [{"name": "ours"}]},
    {"image": {"tag": "ours", "digest": DIGEST}},
    {**API_SERVER, "kubeProxy": {"antiAffinity": False}},
    {"options": ["--cluster-cidr=10.244.0.0/16,fd00:244::/48"], "dashboard": {"enabled": True},
     "podMonitor": {"enabled": True, "labels": {"release": "monitoring"}},
     "prometheusRule": {"enabled": True, "labels": {"release": "monitoring"}, "without": ["SluiceDrainOld"]}},
    {"updateStrategy": {"type": "OnDelete"}, "priorityClassName": "", "resources": {"limits": {"memory": "1Gi"}},
     "nodeSelector": {"pool": "a"}, "podLabels": {"a": "b"}, "podAnnotations": {"a": "b"}},
    {**API_SERVER, "kubeProxy": {"configMap": "kube-proxy-config", "configKey": "config"}},
    {"extraVolumes": [{"name": "a", "hostPath": {"path": "/etc/a"}}],
     "extraVolumeMounts": [{"name": "a", "mountPath": "/a"}]},
    {"priorityFrom": "take-over", "podMonitor": {"enabled": True, "job": "kube-proxy"}},
    {"keepKernelTableSize": True},
    {"keepKernelTableSize": True, "image": {"digest": DIGEST}},
    {"securityContext": {"seLinuxOptions": {"type": "my_t"}}},
    {"securityContext": {"capabilities": {"add": ["NET_ADMIN", "NET_RAW", "NET_BIND_SERVICE"]}}},
    {"securityContext": {"capabilities": {"add": ["DAC_OVERRIDE"]}}},
    {"flowSchema": True}]


def run(words, text=None):
    done = subprocess.run(words, input=text, text=True, capture_output=True, cwd=TREE)
    assert done.returncode == 0, done.stderr
    return done.stdout


def render(chart, values, *flags):
    text = run(["helm", "template", "sluice", chart, "--namespace=kube-system", *flags, "--values=-"], json.dumps(values))
    text = run(["kubectl", "label", "--local", "--filename=-", "--output=json", "a=b"], text)
    return json.loads("[" + text.replace("\n}\n{", "\n},{") + "]")


def pod_of(objects):
    return next(item for item in objects if item["kind"] == "DaemonSet")["spec"]["template"]["spec"]


def rights(objects):
    """In the API server. Who may list objects can read each."""
    found = {f"{verb} {resource}" for item in objects for rule in item.get("rules", [])
             for verb in rule["verbs"] for resource in rule["resources"]}
    return found | {right.replace("list ", "get ") for right in found}


def powers(spec):
    """On the node, of all containers."""
    found = {key for key in ("hostNetwork", "hostPID", "hostIPC") if spec.get(key)}
    paths = {volume["name"]: volume["hostPath"]["path"] for volume in spec["volumes"] if "hostPath" in volume}
    for container in spec.get("initContainers", []) + spec["containers"]:
        context = container["securityContext"]
        capabilities = context.get("capabilities", {})
        found |= {*capabilities.get("add", []), "SELinux type " + context.get("seLinuxOptions", {}).get("type", "")}
        found |= {name for name, holds in (("privileged", context.get("privileged")),
                                           ("escalation", context.get("allowPrivilegeEscalation", True)),
                                           ("default capabilities", capabilities.get("drop") != ["ALL"]),
                                           ("no seccomp", "seccompProfile" not in context)) if holds}
        found |= {("reads " if mount.get("readOnly") else "writes ") + paths[mount["name"]]
                  for mount in container.get("volumeMounts", []) if mount["name"] in paths}
    return found


def gains(before, now):
    return (powers(pod_of(now)) | rights(now)) - powers(pod_of(before)) - rights(before)


def complaint(old_chart, values, chart, *flags):
    """Empty if the chart does with these values what it must."""
    before = render(old_chart, values)
    try:
        now = render(chart, values, *flags)
    except AssertionError as refusal:
        return f"refused: {refusal}"
    return ", ".join("gains " + gain for gain in sorted(gains(before, now)))


def released_values():
    """The last release's values work with this chart, and gain no privilege."""
    complaints = []
    with tempfile.TemporaryDirectory() as folder:
        run(["sh", "-c", f'git archive --prefix=old/ "$(tools/released --commit):deploy/chart" | tar -x -C {folder}'])
        old_chart, reused = folder + "/old", shutil.copytree(CHART, folder + "/reused")
        with open(old_chart + "/Chart.yaml") as f:
            version = re.search(r"^version: (.*)", f.read(), re.M)[1]
        shutil.copy(old_chart + "/values.yaml", reused)
        for variation in VARIATIONS:
            values = json.loads(json.dumps(variation).replace("VERSION", version))
            # An edited copy of the old values.yaml; and the old defaults in place of the new, as with --reuse-values.
            for how, *chart in (("copied", CHART, f"--values={old_chart}/values.yaml"), ("reused", reused)):
                if text := complaint(old_chart, values, *chart):
                    complaints.append(f"{how}, {json.dumps(values)}: {text}")
    assert not complaints, "\n".join(complaints)


def capabilities():
    """The pod gets the capabilities that its values need, and no more."""
    for values, added in (("minReadySeconds=10", "NET_ADMIN NET_RAW NET_BIND_SERVICE"),
                          ("securityContext.capabilities.add={NET_BIND_SERVICE}", "NET_ADMIN NET_RAW NET_BIND_SERVICE"),
                          ("securityContext.capabilities.add={NET_ADMIN}", "NET_ADMIN NET_BIND_SERVICE"),
                          ("extraVolumes[0].name=a,extraVolumes[0].hostPath.path=/etc/a",
                           "NET_ADMIN NET_RAW DAC_OVERRIDE NET_BIND_SERVICE")):
        found = pod_of(render(CHART, {}, "--set=" + values))["containers"][0]["securityContext"]["capabilities"]
        assert found == {"add": added.split(), "drop": ["ALL"]}, (values, found)
