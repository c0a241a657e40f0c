/* Compares the result of a trial with the table, and notes a difference. Pure. */
#pragma once
#include "cli/export/translation.h"
#include "check/trials.h"

void trial_note_in_service(const struct check_trial *trial, const struct rs_key *server, struct translation *t);
/* weight: the configured one. Returns whether the server passes, so that sluice would bring it back. */
bool trial_note_out_of_service(const struct check_trial *trial, const struct rs_key *server, uint32_t weight,
			       struct translation *t);
void trial_note_untried(const struct rs_key *server, struct translation *t); /* it has weight 0, and no trial can tell why */
