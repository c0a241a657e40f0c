/* Finds nat rules of other programs that are meant for a service address, and that connections to it never reach. sluice keeps
 * their destination first, because service addresses are local and the rules for host ports would take them. */
#include "core/doctor/doctor.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"

#include <string.h>

#define KEEP_PRIORITY (-101) /* of sluice's chains, once it runs */
#define DEPTH_MAX 16
#define STEPS_MAX 5000000u /* rules for all Services together */

/* What the rules on the way to a chain have asked. */
struct path {
	bool names; /* one of them has a destination address */
	bool fits;  /* protocol and port are the Service's too */
	unsigned depth;
};
struct lost {
	const struct vs_key *vs; /* NULL: the rule is not lost */
	struct path path;
	enum filter_hook hook;
};
struct walk {
	const struct foreign *foreign;
	const size_t *starts;
	const struct vs_key *vs; /* NULL: any */
	bool own;                /* it is an address of the node, or steered, so sluice takes only this port */
	bool director;           /* sluice has not taken over yet */
	enum filter_hook hook;
	size_t steps;
	bool found;
	struct lost *lost; /* for each rule; NULL without vs */
};

static bool has_address(const struct walk *w, const struct foreign_rule *rule)
{
	const struct foreign_goal *goal = &rule->goal;

	return !w->vs || (foreign_is_of_family(&w->foreign->chains.v[rule->chain], w->vs->ip.family) &&
			  (!goal->family || goal->family == w->vs->ip.family) &&
			  (!goal->to.bits || cidr_has(&goal->to, &w->vs->ip)));
}

static bool is_lost(const struct walk *w, struct path path)
{
	if (!path.fits)
		return path.names && !w->own;
	if (w->own && !path.names) /* on a node it is meant for a host port, but on a director it works today */
		return w->director;
	return true;
}

static void reach(struct walk *w, size_t rule, struct path path)
{
	if (!is_lost(w, path))
		return;
	w->found = true;
	if (w->lost && (!w->lost[rule].vs || (path.fits && !w->lost[rule].path.fits)))
		w->lost[rule] = (struct lost){ w->vs, path, w->hook };
}

static void walk_chain(struct walk *w, size_t chain, struct path before)
{
	const struct foreign *foreign = w->foreign;

	if (before.depth > DEPTH_MAX || strncmp(foreign->chains.v[chain].name, "KUBE-", strlen("KUBE-")) == 0)
		return;
	for (size_t i = w->starts[chain]; i < foreign->rules.n && foreign->rules.v[i].chain == chain; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		const bool fits = !w->vs || foreign_may_match(foreign, rule, w->vs);
		const struct path path = { before.names || rule->goal.to.bits, before.fits && fits, before.depth + 1 };

		if (++w->steps > STEPS_MAX)
			return;
		if (rule->by_route || !has_address(w, rule))
			continue;
		if (rule->verdict == FOREIGN_DNAT)
			reach(w, i, path);
		else if (rule->verdict == FOREIGN_JUMP)
			walk_chain(w, rule->to, path);
		else if (w->vs && fits && !rule->vague && !rule->from.bits && !rule->states &&
			 (rule->verdict == FOREIGN_RETURN || rule->verdict == FOREIGN_ACCEPT))
			return; /* an exception from the rules below */
	}
}

static bool is_after_ours(const struct foreign *foreign, const struct foreign_chain *chain)
{
	return (chain->hook == HOOK_PREROUTING || chain->hook == HOOK_OUTPUT) && strcmp(chain->table, "kube-proxy") != 0 &&
	       chain->priority >= (foreign->own_nat[chain->hook] ? foreign->own_priority[chain->hook] : KEEP_PRIORITY);
}

/* Returns whether a nat rule can be reached from this base chain. */
static bool may_lose(const struct foreign *foreign, const size_t *starts, size_t base)
{
	struct walk w = { .foreign = foreign, .starts = starts };

	if (is_after_ours(foreign, &foreign->chains.v[base]))
		walk_chain(&w, base, (struct path){ .fits = true });
	return w.found;
}

bool doctor_may_lose_nat(const struct foreign *foreign)
{
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);

	for (size_t i = 0; i < foreign->chains.n; i++)
		if (may_lose(foreign, starts, i))
			return true;
	return false;
}

/* A rule without an address may be meant for the node's own ports, so it is only a warning. */
static void add_lost(const struct host_info *host_info, const struct foreign_rule *rule, const struct lost *lost,
		     struct findings *ret)
{
	const enum doctor_level level = lost->path.names ? DOCTOR_PROBLEM : DOCTOR_WARNING;
	const char *hook = lost->hook == HOOK_OUTPUT ? "output" : "prerouting";
	CLEANUP(free_p) char *name = foreign_rule_name(&host_info->foreign, rule);
	char to[VS_TEXT];

	if (findings_have(ret, name, level)) /* for another element of its set */
		return;
	findings_add(ret, level, TAKE(name),
		     xfmt("this nat rule has no effect on connections to %s while sluice serves that address",
			  lost->path.fits ? vs_format(lost->vs, to) : ip_format(&lost->vs->ip, to)),
		     xfmt("%smove it to a chain before sluice's: nft 'add table inet early; "
			  "add chain inet early %s-early { type nat hook %s priority -110; }'",
			  lost->path.names ? "" : "if it is meant for Services too, ", hook, hook));
	findings_name(ret, FINDING_NAT_IGNORED);
}

void doctor_judge_lost_nat(const struct host_info *host_info, struct findings *ret)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) size_t *starts = foreign_find_starts(foreign);
	CLEANUP(free_p) struct lost *lost = xzalloc((foreign->rules.n + 1) * sizeof(*lost));
	struct walk w = { .foreign = foreign, .starts = starts, .director = host_info->director.table.n > 0, .lost = lost };

	if (host_info->untracked || (host_info->sluice_runs && !foreign->own_nat[HOOK_PREROUTING]))
		return; /* sluice has no nat chains */
	for (size_t base = 0; base < foreign->chains.n; base++) {
		if (!may_lose(foreign, starts, base))
			continue;
		w.hook = foreign->chains.v[base].hook;
		for (size_t i = 0; i < host_info->services.n && w.steps < STEPS_MAX; i++) {
			w.vs = &host_info->services.v[i];
			w.own = host_info_is_own(host_info, &w.vs->ip) || ips_have(&host_info->steered, &w.vs->ip);
			walk_chain(&w, base, (struct path){ .fits = true });
		}
	}
	for (size_t i = 0; i < foreign->rules.n; i++)
		if (lost[i].vs)
			add_lost(host_info, &foreign->rules.v[i], &lost[i], ret);
}
