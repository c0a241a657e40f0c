/* The file is one JSON object. */
#include "ownership/saved_state.h"

#include "base/file.h"
#include "store/journal.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>
#include <sys/stat.h>

#define FORMAT "{s:s, s:s, s:I, s:b, s:o}"

int saved_state_write(const char *run_dir, const struct ownership *o, const struct proxy_rules *rules, struct err *err)
{
	CLEANUP(free_p) char *path = xfmt("%s/" OWNERSHIP_FILE, run_dir);
	CLEANUP(free_p) char *identity = journal_identity(), *text = NULL;
	json_t *stamps, *all;

	if (o->state == STATE_NEW || o->state == STATE_WATCHING)
		return unlink(path) < 0 && errno != ENOENT ? err_set(err, -errno, "remove %s: %m", path) : 0;
	stamps = json_array();
	for (size_t i = 0; i < PROXY_PLACES; i++)
		(void)json_array_append_new(stamps, json_integer((json_int_t)rules->stamps[i]));
	all = json_pack(FORMAT, "identity", identity, "state", ownership_state_word(o->state), "since", (json_int_t)o->since.ms,
			"proxyWrote", o->proxy_wrote, "rules", stamps);
	text = json_dumps(all, JSON_COMPACT);
	json_decref(all);
	(void)mkdir(run_dir, 0755);
	if (file_replace(path, 0600, false, text, strlen(text)) < 0)
		return err_set(err, -errno, "write %s: %m", path);
	return 0;
}

bool saved_state_read(const char *run_dir, struct ownership *ret, struct proxy_rules *ret_rules)
{
	CLEANUP(free_p) char *path = xfmt("%s/" OWNERSHIP_FILE, run_dir), *ours = journal_identity();
	json_t *stamps, *all = json_load_file(path, 0, NULL);
	const char *identity, *word;
	json_int_t since_ms;
	int wrote;
	const int r = json_unpack(all, FORMAT, "identity", &identity, "state", &word, "since", &since_ms, "proxyWrote", &wrote,
				  "rules", &stamps);
	const bool valid = r == 0 && strcmp(identity, ours) == 0 && since_ms >= 0 && since_ms <= mono_now().ms &&
			   ownership_state_parse(word, &ret->state) == 0;

	if (valid) {
		ret->since.ms = since_ms;
		ret->proxy_wrote = wrote;
		for (size_t i = 0; i < PROXY_PLACES; i++)
			ret_rules->stamps[i] = (uint64_t)json_integer_value(json_array_get(stamps, i));
	}
	json_decref(all);
	return valid;
}
