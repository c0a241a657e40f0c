"""The objects of the stand-in API server, their history, and the watches that follow it. Use all of it with `lock` held."""
import collections
import json
import threading

KINDS = {"services": ("Service", "v1"), "endpointslices": ("EndpointSlice", "discovery.k8s.io/v1"), "nodes": ("Node", "v1"),
         "daemonsets": ("DaemonSet", "apps/v1"), "pods": ("Pod", "v1"),
         "servicecidrs": ("ServiceCIDR", "networking.k8s.io/v1")}  # only kube-proxy asks for these

lock = threading.Condition()

Event = collections.namedtuple("Event", "version kind name line")


def with_kind(kind, thing):
    return {"kind": KINDS[kind][0], "apiVersion": KINDS[kind][1], **thing}


def is_selected(kind, name, selector):
    """Applies a field selector for names. That of Services is for their cluster IPs, and is ignored."""
    if not selector or kind == "services":
        return True
    if "!=" in selector:
        return name != selector.partition("!=")[2]
    return name == selector.partition("=")[2]


class Watch:
    def __init__(self, kind, selector, version):
        self.kind, self.selector, self.version = kind, selector, version
        self.lines = []      # to be sent
        self.frozen = False  # it stays open, and sends nothing
        self.ended = False
        self.cut = False

    def offer(self, event):
        if event.kind == self.kind and event.version > self.version and is_selected(self.kind, event.name, self.selector):
            self.lines.append(event.line)


class Store:
    def __init__(self):
        self.version = 100
        self.oldest = 0  # watches and pages from before this version are too old
        self.objects = {kind: {} for kind in KINDS}  # JSON by name; namespaces are ignored
        self.history = []
        self.watches = []

    def watch(self, kind, selector, version):
        watch = Watch(kind, selector, version)
        for event in self.history:
            watch.offer(event)
        self.watches.append(watch)
        return watch

    def publish(self, kind, what, thing):
        line = json.dumps({"type": what, "object": with_kind(kind, thing)})
        self.history.append(Event(self.version, kind, thing["metadata"]["name"], line))
        for watch in self.watches:
            watch.offer(self.history[-1])

    def broadcast(self, kind, line):
        """To the present watches, whatever their version."""
        for watch in self.watches:
            if watch.kind == kind:
                watch.lines.append(line)

    def put(self, kind, thing):
        self.version += 1
        name = thing["metadata"]["name"]
        thing["metadata"]["resourceVersion"] = str(self.version)
        self.publish(kind, "MODIFIED" if name in self.objects[kind] else "ADDED", thing)
        self.objects[kind][name] = json.dumps(thing)

    def delete(self, kind, name):
        self.version += 1
        thing = json.loads(self.objects[kind].pop(name))
        thing["metadata"]["resourceVersion"] = str(self.version)
        self.publish(kind, "DELETED", thing)

    def replace(self, kind, things):
        """Without events. The objects keep their versions."""
        self.version += 1
        self.objects[kind] = {thing["metadata"]["name"]: json.dumps(thing) for thing in things}

    def select(self, kind, selector):
        return [text for name, text in sorted(self.objects[kind].items()) if is_selected(kind, name, selector)]


# ---- sample objects ----

def sample(kind, name, value):
    """value: a Service's or a Node's address, or the number of a slice's endpoints. "bad" makes the object invalid."""
    meta = {"name": name, "uid": "uid-" + name}
    if kind == "nodes":
        return {"metadata": meta, "spec": {"podCIDRs": ["bad"] if value == "bad" else []},
                "status": {"addresses": [{"type": "InternalIP", "address": value}]}}
    meta["namespace"] = "default"
    if kind == "services":
        return {"metadata": meta, "spec": {"clusterIP": value, "ports": [{"port": 80, "protocol": "TCP"}]}}
    meta["labels"] = {"kubernetes.io/service-name": "web"}
    endpoints = [{"addresses": [f"10.1.0.{i + 1}"]} for i in range(0 if value == "bad" else int(value))]
    return {"metadata": meta, "addressType": "bad" if value == "bad" else "IPv4", "endpoints": endpoints, "ports": [{"port": 80}]}


def numbered_service(i):
    return {"metadata": {"name": f"web-{i}", "namespace": "default"},
            "spec": {"clusterIP": f"10.96.{i >> 8}.{i & 255}", "ports": [{"name": "http", "port": 80, "protocol": "TCP"}]}}


def numbered_slice(i, n_endpoints):
    addresses = [f"10.{i >> 8 & 63}.{i & 255}.{n + 1}" for n in range(n_endpoints)]
    return {"metadata": {"name": f"web-{i}-x", "namespace": "default", "labels": {"kubernetes.io/service-name": f"web-{i}"}},
            "addressType": "IPv4", "ports": [{"name": "http", "port": 8080, "protocol": "TCP"}],
            "endpoints": [{"addresses": [address], "conditions": {"ready": True}} for address in addresses]}
