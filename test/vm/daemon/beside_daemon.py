#!/usr/bin/python3 -B
"""What plan, config and history show beside a running sluice, and that advice fails nothing. $SLUICE is the program."""
import json
import os
import re
import shlex
import signal
import subprocess
import sys

import rig

BACKENDS = ["10.244.0.2", "10.244.0.3"]
PROXY_CONF = """apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
ipvs: {scheduler: lc, minSyncPeriod: 1s}
"""


class World:
    def __init__(self, folder: str) -> None:
        self.folder, self.sluice = folder, rig.Daemon(folder)
        self.node = rig.host(forwards=True)
        rig.link(self.node, "pods", rig.host(), "10.244.0.")
        self.node.enter()
        os.chdir(folder)
        os.mkdir("it's here")

    def start(self, *objects: dict) -> None:
        """With a relative path that a shell would split."""
        rig.write_manifest("it's here/all.json", list(objects))
        self.sluice.launch([*self.sluice.words("run --ipvs-scheduler=lc --masquerade-all"), "--manifests", "it's here"])
        self.sluice.await_ready()
        os.chdir("/")

    def passes(self, line: str) -> "subprocess.CompletedProcess[str]":
        done = self.sluice.command(line)
        assert done.returncode == 0, f"{line}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done

    def stop(self) -> None:
        os.chdir("/")
        self.sluice.stop()


def plan_takes_the_options_of_the_daemon(world: World) -> None:
    assert world.sluice.command("plan").returncode == 2
    world.start(*rig.service("web", "10.96.0.1", BACKENDS))
    done = world.passes("plan -o json")
    assert json.loads(done.stdout)["operations"] == [], done.stdout
    assert "options of the running sluice" in done.stderr and "--ipvs-scheduler=lc --masquerade-all" in done.stderr, done.stderr
    changes = json.loads(world.passes("plan -o json --ipvs-scheduler=sh").stdout)["operations"]
    assert [(change["operation"], change["scheduler"]) for change in changes] == [("vs-set", "sh")], changes

    rig.write_manifest(world.folder + "/other.json", rig.service("web", "10.96.0.1", BACKENDS))
    done = world.passes(f"plan -o json --manifests {world.folder}/other.json")
    assert "running sluice" not in done.stderr and '"scheduler":"rr"' in done.stdout.replace(" ", ""), done


def flags_of_a_plan_override_the_file_of_the_daemon(world: World) -> None:
    with open("proxy.conf", "w") as f:
        f.write(PROXY_CONF)
    rig.write_manifest("web.json", rig.service("web", "10.96.0.1", BACKENDS))
    world.sluice.start("--manifests=web.json --config=proxy.conf --ipvs-scheduler=wrr")
    world.sluice.await_ready()
    assert "ipvs.minSyncPeriod" in world.passes("plan --strict").stderr
    assert json.loads(world.passes("plan -o json --address-linger=1s").stdout)["operations"] == []
    assert json.loads(world.passes("plan -o json --ipvs-scheduler=sh").stdout)["operations"][0]["scheduler"] == "sh"


def plan_takes_the_options_of_a_watcher(world: World) -> None:
    api = rig.Api()
    try:
        node = rig.node_object("n1", ["10.244.0.1"])
        node["metadata"]["labels"] = {"sluice/back": "yes"}
        api.put(node, *rig.service("web", "10.96.0.1", BACKENDS))
        world.sluice.start(f"{api.options} --serve=if-given --hostname-override=n1 --ipvs-scheduler=lc")
        rig.until(lambda: "only watches" in world.sluice.says("status"), world.sluice.log)
        assert "scheduler lc" in world.passes("plan").stdout
        assert "flags" not in json.loads(world.passes("probe live -o json").stdout)
    finally:
        api.stop()


def on_a_terminal(words: list[str]) -> str:
    command = ["script", "--quiet", "--return", "--command", "NO_COLOR=1 " + shlex.join(words), "/dev/null"]
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True).stdout


def config_names_the_options_of_the_daemon(world: World) -> None:
    world.start(*rig.service("web", "10.96.0.1", BACKENDS))
    command = world.passes("config").stderr.splitlines()[-1].replace("sluice", '"$SLUICE"', 1)
    assert not subprocess.run(command, shell=True, capture_output=True, check=True).stderr
    assert not world.passes("config -o json").stderr
    shown = on_a_terminal(world.sluice.words("config"))
    assert re.search(r"(?m)^ipvs-scheduler +flag .* lc\s*$", shown), shown
    shown = on_a_terminal(world.sluice.words("config --ipvs-strict-arp"))
    assert re.search(r"(?m)^ipvs-scheduler +default .* rr\s*$", shown), shown
    done = subprocess.run(command + " -o json", shell=True, capture_output=True, text=True, check=True)
    values = {row["option"]: row["value"] for row in json.loads(done.stdout)}
    assert (values["ipvs-scheduler"], values["manifests"]) == ("lc", world.folder + "/it's here"), values

    world.sluice.process.send_signal(signal.SIGSTOP)
    try:
        assert "has not responded" in world.passes("config").stderr
    finally:
        world.sluice.process.send_signal(signal.SIGCONT)


def history_shows_all_services(world: World) -> None:
    world.start(*rig.service("web", "10.96.0.1", BACKENDS), *rig.service("wiki", "10.96.0.2", BACKENDS))
    for name in "web", "wiki":
        world.passes(f"drain {BACKENDS[0]} --service default/{name}")
    records = json.loads(world.passes("history -o json").stdout)["records"]
    assert [r["service"] for r in records if "no new connections" in r["text"]] == ["default/wiki", "default/web"], records
    assert "default/web" in world.passes("history -n default").stdout
    assert "default/" not in world.passes("history -n def").stdout
    assert world.sluice.command("history -n A&b").returncode == 2
    world.sluice.stop()
    assert "default/web" in world.passes("history").stdout


def advice_fails_nothing(world: World) -> None:
    world.start(*rig.service("dns", "10.96.0.1", BACKENDS, 53, protocol="UDP", annotations={"sluice/scheduler": "sed"}))
    assert "advice: default/dns: with the scheduler sed" in world.passes("status --brief").stdout
    assert "advice: default/dns" in world.passes("plan --strict --nodeport-addresses=127.0.0.0/8").stderr
    world.passes("reload")
    with world.node.socket() as client:
        client.connect(("127.0.0.1", 10249))
        assert 'sluice_problems{reason="NoEffect"} 0' in str(rig.http(client, "GET /metrics")[1])


def a_warning_fails_only_a_strict_plan(world: World) -> None:
    world.start(*rig.service("web", "10.96.0.1", BACKENDS, annotations={"sluice/health-check-fall": "2"}))
    assert "warning: default/web" in world.passes("status --brief").stdout
    world.passes("plan")
    assert world.sluice.command("plan --strict").returncode == 1
    assert world.sluice.log().count("has no effect") == 1, world.sluice.log()


def the_unit_has_no_capability_to_drop(world: World) -> None:
    """The unit forbids capset(2), so the daemon would warn."""
    with open(os.path.dirname(os.path.realpath(__file__)) + "/../../../deploy/sluice.service") as unit:
        names = re.search(r"^CapabilityBoundingSet=(.*)", unit.read(), re.MULTILINE)[1].split()
    bounds = "--bounding-set=-all" + "".join(",+" + name.removeprefix("CAP_").lower() for name in names)
    for source in "--manifests .", "--master http://127.0.0.1:1":
        process = world.sluice.start(source, before=["setpriv", bounds])
        rig.until(lambda: world.sluice.request("GET /v1/status"), "it does not start", pause_s=0.2)
        with open(f"/proc/{process.pid}/status") as status:
            sets = dict(re.findall(r"Cap(\w+):\s+(\w+)", status.read()))
        assert sets["Prm"] == sets["Bnd"], f"{source}: {sets}"
        world.sluice.stop()


CASES = rig.by_name(plan_takes_the_options_of_the_daemon, config_names_the_options_of_the_daemon, history_shows_all_services,
                    flags_of_a_plan_override_the_file_of_the_daemon, plan_takes_the_options_of_a_watcher,
                    advice_fails_nothing, a_warning_fails_only_a_strict_plan, the_unit_has_no_capability_to_drop)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
