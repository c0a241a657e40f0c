#!/usr/bin/python3 -B
"""write.py PROGRAM FOLDER WORD...: makes a version of sluice write its files, and copies them to FOLDER.
Run it only in a virtual machine, as README.md shows: it replaces /etc/sluice and /var/lib/sluice.

    journal, history, last-good, trial    the files to keep
    lasting                               those that 2.0.0 adds: operator drains, and the texts of sound files
    routing                               the program has direct routing
    wide                                  it also has all that 1.1.0 has, such as marks, all ports and named drains"""
import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import rig

INPUTS = Path(__file__).resolve().parent / "inputs"
ETC, RUN, STATE = Path("/etc/sluice"), Path("/run/sluice"), Path("/var/lib/sluice")
OPTIONS = f"--manifests {ETC} --hostname-override node1 --cluster-cidr 10.244.0.0/16,fd00:244::/64 --address-linger 10m"
NAMED = """apiVersion: sluice/v1
servers: {app1: 10.244.0.6, app2: 10.244.0.7, dead: 10.244.0.99}
services:
  app: {address: 192.0.2.30, ports: 8080, servers: [app1, app2, dead], drain-until: empty,
        health-check: tcp, health-check-interval: 1s, health-check-timeout: 1s, health-check-fall: 2}
  voice: {address: [192.0.2.40, "2001:db8::40"], firewall-mark: 7, ports: [8080, 10000-20000/udp],
          servers: [10.244.0.2, 10.244.0.3, "fd00:244::2"]}
  all-ports: {address: 192.0.2.42, ports: all, persistence: 1m, servers: 10.244.0.2}
"""
TRIAL = "apiVersion: sluice/v1\nservices:\n  web: {address: 192.0.2.10, ports: 80:8080/tcp, servers: 10.244.0.2}\n"


def keep(*paths: Path) -> None:
    for path in paths:
        copy = folder / path.relative_to("/")
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, copy)


def put(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    Path("/etc/next").write_text(text)
    os.rename("/etc/next", path)


def sluice(line: str) -> str:
    return subprocess.run([program, *line.split()], stdout=subprocess.PIPE, text=True, check=True).stdout


def start() -> rig.Daemon:
    daemon = rig.Daemon(tempfile.mkdtemp())
    daemon.launch([program, "run", *OPTIONS.split()])
    await_log(daemon, "serve")
    return daemon


def await_log(daemon: rig.Daemon, text: str) -> None:
    rig.until(lambda: text in daemon.log(), daemon.log, pause_s=0.3)
    time.sleep(4)  # for the rest of that pass, and for checks


def empty_folders() -> None:
    for path in ETC, RUN, STATE:
        shutil.rmtree(path, ignore_errors=True)
        path.mkdir()


def pods(name: str, *addresses: str) -> rig.Object:
    endpoints = [{**rig.endpoint(ip, "node1"), "targetRef": {"kind": "Pod", "uid": "pod-" + ip[-1]}} for ip in addresses]
    family = rig.family_of(addresses[0])
    return rig.slice_object(name, [{"port": 8080}], endpoints, family, f"-{family}",
                            {"endpoints.kubernetes.io/last-change-trigger-time": f"2026-03-04T05:06:0{len(addresses)}Z"})


def local_service(name: str, n: int) -> rig.Object:
    return rig.service_object(name, [f"10.96.0.{n}"], [{"port": 80, "nodePort": 30000 + n}], [f"203.0.113.{n}"],
                              type="LoadBalancer", externalTrafficPolicy="Local", healthCheckNodePort=31000 + n)


def objects(edited: bool, routed: bool = False) -> list[rig.Object]:
    """The edit removes a backend of each Service, and deletes two Services."""
    left = slice(1 if edited else 2)
    v4, v6 = ["10.244.0.2", "10.244.0.3"][left], ["fd00:244::2", "fd00:244::3"][left]
    limits = {"sluice/drain-limit": "10m", "sluice/service-drain-limit": "none", "sluice/drain-until": "ignore-time-wait"}
    made = [rig.service_object("web", ["10.96.0.10", "fd00:96::10"], [{"port": 80}], ["203.0.113.10"], limits,
                               type="LoadBalancer", loadBalancerSourceRanges=["198.51.100.0/24"]),
            pods("web", *v4), pods("web", *v6), local_service("local", 11), pods("local", *v4),
            *rig.service("signal", "10.96.0.14", ["10.244.0.4"], 3868, protocol="SCTP")]
    if not edited:
        made += [local_service("old", 12), pods("old", "10.244.0.2"),
                 *rig.service("dns", "10.96.0.13", ["10.244.0.2"], 53, protocol="UDP")]
    if "routing" in words:
        for name, address, direct in ("direct", "10.96.0.16", True), ("changing", "10.96.0.15", routed):
            made += rig.service(name, address, ["10.244.0.5"], 8080, annotations={"sluice/forwarding": "route"} if direct else {})
    return made


def write_journal_and_history() -> None:
    empty_folders()
    rig.write_manifest(f"{ETC}/all.json", objects(edited=False))
    if "wide" in words:
        put(ETC / "named.yaml", NAMED)
    daemon = start()
    targets = [(client, "10.96.0.10", 80), (client, "fd00:96::10", 80)]
    targets += [(client_pod, "203.0.113.11", 80), (client_pod, "203.0.113.12", 80)]
    targets += [(client, "10.96.0.15", 8080)] * ("routing" in words) + [(client, "192.0.2.40", 8080)] * ("wide" in words)
    try:
        connections = [rig.connect(space, (address, port)) for space, address, port in targets for _ in range(2)]
    except OSError as error:
        sys.exit(f"{daemon.log()}a client cannot connect: {error}")
    rig.write_manifest(f"{ETC}/all.json", objects(edited=True, routed=True))
    await_log(daemon, "drain")
    if "routing" in words:  # the second entry of that server drains on the way back
        pod.ip(rig.address_lines("lo", ["10.96.0.15"]))
        rig.sysctl("ipv4/conf/pods/accept_local", 1)  # its replies pass the node
        connections.append(rig.connect(client, ("10.96.0.15", 8080)))
        rig.write_manifest(f"{ETC}/all.json", objects(edited=True))
    for line in ("drain 10.244.0.4", "drain 10.244.0.8:8080 --service default/web --limit 1h", "drain fd00:244::8 --limit none",
                 "drain 10.244.0.9"):
        sluice(line + " --force")
    sluice("undrain 10.244.0.9")
    if "wide" in words:
        put(ETC / "named.yaml", NAMED.replace("10.244.0.3, ", ""))
        for line in "drain app2", "drain app1 --service default/app", "drain 10.244.0.6 --service default/app":
            sluice(line + " --force")
    time.sleep(4)
    daemon.stop()
    keep(*(RUN / name for name in ("journal", "history") if name in words))
    for connection in connections:
        connection.close()


@contextlib.contextmanager
def own_machine_id() -> Iterator[None]:
    Path("/etc/machine-id").touch()
    with tempfile.NamedTemporaryFile("w", dir=folder) as machine_id:  # an id on the machine's overlay would not count
        print("0123456789abcdef" * 2, file=machine_id, flush=True)
        rig.run(f"mount --bind {machine_id.name} /etc/machine-id")
        yield
        rig.run("umount /etc/machine-id")


def write_last_good() -> None:
    empty_folders()
    with own_machine_id():
        files = {name: (INPUTS / name).read_text() for name in ["long.yaml", "short.yaml"] + ["wide.yaml"] * ("wide" in words)}
        short = "apiVersion: sluice/v1\nservices:\n  %s: {address: %s, ports: 80, servers: 10.244.0.2%s}\n"
        files["scheduler.yaml"] = short % ("typo", "192.0.2.50", ", scheduler: lc")
        files["twice-first.yaml"] = short % ("twice", "192.0.2.51", "")
        for name, text in files.items():
            put(ETC / name, text)
        os.environ["STATE_DIRECTORY"] = str(STATE)
        daemon = start()
        put(ETC / "twice.yaml", short % ("twice", "192.0.2.52", ""))
        time.sleep(3)
        for name in files.keys() - {"scheduler.yaml", "twice-first.yaml"} | {"twice.yaml"}:
            put(ETC / name, f"{name}: [is cut off\n")
        put(ETC / "scheduler.yaml", short % ("typo", "192.0.2.50", ", scheduler: lcc"))
        put(ETC / "never-good.yaml", short % ("unread", "192.0.2.530", ""))
        await_log(daemon, "never-good.yaml")
        daemon.stop()
        keep(*ETC.iterdir(), *STATE.glob("last-good-*"), Path("/etc/machine-id"))


def write_lasting() -> None:
    """One drain outlasts a boot. At the end, an operator breaks a file while sluice is stopped."""
    empty_folders()
    with own_machine_id():
        put(ETC / "named.yaml", NAMED)
        os.environ["STATE_DIRECTORY"] = str(STATE)
        daemon = start()
        sluice("drain app2 --force")
        daemon.stop()
        shutil.rmtree(RUN)
        daemon = start()
        for line in ("drain app1 --service default/app", "drain 10.244.0.6 --service default/app", "drain 10.244.0.9",
                     "drain 10.244.0.8:8080 --service default/web --limit 1h", "drain [fd00:244::8]:80 --limit none"):
            sluice(line + " --force")
        sluice("undrain 10.244.0.9")
        daemon.stop()
        put(ETC / "named.yaml", "named.yaml: [is cut off\n")
        keep(*ETC.iterdir(), *STATE.iterdir(), Path("/etc/machine-id"))


def write_trial() -> None:
    """With the step of `sluice take-over` that writes the record. Then an operator replaces a server in keepalived's file."""
    conf, manifests = Path("/etc/keepalived/keepalived.conf"), Path("/etc/lvs.yaml")
    text = "".join((INPUTS / name).read_text() for name in ["keepalived.conf"] + ["keepalived-marks.conf"] * ("wide" in words))
    put(conf, text)
    put(manifests, TRIAL)
    sluice(f"switch-step reset-edits {conf} --manifests {manifests}")
    put(conf, text.replace("10.244.0.2", "10.244.0.9"))
    keep(conf, manifests, Path("/var/lib/sluice-trial"))


if len(sys.argv) < 4:
    sys.exit(__doc__)
program, folder, words = sys.argv[1], Path(sys.argv[2]), sys.argv[3:]
if "journal" in words or "history" in words:
    client, client_pod, pod, node = rig.host(), rig.host(), rig.host(), rig.host(forwards=True)
    rig.link(node, "client", client, "198.51.100.", "2001:db8:1::")
    rig.link(node, "client-pod", client_pod, "10.244.1.")
    rig.link(node, "pods", pod, "10.244.0.", "fd00:244::")
    pod.ip(rig.address_lines("eth0", ["fd00:244::3", *(f"10.244.0.{n}" for n in range(3, 8))]))
    rig.serve(pod, 8080, "pod", dual_stack=True)
    write_journal_and_history()
if "last-good" in words:
    rig.host()
    write_last_good()
if "lasting" in words:
    rig.host()
    write_lasting()
if "trial" in words:
    write_trial()
