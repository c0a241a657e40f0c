/* Collects the conditions and the verdict of another program's rule, in whichever format the kernel has it. */
#include "kernel/inspect/rule.h"

void foreign_set_verdict(struct rule_reading *ret, enum foreign_verdict verdict)
{
	ret->has_verdict = true;
	if (ret->rule.verdict != FOREIGN_OFFLOAD) /* "flow add @f accept" */
		ret->rule.verdict = verdict;
}

void foreign_set_may_accept(struct rule_reading *ret)
{
	foreign_set_verdict(ret, FOREIGN_ACCEPT);
	ret->rule.vague = true;
}

void foreign_limit_ports(struct foreign_rule *rule, uint16_t first, uint16_t last)
{
	struct foreign_goal *goal = &rule->goal;

	if (!last) { /* in a goal, port 0 means any port */
		rule->vague = true;
		return;
	}
	if (first > goal->port_from)
		goal->port_from = first;
	if (!goal->port_to || last < goal->port_to)
		goal->port_to = last;
}

void foreign_limit_proto(struct foreign_rule *rule, uint8_t proto)
{
	if (!proto || (rule->goal.proto && rule->goal.proto != proto))
		rule->vague = true;
	else
		rule->goal.proto = proto;
}

void foreign_limit_states(struct foreign_rule *rule, unsigned states)
{
	if (!states || rule->states)
		rule->vague = true;
	else
		rule->states = states;
}

void foreign_limit_address(struct foreign_rule *rule, bool source, const struct ip *address, const uint8_t mask[16])
{
	struct cidr range = { *address, 0 }, *place = source ? &rule->from : &rule->goal.to;

	for (unsigned i = 0; i < 128; i++) {
		if (!(mask[i / 8] & 0x80 >> i % 8))
			continue;
		if (i != range.bits++ || place->ip.family) { /* a mask with a gap, or a second address */
			rule->vague = true;
			return;
		}
	}
	if (range.bits)
		*place = range;
}

static void add_ranges(struct foreign *foreign, const struct rule_reading *reading)
{
	if (!reading->n_ranges)
		*vec_push(&foreign->rules) = reading->rule;
	for (size_t i = 0; i < reading->n_ranges; i++) {
		struct foreign_rule rule = reading->rule;

		foreign_limit_ports(&rule, reading->ranges[i][0], reading->ranges[i][1]);
		*vec_push(&foreign->rules) = rule;
	}
}

void foreign_add(struct foreign *foreign, const struct rule_reading *reading)
{
	if (reading->mark) {
		struct rule_reading marking = *reading;

		marking.rule.verdict = FOREIGN_MARK;
		marking.rule.mark = reading->mark;
		marking.rule.is_goto = false;
		add_ranges(foreign, &marking);
	}
	if (reading->has_verdict)
		add_ranges(foreign, reading);
}
