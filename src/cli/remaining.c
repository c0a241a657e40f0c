/* The backend that is to be drained is probed too, as a control: if it does not pass, a policy may block this node. */
#include "cli/remaining.h"

#include "base/mono.h"
#include "check/probe.h"
#include "cli/screen.h"
#include "core/drain/operator_drain.h"

#include <jansson.h>
#include <poll.h>
#include <stdio.h>

#define SYN_MS 1500      /* a lost SYN is sent again after a second */
#define WAIT_MAX_MS 5000 /* keepalived's timeout, which a moved Service may have */
#define LOOK_MS 50

enum result { RESULT_OPEN, RESULT_PASSED, RESULT_FAILED, RESULT_UNKNOWN };

struct target {
	struct group *group;
	struct rs_key at;
	struct plain_probe *probe; /* NULL: it has ended */
	enum result result;
	char answer[80];
};

/* The backends of one virtual server. The first target is the control. */
struct group {
	const json_t *json;
	struct check check;
	bool checked; /* its backends have passed this probe until now, so silence is a failure too */
	struct target *targets;
	size_t n;
};

static void on_ended(void *ctx, enum probe_end end, const char *answer)
{
	struct target *t = ctx;
	const bool failed = end == PROBE_REFUSED || (end == PROBE_FAILED && t->group->checked);

	t->probe = NULL;
	t->result = end == PROBE_PASSED ? RESULT_PASSED : failed ? RESULT_FAILED : RESULT_UNKNOWN;
	(void)snprintf(t->answer, sizeof(t->answer), "%s", answer);
}

/* The Service's own check, or else a SYN. Of a check with TLS, only the SYN is sent. No text is looked for. */
static void choose_check(struct group *g, struct arena *arena)
{
	const json_t *json = json_object_get(g->json, "check");

	g->check = CHECK_OF_KIND(CHECK_TCP);
	g->checked = json && check_parse(member_text(json, "url"), arena, &g->check) == 0;
	g->check.statuses = json_string_value(json_object_get(json, "statuses"));
	g->check.host_header = json_string_value(json_object_get(json, "host"));
	g->check.timeout_ms = g->checked ? json_integer_value(json_object_get(json, "timeoutMs")) : SYN_MS;
	if (probe_needs_curl(&g->check)) {
		g->check.kind = CHECK_TCP;
		g->check.path = ""; /* it would be sent as a payload */
	}
}

static void start(struct group *g, const struct backend_list *leaving, struct plain_probes *probes, struct arena *arena)
{
	const json_t *backends = json_object_get(g->json, "backends");

	choose_check(g, arena);
	g->targets = arena_alloc(arena, json_array_size(backends) * sizeof(*g->targets));
	for (size_t i = 0; i < json_array_size(backends); i++) {
		const char *address = json_string_value(json_array_get(backends, i));
		struct target *t = &g->targets[g->n];

		*t = (struct target){ .group = g, .answer = "no probe could be sent" };
		if (address && rs_parse(address, &t->at) == 0) {
			const struct rs_key to = { .ip = t->at.ip, .port = g->check.port ? g->check.port : t->at.port };

			if (i && backend_list_find(leaving, member_text(g->json, "service"), &t->at))
				continue;
			t->probe = plain_probe_new(probes, &g->check, &to, NULL, on_ended, t, NULL);
		}
		g->n++;
		t->result = t->probe ? RESULT_OPEN : RESULT_UNKNOWN;
	}
}

static size_t count_others(const struct group *g, enum result result)
{
	size_t n = 0;

	for (size_t i = 1; i < g->n; i++)
		n += g->targets[i].result == result;
	return n;
}

/* Ends the probes that are late or no longer matter. Returns whether any is left. */
static bool keeps_waiting(struct group *g, int64_t waited_ms)
{
	const bool late = waited_ms >= g->check.timeout_ms;
	const bool over = late || waited_ms >= WAIT_MAX_MS || count_others(g, RESULT_PASSED);
	bool open = false;

	for (struct target *t = g->targets; t < g->targets + g->n; t++) {
		char answer[sizeof(t->answer)] = "no answer";

		if (t->probe && over) {
			enum probe_end end = PROBE_NOT_RUN;

			if (late)
				end = probe_timed_out(&g->check, t->probe, answer, sizeof(answer));
			plain_probe_cancel(t->probe);
			on_ended(t, end, answer);
		}
		open = open || t->probe;
	}
	return open;
}

static void wait_for(struct plain_probes *probes, struct group *groups, size_t n)
{
	const struct mono began = mono_now();

	for (bool open = true; open;) {
		struct pollfd fd = { .fd = plain_probes_fd(probes), .events = POLLIN };

		(void)poll(&fd, 1, plain_probes_ready(probes) ? 0 : LOOK_MS);
		plain_probes_read(probes);
		open = false;
		for (size_t i = 0; i < n; i++)
			open = keeps_waiting(&groups[i], mono_now().ms - began.ms) || open;
	}
}

static enum remaining judge(const struct group *g)
{
	if (g->n < 2 || g->targets[0].result != RESULT_PASSED || count_others(g, RESULT_PASSED))
		return REMAINING_WORK;
	return count_others(g, RESULT_UNKNOWN) ? REMAINING_UNKNOWN : REMAINING_FAIL;
}

static void explain(const struct group *g, enum remaining verdict, struct err *ret)
{
	const char *vs = member_text(g->json, "virtualServer"), *service = member_text(g->json, "service");
	char own[RS_TEXT], other[RS_TEXT];

	(void)rs_format(&g->targets[0].at, own);
	(void)rs_format(&g->targets[1].at, other);
	if (verdict == REMAINING_FAIL)
		(void)err_set(ret, -1,
			      "%s is the last working backend of %s (%s): the others have just failed a probe (%s: %s). "
			      "Bring another one back first, or use --force",
			      own, vs, service, other, g->targets[1].answer);
	else
		(void)err_set(ret, -1,
			      "no other backend of %s (%s) has passed a probe (%s: %s). A policy may block this node; "
			      "if not, run `sluice undrain`",
			      vs, service, other, g->targets[1].answer);
}

enum remaining remaining_probe(const json_t *answer, const struct backend_list *leaving, struct err *ret_why)
{
	const json_t *list = json_object_get(answer, "remaining");
	const size_t n = json_array_size(list);
	enum remaining worst = REMAINING_WORK;
	struct plain_probes *probes;
	struct group *groups;
	struct arena *arena;

	if (!n)
		return REMAINING_WORK;
	if (plain_probes_new(0, &probes, ret_why) < 0)
		return REMAINING_UNKNOWN;
	arena = arena_new();
	groups = arena_alloc(arena, n * sizeof(*groups));
	for (size_t i = 0; i < n; i++) {
		groups[i].json = json_array_get(list, i);
		start(&groups[i], leaving, probes, arena);
	}
	wait_for(probes, groups, n);
	for (size_t i = 0; i < n; i++) {
		if (judge(&groups[i]) > worst) {
			worst = judge(&groups[i]);
			explain(&groups[i], worst, ret_why);
		}
	}
	plain_probes_free(probes);
	arena_free(arena);
	return worst;
}
