/* Subtracts the ports of other Services from a mark's ranges, and splits the rest into the elements of the filter's two maps. */
#include "core/plan/marking.h"

#include <sys/param.h>

/* The ports that other Services have at the address of one mark. */
struct rivals {
	const struct wanted *wanted;
	const struct wanted_vs *mark;
	const struct ip *address;
	VEC(struct port_claim) list; /* sorted by the first port */
};

static void add_mark(void *ctx, const struct wanted_vs *other, const char *service)
{
	struct rivals *rivals = ctx;
	const struct compiled *compiled = wanted_compiled_of(other);

	if (!other->sets_mark || !ip_equal(wanted_address(other), rivals->address) || !wanted_comes_first(other, rivals->mark))
		return;
	for (size_t i = 0; i < compiled->n_marked; i++)
		*vec_push(&rivals->list) = (struct port_claim){ compiled->marked[i], service };
}

static int by_first_port(const void *pa, const void *pb)
{
	const struct port_claim *a = pa, *b = pb;

	return a->ports.first != b->ports.first ? a->ports.first - b->ports.first : strcmp(a->service, b->service);
}

/* owned: free(list.v) */
static struct rivals find_rivals(const struct wanted *wanted, const struct observed *observed, const struct wanted_vs *mark)
{
	struct rivals rivals = { .wanted = wanted, .mark = mark, .address = wanted_address(mark) };
	const struct seen_addr *addr = observed_addr(observed, rivals.address);

	for (const struct seen_vs *vs = addr ? addr->vss : NULL; vs; vs = vs->next_on_ip) {
		const struct port_range port = { vs->key.proto, vs->key.port, vs->key.port };
		const char *service = NULL;

		if (wanted_find(wanted, &vs->key, &service))
			*vec_push(&rivals.list) = (struct port_claim){ port, service };
	}
	wanted_each_mark(wanted, add_mark, &rivals);
	sort_rows(rivals.list.v, rivals.list.n, sizeof(*rivals.list.v), by_first_port);
	return rivals;
}

/* The ports from first to before end: at most 764 elements. kernel/filter/sets.h says why a set of ranges is no option. */
static void add_ports(struct element element, unsigned first, unsigned end, struct elements *to)
{
	for (unsigned port = first; port < end; port += element_n_ports(&element)) {
		const bool is_block = port % PORT_BLOCK == 0 && port + PORT_BLOCK <= end;

		element.kind = is_block ? ELEMENT_MARKED_BLOCK : ELEMENT_MARKED_PORT;
		element.key.port = (uint16_t)port;
		*vec_push(&to->list) = element;
	}
}

static void add_range(const struct rivals *rivals, const struct port_range *range, struct elements *to)
{
	const struct element element = { .key = { *rivals->address, (uint8_t)range->proto, 0 },
					 .range.ip = rivals->mark->key.ip };
	unsigned first = range->first;

	for (size_t i = 0; i < rivals->list.n; i++) {
		const struct port_range *taken = &rivals->list.v[i].ports;

		if (!port_ranges_overlap(range, taken))
			continue;
		add_ports(element, first, taken->first, to);
		first = MAX(first, taken->last + 1u);
	}
	add_ports(element, first, range->last + 1u, to);
}

void marking_add_elements(const struct wanted *wanted, const struct observed *observed, const struct wanted_vs *w,
			  struct elements *to)
{
	const struct compiled *compiled;
	struct rivals rivals;

	if (!w->sets_mark)
		return;
	compiled = wanted_compiled_of(w);
	rivals = find_rivals(wanted, observed, w);
	for (size_t i = 0; i < compiled->n_marked; i++)
		add_range(&rivals, &compiled->marked[i], to);
	free(rivals.list.v);
}

bool marking_find_conflict(const struct wanted *wanted, const struct observed *observed, const struct wanted_vs *w,
			   struct port_claim *ret)
{
	const struct port_range *own = NULL;
	struct rivals rivals;

	if (!w->sets_mark)
		return false;
	rivals = find_rivals(wanted, observed, w);
	for (size_t i = 0; !own && i < rivals.list.n; i++) {
		*ret = rivals.list.v[i];
		own = compiled_find_marked(wanted_compiled_of(w), &ret->ports);
	}
	free(rivals.list.v);
	if (!own)
		return false;
	ret->ports.first = MAX(ret->ports.first, own->first);
	ret->ports.last = MIN(ret->ports.last, own->last);
	return true;
}
