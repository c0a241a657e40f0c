/* A copy is named after last_good.path and the hash of the file's path. Format 1 is a line with the file's seal, in 16
 * hexadecimal digits, and then its text in UTF-8. */
#include "source/files/good_text.h"

#include "base/hash.h"
#include "base/state_file.h"

#include <dirent.h>
#include <inttypes.h>
#include <string.h>

#define FORMAT 1
#define SEAL_LINE 17

/* owned: free() */
static char *path_of(const struct last_good *saved, const struct manifest_file *file)
{
	return xfmt("%s-%016" PRIx64, saved->path, hash_bytes(HASH_START, file->rel, strlen(file->rel)));
}

/* No older text may stay: it could revive servers that were retired since. */
void good_text_save(struct manifest_file *file, const struct text *text, const struct source_sink *sink)
{
	CLEANUP(text_fini) struct text body = { 0 };
	CLEANUP(free_p) char *path = NULL, *line = NULL;
	struct err err;

	if (!file->saved->path || file->saved_seal == file->seal || manifest_file_has_mistake(file))
		return;
	path = path_of(file->saved, file);
	text_add(&body, "%016" PRIx64 "\n", file->seal);
	text_add_bytes(&body, text_str(text), text->n);
	file->saved_seal = state_file_write(path, FORMAT, false, &body, &err) == 0 ? file->seal : 0;
	if (file->saved_seal)
		return;
	state_file_remove(path);
	line = xfmt("%s; a mistake made while sluice is stopped will have no last good version", err.text);
	if (!file->saved->has_warned)
		sink->report(sink->ctx, LOG_WARN, line);
	file->saved->has_warned = true;
}

bool good_text_read(struct manifest_file *file, struct text *ret)
{
	CLEANUP(free_p) char *path = path_of(file->saved, file);
	CLEANUP(text_fini) struct text body = { 0 };
	struct err err;

	if (state_file_read(path, FORMAT, &body, &err) < 0 || body.n < SEAL_LINE)
		return false;
	file->saved_seal = strtoull(body.s, NULL, 16);
	text_add_bytes(ret, body.s + SEAL_LINE, body.n - SEAL_LINE);
	return true;
}

/* Without a wait for the disk: a start removes the copies of missing files too. */
void good_text_remove(const struct last_good *saved, const struct manifest_file *file)
{
	CLEANUP(free_p) char *path = saved->path ? path_of(saved, file) : NULL;

	if (path)
		(void)unlink(path);
}

static bool is_path(const void *a, const void *b)
{
	return strcmp(a, b) == 0;
}

void good_text_keep_only(const struct last_good *saved, const struct map *files)
{
	const char *slash = saved->path ? strrchr(saved->path, '/') : NULL;
	CLEANUP(free_p) char *folder = slash ? xfmt("%.*s", (int)(slash - saved->path), saved->path) : NULL;
	CLEANUP(free_p) char *prefix = slash ? xfmt("%s-", saved->path) : NULL;
	CLEANUP(map_fini) struct map kept = { 0 };
	DIR *dir = folder ? opendir(folder) : NULL;
	const struct manifest_file *file;
	char *own;

	if (!dir)
		return;
	MAP_EACH(files, file) {
		own = path_of(saved, file);
		map_add(&kept, own, strlen(own), own);
	}
	for (const struct dirent *entry; (entry = readdir(dir));) {
		CLEANUP(free_p) char *path = xfmt("%s/%s", folder, entry->d_name);

		if (strncmp(path, prefix, strlen(prefix)) == 0 && !map_find(&kept, path, strlen(path), is_path))
			(void)unlink(path);
	}
	(void)closedir(dir);
	MAP_EACH(&kept, own)
		free(own);
}
