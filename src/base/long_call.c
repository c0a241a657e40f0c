/* The only place where sluice starts a thread. The caller waits for it, so no state is ever shared. */
#include "base/long_call.h"

#include <pthread.h>
#include <signal.h>
#include <time.h>

#define PAUSE_EVERY_NS 2000000
#define SECOND_NS 1000000000

struct call {
	void (*call)(void *ctx);
	void *ctx;
};

static void *run(void *arg)
{
	const struct call *call = arg;

	call->call(call->ctx);
	return NULL;
}

/* Signals stay with the event loop's thread. */
static int start(pthread_t *thread, struct call *call)
{
	sigset_t all, before;
	int rc;

	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before);
	rc = pthread_create(thread, NULL, run, call);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	return rc;
}

static int join_soon(pthread_t thread)
{
	struct timespec until;

	(void)clock_gettime(CLOCK_MONOTONIC, &until);
	until.tv_nsec += PAUSE_EVERY_NS;
	until.tv_sec += until.tv_nsec / SECOND_NS;
	until.tv_nsec %= SECOND_NS;
	return pthread_clockjoin_np(thread, NULL, CLOCK_MONOTONIC, &until);
}

void long_call(const struct pause *pause, void (*call)(void *ctx), void *ctx)
{
	struct call what = { call, ctx };
	pthread_t thread;

	if (!pause->call || start(&thread, &what) != 0) {
		call(ctx);
		return;
	}
	while (join_soon(thread) != 0)
		pause_now(pause);
}
