/* The objects of the fake kernel, with the errors that a real kernel returns. Failures on
 * request are in fake_kernel.c. */
#include "core/plan/observed.h"
#include "fake/fake_state.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

struct fake_vs *table_vs(const struct fake_kernel *f, const struct vs_key *key)
{
	struct fake_vs *vs;

	HASH_FIND(hh, f->vss, key, sizeof(*key), vs);
	return vs;
}

struct fake_rs *table_rs(const struct fake_vs *vs, const struct rs_key *key)
{
	struct fake_rs *rs;

	HASH_FIND(hh, vs->rss, key, sizeof(*key), rs);
	return rs;
}

struct fake_addr *table_addr(const struct fake_kernel *f, const struct ip *ip)
{
	struct fake_addr *addr;

	HASH_FIND(hh, f->addrs, ip, sizeof(*ip), addr);
	return addr;
}

struct fake_key *table_served(const struct fake_kernel *f, const struct vs_key *key)
{
	struct fake_key *served;

	HASH_FIND(hh, f->served, key, sizeof(*key), served);
	return served;
}

static struct fake_addr *addr_get(struct fake_kernel *f, const struct ip *ip)
{
	struct fake_addr *addr = table_addr(f, ip);

	if (addr)
		return addr;
	addr = xzalloc(sizeof(*addr));
	addr->ip = *ip;
	HASH_ADD(hh, f->addrs, ip, sizeof(addr->ip), addr);
	return addr;
}

static bool known_sched(const char *sched)
{
	static const char *const all[] = { "rr", "wrr", "lc", "wlc", "lblc", "lblcr", "dh", "sh", "sed", "nq", "fo", "ovf", "mh" };

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		if (strcmp(all[i], sched) == 0)
			return true;
	return false;
}

int table_vs_add(struct fake_kernel *f, const struct vs_key *key, const struct vs_attrs *attrs)
{
	struct fake_vs *vs;

	if (table_vs(f, key))
		return -EEXIST;
	if (!known_sched(attrs->sched))
		return -ENOENT;
	vs = xzalloc(sizeof(*vs));
	vs->key = *key;
	vs->attrs = *attrs;
	vs->attrs.flags |= VS_FLAG_HASHED;
	vs->foreign = f->hand;
	vs->starved = table_served(f, key) != NULL; /* another program deleted it while its key was served: not a new violation */
	HASH_ADD(hh, f->vss, key, sizeof(vs->key), vs);
	return 0;
}

int table_vs_set(struct fake_kernel *f, const struct vs_key *key, const struct vs_attrs *attrs)
{
	struct fake_vs *vs = table_vs(f, key);

	if (!vs)
		return -ESRCH;
	if (!known_sched(attrs->sched))
		return -ENOENT;
	vs->attrs = *attrs;
	vs->attrs.flags |= VS_FLAG_HASHED;
	return 0;
}

static void rs_drop(struct fake_kernel *f, struct fake_vs *vs, struct fake_rs *rs)
{
	conn_orphan(f, &vs->key, rs);
	HASH_DEL(vs->rss, rs);
	free(rs);
}

int table_vs_del(struct fake_kernel *f, const struct vs_key *key)
{
	struct fake_vs *vs = table_vs(f, key);
	struct fake_rs *rs, *next;

	if (!vs)
		return -ESRCH;
	HASH_ITER(hh, vs->rss, rs, next)
		rs_drop(f, vs, rs);
	HASH_DEL(f->vss, vs);
	if (f->hand)
		conn_strand(f, key);
	free(vs); /* comes last: key may point into it */
	return 0;
}

int table_rs_add(struct fake_kernel *f, const struct vs_key *vs_key, const struct rs_key *key, int32_t weight)
{
	struct fake_vs *vs = table_vs(f, vs_key);
	struct fake_rs *rs;

	if (!vs)
		return -ESRCH;
	if (key->ip.family != vs_key->ip.family)
		return -EINVAL;
	if (table_rs(vs, key))
		return -EEXIST;
	rs = xzalloc(sizeof(*rs));
	rs->key = *key;
	rs->weight = weight;
	rs->foreign = f->hand;
	HASH_ADD(hh, vs->rss, key, sizeof(rs->key), rs);
	conn_readopt(f, vs_key, rs);
	return 0;
}

int table_rs_set(struct fake_kernel *f, const struct vs_key *vs_key, const struct rs_key *key, int32_t weight)
{
	struct fake_vs *vs = table_vs(f, vs_key);
	struct fake_rs *rs;

	if (!vs)
		return -ESRCH;
	rs = table_rs(vs, key);
	if (!rs)
		return -ENOENT;
	rs->weight = weight;
	rs->foreign = rs->foreign && f->hand;
	return 0;
}

int table_rs_del(struct fake_kernel *f, const struct vs_key *vs_key, const struct rs_key *key)
{
	struct fake_vs *vs = table_vs(f, vs_key);
	struct fake_rs *rs = vs ? table_rs(vs, key) : NULL;

	if (!rs)
		return vs ? -ENOENT : -ESRCH;
	rs_drop(f, vs, rs);
	return 0;
}

enum fake_way table_way(const struct kernel_binding *binding, const struct ip *ip)
{
	if (is_anchor(ip))
		return FAKE_BY_ROUTE;
	for (size_t i = 0; i < binding->n_ranges; i++)
		if (cidr_has(&binding->ranges[i], ip))
			return FAKE_BY_RANGE;
	return binding->routes ? FAKE_BY_ROUTE : FAKE_BY_DEVICE;
}

bool table_lacks_range(const struct fake_kernel *f)
{
	const struct kernel_binding *want = &f->traffic.binding, *is = &f->written.binding;

	return want->n_ranges && memcmp(want->ranges, is->ranges, sizeof(want->ranges)) != 0;
}

int table_addr_add(struct fake_kernel *f, const struct ip *ip)
{
	enum fake_way way = table_way(&f->traffic.binding, ip);
	struct fake_addr *addr = addr_get(f, ip);

	f->device = f->device || way == FAKE_BY_DEVICE; /* created again if another program deleted it */
	if (addr->bound && addr->way == way)
		return -EEXIST;
	if (way == FAKE_BY_RANGE && table_lacks_range(f))
		return -ENODEV;
	addr->bound = true;
	addr->way = way;
	return 0;
}

int table_addr_del(struct fake_kernel *f, const struct ip *ip)
{
	struct fake_addr *addr = table_addr(f, ip);

	f->device = f->device || !f->traffic.binding.routes;
	if (!addr || !addr->bound)
		return -EADDRNOTAVAIL;
	addr->bound = false;
	conn_unbound(f, ip);
	return 0;
}

bool table_stray(const struct fake_kernel *f, const struct ip *ip)
{
	for (size_t i = 0; i < f->strays.n; i++)
		if (ip_equal(&f->strays.v[i], ip))
			return true;
	return false;
}

int table_guard(struct fake_kernel *f, const struct ip *ip, bool on)
{
	struct fake_addr *addr;

	if (!f->table)
		return -ENOENT;
	addr = addr_get(f, ip);
	addr->guarded = on;
	return 0;
}

void table_ping(struct fake_kernel *f, const struct ip *ip, bool on)
{
	addr_get(f, ip)->pinged = on;
}

int table_element(struct fake_kernel *f, const struct element *element, bool on)
{
	struct seen_elements elements = { 0 };

	if (!f->table)
		return -ENOENT;
	memcpy(&elements.list, &f->elements, sizeof(elements.list)); /* the same shape */
	seen_elements_set(&elements, element, on);
	memcpy(&f->elements, &elements.list, sizeof(elements.list));
	if (!on && element->kind == ELEMENT_STEERED)
		conn_unsteered(f, &element->key);
	return 0;
}

bool table_has_element(const struct fake_kernel *f, enum element_kind kind, const struct vs_key *vs)
{
	for (size_t i = 0; i < f->elements.n; i++)
		if (f->elements.v[i].kind == kind && vs_cmp(&f->elements.v[i].key, vs) == 0)
			return true;
	return false;
}

/* The ip of a mark's key; family 0: the filter gives this port no mark. */
static struct ip mark_of(const struct fake_kernel *f, const struct vs_key *to)
{
	for (const struct element *e = f->elements.v; e && e < f->elements.v + f->elements.n; e++)
		if (element_sets_mark(e) && ip_equal(&e->key.ip, &to->ip) && e->key.proto == to->proto && to->port >= e->key.port &&
		    to->port < e->key.port + element_n_ports(e))
			return e->range.ip;
	return (struct ip){ 0 };
}

static bool admits(const struct fake_kernel *f, const struct vs_key *all_ports, const struct ip *mark)
{
	for (const struct element *e = f->elements.v; e && e < f->elements.v + f->elements.n; e++)
		if (element_admits_wide(e) && vs_cmp(&e->key, all_ports) == 0 && ip_equal(&e->range.ip, mark))
			return true;
	return false;
}

struct fake_vs *table_wide_vs(const struct fake_kernel *f, const struct vs_key *to)
{
	const struct vs_key all_ports = { to->ip, to->proto, 0 }, mark = { mark_of(f, to), PROTO_TCP, 0 };

	if (!f->table || vs_is_wide(to) || table_served(f, to))
		return NULL;
	if (mark.ip.family && admits(f, &all_ports, &mark.ip))
		return table_vs(f, &mark);
	if (!admits(f, &all_ports, &(struct ip){ 0 }))
		return NULL;
	return table_vs(f, to) ? NULL : table_vs(f, &all_ports);
}

static bool is_bound(const struct fake_kernel *f, const struct ip *ip)
{
	const struct fake_addr *addr = table_addr(f, ip);

	return addr && addr->bound;
}

/* A rule of the site brings the packets of a firewall mark to IPVS, at any address. */
bool table_reaches(const struct fake_kernel *f, const struct vs_key *vs, bool is_new)
{
	if (vs_mark(vs) || is_bound(f, &vs->ip) || table_is_own(f, &vs->ip))
		return true;
	return f->table && table_has_element(f, ELEMENT_STEERED, vs) && is_bound(f, anchor_of(vs->ip.family)) &&
	       (!is_new || table_has_element(f, ELEMENT_NODE_PORT, vs));
}

bool table_is_own(const struct fake_kernel *f, const struct ip *ip)
{
	for (size_t i = 0; i < f->node.ips.n; i++)
		if (ip_equal(&f->node.ips.v[i], ip))
			return true;
	return false;
}

int table_serve(struct fake_kernel *f, const struct vs_key *key, enum exposure exposure, bool on)
{
	struct fake_key *served = table_served(f, key);

	if (!f->table)
		return -ENOENT;
	if (on && !served) {
		served = xzalloc(sizeof(*served));
		served->key = *key;
		HASH_ADD(hh, f->served, key, sizeof(served->key), served);
	} else if (!on && served) {
		HASH_DEL(f->served, served);
		free(served);
		served = NULL;
	}
	if (served)
		served->exposure = exposure;
	return 0;
}

void table_filter_clear(struct fake_kernel *f)
{
	struct fake_key *served, *next;
	struct fake_addr *addr, *addr_next;

	HASH_ITER(hh, f->served, served, next) {
		HASH_DEL(f->served, served);
		free(served);
	}
	f->elements.n = 0;
	HASH_ITER(hh, f->addrs, addr, addr_next)
		addr->guarded = addr->pinged = false;
}

void table_free(struct fake_kernel *f)
{
	struct fake_vs *vs, *vs_next;
	struct fake_addr *addr, *addr_next;
	struct fake_rs *rs, *rs_next;

	HASH_ITER(hh, f->vss, vs, vs_next) {
		HASH_ITER(hh, vs->rss, rs, rs_next) {
			HASH_DEL(vs->rss, rs);
			free(rs);
		}
		HASH_DEL(f->vss, vs);
		free(vs);
	}
	table_filter_clear(f);
	HASH_ITER(hh, f->addrs, addr, addr_next) {
		HASH_DEL(f->addrs, addr);
		free(addr);
	}
}
