/* Runs drain and plan through every order of events in a small world, with the real code of
 * wanted, plan, settle, observed and drain. state.h defines a state, event.c what can happen,
 * check.c the invariants. An argument selects one of the explorations below. */
#include "exhaustive/daemon.h"
#include "exhaustive/explore.h"
#include "exhaustive/source.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

/* Each one has its own troubles, because all of them at once would give too many states. */
static const struct bounds all[] = {
	{ .name = "clients", .b_back = true, .clients = { 1, 1 } },
	{ .name = "limit", .limit = true, .clients = { 1, 0 } },
	{ .name = "failures", .failures = 1, .clients = { 1, 0 } },
	{ .name = "skips", .skips = 2, .clients = { 1, 0 } },
	{ .name = "restart", .restarts = 1, .clients = { 1, 0 } },
	{ .name = "restart-limit", .lone = true, .restarts = 1, .limit = true, .clients = { 1, 0 } },
	{ .name = "restart-skips", .lone = true, .restarts = 1, .skips = 1, .clients = { 1, 0 } },
	{ .name = "unread", .restarts = 1, .unread = true, .clients = { 1, 0 } },
	{ .name = "unread-limit", .lone = true, .restarts = 1, .unread = true, .limit = true, .own_limit = true, .clients = { 1, 0 } },
	{ .name = "unread-pods", .lone = true, .steady = true, .restarts = 1, .unread = true, .pods = true, .clients = { 1, 0 } },
	{ .name = "unread-operator", .lone = true, .restarts = 1, .unread = true, .operator = true, .clients = { 1, 0 } },
	{ .name = "pods", .lone = true, .pods = true, .clients = { 1, 0 } },
	{ .name = "pods-pair", .steady = true, .pods = true, .clients = { 1, 0 } },
	{ .name = "pods-restart", .lone = true, .steady = true, .pods = true, .restarts = 1, .clients = { 1, 0 } },
	{ .name = "own-limit", .own_limit = true, .limit = true, .clients = { 1, 0 } },
	{ .name = "own-limit-failures", .lone = true, .own_limit = true, .limit = true, .failures = 1, .clients = { 1, 0 } },
	{ .name = "own-limit-restart", .lone = true, .own_limit = true, .limit = true, .restarts = 1, .clients = { 1, 0 } },
	{ .name = "operator", .operator = true, .limit = true, .clients = { 1, 0 } },
	{ .name = "operator-limit", .lone = true, .operator = true, .own_limit = true, .clients = { 1, 0 } },
	{ .name = "operator-failures", .lone = true, .operator = true, .failures = 1, .clients = { 1, 0 } },
	{ .name = "operator-restart", .lone = true, .operator = true, .restarts = 1, .clients = { 1, 0 } },
	{ .name = "operator-skips", .lone = true, .steady = true, .operator = true, .skips = 2, .clients = { 1, 0 } },
	{ .name = "operator-pods", .lone = true, .steady = true, .operator = true, .pods = true, .clients = { 1, 0 } },
	{ .name = "eject", .eject = true, .clients = { 0, 0 } },
	{ .name = "eject-limit", .steady = true, .eject = true, .operator = true, .own_limit = true, .clients = { 1, 0 } },
	{ .name = "eject-failures", .steady = true, .eject = true, .own_limit = true, .failures = 1, .clients = { 1, 0 } },
	{ .name = "eject-restart", .steady = true, .eject = true, .own_limit = true, .restarts = 1, .clients = { 1, 0 } },
	{ .name = "eject-skips", .steady = true, .eject = true, .skips = 2, .clients = { 1, 0 } },
	{ .name = "eject-pods", .steady = true, .eject = true, .pods = true, .clients = { 1, 0 } },
	{ .name = "backup", .backup = true, .clients = { 0, 1 } },
	{ .name = "backup-limit", .steady = true, .backup = true, .eject = true, .operator = true, .own_limit = true,
	  .clients = { 0, 1 } },
	{ .name = "backup-failures", .steady = true, .backup = true, .failures = 1, .clients = { 0, 1 } },
	{ .name = "backup-restart", .steady = true, .backup = true, .restarts = 1, .clients = { 0, 1 } },
	{ .name = "hand", .hand = true, .clients = { 1, 0 } },
	{ .name = "hand-skips", .hand = true, .steady = true, .skips = 2, .clients = { 1, 0 } },
	{ .name = "hand-failures", .hand = true, .steady = true, .failures = 1, .clients = { 1, 0 } },
};
struct bounds bounds;

static double seconds(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static bool run(const struct bounds *b)
{
	struct explored explored;
	double began = seconds();
	struct world from;
	bool good;

	bounds = *b;
	source_init();
	memset(&from, 0, sizeof(from));
	from.source = (struct source){ .service = 1, .a = READY, .pod = b->pods ? POD_ONE : POD_UNKNOWN, .b = b->lone ? GONE : READY };
	from.restarts = 1;
	daemon_restart(&from);
	from.failures = b->failures;
	from.skips = b->skips;
	from.restarts = b->restarts;
	good = explore(&from, &explored);
	source_fini();
	printf("%s %s: %zu states, %zu transitions, %.1f s\n", good ? "ok" : "FAIL:", b->name, explored.states, explored.transitions, seconds() - began);
	(void)fflush(stdout);
	return good;
}

int main(int argc, char **argv)
{
	int passed = 0, failed = 0;

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		if (argc > 1 && strcmp(argv[1], all[i].name) != 0)
			continue;
		if (run(&all[i]))
			passed++;
		else
			failed++;
	}
	printf("%d passed, %d failed\n", passed, failed);
	return failed || !passed;
}
