/* A hook on n1, and n2, through every order of events. two_nodes [CHANGES]
 *
 * A history is a sequence of versions of one slice, in which the pod leaves. Each node is a real reconciler, and hears of
 * each version after any number of its turns. The nodes have nothing in common but one question. So every order of both is a
 * pair of moments: one in a run of n1, in which it asks, and one in a run of either node, in which it answers. After no such
 * answer may the pod get a connection.
 *
 * Then the same with each of the rules left out, which has to fail. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "test/unit/support/turns.h"

#include <stdio.h>
#include <sys/socket.h>

#define VERSIONS_MAX 6
#define TURNS_MAX 200
#define POD "10.1.1.5"

enum stage { ABSENT, UNREADY, READY, TERMINATING, GONE };
struct version {
	enum stage pod;
	bool sibling; /* the endpoint on n2 is ready. A third one, on n3, always is */
};
struct versions {
	struct version versions[VERSIONS_MAX + 1]; /* from 1 on */
	size_t n;
	bool hints; /* each node prefers its own endpoints */
};

enum rule { ALL_RULES, NO_VERSION, NO_WAIT_FOR_LEAVING, VERSION_OF_MODEL, RULES };
static const char *const rule_words[RULES] = { "all rules", "without the version", "asking before the pod has left",
					       "answering by what the model has heard" };
/* By rule: the versions, as bits, that n1 may ask with, and those that a node answers too early. */
struct outcome {
	unsigned asked[RULES], early[RULES];
};
struct run {
	struct fake_kernel *fake;
	struct reconcile *r;
	bool asks;
	unsigned answered[RULES];
	struct outcome *outcome;
};
static size_t n_histories, n_runs, n_moments, failures[RULES];

static void tell_version(const struct run *run, const struct versions *history, size_t version)
{
	static const char *const conditions[] = { [UNREADY] = "", [READY] = "rs", [TERMINATING] = "st" };
	static const char *const names[3][2] = { { "n1" }, { "n2" }, { "n3" } };
	static const struct slice_hints hints[3] = { { .nodes = names[0] }, { .nodes = names[1] }, { .nodes = names[2] } };
	const struct version *v = &history->versions[version];
	struct change change = slice_change(a_slice("web-1", "web", AF_INET));

	an_endpoint(change.slice, "10.1.3.5", "rs", "n3");
	an_endpoint(change.slice, "10.1.2.5", v->sibling ? "rs" : "st", "n2");
	if (v->pod != ABSENT && v->pod != GONE)
		an_endpoint(change.slice, POD, conditions[v->pod], "n1");
	for (size_t i = 0; i < change.slice->n_endpoints && history->hints; i++)
		change.slice->endpoints[i].hints = &hints[2 - i];
	tell_change(run->r, &change);
	model_set_versions(reconcile_model(run->r), (struct slice_versions){ version, version });
}

static void look_as_asker(const struct run *run, const struct rs_key *pod)
{
	const unsigned version = 1u << model_versions(reconcile_model(run->r)).changed;
	struct ips ips = { 0 };

	(void)reconcile_pod(run->r, &pod->ip, &ips);
	free(ips.list.v);
	if (!ips.list.n) /* the hook is refused, and the kubelet reports that */
		return;
	run->outcome->asked[NO_WAIT_FOR_LEAVING] |= version;
	if (!fate_has_left(reconcile_listing(run->r, pod).fate))
		return;
	run->outcome->asked[ALL_RULES] |= version;
	run->outcome->asked[VERSION_OF_MODEL] |= version;
	run->outcome->asked[NO_VERSION] |= 1;
}

static void look(struct run *run, const struct versions *history)
{
	const struct vs_key service = { .ip = ip_of("10.96.0.1"), .proto = PROTO_TCP, .port = 80 };
	struct backend_state state = { .at.ip = ip_of(POD) }, by_model;
	struct rs_row row;
	const bool sends = fake_has_rs(run->fake, &service, &(struct rs_key){ .ip = state.at.ip, .port = 8080 }, &row) &&
		row.attrs.weight;

	n_moments++;
	if (run->asks)
		look_as_asker(run, &state.at);
	reconcile_backend_states(run->r, &state, 1);
	by_model = state;
	by_model.version = model_versions(reconcile_model(run->r)).heard;
	for (int rule = 0; rule < RULES; rule++) {
		for (size_t version = 0; version <= history->n; version++)
			if (backend_state_reached(rule == VERSION_OF_MODEL ? &by_model : &state, CONDITION_QUIET, version))
				run->answered[rule] |= 1u << version;
		if (sends)
			run->outcome->early[rule] |= run->answered[rule];
	}
}

/* Returns whether it has nothing left to do. */
static bool take_turns(struct run *run, const struct versions *history, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct mono due = reconcile_turn(run->r);

		look(run, history);
		if (!mono_reached(due, fake_now(run->fake)))
			return true;
	}
	return false;
}

/* gaps: the turns after each version. Returns, as bits, the versions after which more turns would do nothing. */
static unsigned run_node(const char *node, const struct versions *history, const size_t *gaps, struct outcome *outcome)
{
	struct run run = { .fake = fake_kernel_new(), .asks = strcmp(node, "n1") == 0, .outcome = outcome };
	const struct reconcile_options options = {
		.facts = { .node = node, .sched = "rr", .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .gone_limit_ms = 60000 },
			   .traffic = kernel_traffic_standard },
		.sync_period_ms = 30000, .clock = turns_clock, .clock_ctx = run.fake,
	};
	struct change service = service_change(a_service("web", "10.96.0.1"));
	unsigned idle = 0;

	n_runs++;
	run.r = reconcile_new(&options, fake_port(run.fake), NULL);
	tell_change(run.r, &service);
	tell_version(&run, history, 1);
	reconcile_synced(run.r, false);
	turns(run.fake, run.r, 0);
	look(&run, history);
	for (size_t version = 2; version <= history->n; version++) {
		tell_version(&run, history, version);
		look(&run, history);
		idle |= (unsigned)take_turns(&run, history, version < history->n ? gaps[version] : TURNS_MAX) << version;
	}
	assert_true(run.answered[ALL_RULES] & 1u << history->n); /* in the end it does answer */
	reconcile_free(run.r);
	fake_kernel_free(run.fake);
	return idle;
}

/* Counts through the gaps, the last one fastest. */
static void all_runs(const char *node, const struct versions *history, struct outcome *outcome)
{
	size_t gaps[VERSIONS_MAX + 1] = { 0 }, version;

	do {
		const unsigned idle = run_node(node, history, gaps, outcome);

		for (version = history->n - 1; version > 1 && idle & 1u << version; version--)
			gaps[version] = 0;
		gaps[version]++;
	} while (version > 1);
}

static void print_history(const struct versions *history)
{
	static const char *const words[] = { "absent", "not ready", "ready", "terminating", "gone" };

	for (size_t i = 1; i <= history->n; i++)
		(void)printf("%s%s%s", i > 1 ? " -> " : "    ", words[history->versions[i].pod],
			     history->versions[i].sibling ? "" : " (none on n2)");
	(void)printf("%s\n", history->hints ? ", with hints" : "");
}

static void explore(const struct versions *history)
{
	struct outcome outcome = { 0 };

	n_histories++;
	all_runs("n1", history, &outcome);
	all_runs("n2", history, &outcome);
	for (int rule = 0; rule < RULES; rule++)
		if (outcome.asked[rule] & outcome.early[rule] && !failures[rule]++) {
			(void)printf("%s, a node sends after its answer:\n", rule_words[rule]);
			print_history(history);
		}
}

/* The n-th of all rows of this many versions. False: it is no history. Readiness may come and go, but a pod
 * that has left stays away. */
static bool history_of(size_t code, size_t n, struct versions *ret)
{
	*ret = (struct versions){ .n = n, .hints = code % 2 };
	code /= 2;
	for (size_t i = 1; i <= n; i++, code /= 10) {
		const struct version was = ret->versions[i - 1], is = { (enum stage)(code % 5), code % 10 < 5 };
		const bool goes_back = is.pod < was.pod && !(was.pod == READY && is.pod == UNREADY);

		if (i > 1 && (goes_back || (is.pod != was.pod) == (is.sibling != was.sibling))) /* one change at a time */
			return false;
		ret->versions[i] = is;
	}
	return ret->versions[1].pod < TERMINATING && ret->versions[n].pod >= TERMINATING;
}

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

int main(int argc, char **argv)
{
	const size_t changes = argc > 1 ? strtoul(argv[1], NULL, 10) : 3;
	struct versions history;
	bool good;

	log_sink(ignore_line, NULL);
	for (size_t n = 2, rows = 200; n <= changes + 1 && n <= VERSIONS_MAX; n++, rows *= 10)
		for (size_t code = 0; code < rows; code++)
			if (history_of(code, n, &history))
				explore(&history);
	(void)printf("%zu histories, %zu runs of a node, %zu moments\n", n_histories, n_runs, n_moments);
	good = !failures[ALL_RULES];
	for (int rule = 0; rule < RULES; rule++) {
		(void)printf("%s: %zu histories fail\n", rule_words[rule], failures[rule]);
		good = good && (rule == ALL_RULES || failures[rule]);
	}
	return !good;
}
