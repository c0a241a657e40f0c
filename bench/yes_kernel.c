/* Virtual servers by key, with what was added to them. No connections. */
#include "yes_kernel.h"

#include "program.h"

#include <errno.h>
#include <uthash.h>

struct yes_vs {
	struct vs_key key;
	struct vs_attrs attrs;
	struct kernel_rss rss;
	UT_hash_handle hh;
};

static struct yes_kernel *self(struct kernel *k)
{
	return (struct yes_kernel *)k; /* port is the first member */
}

static struct yes_vs *find(struct yes_kernel *k, const struct vs_key *key)
{
	struct yes_vs *vs;

	HASH_FIND(hh, k->vss, key, sizeof(*key), vs);
	return vs;
}

static void take(struct yes_kernel *k, const struct op *op)
{
	struct yes_vs *vs = find(k, &op->vs);
	struct rs_row *rs = NULL;

	if (op->kind == OP_VS_ADD) {
		vs = xzalloc(sizeof(*vs));
		vs->key = op->vs;
		vs->attrs = op->attrs;
		HASH_ADD(hh, k->vss, key, sizeof(vs->key), vs);
	}
	if (op->kind == OP_VS_DEL) {
		HASH_DEL(k->vss, vs);
		kernel_rss_fini(&vs->rss);
		free(vs);
	}
	if (!op->rs.port)
		return;
	if (op->kind == OP_RS_ADD) {
		*vec_push(&vs->rss.rows) = (struct rs_row){ .key = op->rs, .attrs = op->rs_attrs };
		return;
	}
	for (size_t i = 0; i < vs->rss.rows.n && !rs; i++)
		if (rs_cmp(&vs->rss.rows.v[i].key, &op->rs) == 0)
			rs = &vs->rss.rows.v[i];
	if (op->kind == OP_RS_DEL)
		*rs = vs->rss.rows.v[--vs->rss.rows.n];
	else
		rs->attrs = op->rs_attrs;
}

static void apply(struct kernel *k, const struct op *ops, size_t n, struct op_result *ret)
{
	const uint64_t began = now_ns();

	for (size_t i = 0; i < n; i++) {
		take(self(k), &ops[i]);
		ret[i].code = 0;
	}
	while (now_ns() - began < (uint64_t)n * self(k)->price_us * 1000)
		;
	self(k)->ops += n;
	self(k)->own_ns += now_ns() - began;
}

static int list_rs(struct kernel *k, const struct vs_key *key, struct kernel_rss *ret, struct err *err)
{
	const uint64_t began = now_ns();
	const struct yes_vs *vs = find(self(k), key);

	for (size_t i = 0; vs && i < vs->rss.rows.n; i++) {
		struct rs_row *row = vec_push(&ret->rows);

		*row = vs->rss.rows.v[i];
		row->active = ip_equal(&row->key.ip, &self(k)->idle_ip) ? 0 : self(k)->active;
	}
	self(k)->reads++;
	self(k)->own_ns += now_ns() - began;
	return vs ? 0 : err_set(err, -ESRCH, "no such virtual server");
}

static int list_vs(struct kernel *k, const struct vs_keys *expected, struct kernel_vss *ret, struct err *err)
{
	for (const struct yes_vs *vs = self(k)->vss; vs; vs = vs->hh.next)
		*vec_push(&ret->rows) = (struct vs_row){ .key = vs->key, .attrs = vs->attrs };
	return 0;
}

static int list_addrs(struct kernel *k, struct kernel_ips *ret, struct err *err)
{
	return 0;
}

static int list_filter(struct kernel *k, struct kernel_filter *ret, struct err *err)
{
	ret->intact = true;
	return 0;
}

static int read_traffic(struct kernel *k, const struct vs_key *vs, struct traffic_count *ret, struct err *err)
{
	*ret = (struct traffic_count){ { 0 }, { 0 } };
	return 0;
}

static int list_flows(struct kernel *k, const struct vs_key *vs, const struct rs_key *rs, size_t max, struct kernel_flows *ret, struct err *err)
{
	return 0;
}

static int list_node(struct kernel *k, struct kernel_node *ret, struct err *err)
{
	return 0;
}

static void set_traffic(struct kernel *k, const struct kernel_traffic *traffic)
{
}

static int prepare(struct kernel *k, const struct filter_rows *want, struct err *err)
{
	return 0;
}

static int64_t count_vss(struct kernel *k)
{
	return -1;
}

/* Never polled. A valid descriptor makes audits skip the addresses and the filter, as on Linux. */
static int event_fd(struct kernel *k)
{
	return STDIN_FILENO;
}

static unsigned events(struct kernel *k)
{
	return 0;
}

static void free_it(struct kernel *k)
{
}

void yes_kernel_init(struct yes_kernel *k)
{
	static const struct kernel_vtbl vtbl = {
		.list_vs = list_vs, .count_vss = count_vss, .list_rs = list_rs, .read_traffic = read_traffic, .list_addrs = list_addrs, .list_filter = list_filter, .list_flows = list_flows,
		.list_node = list_node, .set_traffic = set_traffic, .prepare = prepare, .apply = apply, .event_fd = event_fd, .events = events,
		.free = free_it,
	};

	*k = (struct yes_kernel){ .port.v = &vtbl };
}
