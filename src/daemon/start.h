/* What comes before the first turn: finds out which optional features this node allows, and waits for Calico. */
#pragma once
#include "base/mono.h"
#include "reconcile/reconcile.h"

struct config;
struct health;

/* At a switch from kube-proxy's iptables or nftables mode, leaves the connections to its rules until Calico is in its IPVS
 * mode. Otherwise denied connections would get in, and stay open. Never wait without those rules: Calico needs the API server's
 * Service to restart. */
struct calico_wait {
	enum { CALICO_READY, CALICO_NEEDS_DEVICE, CALICO_RESTARTS } state;
	struct mono next, until; /* CALICO_RESTARTS: of the next read of its rules, and of the wait */
};

/* Makes the reconciler. options: loses each feature that does not work, which the reconciler then has as a problem.
 * health: gets the second try. owned: reconcile_free() */
struct reconcile *start_reconcile(const struct config *config, struct reconcile_options *options, struct kernel *kernel,
				  struct journal *journal, struct health *health, struct calico_wait *ret_calico);

/* Logs the first lines, with the warnings that came before. Sets the OOM score. */
void start_tell(const struct config *config, const char *node, const struct err warnings[2]);

/* Returns when to call it again; MONO_NEVER: sluice may serve. */
struct mono calico_wait_step(struct calico_wait *wait, struct kernel *kernel);
