/* Follows a pick-up through the rules of other programs. */
#include "core/doctor/pickups.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"

#include <sys/socket.h>

#define DEPTH_MAX 16
#define STEPS_MAX 1000000u /* rules for all Services together */
#define SSH_PORT 22

struct walk {
	const struct foreign *foreign;
	const size_t *starts;
	uint8_t family;
	const struct vs_key *vs; /* NULL: any Service, and a rule that may accept the packet does */
	size_t steps;
	const struct foreign_rule *dropped_by;
};
enum fate { DROPPED, RETURNS, ACCEPTED };

static bool is_multicast(const struct ip *ip)
{
	return ip->family == AF_INET ? ip->bytes[0] >> 4 == 0xe : ip->bytes[0] == 0xff;
}

/* Such rules are for the other director, or for administrators. */
static bool is_for_no_service(const struct foreign_rule *rule)
{
	const struct foreign_goal *goal = &rule->goal;

	if (rule->from.bits && rule->from.bits == 8 * ip_size(&rule->from.ip))
		return true;
	if (goal->to.bits && is_multicast(&goal->to.ip))
		return true;
	return goal->port_from == SSH_PORT && goal->port_to == SSH_PORT;
}

static bool may_match(const struct walk *w, const struct foreign_rule *rule)
{
	const struct foreign_goal *goal = &rule->goal;

	if (!foreign_takes_requests(rule))
		return false;
	if (w->vs)
		return foreign_may_match(w->foreign, rule, w->vs);
	return (!goal->proto || goal->proto == PROTO_TCP) && (!goal->family || goal->family == w->family) &&
	       !is_for_no_service(rule);
}

/* Of a rule that may match, apart from what makes it vague. */
static bool matches_all(const struct walk *w, const struct foreign_rule *rule)
{
	const struct foreign_goal *goal = &rule->goal;

	if (rule->from.bits)
		return false;
	if (w->vs)
		return true;
	return !goal->to.bits && !goal->port_from && (!goal->port_to || goal->port_to == UINT16_MAX);
}

/* An exception that names the Service is taken at its word. */
static bool lets_pass(const struct walk *w, const struct foreign_rule *rule)
{
	if (!w->vs || rule->goal.to.bits || rule->goal.port_from)
		return true;
	return matches_all(w, rule) && !rule->vague;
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
		if (!may_match(w, rule))
			continue;
		if (rule->verdict == FOREIGN_DROP && rule->only_no_syn && rule->states & CT_NEW && certain &&
		    matches_all(w, rule)) {
			w->dropped_by = rule;
			return DROPPED;
		}
		if (rule->verdict == FOREIGN_ACCEPT && lets_pass(w, rule))
			return ACCEPTED;
		if (rule->verdict == FOREIGN_JUMP)
			fate = walk_chain(w, rule->to, certain && matches_all(w, rule) && !rule->vague, depth + 1);
		if (fate != RETURNS)
			return fate;
		if ((rule->verdict == FOREIGN_RETURN || rule->is_goto) && lets_pass(w, rule))
			certain = false;
	}
	return RETURNS;
}

static bool is_dropped(struct walk *w)
{
	for (size_t i = 0; i < w->foreign->chains.n; i++) {
		const struct foreign_chain *chain = &w->foreign->chains.v[i];
		const bool at_input = chain->hook == HOOK_INPUT && chain->priority <= IPVS_INPUT_PRIORITY;

		if ((chain->hook != HOOK_PREROUTING && !at_input) || !foreign_is_of_family(chain, w->family))
			continue;
		if (walk_chain(w, i, true, 0) == DROPPED)
			return true;
	}
	return false;
}

bool firewall_drops_all_pickups(const struct foreign *foreign, uint8_t family)
{
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);

	return is_dropped(&(struct walk){ .foreign = foreign, .starts = starts, .family = family });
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
static bool warn_of_rule(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);
	struct walk w = { .foreign = foreign, .starts = starts };
	char text[VS_TEXT];

	for (size_t i = 0; i < host_info->direct.n && w.steps < STEPS_MAX; i++) {
		w.vs = &host_info->direct.v[i];
		w.family = w.vs->ip.family;
		if (w.vs->proto != PROTO_TCP || !is_dropped(&w))
			continue;
		w.steps += foreign->rules.n;
		if (is_untracked(foreign, w.vs))
			continue;
		findings_add(ret, DOCTOR_WARNING, foreign_rule_name(foreign, w.dropped_by),
			     xfmt("drops new packets that are no SYN, so connections to %s, whose replies bypass this node, "
				  "break at once or after two minutes",
				  vs_format(w.vs, text)),
			     xstrdup("accept packets to the service addresses before this rule, and restart sluice"));
		return true;
	}
	return false;
}

static bool is_stale(const struct host_info *host_info, uint8_t family)
{
	if (!host_info->shows_flags[family == AF_INET6] || firewall_drops_all_pickups(&host_info->foreign, family))
		return false;
	for (size_t i = 0; i < host_info->direct.n; i++)
		if (host_info->direct.v[i].ip.family == family)
			return true;
	return false;
}

void doctor_judge_pickups(const struct host_info *host_info, struct findings *ret)
{
	if (firewall_may_drop_pickups(&host_info->foreign) && warn_of_rule(host_info, ret))
		return;
	if (!host_info->foreign.chains.n) /* none, or too many to be read now */
		return;
	if (is_stale(host_info, AF_INET) || is_stale(host_info, AF_INET6))
		findings_add(ret, DOCTOR_WARNING, xstrdup("firewall"),
			     xstrdup("no longer drops all new packets that are no SYN, as it did when sluice started, "
				     "so direct routing and tunnels may not pass it"),
			     xstrdup("restart sluice"));
}
