/* The ways in which addresses become local, and the change from one to another. Does not know the filter, or
 * who needs an address. */
#include "kernel/address/binding.h"

#include "core/wanted/address_rule.h"

#include <assert.h>
#include <errno.h>
#include <string.h>

#define PER_SEND 200

enum bind_method { BY_DEVICE, BY_ROUTE, BY_RANGE, WAYS };

void binding_init(struct binding *b, struct address *address)
{
	*b = (struct binding){ .address = address, .support.address = address };
}

void binding_fini(struct binding *b)
{
	support_fini(&b->support);
	free(b->ranges.rows.v);
	free(b->in_ranges.list.v);
	free(b->rebind.list.v);
	*b = (struct binding){ 0 };
}

void binding_want(struct binding *b, const struct kernel_binding *want)
{
	b->want = *want;
	b->support.by_routes = want->routes;
}

static const struct ip *source_of(const struct binding *b, uint8_t family)
{
	return &b->want.source[family == AF_INET6];
}

static bool same_range(const struct cidr *a, const struct cidr *b)
{
	return a->bits == b->bits && ip_equal(&a->ip, &b->ip);
}

static bool wants_range(const struct binding *b, const struct cidr *range)
{
	for (size_t i = 0; i < b->want.n_ranges; i++)
		if (same_range(&b->want.ranges[i], range))
			return true;
	return false;
}

/* Is the range local, with the right source? */
static bool has_range(const struct binding *b, const struct cidr *range)
{
	for (size_t i = 0; i < b->ranges.rows.n; i++)
		if (same_range(&b->ranges.rows.v[i].to, range))
			return ip_equal(&b->ranges.rows.v[i].source, source_of(b, range->ip.family));
	return false;
}

static bool range_missing(const struct binding *b)
{
	for (size_t i = 0; i < b->want.n_ranges; i++)
		if (!has_range(b, &b->want.ranges[i]))
			return true;
	return false;
}

/* Is the address in a range that is local now? wanted: only ranges that are to stay count. */
static bool in_range(const struct binding *b, const struct ip *ip, bool wanted)
{
	for (size_t i = 0; i < b->ranges.rows.n; i++)
		if (cidr_has(&b->ranges.rows.v[i].to, ip) && (!wanted || wants_range(b, &b->ranges.rows.v[i].to)))
			return true;
	return false;
}

/* The anchor is no address of the device, because a kube-proxy that comes back would delete it while the filter needs it. */
static enum bind_method method_of(const struct binding *b, const struct ip *ip)
{
	if (is_anchor(ip))
		return BY_ROUTE;
	for (size_t i = 0; i < b->want.n_ranges; i++)
		if (cidr_has(&b->want.ranges[i], ip))
			return BY_RANGE;
	return b->want.routes ? BY_ROUTE : BY_DEVICE;
}

/* ---- reading ---- */

/* Splits our routes into ranges and single addresses, and finds addresses that have to be bound again with
 * another source. */
static void sort_routes(struct binding *b, const struct routes *routes, struct ips *ret)
{
	b->ranges.rows.n = 0;
	for (size_t i = 0; i < routes->rows.n; i++) {
		const struct route *route = &routes->rows.v[i];

		if (route->role != ROUTE_BINDING)
			continue;
		if (route->to.bits < ip_size(&route->to.ip) * 8) {
			*vec_push(&b->ranges.rows) = *route;
			continue;
		}
		*vec_push(&ret->list) = route->to.ip;
		if (!ip_equal(&route->source, source_of(b, route->to.ip.family)))
			*vec_push(&b->rebind.list) = route->to.ip;
	}
	ips_sort(ret);
}

static void check_way(struct binding *b, const struct ip *ip, bool on_device, bool routed)
{
	enum bind_method method = method_of(b, ip);

	if (on_device != (method == BY_DEVICE) || routed != (method == BY_ROUTE))
		*vec_push(&b->rebind.list) = *ip;
}

/* ret has the addresses on the device. Adds the others, each once, and finds those that have to be bound again. */
static void join(struct binding *b, const struct ips *routed, struct kernel_ips *ret)
{
	const struct ips *on_device = &b->address->bound;
	size_t n = 0;

	for (size_t i = 0; i < on_device->list.n; i++)
		check_way(b, &on_device->list.v[i], true, ips_have(routed, &on_device->list.v[i]));
	for (size_t i = 0; i < routed->list.n; i++) {
		if (ips_have(on_device, &routed->list.v[i]))
			continue;
		check_way(b, &routed->list.v[i], false, true);
		*vec_push(&ret->rows) = routed->list.v[i];
	}
	for (size_t i = 0; i < b->in_ranges.list.n; i++) {
		struct ip ip = b->in_ranges.list.v[i];

		if (ips_have(on_device, &ip) || ips_have(routed, &ip))
			continue; /* it does not need its range */
		b->in_ranges.list.v[n++] = ip;
		if (!in_range(b, &ip, false))
			continue; /* the range was deleted, and will be created again */
		check_way(b, &ip, false, false);
		*vec_push(&ret->rows) = ip;
	}
	b->in_ranges.list.n = n;
	ips_sort(&b->rebind);
	for (size_t i = 0; i < b->rebind.list.n; i++)
		*vec_push(&ret->rebind) = b->rebind.list.v[i];
}

int binding_list(struct binding *b, struct kernel_ips *ret, struct err *err)
{
	struct routes routes = { 0 };
	struct ips routed = { 0 };
	int code = route_list(&b->address->nl, &routes, err);

	if (!code)
		code = address_list(b->address, ret, err);
	if (!code) {
		b->rebind.list.n = 0;
		support_take(&b->support, &routes);
		sort_routes(b, &routes, &routed);
		join(b, &routed, ret);
		ret->range_missing = range_missing(b);
	}
	free(routes.rows.v);
	free(routed.list.v);
	return code;
}

void binding_take_guarded(struct binding *b, const struct ip *guarded, size_t n)
{
	struct ips in_ranges = { 0 };

	for (size_t i = 0; i < n; i++)
		if (in_range(b, &guarded[i], false) && (!b->knows_in_ranges || ips_have(&b->in_ranges, &guarded[i])))
			*vec_push(&in_ranges.list) = guarded[i];
	ips_sort(&in_ranges);
	free(b->in_ranges.list.v);
	b->in_ranges = in_ranges;
	b->knows_in_ranges = true;
}

/* ---- operations ---- */

static void apply_routes(struct binding *b, const struct op *ops, size_t n, struct op_result *ret)
{
	CLEANUP(free_p) int *codes = xreallocarray(NULL, n, sizeof(*codes));
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };

	for (size_t i = 0; i < n; i++) {
		const struct ip *ip = &ops[i].vs.ip;
		const struct route route = { .to = { *ip, (uint8_t)(ip_size(ip) * 8) }, .source = *source_of(b, ip->family),
					     .device = b->route_device };

		route_put(&batch, ops[i].kind == OP_ADDR_DEL ? ROUTE_DEL : ips_have(&b->rebind, ip) ? ROUTE_SET : ROUTE_ADD, &route);
	}
	nl_apply(&b->address->nl, &batch, PER_SEND, codes);
	for (size_t i = 0; i < n; i++)
		ret[i].code = codes[i] == -ESRCH ? -EADDRNOTAVAIL : codes[i];
}

/* Calico takes an address for the node's own until the kernel announces that its route on lo was deleted, which it does not for one
 * that is replaced. If the process ends in between, the next one removes the standby route. */
static void put_deletion_notice(struct nl_batch *batch, const struct route *moved)
{
	const struct route on_lo = { .to = moved->to, .role = ROUTE_STANDBY };

	route_put(batch, ROUTE_SET, &on_lo);
	route_put(batch, ROUTE_DEL, &on_lo);
}

/* Returns true if all requests succeeded. */
static bool send_all(struct binding *b, const struct nl_batch *batch)
{
	CLEANUP(free_p) int *codes = xreallocarray(NULL, batch->count, sizeof(*codes));
	bool done = true;

	nl_apply(&b->address->nl, batch, PER_SEND, codes);
	for (size_t i = 0; i < batch->count; i++)
		done = done && !codes[i];
	return done;
}

static void set_parking(struct binding *b, int index)
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };

	route_put_parking(&batch, index);
	(void)send_all(b, &batch); /* without it, parking a route fails */
}

/* Moves the routes to b->route_device. park: the IPv4 ones by way of the next hop. Returns true if all are there now. */
static bool move_routes(struct binding *b, bool park)
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	struct routes routes = { 0 };
	const bool listed = route_list(&b->address->nl, &routes, NULL) == 0;

	for (size_t i = 0; listed && i < routes.rows.n; i++) {
		const struct route *was = &routes.rows.v[i];
		struct route route = *was;

		route.device = b->route_device;
		route.parked = park && route.to.ip.family == AF_INET;
		if (route.role != ROUTE_BINDING || (route.device == was->device && route.parked == was->parked))
			continue;
		route_put(&batch, ROUTE_SET, &route);
		if (!was->device && !was->parked)
			put_deletion_notice(&batch, &route);
	}
	free(routes.rows.v);
	return listed && send_all(b, &batch);
}

/* Also after a process that was killed while its routes were parked. */
static void settle_routes(struct binding *b)
{
	b->routes_moved = move_routes(b, false);
	if (b->routes_moved)
		set_parking(b, 0);
}

void binding_route_by(struct binding *b, int index)
{
	if (!b->want.routes || (b->routes_moved && b->route_device == index))
		return;
	b->route_device = index;
	settle_routes(b);
}

/* Would these deletions leave the device without an IPv4 address? */
static bool takes_last_ipv4(const struct binding *b, const struct op *ops, size_t n)
{
	const struct ips *bound = &b->address->bound;
	size_t gone = 0, left = 0;

	for (size_t i = 0; i < n; i++)
		gone += ops[i].vs.ip.family == AF_INET && ips_have(bound, &ops[i].vs.ip);
	for (size_t i = 0; gone && i < bound->list.n && left <= gone; i++)
		left += bound->list.v[i].family == AF_INET;
	return gone && left <= gone;
}

/* The kernel drops the IPv4 routes of a device with its last address, unless they use a next hop object
 * (fib_sync_down_dev()). They cannot wait on lo: Calico would take the addresses for the node's own. */
static void apply_device(struct binding *b, const struct op *ops, size_t n, struct op_result *ret)
{
	const bool detour = ops[0].kind == OP_ADDR_DEL && b->route_device == b->address->index && takes_last_ipv4(b, ops, n);

	if (detour) {
		set_parking(b, b->route_device);
		(void)move_routes(b, true); /* a route that is lost comes back with the next read */
	}
	address_apply(b->address, ops, n, ret);
	if (detour)
		settle_routes(b);
}

static int apply_range(struct binding *b, const struct op *op)
{
	const struct ip *ip = &op->vs.ip;
	bool add = op->kind == OP_ADDR_ADD;

	if (ips_have(&b->in_ranges, ip) == add)
		return add ? -EEXIST : -EADDRNOTAVAIL;
	if (add && !in_range(b, ip, true))
		return -ENODEV; /* the range is missing: prepare() creates it, after its guard */
	ips_set(&b->in_ranges, ip, add);
	return 0;
}

static void apply_method(struct binding *b, enum bind_method method, const struct op *ops, size_t n, struct op_result *ret)
{
	switch (method) {
	case BY_DEVICE:
		if (ops[0].kind == OP_ADDR_DEL && !b->address->index) {
			for (size_t i = 0; i < n; i++)
				ret[i].code = -EADDRNOTAVAIL; /* do not create the device for that */
			return;
		}
		apply_device(b, ops, n, ret);
		return;
	case BY_ROUTE:
		apply_routes(b, ops, n, ret);
		return;
	case BY_RANGE:
		for (size_t i = 0; i < n; i++)
			ret[i].code = apply_range(b, &ops[i]);
		return;
	case WAYS:
		break;
	}
}

/* Does an operation on ip concern this way? code: its result so far. */
typedef bool (*concerns_fn)(const struct binding *b, const struct ip *ip, enum bind_method method, int code);

static bool is_its_way(const struct binding *b, const struct ip *ip, enum bind_method method, int code)
{
	return method_of(b, ip) == method;
}

/* The address is bound the right way now, but its old binding in this way is still there. */
static bool is_leftover(const struct binding *b, const struct ip *ip, enum bind_method method, int code)
{
	return method_of(b, ip) != method && (code == 0 || code == -EEXIST) && ips_have(&b->rebind, ip);
}

static bool may_be_its_way(const struct binding *b, const struct ip *ip, enum bind_method method, int code)
{
	return method_of(b, ip) == method || ips_have(&b->rebind, ip);
}

/* The result for an address that was unbound in several ways: a failure counts most, then that it was bound
 * at all. */
static int join_codes(int a, int b)
{
	if (a != 0 && a != -EADDRNOTAVAIL)
		return a;
	return b == -EADDRNOTAVAIL ? a : b;
}

/* Applies the operations that concern this way, as operations of this kind. Merges their results into ret. */
static void apply_some(struct binding *b, enum bind_method method, enum op_kind kind, concerns_fn concerns, const struct op *ops, size_t n, struct op_result *ret)
{
	CLEANUP(free_p) struct op *chosen = xreallocarray(NULL, n, sizeof(*chosen));
	CLEANUP(free_p) size_t *from = xreallocarray(NULL, n, sizeof(*from));
	CLEANUP(free_p) struct op_result *results = xreallocarray(NULL, n, sizeof(*results));
	size_t n_chosen = 0;

	for (size_t i = 0; i < n; i++)
		if (concerns(b, &ops[i].vs.ip, method, ret[i].code)) {
			chosen[n_chosen] = ops[i];
			chosen[n_chosen].kind = kind;
			from[n_chosen++] = i;
		}
	if (n_chosen)
		apply_method(b, method, chosen, n_chosen, results);
	for (size_t i = 0; i < n_chosen; i++)
		ret[from[i]].code = join_codes(ret[from[i]].code, results[i].code);
}

void binding_apply(struct binding *b, const struct op *ops, size_t n, struct op_result *ret)
{
	bool add = ops[0].kind == OP_ADDR_ADD;

	for (size_t i = 0; i < n; i++)
		ret[i].code = -EADDRNOTAVAIL;
	for (enum bind_method method = 0; method < WAYS; method++)
		apply_some(b, method, ops[0].kind, add ? is_its_way : may_be_its_way, ops, n, ret);
	for (enum bind_method method = 0; add && method < WAYS; method++)
		apply_some(b, method, OP_ADDR_DEL, is_leftover, ops, n, ret);
	for (size_t i = 0; i < n; i++)
		if (ret[i].code == 0 || ret[i].code == (add ? -EEXIST : -EADDRNOTAVAIL))
			ips_set(&b->rebind, &ops[i].vs.ip, false);
}

void binding_unguarded(struct binding *b, const struct ip *ip)
{
	ips_set(&b->in_ranges, ip, false);
}

/* ---- ranges ---- */

void binding_ranges(const struct binding *b, struct kernel_binding *ret)
{
	memset(ret, 0, sizeof(*ret)); /* compared as bytes */
	for (size_t i = 0; i < b->want.n_ranges; i++)
		ret->ranges[ret->n_ranges++] = b->want.ranges[i];
	for (size_t i = 0; i < b->ranges.rows.n && ret->n_ranges < RANGES_MAX; i++)
		if (!wants_range(b, &b->ranges.rows.v[i].to))
			ret->ranges[ret->n_ranges++] = b->ranges.rows.v[i].to;
}

static int send_route(struct binding *b, enum route_act act, const struct route *route)
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	int code;

	route_put(&batch, act, route);
	nl_apply(&b->address->nl, &batch, 1, &code);
	return code;
}

static int make_range(struct binding *b, const struct cidr *range, struct err *err)
{
	const struct route route = { .to = *range, .source = *source_of(b, range->ip.family), .device = b->route_device };
	int code = send_route(b, ROUTE_SET, &route);
	char text[IP_TEXT];

	if (code)
		return err_set(err, code, "local route to %s/%u: %s", ip_format(&range->ip, text), range->bits, strerror(-code));
	for (size_t i = 0; i < b->ranges.rows.n; i++)
		if (same_range(&b->ranges.rows.v[i].to, range)) {
			b->ranges.rows.v[i] = route;
			return 0;
		}
	*vec_push(&b->ranges.rows) = route;
	return 0;
}

void binding_keep_device(struct binding *b)
{
	if (b->want.routes)
		(void)!address_prepare(b->address, NULL); /* routes work without it, also in a kernel without dummy devices */
}

int binding_prepare(struct binding *b, struct err *err)
{
	if (!b->want.routes)
		return address_prepare(b->address, err);
	for (size_t i = 0; i < b->want.n_ranges; i++) {
		int code = has_range(b, &b->want.ranges[i]) ? 0 : make_range(b, &b->want.ranges[i], err);

		if (code)
			return code;
	}
	return 0;
}

/* Is an address local only because it is in this range? */
static bool is_range_used(const struct binding *b, const struct cidr *range)
{
	for (size_t i = 0; i < b->in_ranges.list.n; i++)
		if (cidr_has(range, &b->in_ranges.list.v[i]) && !in_range(b, &b->in_ranges.list.v[i], true))
			return true;
	return false;
}

bool binding_remove_leftovers(struct binding *b)
{
	bool removed = false;

	for (size_t i = b->ranges.rows.n; i-- > 0;) {
		const struct route *range = &b->ranges.rows.v[i];
		int code = wants_range(b, &range->to) || is_range_used(b, &range->to) ? -EBUSY : send_route(b, ROUTE_DEL, range);

		if (code && code != -ESRCH)
			continue;
		b->ranges.rows.v[i] = b->ranges.rows.v[--b->ranges.rows.n];
		removed = true;
	}
	return removed;
}
