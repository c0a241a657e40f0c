/* `sluice export`: prints the kernel's IPVS table as manifests, whichever program has made it. */
#include "cli/cmd/commands.h"

#include "cli/export_losses.h"
#include "cli/export_text.h"
#include "cli/keepalived_conf.h"
#include "kernel/linux/linux.h"

#include <string.h>

#define IPVS_FILE "/proc/net/ip_vs"
#define KEEPALIVED_FILE "/etc/keepalived/keepalived.conf"

struct export_options {
	const char *from;
	bool vrrp_only;
};

static int print_vrrp(const char *path)
{
	CLEANUP(text_fini) struct text rest = { 0 };
	struct err err;

	if (keepalived_conf_read(path, NULL, NULL, &rest, &err) < 0) {
		say("%s: remove the virtual servers yourself", err.text);
		return EXIT_FAILED;
	}
	return put(text_str(&rest));
}

/* Returns false if something is lost. */
static bool note_losses(const char *from, struct text *ret_notes)
{
	static const char *const usual[] = { KEEPALIVED_FILE, "/etc/ha.d/ldirectord.cf", "/etc/ha.d/conf/ldirectord.cf",
					     "/etc/ldirectord.cf" };
	bool complete = true, found = false;

	if (from && *from)
		return export_losses(from, ret_notes);
	for (size_t i = 0; i < ARRAY_SIZE(usual); i++) {
		if (access(usual[i], F_OK) < 0)
			continue;
		found = true;
		complete = export_losses(usual[i], ret_notes) && complete;
	}
	if (!found)
		text_add(ret_notes, "If keepalived or ldirectord made this table, name its file with --from: it may have scripts "
				    "and checks that would be lost.\n");
	return complete;
}

static int run(void *target, const char *const *args, size_t n)
{
	const struct export_options *o = target;
	CLEANUP(survey_fini) struct survey survey = { 0 };
	CLEANUP(text_fini) struct text manifests = { 0 }, losses = { 0 }, notes = { 0 };
	struct err err = { "" };
	bool complete;
	int code;

	if (o->vrrp_only)
		return print_vrrp(o->from && *o->from ? o->from : KEEPALIVED_FILE);
	if (!kernel_linux_net_admin()) {
		say("`sluice export` needs CAP_NET_ADMIN: run it as root");
		return EXIT_FAILED;
	}
	if (access(IPVS_FILE, F_OK) == 0 && survey_read(&survey, &err) < 0)
		return say_failed(&err);
	if (!survey.list.n) {
		say("IPVS has no virtual server: export its table while keepalived, ldirectord or ipvsadm has filled it");
		return EXIT_FAILED;
	}
	complete = note_losses(o->from, &losses);
	complete = export_text(&survey, text_str(&losses), &manifests, &notes) && complete;
	code = put(text_str(&manifests));
	for (const char *line = text_str(&notes), *end; !isatty(STDOUT_FILENO) && (end = strchr(line, '\n')); line = end + 1)
		say("%.*s", (int)(end - line), line);
	return complete ? code : EXIT_FAILED;
}

static const struct option_row rows[] = {
	{ "from", 0, OPTION_TEXT, 0, offsetof(struct export_options, from), "FILE", NULL, NULL,
	  "the configuration of keepalived or ldirectord, if it is not in its usual place" },
	{ "vrrp-only", 0, OPTION_BOOL, 0, offsetof(struct export_options, vrrp_only), NULL, NULL, NULL,
	  "instead, print keepalived's configuration without its virtual servers" },
	{ 0 },
};

const struct command command_export = {
	.name = "export",
	.brief = "print the kernel's IPVS table as manifests",
	.text = "Prints a Service and its EndpointSlices for each virtual server of keepalived, ldirectord or ipvsadm:\n"
		"forwarding, scheduler, persistence, servers and weights. Changes nothing. With this file, sluice takes the\n"
		"table over as it is. Add health checks and the servers that are out of service: the table does not have them.\n"
		"Exit code 1 if something in the table or in the old configuration would be lost, such as a script;\n"
		"comments and messages name it.",
	.options.rows = rows,
	.size = sizeof(struct export_options),
	.run = run,
};
