/* Reads the daemon's rows about a backend, and tests those that have no health check. */
#include "cli/drain/comeback_rows.h"

#include "check/once.h"
#include "check/probe.h"
#include "cli/screen.h"
#include "serve/status_json.h"

#include <string.h>

#define SYN_MS 1500 /* a lost SYN is sent again after a second */

int64_t comeback_drained_at(const json_t *answer)
{
	return json_integer_value(json_object_get(answer, DRAINED_AT_KEY));
}

bool row_is(const json_t *row, enum comeback_state state)
{
	return strcmp(member_text(row, "state"), comeback_state_word(state)) == 0;
}

bool row_has_test(const json_t *row, enum comeback_test test)
{
	return strcmp(member_text(row, "test"), comeback_test_word(test)) == 0;
}

bool row_is_checked(const json_t *row)
{
	return row_has_test(row, TEST_CHECK) || row_has_test(row, TEST_WEAK_CHECK);
}

static struct rs_key server_of(const json_t *row)
{
	struct rs_key at;

	if (backend_parse(member_text(row, "backend"), &at) < 0)
		return (struct rs_key){ 0 };
	return at;
}

bool row_is_of(const json_t *row, const struct backend *backend)
{
	const struct rs_key at = server_of(row);

	return backend_is(backend, member_text(row, "service"), &at);
}

bool row_is_in(const json_t *row, const json_t *set)
{
	return json_object_get(set, member_text(row, "virtualServer"));
}

void row_add_to(const json_t *row, json_t *set)
{
	(void)json_object_set_new(set, member_text(row, "virtualServer"), json_true());
}

/* NULL: the row has no port. */
static const struct check_trial *probe_of(const json_t *row, struct trials *trials)
{
	const struct rs_key at = server_of(row);
	struct check syn = CHECK_OF_KIND(CHECK_TCP);

	if (!at.port)
		return NULL;
	syn.timeout_ms = SYN_MS;
	return trials_get(trials, &syn, &at);
}

void rows_probe(json_t *answer)
{
	CLEANUP(trials_fini) struct trials trials = { 0 };
	struct err err;
	json_t *row;
	int r;

	ROWS_EACH(answer, row)
		if (row_has_test(row, TEST_PROBE))
			(void)probe_of(row, &trials);
	r = check_once(&trials, NULL, NULL, &err);
	ROWS_EACH(answer, row) {
		const struct check_trial *probe = row_has_test(row, TEST_PROBE) ? probe_of(row, &trials) : NULL;

		if (probe && probe->result != TRIAL_PASSED)
			(void)json_object_set_new(row, "answer", status_word(r < 0 ? err.text : probe->answer));
	}
}

bool rows_are_silent(const json_t *answer)
{
	CLEANUP(trials_fini) struct trials trials = { 0 };
	const json_t *row;

	ROWS_EACH(answer, row)
		(void)probe_of(row, &trials);
	if (check_once(&trials, NULL, NULL, NULL) < 0)
		return false;
	for (size_t i = 0; i < trials.list.n; i++) {
		const struct check_trial *probe = trials.list.v[i];

		if (probe->result != TRIAL_FAILED || strcmp(probe->answer, PROBE_REFUSED_TEXT) == 0)
			return false;
	}
	return true;
}

bool row_fails(const json_t *row)
{
	return *member_text(row, "answer");
}

char *row_failure(const json_t *row)
{
	if (row_is_checked(row))
		return xfmt("the health check of %s fails: %s", member_text(row, "service"), member_text(row, "answer"));
	return xfmt("port %u fails a probe: %s", server_of(row).port, member_text(row, "answer"));
}
