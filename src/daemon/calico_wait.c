/* Creates kube-ipvs0, which makes Calico restart, and polls its rules. */
#include "daemon/calico_wait.h"

#include "base/log.h"
#include "core/doctor/network_policy.h"
#include "kernel/inspect/host_info.h"
#include "kernel/linux/linux.h"

#define POLL_MS 250
#define LIMIT_MS 30000 /* nothing updates kube-proxy's rules meanwhile */

static void begin(struct calico_wait *wait, struct kernel *kernel)
{
	struct err err;

	if (kernel_linux_make_proxy_device(kernel, &err) < 0) {
		log_warn("Calico cannot enter its IPVS mode: %s", err.text);
		wait->state = CALICO_READY;
		return;
	}
	log_info("waiting for Calico's rules for IPVS; kube-proxy's rules serve meanwhile");
	*wait = (struct calico_wait){ CALICO_RESTARTS, mono_after(mono_now(), POLL_MS), mono_after(mono_now(), LIMIT_MS) };
}

static void poll_rules(struct calico_wait *wait)
{
	struct host_info host;

	host_info_read_running(true, NULL, &host);
	if (policy_plugin_find(&host.foreign) == PLUGIN_CALICO && !calico_lacks_ipvs_rules(&host.foreign)) {
		wait->state = CALICO_READY;
	} else if (mono_reached(wait->until, mono_now())) {
		log_warn("Calico has not written its rules for IPVS within %d s: serving without them", LIMIT_MS / 1000);
		wait->state = CALICO_READY;
	}
	wait->next = mono_after(mono_now(), POLL_MS);
	host_info_fini(&host);
}

struct mono calico_wait_step(struct calico_wait *wait, struct kernel *kernel)
{
	switch (wait->state) {
	case CALICO_READY:
		break;
	case CALICO_NEEDS_DEVICE:
		begin(wait, kernel);
		break;
	case CALICO_RESTARTS:
		if (mono_reached(wait->next, mono_now()))
			poll_rules(wait);
		break;
	}
	return wait->state == CALICO_READY ? MONO_NEVER : wait->next;
}
