/* A first line with the format and a checksum, and then the text. */
#include "base/state_file.h"

#include "base/file.h"
#include "base/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#define NEW_ENDING ".new"

static char *first_line(unsigned format, const struct text *body)
{
	return xfmt("sluice format %u checksum %016" PRIx64 "\n", format, hash_bytes(HASH_START, text_str(body), body->n));
}

int state_file_write(const char *path, unsigned format, bool durable, const struct text *body, struct err *err)
{
	CLEANUP(free_p) char *head = first_line(format, body);
	CLEANUP(text_fini) struct text whole = { 0 };

	text_add(&whole, "%s", head);
	text_add_bytes(&whole, text_str(body), body->n);
	return file_replace(path, 0600, durable, whole.s, whole.n) < 0 ? err_set(err, -errno, "cannot write %s: %m", path) : 0;
}

int state_file_read(const char *path, unsigned format, struct text *ret_body, struct err *err)
{
	CLEANUP(close_p) int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	CLEANUP(free_p) char *found = first_line(format, ret_body), *expected = NULL;
	const size_t head_size = strlen(found);
	char part[65536];
	struct stat st;
	ssize_t n;

	if (fd < 0 || fstat(fd, &st) < 0)
		return err_set(err, -errno, "cannot be read: %m");
	if (!S_ISREG(st.st_mode) || st.st_uid != geteuid())
		return err_set(err, -EPERM, "is no file of this user");
	if (read(fd, found, head_size) != (ssize_t)head_size)
		return err_set(err, -EINVAL, "is damaged");
	while ((n = read(fd, part, sizeof(part))) > 0)
		text_add_bytes(ret_body, part, (size_t)n);
	expected = first_line(format, ret_body);
	if (strcmp(found, expected) != 0)
		return err_set(err, -EINVAL, "is damaged, or is not of format %u", format);
	return 0;
}

void state_file_remove(const char *path)
{
	CLEANUP(free_p) char *temporary = xfmt("%s" NEW_ENDING, path);

	(void)unlink(temporary);
	if (unlink(path) == 0)
		file_sync_folder(path);
}
