#!/usr/bin/env python3
"""views.py BUILD: the plug-in's status, why, drains and doctor. In the fake kubectl's pods, the real program reads scenes."""
import copy
import json
import os
import subprocess
import sys
import tempfile
import time
import unittest

HERE = os.path.dirname(os.path.abspath(__file__))
PLUGIN = os.path.join(HERE, "../../deploy/kubectl-sluice")
BUILD = os.path.abspath(sys.argv.pop(1))
SLUICE = os.path.join(BUILD, "src/sluice")
RUNNING = {"containerStatuses": [{"name": "sluice", "state": {"running": {}}}]}
SCENES = {}


def scene(name):
    if name not in SCENES:
        folder = tempfile.TemporaryDirectory()
        server = subprocess.Popen([os.path.join(BUILD, "test/golden/golden_daemon"), folder.name, name])
        for undo in (folder.cleanup, server.wait, server.terminate):
            unittest.addModuleCleanup(undo)
        while subprocess.run([SLUICE, "drains", "--run-dir", folder.name], capture_output=True).returncode:
            assert server.poll() is None
            time.sleep(0.02)
        SCENES[name] = {"run": folder.name}
    return SCENES[name]


def answer(name, *words):
    done = subprocess.run([SLUICE, *words, "-o", "json", "--run-dir", scene(name)["run"]], capture_output=True)
    return json.loads(done.stdout)


def says(value, code=0):
    return {"out": json.dumps(value), "code": code}


def pod(node, status=RUNNING):
    return {"metadata": {"name": "sluice-" + node, "namespace": "kube-system"}, "spec": {"nodeName": node}, "status": status}


def plugin(words, *pods, **objects):
    """pods: what those of the nodes n1, n2 and so on do. Returns the exit code, the output, and the calls of kubectl."""
    nodes = ["n%d" % (i + 1) for i in range(len(pods))]
    cluster = {"pods": [pod(node) for node in nodes], "exec": {"sluice-" + n: p for n, p in zip(nodes, pods)}}
    for kind, items in objects.items():
        cluster[kind] = cluster["pods"] + items if kind == "pods" and isinstance(items, list) else items
    with tempfile.TemporaryDirectory() as folder:
        with open(folder + "/cluster.json", "w") as f:
            json.dump(cluster, f)
        os.symlink(sys.executable, folder + "/python3")
        env = dict(os.environ, FAKE=folder, SLUICE=SLUICE, PATH=HERE + "/fake:" + folder)
        done = subprocess.run([PLUGIN, *words.split()], env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        with open(folder + "/calls", "a+") as f:
            f.seek(0)
            return done.returncode, done.stdout, [json.loads(line) for line in f]


class Views(unittest.TestCase):
    def expect(self, result, code, first, *parts):
        self.assertEqual((result[0], result[1].partition("\n")[0]), (code, first), result[1])
        at = 0
        for part in parts:
            self.assertIn(part, result[1][at:])
            at = result[1].index(part, at)

    def setUp(self):
        self.dns = answer("ejected", "status", "kube-system/kube-dns")
        self.dns["addresses"] = [{"address": "10.96.0.10"}]
        self.vs = self.dns["virtualServers"][0]

    def test_nodes_that_agree_are_shown_once(self):
        self.expect(plugin("status", *[scene("empty")] * 3), 0, "OK: all 3 nodes agree", "== n1", "no virtual servers")

    def test_the_node_that_differs_comes_first(self):
        self.expect(plugin("status", scene("empty"), scene("ejected"), scene("empty")), 1,
                    "PROBLEM: 1 node with a problem; 1 of 3 nodes differs", "n2, unlike n1, n3:",
                    "has    problem: cluster: node n2 does not answer", "10.1.1.5:8080 is failing", "== n2")

    def test_a_problem_of_all_nodes_is_no_ok(self):
        for words in ("status", "status --brief"):
            for name in ("busy", "starting"):
                self.expect(plugin(words, scene(name), scene(name)), 1, "PROBLEM: 2 nodes with a problem; all 2 nodes agree")

    def test_a_node_that_lacks_a_backend_differs_unless_the_service_wants_that(self):
        stale = copy.deepcopy(self.dns)
        del stale["virtualServers"][0]["realServers"][0]
        pods = says(self.dns), says(self.dns), says(stale)
        self.expect(plugin("status", *pods), 0, "DIFFERENT: 1 of 3 nodes differs",
                    "n3, unlike n1, n2:\n  lacks  kube-system/kube-dns 10.96.0.10:53/udp sends to 10.1.1.2:53\n")
        local = {"metadata": {"namespace": "kube-system", "name": "kube-dns"}, "spec": {"internalTrafficPolicy": "Local"}}
        self.expect(plugin("status", *pods, services=[local]), 0, "OK: all 3 nodes agree")

    def test_counters_node_addresses_and_drains_are_no_difference(self):
        self.vs["address"] = "192.0.2.1"
        first = says(self.dns)
        self.vs["address"] = "192.0.2.2"
        self.vs["realServers"][0]["activeConnections"] = 9
        self.vs["realServers"].append({"address": "10.1.9.9", "port": 53, "weight": 0, "draining": True})
        self.expect(plugin("status", first, says(self.dns)), 0, "OK: all 2 nodes agree")

    def test_of_two_nodes_the_one_with_an_operator_drain_is_the_odd_one(self):
        usual = says(self.dns)
        self.vs["realServers"][0]["weight"] = 0
        self.dns["drains"] = [{"service": "kube-system/kube-dns", "realServer": "10.1.1.2:53", "byHand": True}]
        self.expect(plugin("status", says(self.dns), usual), 0, "DIFFERENT: 1 of 2 nodes differs",
                    "n1, unlike n2:\n  has    kube-system/kube-dns: an operator has drained 10.1.1.2:53\n  lacks  ")

    def test_why_compares_the_number_of_backends(self):
        why = dict(answer("busy", "why", "203.0.113.10"), node=[], problems=[])
        del why["ways"][1:]
        one, drains, two = (says(json.loads(json.dumps(why).replace("1 of 3", n))) for n in ("1 of 3", "1 of 4", "2 of 3"))
        self.expect(plugin("why web", one, drains, two), 0, "DIFFERENT: 1 of 3 nodes differs",
                    "n3, unlike n1, n2:\n  has    default/web:http: 2 of 3 get new connections")

    def test_why_asks_for_a_node_port_only_the_node_with_that_address(self):
        served = says({"ways": [], "node": []})
        nodes = [{"metadata": {"name": "n2"}, "status": {"addresses": [{"address": a} for a in ("192.0.2.2", "fd00::2", "n2")]}}]
        for target in ("192.0.2.2:30080", "192.0.2.2", "[fd00::2]:30080/udp"):
            self.expect(plugin("why " + target, served, served, nodes=nodes), 0, "OK: 1 node was asked", "== n2")
        self.expect(plugin("why n2 --from 192.0.2.2", served, served, nodes=nodes), 0, "OK: all 2 nodes agree")

    def test_an_unknown_service_is_no_ok_and_no_problem_of_nodes(self):
        way = {"to": "wbe", "service": "", "portName": "", "end": "unserved", "why": "there is no Service wbe", "steps": []}
        unknown = says({"ways": [way], "node": []}, 1)
        self.expect(plugin("why wbe", unknown, unknown), 1, "kubectl sluice: there is no Service wbe")
        code, text, _ = plugin("status default/wbe", scene("empty"), scene("empty"))
        self.assertRegex("%d %s" % (code, text), "^1 kubectl sluice: .*default/wbe")

    def test_a_move_that_was_interrupted_is_no_ok(self):
        nodes = [{"metadata": {"name": "n1", "annotations": {"sluice/moving": "take-over"}}}]
        self.expect(plugin("status", scene("empty"), nodes=nodes), 1, "PROBLEM: 1 node in the middle of a move",
                    "n1: `kubectl sluice take-over` has not finished there")

    def test_another_version_differs(self):
        self.expect(plugin("status", says(self.dns), says(self.dns), says(dict(self.dns, version="9.9"))), 0,
                    "DIFFERENT: 1 of 3 nodes differs", "has    version 9.9")

    def test_drains_shows_a_node_that_has_some(self):
        self.expect(plugin("drains", scene("empty"), scene("empty"), scene("busy")), 0, "DIFFERENT: 1 of 3 nodes differs",
                    "has    default/web: 192.0.2.12:8080 drains: 1 connection is open", "192.0.2.14:8080 is drained",
                    "an operator has drained 192.0.2.14", "== n3", "INACTIVE")

    def test_why_names_the_node_that_refuses(self):
        refused = dict(answer("busy", "why", "203.0.113.10"), node=[], problems=[])
        served = dict(refused, ways=refused["ways"][:1])
        result = plugin("why web -n shop --from 192.0.2.1 --context=c", says(refused, 1), says(served), says(served))
        self.expect(result, 1, "PROBLEM: 1 node with a problem; 1 of 3 nodes differs", "n1, unlike n2, n3:",
                    "has    kube-system/kube-dns:dns: refused: it has 2 endpoints")
        self.assertIn("--context=c --namespace=kube-system exec sluice-n3 --container=sluice -- "
                      "sluice why web -n shop --from 192.0.2.1 --output=json", map(" ".join, result[2]))

    def test_doctor_compares_findings_and_not_their_numbers(self):
        real = answer("empty", "doctor")
        well = [dict(real, checks=[{"level": "note", "subject": "table", "found": "%d entries" % n}]) for n in (1, 2)]
        ill = dict(real, checks=well[0]["checks"] + [{"level": "problem", "subject": "ip_forward", "found": "0", "advice": "1"}])
        self.expect(plugin("doctor", says(well[0]), says(well[1]), says(ill, 1)), 1,
                    "PROBLEM: 1 node with a problem; 1 of 3 nodes differs",
                    "  has    problem: ip_forward: 0\n         -> 1\n")
        self.assertIn("all 2 nodes agree", plugin("doctor", says(real), says(real))[1])

    def test_a_node_that_only_watches_is_fine_unless_it_has_no_proxy_or_was_given(self):
        def watches(reason, **more):
            state = {"state": "watching", "reason": reason, "text": "T", **more}
            return {"code": 1, "err": "sluice: watches", "probe": says(state)}

        fine = watches("ProxyAtWork")
        self.expect(plugin("status", fine, fine), 0, "OK: kube-proxy serves n1, n2, and sluice only watches")
        self.expect(plugin("status", fine, watches("Avoided")), 0, "OK: kube-proxy serves n1, and sluice only watches",
                    "kube-proxy avoids n2")
        self.expect(plugin("status", scene("empty"), fine), 0, "OK: 1 node was asked", "kube-proxy runs on n2")
        nodes = [{"metadata": {"name": "n1", "labels": {"sluice/serve": "yes"}}},
                 {"metadata": {"name": "n9", "labels": {"eks.amazonaws.com/compute-type": "fargate"}}}]
        self.expect(plugin("status", fine, watches("NotGiven"), watches("ProxyAtWork", handOver="failed"), nodes=nodes), 1,
                    "PROBLEM: 3 nodes without an answer", "n1: kube-proxy has returned", "n2: no proxy serves: T",
                    "n3: kube-proxy runs")

    def test_each_node_without_an_answer_has_its_reason(self):
        waits = pod("n5", {"phase": "Pending", "conditions": [{"message": "1 node(s) didn't match pod anti-affinity rules"}]})
        terms = {"nodeSelectorTerms": [{"matchFields": [{"values": [waits["spec"].pop("nodeName")]}]}]}
        waits["spec"]["affinity"] = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}
        crashes = pod("n6", {"containerStatuses": [{"name": "sluice", "restartCount": 3,
                                                    "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]})
        nodes = [{"metadata": {"name": "n7"}}, {"metadata": {"name": "n8", "labels": {"sluice/back": "yes"}}}]
        forbidden = [{"code": 1, "err": 'pods "sluice-n%d" is forbidden' % n} for n in (2, 3)]
        self.expect(plugin("status", scene("empty"), *forbidden, says([1]), pods=[waits, crashes], nodes=nodes), 1,
                    "PROBLEM: 6 nodes without an answer", 'n2, n3: pods "POD" is forbidden', "n4: its answer has an unknown form",
                    "n5: sluice waits, because kube-proxy runs there", "n6: sluice does not run (CrashLoopBackOff): `kubectl log",
                    "n7: no pod of sluice", "kube-proxy runs on n8", "== n1")

    def test_a_node_that_hangs_is_given_up(self):
        self.expect(plugin("status --timeout 0.2", {"sleep": 600}), 1, "PROBLEM: 1 node without an answer", "within 0.2 s")

    def test_rights_to_pods_are_enough(self):
        self.expect(plugin("status", *[scene("empty")] * 2, nodes="forbidden", services="forbidden"), 0, "OK: all 2 nodes agree")

    def test_mistakes_get_one_line(self):
        self.expect(plugin("status"), 1, "kubectl sluice: sluice is not installed in the namespace kube-system: "
                                         "install it, or use --sluice-namespace")
        self.expect(plugin("status", pods="no server"), 1, "kubectl sluice: `kubectl get pods` failed: no server")
        self.expect(plugin("status --node n9", scene("empty")), 2,
                    "kubectl sluice: --node: there is no Linux node n9; there are: n1")
        code, text, _ = plugin("status --nonsense", scene("empty"), scene("empty"))
        self.assertEqual((code, text.count("--nonsense")), (2, 1), text)

    def test_text_of_a_pod_cannot_steer_the_terminal(self):
        hostile = {"code": 1, "err": "\x1b[2J\x9bx\x07"}
        self.expect(plugin("status", hostile), 1, "PROBLEM: 1 node without an answer", "n1: ?[2J?x?")

    def test_json_has_each_answer(self):
        code, text, _ = plugin("status -o json", says(self.dns), {"code": 1, "err": "gone"})
        self.assertEqual((code, json.loads(text)),
                         (1, {"nodes": {"n1": {"exitCode": 0, "answer": self.dns}, "n2": {"error": "gone"}}}))

    def test_a_large_cluster_sends_no_whole_tables(self):
        result = plugin("status", *[says(self.dns["summary"])] * 51)
        self.expect(result, 0, "OK: all 51 nodes agree", "Backends were not compared")
        self.assertTrue(all("--brief" in call for call in result[2] if "exec" in call))


result = unittest.main(exit=False).result
failed = len(result.failures + result.errors)
print("%d passed, %d failed" % (result.testsRun - failed, failed))
sys.exit(failed > 0 or not result.testsRun)
