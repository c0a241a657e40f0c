/* Random worlds, against a reconciler on the fake kernel. Backends and nodes fail, policies block a client or the probes, and
 * packets are lost. A backend that works is never ejected for good, nor because of the blocked client. Once all works again, all
 * return and the probes end. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/health/tcp_health.h"
#include "reconcile/pass.h"
#include "test/unit/support/turns.h"

#include <stdio.h>
#include <sys/socket.h>

#define SEEDS 200
#define EVENTS 20
#define TICK_MS 100
#define LONGEST_MS 60000 /* of an ejection */
#define BACKENDS 6
#define NODES 4 /* the first is this one */

struct answer_on_its_way {
	struct rs_key from;
	enum answer answer;
	struct mono at;
};
struct world {
	unsigned seed, random;
	struct fake_kernel *fake;
	struct reconcile *r;
	size_t node_of[BACKENDS];
	enum answer backends[BACKENDS]; /* what a client meets */
	enum answer policy[BACKENDS];   /* what a probe meets; ANSWER_ACCEPTED: the backend */
	enum answer nodes[NODES];
	enum answer stranger;           /* what the blocked client meets; ANSWER_ACCEPTED: there is none */
	struct mono works_since[BACKENDS];
	struct mono any_failed_at;
	VEC(struct answer_on_its_way) answers;
	size_t probes;
};

static unsigned below(struct world *w, unsigned n)
{
	return (unsigned)rand_r(&w->random) % n;
}

static struct rs_key key_at(const char *first, size_t i)
{
	struct rs_key key = rs_of(first);

	key.ip.bytes[3] = (uint8_t)i;
	return key;
}

static enum answer probe(void *ctx, const struct rs_key *to)
{
	struct world *w = ctx;
	const size_t i = to->ip.bytes[3];
	enum answer answer = to->port == NODE_PROBE_PORT ? w->nodes[i] : w->backends[i];

	w->probes++;
	if (to->port != NODE_PROBE_PORT && w->policy[i] != ANSWER_ACCEPTED && w->nodes[w->node_of[i]] != ANSWER_NONE)
		answer = w->policy[i];
	if (answer != ANSWER_NONE)
		*vec_push(&w->answers) =
			(struct answer_on_its_way){ *to, answer, mono_after(fake_now(w->fake), 1 + below(w, 5)) };
	return ANSWER_NONE;
}

static bool has_route(void *ctx, const struct rs_key *to)
{
	return true;
}

static const struct ejected *ejected(const struct world *w, size_t i)
{
	const struct rs_key rs = key_at("10.1.0.0:8080", i);

	return &verdict_find(verdicts_of(&w->r->overrides.verdicts, "default/web"), &rs)->tcp;
}

static void report(struct world *w, const char *client, size_t i, enum answer met)
{
	const enum sign signs[] = { [ANSWER_NONE] = SIGN_UNANSWERED, [ANSWER_ACCEPTED] = SIGN_SERVED,
				    [ANSWER_REFUSED] = SIGN_RESET, [ANSWER_UNREACHABLE] = SIGN_ICMP };
	const struct report r = { signs[met], ip_of(client), vs_of("10.96.0.10:80/tcp"), key_at("10.1.0.0:8080", i),
				  .sampled = false };

	ejections_report(reconcile_detectors(w->r), &r, &(struct prober){ probe, has_route, w });
}

/* Returns when the next step is due. */
static struct mono step(struct world *w)
{
	const struct mono now = fake_now(w->fake);
	struct mono due;
	bool changed;

	for (size_t i = w->answers.n; i-- > 0;)
		if (mono_reached(w->answers.v[i].at, now)) {
			ejections_probed(reconcile_detectors(w->r), &w->answers.v[i].from, w->answers.v[i].answer);
			w->answers.v[i] = w->answers.v[--w->answers.n];
		}
	due = ejections_run(reconcile_detectors(w->r), &(struct prober){ probe, has_route, w }, &changed);
	if (changed)
		turns(w->fake, w->r, 0);
	for (size_t i = 0; i < w->answers.n; i++)
		due = mono_min(due, w->answers.v[i].at);
	return due;
}

static void run(struct world *w, int64_t ms)
{
	const struct mono end = mono_after(fake_now(w->fake), ms);

	while (!mono_reached(end, fake_now(w->fake))) {
		const int64_t wait = mono_min(step(w), end).ms - fake_now(w->fake).ms;

		fake_advance(w->fake, wait > 0 ? wait : 0);
	}
}

static void heal(struct world *w)
{
	for (size_t i = 0; i < BACKENDS; i++)
		w->backends[i] = ANSWER_ACCEPTED;
	for (size_t i = 0; i < NODES; i++)
		w->nodes[i] = ANSWER_ACCEPTED;
}

static void begin(struct world *w)
{
	static const char *const names[NODES] = { "n1", "n2", "n3", "n4" };
	const struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .drain = { .tcp = true }, .traffic = kernel_traffic_standard },
		.sync_period_ms = 30000, .second_try = true, .clock = turns_clock, .clock_ctx = w->fake,
	};
	struct change change = service_change(a_service("web", "10.96.0.10"));
	struct slice *slice = a_slice("web", "web", AF_INET);
	char text[IP_TEXT];

	w->r = reconcile_new(&options, fake_port(w->fake), NULL);
	tell_change(w->r, &change);
	for (size_t i = 0; i < NODES; i++) {
		const struct rs_key at = key_at("192.168.0.0:1", i);
		struct node *node = node_new();

		node->name = names[i];
		node->zone = "";
		node->ips = arena_dup(node->arena, &at.ip, sizeof(at.ip));
		node->n_ips = 1;
		tell_change(w->r, &(struct change){ .kind = CHANGE_NODE, .node = node });
	}
	for (size_t i = 0; i < BACKENDS; i++) {
		const struct rs_key at = key_at("10.1.0.0:8080", i);

		w->node_of[i] = below(w, NODES);
		w->policy[i] = ANSWER_ACCEPTED;
		an_endpoint(slice, ip_format(&at.ip, text), "rs", names[w->node_of[i]]);
	}
	change = slice_change(slice);
	tell_change(w->r, &change);
	reconcile_synced(w->r, false);
	turns(w->fake, w->r, 0);
	heal(w);
	w->stranger = ANSWER_ACCEPTED;
}

static void finish(struct world *w)
{
	free(w->answers.v);
	reconcile_free(w->r);
	fake_kernel_free(w->fake);
}

static enum answer any_failure(struct world *w)
{
	static const enum answer failures[] = { ANSWER_NONE, ANSWER_REFUSED, ANSWER_UNREACHABLE };

	return failures[below(w, ARRAY_SIZE(failures))];
}

static void let_something_happen(struct world *w)
{
	const size_t i = below(w, BACKENDS), node = 1 + below(w, NODES - 1);
	const unsigned what = below(w, 10);

	if (what == 0 && w->nodes[w->node_of[i]] != ANSWER_NONE)
		w->backends[i] = any_failure(w);
	if (what == 1)
		w->nodes[node] = ANSWER_NONE;
	for (size_t k = 0; what == 1 && k < BACKENDS; k++)
		w->backends[k] = w->node_of[k] == node ? ANSWER_NONE : w->backends[k];
	if (what >= 7)
		heal(w);
}

/* Each client connects to each backend that has a weight. Now and then a SYN is lost. */
static void tick(struct world *w)
{
	const struct mono now = fake_now(w->fake);

	for (size_t i = 0; i < BACKENDS; i++) {
		const struct ejected *e = ejected(w, i);

		if (w->backends[i] != ANSWER_ACCEPTED)
			w->works_since[i] = w->any_failed_at = now;
		if (e->cause && now.ms - w->works_since[i].ms > LONGEST_MS + PROBE_PERIOD_MS)
			fail_msg("seed %u: backend %zu works, and is still ejected", w->seed, i);
		if (e->cause && !w->any_failed_at.ms)
			fail_msg("seed %u: backend %zu is ejected, although nothing has failed", w->seed, i);
		if (e->cause && !e->on_trial)
			continue;
		if (w->stranger != ANSWER_ACCEPTED)
			report(w, "10.1.9.66", i, w->stranger);
		if (!below(w, 50))
			report(w, "10.1.9.9", i, ANSWER_NONE);
		run(w, 10);
		report(w, "10.1.9.9", i, w->backends[i]);
	}
	run(w, TICK_MS);
}

static void ticks(struct world *w, int64_t ms)
{
	for (const struct mono end = mono_after(fake_now(w->fake), ms); !mono_reached(end, fake_now(w->fake));)
		tick(w);
}

static void no_line(void *ctx, enum log_level level, const char *line)
{
}

static void begin_policies(struct world *w)
{
	const enum answer policy = below(w, 2) ? ANSWER_ACCEPTED : any_failure(w);

	for (size_t i = 0; i < BACKENDS; i++)
		w->policy[i] = w->node_of[i] ? policy : ANSWER_ACCEPTED;
	w->stranger = below(w, 2) ? ANSWER_ACCEPTED : any_failure(w);
}

static void working_backends_stay(void **state)
{
	uint64_t ejections = 0;

	log_sink(no_line, NULL);
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		struct world w = { .seed = seed, .random = seed, .fake = fake_kernel_new() };

		begin(&w);
		run(&w, 60000);
		assert_int_equal(w.probes, NODES - 1);
		begin_policies(&w);
		ticks(&w, 10000);
		for (int i = 0; i < EVENTS; i++) {
			let_something_happen(&w);
			ticks(&w, 1 + below(&w, 3000));
		}
		heal(&w);
		ticks(&w, LONGEST_MS + 2L * PROBE_PERIOD_MS);
		run(&w, FIRM_MS);
		for (size_t i = 0; i < BACKENDS; i++)
			assert_false(ejected(&w, i)->cause);
		w.probes = 0;
		run(&w, REPORT_BACKEND_MS);
		assert_int_equal(w.probes, 0);
		assert_false(mono_set(step(&w)));
		assert_int_equal(w.r->detectors.outliers.tcp.n + w.r->detectors.outliers.failing_nodes.n, 0);
		ejections += w.r->detectors.outliers.ejections;
		finish(&w);
	}
	assert_true(ejections > SEEDS);
}

/* Healthy backends make room, failing ones do not. */
static void a_full_table_is_a_warning(void **state)
{
	struct world w = { .fake = fake_kernel_new() };
	struct report other = { SIGN_RESET, ip_of("10.1.9.9"), vs_of("10.96.0.10:80/tcp"), key_at("10.1.0.0:1", 0),
				.sampled = false };

	begin(&w);
	report(&w, "10.1.9.9", 2, ANSWER_REFUSED);
	run(&w, 100);
	for (other.rs.port = 1; other.rs.port < OUTLIERS_MAX; other.rs.port++)
		assert_true(tcp_health_failure(&w.r->detectors.outliers, &other, false));
	report(&w, "10.1.9.9", 0, ANSWER_REFUSED);
	assert_int_equal(w.r->problems.counts[PROBLEM_NODE_WARNING], 0);
	report(&w, "10.1.9.9", 1, ANSWER_REFUSED);
	assert_int_equal(w.r->problems.counts[PROBLEM_NODE_WARNING], 1);
	run(&w, 2L * REPORT_BACKEND_MS);
	assert_int_equal(w.r->problems.counts[PROBLEM_NODE_WARNING], 0);
	finish(&w);
}

static void waiting_calls_it_ejected(void **state)
{
	const struct rs_key rs = key_at("10.1.0.0:8080", 0);
	struct world w = { .fake = fake_kernel_new() };

	begin(&w);
	for (int is_ejected = 0; is_ejected < 2; is_ejected++) {
		struct backend_state use = { .at = rs };
		struct arena *arena = arena_new();
		struct view_backend shown;

		w.backends[0] = is_ejected ? ANSWER_REFUSED : ANSWER_ACCEPTED;
		report(&w, "10.1.9.9", 0, ANSWER_REFUSED);
		run(&w, 3000);
		reconcile_backend_states(w.r, &use, 1);
		shown = reconcile_backend(w.r, &(struct backend_query){ .backend.at = rs }, arena);
		assert_int_equal(use.use, is_ejected ? BACKEND_EJECTED : BACKEND_SERVES);
		assert_false(shown.quiet);
		assert_int_equal(shown.ejected, is_ejected);
		arena_free(arena);
	}
	finish(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(working_backends_stay),
		cmocka_unit_test(a_full_table_is_a_warning),
		cmocka_unit_test(waiting_calls_it_ejected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
