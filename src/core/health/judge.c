/* Probes accused backends and nodes, and draws the conclusions (suspects.h). Silence is counted in probes that were sent, not in
 * time: so it does not grow while sluice is stalled. */
#include "core/health/suspects.h"

#define ANSWER_WAIT_MS 50 /* the answer to a repeated SYN usually makes a probe needless */
#define FIRST_SIBLINGS 4
#define QUICK_PROBES 10   /* of an ejected backend: if only its queue was full, it is needed again soon */
#define FIRM_PROBES (QUICK_PROBES + (SUSPECT_FIRM_MS - QUICK_PROBES * SUSPECT_GAP_MS) / SUSPECT_WATCH_MS)

struct session {
	struct suspects *suspects;
	const struct model *model;
	const struct prober *prober;
	struct mono now, due;
};

static bool is_since(struct mono t, struct mono since)
{
	return mono_set(t) && t.ms >= since.ms;
}

/* If that time has not come, also asks for a call then. */
static bool has_passed(struct session *j, struct mono since, int64_t ms)
{
	if (!mono_set(since) || mono_reached(mono_after(since, ms), j->now))
		return true;
	j->due = mono_min(j->due, mono_after(since, ms));
	return false;
}

static void probe(struct session *j, struct suspect *s)
{
	const enum answer answer = j->prober->probe(j->prober->ctx, &s->key.at);

	s->probed_at = s->used_at = j->now;
	s->missed++;
	if (answer != ANSWER_NONE)
		suspects_note(j->suspects, &s->key.at, answer, j->now);
	j->due = j->now;
}

static enum answer answer_since(const struct suspect *s, struct mono since)
{
	return is_since(s->answered_at, since) && s->missed <= 1 ? s->answer : ANSWER_NONE;
}

/* The last answer is a failure, or that many probes have had their time. */
static bool probes_fail(struct session *j, const struct suspect *s, struct mono since, unsigned probes)
{
	const enum answer answer = answer_since(s, since);

	if (answer)
		return answer != ANSWER_ACCEPTED;
	return s->missed > probes || (s->missed == probes && has_passed(j, s->probed_at, SUSPECT_GAP_MS));
}

/* Up to that many probes follow each other quickly, until one is answered. */
static bool probe_is_due(struct session *j, const struct suspect *s, struct mono since, unsigned probes)
{
	if (s->missed >= probes || is_since(s->answered_at, since))
		return has_passed(j, s->probed_at, SUSPECT_WATCH_MS);
	return (!s->missed && is_since(s->answered_at, s->probed_at)) || has_passed(j, s->probed_at, SUSPECT_GAP_MS);
}

static struct suspect *sibling(const struct session *j, const struct suspect *s, size_t i)
{
	return suspects_find(j->suspects, PROTO_TCP, &s->siblings[i]);
}

static struct targets targets_for(const struct session *j, const struct suspect *s)
{
	return targets_of(j->model, s->service, s->port_name, (uint8_t)s->key.proto, s->key.at.ip.family);
}

/* Acquits it, and returns false, if its pod has left the Service. */
static bool is_listed(const struct session *j, struct suspect *s)
{
	CLEANUP(targets_fini) struct targets all = targets_for(j, s);
	const struct target *self = targets_find(&all, &s->key.at);
	const bool other_pod = self && self->uid && s->uid && self->uid != s->uid;

	if (self) {
		s->node = self->node;
		s->uid = self->uid;
	}
	if (self && !other_pod)
		return true;
	s->n_witnesses = 0;
	s->probe_has_worked = false;
	suspect_acquit(s);
	return false;
}

static void choose_siblings(const struct session *j, struct suspect *s)
{
	CLEANUP(targets_fini) struct targets all = targets_for(j, s);

	targets_shuffle(&all, SUSPECT_SIBLINGS + 1, j->suspects->here + (uint64_t)j->now.ms);
	s->has_siblings = true;
	s->n_siblings = 0;
	for (size_t i = 0; i < all.list.n && s->n_siblings < SUSPECT_SIBLINGS; i++) {
		const struct target *t = &all.list.v[i];
		struct suspect *other = rs_same(&t->at, &s->key.at) ? NULL : suspects_get(j->suspects, PROTO_TCP, &t->at, j->now);

		if (!other)
			continue;
		if (!mono_set(other->accused_at) && j->now.ms - other->probed_at.ms >= SUSPECT_WATCH_MS)
			other->missed = 0;
		other->node = t->node;
		s->siblings[s->n_siblings++] = t->at;
	}
}

/* What the siblings have shown in this round. */
struct controls {
	bool accepts;     /* one on another node accepts probes. No NetworkPolicy stands between a node and its own pods */
	bool any_accepts;
	bool any_works;   /* any accepts probes, or serves a client */
	bool any_refuses;
};

static struct controls controls_of(const struct session *j, const struct suspect *s)
{
	struct controls found = { .any_works = is_since(s->sibling_served_at, s->round_at) };

	for (size_t i = 0; s->has_siblings && i < s->n_siblings; i++) {
		const struct suspect *other = sibling(j, s, i);
		const enum answer answer = other ? answer_since(other, s->round_at) : ANSWER_NONE;

		found.accepts = found.accepts || (answer == ANSWER_ACCEPTED && other->node != j->suspects->here);
		found.any_accepts = found.any_accepts || answer == ANSWER_ACCEPTED;
		found.any_refuses = found.any_refuses || answer > ANSWER_ACCEPTED;
	}
	found.any_works = found.any_works || found.any_accepts;
	for (size_t i = 0; s->sign != SIGN_UNANSWERED && i < s->n_witnesses; i++)
		if (is_since(s->witnesses[i].failed_elsewhere, mono_after(s->round_at, -SUSPECT_WATCH_MS)))
			found.any_refuses = true;
	return found;
}

/* All of them if clients wait, because others may be silent too; else the first few, unless those show nothing. */
static void probe_siblings(struct session *j, struct suspect *s, const struct controls *controls)
{
	const bool all = s->rest_ms <= SUSPECT_REST_MS &&
			 (s->sign == SIGN_UNANSWERED || (!controls->any_works && has_passed(j, s->round_at, SUSPECT_GAP_MS)));
	const bool may_return = controls->any_refuses && !controls->any_works;

	for (size_t i = 0; i < s->n_siblings && (all || i < FIRST_SIBLINGS); i++) {
		struct suspect *other = sibling(j, s, i);

		if (!other || mono_set(other->accused_at)) /* it gets probes of its own */
			continue;
		if (!may_return && (other->missed >= SUSPECT_PROBES - 1 || is_since(other->answered_at, s->round_at)))
			continue;
		if (probe_is_due(j, other, s->round_at, SUSPECT_PROBES - 1))
			probe(j, other);
	}
}

/* Is something other than a policy to blame? */
static bool has_control(const struct session *j, const struct suspect *s, const struct controls *controls)
{
	const enum answer answer = answer_since(s, s->accused_at);

	if (s->probe_has_worked || answer == ANSWER_NO_ROUTE)
		return true;
	for (const struct witness *w = s->witnesses; w < s->witnesses + s->n_witnesses; w++) {
		if (w->excused || !is_since(w->failed_at, s->accused_at))
			continue;
		if (controls->accepts || (s->node == j->suspects->here && (answer == ANSWER_REFUSED || controls->any_accepts)))
			return true;
		if (!w->masqueraded && is_since(w->served_elsewhere, mono_after(j->now, -REPORT_CLIENT_MS)))
			return true;
		/* A client with affinity gets to no other backend. Its reset is not from the policy that drops the probe. */
		if (s->sign == SIGN_RESET && answer != ANSWER_REFUSED && !mono_set(w->failed_elsewhere))
			return true;
	}
	return false;
}

/* Policies reject by ICMP, and that client waits a second in any case: so other clients get time to be served. */
static bool others_had_time(struct session *j, const struct suspect *s)
{
	return s->sign != SIGN_ICMP || s->probe_has_worked || answer_since(s, s->accused_at) == ANSWER_NO_ROUTE ||
	       has_passed(j, s->accused_at, (int64_t)SUSPECT_PROBES * SUSPECT_GAP_MS);
}

static void begin_out_time(const struct session *j, struct suspect *s)
{
	int64_t ms = s->probes_tell ? SUSPECT_OUT_PROBED_MS : SUSPECT_OUT_MS;

	for (unsigned i = 0; i < s->trials && ms < SUSPECT_OUT_MAX_MS; i++)
		ms *= 2;
	ms = ms < SUSPECT_OUT_MAX_MS ? ms : SUSPECT_OUT_MAX_MS;
	s->out_until = mono_after(j->now, s->key.proto ? ms : SUSPECT_NODE_OUT_MS);
}

static void convict(struct session *j, struct suspect *s, bool probes_tell)
{
	s->convicted = true;
	s->probes_tell = probes_tell;
	s->rest_ms = 0;
	j->suspects->ejections++;
	j->due = j->now;
	begin_out_time(j, s);
}

/* A trial ends with a client's failure, or when no client has come for as long as the packet filter would report its success. */
static void watch_trial(struct session *j, struct suspect *s)
{
	/* One client's refusals come at once, so give the others a chance to be served. */
	const bool waits = s->key.proto && s->sign != SIGN_UNANSWERED && !s->trials;

	if (!has_passed(j, s->out_until, 0))
		return;
	if (!is_since(s->round_at, s->out_until)) {
		if (has_passed(j, s->key.proto ? s->failed_at : s->out_until, REPORT_BACKEND_MS))
			suspect_acquit(s);
	} else if (!waits || has_passed(j, s->round_at, (int64_t)SUSPECT_PROBES * SUSPECT_GAP_MS)) {
		s->trials++;
		begin_out_time(j, s);
		j->due = j->now;
	}
}

/* The waiting clients of a silent backend have one more try before most of them give up. It must not meet another silent one. */
static void take_precautions(struct session *j, const struct suspect *s)
{
	const struct mono until = mono_after(s->round_at, SUSPECT_PRECAUTION_MS);

	for (size_t i = 0; i < s->n_siblings && !mono_reached(until, j->now); i++) {
		struct suspect *other = sibling(j, s, i);

		if (other && other->out_until.ms < until.ms && !is_since(other->served_at, s->round_at) &&
		    probes_fail(j, other, s->round_at, SUSPECT_PROBES - 1) &&
		    answer_since(other, s->round_at) != ANSWER_REFUSED) {
			other->out_until = until;
			j->due = j->now;
		}
	}
}

static void note_change(const struct session *j, const struct suspect *s)
{
	*vec_push(&j->suspects->changed.list) = s->key.proto ? (struct target){ .at = s->key.at } :
							       (struct target){ .node = s->node };
}

static void accuse_node(struct session *j, const struct suspect *s)
{
	const struct rs_key *port = node_ports_find(&j->suspects->node_ports, s->node);
	struct suspect *node = port ? suspects_get(j->suspects, 0, port, j->now) : NULL;
	const bool one_way = s->key.proto == PROTO_UDP && !mono_set(s->served_at);

	if (!node)
		return;
	if (node->convicted && node->one_way)
		note_change(j, node);
	node->one_way = one_way && (node->one_way || !mono_set(node->accused_at));
	node->node = s->node;
	suspect_accuse(node, j->now);
	j->due = j->now;
}

/* It refuses, or clients or trusted probes have failed for too long for a pause. */
static bool is_firm(const struct suspect *s)
{
	return s->sign == SIGN_RESET || (s->probes_tell && answer_since(s, s->accused_at) == ANSWER_REFUSED) ||
	       s->failed_at.ms - s->accused_at.ms >= SUSPECT_FIRM_MS - SUSPECT_WATCH_MS ||
	       (s->probe_has_worked && s->missed >= FIRM_PROBES);
}

static void judge_tcp(struct session *j, struct suspect *s)
{
	struct controls controls;
	enum answer answer;
	bool fails;

	if (s->sign == SIGN_UNANSWERED && !has_passed(j, s->accused_at, ANSWER_WAIT_MS))
		return;
	if (probe_is_due(j, s, s->accused_at, s->convicted ? QUICK_PROBES : SUSPECT_PROBES) && is_listed(j, s))
		probe(j, s);
	if (!mono_set(s->accused_at))
		return;
	answer = answer_since(s, s->accused_at);
	fails = probes_fail(j, s, s->accused_at, SUSPECT_PROBES);
	/* While the first probe may still succeed, no other backend is probed. */
	if (!fails && s->missed < 2 && !s->convicted && !has_passed(j, s->accused_at, SUSPECT_PROOF_MS))
		return;
	if (!s->has_siblings) {
		choose_siblings(j, s);
		if (s->sign != SIGN_RESET && answer != ANSWER_REFUSED)
			accuse_node(j, s);
	}
	controls = controls_of(j, s);
	probe_siblings(j, s, &controls);
	if (s->all_refuse && controls.any_works && !s->convicted && answer != ANSWER_REFUSED) {
		s->n_witnesses = 0; /* no client's failure was reported lately, so it may work as well */
		suspect_acquit(s);
		return;
	}
	s->all_refuse = fails && s->sign != SIGN_UNANSWERED && controls.any_refuses && !controls.any_works &&
			has_passed(j, s->round_at, SUSPECT_ALL_REFUSE_MS);
	if (!s->convicted && fails && has_control(j, s, &controls) && others_had_time(j, s))
		convict(j, s, s->probe_has_worked || controls.accepts || s->node == j->suspects->here);
	if (!s->convicted) {
		if (s->all_refuse ? has_passed(j, s->failed_at, REPORT_BACKEND_MS) :
				    has_passed(j, s->accused_at, SUSPECT_PROOF_MS))
			suspect_rest(s, j->now);
		return;
	}
	s->firm = s->firm || is_firm(s);
	if (controls.accepts && s->sign != SIGN_RESET)
		take_precautions(j, s);
	watch_trial(j, s);
}

/* Many servers never answer a datagram, so only their node can be judged. */
static void judge_udp(struct session *j, struct suspect *s)
{
	const struct suspect *node;

	if (!has_passed(j, s->accused_at, SUSPECT_GAP_MS))
		return;
	if (!s->has_siblings && is_listed(j, s)) {
		s->has_siblings = true;
		accuse_node(j, s);
	}
	node = suspects_find_node(j->suspects, s->node);
	if (!node || !mono_set(node->accused_at)) {
		suspect_rest(s, j->now);
	} else if (node->convicted && is_since(s->failed_at, mono_after(node->out_until, 1)) &&
		   !is_since(s->round_at, node->out_until)) {
		s->accused_at = s->round_at = s->failed_at; /* in the node's trial, the answer gets its time again */
		s->has_siblings = false;
		j->due = j->now;
	}
}

static void judge_node(struct session *j, struct suspect *s)
{
	if (probe_is_due(j, s, s->accused_at, SUSPECT_PROBES - 1)) {
		probe(j, s);
		for (size_t i = 0; i < s->n_siblings; i++) {
			struct suspect *backend = suspects_get(j->suspects, PROTO_TCP, &s->siblings[i], j->now);

			if (backend && !mono_set(backend->accused_at)) {
				backend->node = s->node;
				probe(j, backend);
			}
		}
	}
	if (!mono_set(s->accused_at))
		return;
	if (!s->convicted && probes_fail(j, s, s->accused_at, SUSPECT_PROBES - 1)) {
		convict(j, s, true);
		s->probed_at = mono_after(j->now, SUSPECT_GAP_MS - SUSPECT_WATCH_MS); /* its backends are asked soon */
	}
	if (!s->convicted) {
		if (has_passed(j, s->accused_at, SUSPECT_FIRM_MS)) /* this machine cannot send probes */
			suspect_acquit(s);
		return;
	}
	s->firm = s->firm || (s->probed_at.ms - s->accused_at.ms >= SUSPECT_FIRM_MS - SUSPECT_WATCH_MS &&
			      probes_fail(j, s, s->probed_at, SUSPECT_PROBES + 2));
	watch_trial(j, s);
}

static enum ejection cause_of(const struct suspect *s)
{
	const enum answer answer = answer_since(s, s->convicted ? s->accused_at : s->probed_at);

	if (!s->key.proto)
		return EJECTED_NODE;
	if (answer == ANSWER_REFUSED || (s->convicted && s->sign == SIGN_RESET))
		return EJECTED_REFUSES;
	return answer > ANSWER_REFUSED || (s->convicted && s->sign == SIGN_ICMP) ? EJECTED_UNREACHABLE : EJECTED_SILENT;
}

static void set_verdict(struct session *j, struct suspect *s)
{
	const bool out = !has_passed(j, s->out_until, 0);
	const struct ejected old = s->verdict;
	struct ejected *v = &s->verdict;

	*v = (struct ejected){ .all_refuse = s->all_refuse };
	if (s->convicted || out) {
		v->cause = cause_of(s);
		v->firm = s->firm;
		v->on_trial = !out;
		v->node = s->key.proto ? 0 : s->node;
	}
	j->suspects->n_verdicts += v->cause || v->all_refuse;
	if (v->cause != old.cause || v->firm != old.firm || v->on_trial != old.on_trial || v->all_refuse != old.all_refuse)
		note_change(j, s);
}

struct mono suspects_judge(struct suspects *suspects, const struct model *model, const struct prober *prober, struct mono now)
{
	struct session j = { suspects, model, prober, now, now };
	VEC(struct suspect *) accused = { 0 }; /* judging adds entries, and may drop trusted ones that were not used now */
	struct suspect *s;

	while (mono_reached(j.due, now)) {
		j.due = MONO_NEVER;
		accused.n = 0;
		MAP_EACH(&suspects->all, s)
			if (mono_set(s->accused_at)) {
				s->used_at = now;
				*vec_push(&accused) = s;
			}
		for (size_t i = 0; i < accused.n; i++) {
			s = accused.v[i];
			if (mono_set(s->accused_at))
				(s->key.proto == PROTO_TCP ? judge_tcp : s->key.proto ? judge_udp : judge_node)(&j, s);
		}
	}
	free(accused.v);
	suspects->n_verdicts = 0;
	MAP_EACH(&suspects->all, s) {
		set_verdict(&j, s);
		if (!s->verdict.cause && has_passed(&j, s->used_at, REPORT_BACKEND_MS))
			suspects_drop(suspects, s);
	}
	return mono_min(j.due, node_ports_step(&suspects->node_ports, prober, now));
}
