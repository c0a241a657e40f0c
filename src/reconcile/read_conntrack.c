/* Questions to conntrack: which connections of a drain are closed already, does a backend still answer, how long have those of a pod
 * that is gone been idle, has the kernel forgotten the connections of a deleted server, and which clients hold a drain. Each question
 * makes the kernel walk its table, so we ask only if something depends on the answer. */
#include "reconcile/pass.h"

#include "base/log.h"

#include <errno.h>
#include <string.h>

#define FLUSH_BLIND_MS 1000 /* how long to wait if conntrack cannot be asked: the kernel needs some ms (measured) */
#define FLUSH_MAX_MS 10000
#define DRAINS_ASKED 32     /* to list the clients that hold drains, in one answer */
#define ASKING_MS 500       /* all of them together */
#define FLOWS_LOOKED_AT 5000 /* of one drain, to find the ones that hold it longest */

static int ask(const struct reconcile *r, const struct vs_key *vs, const struct rs_key *rs, size_t max, struct kernel_flows *ret)
{
	struct err err;

	return r->kernel->v->list_flows(r->kernel, vs, rs, max, ret, &err);
}

static uint32_t all_of(const struct kernel_flows *flows)
{
	uint32_t n = 0;

	for (int state = 0; state < FLOW_STATES; state++)
		n += flows->n[state];
	return n;
}

/* ---- closed connections ---- */

/* The number of closed connections; 0 if any open one is left, or if conntrack cannot tell. */
static uint32_t remembered(const struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };
	uint32_t over;

	if (ask(r, &vs->key, &rs->key, 0, &flows) < 0)
		return 0;
	over = flows.n[FLOW_TIME_WAIT] + flows.n[FLOW_CLOSE];
	return over == all_of(&flows) ? over : 0;
}

static void ask_of(struct reconcile *r, const struct seen_vs *vs, struct seen_rs *rs)
{
	int64_t took_us = -mono_cpu_us();

	if (remembered(r, vs, rs) >= rs->inactive)
		drain_over(rs->drain, pass_drain_period(r));
	took_us += mono_cpu_us();
	r->reads.asked_us += took_us;
	r->reads.ask_cost_us = drain_cost(r->reads.ask_cost_us, took_us);
	rs->drain->next_ask = mono_after(pass_now(r), drain_period_ms(r->observed.n_drains, r->reads.ask_cost_us));
}

/* For a server that answers directly, the kernel sees only what clients send, so conntrack knows neither its connections nor
 * whether it answers.
 *
 * A question costs some milliseconds. Questions may use as much CPU time as all checks of drains, and only a part of one turn. The second
 * question of a drain is never put off, because it ends the drain. */
void check_closed(struct reconcile *r, struct seen_vs *vs)
{
	const int64_t began_us = r->reads.asked_us;
	const struct mono now = pass_now(r);
	struct seen_rs *rs;

	for (int pass = 0; vs->policy.ignore_time_wait && pass < 2; pass++)
		SEEN_EACH_DRAIN(vs, rs) {
			struct drain *drain = rs->drain;
			bool second = mono_set(drain->zero_before);

			if (forwarding_is_direct(&rs->attrs.forwarding) ||
			    drain->counted_at.ms <= drain->zeroed_at.ms || rs->active || !rs->inactive || second != (pass == 0))
				continue;
			if (second || (mono_reached(drain->next_ask, now) && r->reads.asked_us - began_us <= ASKING_US))
				ask_of(r, vs, rs);
			else if (mono_reached(drain->next_ask, now))
				drain->next_check = mono_after(now, DRAIN_TWICE_MS);
		}
}

/* ---- backends that do not answer ---- */

int64_t dead_limit_of(const struct reconcile *r, const struct seen_vs *vs)
{
	return vs->policy.dead_limit_ms == LIMIT_NODE ? r->options.facts.drain.dead_limit_ms : vs->policy.dead_limit_ms;
}

/* A question whose cost counts against that of all questions. ret has no rows if conntrack cannot tell. */
static void look(struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs, struct kernel_flows *ret)
{
	int64_t took_us = -mono_cpu_us();

	if (ask(r, &vs->key, &rs->key, FLOWS_LOOKED_AT, ret) < 0)
		ret->rows.n = 0;
	took_us += mono_cpu_us();
	r->reads.asked_us += took_us;
	r->reads.ask_cost_us = drain_cost(r->reads.ask_cost_us, took_us);
}

/* Without conntrack, or without packet counts, nothing proves that a backend is dead. */
static void ask_whether_dead(struct reconcile *r, struct seen_vs *vs, struct seen_rs *rs, int64_t limit_ms)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };

	look(r, vs, rs, &flows);
	if (flows.uncounted)
		flows.rows.n = 0;
	if (dead_backend_check(&rs->drain->dead_backend, flows.rows.v, flows.rows.n, limit_ms, pass_now(r)))
		observed_dirty(&r->observed, vs);
	r->reads.asked_us -= mono_cpu_us();
	keepalives_start(r, vs, rs, &flows);
	r->reads.asked_us += mono_cpu_us();
}

void check_dead_backends(struct reconcile *r, struct seen_vs *vs)
{
	const int64_t limit_ms = dead_limit_of(r, vs), began_us = r->reads.asked_us, least_ms = drain_period_ms(r->observed.n_drains, r->reads.ask_cost_us);
	struct seen_rs *rs;

	SEEN_EACH_DRAIN(vs, rs) {
		if (vs->key.proto != PROTO_TCP || r->reads.asked_us - began_us > ASKING_US || !keepalives_have_room(r))
			return;
		if (rs->active && !forwarding_is_direct(&rs->attrs.forwarding) &&
		    dead_backend_due(&rs->drain->dead_backend, limit_ms, least_ms, keepalives_allowed(r, rs), pass_now(r))) {
			dead_backend_resume(&rs->drain->dead_backend, limit_ms, least_ms + pass_drain_period(r), pass_now(r));
			ask_whether_dead(r, vs, rs, limit_ms);
		}
	}
}

/* ---- idle connections ---- */

/* Kubernetes lists a pod until it has ended, ready or not. */
static bool may_be_listed(const struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs)
{
	const struct service_entry *entry = vs->service ? model_entry(r->model, vs->service) : NULL;

	for (size_t i = 0; entry && i < entry->slices.n; i++)
		for (size_t k = 0; k < entry->slices.v[i]->n_endpoints; k++)
			if (ip_equal(&entry->slices.v[i]->endpoints[k].ip, &rs->key.ip))
				return true;
	return !rs->listed;
}

static void ask_whether_expired(struct reconcile *r, struct seen_vs *vs, struct seen_rs *rs)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };
	struct gone_pod *pod = &rs->drain->gone_pod;
	struct mono soonest;

	look(r, vs, rs, &flows);
	gone_pod_check(pod, flows.rows.v, flows.rows.n, rs->active, !flows.uncounted, pass_now(r));
	soonest = mono_after(pass_now(r), drain_period_ms(r->observed.n_drains, r->reads.ask_cost_us));
	if (pod->next_look.ms < soonest.ms)
		pod->next_look = soonest;
	if (mono_set(pod->expired_at))
		observed_dirty(&r->observed, vs);
}

/* IPVS forgets these by itself, and tells nobody. */
static void ask_whether_expiring(struct reconcile *r, const struct seen_vs *vs, struct seen_rs *rs)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };

	look(r, vs, rs, &flows);
	notices_queue_expiring(r, vs, rs, &flows);
	rs->drain->gone_pod.next_look = notices_next_look(flows.rows.v, flows.rows.n, pass_now(r));
}

void check_idle(struct reconcile *r, struct seen_vs *vs)
{
	const int64_t began_us = r->reads.asked_us;
	const struct mono now = pass_now(r);
	struct seen_rs *rs;

	if ((!r->options.keeps_idle && !r->options.wire) || vs->key.proto != PROTO_TCP || vs->stale)
		return;
	SEEN_EACH_DRAIN(vs, rs) {
		if (r->reads.asked_us - began_us > ASKING_US)
			return;
		if (!rs->active || !mono_reached(rs->drain->gone_pod.next_look, now))
			continue;
		if (!r->options.keeps_idle)
			ask_whether_expiring(r, vs, rs);
		else if (may_be_listed(r, vs, rs))
			gone_pod_listed(&rs->drain->gone_pod, now);
		else
			ask_whether_expired(r, vs, rs);
	}
}

/* ---- another pod has the address ---- */

/* Was the server deleted by another process, or does it stay after all? Then there is nothing to wait for. */
static bool is_void(struct reconcile *r, struct flush *flush, struct mono now)
{
	struct seen_vs *vs = observed_vs(&r->observed, &flush->vs);
	const struct seen_rs *rs = vs && vs->present ? seen_rs_find(vs, &flush->rs) : NULL;

	if (flush->deleted)
		return false;
	if (!rs) {
		flush->deleted = true;
		flush->since = flush->next = now;
	}
	return rs && !rs->superseded;
}

static bool is_over(struct reconcile *r, struct flush *flush, struct mono now)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };
	char vs[VS_TEXT], rs[RS_TEXT];
	int code = ask(r, &flush->vs, &flush->rs, 0, &flows);
	int64_t waited = now.ms - flush->since.ms;

	if (code == 0 && !flush->blind && all_of(&flows) == 0)
		return true;
	if (code == -EOPNOTSUPP || flush->blind)
		return waited >= FLUSH_BLIND_MS;
	if (waited < FLUSH_MAX_MS)
		return false;
	log_warn("vs=%s rs=%s: the kernel still has connections of the pod that had this address, after 10s: check that "
		 "net.ipv4.vs.expire_nodest_conn is 1. The new pod is added anyway", vs_format(&flush->vs, vs), rs_format(&flush->rs, rs));
	return true;
}

bool check_flushes(struct reconcile *r)
{
	struct mono now = pass_now(r);
	bool ended = false;

	for (size_t i = r->observed.flushes.n; i-- > 0;) {
		struct flush *flush = &r->observed.flushes.v[i];
		bool done = is_void(r, flush, now);

		if (!done && (!flush->deleted || !mono_reached(flush->next, now)))
			continue;
		if (!done && !is_over(r, flush, now)) {
			flush->next = mono_after(now, FLUSH_LOOK_MS);
			continue;
		}
		*flush = r->observed.flushes.v[--r->observed.flushes.n];
		ended = true;
	}
	return ended;
}

struct mono flushes_due(const struct reconcile *r)
{
	struct mono due = MONO_NEVER;

	for (size_t i = 0; i < r->observed.flushes.n; i++)
		due = mono_min(due, r->observed.flushes.v[i].next);
	return due;
}

/* ---- clients that hold a drain ---- */

static int longest_first(const void *a, const void *b)
{
	const struct flow *x = a, *y = b;

	return (y->left_s > x->left_s) - (y->left_s < x->left_s);
}

void read_holders(const struct reconcile *r, struct view *view, const struct view_query *question)
{
	int64_t began_us = mono_cost_us();
	size_t asked = 0;

	for (size_t i = 0; i < view->n_drains && asked < DRAINS_ASKED; i++) {
		CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };
		struct view_drain *drain = &view->drains[i];

		if (question->service && strcmp(drain->service, question->service) != 0)
			continue;
		if (question->vs && question->rs && (vs_cmp(question->vs, &drain->vs) != 0 || !rs_same(question->rs, &drain->rs)))
			continue;
		if (mono_cost_us() - began_us >= ASKING_MS * 1000)
			break;
		asked++;
		if (ask(r, &drain->vs, &drain->rs, FLOWS_LOOKED_AT, &flows) < 0)
			continue;
		drain->asked = true;
		memcpy(drain->by_state, flows.n, sizeof(drain->by_state));
		if (!flows.rows.n)
			continue;
		qsort(flows.rows.v, flows.rows.n, sizeof(*flows.rows.v), longest_first);
		drain->n_holders = flows.rows.n < question->holders ? flows.rows.n : question->holders;
		drain->holders = arena_alloc(view->arena, drain->n_holders * sizeof(*drain->holders));
		memcpy(drain->holders, flows.rows.v, drain->n_holders * sizeof(*drain->holders));
	}
}
