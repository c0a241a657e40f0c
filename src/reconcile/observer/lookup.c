/* Looks up the connections that the counters may miss, while a wait or a view asks for them: those of servers behind firewall
 * marks and all ports, and early copies. One read of the IPVS table serves all servers, and core/drain/synced.h judges it.
 *
 * A row does not name its mark. So a server gets all its rows that no virtual server for a single port accounts for. */
#include "reconcile/observer/watch.h"

#include <sys/param.h>

#define AT_ONCE_US 50000  /* so that the first response about a small table is complete */
#define REREAD_PAUSE 9    /* times the cost of the last read */
#define SAME_WAIT_MS 5000 /* a wait asks each second */
#define YIELD_MS 100      /* a read pauses for changes, but no longer than this */
#define OPEN_LISTED 1000  /* closed connections fill only a tenth of that */

struct early_copies {
	VEC(struct early_copy) list;
};

struct lookup {
	struct ip server;
	struct synced synced;
	struct kernel_flows flows; /* of the last complete read, … */
	bool has_flows;            /* … if there was one */
	struct mono asked_since, asked_at, awaited_until, reread_at;
	enum drain_interest wants, gets; /* from the next read, and from the one that runs */
	struct synced_count found;       /* these two by the running read */
	struct kernel_flows new_flows;
	struct early_copies early, new_early;
	bool missed_early; /* the last read has found none */
};

static bool has_server(const void *lookup, const void *server)
{
	return ip_equal(&((const struct lookup *)lookup)->server, server);
}

static struct lookup *find(const struct observer *o, const struct ip *server)
{
	return map_find(&o->lookups.servers, server, sizeof(*server), has_server);
}

static void forget(struct observer *o, struct lookup *l)
{
	map_remove(&o->lookups.servers, &l->server, sizeof(l->server), l);
	kernel_flows_fini(&l->flows);
	kernel_flows_fini(&l->new_flows);
	free(l->early.list.v);
	free(l->new_early.list.v);
	free(l);
}

void lookups_fini(struct observer *o)
{
	struct lookup *l;

	MAP_EACH(&o->lookups.servers, l)
		forget(o, l);
	map_fini(&o->lookups.servers);
}

static bool is_outdated(const struct lookup *l, struct mono now)
{
	return now.ms - l->asked_at.ms > SYNCED_VALID_MS;
}

/* A wait believes no read from before its start: this director may have been the standby then. */
void observer_ask_lookup(struct observer *o, const struct ip *server, enum drain_interest interest, struct mono now)
{
	struct lookup *l = find(o, server);

	if (l && (is_outdated(l, now) || (interest == INTEREST_WAIT && now.ms >= l->awaited_until.ms)))
		forget(o, TAKE(l));
	if (!l) {
		l = xmalloc(sizeof(*l));
		*l = (struct lookup){ .server = *server, .asked_since = now };
		map_add(&o->lookups.servers, server, sizeof(*server), l);
	}
	l->asked_at = now;
	if (interest == INTEREST_WAIT)
		l->awaited_until = mono_after(now, SAME_WAIT_MS);
	else if (now.ms < l->awaited_until.ms)
		return; /* the wait reads often enough */
	if (now.ms >= l->reread_at.ms && l->gets == INTEREST_NONE)
		l->wants = MAX(l->wants, interest);
}

struct drain_progress observer_synced(const struct observer *o, const struct ip *server)
{
	const struct lookup *l = find(o, server);

	return l ? synced_progress(&l->synced) : (struct drain_progress){ .hold = HOLD_UNCHECKED };
}

struct drain_progress observer_early(const struct observer *o, const struct ip *server, early_copy_filter *judge, const void *ctx)
{
	const struct lookup *l = find(o, server);
	uint32_t n[EARLY_ROLES] = { 0 };
	struct drain_progress progress;

	if (!l)
		return (struct drain_progress){ .hold = HOLD_NONE };
	for (size_t i = 0; i < l->early.list.n; i++)
		n[judge(ctx, &l->early.list.v[i], l->asked_since)]++;
	progress = synced_early_progress(&l->synced, n[EARLY_HOLDS]);
	progress.uncut = n[EARLY_UNCUT];
	return progress;
}

const struct kernel_flows *observer_wide_flows(const struct observer *o, const struct ip *server)
{
	const struct lookup *l = find(o, server);

	return l && l->has_flows ? &l->flows : NULL;
}

/* False also for UDP and SCTP to one port or all ports, unless they drain: a copy can arrive after its server was deleted. */
static bool may_hold_wide_drain(const struct observer *o, const struct connection *c)
{
	const struct vs_key all_ports = { .ip = c->vs.ip, .proto = c->vs.proto };
	const struct seen_vs *vs = observed_vs(o->observed, &c->vs);

	if (vs && vs->present && (seen_rs_find(vs, &c->rs) || (vs->ours && !vs->policy.drains)))
		return false;
	vs = observed_vs(o->observed, &all_ports);
	return !vs || !vs->present || !vs->ours || vs->policy.drains;
}

/* A row does not show whether the kernel counts it. But it cannot be among none. */
static bool is_early_copy(const struct observer *o, const struct connection *c)
{
	const struct seen_vs *vs = observed_vs(o->observed, &c->vs);
	const struct seen_rs *rs;

	if (!c->flow.synced || !vs || !vs->present || !vs->policy.drains)
		return false;
	rs = seen_rs_find(vs, &c->rs);
	if (rs && rs->attrs.weight)
		return false;
	if (c->vs.proto == PROTO_UDP)
		return !rs || !rs->inactive;
	return flow_is_active(&c->flow) && (!rs || !rs->active);
}

static void take_row(void *ctx, const struct connection *c)
{
	const struct observer *o = ctx;
	struct lookup *l = find(o, &c->rs.ip);

	if (!l || l->gets == INTEREST_NONE)
		return;
	if (is_early_copy(o, c)) {
		*vec_push(&l->new_early.list) = (struct early_copy){ c->vs, c->rs };
		return;
	}
	if (!may_hold_wide_drain(o, c))
		return;
	if (c->flow.synced) {
		l->found.all++;
		l->found.open += flow_is_active(&c->flow);
	}
	l->new_flows.n[c->flow.state]++;
	if (l->new_flows.rows.n < (flow_is_closed(&c->flow) ? OPEN_LISTED / 10 : OPEN_LISTED))
		*vec_push(&l->new_flows.rows) = c->flow;
}

/* They too have ended only after two reads without any. */
static void take_early_copies(struct lookup *l)
{
	if (l->new_early.list.n || l->missed_early) {
		free(l->early.list.v);
		l->early = l->new_early;
	}
	l->missed_early = !l->new_early.list.n;
	l->new_early = (struct early_copies){ 0 };
}

static void take_result(const struct observer *o, struct lookup *l, bool complete)
{
	take_early_copies(l);
	if (complete) {
		synced_note_read(&l->synced, l->found, o->now);
		kernel_flows_fini(&l->flows);
		l->flows = l->new_flows;
		l->has_flows = true;
	} else {
		synced_note_failure(&l->synced, l->found, l->gets, o->lookups.has_daemon, o->now);
		kernel_flows_fini(&l->new_flows);
	}
	if (complete && synced_needs_second_read(&l->synced))
		l->wants = l->gets;
	l->reread_at = mono_after(o->now, o->lookups.budget.read.us * REREAD_PAUSE / 1000);
	l->gets = INTEREST_NONE;
	l->found = (struct synced_count){ 0 };
	l->new_flows = (struct kernel_flows){ 0 };
}

static void end_read(struct observer *o, bool complete)
{
	struct lookup *l;

	(void)o->kernel->v->read_connections(o->kernel, NULL, NULL);
	read_budget_charge(&o->lookups.budget, o->now);
	o->lookups.reads_for = INTEREST_NONE;
	MAP_EACH(&o->lookups.servers, l)
		if (l->gets != INTEREST_NONE)
			take_result(o, l, complete);
}

/* False: no server needs one. Without a sync daemon, a find is unlikely, so a wait pays no more for it than a view. */
static bool begin_read(struct observer *o)
{
	enum drain_interest interest = INTEREST_NONE;
	struct lookup *l;

	MAP_EACH(&o->lookups.servers, l) {
		l->gets = l->wants;
		l->wants = INTEREST_NONE;
		interest = MAX(interest, l->gets);
		if (is_outdated(l, o->now))
			forget(o, l);
	}
	if (interest == INTEREST_NONE)
		return false;
	o->lookups.has_daemon = o->synced || o->kernel->v->has_sync_daemon(o->kernel);
	o->lookups.reads_for = o->lookups.has_daemon ? interest : INTEREST_VIEW;
	read_budget_begin(&o->lookups.budget);
	if (!read_budget_allows(&o->lookups.budget, o->lookups.reads_for, closing_count_entries(o), o->now))
		end_read(o, false);
	return true;
}

/* The counters miss the very connections that this looks for, so they cannot show that a table has shrunk. Only the share of the
 * CPU therefore delays the next try after a read was given up. */
static void continue_read(struct observer *o)
{
	const int64_t began_us = mono_cpu_us();
	const int rows = o->kernel->v->read_connections(o->kernel, take_row, o);
	struct read_budget *budget = &o->lookups.budget;

	read_budget_note(budget, (struct read_cost){ (uint64_t)MAX(rows, 0), mono_cpu_us() - began_us });
	o->lookups.yields_until = mono_after(o->now, YIELD_MS);
	if (rows > 0 && read_budget_suffices(budget, o->lookups.reads_for, closing_count_entries(o)))
		return;
	end_read(o, rows == 0);
}

struct mono lookups_advance(struct observer *o, bool busy)
{
	if (o->lookups.reads_for == INTEREST_NONE)
		return begin_read(o) ? o->now : MONO_NEVER;
	if (!busy || mono_reached(o->lookups.yields_until, o->now))
		continue_read(o);
	return o->now;
}

bool observer_begin_lookups(struct observer *o, struct mono now)
{
	const int64_t began_us = mono_cpu_us();

	if (o->lookups.reads_for != INTEREST_NONE)
		return false;
	o->now = now;
	while (mono_set(lookups_advance(o, false)))
		if (mono_cpu_us() - began_us > AT_ONCE_US)
			return true;
	return false;
}
