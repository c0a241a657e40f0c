/* Finds other programs' rules that will masquerade the clients of NAT. With keepalived, nat rules do not see the packets that
 * IPVS sends. sluice sets vs/conntrack, and then they do. It does not hide packets from them, because some operators have
 * set that sysctl for such a rule. */
#include "core/doctor/doctor.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"

#include <string.h>
#include <sys/socket.h>

#define DEPTH_MAX 16
#define STEPS_MAX 5000000u /* rules for all servers together */
#define STATE_DNAT 128u    /* in the match "conntrack" of iptables. IPVS does not set that status */

enum match { NEVER, PERHAPS, CERTAINLY };

/* What the rules on the way to a chain have asked. */
struct path {
	enum match match;
	struct cidr clients; /* .ip.family 0: all */
	unsigned depth;
};
/* The worst that a rule does. */
struct caught {
	const struct balanced *first; /* NULL: it catches nothing */
	struct path path;
};
struct walk {
	const struct host_info *host_info;
	const size_t *starts;
	const struct balanced *to;
	size_t steps;
	struct caught *caught; /* for each rule */
};

static enum match both(enum match a, enum match b)
{
	return a < b ? a : b;
}

static enum match either(enum match a, enum match b)
{
	return a > b ? a : b;
}

static enum match match_exit(const struct foreign_device *exit, const char *device)
{
	if (!*exit->name)
		return CERTAINLY;
	if (!*device)
		return PERHAPS;
	return foreign_device_has(exit, device) ? CERTAINLY : NEVER;
}

/* Are its sources only the server's neighbours, to whom it would reply directly, or the director's own containers? */
static bool is_for_no_client(const struct walk *w, const struct foreign_rule *rule)
{
	const struct host_info_director *director = &w->host_info->director;

	if (!rule->from.ip.family)
		return false;
	if (rule->from.ip.family != w->to->server.ip.family)
		return true;
	if (rule->exit.inverted && is_guest_bridge(rule->exit.name)) /* Docker's rule, even while its bridge is missing */
		return true;
	for (size_t i = 0; i < director->networks.n; i++) {
		const struct own_network *network = &director->networks.v[i];

		if (rule->from.bits < network->range.bits || !cidr_has(&network->range, &rule->from.ip))
			continue;
		if (network->of_guests || cidr_has(&network->range, &w->to->server.ip))
			return true;
	}
	return false;
}

static enum match match_of(const struct walk *w, const struct foreign_rule *rule)
{
	const enum match exit = match_exit(&rule->exit, w->to->device);

	if (!foreign_may_match(&w->host_info->foreign, rule, &w->to->server) || !foreign_takes_requests(rule))
		return NEVER;
	if (rule->needs_mark || rule->states == STATE_DNAT || rule->not_types & TYPE_NOT_LOCAL || is_for_no_client(w, rule))
		return NEVER;
	if (rule->not_to.ip.family &&
	    (rule->not_to.ip.family != w->to->server.ip.family || cidr_has(&rule->not_to, &w->to->server.ip)))
		return NEVER;
	if (exit == CERTAINLY && rule->vague && !rule->only_way && !rule->only_type)
		return PERHAPS;
	return exit;
}

static bool is_for_all(const struct path *path)
{
	return path->match == CERTAINLY && !path->clients.ip.family;
}

static void note_catch(struct walk *w, size_t rule, const struct path *path)
{
	struct caught *caught = &w->caught[rule];

	if (!caught->first || (is_for_all(path) && !is_for_all(&caught->path)))
		*caught = (struct caught){ w->to, *path };
}

/* Returns whether the packets of most clients come back from the chain. */
static enum match walk_chain(struct walk *w, size_t chain, struct path before)
{
	const struct foreign *foreign = &w->host_info->foreign;
	enum match goes_on = CERTAINLY, returns = NEVER;

	if (before.depth > DEPTH_MAX)
		return NEVER;
	for (size_t i = w->starts[chain]; i < foreign->rules.n && foreign->rules.v[i].chain == chain; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		const enum match match = match_of(w, rule);
		struct path path = { both(before.match, both(goes_on, match)), before.clients, before.depth + 1 };
		enum match comes_back = NEVER;

		if (++w->steps > STEPS_MAX || goes_on == NEVER)
			break;
		if (match == NEVER || rule->verdict == FOREIGN_MARK)
			continue;
		if (rule->from.ip.family)
			path.clients = rule->from;
		if (rule->verdict == FOREIGN_SNAT)
			note_catch(w, i, &path);
		if (rule->verdict == FOREIGN_JUMP)
			comes_back = walk_chain(w, rule->to, path);
		if (rule->from.ip.family) /* the other clients go on */
			continue;
		if (rule->verdict == FOREIGN_RETURN)
			returns = either(returns, both(goes_on, match));
		if (rule->is_goto) {
			returns = either(returns, both(both(goes_on, match), comes_back));
			comes_back = NEVER;
		}
		goes_on = both(goes_on, either(comes_back, match == PERHAPS ? PERHAPS : NEVER));
	}
	return either(returns, goes_on);
}

/* The program that owns the chain has to make the rule. owned: free() */
#define EXEMPT "exempt each server, or their network. Containers and VPN clients then reach it unmasqueraded too: "

static char *exception_for(const struct foreign *foreign, const struct foreign_rule *rule, const struct ip *server)
{
	const struct foreign_chain *chain = &foreign->chains.v[rule->chain];
	const char *family = server->family == AF_INET ? "ip" : "ip6";
	char ip[IP_TEXT];

	(void)ip_format(server, ip);
	if (strcmp(chain->table, "firewalld") == 0)
		return xstrdup("replace the zone's masquerading with a rich rule for the sources that need it, like "
			       "'rule family=ipv4 source address=10.8.0.0/24 masquerade'");
	if (chain->legacy || (strcmp(chain->table, "nat") == 0 && strcmp(chain->name, "POSTROUTING") == 0))
		return xfmt(EXEMPT "%stables-%s -t nat -I %s -d %s -j ACCEPT", family, chain->legacy ? "legacy" : "nft",
			    chain->name, ip);
	return xfmt(EXEMPT "nft insert rule %s %s %s %s daddr %s accept", chain->family, chain->table, chain->name, family, ip);
}

static void add_caught(const struct foreign *foreign, const struct foreign_rule *rule, const struct caught *caught,
		       struct findings *ret)
{
	CLEANUP(free_p) char *name = foreign_rule_name(foreign, rule);
	CLEANUP(free_p) char *exception = exception_for(foreign, rule, &caught->first->server.ip);
	CLEANUP(text_fini) struct text found = { 0 };
	const char *will = caught->path.match == CERTAINLY ? "will" : "may";
	char vs[VS_TEXT], clients[IP_TEXT];

	if (findings_have(ret, name, DOCTOR_WARNING)) /* for another element of its set */
		return;
	text_add(&found, "with sluice, this rule %s also masquerade connections through %s", will,
		 vs_format(&caught->first->vs, vs));
	if (caught->path.clients.ip.family)
		text_add(&found, " from %s/%u", ip_format(&caught->path.clients.ip, clients), caught->path.clients.bits);
	text_add(&found, ", so servers %s no longer see their clients", will);
	findings_add(ret, DOCTOR_WARNING, TAKE(name), xstrdup(text_str(&found)),
		     xfmt("%s; or run sluice with --connection-tracking=off", exception));
	findings_name(ret, is_for_all(&caught->path) ? FINDING_MASQUERADED : "ClientsMayBeMasqueraded");
}

void doctor_judge_masquerading(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);
	CLEANUP(free_p) struct caught *caught = xzalloc((foreign->rules.n + 1) * sizeof(*caught));
	struct walk w = { .host_info = host_info, .starts = starts, .caught = caught };

	for (size_t base = 0; base < foreign->chains.n; base++) {
		if (foreign->chains.v[base].hook != HOOK_POSTROUTING)
			continue;
		for (size_t i = 0; i < host_info->director.table.n; i++) {
			w.to = &host_info->director.table.v[i];
			if (!w.to->direct)
				(void)walk_chain(&w, base, (struct path){ .match = CERTAINLY });
		}
	}
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (caught[i].first)
			add_caught(foreign, &foreign->rules.v[i], &caught[i], ret);
}
