#!/usr/bin/env python3
"""Measures sluice beside kube-proxy, in virtual machines that count instructions, and prints a table in Markdown.

The table has all results of the folder, also those of earlier runs. bench/README.md describes the rig.

environment:
  KUBERNETES  a folder with kube-apiserver and kube-proxy
  ETCD        etcd, if it is neither in that folder nor in PATH
  SLUICE      the program; by default it is built in BUILD (build)
  SUITE       the Debian suite whose kernel runs (bookworm)"""
import argparse
import hashlib
import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
import layout
import results
from api import Api
from results import Boot

HERE = Path(__file__).resolve().parent
TREE = HERE.parents[1]
BUILD = TREE / os.environ.get("BUILD", "build")
STEPS = ["start", "idle", "change", "burst", "endpoints", "large", "flows"]
STEPS_BY_CPUS = ["start", "idle", "endpoints", "flows"]
# QEMU counts each byte of a `rep movsb` as an instruction. Without these two features, programs copy in larger pieces.
MACHINE = ["--count", "--cpu", "max,-erms,-fsrm", "--net", "--mem", "6144"]
TIMED_OUT = 124
PROGRESS_PERIOD = 30


def say(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text, file=sys.stderr, flush=True)


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def program(path: str | Path, remedy: str) -> str:
    found = shutil.which(path)
    if not found:
        sys.exit(f"proxies: {path} is no program: {remedy}")
    return os.path.abspath(found)


def of_kubernetes(name: str) -> str:
    return program(Path(os.environ["KUBERNETES"], name).absolute(), f"set KUBERNETES to a folder that has {name}")


def etcd() -> str:
    return program(os.environ.get("ETCD") or shutil.which("etcd", path=os.environ["KUBERNETES"]) or "etcd", "set ETCD")


class Run:
    """One boot of the guest. Each figure is saved as it comes."""

    def __init__(self, boot: Boot, api: Api, folder: Path) -> None:
        self.boot, self.api, self.folder = boot, api, folder
        self.step, self.spent = "boot", 0
        self.began = self.said = time.monotonic()
        if boot.path(folder).exists() and (earlier := results.load(boot.path(folder))).checksum == boot.checksum:
            boot.figures = earlier.figures

    def say(self, text: str) -> None:
        self.said = time.monotonic()
        say(f"{self.boot.name()}: {self.step}: {text}")

    def hear(self, message: dict[str, Any]) -> None:
        if "order" in message:
            self.api.obey(message["order"], message["number"])
        elif "kernel" in message:
            self.boot.kernel = message["kernel"]
        elif "step" in message:
            self.step, self.spent = message["step"], 0
            self.say("begins")
        elif "figures" in message:
            self.boot.figures.update(message["figures"])
            self.boot.save(self.folder)
            self.say(", ".join(f"{name} {value:,}" for name, value in message["figures"].items()))
        elif "spent" in message:
            self.spent = message["spent"]
            if time.monotonic() - self.said > PROGRESS_PERIOD:
                self.say(f"{self.spent / 1e6:,.0f} million instructions so far")
        else:
            self.say(message["progress"])

    def measure(self, job: dict[str, Any], kernel: str, minutes: int) -> bool:
        self.say("begins")
        command = [str(TREE / "tools/vm-run"), "--kernel", kernel, *MACHINE, "--append", f"possible_cpus={self.boot.cpus}",
                   "--timeout", str(60 * minutes), "--", sys.executable, "-B", str(HERE / "guest.py"), json.dumps(job)]
        status = None
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as machine:
            try:
                for line in machine.stdout or ():
                    self.hear(json.loads(line))
                status = machine.wait()
            finally:
                machine.terminate()
                if status != 0:
                    how = "stopped" if status in (None, TIMED_OUT) else "failed"
                    self.boot.unfinished = (f"{how} after {(time.monotonic() - self.began) / 60:.0f} minutes, in the step "
                                            f"`{self.step}`, which had cost {self.spent / 1e6:,.0f} million by then")
                    self.say(self.boot.unfinished)
                self.boot.save(self.folder)
        self.api.undo()
        return status == 0


def numbers(text: str) -> list[int]:
    return sorted({int(word) for word in text.split(",")})


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/proxies", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("proxies", nargs="*", metavar="PROXY[:OPTIONS]", default=list(results.TITLES),
                        help="sluice, or a mode of kube-proxy: nftables, ipvs (default: all three)")
    parser.add_argument("--services", type=numbers, default=[1000, 10000], metavar="N,...", help="default: 1000,10000")
    parser.add_argument("--cpus", type=numbers, default=[1, 64], metavar="N,...",
                        help=f"possible CPUs; with more than one, only {', '.join(STEPS_BY_CPUS)} run (default: 1,64)")
    parser.add_argument("--steps", type=lambda text: text.split(","), default=STEPS, metavar="STEP,...",
                        help=f"after the start, only these of {', '.join(STEPS[1:])}")
    parser.add_argument("--limit", type=int, default=0, metavar="MINUTES", help="for each boot (default: none)")
    parser.add_argument("--results", type=Path, default=TREE / "out/proxies", metavar="FOLDER", help="default: out/proxies")
    parser.add_argument("--table", action="store_true", help="measure nothing")
    args = parser.parse_args()
    for name in (proxy.partition(":")[0] for proxy in args.proxies):
        if name not in results.TITLES:
            parser.error(f"unknown proxy {name}: use sluice, nftables or ipvs")
    for step in set(args.steps) - set(STEPS):
        parser.error(f"unknown step {step}: use {', '.join(STEPS)}")
    if args.services[0] < layout.FEWEST or args.services[-1] > layout.MOST:
        parser.error(f"--services: from {layout.FEWEST} to {layout.MOST}")
    if args.cpus[0] < 1 or args.limit < 0:
        parser.error("--cpus has to be positive, and --limit not negative")
    return args


def prepare(names: set[str]) -> dict[str, str]:
    """The program of each proxy."""
    programs = {name: of_kubernetes("kube-proxy") for name in names - {"sluice"}}
    subprocess.run([TREE / "tools/install-deps", "bench"], check=True, stdout=sys.stderr)
    os.environ["PATH"] = subprocess.check_output([TREE / "tools/unpacked"], text=True).strip() + ":" + os.environ["PATH"]
    own = "sluice" in names and "SLUICE" not in os.environ
    subprocess.run([TREE / "tools/build", "bench/queries", *["src/sluice"] * own], check=True, stdout=sys.stderr)
    if "sluice" in names:
        programs["sluice"] = program(os.environ.get("SLUICE", BUILD / "src/sluice"), "correct SLUICE, or unset it")
    return programs


def version(name: str, path: str) -> str:
    if name == "sluice":
        return output(path, "version").splitlines()[0]
    helper = output("nft" if name == "nftables" else "iptables", "--version").split()[:2]
    return f"kube-proxy {output(path, '--version').split()[-1]} with {' '.join(helper)}"


def measure_all(args: argparse.Namespace) -> bool:
    apiserver = of_kubernetes("kube-apiserver")
    programs = prepare({proxy.partition(":")[0] for proxy in args.proxies})
    kernel = output(TREE / "tools/kernel-of", os.environ.get("SUITE", "bookworm"))
    args.results.mkdir(parents=True, exist_ok=True)
    complete = True
    with tempfile.TemporaryDirectory(prefix="sluice-proxies.") as scratch:
        # Copies, so that a build during the run changes nothing
        programs = {name: shutil.copy(path, scratch) for name, path in programs.items()}
        api = Api(scratch, etcd(), apiserver)
        for services in args.services:
            try:
                say(f"the API server starts, for {services:,} Services")
                api.start(services, args.results, say)
                for cpus, proxy in itertools.product(args.cpus, args.proxies):
                    name, _, options = proxy.partition(":")
                    path = programs[name]
                    steps = [step for step in (STEPS if cpus == 1 else STEPS_BY_CPUS) if step in ("start", *args.steps)]
                    boot = Boot(proxy, services, cpus, version(name, path),
                                hashlib.sha256(Path(path).read_bytes() + kernel.encode()).hexdigest())
                    job = {"proxy": name, "program": path, "options": options.split(), "services": services, "cpus": cpus,
                           "steps": steps, "kubeconfig": api.kubeconfig, "api_port": api.port}
                    complete &= Run(boot, api, args.results).measure(job, kernel, args.limit)
            finally:
                api.stop()
    return complete


def main() -> int:
    args = arguments()
    if not args.table and not os.environ.get("KUBERNETES"):
        print("proxies: skipped: the comparison with kube-proxy needs KUBERNETES=FOLDER, with kube-apiserver and kube-proxy")
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        complete = args.table or measure_all(args)
    except KeyboardInterrupt:
        say(f"interrupted; --table shows what {args.results} has so far")
        return 130
    except subprocess.CalledProcessError as e:
        sys.exit(f"proxies: {e.cmd[0]} ended with status {e.returncode}")
    if not any(args.results.glob("*.json")):
        sys.exit(f"proxies: {args.results} has no results: run without --table first")
    print(results.report(args.results))
    return 0 if complete else 1


if __name__ == "__main__":
    sys.exit(main())
