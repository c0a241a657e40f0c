/* Reads the directors' responses about a backend, and corrects what a reboot or connection sync has left wrong. */
#include "cli/drain/overview.h"

#include "cli/command.h"
#include "cli/drain/backends.h"
#include "cli/screen.h"
#include "serve/status_json.h"

#include <jansson.h>

static void forget_reports(struct overview *overview)
{
	for (size_t i = 0; i < DIRECTORS_MAX; i++) {
		director_part_fini(&overview->reports[i].part);
		overview->reports[i].state = REPORT_SILENT;
	}
	overview->drained = overview->partly_drained = overview->holders = overview->standbys = 0;
}

void overview_fini(struct overview *overview)
{
	forget_reports(overview);
	replies_fini(&overview->replies);
}

static void read_addresses(const json_t *list, struct ips *ret)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *text = json_string_value(json_array_get(list, i));
		struct ip ip;

		if (text && ip_parse(text, &ip) == 0)
			ips_set(ret, &ip, true);
	}
}

static void read_report(struct overview *overview, size_t i, enum condition until)
{
	struct reply *reply = &overview->replies.of[i];
	const json_t *part = json_object_get(reply->answer, "director");
	struct director_report *report = &overview->reports[i];

	if (!part)
		return;
	report->state = member_is_true(reply->answer, condition_word(until)) ? REPORT_DONE : REPORT_BUSY;
	read_addresses(json_object_get(part, "holds"), &report->part.holds);
	read_addresses(json_object_get(part, "lacks"), &report->part.lacks);
	report->part.shares = member_is_true(part, "shares");
	if (member_is_true(reply->answer, "byHand"))
		overview->drained |= DIRECTOR(i);
	if (member_is_true(part, "partlyDrained"))
		overview->partly_drained |= DIRECTOR(i);
	if (report->part.holds.list.n)
		overview->holders |= DIRECTOR(i);
	if (report->part.lacks.list.n)
		overview->standbys |= DIRECTOR(i);
}

void overview_take(struct overview *overview, const struct backend *backend, enum condition until)
{
	CLEANUP(free_p) char *plain = backend_state_path(backend, until), *path = xfmt("%s&" SKIP_STANDBY_KEY "=1", plain);

	forget_reports(overview);
	directors_get(ALL_DIRECTORS, path, &overview->replies);
	for (size_t i = 0; i < directors_count(); i++)
		read_report(overview, i, until);
}

/* With what is left of its limit. A holder judges for itself whether the backend may leave. */
static bool repeat_on(const struct overview *overview, const struct backend *backend, size_t from, size_t to)
{
	const json_t *limit = json_object_get(json_object_get(overview->replies.of[from].answer, "director"), "limitMs");
	const struct drain_order order = {
		.backends = { .v = { *backend }, .n = 1 },
		.limited = limit,
		.limit_ms = json_integer_value(limit),
		.force = !(overview->holders & DIRECTOR(to)),
	};
	CLEANUP(free_p) char *path = drain_order_path(&order);
	CLEANUP(replies_fini) struct replies replies = { 0 };
	char at[BACKEND_TEXT];

	directors_post(DIRECTOR(to), path, &replies);
	waiting_clear();
	if (replies.of[to].kind == REPLY_ANSWER)
		say("director %s had no drain of %s, and has got that of %s", directors_name(to), backend_title(backend, at),
		    directors_name(from));
	else
		say("warning: director %s has no drain of %s: %s", directors_name(to), backend_title(backend, at),
		    replies.of[to].why.text);
	return replies.of[to].kind == REPLY_ANSWER;
}

/* A standby may have missed an undrain. So its drain counts for a holder only if this command knows better. */
static unsigned sources_for(const struct overview *overview, size_t to)
{
	if (overview->holders & DIRECTOR(to) && !overview->has_ordered && !directors_outages(to))
		return overview->drained & overview->holders;
	return overview->drained & (DIRECTOR(0) | overview->holders);
}

static void warn_of_holder(struct overview *overview, const struct backend *backend, size_t holder)
{
	char at[BACKEND_TEXT];

	if (overview->warned & DIRECTOR(holder))
		return;
	overview->warned |= DIRECTOR(holder);
	waiting_clear();
	say("warning: %s is drained on this standby, but not on the active director %s: `sluice drain` or `sluice undrain` "
	    "makes all alike",
	    backend_title(backend, at), directors_name(holder));
}

bool overview_repeat_drain(struct overview *overview, const struct backend *backend)
{
	bool any = false;

	for (size_t i = 0; i < directors_count(); i++) {
		const bool is_settled = overview->repeated & DIRECTOR(i) && overview->outages[i] == directors_outages(i);
		const unsigned sources = sources_for(overview, i);

		if (is_settled || !member_is_true(overview->replies.of[i].answer, "ready"))
			continue;
		if (!sources) {
			if (overview->drained & DIRECTOR(0))
				warn_of_holder(overview, backend, i);
			continue;
		}
		overview->repeated |= DIRECTOR(i);
		overview->outages[i] = directors_outages(i);
		if (!(overview->drained & DIRECTOR(i)))
			any |= repeat_on(overview, backend, (size_t)__builtin_ctz(sources), i);
	}
	return any;
}

void overview_clear_standbys(const struct overview *overview, const struct backend *backend, enum condition until)
{
	CLEANUP(free_p) char *plain = backends_path(FORGET_PATH, backend, 1);
	CLEANUP(free_p) char *path = xfmt("%s%s", plain, until == CONDITION_QUIET ? "&" ONLY_KEY "=affinity" : "");
	CLEANUP(replies_fini) struct replies replies = { 0 };
	char at[BACKEND_TEXT];

	directors_post(overview->standbys, path, &replies);
	for (size_t i = 0; i < directors_count(); i++)
		if (replies.of[i].kind > REPLY_ANSWER)
			say("warning: after a failover, director %s may send sticky clients back to %s: %s", directors_name(i),
			    backend_title(backend, at), replies.of[i].why.text);
}
