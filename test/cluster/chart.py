"""Installs and upgrades sluice by its chart, in the cluster of test/cluster/run."""
import json
import os
import subprocess

TREE = os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
CHART = os.path.join(TREE, "deploy/chart")
IMAGES = ("registry.example/sluice", "registry.example/other/sluice")  # the nodes have the image under both names
RELEASED = os.environ.get("RELEASED")  # with FROM: the tree of the last release
OLD_IMAGE = "registry.example/released/sluice"
WHERE = "--namespace=kube-system"
LIMIT = "--timeout=10m"


def output(*words, **more):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True, **more).stdout


def daemonset(field):
    return output("kubectl", "get", "daemonset/sluice", WHERE, "--ignore-not-found", "--output=jsonpath={%s}" % field)


def rolled_out():
    output("kubectl", "rollout", "status", "daemonset/sluice", WHERE, LIMIT)


def values():
    """$OPTIONS: more options of `sluice run`."""
    return "--set=image.repository=" + IMAGES[0], "--set-json=options=" + json.dumps(os.environ.get("OPTIONS", "").split())


def install(*more):
    """Returns what Helm prints, without waiting for the pods."""
    return output("helm", "install", "sluice", CHART, WHERE, *values(), *more)


def install_released():
    output("helm", "install", "sluice", RELEASED + "/deploy/chart", WHERE, *values(), "--set=image.repository=" + OLD_IMAGE)


def states():
    """What sluice says on each node: a pod is Ready while it watches too."""
    pods = output("kubectl", "get", "pods", WHERE, "--selector=app.kubernetes.io/name=sluice", "--output=name").split()
    return [subprocess.run(["kubectl", "exec", pod, WHERE, "--", "sluice", "probe", "ready"], capture_output=True, text=True)
            for pod in pods]


def serves(on=any):
    """On any node, or on all."""
    return on(state.returncode == 0 for state in states())


def change(*words):
    output("helm", "upgrade", "sluice", CHART, WHERE, "--reset-then-reuse-values", *words)
    rolled_out()


def upgrade():
    """To the other name of the image."""
    other = IMAGES[daemonset(".spec.template.spec.containers[0].image").startswith(IMAGES[0] + ":")]
    change("--set=image.repository=" + other)
    images = output("kubectl", "get", "pods", WHERE, "--selector=app.kubernetes.io/name=sluice",
                    "--output=jsonpath={.items[*].spec.containers[0].image}").split()
    assert images and all(image.startswith(other + ":") for image in images), images
