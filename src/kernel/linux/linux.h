/* The kernel interface for Linux: IPVS by generic netlink, addresses by rtnetlink, the filter by nf_tables. */
#pragma once
#include "kernel/kernel.h"

struct ipvs;
struct ipvs_timeouts;

struct kernel_options {
	const char *device; /* "kube-ipvs0" */
	bool own_filter;    /* ask the kernel to keep other processes from changing the filter's table (Linux 6.9) */
	bool untracked;     /* as in struct kernel_traffic */
	bool bgp;           /* a routing daemon follows the device */
	bool read_only;     /* for `plan`: changes nothing and loads no module. Without IPVS in the kernel, its table reads as empty */
	bool removes;       /* for `cleanup`, with read_only: may delete, but not create */
};

/* Opens the sockets and writes nothing. Fails without ip_vs, nf_tables or CAP_NET_ADMIN (-EPERM), and in a
 * user namespace. owned: (*ret)->v->free(*ret). */
MUST_CHECK int kernel_linux_open(const struct kernel_options *options, struct kernel **ret, struct err *err);

/* Does the kernel have this scheduler? Loads its module if necessary. 0: yes; -ENOENT: no. */
MUST_CHECK int kernel_linux_scheduler(struct kernel *k, const char *sched, struct err *err);

/* Delete the device, and the filter's table. 1: deleted; 0: there was none; -ENOTEMPTY: the device has addresses. */
MUST_CHECK int kernel_linux_remove_device(struct kernel *k, struct err *err);
/* The same for an empty kube-ipvs0 that sluice made beside it, for Calico. 0: there is no such one. */
MUST_CHECK int kernel_linux_remove_calico_device(struct kernel *k, struct err *err);
MUST_CHECK int kernel_linux_remove_filter(struct kernel *k, struct err *err);
MUST_CHECK int kernel_linux_yield(struct kernel *k, struct err *err); /* as filter_yield() */
/* Does the kernel have all that the rules for ELEMENT_SECOND_TRY need? Loads modules if necessary. */
MUST_CHECK int kernel_linux_try_second_try(struct kernel *k, struct err *err);
MUST_CHECK int kernel_linux_try_hooks(struct kernel *k, struct err *err); /* the same for kernel_traffic.hook_port */
/* From now on, events() also releases the datagrams of CLASH_QUEUE. Then kernel_traffic.resolves_clashes may be set. */
MUST_CHECK int kernel_linux_resolve_clashes(struct kernel *k, struct err *err);
bool kernel_linux_knows_own_sources(struct kernel *k); /* may kernel_traffic.knows_own_sources be set? */
uint64_t kernel_linux_second_tries(struct kernel *k); /* refusals that were held back, and unanswered connections that were moved */
bool kernel_linux_keeps_dont_fragment(struct kernel *k); /* as in kernel/filter/filter.h */
bool kernel_linux_failed_inserts(struct kernel *k, uint32_t *ret); /* as conntrack_failed_inserts(); false: unknown */
uint64_t kernel_linux_one_way_writes(struct kernel *k); /* counts each TCP key with direct routing that goes into the filter */
uint64_t kernel_linux_retries(struct kernel *k); /* reads that were repeated because the answer was incomplete */
struct ipvs *kernel_linux_ipvs(struct kernel *k); /* for kernel/ipvs/sync.h; borrowed */

bool kernel_linux_net_admin(void); /* does this process have CAP_NET_ADMIN in its own user namespace? */
/* Sets how long the kernel remembers idle connections, for all virtual servers of this network namespace. A
 * value of 0 is left as it is. 0: nothing to change; 1: changed, and ret_was has the old values. */
MUST_CHECK int kernel_linux_timeouts(struct kernel *k, const struct ipvs_timeouts *want, struct ipvs_timeouts *ret_was, struct err *err);
/* Creates kube-ipvs0, without addresses, unless it exists. */
MUST_CHECK int kernel_linux_make_proxy_device(struct kernel *k, struct err *err);
bool kernel_linux_is_before(const char *version); /* "5.10" */
