/* Shared by the files that implement statements. */
#pragma once
#include "scenario/play.h"

#define PATIENCE 45 /* seconds that an action waits until it is possible, after an extra fault */

/* After an extra fault an action may become possible later than the scenario says, so wait for it. */
#define EVENTUALLY(p, ok)                                              \
	({                                                             \
		bool ok_ = (ok);                                       \
		for (int i_ = 0; !ok_ && (p)->faulted && !(p)->trapped && !(p)->impatient && i_ < PATIENCE; i_++) { \
			world_run(&(p)->w, 1000);                      \
			ok_ = (ok);                                    \
		}                                                      \
		ok_;                                                   \
	})

static inline bool play_need(struct play *p, size_t n, size_t least)
{
	return n >= least ? true : play_fail(p, "too few words");
}

/* Increments the address. */
static inline void next_ip(struct ip *ip)
{
	for (size_t i = ip_size(ip); i-- > 0;)
		if (++ip->bytes[i])
			return;
}

bool st_service(struct play *p, char **a, size_t n);
bool st_endpoint(struct play *p, char **a, size_t n);
bool st_endpoints(struct play *p, char **a, size_t n);
bool st_remove(struct play *p, char **a, size_t n);
bool st_unread(struct play *p, char **a, size_t n);
bool st_read(struct play *p, char **a, size_t n);
bool st_sync(struct play *p, char **a, size_t n);
bool st_option(struct play *p, char **a, size_t n);
bool st_foreign(struct play *p, char **a, size_t n);
bool st_quietly(struct play *p, char **a, size_t n);
bool st_operator(struct play *p, char **a, size_t n);
bool st_check(struct play *p, char **a, size_t n);
bool st_probes(struct play *p, char **a, size_t n);
bool st_report(struct play *p, char **a, size_t n);
bool st_ours(struct play *p, char **a, size_t n);
bool st_theirs(struct play *p, char **a, size_t n);

/* Clauses of "expect". */
bool ex_drain(struct play *p, char **a, size_t n);
bool ex_backend(struct play *p, char **a, size_t n);
bool ex_fitness(struct play *p, char **a, size_t n);
bool ex_checked(struct play *p, char **a, size_t n);
bool ex_hook(struct play *p, char **a, size_t n);
bool ex_outcome(struct play *p, char **a, size_t n);
bool ex_state(struct play *p, char **a, size_t n);
bool ex_row(struct play *p, char **a, size_t n);
bool ex_note(struct play *p, char **a, size_t n);
bool ex_ejected(struct play *p, char **a, size_t n);
bool ex_step(struct play *p, char **a, size_t n);
bool ex_reason(struct play *p, char **a, size_t n);
bool ex_way(struct play *p, char **a, size_t n);
bool ex_first_line(struct play *p, char **a, size_t n);
bool ex_advice(struct play *p, char **a, size_t n);
bool ex_history(struct play *p, char **a, size_t n);
bool ex_problem(struct play *p, char **a, size_t n);
bool ex_unclaimed(struct play *p, char **a, size_t n);
bool ex_probes(struct play *p, char **a, size_t n);
bool ex_log(struct play *p, char **a, size_t n);
