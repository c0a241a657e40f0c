/* Reads the firewalls, and tells the reconciler which flags pass. */
#include "daemon/firewall_fit.h"

#include "base/log.h"
#include "core/doctor/flags_choice.h"
#include "core/wanted/wanted.h"
#include "kernel/inspect/director.h"
#include "kernel/inspect/host_info.h"
#include "kernel/linux/linux.h"
#include "reconcile/reconcile.h"

#include <string.h>
#include <sys/socket.h>

#define LOOK_SHARE 20 /* repeated looks at a huge firewall get only this part of the time */

/* FLAGS_EITHER changes nothing: a firewall is empty for a moment while it reloads. */
static void choose(const struct host_info *host, uint8_t family, bool *shows_flags)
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
}

static void add_method(void *host, const struct wanted_vs *vs, const char *service)
{
	host_info_add_method(host, &vs->key, vs->exposure == EXPOSURE_DIRECT ? vs->forwarding.method : FORWARD_MASQUERADE);
}

void firewall_fit_choose(const struct wanted *wanted, bool shows_flags[2])
{
	struct host_info host;

	host_info_read_running(true, NULL, &host);
	if (shows_flags[0] || shows_flags[1] || firewall_may_limit_acks(&host.foreign)) {
		if (wanted)
			wanted_each(wanted, add_method, &host);
		else
			director_read_methods(&host);
		director_read_devices(&host);
		choose(&host, AF_INET, &shows_flags[0]);
		choose(&host, AF_INET6, &shows_flags[1]);
	}
	host_info_fini(&host);
}

static bool look(struct firewall_fit *fit)
{
	const int64_t began_us = mono_cpu_us();
	const bool *before = reconcile_shown_flags(fit->reconcile);
	bool shows_flags[2] = { before[0], before[1] };

	firewall_fit_choose(reconcile_wanted(fit->reconcile), shows_flags);
	fit->next_look = mono_after(mono_now(), (mono_cpu_us() - began_us) / 1000 * LOOK_SHARE);
	if (memcmp(shows_flags, before, sizeof(shows_flags)) == 0)
		return false;
	reconcile_show_flags(fit->reconcile, shows_flags);
	return true;
}

bool firewall_fit_see_services(struct firewall_fit *fit)
{
	const uint64_t writes = kernel_linux_one_way_writes(fit->kernel);

	if (writes == fit->one_way_writes)
		return false;
	fit->one_way_writes = writes;
	return look(fit);
}

bool firewall_fit_see_rules(struct firewall_fit *fit)
{
	if (!fit->one_way_writes || !mono_reached(fit->next_look, mono_now()))
		return false;
	return look(fit);
}
