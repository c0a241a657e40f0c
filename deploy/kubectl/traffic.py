"""Tests a move by traffic: from the node, from an ordinary pod on it, and from another node. A path counts only if it works
before the switch. Cluster IPs are those of the cluster's own Services, because applications may take a silent client amiss."""
from __future__ import annotations

import contextlib
from functools import partial
from typing import Callable, Iterator, NamedTuple

from binding import SYSTEM
from errand import INTERRUPTED, Errand, brief, template, wait
from facts import join
from kubectl import Failure, Json, Kubectl, Result
from proxies import Proxies, holds
from sluice_pod import SluicePod

TARGETS = 3  # of each kind
TRIES = 3
POD_STARTS = 60  # seconds; its image is on the node already
UNPRIVILEGED = {"runAsNonRoot": True, "runAsUser": 65534, "allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]},
                "readOnlyRootFilesystem": True, "seccompProfile": {"type": "RuntimeDefault"}}
NODE, POD, DNS, NODE_PORT = ("from this node to a cluster IP", "from a pod to a cluster IP with a remote backend",
                             "from a pod to the name server", "from another node to a node port")
BALANCER = "from a pod to a load balancer's address"
SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges"


class Port(NamedTuple):
    """A TCP port of a Service with ready endpoints."""
    addresses: list[str]  # cluster IPs with the port; none unless it is the cluster's own
    node_port: int  # 0: none
    is_local: bool  # by its external traffic policy
    places: list[str]  # of each endpoint: its node, or else its address
    balancers: list[str]  # load balancer addresses with the port
    is_restricted: bool  # source ranges or a NetworkPolicy may refuse the pod, depending on the proxy or the backend

    def remote_share(self, here: set[str]) -> float:
        return sum(place not in here for place in self.places) / len(self.places)


def balancer_addresses(service: Json) -> list[str]:
    """Those that a proxy serves."""
    families = {":" in one for one in service["spec"].get("clusterIPs", [])}
    return [one["ip"] for one in service.get("status", {}).get("loadBalancer", {}).get("ingress", [])
            if one.get("ip") and one.get("ipMode") != "Proxy" and (":" in one["ip"]) in families]


def is_restricted(service: Json, policies: list[Json], clients_namespace: str) -> bool:
    if service["spec"].get("loadBalancerSourceRanges") or service["metadata"].get("annotations", {}).get(SOURCE_RANGES):
        return True
    sides = {(service["metadata"]["namespace"], "Ingress"), (clients_namespace, "Egress")}
    return any((policy["metadata"]["namespace"], side) in sides for policy in policies for side in policy["spec"]["policyTypes"])


def find_ports(kubectl: Kubectl) -> list[Port]:
    """The API server's first, then DNS."""
    places: dict[tuple[str, str], list[str]] = {}
    for item in kubectl.permitted("endpointslices", "--all-namespaces"):
        key = item["metadata"]["namespace"], item["metadata"].get("labels", {}).get("kubernetes.io/service-name", "")
        places.setdefault(key, []).extend(one.get("nodeName") or one["addresses"][0] for one in item.get("endpoints") or []
                                          if one.get("conditions", {}).get("ready", True))
    found = []
    services = kubectl.permitted("services", "--all-namespaces")
    policies = kubectl.permitted("networkpolicies", "--all-namespaces") if any(map(balancer_addresses, services)) else []
    for service in services:
        key, spec = (service["metadata"]["namespace"], service["metadata"]["name"]), service["spec"]
        is_api = key == ("default", "kubernetes")
        addresses = [one for one in spec.get("clusterIPs", []) if one != "None" and (is_api or key[0] == SYSTEM)]
        balancers = balancer_addresses(service)
        found += [((not is_api, port["port"] != 53, key),
                   Port([join(address, port["port"]) for address in addresses], port.get("nodePort", 0),
                        spec.get("externalTrafficPolicy") == "Local", places[key],
                        [join(address, port["port"]) for address in balancers],
                        bool(balancers) and is_restricted(service, policies, kubectl.namespace)))
                  for port in spec.get("ports", []) if port["protocol"] == "TCP" and places.get(key)]
    return [port for _, port in sorted(found)]


class Path(NamedTuple):
    name: str
    probe: Callable[[], Result]

    def failure(self, tries: int) -> str | None:
        """Empty if it works. None if sluice could not be asked, which says nothing about the path."""
        said = None
        for _ in range(tries):
            with contextlib.suppress(Failure):
                result = self.probe()
                if isinstance(result.json(), dict):
                    said = result.err.removeprefix("sluice: ") if result.code else ""
            if said == "" or INTERRUPTED.is_set():
                break
        return said

    def first_failure(self, times: int) -> str | None:
        """Empty only if it works each time."""
        return next((said for said in (self.failure(1) for _ in range(times)) if said != ""), "")


@contextlib.contextmanager
def ordinary_pod(proxies: Proxies, node: str, timeout: float) -> Iterator[Errand | str]:
    """Of sluice's image, in the pod network; or why there is none. To stay, it waits for a daemon that never comes."""
    own = template(proxies.sluice)
    container = {key: own["containers"][0][key] for key in ("image", "imagePullPolicy") if key in own["containers"][0]}
    container.update(name="client", args=["probe", "live", "--timeout=1h"], securityContext=UNPRIVILEGED)
    keep = ("imagePullSecrets", "tolerations", "restartPolicy", "terminationGracePeriodSeconds", "automountServiceAccountToken",
            "serviceAccountName")
    spec: Json = dict({key: own[key] for key in keep if key in own}, containers=[container])
    with contextlib.ExitStack() as stack:
        pod: Errand | str
        try:
            pod = errand = stack.enter_context(brief(proxies.kubectl, proxies.sluice, node, "client", spec))
            wait(lambda: errand.phase("Running"), min(timeout, POD_STARTS))
        except Failure as failure:
            pod = str(failure)
        yield pod


class Traffic:
    def __init__(self, pod: SluicePod, client: Errand | str, ports: list[Port]) -> None:
        self.pod, self.client, self.ports = pod, client, ports
        addresses = pod.proxies.nodes[pod.node]["status"].get("addresses", [])
        self.here = {pod.node, pod.address, *(one["address"] for one in addresses)}
        self.working: list[Path] = []
        self.untested: list[str] = []

    def run_in(self, name: str, target: str) -> Result:
        return self.pod.proxies.kubectl.attempt("exec", name, "--", "sluice", "probe", target, "--output=json")

    def keep_working(self, name: str, probes: list[Callable[[], Result]], why_none: str, times: int = 1) -> None:
        paths = [Path(name, probe) for probe in probes[:TARGETS]]
        failures = [path.first_failure(times) for path in paths]
        self.working += [path for path, failure in zip(paths, failures) if failure == ""]
        if "" not in failures:
            said = next(filter(None, failures), "")
            why = "it fails before the switch too: " + said if said else "`sluice probe` cannot test it"
            self.untested.append(f"untested: the path {name}, because {why if paths else why_none}")

    def most_remote_first(self) -> list[Port]:
        return sorted(self.ports, key=lambda port: -port.remote_share(self.here))

    def test_from_pod(self) -> None:
        if isinstance(self.client, str):
            self.untested.append(f"untested: the paths from a pod, because {self.client}")
            return
        remote = [one for port in self.most_remote_first() if port.remote_share(self.here) for one in port.addresses]
        self.keep_working(POD, [partial(self.run_in, self.client.name, one) for one in remote],
                          f"no Service in {SYSTEM} has a backend on another node")
        self.keep_working(DNS, [partial(self.run_in, self.client.name, "dns")], "")
        self.test_balancers(self.client)

    def test_balancers(self, client: Errand) -> None:
        """The node's own packets would not pass its firewall at the input hook. Only some backends may accept the pod, so one
        success proves too little."""
        ports = [port for port in self.most_remote_first() if port.balancers]
        usable = [one for port in ports for one in port.balancers[:2]
                  if not port.is_restricted and (not port.is_local or port.remote_share(self.here) < 1)]
        if ports:
            self.keep_working(BALANCER, [partial(self.run_in, client.name, one) for one in usable],
                              "each has source ranges, a NetworkPolicy, or the policy Local and no backend on this node", TRIES)

    def test_from_peer(self) -> None:
        proxies = self.pod.proxies
        numbers = [port.node_port for port in self.most_remote_first()
                   if port.node_port and (not port.is_local or port.remote_share(self.here) < 1)]
        peers = sorted(node for node in proxies.with_pod - {self.pod.node} if holds(proxies.nodes[node], "Ready"))
        if numbers and peers:
            peer = SluicePod(proxies, peers[0], min(self.pod.timeout, POD_STARTS))
            self.keep_working(NODE_PORT, [partial(peer.ask, "probe", join(self.pod.address, one)) for one in numbers], "")
        elif numbers:
            self.keep_working(NODE_PORT, [], "no other node has a pod of sluice")

    def test_before(self) -> list[str]:
        """Returns warnings."""
        self.keep_working(NODE, [partial(self.pod.ask, "probe", one) for port in self.ports for one in port.addresses],
                          "no Service of the cluster has a ready endpoint")
        self.test_from_pod()
        self.test_from_peer()
        return self.untested

    def test_again(self) -> tuple[list[str], list[str]]:
        """Returns objections and warnings."""
        failures = [(path.name, path.failure(TRIES)) for path in self.working]
        return ([f"the path {name} worked before, and fails now: {said}" for name, said in failures if said],
                [f"untested: the path {name}, because its pod is gone" for name, said in failures if said is None])
