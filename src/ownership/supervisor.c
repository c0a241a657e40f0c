/* One poll is: probe kube-proxy's ports, read its rules, hand over, ask the API server, step the machine, report. Each part is
 * left out where its fact cannot matter. */
#include "ownership/supervisor.h"

#include "base/jitter.h"
#include "base/timer.h"
#include "options/configz.h"
#include "ownership/saved_state.h"
#include "ownership/watch_file.h"
#include "source/kube/api.h"
#include "store/journal.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

/* A pause is a share of the time since the last change, within limits. */
#define PAUSE_MIN_MS 200
#define NODE_PAUSE_SHARE 20
#define NODE_PAUSE_MAX_MS 2000
#define API_PAUSE_SHARE 3
#define API_PAUSE_MAX_MS 20000
#define DOUBT_PAUSE_MS 1000
#define DOUBT_STEP_MS 5000 /* the most that one answer adds to a doubt, however long sluice or the server has stalled */
#define CLAIMS_MS 5000 /* then the Node's labels must do. Leaves three quarters of the 20 s that kube-proxy needs on a bad day */
#define ALARM_MS 60000 /* without any proxy */

struct supervisor {
	const struct config *config;
	const char *node;
	struct supervisor_daemon daemon; /* loop NULL: not started */
	uv_timer_t timer;
	bool probing;
	struct ownership machine;
	struct ownership_facts facts;
	struct proxy_probe probe;
	struct proxy_rules_reader reader;
	struct node *self; /* as last seen; NULL: never */
	struct kube_claims claims;
	bool has_claims; /* they are from after the last change */
	struct err no_answer;
	struct watch_file file;
	struct mono changed;           /* the state, kube-proxy's health, or the Node's labels */
	struct mono asked, ask_again;  /* the API server; ask_again is MONO_NEVER while it has not answered */
	struct mono unsure_since;      /* its answers, without an error between them; MONO_NEVER: the last one was not */
	const char *hand_over;         /* the word of the last try; NULL: sluice has left nothing */
	char *hand_over_text, *logged; /* owned */
	bool returned, alarmed, save_failed;
};

static void on_timer(uv_timer_t *timer);

static bool has_journal(const struct supervisor *s)
{
	CLEANUP(free_p) char *device = journal_peek_device(s->config->run_dir);

	return device != NULL;
}

static int64_t pause_ms(const struct supervisor *s, int share, int max_ms)
{
	const int64_t ms = (mono_now().ms - s->changed.ms) / share;

	if (ms < PAUSE_MIN_MS)
		return PAUSE_MIN_MS;
	return ms < max_ms ? ms : max_ms;
}

static void note_change(struct supervisor *s)
{
	s->changed = s->ask_again = mono_now();
	s->has_claims = false;
}

/* After the ports: rules that are read after kube-proxy's end include its last write. */
static void read_node(struct supervisor *s)
{
	const bool serves = ownership_serves(s->machine.state);
	enum proxy_health health = serves ? PROXY_ABSENT : s->probe.health;

	s->facts.rules_written |= serves ? proxy_rules_poll(&s->reader) : proxy_rules_read(&s->reader);
	s->facts.rules = proxy_rules_exist(&s->reader.rules);
	if (health == PROXY_WORKS && !s->facts.rules) {
		health = PROXY_FAILS;
		s->probe.failure = "the kernel has none of its rules";
	}
	if (health != s->facts.proxy)
		note_change(s);
	s->facts.proxy = health;
}

/* sluice's rules come before kube-proxy's, and would freeze the node's Services. */
static void hand_over(struct supervisor *s)
{
	CLEANUP(text_fini) struct text said = { 0 };
	struct err err = { "" };
	const char *word;
	int r;

	s->facts.shadowed = supervisor_mode(s) != MODE_WATCHES;
	s->hand_over = s->facts.shadowed || has_journal(s) ? "waiting" : NULL;
	if (s->facts.shadowed || !s->hand_over || s->facts.proxy != PROXY_WORKS)
		return;
	r = s->daemon.hand_over(s->daemon.ctx, &said, &word, &err);
	s->facts.shadowed = r < 0;
	if (r < 0)
		text_add(&said, "%s\n", err.text);
	for (size_t i = 0; i < said.n; i++) /* into one line */
		if (said.s[i] == '\n')
			said.s[i] = i + 1 < said.n ? ';' : 0;
	s->hand_over = r ? word : NULL;
	if (!s->hand_over_text || strcmp(s->hand_over_text, text_str(&said)) != 0)
		log_line(strcmp(word, "failed") == 0 ? LOG_ERROR : LOG_INFO, "hand-over state=%s: %s", word, text_str(&said));
	free(s->hand_over_text);
	s->hand_over_text = xstrdup(text_str(&said));
}

static void use_labels_alone(struct supervisor *s)
{
	kube_claims_read(s->self, (json_t *[CLAIM_KINDS]){ NULL }, &s->claims);
	s->facts.claims = s->self ? &s->claims : NULL;
}

/* Only new answers can show that a doubt lasts, and two would not do: each may come from a server that has just started. */
static void note_answer(struct supervisor *s, bool succeeded, struct mono now)
{
	const int64_t most_ms = (s->facts.unsure_ms > 0 ? s->facts.unsure_ms : 0) + DOUBT_STEP_MS;

	s->has_claims = succeeded;
	s->ask_again = mono_after(now, jitter_add(pause_ms(s, API_PAUSE_SHARE, API_PAUSE_MAX_MS)));
	if (!succeeded || !s->claims.unsure) {
		s->unsure_since = MONO_NEVER;
		s->facts.unsure_ms = 0;
		return;
	}
	if (!mono_set(s->unsure_since))
		s->unsure_since = now;
	s->facts.unsure_ms = s->asked.ms - s->unsure_since.ms;
	if (s->facts.unsure_ms > most_ms)
		s->facts.unsure_ms = most_ms;
	if (s->facts.unsure_ms < OWNERSHIP_UNSURE_MS)
		s->ask_again = mono_min(s->ask_again, mono_after(now, DOUBT_PAUSE_MS));
}

/* Returns false if an answer is worth waiting for. */
static bool read_cluster(struct supervisor *s)
{
	const struct mono now = mono_now();
	int r;

	if (s->facts.proxy == PROXY_WORKS || ownership_serves(s->machine.state) || ownership_in_transit(s->machine.state)) {
		use_labels_alone(s);
		return true;
	}
	if (mono_reached(s->ask_again, now)) {
		s->asked = now;
		s->ask_again = MONO_NEVER;
	}
	r = kube_api_claims(s->daemon.source, s->self, s->asked, &s->claims, &s->no_answer);
	if (r != -EINPROGRESS && !mono_set(s->ask_again))
		note_answer(s, r == 0, now);
	s->facts.claims = &s->claims;
	if (s->has_claims)
		return true;
	if (now.ms - s->changed.ms < CLAIMS_MS) {
		s->facts.claims = NULL;
		return r != -EINPROGRESS;
	}
	use_labels_alone(s);
	if (!s->claims.given && !s->claims.back)
		s->facts.claims = NULL;
	return true;
}

static void step(struct supervisor *s)
{
	const struct ownership was = s->machine;
	const char *state;

	ownership_step(&s->machine, &s->facts, mono_now());
	s->facts.rules_written = false;
	if (s->machine.state == was.state)
		return;
	state = ownership_state_word(s->machine.state);
	log_info("ownership state=%s was=%s", state, ownership_state_word(was.state));
	note_change(s);
	s->returned = s->machine.state == STATE_YIELDED;
	if (s->machine.state == STATE_STANDING_IN)
		log_warn("no kube-proxy has taken this node in time, so sluice serves it until one writes its rules");
	if (ownership_serves(s->machine.state) && !ownership_serves(was.state))
		log_info("serve reason=%s: %s", ownership_reason_word(s->machine.reason),
			 ownership_reason_text(s->machine.reason));
}

static void save(struct supervisor *s)
{
	struct err err;
	const bool failed = saved_state_write(s->config->run_dir, &s->machine, &s->reader.rules, &err) < 0;

	if (failed && !s->save_failed)
		log_warn("%s: after a restart, sluice may not know that it has served this node", err.text);
	s->save_failed = failed;
}

/* owned: free() */
static char *describe(const struct supervisor *s)
{
	const char *detail = "";

	if (s->machine.reason == REASON_NO_ANSWER)
		detail = s->no_answer.text;
	else if (s->facts.proxy == PROXY_FAILS)
		detail = s->probe.failure;
	else if (s->machine.reason == REASON_EXPECTED)
		detail = s->machine.state == STATE_YIELDING ? "it has written rules, and has yet to open a port" :
							      s->claims.claimant;
	return xfmt("%s%s%s", ownership_reason_text(s->machine.reason), *detail ? ": " : "", detail);
}

static void warn(const struct supervisor *s, const char *reason, const char *text)
{
	const struct source_note note = {
		.kind = "Node", .name = s->node, .uid = s->node, .node = s->node, .reason = reason, .text = text, .warning = true
	};

	s->daemon.source->v->note(s->daemon.source, &note);
}

static void raise_alarms(struct supervisor *s, const char *text)
{
	static const char returned[] = "kube-proxy has started beside sluice, which hands the node over to it; "
				       "`kubectl sluice take-over` replaces it again";
	const bool alarm = mono_now().ms - s->machine.since.ms >= ALARM_MS;

	if (alarm && !s->alarmed) {
		log_error("this node has had no service proxy for a minute: %s", text);
		warn(s, "NoServiceProxy", text);
	}
	s->alarmed = alarm;
	if (s->returned && s->self && !s->self->back) {
		log_error("%s", returned);
		warn(s, "KubeProxyReturned", returned);
		s->returned = false;
	}
}

/* sluice sees no processes, so pid and command are empty. */
static json_t *proxy_json(const struct supervisor *s)
{
	if (s->facts.proxy == PROXY_ABSENT)
		return NULL;
	return json_pack("{s:n, s:s, s:[], s:i}", "pid", "program", "kube-proxy", "command", "port", s->probe.port);
}

static void report(struct supervisor *s)
{
	CLEANUP(free_p) char *text = describe(s);
	const char *reason = ownership_reason_word(s->machine.reason);
	const bool differs = !s->logged || strcmp(s->logged, text) != 0;
	struct err err;
	json_t *state;

	if (differs)
		log_info("standby reason=%s: %s", reason, text);
	free(s->logged);
	s->logged = xstrdup(text);
	raise_alarms(s, text);
	if (supervisor_mode(s) == MODE_LENDS_PORT)
		return; /* to its users, sluice still serves */
	state = json_pack("{s:s, s:s, s:s, s:o?, s:o?, s:s?, s:o?, s:o}", "state", "watching", "ownership",
			  ownership_state_word(s->machine.state), "reason", reason, "text", json_string(text), "proxy",
			  proxy_json(s), "handOver", s->hand_over, "handOverText",
			  s->hand_over && s->hand_over_text ? json_string(s->hand_over_text) : NULL, WATCH_FLAGS,
			  config_flags_json(s->config));
	if (watch_file_write(&s->file, state, &err) < 0 && differs)
		log_warn("%s: `sluice probe` cannot tell that sluice watches", err.text);
}

static void on_probed(void *ctx)
{
	struct supervisor *s = ctx;
	const struct ownership before = s->machine;
	const struct proxy_rules rules = s->reader.rules;
	bool serves;

	s->probing = false;
	read_node(s);
	hand_over(s);
	if (!read_cluster(s)) {
		timer_once(&s->timer, on_timer, PAUSE_MIN_MS / 10);
		return;
	}
	step(s);
	serves = ownership_serves(s->machine.state);
	if (!serves || s->machine.state != before.state || memcmp(&rules, &s->reader.rules, sizeof(rules)) != 0)
		save(s);
	if (serves || supervisor_mode(s) == MODE_LENDS_PORT)
		watch_file_close(&s->file);
	if (serves)
		free(TAKE(s->logged));
	else
		report(s);
	if (s->machine.state != before.state)
		timer_once(&s->timer, on_timer, 0);
	else
		timer_once(&s->timer, on_timer, serves ? NODE_PAUSE_MAX_MS : pause_ms(s, NODE_PAUSE_SHARE, NODE_PAUSE_MAX_MS));
	if (supervisor_mode(s) != ownership_mode(&before))
		s->daemon.mode_changed(s->daemon.ctx);
}

static void on_timer(uv_timer_t *timer)
{
	struct supervisor *s = timer->data;
	const bool keeps_port = supervisor_mode(s) == MODE_LENDS_PORT && s->config->metrics_at.port;

	s->probing = true;
	s->probe.own_port = keeps_port ? s->config->healthz_at.port : 0;
	if (ownership_serves(s->machine.state))
		on_probed(s);
	else
		proxy_probe_start(&s->probe);
}

void supervisor_see_node(struct supervisor *s)
{
	const struct node *self = s && s->daemon.loop ? model_node(s->daemon.model, s->node) : NULL;

	if (!self || (s->self && strcmp(self->labels, s->self->labels) == 0))
		return;
	if (s->self) /* the first requests are not repeated for the first Node */
		note_change(s);
	node_free(s->self);
	s->self = node_copy(self);
	if (!s->probing)
		timer_once(&s->timer, on_timer, 0);
}

void supervisor_start(struct supervisor *s, const struct supervisor_daemon *daemon)
{
	s->daemon = *daemon;
	s->probe.ended = on_probed;
	s->probe.ctx = s->timer.data = s;
	proxy_probe_open(&s->probe, daemon->loop);
	(void)uv_timer_init(daemon->loop, &s->timer);
	timer_once(&s->timer, on_timer, 0);
}

void supervisor_stop(struct supervisor *s)
{
	if (!s || !TAKE(s->daemon.loop))
		return;
	s->probing = false;
	proxy_probe_close(&s->probe);
	uv_close((uv_handle_t *)&s->timer, NULL);
}

enum ownership_mode supervisor_mode(const struct supervisor *s)
{
	return s ? ownership_mode(&s->machine) : MODE_SERVES;
}

/* A journal without a saved state is from --serve=always. */
struct supervisor *supervisor_new(const struct config *config, const char *node)
{
	struct supervisor *s = xmalloc(sizeof(*s));

	*s = (struct supervisor){
		.config = config,
		.node = node,
		.facts = { .if_alone = strcmp(config->serve, "if-alone") == 0, .shadowed = true },
		.probe = { .health_port = config->healthz_at.port, .metrics_port = config->metrics_at.port },
		.file = { .run_dir = config->run_dir, .fd = -1 },
		.unsure_since = MONO_NEVER,
		.no_answer = { "the API server has not answered yet" },
	};
	s->machine = (struct ownership){ .state = has_journal(s) ? STATE_RESTARTED : STATE_NEW, .since = mono_now() };
	s->reader.known = saved_state_read(config->run_dir, &s->machine, &s->reader.rules);
	ownership_restart(&s->machine);
	note_change(s);
	if (ownership_in_transit(s->machine.state)) {
		proxy_probe_wait(&s->probe);
		read_node(s);
		step(s);
		save(s);
	}
	return s;
}

void supervisor_free(struct supervisor *s)
{
	if (!s)
		return;
	watch_file_close(&s->file);
	proxy_rules_reader_fini(&s->reader);
	node_free(s->self);
	free(s->hand_over_text);
	free(s->logged);
	free(s);
}
