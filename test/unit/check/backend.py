#!/usr/bin/env python3
"""The backend of test_responses.c. Prints its ports on 127.0.0.1 (HTTP, HTTPS, UDP), and ends with its standard input."""
import re
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
WAIT = None  # until the client leaves. Otherwise the connection is closed, without TLS's close_notify
PAGES = {
    b"/no-length": [b"HTTP/1.0 200 OK\r\nServer: x\r\n\r\n"],
    b"/status-only": [OK, WAIT],
    b"/endless": [b"HTTP/1.1 200 " + b"a" * 200000, WAIT],
    b"/late-body": [CHUNKED, WAIT],
    b"/early-hints": [b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"],
    b"/redirect": [b"HTTP/1.1 302 Found\r\nLocation: /x\r\nContent-Length: 0\r\n\r\n"],
    b"/401": [b"HTTP/1.1 401 Unauthorized\r\nContent-Length: 9\r\n\r\nall is up"],
    b"/503": [b"HTTP/1.1 503 Busy\r\nContent-Length: 9\r\n\r\n", WAIT],
    b"/chunks": [CHUNKED + b"4\r\n\0all\r\n", b"1\r\n \r\n", b"5\r\nis up\r\n", WAIT],
    b"/in-the-head": [OK + b"X: all is up\r\nContent-Length: 8\r\n\r\nall is u"],
    b"/at-the-limit": [OK + b"\r\n" + b"all is up".rjust(1 << 20), WAIT],
    b"/past-the-limit": [OK + b"\r\n" + b"all is up".rjust((1 << 20) + 1), WAIT],
}


def thread(function, *args):
    threading.Thread(target=function, args=args, daemon=True).start()


def respond(conn, tls):
    try:
        with tls.wrap_socket(conn, server_side=True) if tls else conn as conn:
            request = conn.recv(4096)
            path = request.split()[1]
            if path.startswith(b"/host/"):
                want = path[6:].replace(b"PORT", b"%d" % conn.getsockname()[1])
                conn.sendall(b"HTTP/1.0 %d\r\n\r\n" % (200 if re.findall(rb"Host: (.*)\r", request) == [want] else 421))
                return
            for part in PAGES[path]:
                if part is WAIT:
                    conn.recv(1)
                else:
                    conn.sendall(part)
                    time.sleep(0.005)
    except OSError:
        pass


def serve(listener, tls):
    while True:
        thread(respond, listener.accept()[0], tls)


def serve_udp(udp):
    while True:
        query, client = udp.recvfrom(2048)
        if query == b"ping\n":
            udp.sendto(b"\0pong", client)
        elif len(query) > 12 and b"silent" not in query:
            if b"stray" in query:
                udp.sendto(bytes([query[0] ^ 1]) + query[1:2] + b"\x81\x82" + query[4:], client)
            udp.sendto(query[:2] + (b"\x81\x80" if b"\7example\3org\0" in query else b"\x81\x85") + query[4:], client)


def serve_forwarder(udp, is_its_own):
    """A name server whose upstream is silent. It ignores the bit that asks for recursion, as dnsmasq and CoreDNS do."""
    while True:
        query, client = udp.recvfrom(2048)
        if is_its_own(query):
            udp.sendto(query[:2] + b"\x80\x04" + query[4:], client)


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
with tempfile.TemporaryDirectory() as folder:
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj",
                    "/CN=x", "-keyout", "key", "-out", "crt"], cwd=folder, check=True, capture_output=True)
    context.load_cert_chain(folder + "/crt", folder + "/key")
plain, secure = (socket.create_server(("127.0.0.1", 0)) for _ in range(2))
datagrams, dnsmasq, coredns = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(3))
for each in datagrams, dnsmasq, coredns:
    each.bind(("127.0.0.1", 0))
thread(serve_forwarder, dnsmasq, lambda query: query.endswith(b"\6server\0\0\x10\0\3"))  # TXT in the class CH
thread(serve_forwarder, coredns, lambda query: query[4:] == bytes(8))  # no question
thread(serve, plain, None)
thread(serve, secure, context)
thread(serve_udp, datagrams)
print(*(s.getsockname()[1] for s in (plain, secure, datagrams, dnsmasq, coredns)), flush=True)
sys.stdin.read()
