/* Random reports and failures, against a reconciler on the fake kernel. Whatever is reported, a backend that accepts its
 * probes is never ejected, even if this node's link comes and goes. Once all works again, all return and the probes end. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/health/targets.h"
#include "reconcile/pass.h"
#include "test/unit/support/turns.h"

#include <stdio.h>
#include <sys/socket.h>

#define SEEDS 1000
#define EVENTS 100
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
	bool healthy[BACKENDS];        /* it never fails */
	enum answer backends[BACKENDS];
	enum answer nodes[NODES];
	enum answer link;              /* ANSWER_ACCEPTED: it works */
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
	const size_t i = to->ip.bytes[3], node = to->port == NODE_PROBE_PORT ? i : w->node_of[i];
	enum answer answer = to->port == NODE_PROBE_PORT ? w->nodes[i] : w->backends[i];

	w->probes++;
	if (node && w->link != ANSWER_ACCEPTED)
		return w->link;
	if (answer != ANSWER_NONE)
		*vec_push(&w->answers) =
			(struct answer_on_its_way){ *to, answer, mono_after(fake_now(w->fake), 1 + below(w, 5)) };
	return ANSWER_NONE;
}

static bool is_ejected(const struct world *w, size_t i)
{
	const struct vs_key vs = vs_of("10.96.0.10:80/tcp");
	const struct rs_key rs = key_at("10.1.0.0:8080", i);

	return wanted_vs_find(wanted_find(w->r->wanted, &vs, NULL), &rs)->ejected;
}

/* Returns when the next step is due. */
static struct mono step(struct world *w)
{
	const struct mono now = fake_now(w->fake);
	struct mono due;
	bool changed;

	for (size_t i = w->answers.n; i-- > 0;)
		if (mono_reached(w->answers.v[i].at, now)) {
			reconcile_probed(w->r, &w->answers.v[i].from, w->answers.v[i].answer);
			w->answers.v[i] = w->answers.v[--w->answers.n];
		}
	due = reconcile_suspects(w->r, probe, w, &changed);
	if (changed)
		turns(w->fake, w->r, 0);
	for (size_t i = 0; changed && i < BACKENDS; i++)
		if (w->healthy[i] && is_ejected(w, i))
			fail_msg("seed %u: the healthy backend %zu is ejected", w->seed, i);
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
	w->link = ANSWER_ACCEPTED;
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
		w->healthy[i] = below(w, 2);
		an_endpoint(slice, ip_format(&at.ip, text), "rs", names[w->node_of[i]]);
	}
	change = slice_change(slice);
	tell_change(w->r, &change);
	reconcile_synced(w->r, false);
	turns(w->fake, w->r, 0);
	heal(w);
}

static void finish(struct world *w)
{
	free(w->answers.v);
	reconcile_free(w->r);
	fake_kernel_free(w->fake);
}

static void let_node_die(struct world *w, size_t node)
{
	for (size_t i = 0; i < BACKENDS; i++)
		if (w->node_of[i] == node && w->healthy[i])
			return;
	w->nodes[node] = ANSWER_NONE;
	for (size_t i = 0; i < BACKENDS; i++)
		w->backends[i] = w->node_of[i] == node ? ANSWER_NONE : w->backends[i];
}

/* Not between the answers of a control and of the backend: no probe can tell that from a failure. */
static void break_link(struct world *w)
{
	for ((void)step(w); w->answers.n; (void)step(w))
		fake_advance(w->fake, 1);
	w->link = below(w, 2) ? ANSWER_NONE : ANSWER_UNREACHABLE;
}

static void let_something_happen(struct world *w)
{
	const size_t i = below(w, BACKENDS);
	const unsigned what = below(w, 20);
	const struct report report = { vs_of("10.96.0.10:80/tcp"), key_at("10.1.0.0:8080", i), below(w, 2) };

	if (what < 12)
		reconcile_report(w->r, &report);
	else if (what < 16 && !w->healthy[i])
		w->backends[i] = (enum answer)below(w, ANSWER_NOT_RUN + 1);
	else if (what == 16)
		let_node_die(w, NODES - 1); /* two others stay: with one, its death and a broken link look alike */
	else if (what == 17)
		break_link(w);
	else if (what == 18)
		w->link = ANSWER_ACCEPTED;
	else if (what == 19)
		heal(w);
}

static void no_line(void *ctx, enum log_level level, const char *line)
{
}

static void healthy_backends_stay(void **state)
{
	uint64_t ejections = 0;

	log_sink(no_line, NULL);
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		struct world w = { .seed = seed, .random = seed, .fake = fake_kernel_new() };

		begin(&w);
		run(&w, 60000);
		assert_int_equal(w.probes, 0);
		for (int i = 0; i < EVENTS; i++) {
			let_something_happen(&w);
			run(&w, 1 + below(&w, 400));
		}
		heal(&w);
		run(&w, SUSPECT_PROBATION_MAX_MS + 3L * ROUND_MS);
		for (size_t i = 0; i < BACKENDS; i++)
			assert_false(is_ejected(&w, i));
		w.probes = 0;
		run(&w, SUSPECT_RELAPSE_MS);
		assert_int_equal(w.probes, 0);
		assert_false(mono_set(step(&w)));
		ejections += w.r->suspects.ejections;
		finish(&w);
	}
	assert_true(ejections > SEEDS);
}

static void a_full_table_is_a_warning(void **state)
{
	struct world w = { .fake = fake_kernel_new() };
	const struct report first = { vs_of("10.96.0.10:80/tcp"), key_at("10.1.0.0:8080", 0), true };
	struct report other = first;

	begin(&w);
	for (other.rs.port = 1; other.rs.port < SUSPECTS_MAX; other.rs.port++)
		suspects_report(&w.r->suspects, "default/gone", "", &other, fake_now(w.fake));
	reconcile_report(w.r, &first);
	reconcile_report(w.r, &first);
	assert_int_equal(w.r->problems.counts[PROBLEM_NODE_WARNING], 0);
	other.rs = key_at("10.1.0.0:8080", 1);
	reconcile_report(w.r, &other);
	assert_int_equal(w.r->problems.counts[PROBLEM_NODE_WARNING], 1);
	run(&w, SUSPECT_RELAPSE_MS);
	assert_int_equal(w.r->problems.counts[PROBLEM_NODE_WARNING], 0);
	finish(&w);
}

static void waiting_calls_it_ejected(void **state)
{
	struct world w = { .fake = fake_kernel_new() };
	const struct report report = { vs_of("10.96.0.10:80/tcp"), key_at("10.1.0.0:8080", 0), true };

	begin(&w);
	w.healthy[0] = false;
	for (int ejected = 0; ejected < 2; ejected++) {
		struct backend_state use = { .at = report.rs };
		struct view_backend shown;

		w.backends[0] = ejected ? ANSWER_REFUSED : ANSWER_ACCEPTED;
		reconcile_report(w.r, &report);
		run(&w, 3L * ROUND_MS);
		reconcile_backend_states(w.r, &use, 1);
		operator_view_backend(w.r, &(struct backend){ .at = report.rs }, &shown);
		assert_true(use.served);
		assert_int_equal(use.ejected, ejected);
		assert_int_equal(shown.ejected, ejected);
	}
	finish(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(healthy_backends_stay),
		cmocka_unit_test(a_full_table_is_a_warning),
		cmocka_unit_test(waiting_calls_it_ejected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
