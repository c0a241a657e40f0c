/* What the doctor says of other programs' packet filter rules. */
#include "test/unit/support/doctor_findings.h"

/* Chains: 0 is the base chain, 1 and 2 are others. */
struct filter_case {
	const char *name;
	enum filter_hook hook;
	int32_t priority;
	bool drops;
	struct foreign_rule rules[4];
	size_t n;
	const char *entry;
	enum doctor_level level;
};
#define RULE(in, does, with, perhaps)                                                       \
	{                                                                                   \
		.handle = 7, .chain = in, .verdict = does, .states = with, .vague = perhaps \
	}
#define JUMP(in, target, perhaps)                                                                 \
	{                                                                                         \
		.handle = 7, .chain = in, .to = target, .verdict = FOREIGN_JUMP, .vague = perhaps \
	}
#define KNOWN (CT_ESTABLISHED | CT_RELATED)
#define BASE "ip filter c0"

static const struct filter_case filter_cases[] = {
	{ "nothing", HOOK_FORWARD, 0, false, { { 0 } }, 0, "packet filters", DOCTOR_OK },
	{ "policy drop", HOOK_FORWARD, 0, true, { { 0 } }, 0, BASE, DOCTOR_PROBLEM },
	{ "policy drop, something else is let through",
	  HOOK_FORWARD,
	  0,
	  true,
	  { RULE(0, FOREIGN_ACCEPT, 0, true) },
	  1,
	  BASE,
	  DOCTOR_WARNING },
	{ "policy drop, replies pass",
	  HOOK_FORWARD,
	  0,
	  true,
	  { RULE(0, FOREIGN_ACCEPT, KNOWN, false) },
	  1,
	  "packet filters",
	  DOCTOR_OK },
	{ "policy drop, replies pass on one device",
	  HOOK_FORWARD,
	  0,
	  true,
	  { RULE(0, FOREIGN_ACCEPT, KNOWN, true) },
	  1,
	  BASE,
	  DOCTOR_WARNING },
	{ "policy drop, replies pass further on",
	  HOOK_FORWARD,
	  0,
	  true,
	  { JUMP(0, 1, false), JUMP(1, 2, false), RULE(2, FOREIGN_ACCEPT, KNOWN, false) },
	  3,
	  "packet filters",
	  DOCTOR_OK },
	{ "policy drop, replies perhaps pass further on",
	  HOOK_FORWARD,
	  0,
	  true,
	  { JUMP(0, 1, true), RULE(1, FOREIGN_ACCEPT, KNOWN, false) },
	  2,
	  BASE,
	  DOCTOR_WARNING },
	{ "an accept that nothing leads to",
	  HOOK_FORWARD,
	  0,
	  true,
	  { RULE(1, FOREIGN_ACCEPT, 0, false) },
	  1,
	  BASE,
	  DOCTOR_PROBLEM },
	{ "a last rule that drops all",
	  HOOK_INPUT,
	  0,
	  false,
	  { RULE(0, FOREIGN_ACCEPT, KNOWN, false), RULE(0, FOREIGN_DROP, 0, false) },
	  2,
	  BASE,
	  DOCTOR_PROBLEM },
	{ "requests are no replies", HOOK_OUTPUT, 0, true, { RULE(0, FOREIGN_ACCEPT, KNOWN, false) }, 1, BASE, DOCTOR_PROBLEM },
	{ "input behind IPVS", HOOK_INPUT, 200, true, { { 0 } }, 0, "packet filters", DOCTOR_OK },
	{ "before all routing", HOOK_PREROUTING, -300, true, { { 0 } }, 0, BASE, DOCTOR_PROBLEM },
	{ "another hook", HOOK_NONE, 0, true, { { 0 } }, 0, "packet filters", DOCTOR_OK },
	{ "invalid is dropped",
	  HOOK_FORWARD,
	  0,
	  false,
	  { RULE(0, FOREIGN_DROP, CT_INVALID, false) },
	  1,
	  BASE " handle 7",
	  DOCTOR_WARNING },
	{ "invalid is dropped further on",
	  HOOK_FORWARD,
	  0,
	  false,
	  { JUMP(0, 1, true), RULE(1, FOREIGN_DROP, CT_INVALID, true) },
	  2,
	  "ip filter c1 handle 7",
	  DOCTOR_WARNING },
	{ "invalid is dropped elsewhere",
	  HOOK_INPUT,
	  0,
	  false,
	  { RULE(0, FOREIGN_DROP, CT_INVALID, false) },
	  1,
	  "packet filters",
	  DOCTOR_OK },
	{ "pods are filtered",
	  HOOK_FORWARD,
	  0,
	  false,
	  { JUMP(0, 1, true), RULE(1, FOREIGN_DROP, 0, true) },
	  2,
	  "network policy",
	  DOCTOR_NOTE },
	{ "chains in a ring", HOOK_FORWARD, 0, true, { JUMP(0, 1, false), JUMP(1, 0, false) }, 2, BASE, DOCTOR_PROBLEM },
};

static void filters_of_others(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(filter_cases); i++) {
		const struct filter_case *c = &filter_cases[i];
		struct host_info s = { .net_admin = true };
		struct findings findings = { 0 };
		const struct finding *found;

		for (int chain = 0; chain < 3; chain++)
			*vec_push(&s.foreign.chains) = (struct foreign_chain){ "ip",
									       xstrdup("filter"),
									       xfmt("c%d", chain),
									       chain ? HOOK_NONE : c->hook,
									       chain ? 0 : c->priority,
									       !chain && c->drops,
									       false,
									       false };
		for (size_t r = 0; r < c->n; r++)
			*vec_push(&s.foreign.rules) = c->rules[r];
		doctor_judge_foreign(&s, &findings);
		found = find(&findings, c->entry);
		if (!found || found->level != c->level)
			fail_msg("%s: %s is called %s", c->name, c->entry, found ? doctor_level_word(found->level) : "nothing");
		for (size_t r = 0; r < findings.rows.n; r++)
			if (findings.rows.v[r].level > c->level)
				fail_msg("%s: also %s: %s", c->name, findings.rows.v[r].entry, findings.rows.v[r].found);
		findings_fini(&findings);
		host_info_fini(&s);
	}
}

/* A node with the Service 10.96.0.1:443/tcp; chain 0 is a base chain that leads to chain 1. */
static void serve(struct host_info *s, const char *table, enum filter_hook hook, int32_t priority, const char *name)
{
	struct vs_key vs;

	fill(s);
	assert_int_equal(vs_parse("10.96.0.1:443/tcp", &vs), 0);
	*vec_push(&s->services) = vs;
	*vec_push(&s->foreign.chains) =
		(struct foreign_chain){ "ip", xstrdup(table), xstrdup("BASE"), hook, priority, false, false, false };
	*vec_push(&s->foreign.chains) =
		(struct foreign_chain){ "ip", xstrdup(table), xstrdup(name), HOOK_NONE, 0, false, false, false };
	*vec_push(&s->foreign.rules) = (struct foreign_rule)JUMP(0, 1, true);
}

static void add_rule(struct host_info *s, enum foreign_verdict verdict, const char *to, uint8_t proto, uint16_t port)
{
	struct foreign_rule rule = RULE(1, verdict, 0, true);

	if (to)
		assert_int_equal(cidr_parse(to, &rule.goal.to), 0);
	rule.goal.proto = proto;
	rule.goal.port_from = rule.goal.port_to = port;
	*vec_push(&s->foreign.rules) = rule;
}

/* Docker drops all forwarded IPv6 packets. */
static void a_filter_for_a_family_without_services(void **state)
{
	struct findings findings = { 0 };
	struct host_info s = { .net_admin = true };

	*vec_push(&s.foreign.chains) =
		(struct foreign_chain){ "ip6", xstrdup("filter"), xstrdup("FORWARD"), HOOK_FORWARD, 0, true, false, false };
	assert_int_equal(vs_parse("10.96.0.1:443/tcp", vec_push(&s.services)), 0);
	assert_true(doctor_needs_services(&s.foreign));
	doctor_judge_foreign(&s, &findings);
	assert_int_equal(findings.rows.n, 1);
	assert_int_equal(findings.rows.v[0].level, DOCTOR_OK);
	findings_fini(&findings);
	host_info_fini(&s);
}

#define DNAT_PRIORITY (-100)
#define OURS (-101)

static void nat_rules_that_take_a_service(void **state)
{
	static const struct {
		const char *name, *to;
		uint8_t proto;
		uint16_t port;
		int32_t priority;
		bool ours, told;
	} cases[] = {
		{ "host port, sluice does not run", NULL, PROTO_TCP, 443, DNAT_PRIORITY, false, true },
		{ "host port, sluice keeps Services out", NULL, PROTO_TCP, 443, DNAT_PRIORITY, true, false },
		{ "a chain before sluice's", NULL, PROTO_TCP, 443, DNAT_PRIORITY - 50, true, true },
		{ "a port without Service", NULL, PROTO_TCP, 8443, DNAT_PRIORITY, false, false },
		{ "another protocol", NULL, PROTO_UDP, 443, DNAT_PRIORITY, false, false },
		{ "all of an address", "10.96.0.1/32", 0, 0, DNAT_PRIORITY, false, true },
		{ "another address", "192.0.2.1/32", PROTO_TCP, 443, DNAT_PRIORITY, false, false },
		{ "a range with the address", "10.96.0.0/12", PROTO_TCP, 443, DNAT_PRIORITY, false, true },
	};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(cases); i++) {
		const enum filter_hook hook = i % 2 ? HOOK_OUTPUT : HOOK_PREROUTING;
		struct host_info s;
		char *text;

		serve(&s, "nat", hook, cases[i / 2].priority, "CNI-DN");
		add_rule(&s, FOREIGN_DNAT, cases[i / 2].to, cases[i / 2].proto, cases[i / 2].port);
		s.foreign.rules.v[1].by_route = true;
		s.foreign.own_nat[HOOK_PREROUTING] = s.foreign.own_nat[HOOK_OUTPUT] = cases[i / 2].ours;
		s.foreign.own_priority[HOOK_PREROUTING] = s.foreign.own_priority[HOOK_OUTPUT] = OURS;
		text = only(&s, cases[i / 2].told ? "ip nat CNI-DN handle 7" : NULL, DOCTOR_WARNING);
		if (cases[i / 2].told && !strstr(text, "10.96.0.1:443/tcp"))
			fail_msg("%s: %s", cases[i / 2].name, text);
		free(text);
	}
}

static void rules_that_drop_a_service(void **state)
{
	static const struct {
		const char *to;
		uint16_t port;
		enum filter_hook hook;
		bool reported;
	} cases[] = {
		{ "10.96.0.1/32", 443, HOOK_INPUT, true }, { "10.96.0.0/12", 0, HOOK_OUTPUT, true },
		{ "10.96.0.1/32", 80, HOOK_INPUT, false }, { "192.0.2.1/32", 443, HOOK_INPUT, false },
		{ NULL, 443, HOOK_INPUT, false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;
		char *text;

		serve(&s, "filter", cases[i].hook, 0, "MINE");
		add_rule(&s, FOREIGN_DROP, cases[i].to, PROTO_TCP, cases[i].port);
		text = only(&s, cases[i].reported ? "ip filter MINE handle 7" : NULL, DOCTOR_WARNING);
		if (cases[i].reported && !strstr(text, "10.96.0.1:443/tcp"))
			fail_msg("case %zu says: %s", i, text);
		free(text);
	}
}

static void addresses_out_of_connection_tracking(void **state)
{
	static const struct {
		const char *to;
		bool services;
		const char *entry;
		enum doctor_level level;
	} cases[] = {
		{ "10.96.0.1/32", true, "ip raw CNI-DNS handle 7", DOCTOR_WARNING },
		{ "192.0.2.1/32", true, NULL, DOCTOR_OK },
		{ "192.0.2.1/32", false, "ip raw CNI-DNS handle 7", DOCTOR_NOTE }, /* the Services are not known yet */
		{ "169.254.20.10/32", false, NULL, DOCTOR_OK },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;

		serve(&s, "raw", HOOK_PREROUTING, -300, "CNI-DNS");
		s.services.n = cases[i].services;
		add_rule(&s, FOREIGN_NOTRACK, cases[i].to, 0, 0);
		free(only(&s, cases[i].entry, cases[i].level));
	}
}

static void kube_proxy_and_what_it_left(void **state)
{
	static const struct {
		uint16_t answers;
		bool taken, sluice_runs, rules;
		const char *entry;
		enum doctor_level level;
		const char *says;
	} cases[] = {
		{ 0, false, false, false, NULL, DOCTOR_OK, "" },
		{ 0, false, true, false, NULL, DOCTOR_OK, "" },
		{ 0, true, false, false, "kube-proxy", DOCTOR_NOTE, "another process listens" },
		{ 10256, true, false, true, "kube-proxy", DOCTOR_NOTE, "answers at port 10256" },
		{ 10249, false, true, true, "kube-proxy", DOCTOR_WARNING, "stop it" },
		{ 0, false, true, true, "kube-proxy's rules", DOCTOR_WARNING, "ip nat KUBE-SERVICES" },
		{ 0, false, false, true, "kube-proxy's rules", DOCTOR_WARNING, "--remove" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;
		char *text;

		serve(&s, "nat", HOOK_PREROUTING, DNAT_PRIORITY, cases[i].rules ? "KUBE-SERVICES" : "KUBE-MARK-MASQ");
		if (cases[i].rules) { /* a host port: kube-proxy's rules come first */
			*vec_push(&s.foreign.chains) =
				(struct foreign_chain){ "ip",          xstrdup("nat"), xstrdup("CNI"), HOOK_PREROUTING,
							DNAT_PRIORITY, false,          false,          false };
			*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 2, .verdict = FOREIGN_DNAT, .by_route = 1 };
		}
		s.proxy_port = cases[i].answers;
		s.health_port_taken = cases[i].taken;
		s.sluice_runs = cases[i].sluice_runs;
		text = only(&s, cases[i].entry, cases[i].level);
		if (!strstr(text, cases[i].says))
			fail_msg("case %zu says: %s", i, text);
		free(text);
	}
}

/* One line for each table, and none for tables that do without. */
static void who_switches_connection_tracking_on(void **state)
{
	static const struct {
		const char *table, *chain;
		bool tracks, legacy;
	} rows[] = { { "filter", "input", false, false },
		     { "nat", "a", true, false },
		     { "nat", "b", true, false },
		     { "nat", "c", true, true } };
	struct findings findings = { 0 };
	struct foreign foreign = { 0 };

	(void)state;
	doctor_judge_tracking(&foreign, &findings);
	assert_int_equal(findings.rows.n, 1);
	assert_int_equal(findings.rows.v[0].level, DOCTOR_OK);
	findings_fini(&findings);
	findings = (struct findings){ 0 };
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		*vec_push(&foreign.chains) = (struct foreign_chain){ .family = "ip",
								     .table = xstrdup(rows[i].table),
								     .name = xstrdup(rows[i].chain),
								     .tracks = rows[i].tracks,
								     .legacy = rows[i].legacy };
	doctor_judge_tracking(&foreign, &findings);
	assert_int_equal(findings.rows.n, 2);
	assert_string_equal(findings.rows.v[0].entry, "ip nat a");
	assert_non_null(strstr(findings.rows.v[0].advice, "need such rules. If nothing needs these: nft delete table ip nat"));
	assert_non_null(strstr(findings.rows.v[1].advice, "If nothing needs these: rmmod iptable_nat"));
	findings_fini(&findings);
	foreign_fini(&foreign);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(filters_of_others),
		cmocka_unit_test(a_filter_for_a_family_without_services),
		cmocka_unit_test(nat_rules_that_take_a_service),
		cmocka_unit_test(rules_that_drop_a_service),
		cmocka_unit_test(addresses_out_of_connection_tracking),
		cmocka_unit_test(kube_proxy_and_what_it_left),
		cmocka_unit_test(who_switches_connection_tracking_on),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
