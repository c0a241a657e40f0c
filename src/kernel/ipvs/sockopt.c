/* Reads IPVS by socket options. The kernel does not say how many entries it wrote, so the buffer is all 0
 * before, and the first empty entry is the end. */
#include "kernel/ipvs/sockopt.h"

#include "kernel/ipvs/ipvs.h"
#include "kernel/module.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/ip_vs.h>
#include <string.h>

#define FIRST_TRY 16 /* entries */
#define SPARE 16     /* entries for servers that are added between two calls */
#define MOST (1u << 20)

size_t ipvs_sockopt_take_vs(const struct ip_vs_service_entry *entries, size_t n, struct kernel_vss *ret)
{
	size_t i;

	for (i = 0; i < n && *entries[i].sched_name; i++) {
		const struct ip_vs_service_entry *e = &entries[i];
		struct vs_row row = { .attrs = { .flags = e->flags, .timeout_s = e->timeout } };

		if (!ipvs_get_key(AF_INET, e->fwmark, e->protocol, e->port, &row.key))
			continue;
		if (!e->fwmark)
			memcpy(row.key.ip.bytes, &e->addr, sizeof(e->addr));
		strncpy(row.attrs.sched, e->sched_name, sizeof(row.attrs.sched) - 1);
		*vec_push(&ret->rows) = row;
	}
	return i;
}

/* -1: unknown. */
static int64_t count_ipv4(int fd)
{
	struct ip_vs_getinfo info;
	socklen_t size = sizeof(info);

	return getsockopt(fd, SOL_IP, IP_VS_SO_GET_INFO, &info, &size) < 0 || info.num_services > MOST ? -1 : (int64_t)info.num_services;
}

int64_t ipvs_sockopt_list_ipv4(int fd, struct kernel_vss *ret)
{
	CLEANUP(free_p) struct ip_vs_get_services *get = NULL;
	const int64_t n = count_ipv4(fd);
	const unsigned room = (unsigned)(n + SPARE);
	socklen_t size = (socklen_t)(sizeof(*get) + room * sizeof(*get->entrytable));

	if (n <= 0)
		return n;
	get = xzalloc(size);
	get->num_services = room;
	if (getsockopt(fd, SOL_IP, IP_VS_SO_GET_SERVICES, get, &size) < 0 || *get->entrytable[room - 1].sched_name)
		return -1;
	return (int64_t)ipvs_sockopt_take_vs(get->entrytable, room, ret);
}

bool ipvs_sockopt_list_vs(int fd, int *refcount_fd, struct kernel_vss *ret)
{
	const int64_t refs = module_refcount("ip_vs", refcount_fd), n = count_ipv4(fd);
	const size_t start = ret->rows.n;

	/* The module has one reference for each virtual server, of all families and network namespaces, and
	 * those of other modules. */
	if (n < 0 || refs != n + module_refs_by_modules("ip_vs", "ip_vs_"))
		return false;
	if (ipvs_sockopt_list_ipv4(fd, ret) == n && module_refcount("ip_vs", refcount_fd) == refs)
		return true;
	ret->rows.n = start; /* some were added or deleted meanwhile */
	return false;
}

size_t ipvs_sockopt_take_rs(const struct ip_vs_dest_entry *entries, size_t n, const struct vs_key *vs, struct kernel_rss *ret)
{
	size_t i;

	for (i = 0; i < n && entries[i].addr; i++) {
		const struct ip_vs_dest_entry *e = &entries[i];
		struct rs_row row = { .key = ipvs_rs_key(vs, e->port), .active = e->activeconns,
				      .inactive = e->inactconns, .templates = e->persistconns,
				      .attrs = ipvs_rs_attrs((uint32_t)e->weight, e->conn_flags, 0, 0, 0),
				      .packets = { e->stats.inpkts, e->stats.outpkts }, .connections = e->stats.conns,
				      .bytes = { (uint32_t)e->stats.inbytes, (uint32_t)e->stats.outbytes } };

		memcpy(row.key.ip.bytes, &e->addr, sizeof(e->addr));
		*vec_push(&ret->rows) = row;
	}
	return i;
}

/* get: a buffer for this many entries, filled with zeros. Returns false if there are more, or after an error, which is in *ret_code. */
static bool ask(int fd, const struct vs_key *vs, struct ip_vs_get_dests *get, size_t room, struct kernel_rss *ret, int *ret_code)
{
	socklen_t size = (socklen_t)(sizeof(*get) + room * sizeof(*get->entrytable));
	const size_t start = ret->rows.n;

	get->fwmark = vs_mark(vs); /* if this is not 0, the kernel ignores the rest */
	get->protocol = vs->proto;
	memcpy(&get->addr, vs->ip.bytes, sizeof(get->addr));
	get->port = htons(vs->port);
	get->num_dests = (unsigned)room;
	*ret_code = getsockopt(fd, SOL_IP, IP_VS_SO_GET_DESTS, get, &size) < 0 ? -errno : 0;
	if (*ret_code)
		return false;
	if (ipvs_sockopt_take_rs(get->entrytable, room, vs, ret) < room)
		return true;
	ret->rows.n = start; /* there may be more */
	return false;
}

/* The first try needs no memory, because an audit asks for each virtual server. */
static bool ask_room(int fd, const struct vs_key *vs, size_t room, struct kernel_rss *ret, int *ret_code)
{
	union {
		struct ip_vs_get_dests get;
		char bytes[sizeof(struct ip_vs_get_dests) + FIRST_TRY * sizeof(struct ip_vs_dest_entry)];
	} first;
	CLEANUP(free_p) struct ip_vs_get_dests *more = NULL;

	if (room > FIRST_TRY) {
		more = xzalloc(sizeof(*more) + room * sizeof(*more->entrytable));
		return ask(fd, vs, more, room, ret, ret_code);
	}
	memset(&first, 0, sizeof(first));
	return ask(fd, vs, &first.get, room, ret, ret_code);
}

/* This interface does not have the type of a tunnel. Removes all rows from start on if there is one. */
static bool has_tunnel(struct kernel_rss *rss, size_t start)
{
	for (size_t i = start; i < rss->rows.n; i++)
		if (rss->rows.v[i].attrs.forwarding.method == FORWARD_IPIP) {
			rss->rows.n = start;
			return true;
		}
	return false;
}

/* Room for the next try. Each try reads from the start, so ask how many there are. */
static size_t more_room(int fd, const struct vs_key *vs, size_t room)
{
	struct ip_vs_service_entry entry = { .fwmark = vs_mark(vs), .protocol = vs->proto, .port = htons(vs->port) };
	socklen_t size = sizeof(entry);

	memcpy(&entry.addr, vs->ip.bytes, sizeof(entry.addr));
	if (getsockopt(fd, SOL_IP, IP_VS_SO_GET_SERVICE, &entry, &size) < 0 || entry.num_dests < room)
		return 4 * room;
	return (size_t)entry.num_dests + SPARE;
}

int ipvs_sockopt_list_rs(int fd, const struct vs_key *vs, struct kernel_rss *ret, struct err *err)
{
	const size_t start = ret->rows.n;
	int code = 0;

	for (size_t room = FIRST_TRY; room <= MOST; room = more_room(fd, vs, room))
		if (ask_room(fd, vs, room, ret, &code))
			return has_tunnel(ret, start) ? -ENOPROTOOPT : 0;
		else if (code)
			return err_set(err, code, "the kernel says: %s", strerror(-code));
	return err_set(err, -E2BIG, "more than %u real servers", MOST);
}
