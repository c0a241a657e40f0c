/* At a switch from kube-proxy's iptables or nftables mode, leaves the connections to its rules until Calico is in its IPVS
 * mode. Otherwise denied connections would get in, and stay open. Never wait without those rules: Calico needs the API server's
 * Service to restart. */
#pragma once
#include "base/mono.h"

struct kernel;

struct calico_wait {
	enum { CALICO_READY, CALICO_NEEDS_DEVICE, CALICO_RESTARTS } state;
	struct mono next, until; /* CALICO_RESTARTS: of the next read of its rules, and of the wait */
};

/* Returns when to call it again; MONO_NEVER: sluice may serve. */
struct mono calico_wait_step(struct calico_wait *wait, struct kernel *kernel);
