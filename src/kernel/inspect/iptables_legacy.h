/* The tables of iptables-legacy, which nf_tables does not show. */
#pragma once
#include "core/doctor/host_info.h"

/* Appends chains and rules to ret; nothing after a failure. family: AF_INET or AF_INET6. tables: names,
 * separated by spaces. -E2BIG: a table has more than max_rules. */
MUST_CHECK int foreign_legacy_read(uint8_t family, const char *tables, size_t max_rules, struct foreign *ret, struct err *err);
/* The same for one table, which has been read with IPT_SO_GET_ENTRIES. hook_entry, underflow: of struct
 * ipt_getinfo. -EBADMSG. */
struct legacy_table {
	uint8_t family;
	const char *name;
	unsigned valid_hooks;
	const unsigned *hook_entry, *underflow;
	const char *p;
	size_t size;
};
MUST_CHECK int foreign_legacy_parse(const struct legacy_table *table, struct foreign *ret);

struct legacy_count {
	const char *chain; /* not a built-in one */
	uint64_t rules, packets;
};
/* Adds the rules of these chains and their packet counters. The kernel creates the table if it is missing. */
MUST_CHECK int foreign_legacy_count(uint8_t family, const char *table, struct legacy_count *counts, size_t n);
