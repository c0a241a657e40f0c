/* Finds the way on which an ordinary client's new packets get through a chain, and sends an invalid one after them. */
#include "core/doctor/ack_walk.h"

#define DEPTH_MAX 16 /* of jumps, as in nf_tables */

/* The uncertain rules that a way may use. Each kind includes those before it, which are more likely meant for the clients. */
enum doors { DOORS_FOR_ANYBODY, DOORS_OF_SERVICE, DOORS_ALL };
enum fate { DROPPED, RETURNS, ACCEPTED };

struct walk {
	struct client_ack ack;
	size_t *steps;
	enum doors doors;
	bool *needed;  /* for each uncertain rule: a new packet that gets to it has no later way */
	bool *matches; /* for each uncertain rule: the client meets its conditions */
	bool limited;  /* the new packet has passed a limit */
	bool guessed;  /* it has needed an uncertain rule */
};

bool foreign_limits_acks(const struct foreign_rule *rule)
{
	return rule->limits || (rule->no_syn && (rule->verdict == FOREIGN_DROP || rule->verdict == FOREIGN_JUMP));
}

static bool is_too_far(struct walk *w, unsigned depth)
{
	return ++*w->steps > ACK_STEPS_MAX || depth > DEPTH_MAX;
}

static size_t end_of(const struct walk *w, size_t chain)
{
	const struct foreign *foreign = w->ack.foreign;
	size_t end = w->ack.starts[chain];

	while (end < foreign->rules.n && foreign->rules.v[end].chain == chain)
		end++;
	return end;
}

static bool is_door(const struct walk *w, const struct foreign_rule *rule)
{
	if (!foreign_decides(rule))
		return false;
	if (!foreign_lists_sources(rule) && (rule->limits || foreign_names_service(rule)))
		return true;
	return w->doors == DOORS_ALL || (w->doors == DOORS_OF_SERVICE && foreign_names_service(rule));
}

/* Can the packet get through? after: it can if it returns from the chain. Goes from the last rule to the first. */
static bool find_way(struct walk *w, size_t chain, bool after, unsigned depth)
{
	bool passes = after;

	for (size_t i = end_of(w, chain); i-- > w->ack.starts[chain];) {
		const struct foreign_rule *rule = &w->ack.foreign->rules.v[i];
		const bool certain = foreign_must_match_ack(rule, &w->ack);

		if (is_too_far(w, depth))
			return true;
		if (!certain && (passes || !is_door(w, rule) || !foreign_may_match_ack(rule, &w->ack)))
			continue;
		if (rule->verdict == FOREIGN_JUMP)
			passes = find_way(w, rule->to, rule->is_goto ? after : passes, depth + 1);
		else if (rule->verdict == FOREIGN_RETURN)
			passes = after;
		else
			passes = rule->verdict != FOREIGN_DROP;
		w->needed[i] |= passes;
	}
	return passes;
}

static bool has_way(struct walk *w, size_t base, enum ct_state state, enum doors doors, bool outsider)
{
	for (size_t i = 0; i < w->ack.foreign->rules.n; i++)
		w->needed[i] = false;
	*w->steps += w->ack.foreign->rules.n / 100;
	w->ack.state = state;
	w->ack.outsider = outsider;
	w->doors = doors;
	return find_way(w, base, !w->ack.foreign->chains.v[base].drops, 0);
}

/* It may be what has let the Service's invalid packets pass so far, as with a set of service addresses. */
static bool may_be_exception(const struct walk *w, const struct foreign_rule *rule)
{
	if (foreign_lists_sources(rule) || (rule->verdict != FOREIGN_ACCEPT && rule->verdict != FOREIGN_RETURN))
		return false;
	if (w->ack.state == CT_INVALID)
		return rule->states && !(rule->states & CT_NEW);
	return w->limited && foreign_names_service(rule);
}

/* As "ct state != new drop" is. */
static bool is_for_other_states(const struct foreign_rule *rule)
{
	return rule->vague_states && (rule->verdict == FOREIGN_DROP || rule->verdict == FOREIGN_JUMP);
}

/* Decides an uncertain rule. The new packet goes first, and leaves its choices for the invalid one. */
static bool takes(struct walk *w, size_t i)
{
	const struct foreign_rule *rule = &w->ack.foreign->rules.v[i];

	if (w->ack.state == CT_INVALID)
		return w->matches[i] || may_be_exception(w, rule) || is_for_other_states(rule);
	w->matches[i] |= w->needed[i] || may_be_exception(w, rule);
	w->limited |= foreign_limits_acks(rule);
	w->guessed |= w->needed[i];
	return w->needed[i];
}

static enum fate follow(struct walk *w, size_t chain, unsigned depth)
{
	const size_t end = end_of(w, chain);

	for (size_t i = w->ack.starts[chain]; i < end; i++) {
		const struct foreign_rule *rule = &w->ack.foreign->rules.v[i];
		enum fate fate;

		if (is_too_far(w, depth))
			return ACCEPTED;
		if (!foreign_may_match_ack(rule, &w->ack) || !(foreign_must_match_ack(rule, &w->ack) || takes(w, i)))
			continue;
		if (rule->verdict == FOREIGN_RETURN)
			return RETURNS;
		if (rule->verdict != FOREIGN_JUMP)
			return rule->verdict == FOREIGN_DROP ? DROPPED : ACCEPTED;
		fate = follow(w, rule->to, depth + 1);
		if (fate != RETURNS || rule->is_goto)
			return fate;
	}
	return RETURNS;
}

static bool gets_through(struct walk *w, size_t base, enum ct_state state)
{
	enum fate fate;

	w->ack.state = state;
	fate = follow(w, base, 0);
	return fate == ACCEPTED || (fate == RETURNS && !w->ack.foreign->chains.v[base].drops);
}

/* After has_way() for new packets. If their way is a guess, the clients may as well use another door of that kind. */
static bool lets_invalid_follow(struct walk *w, size_t base)
{
	(void)gets_through(w, base, CT_NEW);
	if (gets_through(w, base, CT_INVALID))
		return true;
	return w->guessed && has_way(w, base, CT_INVALID, w->doors, w->ack.outsider);
}

struct passage ack_walk(const struct client_ack *ack, size_t base, size_t *steps)
{
	CLEANUP(free_p) bool *needed = xzalloc(ack->foreign->rules.n + 1), *matches = xzalloc(ack->foreign->rules.n + 1);
	struct walk w = { .ack = *ack, .steps = steps, .needed = needed, .matches = matches };

	for (enum doors doors = DOORS_FOR_ANYBODY; doors <= DOORS_ALL; doors++) {
		if (has_way(&w, base, CT_NEW, doors, true) || has_way(&w, base, CT_NEW, doors, false))
			return (struct passage){ .if_new = true, .if_invalid = lets_invalid_follow(&w, base) };
		if (has_way(&w, base, CT_INVALID, doors, false))
			return (struct passage){ .if_invalid = true };
	}
	return (struct passage){ .if_new = false };
}
