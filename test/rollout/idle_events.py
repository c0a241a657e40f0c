"""Events of ./failures with connections that stay open. Each has a Service of its own, whose connections all lead to one
pod on the last node. A second pod joins afterwards."""
import select
import signal
import time

import world as w

LAST = w.NODES
EACH = 5        # connections of each client
PAUSE = 20
NOT_READY = 600
PATIENCE = 180  # seconds from the withdrawal until a client counts as still waiting


class Holder(w.Pod):
    def serve(self):
        pass


class Pool:
    """A pod, a host outside and the node itself hold connections, on each node but the last."""

    def __init__(self, cluster, number):
        self.cluster, self.name, self.pairs = cluster, "pool-%d" % number, []
        self.pods = [Holder(self.name, LAST, 240 + number)]
        address, node_port = "10.96.0.%d" % (100 + number), 30100 + number
        cluster.put_service(self.name, address, "NodePort", {**w.HTTP, "nodePort": node_port})
        self.publish()
        time.sleep(10)
        for i in range(1, LAST):
            # With nat rules alone, the node needs some route to a Service; a real one has a default route.
            w.must("ip -n n%d route add %s via 10.9.0.%d" % (i, address, LAST))
            for ns, target in (("client%d" % i, (address, 80)), ("outside", ("10.9.0.%d" % i, node_port)),
                               ("n%d" % i, (address, 80))):
                self.pairs += [(w.connect(ns, target, 10), self.pods[0].listener.accept()[0]) for _ in range(EACH)]
        assert not self.lost()
        self.pods.append(Holder(self.name + "-spare", 1, 240 + number))
        self.publish()
        time.sleep(5)

    def publish(self, ready=True):
        self.pods[0].ready = ready
        self.cluster.put_slice(self.name, [pod.endpoint() for pod in self.pods], suffix="")

    def lost(self):
        """How many connections carry no data any more."""
        def works(client, server):
            try:
                server.settimeout(2)
                return client.send(b"?") and server.recv(1) and server.send(b"!") and client.recv(1)
            except OSError:
                return False
        return sum(not works(*pair) for pair in self.pairs)

    def close(self):
        for pair in self.pairs:
            for end in pair:
                end.close()


def power(cluster, on):
    cluster.sluices[LAST].send_signal(signal.SIGCONT if on else signal.SIGSTOP)
    w.must("ip link set lan%d %s" % (LAST, "up" if on else "down"))


def waiting(cluster, grace):
    pools = {"waiting": Pool(cluster, 1), "sent_once": Pool(cluster, 2)}
    power(cluster, False)
    time.sleep(1)
    for client, _ in pools["sent_once"].pairs:
        client.send(b"?")
    time.sleep(grace - 1)
    for pool in pools.values():
        pool.publish(ready=False)
    began, errors = time.monotonic(), {}
    clients = {client for pool in pools.values() for client, _ in pool.pairs}
    with select.epoll() as poll:
        for client in clients:
            poll.register(client, select.EPOLLERR | select.EPOLLONESHOT)
        while len(errors) < len(clients) and time.monotonic() < began + PATIENCE:
            errors.update((fd, time.monotonic() - began) for fd, _ in poll.poll(1))
    result = {}
    for name, pool in pools.items():
        times = [errors.get(client.fileno()) for client, _ in pool.pairs]
        result[name] = {"clients": len(times), "left": times.count(None), "last": None if None in times else round(max(times), 1)}
        pool.close()
    power(cluster, True)
    return result


def living(cluster):
    """The pod's node drops invalid packets and admits no new connection, like Calico with a policy."""
    paused, not_ready = Pool(cluster, 3), Pool(cluster, 4)
    w.must("ip netns exec n%d nft 'table ip wall { chain pods { type filter hook forward priority 0; ct state invalid drop; "
           "ip daddr { %s, %s } tcp flags syn ct state new drop; }; }'" % (LAST, paused.pods[0].ip, not_ready.pods[0].ip))
    power(cluster, False)
    paused.publish(ready=False)
    time.sleep(PAUSE)
    power(cluster, True)
    not_ready.publish(ready=False)
    time.sleep(NOT_READY)
    result = {name: {"clients": len(pool.pairs), "lost": pool.lost()}
              for name, pool in (("paused", paused), ("not_ready", not_ready))}
    w.must("ip netns exec n%d nft delete table ip wall" % LAST)
    return result
