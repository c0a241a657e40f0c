/* The open problems. Producers raise and clear them; the log, the history and Events listen to their begin and end;
 * `status`, the page, `why` and the metrics only read. Pure.
 *
 * A producer checks one area at a time, such as a Service or the node, and raises all that is wrong there:
 *
 *     struct problem_check check = problems_check(problems, "default/web", now);
 *
 *     problem_raise(&check, PROBLEM_CONFLICT, "default/web", key, "%s also belongs to %s", key, winner);
 *     problems_commit(&check);
 *
 * What was raised before keeps its age. What the area had and was not raised again has ended. */
#pragma once
#include "base/map.h"
#include "base/mono.h"
#include "core/problem/catalogue.h"

struct problem {
	enum problem_kind kind;
	char *object;  /* "default/web", "journal" */
	char *subject; /* tells problems of one kind and object apart, such as a port; may be "" */
	char *text;    /* one sentence. It may change while the problem lasts */
	char *advice;  /* NULL: the text has it */
	uint64_t cause; /* the same for problems that the same backends cause; 0: unknown. The producer sets it */
	struct mono since;
	bool logged;   /* as TRAIT_LOGGED, for a kind with several producers. The producer sets it */
	bool replaced; /* at its end: the trouble with the same backends or subject goes on as another problem */
	/* Private */
	bool raised, announced;
	struct problem_area *area;
	struct problem *next_in_area, *prev, *next, *prev_waiting, *next_waiting;
};

/* The one rate limit: this many begin at once for listeners, then one in this time, the newest first. */
#define PROBLEMS_BURST 20
#define PROBLEMS_EVERY_MS 1500
/* The end follows only if the listener was told the begin. */
struct problem_listener {
	void (*call)(void *ctx, const struct problem *problem, bool begins, struct mono now);
	void *ctx;
};

struct problems { /* {0} is empty */
	struct problem *open; /* by next, the oldest first */
	uint64_t counts[PROBLEM_KINDS];
	struct problem *waiting; /* for the rate limit; NULL: none */
	bool from_files;         /* no advice speaks of a cluster then. The owner sets it */
	/* Private */
	struct map areas, index;
	struct mono paid_until;
	VEC(struct problem_listener) listeners;
};
void problems_fini(struct problems *problems); /* tells no listener */
void problems_listen(struct problems *problems, struct problem_listener listener);

struct problem_check {
	struct problems *problems;
	const char *area; /* borrowed until problems_commit() */
	struct mono now;
};
static inline struct problem_check problems_check(struct problems *problems, const char *area, struct mono now)
{
	return (struct problem_check){ problems, area, now };
}
/* subject may be NULL. Within one check, the first text counts. The result is borrowed until the problem ends. */
struct problem *problem_raise(const struct problem_check *check, enum problem_kind kind, const char *object, const char *subject,
			      const char *fmt, ...) PRINTF(5, 6);
void problem_advise(struct problem *problem, const char *advice); /* in place of the table's; NULL changes nothing */
void problems_commit(const struct problem_check *check);
void problems_clear(struct problems *problems, const char *area, struct mono now);
const struct problem *problems_in(const struct problems *problems, const char *area); /* one of them; NULL: it has none */

void problems_announce(struct problems *problems, struct mono now); /* those that the rate limit has held back; call it often */
