/* What an open kernel consists of. Private to this folder; linux.c owns it. */
#pragma once
#include "kernel/address/binding.h"
#include "kernel/conntrack/flows.h"
#include "kernel/filter/filter.h"
#include "kernel/ipvs/connections.h"
#include "kernel/ipvs/ipvs.h"
#include "kernel/linux/monitor.h"

struct kernel_linux {
	struct kernel port;
	struct ipvs ipvs;
	struct ipvs_table connections;
	struct address address;
	struct binding binding;
	struct calico calico;
	struct kernel_traffic traffic;
	struct filter filter;
	struct flows flows;
	struct monitor events;
	uint64_t forgotten; /* unanswered connections that were let go */
	uint64_t one_way_writes;
	bool read_only, removes;
	bool yielded;  /* the filter was last written with traffic.yields */
	bool prepared; /* prepare() has been called */
};
