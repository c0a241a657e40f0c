/* Passes the reconciler's changes of backends to the checker, and the results back. */
#include "daemon/checks.h"

#include "core/wanted/wanted.h"
#include "reconcile/health/detectors.h"
#include "reconcile/reconcile.h"

static void on_changed(void *ctx, const char *service, const struct rs_key *rs, bool failing)
{
	struct checks *checks = ctx;

	checks_result(checks->detectors, service, rs, failing);
	checks->wake(checks->ctx);
}

void checks_init(struct checks *checks, struct uv_loop_s *loop, struct reconcile *reconcile, void (*wake)(void *ctx), void *ctx)
{
	*checks = (struct checks){ reconcile_detectors(reconcile), checker_new(loop, on_changed, checks), wake, ctx };
}

static void put(void *ctx, const char *service, const struct check *check, const struct rs_key *rs, enum check_verdict verdict)
{
	const struct checks *checks = ctx;

	if (!check) {
		checker_drop(checks->checker, service, rs);
		return;
	}
	checker_put(checks->checker, service, check, rs, verdict == VERDICT_FAILS);
	if (verdict == VERDICT_UNCHECKED)
		checker_ask(checks->checker, service, rs);
}

void checks_update(struct checks *checks)
{
	if (checks_take_news(checks->detectors, put, checks))
		checker_wake(checks->checker);
}

void checks_report(struct checks *checks, const struct report *report)
{
	const char *service;

	if (report->sign == SIGN_ICMP && report->vs.proto == PROTO_UDP && report->masqueraded &&
	    wanted_find(checks->detectors->wanted, &report->vs, &service))
		checker_refused(checks->checker, service, &report->rs);
}
