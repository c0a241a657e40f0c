/* `sluice take-over` and `sluice hand-back`: check their options, and become the installed script director-switch. */
#include "cli/cmd/commands.h"

#include "cli/export/machine.h"

#include <errno.h>
#include <libgen.h>
#include <net/if.h>

#define SCRIPT "share/sluice/director-switch" /* below the prefix of this program */
#define SYNC_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:-"

struct switch_options {
	bool dry_run, force;
	const char *sync;
};

/* The script gets none of the caller's variables: sudo may have started this process. */
static int become_script(const char *command, const struct switch_options *o)
{
	CLEANUP(free_p) char *program = realpath("/proc/self/exe", NULL), *script = NULL;
	CLEANUP(free_p) char *sync = xfmt("CONNECTION_SYNC=%s", o->sync ? o->sync : "");
	const char *user = getenv("SUDO_USER") ? getenv("SUDO_USER") : getenv("DOAS_USER");
	CLEANUP(free_p) char *invoker = xfmt("INVOKER=%s", user ? user : "root");
	const char *const variables[] = { sync, invoker,
					  o->dry_run ? "DRY_RUN=1" : "DRY_RUN=", o->force ? "FORCE=1" : "FORCE=", NULL };

	if (machine_is_kubernetes_node() && !o->force) {
		say("this is a Kubernetes node: use `kubectl sluice %s`. If it is a director with keepalived, add --force",
		    command);
		return EXIT_FAILED;
	}
	if (geteuid() != 0) {
		say("`sluice %s` needs root", command);
		return EXIT_FAILED;
	}
	script = xfmt("%s/" SCRIPT, program ? dirname(dirname(program)) : "/usr");
	(void)execle(script, script, command, (char *)NULL, variables);
	say("%s: %s. Install the package or the archive, and run its sluice", script, strerror(errno));
	return EXIT_FAILED;
}

static int take_over(void *target, const char *const *args, size_t n)
{
	const struct switch_options *o = target;
	struct sync_daemon sync;

	if (o->sync && *o->sync) {
		if (o->sync[strspn(o->sync, SYNC_CHARS)] || sync_daemon_parse(o->sync, &sync) < 0)
			return say_usage("take-over", "option --connection-sync: \"%s\" is not DEVICE or DEVICE:ID", o->sync);
		if (!if_nametoindex(sync.device))
			return say_usage("take-over", "option --connection-sync: this machine has no device %s", sync.device);
	}
	return become_script("take-over", o);
}

static int hand_back(void *target, const char *const *args, size_t n)
{
	return become_script("hand-back", target);
}

/* hand-back has all but the first. */
static const struct option_row rows[] = {
	{ "connection-sync", 0, OPTION_TEXT, 0, offsetof(struct switch_options, sync), "DEVICE[:ID]", NULL, NULL,
	  "share connections with the other director over this device, if keepalived shares none" },
	{ "dry-run", 0, OPTION_BOOL, 0, offsetof(struct switch_options, dry_run), NULL, NULL, NULL,
	  "only check, and change nothing" },
	{ "force", 0, OPTION_BOOL, 0, offsetof(struct switch_options, force), NULL, NULL, NULL,
	  "accept the risks that the command has listed" },
	{ 0 },
};

const struct command command_take_over = {
	.name = "take-over",
	.brief = "move this director's virtual servers from keepalived to sluice",
	.text = "Exports keepalived's virtual servers to /etc/sluice, unless that has files, starts sluice, and hides the\n"
		"virtual servers from keepalived, which still does VRRP. Cuts no connection, and does not edit keepalived.conf.\n"
		"Run it on the standby first. A failed switch is undone, and an interrupted one can be repeated.\n"
		"For a cluster, use `kubectl sluice take-over`.",
	.options.rows = rows,
	.size = sizeof(struct switch_options),
	.run = take_over,
};

const struct command command_hand_back = {
	.name = "hand-back",
	.brief = "return this director's virtual servers to keepalived",
	.text = "Stops and disables sluice, and lets keepalived load the virtual servers in keepalived.conf again. Cuts no\n"
		"connection. Run it on the standby first. A failed switch is undone, and an interrupted one can be repeated.\n"
		"For a cluster, use `kubectl sluice hand-back`.",
	.options.rows = rows + 1,
	.size = sizeof(struct switch_options),
	.run = hand_back,
};
