"""The rows of the tables of differences in docs/services.md, and what each excuses."""
import collections
import os
import re

import habits
import pauses
import talks
from talks import Case

DOCS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../../docs/services.md")

# excuses: whether it explains a case. examples: cases that show it. doctor: what `sluice doctor` says about each of them.
Row = collections.namedtuple("Row", "excuses examples doctor", defaults=[None])


def sends_much(case):
    """From the node, more than the smallest MTU in one packet."""
    size = 5000 if case.talk is talks.half_close else case.detail if case.talk in (talks.upload, talks.first_datagram) else 0
    return case.client == "node" and case.backend != "node" and size > 1200


def is_masqueraded(case):
    return case.client in ("node", case.backend) or not (
        case.way.endswith("local") or case.client != "outside" and case.way in ("cluster-ip", "other-port"))


def only(*examples, doctor=None):
    return Row(lambda c: c in examples, examples, doctor)


# sluice and kube-proxy give different results.
FROM_KUBE_PROXY = {
    "Your own nat rule": only(
        Case(habits.nat_rule, ("address", -100), "cluster-ip", "udp", 4, "pod", "here"),
        Case(habits.nat_rule, ("address", -100), "cluster-ip", "tcp", 6, "node", "here"),
        Case(habits.nat_rule, ("any address", -100), "cluster-ip", "tcp", 4, "pod", "here"),
        doctor="this nat rule has no effect"),
    "Firewall at input": only(Case(habits.firewall, "input", "cluster-ip", "tcp", 4, "pod", "here"), doctor="firewall"),
    "Firewall at forward": only(Case(habits.firewall, "forward", "cluster-ip", "tcp", 4, "pod", "here"),
                                doctor="filters at hook forward"),
    "Flowtable": only(Case(habits.flowtable, None, "cluster-ip", "tcp", 4, "pod", "there"), doctor="flowtable"),
    "Policy routing": only(
        Case(habits.policy_routing, ("iif", "default route"), "cluster-ip", "tcp", 4, "pod", "there"),
        Case(habits.policy_routing, ("iif", "none"), "cluster-ip", "udp", 6, "pod", "there"),
        Case(habits.policy_routing, ("source", "none"), "cluster-ip", "tcp", 4, "pod", "there"),
        doctor="IPVS does not follow this rule"),
    "IPsec": only(Case(habits.ipsec, False, "cluster-ip", "tcp", 4, "node", "there"), doctor="IPsec"),
    "Early demux": only(Case(habits.early_demux, None, "node-port", "tcp", 4, "node", "there"), doctor="early_demux"),
    "TFTP": only(Case(habits.tftp, None, "cluster-ip", "udp", 4, "pod", "here")),
    "Ping": only(Case(habits.ping, None, "cluster-ip", "udp", 4, "pod", "here")),
    "Policy Local, from inside": only(Case(habits.spread, None, "balancer-local", "tcp", 4, "pod", "here")),
    "Idle connection": Row(
        lambda c: c.talk is talks.idle and c.detail > 1 or
        c.talk is pauses.pause and c.protocol == "tcp" and c.detail[0] > pauses.IPVS_TCP_S,
        [Case(talks.idle, 1.5, "cluster-ip", "tcp", 4, "pod", "here")]),
    "Two connections from one port": Row(
        lambda c: c.talk is talks.two_ways_idle and c.detail == "direct",
        [Case(talks.two_ways_idle, "direct", "cluster-ip", "tcp", 4, "pod", "here")]),
    "Reused SCTP port": Row(
        lambda c: c.talk is talks.port_again and c.protocol == "sctp",
        [Case(talks.port_again, "client-resets", "cluster-ip", "sctp", 4, "pod", "there")]),
    "Large IPv6 datagram": Row(
        lambda c: sends_much(c) and c.protocol == "udp" and c.family == 6,
        [Case(talks.upload, 4000, "cluster-ip", "udp", 6, "node", "here")]),
    "Large IPv4 datagram": Row(
        lambda c: sends_much(c) and c.talk is talks.first_datagram,
        [Case(talks.first_datagram, 4000, "cluster-ip", "udp", 4, "node", "here")]),
    "No path MTU": Row(
        lambda c: sends_much(c) and c.way.startswith("node-port") and c.protocol != "tcp",
        [Case(talks.upload, 4000, "node-port", "udp", 4, "node", "here")]),
}

# Both fail where a direct connection works.
SHARED = {
    "Narrow path": Row(
        lambda c: sends_much(c) and c.way.startswith("node-port") and c.protocol == "tcp",
        [Case(talks.upload, 60000, "node-port", "tcp", 4, "node", "there")]),
    "Server on all addresses": Row(
        lambda c: c.talk is talks.any_address and c.backend == "node" and
        (c.protocol == "udp" or c.protocol == "sctp" and c.client in ("pod", "here")),
        [Case(talks.any_address, None, "cluster-ip", "udp", 4, "pod", "node"),
         Case(talks.any_address, None, "cluster-ip", "sctp", 6, "pod", "node")]),
    "Lost address": Row(
        lambda c: c.talk is talks.renewal and (is_masqueraded(c) or c.way.startswith("node-port") or c.backend == "node"),
        [Case(talks.renewal, None, "balancer", "tcp", 4, "pod", "there")]),
}
TABLES = {"How sluice differs from kube-proxy": FROM_KUBE_PROXY, "Limits of both": SHARED}

# What else switch.py may lose, with one oracle and set-up. status: what `sluice status` says then.
Change = collections.namedtuple("Change", "oracle setup excuses status", defaults=[None])


def keeps_dont_fragment():
    return tuple(map(int, re.findall(r"\d+", os.uname().release)[:2])) >= (7, 2)


def is_ipv4_balancer(case):
    return case.way.startswith("balancer") and case.family == 4


CHANGES = {
    "Firewall for local addresses": Change("nftables", "ufw", is_ipv4_balancer, "is not local"),
    "Host port": Change("ipvs", "plain", lambda c: c.talk is habits.nat_rule and c.detail[1] == -100),
    "The node as a client": Change(
        "ipvs", "plain", lambda c: c.talk is habits.seen and (c.client, c.way) == ("node", "balancer-local")),
}


def changes(oracle, setup):
    return {title: row for title, row in CHANGES.items() if (row.oracle, row.setup) == (oracle, setup)}


def is_excused(case, *tables):
    return any(row.excuses(case) for table in tables for row in table.values())


def wrong_docs():
    with open(DOCS) as f:
        text = f.read()
    for title, table in {**TABLES, "What else a switch changes": CHANGES}.items():
        section = text.partition("\n## %s\n" % title)[2].split("\n#")[0]
        rows = dict(re.findall(r"^\| \*\*(.*?)\.\*\*(.*)", section, re.M))
        if set(rows) != set(table):
            yield "%s: the docs and this test differ in %s" % (title, sorted(set(rows) ^ set(table)))
        for name in set(rows) & set(table) - set(CHANGES):
            if ("`doctor`" in rows[name]) != bool(table[name].doctor):
                yield "%s: the docs and this test differ in whether doctor names it" % name
