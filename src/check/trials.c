/* Finds equal trials, so that a server of hundreds of virtual servers gets one request. */
#include "check/trials.h"

#include "base/text.h"

void trials_fini(struct trials *trials)
{
	for (size_t i = 0; i < trials->list.n; i++) {
		free(trials->list.v[i]->name);
		free(trials->list.v[i]->answer);
		free(trials->list.v[i]);
	}
	free((void *)trials->list.v);
	map_fini(&trials->by_name);
}

/* All that decides the result of one check. Only the text can have a newline, so it comes last. owned: free() */
static char *name_of(const struct check *check, const struct rs_key *server)
{
	const char *const parts[] = { check->host_header, check->statuses, check->bytes, check->text };
	CLEANUP(free_p) char *url = check_format(check);
	struct text name = { 0 };
	char address[RS_TEXT];

	text_add(&name, "%s %s %lld", rs_format(server, address), url, (long long)check->timeout_ms);
	for (size_t i = 0; i < ARRAY_SIZE(parts); i++)
		text_add(&name, "\n%s", parts[i] ? parts[i] : "");
	return name.s;
}

static bool has_name(const void *entry, const void *name)
{
	return strcmp(((const struct check_trial *)entry)->name, name) == 0;
}

struct check_trial *trials_get(struct trials *trials, const struct check *check, const struct rs_key *server)
{
	struct check_trial wanted = { .check = *check, .server = *server }, *trial;

	if (check->port)
		wanted.server.port = check->port;
	wanted.check.port = 0;
	wanted.name = name_of(&wanted.check, &wanted.server);
	trial = map_find(&trials->by_name, wanted.name, strlen(wanted.name), has_name);
	if (trial) {
		free(wanted.name);
		return trial;
	}
	trial = xzalloc(sizeof(*trial));
	*trial = wanted;
	map_add(&trials->by_name, trial->name, strlen(trial->name), trial);
	*vec_push(&trials->list) = trial;
	return trial;
}
