/* What goes wrong in the kernel's tables when a node has many connections. Pure. */
#pragma once
#include "core/problem/problems.h"

/* The remedy if IPVS's hash chains are long. bits: the size that sluice would choose, which is advised if it suffices.
 * NULL: they are short, or a larger table cannot be had. owned: free() */
char *long_chains_advice(uint64_t connections, uint64_t buckets, unsigned bits);
void long_chains_check(const struct problem_check *check, uint64_t connections, uint64_t buckets, unsigned bits);

/* servers: virtual and real ones. cpus: totals_cpus_in_interrupt() */
void estimator_check(const struct problem_check *check, uint64_t servers, unsigned cpus);

struct failed_inserts { /* {0}: nothing has been read yet */
	bool known;
	uint32_t counter; /* the kernel's, as last read */
	uint64_t total;   /* since the first reading */
	struct insert_mark {
		struct mono at;
		uint64_t total;
	} older, newer; /* failures since the older one are recent */
};
void failed_inserts_check(const struct problem_check *check, struct failed_inserts *inserts, uint32_t counter);
