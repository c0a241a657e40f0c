/* Plans how to leave the kernel's table for keepalived. It adds a missing server, but corrects and deletes none. Pure. */
#pragma once
#include "cli/export/director.h"

enum keepalived_checker {
	CHECKER_STARTS, /* it is about to load the virtual servers */
	CHECKER_RUNS,   /* it has had them all the time, and has its own verdicts */
};
struct restore_ops {
	VEC(struct op) list;
};

/* Sorts the table. Virtual servers that conf does not have stay as they are. */
void restore_plan(struct survey *table, const struct lvs_conf *conf, enum keepalived_checker checker, struct restore_ops *ret);
