/* Finds kube-proxy, and the process on its health port. */
#pragma once
#include "base/text.h"
#include "core/doctor/host_info.h"

#define KUBE_PROXY_PORT 10256 /* of its health endpoint */

/* Sets health_port, health_port_taken and kube_proxy. Looks only at processes of this network namespace that
 * we may see. */
void kube_proxy_find(struct host_info *ret);
/* The same, but looks at processes only if the port is taken. Leaves out this process. */
void kube_proxy_find_port(struct host_info *ret);
/* Sets only kube_proxy, and is fast. Leaves out this process. */
void kube_proxy_find_program(struct host_info *ret);
/* Is a process that was found still there? Faster yet. */
bool kube_proxy_lives(const struct host_info_process *process);
/* Adds its words, each with a NUL behind it. */
void kube_proxy_command_line(const struct host_info_process *process, struct text *ret);
