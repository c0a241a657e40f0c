/* A kernel that does at once whatever it is asked, and remembers real servers: what is left of the time is ours. Any machine has it. */
#pragma once
#include "kernel/kernel.h"

struct yes_kernel {
	struct kernel port;
	struct yes_vs *vss;
	uint64_t own_ns;   /* what it took itself, so far */
	size_t ops, reads; /* reads: of real servers */
	unsigned price_us; /* so long each operation takes */
	uint32_t active;   /* so many connections are open on each real server */
	struct ip idle_ip; /* except on those with this address */
};
void yes_kernel_init(struct yes_kernel *k); /* lives as long as the process */
