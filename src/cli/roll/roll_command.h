/* The operator's command, which `sluice roll` runs for each server. No shell takes part. */
#pragma once
#include "base/text.h"
#include "cli/roll/invoker.h"
#include "core/drain/operator_drain.h"

#include <signal.h>
#include <sys/resource.h>

struct roll_command {
	char *const *words; /* with placeholders; borrowed */
	size_t n;
	struct invoker invoker;
	/* As sluice got them. Waits and probes change both. */
	sigset_t blocked;
	struct rlimit files;
};
bool roll_command_has_placeholder(const struct roll_command *command);
bool roll_command_may_reboot(const struct roll_command *command); /* a guess from its words, only for advice */
/* Sets the members after n; call it before any wait or probe. Free with invoker_fini(), also after an error. */
MUST_CHECK int roll_command_prepare(struct roll_command *command, struct err *err);

enum command_end {
	COMMAND_SUCCEEDED,
	COMMAND_DISCONNECTED, /* exit code 255, which ssh also gives if the server reboots */
	COMMAND_FAILED,
	COMMAND_NOT_STARTED,
};
/* Shows the command, runs it, and waits for its end, also after a signal. Unless it succeeds, ret_why has a sentence. */
enum command_end roll_command_run(const struct roll_command *command, const struct backend *server, struct err *ret_why);

void shell_add_word(struct text *line, const char *word); /* after a blank, and quoted if a shell needs that */
