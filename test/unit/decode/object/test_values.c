/* Values of annotations as people type them, and what takes the place of a wrong one. */
#include "test/unit/support/kube_decode.h"

#include "base/text.h"
#include "core/wanted/backends.h"
#include "decode/object/typed.h"

#define ROUNDS 2000
#define HTTP "health-check: http\n    sluice/"

static bool is_of_slice(const char *line)
{
	return strncmp(line, "back", 4) == 0 || strncmp(line, "bakup", 5) == 0 || strncmp(line, "weight", 6) == 0;
}

struct reading {
	bool from_cluster;
	struct change change;
};

static void read_tree(void *ctx, struct json_t *tree, unsigned index)
{
	struct reading *r = ctx;
	struct object_error error;

	if ((r->from_cluster ? kube_object_accept : kube_object_decode)(tree, &r->change, &error) != OBJECT_OK)
		fail_msg("%s %s", error.path, error.reason);
}

/* The object with this annotation, which has no prefix. owned: change_fini() */
static struct change object_with(const char *line, bool from_cluster)
{
	CLEANUP(free_p) char *yaml = xfmt(
		"%s\nmetadata:\n  name: web\n  labels: {kubernetes.io/service-name: web}\n  annotations:\n    sluice/%s\n",
		is_of_slice(line) ?
			"apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\n"
			"addressType: IPv4\nendpoints: [{addresses: [10.1.0.5]}]" :
			"apiVersion: v1\nkind: Service\nspec: {clusterIP: 10.0.0.1, ports: [{port: 80}]}", line);
	struct reading r = { .from_cluster = from_cluster };
	struct document_error error;

	if (document_parse(yaml, strlen(yaml), false, read_tree, &r, &error) < 0)
		fail_msg("%s: %s", line, error.reason);
	return r.change;
}

/* Apart from their lists of wrong values. */
static bool means(const struct change *change, const char *line)
{
	struct wrong_value **place = change->service ? &change->service->wrong : &change->slice->wrong, *wrong = TAKE(*place);
	struct change other = object_with(line, false);
	const bool same = change_equal(change, &other);

	*place = wrong;
	change_fini(&other);
	return same;
}

static void each_has_its_plain_meaning(void **state)
{
	static const char *const cases[][2] = {
		{ "backup: yes", "backup: 'true'" }, { "backup: 'True'", "backup: 'true'" }, { "backup: 1", "backup: 'true'" },
		{ "backup: ' on '", "backup: 'true'" }, { "backup: No", "backup: 'false'" },
		{ "second-try: off", "second-try: 'off'" }, { "second-try: false", "second-try: 'off'" },
		{ "drain-udp: YES", "drain-udp: 'true'" }, { "health-check-first: y", "health-check-first: 'true'" },
		{ "weight: 010", "weight: '10'" }, { "weight: 3.0", "weight: '3'" }, { "weight: 0x10", "weight: '16'" },
		{ "weight: 1_000", "weight: '1000'" }, { "weight: 00", "weight: '0'" },
		{ "slow-start: 60", "slow-start: 1m" }, { "slow-start: 60 s", "slow-start: 1m" },
		{ "slow-start: 1 Min 30 sec", "slow-start: 90s" }, { "slow-start: off", "slow-start: none" },
		{ "drain-limit: 2 days", "drain-limit: 48h" }, { "drain-limit: Never", "drain-limit: none" },
		{ "drain-limit: 0", "drain-limit: 0s" }, { "health-check-timeout: 0.5", "health-check-timeout: 500ms" },
		{ "health-check: http", "health-check: http:///" }, { "health-check: HTTPS", "health-check: https:///" },
		{ "health-check: /healthz", "health-check: http:///healthz" },
		{ "health-check: http /healthz", "health-check: http:///healthz" },
		{ "health-check: :8080/a", "health-check: http://:8080/a" },
		{ "health-check: tcp:22", "health-check: tcp://:22" },
		{ "health-check: off", "health-check: none" },
		{ "health-check-text: true", "health-check-text: 'true'" },
		{ "health-check-text: 1.0", "health-check-text: '1.0'" },
		{ "health-check-text: 007", "health-check-text: '007'" },
		{ "health-check-text: Yes", "health-check-text: 'Yes'" },
		{ "health-check-text: &t 0x1F", "health-check-text: '0x1F'" },
		{ "health-check-text: 100000000000000000000", "health-check-text: '100000000000000000000'" },
		{ "health-check-status: [200, 301]", "health-check-status: 200,301" },
		{ "scheduler: WRR", "scheduler: wrr" }, { "scheduler-flags: [sh-fallback, SH-PORT]", "scheduler-flags: sh-port" },
		{ "forwarding: DR", "forwarding: route" }, { "forwarding: NAT", "forwarding: masquerade" },
		{ "forwarding: TUN", "forwarding: tunnel" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct change typed = object_with(cases[i][0], false);

		if (change_wrong(&typed) || !means(&typed, cases[i][1]))
			fail_msg("%s is not read as %s", cases[i][0], cases[i][1]);
		change_fini(&typed);
	}
}

static void without_one_the_complaint_says_what_to_write(void **state)
{
	static const char *const cases[][2] = {
		{ "health-check-text: {\"status\":\"UP\"}", "is a mapping (put it in single quotes)" },
		{ "health-check-timeout: 500", "is \"500\" (add the unit)" }, { "weight: 1.000", "from 0 to 65535" },
		{ "weight: 2.5", "from 0 to 65535" }, { "slow-start: 1,5 s", "a duration" }, { "drain-limit: 1m 30", "like 30s" },
		{ "health-check: 8080", "a path like /healthz" }, { "health-check: healthz", "a path like /healthz" },
		{ "backup:", "is empty" }, { "bakup: true", "did you mean sluice/backup?" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct change typed = object_with(cases[i][0], false);

		if (!change_wrong(&typed) || !strstr(change_wrong(&typed)->what, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], change_wrong(&typed) ? change_wrong(&typed)->what : "no complaint");
		change_fini(&typed);
	}
}

/* As a source does. Returns the object, borrowed from the model. */
static struct change tell(struct model *model, const char *line, bool from_cluster)
{
	struct change change = object_with(line, from_cluster), borrowed;

	kube_object_keep(&change, model);
	borrowed = change;
	(void)model_tell(model, NULL, &change);
	(void)model_update(model, NULL, NULL);
	return borrowed;
}

/* The earlier line, the wrong one, and what is used if there is no earlier one; NULL: tested below. */
static const char *const slips[][3] = {
	{ "scheduler: wlc", "scheduler: least conn", "second-try: on" },
	{ "scheduler-flags: sh-port", "scheduler-flags: port", "second-try: on" },
	{ "slow-start: 1m", "slow-start: slowly", "slow-start: none" },
	{ "drain-limit: 1h", "drain-limit: soon", "drain-limit: none" },
	{ "service-drain-limit: 1h", "service-drain-limit: soon", "service-drain-limit: none" },
	{ "dead-drain-limit: 1h", "dead-drain-limit: soon", "dead-drain-limit: none" },
	{ "drain-until: ignore-time-wait", "drain-until: ignore", "drain-until: empty" },
	{ "drain-udp: true", "drain-udp: ture", "second-try: on" },
	{ "second-try: on", "second-try: of", "second-try: off" },
	{ "health-check: dns://example.org:5353?type=A", "health-check: dsn", NULL },
	{ "health-check: /healthz", "helth-check: /healthz", NULL },
	{ HTTP "health-check-status: 401", HTTP "health-check-status: 4O1", NULL },
	{ HTTP "health-check-text: up", HTTP "health-check-text: [up]", NULL },
	{ HTTP "health-check-host: a.example", HTTP "health-check-host: a example", NULL },
	{ "health-check-interval: 1s", "health-check-interval: often", "health-check-interval: 5s" },
	{ "health-check-timeout: 9s", "health-check-timeout: long", "health-check-timeout: 2s" },
	{ "health-check-rise: 9", "health-check-rise: 0", "health-check-rise: 2" },
	{ "health-check-fall: 9", "health-check-fall: 0", "health-check-fall: 3" },
	{ "health-check-first: false", "health-check-first: flase", "health-check-first: true" },
	{ "weight: 3", "weight: three", "backup: false" }, { "weight: 0", "weight: O", "backup: false" },
	{ "backup: false", "backup: flase", "backup: true" }, { "backup: true", "bakup: true", "backup: true" },
};

static void the_earlier_value_stays(void **state)
{
	for (size_t i = 0; i < 2 * ARRAY_SIZE(slips); i++) {
		const char *const *slip = slips[i / 2];
		struct model *model = model_new();
		struct change now = tell(model, slip[0], i % 2);

		for (int again = 0; again < 2; again++) {
			now = tell(model, slip[1], i % 2);
			if (!means(&now, slip[0]))
				fail_msg("%s does not stay after %s", slip[0], slip[1]);
			assert_string_equal(change_wrong(&now)->instead, "the earlier value stays in use");
		}
		now = tell(model, slip[0], i % 2);
		assert_null(change_wrong(&now));
		model_free(model);
	}
}

static void without_an_earlier_value_no_harm_is_done(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(slips); i++) {
		struct model *model = model_new();

		for (int again = 0; again < 2; again++) {
			const struct change now = tell(model, slips[i][1], true);
			const struct node_facts facts = { .sched = "rr", .node = "n1" };
			struct compiled *c = compile(model_entry(model, "default/web"), &facts);

			if (slips[i][2] ? !means(&now, slips[i][2]) : c->checked->check.kind != CHECK_SUSPENDED)
				fail_msg("%s: %s", slips[i][1], change_wrong(&now)->instead);
			assert_false(change_wrong(&now)->kept);
			assert_int_equal(c->gaps[0].kind, PROBLEM_WRONG_VALUE);
			assert_non_null(strstr(c->gaps[0].text, change_wrong(&now)->instead));
			compiled_free(c);
		}
		model_free(model);
	}
}

static void one_packet_is_only_for_directors(void **state)
{
	struct change of_file = object_with("one-packet: true", false), of_cluster = object_with("one-packet: 'true'", true);

	assert_true(of_file.service->one_packet);
	assert_false(of_cluster.service->one_packet);
	change_fini(&of_file);
	change_fini(&of_cluster);
}

static void an_earlier_one_packet_yields_to_persistence(void **state)
{
	struct model *model = model_new();
	struct change sticky = object_with("one-packet: ture", false);

	(void)tell(model, "one-packet: true", false);
	assert_true(tell(model, "one-packet: ture", false).service->one_packet);
	sticky.service->affinity_s = 60;
	kube_object_keep(&sticky, model);
	assert_false(sticky.service->one_packet);
	change_fini(&sticky);
	model_free(model);
}

static void a_wrong_way_of_forwarding_in_a_cluster(void **state)
{
	struct model *model = model_new();
	struct change now = tell(model, "forwarding: rout", true);

	assert_true(now.service->unread);
	assert_string_equal(now.service->wrong->instead, "the Service is not served");
	(void)tell(model, "forwarding: route", true);
	now = tell(model, "forwarding: rout\n    sluice/scheduler: wlc", true);
	assert_true(means(&now, "forwarding: route\n    sluice/scheduler: wlc"));
	model_free(model);
}

static uint32_t chance(uint32_t *seed, uint32_t n)
{
	*seed = *seed * 1664525U + 1013904223U;
	return (*seed >> 8) % n;
}

static void random_durations(void **state)
{
	static const struct {
		const char *word;
		int64_t ms;
	} units[] = { { "ms", 1 }, { "msec", 1 }, { "s", 1000 }, { "Seconds", 1000 }, { "m", 60000 }, { "MIN", 60000 },
		      { "h", 3600000 }, { "hour", 3600000 }, { "d", 86400000 } };
	uint32_t seed = 60;

	for (int round = 0; round < ROUNDS; round++) {
		CLEANUP(text_fini) struct text text = { 0 };
		int64_t want = 0, ms;
		bool bare;

		for (uint32_t left = 1 + chance(&seed, 3); left--;) {
			const uint32_t n = chance(&seed, 500), unit = chance(&seed, ARRAY_SIZE(units));
			const int blanks = (int)chance(&seed, 3);

			text_add(&text, "%u%*s%s%s", n, blanks, "", units[unit].word, left && chance(&seed, 2) ? " " : "");
			want += n * units[unit].ms;
		}
		assert_true(typed_span(text.s, &ms, &bare));
		assert_int_equal(ms, want);
		assert_false(bare);
		text.s[chance(&seed, (uint32_t)text.n)] = ",-+x/"[chance(&seed, 5)];
		if (typed_span(text.s, &ms, &bare))
			fail_msg("%s was taken", text.s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_has_its_plain_meaning), cmocka_unit_test(without_one_the_complaint_says_what_to_write),
		cmocka_unit_test(the_earlier_value_stays), cmocka_unit_test(without_an_earlier_value_no_harm_is_done),
		cmocka_unit_test(one_packet_is_only_for_directors),
		cmocka_unit_test(an_earlier_one_packet_yields_to_persistence),
		cmocka_unit_test(a_wrong_way_of_forwarding_in_a_cluster), cmocka_unit_test(random_durations),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
