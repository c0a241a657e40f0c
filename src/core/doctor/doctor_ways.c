/* Checks the way to backends and back, where it is another one with IPVS than with a nat rule: policy routing and IPsec. */
#include "core/doctor/doctor.h"

#include "base/text.h"

#include <sys/socket.h>

#define STEPS_MAX 5000000u /* routes or policies for all backends together */

bool doctor_needs_addresses(const struct host_info *host_info)
{
	return host_info->ways.routes.n || host_info->ways.tunnels.n || doctor_may_lose_nat(&host_info->foreign);
}

/* NULL: there is no i-th one. */
static const struct ip *backend_at(const struct host_info *host_info, size_t i)
{
	if (host_info->backends.n)
		return i < host_info->backends.n ? &host_info->backends.v[i].ip : NULL;
	return i < host_info->ways.backends.n ? &host_info->ways.backends.v[i] : NULL;
}

static const struct host_info_route *best_route(const struct host_info_ways *ways, const struct ip *to, bool for_all)
{
	const struct host_info_route *best = NULL;

	for (size_t i = 0; i < ways->routes.n; i++) {
		const struct host_info_route *route = &ways->routes.v[i];

		if (route->kind != ROUTE_BY_VRF && (route->kind == ROUTE_FOR_ALL) == for_all && cidr_has(&route->to, to) &&
		    (!best || route->to.bits > best->to.bits))
			best = route;
	}
	return best;
}

/* IPVS asks for a route as for a packet of the node without a source. If it gets any, the packet is routed again by its source.
 * A route to one address is that of a pod with a network card of its own, which the node reaches from outside. */
static bool is_missed(const struct host_info_route *special, const struct host_info_route *usual)
{
	return !usual || (special->kind == ROUTE_BY_DEVICE && special->to.bits > usual->to.bits &&
			  special->to.bits < 8 * ip_size(&special->to.ip) &&
			  (special->device != usual->device || !ip_equal(&special->gateway, &usual->gateway)));
}

static void add_missed(const struct host_info_route *route, const struct ip *backend, bool has_other, struct findings *ret)
{
	const char *tool = backend->family == AF_INET6 ? "ip -6" : "ip";
	const struct cidr range = route->to.bits ? route->to : (struct cidr){ *backend, (uint8_t)(8 * ip_size(backend)) };
	char to[IP_TEXT], first[IP_TEXT];

	findings_add(ret, DOCTOR_PROBLEM, xfmt("%s rule %u", tool, route->rule),
		     xfmt("leads to the backend %s (table %u), but IPVS does not follow this rule, and %s",
			  ip_format(backend, to), route->table, has_other ? "sends its packets another way" : "has no route"),
		     xfmt("let all of this machine's own packets to it take that route: %s rule add iif lo to %s/%u lookup %u, "
			  "or add that route to the table main", tool,
			  ip_format(&range.ip, first), range.bits, route->table));
}

static bool is_local_first(const struct host_info_ways *ways, const struct host_info_route *route, const struct ip *ip)
{
	const size_t n = route->kind == ROUTE_BY_VRF ? route->n_local_first : ways->local_first.n;

	for (size_t i = 0; i < n; i++)
		if (cidr_has(&ways->local_first.v[i], ip))
			return true;
	return false;
}

/* Without Services, a default route will take those that come. */
static bool takes_services(const struct host_info *host_info, const struct host_info_route *route)
{
	for (size_t i = 0; i < host_info->services.n && i < STEPS_MAX / host_info->ways.routes.n; i++) {
		const struct ip *ip = &host_info->services.v[i].ip;

		if (cidr_has(&route->to, ip) && !host_info_is_own(host_info, ip) && !ips_have(&host_info->steered, ip) &&
		    !is_local_first(&host_info->ways, route, ip))
			return true;
	}
	return !host_info->services.n && !route->to.bits && !host_info->ways.local_first.n;
}

/* IPVS gets only packets that are routed to the node itself. A nat rule needs no route to the service address. */
static void judge_rules_before_local(const struct host_info *host_info, struct findings *ret)
{
	for (size_t i = 0; i < host_info->ways.routes.n; i++) {
		const struct host_info_route *route = &host_info->ways.routes.v[i];
		const char *tool = route->to.ip.family == AF_INET6 ? "ip -6" : "ip";

		if (!route->before_local || route->kind == ROUTE_BY_VRF || !takes_services(host_info, route))
			continue;
		findings_add(ret, DOCTOR_PROBLEM, xfmt("%s rule %u", tool, route->rule),
			     xfmt("precedes the table local, so its packets to Services leave by table %u and never reach IPVS",
				  route->table),
			     xfmt("%s rule add pref %u to SERVICE_RANGE lookup local; for EKS' security groups, which that "
				  "bypasses, set POD_SECURITY_GROUP_ENFORCING_MODE=standard", tool,
				  route->rule ? route->rule - 1 : 0));
		findings_name(ret, "RuleBeforeLocal");
		return;
	}
}

/* Only a warning: no client may come through that VRF, as with one for management. */
static void judge_vrfs_before_local(const struct host_info *host_info, struct findings *ret)
{
	for (size_t i = 0; i < host_info->ways.routes.n; i++) {
		const struct host_info_route *route = &host_info->ways.routes.v[i];
		const char *tool = route->to.ip.family == AF_INET6 ? "ip -6" : "ip";

		if (route->kind != ROUTE_BY_VRF || !takes_services(host_info, route))
			continue;
		findings_add(ret, DOCTOR_WARNING, xfmt("%s rule %u", tool, route->rule),
			     xfmt("precedes the table local, so clients that arrive in the VRF with table %u never reach IPVS",
				  route->table),
			     xfmt("if clients come that way: %s rule add pref %u to SERVICE_RANGE lookup local; the table main "
				  "needs routes to the servers and, with NAT, to those clients",
				  tool, route->rule ? route->rule - 1 : 0));
		findings_name(ret, "VrfBeforeLocal");
		return;
	}
}

void doctor_judge_routes(const struct host_info *host_info, struct findings *ret)
{
	const struct host_info_ways *ways = &host_info->ways;
	const struct ip *backend;

	judge_rules_before_local(host_info, ret);
	judge_vrfs_before_local(host_info, ret);
	for (size_t i = 0; ways->routes.n && i < STEPS_MAX / ways->routes.n && (backend = backend_at(host_info, i)); i++) {
		const struct host_info_route *special = best_route(ways, backend, false);
		const struct host_info_route *usual = special ? best_route(ways, backend, true) : NULL;

		if (special && is_missed(special, usual) && !host_info_is_own(host_info, backend)) {
			add_missed(special, backend, usual, ret);
			return;
		}
	}
}

static bool ends_here(const struct host_info *host_info, const struct host_info_tunnel *tunnel)
{
	for (size_t i = 0; i < host_info->ways.own.n; i++)
		if (cidr_has(&tunnel->to, &host_info->ways.own.v[i]))
			return true;
	return false;
}

/* Does a policy admit packets from this address to the node itself through a tunnel? */
static bool is_tunnelled(const struct host_info *host_info, const struct ip *from)
{
	for (size_t i = 0; i < host_info->ways.tunnels.n; i++)
		if (cidr_has(&host_info->ways.tunnels.v[i].from, from) && ends_here(host_info, &host_info->ways.tunnels.v[i]))
			return true;
	return false;
}

/* IPVS gives a decrypted reply the Service's address as its source, and the kernel then finds no policy that admits it. */
static void judge_tunnels_of(const struct host_info *host_info, uint8_t family, struct findings *ret)
{
	const size_t most = STEPS_MAX / host_info->ways.tunnels.n;
	const char *any = family == AF_INET ? "0.0.0.0" : "::";
	const struct ip *backend = NULL, *service = NULL, *ip;
	char from[IP_TEXT], to[IP_TEXT];

	for (size_t i = 0; i < most && !backend && (ip = backend_at(host_info, i)); i++)
		if (ip->family == family && is_tunnelled(host_info, ip) && !host_info_is_own(host_info, ip))
			backend = ip;
	for (size_t i = 0; i < most && backend && !service && i < host_info->services.n; i++) {
		ip = &host_info->services.v[i].ip;
		if (ip->family == family && !is_tunnelled(host_info, ip) && !host_info_is_own(host_info, ip))
			service = ip;
	}
	if (service)
		findings_add(ret, DOCTOR_PROBLEM, xstrdup(family == AF_INET ? "IPsec" : "IPsec for IPv6"),
			     xfmt("has a tunnel to the backend %s: through IPVS, the node itself gets no replies from there, "
				  "because no policy admits them from service addresses such as %s", ip_format(backend, from),
				  ip_format(service, to)),
			     xfmt("for each range of service addresses: ip xfrm policy add src RANGE dst %s/0 dir in "
				  "tmpl src %s dst %s proto esp mode tunnel level use", any, any, any));
}

void doctor_judge_tunnels(const struct host_info *host_info, struct findings *ret)
{
	if (!host_info->ways.tunnels.n)
		return;
	judge_tunnels_of(host_info, AF_INET, ret);
	judge_tunnels_of(host_info, AF_INET6, ret);
}

void doctor_judge_announced(const struct host_info *host_info, const struct ip *only, struct findings *ret)
{
	for (size_t i = 0; i < host_info->unannounced.n; i++) {
		const struct link_address *u = &host_info->unannounced.v[i];
		const bool v6 = u->ip.family == AF_INET6;
		char ip[IP_TEXT];

		if (only && !ip_equal(only, &u->ip))
			continue;
		(void)ip_format(&u->ip, ip);
		findings_add(ret, DOCTOR_WARNING, xstrdup(ip),
			     xfmt("clients need a route to find this address, because %s answers no %s for it", u->device.name,
				  v6 ? "neighbour solicitation" : "ARP request (arp_ignore)"),
			     xfmt("unless another machine has it: ip address add %s dev %s%s", ip, u->device.name,
				  v6 ? " preferred_lft 0" : ""));
		return;
	}
}

void doctor_judge_claimed(const struct host_info *host_info, struct findings *ret)
{
	const struct link_address *first = host_info->claimed.v;
	char ip[IP_TEXT];

	if (!host_info->claimed.n)
		return;
	findings_add(ret, DOCTOR_WARNING, xfmt("external IP %s", ip_format(&first->ip, ip)),
		     xfmt("lies in the network of %s%s. After the upgrade, nodes answer ARP for it only if "
			  "kube-proxy's mode was ipvs",
			  first->device.name, host_info->claimed.n > 1 ? ", and is not the only one" : ""),
		     xstrdup("unless a machine has it or a router has a route, add it to one node's card; "
			     "or, without MetalLB and kube-vip: sluice run --bind-load-balancers"));
	findings_name(ret, "ExternalIpClaimed");
}

/* Only a note, because a real standby that is a server looks the same. See core/wanted/director.c. */
void doctor_judge_hidden(const struct host_info *host_info, struct findings *ret)
{
	char ip[IP_TEXT];

	if (!host_info->hidden.family)
		return;
	findings_add(ret, DOCTOR_NOTE, xfmt("role for %s", ip_format(&host_info->hidden, ip)),
		     xstrdup("standby, because no network card has this address. If clients arrive all the same, they are not "
			     "balanced, and go to this director's own server or sorry page"),
		     xstrdup("on a real standby, do nothing. Otherwise let VRRP put the address on a network card, or, if it "
			     "never moves, leave out --bind-mode=vrrp"));
	findings_name(ret, "CountsAsStandby");
}
