"""Cases of vm_rollout: unlucky orders of events. In each, the hook protects its pod, or a warning names the cause."""
import contextlib
import os
import re
import signal
import subprocess
import threading
import time

import rig
import world as w

LATE = 4  # seconds
QUIET = "/quiet?timeout=2m"


def served_pod_on(world, node):
    pod = world.add_pod(node=node)
    world.publish()
    world.await_served()
    return pod


def assert_quiet(pod, nodes=3):
    assert pod.answer == (200, "%s is quiet on %d of %d nodes\n" % (pod.ip, nodes, nodes)), pod.answer


@contextlib.contextmanager
def nothing_fails_while_late(world, node="n3"):
    world.api.delay[node] = LATE
    clients = w.Clients(world)
    try:
        yield
        time.sleep(LATE + 1)  # until the node has heard everything
    finally:
        clients.end()
    assert not clients.failures, str(clients)


@contextlib.contextmanager
def warns(world, node, reason, *words):
    """In the log, as a problem, in the metrics and as an Event of a Service."""
    seen = len(world.log(node))
    yield
    w.until(lambda: any(" warn " in line and all(word in line for word in words) for line in world.log(node)[seen:].splitlines()),
            "no warning with %s" % (words,))
    w.until(lambda: world.problems(node, reason), "no problem " + reason)
    w.until(lambda: ":%s:Warning" % reason in world.api.ask("posted"), "no Event " + reason)


def doctor(world, node):
    words = ["ip", "netns", "exec", "n%d" % node, *world.daemons[node].words("doctor")]
    text = subprocess.run(words, capture_output=True, text=True).stdout
    return " ".join(text.split())


@contextlib.contextmanager
def service(world, name, ip, endpoints, port=w.PORT, **spec):
    """A second Service. Yields a function that publishes endpoints() again."""
    def publish():
        world.put_slice(name, endpoints(), target_port=port, family=rig.family_of(ip))

    seen = {i: len(world.log(i)) for i in world.sluices}
    world.api.put(rig.service_object(name, [ip], [{**w.HTTP, "nodePort": 30080 if "type" in spec else 0}], **spec))
    publish()
    w.until(lambda: all("weight=1 service=default/" + name in world.log(i)[seen[i]:] for i in seen), name + " is not served")
    try:
        yield publish
    finally:
        world.api.say("del services " + name)
        world.api.say("del endpointslices %s-1" % name)


@contextlib.contextmanager
def rules(node, text):
    w.must("ip netns exec n%d nft 'add table ip other; %s'" % (node, text))
    try:
        yield
    finally:
        w.must("ip netns exec n%d nft delete table ip other" % node)


# ---- a node that is late ----

def a_node_that_has_not_heard_of_the_pod_is_waited_for(world):
    with world.api.deaf("n3"):
        pod = world.add_pod(node=1)
        world.publish()
        w.until(lambda: 'hook-pods element="%s"' % pod.ip in world.log(1), "n1 does not hear of the pod")
        ending = threading.Thread(target=world.end_pod, args=(pod, w.ask_hook(QUIET)))
        ending.start()
        w.until(lambda: pod.answer or "is quiet on 2 of 3 nodes; not yet on n3" in world.waits(1), "n3 is not named")
        assert not pod.answer, pod.answer
    ending.join()
    assert_quiet(pod)


def a_young_pod(world):
    with nothing_fails_while_late(world):
        pod = world.add_pod(node=1)
        world.publish()
        time.sleep(LATE / 2)
        world.end_pod(pod, w.ask_hook(QUIET))
    assert_quiet(pod)


def hints_lead_a_late_node_to_the_pod(world):
    """PreferSameNode. n3 loses its own pods, and then uses all others."""
    pod = served_pod_on(world, 1)
    own = [other for other in world.pods if other.node == 3]
    for other in world.pods:
        other.more = {"hints": {"forNodes": [{"name": "n%d" % other.node}]}}
    world.publish()
    w.until(lambda: not world.table(3).get(pod.ip), "n3 does not follow the hints")
    try:
        with nothing_fails_while_late(world):
            for other in own:
                other.ready = False
            world.publish()
            time.sleep(LATE / 2)
            world.end_pod(pod, w.ask_hook(QUIET))
        assert_quiet(pod)
    finally:
        for other in world.pods:
            other.more, other.ready = {}, True
        world.publish()


def the_pods_own_node_is_late(world):
    """Later than a hook waits for a pod that is not being deleted."""
    pod = served_pod_on(world, 1)
    world.api.delay["n1"] = 7
    world.end_pod(pod, w.ask_hook(QUIET))
    assert_quiet(pod)


def a_pod_that_has_left_its_slice(world):
    pod = served_pod_on(world, 1)
    with nothing_fails_while_late(world):
        world.pods.remove(pod)
        world.publish()
        w.until(lambda: not world.table(1).get(pod.ip), "n1 does not hear of it")
        w.ask_hook(QUIET)(pod)
        pod.terminate(world.clients)
    assert_quiet(pod)


# ---- nodes that come and go ----

def relist(world, *nodes):
    for i in nodes:
        world.sluices[i].send_signal(signal.SIGHUP)
    time.sleep(2)


def a_nodes_address_comes_later(world):
    world.stop(3)
    world.put_node(3, with_address=False)
    relist(world, 1, 2)
    world.start(3)
    pod = served_pod_on(world, 1)
    with warns(world, 1, "HookIncomplete", "no answer from n3 (its Node has no address)"):
        world.end_pod(pod, w.ask_hook(QUIET))
    world.put_node(3)
    pod, own = served_pod_on(world, 1), served_pod_on(world, 3)
    world.end_pod(own, w.ask_hook(QUIET))
    assert_quiet(own)
    with nothing_fails_while_late(world):
        world.end_pod(pod, w.ask_hook(QUIET))
    assert_quiet(pod)


def a_deleted_node_is_not_missed(world):
    world.stop(3)
    world.api.say("del nodes n3")
    w.must("ip link set lan3 down")
    try:
        pod = served_pod_on(world, 1)
        world.end_pod(pod, w.ask_hook(QUIET))
        assert_quiet(pod, 2)
    finally:
        w.must("ip link set lan3 up")
        world.put_node(3)
        world.start(3)
    w.until(lambda: all("hooks can ask all 2" in doctor(world, i) for i in (1, 2, 3)), "the new n3 is not known")


def a_new_node_without_sluice_is_missed(world):
    world.stop(3)
    world.api.say("del nodes n3")
    relist(world, 1, 2)
    try:
        assert "hooks can ask the other node" in doctor(world, 1), doctor(world, 1)
        pod = served_pod_on(world, 1)
        world.put_node(3)
        with warns(world, 1, "HookIncomplete", "2 of 3 nodes; no answer from n3 (Connection refused)"):
            world.end_pod(pod, w.ask_hook(QUIET))
        assert "hooks cannot ask all: no answer from n3" in doctor(world, 2), doctor(world, 2)
    finally:
        world.put_node(3)
        world.start(3)


def nodes_that_cannot_be_listed_are_reported(world):
    pod = served_pod_on(world, 1)
    time.sleep(310)  # until n1 no longer follows the Nodes
    world.api.say("next nodes list 500 1000")
    try:
        with warns(world, 1, "HookIncomplete", "3 of 3 nodes; a new node may be left out"):
            world.end_pod(pod, w.ask_hook(QUIET))
    finally:
        world.api.say("relent")


def doctor_is_not_counted_as_a_wait(world):
    def durations():
        metrics = w.get("n1", ("127.0.0.1", 10249), "/metrics")[1]
        return [line for line in metrics.splitlines() if line.startswith("sluice_wait_duration_seconds")]

    before = durations()
    w.until(lambda: "hooks can ask all 2 other nodes" in doctor(world, 1), "doctor does not ask")
    assert durations() == before


# ---- hooks that fail ----

def a_closed_port_is_reported_while_it_lasts(world):
    pod = served_pod_on(world, 1)
    with rules(3, "add chain ip other in { type filter hook input priority 0; }; add rule ip other in tcp dport 10256 drop"):
        assert "hooks cannot ask all: no answer from n3 (timed out)" in doctor(world, 1), doctor(world, 1)
        with warns(world, 1, "HookIncomplete", "service=default/web", pod.ip, "no answer from n3"):
            world.end_pod(pod, w.ask_hook(QUIET))
        time.sleep(6)
        assert world.problems(1, "HookNodeMissing") == 1
    w.until(lambda: not world.problems(1, "HookNodeMissing"), "the problem stays")
    assert "hooks can ask all 2" in doctor(world, 1), doctor(world, 1)


def a_node_without_sluice_is_reported(world):
    world.stop(3)
    try:
        with warns(world, 2, "HookIncomplete", "no answer from n3 (Connection refused)"):
            world.end_pod(served_pod_on(world, 2), w.ask_hook(QUIET))
        assert world.problems(2, "HookNodeMissing") == 1
    finally:
        world.start(3)


def a_time_out_is_reported(world):
    w.until(lambda: "hooks can ask all 2" in doctor(world, 1), "n3 does not know n1")  # once it is deaf, it cannot read that Node
    pod = served_pod_on(world, 1)
    with world.api.deaf("n3"), warns(world, 1, "HookTimedOut", pod.ip, "not yet on n3"):
        world.end_pod(pod, w.ask_hook("/quiet?timeout=3s"))


def a_mistyped_path_protects_and_is_reported(world):
    pod = served_pod_on(world, 1)
    with nothing_fails_while_late(world), warns(world, 1, "HookMistake", pod.ip, '"/quite" is neither'):
        world.end_pod(pod, w.ask_hook("/quite"))


# ---- pods that stay in use ----

def a_pod_that_is_not_deleted(world):
    """A failed liveness probe, or an eviction by the kubelet."""
    with warns(world, 1, "HookPodInUse", "ended early", "its pod is not being deleted"):
        w.ask_hook(QUIET)(served_pod_on(world, 1))


def the_last_pod_of_a_node_with_the_policy_local(world):
    pods = [served_pod_on(world, node) for node in (1, 2)]
    with service(world, "edge", "10.96.0.11", lambda: [pod.endpoint() for pod in pods], type="NodePort",
                 externalTrafficPolicy="Local") as publish:
        with nothing_fails_while_late(world), warns(world, 1, "HookPodInUse", "service=default/edge", "traffic policy Local"):
            pods[0].terminating = True
            publish()
            world.end_pod(pods[0], w.ask_hook(QUIET))


def not_ready_addresses_are_published(world):
    pod = served_pod_on(world, 1)
    pod.more = {"conditions": {"ready": True, "serving": True, "terminating": True}}
    with warns(world, 1, "HookPodInUse", "ended early", "publishNotReadyAddresses"):
        world.end_pod(pod, w.ask_hook(QUIET))


# ---- other forms of the hook ----

def waits_for_n3(world, terminate, ask):
    """Returns the answer of ask(), which must not come while n3 hears nothing."""
    answers = []
    with world.api.deaf("n3"):
        terminate()
        asking = threading.Thread(target=lambda: answers.append(ask()))
        asking.start()
        w.until(lambda: answers or "is quiet on 2 of 3 nodes; not yet on n3" in world.waits(1), "n3 is not named")
        assert not answers, answers
    asking.join()
    return answers[0]


def a_pod_with_host_network(world):
    """Another such pod of the node stays."""
    ends = [{"addresses": ["10.9.0.%d" % i], "nodeName": "n%d" % i} for i in (1, 2)]
    with service(world, "stays", "10.96.0.12", lambda: ends, port=9001), \
            service(world, "host", "10.96.0.13", lambda: ends, port=9000) as publish:
        ends[0]["conditions"] = {"ready": False, "serving": True, "terminating": True}
        answer = waits_for_n3(world, publish, lambda: w.get("n1", ("127.0.0.1", w.HOOK_PORT), QUIET + "&port=9000"))
    assert answer == (200, "10.9.0.1:9000 is quiet on 3 of 3 nodes\n"), answer


def a_hook_at_the_ipv4_address_waits_for_ipv6_too(world):
    pod, other = served_pod_on(world, 1), served_pod_on(world, 2)
    with service(world, "six", "fd00:96::1", lambda: [{**p.endpoint(), "addresses": ["fd00:1::%d" % p.node]}
                                                      for p in (pod, other)]) as publish:
        pod.terminating = True
        world.publish()
        world.await_served()
        answer = waits_for_n3(world, publish, lambda: w.get("n1", (pod.ip, w.HOOK_PORT), QUIET))
    world.end_pod(pod, None)
    assert answer == (200, "%s is quiet on 3 of 3 nodes\nfd00:1::1 is quiet on 3 of 3 nodes\n" % pod.ip), answer


def a_pod_asks_from_inside(world):
    """The form for a pod with a sidecar, or with IPv6 Services only."""
    pod = served_pod_on(world, 1)
    pod.terminating = True
    answer = waits_for_n3(world, world.publish, lambda: w.get("pods1", ("10.9.0.1", w.HEALTH_PORT), QUIET, source=pod.ip))
    world.end_pod(pod, None)
    assert answer == (200, "%s is quiet on 3 of 3 nodes\n" % pod.ip), answer


def the_redirected_hook_is_masqueraded(world):
    """As by flannel, whose range has the address of the bridge."""
    with rules(1, "add chain ip other post { type nat hook postrouting priority 101; }; "
                  "add rule ip other post ip saddr 10.1.0.0/16 ip daddr != 10.1.0.0/16 masquerade"):
        pod = served_pod_on(world, 1)
        world.end_pod(pod, w.ask_hook(QUIET))
    assert_quiet(pod)


# ---- pods that keep requests open ----

def a_masqueraded_pod_does_not_stall_hooks(world):
    pod = served_pod_on(world, 1)
    with rules(1, "add chain ip other post { type nat hook postrouting priority 101; }; "
                  "add rule ip other post ip saddr 10.2.1.0/24 ip daddr 10.9.0.0/24 masquerade"), contextlib.ExitStack() as held:
        for _ in range(20):  # n2 may have to read the Node first
            if w.get("client1", ("10.9.0.2", w.HEALTH_PORT), "/node/quiet?at=bad&name=n1")[0] != 503:
                break
            time.sleep(0.5)
        for _ in range(110):
            s = held.enter_context(w.connect("client1", ("10.9.0.2", w.HEALTH_PORT), 30))
            s.sendall(b"GET /node/quiet?at=%s&name=n1 HTTP/1.0\r\n\r\n" % world.pods[0].ip.encode())
            assert b" 200 " in s.recv(1000)
        world.end_pod(pod, w.ask_hook("/quiet?timeout=30s"))
    assert_quiet(pod)


def many_questions_of_pods_do_not_stall_hooks(world):
    """They are the last endpoints of their Service, so no node is ever done with them."""
    pod, ips = served_pod_on(world, 1), ["10.1.1.%d" % i for i in range(130, 250)]
    ends = [{"addresses": [ip], "nodeName": "n1",
             "conditions": {"ready": False, "serving": True, "terminating": True}} for ip in ips]
    w.must("for ip in %s; do echo addr replace $ip/32 dev lo; done | ip -n pods1 -batch -" % " ".join(ips))
    with service(world, "many", "10.96.0.14", lambda: ends), contextlib.ExitStack() as held:
        for ip in ips:
            s = held.enter_context(w.connect("pods1", ("10.9.0.1", w.HEALTH_PORT), 30, ip))
            s.sendall(b"GET /quiet?timeout=1h HTTP/1.0\r\n\r\n")
            time.sleep(0.05)  # a round of its own
        w.until(lambda: len(re.findall("not yet on (n2, n3|n3, n2)", world.waits(1))) == len(ips), "they do not all wait")
        world.end_pod(pod, w.ask_hook("/quiet?timeout=30s"))
    assert_quiet(pod)


# ---- an upgrade ----

def released_nodes_and_new_ones_understand_each_other(world):
    """RELEASED: the last release, for n3."""
    world.stop(3)
    world.start(3, program=os.environ["RELEASED"])
    old, new = served_pod_on(world, 3), served_pod_on(world, 1)
    for pod, late in ((new, "n3"), (old, "n1")):
        with nothing_fails_while_late(world, late):
            world.end_pod(pod, w.ask_hook(QUIET))
        assert_quiet(pod)
        world.api.delay.clear()
    assert "hooks can ask all 2" in doctor(world, 1), doctor(world, 1)
    many_questions_of_pods_do_not_stall_hooks(world)


CASES = [a_node_that_has_not_heard_of_the_pod_is_waited_for, a_young_pod, hints_lead_a_late_node_to_the_pod,
         the_pods_own_node_is_late, a_pod_that_has_left_its_slice, a_nodes_address_comes_later, a_deleted_node_is_not_missed,
         a_new_node_without_sluice_is_missed, nodes_that_cannot_be_listed_are_reported, doctor_is_not_counted_as_a_wait,
         a_closed_port_is_reported_while_it_lasts, a_node_without_sluice_is_reported, a_time_out_is_reported,
         a_mistyped_path_protects_and_is_reported, a_pod_that_is_not_deleted, the_last_pod_of_a_node_with_the_policy_local,
         not_ready_addresses_are_published, a_pod_with_host_network, a_hook_at_the_ipv4_address_waits_for_ipv6_too,
         a_pod_asks_from_inside, the_redirected_hook_is_masqueraded, a_masqueraded_pod_does_not_stall_hooks,
         many_questions_of_pods_do_not_stall_hooks, released_nodes_and_new_ones_understand_each_other]
