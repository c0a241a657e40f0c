"""Kubernetes objects as dictionaries → the API server's protobuf. Field numbers are those of generated.proto in k8s.io/api and
k8s.io/apimachinery; fields that are not named here are an error."""

META = {"name": 1, "namespace": 3, "uid": 5, "resourceVersion": 6, "labels": (11, "map"), "annotations": (12, "map")}
LIST_META = {"resourceVersion": 2, "continue": 3, "remainingItemCount": 4}
SERVICE = {"metadata": (1, META), "spec": (2, {"ports": (1, {"name": 1, "protocol": 2, "port": 3}), "clusterIP": 3, "clusterIPs": 18})}
ENDPOINT = {"addresses": 1, "conditions": (2, {"ready": 1, "serving": 2, "terminating": 3}),
            "targetRef": (4, {"kind": 1, "namespace": 2, "name": 3, "uid": 4}), "nodeName": 6}
SLICE = {"metadata": (1, META), "endpoints": (2, ENDPOINT),
         "ports": (3, {"name": 1, "protocol": 2, "port": 3}), "addressType": 4}
NODE = {"metadata": (1, META), "spec": (2, {"podCIDRs": 7}), "status": (3, {"addresses": (5, {"type": 1, "address": 2})})}
KINDS = {
    "Service": SERVICE, "EndpointSlice": SLICE, "Node": NODE,
    "ServiceList": {"metadata": (1, LIST_META), "items": (2, SERVICE)},
    "EndpointSliceList": {"metadata": (1, LIST_META), "items": (2, SLICE)},
    "NodeList": {"metadata": (1, LIST_META), "items": (2, NODE)},
    "Status": {"metadata": (1, LIST_META), "status": 2, "message": 3, "reason": 4, "code": 6},
}


def varint(n):
    out = b""
    while n > 127:
        out += bytes([n & 127 | 128])
        n >>= 7
    return out + bytes([n])


def field(number, value):
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value if isinstance(value, bytes) else value.encode()
    return varint(number << 3 | 2) + varint(len(data)) + data


def message(fields, obj):
    out = b""
    for key, value in obj.items():
        number, inner = fields[key] if isinstance(fields[key], tuple) else (fields[key], None)
        if inner == "map":
            out += b"".join(field(number, field(1, k) + field(2, v)) for k, v in value.items())
            continue
        for one in value if isinstance(value, list) else [value]:
            out += field(number, message(inner, one) if inner else one)
    return out


def body(obj):
    """A whole answer, or the object of an event: it contains its own kind."""
    rest = {key: value for key, value in obj.items() if key not in ("kind", "apiVersion")}
    kind = field(1, obj["apiVersion"]) + field(2, obj["kind"])
    return b"k8s\0" + field(1, kind) + field(2, message(KINDS[obj["kind"]], rest))


def event(obj):
    """An event of a watch, preceded by its length."""
    data = field(1, obj["type"]) + field(2, field(1, body(obj["object"])))
    return len(data).to_bytes(4, "big") + data
