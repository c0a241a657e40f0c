/* `sluice cleanup`: removes from the node what sluice made there.
 *
 * IPVS keeps closed connections after a hand-over. When it forgets one, Linux deletes the conntrack entry with its addresses
 * and ports, even if that belongs to a new connection through kube-proxy's rules by then. */
#include "cli/cmd/commands.h"

#include "daemon/cleanup.h"
#include "kernel/filter/proxy_tables.h"
#include "kernel/ipvs/table_file.h"
#include "ownership/proxy_probe.h"
#include "serve/status_json.h"

#include <errno.h>
#include <jansson.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>

/* The pause between two tries grows with the wait: kube-proxy is there within seconds, and connections may last for days. */
#define PAUSE_SHARE 20
#define PAUSE_MIN_MS 100
#define PAUSE_MAX_MS 60000

struct command_options {
	struct cleanup_options cleanup; /* first: the rows use its offsets */
	bool proxy_tables;
	const char *output;
};

static bool is_json(const struct command_options *o)
{
	return strcmp(o->output, "json") == 0;
}

/* One line. Takes value. Returns an enum exit_code. */
static int put_json(json_t *value)
{
	struct text text = { 0 };

	status_add_json(&text, JSON_COMPACT, value);
	text_add(&text, "\n");
	return put_text(&text);
}

static int remove_proxy_tables(const struct command_options *o)
{
	CLEANUP(text_fini) struct text text = { 0 };
	struct proxy_probe probe = { 0 };
	struct err err = { "" };
	json_t *removed;
	int rc = 0;

	proxy_probe_wait(&probe);
	if (probe.health == PROXY_WORKS) {
		say("kube-proxy runs (port %u), and needs its tables: stop it first", probe.port);
		return EXIT_FAILED;
	}
	removed = json_array();
	for (int v6 = 0; v6 < 2 && rc >= 0; v6++) {
		const char *family = v6 ? "ip6" : "ip";

		rc = proxy_table_remove(v6 ? AF_INET6 : AF_INET, &err);
		if (rc < 0)
			say("table %s kube-proxy: %s", family, err.text);
		else
			text_add(&text, "table %s kube-proxy: %s\n", family, rc ? "removed" : "there is none");
		if (rc > 0)
			(void)json_array_append_new(removed, json_string(family));
	}
	if ((is_json(o) ? put_json(json_pack("{s:O}", "removed", removed)) : put(text_str(&text))) != EXIT_DONE)
		rc = -EIO;
	json_decref(removed);
	return rc < 0 ? EXIT_FAILED : EXIT_DONE;
}

/* As with `ip netns exec`, or in `make run`. A pod's first process is in the pod's own network. */
static bool is_in_inner_network(void)
{
	struct stat own, first;

	return stat("/proc/self/ns/net", &own) == 0 && stat("/proc/1/ns/net", &first) == 0 && own.st_ino != first.st_ino;
}

/* The file is for the whole machine, which may still have a sluice.
 * A file that stays does no harm, so it is no failure. JSON has only the outcomes. */
static void remove_table_file(const struct command_options *o)
{
	struct err err;
	int rc;

	if (is_in_inner_network())
		return;
	rc = table_file_remove(&err);
	if (rc < 0)
		say("module option: " TABLE_FILE " stays: %s", err.text);
	else if (rc && !is_json(o))
		(void)!put("module option: " TABLE_FILE " removed\n");
}

/* Prints the outcome, unless it is the same as the last one. */
static int try_once(const struct command_options *o, char **last)
{
	const struct cleanup_options *options = &o->cleanup;
	CLEANUP(text_fini) struct text report = { 0 };
	struct err err = { "" };
	const int rc = cleanup(options, &report, &err);
	const char *outcome = rc < 0 ? err.text : text_str(&report);

	if (*last && strcmp(*last, outcome) == 0)
		return rc;
	free(*last);
	*last = xstrdup(outcome);
	if (is_json(o))
		return put_json(json_pack("{s:s, s:o?}", "state", cleanup_word(rc), "text", json_string(outcome))) ? -EIO : rc;
	if (rc == -EBUSY && options->wait)
		say("waiting until sluice has stopped");
	else if (rc == -EBUSY)
		say("%s: stop it first, or it will restore everything (--force cleans up anyway)", err.text);
	else if (rc < 0)
		say("%s", err.text);
	return report.n && put_text(&report) != EXIT_DONE ? -EIO : rc;
}

static int run(void *target, const char *const *args, size_t n)
{
	const struct command_options *o = target;
	const struct cleanup_options *options = &o->cleanup;
	CLEANUP(free_p) char *last = NULL;
	int64_t pause_ms = PAUSE_MIN_MS;

	if (options->wait && !options->hand_over)
		return say_usage("cleanup", "--wait is for --hand-over: without that, the command cuts connections at once");
	if (o->proxy_tables && options->hand_over)
		return say_usage("cleanup", "--kube-proxy-tables and --hand-over do not go together");
	if (o->proxy_tables)
		return remove_proxy_tables(o);
	if (options->hand_over) /* first: `kubectl sluice hand-back` runs this in a pod that can do nothing else */
		remove_table_file(o);
	for (;;) {
		const int rc = try_once(o, &last);

		if (!options->hand_over && rc >= 0)
			remove_table_file(o);
		if (!options->wait || (rc != -EBUSY && rc != -EAGAIN && rc != CLEANUP_LATER))
			return rc ? EXIT_FAILED : EXIT_DONE;
		(void)poll(NULL, 0, (int)pause_ms);
		if (pause_ms < PAUSE_MAX_MS)
			pause_ms += pause_ms / PAUSE_SHARE;
	}
}

static const struct option_row rows[] = {
	{ "force", 0, OPTION_BOOL, 0, offsetof(struct cleanup_options, force), NULL, NULL, NULL,
	  "clean up even if sluice is running; with --hand-over, even if kube-proxy has no rules yet" },
	{ "hand-over", 0, OPTION_BOOL, 0, offsetof(struct cleanup_options, hand_over), NULL, NULL, NULL,
	  "return to kube-proxy or keepalived: remove only what it cannot take over (packet filter, journal); "
	  "cuts no connection" },
	{ "wait", 0, OPTION_BOOL, 0, offsetof(struct cleanup_options, wait), NULL, NULL, NULL,
	  "with --hand-over: wait until sluice has stopped, kube-proxy has its rules, and nothing stays for connections" },
	{ "kube-proxy-tables", 0, OPTION_BOOL, 0, offsetof(struct command_options, proxy_tables), NULL, NULL, NULL,
	  "remove nothing of sluice's, but the tables that kube-proxy's nftables mode has left" },
	{ "ipvs-device", 0, OPTION_TEXT, 0, offsetof(struct cleanup_options, device), "NAME", "kube-ipvs0", NULL,
	  "dummy device to clean up if no journal names one" },
	{ "run-dir", 0, OPTION_TEXT, 0, offsetof(struct cleanup_options, run_dir), "DIR", "/run/sluice", NULL, "run directory of the daemon" },
	{ "output", 'o', OPTION_TEXT, 0, offsetof(struct command_options, output), "FORMAT", "text", "text|json",
	  "json: a line for each outcome, for scripts" },
	{ 0 },
};

const struct command command_cleanup = {
	.name = "cleanup",
	.brief = "remove everything that sluice left in the kernel",
	.text = "Removes everything that sluice's journal lists: virtual servers with their connections, service addresses, their device and\n"
		"the packet filter. Restores the sysctls that sluice changed. Does not touch what other programs made. Prints one line for\n"
		"each kind of object. Exit code 1 if something could not be removed.",
	.options.rows = rows,
	.size = sizeof(struct command_options),
	.run = run,
};
