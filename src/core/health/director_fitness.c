/* The rule for a fit address, and its words. */
#include "core/health/director_fitness.h"

#include "base/text.h"

#include <sys/param.h>

const char *fitness_word(enum fitness_state state)
{
	return WORD_OF(FITNESS_STATES, state);
}

/* One port that fails on all directors must not count, so a single passing check is enough. */
static bool is_cut_off(const struct fitness_facts *facts)
{
	bool fails = false;

	for (size_t i = 0; i < facts->n_addresses; i++) {
		if (facts->addresses[i].passes)
			return false;
		fails |= facts->addresses[i].fails_check;
	}
	return fails;
}

void learning_update(struct learning *learning, const struct fitness_facts *facts)
{
	const bool has_learnt = mono_set(learning->since) && facts->now.ms - learning->since.ms >= facts->learning_ms;

	if (!facts->complete || !facts->syncs || (facts->sync_is_down && !has_learnt))
		learning->since = MONO_NEVER;
	else if (!mono_set(learning->since))
		learning->since = facts->now;
	if (facts->sync_is_down || is_cut_off(facts))
		learning->cut_off_at = facts->now;
}

static int64_t learning_left_ms(const struct fitness_facts *facts, const struct learning *learning)
{
	int64_t until_ms;

	if (!mono_set(learning->since))
		return facts->learning_ms;
	until_ms = learning->since.ms + facts->learning_ms;
	if (mono_set(learning->cut_off_at))
		until_ms = MAX(until_ms, learning->cut_off_at.ms + MIN(RELEARN_MS, facts->learning_ms));
	return MAX(until_ms - facts->now.ms, 0);
}

/* What holds for all addresses. */
static enum fitness_state director_state(const struct fitness_facts *facts, int64_t left_ms)
{
	if (!facts->complete || !facts->n_addresses)
		return FITNESS_INCOMPLETE;
	if (!facts->syncs || facts->sync_is_down)
		return FITNESS_NO_SYNC;
	if (is_cut_off(facts))
		return FITNESS_NO_SERVER;
	return left_ms ? FITNESS_LEARNING : FITNESS_FIT;
}

struct director_fitness fitness_judge(const struct fitness_facts *facts, const struct learning *learning, struct ips *ret_fit)
{
	const int64_t left_ms = learning_left_ms(facts, learning);
	const enum fitness_state of_all = director_state(facts, left_ms);
	struct director_fitness fitness = { .state = of_all, .learning_left_ms = left_ms };

	*ret_fit = (struct ips){ 0 };
	for (size_t i = 0; i < facts->n_addresses; i++) {
		const struct address_health *address = &facts->addresses[i];
		enum fitness_state state = of_all;

		if (address->has_outage && !address->passes)
			state = MAX(state, FITNESS_NO_SERVER);
		if (address->is_unbound)
			state = MAX(state, FITNESS_UNBOUND);
		if (state == FITNESS_FIT)
			*vec_push(&ret_fit->list) = address->ip;
		if (facts->lacks_device)
			state = FITNESS_NO_DEVICE;
		fitness.counts[state]++;
		if (state < fitness.state)
			continue;
		if (state > fitness.state || !fitness.first.family || ip_cmp(&address->ip, &fitness.first) < 0)
			fitness.first = address->ip;
		fitness.state = state;
	}
	ips_sort(ret_fit);
	return fitness;
}

static char *cause_of(const struct director_fitness *fitness)
{
	const size_t n = fitness->counts[fitness->state];
	char span[SPAN_TEXT], ip[IP_TEXT];

	switch (fitness->state) {
	case FITNESS_LEARNING: /* rounded up, so that it is never "0 s" */
		return xfmt("it learns the other directors' connections for another %s",
			    span_format(roundup(fitness->learning_left_ms, 1000), span));
	case FITNESS_NO_SERVER:
		if (n > 1)
			return xfmt("it knows no working server behind %s and %zu more", ip_format(&fitness->first, ip), n - 1);
		return xfmt("it knows no working server behind %s", ip_format(&fitness->first, ip));
	case FITNESS_UNBOUND:
		return xfmt("it has not bound %s", ip_format(&fitness->first, ip));
	case FITNESS_NO_SYNC:
		return xstrdup("connection sync does not run, or its device is down");
	case FITNESS_INCOMPLETE:
		if (!n)
			return xstrdup("it has bound no service address");
		return xstrdup("it has not applied all its Services since the boot (`sluice probe complete` says why)");
	case FITNESS_NO_DEVICE:
		return xstrdup("it cannot set up the devices that the routing daemon follows");
	case FITNESS_FIT:
	case FITNESS_N:
		break;
	}
	return NULL;
}

char *fitness_text(const struct director_fitness *fitness)
{
	const size_t n_fit = fitness->counts[FITNESS_FIT];
	CLEANUP(free_p) char *cause = cause_of(fitness);
	size_t n = 0;

	if (!cause)
		return xstrdup("this director asks for traffic");
	if (!n_fit)
		return xfmt("this director does not ask for traffic: %s", cause);
	for (enum fitness_state state = 0; state < FITNESS_N; state++)
		n += fitness->counts[state];
	return xfmt("this director asks for the traffic of only %zu of %zu addresses: %s", n_fit, n, cause);
}
