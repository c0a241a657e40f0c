/* The shares of the file descriptors. */
#include "base/descriptors.h"

#include <limits.h>
#include <sys/resource.h>

#define LEAST 4

size_t descriptors_of(enum descriptor_user user)
{
#define X(id, percent) [id] = (percent),
	static const unsigned percents[] = { DESCRIPTOR_USERS(X) };
#undef X
	struct rlimit files = { 0 };
	uint64_t all, share;

	(void)getrlimit(RLIMIT_NOFILE, &files);
	all = files.rlim_cur < INT_MAX ? files.rlim_cur : INT_MAX;
	share = all > DESCRIPTORS_RESERVE ? (all - DESCRIPTORS_RESERVE) * percents[user] / 100 : 0;
	return share > LEAST ? (size_t)share : LEAST;
}

size_t descriptors_take_all(void)
{
	struct rlimit files = { 0 };

	(void)getrlimit(RLIMIT_NOFILE, &files);
	if (setrlimit(RLIMIT_NOFILE, &(struct rlimit){ files.rlim_max, files.rlim_max }) == 0)
		files.rlim_cur = files.rlim_max;
	if (files.rlim_cur > INT_MAX)
		return INT_MAX;
	return files.rlim_cur > DESCRIPTORS_RESERVE + LEAST ? (size_t)files.rlim_cur - DESCRIPTORS_RESERVE : LEAST;
}
