/* Reads and writes the journal's file, and notices when another process has removed, replaced or shortened it. */
#include "store/journal_file.h"

#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#define PART_BYTES 65536 /* no line of sluice comes near it */
#define CHECKSUM_TEXT 9  /* "#0123abcd" */
#define NO_RUN_DIR "see that it can be written, or choose another one with --run-dir"

void journal_file_init(struct journal_file *file, const char *run_dir)
{
	*file = (struct journal_file){ .dir = xstrdup(run_dir), .path = xfmt("%s/journal", run_dir), .lock_fd = -1, .fd = -1 };
}

void journal_file_fini(struct journal_file *file)
{
	close_p(&file->fd);
	close_p(&file->lock_fd);
	free(file->path);
	free(file->dir);
}

/* Is the open file the one at this path? size -1: of any size. */
static bool is_at(int fd, const char *path, int64_t size)
{
	struct stat ours, there;

	return fd >= 0 && fstat(fd, &ours) == 0 && lstat(path, &there) == 0 && ours.st_dev == there.st_dev &&
	       ours.st_ino == there.st_ino && (size < 0 || there.st_size == size);
}

bool journal_file_intact(const struct journal_file *file)
{
	return is_at(file->fd, file->path, file->size);
}

bool journal_file_locked(const struct journal_file *file)
{
	CLEANUP(free_p) char *path = xfmt("%s/lock", file->dir);

	return is_at(file->lock_fd, path, -1);
}

static int make_dirs(const char *path, struct err *err)
{
	CLEANUP(free_p) char *part = xstrdup(path);

	for (char *slash = part + 1;; slash++) {
		char c = *slash;

		if (c != '/' && c)
			continue;
		*slash = 0;
		if (mkdir(part, 0755) < 0 && errno != EEXIST)
			return err_set(err, -errno, "run directory %s: %m: " NO_RUN_DIR, part);
		*slash = c;
		if (!c)
			return 0;
	}
}

int journal_file_lock(struct journal_file *file, struct err *err)
{
	CLEANUP(free_p) char *path = xfmt("%s/lock", file->dir);
	CLEANUP(close_p) int fd = -1;
	int rc;

	if (journal_file_locked(file))
		return 0;
	rc = make_dirs(file->dir, err);
	if (rc < 0)
		return rc;
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return err_set(err, -errno, "lock %s: %m: " NO_RUN_DIR, path);
	if (flock(fd, LOCK_EX | LOCK_NB) < 0)
		return err_set(err, errno == EWOULDBLOCK ? -EBUSY : -errno, "another sluice is running (it has locked %s)", path);
	close_p(&file->lock_fd);
	file->lock_fd = TAKE_FD(fd);
	return 0;
}

/* Trying the lock could make a daemon's start fail. A line is "1: FLOCK  ADVISORY  WRITE 412 00:19:1234 0 EOF"; its device is
 * not that of stat() on all file systems. */
bool journal_file_has_owner(const char *run_dir)
{
	CLEANUP(free_p) char *path = xfmt("%s/lock", run_dir), *inode = NULL;
	struct stat st;
	FILE *locks = stat(path, &st) == 0 ? fopen("/proc/locks", "re") : NULL;
	char line[256];
	bool found = false;

	if (!locks)
		return false;
	inode = xfmt(":%llu ", (unsigned long long)st.st_ino);
	while (!found && fgets(line, sizeof(line), locks))
		found = strstr(line, "FLOCK") && strstr(line, inode);
	(void)fclose(locks);
	return found;
}

/* Could these bytes be the start of a line? Nothing follows a checksum but the newline. */
static bool is_torn(const char *bytes, size_t n)
{
	const char *mark = memchr(bytes, '#', n);

	return !memchr(bytes, 0, n) && (!mark || bytes + n - mark <= CHECKSUM_TEXT);
}

int journal_file_read(const struct journal_file *file, bool (*each)(void *ctx, char *line), void *ctx)
{
	CLEANUP(close_p) int fd = open(file->path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK); /* it may be a pipe */
	CLEANUP(free_p) char *part = NULL;
	size_t used = 0;
	ssize_t n;

	if (fd < 0)
		return -errno;
	part = xmalloc(PART_BYTES);
	while ((n = read(fd, part + used, PART_BYTES - used)) > 0) {
		char *line = part, *end = part + used + n;

		for (char *newline; (newline = memchr(line, '\n', (size_t)(end - line))); line = newline + 1) {
			*newline = 0;
			if (!each(ctx, line + strlen(line) == newline ? line : NULL))
				return 0;
		}
		used = (size_t)(end - line) % PART_BYTES;
		if (end - line == PART_BYTES && !each(ctx, NULL))
			return 0;
		memmove(part, line, used);
	}
	if (n < 0)
		return -errno;
	if (!is_torn(part, used))
		(void)each(ctx, NULL);
	return 0;
}

/* If there is a directory in the journal's place, moves it aside. */
static int put_in_place(const char *tmp, const char *path)
{
	CLEANUP(free_p) char *aside = xfmt("%s.not-ours", path);

	if (rename(tmp, path) == 0)
		return 0;
	if (errno != EISDIR || rename(path, aside) < 0)
		return -1;
	return rename(tmp, path);
}

/* Returns a descriptor that adds lines to the new journal; -1: failed, with errno. */
static int replace(const char *path, const char *tmp, const struct text *text)
{
	CLEANUP(close_p) int fd = open(tmp, O_RDWR | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600);
	int error;

	if (fd >= 0 && file_write(fd, text->s, text->n) == 0 && put_in_place(tmp, path) == 0)
		return TAKE_FD(fd);
	error = errno;
	if (fd >= 0)
		(void)unlink(tmp); /* it takes up space */
	errno = error;
	return -1;
}

/* For a full file system: writes over the old journal, which must be at least as long, and not kept under another name. If
 * sluice is killed in these milliseconds, the journal is damaged. -1: as above. */
static int shrink(const char *path, const struct text *text)
{
	CLEANUP(close_p) int fd = open(path, O_RDWR | O_CLOEXEC | O_NOFOLLOW), end = -1;
	struct stat st;

	if (fd < 0 || fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_nlink > 1 || st.st_size < (off_t)text->n ||
	    (end = open(path, O_RDWR | O_APPEND | O_CLOEXEC | O_NOFOLLOW)) < 0)
		return -1;
	if (pwrite(fd, text->s, text->n, 0) != (ssize_t)text->n || ftruncate(fd, (off_t)text->n) < 0)
		return -1;
	return TAKE_FD(end);
}

int journal_file_replace(struct journal_file *file, const struct text *text, struct err *err)
{
	CLEANUP(free_p) char *tmp = xfmt("%s.new", file->path);
	int fd = replace(file->path, tmp, text), rc = fd < 0 ? err_set(err, -errno, "journal %s: write: %m", file->path) : 0;

	if (fd < 0)
		fd = shrink(file->path, text);
	if (fd < 0)
		return rc;
	close_p(&file->fd);
	file->fd = fd;
	file->size = (int64_t)text->n;
	return 0;
}

int journal_file_append(struct journal_file *file, const struct text *text, struct err *err)
{
	int rc;

	if (file_write(file->fd, text->s, text->n) == 0) {
		file->size += (int64_t)text->n;
		return 0;
	}
	rc = err_set(err, -errno, "journal %s: write: %m", file->path);
	close_p(&file->fd); /* part of a line may have been written, so the next try has to replace the file */
	file->fd = -1;
	return rc;
}

/* A link needs no space, and leaves the journal in its place in case of a crash. */
int journal_file_keep(const struct journal_file *file, const char *name, struct err *err)
{
	CLEANUP(free_p) char *kept = xfmt("%s/%s", file->dir, name);
	struct stat st;

	if (lstat(file->path, &st) == 0 && S_ISDIR(st.st_mode))
		return 0; /* put_in_place() keeps it */
	(void)unlink(kept);
	if (link(file->path, kept) < 0 && rename(file->path, kept) < 0)
		return err_set(err, -errno, "%s cannot be read, nor kept as %s: %m: move it away", file->path, kept);
	return 0;
}
