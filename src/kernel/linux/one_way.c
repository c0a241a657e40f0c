/* Finds the keys whose TCP connections have just come under the rules of filter/one_way.c, and hands them to
 * conntrack/one_way.c. */
#include "kernel/linux/one_way.h"

#include "kernel/filter/sets.h"
#include "kernel/linux/state.h"

static bool is_tcp(const struct element *element, enum element_kind kind)
{
	return element->kind == kind && element->key.proto == PROTO_TCP;
}

static bool swaps_flags(const struct kernel_linux *l, const struct element *element)
{
	return !l->traffic.untracked && !l->traffic.shows_flags[element->key.ip.family == AF_INET6];
}

static void add_port(struct kernel_linux *l, const struct element *element, struct gap_keys *ret)
{
	if (!is_tcp(element, ELEMENT_ONE_WAY))
		return;
	l->one_way_writes++;
	if (swaps_flags(l, element))
		*vec_push(&ret->list) = (struct gap_key){ .vs = element->key };
}

static void add_wide(struct kernel_linux *l, const struct element *element, const struct filter_rows *rows, struct gap_keys *ret)
{
	if (!is_tcp(element, ELEMENT_WIDE_DIRECT))
		return;
	l->one_way_writes++;
	if (!swaps_flags(l, element) || !gap_keys_add_wide(ret, element, rows->elements, rows->n_elements, GAP_WIDE))
		return;
	for (size_t i = 0; i < rows->n_served; i++)
		if (ip_equal(&rows->served[i].key.ip, &element->key.ip))
			*vec_push(&ret->list) = (struct gap_key){ .vs = rows->served[i].key, .scope = GAP_NONE };
}

/* An operation names either the mark's forwarding method or some of its ports. Only the filter has both. */
static void add_wide_in_filter(struct kernel_linux *l, struct gap_keys *ret)
{
	CLEANUP(kernel_filter_fini) struct kernel_filter filter = { 0 };
	struct filter_rows rows;

	if (!l->filter.there[SET_ONE_WAY4] || filter_list(&l->filter, &filter, NULL) < 0)
		return;
	rows = kernel_filter_rows(&filter);
	for (size_t i = 0; i < rows.n_elements; i++)
		add_wide(l, &rows.elements[i], &rows, ret);
}

/* Frees keys. */
static void adopt(struct kernel_linux *l, struct gap_keys *keys)
{
	if (keys->list.n)
		flows_adopt_one_way(&l->flows, keys->list.v, keys->list.n);
	free(keys->list.v);
}

void one_way_adopt_all(struct kernel_linux *l, const struct filter_rows *written)
{
	struct gap_keys keys = { 0 };

	for (size_t i = 0; i < written->n_elements; i++) {
		add_port(l, &written->elements[i], &keys);
		add_wide(l, &written->elements[i], written, &keys);
	}
	adopt(l, &keys);
}

void one_way_adopt_new(struct kernel_linux *l, const struct op *ops, size_t n, const struct op_result *results)
{
	struct gap_keys keys = { 0 };
	bool has_wide = false;

	for (size_t i = 0; i < n; i++) {
		const struct element *element = &ops[i].element;

		if (ops[i].gone || results[i].code != 0)
			continue;
		add_port(l, element, &keys);
		has_wide |=
			element->key.proto == PROTO_TCP && (element->kind == ELEMENT_WIDE_DIRECT || element_sets_mark(element));
	}
	if (has_wide)
		add_wide_in_filter(l, &keys);
	adopt(l, &keys);
}
