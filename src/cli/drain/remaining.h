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

/* Sends each Service's health check from this process, or else a SYN. answer: of BACKEND_PATH. leaving: all that the command
 * drains. patience_ms: a later reply proves nothing. Unless all work, ret_why has the cause, without a remedy. */
enum remaining remaining_probe(const struct json_t *answer, const struct backend_list *leaving, int64_t patience_ms,
			       struct err *ret_why);
