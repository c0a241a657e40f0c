/* Notifications that another process has changed our device, its addresses, our routes or our table. */
#pragma once
#include "kernel/address/calico.h"
#include "kernel/conntrack/clashes.h"
#include "kernel/filter/filter.h"

struct monitor {
	const struct address *address; /* borrowed */
	const struct calico *calico;   /* borrowed; set by the owner, or NULL */
	struct filter *filter;         /* borrowed */
	uint32_t generation;           /* filter_generation() at the last monitor_pause() */
	struct nl_sock route, nft;
	struct clashes clashes; /* open after monitor_resolve_clashes() */
	int poll; /* an epoll descriptor for these sockets: readable when one of them is */
};

/* Borrows both. From now on no change is missed. owned: monitor_close(). */
MUST_CHECK int monitor_open(struct monitor *e, const struct address *address, struct filter *filter, struct err *err);
MUST_CHECK int monitor_resolve_clashes(struct monitor *e, struct err *err); /* monitor_read() does that too from now on */
void monitor_close(struct monitor *e);
/* Between these two calls the kernel sends no notifications of nf_tables: there would be one for each element
 * that we write, which takes as long as writing it. If another process changes anything meanwhile, the next
 * monitor_read() says so. monitor_pause() returns false if it could not pause. written: we made one transaction
 * meanwhile; otherwise none. */
bool monitor_pause(struct monitor *e);
void monitor_resume(struct monitor *e, bool written);
unsigned monitor_read(struct monitor *e); /* as in kernel.h */
