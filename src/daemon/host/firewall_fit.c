/* Reads the firewalls, and tells the reconciler which flags pass. */
#include "daemon/host/firewall_fit.h"

#include "base/log.h"
#include "core/doctor/flags_choice.h"
#include "core/problem/problems.h"
#include "core/wanted/wanted.h"
#include "kernel/inspect/director.h"
#include "kernel/inspect/host_info.h"
#include "kernel/inspect/nft.h"
#include "kernel/linux/linux.h"
#include "reconcile/reconcile.h"

#include <string.h>
#include <sys/socket.h>

#define LOOK_SHARE 20 /* repeated looks at a huge firewall get only this part of the time */

/* FLAGS_EITHER changes nothing: a firewall is empty for a moment while it reloads. */
static enum flags_choice choose(const struct host_info *host, uint8_t family, bool *shows_flags)
{
	const enum flags_choice choice = firewall_choose_flags(host, family);
	const char *name = family == AF_INET ? "IPv4" : "IPv6";

	if ((choice == FLAGS_SHOWN || choice == FLAGS_SHOWN_IN_DOUBT) && !*shows_flags) {
		log_info("the firewall limits new %s packets and %s invalid ones, so direct routing uses that state", name,
			 choice == FLAGS_SHOWN ? "passes" : "may pass");
		*shows_flags = true;
	} else if ((choice == FLAGS_HIDDEN || choice == FLAGS_NEITHER) && *shows_flags) {
		log_info("the firewall may now drop invalid %s packets, so direct routing uses the state new", name);
		*shows_flags = false;
	}
	return choice;
}

static void add_method(void *host, const struct wanted_vs *vs, const char *service)
{
	host_info_add_method(host, &vs->key, vs->exposure == EXPOSURE_DIRECT ? vs->forwarding.method : FORWARD_MASQUERADE);
}

/* wanted NULL: the IPVS table counts. Returns whether the choice may hang connections. */
static bool choose_both(const struct wanted *wanted, struct foreign_cache *rules, bool shows_flags[2])
{
	CLEANUP(host_info_fini) struct host_info host;
	enum flags_choice v4, v6;

	host_info_read_running(true, rules, &host);
	if (conntrack_needs_syns(&host)) {
		shows_flags[0] = shows_flags[1] = true;
		return false;
	}
	if (!shows_flags[0] && !shows_flags[1] && !firewall_may_limit_acks(&host.foreign))
		return false;
	if (wanted)
		wanted_each(wanted, add_method, &host);
	else
		director_read_methods(&host);
	director_read_devices(&host);
	v4 = choose(&host, AF_INET, &shows_flags[0]);
	v6 = choose(&host, AF_INET6, &shows_flags[1]);
	return v4 == FLAGS_SHOWN_IN_DOUBT || v6 == FLAGS_SHOWN_IN_DOUBT;
}

void firewall_fit_start(bool shows_flags[2])
{
	(void)choose_both(NULL, NULL, shows_flags);
}

static bool look(struct firewall_fit *fit)
{
	const struct problem_check check = problems_check(reconcile_problems(fit->reconcile), "firewall", mono_now());
	const int64_t began_us = mono_cpu_us();
	const bool *before = reconcile_shown_flags(fit->reconcile);
	bool shows_flags[2] = { before[0], before[1] };

	if (choose_both(reconcile_wanted(fit->reconcile), fit->rules, shows_flags))
		problem_advise(problem_raise(&check, PROBLEM_NODE_WARNING, FLAGS_ENTRY, NULL, FLAGS_MAY_HANG), FLAGS_REMEDY);
	problems_commit(&check);
	fit->next_look = mono_after(mono_now(), (mono_cpu_us() - began_us) / 1000 * LOOK_SHARE);
	if (memcmp(shows_flags, before, sizeof(shows_flags)) == 0)
		return false;
	reconcile_show_flags(fit->reconcile, shows_flags);
	return true;
}

bool firewall_fit_see_services(struct firewall_fit *fit)
{
	const uint64_t writes = kernel_linux_one_way_writes(fit->kernel);

	if (fit->untracked || writes == fit->one_way_writes)
		return false;
	fit->one_way_writes = writes;
	return look(fit);
}

static bool has_text(const char *text)
{
	return text && *text;
}

/* Is it certain that hidden flags still pass? That needs no copy of a large ruleset. iptables-legacy announces no change. */
static bool stays_hidden(const struct firewall_fit *fit)
{
	const bool *shown = reconcile_shown_flags(fit->reconcile);
	CLEANUP(host_info_fini) struct host_info host;

	host_info_read_running(false, fit->rules, &host);
	if (shown[0] || shown[1] || conntrack_needs_syns(&host))
		return false;
	if (has_text(host.texts[TEXT_IPTABLES]) || has_text(host.texts[TEXT_IP6TABLES]))
		return false;
	return fit->rules->whole && !firewall_may_limit_acks(&fit->rules->foreign);
}

bool firewall_fit_see_rules(struct firewall_fit *fit)
{
	if (!fit->one_way_writes || !mono_reached(fit->next_look, mono_now()) || stays_hidden(fit))
		return false;
	return look(fit);
}
