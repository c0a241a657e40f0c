/* The command line of the sluice that runs on this node, for `plan` and `config`. */
#pragma once
#include "options/config.h"

struct json_t;

/* As config_flags_json() of the daemon. Gives up after a few seconds, because neither command needs a daemon.
 * -ENOENT: none serves or watches in run_dir. owned: json_decref(*ret) */
MUST_CHECK int daemon_options_get(const char *run_dir, struct json_t **ret, struct err *err);

/* Was this command given an option of `run` other than --run-dir? */
bool daemon_options_given(const struct config *config);

/* Sets those of the daemon's options that config was not given itself; its own flags also override the daemon's --config.
 * Says notice, and the resulting command line. Call it before config_check(). Returns 1 if it has, 0 if no daemon tells its
 * options, or a negative errno. */
MUST_CHECK int daemon_options_take(struct config *config, const char *command, const char *notice, struct err *err);

/* Prints "sluice COMMAND FLAGS…" to standard error, on one line that a shell accepts. */
void daemon_options_say(const char *command, const struct json_t *flags);
