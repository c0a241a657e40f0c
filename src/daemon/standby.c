/* The time in which sluice only watches. It opens no port and changes nothing, except that it removes what an earlier sluice
 * has left in kube-proxy's way. While kube-proxy runs, it does not ask the API server either. */
#include "daemon/standby.h"

#include "base/text.h"
#include "core/doctor/doctor.h"
#include "daemon/cleanup.h"
#include "daemon/run.h"
#include "daemon/standby_file.h"
#include "daemon/standby_verdict.h"
#include "kernel/inspect/host_info.h"
#include "kernel/inspect/kube_proxy.h"
#include "options/config_watch.h"
#include "store/journal.h"

#include <errno.h>
#include <jansson.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <string.h>

#define LOOK_MS 200         /* whether the proxy's process is still there */
#define PAUSE_SHARE 10      /* other looks cost more, so their pause grows with the time since the last change … */
#define PAUSE_MAX_MS 10000  /* … up to this */
#define ALARM_MS 60000      /* without any proxy */

struct standby {
	const struct config *config;
	struct kube_asker asker;
	struct standby_file file;
	struct standby_facts facts;
	struct kube_claims claims;
	struct err no_answer;
	enum standby_reason reason;
	struct host_info_process proxy; /* pid 0: none, or not identified */
	struct mono changed;            /* when a proxy came or went */
	struct mono hand_over_at;
	const char *hand_over;          /* cleanup_word() of the last try; NULL: sluice has left nothing */
	char *hand_over_text, *logged;  /* owned */
	bool alarmed;
};

static volatile sig_atomic_t stopped;

static void on_stop(int signum)
{
	stopped = 1;
}

static bool has_journal(const struct standby *s)
{
	CLEANUP(free_p) char *device = journal_peek_device(s->config->run_dir);

	return device != NULL;
}

static int64_t pause_ms(const struct standby *s)
{
	const int64_t ms = (mono_now().ms - s->changed.ms) / PAUSE_SHARE;

	return ms < LOOK_MS ? LOOK_MS : ms < PAUSE_MAX_MS ? ms : PAUSE_MAX_MS;
}

static void read_rules(struct standby *s)
{
	struct host_info host;

	host_info_read_running(true, NULL, &host);
	s->facts.rules = doctor_sees_proxy_rules(&host.foreign, AF_INET) || doctor_sees_proxy_rules(&host.foreign, AF_INET6);
	s->facts.ours = has_journal(s) && (!s->facts.rules || host.foreign.own_nat[HOOK_PREROUTING]);
	host_info_fini(&host);
}

/* Inside another program (K3s), kube-proxy shows by its health port and its rules. Neither proves it alone. */
static void look_at_node(struct standby *s)
{
	struct host_info host = { 0 };
	bool at_work;

	if (s->proxy.pid && kube_proxy_lives(&s->proxy))
		return;
	kube_proxy_find_program(&host);
	s->proxy = host.kube_proxy;
	at_work = s->proxy.pid != 0;
	if (!at_work) {
		read_rules(s);
		kube_proxy_find_port(&host);
		at_work = s->facts.rules && host.health_port_taken && strcmp(host.health_port.name, "sluice") != 0;
		s->proxy = at_work ? host.health_port : s->proxy;
	}
	if (at_work != s->facts.at_work)
		s->changed = s->hand_over_at = mono_now();
	s->facts.at_work = at_work;
	s->facts.was_at_work |= at_work;
}

/* Fails only if no try can ever succeed. */
static int ask_cluster(struct standby *s, struct err *err)
{
	const int r = s->facts.at_work ? -EAGAIN : kube_claims_ask(&s->asker, s->facts.ours, &s->claims, &s->no_answer);

	s->facts.claims = r == 0 ? &s->claims : NULL;
	s->facts.alone_ms = mono_now().ms - s->changed.ms;
	return r == 0 || r == -EAGAIN ? 0 : err_set(err, r, "%s", s->no_answer.text);
}

/* sluice's rules come before kube-proxy's, and would freeze the node's Services. */
static void hand_over(struct standby *s)
{
	const struct cleanup_options options = { s->config->run_dir, s->config->device, .hand_over = true, .wait = true };
	CLEANUP(text_fini) struct text said = { 0 };
	struct err err = { "" };
	int r;

	if (!mono_reached(s->hand_over_at, mono_now()))
		return;
	s->hand_over_at = mono_after(mono_now(), pause_ms(s));
	if (!has_journal(s)) {
		s->hand_over = NULL;
		return;
	}
	s->hand_over = "waiting";
	if (!s->facts.at_work)
		return;
	r = cleanup(&options, &said, &err);
	if (r < 0)
		text_add(&said, "%s\n", err.text);
	for (size_t i = 0; i < said.n; i++) /* into one line */
		if (said.s[i] == '\n')
			said.s[i] = i + 1 < said.n ? ';' : 0;
	s->hand_over = r ? cleanup_word(r) : NULL;
	if (!s->hand_over_text || strcmp(s->hand_over_text, text_str(&said)) != 0)
		log_line(r && strcmp(cleanup_word(r), "failed") == 0 ? LOG_ERROR : LOG_INFO, "hand-over state=%s: %s",
			 cleanup_word(r), text_str(&said));
	free(s->hand_over_text);
	s->hand_over_text = xstrdup(text_str(&said));
}

/* owned: free() */
static char *sentence(const struct standby *s)
{
	const char *more = s->reason == STANDBY_EXPECTED ? s->claims.claimant :
			   s->reason == STANDBY_NO_ANSWER ? s->no_answer.text : "";

	return xfmt("%s%s%s", standby_text(s->reason), *more ? ": " : "", more);
}

/* With its command line, by which `kubectl sluice take-over` finds its settings. */
static json_t *proxy_json(const struct host_info_process *proxy)
{
	CLEANUP(text_fini) struct text line = { 0 };
	json_t *words;

	if (!proxy->pid)
		return NULL;
	words = json_array();
	if (strcmp(proxy->name, "kube-proxy") == 0)
		kube_proxy_command_line(proxy, &line);
	for (size_t at = 0; at < line.n; at += strlen(line.s + at) + 1)
		(void)json_array_append_new(words, json_string(line.s + at));
	return json_pack("{s:i, s:o?, s:o}", "pid", proxy->pid, "program", json_string(proxy->name), "command", words);
}

static int tell(struct standby *s, struct err *err)
{
	CLEANUP(free_p) char *text = sentence(s);
	const bool alarm = !s->facts.at_work && s->facts.alone_ms >= ALARM_MS;

	if (!s->logged || strcmp(s->logged, text) != 0)
		log_info("standby reason=%s: %s", standby_word(s->reason), text);
	free(s->logged);
	s->logged = xstrdup(text);
	if (alarm && !s->alarmed) {
		log_error("this node has had no service proxy for a minute: %s", text);
		kube_claims_warn(&s->asker, "NoServiceProxy", text);
	}
	s->alarmed = alarm;
	return standby_file_write(&s->file, json_pack(
		"{s:s, s:s, s:o?, s:o?, s:s?, s:o?}", "state", "watching", "reason", standby_word(s->reason),
		"text", json_string(text), "proxy", proxy_json(&s->proxy), "handOver", s->hand_over,
		"handOverText", s->hand_over && s->hand_over_text ? json_string(s->hand_over_text) : NULL), err);
}

/* Returns when sluice may serve, or after a signal. */
static int watch(struct standby *s, struct err *err)
{
	int r = 0;

	(void)signal(SIGTERM, on_stop);
	(void)signal(SIGINT, on_stop);
	(void)signal(SIGHUP, SIG_IGN);
	s->changed = s->hand_over_at = mono_now();
	while (r == 0 && !stopped) {
		look_at_node(s);
		r = ask_cluster(s, err);
		s->reason = standby_judge(&s->facts);
		if (r < 0 || standby_serves(s->reason))
			break;
		hand_over(s);
		r = tell(s, err);
		if (!stopped)
			(void)poll(NULL, 0, s->proxy.pid ? LOOK_MS : (int)pause_ms(s));
	}
	standby_file_close(&s->file);
	free(TAKE(s->logged));
	return r;
}

int standby_run(const struct config *config, struct err *err)
{
	CLEANUP(free_p) char *node = NULL;
	struct standby s = { .config = config, .file = { .run_dir = config->run_dir, .fd = -1 } };
	struct config_watch log_settings;
	int r = config_node(config, &node, err);

	config_watch_init(&log_settings, config);
	(void)signal(SIGPIPE, SIG_IGN);
	s.asker = (struct kube_asker){ config->kubeconfig, config->master, node, config->api_direct };
	s.facts.if_alone = strcmp(config->serve, "if-alone") == 0;
	while (r == 0 && (r = watch(&s, err)) == 0 && !stopped) {
		log_info("serve reason=%s: %s", standby_word(s.reason), standby_text(s.reason));
		r = daemon_run(config, err);
		if (r != DAEMON_HANDED_BACK && r != DAEMON_DISPLACED)
			break;
		if (r == DAEMON_DISPLACED)
			kube_claims_warn(&s.asker, "KubeProxyReturned", "kube-proxy has started beside sluice, which hands the "
					 "node over to it; `kubectl sluice take-over` replaces it again");
		(void)malloc_trim(0);
		r = 0;
	}
	free(s.hand_over_text);
	return r;
}
