"""The rules that the run with the second try has to keep, beside the one without. Each yields its complaints.
The counts of failures() depend on chance, so chance.py judges them."""
import bisect
import collections

from chance import Failures, noise
from world import ALWAYS, CALM_S, POLICIES, REPEATING, RETURN_S, SHORT_S, describe, node_of

PROBE_PAUSE_S = 10  # between two probes of a pod or node, on average, while all is well
ONE_WAY_PAUSE_S = 4  # between two probes of its node, for each UDP backend that never replies
PRECAUTION_S = 7  # a client notices the silence, and makes its next two tries
BLIND_S = 10  # the first two ejections of a pod that refuses both the probes and a client, and their trials
NOTICED_S = 10  # from the loss of a node to the last connection that fails
MOVED_S = 16  # from an outage until clients with affinity avoid it: they notice it, and it lasts for ten seconds
IGNORED_S = 4  # an ejection for an ignored connection or a reset by a policy, in looks: 3 seconds, and the next look
RESET_S, ICMP_S = 0.1, 2.2  # by which the second try may delay a failure
COUNTING = ("lc", "wlc", "sed", "nq", "twos")  # these schedulers prefer the pod with fewer connections


def between(attempts, begin, end):
    return [attempt for attempt in attempts if begin <= attempt.began < end]


def failed(attempts, begin=0, end=ALWAYS):
    return sum(attempt.pod is None for attempt in between(attempts, begin, end))


def ranges(times):
    """Of whole seconds: the first and the last of each."""
    found = []
    for second in sorted({int(t) for t in times}):
        if found and found[-1][1] == second - 1:
            found[-1][1] = second
        else:
            found.append([second, second])
    return found


def streams(world, on, off):
    for service in world.services:
        for index, clients in enumerate(service.clients):
            key = service.name, index
            yield "%s, %s" % (service.name, describe(clients)), service, clients, on.attempts[key], off.attempts[key]


def is_kept_out(world, service, clients):
    """By a policy, from some backend. Clients on the node and outside are masqueraded."""
    kind = {"pod": None, "stranger": "no-stranger"}.get(clients.place, "no-node")
    return any(fault.kind == kind and set(fault.pods) & set(service.backends()) for fault in world.faults)


def arp_decides(world, begin, end):
    """ARP gives up three seconds after the first packet, and then fails all waiting clients at once. In a short pause, chance
    decides whether that happens, also without the second try."""
    return any(f.how == "arp" and f.begin <= begin and end <= f.end < f.begin + SHORT_S for f in world.faults)


def steered_to_closed_pods(world, service, clients, on, attempts):
    """A pool that fills during a brief ejection makes least connections prefer the ejected pod afterwards, although that resets
    these clients. The admitted client shows the scheduler's choice: between two of its connections that open pods have served,
    an attempt has no such excuse."""
    if service.scheduler not in COUNTING or not is_kept_out(world, service, clients) or not any(c.pool for c in service.clients):
        return []
    closed = {address for _, name, address, _ in on.diverted if name == service.name and resets_of_stuck_clients(world, address)}
    if not closed:
        return []
    admitted = on.attempts[service.name, 0]
    times = [attempt.began for attempt in admitted]

    def neighbours(attempt):
        after = bisect.bisect(times, attempt.began)
        return admitted[max(after - 1, 0):after + 1]

    return [attempt for attempt in attempts if any(other.pod in (*closed, None) for other in neighbours(attempt))]


def failures(world, on, other):
    """In all, and between each two changes: a gain in an outage does not excuse a loss afterwards. Members and pools are judged
    only in all, because one that has rightly moved meets other faults from then on."""
    for name, service, clients, with_it, without in streams(world, on, other):
        steered = steered_to_closed_pods(world, service, clients, on, with_it)
        times = sorted({0, world.end()} | {t for fault in world.faults_of(service) for t in (fault.begin, fault.end)} - {ALWAYS})
        periods = () if clients.members or clients.pool else (p for p in zip(times, times[1:]) if not arp_decides(world, *p))
        for begin, end in sorted({(0, world.end()), *periods}):
            yield Failures("%s, from %g to %g s" % (name, begin, end), service, failed(with_it, begin, end),
                           failed(without, begin, end), len(between(steered, begin, end)))


def slowest_failure(clients, attempts):
    return max((clients.patience if a.took is None else a.took for a in attempts if not a.pod), default=0)


def failures_are_prompt(world, on, off):
    """A client may have somewhere else to go. One that gets no error learns of the failure when its patience ends."""
    icmp = any(fault.kind in ("unreachable", "no-route") or fault.how in ("icmp", "arp") for fault in world.faults)
    for name, _, clients, with_it, without in streams(world, on, off):
        ours, theirs = slowest_failure(clients, with_it), slowest_failure(clients, without)
        if theirs and ours > theirs + (ICMP_S if icmp else RESET_S):
            yield "%s: a failure takes %.2f s, and %.2f s without the second try" % (name, ours, theirs)


def is_proved(world, service, clients, fault):
    """Can sluice tell this outage from a policy, although its clients with affinity try no other backend?"""
    blocked = {address for f in world.faults if f.kind == "no-node" for address in f.pods}
    if all(node_of(address) == 0 for address in service.pods if fault.hits(address)) or clients.place == "node-port":
        return True
    if clients.pool and fault.kind != "crash":
        return True
    if fault.kind == "pause" and not any(f.kind == "closed-port" for f in world.faults):
        return True
    return any(node_of(address) and address not in blocked and not fault.hits(address) for address in service.pods)


def it_helps(world, on, off):
    """Patient TCP clients, in an outage that leaves a backend and is the Service's only trouble. Those with affinity wait
    until the outage has lasted, and may then still find an old connection in their pool."""
    for name, service, clients, with_it, without in streams(world, on, off):
        if failed(with_it) > clients.most:
            yield "%s: %d fail" % (name, failed(with_it))
        if service.protocol != "TCP" or service.capacity or clients.patience < 5 or is_kept_out(world, service, clients):
            continue
        if service.affinity:
            with_it, without = ([a for a in attempts if not a.reused] for attempts in (with_it, without))
        elif clients.pool:
            continue
        faults = [fault for fault in world.faults_of(service) if fault.kind != "withdrawn"]
        for fault in faults:
            if service.affinity and not (clients.members and is_proved(world, service, clients, fault)):
                continue
            alone = not any(f is not fault and f.begin < fault.end + clients.patience and fault.begin < f.end for f in faults)
            begin = fault.begin + MOVED_S * service.affinity
            ours, theirs = failed(with_it, begin, fault.end), failed(without, begin, fault.end)
            if fault.is_outage() and alone and not all(map(fault.hits, service.pods)) and ours > 1 + theirs / 4:
                yield "%s: %d fail in the %s at %g s, and %d without the second try" % (
                    name, ours, fault.kind, fault.begin, theirs)


def a_lost_node_is_noticed(world, on, off):
    """Whatever the clients' patience, if it is the Service's only trouble. An old connection from a pool may fail later."""
    for name, service, clients, with_it, _ in streams(world, on, off):
        faults = [fault for fault in world.faults_of(service) if fault.kind != "withdrawn"]
        if service.protocol != "TCP" or service.affinity or service.capacity or any(f.kind in POLICIES for f in world.faults):
            continue
        if len(faults) == 1 and faults[0].kind == "pause" and not all(map(faults[0].hits, service.pods)):
            if late := failed([a for a in with_it if not a.reused], faults[0].begin + NOTICED_S, faults[0].end):
                yield "%s: %d fail more than %d s after the loss" % (name, late, NOTICED_S)


def may_leave(world, address, since, until):
    """Was there a reason to give up this pod between these times? Faults that follow closely count as one long silence."""
    faults = [f for f in world.faults if f.hits(address) and f.begin <= until and since <= f.end + RETURN_S]
    quiet = [f for f in faults if f.kind in ("silence", "pause")]
    return (any(f.is_outage() and (f not in quiet or f.begin + SHORT_S <= until) for f in faults) or
            any(a is not b and a.begin <= b.begin <= min(a.end + 2, until) for a in quiet for b in quiet))


def needless_moves(world, attempts):
    last = {}
    for attempt in sorted((a for a in attempts if a.pod), key=lambda a: a.began + a.took):
        before = last.get(attempt.member, attempt)
        if before.pod != attempt.pod and not may_leave(world, before.pod, before.began, attempt.began + attempt.took):
            yield "member %d from %s at %.1f s" % (attempt.member, before.pod, attempt.began)
        last[attempt.member] = attempt


def needless_backups(world, service, attempts):
    return [a for a in attempts if a.pod in service.backups and
            not all(may_leave(world, address, a.began, a.began + a.took) for address in service.pods)]


def nothing_moves(world, on, off):
    for name, service, clients, with_it, without in streams(world, on, off):
        if clients.members:
            ours, theirs = list(needless_moves(world, with_it)), list(needless_moves(world, without))
            if len(ours) > len(theirs):
                yield "%s: %d needless moves (%s), and %d without the second try" % (name, len(ours), ours[0], len(theirs))
        ours, theirs = needless_backups(world, service, with_it), needless_backups(world, service, without)
        if len(ours) > len(theirs) + bool(theirs) * noise(service, len(theirs)):
            yield "%s: a backup serves %d without need (at %.1f s), and %d without the second try" % (
                name, len(ours), ours[0].began, len(theirs))


def probes_are_unseen(world, on, off):
    assert not off.intrusions, "a server takes a client for a probe"
    if on.intrusions:
        yield "the backends' programs have seen %d probes, the first at %.1f s in %s" % (len(on.intrusions), *on.intrusions[0])


def probes_are_rare(world, on, off):
    one_way = {pod for s in world.services if any(c.one_way for c in s.clients) for pod in s.backends()}
    most = (len(set(world.pods()) - one_way) + world.nodes) * CALM_S / PROBE_PAUSE_S + len(one_way) * CALM_S / ONE_WAY_PAUSE_S
    # sed may send no client to a pod on trial. If a policy drops the probes too, they go on for two minutes, one a second.
    blocked = {address for fault in world.faults if fault.kind == "no-node" for address in fault.pods}
    most += CALM_S * len({address for s in world.services if s.scheduler == "sed" for address in s.pods} & blocked)
    if on.probes - off.probes > most:
        yield "%d probes in the last %d s, while all is well; %d would do" % (on.probes - off.probes, CALM_S, most)


def is_precaution(world, name, address, when):
    """When a sibling fails, a pod that no probe reaches may be left out too: waiting clients have one try left."""
    service, = (s for s in world.services if s.name == name)
    blocks = {f.how for f in world.faults if f.kind == "no-node" and address in f.pods and f.begin <= when}
    return any(blocks - {"drop"} if f.kind == "crash" else blocks
               for f in world.faults_of(service) if f.begin <= when <= f.begin + PRECAUTION_S)


def looks_crashed(world, name, address):
    """A policy resets both the probes and the Service's masqueraded clients at this pod, but not at a remote sibling."""
    service, = (s for s in world.services if s.name == name)
    resets = {a for f in world.faults if f.kind == "no-node" and f.how == "reset" for a in f.pods}
    return (address in resets and any(c.place in ("node", "outside") for c in service.clients) and
            any(node_of(a) and a not in resets for a in service.backends()))


def resets_of_stuck_clients(world, address):
    """The policies that reset a client at this pod, where only an ejection would bring that client to another."""
    kinds = {"no-stranger" if c.place == "stranger" else "no-node" for s in world.services for c in s.clients
             if s.scheduler in REPEATING and not s.affinity and address in s.backends() and c.place != "pod"}
    return [f for f in world.faults if f.kind in kinds and f.how == "reset" and address in f.pods]


def is_doubted(world, address, when):
    """It seems to ignore a connection, or a policy resets a client that is stuck with it."""
    return (any(f.kind == "forgotten" and address in f.pods and f.begin <= when for f in world.faults) or
            any(f.begin <= when <= f.end + 2 * IGNORED_S for f in resets_of_stuck_clients(world, address)))


def only_the_faulty_are_ejected(world, on, off):
    """Each Service has a client that no policy keeps out. So a pod without a fault serves somebody. One that is doubted may lose
    its weight for 3 seconds at a time (docs/pod-failures.md), and is then on trial until its next client. After a reset, that
    client shows that a policy is the cause, so the ejections have to end."""
    doubted = {(when, service, address) for when, service, address, _ in on.ejected if is_doubted(world, address, when)}
    wrong = collections.defaultdict(list)
    for when, service, address, cause in on.ejected:
        if (when, service, address) in doubted and (when, service, address, cause) not in on.diverted:
            continue
        faulty = any(fault.hits(address) and fault.begin <= when <= fault.end + RETURN_S for fault in world.faults)
        if not faulty and not is_precaution(world, service, address, when):
            wrong[service, address, cause].append(when)
    for (service, address, cause), times in wrong.items():
        if len(times) <= BLIND_S and looks_crashed(world, service, address):
            continue
        brief = all(last - first < IGNORED_S for first, last in ranges(times))
        endless = len(times) > BLIND_S and resets_of_stuck_clients(world, address)
        if brief and not endless and all((when, service, address) in doubted for when in times):
            continue
        yield "%s: %s works, and is ejected (%s) at %d looks from %.0f to %.0f s" % (
            service, address, cause, len(times), times[0], times[-1])


def backends_return(world, on, off):
    """Not with wlc: it avoids the pod that has just done the others' work, until its closed connections have expired."""
    for service in (s for s in world.services if not s.affinity and s.scheduler == "rr"):
        ours, theirs = (collections.Counter(
            attempt.pod for index, clients in enumerate(service.clients) if not clients.members and not clients.pool
            for attempt in between(record.attempts[service.name, index], world.calm(), ALWAYS)) for record in (on, off))
        for address in service.pods:
            if ours[address] < theirs[address] // 4:
                yield "%s: %s serves %d in the last %d s, and %d without the second try" % (
                    service.name, address, ours[address], CALM_S, theirs[address])


def the_world_works(world, on, off):
    """Or the comparison would show nothing."""
    for name, service, clients, _, without in streams(world, on, off):
        if not is_kept_out(world, service, clients) and not service.capacity and failed(without, world.calm()):
            yield "%s: %d fail in the calm end without the second try" % (name, failed(without, world.calm()))


RULES = (the_world_works, failures_are_prompt, it_helps, a_lost_node_is_noticed, nothing_moves,
         probes_are_unseen, probes_are_rare, only_the_faulty_are_ejected, backends_return)


def complaints(world, on, off):
    return ["%s: %s" % (rule.__name__.replace("_", " "), text) for rule in RULES for text in rule(world, on, off)]


def spans(times):
    return " ".join("%d" % a if a == b else "%d-%d" % (a, b) for a, b in ranges(times))


def figures(world, on, off):
    for name, _, clients, with_it, without in streams(world, on, off):
        yield "%s: %d attempts" % (name, len(with_it))
        for mode, attempts in (("on ", with_it), ("off", without)):
            errors = collections.Counter(a.error for a in attempts if not a.pod)
            yield "    %s slowest answer %.2f s, failure %.2f s; %d failed%s" % (
                mode, max((a.took for a in attempts if a.pod), default=0), slowest_failure(clients, attempts), failed(attempts),
                " %s at %s s" % (dict(errors), spans(a.began for a in attempts if not a.pod)) if errors else "")
    ejected = collections.defaultdict(list)
    for when, *what in on.ejected:
        ejected["%s: %s is ejected (%s)" % tuple(what)].append(when)
    yield from ("%s at %s s" % (what, spans(times)) for what, times in sorted(ejected.items()))
    yield "%d probes in the last %d s" % (on.probes - off.probes, CALM_S)
