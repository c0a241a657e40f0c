#!/usr/bin/env python3
"""The stand-in API server of all tests and benchmarks: lists and watches like Kubernetes, and faults on request.

server.py [--tls DIR | --http2 DIR] listens on a free port of 127.0.0.1, and prints "port N". Each line on standard input is a
command, answered by one line on standard output. The server ends when its standard input does. With --tls it writes server.crt
(self-signed, for 127.0.0.1 and kube.test), client.crt and client.key to DIR, and refuses clients without that certificate or the
token in DIR/token. --http2 does the same through nginx; if that is missing, the server prints "skipped: …" and ends.

KIND is a resource of store.py, such as services. WHAT is list, page (the second and later ones), check (asks whether a version
has been reached), watch, or get (a pod by its name). Events are "events post".

Objects
  put KIND NAME VALUE     a Service's address, a slice's number of endpoints, a node's address
  object KIND JSON        the whole object
  bad KIND NAME           an object with invalid contents
  many KIND N             N objects at once: name-0 …
  fill N M                N Services with a slice each, of M endpoints
  shrink I M              changes the slice of the I-th of them to M endpoints
  del KIND NAME
  lose KIND               deletes all objects of a kind without an event
  load KIND FILE          replaces them by the items of a list in JSON, without an event
  back N                  restores a backup: versions continue from N. Like the real server it accepts watches from later
                          versions, and sends them nothing until it reaches that version
  expire                  makes all earlier versions too old
Watches
  event KIND TEXT         sends a line to the present ones
  bookmark KIND
  end [KIND]              ends them normally
  freeze                  they stay open, but get nothing any more
Faults
  next KIND WHAT STATUS [N [RETRY-AFTER]]
                          answers the next N requests with an error; STATUS "event-410": as an event of a watch
  relent                  cancels the errors of "next"
  delay KIND|all SECONDS  before each answer
  cut                     breaks all connections
  die                     the present connections stay open and carry nothing, as behind a TCP proxy whose server has died
  down, up                closes the port, opens it again
  set starting on         answers everything with 403, as a real server does until it has read its roles
  set etcd off            answers lists without a version with 500, because no cache may answer them
  set etcd hangs          the same after 20 seconds
  set flaky on            answers two requests of three with 429 or 503, by a fixed seed
  set old on              Events for objects without a namespace must be in kube-system, as before 1.23
  set page N              of a list with a limit; 0: each list is one answer, as from a real server's cache
  set gzip on | slow on | fields off | html on | protobuf on
Questions
  watching                number of kinds with a working watch
  posted                  the Events so far: "Service/web:AddressConflict:Warning …"
  asked                   requests since the last "asked": "services:list services:watch …"
  sent KIND               number of objects in lists and events since the last "sent KIND"
  cached                  number of lists of the other Nodes that a cache could have answered
  protocols               of all requests so far, as the clients sent them: "HTTP/1.1 HTTP/2.0"
"""
import collections
import gzip
import json
import os
import random
import select
import socket
import ssl
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import BaseRequestHandler
from urllib.parse import parse_qsl, urlsplit

sys.dont_write_bytecode = True  # the tree stays clean
import front  # noqa: E402
import protobuf  # noqa: E402
from store import KINDS, Store, lock, numbered_service, numbered_slice, sample, with_kind  # noqa: E402

JSON, PROTOBUF = "application/json", "application/vnd.kubernetes.protobuf"
REASONS = {400: "BadRequest", 401: "Unauthorized", 403: "Forbidden", 404: "NotFound", 410: "Expired", 429: "TooManyRequests",
           500: "InternalError", 503: "ServiceUnavailable", 504: "Timeout"}
NEVER = 1 << 60  # as a version

store = Store()


class World:
    """What the commands set and ask for, besides the store. Change it only with the lock held."""
    planned = []  # [kind, what, status, times, retry_after]
    delays = {"all": 0}
    chance = random.Random(1)
    settings = {"page": "500", "gzip": "off", "slow": "off", "fields": "on", "html": "off", "protobuf": "off", "old": "off",
                "starting": "off", "flaky": "off", "etcd": "on"}
    asked = []
    posted = []
    sent = collections.Counter()
    cached = 0
    protocols = set()
    tls = None  # the folder
    nginx = None


def is_on(setting):
    return World.settings[setting] == "on"


def status(code, message, more=None):
    return {"kind": "Status", "apiVersion": "v1", "metadata": {"continue": more} if more else {}, "status": "Failure",
            "message": message, "reason": REASONS.get(code, "Unknown"), "code": code}


def fault_for(kind, what):
    """The status of the error that this request gets, or None, and its Retry-After."""
    if is_on("starting"):
        return "403", None
    for plan in World.planned:
        if plan[:2] == [kind, what]:
            plan[3] -= 1
            if plan[3] == 0:
                World.planned.remove(plan)
            return plan[2], plan[4]
    return World.chance.choice((None, "429", "503")) if is_on("flaky") else None, None


def resource_of(path, query):
    """KIND and WHAT of a GET."""
    folder, _, last = path.rpartition("/")
    if folder.endswith("/pods"):
        return "pods", "get"
    for parameter, what in ("watch", "watch"), ("continue", "page"), ("resourceVersionMatch", "check"):
        if parameter in query:
            return last, what
    return last, "list"


def list_reply(kind, query):
    """The status and the body."""
    if not is_on("etcd") and "resourceVersion" not in query and "continue" not in query:
        return 500, status(500, "etcdserver: request timed out")
    asked = int(query.get("resourceVersion") or 0)
    if asked > store.version:
        return 504, status(504, f"Timeout: Too large resource version: {asked}, current: {store.version}")
    start, version = map(int, query.get("continue", f"0.{store.version}").split("."))
    if version < store.oldest:
        return 410, status(410, "The provided continue parameter is too old", f"0.{store.version}")
    items = store.select(kind, query.get("fieldSelector"))
    end = start + (min(int(query.get("limit", 0)), int(World.settings["page"])) or len(items))
    meta = {"resourceVersion": str(version)}
    if end < len(items):
        meta["continue"] = f"{end}.{version}"
        if "fieldSelector" not in query and "labelSelector" not in query:
            meta["remainingItemCount"] = len(items) - end
    if "resourceVersion" in query and query.get("fieldSelector", "").startswith("metadata.name!="):
        World.cached += 1
    World.sent[kind] += len(items[start:end])
    head = json.dumps({"kind": KINDS[kind][0] + "List", "apiVersion": KINDS[kind][1], "metadata": meta})
    return 200, f'{head[:-1]}, "items": [{", ".join(items[start:end])}]}}'.encode()


def pod_reply(name):
    text = store.objects["pods"].get(name)
    return (200, with_kind("pods", json.loads(text))) if text else (404, status(404, f'pods "{name}" not found'))


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *args):
        pass

    def parse_request(self):
        if parsed := super().parse_request():
            with lock:
                World.protocols.add(self.headers.get("X-Protocol", self.request_version))
        return parsed

    def wants_protobuf(self):
        return is_on("protobuf") and PROTOBUF in self.headers.get("Accept", "")

    def answer(self, code, body, retry_after=None, content=JSON):
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        if self.wants_protobuf() and content == JSON:
            data, content = protobuf.body(json.loads(data)), PROTOBUF
        self.send_response(code)
        self.send_header("Content-Type", content)
        if retry_after:
            self.send_header("Retry-After", retry_after)
        if is_on("gzip") and "gzip" in self.headers.get("Accept-Encoding", ""):
            data = gzip.compress(data)
            self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        step = 40 if is_on("slow") else len(data) or 1
        for i in range(0, len(data), step):
            self.wfile.write(data[i:i + step])
            if step < len(data):
                time.sleep(0.002)

    def chunk(self, line):
        data = protobuf.event(json.loads(line)) if self.wants_protobuf() else (line + "\n").encode()
        step = 7 if is_on("slow") else len(data)
        for i in range(0, len(data), step):
            part = data[i:i + step]
            self.wfile.write(b"%x\r\n%s\r\n" % (len(part), part))

    def is_authenticated(self):
        if not World.tls:
            return True
        with open(os.path.join(World.tls, "token")) as f:
            if self.headers.get("Authorization") == "Bearer " + f.read().strip():
                return True
        return self.headers["X-Certificate"] == "SUCCESS" if World.nginx else bool(self.connection.getpeercert())

    def do_GET(self):
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        kind, what = resource_of(url.path, query)
        with lock:
            World.asked.append(kind + ":" + what)
            fault, retry_after = fault_for(kind, what)
        time.sleep(World.delays.get(kind, World.delays["all"]))
        if World.settings["etcd"] == "hangs" and what == "list" and "resourceVersion" not in query:
            time.sleep(20)
        if self.request in Server.dead:
            self.rfile.read()
        elif not self.is_authenticated():
            self.answer(401, status(401, "Unauthorized"))
        elif is_on("html"):
            self.answer(200, b"<html>please log in</html>", content="text/html")
        elif "fieldSelector" in query and not is_on("fields"):
            self.answer(400, status(400, '"spec.clusterIP" is not a known field selector: only "metadata.name"'))
        elif fault and not fault.startswith("event-"):
            texts = {"403": f'User "me" cannot list resource "{kind}"', "504": "Too large resource version: 9, current: 1"}
            self.answer(int(fault), status(int(fault), texts.get(fault, "as planned"), "again"), retry_after)
        elif kind not in KINDS:
            self.answer(404, status(404, "the server could not find the requested resource"))
        elif what == "watch":
            self.watch(kind, query, fault)
        else:
            with lock:
                reply = pod_reply(url.path.rpartition("/")[2]) if what == "get" else list_reply(kind, query)
            self.answer(*reply)

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with lock:
            fault, retry_after = fault_for("events", "post")
            misplaced = "namespace" not in body["regarding"] and body["metadata"]["namespace"] != "kube-system"
            if not fault and is_on("old") and misplaced:
                fault = "422"
            if not fault:
                World.posted.append(body)
        if fault or not self.is_authenticated():
            self.answer(int(fault or 401), status(int(fault or 401), "as planned"), retry_after)
        else:
            self.answer(201, body)

    def watch(self, kind, query, fault):
        with lock:
            version = int(query.get("resourceVersion") or store.version)
            code = int(fault.removeprefix("event-")) if fault else 410 * (version < store.oldest)
            watch = store.watch(kind, query.get("fieldSelector"), NEVER if code else version)
            watch.frozen = bool(code)
            watch.ended = bool(code) and kind != "services"  # a real server often leaves it open after an error
        try:
            self.send_response(200)
            self.send_header("Content-Type", PROTOBUF + ";stream=watch" if self.wants_protobuf() else JSON)
            self.send_header("Transfer-Encoding", "chunked")
            self.end_headers()
            if "X-Protocol" in self.headers and not self.wants_protobuf():
                self.chunk("")  # nginx 1.22 keeps HTTP/2's headers in its TLS buffer until some of the body follows
            if code:
                self.chunk(json.dumps({"type": "ERROR", "object": status(code, "too old resource version")}))
            self.follow(watch, time.monotonic() + int(query.get("timeoutSeconds", 3600)))
            self.wfile.write(b"0\r\n\r\n")
        finally:
            with lock:
                store.watches.remove(watch)

    def follow(self, watch, deadline):
        while True:
            with lock:
                if watch.cut:
                    raise ConnectionAbortedError
                if watch.ended or (time.monotonic() >= deadline and not watch.frozen):
                    return
                if watch.frozen or not watch.lines:
                    lock.wait(None if watch.frozen else deadline - time.monotonic())
                    continue
                lines, watch.lines = watch.lines, []
            for line in lines:
                self.chunk(line)
                with lock:
                    World.sent[watch.kind] += 1


class Relay(BaseRequestHandler):
    """Stands before nginx, so that the faults of connections reach the client as they are."""

    def handle(self):
        self.request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with front.connect(World.tls) as nginx:
            other = {self.request: nginx, nginx: self.request}
            while (end := select.select(list(other), [], [])[0][0]) and self.request not in Server.dead:
                if not (data := end.recv(65536)):
                    return
                other[end].sendall(data)
        while self.request.recv(65536):
            pass


class Backend(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 64

    def start(self, poll_s):
        threading.Thread(target=self.serve_forever, args=(poll_s,), daemon=True).start()
        return self

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], OSError):  # connections end all the time
            super().handle_error(request, client_address)


class Server(Backend):
    """The one that clients connect to."""
    sockets, dead = [], []

    def get_request(self):
        connection, address = super().get_request()
        Server.sockets.append(connection)
        return connection, address


def listen(port):
    server = Server(("127.0.0.1", port), Relay if World.nginx else Handler)
    if World.tls and not World.nginx:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(World.tls + "/server.crt", World.tls + "/server.key")
        context.load_verify_locations(World.tls + "/client.crt")
        context.verify_mode = ssl.CERT_OPTIONAL
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    return server.start(0.05)


class Commands:
    """A method for each command, which runs with the lock held. One that returns nothing is answered with "ok"."""

    def __init__(self, port):
        self.server = listen(port)

    def do_put(self, kind, name, value):
        store.put(kind, sample(kind, name, value))

    def do_object(self, kind, text):
        store.put(kind, json.loads(text))

    def do_bad(self, kind, name):
        self.do_put(kind, name, "bad")

    def do_many(self, kind, n):
        for i in range(int(n)):
            self.do_put(kind, f"name-{i}", "1" if kind == "endpointslices" else f"10.2.{i // 250}.{i % 250 + 1}")

    def do_fill(self, n, n_endpoints):
        for i in range(int(n)):
            store.put("services", numbered_service(i))
            self.do_shrink(i, n_endpoints)
        store.history.clear()  # later clients list them

    def do_shrink(self, i, n_endpoints):
        store.put("endpointslices", numbered_slice(int(i), int(n_endpoints)))

    def do_del(self, kind, name):
        store.delete(kind, name)

    def do_lose(self, kind):
        store.replace(kind, [])

    def do_load(self, kind, path):
        with open(path) as f:
            store.replace(kind, json.load(f)["items"])

    def do_back(self, version):
        store.version = int(version)
        store.history.clear()

    def do_expire(self):
        store.version += 1
        store.oldest = store.version

    def do_event(self, kind, text):
        store.broadcast(kind, text)

    def do_bookmark(self, kind):
        mark = with_kind(kind, {"metadata": {"resourceVersion": str(store.version)}})
        store.broadcast(kind, json.dumps({"type": "BOOKMARK", "object": mark}))

    def do_end(self, kind=None):
        for watch in store.watches:
            watch.ended |= kind in (None, watch.kind)

    def do_freeze(self):
        for watch in store.watches:
            watch.frozen = True

    def do_next(self, kind, what, fault, times="1", retry_after=None):
        World.planned.append([kind, what, fault, int(times), retry_after])

    def do_relent(self):
        World.planned.clear()

    def do_delay(self, kind, seconds):
        World.delays[kind] = float(seconds)

    def do_cut(self):
        for watch in store.watches:
            watch.cut = True
        while Server.sockets:
            try:
                Server.sockets.pop().shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def do_die(self):
        self.do_freeze()
        Server.dead = list(Server.sockets)

    def do_down(self):
        self.server.shutdown()
        self.server.server_close()
        self.do_cut()

    def do_up(self):
        self.server = listen(self.server.server_address[1])

    def do_set(self, setting, value):
        World.settings[setting] = value

    def do_watching(self):
        return len({watch.kind for watch in store.watches if not (watch.ended or watch.frozen or watch.cut)})

    def do_posted(self):
        return " ".join("{regarding[kind]}/{regarding[name]}:{reason}:{type}".format(**event) for event in World.posted)

    def do_asked(self):
        asked, World.asked = World.asked, []
        return " ".join(asked)

    def do_sent(self, kind):
        return World.sent.pop(kind, 0)

    def do_cached(self):
        return World.cached

    def do_protocols(self):
        return " ".join(sorted(World.protocols))

    def run(self, line):
        name, *words = line.split(" ", 2) if line.startswith(("object ", "event ")) else line.split()
        with lock:
            answer = getattr(self, "do_" + name, lambda *_: "unknown command")(*words)
            lock.notify_all()
        return "ok" if answer is None else answer


def main():
    if sys.argv[1:2] in (["--tls"], ["--http2"]):
        World.tls = sys.argv[2]
        front.make_certificates(World.tls)
    if sys.argv[1:2] == ["--http2"]:
        if not front.find_nginx():
            print("skipped: the API tests through HTTP/2, which need nginx (tools/install-deps test)")
            return
        World.nginx = front.start(World.tls, Backend(("127.0.0.1", 0), Handler).start(None).server_port)
    reserved = socket.socket()  # so that no other program gets the port between "down" and "up"
    reserved.bind(("127.0.0.1", 0))
    reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    commands = Commands(reserved.getsockname()[1])
    print("port", reserved.getsockname()[1], flush=True)
    for line in sys.stdin:
        print(commands.run(line.rstrip("\n")), flush=True)
    if World.nginx:
        World.nginx.kill()
        World.nginx.wait()


main()
