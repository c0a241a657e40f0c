/* kernel/wire.h: what marks, prompts, keepalives and notices do, in both families. */
#include "contract/contract.h"

#define PACKET_MS 600 /* Linux answers one stray segment in half a second */
#define COUNTERS_MS 2500

static const struct ends {
	const char *client, *vs, *rs;
	uint32_t ip_header;
} families[] = {
	{ "198.51.100.90:40001", "203.0.113.10:80/tcp", "192.0.2.11:8080", 20 },
	{ "[2001:db8:3::90]:40001", "[2001:db8:2::10]:80/tcp", "[2001:db8:1::11]:8080", 40 },
};

struct search {
	struct vs_key vs;
	struct connection *found;
	int n;
};

static void note(void *ctx, const struct connection *connection)
{
	struct search *search = ctx;

	if (vs_cmp(&connection->vs, &search->vs) == 0) {
		*search->found = *connection;
		search->n++;
	}
}

/* Returns the number of connections of the virtual server, or an error. */
static int walk(struct contract *c, const struct ends *e, enum wire_table table, struct connection *ret)
{
	struct search search = { vs_of(e->vs), ret, 0 };
	int more;

	while ((more = c->wire->v->walk(c->wire, table, note, &search)) > 0)
		;
	(void)c->wire->v->walk(c->wire, WIRE_NONE, NULL, NULL);
	return more < 0 ? more : search.n;
}

static bool open_one(struct contract *c, const struct ends *e, struct connection *ret)
{
	if (c->k->v->prepare(c->k, NULL, NULL) || do_op(c, (struct op){ .kind = OP_ADDR_ADD, .vs.ip = vs_of(e->vs).ip }) ||
	    do_vs(c, OP_VS_ADD, e->vs) || do_rs(c, OP_RS_ADD, e->vs, e->rs, 1))
		return false;
	hand_connect(c, e->client, e->vs);
	hand_wait(c, PACKET_MS);
	return do_rs(c, OP_RS_ZERO, e->vs, e->rs, 0) == 0 && walk(c, e, WIRE_CONNTRACK, ret) == 1;
}

static struct rs_row counters(struct contract *c, const struct connection *connection)
{
	CLEANUP(kernel_rss_fini) struct kernel_rss rss = { 0 };

	hand_wait(c, COUNTERS_MS);
	if (c->k->v->list_rs(c->k, &connection->vs, &rss, NULL) < 0 || rss.rows.n != 1)
		abort();
	return rss.rows.v[0];
}

/* Returns whether a keepalive was sent, and reads the connection again. */
static bool round_on(struct contract *c, struct connection *connection)
{
	struct wire_probe probe = { .connection = *connection }, *probes = &probe;

	c->wire->v->mark(c->wire, connection);
	c->wire->v->listen(c->wire, &probes, 1);
	(void)c->wire->v->send(c->wire, connection, WIRE_PROMPT);
	for (int i = 0; i < 2; i++) {
		hand_wait(c, PACKET_MS);
		(void)c->wire->v->keep_alive(c->wire, &probes, 1);
	}
	c->wire->v->listen(c->wire, NULL, 0);
	return c->wire->v->fetch(c->wire, connection) && probe.sent;
}

static void check_keepalives(struct contract *c, const struct ends *e)
{
	struct connection is;
	struct rs_row before, after;

	CHECK(c, open_one(c, e, &is) && flow_is_testable(&is.flow) && !is.flow.server_quiet);
	CHECK(c, round_on(c, &is) && !is.flow.client_quiet && !is.flow.server_quiet);
	hand_silence(c, e->rs, true);
	before = counters(c, &is);
	CHECK(c, round_on(c, &is) && !is.flow.client_quiet && is.flow.server_quiet && !is.flow.unanswered);
	after = counters(c, &is);
	CHECK(c, c->wire->v->counts_packets(c->wire));
	CHECK_INT(c, after.packets[1] - before.packets[1], 1); /* the prompt */
	CHECK_INT(c, after.bytes[1] - before.bytes[1], e->ip_header + 20);
	CHECK_INT(c, after.packets[0] - before.packets[0], 2); /* the ACK and the keepalive */
	CHECK_INT(c, (after.bytes[0] - before.bytes[0]) / 2, e->ip_header + 32);
	hand_send(c, e->client);
	CHECK(c, round_on(c, &is) && is.flow.server_quiet && is.flow.unanswered);
	hand_silence(c, e->rs, false);
}

static void check_notices(struct contract *c, const struct ends *e)
{
	struct connection is;

	CHECK(c, open_one(c, e, &is) && !c->wire->v->track(c->wire, &is));
	CHECK_INT(c, do_rs(c, OP_RS_DEL, e->vs, e->rs, 0), 0);
	hand_wait(c, PACKET_MS);
	CHECK(c, !c->wire->v->fetch(c->wire, &is) && !hand_was_reset(c, e->client));
	CHECK(c, c->wire->v->track(c->wire, &is) && c->wire->v->send(c->wire, &is, WIRE_PLAIN_NOTICE));
	hand_wait(c, PACKET_MS);
	CHECK(c, hand_was_reset(c, e->client));
	CHECK_INT(c, walk(c, e, WIRE_CONNTRACK, &is), 0);
}

static void check_removed_client(struct contract *c, const struct ends *e)
{
	struct connection is;

	CHECK(c, open_one(c, e, &is) && !c->wire->v->is_blackholed(c->wire, &is));
	hand_remove_client(c, e->client);
	CHECK_INT(c, walk(c, e, WIRE_CONNTRACK, &is), 0);
	CHECK_INT(c, walk(c, e, WIRE_IPVS, &is), 1);
	CHECK(c, !c->wire->v->fetch(c->wire, &is) && c->wire->v->is_blackholed(c->wire, &is));
	CHECK(c, c->wire->v->send(c->wire, &is, WIRE_END));
	CHECK_INT(c, counters(c, &is).active, 0);
}

static void wire_marks_show_whether_a_keepalive_is_answered(struct contract *c)
{
	check_keepalives(c, &families[0]);
	check_keepalives(c, &families[1]);
}

static void wire_notices_reset_a_client(struct contract *c)
{
	check_notices(c, &families[0]);
	check_notices(c, &families[1]);
}

static void wire_ends_the_entry_of_a_removed_client(struct contract *c)
{
	check_removed_client(c, &families[0]);
	check_removed_client(c, &families[1]);
}

static void wire_sends_no_keepalive_for_a_deaf_client(struct contract *c)
{
	struct connection is;

	CHECK(c, open_one(c, families, &is));
	hand_deafen(c, families->client);
	CHECK(c, !round_on(c, &is) && is.flow.client_quiet && is.flow.server_quiet);
	hand_send(c, families->client);
	hand_wait(c, PACKET_MS);
	CHECK(c, c->wire->v->fetch(c->wire, &is) && !is.flow.client_quiet && !is.flow.server_quiet);
}

const struct contract_test contract_wire[] = {
	CONTRACT_TEST_CLIENTS(wire_marks_show_whether_a_keepalive_is_answered),
	CONTRACT_TEST_CLIENTS(wire_notices_reset_a_client),
	CONTRACT_TEST_CLIENTS(wire_ends_the_entry_of_a_removed_client),
	CONTRACT_TEST_CLIENTS(wire_sends_no_keepalive_for_a_deaf_client),
	{ 0 },
};
