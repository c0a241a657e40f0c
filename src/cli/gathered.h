/* What `plan` and `check` share: they read the sources once, print what is wrong, and plan the first pass. */
#pragma once
#include "options/config.h"
#include "reconcile/query/dry_run.h"

struct gathered {
	bool no_kernel; /* set by the caller: only the Services are checked */
	/* What the sources have. */
	struct model *model;
	size_t n_services;
	bool partial;
	bool wrong;       /* an annotation cannot be understood */
	char *needs_vrrp; /* owned: the first Service that no other bind mode serves; NULL: none */
	size_t n_warnings;
};

/* Until gathered_fini(), warnings of the log become messages of the command, and count. */
MUST_CHECK int gathered_read(const struct config *config, struct gathered *gathered, struct err *err);
MUST_CHECK int gathered_plan(const struct config *config, struct gathered *gathered, struct dry_run_result *ret, struct err *err);
void gathered_fini(struct gathered *gathered);

/* Prints a remark, and counts it unless it is advice. */
void gathered_report(struct gathered *gathered, enum problem_kind kind, const char *text);
void gathered_check_scheduler(const struct config *config, struct gathered *gathered); /* of --ipvs-scheduler */
int gathered_say_empty(const char *path); /* says why there may be no Service. Returns an enum exit_code */
