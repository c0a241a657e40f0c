/* The two waits of `sluice undrain --wait`: until a drained backend works, and then until it is in service. */
#include "cli/waiting.h"

#include "cli/screen.h"
#include "cli/trials_run.h"
#include "core/status/comeback.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define SYN_MS 1000 /* the next round sends another */
#define OBSTACLE_TEXT 512
#define NOT_LISTED "no Service lists it as ready, with a weight above 0"
#define WITHOUT_TEST "If it works for clients although it fails this test, run `sluice undrain` without --wait."

struct notes {
	struct mono asked_at;         /* before the last request */
	char obstacle[OBSTACLE_TEXT]; /* "": none */
	bool test_fails;              /* that is the obstacle */
};

static bool is_in(const json_t *server, enum comeback_state state)
{
	return strcmp(member_text(server, "state"), comeback_state_word(state)) == 0;
}

static bool is_drained_with(const json_t *server, enum comeback_test test)
{
	return is_in(server, COMEBACK_DRAINED) && strcmp(member_text(server, "test"), comeback_test_word(test)) == 0;
}

/* The first such server in the last answer; NULL: none. */
static const json_t *find_state(const struct awaited *a, enum comeback_state state)
{
	const json_t *server;
	size_t i;

	json_array_foreach(json_object_get(a->answer, "servers"), i, server)
		if (is_in(server, state))
			return server;
	return NULL;
}

static const json_t *find_test(const struct awaited *a, enum comeback_test test)
{
	const json_t *server;
	size_t i;

	json_array_foreach(json_object_get(a->answer, "servers"), i, server)
		if (is_drained_with(server, test))
			return server;
	return NULL;
}

static enum awaited_state wait_because(const struct awaited *a, const char *fmt, ...) PRINTF(2, 3);
static enum awaited_state wait_because(const struct awaited *a, const char *fmt, ...)
{
	struct notes *notes = a->notes;
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(notes->obstacle, sizeof(notes->obstacle), fmt, ap);
	va_end(ap);
	return AWAITED_PENDING;
}

static bool is_ready(const struct awaited *a)
{
	return json_is_true(json_object_get(a->answer, "ready"));
}

/* An earlier check may have reached the server before it stopped. */
static bool has_fresh_pass(const struct awaited *a, const json_t *server)
{
	const json_t *ago = json_object_get(server, "passedMsAgo");
	const struct notes *notes = a->notes;

	return json_is_integer(ago) && json_integer_value(ago) < notes->asked_at.ms - a->began.ms;
}

static bool is_checked(const json_t *server)
{
	return is_drained_with(server, TEST_CHECK) || is_drained_with(server, TEST_WEAK_CHECK);
}

static enum awaited_state judge_checks(const struct awaited *a)
{
	struct notes *notes = a->notes;
	const json_t *server;
	size_t i;

	json_array_foreach(json_object_get(a->answer, "servers"), i, server) {
		const char *service = member_text(server, "service"), *answer = member_text(server, "answer");

		if (!is_checked(server) || has_fresh_pass(a, server))
			continue;
		notes->test_fails = *answer;
		if (notes->test_fails)
			return wait_because(a, "the health check of %s fails: %s", service, answer);
		return wait_because(a, "the next health check of %s has to pass", service);
	}
	return AWAITED_REACHED;
}

static void list_probes(const struct awaited *a, struct trials *ret)
{
	struct check syn = CHECK_OF_KIND(CHECK_TCP);
	const json_t *server;
	struct rs_key at;
	size_t i;

	syn.timeout_ms = SYN_MS;
	json_array_foreach(json_object_get(a->answer, "servers"), i, server)
		if (is_drained_with(server, TEST_PROBE) && rs_parse(member_text(server, "backend"), &at) == 0)
			(void)trials_get(ret, &syn, &at);
}

static enum awaited_state send_probes(const struct awaited *a)
{
	CLEANUP(trials_fini) struct trials trials = { 0 };
	struct notes *notes = a->notes;
	struct err err;

	list_probes(a, &trials);
	if (trials_run(&trials, &err) < 0)
		return wait_because(a, "%s", err.text);
	for (size_t i = 0; i < trials.list.n; i++) {
		const struct check_trial *trial = trials.list.v[i];

		if (trial->result != TRIAL_PASSED) {
			notes->test_fails = true;
			return wait_because(a, "port %u fails a probe: %s", trial->server.port, trial->answer);
		}
	}
	return AWAITED_REACHED;
}

static enum awaited_state take_works(struct awaited *a)
{
	struct notes *notes = a->notes;

	notes->test_fails = false;
	if (!is_ready(a))
		return wait_because(a, "sluice is still reading the Services or the kernel");
	if (!json_is_true(json_object_get(a->answer, "undrainable"))) {
		waiting_clear();
		say("%s: another command has changed its drain: see `sluice drains`", a->name);
		return AWAITED_FAILED;
	}
	if (!find_state(a, COMEBACK_DRAINED))
		return wait_because(a, NOT_LISTED);
	if (judge_checks(a) == AWAITED_PENDING)
		return AWAITED_PENDING;
	return send_probes(a);
}

static int print_works(const struct awaited *a)
{
	const json_t *untested = find_test(a, TEST_NONE), *weak = find_test(a, TEST_WEAK_CHECK);
	const char *proof = NULL;
	CLEANUP(free_p) char *line = NULL;
	char span[SPAN_TEXT];

	if (untested)
		say("warning: cannot test %s for %s (%s), so it returns there untested: give that Service a health check",
		    a->name, member_text(untested, "virtualServer"), member_text(untested, "service"));
	if (weak)
		say("warning: cannot tell whether %s is up, because the udp check of %s also passes without a reply: "
		    "give it a payload and sluice/health-check-text",
		    a->name, member_text(weak, "service"));
	if (find_test(a, TEST_CHECK))
		proof = "has passed its health check";
	else if (find_test(a, TEST_PROBE))
		proof = "accepts connections";
	else
		return EXIT_DONE;
	line = xfmt("%s %s (waited %s)", a->name, proof, span_format(mono_now().ms - a->began.ms, span));
	return put_sentence(line);
}

static void print_stays_drained(const struct awaited *a, const char *why)
{
	const struct notes *notes = a->notes;

	say("%s: %s, and stays drained: %s", a->name, why, *notes->obstacle ? notes->obstacle : "sluice does not answer");
}

static enum awaited_state take_serves(struct awaited *a)
{
	static const struct {
		enum comeback_state state;
		const char *text;
	} obstacles[] = {
		{ COMEBACK_DRAINED, "another drain keeps it out of" },
		{ COMEBACK_FAILING, "it fails the health check of" },
		{ COMEBACK_EJECTED, "it is still ejected from" },
		{ COMEBACK_RETURNING, "the kernel does not have its weight yet for" },
	};

	if (!is_ready(a))
		return wait_because(a, "sluice is still reading the Services or the kernel");
	if (!json_array_size(json_object_get(a->answer, "servers")))
		return wait_because(a, NOT_LISTED);
	for (size_t i = 0; i < ARRAY_SIZE(obstacles); i++) {
		const json_t *server = find_state(a, obstacles[i].state);

		if (server)
			return wait_because(a, "%s %s", obstacles[i].text, member_text(server, "service"));
	}
	return AWAITED_REACHED;
}

static int print_serves(const struct awaited *a)
{
	CLEANUP(free_p) char *line = NULL;

	if (find_state(a, COMEBACK_SERVING))
		line = xfmt("%s is back in service", a->name);
	else
		line = xfmt("%s is no longer drained, but this node does not use it now: `sluice status` says why", a->name);
	return put_sentence(line);
}

static void print_not_in_service(const struct awaited *a, const char *why)
{
	const struct notes *notes = a->notes;

	say("%s: %s; it is no longer drained, but %s", a->name, why,
	    *notes->obstacle ? notes->obstacle : "sluice does not answer");
}

static bool show(struct awaited *a)
{
	const struct notes *notes = a->notes;
	const int64_t waited_s = (mono_now().ms - a->began.ms) / 1000;
	CLEANUP(free_p) char *line = NULL;
	char span[SPAN_TEXT];

	if (!waited_s) /* most waits are over by then */
		return false;
	if (notes->test_fails)
		waiting_hint(a->began, WITHOUT_TEST);
	line = xfmt("%s: %s (%s)", a->name, notes->obstacle, span_format(waited_s * 1000, span));
	waiting_show(a, notes->obstacle, line);
	return true;
}

static char *path(const struct awaited *a, int64_t within_ms)
{
	struct notes *notes = a->notes;

	notes->asked_at = mono_now();
	return backends_path(COMEBACK_PATH, a->backend, 1);
}

const struct wait_kind wait_until_it_works = {
	BACKEND_LIST_MAX, sizeof(struct notes), path, take_works, show, print_works, print_stays_drained,
};
const struct wait_kind wait_until_it_serves = {
	BACKEND_LIST_MAX, sizeof(struct notes), path, take_serves, show, print_serves, print_not_in_service,
};
