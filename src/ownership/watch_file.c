/* Writes and reads the file of watch_file.h. The control socket would not do: another sluice of the node may have it. */
#include "ownership/watch_file.h"

#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#define NAME "standby"

int watch_file_write(struct watch_file *file, json_t *state, struct err *err)
{
	CLEANUP(free_p) char *text = json_dumps(state, JSON_COMPACT), *path = xfmt("%s/" NAME, file->run_dir);
	CLEANUP(free_p) char *fresh = xfmt("%s.new", path);
	CLEANUP(close_p) int fd = -1;

	json_decref(state);
	if (!text || (file->text && strcmp(file->text, text) == 0 && access(path, F_OK) == 0))
		return 0;
	(void)mkdir(file->run_dir, 0755);
	fd = open(fresh, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0 || dprintf(fd, "%s\n", text) < 0 || rename(fresh, path) < 0)
		return err_set(err, -errno, "write %s: %m", path);
	close_p(&file->fd);
	file->fd = TAKE_FD(fd);
	free(file->text);
	file->text = TAKE(text);
	return 0;
}

void watch_file_close(struct watch_file *file)
{
	CLEANUP(free_p) char *path = xfmt("%s/" NAME, file->run_dir);

	if (file->fd >= 0)
		(void)unlink(path);
	close_p(&file->fd);
	file->fd = -1;
	free(TAKE(file->text));
}

json_t *watch_file_read(const char *run_dir)
{
	CLEANUP(free_p) char *path = xfmt("%s/" NAME, run_dir);

	for (int i = 0; i < 2; i++) { /* the file may be replaced between the two calls */
		CLEANUP(close_p) int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

		if (fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) < 0 && errno == EWOULDBLOCK)
			return json_loadfd(fd, 0, NULL);
	}
	return NULL;
}
