/* Takes the machine through every order of events, on a model of one node. Any number of events may come between two polls. */
#include "test/unit/support/unit.h"

#include "ownership/machine.h"

#include <search.h>
#include <string.h>

#define POLL_MS 4000
#define NOW_MS 1000000
#define UNSERVED_MAX_MS 48000 /* the rest of a minute is for requests and the daemon's start */
#define BOTH_MAX_MS (OWNERSHIP_HOLD_MS + POLL_MS)

enum process { GONE, BROKEN, SYNCED }; /* of kube-proxy */
enum label { NO_LABEL, SERVE, BACK };
enum daemonset { NO_DAEMONSET, TARGETS, BOUND, AVOIDS };

enum event {
	POLL,
	PROXY_STARTS,
	PROXY_SYNCS,
	PROXY_BREAKS,
	PROXY_ENDS,
	RULES_REMOVED,
	NEXT_LABEL,
	NEXT_DAEMONSET,
	API_TOGGLES,
	SLUICE_RESTARTS,
	EVENTS,
};

/* Bytes only, for memcmp(). Times are in polls. */
struct world {
	uint8_t state, reason, elapsed, proxy_wrote; /* the machine */
	uint8_t process, has_port, rules, rules_written;
	uint8_t label, daemonset, api_down;
	uint8_t seen;  /* sluice has seen a kube-proxy work */
	uint8_t owed;  /* sluice has served, and no hand-back has been completed since */
	uint8_t taken; /* a kube-proxy has worked since sluice last served */
	uint8_t unserved, both;
};

static struct kube_claims claims_of(const struct world *w)
{
	return (struct kube_claims){
		.given = w->label == SERVE,
		.back = w->label == BACK,
		.left_out = w->daemonset == BOUND && w->label != BACK,
		.avoided = w->daemonset == AVOIDS,
		.claimant = { w->daemonset == TARGETS || (w->daemonset == BOUND && w->label == BACK) ? 'd' : 0 },
	};
}

static bool proxy_works(const struct world *w)
{
	return w->process == SYNCED && w->has_port;
}

static void check_start(const struct world *w)
{
	const bool given = w->label == SERVE || (w->label == NO_LABEL && w->daemonset == BOUND);
	const bool alone = w->label == NO_LABEL && w->daemonset == NO_DAEMONSET && !w->seen && !w->has_port;

	assert_false(proxy_works(w));
	assert_true(w->owed || (!w->api_down && (given || alone)));
}

/* Returns whether the state or the mode has changed. */
static bool step(struct world *w)
{
	const struct kube_claims claims = claims_of(w);
	const uint8_t was = w->state;
	struct ownership o = { w->state, w->reason, { NOW_MS - w->elapsed * POLL_MS }, w->proxy_wrote };
	const enum ownership_mode mode = ownership_mode(&o);
	struct ownership_facts facts = { .rules = w->rules,
					 .rules_written = w->rules_written,
					 .shadowed = mode != MODE_WATCHES,
					 .claims = w->api_down ? NULL : &claims };

	if (!ownership_serves(was) && w->has_port)
		facts.proxy = proxy_works(w) ? PROXY_WORKS : PROXY_FAILS;
	ownership_step(&o, &facts, (struct mono){ NOW_MS });
	if (!ownership_serves(was) && ownership_serves(o.state))
		check_start(w);
	if (ownership_serves(was) && !ownership_serves(o.state))
		assert_true(w->rules_written || w->proxy_wrote || w->label == BACK);
	if (facts.proxy == PROXY_WORKS)
		w->seen = w->taken = true;
	if (ownership_serves(o.state)) {
		w->owed = true;
		w->taken = false;
	} else if (o.state == STATE_WATCHING && w->taken && (w->label == BACK || was == STATE_HANDING_BACK)) {
		w->owed = false;
	}
	w->state = (uint8_t)o.state;
	w->reason = ownership_in_transit(o.state) ? (uint8_t)o.reason : 0;
	w->elapsed = (uint8_t)((NOW_MS - o.since.ms) / POLL_MS);
	w->proxy_wrote = o.proxy_wrote;
	w->rules_written = false;
	return w->state != was || ownership_mode(&o) != mode;
}

/* Without the API server no proxy can work, so that time does not count. */
static void poll_once(struct world *w)
{
	bool serves;

	if (w->process != GONE && !ownership_serves(w->state) && w->state != STATE_RESTARTED)
		w->has_port = true;
	if (w->elapsed * POLL_MS < OWNERSHIP_GRACE_MS)
		w->elapsed++;
	for (int n = 0; step(w); n++)
		assert_true(n < 5);
	serves = ownership_serves(w->state);
	if (ownership_in_transit(w->state)) /* it follows changes until kube-proxy works */
		assert_int_not_equal(ownership_mode(&(struct ownership){ .state = w->state, .reason = w->reason }), MODE_WATCHES);
	w->unserved = serves || proxy_works(w) || !w->owed ? 0 : w->unserved + !w->api_down;
	w->both = serves && w->process == SYNCED ? w->both + 1 : 0;
	assert_in_range(w->unserved * POLL_MS, 0, UNSERVED_MAX_MS);
	assert_in_range(w->both * POLL_MS, 0, BOTH_MAX_MS);
}

static void restart(struct world *w)
{
	struct ownership o = { .state = w->state };

	ownership_restart(&o);
	w->state = (uint8_t)o.state;
	if (w->state == STATE_NEW || w->state == STATE_WATCHING) { /* they are not saved */
		w->state = STATE_NEW;
		w->elapsed = w->seen = w->proxy_wrote = w->rules_written = 0;
	}
}

static void apply(struct world *w, enum event event)
{
	switch (event) {
	case POLL:
		poll_once(w);
		break;
	case PROXY_STARTS:
		w->process = BROKEN;
		w->has_port = !ownership_serves(w->state);
		break;
	case PROXY_SYNCS:
		if (w->process != GONE) {
			w->process = SYNCED;
			w->rules = w->rules_written = true;
		}
		break;
	case PROXY_BREAKS:
		w->process = w->process == GONE ? GONE : BROKEN;
		break;
	case PROXY_ENDS:
		w->process = GONE;
		w->has_port = false;
		break;
	case RULES_REMOVED:
		if (w->process != SYNCED)
			w->rules = w->rules_written = false;
		break;
	case NEXT_LABEL:
		w->label = (w->label + 1) % (BACK + 1);
		break;
	case NEXT_DAEMONSET:
		w->daemonset = (w->daemonset + 1) % (AVOIDS + 1);
		break;
	case API_TOGGLES:
		w->api_down = !w->api_down;
		break;
	case SLUICE_RESTARTS:
		restart(w);
		break;
	case EVENTS:
		break;
	}
}

static int world_cmp(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct world));
}

static void every_order_of_events_leaves_one_proxy(void **state)
{
	VEC(struct world) queue = { 0 };
	unsigned states = 0;
	void *known = NULL;

	*vec_push(&queue) = (struct world){ .state = STATE_NEW };
	for (size_t i = 0; i < queue.n; i++)
		for (enum event event = POLL; event < EVENTS; event++) {
			struct world w = queue.v[i];

			apply(&w, event);
			if (tfind(&w, &known, world_cmp))
				continue;
			assert_non_null(tsearch(memcpy(xmalloc(sizeof(w)), &w, sizeof(w)), &known, world_cmp));
			*vec_push(&queue) = w;
			states |= 1u << w.state;
		}
	print_message("%zu worlds\n", queue.n);
	assert_int_equal(states, (2u << STATE_HANDING_BACK) - 1);
	tdestroy(known, free);
	free(queue.v);
}

static void each_situation_has_its_reason(void **state)
{
	static const struct {
		const char *name;
		enum ownership_state from;
		struct ownership_facts facts;
		struct kube_claims claims;
		const char *at_once, *later;
	} cases[] = {
		{ "an install", STATE_NEW, { .proxy = PROXY_WORKS }, { .given = true }, "ProxyAtWork", "ProxyAtWork" },
		{ "a new node", STATE_NEW, { 0 }, { .claimant = "d" }, "ProxyExpected", "ProxyExpected" },
		{ "one after a move", STATE_NEW, { 0 }, { .left_out = true }, "Given", "Given" },
		{ "one that is avoided", STATE_NEW, { 0 }, { .avoided = true }, "Avoided", "Avoided" },
		{ "no kube-proxy", STATE_NEW, { 0 }, { 0 }, "NoOtherProxy", "NoOtherProxy" },
		{ "only its rules", STATE_NEW, { .rules = true }, { 0 }, "Unsure", "NoOtherProxy" },
		{ "no right to list", STATE_NEW, { 0 }, { .unsure = true }, "Unsure", "NoOtherProxy" },
		{ "it never starts", STATE_NEW, { 0 }, { .given = true, .claimant = "d" }, "ProxyExpected", "Given" },
		{ "K3s restarts", STATE_WATCHING, { .rules = true }, { 0 }, "NotGiven", "NotGiven" },
		{ "take-over", STATE_WATCHING, { .rules = true }, { .given = true }, "Given", "Given" },
		{ "if-alone", STATE_WATCHING, { .if_alone = true }, { 0 }, "Given", "Given" },
		{ "an upgrade", STATE_RESTARTED, { 0 }, { .unsure = true }, "ServedBefore", "ServedBefore" },
		{ "it has left again", STATE_YIELDED, { .rules = true }, { 0 }, "Unsure", "ServedBefore" },
		{ "no hand-over",
		  STATE_YIELDING,
		  { .proxy = PROXY_WORKS, .shadowed = true },
		  { 0 },
		  "ProxyAtWork",
		  "ServedBefore" },
		{ "hand-back", STATE_HANDING_BACK, { 0 }, { .back = true }, "HandedBack", "ServedBefore" },
		{ "after hand-back", STATE_WATCHING, { 0 }, { .back = true }, "HandedBack", "HandedBack" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		for (int late = 0; late < 2; late++) {
			struct ownership_facts facts = cases[i].facts;
			struct ownership o = { .state = cases[i].from, .reason = REASON_PROXY_WORKS };

			facts.claims = &cases[i].claims;
			facts.unsure_ms = late ? OWNERSHIP_UNSURE_MS : 0;
			ownership_step(&o, &facts, (struct mono){ late ? OWNERSHIP_GRACE_MS : 0 });
			if (strcmp(ownership_reason_word(o.reason), late ? cases[i].later : cases[i].at_once) != 0)
				fail_msg("%s: %s", cases[i].name, ownership_reason_word(o.reason));
		}
}

static void a_late_refusal_is_doubted_too(void **state)
{
	const struct ownership_facts facts = { .claims = &(struct kube_claims){ .unsure = true } };
	struct ownership o = { .state = STATE_NEW };

	ownership_step(&o, &facts, (struct mono){ NOW_MS });
	assert_int_equal(o.reason, REASON_UNSURE);
}

/* Its rules come a moment before its metrics tell of the sync. */
static void a_proxy_that_was_just_too_late_gets_another_chance(void **state)
{
	const struct ownership_facts late = { .proxy = PROXY_FAILS, .rules_written = true }, nothing = { 0 };
	struct ownership o = { .state = STATE_HANDING_BACK }, restarted;

	ownership_step(&o, &late, (struct mono){ OWNERSHIP_GRACE_MS });
	assert_int_equal(o.state, STATE_STANDING_IN);
	restarted = o;
	ownership_restart(&restarted);
	ownership_step(&restarted, &nothing, o.since);
	assert_int_equal(restarted.state, STATE_YIELDING);
	ownership_step(&o, &nothing, mono_after(o.since, OWNERSHIP_HOLD_MS));
	assert_int_equal(o.state, STATE_YIELDING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_situation_has_its_reason),
		cmocka_unit_test(a_late_refusal_is_doubted_too),
		cmocka_unit_test(a_proxy_that_was_just_too_late_gets_another_chance),
		cmocka_unit_test(every_order_of_events_leaves_one_proxy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
