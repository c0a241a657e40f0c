/* Checks what other programs on the node do to Services: kube-proxy and its leftovers, nat rules
 * that redirect connections, and addresses that are excluded from connection tracking. */
#include "core/doctor/doctor.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"

#include <string.h>
#include <sys/socket.h>

/* The process of kube-proxy, or of a program that may include it, because it listens on
 * kube-proxy's port. So does sluice. */
void doctor_judge_proxy(const struct host_info *host_info, struct findings *ret)
{
	const char *advice = "`kubectl sluice take-over` replaces it. Without the chart, stop it before "
			     "you start sluice, and keep its rules and virtual servers";
	char *found = NULL;

	if (host_info->sluice_runs)
		advice = "stop it: it changes the same virtual servers as sluice";
	else if (host_info->no_cluster)
		advice = "stop it before you start sluice";
	if (host_info->proxy_port)
		found = xfmt("runs: it answers at port %u", host_info->proxy_port);
	else if (host_info->proxy_writes)
		found = xstrdup("runs: it has just written its rules");
	else if (host_info->health_port_taken)
		found = xstrdup("may run: another process listens on its health port 10256");
	if (!found)
		return;
	findings_add(ret, host_info->sluice_runs ? DOCTOR_WARNING : DOCTOR_NOTE, xstrdup("kube-proxy"), found,
		     xstrdup(advice));
	findings_name(ret, "ProxyRuns");
}

/* One of kube-proxy's chains; NULL: there is none. */
static const struct foreign_chain *find_leftover(const struct foreign *foreign)
{
	for (size_t i = 0; i < foreign->chains.n; i++)
		if (foreign_is_of_kube_proxy(&foreign->chains.v[i]) || strcmp(foreign->chains.v[i].table, "kube-proxy") == 0)
			return &foreign->chains.v[i];
	return NULL;
}

bool doctor_sees_proxy_rules(const struct foreign *foreign, uint8_t family)
{
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_chain *chain = &foreign->chains.v[foreign->rules.v[i].chain];
		const bool of_iptables = strcmp(chain->table, "nat") == 0 && strcmp(chain->name, "KUBE-SERVICES") == 0;

		if ((of_iptables || strcmp(chain->table, "kube-proxy") == 0) && foreign_is_of_family(chain, family))
			return true;
	}
	return false;
}

static bool begins(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

bool doctor_sees_nat_mode(const struct foreign *foreign)
{
	bool services = false;

	for (size_t i = 0; i < foreign->chains.n; i++) {
		const char *name = foreign->chains.v[i].name;

		if (strcmp(name, "KUBE-NODE-PORT") == 0) /* of IPVS mode; the others may be left from before */
			return false;
		services = services || begins(name, "KUBE-SVC-") || strcmp(foreign->chains.v[i].table, "kube-proxy") == 0;
	}
	return services;
}

static bool is_one_address(const struct cidr *range)
{
	return range->bits && range->bits == 8 * ip_size(&range->ip);
}

/* The nftables mode has its Services in a map. */
void doctor_learn_from_proxy(struct host_info *host_info)
{
	struct foreign *foreign = &host_info->foreign;
	size_t kept = 0;

	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		const struct foreign_chain *chain = &foreign->chains.v[rule->chain];
		const struct foreign_goal *to = &rule->goal;
		const bool nft = strcmp(chain->table, "kube-proxy") == 0;
		const bool its = nft || foreign_is_of_kube_proxy(chain) || strcmp(chain->name, "KUBE-EXTERNAL-SERVICES") == 0;

		if (its && rule->verdict == FOREIGN_JUMP && !nft && is_one_address(&to->to) && to->proto && to->port_to)
			*vec_push(&host_info->services) = (struct vs_key){ to->to.ip, to->proto, to->port_to };
		if (!its || rule->verdict != FOREIGN_DROP || !to->to.bits)
			foreign->rules.v[kept++] = *rule;
	}
	foreign->rules.n = kept;
}

void doctor_judge_leftovers(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign_chain *first = find_leftover(&host_info->foreign);
	CLEANUP(free_p) char *name = first ? foreign_chain_name(first) : NULL;

	if (!first || host_info->proxy_port || host_info->proxy_writes || host_info->health_port_taken)
		return;
	findings_add(ret, DOCTOR_WARNING, xstrdup("kube-proxy's rules"),
		     xfmt("still there (%s): they block ports and source ranges of Services that changed since kube-proxy stopped", name),
		     xfmt("once sluice serves: %skube-proxy-leftovers --remove (in /usr/share/doc/sluice/examples)",
			  host_info->no_cluster ? "" : "`kubectl sluice take-over NODE`, or on the node "));
	findings_name(ret, "ProxyRules");
}

static void judge_portmap(const struct host_info *host_info, struct findings *ret)
{
	if (!host_info->mark_chain_user)
		return;
	findings_add(ret, DOCTOR_WARNING, xstrdup("KUBE-MARK-MASQ"),
		     xfmt("%s names this chain of kube-proxy: after a reboot it is missing, and no pod with a host port starts",
			  host_info->mark_chain_user),
		     xstrdup("remove externalSetMarkChain from that file: the plugin portmap then has a chain of its own"));
	findings_name(ret, "PortmapNeedsChain");
}

/* The first Service whose packets the rule can match; NULL: none. */
static const struct vs_key *find_service(const struct host_info *host_info, const struct foreign_rule *rule)
{
	for (size_t i = 0; i < host_info->services.n; i++)
		if (foreign_may_match(&host_info->foreign, rule, &host_info->services.v[i]))
			return &host_info->services.v[i];
	return NULL;
}

/* Can packets to Services take this jump? kube-proxy's chains do not count. If no Service is known, every
 * packet does. */
static bool takes_services(const struct foreign_rule *rule, const void *ctx)
{
	const struct host_info *host_info = ctx;

	return strncmp(host_info->foreign.chains.v[rule->to].name, "KUBE-", 5) != 0 && (!host_info->services.n || find_service(host_info, rule));
}

/* Packets pass these hooks before IPVS sees them: prerouting if they come from the network, output
 * if from the node itself. */
static bool is_before_ipvs(const struct foreign_chain *chain)
{
	return (chain->hook == HOOK_PREROUTING || chain->hook == HOOK_OUTPUT) && strcmp(chain->table, "kube-proxy") != 0;
}

/* sluice's own nat chain decides the destination of connections to Services, so later nat chains do
 * not change it. */
static bool is_before_ours(const struct foreign *foreign, const struct foreign_chain *chain)
{
	return !foreign->own_nat[chain->hook] || chain->priority < foreign->own_priority[chain->hook];
}

static bool is_meant(const struct foreign_rule *rule)
{
	return rule->goal.to.bits && !rule->by_route;
}

/* Reports the first nat rule that redirects packets to Services. If sluice's nat chain is missing
 * but kube-proxy's rules are there, those protect Services in the same way. */
static void judge_nat(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) bool *marks = xzalloc(foreign->chains.n + 1);
	CLEANUP(free_p) char *name = NULL;
	const struct foreign_rule *first = NULL;
	char vs[VS_TEXT];
	size_t n = 0;
	bool ours = foreign->own_nat[HOOK_PREROUTING] && foreign->own_nat[HOOK_OUTPUT];

	if (!ours && find_leftover(foreign))
		return;
	for (size_t i = 0; i < foreign->chains.n; i++)
		marks[i] = is_before_ipvs(&foreign->chains.v[i]) && is_before_ours(foreign, &foreign->chains.v[i]);
	foreign_follow(foreign, marks, takes_services, host_info);
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];

		if (rule->verdict != FOREIGN_DNAT || !marks[rule->chain] || !find_service(host_info, rule))
			continue;
		if (!n++ || (is_meant(first) && !is_meant(rule)))
			first = rule;
	}
	if (!first)
		return;
	name = foreign_rule_name(foreign, first);
	if (findings_have(ret, name, DOCTOR_PROBLEM) || findings_have(ret, name, DOCTOR_WARNING)) /* as one that will be lost */
		return;
	findings_add(ret, is_meant(first) ? DOCTOR_NOTE : DOCTOR_WARNING, TAKE(name),
		     xfmt("redirects connections to %s before IPVS sees them%s", vs_format(find_service(host_info, first), vs),
			  n > 1 ? "; other nat rules do the same to Services" : ""),
		     xstrdup(is_meant(first) ? "if that is not intended, delete the rule" :
			     ours ? "limit the rule to the node's own addresses, or give its chain a priority of "
				    "dstnat or later" :
				    "start sluice: while it runs, nat rules for local addresses (hostPort, published ports) "
				    "do not affect Services"));
}

/* Reports the first rule that drops packets to the address of a Service. Rules without an address are the firewall's own matter. */
static void judge_drops(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) bool *marks = xzalloc(foreign->chains.n + 1);

	for (size_t i = 0; i < foreign->chains.n; i++)
		marks[i] = is_before_ipvs(&foreign->chains.v[i]) || foreign->chains.v[i].hook == HOOK_INPUT;
	foreign_follow(foreign, marks, takes_services, host_info);
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		const struct vs_key *vs = rule->goal.to.bits ? find_service(host_info, rule) : NULL;
		CLEANUP(free_p) char *name = NULL;
		char text[VS_TEXT];

		if (rule->verdict != FOREIGN_DROP || !marks[rule->chain] || !vs || rule->states == CT_INVALID)
			continue;
		if (host_info->client.family && rule->from.bits && !cidr_has(&rule->from, &host_info->client))
			continue;
		name = foreign_rule_name(foreign, rule);
		if (findings_have(ret, name, DOCTOR_PROBLEM)) /* it drops all of them */
			continue;
		findings_add(ret, DOCTOR_WARNING, TAKE(name), xfmt("drops connections to %s, or some of them", vs_format(vs, text)),
			     foreign_rule_removal(foreign, rule));
		return;
	}
}

static void judge_untracked(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) bool *marks = xzalloc(foreign->chains.n + 1);

	if (host_info->keeps_source || !host_info_forwards_replies(host_info))
		return; /* no client is masqueraded */
	for (size_t i = 0; i < foreign->chains.n; i++)
		marks[i] = is_before_ipvs(&foreign->chains.v[i]);
	foreign_follow(foreign, marks, takes_services, host_info);
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		const struct vs_key *vs = find_service(host_info, rule);
		const struct ip *to = &rule->goal.to.ip;
		char text[VS_TEXT];

		if (rule->verdict != FOREIGN_NOTRACK || !marks[rule->chain])
			continue;
		if (vs && vs->port == 53 && host_info_is_own(host_info, &vs->ip))
			continue; /* node-local DNS has the address, so sluice leaves it alone */
		if (!vs && (host_info->services.n || !to->family || ip_is_link_local(to) || ip_is_loopback(to)))
			continue;
		findings_add(ret, vs ? DOCTOR_WARNING : DOCTOR_NOTE, foreign_rule_name(foreign, rule),
			     xfmt("excludes packets to %s from connection tracking (notrack): %sclients that need masquerading may get no reply",
				  vs ? vs_format(vs, text) : ip_format(to, text), vs ? "" : "if that is a Service's address, "),
			     xstrdup("if it is node-local DNS, let it listen only on its link-local address (169.254.20.10), and set the kubelet's clusterDNS to that"));
		return;
	}
}

/* kube-proxy's iptables mode enables it for node ports at 127.0.0.1, and so did IPVS mode up to 1.20. Nothing disables it. */
static void judge_localnet(const struct host_info *host_info, struct findings *ret)
{
	if (!host_info_number(host_info, TEXT_ROUTE_LOCALNET))
		return;
	findings_add(ret, DOCTOR_WARNING, xstrdup("sysctl net/ipv4/conf/all/route_localnet"),
		     xstrdup("1, as kube-proxy sets it for node ports at 127.0.0.1, which sluice does not serve. It also lets hosts on "
			     "the node's networks reach programs that listen there"),
		     xstrdup("give clients of localhost:NODEPORT, such as a registry's, the node's address or a host port. Once sluice "
			     "serves: sysctl -w net/ipv4/conf/all/route_localnet=0, unless another program here needs it"));
	findings_name(ret, "LocalhostNodePorts");
}

void doctor_judge_loopback(const struct foreign *foreign, struct findings *ret)
{
	const bool ipvs_mode = (doctor_sees_proxy_rules(foreign, AF_INET) || doctor_sees_proxy_rules(foreign, AF_INET6)) &&
			       !doctor_sees_nat_mode(foreign);

	if (!foreign->own_nat[HOOK_OUTPUT] && !ipvs_mode)
		findings_add(ret, DOCTOR_WARNING, xstrdup("nodePortAddresses"),
			     xstrdup("asks for node ports at localhost, which IPVS cannot serve"),
			     xstrdup("give clients of localhost:NODEPORT, such as a registry's, the node's address or a host port; "
				     "then remove localhost or 127.0.0.0/8 from the setting"));
}

void doctor_judge_services(const struct host_info *host_info, struct findings *ret)
{
	judge_nat(host_info, ret);
	judge_drops(host_info, ret);
	judge_untracked(host_info, ret);
}

void doctor_judge_neighbours(const struct host_info *host_info, struct findings *ret)
{
	doctor_judge_proxy(host_info, ret);
	judge_localnet(host_info, ret);
	doctor_judge_leftovers(host_info, ret);
	judge_portmap(host_info, ret);
	doctor_judge_services(host_info, ret);
}
