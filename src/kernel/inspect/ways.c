/* Reads what decides the way to backends and back. The daemon does so in each sync period, so routes and addresses, of which
 * there may be very many, are read only if a rule or a policy makes them matter. */
#include "kernel/inspect/ways.h"

#include "base/sockaddr.h"
#include "core/doctor/doctor.h"
#include "kernel/route_lookup.h"

#include <errno.h>
#include <ifaddrs.h>
#include <netinet/in.h> /* before linux/xfrm.h, which has some of the same names */
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <linux/xfrm.h>
#include <stdio.h>
#include <string.h>

#define ROUTES_MAX 50000 /* a node with more is not checked */

/* A rule of policy routing that leads to a table. */
struct rules {
	VEC(struct host_info_route) rows; /* .to: the destinations that the rule is for */
	struct host_info_ways *ways;
	bool passed_local, any_before_local;
	struct host_info_route for_vrfs; /* the rule "l3mdev", without a table; only if it is before_local */
};

static int get_range(const struct nlattr *attr, uint8_t family, uint8_t bits, struct cidr *ret)
{
	*ret = (struct cidr){ { .family = family }, bits };
	return bits > 8 * ip_size(&ret->ip) || (bits && nl_ip(attr, family, &ret->ip) < 0) ? -EBADMSG : 0;
}

/* Nobody can tell which packets have a mark, so those rules are left out. Most packets pass a rule with "not". */
static int rule_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[FRA_DST] = { 4, true, false }, [FRA_IIFNAME] = { 1, true, false }, [FRA_PRIORITY] = { 4, true, false },
		[FRA_FWMARK] = { 4, true, false }, [FRA_TABLE] = { 4, true, false }, [FRA_L3MDEV] = { 1, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct host_info_route rule = { .kind = ROUTE_FOR_ALL };
	struct rules *ret = ctx;
	struct fib_rule_hdr head;
	bool inverted;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	inverted = head.flags & FIB_RULE_INVERT;
	rule.rule = nl_u32(at[FRA_PRIORITY]);
	rule.table = at[FRA_TABLE] ? nl_u32(at[FRA_TABLE]) : head.table;
	if (nl_u8(at[FRA_L3MDEV]) && !ret->passed_local && !ret->for_vrfs.before_local) {
		ret->for_vrfs = (struct host_info_route){
			.to.ip.family = head.family, .kind = ROUTE_BY_VRF, .before_local = true, .rule = rule.rule,
			.n_local_first = (uint32_t)ret->ways->local_first.n,
		};
	}
	if (head.action != FR_ACT_TO_TBL || !rule.table || (nl_u32(at[FRA_FWMARK]) && !inverted))
		return 0;
	if (get_range(at[FRA_DST], head.family, inverted ? 0 : head.dst_len, &rule.to) < 0)
		return -EBADMSG;
	if (!inverted && at[FRA_IIFNAME] && !nl_is(at[FRA_IIFNAME], "lo"))
		rule.kind = ROUTE_BY_DEVICE;
	else if (!inverted && head.src_len)
		rule.kind = ROUTE_BY_SOURCE;
	if (rule.table == RT_TABLE_LOCAL) {
		if (rule.kind == ROUTE_FOR_ALL && !rule.to.bits)
			ret->passed_local = true;
		else if (!ret->any_before_local && rule.to.bits)
			*vec_push(&ret->ways->local_first) = rule.to;
		return 0;
	}
	rule.before_local = !ret->passed_local; /* the kernel lists rules by priority */
	ret->any_before_local = ret->any_before_local || rule.before_local;
	for (size_t i = 0; i < ret->rows.n; i++) /* some plugins have a rule for each pod */
		if (ret->rows.v[i].table == rule.table && ret->rows.v[i].kind == rule.kind && !ret->rows.v[i].to.bits)
			return 0;
	*vec_push(&ret->rows) = rule;
	return 0;
}

/* The rule for VRFs counts as one rule for each VRF's table. */
static int vrf_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule of_link[] = { [IFLA_LINKINFO] = { 0, true, false } };
	static const struct nl_rule of_info[] = { [IFLA_INFO_KIND] = { 1, true, true }, [IFLA_INFO_DATA] = { 0, true, true } };
	static const struct nl_rule of_vrf[] = { [IFLA_VRF_TABLE] = { 4, true, true } };
	const struct nlattr *link[ARRAY_SIZE(of_link)], *info[ARRAY_SIZE(of_info)], *vrf[ARRAY_SIZE(of_vrf)];
	struct rules *ret = ctx;

	if (nl_attrs_of(nlh, sizeof(struct ifinfomsg), of_link, ARRAY_SIZE(of_link), link) < 0)
		return -EBADMSG;
	if (!link[IFLA_LINKINFO] || nl_attrs_in(link[IFLA_LINKINFO], of_info, ARRAY_SIZE(of_info), info) < 0 ||
	    !nl_is(info[IFLA_INFO_KIND], "vrf") || nl_attrs_in(info[IFLA_INFO_DATA], of_vrf, ARRAY_SIZE(of_vrf), vrf) < 0)
		return 0;
	ret->for_vrfs.table = nl_u32(vrf[IFLA_VRF_TABLE]);
	*vec_push(&ret->rows) = ret->for_vrfs;
	return 0;
}

/* The table of a VRF usually ends with a route that refuses everything. */
static bool route_counts(uint8_t type, const struct host_info_route *rule)
{
	return type == RTN_UNICAST ||
	       (rule->kind == ROUTE_BY_VRF && (type == RTN_UNREACHABLE || type == RTN_BLACKHOLE || type == RTN_PROHIBIT));
}

struct route_reading {
	const struct rules *rules;
	struct host_info_ways *ret;
};

/* Appends the route once for each rule that leads to it, for the destinations that both have. */
static int route_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[RTA_DST] = { 4, true, false }, [RTA_OIF] = { 4, true, false }, [RTA_GATEWAY] = { 4, true, false },
		[RTA_TABLE] = { 4, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	const struct route_reading *r = ctx;
	struct ip gateway = { 0 };
	struct rtmsg head;
	struct cidr to;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (head.rtm_type == RTN_LOCAL || head.rtm_flags & RTM_F_CLONED)
		return 0;
	if (get_range(at[RTA_DST], head.rtm_family, head.rtm_dst_len, &to) < 0 ||
	    (at[RTA_GATEWAY] && nl_ip(at[RTA_GATEWAY], head.rtm_family, &gateway) < 0))
		return -EBADMSG;
	for (size_t i = 0; i < r->rules->rows.n; i++) {
		struct host_info_route route = r->rules->rows.v[i];

		if (!route_counts(head.rtm_type, &route) ||
		    route.table != (at[RTA_TABLE] ? nl_u32(at[RTA_TABLE]) : head.rtm_table) ||
		    !(route.to.bits > to.bits ? cidr_has(&to, &route.to.ip) : cidr_has(&route.to, &to.ip)))
			continue;
		if (r->ret->routes.n == ROUTES_MAX)
			return -E2BIG;
		route.to = route.to.bits > to.bits ? route.to : to;
		route.device = nl_u32(at[RTA_OIF]);
		route.gateway = gateway;
		*vec_push(&r->ret->routes) = route;
	}
	return 0;
}

/* Asks for the route to an address that no network has. */
static bool has_default_route(struct nl_sock *nl, uint8_t family)
{
	const struct ip far = family == AF_INET ? (struct ip){ AF_INET, { 192, 88, 99, 1 } } :
						  (struct ip){ AF_INET6, { 0x20, 0x01, 0x00, 0x10, [15] = 1 } };

	return route_lookup(nl, &far, NULL, NULL);
}

static bool has_kind(const struct rules *rules, unsigned kind)
{
	for (size_t i = 0; i < rules->rows.n; i++)
		if (rules->rows.v[i].kind == kind)
			return true;
	return false;
}

void ways_read_routes(struct nl_sock *nl, uint8_t family, struct host_info_ways *ret)
{
	const struct fib_rule_hdr any_rule = { .family = family };
	const struct rtmsg any_route = { .rtm_family = family };
	struct rules rules = { .ways = ret };
	struct route_reading reading = { &rules, ret };
	const struct ifinfomsg any_link = { 0 };
	const int code = nl_dump(nl, RTM_GETRULE, &any_rule, sizeof(any_rule), rule_row, &rules, &rules.rows.n, NULL);

	if (code == 0 && rules.for_vrfs.before_local)
		(void)!nl_dump(nl, RTM_GETLINK, &any_link, sizeof(any_link), vrf_row, &rules, &rules.rows.n, NULL);
	if (code == 0 &&
	    (rules.any_before_local || has_kind(&rules, ROUTE_BY_DEVICE) || has_kind(&rules, ROUTE_BY_VRF) ||
	     (has_kind(&rules, ROUTE_BY_SOURCE) && !has_default_route(nl, family))))
		(void)!nl_dump(nl, RTM_GETROUTE, &any_route, sizeof(any_route), route_row, &reading, &ret->routes.n, NULL);
	free(rules.rows.v);
}

static bool has_tunnel_mode(const struct nlattr *templates)
{
	struct xfrm_user_tmpl one;

	for (size_t at = 0; templates && at + sizeof(one) <= mnl_attr_get_payload_len(templates); at += sizeof(one)) {
		memcpy(&one, (const char *)mnl_attr_get_payload(templates) + at, sizeof(one));
		if (one.mode == XFRM_MODE_TUNNEL)
			return true;
	}
	return false;
}

static bool get_selected(const xfrm_address_t *address, uint16_t family, uint8_t bits, struct cidr *ret)
{
	*ret = (struct cidr){ { .family = family == AF_INET ? AF_INET : AF_INET6 }, bits };
	for (size_t i = 0; i < bits && i < 8 * ip_size(&ret->ip); i++)
		ret->ip.bytes[i / 8] |= ((const uint8_t *)address)[i / 8] & 0x80 >> i % 8;
	return family == ret->ip.family && bits <= 8 * ip_size(&ret->ip);
}

/* Leaves out policies that are only for a protocol, a mark or a device. */
static int policy_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[XFRMA_TMPL] = { 0, true, false }, [XFRMA_MARK] = { 0, true, false }, [XFRMA_IF_ID] = { 0, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct xfrm_userpolicy_info policy;
	const struct xfrm_selector *sel = &policy.sel;
	struct host_info_ways *ret = ctx;
	struct host_info_tunnel tunnel;

	if (nl_attrs_of(nlh, sizeof(policy), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&policy, mnl_nlmsg_get_payload(nlh), sizeof(policy));
	if (policy.dir == XFRM_POLICY_IN && policy.action == XFRM_POLICY_ALLOW && !sel->proto && !at[XFRMA_MARK] &&
	    !at[XFRMA_IF_ID] && has_tunnel_mode(at[XFRMA_TMPL]) &&
	    get_selected(&sel->saddr, sel->family, sel->prefixlen_s, &tunnel.from) &&
	    get_selected(&sel->daddr, sel->family, sel->prefixlen_d, &tunnel.to))
		*vec_push(&ret->tunnels) = tunnel;
	return 0;
}

void ways_read_tunnels(struct nl_sock *nl, struct host_info_ways *ret)
{
	static const struct xfrm_userpolicy_id any;

	(void)!nl_dump(nl, XFRM_MSG_GETPOLICY, &any, sizeof(any), policy_row, ret, &ret->tunnels.n, NULL);
}

/* Opening a socket would load the module. If it is there, the kernel has a socket of its own. */
static bool has_xfrm(void)
{
	FILE *f = fopen("/proc/net/netlink", "re");
	bool found = false;
	char line[256];

	while (f && !found && fgets(line, sizeof(line), f))
		found = strtol(line + strcspn(line, " "), NULL, 10) == NETLINK_XFRM;
	if (f)
		(void)fclose(f);
	return found;
}

static void read_own(const char *device, struct host_info_ways *ret)
{
	struct ifaddrs *all;

	if (getifaddrs(&all) < 0)
		return;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		const struct ip ip = sockaddr_to_ip(a->ifa_addr);

		if (ip.family && strcmp(a->ifa_name, device) != 0 && strcmp(a->ifa_name, "kube-ipvs0") != 0)
			*vec_push(&ret->own) = ip;
	}
	freeifaddrs(all);
}

void ways_read(const char *device, struct host_info *ret)
{
	static const uint8_t families[] = { AF_INET, AF_INET6 };
	struct nl_sock nl = { .fd = -1 };
	struct err err;

	for (size_t i = 0; i < ARRAY_SIZE(families); i++) { /* too many routes spoil a socket */
		if (nl_open(&nl, NETLINK_ROUTE, &err) == 0)
			ways_read_routes(&nl, families[i], &ret->ways);
		nl_close(&nl);
	}
	if (has_xfrm() && nl_open(&nl, NETLINK_XFRM, &err) == 0)
		ways_read_tunnels(&nl, &ret->ways);
	nl_close(&nl);
	if (doctor_needs_addresses(ret))
		read_own(device, &ret->ways);
}

/* A cloud's agent may add a local route for a load balancer's address. */
static bool has_local_route(struct nl_sock *nl, const struct ip *ip)
{
	struct rtmsg route;

	return route_lookup_head(nl, ip, &route) && route.rtm_type == RTN_LOCAL;
}

void ways_find_not_local(const struct ips *steered, struct host_info *ret)
{
	struct nl_sock nl = { .fd = -1 };
	struct err err;

	if (steered->list.n && doctor_asks_for_local(&ret->foreign) && nl_open(&nl, NETLINK_ROUTE, &err) == 0)
		for (size_t i = 0; i < steered->list.n; i++)
			if (!has_local_route(&nl, &steered->list.v[i]))
				ips_set(&ret->not_local, &steered->list.v[i], true);
	nl_close(&nl);
}

void ways_find_node_ports(const char *device, struct host_info *ret)
{
	if (ret->services.n && !ret->ways.own.n)
		read_own(device, &ret->ways);
	for (size_t i = 0; i < ret->services.n; i++)
		if (host_info_is_own(ret, &ret->services.v[i].ip))
			*vec_push(&ret->node_ports) = ret->services.v[i].port;
}
