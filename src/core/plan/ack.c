/* Translates the kernel's answers into changes of observed. The error codes are those that real
 * kernels give. */
#include "core/plan/ack.h"

#include <errno.h>
#include <string.h>

/* After ESRCH, which says that the virtual server is gone. Reading it confirms that, and reports
 * the drains that were lost. */
static void read_again(struct observed *o, struct seen_vs *vs)
{
	vs->stale = true;
	observed_dirty(o, vs);
}

/* After a failure, or no answer. Only this virtual server has to wait. */
static void retry_after_read(struct observed *o, struct seen_vs *vs, struct mono now)
{
	vs->stale = true;
	if (!retry_waits(&vs->retry, now)) /* all failures of one pass count as one */
		retry_later(&vs->retry, now);
	observed_dirty(o, vs);
}

static void end_drain(struct observed *o, struct seen_vs *vs, struct seen_rs *rs, enum drain_outcome outcome, struct mono now,
		      struct ack *ret)
{
	ret->drain_ended = rs->drain->on || outcome == OUTCOME_DEAD;
	ret->had_outcome = rs->drain->has_outcome && !rs->active && !rs->inactive;
	ret->outcome = outcome;
	if (!rs->drain->on) { /* only a silence limit ends connections without a drain */
		ret->since = rs->liveness ? mono_min(liveness_silent_since(rs->liveness), now) : now;
		return;
	}
	if (rs->drain->superseded && (outcome == OUTCOME_UNDRAINED || outcome == OUTCOME_EMPTY))
		ret->outcome = OUTCOME_SUPERSEDED;
	ret->by_checks = rs->drain->by_checks;
	ret->since = rs->drain->since;
	seen_drain_end(o, vs, rs);
}

static void sched_missing(struct seen_vs *vs, const char *name, struct mono now)
{
	if (!vs->no_sched)
		vs->no_sched = xzalloc(sizeof(*vs->no_sched));
	memcpy(vs->no_sched->name, name, SCHED_MAX);
	retry_later(&vs->no_sched->retry, now);
}

/* The kernel has refused to add it with this scheduler. */
static void fall_back(struct seen_vs *vs, const char *sched, struct mono now)
{
	if (!vs->no_sched || !vs->no_sched->fallback)
		sched_missing(vs, sched, now);
	vs->no_sched->fallback_failed = vs->no_sched->fallback != NULL;
	vs->no_sched->fallback = sched_fallback(sched);
	if (!vs->no_sched->fallback)
		vs->lacks_sched = true;
}

static void settle_vs(struct observed *o, struct seen_vs *vs, const struct op *op, int code, struct mono now, struct ack *ret)
{
	bool add = op->kind == OP_VS_ADD;

	if (op->kind == OP_VS_DEL) {
		ret->done = code == 0 || code == -ESRCH || code == -ENOENT;
		if (!ret->done) {
			retry_after_read(o, vs, now);
			return;
		}
		vs->present = vs->ours = vs->known = false;
		seen_rs_clear(o, vs);
		observed_dirty(o, vs);
		return;
	}
	ret->done = code == 0;
	if (add && code == -ENOENT)
		fall_back(vs, op->attrs.sched, now);
	else
		vs->lacks_sched = false;
	if (code == 0) {
		vs->attrs = op->attrs; /* keep no_sched: this may not be the scheduler that is missing */
		if (add) {
			vs->present = vs->ours = vs->known = true;
			vs->unsure = false;
		}
		if (vs->no_sched)
			observed_dirty(o, vs); /* to try the wanted scheduler again, or to forget that it was missing */
		return;
	}
	if (!add && code == -ESRCH) {
		read_again(o, vs);
		return;
	}
	if (!add && code == -ENOENT) { /* the virtual server works on with its old scheduler */
		sched_missing(vs, op->attrs.sched, now);
		observed_dirty(o, vs);
		return;
	}
	ret->foreign = add && code == -EEXIST && !vs->unsure;
	vs->unsure = add && (vs->unsure || code == -ETIMEDOUT);
	o->vss_stale = o->vss_stale || code == -EEXIST || code == -ETIMEDOUT;
	retry_after_read(o, vs, now);
}

static void settle_rs_add(struct observed *o, struct seen_vs *vs, const struct op *op, int code, struct mono now,
			  struct ack *ret)
{
	ret->done = code == 0;
	if (code == 0) {
		struct seen_rs *rs = seen_rs_insert(vs, &op->rs);

		rs->attrs = op->rs_attrs;
		rs->uid = op->uid;
		rs->listed = true;
		if (op->why == CAUSE_PARKED && !rs->attrs.weight) {
			seen_drain_begin(o, vs, rs, now, now);
			rs->drain->has_outcome = true;
			observed_dirty(o, vs);
		}
	} else if (code == -ESRCH)
		read_again(o, vs);
	else
		retry_after_read(o, vs, now);
}

static void set_weight(struct observed *o, struct seen_vs *vs, struct seen_rs *rs, const struct op *op, struct mono now,
		       struct ack *ret)
{
	rs->attrs = op->rs_attrs;
	rs->missed = false;
	if (!op_drains(op)) {
		end_drain(o, vs, rs, OUTCOME_UNDRAINED, now, ret);
	} else if (rs->drain->on) {
		drain_again(rs->drain, now); /* its weight is unknown for the time when it was missing from a dump */
	} else {
		seen_drain_begin(o, vs, rs, now, now);
	}
	observed_dirty(o, vs);
}

/* Operations on a real server that should exist. */
static void settle_rs(struct observed *o, struct seen_vs *vs, const struct op *op, int code, struct mono now, struct ack *ret)
{
	struct seen_rs *rs = seen_rs_find(vs, &op->rs);
	bool del = op->kind == OP_RS_DEL;

	if (rs) {
		ret->active = rs->active;
		ret->inactive = rs->inactive;
	}
	if (del) { /* also without an answer */
		if (mono_reached(vs->flushed_at, now))
			vs->has_forgotten = false;
		vs->has_forgotten |= op->why == CAUSE_FORGOTTEN;
		vs->flushed_at = mono_after(now, RS_FLUSH_MS);
	}
	ret->done = code == 0 || code == -ENOENT || code == -ESRCH;
	if (!ret->done || (!rs && code == 0)) {
		if (rs && rs->drain->on && op->kind == OP_RS_RAISE)
			drain_again(rs->drain, now); /* if it was raised, it may have got new connections */
		retry_after_read(o, vs, now);
		return;
	}
	if (code == 0 && !del) {
		set_weight(o, vs, rs, op, now, ret);
		if (op->why == CAUSE_PARKED)
			rs->drain->has_outcome = true;
		return;
	}
	if (rs) {
		const enum drain_outcome outcome = op_moves_flows(op) ? OUTCOME_NOT_SERVING : op->outcome;

		if (rs->drain->on && rs->drain->verdict == DRAIN_DELETE)
			ret->active = ret->inactive = 0; /* only closed connections were left */
		if (op->why == CAUSE_FORGOTTEN)
			ret->active = ret->inactive = 0; /* only outdated copies */
		end_drain(o, vs, rs, code < 0 ? OUTCOME_LOST : outcome, now, ret);
		seen_rs_remove(o, vs, rs);
	}
	if (code == -ESRCH || op->kind == OP_RS_RAISE)
		read_again(o, vs); /* the server to raise is gone: do not set others to weight 0 in this pass (plan_ready() skips stale ones) */
	observed_dirty(o, vs);
}

static void settle_served(struct observed *o, struct seen_vs *vs, const struct op *op, int code, struct mono now,
			  struct ack *ret)
{
	ret->done = code == 0;
	if (code < 0) {
		o->filter_stale = true;
		retry_later(&vs->retry, now);
		observed_dirty(o, vs);
		return;
	}
	vs->served = op->kind == OP_SERVE;
	vs->was_served = vs->was_served || vs->served;
	vs->exposure = op->exposure;
	if (vs->served)
		vs->addr->pinged = true;
	else if (op->last_on_ip)
		vs->addr->pinged = false;
	if (!vs->served)
		observed_dirty(o, vs);
}

static bool may_free_address(const struct op *op)
{
	return op->kind == OP_UNFILTER || op->element.kind == ELEMENT_STEERED || (op->gone && element_admits_wide(&op->element));
}

static void settle_filter(struct observed *o, struct seen_vs *vs, const struct op *op, int code, struct mono now, struct ack *ret)
{
	struct retry *retry = vs ? &vs->retry : &o->elements_retry;

	ret->done = code == 0;
	if (code == 0) {
		seen_elements_set(vs ? &vs->elements : &o->elements, &op->element, op_adds_element(op));
		if (vs && vs->unfiltered && op->kind == OP_FILTER)
			vs->unfiltered--;
		if (vs && may_free_address(op))
			observed_dirty(o, vs);
		return;
	}
	o->filter_stale = true;
	if (!retry_waits(retry, now))
		retry_later(retry, now);
	if (vs)
		observed_dirty(o, vs);
	else
		observed_dirty_elements(o);
}

static void settle_addr(struct observed *o, struct seen_addr *addr, const struct op *op, int code, struct mono now,
			struct ack *ret)
{
	bool bind = op->kind == OP_ADDR_ADD || op->kind == OP_ADDR_DEL;

	ret->done = code == 0 || (op->kind == OP_ADDR_ADD && code == -EEXIST) || (op->kind == OP_ADDR_DEL && code == -EADDRNOTAVAIL);
	if (!ret->done) {
		o->addrs_stale = o->addrs_stale || bind;
		o->filter_stale = o->filter_stale || !bind;
		addr->ours = addr->ours || (op->kind == OP_ADDR_ADD && code == -ETIMEDOUT); /* if it is bound now, we did it */
		if (!retry_waits(&addr->retry, now))
			retry_later(&addr->retry, now);
		observed_dirty_addr(o, addr);
		return;
	}
	if (op->kind == OP_ADDR_ADD) {
		addr->bound = addr->ours = true;
		addr->rebind = false;
	} else if (op->kind == OP_ADDR_DEL) {
		addr->bound = addr->ours = addr->rebind = false;
	} else {
		addr->guarded = op->kind == OP_GUARD;
	}
	if (bind)
		observed_note_binding(o, addr);
	if (op->kind == OP_ADDR_DEL || op->kind == OP_UNGUARD)
		addr->linger_until = MONO_NEVER;
	retry_done(&addr->retry);
	if (op->kind == OP_UNGUARD)
		observed_dirty_addr(o, addr);
}

static void settle_any_vs(struct observed *o, struct seen_vs *vs, const struct op *op, int code, struct mono now, struct ack *ret)
{
	switch (op->kind) {
	case OP_VS_ADD:
	case OP_VS_SET:
	case OP_VS_DEL:
		settle_vs(o, vs, op, code, now, ret);
		break;
	case OP_RS_ADD:
		settle_rs_add(o, vs, op, code, now, ret);
		break;
	case OP_RS_RAISE:
	case OP_RS_ZERO:
	case OP_RS_DEL:
		settle_rs(o, vs, op, code, now, ret);
		break;
	case OP_SERVE:
	case OP_UNSERVE:
		settle_served(o, vs, op, code, now, ret);
		break;
	case OP_FILTER:
	case OP_MARK:
	case OP_UNFILTER:
		settle_filter(o, vs, op, code, now, ret);
		break;
	case OP_GUARD:
	case OP_UNGUARD:
	case OP_ADDR_ADD:
	case OP_ADDR_DEL:
		break;
	}
	if (ret->done && !vs->stale)
		retry_done(&vs->retry);
}

struct ack ack_record(struct observed *o, const struct op *op, struct op_result result, struct mono now)
{
	struct ack ret = { .outcome = OUTCOMES };
	struct seen_addr *addr;
	struct seen_vs *vs;

	if (op->vs.proto) {
		vs = observed_vs(o, &op->vs);
		if (vs)
			settle_any_vs(o, vs, op, result.code, now, &ret);
	} else if (op->kind == OP_FILTER) {
		settle_filter(o, NULL, op, result.code, now, &ret);
	} else {
		addr = observed_addr(o, &op->vs.ip);
		if (addr)
			settle_addr(o, addr, op, result.code, now, &ret);
	}
	return ret;
}
