#!/usr/bin/python3 -B
"""A single director is upgraded from $RELEASED to $SLUICE under traffic, with each complete file that the release has in its
examples and guides. The file stays as it is. Of the steps in docs/releases.md, only one applies: drains get a limit.

    clients ── router ──┬── eth0 of the director
                        └── its eth1, and the servers that the file names

A case that ends in -with-a-mistake is upgraded while the release serves the file's last good version."""
import functools
import ipaddress
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

import yaml

import release
import rig
import talk

FILE = Path("/etc/sluice/all.yaml")
CHECK_PORTS = {(port, "tcp") for port in (80, 8008, 9200)}
SOME_PORT = "4000"  # of `all`
CLIENTS = [rig.both(f"198.51.100.{n}", f"2001:db8:3::{n}") for n in (2, 3, 4)]
WATCH_S = 35  # longer than a sync period, three default checks, and the release's failed-drain-limit
OPTIONS = {"for-directors": "--masquerade-all"}  # by page
REDIS_CLI = '#!/bin/sh\nif [ "$2" = {primary} ]; then echo master; else echo slave; fi\n'


def files():
    """The name of each case, its file, and the page that has the file. Those of a pair and of BGP have other tests."""
    root = release.tree()
    for path in sorted(root.glob("examples/*.yaml")):
        yield "examples-" + path.stem, path.read_text(), ""
    for path in root / "README.md", *sorted(root.glob("docs/**/*.md")), *sorted(root.glob("examples/*/README.md")):
        page, name = path.read_text(), path.parent.name if path.parent.parent.name == "examples" else path.stem.lower()
        for n, text in enumerate(re.findall(r"(?ms)^```yaml\n(apiVersion: sluice/v1\n.*?)^```", page)):
            if name != "several-directors":
                yield f"{name}-{n + 1}", text, page


def listed(value):
    return [str(each) for each in (value if isinstance(value, list) else [value])]


def ports_of(service):
    """The clients' port, the servers' port, and the protocol. A mark without ports has the rule of its page."""
    for word in listed(service.get("ports", [80, 443])):
        port, target, protocol = re.fullmatch(r"(\d+)(?:-\d+)?(?::(\d+))?(?:/(\w+))?", word.replace("all", SOME_PORT)).groups()
        yield int(port), int(target or port), protocol or "tcp"


def neighbour(address, number):
    """Another host of the same network."""
    return str(ipaddress.ip_interface(rig.on_link([address])[0]).network[number])


class Director(talk.World):
    """The thread stays on the director."""

    def __init__(self, folder, name, text, page):
        super().__init__(folder)
        talk.own_folders("/etc/sluice", "/etc/sluice-checks", "/var/lib/sluice", "/usr/local/bin")
        os.environ["STATE_DIRECTORY"] = "/var/lib/sluice"
        self.text, self.options, self.runner = text, OPTIONS.get(name.rpartition("-")[0], ""), None
        file = yaml.safe_load(text)
        self.service, = file["services"].values()
        self.addresses = listed(self.service["address"])
        names = [word.partition("=")[0] for word in self.service["servers"]]
        self.backends = {name: listed(file.get("servers", {}).get(name, name)) for name in names}
        self.wire()
        FILE.write_text(text)
        if "ports" not in self.service:
            rig.run("nft -f -", re.search(r"(?ms)^## Your own rule$.*?^```nft\n(.*?)^```", page)[1])
        if "script://" in text:
            shutil.copy(release.tree() / "examples/script-check/redis-primary", "/etc/sluice-checks")
            Path("/usr/local/bin/redis-cli").write_text(REDIS_CLI.format(primary=names[0]))
            rig.run("chmod 755 /usr/local/bin/redis-cli /etc/sluice-checks/redis-primary")

    def wire(self):
        is_direct = self.service.get("forwarding") == "route"
        networks, fronts = next(iter(self.backends.values())), rig.both("10.0.0.2", "2001:db8:4::2")
        self.client, router, director = rig.host(), rig.host(forwards=True), rig.host()
        rig.sysctl("ipv6/conf/all/forwarding", 1)  # sluice sets only that of IPv4
        self.router = router  # it would end with this function
        rig.link(router, "client", self.client, "198.51.100.", "2001:db8:3::")
        self.client.ip(rig.address_lines("eth0", [address for client in CLIENTS[1:] for address in client.values()]))
        rig.link(router, "director", director, "10.0.0.", "2001:db8:4::")
        router.ip(f"route add {address} via {fronts[rig.family_of(address)]}" for address in self.addresses)
        rig.add_bridge(director, "eth1", rig.on_link(neighbour(address, 1) for address in networks))
        gateways = [neighbour(address, 254 if is_direct else 1) for address in networks]
        if is_direct:
            rig.plug(director, "router", router, rig.on_link(gateways), bridge="eth1")
        ports = CHECK_PORTS | {(target, protocol) for _, target, protocol in ports_of(self.service)}
        for n, (name, addresses) in enumerate(self.backends.items()):
            space = rig.host()
            rig.sysctl("ipv4/conf/all/arp_ignore", 1)
            rig.sysctl("ipv4/conf/all/arp_announce", 2)
            rig.plug(director, f"server{n}", space, rig.on_link(addresses), gateways, "eth1")
            if is_direct:
                space.ip(rig.address_lines("lo", self.addresses))
            self.servers.add(space, name, addresses + self.addresses * is_direct, ports)
        director.enter()
        self.servers.start()

    def ways(self, clients):
        return [talk.Way(self.client, client[rig.family_of(address)], address, port, protocol)
                for address in self.addresses for port, _, protocol in ports_of(self.service) for client in clients]

    def start(self):
        if "script://" in self.text:
            self.runner = subprocess.Popen([os.environ["SLUICE"], "run-checks"])
        self.sluice.start("--manifests /etc/sluice " + self.options)
        self.sluice.await_ready()

    def stop(self):
        super().stop()
        if self.runner:
            self.runner.terminate()
            self.runner.wait()

    def write(self, text, problems):
        def reasons():
            return [problem["reason"] for problem in self.sluice.request("GET /v1/status")["problems"]]

        FILE.write_text(text)
        rig.until(lambda: ("FileMistake" in reasons()) == problems, lambda: f"the problems are {reasons()}", pause_s=0.5)


def upgrade(d, has_mistake):
    """The drained server has connections and a sticky client, unless it is a replica or a backup."""
    d.start()
    time.sleep(6)  # the first checks
    # Without a mark, the release's own drain ends the sessions of UDP.
    sticky = [way for way in d.ways(CLIENTS[1:]) if way.protocol == "tcp" or "firewall-mark" in d.service]
    clients = talk.Clients(d.servers, d.ways(CLIENTS[:1]), sticky if "persistence" in d.service else [])
    homes = clients.homes()
    serving = [*clients.held.values(), *homes] or list(d.backends)
    drained = serving[0] if len(set(serving)) > 1 else list(d.backends)[-1]
    d.sh(f"sluice drain {drained} --limit 1h")
    if has_mistake:
        d.write("services: [", True)
    time.sleep(5)  # a name server gets time for its last answers

    d.upgrade(clients, WATCH_S)
    assert drained not in clients.answers, f"{drained} has got new clients"
    assert (now := clients.homes()) == homes, f"sticky clients have moved from {homes} to {now}"
    if has_mistake:
        d.write(d.text, False)
    d.sh(f"sluice undrain {drained}")
    clients.round()
    if drained in serving and not homes:
        rig.until(lambda: clients.call(clients.ways[0]) == drained, f"{drained} does not return", pause_s=0.5)


def passes(name):
    plain = name.removesuffix("-with-a-mistake")
    return rig.play(name, lambda folder: Director(folder, plain, *FILES[plain]),
                    functools.partial(upgrade, has_mistake=plain != name))


FILES = {name: (text, page) for name, text, page in files()}
sys.exit(rig.main(__doc__, [*FILES, "examples-web-with-a-mistake", "several-ports-1-with-a-mistake"], passes))
