#!/usr/bin/env python3
"""An API server for tests: Services, EndpointSlices and Nodes, with lists and watches like Kubernetes, and faults on request.

server.py [--tls DIR]   listens on a free port of 127.0.0.1 and prints "port N". Each line on standard input is a command,
answered by one line on standard output. The server ends when its standard input does. With --tls it writes server.crt (self-signed, for
127.0.0.1 and kube.test), client.crt and client.key to DIR, and refuses clients without that certificate or the token in DIR/token.

KIND is services, endpointslices or nodes; WHAT is list, page (the second and later ones), check (asks whether a version has
been reached) or watch. Events are "events post".
  put KIND NAME VALUE     a Service's address, a slice's number of endpoints, a node's address
  object KIND JSON                           the whole object
  bad KIND NAME           an object with invalid contents
  many KIND N             N objects at once: name-0 …
  fill N M                                   N Services with a slice each, of M endpoints
  shrink I M                                 changes the slice of the I-th of them to M endpoints
  del KIND NAME
  lose KIND               deletes all objects of a kind without an event
  back N                  restores the data from a backup: versions continue from N. Like the real server it accepts watches from later
                          versions, and sends them nothing until it reaches that version
  next KIND WHAT STATUS [N [RETRY-AFTER]]   answers the next N requests with an error; STATUS "event-410": as an event of a watch
  relent                                     cancels the errors of "next"
  event KIND TEXT         sends a line to the present watches
  bookmark KIND
  expire                  makes all earlier versions too old
  cut                     breaks all connections
  end [KIND]              ends watches normally
  freeze                  the present watches stay open but get nothing any more
  die                     the same for all present connections, as behind a TCP proxy whose server has died
  down, up                closes the port, opens it again
  set page N | gzip on | slow on | fields off | html on | protobuf on
  set old on              Events for objects without a namespace must be in kube-system, as before 1.23
  watching                number of kinds with a working watch
  posted                  the Events so far: "Service/web:AddressConflict:Warning …"
  asked                   requests since the last "asked": "services:list services:watch …"
"""
import gzip
import json
import os
import socket
import ssl
import subprocess
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

sys.dont_write_bytecode = True  # the tree stays clean
import protobuf  # noqa: E402

KINDS = {"services": ("Service", "v1"), "endpointslices": ("EndpointSlice", "discovery.k8s.io/v1"), "nodes": ("Node", "v1"),
         "servicecidrs": ("ServiceCIDR", "networking.k8s.io/v1")}  # only kube-proxy asks for these
REASONS = {400: "BadRequest", 401: "Unauthorized", 403: "Forbidden", 404: "NotFound", 410: "Expired", 429: "TooManyRequests",
           500: "InternalError", 503: "ServiceUnavailable", 504: "Timeout"}
lock = threading.Condition()


class World:
    """State that all handlers share; use it only with lock."""
    version = 100
    oldest = 0             # watches from before it are too old
    objects = {kind: {} for kind in KINDS}
    events = []            # (version, kind, line, last watch that gets it, name; None: for all)
    planned = []           # [kind, what, status, times, retry_after]
    asked = []
    posted = []            # events
    settings = {"page": "500", "gzip": "off", "slow": "off", "fields": "on", "html": "off",
                "protobuf": "off", "old": "off"}
    generation = 0         # of the connections: older ones are cut
    ended = dict.fromkeys(KINDS, 0)  # watches up to this one end
    frozen = 0             # and those are mute
    watches = 0
    watching = {}          # number: kind
    tls = None


def status(code, message, more=None):
    meta = {"continue": more} if more else {}
    return {"kind": "Status", "apiVersion": "v1", "metadata": meta, "status": "Failure", "message": message, "reason": REASONS.get(code, "Unknown"),
            "code": code}


def make(kind, name, value):
    meta = {"name": name, "uid": "uid-" + name}
    if kind != "nodes":
        meta["namespace"] = "default"
    if kind == "services":
        return {"metadata": meta, "spec": {"clusterIP": value,
                                          "ports": [{"port": 80, "protocol": "TCP"}]}}
    if kind == "endpointslices":
        meta["labels"] = {"kubernetes.io/service-name": "web"}
        ends = [{"addresses": ["10.1.0.%d" % (i + 1)]} for i in range(0 if value == "bad" else int(value))]
        return {"metadata": meta, "addressType": "bad" if value == "bad" else "IPv4", "endpoints": ends, "ports": [{"port": 80}]}
    return {"metadata": meta, "spec": {"podCIDRs": ["bad"] if value == "bad" else []},
            "status": {"addresses": [{"type": "InternalIP", "address": value}]}}


def full(kind, obj):
    return {"kind": KINDS[kind][0], "apiVersion": KINDS[kind][1], **obj}


def selected(kind, name, query):
    """Applies the field selectors that are used for Nodes and slices."""
    selector = query.get("fieldSelector", "") if kind != "services" else ""
    if not selector or name is None:
        return True
    if "!=" in selector:
        return name != selector.partition("!=")[2]
    return name == selector.partition("=")[2]


def tell(kind, what, obj):
    World.events.append((World.version, kind, json.dumps({"type": what, "object": full(kind, obj)}), 1 << 60, obj["metadata"]["name"]))


def tell_now(kind, line):
    """Sends a line to all present watches, whatever their version."""
    World.events.append((1 << 60, kind, line, World.watches, None))


def put_whole(kind, obj):
    World.version += 1
    known = obj["metadata"]["name"] in World.objects[kind]
    obj["metadata"]["resourceVersion"] = str(World.version)
    World.objects[kind][obj["metadata"]["name"]] = obj
    tell(kind, "MODIFIED" if known else "ADDED", obj)


def put(kind, name, value):
    put_whole(kind, make(kind, name, value))


def put_web(i, endpoints):
    """The slice of the i-th of many Services."""
    ends = [{"addresses": ["10.%d.%d.%d" % (i >> 8 & 63, i & 255, n + 1)], "conditions": {"ready": True}} for n in range(endpoints)]
    put_whole("endpointslices", {"metadata": {"name": "web-%d-x" % i, "namespace": "default", "labels": {"kubernetes.io/service-name": "web-%d" % i}},
                                 "addressType": "IPv4", "endpoints": ends, "ports": [{"name": "http", "port": 8080, "protocol": "TCP"}]})


def fill(services, endpoints):
    for i in range(services):
        put_whole("services", {"metadata": {"name": "web-%d" % i, "namespace": "default"},
                               "spec": {"clusterIP": "10.96.%d.%d" % (i >> 8, i & 255), "ports": [{"name": "http", "port": 80, "protocol": "TCP"}]}})
        put_web(i, endpoints)
    World.events.clear()  # those who come later list them


def delete(kind, name):
    World.version += 1
    obj = World.objects[kind].pop(name)
    obj["metadata"]["resourceVersion"] = str(World.version)
    tell(kind, "DELETED", obj)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *args):
        pass

    def wants_protobuf(self):
        return World.settings["protobuf"] == "on" and "application/vnd.kubernetes.protobuf" in self.headers.get("Accept", "")

    def answer(self, code, body, retry_after=None, content="application/json"):
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        if self.wants_protobuf() and content == "application/json":
            data = protobuf.body(json.loads(data))
            content = "application/vnd.kubernetes.protobuf"
        self.send_response(code)
        self.send_header("Content-Type", content)
        if retry_after:
            self.send_header("Retry-After", retry_after)
        if World.settings["gzip"] == "on" and "gzip" in self.headers.get("Accept-Encoding", ""):
            data = gzip.compress(data)
            self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        step = 40 if World.settings["slow"] == "on" else len(data) or 1
        for i in range(0, len(data), step):
            self.wfile.write(data[i:i + step])
            self.wfile.flush()
            if step < len(data):
                time.sleep(0.002)

    def chunk(self, line):
        data = protobuf.event(json.loads(line)) if self.wants_protobuf() else (line + "\n").encode()
        step = 7 if World.settings["slow"] == "on" else len(data)
        for i in range(0, len(data), step):
            part = data[i:i + step]
            self.wfile.write(b"%x\r\n%s\r\n" % (len(part), part))
            self.wfile.flush()

    def planned(self, kind, what):
        for plan in World.planned:
            if plan[0] == kind and plan[1] == what:
                plan[3] -= 1
                if plan[3] == 0:
                    World.planned.remove(plan)
                return plan[2], plan[4]
        return None, None

    def allowed(self):
        if not World.tls:
            return True
        with open(os.path.join(World.tls, "token")) as f:
            return self.headers.get("Authorization") == "Bearer " + f.read().strip() or bool(self.connection.getpeercert())

    def do_GET(self):
        url = urlsplit(self.path)
        kind = url.path.rsplit("/", 1)[1]
        query = {key: values[0] for key, values in parse_qs(url.query).items()}
        watch = "watch" in query
        what = "watch" if watch else "page" if "continue" in query else \
            "check" if "resourceVersionMatch" in query else "list"
        with lock:
            World.asked.append(kind + ":" + what)
            self.generation = World.generation
            planned, retry_after = self.planned(kind, what)
        if self.request in Server.dead:
            self.rfile.read()
        elif not self.allowed():
            self.answer(401, status(401, "Unauthorized"))
        elif World.settings["html"] == "on":
            self.answer(200, b"<html>please log in</html>", content="text/html")
        elif "fieldSelector" in query and World.settings["fields"] == "off":
            self.answer(400, status(400, '"spec.clusterIP" is not a known field selector: only "metadata.name", "metadata.namespace"'))
        elif planned and not planned.startswith("event-"):
            texts = {"403": 'User "me" cannot list resource "%s"' % kind, "504": "Too large resource version: 9, current: 1"}
            self.answer(int(planned), status(int(planned), texts.get(planned, "as planned"), "again"), retry_after)
        elif watch:
            self.watch(kind, query, planned)
        else:
            self.list(kind, query)

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with lock:
            planned, retry_after = self.planned("events", "post")
            if not planned and World.settings["old"] == "on" and "namespace" not in body["regarding"] and body["metadata"]["namespace"] != "kube-system":
                planned = "422"
            if not planned:
                World.posted.append(body)
        if planned or not self.allowed():
            self.answer(int(planned or 401), status(int(planned or 401), "as planned"), retry_after)
        else:
            self.answer(201, body)

    def list(self, kind, query):
        with lock:
            asked = int(query.get("resourceVersion") or 0)
            if asked > World.version:
                reply = None
            else:
                start, version = (int(n) for n in query.get("continue", "0.%d" % World.version).split("."))
                items = sorted(item for item in World.objects[kind].items() if selected(kind, item[0], query))
                page = min(int(query.get("limit", len(items) or 1)), int(World.settings["page"])) if "limit" in query else len(items)
                more = "%d.%d" % (start + page, version) if start + page < len(items) else None
                meta = {"resourceVersion": str(version), **({"continue": more} if more else {})}
                reply = {"kind": KINDS[kind][0] + "List", "apiVersion": KINDS[kind][1], "metadata": meta,
                         "items": [obj for _, obj in items[start:start + page]]}
                reply = json.dumps(reply).encode()
                expired = version < World.oldest
        if reply is None:
            self.answer(504, status(504, "Timeout: Too large resource version: %d, current: %d" % (asked, World.version)))
        elif expired:
            self.answer(410, status(410, "The provided continue parameter is too old", "0.%d" % World.version))
        else:
            self.answer(200, reply)

    def watch(self, kind, query, planned):
        with lock:
            World.watches += 1
            number = World.watches
            at = int(query.get("resourceVersion") or World.version)
            expired = at < World.oldest
        self.send_response(200)
        self.send_header("Content-Type", "application/vnd.kubernetes.protobuf;stream=watch" if self.wants_protobuf() else "application/json")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        if expired or planned:
            code = int(planned[6:]) if planned else 410
            self.chunk(json.dumps({"type": "ERROR", "object": status(code, "too old resource version")}))
            if kind == "services":  # the real one leaves this open, often
                self.follow(kind, 1 << 61, number, query)
        else:
            with lock:
                World.watching[number] = kind
            try:
                self.follow(kind, at, number, query)
            finally:
                with lock:
                    del World.watching[number]
        self.wfile.write(b"0\r\n\r\n")

    def follow(self, kind, at, number, query):
        sent = set()
        while True:
            with lock:
                new = [(i, e) for i, e in enumerate(World.events) if e[0] > at and e[1] == kind and number <= e[3] and i not in sent]
                if self.generation < World.generation:
                    self.close_connection = True
                    raise ConnectionAbortedError
                if number <= World.ended[kind]:
                    return
                if not new or number <= World.frozen:
                    lock.wait(0.5)
                    continue
            for i, event in new:
                sent.add(i)
                if selected(kind, event[4], query):
                    self.chunk(event[2])


class Server(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 64
    sockets, dead = [], []

    def get_request(self):
        connection, address = super().get_request()
        Server.sockets.append(connection)
        return connection, address

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], OSError):  # connections end all the time
            super().handle_error(request, client_address)


def cut():
    World.generation += 1
    lock.notify_all()
    for connection in Server.sockets:
        try:
            connection.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
    Server.sockets.clear()


def openssl(folder, name, extra):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2",
                    "-subj", "/CN=" + name, "-keyout", "%s/%s.key" % (folder, name), "-out", "%s/%s.crt" % (folder, name), *extra], check=True, stderr=subprocess.DEVNULL)


def listen(port):
    server = Server(("127.0.0.1", port), Handler)
    if World.tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(World.tls + "/server.crt", World.tls + "/server.key")
        context.load_verify_locations(World.tls + "/client.crt")
        context.verify_mode = ssl.CERT_OPTIONAL
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
    return server


def command(server, words, line):
    """Runs one command; returns the server (a new one after "up") and the answer."""
    port = server.server_address[1]
    answer = "ok"
    if words[0] == "down":
        server.shutdown()
        server.server_close()
    elif words[0] == "up":
        return listen(port), answer
    with lock:
        if words[0] in ("put", "bad"):
            put(words[1], words[2], words[3] if words[0] == "put" else "bad")
        elif words[0] == "object":
            put_whole(words[1], json.loads(line.split(" ", 2)[2]))
        elif words[0] == "many":
            for i in range(int(words[2])):
                put(words[1], "name-%d" % i, "10.2.0.%d" % (i + 1) if words[1] != "endpointslices" else "1")
        elif words[0] == "fill":
            fill(int(words[1]), int(words[2]))
        elif words[0] == "shrink":
            put_web(int(words[1]), int(words[2]))
        elif words[0] == "del":
            delete(words[1], words[2])
        elif words[0] == "lose":
            World.version += 1
            World.objects[words[1]].clear()
        elif words[0] == "back":
            World.version = int(words[1])
            World.events.clear()
        elif words[0] == "next":
            World.planned.append([words[1], words[2], words[3], int(words[4]) if len(words) > 4 else 1, words[5] if len(words) > 5 else None])
        elif words[0] == "posted":
            answer = " ".join("%s/%s:%s:%s" % (e["regarding"]["kind"], e["regarding"]["name"], e["reason"], e["type"]) for e in World.posted)
        elif words[0] == "relent":
            World.planned.clear()
        elif words[0] == "event":
            tell_now(words[1], line.split(" ", 2)[2])
        elif words[0] == "bookmark":
            tell_now(words[1], json.dumps({"type": "BOOKMARK", "object": full(words[1], {"metadata": {"resourceVersion": str(World.version)}})}))
        elif words[0] == "expire":
            World.version += 1
            World.oldest = World.version
        elif words[0] in ("cut", "down"):
            cut()
        elif words[0] == "end":
            World.ended.update(dict.fromkeys(words[1:] or KINDS, World.watches))
        elif words[0] == "freeze":
            World.frozen = World.watches
        elif words[0] == "die":
            World.frozen, Server.dead = World.watches, list(Server.sockets)
        elif words[0] == "set":
            World.settings[words[1]] = words[2]
        elif words[0] == "watching":
            live = [kind for number, kind in World.watching.items() if number > max(World.ended[kind], World.frozen)]
            answer = str(len(set(live)))
        elif words[0] == "asked":
            answer = " ".join(World.asked)
            World.asked.clear()
        else:
            answer = "unknown command"
        lock.notify_all()
    return server, answer


def main():
    if len(sys.argv) == 3 and sys.argv[1] == "--tls":
        World.tls = sys.argv[2]
        openssl(World.tls, "server", ["-addext", "subjectAltName=IP:127.0.0.1,DNS:kube.test"])
        openssl(World.tls, "client", ["-addext", "extendedKeyUsage=clientAuth"])
    reserved = socket.socket()  # so that no other program gets the port between "down" and "up"
    reserved.bind(("127.0.0.1", 0))
    reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    server = listen(reserved.getsockname()[1])
    print("port", server.server_address[1], flush=True)
    for line in sys.stdin:
        server, answer = command(server, line.split(), line.rstrip("\n"))
        print(answer, flush=True)


main()
