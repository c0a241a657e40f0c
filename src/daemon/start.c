/* Optional rules are tried first: one that the kernel refuses would fail each transaction that it is part of. */
#include "daemon/start.h"

#include "base/log.h"
#include "core/doctor/doctor.h"
#include "core/doctor/network_policy.h"
#include "core/problem/problems.h"
#include "daemon/host/firewall_fit.h"
#include "daemon/health.h"
#include "daemon/process.h"
#include "kernel/inspect/host_info.h"
#include "kernel/linux/linux.h"
#include "kernel/linux/wire.h"
#include "options/config.h"

#include <string.h>
#include <sys/utsname.h>

#define CALICO_POLL_MS 250
#define CALICO_LIMIT_MS 30000 /* nothing updates kube-proxy's rules during the wait */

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

struct reconcile *start_reconcile(const struct config *config, struct reconcile_options *options, struct kernel *kernel,
				  struct journal *journal, struct health *health, struct calico_wait *ret_calico)
{
	struct kernel_traffic *traffic = &options->facts.traffic;
	struct err no_second_try = { "" }, no_hooks = { "" }, no_probes = { "" }, no_queue = { "" };
	struct reconcile *reconcile;

	if (options->second_try && health_open_second_try(health, kernel, &no_second_try) < 0) {
		options->second_try = false;
		err_wrap(&no_second_try, "connections get no second try (--second-try=off accepts that)");
	}
	if (config->manifests && health_open_probes(health, &no_probes) < 0)
		err_wrap(&no_probes, "draining servers get no probes, and count as silent");
	if (traffic->hook_port && kernel_linux_try_hooks(kernel, &no_hooks) < 0) {
		traffic->hook_port = 0;
		err_wrap(&no_hooks, "preStop hooks cannot reach sluice (--hook-port=0 accepts that)");
	}
	traffic->yields = !traffic->untracked && proxy_translates(ret_calico);
	if (config->manifests && !traffic->untracked) {
		traffic->knows_own_sources = kernel_linux_knows_own_sources(kernel);
		traffic->resolves_clashes = kernel_linux_resolve_clashes(kernel, &no_queue) == 0;
		if (!traffic->resolves_clashes)
			log_warn("%s: with NAT, a UDP server that sends first loses its client", no_queue.text);
		firewall_fit_start(traffic->shows_flags);
	}
	if (!traffic->untracked)
		open_wire(config, kernel, options);
	reconcile = reconcile_new(options, kernel, journal);
	warn_of_feature(reconcile, "second try", &no_second_try);
	warn_of_feature(reconcile, "probes", &no_probes);
	warn_of_feature(reconcile, "hook port", &no_hooks);
	return reconcile;
}

/* Calico restarts in its IPVS mode when kube-ipvs0 appears. */
static void restart_calico(struct calico_wait *wait, struct kernel *kernel)
{
	struct err err;

	if (kernel_linux_make_proxy_device(kernel, &err) < 0) {
		log_warn("Calico cannot enter its IPVS mode: %s", err.text);
		wait->state = CALICO_READY;
		return;
	}
	log_info("waiting for Calico's rules for IPVS; until then, kube-proxy's rules serve");
	*wait = (struct calico_wait){ CALICO_RESTARTS, mono_after(mono_now(), CALICO_POLL_MS),
				      mono_after(mono_now(), CALICO_LIMIT_MS) };
}

static void poll_calico(struct calico_wait *wait)
{
	struct host_info host;

	host_info_read_running(true, NULL, &host);
	if (policy_plugin_find(&host.foreign) == PLUGIN_CALICO && !calico_lacks_ipvs_rules(&host.foreign)) {
		wait->state = CALICO_READY;
	} else if (mono_reached(wait->until, mono_now())) {
		log_warn("Calico has not written its rules for IPVS within %d s: serving without them", CALICO_LIMIT_MS / 1000);
		wait->state = CALICO_READY;
	}
	wait->next = mono_after(mono_now(), CALICO_POLL_MS);
	host_info_fini(&host);
}

struct mono calico_wait_step(struct calico_wait *wait, struct kernel *kernel)
{
	switch (wait->state) {
	case CALICO_READY:
		break;
	case CALICO_NEEDS_DEVICE:
		restart_calico(wait, kernel);
		break;
	case CALICO_RESTARTS:
		if (mono_reached(wait->next, mono_now()))
			poll_calico(wait);
		break;
	}
	return wait->state == CALICO_READY ? MONO_NEVER : wait->next;
}

void start_tell(const struct config *config, const char *node, const struct err warnings[2])
{
	struct utsname host;
	struct err warning;

	for (size_t i = 0; i < 2; i++)
		if (warnings[i].text[0])
			log_warn("%s", warnings[i].text);
	(void)uname(&host);
	log_info("start version=%s kernel=%s node=%s run-dir=%s", SLUICE_VERSION, host.release, node, config->run_dir);
	for (size_t i = 0; i < config->problems.n; i++)
		log_warn("%s", config->problems.v[i].text);
	if (process_oom_score("/proc", config->oom_score_adj, &warning) < 0)
		log_warn("%s: left unchanged (--oom-score-adj)", warning.text);
}
