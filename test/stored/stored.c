/* stored FOLDER: opens the files in each commit's subfolder, and compares what the readers return with KIND.expected.
 * stored FOLDER/COMMIT KIND: prints what one reader returns.
 *
 * A subfolder stands for the root of the machine that wrote it: the __wrap_ functions lead absolute paths there.
 * Only the journal is changed for the test: its copy gets this boot and network namespace. */
#include "base/file.h"
#include "base/state_file.h"
#include "cli/export/keepalived.h"
#include "cli/switch/differences.h"
#include "cli/switch/ignored_edits.h"
#include "core/wanted/filter_element.h"
#include "source/files/good_text.h"
#include "source/files/last_good.h"
#include "source/files/manifests.h"
#include "store/checked_line.h"
#include "store/history_file.h"
#include "store/journal.h"
#include "store/lasting_drains.h"
#include "test/stored/objects.h"

#include <glob.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define FILE_MAX 65536

static const char *root;                             /* the subfolder */
static char scratch[] = "/tmp/sluice-stored.XXXXXX"; /* has one copy at a time */
static struct text found;                            /* what the reader has returned so far */

struct blocks {
	VEC(char *) list; /* of whole lines; owned */
};

static int block_order(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* For entries whose order means nothing. Frees blocks. */
static void add_sorted(struct blocks *blocks, struct text *to)
{
	sort_rows((void *)blocks->list.v, blocks->list.n, sizeof(*blocks->list.v), block_order);
	for (size_t i = 0; i < blocks->list.n; i++) {
		text_add(to, "%s", blocks->list.v[i]);
		free(blocks->list.v[i]);
	}
	free((void *)blocks->list.v);
}

/* ---- the machine that wrote the files ---- */

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker chooses these names */
__typeof__(file_read) __real_file_read, __wrap_file_read;
__typeof__(state_file_read) __real_state_file_read, __wrap_state_file_read;
__typeof__(keepalived_read_file) __real_keepalived_read_file, __wrap_keepalived_read_file;
__typeof__(manifests_read_once) __real_manifests_read_once, __wrap_manifests_read_once;
__typeof__(differences_of_edits) __real_differences_of_edits, __wrap_differences_of_edits;

/* "": it cannot be read. owned: free() */
static char *text_of(const char *path)
{
	char *text = xmalloc(FILE_MAX);

	(void)__real_file_read(text, FILE_MAX, "%s/%s", root, path);
	return text;
}

/* Returns the path of the copy. owned: free() */
static char *copy_as(const char *name, const char *text)
{
	char *path = xfmt("%s/%s", scratch, name);

	if (file_replace(path, 0600, false, text, strlen(text)) < 0)
		text_add(&found, "cannot write %s: %m\n", path);
	return path;
}

PRINTF(3, 4) ssize_t __wrap_file_read(char *ret, size_t size, const char *fmt, ...)
{
	CLEANUP(free_p) char *path = NULL;
	va_list ap;

	va_start(ap, fmt);
	path = xvfmt(fmt, ap);
	va_end(ap);
	return __real_file_read(ret, size, "%s%s", strcmp(path, "/etc/machine-id") == 0 ? root : "", path);
}

/* From a copy, because the file must belong to this user. */
int __wrap_state_file_read(const char *path, unsigned format, struct text *ret_body, struct err *err)
{
	CLEANUP(free_p) char *text = text_of(path), *copy = copy_as("state", text);
	const int r = __real_state_file_read(copy, format, ret_body, err);

	(void)unlink(copy);
	return r;
}

int __wrap_keepalived_read_file(const char *path, const struct lvs_lookups *lookups, struct lvs_conf *conf, struct err *err)
{
	CLEANUP(free_p) char *there = xfmt("%s%s", root, path);

	return __real_keepalived_read_file(there, lookups, conf, err);
}

int __wrap_manifests_read_once(const char *dir, const struct source_sink *sink, struct err *err)
{
	CLEANUP(free_p) char *there = xfmt("%s%s", root, dir);

	return __real_manifests_read_once(there, sink, err);
}

/* Only here do the servers of a trial's record leave their reader. */
void __wrap_differences_of_edits(const json_t *before, json_t *now, const struct model *model, struct text *ret)
{
	json_auto_t *copy = json_deep_copy(before);
	const char *service, *server;
	json_t *servers, *has_weight;

	json_object_foreach(copy, service, servers)
		json_object_foreach(servers, server, has_weight)
			text_add(&found, "%s has %s %s a weight\n", service, server,
				 json_is_true(has_weight) ? "with" : "without");
	__real_differences_of_edits(before, now, model, ret);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

/* ---- the journal ---- */

static const char *or_none(const char *text)
{
	return text ? text : "none";
}

static void add_policy(struct text *to, const struct journal_entry *e)
{
	static const char *const untils[] = {
		[UNTIL_CLOSED] = "closed",
		[UNTIL_IGNORE_TIME_WAIT] = "ignore-time-wait",
		[UNTIL_EMPTY] = "empty",
	};

	text_add(to, " drains=%d until=%s limit=%" PRId64 " gone_limit=%" PRId64 " exposure=%s ranged=%d", e->policy.drains,
		 untils[e->policy.until], e->policy.limit_ms, e->policy.gone_limit_ms, exposure_word((enum exposure)e->exposure),
		 e->ranged);
}

static void add_entry(void *blocks, const struct journal_entry *e)
{
	char vs[VS_TEXT], rs[RS_TEXT];
	struct text line = { 0 };

	switch (e->kind) {
	case JOURNAL_VS:
		text_add(&line, "vs %s service=%s", vs_format(&e->vs, vs), or_none(e->service));
		if (e->policy_known)
			add_policy(&line, e);
		break;
	case JOURNAL_ADDR:
	case JOURNAL_LINGER:
		text_add(&line, "%s %s", e->kind == JOURNAL_ADDR ? "address" : "linger", ip_format(&e->vs.ip, vs));
		break;
	case JOURNAL_DRAIN:
		text_add(&line, "drain %s %s second=%d pod=%" PRIx32, vs_format(&e->vs, vs), rs_format(&e->rs, rs), e->rs.second,
			 e->uid);
		break;
	case JOURNAL_GONE:
		text_add(&line, "gone %s", vs_format(&e->vs, vs));
		break;
	case JOURNAL_OPERATOR_DRAIN:
		text_add(&line, "operator-drain %s service=%s limited=%d", backend_format(&e->rs, rs), or_none(e->service),
			 e->limited);
		break;
	case JOURNAL_FAILING:
		text_add(&line, "failing %s service=%s", rs_format(&e->rs, rs), e->service);
		break;
	case JOURNAL_DRAINED_NAME:
		text_add(&line, "named %s service=%s name=%s witness=%s by_address=%d", backend_format(&e->rs, rs),
			 or_none(e->service), or_none(e->name), or_none(e->witness), e->by_address);
		break;
	}
	if (e->since.ms != MONO_NEVER.ms)
		text_add(&line, " since=%" PRId64, e->since.ms);
	if (e->until.ms != MONO_NEVER.ms)
		text_add(&line, " until=%" PRId64, e->until.ms);
	text_add(&line, "\n");
	*vec_push(&((struct blocks *)blocks)->list) = line.s;
}

/* Not with journal_identity(): the spelling of the header is a part of the format. Returns the path. owned: free() */
static char *copy_journal(void)
{
	CLEANUP(free_p) char *old = text_of("run/sluice/journal"), *header = NULL;
	CLEANUP(text_fini) struct text copy = { 0 };
	char *newline = strchr(old, '\n'), *binding = strstr(old, " boot="), boot[37];
	struct stat netns = { 0 };

	if (!newline || !binding)
		return copy_as("journal", old);
	*newline = 0;
	if (!checked_take(old))
		text_add(&found, "the header has a wrong checksum\n");
	(void)file_read(boot, sizeof(boot), "/proc/sys/kernel/random/boot_id");
	(void)stat("/proc/self/ns/net", &netns);
	header = xfmt("%.*s boot=%s netns=%ju", (int)(binding - old), old, boot, (uintmax_t)netns.st_ino);
	checked_add(&copy, header);
	text_add(&copy, "%s", newline + 1);
	return copy_as("journal", copy.s);
}

static void open_journal(void)
{
	CLEANUP(free_p) char *copy = copy_journal();
	const struct journal_change *changes;
	struct blocks entries = { 0 };
	struct journal *journal;
	struct err err;
	size_t n;

	if (journal_peek(scratch, &journal, &err) < 0)
		return;
	if (journal_loss(journal))
		text_add(&found, "loss: %s\n", journal_loss_file(journal_loss(journal)));
	text_add(&found, "existed=%d adopting=%d verdicts=%d device=%s\n", journal_existed(journal), journal_adopting(journal),
		 journal_has_verdicts(journal), or_none(journal_device(journal)));
	changes = journal_changes(journal, &n);
	for (size_t i = 0; i < n; i++)
		text_add(&found, "setting %s was=%s is=%s\n", changes[i].key, changes[i].was, changes[i].is);
	journal_each(journal, add_entry, &entries);
	add_sorted(&entries, &found);
	journal_close(journal);
	(void)unlink(copy);
}

/* ---- the others ---- */

static void open_history(void)
{
	CLEANUP(free_p) char *run_dir = xfmt("%s/run/sluice", root);
	CLEANUP(history_fini) struct history history = { 0 };
	struct history_file file;
	struct err warning = { "" };

	history_file_open(&file, run_dir, &history, &warning);
	if (*warning.text)
		text_add(&found, "warning: %s\n", warning.text);
	for (const struct record *r = history.first; r; r = r->next)
		text_add(&found, "at=%" PRId64 " origin=%" PRId64 " [%s] %s\n", r->unix_ms, r->origin_s, r->of->service, r->text);
	history_file_close(&file);
}

static void add_report(void *ctx, enum log_level level, const char *line)
{
	text_add(&found, "warning: %s\n", line);
}

static void add_object(void *blocks, const struct change *object, bool used)
{
	struct text block = { 0 };

	object_describe(object, used, &block);
	if (block.s)
		*vec_push(&((struct blocks *)blocks)->list) = block.s;
}

/* owned: free() */
static char *describe_file(const struct manifest_file *file)
{
	struct blocks objects = { 0 };
	struct text block = { 0 };

	text_add(&block, "file %s complete=%d unnamed=%d\n", file->rel, file->list.complete, file->list.unnamed);
	for (size_t i = 0; i < file->others.n; i++)
		text_add(&block, "  other object %016" PRIx64 "\n", file->others.v[i]);
	model_list_each(&file->list, add_object, &objects);
	add_sorted(&objects, &block);
	return block.s;
}

static void open_last_good(void)
{
	CLEANUP(free_p) char *dir = xfmt("%s/etc/sluice", root);
	const struct source_sink sink = { .model = model_new(), .report = add_report };
	struct last_good saved = last_good_of("/var/lib/sluice", "/etc/sluice", NULL);
	struct blocks blocks = { 0 };
	struct manifest_file *file;
	struct map files = { 0 };

	last_good_recall(&saved, dir, &files, &sink);
	(void)model_update(sink.model, NULL, NULL);
	MAP_EACH(&files, file)
		*vec_push(&blocks.list) = describe_file(file);
	add_sorted(&blocks, &found);
	model_free(sink.model);
	MAP_EACH(&files, file)
		manifest_file_free(file);
	map_fini(&files);
	free(saved.path);
}

static void open_lasting(void)
{
	CLEANUP(free_p) char *path = lasting_drains_path("/var/lib/sluice", "/run/sluice");
	struct last_good saved = last_good_of("/var/lib/sluice", "/etc/sluice", NULL);
	struct manifest_file *file = manifest_file_new("named.yaml");
	CLEANUP(text_fini) struct text text = { 0 };
	struct operator_drains drains = { 0 };
	char at[BACKEND_TEXT];
	struct err err;

	text_add(&found, "current=%d\n", last_good_is_current(&saved));
	if (lasting_drains_read(path, &drains, &err) < 0)
		text_add(&found, "warning: %s\n", err.text);
	for (size_t i = 0; i < drains.list.n; i++) {
		const struct operator_drain *d = &drains.list.v[i];

		text_add(&found, "drain %s service=%s name=%s witness=%s by_address=%d limited=%d boots=%" PRIu32 "\n",
			 backend_format(&d->backend.at, at), d->backend.service, d->name, d->witness, d->by_address, d->limited,
			 d->boots);
	}
	file->saved = &saved;
	if (good_text_read(file, &text))
		text_add(&found, "text of %s, seal=%016" PRIx64 "\n%s", file->rel, file->saved_seal, text_str(&text));
	manifest_file_free(file);
	free(drains.list.v);
	free(saved.path);
}

static void open_trial(void)
{
	CLEANUP(free_p) char *sentence = ignored_edits_find();

	text_add(&found, "warning: %s\n", or_none(sentence));
}

/* ---- comparing ---- */

static const struct kind {
	const char *name, *stored; /* the latter is a path below root */
	void (*open)(void);
} kinds[] = {
	{ "journal", "run/sluice/journal", open_journal },        { "history", "run/sluice/history", open_history },
	{ "last-good", "etc/sluice/short.yaml", open_last_good }, { "lasting", "etc/sluice/named.yaml", open_lasting },
	{ "trial", "var/lib/sluice-trial", open_trial },
};

static bool exists(const char *path)
{
	CLEANUP(free_p) char *there = xfmt("%s/%s", root, path);

	return access(there, F_OK) == 0;
}

static void show_first_difference(const char *expected, const char *is)
{
	size_t line = 1, n;

	for (; n = strcspn(expected, "\n"), expected[n] && strncmp(expected, is, n + 1) == 0; line++) {
		expected += n + 1;
		is += n + 1;
	}
	printf("     line %zu\n     expected: %.*s\n     found:    %.*s\n", line, (int)n, expected, (int)strcspn(is, "\n"), is);
}

/* Counts in verdicts[passed]. */
static void judge(const struct kind *kind, unsigned verdicts[2])
{
	CLEANUP(free_p) char *name = xfmt("%s.expected", kind->name), *expected = text_of(name);
	bool passed;

	if (!exists(kind->stored) && !exists(name))
		return;
	kind->open();
	passed = *expected && strcmp(expected, text_str(&found)) == 0;
	printf("%s %s/%s\n", passed ? "ok  " : "FAIL", root, name);
	if (!passed)
		show_first_difference(expected, text_str(&found));
	verdicts[passed]++;
	text_fini(&found);
}

static int judge_all(const char *folder)
{
	CLEANUP(globfree) glob_t commits = { 0 };
	CLEANUP(free_p) char *pattern = xfmt("%s/[0-9a-f][0-9a-f][0-9a-f][0-9a-f]*", folder);
	unsigned verdicts[2] = { 0 };

	(void)glob(pattern, 0, NULL, &commits);
	for (size_t i = 0; i < commits.gl_pathc; i++) {
		root = commits.gl_pathv[i];
		for (size_t k = 0; k < ARRAY_SIZE(kinds); k++)
			judge(&kinds[k], verdicts);
	}
	printf("%u passed, %u failed\n", verdicts[true], verdicts[false]);
	return verdicts[false] || !verdicts[true];
}

static int print(const char *folder, const char *name)
{
	root = folder;
	for (size_t k = 0; k < ARRAY_SIZE(kinds); k++)
		if (strcmp(name, kinds[k].name) == 0)
			kinds[k].open();
	return !found.n || fputs(found.s, stdout) < 0;
}

int main(int argc, char **argv)
{
	int status;

	if (argc < 2 || argc > 3) {
		(void)fputs("usage: stored FOLDER, or stored FOLDER/COMMIT journal|history|last-good|lasting|trial\n", stderr);
		return 2;
	}
	if (!mkdtemp(scratch)) {
		perror(scratch);
		return 1;
	}
	status = argc == 2 ? judge_all(argv[1]) : print(argv[1], argv[2]);
	(void)rmdir(scratch);
	return status;
}
