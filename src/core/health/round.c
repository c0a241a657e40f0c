/* Sends the probes of a round, and judges their answers. */
#include "core/health/round.h"

#include <assert.h>

#define BIT(answer) (1u << (answer))
#define ALIVE (BIT(ANSWER_ACCEPTED) | BIT(ANSWER_REFUSED)) /* a refusal needs a running machine too */

/* The answers of all targets with this role, as bits; 0: there is no such target. */
static unsigned answers(const struct round *round, enum role role)
{
	unsigned bits = 0;

	for (size_t i = 0; i < round->n; i++)
		bits |= round->targets[i].role == role ? BIT(round->targets[i].answer) : 0;
	return bits;
}

/* Of the siblings that a NetworkPolicy treats like the backend. */
static unsigned fair_answers(const struct round *round)
{
	return answers(round, ROLE_SIBLING) | answers(round, ROLE_SIBLING_THERE);
}

static bool goes_first(const struct round *round, const struct round_target *target)
{
	return target->role == (round->udp ? ROLE_NODE : ROLE_BACKEND);
}

void round_add(struct round *round, enum role role, const struct rs_key *at)
{
	assert(round->n < ARRAY_SIZE(round->targets));
	round->targets[round->n++] = (struct round_target){ .at = *at, .role = role };
}

void round_begin(struct round *round, struct mono now)
{
	round->due = now;
	round->ends = mono_after(now, ROUND_MS);
	round->resumed = false;
	for (struct round_target *t = round->targets; t < round->targets + round->n; t++)
		t->send_at = round->watching || goes_first(round, t) ? now : mono_after(now, ROUND_RESEND_MS);
}

void round_resume(struct round *round, struct mono now)
{
	const int64_t late_ms = now.ms - round->due.ms;

	if (late_ms < ROUND_RESEND_MS)
		return;
	/* Time for one more probe, but only once: a round has to end even if sluice is always late. */
	round->ends.ms += late_ms + (round->resumed ? 0 : ROUND_RESEND_MS);
	round->due = now;
	for (struct round_target *t = round->targets; !round->resumed && t < round->targets + round->n; t++)
		t->send_at = now;
	round->resumed = true;
}

static bool is_control(const struct round_target *target)
{
	return target->role != ROLE_BACKEND && target->role != ROLE_NODE;
}

/* Answers to other rounds arrive here too, and our own link may have come back in between. So a control only counts if there is
 * time to probe the backend once more. */
static bool is_too_late(const struct round *round, const struct round_target *target, struct mono now)
{
	if (!is_control(target) || answers(round, ROLE_BACKEND) == BIT(ANSWER_REFUSED))
		return false;
	return target->answer != ANSWER_NONE || now.ms > round->ends.ms - ROUND_RESEND_MS;
}

void round_note(struct round *round, const struct rs_key *from, enum answer answer, struct mono now)
{
	bool first_failed = false, control_works = false;

	round_resume(round, now);
	for (struct round_target *t = round->targets; t < round->targets + round->n; t++) {
		if (!rs_same(&t->at, from) || t->answer == ANSWER_ACCEPTED || t->answer == answer || is_too_late(round, t, now))
			continue;
		t->answer = answer;
		first_failed = first_failed || (goes_first(round, t) && answer != ANSWER_ACCEPTED);
		control_works = control_works || (is_control(t) && BIT(answer) & ALIVE);
	}
	for (struct round_target *t = round->targets; control_works && t < round->targets + round->n; t++)
		t->send_at = goes_first(round, t) ? now : t->send_at;
	for (struct round_target *t = round->targets; first_failed && t < round->targets + round->n; t++)
		if (answer != ANSWER_REFUSED || (t->role != ROLE_NODE && t->role != ROLE_OTHER_NODE))
			t->send_at = mono_set(t->send_at) ? now : MONO_NEVER;
}

struct mono round_send(struct round *round, probe_fn *probe, void *ctx, struct mono now)
{
	const struct mono again = mono_after(now, ROUND_RESEND_MS);
	struct mono due = round->ends;

	for (struct round_target *t = round->targets; t < round->targets + round->n; t++) {
		if (t->answer == ANSWER_NONE && mono_reached(t->send_at, now)) {
			const enum answer answer = probe(ctx, &t->at);

			t->send_at = round->watching || mono_reached(round->ends, again) ? MONO_NEVER : again;
			if (answer != ANSWER_NONE) {
				round_note(round, &t->at, answer, now);
				due = now;
			}
		}
		if (t->answer == ANSWER_NONE)
			due = mono_min(due, t->send_at);
	}
	round->due = due;
	return due;
}

bool round_node_answers(const struct round *round)
{
	return (answers(round, ROLE_NODE) | answers(round, ROLE_BACKEND) | answers(round, ROLE_SIBLING_THERE)) & ALIVE;
}

/* A cluster of two has no other node to compare with. */
static bool node_is_dead(const struct round *round)
{
	const unsigned node = answers(round, ROLE_NODE), others = answers(round, ROLE_OTHER_NODE);

	if (!node || node == BIT(ANSWER_NOT_RUN) || round_node_answers(round))
		return false;
	return (others ? others : answers(round, ROLE_SIBLING) | answers(round, ROLE_SIBLING_HERE)) & ALIVE;
}

static enum finding_of_round judge_udp(const struct round *round, bool over)
{
	const unsigned backend = answers(round, ROLE_BACKEND);

	if (round_node_answers(round))
		return FOUND_WORKING;
	if (!over)
		return FOUND_NOTHING_YET;
	return backend != BIT(ANSWER_NOT_RUN) && node_is_dead(round) ? FOUND_DEAD_NODE : FOUND_NO_PROOF;
}

static enum finding_of_round judge_refusal(const struct round *round, bool over)
{
	const unsigned far = fair_answers(round), all = far | answers(round, ROLE_SIBLING_HERE);

	/* Kubernetes' policies drop, or reject by ICMP. So after a reset, a sibling on this node is a fair control too. */
	if (round->watching || (round->reset ? all : far) & BIT(ANSWER_ACCEPTED))
		return FOUND_REFUSING;
	if (!over && all & BIT(ANSWER_NONE))
		return FOUND_NOTHING_YET;
	return !all || all & (BIT(ANSWER_ACCEPTED) | BIT(ANSWER_NOT_RUN)) ? FOUND_NO_PROOF : FOUND_ALL_REFUSING;
}

enum finding_of_round round_judge(const struct round *round, struct mono now)
{
	const unsigned backend = answers(round, ROLE_BACKEND);
	const bool over = mono_reached(round->ends, now), control = fair_answers(round) & BIT(ANSWER_ACCEPTED);
	const bool node_lives = !answers(round, ROLE_NODE) || round_node_answers(round);

	if (round->udp)
		return judge_udp(round, over);
	if (backend == BIT(ANSWER_ACCEPTED))
		return FOUND_WORKING;
	if (backend == BIT(ANSWER_NOT_RUN))
		return FOUND_NO_PROOF;
	if (backend == BIT(ANSWER_REFUSED))
		return judge_refusal(round, over);
	if (backend == BIT(ANSWER_UNREACHABLE) && control && node_lives)
		return FOUND_UNREACHABLE;
	if (!over)
		return FOUND_NOTHING_YET;
	if (node_is_dead(round))
		return FOUND_DEAD_NODE;
	if (!control)
		return FOUND_NO_PROOF;
	return backend == BIT(ANSWER_UNREACHABLE) ? FOUND_UNREACHABLE : FOUND_SILENT;
}
