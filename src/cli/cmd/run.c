/* `sluice run`: checks the options and starts the daemon. */
#include "cli/cmd/commands.h"

#include "base/log.h"
#include "daemon/process.h"
#include "daemon/run.h"
#include "daemon/sources.h"
#include "options/config_watch.h"

#include <fcntl.h>
#include <unistd.h>

/* A socket or file would get the number of a closed one, and with it the log. libuv aborts when it closes such a descriptor. */
static void open_standard_descriptors(void)
{
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		if (fcntl(fd, F_GETFD) < 0)
			(void)!open("/dev/null", O_RDWR); /* it gets the lowest free number */
}

static int start(const struct config *config, struct err *err)
{
	struct err warning;

	log_json(config_logs_json(config)); /* also for errors before the event loop */
	if (config->init_only)
		return daemon_run(config, err);
	(void)!process_oom_score("/proc", config->oom_score_adj, &warning); /* while it still can; the daemon reports a failure */
	if (process_drop_capabilities(&warning) < 0)
		log_warn("%s: sluice keeps those that it was started with", warning.text);
	return daemon_run(config, err);
}

static int run(void *target, const char *const *args, size_t n)
{
	CLEANUP(config_fini_p) struct config *config = target;
	struct err err = { "" };
	int r;

	if (config_check(config, CONFIG_RUN, &err) < 0)
		return say_usage("run", "%s", err.text);
	if (!config->init_only && sources_check(config, &err) < 0)
		return say_usage("run", "%s. With systemd, add options to " UNIT_FILE ", and run " UNIT_RESTART, err.text);
	open_standard_descriptors();
	log_begin_backlog(); /* while it has the capability to open another user's terminal */
	r = start(config, &err);
	if (r < 0)
		log_error("%s", err.text); /* logged, not said: log collectors need it in the format of the other lines */
	log_end_backlog();
	return r < 0 ? EXIT_FAILED : EXIT_DONE;
}

const struct command command_run = {
	.name = "run",
	.brief = "run the service proxy in the foreground",
	.text = "Keeps this node's IPVS table, service addresses and packet filter up to date with the Services, until SIGTERM or Ctrl-C.\n"
		"The kernel keeps its state then, and the next start continues from it. SIGHUP reads the sources again. Each change of the\n"
		"kernel is logged to standard error. Needs root.",
	.options = { .rows = config_rows, .groups = config_groups, .only = CONFIG_RUN },
	.parse = config_parse,
	.size = sizeof(struct config),
	.run = run,
};
