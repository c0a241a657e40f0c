/* While sluice watches, it opens no port and changes nothing, except that it removes what it has left in kube-proxy's way.
 * While kube-proxy serves, it does not ask the API server either. */
#include "ownership/supervisor.h"

#include "base/jitter.h"
#include "daemon/cleanup.h"
#include "daemon/run.h"
#include "options/config_watch.h"
#include "ownership/saved_state.h"
#include "ownership/watch_file.h"
#include "store/journal.h"

#include <errno.h>
#include <jansson.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <string.h>

/* A pause is a share of the time since the last change, within limits. */
#define PAUSE_MIN_MS 200
#define NODE_PAUSE_SHARE 20
#define NODE_PAUSE_MAX_MS 5000
#define API_PAUSE_SHARE 3
#define API_PAUSE_MAX_MS 20000
#define ALARM_MS 60000 /* without any proxy */

struct supervisor {
	const struct config *config;
	struct ownership machine;
	struct ownership_facts facts;
	struct proxy_probe probe;
	struct proxy_rules_reader reader;
	struct kube_asker asker;
	struct kube_claims claims;
	struct err no_answer;
	struct watch_file file;
	struct mono changed; /* the state, or kube-proxy's health */
	struct mono ask_at;
	const char *hand_over;         /* cleanup_word() of the last try; NULL: sluice has left nothing */
	char *hand_over_text, *logged; /* owned */
	bool alarmed, save_failed;
};

static volatile sig_atomic_t stopped;

static void on_stop(int signum)
{
	stopped = 1;
}

static bool has_journal(const struct supervisor *s)
{
	CLEANUP(free_p) char *device = journal_peek_device(s->config->run_dir);

	return device != NULL;
}

static int pause_ms(const struct supervisor *s, int share, int max_ms)
{
	const int64_t ms = (mono_now().ms - s->changed.ms) / share;

	return ms < PAUSE_MIN_MS ? PAUSE_MIN_MS : ms < max_ms ? (int)ms : max_ms;
}

static void note_change(struct supervisor *s)
{
	s->changed = s->ask_at = mono_now();
}

static void save(struct supervisor *s)
{
	struct err err;
	const bool failed = saved_state_write(s->config->run_dir, &s->machine, &s->reader.rules, &err) < 0;

	if (failed && !s->save_failed)
		log_warn("%s: after a restart, sluice may not know that it has served this node", err.text);
	s->save_failed = failed;
}

/* Returns whether the state has changed. */
static bool step(struct supervisor *s, const struct ownership_facts *facts)
{
	const enum ownership_state was = s->machine.state;

	ownership_step(&s->machine, facts, mono_now());
	if (s->machine.state == was)
		return false;
	log_info("ownership state=%s was=%s", ownership_state_word(s->machine.state), ownership_state_word(was));
	note_change(s);
	return true;
}

/* The ports first: rules that are read after kube-proxy's end include its last write. */
static void poll_node(struct supervisor *s)
{
	enum proxy_health health = proxy_probe_ask(&s->probe);

	s->facts.rules_written = proxy_rules_read(&s->reader);
	s->facts.rules = proxy_rules_exist(&s->reader.rules);
	if (health == PROXY_WORKS && !s->facts.rules) {
		health = PROXY_FAILS;
		s->probe.failure = "the kernel has none of its rules";
	}
	if (health != s->facts.proxy)
		note_change(s);
	s->facts.proxy = health;
}

/* Fails only if no try can ever succeed. */
static int poll_cluster(struct supervisor *s, struct err *err)
{
	const bool labels_only = ownership_in_transit(s->machine.state);
	int r;

	if ((s->facts.proxy == PROXY_WORKS && !labels_only) || !mono_reached(s->ask_at, mono_now()))
		return 0;
	r = kube_claims_ask(&s->asker, labels_only, &s->claims, &s->no_answer);
	s->facts.claims = r == 0 ? &s->claims : NULL;
	s->ask_at = mono_after(mono_now(), jitter_add(pause_ms(s, API_PAUSE_SHARE, API_PAUSE_MAX_MS)));
	return r == 0 || r == -EAGAIN ? 0 : err_set(err, r, "%s", s->no_answer.text);
}

/* sluice's rules come before kube-proxy's, and would freeze the node's Services. */
static void hand_over(struct supervisor *s)
{
	const struct cleanup_options options = { s->config->run_dir, s->config->device, .hand_over = true, .wait = true };
	CLEANUP(text_fini) struct text said = { 0 };
	struct err err = { "" };
	int r;

	s->facts.shadowed = false;
	s->hand_over = has_journal(s) ? "waiting" : NULL;
	if (!s->hand_over || s->facts.proxy != PROXY_WORKS)
		return;
	r = cleanup(&options, &said, &err);
	s->facts.shadowed = r < 0;
	if (r < 0)
		text_add(&said, "%s\n", err.text);
	for (size_t i = 0; i < said.n; i++) /* into one line */
		if (said.s[i] == '\n')
			said.s[i] = i + 1 < said.n ? ';' : 0;
	s->hand_over = r ? cleanup_word(r) : NULL;
	if (!s->hand_over_text || strcmp(s->hand_over_text, text_str(&said)) != 0)
		log_line(strcmp(cleanup_word(r), "failed") == 0 ? LOG_ERROR : LOG_INFO, "hand-over state=%s: %s", cleanup_word(r),
			 text_str(&said));
	free(s->hand_over_text);
	s->hand_over_text = xstrdup(text_str(&said));
}

/* owned: free() */
static char *describe(const struct supervisor *s)
{
	const char *detail = "";

	if (s->machine.reason == REASON_NO_ANSWER)
		detail = s->no_answer.text;
	else if (s->facts.proxy == PROXY_FAILS)
		detail = s->probe.failure;
	else if (s->machine.state == STATE_YIELDING && s->facts.proxy == PROXY_ABSENT)
		detail = "it has written rules, and has yet to open its ports";
	else if (s->machine.reason == REASON_EXPECTED)
		detail = s->claims.claimant;
	return xfmt("%s%s%s", ownership_reason_text(s->machine.reason), *detail ? ": " : "", detail);
}

/* sluice sees no processes, so pid and command are empty. */
static json_t *proxy_json(const struct supervisor *s)
{
	if (s->facts.proxy == PROXY_ABSENT)
		return NULL;
	return json_pack("{s:n, s:s, s:[], s:i}", "pid", "program", "kube-proxy", "command", "port", s->probe.found.port);
}

static int report(struct supervisor *s, struct err *err)
{
	CLEANUP(free_p) char *text = describe(s);
	const char *reason = ownership_reason_word(s->machine.reason);
	const bool alarm = s->machine.reason != REASON_AVOIDED && mono_now().ms - s->machine.since.ms >= ALARM_MS;
	json_t *state;

	if (!s->logged || strcmp(s->logged, text) != 0)
		log_info("standby reason=%s: %s", reason, text);
	free(s->logged);
	s->logged = xstrdup(text);
	if (alarm && !s->alarmed) {
		log_error("this node has had no service proxy for a minute: %s", text);
		kube_claims_warn(&s->asker, "NoServiceProxy", text);
	}
	s->alarmed = alarm;
	state = json_pack("{s:s, s:s, s:s, s:o?, s:o?, s:s?, s:o?}", "state", "watching", "ownership",
			  ownership_state_word(s->machine.state), "reason", reason, "text", json_string(text), "proxy",
			  proxy_json(s), "handOver", s->hand_over, "handOverText",
			  s->hand_over && s->hand_over_text ? json_string(s->hand_over_text) : NULL);
	return watch_file_write(&s->file, state, err);
}

static void warn_of_return(const struct supervisor *s)
{
	static const char text[] = "kube-proxy has started beside sluice, which hands the node over to it; "
				   "`kubectl sluice take-over` replaces it again";

	log_error("%s", text);
	kube_claims_warn(&s->asker, "KubeProxyReturned", text);
}

static void sleep_until_next_poll(const struct supervisor *s)
{
	const int ms = pause_ms(s, NODE_PAUSE_SHARE, NODE_PAUSE_MAX_MS);
	const bool works = s->facts.proxy == PROXY_WORKS;

	(void)poll(NULL, 0, works ? PAUSE_MIN_MS : ms);
	if (works && !stopped)
		proxy_probe_wait(&s->probe, s->facts.shadowed ? ms - PAUSE_MIN_MS : NODE_PAUSE_MAX_MS);
}

/* Returns when sluice may serve, or after a signal. */
static int watch(struct supervisor *s, struct err *err)
{
	int r = 0;

	(void)signal(SIGTERM, on_stop);
	(void)signal(SIGINT, on_stop);
	(void)signal(SIGHUP, SIG_IGN);
	while (r == 0 && !stopped) {
		bool changed;

		poll_node(s);
		hand_over(s);
		r = poll_cluster(s, err);
		if (r < 0)
			break;
		changed = step(s, &s->facts);
		save(s);
		if (ownership_serves(s->machine.state))
			break;
		r = report(s, err);
		if (changed && s->machine.state == STATE_YIELDED)
			warn_of_return(s);
		if (!changed && !stopped)
			sleep_until_next_poll(s);
	}
	watch_file_close(&s->file);
	free(TAKE(s->logged));
	return r;
}

/* On the daemon's loop. */
static bool must_stop(void *ctx, const struct node *self)
{
	struct supervisor *s = ctx;
	const struct proxy_rules before = s->reader.rules;
	const struct kube_claims labels = { .back = self && self->back };
	const struct ownership_facts facts = { .rules_written = proxy_rules_poll(&s->reader), .claims = self ? &labels : NULL };

	if (step(s, &facts) || memcmp(&before, &s->reader.rules, sizeof(before)) != 0)
		save(s);
	return !ownership_serves(s->machine.state);
}

static int serve(struct supervisor *s, struct err *err)
{
	int r;

	if (s->machine.state == STATE_STANDING_IN)
		log_warn("no kube-proxy has taken this node in time, so sluice serves it until one writes its rules");
	log_info("serve reason=%s: %s", ownership_reason_word(s->machine.reason), ownership_reason_text(s->machine.reason));
	r = daemon_run(s->config, &(struct daemon_supervisor){ must_stop, s }, err);
	(void)malloc_trim(0);
	return r;
}

/* A journal without a saved state is from an older version, or from --serve=always. */
static void restore(struct supervisor *s)
{
	s->machine = (struct ownership){ .state = has_journal(s) ? STATE_RESTARTED : STATE_NEW, .since = mono_now() };
	s->reader.known = saved_state_read(s->config->run_dir, &s->machine, &s->reader.rules);
	ownership_restart(&s->machine);
	note_change(s);
}

int supervisor_run(const struct config *config, struct err *err)
{
	CLEANUP(free_p) char *node = NULL;
	struct supervisor s = {
		.config = config,
		.facts.if_alone = strcmp(config->serve, "if-alone") == 0,
		.probe = { .health_port = config->healthz_at.port, .metrics_port = config->metrics_at.port },
		.file = { .run_dir = config->run_dir, .fd = -1 },
	};
	struct config_watch log_settings;
	int r = config_node(config, &node, err);

	if (r < 0)
		return r;
	config_watch_init(&log_settings, config);
	(void)signal(SIGPIPE, SIG_IGN);
	s.asker = (struct kube_asker){ config->kubeconfig, config->master, node, config->api_direct };
	restore(&s);
	do {
		r = watch(&s, err);
		if (r == 0 && !stopped)
			r = serve(&s, err);
	} while (r == DAEMON_DISMISSED);
	proxy_rules_reader_fini(&s.reader);
	free(s.hand_over_text);
	return r;
}
