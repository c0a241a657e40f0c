#!/usr/bin/env python3
"""frames.py --tls FOLDER: an HTTP/2 server whose frames and TLS records the test chooses. It does not read a request's headers.

It prints "port N", and then one line for each command on its input:

    hold N          the next N requests get no answer; they are numbered from 0. Others get an empty 200 at once
    held            prints how many requests it has held
    answered        prints how many others it has answered
    send FRAME...   sends these frames, for held requests of one connection. "|" begins a new TLS record
                    H3: the headers of request 3. D3:100: that many bytes of its body. E3:100: the same, and its end.
                    G3: a GOAWAY on its connection, after which the requests up to number 3 go on
    die             the present connections stay open, and are never read again
    deaf            the same for later connections too
"""
import os
import select
import socket
import ssl
import struct
import sys

sys.dont_write_bytecode = True  # the tree stays clean
from front import make_certificates  # noqa: E402

DATA, HEADERS, SETTINGS, GOAWAY = 0, 1, 4, 7
END_STREAM, ACK, END_HEADERS = 1, 1, 4
PREFACE_BYTES, FRAME_HEAD_BYTES = 24, 9
STATUS_200 = b"\x88"  # entry 8 of HPACK's static table


def frame(kind, flags, stream, payload=b""):
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def tls_context(folder):
    make_certificates(folder)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder + "/server.crt", folder + "/server.key")
    context.set_alpn_protocols(["h2"])
    return context


class Connection:
    """Never waits for the client, which stands still while the test gives a command."""

    def __init__(self, tls):
        self.tls, self.received, self.greeted = tls, b"", False

    def fileno(self):
        return self.tls.fileno()

    def requests(self):
        """Reads one record; returns the streams that it opens."""
        data, streams = self.tls.recv(65536), []
        if not data:
            raise ConnectionResetError
        self.received += data
        if not self.greeted and len(self.received) >= PREFACE_BYTES:
            self.received, self.greeted = self.received[PREFACE_BYTES:], True
            self.tls.sendall(frame(SETTINGS, 0, 0) + frame(SETTINGS, ACK, 0))
        while self.greeted and len(self.received) >= (end := FRAME_HEAD_BYTES + int.from_bytes(self.received[:3], "big")):
            kind, _, stream = struct.unpack_from(">BBI", self.received, 3)
            self.received = self.received[end:]
            if kind == HEADERS:
                streams.append(stream)
        return streams


class Server:
    def __init__(self, folder):
        self.context, self.listener = tls_context(folder), socket.create_server(("127.0.0.1", 0))
        self.sockets, self.dead, self.held = [self.listener], [], []
        self.to_hold = self.answered = 0

    def accept(self):
        plain = self.listener.accept()[0]
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        plain.setblocking(False)
        self.sockets.append(Connection(self.context.wrap_socket(plain, server_side=True, do_handshake_on_connect=False)))

    def read(self, connection):
        try:
            for stream in connection.requests():
                if len(self.held) < self.to_hold:
                    self.held.append((connection, stream))
                else:
                    connection.tls.sendall(frame(HEADERS, END_HEADERS | END_STREAM, stream, STATUS_200))
                    self.answered += 1
        except ssl.SSLWantReadError:
            pass
        except OSError:
            self.sockets.remove(connection)

    def encode(self, word):
        number, _, size = word[1:].partition(":")
        connection, stream = self.held[int(number)]
        if word[0] == "H":
            return connection, frame(HEADERS, END_HEADERS, stream, STATUS_200)
        if word[0] == "G":
            return connection, frame(GOAWAY, 0, 0, struct.pack(">II", stream, 0))
        return connection, frame(DATA, END_STREAM if word[0] == "E" else 0, stream, b"x" * int(size))

    def command(self, line):
        name, _, rest = line.partition(" ")
        if name == "hold":
            self.to_hold += int(rest)
        elif name == "held":
            return len(self.held)
        elif name == "answered":
            return self.answered
        elif name == "send":
            for record in rest.split("|"):
                frames = [self.encode(word) for word in record.split()]
                frames[0][0].tls.sendall(b"".join(data for _, data in frames))
        else:
            self.dead += self.sockets
            self.sockets = {"die": [self.listener], "deaf": []}[name]
        return "ok"

    def run(self):
        print("port", self.listener.getsockname()[1], flush=True)
        while True:
            ready = select.select([*self.sockets, sys.stdin], [], [])[0][0]
            if ready is self.listener:
                self.accept()
            elif ready is not sys.stdin:
                self.read(ready)
            elif line := os.read(0, 65536):
                print(self.command(line.decode().strip()), flush=True)
            else:
                return


Server(sys.argv[2]).run()
