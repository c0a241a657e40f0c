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

/* An exception that names the Service is taken at its word. */
static bool lets_pass(const struct foreign_rule *rule)
{
	if (foreign_names_service(rule))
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

static bool is_dropped(struct walk *w)
{
	for (size_t i = 0; i < w->foreign->chains.n; i++)
		if (foreign_comes_before_ipvs(&w->foreign->chains.v[i], w->vs) && walk_chain(w, i, true, 0) == DROPPED)
			return true;
	return false;
}

static bool seems_untracked(const struct foreign *foreign, const struct vs_key *vs)
{
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];

		if (rule->verdict != FOREIGN_NOTRACK || foreign->chains.v[rule->chain].hook == HOOK_OUTPUT || rule->no_ack)
			continue;
		if (foreign_takes_requests(rule) && foreign_may_match(foreign, rule, vs) && lets_pass(rule))
			return true;
	}
	return false;
}

bool firewall_may_drop_pickups(const struct foreign *foreign)
{
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (foreign->rules.v[i].verdict == FOREIGN_DROP && foreign->rules.v[i].only_no_syn)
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
		if (seems_untracked(foreign, w.vs))
			continue;
		findings_add(ret, DOCTOR_WARNING, foreign_rule_name(foreign, w.dropped_by),
			     xfmt("drops new packets that are no SYN, so connections to %s, whose replies bypass this node, "
				  "break at once or after two minutes",
				  vs_format(w.vs, text)),
			     xstrdup("accept packets to the service addresses before this rule"));
		return;
	}
}
