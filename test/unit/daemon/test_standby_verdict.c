#include "test/unit/support/unit.h"

#include "daemon/standby_verdict.h"

#include <string.h>

#define LATE STANDBY_PATIENCE_MS
#define CLAIMED .claimant = "the DaemonSet kube-proxy"

static void each_situation_has_its_verdict(void **state)
{
	static const struct {
		const char *name, *want;
		struct standby_facts facts;
		struct kube_claims claims;
	} cases[] = {
		{ "after the install", "ProxyAtWork", { .at_work = true }, { CLAIMED } },
		{ "kube-proxy's pod is deleted", "ProxyExpected", { .was_at_work = true, .alone_ms = LATE }, { CLAIMED } },
		{ "a node joins before or during a move", "ProxyExpected", { .alone_ms = LATE }, { CLAIMED } },
		{ "K3s restarts", "NotGiven", { .was_at_work = true, .rules = true, .alone_ms = LATE }, { 0 } },
		{ "take-over", "Given", { .was_at_work = true, .rules = true }, { .given = true } },
		{ "a move by the labels of 0.2.0", "Given", { .was_at_work = true, .rules = true }, { .left_out = true } },
		{ "a node joins or reboots after a move", "Given", { 0 }, { .left_out = true } },
		{ "an upgrade", "ServedBefore", { .ours = true }, { .unsure = true } },
		{ "a cluster without kube-proxy", "NoOtherProxy", { 0 }, { 0 } },
		{ "kube-proxy has just gone", "Unsure", { .rules = true }, { 0 } },
		{ "kube-proxy was removed before the install", "NoOtherProxy", { .rules = true, .alone_ms = LATE }, { 0 } },
		{ "no right to list DaemonSets", "Unsure", { 0 }, { .unsure = true } },
		{ "the same, later", "NoOtherProxy", { .alone_ms = LATE }, { .unsure = true } },
		{ "if-alone", "Given", { .was_at_work = true, .if_alone = true }, { 0 } },
		{ "a reboot after kubeadm upgrade", "ProxyExpected", { 0 }, { .given = true, CLAIMED } },
		{ "that kube-proxy never starts", "Given", { .alone_ms = LATE }, { .given = true, CLAIMED } },
		{ "hand-back", "HandedBack", { .ours = true }, { .back = true } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct standby_facts facts = cases[i].facts;

		facts.claims = &cases[i].claims;
		if (strcmp(standby_word(standby_judge(&facts)), cases[i].want) != 0)
			fail_msg("%s: %s", cases[i].name, standby_word(standby_judge(&facts)));
	}
}

static void no_combination_takes_a_node_unasked_or_drops_one(void **state)
{
	for (unsigned bits = 0; bits < 1u << 12; bits++) {
		const struct kube_claims claims = { bits & 1, bits & 2, bits & 4, bits & 8, { bits & 16 ? 'x' : 0 } };
		const struct standby_facts f = { bits & 32, bits & 64, bits & 128, bits & 256, bits & 512, bits & 1024 ? LATE : 0,
						 bits & 2048 ? &claims : NULL };
		const bool serves = standby_serves(standby_judge(&f));

		if (f.at_work || (f.claims && claims.back))
			assert_false(serves);
		else if (f.ours)
			assert_true(serves);
		else if (!f.claims || (!claims.given && !f.if_alone && (*claims.claimant || (f.was_at_work && !claims.left_out))))
			assert_false(serves);
		else if (f.alone_ms == LATE)
			assert_true(serves);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_situation_has_its_verdict),
		cmocka_unit_test(no_combination_takes_a_node_unasked_or_drops_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
