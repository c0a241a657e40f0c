#include "test/unit/support/unit.h"

#include "cli/plan_text.h"

#include <jansson.h>
#include <string.h>

#define VS "10.96.0.10:80/tcp"
#define RS "10.1.0.5:8080"
#define HEAD    "SERVICE      ADDRESS            CHANGE\n"
#define OF_NODE "-            10.96.0.10         "
#define OF_WEB  "default/web  10.96.0.10:80/tcp  "

static struct dry_run_op planned(enum op_kind kind, const char *vs, const char *rs, uint32_t connections)
{
	struct dry_run_op out = { .connections = connections, .service = "default/web" };

	out.op.kind = kind;
	out.op.vs = vs_of(vs);
	if (rs)
		out.op.rs = rs_of(rs);
	if (kind == OP_GUARD || kind == OP_ADDR_ADD || kind == OP_ADDR_DEL || kind == OP_UNGUARD) {
		out.op.vs.port = 0;
		out.op.vs.proto = 0;
		out.service = "";
	}
	if (kind == OP_VS_ADD || kind == OP_VS_SET)
		out.op.attrs = (struct vs_attrs){ "rr", kind == OP_VS_SET ? VS_FLAG_PERSISTENT : 0, kind == OP_VS_SET ? 10800 : 0 };
	out.op.rs_attrs.weight = kind == OP_RS_ADD || kind == OP_RS_RAISE;
	return out;
}

static void expect_text(struct dry_run_op *ops, size_t n, const char *wanted)
{
	struct dry_run_result plan = { .ops = ops, .n_ops = n };
	struct text text = { 0 };

	plan_text(&plan, 0, &text);
	assert_string_equal(text_str(&text), wanted);
	text_fini(&text);
}

static void an_unchanged_world_needs_nothing(void **state)
{
	expect_text(NULL, 0, "nothing to do: the kernel matches the Services\n");
}

static void the_last_line_is_true(void **state)
{
	struct dry_run_op op = planned(OP_ADDR_ADD, VS, NULL, 0);
	struct dry_run_result plan = { .ops = &op, .incomplete = true };
	struct text text = { 0 };

	plan_text(&plan, 0, &text);
	assert_string_equal(text_str(&text), "nothing to do for what could be read; some objects cannot be read (see above)\n");
	plan.n_ops = 1;
	plan_text(&plan, 0, &text);
	assert_non_null(strstr(text_str(&text), "\n1 operation, 0 live connections cut; some objects cannot be read (see above)\n"));
	text_fini(&text);
}

static void each_operation_is_a_line(void **state)
{
	struct dry_run_op ops[] = {
		planned(OP_GUARD, VS, NULL, 0),	   planned(OP_ADDR_ADD, VS, NULL, 0), planned(OP_VS_ADD, VS, NULL, 0),
		planned(OP_VS_SET, VS, NULL, 4),   planned(OP_RS_ADD, VS, RS, 0),     planned(OP_RS_RAISE, VS, RS, 1),
		planned(OP_SERVE, VS, NULL, 4),	   planned(OP_UNSERVE, VS, NULL, 4),  planned(OP_RS_ZERO, VS, RS, 3),
		planned(OP_RS_DEL, VS, RS, 0),	   planned(OP_RS_DEL, VS, RS, 2),     planned(OP_VS_DEL, VS, NULL, 0),   planned(OP_ADDR_DEL, VS, NULL, 0),
		planned(OP_UNGUARD, VS, NULL, 0),
	};

	expect_text(ops, ARRAY_SIZE(ops),
		HEAD
		OF_NODE "refuse connections to ports without a Service\n"
		OF_NODE "add this address to the node\n"
		OF_WEB "add virtual server: scheduler rr\n"
		OF_WEB "change virtual server: scheduler rr, persistent 10800s; open connections stay\n"
		OF_WEB "add backend 10.1.0.5:8080: weight 1\n"
		OF_WEB "change backend 10.1.0.5:8080: weight 1; open connections stay\n"
		OF_WEB "accept new connections\n"
		OF_WEB "refuse new connections: 4 connections stay\n"
		OF_WEB "drain backend 10.1.0.5:8080: 3 connections left\n"
		OF_WEB "delete backend 10.1.0.5:8080: 0 connections cut\n"
		OF_WEB "delete backend 10.1.0.5:8080: 2 connections cut\n"
		OF_WEB "delete virtual server\n"
		OF_NODE "remove this address from the node\n"
		OF_NODE "stop refusing connections\n"
		"\n"
		"14 operations, 2 live connections cut\n");
}

static void a_long_plan_ends_with_totals(void **state)
{
	struct dry_run_op ops[30];
	struct text text = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		ops[i] = planned(OP_RS_ADD, VS, RS, 0);
	plan_text(&(struct dry_run_result){ .ops = ops, .n_ops = ARRAY_SIZE(ops) }, 0, &text);
	assert_non_null(strstr(text_str(&text), "TOTAL  CHANGE\n   30  new backends\n\n30 operations"));
	text_fini(&text);
}

/* A drain keeps them. */
static void what_drains_is_not_cut(void **state)
{
	struct dry_run_op ops[] = { planned(OP_UNSERVE, VS, NULL, 1), planned(OP_RS_ZERO, VS, RS, 1) };

	expect_text(ops, ARRAY_SIZE(ops),
		HEAD
		OF_WEB "refuse new connections: 1 connection stays\n"
		OF_WEB "drain backend 10.1.0.5:8080: 1 connection left\n"
		"\n"
		"2 operations, 0 live connections cut\n");
}

static void a_new_way_keeps_connections(void **state)
{
	struct dry_run_op ops[] = { planned(OP_RS_RAISE, VS, RS, 3), planned(OP_RS_RAISE, VS, RS, 1) };

	ops[0].op.why = CAUSE_FORWARDING;
	ops[0].op.rs_attrs.forwarding.method = FORWARD_IPIP;
	ops[1].op.why = CAUSE_TUNNEL;
	ops[1].op.rs_attrs.forwarding = (struct forwarding){ FORWARD_GUE, 0, 6080 };
	expect_text(ops, ARRAY_SIZE(ops),
		HEAD
		OF_WEB "change backend 10.1.0.5:8080: new ones: ipip; open connections stay\n"
		OF_WEB "change backend 10.1.0.5:8080: 1 connection moves to the new tunnel at once; weight 1, gue:6080\n"
		"\n"
		"2 operations, 0 live connections cut\n");
}

/* IPVS gets each server a second time. */
static void direct_routing_begins(void **state)
{
	struct dry_run_op ops[] = { planned(OP_RS_ADD, VS, RS, 0), planned(OP_UNSERVE, VS, NULL, 3), planned(OP_RS_ZERO, VS, RS, 3) };

	ops[0].op.why = ops[1].op.why = CAUSE_FORWARDING;
	ops[0].op.rs_attrs.forwarding.method = FORWARD_ROUTE;
	expect_text(ops, ARRAY_SIZE(ops),
		HEAD
		OF_WEB "add backend 10.1.0.5:8080: a second entry, for new connections: route\n"
		OF_WEB "delay new connections for up to a second: 3 connections stay\n"
		OF_WEB "drain backend 10.1.0.5:8080: 3 connections left\n"
		"\n"
		"3 operations, 0 live connections cut\n");
}

static void keep(void *ctx, const struct text *text)
{
	text_add_bytes(ctx, text->s, text->n);
}

static void json_says_what_a_filter_operation_changes(void **state)
{
	struct dry_run_op op = planned(OP_FILTER, VS, NULL, 0);
	const struct dry_run_result plan = { .ops = &op, .n_ops = 1 };
	CLEANUP(text_fini) struct text all = { 0 };
	const char *range;
	json_t *json;
	int added;

	op.op.element = (struct element){ .kind = ELEMENT_SOURCE, .key = vs_of(VS), .range = { ip_of("192.0.2.0"), 24 } };
	plan_json(&plan, keep, &all);
	json = json_loads(text_str(&all), 0, NULL);
	assert_int_equal(json_unpack(json, "{s:[{s:{s:s, s:b, s:n}}]}", "operations", "filter", "sourceRange", &range, "added",
				     &added, "pod"), 0);
	assert_string_equal(range, "192.0.2.0/24");
	assert_true(added);
	json_decref(json);
}

static void json_has_its_promised_form(void **state)
{
	struct dry_run_op ops[] = { planned(OP_GUARD, "[fd00::10]:80/tcp", NULL, 0), planned(OP_VS_SET, VS, NULL, 3),
				    planned(OP_RS_ZERO, VS, RS, 3), planned(OP_RS_DEL, VS, RS, 0) };
	struct dry_run_rs rs[] = { { rs_of("10.1.0.6:8080"), { 3, { FORWARD_ROUTE, 0, 0 } } } };
	struct dry_run_vs vss[] = { { vs_of(VS), { "rr", VS_FLAG_PERSISTENT, 10800 }, "default/web", "http",
				      .rs = rs, .n_rs = 1 } };
	struct ip addrs[] = { ip_of("10.96.0.10") };
	struct vs_key served[] = { vs_of(VS) };
	struct view_problem problems[] = { { .object = "default/copy", .kind = PROBLEM_CONFLICT, .text = "is younger" } };
	struct dry_run_result plan = { .ops = ops, .n_ops = 4, .vss = vss, .n_vss = 1, .addrs = addrs, .n_addrs = 1, .served = served,
				       .n_served = 1, .problems = problems, .n_problems = 1 };
	struct text all = { 0 };
	json_t *json;
	char *text;

	plan_json(&plan, keep, &all);
	json = json_loads(text_str(&all), JSON_REJECT_DUPLICATES, NULL);
	assert_non_null(json);
	text = json_dumps(json, JSON_INDENT(2));
	assert_int_equal(strncmp(text_str(&all), text, strlen(text)), 0); /* as jansson indents it */
	free(text);
	text = json_dumps(json, JSON_COMPACT);
	assert_string_equal(text,
		"{\"version\":\"" SLUICE_VERSION "\",\"operations\":["
		"{\"operation\":\"guard\",\"address\":\"fd00::10\",\"virtualServer\":null,\"realServer\":null,\"service\":\"\","
		"\"connections\":0},"
		"{\"operation\":\"vs-set\",\"address\":\"10.96.0.10\",\"virtualServer\":\"10.96.0.10:80/tcp\",\"realServer\":null,"
		"\"service\":\"default/web\",\"connections\":3,\"scheduler\":\"rr\",\"persistenceTimeoutSeconds\":10800},"
		"{\"operation\":\"rs-zero\",\"address\":\"10.96.0.10\",\"virtualServer\":\"10.96.0.10:80/tcp\","
		"\"realServer\":\"10.1.0.5:8080\",\"service\":\"default/web\",\"connections\":3,\"weight\":0},"
		"{\"operation\":\"rs-del\",\"address\":\"10.96.0.10\",\"virtualServer\":\"10.96.0.10:80/tcp\","
		"\"realServer\":\"10.1.0.5:8080\",\"service\":\"default/web\",\"connections\":0}],"
		"\"sysctls\":[],"
		"\"connections\":3,\"connectionsCut\":0,"
		"\"problems\":[{\"object\":\"default/copy\",\"reason\":\"AddressConflict\",\"text\":\"is younger\","
		"\"severity\":\"error\"}],"
		"\"wanted\":{\"virtualServers\":[{\"address\":\"10.96.0.10\",\"port\":80,\"firewallMark\":0,\"protocol\":\"TCP\",\"scheduler\":\"rr\","
		"\"persistenceTimeoutSeconds\":10800,\"service\":\"default/web\",\"portName\":\"http\",\"realServers\":["
		"{\"address\":\"10.1.0.6\",\"port\":8080,\"weight\":3,\"forwarding\":\"route\"}]}],"
		"\"boundAddresses\":[\"10.96.0.10\"],\"servedKeys\":[\"10.96.0.10:80/tcp\"],\"healthChecks\":[]},"
		"\"complete\":true}");
	free(text);
	json_decref(json);
	text_fini(&all);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_unchanged_world_needs_nothing),
		cmocka_unit_test(the_last_line_is_true),
		cmocka_unit_test(each_operation_is_a_line),
		cmocka_unit_test(a_long_plan_ends_with_totals),
		cmocka_unit_test(what_drains_is_not_cut), cmocka_unit_test(a_new_way_keeps_connections), cmocka_unit_test(direct_routing_begins),
		cmocka_unit_test(json_says_what_a_filter_operation_changes),
		cmocka_unit_test(json_has_its_promised_form),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
