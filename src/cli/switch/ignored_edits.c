/* Keeps the record of keepalived's servers. Format 1 is {"conf": path, "manifests": path, "servers": see differences.h}. */
#include "cli/switch/ignored_edits.h"

#include "base/state_file.h"
#include "cli/export/keepalived.h"
#include "cli/screen.h"
#include "cli/switch/differences.h"
#include "source/files/manifests.h"

#include <errno.h>
#include <jansson.h>

#define RECORD "/var/lib/sluice-trial" /* director-switch removes it at the end of the trial */
#define FORMAT 1

/* NULL: err says why. owned: json_decref() */
static json_t *read_servers(const char *conf_path, struct err *err)
{
	CLEANUP(lvs_conf_fini) struct lvs_conf conf;

	lvs_conf_init(&conf);
	return keepalived_read_file(conf_path, &machine_lookups, &conf, err) < 0 ? NULL : differences_servers_of(&conf);
}

static int write_record(const json_t *record, struct err *err)
{
	CLEANUP(free_p) char *line = json_dumps(record, JSON_COMPACT);
	CLEANUP(text_fini) struct text body = { 0 };

	text_add(&body, "%s\n", line ? line : "");
	return state_file_write(RECORD, FORMAT, true, &body, err);
}

/* NULL: there is none. owned: json_decref() */
static json_t *read_record(void)
{
	CLEANUP(text_fini) struct text body = { 0 };
	struct err ignored;

	return state_file_read(RECORD, FORMAT, &body, &ignored) < 0 ? NULL : json_loads(text_str(&body), 0, NULL);
}

int ignored_edits_reset(const char *conf_path, const char *manifests, struct err *err)
{
	json_t *servers = read_servers(conf_path, err);
	json_auto_t *record = NULL;

	if (!servers)
		return -EINVAL;
	record = json_pack("{s:s, s:s, s:o}", "conf", conf_path, "manifests", manifests, "servers", servers);
	return write_record(record, err);
}

/* keepalived's servers, if they differ from the record. A file without any has reached step 5, or is covered just now. */
static json_t *read_if_edited(const json_t *record)
{
	struct err ignored;
	json_auto_t *servers = record ? read_servers(member_text(record, "conf"), &ignored) : NULL;

	if (!json_object_size(servers) || json_equal(servers, json_object_get(record, "servers")))
		return NULL;
	return TAKE(servers);
}

static void note_partial(void *is_partial, bool partial)
{
	*(bool *)is_partial = partial;
}

static void skip_report(void *ctx, enum log_level level, const char *line)
{
}

/* Adds a sentence to ret if an edit is ignored. False: sluice's files cannot be read whole, so nothing is known. */
static bool compare(const json_t *record, json_t *servers, struct text *ret)
{
	bool is_partial = true;
	const struct source_sink sink = { &is_partial, model_new(), NULL, note_partial, skip_report };
	const char *manifests = member_text(record, "manifests");
	CLEANUP(text_fini) struct text edits = { 0 };
	struct err ignored;
	const bool is_whole = manifests_read_once(manifests, &sink, &ignored) == 0 && !is_partial;

	if (is_whole)
		differences_of_edits(json_object_get(record, "servers"), servers, sink.model, &edits);
	model_free(sink.model);
	if (edits.n)
		text_add(ret, "an edit of %s has no effect, because sluice takes the servers from %s. That edit %s",
			 member_text(record, "conf"), manifests, edits.s);
	return is_whole;
}

char *ignored_edits_find(void)
{
	json_auto_t *record = read_record();
	json_auto_t *servers = read_if_edited(record);
	struct text sentence = { 0 };

	if (servers)
		(void)compare(record, servers, &sentence);
	return sentence.s;
}

void ignored_edits_log(void)
{
	json_auto_t *record = read_record();
	json_auto_t *servers = read_if_edited(record);
	CLEANUP(text_fini) struct text sentence = { 0 };
	struct err err;

	if (!servers || !compare(record, servers, &sentence))
		return;
	if (sentence.n)
		log_warn("%s", sentence.s);
	else if (json_object_set(record, "servers", servers) == 0 && write_record(record, &err) < 0)
		log_warn("%s", err.text);
}
