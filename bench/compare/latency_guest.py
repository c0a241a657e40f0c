"""latency_guest.py JOB: one proxy, its clients and its pods, in a virtual machine. JOB is JSON, from latency.py.

It prints a line of JSON for each run."""
import contextlib
import json
import random
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any, Iterator

import layout
import rig
from latency_load import CASES, JOINS_AT, PODS, PORT, Case, Clients, draw, figure

CLIENT_NETWORK, POD_NETWORK = "10.244.0.", "10.244.1."
POD_ADDRESSES = [f"{POD_NETWORK}{11 + pod}" for pod in range(PODS)]
SETTLE = 5  # seconds; kube-proxy syncs at most once a second
FORGET = 12  # seconds; IPVS counts a connection for 10 after its reset

# One worker that sleeps is a server that works on one request at a time. The sleep costs the shared processor nothing.
NGINX = """load_module %(module)s;
daemon off; master_process off; pid %(folder)s/%(address)s.pid;
events { worker_connections 1000; }
http {
    access_log off; keepalive_timeout 1h; keepalive_requests 1000000;
    client_body_temp_path %(folder)s; proxy_temp_path %(folder)s; fastcgi_temp_path %(folder)s;
    uwsgi_temp_path %(folder)s; scgi_temp_path %(folder)s;
    server { listen %(address)s:8080; location / { %(work)s } }
}"""
GOOD_WORK = "echo_blocking_sleep $arg_usual; echo ok;"
ODD_WORK = {"slow": "echo_blocking_sleep $arg_slow; echo ok;", "failing": "return 503;"}


class World:
    def __init__(self, job: dict[str, Any], folder: str) -> None:
        self.folder, self.module, self.services = folder, job["module"], 0
        self.clients, self.pods, self.node = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.node, "clients", self.clients, CLIENT_NETWORK)
        rig.link(self.node, "pods", self.pods, POD_NETWORK)
        self.pods.ip(rig.address_lines("eth0", POD_ADDRESSES))
        self.node.ip([f"route add default via {POD_NETWORK}2"])
        self.api, self.proxy = rig.Api(), rig.Daemon(folder)
        self.api.put_node(layout.NODE, [CLIENT_NETWORK + "1"])
        options = f"{self.api.options} --hostname-override {layout.NODE} --cluster-cidr 10.244.0.0/16"
        if job["scheduler"]:
            options += " --ipvs-scheduler " + job["scheduler"]
        # The proxy shares the only processor with pods and clients, so it gives way.
        if job["proxy"] == "sluice":
            self.proxy.start(options, job["program"], before=["nice"])
        else:
            self.proxy.launch(["nice", job["program"], "--proxy-mode", job["proxy"], "--conntrack-max-per-core=0",
                               *options.split()])

    def accepts(self, address: str, port: int) -> bool:
        assert self.proxy.is_running(), self.proxy.log()[-2000:]
        with self.clients.socket() as client:
            client.settimeout(1)
            rig.reset_on_close(client)
            return client.connect_ex((address, port)) == 0

    @contextlib.contextmanager
    def pod(self, address: str, work: str) -> Iterator[None]:
        path = Path(self.folder, address + ".conf")
        path.write_text(NGINX % {"module": self.module, "folder": self.folder, "address": address, "work": work})
        with self.pods.entered():
            server = subprocess.Popen(["nginx", "-e", "stderr", "-c", path])
        try:
            rig.until(lambda: self.accepts(address, 8080), "nginx does not start")
            yield
        finally:
            server.kill()
            server.wait()

    def serve(self, numbers: range, pods: list[str]) -> None:
        for number in numbers:
            self.api.put(*rig.service(f"app-{number}", layout.service_address(number), pods, node="another"))

    @contextlib.contextmanager
    def nodes(self, count: int, pods: list[str]) -> Iterator[range]:
        """A Service stands for a node: each has its own turn and its own counts. All are new, so no run affects another."""
        numbers = range(self.services, self.services + count)
        self.services += count
        self.serve(numbers, pods)
        rig.until(lambda: self.accepts(layout.service_address(numbers[-1]), PORT), self.proxy.log, 300, 1)
        time.sleep(SETTLE)
        yield numbers
        for number in numbers:
            self.api.say(f"del services app-{number}")
            self.api.say(f"del endpointslices app-{number}")

    def warm_up(self, addresses: list[str], seed: int) -> None:
        dice = random.Random(seed)
        for address in addresses:
            for _ in range(dice.randrange(PODS)):
                assert self.accepts(address, PORT), address + " does not answer"
        time.sleep(FORGET)

    def run(self, case: Case, seed: int) -> float:
        with contextlib.ExitStack() as stack:
            for address in POD_ADDRESSES[:-1]:
                stack.enter_context(self.pod(address, GOOD_WORK))
            stack.enter_context(self.pod(POD_ADDRESSES[-1], ODD_WORK.get(case.odd_pod, GOOD_WORK)))
            joins = case.odd_pod == "new"
            numbers = stack.enter_context(self.nodes(case.nodes, POD_ADDRESSES[:-1] if joins else POD_ADDRESSES))
            addresses = [layout.service_address(number) for number in numbers]
            if case.warmed_up:
                self.warm_up(addresses, seed)
            requests = draw(case, addresses, seed)
            if joins:
                threading.Timer(JOINS_AT, self.serve, (numbers, POD_ADDRESSES)).start()
            with self.clients.entered():
                answers = Clients(case.pools).play(requests)
        return figure(case, answers)


def main() -> None:
    job = json.loads(sys.argv[1])
    rig.run("modprobe -a nf_conntrack ip_vs ip_vs_" + (job["scheduler"] or "rr"))
    with tempfile.TemporaryDirectory() as folder:
        world = World(job, folder)
        for name in job["cases"]:
            for seed in range(1, job["seeds"] + 1):
                print(json.dumps({"case": name, "seed": seed, "figure": world.run(CASES[name], seed)}), flush=True)
        world.proxy.kill()


if __name__ == "__main__":
    main()
