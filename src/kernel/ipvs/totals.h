/* Traffic of all virtual servers of this network namespace, as IPVS counts it. */
#pragma once
#include "core/status/counters.h"

void totals_read(const char *proc, struct ipvs_totals *ret); /* proc: "/proc". If it cannot be read, ret->known is false */
bool totals_frozen(const char *proc); /* has the kernel stopped counting? */
/* Before Linux 6.2, one interrupt adds up each server's counters of all possible CPUs. Their number; 0: no such interrupt runs. */
unsigned totals_cpus_in_interrupt(void);
bool totals_parse(const char *text, struct ipvs_totals *ret); /* text of /proc/net/ip_vs_stats */
