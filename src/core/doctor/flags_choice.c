/* Follows an ACK through the rules of other programs twice, as new and as invalid, and compares the rules that it meets. */
#include "core/doctor/flags_choice.h"

#include "core/doctor/firewall_eval.h"
#include "core/doctor/pickups.h"

#include <sys/param.h>
#include <sys/socket.h>

#define STEPS_MAX 1000000u /* rules for all Services together */

/* One base chain and one Service. */
struct comparison {
	const struct foreign *foreign;
	const size_t *starts;
	size_t base;
	const uint32_t *if_new, *if_invalid; /* firewall_follow_ack() */
};

/* Its ways through the chain for new packets only. */
struct openings {
	uint32_t first;     /* its rank; 0: there is none */
	bool names_service; /* one of them does */
};

/* The states in which a firewall may drop packets of a connection whose SYN it has accepted. */
struct harm {
	bool if_new, if_invalid;
};

static bool drops_or_jumps(const struct foreign_rule *rule)
{
	return rule->verdict == FOREIGN_DROP || rule->verdict == FOREIGN_JUMP;
}

static bool limits_acks(const struct foreign_rule *rule)
{
	return rule->limits || (rule->no_syn && drops_or_jumps(rule));
}

static bool harms_new(const struct comparison *c)
{
	for (size_t i = 0; i < c->foreign->rules.n; i++)
		if (c->if_new[i] && !c->if_invalid[i] && limits_acks(&c->foreign->rules.v[i]))
			return true;
	return false;
}

/* ranks: if_new or if_invalid. A further jump may lead anywhere. */
static bool may_lead_to(const struct comparison *c, const uint32_t *ranks, const struct foreign_rule *rule,
			enum foreign_verdict verdict)
{
	const struct foreign *foreign = c->foreign;

	if (rule->verdict != FOREIGN_JUMP)
		return rule->verdict == verdict;
	for (size_t i = c->starts[rule->to]; i < foreign->rules.n && foreign->rules.v[i].chain == rule->to; i++)
		if (ranks[i] && (foreign->rules.v[i].verdict == verdict || foreign->rules.v[i].verdict == FOREIGN_JUMP))
			return true;
	return false;
}

/* A jump counts itself, because some invalid packets may get to its chain in another way. */
static bool opens(const struct comparison *c, const struct foreign_rule *rule)
{
	return may_lead_to(c, c->if_new, rule, FOREIGN_ACCEPT) || (rule->verdict == FOREIGN_RETURN && rule->states);
}

static struct openings find_openings(const struct comparison *c)
{
	const size_t policy = c->foreign->rules.n;
	struct openings found = { .first = 0 };

	if (!c->foreign->chains.v[c->base].drops && !c->if_invalid[policy])
		found.first = c->if_new[policy];
	for (size_t i = 0; i < c->foreign->rules.n; i++) {
		if (!c->if_new[i] || c->if_invalid[i] || !opens(c, &c->foreign->rules.v[i]))
			continue;
		if (!found.first || c->if_new[i] < found.first)
			found.first = c->if_new[i];
		found.names_service |= foreign_names_service(&c->foreign->rules.v[i]);
	}
	return found;
}

/* Can an invalid packet be dropped after a new one has passed? Rules for some sources only are lists of bad clients. */
static bool closes_after(const struct comparison *c, uint32_t rank)
{
	bool meets_a_drop = false, goes_on = false;

	if (c->foreign->chains.v[c->base].drops && c->if_invalid[c->foreign->rules.n])
		return true;
	for (size_t i = 0; i < c->foreign->rules.n; i++) {
		const struct foreign_rule *rule = &c->foreign->rules.v[i];

		if (!c->if_invalid[i] || rule->from.bits || !drops_or_jumps(rule))
			continue;
		meets_a_drop |= rule->verdict == FOREIGN_DROP;
		goes_on |= !c->if_new[i] || c->if_new[i] > rank;
	}
	return meets_a_drop && goes_on;
}

static bool invalid_meets(const struct comparison *c, bool (*is_such)(const struct foreign_rule *rule))
{
	for (size_t i = 0; i < c->foreign->rules.n; i++)
		if (c->if_invalid[i] && is_such(&c->foreign->rules.v[i]))
			return true;
	return false;
}

static bool has_vague_states(const struct foreign_rule *rule)
{
	return rule->vague_states;
}

static bool accepts_service(const struct foreign_rule *rule)
{
	return rule->verdict == FOREIGN_ACCEPT && foreign_names_service(rule);
}

/* Is there a way around a drop of invalid packets? Then it is in a chain that only some devices lead to, and the two states
 * seem to meet the same rules. */
static bool drops_some_invalid(const struct comparison *c)
{
	uint32_t first_drop = UINT32_MAX, last_accept = 0;

	if (!c->foreign->chains.v[c->base].drops)
		last_accept = c->if_invalid[c->foreign->rules.n];
	for (size_t i = 0; i < c->foreign->rules.n; i++) {
		const struct foreign_rule *rule = &c->foreign->rules.v[i];

		if (!c->if_invalid[i])
			continue;
		if (may_lead_to(c, c->if_invalid, rule, FOREIGN_ACCEPT))
			last_accept = MAX(last_accept, c->if_invalid[i]);
		if (rule->states && !(rule->states & CT_NEW) && !rule->from.bits &&
		    may_lead_to(c, c->if_invalid, rule, FOREIGN_DROP))
			first_drop = MIN(first_drop, c->if_invalid[i]);
	}
	return first_drop < last_accept;
}

static bool harms_invalid(const struct comparison *c, const struct vs_key *vs)
{
	const struct openings openings = find_openings(c);

	if (invalid_meets(c, has_vague_states) || drops_some_invalid(c))
		return true;
	if (!openings.first || !closes_after(c, openings.first))
		return false;
	if (openings.names_service)
		return true;
	/* If the Service's own rule takes invalid packets, and new ones do not get to it, the openings are for administrators. */
	return !invalid_meets(c, accepts_service) || !firewall_drops_pickups(c->foreign, c->starts, vs);
}

static void add_harm(const struct foreign *foreign, const size_t *starts, size_t base, const struct vs_key *vs, struct harm *ret)
{
	CLEANUP(free_p) uint32_t *if_new = firewall_follow_ack(foreign, starts, base, vs, CT_NEW);
	CLEANUP(free_p) uint32_t *if_invalid = firewall_follow_ack(foreign, starts, base, vs, CT_INVALID);
	const struct comparison c = { foreign, starts, base, if_new, if_invalid };

	ret->if_new |= harms_new(&c);
	ret->if_invalid |= harms_invalid(&c, vs);
}

/* IPVS sends the packet on with its state. */
static bool is_on_the_way(const struct foreign_chain *chain, const struct vs_key *vs)
{
	if (chain->hook == HOOK_OUTPUT || chain->hook == HOOK_POSTROUTING)
		return foreign_is_of_family(chain, vs->ip.family);
	return foreign_comes_before_ipvs(chain, vs);
}

bool firewall_may_limit_acks(const struct foreign *foreign)
{
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (limits_acks(&foreign->rules.v[i]))
			return true;
	return false;
}

enum flags_choice firewall_choose_flags(const struct host_info *host_info, uint8_t family)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);
	struct harm harm = { .if_new = false };
	size_t steps = 0;

	for (size_t i = 0; i < host_info->direct.n && steps < STEPS_MAX; i++) {
		const struct vs_key *vs = &host_info->direct.v[i];

		if (vs->proto != PROTO_TCP || vs->ip.family != family)
			continue;
		steps += foreign->rules.n + foreign->chains.n;
		if (firewall_may_untrack(foreign, vs))
			continue;
		for (size_t base = 0; base < foreign->chains.n; base++)
			if (is_on_the_way(&foreign->chains.v[base], vs))
				add_harm(foreign, starts, base, vs, &harm);
	}
	if (harm.if_invalid)
		return harm.if_new ? FLAGS_NEITHER : FLAGS_HIDDEN;
	return harm.if_new ? FLAGS_SHOWN : FLAGS_EITHER;
}

bool firewall_needs(const struct host_info *host_info, enum flags_choice choice)
{
	if (!firewall_may_limit_acks(&host_info->foreign))
		return false;
	return firewall_choose_flags(host_info, AF_INET) == choice || firewall_choose_flags(host_info, AF_INET6) == choice;
}

void doctor_note_flags(const struct host_info *host_info, struct findings *ret)
{
	if (firewall_needs(host_info, FLAGS_NEITHER))
		findings_add(ret, DOCTOR_NOTE, xstrdup("rule against new packets"),
			     xstrdup("the firewall limits or drops new packets that are no SYN, and with direct routing each "
				     "packet is new"),
			     xstrdup("let the limit match only SYNs, or accept the service addresses before that rule"));
}
