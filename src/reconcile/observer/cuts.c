/* The deletion of a real server that has connections. Before it, a walk lists the clients, because the kernel forgets them.
 * After it, they get notices, and a walk shows when another pod may have the address. */
#include "reconcile/observer/watch.h"

#include "base/log.h"

#define FLUSH_BLIND_MS 1000 /* how long to wait if conntrack cannot tell: the kernel needs some ms (measured) */
#define FLUSH_MAX_MS 10000

static bool cuts_clients(const struct observer *o, const struct op *op)
{
	const struct seen_vs *vs = op->kind == OP_RS_DEL && op->vs.proto == PROTO_TCP ? observed_vs(o->observed, &op->vs) : NULL;
	const struct seen_rs *rs = vs ? seen_rs_find(vs, &op->rs) : NULL;

	if (!o->notifies || !rs || forwarding_is_direct(&rs->attrs.forwarding))
		return false;
	return !rs->drain->on || !rs->drain->counted || (rs->drain->verdict != DRAIN_DELETE && rs->active + rs->inactive > 0);
}

bool observer_may_send(struct observer *o, const struct op *op, struct mono now)
{
	const struct watch *w;

	if (!cuts_clients(o, op))
		return true;
	w = watch_find(o, &op->vs, &op->rs);
	if (w && !mono_reached(w->listed_until, now))
		return true;
	if (!w || !(w->gets & JOB_LIST))
		watch_want(o, &op->vs, &op->rs, JOB_LIST);
	return false;
}

uint32_t observer_count_closed(const struct observer *o, const struct op *op)
{
	const struct watch *w = cuts_clients(o, op) ? watch_find(o, &op->vs, &op->rs) : NULL;

	return w ? w->tally.closed : 0;
}

uint32_t observer_notify(struct observer *o, const struct op *op, struct mono now)
{
	const bool lives = op->why != CAUSE_DRAIN_ENDED || op->outcome == OUTCOME_LIMIT || op->outcome == OUTCOME_SERVICE_GONE;
	struct watch *w = cuts_clients(o, op) ? watch_find(o, &op->vs, &op->rs) : NULL;

	if (!w)
		return 0;
	w->listed_until = now;
	return (uint32_t)notices_add(&o->notices, &w->clients, lives ? NOTICE_CUT_LIVE : NOTICE_CUT, now);
}

/* If conntrack has an entry for an expiring connection, IPVS still has it too, or the client has a new one. */
static void send_notice(void *ctx, struct notice *notice, enum notice_cause cause, unsigned round)
{
	struct observer *o = ctx;
	const struct connection *c = &notice->connection;
	const bool expiring = cause == NOTICE_EXPIRING;
	const bool tracked = !(expiring && notice->sent) && o->wire->v->track(o->wire, c);

	if (expiring && !tracked)
		return;
	if (cause == NOTICE_CUT_LIVE && round == 1)
		(void)o->wire->v->send(o->wire, c, WIRE_SERVER_NOTICE);
	if (o->wire->v->send(o->wire, c, tracked && !expiring && round == 0 ? WIRE_PLAIN_NOTICE : WIRE_NOTICE)) {
		o->counters->notified += !notice->sent;
		notice->sent = true;
	}
}

static void end_flush(struct observed *observed, struct flush *flush)
{
	*flush = observed->flushes.v[--observed->flushes.n];
	observed->fresh = true;
}

void cuts_end_flushes(struct observer *o, bool complete)
{
	for (size_t i = o->observed->flushes.n; i-- > 0;) {
		struct flush *flush = &o->observed->flushes.v[i];
		const struct watch *w = watch_find(o, &flush->vs, &flush->rs);
		char vs[VS_TEXT], rs[RS_TEXT];

		if (!w || !(w->gets & JOB_FLUSH) || flush->blind || !mono_reached(flush->next, o->walk.began))
			continue;
		flush->blind = !complete;
		flush->next = mono_after(o->now, FLUSH_LOOK_MS + o->now.ms - o->walk.began.ms);
		if (complete && !w->tally.open && !w->tally.closed) {
			end_flush(o->observed, flush);
		} else if (o->walk.began.ms - flush->since.ms >= FLUSH_MAX_MS) {
			log_warn("vs=%s rs=%s: the kernel still has connections of the pod that had this address, after 10s: "
				 "check that net.ipv4.vs.expire_nodest_conn is 1. The new pod is added anyway",
				 vs_format(&flush->vs, vs), rs_format(&flush->rs, rs));
			end_flush(o->observed, flush);
		}
	}
}

/* Before sluice deletes the server, another process may do so, or the server may stay after all. */
static struct mono advance_flush(struct observer *o, struct flush *flush)
{
	const struct seen_vs *vs = flush->deleted ? NULL : observed_vs(o->observed, &flush->vs);
	const struct seen_rs *rs = vs && vs->present ? seen_rs_find(vs, &flush->rs) : NULL;
	const bool blind = flush->blind || !o->wire || vs_mark(&flush->vs);

	if (!flush->deleted && !rs) {
		flush->deleted = true;
		flush->since = flush->next = o->now;
	}
	if (flush->deleted && blind)
		flush->next = mono_after(flush->since, FLUSH_BLIND_MS);
	if (rs ? !rs->superseded : blind && mono_reached(flush->next, o->now)) {
		end_flush(o->observed, flush);
		return o->now;
	}
	if (mono_reached(flush->next, o->now) && o->walk.table == WIRE_NONE)
		watch_want(o, &flush->vs, &flush->rs, JOB_FLUSH);
	return flush->next;
}

struct mono cuts_advance(struct observer *o)
{
	struct mono due = notices_send(&o->notices, send_notice, o, o->now);

	for (size_t i = o->observed->flushes.n; i-- > 0;)
		due = mono_min(due, advance_flush(o, &o->observed->flushes.v[i]));
	return due;
}
