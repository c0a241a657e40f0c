/* The walks that delete or change entries of conntrack, with the kernel's filter and without it, as before Linux 5.8.
 * Both must change the same entries, and with the filter the kernel must not send unrelated ones. */
#include "vm/harness/check.h"

#include "kernel/conntrack/flows.h"
#include "kernel/conntrack/tuple.h"

#include <arpa/inet.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <sched.h>
#include <string.h>

#define TYPE(message) (NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_##message)
#define FIRST_PORT 10000 /* each entry has its own client port */
#define TCP PROTO_TCP
#define UDP PROTO_UDP
#define SCTP PROTO_SCTP

/* The last byte of an address. OTHER_FAMILY is a flag. */
enum host { VIP_A = 1, VIP_B, SERVER_A, SERVER_B, CLIENT, NODE, OTHER_FAMILY = 0x80 };

/* The table has each kind of entry for each family, protocol, service address and port. */
static const uint8_t families[] = { AF_INET, AF_INET6 }, protos[] = { TCP, UDP, SCTP }, vips[] = { VIP_A, VIP_B };
static const uint16_t ports[] = { FTP_PORT, 80, 2000 };
static const struct kind {
	uint8_t server; /* 0: none */
	uint16_t port;  /* of the server; 0: that of the service */
	bool answered, past_syn;
	uint16_t nat; /* CTA_NAT_SRC, CTA_NAT_DST or 0 */
} kinds[] = {
	{ .past_syn = false },
	{ .past_syn = true },
	{ .answered = true, .past_syn = true },
	{ .answered = true, .past_syn = true, .nat = CTA_NAT_SRC },
	{ .server = SERVER_A },
	{ .server = SERVER_A, .port = 8080 },
	{ .server = SERVER_B, .port = 8080 },
	{ .server = SERVER_A, .port = 8080, .answered = true, .past_syn = true },
	{ .server = SERVER_B, .answered = true, .past_syn = true, .nat = CTA_NAT_DST },
};
#define KEYS (ARRAY_SIZE(families) * ARRAY_SIZE(protos) * ARRAY_SIZE(vips) * ARRAY_SIZE(ports))
#define ENTRIES (KEYS * ARRAY_SIZE(kinds))

enum action { EJECT, SERVE, ARRIVE, ARRIVE_DIRECT, LOSE_ADDRESS, LOSE_FILTER, ADOPT };
enum part { FAMILY = 1, PROTO = 2, ADDRESS = 4, PORT = 8, SERVER = 16, SERVER_PORT = 32, KEY = FAMILY | PROTO | ADDRESS | PORT };
enum state { DELETED, UNCHANGED, TRUSTED };

struct target {
	uint8_t vip, proto;
	uint16_t port;
	uint8_t server;
	uint16_t server_port;
};
static const struct walk_case {
	const char *name;
	enum action action;
	struct target targets[2];
	size_t changed;
	unsigned shared; /* each row that the kernel sends has these parts of the first target */
} cases[] = {
	{ "one server", EJECT, { { VIP_A, TCP, 80, SERVER_A, 8080 } }, 1, KEY | SERVER | SERVER_PORT },
	{ "two ports of a server",
	  EJECT,
	  { { VIP_A, TCP, 80, SERVER_A, 80 }, { VIP_A, TCP, 2000, SERVER_A, 2000 } },
	  2,
	  FAMILY | PROTO | ADDRESS | SERVER },
	{ "a server of two Services",
	  EJECT,
	  { { VIP_A, TCP, 80, SERVER_A, 8080 }, { VIP_B, TCP, 2000, SERVER_A, 8080 } },
	  2,
	  FAMILY | PROTO | SERVER | SERVER_PORT },
	{ "two servers of a Service", EJECT, { { VIP_A, TCP, 80, SERVER_A, 80 }, { VIP_A, TCP, 80, SERVER_B, 8080 } }, 2, KEY },
	{ "unrelated servers",
	  EJECT,
	  { { VIP_A, TCP, 80, SERVER_A, 80 }, { VIP_B, TCP, 2000, SERVER_B, 8080 } },
	  2,
	  FAMILY | PROTO },
	{ "a tunnel to the other family",
	  EJECT,
	  { { VIP_A, TCP, 80, SERVER_A | OTHER_FAMILY, 8080 }, { VIP_A, TCP, 80, SERVER_B, 8080 } },
	  1,
	  KEY },
	{ "servers of both families",
	  EJECT,
	  { { VIP_A, TCP, 80, SERVER_A, 8080 }, { VIP_B | OTHER_FAMILY, TCP, 80, SERVER_B | OTHER_FAMILY, 8080 } },
	  2,
	  PROTO | PORT | SERVER_PORT },
	{ "a new TCP port", SERVE, { { VIP_A, TCP, 80, 0, 0 } }, 2, KEY },
	{ "a new UDP port", SERVE, { { VIP_A, UDP, 80, 0, 0 } }, 5, KEY },
	{ "a new SCTP port", SERVE, { { VIP_A, SCTP, 80, 0, 0 } }, 2, KEY & ~PORT },
	{ "two new protocols", SERVE, { { VIP_A, TCP, 80, 0, 0 }, { VIP_A, UDP, 2000, 0, 0 } }, 7, FAMILY | ADDRESS },
	{ "an arrival", ARRIVE, { { VIP_A, TCP, 80, 0, 0 } }, 1, KEY },
	{ "an arrival with two protocols", ARRIVE, { { VIP_A, TCP, 80, 0, 0 }, { VIP_A, UDP, 80, 0, 0 } }, 3, FAMILY | ADDRESS },
	{ "two arrivals", ARRIVE, { { VIP_A, TCP, 80, 0, 0 }, { VIP_B, TCP, 80, 0, 0 } }, 2, KEY & ~ADDRESS },
	{ "arrivals of both families", ARRIVE, { { VIP_A, TCP, 80, 0, 0 }, { VIP_A | OTHER_FAMILY, TCP, 80, 0, 0 } }, 2, 0 },
	{ "an arrival with direct UDP", ARRIVE_DIRECT, { { VIP_A, UDP, 80, 0, 0 } }, 1, KEY },
	{ "a lost address", LOSE_ADDRESS, { { VIP_A, UDP, 80, 0, 0 } }, 4, KEY },
	{ "a lost filter", LOSE_FILTER, { { VIP_A, TCP, 80, 0, 0 }, { VIP_A, TCP, 2000, 0, 0 } }, 10, KEY & ~PORT },
	{ "direct routing", ADOPT, { { VIP_A, TCP, 80, 0, 0 } }, 9, KEY },
	{ "direct routing of FTP", ADOPT, { { VIP_A, TCP, FTP_PORT, 0, 0 } }, 10, KEY & ~PORT },
	{ "direct routing in both families",
	  ADOPT,
	  { { VIP_A, TCP, 80, 0, 0 }, { VIP_B | OTHER_FAMILY, TCP, 80, 0, 0 } },
	  18,
	  0 },
};

static struct ip address(uint8_t family, uint8_t host)
{
	const uint8_t last = host & ~OTHER_FAMILY;

	if ((family == AF_INET) == !(host & OTHER_FAMILY))
		return (struct ip){ AF_INET, { 192, 0, 2, last } };
	return (struct ip){ AF_INET6, { 0xfd, [15] = last } };
}

static struct connection connection_of(uint8_t family, const struct target *t)
{
	return (struct connection){ .vs = { address(family, t->vip), t->proto, t->port },
				    .rs = { .ip = address(family, t->server), .port = t->server_port } };
}

static void put_nat(struct nlmsghdr *nlh, uint16_t type, struct ip to)
{
	struct nlattr *nest = mnl_attr_nest_start(nlh, type);

	mnl_attr_put(nlh, to.family == AF_INET ? CTA_NAT_V4_MINIP : CTA_NAT_V6_MINIP, ip_size(&to), to.bytes);
	mnl_attr_nest_end(nlh, nest);
}

static void put_tcp_state(struct nlmsghdr *nlh, uint8_t state)
{
	struct nlattr *info = mnl_attr_nest_start(nlh, CTA_PROTOINFO), *tcp = mnl_attr_nest_start(nlh, CTA_PROTOINFO_TCP);

	mnl_attr_put_u8(nlh, CTA_PROTOINFO_TCP_STATE, state);
	mnl_attr_nest_end(nlh, tcp);
	mnl_attr_nest_end(nlh, info);
}

static void put_entry(struct nl_batch *batch, const struct vs_key *vs, const struct kind *kind)
{
	const uint8_t family = vs->ip.family;
	const uint16_t client_port = (uint16_t)(FIRST_PORT + batch->count);
	const struct ip client = address(family, CLIENT);
	const struct ip server = kind->server && !kind->nat ? address(family, kind->server) : vs->ip;
	const struct nfgenmsg head = { .nfgen_family = family };
	struct nlmsghdr *nlh = nl_batch_put(batch, TYPE(NEW), NLM_F_CREATE | NLM_F_EXCL, &head, sizeof(head), 384);

	tuple_put(nlh, CTA_TUPLE_ORIG, &(struct tuple){ client, vs->ip, vs->proto, client_port, vs->port });
	tuple_put(nlh, CTA_TUPLE_REPLY,
		  &(struct tuple){ server, client, vs->proto, kind->port ? kind->port : vs->port, client_port });
	nl_put_be32(nlh, CTA_TIMEOUT, 600);
	nl_put_be32(nlh, CTA_STATUS, IPS_CONFIRMED | (kind->answered ? IPS_SEEN_REPLY : 0));
	if (kind->nat)
		put_nat(nlh, kind->nat, address(family, kind->nat == CTA_NAT_SRC ? NODE : kind->server));
	if (vs->proto == TCP)
		put_tcp_state(nlh, kind->past_syn ? TCP_CONNTRACK_ESTABLISHED : TCP_CONNTRACK_SYN_SENT);
	nl_batch_end(batch, nlh);
}

static void refill(struct nl_sock *nl)
{
	const struct nfgenmsg all = { 0 };
	CLEANUP(nl_batch_fini) struct nl_batch flush = { 0 }, batch = { 0 };
	int codes[ENTRIES];

	nl_batch_end(&flush, nl_batch_put(&flush, TYPE(DELETE), 0, &all, sizeof(all), 0));
	nl_apply(nl, &flush, 1, codes);
	for (size_t i = 0; i < KEYS; i++) {
		const struct vs_key vs = { address(families[i % 2], vips[i / 2 % 2]), protos[i / 4 % 3], ports[i / 12] };

		for (size_t k = 0; k < ARRAY_SIZE(kinds); k++)
			put_entry(&batch, &vs, &kinds[k]);
	}
	nl_apply(nl, &batch, 50, codes);
	for (size_t i = 0; i < ENTRIES; i++)
		need(codes[i] == 0, "entry %zu: %s", i, strerror(-codes[i]));
}

static int note_state(void *ctx, const struct nlmsghdr *nlh)
{
	uint8_t *states = ctx;
	struct connection c;

	need(flows_get_any(nlh, 0, &c) == 0 && (size_t)(c.flow.port - FIRST_PORT) < ENTRIES, "an unknown entry");
	states[c.flow.port - FIRST_PORT] = c.flow.picked_up ? TRUSTED : UNCHANGED;
	return 0;
}

/* Stands between a walk and the kernel. */
struct tap {
	struct nl_io kernel;
	bool drops_filter;
	struct connection first;
	unsigned shared;
	size_t unrelated; /* rows */
};

static ssize_t tap_send(void *ctx, const void *p, size_t n)
{
	struct tap *tap = ctx;
	struct {
		struct nlmsghdr nlh;
		struct nfgenmsg head;
	} bare = { .nlh = *(const struct nlmsghdr *)p };

	if (!tap->drops_filter || bare.nlh.nlmsg_type != TYPE(GET))
		return tap->kernel.send(tap->kernel.ctx, p, n);
	bare.nlh.nlmsg_len = sizeof(bare);
	need(tap->kernel.send(tap->kernel.ctx, &bare, sizeof(bare)) > 0, "cannot request a dump");
	return (ssize_t)n;
}

static unsigned equal_parts(const struct connection *a, const struct connection *b)
{
	return FAMILY * (a->vs.ip.family == b->vs.ip.family) | PROTO * (a->vs.proto == b->vs.proto) |
	       ADDRESS * ip_equal(&a->vs.ip, &b->vs.ip) | PORT * (a->vs.port == b->vs.port) |
	       SERVER * ip_equal(&a->rs.ip, &b->rs.ip) | SERVER_PORT * (a->rs.port == b->rs.port);
}

static ssize_t tap_recv(void *ctx, void *p, size_t n, bool wait, struct nl_from *ret_from)
{
	struct tap *tap = ctx;
	const ssize_t got = tap->kernel.recv(tap->kernel.ctx, p, n, wait, ret_from);
	int left = (int)got;
	struct connection c;

	for (const struct nlmsghdr *nlh = p; mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left))
		tap->unrelated += flows_get_any(nlh, 0, &c) == 0 && tap->shared & ~equal_parts(&c, &tap->first);
	return got;
}

static void act(struct flows *flows, const struct walk_case *c, uint8_t family)
{
	const size_t n = c->targets[1].vip ? 2 : 1;
	struct op ops[2];
	struct gap_key gaps[2];

	for (size_t i = 0; i < n; i++) {
		const struct connection to = connection_of(family, &c->targets[i]);

		ops[i] = (struct op){
			.kind = c->action == EJECT ? OP_RS_ZERO : OP_SERVE, .vs = to.vs, .rs = to.rs, .forget = true
		};
		gaps[i] = (struct gap_key){ .vs = to.vs, .scope = c->action == ARRIVE_DIRECT ? GAP_MASQUERADED : GAP_ANY };
	}
	if (c->action == EJECT || c->action == SERVE)
		(void)flows_forget(flows, ops, n);
	else if (c->action == ARRIVE || c->action == ARRIVE_DIRECT)
		flows_forget_gap(flows, gaps, n, KERNEL_GAP_ARRIVAL);
	else if (c->action == ADOPT)
		flows_adopt_one_way(flows, gaps, n);
	else
		flows_forget_gap(flows, gaps, n, c->action == LOSE_FILTER ? KERNEL_GAP_FILTER : KERNEL_GAP_ADDRESS);
}

struct outcome {
	uint8_t states[ENTRIES];
	size_t changed, unrelated;
};

static struct outcome play(struct flows *flows, const struct walk_case *c, uint8_t family, bool drops_filter)
{
	const unsigned comparable = family == AF_INET ? ~0u : ~(unsigned)(ADDRESS | SERVER);
	struct tap tap = { flows->nl.io, drops_filter, connection_of(family, c->targets), c->shared & comparable, 0 };
	const struct nfgenmsg all = { 0 };
	CLEANUP(nl_batch_fini) struct nl_batch dump = { 0 };
	struct outcome outcome = { 0 };

	refill(&flows->nl);
	flows->nl.io = (struct nl_io){ tap_send, tap_recv, &tap };
	act(flows, c, family);
	flows->nl.io = tap.kernel;
	nl_batch_end(&dump, nl_batch_put(&dump, TYPE(GET), NLM_F_DUMP, &all, sizeof(all), 0));
	need(nl_read(&flows->nl, &dump, &(struct nl_reader){ note_state, NULL, outcome.states }, NULL) == 0, "no dump");
	for (size_t i = 0; i < ENTRIES; i++)
		outcome.changed += outcome.states[i] != UNCHANGED;
	outcome.unrelated = tap.unrelated;
	return outcome;
}

static void play_all(uint8_t family)
{
	struct flows flows;
	struct err err;
	size_t unrelated = 0;

	need(unshare(CLONE_NEWNET) == 0, "no network namespace");
	need(flows_open(&flows, &err) == 0, "%s", err.text);
	for (const struct walk_case *c = cases; c < cases + ARRAY_SIZE(cases); c++) {
		const struct outcome bare = play(&flows, c, family, true), filtered = play(&flows, c, family, false);

		need(bare.changed == c->changed, "%s: %zu entries have changed, not %zu", c->name, bare.changed, c->changed);
		need(!memcmp(bare.states, filtered.states, ENTRIES), "%s: other entries change with the filter", c->name);
		if (filtered.unrelated)
			check_note("%s: %zu unrelated rows", c->name, filtered.unrelated);
		unrelated += filtered.unrelated;
	}
	need(!unrelated, "the kernel has sent %zu unrelated rows", unrelated);
	flows_close(&flows);
}

static void ipv4(void)
{
	play_all(AF_INET);
}

static void ipv6(void)
{
	play_all(AF_INET6);
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "a-walk-reads-no-unrelated-entries-ipv4", ipv4, 0, false },
		{ "a-walk-reads-no-unrelated-entries-ipv6", ipv6, 0, false },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
