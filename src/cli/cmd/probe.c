/* `sluice probe`: the daemon's health as an exit code, for the probes of a pod and for VRRP. */
#include "cli/cmd/commands.h"

#include "base/mono.h"
#include "cli/client.h"
#include "cli/screen.h"
#include "cli/drain/waiting.h"
#include "core/model/types.h"
#include "ownership/machine.h"
#include "ownership/watch_file.h"
#include "serve/status_json.h"

#include <errno.h>
#include <jansson.h>
#include <netdb.h>
#include <resolv.h>
#include <string.h>
#include <sys/time.h>

#define AGAIN_MS 200
#define TELL_MS 60000
#define CONNECT_S 4 /* enough for a second try */
#define DNS_NAME "kubernetes.default.svc.cluster.local"

struct probe_options {
	const char *run_dir, *output, *timeout;
};

static int probe_connection(const char *target, struct err *err)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
	const struct timeval limit = { .tv_sec = CONNECT_S };
	CLEANUP(free_p) char *port = NULL;
	CLEANUP(close_p) int fd = -1;
	struct addrinfo *to;
	char ip[IP_TEXT];
	struct rs_key key;
	int r = 0;

	if (rs_parse(target, &key) < 0)
		return -EINVAL;
	port = xfmt("%u", key.port);
	if (getaddrinfo(ip_format(&key.ip, ip), port, &hints, &to) != 0)
		return -EINVAL;
	fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) < 0 ||
	    connect(fd, to->ai_addr, to->ai_addrlen) < 0)
		r = err_set(err, -EIO, "connect to %s: %s", target, strerror(errno == EINPROGRESS ? ETIMEDOUT : errno));
	freeaddrinfo(to);
	return r;
}

/* "No such name" is an answer too. */
static int probe_dns(struct err *err)
{
	unsigned char query[NS_PACKETSZ], response[NS_PACKETSZ];
	int n;

	if (res_init() < 0)
		return err_set(err, -EIO, "/etc/resolv.conf cannot be read");
	_res.retrans = CONNECT_S / 2;
	_res.retry = 2;
	n = res_mkquery(ns_o_query, DNS_NAME, ns_c_in, ns_t_a, NULL, 0, NULL, query, sizeof(query));
	if (n < 0 || res_send(query, n, response, sizeof(response)) < 0)
		return err_set(err, -EIO, "each name server of /etc/resolv.conf is silent, or fails a query for " DNS_NAME);
	return 0;
}

/* Does a sluice that watches leave the node as it is meant to be? */
static bool is_as_meant(const char *reason)
{
	return strcmp(reason, ownership_reason_word(REASON_PROXY_WORKS)) == 0 ||
	       strcmp(reason, ownership_reason_word(REASON_AVOIDED)) == 0;
}

/* NULL: this probe does not ask the daemon. */
static const char *path_of(const char *what)
{
	if (strcmp(what, "live") == 0)
		return LIVE_PATH;
	if (strcmp(what, "ready") == 0 || strcmp(what, "up") == 0)
		return READY_PATH;
	if (strcmp(what, "complete") == 0)
		return COMPLETE_PATH;
	if (strcmp(what, "fit") == 0)
		return FIT_PATH;
	return NULL;
}

/* ret_state: always set. owned: json_decref() */
static int probe_sluice(const char *run_dir, const char *what, json_t **ret_state, struct err *err)
{
	json_t *answer, *state = watch_file_read(run_dir);
	const bool live = strcmp(what, "live") == 0;
	int r;

	(void)json_object_del(state, WATCH_FLAGS);
	*ret_state = state;
	if (state && (live || (strcmp(what, "up") == 0 && is_as_meant(member_text(state, "reason")))))
		return 0;
	if (state)
		return err_set(err, -EAGAIN, "does not serve yet: %s", member_text(state, "text"));
	r = client_get(run_dir, path_of(what), NULL, &answer, err);
	if (r == 0)
		json_decref(answer);
	*ret_state = json_pack("{s:s, s:o}", "state", r == 0 ? "serving" : "not-serving",
			       "text", status_word(r == 0 ? "sluice serves this node" : err->text));
	return r;
}

/* ret_state: as for probe_sluice(). -EINVAL: there is no such probe. */
static int probe_once(const char *run_dir, const char *what, json_t **ret_state, struct err *err)
{
	int r;

	if (path_of(what))
		return probe_sluice(run_dir, what, ret_state, err);
	r = strcmp(what, "dns") == 0 ? probe_dns(err) : probe_connection(what, err);
	*ret_state = json_pack("{s:s}", "state", r == 0 ? "connected" : "failed");
	return r;
}

static int run(void *target, const char *const *args, size_t n)
{
	const struct probe_options *o = target;
	const char *what = n ? args[0] : "";
	struct text text = { 0 };
	struct err err = { "" };
	int64_t timeout_ms;
	struct mono end, tell_at = MONO_NEVER;
	json_t *state;
	int r;

	if (!timeout_take("probe", o->timeout, &timeout_ms))
		return EXIT_USAGE;
	end = mono_after(mono_now(), timeout_ms);
	if (strcmp(what, "fit") == 0 && isatty(STDERR_FILENO)) /* the only one that takes minutes */
		tell_at = mono_now();
	while ((r = probe_once(o->run_dir, what, &state, &err)) < 0 && r != -EINVAL && !mono_reached(end, mono_now())) {
		json_decref(state);
		if (mono_reached(tell_at, mono_now())) {
			say("waiting: %s", err.text);
			tell_at = mono_after(mono_now(), TELL_MS);
		}
		(void)usleep(AGAIN_MS * 1000);
	}
	if (r == -EINVAL) {
		json_decref(state);
		return say_usage("probe", "give what to ask: sluice probe ready|live|up|complete|fit|dns|ADDR:PORT");
	}
	if (strcmp(o->output, "json") == 0) {
		status_add_json(&text, JSON_COMPACT, json_incref(state));
		text_add(&text, "\n");
	}
	json_decref(state);
	return put_text(&text) != EXIT_DONE ? EXIT_FAILED : r < 0 ? say_failed(&err) : EXIT_DONE;
}

static const struct option_row rows[] = {
	{ "run-dir", 0, OPTION_TEXT, 0, offsetof(struct probe_options, run_dir), "DIR", "/run/sluice", NULL,
	  "run directory of the daemon to talk to" },
	{ "output", 'o', OPTION_TEXT, 0, offsetof(struct probe_options, output), "FORMAT", "text", "text|json",
	  "json: also print the state, for scripts" },
	{ "timeout", 0, OPTION_TEXT, 0, offsetof(struct probe_options, timeout), "TIME", "0s", NULL,
	  "keep asking for this long, as after a start" },
	{ 0 },
};

const struct command command_probe = {
	.name = "probe",
	.args = "ready|live|up|complete|fit|dns|ADDR:PORT",
	.max_args = 1,
	.brief = "tell by the exit code whether sluice serves",
	.text = "live: sluice keeps up with changes, as for /livez. ready: and the kernel has had all Services since its start.\n"
		"up: it is ready, or watches while kube-proxy serves. ADDR:PORT: a TCP connection from this node is accepted.\n"
		"complete: at some time since the boot, sluice has read and applied all its files; for a weighted VRRP script.\n"
		"fit: with --bind-mode=bgp, this director asks the router for the traffic of all its addresses.\n"
		"dns: a name server of /etc/resolv.conf answers.\n"
		"Exit code 0: yes; 1: no, with the reason. It asks at sluice's own socket, so it needs no health address.",
	.options.rows = rows,
	.size = sizeof(struct probe_options),
	.run = run,
};
