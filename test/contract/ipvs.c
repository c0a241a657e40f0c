/* Virtual and real servers: the effect of each operation, and each error that a test can cause. */
#include "contract/contract.h"
#include "core/model/policy.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define VS "10.96.0.10:80/tcp"
#define OTHER "10.96.0.11:80/tcp"
#define RS "10.1.0.5:8080"

/* Checks the first n, of any family: the code may read the kernel in another way if there are
 * IPv6 ones. */
static void check_kinds(struct contract *c, const char *const all[], const struct vs_attrs *want, size_t n)
{
	struct kernel_vss vss = { 0 };
	struct vs_attrs is;
	size_t listed;

	CHECK_INT(c, c->k->v->list_vs(c->k, NULL, &vss, NULL), 0);
	listed = vss.rows.n;
	kernel_vss_fini(&vss);
	CHECK_INT(c, listed, n);
	for (size_t i = 0; i < n; i++) {
		CHECK(c, seen_vs(c, all[i], &is));
		CHECK(c, vs_attrs_equal(&is, &want[i]));
	}
}

static void a_virtual_server_of_each_kind_is_listed_as_made(struct contract *c)
{
	static const char *const all[] = { VS, "10.96.0.10:80/udp", "10.96.0.10:80/sctp", "FWM:9",
					   "[fd00::10]:80/tcp", "[fd00::10]:80/udp", "[fd00::10]:80/sctp" };
	static const struct vs_attrs want[] = { { .sched = "rr" },
						{ .sched = "wrr", .flags = VS_FLAG_PERSISTENT, .timeout_s = 601 },
						{ .sched = "lc" },
						{ .sched = "wlc", .flags = VS_FLAG_PERSISTENT, .timeout_s = 603 },
						{ .sched = "sh" },
						{ .sched = "rr", .flags = VS_FLAG_PERSISTENT, .timeout_s = 605 },
						{ .sched = "rr" } };

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		struct op op = op_vs(OP_VS_ADD, all[i]);

		op.attrs = want[i];
		CHECK_INT(c, do_op(c, op), 0);
		check_kinds(c, all, want, i + 1);
	}
}

static void nothing_is_listed_where_nothing_is(struct contract *c)
{
	struct kernel_vss vss = { 0 };
	size_t n;

	CHECK_INT(c, c->k->v->list_vs(c->k, NULL, &vss, NULL), 0);
	CHECK_INT(c, vss.rows.n, 0);
	kernel_vss_fini(&vss);
	CHECK_INT(c, seen_rss(c, VS, &n), -ESRCH);
}

static void an_empty_virtual_server_is_not_a_missing_one(struct contract *c)
{
	size_t n;

	CHECK_INT(c, seen_rss(c, VS, &n), -ESRCH);
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, seen_rss(c, VS, &n), 0);
	CHECK_INT(c, n, 0);
	CHECK_INT(c, seen_rss(c, OTHER, &n), -ESRCH);
	CHECK_INT(c, seen_rss(c, "10.96.0.10:80/udp", &n), -ESRCH);
	CHECK_INT(c, seen_rss(c, "10.96.0.10:81/tcp", &n), -ESRCH);
}

static void a_virtual_server_is_added_once(struct contract *c)
{
	struct op op = op_vs(OP_VS_ADD, VS);
	struct vs_attrs is;

	CHECK_INT(c, do_op(c, op), 0);
	(void)snprintf(op.attrs.sched, sizeof(op.attrs.sched), "wlc");
	CHECK_INT(c, do_op(c, op), -EEXIST);
	CHECK(c, seen_vs(c, VS, &is) && !strcmp(is.sched, "rr"));
}

static void a_virtual_server_is_changed_in_place(struct contract *c)
{
	struct op op = op_vs(OP_VS_SET, VS);
	struct vs_attrs is;

	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), 0);
	op.attrs = (struct vs_attrs){ .sched = "wlc", .flags = VS_FLAG_PERSISTENT, .timeout_s = 10800 };
	CHECK_INT(c, do_op(c, op), 0);
	CHECK(c, seen_vs(c, VS, &is) && vs_attrs_equal(&is, &op.attrs));
	op.attrs = (struct vs_attrs){ .sched = "rr" };
	CHECK_INT(c, do_op(c, op), 0);
	CHECK(c, seen_vs(c, VS, &is) && vs_attrs_equal(&is, &op.attrs));
	CHECK_INT(c, seen_weight(c, VS, RS), 1);
	CHECK_INT(c, do_op(c, op_vs(OP_VS_SET, OTHER)), -ESRCH);
	CHECK(c, !seen_vs(c, OTHER, NULL));
}

static void a_virtual_server_goes_with_its_real_servers(struct contract *c)
{
	size_t n;

	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_vs(c, OP_VS_ADD, OTHER), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), 0);
	CHECK_INT(c, do_vs(c, OP_VS_DEL, VS), 0);
	CHECK(c, !seen_vs(c, VS, NULL) && seen_vs(c, OTHER, NULL));
	CHECK_INT(c, do_vs(c, OP_VS_DEL, VS), -ESRCH);
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, seen_rss(c, VS, &n), 0);
	CHECK_INT(c, n, 0);
}

static void an_unknown_scheduler_is_told(struct contract *c)
{
	struct op op = op_vs(OP_VS_ADD, VS);

	(void)snprintf(op.attrs.sched, sizeof(op.attrs.sched), "nosuch");
	CHECK_INT(c, do_op(c, op), -ENOENT);
	CHECK(c, !seen_vs(c, VS, NULL));
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	op.kind = OP_VS_SET;
	CHECK_INT(c, do_op(c, op), -ENOENT);
	CHECK(c, seen_vs(c, VS, NULL));
}

static void a_real_server_comes_changes_and_goes(struct contract *c)
{
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), 0);
	CHECK_INT(c, seen_weight(c, VS, RS), 1);
	CHECK_INT(c, do_rs(c, OP_RS_ZERO, VS, RS, 0), 0);
	CHECK_INT(c, seen_weight(c, VS, RS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_RAISE, VS, RS, 1), 0);
	CHECK_INT(c, seen_weight(c, VS, RS), 1);
	CHECK_INT(c, do_rs(c, OP_RS_RAISE, VS, RS, 65535), 0);
	CHECK_INT(c, seen_weight(c, VS, RS), 65535);
	CHECK_INT(c, do_rs(c, OP_RS_DEL, VS, RS, 0), 0);
	CHECK_INT(c, seen_weight(c, VS, RS), -1);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 0), 0);
	CHECK_INT(c, seen_weight(c, VS, RS), 0);
}

static struct forwarding seen_forwarding(struct contract *c, const char *vs)
{
	CLEANUP(kernel_rss_fini) struct kernel_rss rss = { 0 };
	const struct vs_key key = vs_of(vs);
	struct err err;

	return c->k->v->list_rs(c->k, &key, &rss, &err) == 0 && rss.rows.n == 1 ? rss.rows.v[0].attrs.forwarding :
		(struct forwarding){ 0 };
}

static void each_way_to_a_real_server(struct contract *c)
{
	static const struct forwarding ways[] = {
		{ FORWARD_ROUTE, 0, 0 }, { FORWARD_IPIP, 0, 0 }, { FORWARD_GUE, 0, 6080 }, { FORWARD_GUE, 1, 5555 }, { FORWARD_GRE, 1, 0 }, { FORWARD_MASQUERADE, 0, 0 },
	};
	static const char *const keys[2][2] = { { VS, RS }, { "[fd00::1]:80/tcp", "[fd00:1::5]:8080" } };

	for (int v6 = 0; v6 < 2; v6++) {
		struct op op = op_rs(OP_RS_ADD, keys[v6][0], keys[v6][1], 1);

		CHECK_INT(c, do_vs(c, OP_VS_ADD, keys[v6][0]), 0);
		for (size_t i = 0; i < ARRAY_SIZE(ways); i++) {
			struct forwarding seen;

			op.rs_attrs.forwarding = ways[i];
			CHECK_INT(c, do_op(c, op), 0);
			seen = seen_forwarding(c, keys[v6][0]);
			CHECK(c, forwarding_equal(&seen, &ways[i]));
			op.kind = OP_RS_RAISE;
		}
	}
}

/* For two ways that need different routes. */
static void a_real_server_has_a_second_entry(struct contract *c)
{
	static const char *const keys[2][2] = { { VS, "10.1.0.5:80" }, { "[fd00::1]:80/tcp", "[fd00:1::5]:80" } };

	for (int v6 = 0; v6 < 2; v6++) {
		CLEANUP(kernel_rss_fini) struct kernel_rss rss = { 0 };
		struct op first = op_rs(OP_RS_ADD, keys[v6][0], keys[v6][1], 3), second = op_rs(OP_RS_ADD, keys[v6][0], keys[v6][1], 4);

		second.rs.second = 1;
		second.rs_attrs.forwarding.method = FORWARD_ROUTE;
		CHECK_INT(c, do_vs(c, OP_VS_ADD, keys[v6][0]), 0);
		CHECK_INT(c, do_op(c, first), 0);
		CHECK_INT(c, do_op(c, second), 0);
		CHECK_INT(c, do_op(c, second), -EEXIST);
		first.kind = OP_RS_DEL;
		CHECK_INT(c, do_op(c, first), 0);
		CHECK_INT(c, c->k->v->list_rs(c->k, &second.vs, &rss, NULL), 0);
		CHECK_INT(c, rss.rows.n, 1);
		CHECK(c, rs_cmp(&rss.rows.v[0].key, &second.rs) == 0 && rss.rows.v[0].attrs.weight == 4 &&
		      rss.rows.v[0].attrs.forwarding.method == FORWARD_ROUTE);
		second.kind = OP_RS_DEL;
		CHECK_INT(c, do_op(c, second), 0);
	}
}

static void a_real_server_is_added_once(struct contract *c)
{
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 0), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), -EEXIST);
	CHECK_INT(c, seen_weight(c, VS, RS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, "10.1.0.5:8081", 1), 0); /* another port means another real server */
	CHECK_INT(c, seen_weight(c, VS, RS), 0);
}

static void a_missing_real_server_is_told_from_a_missing_virtual_server(struct contract *c)
{
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ZERO, VS, RS, 0), -ENOENT);
	CHECK_INT(c, do_rs(c, OP_RS_RAISE, VS, RS, 1), -ENOENT);
	CHECK_INT(c, do_rs(c, OP_RS_DEL, VS, RS, 0), -ENOENT);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, OTHER, RS, 1), -ESRCH);
	CHECK_INT(c, do_rs(c, OP_RS_ZERO, OTHER, RS, 0), -ESRCH);
	CHECK_INT(c, do_rs(c, OP_RS_RAISE, OTHER, RS, 1), -ESRCH);
	CHECK_INT(c, do_rs(c, OP_RS_DEL, OTHER, RS, 0), -ESRCH);
	CHECK_INT(c, seen_weight(c, VS, RS), -1);
}

static void families_do_not_mix(struct contract *c)
{
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_vs(c, OP_VS_ADD, "[fd00::10]:80/tcp"), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, "[fd00:1::5]:8080", 1), -EINVAL);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, "[fd00::10]:80/tcp", RS, 1), -EINVAL);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, "[fd00::10]:80/tcp", "[::1]:8080", 3), 0);
	CHECK_INT(c, seen_weight(c, "[fd00::10]:80/tcp", "[::1]:8080"), 3);
}

/* Three operations that work, and one between them that fails. */
static void one_failure_in_a_batch_leaves_the_others_done(struct contract *c)
{
	struct op ops[] = {
		op_rs(OP_RS_ADD, VS, "10.1.0.1:80", 1), op_rs(OP_RS_ADD, VS, "10.1.0.2:80", 1), op_rs(OP_RS_ADD, OTHER, "10.1.0.2:80", 1),
		op_rs(OP_RS_ADD, VS, "10.1.0.1:80", 1), op_rs(OP_RS_ADD, VS, "[fd00:1::3]:80", 1),
		op_rs(OP_RS_ADD, VS, "10.1.0.4:80", 7),
	};
	struct op_result ret[ARRAY_SIZE(ops)];
	size_t n;

	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	memset(ret, 0x55, sizeof(ret));
	c->k->v->apply(c->k, ops, ARRAY_SIZE(ops), ret);
	CHECK_INT(c, ret[0].code, 0);
	CHECK_INT(c, ret[1].code, 0);
	CHECK_INT(c, ret[2].code, -ESRCH);
	CHECK_INT(c, ret[3].code, -EEXIST);
	CHECK_INT(c, ret[4].code, -EINVAL);
	CHECK_INT(c, ret[5].code, 0);
	CHECK_INT(c, seen_rss(c, VS, &n), 0);
	CHECK_INT(c, n, 3);
	CHECK_INT(c, seen_weight(c, VS, "10.1.0.4:80"), 7);
}

/* After several edits of one real server in a batch, the last one counts. */
static void a_batch_is_done_in_order(struct contract *c)
{
	struct op ops[40];
	struct op_result ret[ARRAY_SIZE(ops)];

	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), 0);
	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		ops[i] = op_rs(OP_RS_RAISE, VS, RS, (int32_t)i + 100);
	c->k->v->apply(c->k, ops, ARRAY_SIZE(ops), ret);
	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		CHECK_INT(c, ret[i].code, 0);
	CHECK_INT(c, seen_weight(c, VS, RS), 100 + (int)ARRAY_SIZE(ops) - 1);
}

/* In a batch of the maximum size each operation succeeds or fails on its own, and the results
 * are in order. */
static void the_largest_batch_has_every_answer(struct contract *c)
{
	struct op *ops = xreallocarray(NULL, KERNEL_OPS_MAX, sizeof(*ops));
	struct op_result *ret = xreallocarray(NULL, KERNEL_OPS_MAX, sizeof(*ret));
	size_t wrong = 0, n = 0;

	(void)do_vs(c, OP_VS_ADD, VS);
	for (size_t i = 0; i < KERNEL_OPS_MAX; i++) {
		ops[i] = op_rs(OP_RS_ADD, i % 3 == 1 ? OTHER : VS, RS, 1);
		ops[i].rs = rs_nth((unsigned)(i % 3 == 2 ? i - 2 : i));
	}
	c->k->v->apply(c->k, ops, KERNEL_OPS_MAX, ret);
	for (size_t i = 0; i < KERNEL_OPS_MAX; i++)
		wrong += ret[i].code != (i % 3 == 1 ? -ESRCH : i % 3 == 2 ? -EEXIST : 0);
	free(ops);
	free(ret);
	CHECK_INT(c, wrong, 0);
	CHECK_INT(c, seen_rss(c, VS, &n), 0);
	CHECK_INT(c, n, (KERNEL_OPS_MAX + 2) / 3);
}

/* A dump with several parts lists each real server once, with its own weight. */
static void many_real_servers_are_listed_exactly(struct contract *c)
{
	const unsigned count = 150;
	struct vs_key vs = vs_of(VS);
	struct kernel_rss rss = { 0 };
	struct op ops[150];
	struct op_result ret[150];
	bool seen[150] = { false };
	size_t wrong = 0;
	int rc;

	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	for (unsigned i = 0; i < count; i++)
		ops[i] = (struct op){ .kind = OP_RS_ADD, .vs = vs, .rs = rs_nth(i), .rs_attrs.weight = (uint16_t)i };
	c->k->v->apply(c->k, ops, count, ret);
	rc = c->k->v->list_rs(c->k, &vs, &rss, NULL);
	for (size_t i = 0; i < rss.rows.n; i++) {
		unsigned n = (unsigned)rss.rows.v[i].attrs.weight;
		struct rs_key want = rs_nth(n);

		if (n >= count || seen[n] || rs_cmp(&want, &rss.rows.v[i].key) || rss.rows.v[i].active || rss.rows.v[i].inactive)
			wrong++;
		else
			seen[n] = true;
	}
	wrong += rss.rows.n != count;
	kernel_rss_fini(&rss);
	CHECK_INT(c, rc, 0);
	CHECK_INT(c, wrong, 0);
}

static void lists_append(struct contract *c)
{
	struct vs_key vs = vs_of(VS);
	struct kernel_rss rss = { 0 };
	struct kernel_vss vss = { 0 };
	size_t n_rss, n_vss;

	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), 0);
	for (int i = 0; i < 2; i++) {
		(void)!c->k->v->list_rs(c->k, &vs, &rss, NULL);
		(void)!c->k->v->list_vs(c->k, NULL, &vss, NULL);
	}
	n_rss = rss.rows.n;
	n_vss = vss.rows.n;
	kernel_rss_fini(&rss);
	kernel_vss_fini(&vss);
	CHECK_INT(c, n_rss, 2);
	CHECK_INT(c, n_vss, 2);
}

/* One number is another mark in each family. The first four are read by socket options, if the kernel has no others. */
static void marks_and_all_ports_come_change_and_go(struct contract *c)
{
	static const char *const all[][2] = {
		{ "FWM:7", "10.1.0.5:0" },	      { "FWM:4294967295", RS },		   { "10.96.0.10:0/tcp", "10.1.0.5:0" },
		{ "10.96.0.10:0/udp", "10.1.0.5:0" }, { "FWM:7/ipv6", "[fd00:1::5]:0" }, { "[fd00::10]:0/tcp", "[fd00:1::5]:0" },
	};
	struct vs_attrs is;
	size_t n;

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		const char *vs = all[i][0], *rs = all[i][1];
		struct op op = op_vs(OP_VS_ADD, vs);

		op.attrs = (struct vs_attrs){ .sched = "rr", .flags = VS_FLAG_PERSISTENT, .timeout_s = 600 };
		CHECK(c, !seen_vs(c, vs, NULL));
		CHECK_INT(c, seen_rss(c, vs, &n), -ESRCH);
		CHECK_INT(c, do_op(c, op), 0);
		CHECK_INT(c, do_op(c, op), -EEXIST);
		CHECK(c, seen_vs(c, vs, &is) && vs_attrs_equal(&is, &op.attrs));
		CHECK_INT(c, do_rs(c, OP_RS_ADD, vs, rs, 3), 0);
		CHECK_INT(c, seen_weight(c, vs, rs), 3);
		CHECK_INT(c, do_rs(c, OP_RS_ZERO, vs, rs, 0), 0);
		CHECK_INT(c, seen_weight(c, vs, rs), 0);
		op.kind = OP_VS_SET;
		op.attrs.timeout_s = 60;
		CHECK_INT(c, do_op(c, op), 0);
		CHECK(c, seen_vs(c, vs, &is) && vs_attrs_equal(&is, &op.attrs));
	}
	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		CHECK_INT(c, do_rs(c, OP_RS_DEL, all[i][0], all[i][1], 0), 0);
		CHECK_INT(c, do_vs(c, OP_VS_DEL, all[i][0]), 0);
		CHECK(c, !seen_vs(c, all[i][0], NULL));
	}
}

static void others_are_listed_with_their_firewall_marks(struct contract *c)
{
	struct kernel_vss vss = { 0 };
	struct vs_attrs is;
	size_t n;

	hand_fwmark_add(c, 7);
	hand_vs_add(c, VS, "wlc");
	hand_rs_add(c, VS, RS, 5);
	CHECK(c, seen_vs(c, VS, &is) && !strcmp(is.sched, "wlc"));
	CHECK_INT(c, seen_weight(c, VS, RS), 5);
	CHECK_INT(c, c->k->v->list_vs(c->k, NULL, &vss, NULL), 0);
	n = vss.rows.n;
	kernel_vss_fini(&vss);
	CHECK_INT(c, n, 2);
	CHECK(c, seen_vs(c, "FWM:7", &is) && !strcmp(is.sched, "rr"));
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), -EEXIST);
}

static void what_others_did_is_answered_for(struct contract *c)
{
	CHECK_INT(c, do_vs(c, OP_VS_ADD, VS), 0);
	CHECK_INT(c, do_vs(c, OP_VS_ADD, OTHER), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 1), 0);
	hand_rs_set(c, VS, RS, 9);
	CHECK_INT(c, seen_weight(c, VS, RS), 9);
	hand_rs_del(c, VS, RS);
	CHECK_INT(c, do_rs(c, OP_RS_ZERO, VS, RS, 0), -ENOENT);
	hand_vs_del(c, VS);
	CHECK_INT(c, do_rs(c, OP_RS_DEL, VS, RS, 0), -ESRCH);
	CHECK_INT(c, do_vs(c, OP_VS_SET, VS), -ESRCH);
	CHECK(c, seen_vs(c, OTHER, NULL));
	hand_vs_flush(c);
	CHECK(c, !seen_vs(c, OTHER, NULL));
	CHECK_INT(c, do_vs(c, OP_VS_DEL, OTHER), -ESRCH);
}

const struct contract_test contract_ipvs[] = {
	CONTRACT_TEST(a_virtual_server_of_each_kind_is_listed_as_made),
	CONTRACT_TEST(nothing_is_listed_where_nothing_is),
	CONTRACT_TEST(an_empty_virtual_server_is_not_a_missing_one),
	CONTRACT_TEST(a_virtual_server_is_added_once),
	CONTRACT_TEST(a_virtual_server_is_changed_in_place),
	CONTRACT_TEST(a_virtual_server_goes_with_its_real_servers),
	CONTRACT_TEST(an_unknown_scheduler_is_told),
	CONTRACT_TEST(a_real_server_comes_changes_and_goes),
	CONTRACT_TEST(a_real_server_is_added_once),
	CONTRACT_TEST(each_way_to_a_real_server),
	CONTRACT_TEST(a_real_server_has_a_second_entry),
	CONTRACT_TEST(a_missing_real_server_is_told_from_a_missing_virtual_server),
	CONTRACT_TEST(families_do_not_mix),
	CONTRACT_TEST(one_failure_in_a_batch_leaves_the_others_done),
	CONTRACT_TEST(a_batch_is_done_in_order),
	CONTRACT_TEST(the_largest_batch_has_every_answer),
	CONTRACT_TEST(many_real_servers_are_listed_exactly),
	CONTRACT_TEST(lists_append),
	CONTRACT_TEST(marks_and_all_ports_come_change_and_go),
	CONTRACT_TEST(others_are_listed_with_their_firewall_marks),
	CONTRACT_TEST(what_others_did_is_answered_for),
	{ 0 },
};
