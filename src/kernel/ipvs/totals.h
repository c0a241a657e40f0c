/* Traffic of all virtual servers of this network namespace, as IPVS counts it. */
#pragma once
#include "core/status/counters.h"

void totals_read(const char *proc, struct ipvs_totals *ret); /* proc: "/proc". If it cannot be read, ret->known is false */
/* The estimator cannot be run on demand: after a pause, it counts all the missed traffic as that of two seconds. */
bool totals_frozen(const char *proc); /* has the kernel stopped counting? */
/* The number of possible CPUs, if one interrupt adds up all servers' counters for them, as before Linux 6.2. Otherwise 0. */
unsigned totals_cpus_in_interrupt(void);
bool totals_parse(const char *text, struct ipvs_totals *ret); /* text of /proc/net/ip_vs_stats */
