/* Keeps the evidence against backends and nodes. Any sign of life acquits. */
#include "core/health/suspects.h"

#include <string.h>

#define ONE_WAY_REST_MS 4000
#define CROWD_MS 60000

static bool has_key(const void *suspect, const void *key)
{
	return memcmp(suspect, key, sizeof(struct suspect_key)) == 0;
}

static struct suspect_key key_of(uint8_t proto, const struct rs_key *at)
{
	struct suspect_key key;

	memset(&key, 0, sizeof(key));
	key.at = rs_first(at);
	key.proto = proto;
	return key;
}

void suspects_drop(struct suspects *suspects, struct suspect *suspect)
{
	map_remove(&suspects->all, &suspect->key, sizeof(suspect->key), suspect);
	free(suspect->service);
	free(suspect->port_name);
	free(suspect);
}

void suspects_fini(struct suspects *suspects)
{
	struct suspect *suspect;

	MAP_EACH(&suspects->all, suspect)
		suspects_drop(suspects, suspect);
	map_fini(&suspects->all);
	node_ports_fini(&suspects->node_ports);
	targets_fini(&suspects->changed);
}

struct suspect *suspects_find(const struct suspects *suspects, uint8_t proto, const struct rs_key *at)
{
	const struct suspect_key key = key_of(proto, at);

	return map_find(&suspects->all, &key, sizeof(key), has_key);
}

struct suspect *suspects_find_node(const struct suspects *suspects, uint64_t node)
{
	struct suspect *s;

	MAP_EACH(&suspects->all, s)
		if (!s->key.proto && s->node == node)
			return s;
	return NULL;
}

/* Healthy UDP backends have entries all the time, and must not keep out one that fails. */
static bool make_room(struct suspects *suspects, struct mono now)
{
	struct suspect *s, *oldest = NULL;

	if (suspects->all.n < SUSPECTS_MAX)
		return true;
	MAP_EACH(&suspects->all, s)
		if (!mono_set(s->accused_at) && !s->verdict.cause && !s->verdict.all_refuse && s->used_at.ms < now.ms &&
		    (!oldest || s->used_at.ms < oldest->used_at.ms))
			oldest = s;
	if (oldest)
		suspects_drop(suspects, oldest);
	return oldest;
}

struct suspect *suspects_get(struct suspects *suspects, uint8_t proto, const struct rs_key *at, struct mono now)
{
	struct suspect *s = suspects_find(suspects, proto, at);

	if (!s && !make_room(suspects, now))
		return NULL;
	if (!s) {
		s = xzalloc(sizeof(*s));
		s->key = key_of(proto, at);
		s->accused_at = s->failed_at = s->served_at = s->sibling_served_at = s->probed_at = s->answered_at = MONO_NEVER;
		s->round_at = s->rest_until = s->out_until = MONO_NEVER;
		map_add(&suspects->all, &s->key, sizeof(s->key), s);
	}
	s->used_at = now;
	return s;
}

void suspect_acquit(struct suspect *s)
{
	s->accused_at = s->round_at = s->out_until = MONO_NEVER;
	s->convicted = s->firm = s->all_refuse = false;
	s->trials = 0;
	s->n_siblings = 0;
}

void suspect_rest(struct suspect *s, struct mono now)
{
	const bool again = mono_set(s->rest_until) && now.ms - s->rest_until.ms < SUSPECT_REST_MAX_MS;

	if (s->key.proto == PROTO_UDP)
		s->rest_ms = mono_set(s->served_at) ? SUSPECT_REST_MS : ONE_WAY_REST_MS;
	else
		s->rest_ms = !again ? SUSPECT_REST_MS : s->rest_ms < SUSPECT_REST_MAX_MS ? 2 * s->rest_ms : s->rest_ms;
	s->rest_until = mono_after(now, s->rest_ms);
	suspect_acquit(s);
}

static void begin_round(struct suspect *s, struct mono now)
{
	s->round_at = now;
	s->has_siblings = false;
}

void suspect_accuse(struct suspect *s, struct mono now)
{
	s->failed_at = now;
	if (!mono_set(s->accused_at)) {
		s->accused_at = now;
		s->missed = mono_set(s->probed_at) && now.ms - s->probed_at.ms < SUSPECT_WATCH_MS ? s->missed : 0;
		begin_round(s, now);
	} else if (s->convicted && mono_reached(s->out_until, now) && s->round_at.ms < s->out_until.ms) {
		begin_round(s, now); /* the first failure of a trial */
	}
}

/* Whatever answers on a node shows that the node runs. */
static void node_lives(struct suspects *suspects, uint64_t node, bool by_its_port, struct mono now)
{
	struct suspect *s;

	MAP_EACH(&suspects->all, s) {
		if (!node || s->node != node || !mono_set(s->accused_at))
			continue;
		if (!s->key.proto && s->convicted && !by_its_port)
			node_ports_doubt(&suspects->node_ports, node, now);
		if (!s->key.proto)
			suspect_acquit(s);
		else if (s->key.proto == PROTO_UDP)
			suspect_rest(s, now);
	}
}

static struct witness *find_witness(struct suspect *s, const struct report *report)
{
	for (struct witness *w = s->witnesses; w < s->witnesses + s->n_witnesses; w++)
		if (ip_equal(&w->client, &report->client) && vs_cmp(&w->vs, &report->vs) == 0)
			return w;
	return NULL;
}

static void drop_witness(struct suspect *s, struct witness *w)
{
	s->n_witnesses--;
	memmove(w, w + 1, (size_t)(s->witnesses + s->n_witnesses - w) * sizeof(*w));
}

static void excuse_witnesses(struct suspect *s)
{
	for (size_t i = 0; i < s->n_witnesses; i++)
		s->witnesses[i].excused = true;
}

static void note_served(struct suspects *suspects, const struct report *report, struct mono now)
{
	struct suspect *s, *server = suspects_find(suspects, report->vs.proto, &report->rs);

	MAP_EACH(&suspects->all, s) {
		struct witness *w = find_witness(s, report);

		if (w && s == server)
			drop_witness(s, w);
		else if (w)
			w->served_elsewhere = now;
		for (size_t i = 0; s != server && i < s->n_witnesses; i++)
			if (vs_cmp(&s->witnesses[i].vs, &report->vs) == 0)
				s->sibling_served_at = now;
	}
	if (!server)
		return;
	server->served_at = now;
	if (server->convicted) /* the probe has failed where a client has not: a policy may have begun to block it */
		server->probe_has_worked = false;
	excuse_witnesses(server);
	suspect_acquit(server);
	node_lives(suspects, server->node, false, now);
}

/* Returns whether the client may accuse it now. */
static bool hear_witness(struct suspects *suspects, struct suspect *s, const struct report *report, struct mono now)
{
	const bool crowd = s->n_witnesses == SUSPECT_CLIENTS && now.ms - s->witnesses[0].failed_at.ms < CROWD_MS;
	const bool rests = mono_set(s->rest_until) && !mono_reached(s->rest_until, now);
	struct witness *known = find_witness(s, report), *w;
	struct witness heard = { .client = report->client, .vs = report->vs, .failed_at = now, .served_elsewhere = MONO_NEVER,
				 .failed_elsewhere = MONO_NEVER, .masqueraded = report->masqueraded };
	const bool is_new = !known || (report->sign == SIGN_RESET && !known->reset);
	struct suspect *other;

	if (known) {
		heard = *known;
		heard.failed_at = now;
		heard.excused = heard.excused && !is_new;
	}
	heard.reset = report->sign == SIGN_RESET;
	if (known || s->n_witnesses == SUSPECT_CLIENTS)
		drop_witness(s, known ? known : s->witnesses);
	MAP_EACH(&suspects->all, other)
		if (other != s && (w = find_witness(other, report))) {
			w->failed_elsewhere = now;
			if (w->failed_at.ms > heard.failed_elsewhere.ms)
				heard.failed_elsewhere = w->failed_at;
		}
	s->witnesses[s->n_witnesses++] = heard;
	if (heard.excused && !s->probe_has_worked)
		return false;
	/* A crowd of blocked clients would each look new. They get a part of the rest only, because one may be right. */
	if (is_new && crowd)
		return !rests || now.ms - (s->rest_until.ms - s->rest_ms) >= SUSPECT_REST_MAX_MS / 4;
	return is_new || !rests;
}

static void set_text(char **text, const char *value)
{
	if (*text && strcmp(*text, value) == 0)
		return;
	free(*text);
	*text = xstrdup(value);
}

bool suspects_report(struct suspects *suspects, const char *service, const char *port_name, const struct report *report,
		     struct mono now)
{
	struct suspect *s;
	bool accuses;

	if (report->sign == SIGN_SERVED) {
		note_served(suspects, report, now);
		return true;
	}
	s = suspects_get(suspects, report->vs.proto, &report->rs, now);
	if (!s)
		return false;
	/* The answer to this packet may go unreported. And a backend that has just answered is not silent. */
	if (report->sign == SIGN_UNANSWERED && mono_set(s->served_at) && now.ms - s->served_at.ms <= REPORT_SERVED_MS)
		return true;
	set_text(&s->service, service);
	set_text(&s->port_name, port_name);
	if (report->vs.proto == PROTO_UDP)
		accuses = !mono_set(s->rest_until) || mono_reached(s->rest_until, now);
	else
		accuses = hear_witness(suspects, s, report, now);
	s->sign = report->sign;
	if (report->sign == SIGN_RESET)
		node_lives(suspects, s->node, false, now);
	if (accuses)
		suspect_accuse(s, now);
	return true;
}

static void note_answer(struct suspects *suspects, struct suspect *s, enum answer answer, struct mono now)
{
	if (answer == ANSWER_NOT_RUN) {
		s->missed -= s->missed > 0;
		return;
	}
	s->answer = answer;
	s->answered_at = now;
	s->missed = 0;
	if (answer == ANSWER_ACCEPTED || answer == ANSWER_REFUSED)
		node_lives(suspects, s->node, !s->key.proto, now);
	if (answer != ANSWER_ACCEPTED || !s->key.proto)
		return;
	s->probe_has_worked = true;
	if (s->convicted || s->all_refuse) {
		s->n_witnesses = 0; /* they were right */
	} else if (mono_set(s->accused_at)) {
		excuse_witnesses(s);
		suspect_rest(s, now);
	}
	suspect_acquit(s);
}

void suspects_note(struct suspects *suspects, const struct rs_key *from, enum answer answer, struct mono now)
{
	struct suspect *backend = suspects_find(suspects, PROTO_TCP, from), *node = suspects_find(suspects, 0, from);

	node_ports_note(&suspects->node_ports, from, answer);
	if (backend)
		note_answer(suspects, backend, answer, now);
	if (node)
		note_answer(suspects, node, answer, now);
}
