/* Probes the machines of draining servers, for those who must know whether one is still up but cannot watch its connections
 * (observed_ask_probe()). A probe is a SYN that the server's program never sees. */
#include "reconcile/health/detectors.h"

#include "core/plan/observed.h"
#include "core/wanted/backends.h"
#include "core/wanted/wanted.h"

#include <utlist.h>

void reachability_probed(struct detectors *d, const struct rs_key *to, enum answer answer)
{
	struct seen_vs *vs;
	struct seen_rs *rs;

	if (!answer_shows_life(answer))
		return;
	DL_FOREACH2(d->observed->draining, vs, next_draining)
		SEEN_EACH_DRAIN(vs, rs)
			if (ip_equal(&rs->key.ip, &to->ip))
				rs->drain->answered_at = detectors_now(d);
}

/* 0: its Service has no check by TCP at a port of its own. */
static uint16_t check_port(const struct detectors *d, const struct seen_vs *vs)
{
	const struct compiled *compiled = vs->service ? wanted_compiled(d->wanted, vs->service) : NULL;

	return compiled && compiled->checked && check_connects(&compiled->checked->check) ? compiled->checked->check.port : 0;
}

/* The server's firewall may admit this machine only to the port of the check. */
static void probe(struct detectors *d, const struct prober *prober, const struct seen_vs *vs, const struct seen_rs *rs)
{
	const uint16_t port = rs->drain->probe_port, other = check_port(d, vs);

	rs->drain->probe_port = 0;
	(void)prober->probe(prober->ctx, &(struct rs_key){ .ip = rs->key.ip, .port = port });
	if (other && other != port && !drain_has_answered(rs->drain, DRAIN_PROBE_PERIOD_MS * 3 / 2, detectors_now(d)))
		(void)prober->probe(prober->ctx, &(struct rs_key){ .ip = rs->key.ip, .port = other });
}

struct mono reachability_due(const struct detectors *d)
{
	return d->observed->wants_probes ? d->probes_due : MONO_NEVER;
}

bool reachability_run(struct detectors *d, const struct prober *prober)
{
	struct seen_vs *vs;
	struct seen_rs *rs;

	if (!mono_reached(reachability_due(d), detectors_now(d)))
		return false;
	d->observed->wants_probes = false;
	d->probes_due = mono_after(detectors_now(d), DRAIN_PROBE_PERIOD_MS);
	DL_FOREACH2(d->observed->draining, vs, next_draining) {
		SEEN_EACH_DRAIN(vs, rs) {
			if (!rs->drain->probe_port)
				continue;
			probe(d, prober, vs, rs);
			observed_dirty(d->observed, vs); /* its plan judges the last probe, and asks for the next */
		}
	}
	return true;
}
