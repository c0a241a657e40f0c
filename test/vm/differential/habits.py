"""Talks as in talks.py that have no direct twin: they ask what the server sees, or what becomes of other programs' settings."""
import contextlib
import select
import socket

import network
import talks
from network import ADDRESS, run

THERE = network.both("10.244.1.0/24", "2001:db8:a:1::/64")
HERE = network.both("10.244.0.0/24", "2001:db8:a::/64")
NFT_FAMILY = network.both("ip", "ip6")


def owner(address):
    return next((name for name in ADDRESS if address in ADDRESS[name].values()),
                "node" if address in network.GATEWAY["pod"].values() else address)


def free_port(t, kind):
    """Not the port of an earlier case, of which conntrack may still know."""
    port = t.net.new_port()
    return {"high": port, "low": 600 + port % 400}[kind]


def seen(t, kind):
    """The source address and the class of the source port that the server sees."""
    client = t.dial(t.way, free_port(t, kind))
    server = t.servers[network.TARGET_PORT]
    if t.stream:
        end, source = server.accept()
        t.enter_context(end)
    else:
        client.send(b"hello")
        source = server.recvfrom(100)[1]
        end = talks.Peer(server, source)
    t.exchange(client, end)
    return "from %s, %s port" % (owner(source[0]), "low" if source[1] < 1024 else "high")


def other_program(t, text):
    run("nft -f -", "table %s other {\n%s\n}\n" % (NFT_FAMILY[t.case.family], text))
    t.callback(run, "nft delete table %s other" % NFT_FAMILY[t.case.family])


def chain(kind, hook, priority, rule):
    return "chain %s-%s { type %s hook %s priority %d; %s; }\n" % (kind, hook, kind, hook, priority, rule)


def first_hook(t):
    return "output" if t.case.client == "node" else "prerouting"


def goal(t):
    return network.destination(t.way, t.case.backend, t.case.family)


def endpoint(address, port):
    return ("[%s]:%d" if ":" in address else "%s:%d") % (address, port)


def who_answers(t, to, servers):
    """servers: by name."""
    client = t.socket(t.case.client)
    client.bind(("", t.net.new_port()))
    with contextlib.suppress(ConnectionRefusedError):
        client.connect(to)
        client.send(b"hello")
        ready = select.select([*servers.values(), client], [], [], talks.ANSWER_S)[0]
        if not ready:
            raise TimeoutError("nothing arrives")
        return next((name for name in servers if servers[name] in ready), "refused")
    return "refused"


def nat_rule(t, detail):
    """Another program leads connections to the spare port. Its chain is newer than the proxy's, and so comes first."""
    what, priority = detail
    address, port = goal(t)
    port = 2222 if what == "other port" else port
    match = {"any local address": "fib daddr type local", "any address": ""}.get(
        what, "%s daddr %s" % (NFT_FAMILY[t.case.family], address))
    to = endpoint(*network.destination("spare", t.case.backend, t.case.family))
    other_program(t, chain("nat", first_hook(t), priority, "%s %s dport %d dnat to %s" % (match, t.case.protocol, port, to)))
    return who_answers(t, (address, port), {"the Service answers": t.servers[network.TARGET_PORT],
                                            "the rule wins": t.servers[network.SPARE_PORT]})


def source_nat(t, _):
    """As of a network plugin that masquerades what leaves the node's pods."""
    match = "{0} saddr {1} {0} daddr != {1}".format(NFT_FAMILY[t.case.family], HERE[t.case.family])
    other_program(t, chain("nat", "postrouting", 100, match + " masquerade"))
    return seen(t, "high")


def firewall(t, hook):
    other_program(t, chain("filter", hook, 0, "meta l4proto %s ct state new reject" % t.case.protocol))
    return who_answers(t, goal(t), {"passes": t.servers[network.TARGET_PORT]})


def flowtable(t, _):
    other_program(t, "flowtable f { hook ingress priority 0; devices = { eth0, to-pod }; }\n" +
                  chain("filter", "forward", 0, "ct state established flow add @f"))
    ends = t.connect()
    for _ in range(3):
        t.exchange(*ends)


def owned_address(t):
    """The router plays the load balancer itself, and has its address."""
    address = goal(t)[0]
    t.net.ip("router", ["address add %s dev lo" % address])
    t.callback(t.net.ip, "router", ["address delete %s/%d dev lo" % (address, 32 if t.case.family == 4 else 128)])
    return address


def other_port(t, _):
    """The load balancer has a port that no Service has."""
    address = owned_address(t)
    server = t.socket("router")
    server.bind((address, 2222))
    server.listen()
    return who_answers(t, (address, 2222), {"the load balancer answers": server})


def from_the_address(t, _):
    """The load balancer checks a node port, from the address that it has."""
    client = t.socket("router")
    client.bind((owned_address(t), t.net.new_port()))
    client.connect(network.destination("node-port", t.case.backend, t.case.family))


def spread(t, _):
    """A Service with the policy Local has a backend on this node, and one on another."""
    far = t.socket("there")
    far.bind((ADDRESS["there"][t.case.family], network.TARGET_PORT))
    far.listen(64)
    servers, names = {"here": t.servers[network.TARGET_PORT], "there": far}, set()
    for _ in range(30):
        names.add(name := who_answers(t, (network.SPREAD_BALANCER, 80), servers))
        t.enter_context(servers[name].accept()[0])
    return "reaches " + " and ".join(sorted(names))


def ping(t, _):
    with t.net.inside(t.case.client):
        s = t.enter_context(socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP))
    s.connect((goal(t)[0], 0))
    s.send(bytes([8, 0, 0xf7, 0xff, 0, 0, 0, 0]))
    with contextlib.suppress(OSError):
        if select.select([s], [], [], 1)[0] and s.recv(100)[20] == 0:
            return "answers"
    return "does not answer"


def use_helper(t, name):
    run("modprobe nf_nat_" + name)
    rule = '%s dport 80 ct helper set "%s"' % (t.case.protocol, "it")
    other_program(t, 'ct helper it { type "%s" protocol %s; }\n' % (name, t.case.protocol) +
                  chain("filter", first_hook(t), -150, rule))


def tftp(t, _):
    """The server answers from a new port."""
    use_helper(t, "tftp")
    client = t.socket(t.case.client)
    client.bind(("", t.net.new_port()))
    client.sendto(b"\0\1file\0octet\0", goal(t))
    t.listen(t.net.new_port()).sendto(b"\0\3\0\1data", t.servers[network.TARGET_PORT].recvfrom(100)[1])
    source = client.recvfrom(100)[1][0]
    return "answer from " + ("the Service" if source == goal(t)[0] else owner(source))


def ftp(t, _):
    """Passive mode: the server names an address and a port, and the client connects there."""
    use_helper(t, "ftp")
    client, server = t.connect()
    port = t.net.new_port()
    data = t.listen(port)
    address = ADDRESS[t.case.backend][4].replace(".", ",")
    for sender, receiver, line in ((server, client, "220 ready"), (client, server, "PASV"),
                                   (server, client, "227 Entering Passive Mode (%s,%d,%d)" % (address, *divmod(port, 256)))):
        receiver.settimeout(talks.ANSWER_S)
        sender.send(line.encode() + b"\r\n")
        heard = receiver.recv(100).decode()
    numbers = heard[heard.index("(") + 1:heard.index(")")].split(",")
    to = ".".join(numbers[:4]), 256 * int(numbers[4]) + int(numbers[5])
    return "names %s, which %s" % ("the Service" if to[0] == goal(t)[0] else owner(to[0]), who_answers(t, to, {"answers": data}))


def ip_lines(t, place, lines):
    """Lines of `ip` with "add", which are taken back at the end."""
    for line in lines:
        t.net.ip(place, [line])
        t.callback(t.net.ip, place, [line.replace(" add ", " delete ").split(" tmpl ")[0].split(" reqid ")[0]])


def policy_routing(t, detail):
    """Only table 100 knows the way to the other node's pods. A default route leads elsewhere."""
    selector, default = detail
    family, rule = t.case.family, "ip -%d rule %%s priority 100 %%s lookup 100" % t.case.family
    router = ADDRESS["router"][family]
    t.net.ip("node", ["route delete default via " + router])
    t.callback(t.net.ip, "node", ["route replace default via " + router])
    ip_lines(t, "node", ["route add %s via %s table 100" % (THERE[family], router)] +
             ["route add default via %s dev to-here onlink" % ADDRESS["here"][family]] * (default == "default route"))
    selectors = {"iif": ["iif to-pod"], "source": ["from " + HERE[family]],
                 "iif, and lo": ["iif to-pod", "iif lo to " + THERE[family]]}
    for words in selectors[selector]:
        run(rule % ("add", words))
        t.callback(run, rule % ("delete", words))
    t.exchange(*t.connect())


def ipsec(t, remedy):
    """A tunnel carries all traffic between this node, with its pods, and the other node's pods."""
    node, router = ADDRESS["node"][4], ADDRESS["router"][4]
    out, back = ("src %s dst %s proto esp" % ends for ends in ((node, router), (router, node)))
    states = ["xfrm state add %s spi %d reqid 1 mode tunnel enc cipher_null '' auth sha256 0x%s" % (ends, spi, "5a" * 32)
              for spi, ends in enumerate((out, back), 256)]
    policy = "xfrm policy add src %s dst %s dir %s tmpl %s reqid 1 mode tunnel"
    for place, sends, receives in (("node", ["out"], ["in", "fwd"]), ("router", ["in", "fwd"], ["out"])):
        ip_lines(t, place, states + [policy % words for here in (HERE[4], node) for words in (
            *((here, THERE[4], way, out) for way in sends), *((THERE[4], here, way, back) for way in receives))])
    if remedy:
        ip_lines(t, "node", [policy % (services, "0.0.0.0/0", "in", back) + " level use"
                             for services in ("10.96.0.0/24", "203.0.113.0/24", node)])
    t.exchange(*t.connect())


def early_demux(t, _):
    """Another program switches it on, as AWS's network plugin does."""
    with open("/proc/sys/net/ipv4/tcp_early_demux") as f:
        t.callback(network.sysctl, "ipv4/tcp_early_demux", f.read())
    network.sysctl("ipv4/tcp_early_demux", 1)
    for ends in talks.open_two(t, "direct", False):
        t.exchange(*ends)
