/* `sluice run-checks`: the process that runs scripts. It has no options, so that a user of sudo cannot choose what runs. */
#include "cli/cmd/commands.h"

#include "check/runner.h"
#include "core/model/check_spec.h"
#include "daemon/systemd.h"

static int run(void *target, const char *const *args, size_t n)
{
	CLEANUP(close_p) int listener = -1;
	struct err err;

	if (geteuid() != 0) {
		say("`sluice run-checks` needs root");
		return EXIT_FAILED;
	}
	listener = runner_listen(&err);
	if (listener < 0)
		return say_failed(&err);
	say("ready to run the scripts in " SCRIPT_FOLDER);
	(void)systemd_notify("READY=1");
	(void)!runner_serve(listener, &err);
	return say_failed(&err);
}

static const struct option_row rows[] = { { 0 } };

const struct command command_run_checks = {
	.name = "run-checks",
	.brief = "run the scripts of health checks for the daemon",
	.text = "Runs " SCRIPT_FOLDER "/NAME ADDRESS PORT for each `health-check: script://NAME`, until it is stopped.\n"
		"systemd starts it as sluice-check.service if that folder has files. Needs root.",
	.options.rows = rows,
	.size = 1,
	.run = run,
};
