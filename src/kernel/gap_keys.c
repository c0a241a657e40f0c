/* Turns the filter's elements into keys for conntrack's entries, and finds the key of an entry. Asks the kernel nothing. */
#include "kernel/gap_keys.h"

static bool is_same_mark(const struct element *a, const struct element *b)
{
	return element_mark(a) == element_mark(b) && ip_equal(&a->key.ip, &b->key.ip);
}

bool gap_keys_add_wide(struct gap_keys *to, const struct element *wide, const struct element *elements, size_t n,
		       enum gap_scope scope)
{
	bool is_own_mark = false;

	for (const struct element *e = elements; e < elements + n; e++) {
		if (!is_same_mark(e, wide))
			continue;
		is_own_mark |= e->key.proto == PROTO_OWN_MARK;
		if (element_sets_mark(e) && e->key.proto == wide->key.proto)
			*vec_push(&to->list) = (struct gap_key){ e->key, scope, e->kind == ELEMENT_MARKED_BLOCK };
	}
	if (is_own_mark)
		return false;
	if (scope == GAP_WIDE && element_mark(wide))
		scope = GAP_SITE_MARK;
	*vec_push(&to->list) = (struct gap_key){ .vs = wide->key, .scope = scope };
	return true;
}

static int by_ports(const void *pa, const void *pb)
{
	const struct gap_key *a = pa, *b = pb;
	const int c = vs_cmp(&a->vs, &b->vs);

	return c ? c : a->is_block - b->is_block;
}

static int by_ports_and_scope(const void *pa, const void *pb)
{
	const struct gap_key *a = pa, *b = pb;
	const int c = by_ports(a, b);

	return c ? c : (int)a->scope - (int)b->scope;
}

size_t gap_keys_tidy(struct gap_key *keys, size_t n)
{
	size_t kept = 0;

	if (n)
		qsort(keys, n, sizeof(*keys), by_ports_and_scope);
	for (size_t i = 0; i < n; i++)
		if (!kept || by_ports(&keys[kept - 1], &keys[i]) != 0)
			keys[kept++] = keys[i];
	return kept;
}

const struct gap_key *gap_keys_find(const struct gap_key *keys, size_t n, const struct vs_key *to)
{
	const struct gap_key tries[] = {
		{ .vs = *to },
		{ .vs = { to->ip, to->proto, (uint16_t)(to->port - to->port % PORT_BLOCK) }, .is_block = true },
		{ .vs = { to->ip, to->proto, 0 } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(tries); i++) {
		const struct gap_key *key = bsearch(&tries[i], keys, n, sizeof(*keys), by_ports);

		if (key)
			return key->scope == GAP_NONE ? NULL : key;
	}
	return NULL;
}

struct vs_key gap_key_common(const struct gap_key *key)
{
	return (struct vs_key){ key->vs.ip, key->vs.proto, key->is_block ? 0 : key->vs.port };
}
