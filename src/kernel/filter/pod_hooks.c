/* Hooks of pods. The kubelet calls a pod's hook at the pod's address. If sluice answers that pod's
 * hooks, the connection goes to the same port of the node's loopback address instead. Only the
 * node's own connections come here, so no pod can reach sluice this way. */
#include "kernel/filter/rules.h"

const struct filter_rule filter_pod_hooks[] = {
	{ CHAIN_HOOKS, "", { BOTH, IN(SET_HOOK), STEP(STEP_REDIRECT) }, WHEN_HOOKS },
	{ 0 },
};
