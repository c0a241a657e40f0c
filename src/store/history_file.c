/* Lines are added to the file's end. A file that is not as it was left, or has too many outdated lines, is replaced. */
#include "store/history_file.h"

#include "base/file.h"
#include "base/text.h"
#include "store/history_line.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#define BYTES_MAX (32u << 20) /* sluice never writes so much */
#define OUTDATED_LINES 1000
#define CLOCK_STEP_MS 1000
#define FREE_BYTES (4u << 20) /* that are left for the journal, without which no virtual server can be made */
#define FLAGS (O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK) /* so that a pipe in its place does not block */

/* Opens a normal file. -1: there is none, with errno. */
static int open_file(const char *path, int flags, int64_t *ret_size)
{
	int fd = open(path, flags | FLAGS);
	struct stat st;

	if (fd < 0)
		return -1;
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode)) {
		*ret_size = st.st_size;
		return fd;
	}
	(void)close(fd);
	errno = EINVAL;
	return -1;
}

static int read_all(const char *path, struct text *ret, struct err *err)
{
	int64_t size = 0;
	CLEANUP(close_p) int fd = open_file(path, O_RDONLY, &size);
	char part[65536];
	ssize_t n = 0;

	if (fd < 0)
		return err_set(err, -errno, "%m");
	if (size > BYTES_MAX)
		return err_set(err, -EFBIG, "it is too large");
	while (ret->n <= BYTES_MAX && (n = read(fd, part, sizeof(part))) > 0)
		text_add_bytes(ret, part, (size_t)n);
	return n < 0 ? err_set(err, -errno, "%m") : 0;
}

void history_file_open(struct history_file *file, const char *run_dir, struct history *history, struct err *ret_warning)
{
	CLEANUP(free_p) char *path = xfmt("%s/" HISTORY_FILE, run_dir);
	struct text text = { 0 };
	int rc = read_all(path, &text, ret_warning);

	*file = (struct history_file){ .dir = xstrdup(run_dir), .size = -1, .booted_ms = -1 };
	if (rc == 0 && !text.n)
		(void)err_set(ret_warning, -EBADMSG, "it is empty");
	else if (rc == 0 && history_lines_take(history, text.s, text.n, &file->lines, ret_warning))
		file->size = (int64_t)text.n;
	if (rc == -ENOENT)
		ret_warning->text[0] = 0;
	if (ret_warning->text[0])
		err_wrap(ret_warning, "%s: `sluice history` lacks changes from before this start", path);
	text_fini(&text);
}

void history_file_close(struct history_file *file)
{
	free(file->dir);
	*file = (struct history_file){ .size = -1 };
}

static bool is_full(const char *dir)
{
	struct statvfs fs;

	return statvfs(dir, &fs) == 0 && (uint64_t)fs.f_bavail * fs.f_frsize < FREE_BYTES;
}

static bool is_outdated(const struct history_file *file, const struct history *history, int64_t booted_ms)
{
	return file->size < 0 || file->lines > 2 * history->n + OUTDATED_LINES ||
	       (file->booted_ms != -1 && llabs(file->booted_ms - booted_ms) > CLOCK_STEP_MS); /* the clock was set, as after the boot of a node without one */
}

int history_file_write(struct history_file *file, struct history *history, bool all, struct mono now, int64_t unix_ms, struct err *err)
{
	CLEANUP(free_p) char *path = xfmt("%s/" HISTORY_FILE, file->dir);
	const int64_t booted_ms = unix_ms - now.ms;
	int64_t size = -1;
	CLEANUP(close_p) int fd = is_outdated(file, history, booted_ms) ? -1 : open_file(path, O_WRONLY | O_APPEND, &size);
	const bool anew = fd < 0 || size != file->size;
	struct record *next = anew ? history->first : history->unsaved;
	struct text text = { 0 };
	int n = 0, rc;

	if (anew)
		text_add(&text, HISTORY_LINES_HEADER "\n");
	for (; next && (all || record_complete(next, now)) && (anew || all || n < RECORDS_AT_ONCE); next = next->next, n++)
		history_line_add(&text, next, next->unix_ms ? next->unix_ms : booted_ms + next->at.ms);
	if (n && is_full(file->dir))
		rc = err_set(err, -ENOSPC, "%s: less than %u MB are free, which are left for the journal", path, FREE_BYTES >> 20);
	else
		rc = n && (anew ? file_replace(path, 0600, false, text.s, text.n) : file_write(fd, text.s, text.n)) < 0 ?
			     err_set(err, -errno, "%s: write: %m", path) : n;
	if (rc > 0) {
		file->size = (anew ? 0 : size) + (int64_t)text.n;
		file->lines = (anew ? 0 : file->lines) + (size_t)n;
		file->booted_ms = anew || file->booted_ms == -1 ? booted_ms : file->booted_ms;
		history->unsaved = next;
	} else if (rc < 0) {
		file->size = -1; /* part of it may have been written */
	}
	text_fini(&text);
	return rc;
}
