/* Optional rules are tried first: one that the kernel refuses would fail each transaction that it is part of. */
#include "daemon/optional_features.h"

#include "base/log.h"
#include "core/doctor/doctor.h"
#include "core/doctor/network_policy.h"
#include "core/problem/problems.h"
#include "daemon/second_try.h"
#include "kernel/inspect/host_info.h"
#include "kernel/linux/linux.h"
#include "kernel/linux/wire.h"
#include "options/config.h"

#include <string.h>

/* Do rules of kube-proxy's iptables or nftables mode get the new connections? Then they keep them until sluice serves
 * everything: an address refuses connections from its guard until its virtual server is ready. */
static bool proxy_translates(struct calico_wait *ret_calico)
{
	struct host_info host;
	bool translates;

	host_info_read_running(true, NULL, &host);
	translates = doctor_sees_nat_mode(&host.foreign) && !host.foreign.own_nat[HOOK_PREROUTING];
	if (translates && calico_lacks_ipvs_rules(&host.foreign))
		ret_calico->state = CALICO_NEEDS_DEVICE;
	host_info_fini(&host);
	return translates;
}

/* A missing right to open raw sockets is no reason not to serve. */
static void open_wire(const struct config *config, struct kernel *kernel, struct reconcile_options *options)
{
	struct err err;

	if (wire_linux_open(kernel, &options->wire, &err) < 0) {
		log_warn("conntrack: %s: dead backends will not be noticed", err.text);
	} else if (strcmp(config->notify_clients, "on") == 0) {
		options->notifies = wire_linux_open_raw(options->wire, &err) == 0;
		if (!options->notifies)
			log_warn("%s: clients that only wait will not notice a cut (--notify-clients=off accepts that)",
				 err.text);
	}
}

/* why: empty if the feature works. */
static void warn_of_feature(struct reconcile *reconcile, const char *feature, const struct err *why)
{
	const struct problem_check check = problems_check(reconcile_problems(reconcile), feature, mono_now());

	if (*why->text)
		(void)problem_raise(&check, PROBLEM_NODE_WARNING, "node", NULL, "%s", why->text);
	problems_commit(&check);
}

struct reconcile *optional_features_open(const struct config *config, struct reconcile_options *options, struct kernel *kernel,
					 struct journal *journal, struct second_try **ret_second_try,
					 struct calico_wait *ret_calico)
{
	struct kernel_traffic *traffic = &options->facts.traffic;
	struct err no_second_try = { "" }, no_hooks = { "" };
	struct reconcile *reconcile;

	if (options->second_try && second_try_open(kernel, ret_second_try, &no_second_try) < 0) {
		options->second_try = false;
		err_wrap(&no_second_try, "connections get no second try (--second-try=off accepts that)");
	}
	if (traffic->hook_port && kernel_linux_try_hooks(kernel, &no_hooks) < 0) {
		traffic->hook_port = 0;
		err_wrap(&no_hooks, "preStop hooks cannot reach sluice (--hook-port=0 accepts that)");
	}
	traffic->yields = !traffic->untracked && proxy_translates(ret_calico);
	if (!traffic->untracked)
		open_wire(config, kernel, options);
	reconcile = reconcile_new(options, kernel, journal);
	warn_of_feature(reconcile, "second try", &no_second_try);
	warn_of_feature(reconcile, "hook port", &no_hooks);
	return reconcile;
}
