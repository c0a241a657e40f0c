"""The made-up cluster: which Service is for what, and their addresses. The host and the guest both use it."""
import socket

NODE, NODE_ADDRESS = "node1", "192.168.50.1"
HOST = "10.0.2.2"  # the host's loopback, as the guest sees it
POD_RANGE = "10.128.0.0/9"
ENDPOINT_RANGE = "10.128.0.0/10"  # one namespace answers for all of these
SERVICE_RANGE = "10.96.0.0/12"

FLOWS, SWITCH, FIRST_PLAIN = 1, 2, 3  # Services: UDP; with one endpoint; all others
FEWEST, MOST = 20, 100_000
ENDPOINTS = 10
LARGE_SLICES, LARGE_SLICE = 50, 100  # the large Service is cut up as Kubernetes' controller does it
PORT, ENDPOINT_PORT = 80, 8080


def dotted(second_byte: int, offset: int) -> str:
    return socket.inet_ntoa(((10 << 24) + (second_byte << 16) + offset).to_bytes(4, "big"))


def service_address(service: int) -> str:
    return dotted(96, 256 + service // 250 * 256 + service % 250 + 1)


def endpoint_address(service: int, endpoint: int) -> str:
    return dotted(128, service * 16 + endpoint + 1)


LARGE_ADDRESS = dotted(111, 1)
DNS_ADDRESS, DNS_PORT, DNS_ENDPOINTS = dotted(111, 2), 53, [dotted(161, 1), dotted(161, 2)]
DNS_CLIENTS = "10.245.0.0/16"  # as in queries.c


def large_endpoint_address(part: int, endpoint: int) -> str:
    return dotted(160, part * 256 + endpoint + 1)
