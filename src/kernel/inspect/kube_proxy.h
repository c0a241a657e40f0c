/* Names kube-proxy's process for `sluice doctor`. Who serves the node does not depend on it: see ownership/machine.h. */
#pragma once
#include "core/doctor/host_info.h"

#define KUBE_PROXY_PORT 10256 /* of its health endpoint */

/* Sets health_port, health_port_taken and kube_proxy. Looks only at processes of this network namespace that
 * we may see. */
void kube_proxy_find(struct host_info *ret);
bool kube_proxy_port_taken(void); /* looks at no process */
