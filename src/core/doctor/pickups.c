/* Follows a pick-up through the rules of other programs. */
#include "core/doctor/pickups.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"

#define DEPTH_MAX 16
#define STEPS_MAX 1000000u /* rules for all Services together */

struct walk {
	const struct foreign *foreign;
	const size_t *starts;
	const struct vs_key *vs;
	size_t steps;
	const struct foreign_rule *dropped_by;
};
enum fate { DROPPED, RETURNS, ACCEPTED };

static bool names_service(const struct foreign_rule *rule)
{
	return rule->goal.to.bits || rule->goal.port_from;
}

/* An exception that names the Service is taken at its word. */
static bool lets_pass(const struct foreign_rule *rule)
{
	if (names_service(rule))
		return true;
	return !rule->from.bits && !rule->vague;
}

/* certain: all such packets get to this chain. */
static enum fate walk_chain(struct walk *w, size_t chain, bool certain, unsigned depth)
{
	const struct foreign *foreign = w->foreign;

	for (size_t i = w->starts[chain]; i < foreign->rules.n && foreign->rules.v[i].chain == chain; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		enum fate fate = RETURNS;

		if (++w->steps > STEPS_MAX || depth > DEPTH_MAX)
			return ACCEPTED;
		if (!foreign_takes_requests(rule) || !foreign_may_match(foreign, rule, w->vs))
			continue;
		if (rule->verdict == FOREIGN_DROP && rule->only_no_syn && rule->states & CT_NEW && certain && !rule->from.bits) {
			w->dropped_by = rule;
			return DROPPED;
		}
		if (rule->verdict == FOREIGN_ACCEPT && lets_pass(rule))
			return ACCEPTED;
		if (rule->verdict == FOREIGN_JUMP)
			fate = walk_chain(w, rule->to, certain && !rule->from.bits && !rule->vague, depth + 1);
		if (fate != RETURNS)
			return fate;
		if ((rule->verdict == FOREIGN_RETURN || rule->is_goto) && lets_pass(rule))
			certain = false;
	}
	return RETURNS;
}

static bool comes_before_ipvs(const struct foreign_chain *chain, const struct vs_key *vs)
{
	if (!foreign_is_of_family(chain, vs->ip.family))
		return false;
	return chain->hook == HOOK_PREROUTING || (chain->hook == HOOK_INPUT && chain->priority <= IPVS_INPUT_PRIORITY);
}

static bool is_dropped(struct walk *w)
{
	for (size_t i = 0; i < w->foreign->chains.n; i++)
		if (comes_before_ipvs(&w->foreign->chains.v[i], w->vs) && walk_chain(w, i, true, 0) == DROPPED)
			return true;
	return false;
}

bool firewall_may_drop_pickups(const struct foreign *foreign)
{
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (foreign->rules.v[i].verdict == FOREIGN_DROP && foreign->rules.v[i].only_no_syn)
			return true;
	return false;
}

static bool is_untracked(const struct foreign *foreign, const struct vs_key *vs)
{
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (foreign->rules.v[i].verdict == FOREIGN_NOTRACK && foreign_may_match(foreign, &foreign->rules.v[i], vs))
			return true;
	return false;
}

/* Even with the true flags, conntrack forgets a SYN without a reply after two minutes, and picks up the next packet. */
void doctor_judge_pickups(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);
	struct walk w = { .foreign = foreign, .starts = starts };
	char text[VS_TEXT];

	if (!firewall_may_drop_pickups(foreign))
		return;
	for (size_t i = 0; i < host_info->direct.n && w.steps < STEPS_MAX; i++) {
		w.vs = &host_info->direct.v[i];
		if (w.vs->proto != PROTO_TCP || !is_dropped(&w))
			continue;
		w.steps += foreign->rules.n;
		if (is_untracked(foreign, w.vs))
			continue;
		findings_add(ret, DOCTOR_WARNING, foreign_rule_name(foreign, w.dropped_by),
			     xfmt("drops new packets that are no SYN, so connections to %s, whose replies bypass this node, "
				  "break at once or after two minutes",
				  vs_format(w.vs, text)),
			     xstrdup("accept packets to the service addresses before this rule"));
		return;
	}
}

/* The states in which a firewall may drop packets of a connection whose SYN it has accepted. */
struct harm {
	bool if_new, if_invalid;
};

static bool thins_out_acks(const struct foreign_rule *rule)
{
	return rule->limits || (rule->no_syn && (rule->verdict == FOREIGN_DROP || rule->verdict == FOREIGN_JUMP));
}

/* The rules of one base chain that matter to invalid packets. */
struct ways {
	bool closes;         /* one may drop them, whoever the client is */
	bool opens_service;  /* one names the Service, and accepts them from any client */
	bool service_if_new; /* one names the Service, and accepts only new packets */
	bool others_if_new;  /* the same for a wider rule, or the policy */
};

static void see_for_invalid(const struct foreign_rule *rule, struct ways *ways)
{
	if (rule->vague_states) { /* assume the worst */
		ways->closes = ways->service_if_new = true;
		return;
	}
	if (rule->from.bits)
		return;
	if (rule->verdict == FOREIGN_DROP)
		ways->closes = true;
	if (rule->verdict == FOREIGN_ACCEPT && names_service(rule))
		ways->opens_service = true;
}

static void see_for_new(const struct foreign_rule *rule, struct ways *ways)
{
	if (rule->verdict != FOREIGN_ACCEPT && !(rule->verdict == FOREIGN_RETURN && rule->states))
		return;
	if (names_service(rule))
		ways->service_if_new = true;
	else
		ways->others_if_new = true;
}

/* If the Service has a rule of its own, the wider ones are for administrators or other devices. */
static bool needs_new_packets(const struct ways *ways)
{
	if (!ways->closes)
		return false;
	return ways->service_if_new || (ways->others_if_new && !ways->opens_service);
}

static void add_harm(const struct walk *w, size_t base, struct harm *ret)
{
	const struct foreign *foreign = w->foreign;
	const size_t policy = foreign->rules.n;
	CLEANUP(free_p) bool *if_new = firewall_follow_ack(foreign, w->starts, base, w->vs, CT_NEW);
	CLEANUP(free_p) bool *if_invalid = firewall_follow_ack(foreign, w->starts, base, w->vs, CT_INVALID);
	struct ways ways = { .closes = false };

	if (foreign->chains.v[base].drops)
		ways.closes = if_invalid[policy];
	else
		ways.others_if_new = if_new[policy] && !if_invalid[policy];
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];

		if (if_invalid[i]) {
			see_for_invalid(rule, &ways);
		} else if (if_new[i]) {
			see_for_new(rule, &ways);
			ret->if_new |= thins_out_acks(rule);
		}
	}
	ret->if_invalid |= needs_new_packets(&ways);
}

/* IPVS sends the packet on with its state. */
static bool is_on_the_way(const struct foreign_chain *chain, const struct vs_key *vs)
{
	if (chain->hook == HOOK_OUTPUT || chain->hook == HOOK_POSTROUTING)
		return foreign_is_of_family(chain, vs->ip.family);
	return comes_before_ipvs(chain, vs);
}

bool firewall_may_thin_out_pickups(const struct foreign *foreign)
{
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (thins_out_acks(&foreign->rules.v[i]))
			return true;
	return false;
}

enum flags_choice firewall_choose_flags(const struct host_info *host_info, uint8_t family)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);
	struct walk w = { .foreign = foreign, .starts = starts };
	struct harm harm = { .if_new = false };

	for (size_t i = 0; i < host_info->direct.n && w.steps < STEPS_MAX; i++) {
		w.vs = &host_info->direct.v[i];
		if (w.vs->proto != PROTO_TCP || w.vs->ip.family != family)
			continue;
		w.steps += foreign->rules.n + foreign->chains.n;
		if (is_untracked(foreign, w.vs))
			continue;
		for (size_t base = 0; base < foreign->chains.n; base++)
			if (is_on_the_way(&foreign->chains.v[base], w.vs))
				add_harm(&w, base, &harm);
	}
	if (harm.if_invalid) /* a limit may be generous, but a drop is final */
		return FLAGS_HIDDEN;
	return harm.if_new ? FLAGS_SHOWN : FLAGS_EITHER;
}
