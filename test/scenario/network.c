/* Stands in for daemon/health.c, and has the statements about it. */
#include "scenario/statement.h"

void network_fini(struct network *network)
{
	free(network->rules.v);
	free(network->answers.v);
}

static struct network_rule rule_for(const struct network *network, const struct rs_key *to)
{
	struct network_rule rule = { .answer = ANSWER_ACCEPTED };

	for (size_t i = 0; i < network->rules.n; i++) {
		const struct rs_key *at = &network->rules.v[i].at;

		if (!at->ip.family || (ip_equal(&at->ip, &to->ip) && (!at->port || at->port == to->port)))
			rule = network->rules.v[i];
	}
	return rule;
}

static bool has_route(void *network, const struct rs_key *to)
{
	return rule_for(network, to).answer != ANSWER_NO_ROUTE;
}

static enum answer probe(void *ctx, const struct rs_key *to)
{
	struct network *network = ctx;
	const struct network_rule rule = rule_for(network, to);

	network->probes++;
	if (rule.answer == ANSWER_NO_ROUTE || rule.answer == ANSWER_NOT_RUN)
		return rule.answer;
	if (rule.answer != ANSWER_NONE)
		*vec_push(&network->answers) =
			(struct network_answer){ *to, rule.answer, mono_after(network->now, rule.delay_ms ? rule.delay_ms : 1) };
	return ANSWER_NONE;
}

struct mono network_turn(struct network *network, struct reconcile *r, struct mono now)
{
	size_t left = 0;
	struct mono due;
	bool changed;

	network->now = now;
	for (size_t i = 0; i < network->answers.n; i++)
		if (mono_reached(network->answers.v[i].at, now)) {
			ejections_probed(reconcile_detectors(r), &network->answers.v[i].from, network->answers.v[i].answer);
			reachability_probed(reconcile_detectors(r), &network->answers.v[i].from, network->answers.v[i].answer);
		} else {
			network->answers.v[left++] = network->answers.v[i];
		}
	network->answers.n = left;
	due = ejections_run(reconcile_detectors(r), &(struct prober){ probe, has_route, network }, &changed);
	(void)reachability_run(reconcile_detectors(r), &(struct prober){ probe, has_route, network });
	for (size_t i = 0; i < network->answers.n; i++)
		due = mono_min(due, network->answers.v[i].at);
	return due;
}

/* probes accepted|refused|lost|unreachable|no-route|not-run [after SPAN] all|RS|IP… */
bool st_probes(struct play *p, char **a, size_t n)
{
	static char *words[] = {
		[ANSWER_NONE] = "lost", [ANSWER_ACCEPTED] = "accepted", [ANSWER_REFUSED] = "refused",
		[ANSWER_UNREACHABLE] = "unreachable", [ANSWER_NO_ROUTE] = "no-route", [ANSWER_NOT_RUN] = "not-run",
	};
	const bool delayed = n > 3 && word_is(a[1], "after");
	struct network_rule rule = { 0 };
	size_t answer;

	if (!play_need(p, n, 2) || (delayed && !word_span(p, a[2], &rule.delay_ms)))
		return false;
	answer = word_find(words, ARRAY_SIZE(words), a[0]);
	if (answer == ARRAY_SIZE(words))
		return play_fail(p, "'%s' does not happen to a probe", a[0]);
	rule.answer = (enum answer)answer;
	for (size_t i = delayed ? 3 : 1; i < n; i++) {
		rule.at = (struct rs_key){ 0 };
		if (!word_is(a[i], "all") && backend_parse(a[i], &rule.at) < 0)
			return play_fail(p, "'%s' is not an address", a[i]);
		*vec_push(&p->w.network.rules) = rule;
	}
	return true;
}

/* report VS RS [reset|unreachable|served|sent|data|heard] [from IP|node]; data: sent on an open connection;
 * node: masqueraded */
bool st_report(struct play *p, char **a, size_t n)
{
	static char *words[] = { SIGNS(AS_WORD) };
	const bool has_client = n > 3 && word_is(a[n - 2], "from");
	struct report report = { .sign = SIGN_UNANSWERED };

	if (!play_need(p, n, 2) || !word_vs(p, a[0], &report.vs) || !word_rs(p, a[1], &report.rs))
		return false;
	report.established = n > 2 && word_is(a[2], "data");
	if (report.established)
		report.sign = SIGN_SENT;
	else if (n > (has_client ? 4 : 2))
		report.sign = (enum sign)word_find(words, SIGN_COUNT, a[2]);
	else if (report.vs.proto == PROTO_UDP)
		report.sign = SIGN_SENT;
	report.masqueraded = has_client && word_is(a[n - 1], "node");
	if (report.sign == SIGN_COUNT ||
	    ip_parse(report.masqueraded ? "192.168.0.1" : has_client ? a[n - 1] : "10.1.9.9", &report.client) < 0)
		return play_fail(p, "this is no report");
	if (p->w.r)
		ejections_report(reconcile_detectors(p->w.r), &report, &(struct prober){ probe, has_route, &p->w.network });
	return true;
}

/* probes N */
bool ex_probes(struct play *p, char **a, size_t n)
{
	int64_t want;

	if (!play_need(p, n, 1) || !word_number(p, a[0], &want))
		return false;
	return p->w.network.probes == (size_t)want || play_fail(p, "%zu probes were sent", p->w.network.probes);
}
