/* Before an operator drain: do the backends that would remain work? The daemon may not know yet that one has just stopped. */
#pragma once
#include "base/err.h"

struct backend_list;
struct json_t;

enum remaining {
	REMAINING_WORK,    /* or there is nothing to probe, or the backend itself fails too */
	REMAINING_UNKNOWN, /* those of a virtual server gave no answer that proves anything */
	REMAINING_FAIL,    /* the backend is the only one of a virtual server that passes */
};

/* Probes from this process, for up to 5 seconds. answer: of BACKEND_PATH. leaving: all that the command drains.
 * Unless all work, ret_why has a sentence. */
enum remaining remaining_probe(const struct json_t *answer, const struct backend_list *leaving, struct err *ret_why);
