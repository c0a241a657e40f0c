/* A note names the first server with its reason, and counts the others. Each one has a remark above its Service. */
#include "cli/export/trial_notes.h"

#define REDIRECT "status 3"
#define NEWLINE "%0a"
#define SEE_REMARKS "Comments above the Services name each such server"

static void tally(struct translation *t, enum note_kind kind, const struct rs_key *server, const char *text)
{
	char name[RS_TEXT];
	CLEANUP(free_p) char *place = xfmt("server %s of %s", rs_format(server, name), t->subject);

	notes_tally(t->general, kind, place, "%s. " SEE_REMARKS, text);
}

static bool is_redirected(const struct check_trial *trial)
{
	return check_is_http(&trial->check) && strncmp(trial->answer, REDIRECT, strlen(REDIRECT)) == 0;
}

static bool payload_lacks_newline(const struct check *check)
{
	const size_t n = strlen(check->path);

	if (check->kind != CHECK_TCP || !n)
		return false;
	return n < strlen(NEWLINE) || strcmp(check->path + n - strlen(NEWLINE), NEWLINE) != 0;
}

static const char *remedy_of(const struct check_trial *trial)
{
	if (is_redirected(trial))
		return "sluice follows no redirects: write the final path in sluice/health-check";
	if (payload_lacks_newline(&trial->check))
		return "sluice keeps the connection open after the request: if the server waits for more, end the request in "
		       "sluice/health-check with " NEWLINE ". If it has only just failed, export again";
	return "If it has only just failed, export again; otherwise correct sluice/health-check";
}

static void note_not_run(const struct check_trial *trial, const struct rs_key *server, struct translation *t)
{
	CLEANUP(free_p) char *text = xfmt("its check was not tried (%s). Correct that, and export again", trial->answer);
	char name[RS_TEXT];

	tally(t, NOTE_LOSS, server, text);
	notes_add(&t->remarks, NOTE_ADVICE, "The check of %s was not tried.", rs_format(server, name));
}

void trial_note_in_service(const struct check_trial *trial, const struct rs_key *server, struct translation *t)
{
	CLEANUP(free_p) char *text = NULL;
	char name[RS_TEXT];

	(void)rs_format(server, name);
	if (trial->result == TRIAL_NOT_RUN) {
		note_not_run(trial, server, t);
	} else if (trial->result == TRIAL_FAILED) {
		text = xfmt("it is in service, but fails the exported check (%s), so sluice would take it out. %s", trial->answer,
			    remedy_of(trial));
		tally(t, NOTE_LOSS, server, text);
		notes_add(&t->remarks, NOTE_ADVICE, "%s is in service, but fails this check: %s.", name, trial->answer);
	} else if (trial->result == TRIAL_PASSED && is_redirected(trial) && !trial->check.statuses) {
		/* Only the checks of ldirectord have no statuses. */
		tally(t, NOTE_ADVICE, server,
		      "its check passes with a redirect, which ldirectord followed. To check its target, write the final "
		      "path in sluice/health-check");
		notes_add(&t->remarks, NOTE_ADVICE, "%s redirects this check: %s.", name, trial->answer);
	}
}

bool trial_note_out_of_service(const struct check_trial *trial, const struct rs_key *server, uint32_t weight,
			       struct translation *t)
{
	char name[RS_TEXT];

	if (trial->result == TRIAL_NOT_RUN)
		note_not_run(trial, server, t);
	if (trial->result != TRIAL_PASSED)
		return false;
	tally(t, NOTE_LOSS, server,
	      "it is out of service, but passes the exported check, so it keeps weight 0. If an operator took it out, that is "
	      "right. Otherwise it has only just recovered, or the old check judges it differently: export again, or correct "
	      "the check and write its weight");
	notes_add(&t->remarks, NOTE_ADVICE,
		  "%s is out of service, but passes this check (%s). It has weight 0 here, and %u in the configuration.",
		  rs_format(server, name), trial->answer, weight);
	return true;
}

void trial_note_untried(const struct rs_key *server, struct translation *t)
{
	char name[RS_TEXT];

	tally(t, NOTE_ADVICE, server,
	      "it has weight 0, and the export cannot tell why, so it returns when it passes its check. If an operator took it "
	      "out, remove it from the manifest");
	notes_add(&t->remarks, NOTE_ADVICE, "%s has weight 0 in the table, and returns when it passes this check.",
		  rs_format(server, name));
}
