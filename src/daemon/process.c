/* Sets the limits and capabilities(7) of this process, and locks its network namespace. */
#include "daemon/process.h"

#include "base/mem.h"
#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>

#define LOCK_NAME "sluice/instance"
#define OOM_CRITICAL_POD (-997) /* what a kubelet gives one; close enough to any lower score */

/* base/descriptors.h divides them. The usual limit of 1024 exists for programs that use select(). */
void process_allow_descriptors(void)
{
	struct rlimit files;

	if (getrlimit(RLIMIT_NOFILE, &files) < 0)
		return;
	files.rlim_cur = files.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &files);
}

int process_oom_score(const char *proc, int score, struct err *err)
{
	CLEANUP(free_p) char *path = xfmt("%s/self/oom_score_adj", proc), *text = xfmt("%d", score);
	CLEANUP(close_p) int fd = open(path, O_RDWR | O_CLOEXEC);
	char now[16] = "";

	if (fd >= 0 && read(fd, now, sizeof(now) - 1) > 0 && atoi(now) == score)
		return 0;
	if (fd < 0 || (pwrite(fd, text, strlen(text), 0) < 0 && atoi(now) > OOM_CRITICAL_POD))
		return err_set(err, -errno, "%s cannot be set to %d: %m", path, score);
	return 0;
}

/* The same as in the systemd unit, whatever the options: there the process cannot drop any. */
static uint32_t needed_capabilities(void)
{
	uint32_t mask = CAP_TO_MASK(CAP_NET_ADMIN) | CAP_TO_MASK(CAP_NET_RAW);

	mask |= CAP_TO_MASK(CAP_NET_BIND_SERVICE); /* any Service may bring a health check port below 1024 */
	mask |= CAP_TO_MASK(CAP_DAC_OVERRIDE);     /* credentials and manifests are read again, and may be another user's */
	mask |= CAP_TO_MASK(CAP_LEASE);            /* shows whether such a file is still being written */
	return mask;
}

int process_drop_capabilities(struct err *err)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct has[2] = { 0 }, keeps[2] = { 0 };

	/* Without this, root gets all of them back by starting a program. */
	if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) < 0 || syscall(SYS_capget, &head, has) < 0)
		return err_set(err, -errno, "drop capabilities: %m");
	keeps[0].permitted = has[0].permitted & needed_capabilities();
	keeps[0].effective = has[0].effective & needed_capabilities();
	if (keeps[0].permitted == has[0].permitted && !has[1].permitted)
		return 0; /* the systemd unit forbids capset(2) */
	return syscall(SYS_capset, &head, keeps) < 0 ? err_set(err, -errno, "drop capabilities: %m") : 0;
}

/* The lock is a unix socket with an abstract name. It exists only in its namespace, and vanishes with its process (unix(7)).
 * The lock in the run directory would not notice a sluice with another run directory. */
static const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = "\0" LOCK_NAME };
static const socklen_t size = offsetof(struct sockaddr_un, sun_path) + sizeof(LOCK_NAME); /* with the leading NUL only */

/* Only root can create a folder in /run, and systemd gives this one to the unit's User=. */
static bool may_run_sluice(uid_t user)
{
	struct stat folder;

	if (user == 0 || user == geteuid())
		return true;
	return stat("/run/sluice", &folder) == 0 && folder.st_uid == user;
}

bool instance_held(void)
{
	CLEANUP(close_p) int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct ucred cred;
	socklen_t n = sizeof(cred);

	if (fd < 0)
		return false;
	if (connect(fd, (const struct sockaddr *)&address, size) < 0)
		return errno == EAGAIN; /* its queue is full: assume yes */
	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &cred, &n) == 0 && may_run_sluice(cred.uid);
}

int instance_hold(int *ret_fd, struct err *ret_warning, struct err *err)
{
	CLEANUP(close_p) int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	*ret_fd = -1;
	if (fd < 0)
		return err_set(err, -errno, "instance lock: socket: %m");
	if (bind(fd, (const struct sockaddr *)&address, size) == 0 && listen(fd, 1) == 0) {
		*ret_fd = TAKE_FD(fd);
		return 0;
	}
	if (errno != EADDRINUSE)
		return err_set(err, -errno, "instance lock: %m");
	if (instance_held())
		return err_set(err, -EBUSY,
			       "another sluice is running in this network namespace (`ss -xlp` shows it as @" LOCK_NAME ")");
	(void)err_set(ret_warning, -EADDRINUSE,
		      "a process of another user holds the name @" LOCK_NAME ": a second sluice here would not be noticed");
	return 0;
}
