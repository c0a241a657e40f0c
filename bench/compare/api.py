"""A real API server on the host's loopback, filled with the made-up cluster, and the changes that the guest asks for."""
import copy
import os
import shutil
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable

import layout

sys.path.append(str(Path(__file__).resolve().parents[2] / "test/real-api"))
from cluster import Cluster  # type: ignore

SERVICES = "/api/v1/namespaces/default/services"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
LARGE = "large"
WRITERS, BATCH = 4, 50
Object = dict[str, Any]


def service_object(name: str, address: str, protocol: str = "TCP", port: int = layout.PORT) -> Object:
    return {"metadata": {"name": name},
            "spec": {"clusterIP": address, "ports": [{"name": "main", "port": port, "protocol": protocol}]}}


def slice_object(name: str, service: str, addresses: list[str], node: str = "node2", protocol: str = "TCP",
                 port: int = layout.ENDPOINT_PORT) -> Object:
    endpoints = [{"addresses": [address], "conditions": {"ready": True, "serving": True, "terminating": False},
                  "nodeName": node, "zone": "zone1",
                  "targetRef": {"kind": "Pod", "namespace": "default", "name": "pod-" + address.replace(".", "-")}}
                 for address in addresses]
    return {"metadata": {"name": name, "labels": {"kubernetes.io/service-name": service}}, "addressType": "IPv4",
            "ports": [{"name": "main", "port": port, "protocol": protocol}], "endpoints": endpoints}


def protocol_of(service: int) -> str:
    return "UDP" if service == layout.FLOWS else "TCP"


def small_slice(service: int, gone: int = 0, replaced: bool = False) -> Object:
    """After `gone` endpoints have left. The only endpoint of SWITCH is always replaced."""
    end = gone + 1 if service == layout.SWITCH else layout.ENDPOINTS + gone * replaced
    name = f"service-{service}"
    return slice_object(name, name, [layout.endpoint_address(service, i) for i in range(gone, end)],
                        node=layout.NODE if service < layout.FIRST_PLAIN else "node2", protocol=protocol_of(service))


def large_slice(part: int, gone: int = 0) -> Object:
    addresses = [layout.large_endpoint_address(part, i) for i in range(gone, layout.LARGE_SLICE)]
    return slice_object(f"{LARGE}-{part}", LARGE, addresses)


class Api:
    def __init__(self, folder: str, etcd: str, apiserver: str) -> None:
        self.cluster = Cluster(folder, etcd, apiserver, layout.HOST)
        self.port: int = self.cluster.port
        self.kubeconfig: str = self.cluster.path("by-certificate")
        self.has_udp_service = True
        self.gone: dict[int, int] = {}  # by Service
        self.has_large = False

    def start(self, services: int, folder: Path, progress: Callable[[str], None], *options: str) -> None:
        """Filling a cluster takes minutes, so `folder` keeps etcd's data for the next run."""
        kept, data = folder / f"etcd-{self.cluster.version.split()[-1]}-{services}", self.cluster.path("data")
        shutil.rmtree(data, ignore_errors=True)
        if kept.exists():
            shutil.copytree(kept, data)
        os.environ["ETCD_UNSAFE_NO_FSYNC"] = "true"
        self.cluster.start_etcd()
        # An emulated client may need more than the usual minute to take a list.
        self.cluster.start_api("--service-cluster-ip-range=" + layout.SERVICE_RANGE, "--endpoint-reconciler-type=none",
                               "--request-timeout=1h", *options)
        self.cluster.ready()
        if not kept.exists():
            self.fill(services, progress)
            self.cluster.etcd.send_signal(signal.SIGSTOP)
            shutil.rmtree(f"{kept}.new", ignore_errors=True)
            shutil.copytree(data, f"{kept}.new")
            self.cluster.etcd.send_signal(signal.SIGCONT)
            os.rename(f"{kept}.new", kept)
        self.ask("PATCH", "/api/v1/nodes/" + layout.NODE, {"metadata": {"labels": {"sluice/serve": "yes"}}})

    def stop(self) -> None:
        self.cluster.end("api")
        self.cluster.end("etcd")

    def ask(self, method: str, path: str, body: Object | None = None) -> None:
        self.cluster.hang_up()  # the server closes connections that were idle for long
        self.cluster.ask(method, path, body)

    def put(self, endpoint_slice: Object) -> None:
        self.ask("PUT", f"{SLICES}/{endpoint_slice['metadata']['name']}", endpoint_slice)

    def create(self, services: range) -> int:
        client = copy.copy(self.cluster)
        client.connection = None
        for i in services:
            client.ask("POST", SERVICES, service_object(f"service-{i}", layout.service_address(i), protocol_of(i)))
            client.ask("POST", SLICES, small_slice(i))
        client.hang_up()
        return services.stop

    def fill(self, services: int, progress: Callable[[str], None]) -> None:
        self.ask("POST", "/api/v1/nodes", {"metadata": {"name": layout.NODE},
                                           "status": {"addresses": [{"type": "InternalIP", "address": layout.NODE_ADDRESS}]}})
        batches = [range(first, min(first + BATCH, services)) for first in range(0, services, BATCH)]
        pool = ThreadPoolExecutor(WRITERS)
        try:
            for made in pool.map(self.create, batches):
                if made % 1000 == 0 or made == services:
                    progress(f"the API server has {made:,} of {services:,} Services")
        finally:
            pool.shutdown(cancel_futures=True)

    def add_dns(self) -> None:
        self.ask("POST", SLICES, slice_object("dns", "dns", layout.DNS_ENDPOINTS, protocol="UDP", port=layout.DNS_PORT))
        self.ask("POST", SERVICES, service_object("dns", layout.DNS_ADDRESS, "UDP", layout.DNS_PORT))

    def set_udp_service(self, wanted: bool) -> None:
        """The one beside DNS, which a new cluster has. Its slice stays."""
        name = f"service-{layout.FLOWS}"
        if wanted and not self.has_udp_service:
            self.ask("POST", SERVICES, service_object(name, layout.service_address(layout.FLOWS), "UDP"))
        elif self.has_udp_service and not wanted:
            self.ask("DELETE", f"{SERVICES}/{name}")
        self.has_udp_service = wanted

    def obey(self, order: str, number: int) -> None:
        if order in ("remove", "replace"):
            self.gone[number] = self.gone.get(number, 0) + 1
            self.put(small_slice(number, self.gone[number], order == "replace"))
        elif order == "remove-large":
            self.put(large_slice(number, 1))
        elif order == "add-large":
            self.has_large = True
            for part in range(layout.LARGE_SLICES):
                self.ask("POST", SLICES, large_slice(part))
            self.ask("POST", SERVICES, service_object(LARGE, layout.LARGE_ADDRESS))
        else:
            raise ValueError(f"unknown order {order}")

    def undo(self) -> None:
        """Takes all orders back, so that each proxy meets the same cluster."""
        while self.gone:
            self.put(small_slice(self.gone.popitem()[0]))
        if self.has_large:
            self.ask("DELETE", f"{SERVICES}/{LARGE}")
            self.ask("DELETE", f"{SLICES}?labelSelector=kubernetes.io/service-name={LARGE}")
            self.has_large = False
