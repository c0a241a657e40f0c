/* Writes views as JSON for the status page. Every list has a limit, and the number that is left out. */
#include "serve/page_json.h"

#include "core/status/named_text.h"
#include "core/status/standing.h"
#include "core/status/summary.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>
#include <sys/param.h>

#define DRAINS_MAX 100 /* shared among the servers, each of which gets at least one */
#define OUTCOMES_SHOWN 12
#define PROBLEMS_MAX 50
#define WAITS_SHOWN 20
#define SERVERS_SHOWN 8 /* real servers of each virtual server … */
#define SERVERS_MAX 2000 /* … and of the one that is shown in full */
static json_t *number(uint64_t n)
{
	return json_integer((json_int_t)n);
}

/* Rounded to tenths of a second. Otherwise the text would always change a little, because two
 * clocks are read one after the other. */
static json_t *moment(int64_t unix_ms)
{
	return json_integer((unix_ms + 50) / 100 * 100);
}

static json_t *standing_json(const struct view_rs *rs, int64_t now_ms)
{
	struct standing_words words;
	json_t *json;

	if (!standing_words(rs, &words))
		return json_null();
	json = json_pack("{s:s, s:s, s:o, s:o, s:b}", "state", words.state, "label", words.label, "since",
			 words.since_ms < 0 ? json_null() : moment(now_ms - words.since_ms), "cause",
			 status_word(text_str(&words.cause)), "notable", (int)words.notable);
	text_fini(&words.cause);
	return json;
}

static json_t *drain_json(const struct view_drain *d, int64_t now_ms)
{
	const struct view_rs row = standing_of_drain(d);
	CLEANUP(free_p) char *server = status_server_label(d->server);
	char vs[VS_TEXT], rs[RS_TEXT];
	json_t *past = json_array();

	for (size_t i = 0; i < d->n_past; i++)
		(void)json_array_append_new(past, json_integer(d->past[i]));
	return json_pack("{s:s, s:s, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:s}",
			 "vs", vs_format(&d->vs, vs), "rs", rs_format(&d->rs, rs), "service",
			 status_word(d->service), "since", moment(now_ms - d->age_ms), "limit",
			 d->limit_left_ms < 0 ? json_null() : moment(now_ms + d->limit_left_ms), "start",
			 number((uint64_t)d->active_start + d->inactive_start), "active", number(d->active),
			 "inactive", number(d->inactive), "verdict", status_word(d->verdict), "past", past,
			 "standing", standing_json(&row, now_ms), "progress", status_progress(d->progress),
			 "server", server);
}

/* A server with its drains in all Services. */
struct draining_server {
	const struct view_server *server;
	const struct view_drain **drains; /* those that hold it come first */
	size_t n;
	int64_t age_ms; /* of the oldest */
	uint64_t peak;  /* the sum of the most connections that each had open */
	bool by_operator, silent, fails_check; /* any of them */
};

/* The two addresses of a named server are equal. */
static int server_cmp(const struct view_server *a, const struct view_server *b)
{
	int order;

	if (!a->name && !b->name)
		return rs_cmp(&a->at, &b->at);
	order = strverscmp(a->name ? a->name : "", b->name ? b->name : "");
	return order ? order : a->at.port - b->at.port;
}

static int by_server(const void *a, const void *b)
{
	const struct view_drain *x = *(const struct view_drain *const *)a, *y = *(const struct view_drain *const *)b;
	int order = server_cmp(x->server, y->server);

	if (!order)
		order = (int)y->progress.hold - (int)x->progress.hold;
	if (!order)
		order = vs_cmp(&x->vs, &y->vs);
	return order ? order : rs_cmp(&x->rs, &y->rs);
}

/* An operator who has drained a server looks for it, however many pods drain. Then the oldest come first. */
static int by_urgency(const void *a, const void *b)
{
	const struct draining_server *x = a, *y = b;

	if (x->by_operator != y->by_operator)
		return x->by_operator ? -1 : 1;
	if (x->age_ms != y->age_ms)
		return x->age_ms > y->age_ms ? -1 : 1;
	return server_cmp(x->server, y->server);
}

static void add_to_server(struct draining_server *s, const struct view_drain *d)
{
	uint32_t peak = d->progress.open;

	for (size_t i = 0; i < d->n_past; i++)
		peak = MAX(peak, d->past[i]);
	s->n++;
	s->age_ms = MAX(s->age_ms, d->age_ms);
	s->peak += peak;
	s->by_operator |= d->by_operator;
	s->silent |= d->silent_ms >= 0;
	s->fails_check |= standing_of_drain(d).standing.fails_check;
}

/* order and ret have room for all drains; ret points into order. Returns the number of servers. */
static size_t group_by_server(const struct view *view, const struct view_drain **order, struct draining_server *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < view->n_drains; i++)
		order[i] = &view->drains[i];
	sort_rows(order, view->n_drains, sizeof(*order), by_server);
	for (size_t i = 0; i < view->n_drains; i++) {
		if (!n || server_cmp(ret[n - 1].server, order[i]->server) != 0)
			ret[n++] = (struct draining_server){ .server = order[i]->server, .drains = &order[i] };
		add_to_server(&ret[n - 1], order[i]);
	}
	sort_rows(ret, n, sizeof(*ret), by_urgency);
	return n;
}

/* What an operator has to know before the verdict; NULL: nothing. */
static const char *fault_of(const struct draining_server *s)
{
	const enum drain_hold hold = s->server->progress.hold;

	if (hold == HOLD_IN_SERVICE) /* only a part of it fails */
		return NULL;
	if (hold == HOLD_NONE && s->by_operator) /* it was stopped on purpose */
		return NULL;
	if (s->silent)
		return "answers no client";
	return s->fails_check ? "fails its health check" : NULL;
}

static json_t *draining_server_json(const struct draining_server *s)
{
	CLEANUP(text_fini) struct text verdict = { 0 };
	CLEANUP(free_p) char *label = status_server_label(s->server);
	json_auto_t *server = status_server(s->server);

	status_add_verdict(&verdict, label, server);
	return json_pack("{s:s, s:s, s:s?, s:O, s:o, s:o}", "backend", label, "verdict", text_str(&verdict), "fault", fault_of(s),
			 "progress", json_object_get(server, "progress"), "peak", number(s->peak), "drains", number(s->n));
}

/* Adds the servers and their drains. A verdict and the counts also cover what the lists leave out. */
static void add_drains(const struct view *view, int64_t now_ms, json_t *ret)
{
	CLEANUP(free_p) const struct view_drain **order = xreallocarray(NULL, view->n_drains + 1, sizeof(*order));
	CLEANUP(free_p) struct draining_server *all = xreallocarray(NULL, view->n_drains + 1, sizeof(*all));
	const size_t n = group_by_server(view, order, all), shown = MIN(n, DRAINS_MAX);
	json_t *servers = json_array(), *drains = json_array();
	size_t n_drained = 0;

	for (size_t i = 0; i < n; i++)
		n_drained += all[i].server->progress.hold == HOLD_NONE;
	for (size_t i = 0; i < shown; i++) {
		const size_t share = view->n_drains <= DRAINS_MAX ? all[i].n : MIN(all[i].n, DRAINS_MAX / shown);

		(void)json_array_append_new(servers, draining_server_json(&all[i]));
		for (size_t k = 0; k < share; k++)
			(void)json_array_append_new(drains, drain_json(all[i].drains[k], now_ms));
	}
	(void)json_object_set_new(ret, "drainsLeftOut", number(view->n_drains - json_array_size(drains)));
	(void)json_object_set_new(ret, "drains", drains);
	(void)json_object_set_new(ret, "servers", servers);
	(void)json_object_set_new(ret, "serversDrained", number(n_drained));
	(void)json_object_set_new(ret, "serversNotDrained", number(n - n_drained));
}

static json_t *ended_json(const struct view *view, int64_t now_ms)
{
	json_t *list = json_array();
	char vs[VS_TEXT], rs[RS_TEXT];

	for (size_t i = 0; i < view->n_outcomes && i < OUTCOMES_SHOWN; i++) {
		const struct view_outcome *o = &view->outcomes[i];

		(void)json_array_append_new(list, json_pack(
			"{s:s, s:s, s:o, s:o, s:o, s:o, s:I, s:o, s:s*}",
			"vs", vs_format(&o->vs, vs), "rs", rs_format(&o->rs, rs),
			"service", status_word(o->service), "outcome", status_word(o->outcome),
			"text", status_word(drain_outcome_text_of(o->outcome)), "at", moment(now_ms - o->ago_ms),
			"took", (json_int_t)o->took_ms, "cut", number(o->cut), "name", o->name));
	}
	return list;
}

static json_t *problem_json(const struct view *view, const struct view_problem *problem, int64_t now_ms)
{
	json_t *since = json_null();

	if (problem->age_ms >= PROBLEM_OLD_MS)
		since = json_integer((now_ms - problem->age_ms + 500) / 1000 * 1000);
	return json_pack("{s:o, s:o, s:o, s:b, s:o}", "object", status_word(problem->object),
			 "text", status_word(named_text(problem->text, &view->names, view->arena)),
			 "advice", status_word(problem->advice), "refuses", (int)problem_is(problem->kind, TRAIT_REFUSES),
			 "since", since);
}

static json_t *problems_json(const struct view *view, int64_t now_ms)
{
	json_t *list = json_array();

	for (size_t i = 0; i < view->n_problems - view->n_repeats && i < PROBLEMS_MAX; i++)
		(void)json_array_append_new(list, problem_json(view, &view->problems[i], now_ms));
	return list;
}

static json_t *waits_json(const struct view *view, int64_t now_ms)
{
	json_t *list = json_array();
	char at[BACKEND_TEXT];

	for (size_t i = 0; i < view->n_waits && i < WAITS_SHOWN; i++)
		(void)json_array_append_new(list, json_pack("{s:s, s:o, s:o}", "backend", backend_format(&view->waits[i].at, at), "text",
							    status_word(view->waits[i].text), "since", moment(now_ms - view->waits[i].age_ms)));
	return list;
}

/* Without those that are drained already, or that only fail their checks. */
static size_t count_draining(const struct view *view)
{
	size_t n = 0;

	for (size_t i = 0; i < view->n_drains; i++) {
		const enum standing_kind kind = standing_of_drain(&view->drains[i]).standing.kind;

		n += kind != STANDING_FAILS && view->drains[i].progress.hold != HOLD_NONE;
	}
	return n;
}

static json_t *totals_json(const struct view *view, const struct metrics *m)
{
	uint64_t n = 0;

	for (int state = 0; state < VS_STATE_N; state++)
		n += m->vss[state];
	return json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "draining", number(count_draining(view)),
			 "virtualServers", number(n),
			 "realServers", number(m->servers + m->draining + m->ejected), "active", number(m->active),
			 "inactive", number(m->inactive), "ejected", number(m->ejected), "ejections", number(m->ejections),
			 "secondTries", number(m->second_tries));
}

static json_t *beyond(size_t n, size_t most)
{
	return number(n > most ? n - most : 0);
}

void page_now_json(const char *node, const struct view *view, const struct metrics *metrics, struct text *ret)
{
	struct text source = { 0 };
	size_t others = 0;
	json_t *now;

	for (size_t i = 0; i < view->n_problems - view->n_repeats; i++)
		others += !problem_is(view->problems[i].kind, TRAIT_REFUSES);
	summary_source_text(view, &source);
	now = json_pack(
		"{s:o, s:s, s:b, s:b, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}",
		"node", status_word(node),
		"version", SLUICE_VERSION, "synced", (int)view->synced, "partial", (int)view->partial, "totals", totals_json(view, metrics),
		"waits", waits_json(view, metrics->wall_ms), "ended", ended_json(view, metrics->wall_ms), "problems", problems_json(view, metrics->wall_ms),
		"problemsLeftOut", beyond(view->n_problems - view->n_repeats, PROBLEMS_MAX),
		"refusing", number(view->n_refusing), "otherProblems", number(others), "source", status_word(text_str(&source)),
		"sourceAdvice", status_word(view->source.trouble_ms < 0 ? NULL : view->source.advice),
		"warning", status_word(view->warning), "advice", status_word(view->advice));
	(void)json_object_set_new(now, "activeFor", number(metrics->roles[ROLE_ACTIVE]));
	(void)json_object_set_new(now, "standbyFor", number(metrics->roles[ROLE_STANDBY]));
	if (view->fitness)
		(void)json_object_set_new(now, "bgp", json_string(fitness_word(view->fitness->state)));
	add_drains(view, metrics->wall_ms, now);
	status_add_json(ret, JSON_COMPACT, now);
	text_fini(&source);
}

static json_t *check_json(const struct view_check *check, int64_t unix_ms)
{
	return check ? json_pack("{s:s, s:s, s:o, s:o}", "kind", check->kind, "state", check->state, "answer", status_word(check->answer), "since",
				 moment(unix_ms - check->since_ms))
		     : json_null();
}

/* Each as [address, weight, active, inactive, draining, check, why it is ejected, the note on its weight, standing, name]. */
static json_t *real_json(const struct view_vs *vs, const struct server_names *names, size_t most, int64_t unix_ms)
{
	json_t *list = json_array();
	char text[RS_TEXT];

	for (size_t i = 0; i < vs->n_rs && i < most; i++) {
		const struct view_rs *rs = &vs->rs[i];

		(void)json_array_append_new(list, json_pack("[s, i, I, I, b, o, s?, s?, o, s*]", rs_format(&rs->key, text),
							    (int)rs->attrs.weight, (json_int_t)rs->active,
							    (json_int_t)rs->inactive, (int)rs->draining, check_json(rs->check, unix_ms),
							    rs->ejected ? ejection_text(rs->ejected) : NULL,
							    rs->note ? rs->note->word : NULL, standing_json(rs, unix_ms),
							    server_names_find(names, &rs->key.ip)));
	}
	return list;
}

static json_t *server_json(const struct view_vs *vs, const struct server_names *names, size_t most, int64_t unix_ms)
{
	json_t *object;
	uint64_t active = 0, inactive = 0;
	char text[VS_TEXT];

	for (size_t i = 0; i < vs->n_rs; i++) {
		active += vs->rs[i].active;
		inactive += vs->rs[i].inactive;
	}
	object = json_pack("{s:s, s:o, s:o, s:o, s:I, s:o, s:o, s:o, s:o, s:o}", "vs", vs_format(&vs->key, text), "service", status_word(vs->service), "port",
			 status_word(vs->port_name), "scheduler", status_word(vs->attrs.sched), "persistence",
			 (json_int_t)(vs->attrs.flags & VS_FLAG_PERSISTENT ? vs->attrs.timeout_s : 0), "state", status_word(vs->state), "servers",
			 number(vs->n_rs), "active", number(active), "inactive", number(inactive),
			 "real", real_json(vs, names, most, unix_ms));
	if (vs->attrs.flags & VS_FLAG_ONE_PACKET)
		(void)json_object_set_new(object, "onePacket", json_true());
	if (vs->weight_factor)
		(void)json_object_set_new(object, "weightFactor", number(vs->weight_factor));
	if (vs->text) {
		struct arena *arena = arena_new(); /* not the view's, which serves many requests */

		(void)json_object_set_new(object, "why", status_word(named_text(vs->text, names, arena)));
		arena_free(arena);
	}
	return object;
}

void page_servers_json(const struct view *view, const struct search *ask, const struct vs_key *full, int64_t unix_ms, struct text *ret)
{
	const struct view_vs *rows[PAGE_ROWS_MAX];
	json_t *list = json_array();
	size_t n, matches;

	matches = search(view, ask, rows, &n);
	for (size_t i = 0; i < n; i++) {
		const size_t most = full && vs_cmp(full, &rows[i]->key) == 0 ? SERVERS_MAX : SERVERS_SHOWN;

		(void)json_array_append_new(list, server_json(rows[i], &view->names, most, unix_ms));
	}
	status_add_json(ret, JSON_COMPACT, json_pack("{s:o, s:o, s:o, s:o}", "total", number(view->n_vss), "matches", number(matches),
		"from", number(ask->from), "servers", list));
}

void page_holders_json(const struct view_drain *drain, struct text *ret)
{
	json_t *holders = json_array();

	for (size_t i = 0; i < drain->n_holders; i++) {
		const struct flow *flow = &drain->holders[i];
		const struct rs_key client = { .ip = flow->client, .port = flow->port };
		char text[RS_TEXT];

		(void)json_array_append_new(holders, json_pack("{s:s, s:s, s:o}", "client", rs_format(&client, text), "state",
							       flow_state_word((enum flow_state)flow->state), "left", number(flow->left_s)));
	}
	status_add_json(ret, JSON_COMPACT, json_pack("{s:o, s:o}", "states", status_states(drain), "holders", holders));
}
