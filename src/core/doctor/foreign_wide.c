/* Judges other programs' virtual servers with a firewall mark or port 0.
 * IPVS looks for a virtual server by the packet's mark first, then by address and port, then by port 0 (ip_vs_service_find()).
 * So a mark takes connections away from a Service, and port 0 takes those for which sluice has no virtual server. */
#include "base/text.h"
#include "core/doctor/doctor.h"
#include "core/doctor/firewall_eval.h"

#include <sys/socket.h>

#define UNGUARDED "drains and health checks do not apply there"
#define JUDGED_MAX 1000 /* each mark costs a walk through the rules */

/* owned: free() */
static char *entry_of(const struct vs_key *vs)
{
	char text[VS_TEXT];

	if (vs_kind(vs) == KEY_MARK)
		return xfmt("virtual server firewall mark %u%s", vs_mark(vs), vs->ip.family == AF_INET6 ? " (IPv6)" : "");
	return xfmt("virtual server %s", vs_format(vs, text));
}

/* Takes found. first: what to do before the virtual server can be deleted. */
static void add(struct findings *ret, enum doctor_level level, const struct vs_key *vs, char *found, const char *first)
{
	char key[VS_TEXT];

	(void)vs_format_ipvsadm(vs, key);
	findings_add(ret, level, entry_of(vs), found,
		     xfmt("%s; when `ipvsadm -Ln %s` counts no connection: ipvsadm -D %s", first, key, key));
}

static void judge_port_0(const struct host_info *host, const struct vs_key *vs, struct findings *ret)
{
	char text[VS_TEXT];

	for (size_t i = 0; i < host->services.n; i++) {
		const struct vs_key *service = &host->services.v[i];

		if (service->proto != vs->proto || !ip_equal(&service->ip, &vs->ip))
			continue;
		add(ret, DOCTOR_WARNING, vs,
		    xfmt("has port 0, so it can take connections to all ports of its address that have no virtual server, "
			 "and those to %s once that is removed: " UNGUARDED, vs_format(service, text)),
		    "write a Service for each port that clients use");
		return;
	}
}

struct way {
	const struct host_info *host;
	uint8_t family;
};

/* The first Service of the family whose new connections the rule can match; NULL: none. */
static const struct vs_key *find_service(const struct way *way, const struct foreign_rule *rule)
{
	const struct host_info *host = way->host;

	if (!foreign_takes_requests(rule) || (host->client.family && rule->from.bits && !cidr_has(&rule->from, &host->client)))
		return NULL;
	for (size_t i = 0; i < host->services.n; i++)
		if (host->services.v[i].ip.family == way->family && foreign_may_match(&host->foreign, rule, &host->services.v[i]))
			return &host->services.v[i];
	return NULL;
}

static bool takes_services(const struct foreign_rule *rule, const void *way)
{
	return find_service(way, rule);
}

/* For each chain: can packets to Services pass it before IPVS? owned: free() */
static bool *chains_on_the_way(const struct way *way)
{
	const struct foreign *foreign = &way->host->foreign;
	bool *passed = xzalloc(foreign->chains.n + 1);

	for (size_t i = 0; i < foreign->chains.n; i++) {
		const enum filter_hook hook = foreign->chains.v[i].hook;

		passed[i] = hook == HOOK_PREROUTING || hook == HOOK_INPUT || hook == HOOK_OUTPUT;
	}
	foreign_follow(foreign, passed, takes_services, way);
	return passed;
}

/* Otherwise it may be for other addresses: it has a set of them, or a jump to its chain has. */
static bool is_certain(const struct foreign *foreign, const struct foreign_rule *rule)
{
	return rule->goal.to.bits || (!rule->vague && foreign->chains.v[rule->chain].hook != HOOK_NONE);
}

static void judge_mark(const struct way *way, const bool *passed, const struct vs_key *vs, struct findings *ret)
{
	const struct foreign *foreign = &way->host->foreign;
	const struct foreign_rule *found = NULL;
	bool known = false;
	char text[VS_TEXT];

	for (size_t i = 0; i < foreign->rules.n && !(found && is_certain(foreign, found)); i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];

		if (rule->verdict != FOREIGN_MARK || rule->mark != vs_mark(vs))
			continue;
		known = true;
		if (passed[rule->chain] && find_service(way, rule) && (!found || is_certain(foreign, rule)))
			found = rule;
	}
	if (found) {
		CLEANUP(free_p) char *rule = foreign_rule_name(foreign, found), *removal = foreign_rule_removal(foreign, found);
		CLEANUP(free_p) char *first = xfmt("once Services have all its addresses and ports, stop the marking, "
						   "also in the firewall's files: %s", removal);
		const bool certain = is_certain(foreign, found);

		add(ret, certain ? DOCTOR_PROBLEM : DOCTOR_WARNING, vs,
		    xfmt("%s the connections to %s that are not masqueraded, because %s marks them: " UNGUARDED,
			 certain ? "takes" : "may take", vs_format(find_service(way, found), text), rule), first);
	} else if (!known) {
		add(ret, DOCTOR_WARNING, vs,
		    xstrdup("takes all connections with this mark, also those to Services; sluice sees no rule that sets it"),
		    "see that no packet to a Service gets the mark");
	}
}

static bool has_family(const struct host_info *host, uint8_t family)
{
	for (size_t i = 0; i < host->services.n; i++)
		if (host->services.v[i].ip.family == family)
			return true;
	return false;
}

void doctor_judge_foreign_wide(const struct host_info *host, struct findings *ret)
{
	static const uint8_t families[] = { AF_INET, AF_INET6 };

	for (size_t f = 0; f < ARRAY_SIZE(families) && host->foreign_wide.list.n; f++) {
		const struct way way = { host, families[f] };
		CLEANUP(free_p) bool *passed = has_family(host, way.family) ? chains_on_the_way(&way) : NULL;

		for (size_t i = 0; passed && i < host->foreign_wide.list.n && i < JUDGED_MAX; i++) {
			const struct vs_key *vs = &host->foreign_wide.list.v[i];

			if (vs->ip.family == way.family && vs_kind(vs) == KEY_MARK)
				judge_mark(&way, passed, vs, ret);
			else if (vs->ip.family == way.family)
				judge_port_0(host, vs, ret);
		}
	}
}
