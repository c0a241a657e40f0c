/* Reads what a match or a target of iptables says about a rule. An unknown one counts as a condition, as in
 * native rules. */
#include "kernel/inspect/xtables.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/xt_CT.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_sctp.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

static bool is_named(const struct xt_part *part, const char *name)
{
	return strcmp(part->name, name) == 0;
}

/* Copies size bytes, or all if there are fewer. */
static void copy_info(const struct xt_part *part, void *ret, size_t size)
{
	if (part->size)
		memcpy(ret, part->info, part->size < size ? part->size : size);
}

static void set_ports(const uint16_t ports[2], bool inverted, struct rule_reading *ret)
{
	if (!inverted)
		foreign_limit_ports(&ret->rule, ports[0], ports[1]);
}

static bool is_any_port(const uint16_t ports[2])
{
	return !ports[0] && ports[1] == UINT16_MAX;
}

/* "-m multiport --dports 22,8000:8080". A flag marks the first port of a range. */
static void read_ranges(const struct xt_part *match, struct rule_reading *ret)
{
	struct xt_multiport_v1 info = { .count = 0 };

	copy_info(match, &info, sizeof(info));
	if (match->revision != 1 || info.flags != XT_MULTIPORT_DESTINATION || info.invert || !info.count || info.count > FOREIGN_RANGES || ret->n_ranges) {
		ret->rule.vague = true;
		return;
	}
	for (size_t i = 0; i < info.count; i++) {
		ret->ranges[ret->n_ranges][0] = info.ports[i];
		if (info.pflags[i] && i + 1 < info.count)
			i++;
		ret->ranges[ret->n_ranges++][1] = info.ports[i];
	}
}

/* "-p tcp --dport 443", and the same for UDP and SCTP. Returns whether the match has no other condition. */
static bool read_ports(const struct xt_part *match, struct rule_reading *ret)
{
	struct xt_sctp_info sctp = { .dpts = { 0 } };
	struct xt_tcp tcp = { .dpts = { 0 } };
	struct xt_udp udp = { .dpts = { 0 } };

	if (is_named(match, "tcp")) {
		copy_info(match, &tcp, sizeof(tcp));
		set_ports(tcp.dpts, tcp.invflags & XT_TCP_INV_DSTPT, ret);
		if (tcp.flg_mask || tcp.flg_cmp || tcp.invflags & XT_TCP_INV_FLAGS)
			foreign_limit_flags(&ret->rule, tcp.flg_mask, tcp.flg_cmp, tcp.invflags & XT_TCP_INV_FLAGS);
		return is_any_port(tcp.spts) && !(tcp.invflags & ~XT_TCP_INV_FLAGS) && !tcp.option;
	}
	if (is_named(match, "udp")) {
		copy_info(match, &udp, sizeof(udp));
		set_ports(udp.dpts, udp.invflags & XT_UDP_INV_DSTPT, ret);
		return is_any_port(udp.spts) && !udp.invflags;
	}
	if (is_named(match, "sctp")) {
		copy_info(match, &sctp, sizeof(sctp));
		set_ports(sctp.dpts, !(sctp.flags & XT_SCTP_DEST_PORTS) || sctp.invflags & XT_SCTP_DEST_PORTS, ret);
	}
	return false;
}

/* All revisions begin in the same way; before revision 2 there is one byte of states, then two. */
static void read_states(const struct xt_part *match, struct rule_reading *ret)
{
	struct xt_conntrack_mtinfo2 info = { .match_flags = 0 };
	unsigned states;

	copy_info(match, &info, sizeof(info));
	states = match->revision < 2 ? info.state_mask & 0xff : info.state_mask;
	if (info.match_flags & XT_CONNTRACK_STATE)
		foreign_limit_states(&ret->rule, info.invert_flags & XT_CONNTRACK_STATE ? 0 : states);
	if ((info.match_flags & ~XT_CONNTRACK_STATE_ALIAS) != XT_CONNTRACK_STATE || info.invert_flags & XT_CONNTRACK_STATE) /* the alias: "-m state" */
		ret->rule.vague = true;
}

/* "-m addrtype --dst-type LOCAL". With a device, even a bound address is not local. */
static void read_types(const struct xt_part *match, struct rule_reading *ret)
{
	struct xt_addrtype_info_v1 info = { .dest = 0 };

	copy_info(match, &info, sizeof(info));
	if (match->revision == 1 && info.dest && !(info.flags & (XT_ADDRTYPE_LIMIT_IFACE_IN | XT_ADDRTYPE_LIMIT_IFACE_OUT)))
		foreign_limit_types(ret, info.dest, info.flags & XT_ADDRTYPE_INVERT_DEST);
	else
		ret->rule.vague = true;
	if (info.source)
		ret->rule.vague = true;
}

/* "-m mark" and "-m connmark" have the same format. */
static bool needs_mark(const struct xt_part *match)
{
	struct xt_mark_mtinfo1 info = { .mark = 0 };

	if (!is_named(match, "mark") && !is_named(match, "connmark"))
		return false;
	copy_info(match, &info, sizeof(info));
	return info.invert ? !info.mark : info.mark != 0;
}

void foreign_match_read(const struct xt_part *match, struct rule_reading *ret)
{
	if (is_named(match, "comment"))
		return;
	ret->tracks = ret->tracks || is_named(match, "conntrack") || is_named(match, "state") || is_named(match, "connmark") ||
		      is_named(match, "connlimit") || is_named(match, "connbytes") || is_named(match, "helper");
	ret->rule.by_route = ret->rule.by_route || is_named(match, "addrtype");
	ret->rule.needs_mark |= needs_mark(match);
	ret->rule.counts |= is_named(match, "connlimit");
	ret->rule.limits |= is_named(match, "limit") || is_named(match, "hashlimit") || is_named(match, "recent");
	ret->remembers |= is_named(match, "recent");
	if (is_named(match, "conntrack") && match->size >= sizeof(struct xt_conntrack_mtinfo2))
		read_states(match, ret);
	else if (is_named(match, "multiport"))
		read_ranges(match, ret);
	else if (is_named(match, "addrtype"))
		read_types(match, ret);
	else if (!read_ports(match, ret))
		ret->rule.vague = true;
}

void foreign_target_read(const struct xt_part *target, struct rule_reading *ret)
{
	uint16_t flags = 0; /* struct xt_ct_target_info begins with them */

	copy_info(target, &flags, sizeof(flags));
	if (is_named(target, "MARK"))
		copy_info(target, &ret->mark, sizeof(ret->mark)); /* struct xt_mark_tginfo2 begins with it */
	ret->computes_mark |= is_named(target, "CONNMARK") || is_named(target, "HMARK");
	ret->remembers |= is_named(target, "SET");
	if (is_named(target, "REJECT"))
		foreign_set_verdict(ret, FOREIGN_DROP);
	if (is_named(target, "NFQUEUE") || is_named(target, "TPROXY") || is_named(target, "SYNPROXY"))
		foreign_set_may_accept(ret);
	if (is_named(target, "DNAT") || is_named(target, "REDIRECT"))
		foreign_set_verdict(ret, FOREIGN_DNAT);
	if (is_named(target, "SNAT") || is_named(target, "MASQUERADE"))
		foreign_set_verdict(ret, FOREIGN_SNAT);
	if (is_named(target, "NOTRACK") || (is_named(target, "CT") && flags & XT_CT_NOTRACK))
		foreign_set_verdict(ret, FOREIGN_NOTRACK);
}
