/* The lock that allows one roll at a time. */
#include "cli/roll/roll_lock.h"

#include "base/file.h"
#include "base/text.h"
#include "cli/drain/relay.h"
#include "serve/control.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

static bool is_relay(pid_t pid)
{
	char words[256];
	const ssize_t n = file_read(words, sizeof(words), "/proc/%d/cmdline", (int)pid);
	const size_t second = strlen(words) + 1;

	return n > (ssize_t)second && strcmp(words + second, "relay") == 0;
}

/* A roll in another PID namespace shows no process. */
static int name_holder(int fd, const char *path, struct err *err)
{
	struct flock holder = { .l_type = F_WRLCK };

	if (fcntl(fd, F_GETLK, &holder) < 0 || holder.l_pid <= 0)
		return err_set(err, -EBUSY, "another roll is running, and holds %s: wait for its end", path);
	if (is_relay(holder.l_pid))
		return err_set(err, -EBUSY,
			       "another roll is running, on another director: wait for its end. If that has died, try again "
			       "in %d s",
			       RELAY_IDLE_S);
	return err_set(err, -EBUSY, "another roll is running as process %d: wait for its end", (int)holder.l_pid);
}

int roll_lock_take(const char *run_dir, int *ret_fd, struct err *err)
{
	CLEANUP(free_p) char *path = xfmt("%s/" ROLL_LOCK, run_dir);
	CLEANUP(close_p) int fd = open(path, O_RDONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600);

	if (fd < 0)
		return err_set(err, -errno, "open %s: %m; sluice-roll(8) says how to roll without root", path);
	if (flock(fd, LOCK_EX | LOCK_NB) < 0) {
		if (errno == EWOULDBLOCK)
			return name_holder(fd, path, err);
		return err_set(err, -errno, "lock %s: %m", path);
	}
	(void)fcntl(fd, F_SETLK, &(struct flock){ .l_type = F_RDLCK }); /* only this kind of lock names its holder */
	*ret_fd = TAKE_FD(fd);
	return 0;
}
