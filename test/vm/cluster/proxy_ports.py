"""The health and metrics ports of a stand-in for kube-proxy, in the network namespace of the thread that makes them."""
import contextlib
import socket
import threading

RETRY_S = 5  # as kube-proxy, if a port is taken


class ProxyPorts:
    def __init__(self, synced=True, ports=(10256, 10249)):
        self.synced, self.healthy = synced, True
        self.closed, self.sockets = threading.Event(), set()
        for port in ports:
            threading.Thread(target=self.accept, args=(port, self.listen(port)), daemon=True).start()

    def listen(self, port):
        try:
            listener = socket.create_server(("127.0.0.1" if port == 10249 else "", port))
        except OSError:
            return None
        self.sockets.add(listener)
        return listener

    def accept(self, port, listener):
        while not listener:
            if self.closed.wait(RETRY_S):
                return
            listener = self.listen(port)
        with listener, contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.answer, args=(listener.accept()[0],), daemon=True).start()

    def answer(self, link):
        self.sockets.add(link)
        with link, contextlib.suppress(OSError):
            if b"/metrics" in link.recv(4096):
                link.sendall(b"HTTP/1.0 200 OK\r\n\r\nkubeproxy_sync_proxy_rules_last_timestamp_seconds %d\n" % self.synced)
            else:
                link.sendall(b'HTTP/1.0 %d -\r\n\r\n{"lastUpdated": ""}' % (200 if self.healthy else 503))
        self.sockets.discard(link)

    def close(self):
        self.closed.set()
        for one in list(self.sockets):
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
