/* Gives each server the state that keepalived takes it to have. Where possible it sets a weight: while a server is deleted,
 * its connections get no packets. */
#include "cli/switch/restore.h"

#define DELETED (-1) /* in place of a weight */

static const struct lvs_server *find_sorry(const struct definitions *definitions, const struct vs_key *vs,
					   const struct rs_key *key)
{
	for (size_t i = 0; i < definitions->list.n; i++) {
		const struct lvs_server *sorry = definitions->list.v[i]->sorry;
		struct rs_key its_key;

		if (!sorry)
			continue;
		its_key = lvs_key_in_table(sorry, vs);
		if (rs_equal(&its_key, key))
			return sorry;
	}
	return NULL;
}

static int64_t weight_while_out(const struct lvs_server *server)
{
	return server->stays_in_table || !server->weight ? 0 : DELETED;
}

static int64_t expected_weight(const struct definitions *definitions, const struct vs_key *vs, const struct rs_entry *rs,
			       enum keepalived_checker checker)
{
	const struct lvs_server *real = definitions_server(definitions, vs, &rs->row.key);
	const struct lvs_server *sorry = find_sorry(definitions, vs, &rs->row.key);

	if (checker == CHECKER_RUNS && (rs->weight || rs->row.active)) /* an operator may be draining it with ipvsadm */
		return rs->weight;
	if (!real)
		return sorry ? weight_while_out(sorry) : 0;
	if (!rs->weight && (checker == CHECKER_RUNS || real->starts_out))
		return weight_while_out(real);
	return real->weight < UINT16_MAX ? real->weight : UINT16_MAX;
}

static void plan_virtual(const struct survey_vs *vs, const struct definitions *definitions, enum keepalived_checker checker,
			 struct restore_ops *ret)
{
	for (size_t i = 0; i < vs->servers.n; i++) {
		const struct rs_entry *rs = &vs->servers.v[i];
		const int64_t weight = expected_weight(definitions, &vs->entry.key, rs, checker);
		struct op op = { .kind = OP_RS_DEL, .vs = vs->entry.key, .rs = rs->row.key, .rs_attrs = rs->row.attrs };

		if (weight == rs->weight)
			continue;
		if (weight != DELETED) {
			op.kind = weight ? OP_RS_RAISE : OP_RS_ZERO;
			op.rs_attrs.weight = (uint16_t)weight;
		}
		*vec_push(&ret->list) = op;
	}
}

/* keepalived does not change a virtual server that it finds in the table. */
static void plan_one_packet(const struct vs_entry *vs, const struct lvs_virtual *virtual, struct restore_ops *ret)
{
	struct op op = { .kind = OP_VS_SET, .vs = vs->key, .attrs = vs->attrs };

	if (!vs_may_take_udp(&vs->key) || vs->attrs.flags & VS_FLAG_PERSISTENT)
		return;
	op.attrs.flags = (vs->attrs.flags & ~(uint32_t)VS_FLAG_ONE_PACKET) | (virtual->one_packet ? VS_FLAG_ONE_PACKET : 0);
	if (op.attrs.flags != vs->attrs.flags)
		*vec_push(&ret->list) = op;
}

static int by_kind(const void *a, const void *b)
{
	return (int)((const struct op *)a)->kind - (int)((const struct op *)b)->kind;
}

void restore_plan(struct survey *table, const struct lvs_conf *conf, enum keepalived_checker checker, struct restore_ops *ret)
{
	struct definitions *all = definitions_find(table, conf);

	for (size_t i = 0; i < table->list.n; i++) {
		if (!all[i].list.n)
			continue;
		plan_virtual(&table->list.v[i], &all[i], checker, ret);
		if (checker == CHECKER_STARTS)
			plan_one_packet(&table->list.v[i].entry, all[i].list.v[0], ret);
	}
	definitions_free(all, table->list.n);
	sort_rows(ret->list.v, ret->list.n, sizeof(*ret->list.v), by_kind);
}
