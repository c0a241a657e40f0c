/* Collects the conditions and the verdict of another program's rule, in whichever format the kernel has it. */
#include "kernel/inspect/rule.h"

#include <linux/rtnetlink.h>
#include <netinet/tcp.h>
#include <string.h>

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
		rule->vague = rule->vague_states = true;
	else
		rule->states = states;
}

static void set_range(struct foreign_rule *rule, struct cidr *place, const struct ip *address, const uint8_t mask[16])
{
	struct cidr range = { *address, 0 };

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

void foreign_limit_address(struct foreign_rule *rule, bool source, const struct ip *address, const uint8_t mask[16])
{
	set_range(rule, source ? &rule->from : &rule->goal.to, address, mask);
}

void foreign_exclude_destination(struct foreign_rule *rule, const struct ip *address, const uint8_t mask[16])
{
	set_range(rule, &rule->not_to, address, mask);
	if (!rule->not_to.ip.family) /* it excludes all */
		rule->vague = true;
}

void foreign_limit_device(struct foreign_rule *rule, bool leaves, const char *name, size_t n, bool inverted)
{
	struct foreign_device *device = leaves ? &rule->exit : &rule->entry;
	const size_t length = strnlen(name, n);

	if (*device->name || !length || length >= sizeof(device->name)) {
		rule->vague = true;
		return;
	}
	*device = (struct foreign_device){ .prefix = length == n, .inverted = inverted };
	memcpy(device->name, name, length);
}

void foreign_limit_flags(struct foreign_rule *rule, uint8_t mask, uint8_t flags, bool inverted)
{
	const bool takes_syn = ((TH_SYN & mask) == flags) != inverted;
	const bool takes_ack = ((TH_ACK & mask) == flags) != inverted;

	if (!takes_ack)
		rule->no_ack = true;
	if (takes_ack && !takes_syn)
		rule->no_syn = true;
	else
		rule->vague = true;
}

uint32_t foreign_type_bit(uint32_t rtn)
{
	return 1u << (rtn <= RTN_MAX ? rtn : RTN_UNSPEC);
}

void foreign_limit_types(struct rule_reading *ret, uint32_t types, bool inverted)
{
	const uint32_t known = 1u << RTN_UNICAST | 1u << RTN_LOCAL | 1u << RTN_BROADCAST | 1u << RTN_ANYCAST |
			       1u << RTN_MULTICAST;

	ret->typed = true;
	if (types & ~known) { /* "unreachable" and the like depend on the route to the address */
		ret->rule.vague = true;
		return;
	}
	if (inverted)
		types = ~types;
	if (!(types & 1u << RTN_LOCAL))
		ret->rule.not_types |= TYPE_LOCAL;
	if (!(types & 1u << RTN_UNICAST))
		ret->rule.not_types |= TYPE_NOT_LOCAL;
}

/* Most checks know no type of an address, no devices and no flags, so for them these are vague conditions. */
static void push(struct foreign *foreign, struct foreign_rule rule, bool typed)
{
	const bool has_way = *rule.exit.name || rule.not_to.ip.family;

	if (!rule.vague) {
		const int n = typed + has_way + rule.no_syn + (*rule.entry.name || rule.not_from);

		rule.only_type = n == 1 && typed;
		rule.only_way = n == 1 && has_way;
		rule.only_no_syn = n == 1 && rule.no_syn;
		rule.vague = rule.only_known = n > 0;
	}
	*vec_push(&foreign->rules) = rule;
}

static void add_ranges(struct foreign *foreign, const struct rule_reading *reading)
{
	if (!reading->n_ranges)
		push(foreign, reading->rule, reading->typed);
	for (size_t i = 0; i < reading->n_ranges; i++) {
		struct foreign_rule rule = reading->rule;

		foreign_limit_ports(&rule, reading->ranges[i][0], reading->ranges[i][1]);
		push(foreign, rule, reading->typed);
	}
}

void foreign_add(struct foreign *foreign, const struct rule_reading *reading)
{
	foreign->computed_marks += reading->computes_mark;
	if (reading->mark || (reading->remembers && !reading->has_verdict)) {
		struct rule_reading marking = *reading;

		marking.rule.verdict = FOREIGN_MARK;
		marking.rule.mark = reading->mark;
		marking.rule.is_goto = false;
		add_ranges(foreign, &marking);
	}
	if (reading->has_verdict)
		add_ranges(foreign, reading);
}
