/* Reads the directors' responses about a backend, and corrects what connection sync has left wrong. */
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

	if (!reply->answer)
		return;
	report->state = member_is_true(reply->answer, condition_word(until)) ? REPORT_DONE : REPORT_BUSY;
	read_addresses(json_object_get(part, "holds"), &report->part.holds);
	read_addresses(json_object_get(part, "lacks"), &report->part.lacks);
	read_addresses(json_object_get(part, "announces"), &report->part.announces);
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

/* A director that is alone has to count its connections even as a standby. */
void overview_take(struct overview *overview, const struct backend *backend, enum condition until)
{
	CLEANUP(free_p) char *plain = backend_state_path(backend, until);
	CLEANUP(free_p) char *path = xfmt("%s%s", plain, directors_are_several() ? "&" SKIP_STANDBY_KEY "=1" : "");

	forget_reports(overview);
	directors_get(ALL_DIRECTORS, path, &overview->replies);
	for (size_t i = 0; i < directors_count(); i++)
		read_report(overview, i, until);
}

void overview_complete(struct overview *overview, const struct backend *backend, enum condition until, json_t *own)
{
	if (directors_are_several()) {
		overview_take(overview, backend, until);
		return;
	}
	overview_fini(overview);
	overview->replies.of[0] = (struct reply){ .kind = REPLY_ANSWER, .answer = json_incref(own) };
	read_report(overview, 0, until);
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
