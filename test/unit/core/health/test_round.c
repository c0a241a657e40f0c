/* What a round of probes finds, when, and at what cost, for each way in which its targets answer. */
#include "core/health/round.h"
#include "test/unit/support/unit.h"

#include <string.h>

#define BEGIN_MS 50000

static const char roles[] = {
	[ROLE_BACKEND] = 'B', [ROLE_NODE] = 'N', [ROLE_SIBLING] = 'S', [ROLE_SIBLING_THERE] = 'T', [ROLE_SIBLING_HERE] = 'H',
	[ROLE_OTHER_NODE] = 'O', 0,
};
static const char answers[] = {
	[ANSWER_NONE] = '-', [ANSWER_ACCEPTED] = 'a', [ANSWER_REFUSED] = 'r', [ANSWER_UNREACHABLE] = 'u',
	[ANSWER_NOT_RUN] = 'x', 0,
};

struct network {
	const char *targets; /* "B- Sa": the role of each, and how it answers */
	unsigned probes;
	unsigned lost; /* so many of the first probes */
};

/* The port is the place of the target in the text. */
static enum answer probe(void *ctx, const struct rs_key *to)
{
	struct network *network = ctx;

	if (network->probes++ < network->lost)
		return ANSWER_NONE;
	return (enum answer)(strchr(answers, network->targets[to->port + 1]) - answers);
}

static struct rs_key target_at(size_t place)
{
	return (struct rs_key){ .ip = ip_of("10.1.0.5"), .port = (uint16_t)place };
}

static void begin(struct round *round, const char *targets)
{
	for (size_t i = 0; i < strlen(targets); i += 3) {
		const struct rs_key at = target_at(i);

		round_add(round, (enum role)(strchr(roles, targets[i]) - roles), &at);
	}
	round_begin(round, (struct mono){ BEGIN_MS });
}

/* Returns how long it took. */
static int64_t play(struct round *round, struct network *network, enum finding_of_round *ret)
{
	struct mono now = { BEGIN_MS };

	begin(round, network->targets);
	while ((*ret = round_judge(round, now)) == FOUND_NOTHING_YET)
		now = round_send(round, probe, network, now);
	return now.ms - BEGIN_MS;
}

static void findings(void **state)
{
	static const struct {
		const char *kind; /* 'u': UDP; 'r': after a reset; 'w': watching */
		const char *targets;
		enum finding_of_round found;
		int64_t ms;
	} cases[] = {
		{ "", "Ba N- Sr O-", FOUND_WORKING, 0 },
		{ "", "Br Na Sa Oa", FOUND_REFUSING, 0 },
		{ "", "Br S- Ta", FOUND_REFUSING, 0 },
		{ "", "Br Sr Ha", FOUND_NO_PROOF, 0 },
		{ "r", "Br Sr Ha", FOUND_REFUSING, 0 },
		{ "r", "Br Sr Hr", FOUND_ALL_REFUSING, 0 },
		{ "r", "Br S-", FOUND_ALL_REFUSING, ROUND_MS },
		{ "r", "Br Sx", FOUND_NO_PROOF, 0 },
		{ "r", "Br", FOUND_NO_PROOF, 0 },
		{ "", "Bx Na Sa", FOUND_NO_PROOF, 0 },
		{ "", "Bu Na Sa", FOUND_UNREACHABLE, 0 },
		{ "", "Bu Nu Su Ha Ou", FOUND_NO_PROOF, ROUND_MS },
		{ "", "Bu Nu Sa Oa", FOUND_DEAD_NODE, ROUND_MS },
		{ "", "B- Na Sa Oa", FOUND_SILENT, ROUND_MS },
		{ "", "B- Nr S- Ha Oa", FOUND_NO_PROOF, ROUND_MS },
		{ "", "B- Na Sr Oa", FOUND_NO_PROOF, ROUND_MS },
		{ "", "B- N- S- O- Or", FOUND_DEAD_NODE, ROUND_MS },
		{ "", "B- N- S- Ha O- O-", FOUND_NO_PROOF, ROUND_MS },
		{ "", "B- N- Sa O- O-", FOUND_SILENT, ROUND_MS }, /* a firewall in front of each node */
		{ "", "B- N- Ta Oa", FOUND_SILENT, ROUND_MS },    /* in front of one */
		{ "", "B- Nx Sa Oa", FOUND_SILENT, ROUND_MS },
		{ "", "B- N- Ha", FOUND_DEAD_NODE, ROUND_MS },    /* a cluster of two */
		{ "u", "B- Nr Oa", FOUND_WORKING, 0 },
		{ "u", "Br N- Oa", FOUND_WORKING, ROUND_RESEND_MS },
		{ "u", "B- N- Tr Oa", FOUND_WORKING, ROUND_RESEND_MS },
		{ "u", "B- N- Oa", FOUND_DEAD_NODE, ROUND_MS },
		{ "u", "Bx N- Oa", FOUND_NO_PROOF, ROUND_MS },
		{ "u", "B- N- O-", FOUND_NO_PROOF, ROUND_MS },
		{ "w", "Ba N-", FOUND_WORKING, 0 },
		{ "w", "Br N-", FOUND_REFUSING, 0 },
		{ "w", "B- N-", FOUND_NO_PROOF, ROUND_MS },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const char kind = *cases[i].kind;
		struct round round = { .udp = kind == 'u', .reset = kind == 'r', .watching = kind == 'w' };
		struct network network = { cases[i].targets, 0, 0 };
		enum finding_of_round found;
		const int64_t ms = play(&round, &network, &found);

		if (found != cases[i].found || ms != cases[i].ms)
			fail_msg("%s %s: finding %d after %d ms", cases[i].kind, cases[i].targets, found, (int)ms);
	}
}

static unsigned probes_of(struct round round, const char *targets)
{
	struct network network = { targets, 0, 0 };
	enum finding_of_round found;

	(void)play(&round, &network, &found);
	return network.probes;
}

static void costs(void **state)
{
	assert_int_equal(probes_of((struct round){ 0 }, "Ba Na Sa Sa Oa"), 1);
	assert_int_equal(probes_of((struct round){ .udp = true }, "B- Na Sa Sa Oa"), 1);
	assert_int_equal(probes_of((struct round){ 0 }, "Br Na Sa Sa Oa"), 3); /* a refusal asks no node */
	/* Each control once. The backend in each period, and once more when they have answered. */
	assert_int_equal(probes_of((struct round){ 0 }, "B- Na Sa Sa Oa"), 4 + ROUND_MS / ROUND_RESEND_MS + 1);
	assert_int_equal(probes_of((struct round){ .watching = true }, "B- N-"), 2);
}

static void lost_probes_prove_nothing(void **state)
{
	for (unsigned lost = 1; lost < 10; lost++) {
		struct network network = { "Ba Na Sa Oa", 0, lost };
		struct round round = { 0 };
		enum finding_of_round found;

		(void)play(&round, &network, &found);
		assert_int_equal(found, FOUND_WORKING);
	}
}

static void a_control_counts_until_the_last_probe(void **state)
{
	const struct rs_key sibling = target_at(3);

	for (int late = 0; late < 2; late++) {
		struct round round = { 0 };

		begin(&round, "B- S-");
		round.due = mono_after(round.ends, -ROUND_RESEND_MS);
		round_note(&round, &sibling, ANSWER_ACCEPTED, (struct mono){ BEGIN_MS + ROUND_MS - ROUND_RESEND_MS + late });
		assert_int_equal(round_judge(&round, round.ends), late ? FOUND_NO_PROOF : FOUND_SILENT);
	}
}

/* Returns the finding. sluice stands still for stall_ms after each step from the first'th to the last'th. */
static enum finding_of_round play_stalled(struct network *network, unsigned first, unsigned last, int64_t stall_ms)
{
	struct mono now = { BEGIN_MS };
	struct round round = { 0 };

	begin(&round, network->targets);
	for (unsigned step = 0; step < 20 && round_judge(&round, now) == FOUND_NOTHING_YET; step++) {
		now = mono_after(round_send(&round, probe, network, now), step >= first && step <= last ? stall_ms : 0);
		round_resume(&round, now);
	}
	return round_judge(&round, now);
}

static void standing_still_proves_nothing(void **state)
{
	for (unsigned step = 0; step < 8; step++) {
		/* The control answers, and the backend loses the probes that it has got by then. */
		assert_int_equal(play_stalled(&(struct network){ "Sa Ba", 0, 1 }, step, step, 5000), FOUND_WORKING);
		assert_int_equal(play_stalled(&(struct network){ "Ba Sa", 0, 2 }, step, step, 5000), FOUND_WORKING);
		assert_int_equal(play_stalled(&(struct network){ "B- Sa", 0, 0 }, step, step, 5000), FOUND_SILENT);
	}
	assert_int_equal(play_stalled(&(struct network){ "B- Sa", 0, 0 }, 0, 100, 5000), FOUND_SILENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(findings), cmocka_unit_test(costs), cmocka_unit_test(lost_probes_prove_nothing),
		cmocka_unit_test(a_control_counts_until_the_last_probe), cmocka_unit_test(standing_still_proves_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
