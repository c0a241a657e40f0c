/* Limits of this process, and its priority when memory runs out. */
#include "daemon/process.h"

#include "base/mem.h"
#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/resource.h>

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
