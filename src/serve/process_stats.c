/* The resources that this process uses, from /proc/self. */
#include "serve/metrics.h"

#include "base/log.h"

#include "base/file.h"
#include "base/mono.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

/* Fields 22 to 24 of /proc/self/stat: start (ticks since boot), virtual memory, resident pages. */
static bool read_stat(unsigned long long *ret_start, unsigned long long *ret_virtual, long long *ret_pages)
{
	char line[1024], *rest;

	(void)file_read(line, sizeof(line), "/proc/self/stat");
	rest = strrchr(line, ')'); /* the process name before it may contain anything */
	for (int field = 2; rest && field < 22; field++)
		rest = strchr(rest + 1, ' ');
	return rest && sscanf(rest, "%llu %llu %lld", ret_start, ret_virtual, ret_pages) == 3;
}

static uint64_t count_fds(void)
{
	DIR *dir = opendir("/proc/self/fd");
	uint64_t n = 0;

	if (!dir)
		return 0;
	for (const struct dirent *entry; (entry = readdir(dir)) != NULL;)
		n += entry->d_name[0] != '.';
	(void)closedir(dir);
	return n - 1; /* without the one of dir */
}

void process_use(struct process_use *ret)
{
	unsigned long long start = 0, virtual = 0;
	long long pages = 0;
	struct rlimit files = { 0 };
	struct rusage use = { 0 };

	(void)getrusage(RUSAGE_SELF, &use);
	(void)getrlimit(RLIMIT_NOFILE, &files);
	if (!read_stat(&start, &virtual, &pages))
		return;
	*ret = (struct process_use){
		.cpu_s = (double)(use.ru_utime.tv_sec + use.ru_stime.tv_sec) + (double)(use.ru_utime.tv_usec + use.ru_stime.tv_usec) / 1e6,
		.started_s = (double)(wall_ms() - mono_now().ms) / 1000 + (double)start / (double)sysconf(_SC_CLK_TCK),
		.resident = (uint64_t)pages * (uint64_t)sysconf(_SC_PAGESIZE),
		.virtual = virtual,
		.fds = count_fds(),
		.fds_max = files.rlim_cur,
	};
	ret->log_lines_dropped = log_dropped();
}
