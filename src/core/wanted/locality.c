/* Merges the slices of one Service port and chooses among their endpoints. */
#include "core/wanted/locality.h"

#include "base/ip_sort.h"

#include <string.h>
#include <sys/socket.h>

/* An address and port that a slice lists for the Service port. */
struct candidate {
	struct rs_key key;
	uint32_t uid;
	uint16_t weight, usual_weight;
	const struct slice_hints *hints;
	bool ready, serving, terminating, local, backup;
	bool unfit;
	uint8_t rank; /* enum rank */
};
struct candidates {
	VEC(struct candidate) list;
};

/* If several slices list one address, the better record comes first: ready, then not terminating,
 * then serving, then no backup, then the larger weight. */
static int candidate_cmp(const void *pa, const void *pb)
{
	const struct candidate *a = pa, *b = pb;
	int c = rs_cmp(&a->key, &b->key);

	if (c)
		return c;
	if (a->ready != b->ready)
		return a->ready ? -1 : 1;
	if (a->terminating != b->terminating)
		return a->terminating ? 1 : -1;
	if (a->serving != b->serving)
		return a->serving ? -1 : 1;
	if (a->backup != b->backup)
		return a->backup ? 1 : -1;
	if (a->local != b->local)
		return a->local ? -1 : 1;
	if (a->weight != b->weight)
		return a->weight > b->weight ? -1 : 1;
	return (a->uid > b->uid) - (a->uid < b->uid);
}

/* to has room for them. */
static void add_slice_port(struct candidates *to, const struct slice *slice, uint16_t port, uint64_t node)
{
	for (size_t i = 0; i < slice->n_endpoints; i++) {
		const struct slice_endpoint *e = &slice->endpoints[i];

		to->list.v[to->list.n++] = (struct candidate){
			.key = { .ip = e->ip, .port = port },
			.uid = e->uid,
			.weight = slice->weight ? slice->weight : 1,
			.usual_weight = slice->usual_weight,
			.hints = e->hints,
			.ready = e->ready,
			.serving = e->serving,
			.terminating = e->terminating,
			.local = e->node && e->node == node,
			.backup = slice->backup,
		};
	}
}

/* By family, protocol and port name. */
static int offer_cmp(const void *pa, const void *pb)
{
	const struct offer *a = pa, *b = pb;

	if (a->slice->family != b->slice->family)
		return a->slice->family < b->slice->family ? -1 : 1;
	if (a->port->proto != b->port->proto)
		return a->port->proto < b->port->proto ? -1 : 1;
	return strcmp(a->port->name, b->port->name);
}

struct offers offers_of(const struct service_entry *entry)
{
	struct offers offers = { .fitness.service = entry->name };

	for (size_t i = 0; i < entry->slices.n; i++) {
		struct slice *slice = entry->slices.v[i];

		for (size_t p = 0; p < slice->n_ports && !slice_is_outdated(slice, entry); p++)
			*vec_push(&offers.list) = (struct offer){ slice, &slice->ports[p] };
	}
	if (offers.list.n)
		qsort(offers.list.v, offers.list.n, sizeof(*offers.list.v), offer_cmp);
	return offers;
}

/* The offers for the port are those from the result up to *ret_end. */
static size_t find_offers(const struct offers *offers, uint8_t family, const struct service_port *port, size_t *ret_end)
{
	const struct slice in_family = { .family = family };
	const struct slice_port same_port = { .name = port->name, .proto = port->proto };
	const struct offer key = { &in_family, &same_port };
	const size_t first = sorted_place(&key, offers->list.v, offers->list.n, sizeof(key), offer_cmp);

	*ret_end = first;
	while (*ret_end < offers->list.n && offer_cmp(&key, &offers->list.v[*ret_end]) == 0)
		++*ret_end;
	return first;
}

const struct offer *offers_find(const struct offers *offers, uint8_t family, const struct service_port *port)
{
	size_t end, first = find_offers(offers, family, port, &end);

	return first < end ? &offers->list.v[first] : NULL;
}

size_t offers_count(const struct offers *offers, uint8_t family, const struct service_port *port)
{
	size_t n = 0;

	for (size_t end, i = find_offers(offers, family, port, &end); i < end; i++)
		n += offers->list.v[i].slice->n_endpoints;
	return n;
}

/* Lists the candidates for the port, sorted, with the best record of each address and port. */
static void collect(struct candidates *to, const struct offers *offers, uint8_t family, const struct service_port *port, uint64_t node,
		    uint16_t *ret_other_port)
{
	const struct offer *offer = offers->list.v;
	size_t n = 0;

	to->list.cap = offers_count(offers, family, port);
	to->list.v = xreallocarray(NULL, to->list.cap, sizeof(*to->list.v));
	for (size_t end, i = find_offers(offers, family, port, &end); i < end; i++)
		if (!offers->same_port || offer[i].port->port == port->port)
			add_slice_port(to, offer[i].slice, offer[i].port->port, node);
		else if (offer[i].slice->n_endpoints)
			*ret_other_port = offer[i].port->port;
	if (!to->list.n)
		return;
	sort_rows_by_ip(to->list.v, to->list.n, sizeof(*to->list.v), candidate_cmp);
	for (size_t i = 0; i < to->list.n; i++) {
		if (!n || !rs_equal(&to->list.v[n - 1].key, &to->list.v[i].key))
			to->list.v[n++] = to->list.v[i];
		else if (to->list.v[n - 1].uid != to->list.v[i].uid)
			to->list.v[n - 1].uid = 0; /* two pods are listed there, so neither is known to be gone */
	}
	to->list.n = n;
}

/* Which topology hints decide. */
enum nearness { NEAR_ZONE, NEAR_NODE };

static bool names(const char *const *hints, const char *name)
{
	for (; name && hints && *hints; hints++)
		if (strcmp(*hints, name) == 0)
			return true;
	return false;
}

static bool is_near(const struct candidate *c, enum nearness near, const struct node_facts *facts)
{
	if (!c->hints || c->backup)
		return false;
	return near == NEAR_NODE ? names(c->hints->nodes, facts->node) : names(c->hints->zones, facts->zone);
}

/* Hints are used only if every ready endpoint has one, and some of them name this node or its zone.
 * Otherwise too few endpoints might serve. Backups have no part in this. */
static bool are_usable(const struct candidates *from, enum nearness near, const struct node_facts *facts)
{
	bool all = true, some = false;

	for (size_t i = 0; i < from->list.n && all; i++) {
		const struct candidate *c = &from->list.v[i];

		if (!c->ready || c->backup)
			continue;
		all = c->hints && (near == NEAR_NODE ? c->hints->nodes : c->hints->zones);
		some = some || is_near(c, near, facts);
	}
	return all && some;
}

/* In which order endpoints are used. */
enum rank { RANK_NODE, RANK_ZONE, RANK_READY, RANK_TERMINATING, RANK_NEVER };

static void rank_all(struct candidates *from, bool local_only, const struct node_facts *facts)
{
	const bool by_node = !local_only && are_usable(from, NEAR_NODE, facts);
	const bool by_zone = !local_only && are_usable(from, NEAR_ZONE, facts);

	for (struct candidate *c = from->list.v; c && c < from->list.v + from->list.n; c++)
		if (local_only && !c->local)
			c->rank = RANK_NEVER;
		else if (!c->ready)
			c->rank = c->serving && c->terminating ? RANK_TERMINATING : RANK_NEVER;
		else if (by_node && is_near(c, NEAR_NODE, facts))
			c->rank = RANK_NODE;
		else
			c->rank = by_zone && is_near(c, NEAR_ZONE, facts) ? RANK_ZONE : RANK_READY;
}

/* The ranks that are chosen. Backups are ranked apart from the others. */
struct ranks {
	enum rank best, last;
};

/* Up to the first that has a fit endpoint. Without one it takes all, so that each is checked and can show its return. */
static struct ranks ranks_of(const struct candidates *from, bool backup)
{
	struct ranks ranks = { RANK_TERMINATING, RANK_TERMINATING };

	for (const struct candidate *c = from->list.v; c && c < from->list.v + from->list.n; c++) {
		if (c->backup != backup)
			continue;
		ranks.best = c->rank < ranks.best ? c->rank : ranks.best;
		ranks.last = !c->unfit && c->rank < ranks.last ? c->rank : ranks.last;
	}
	return ranks;
}

enum scope { SCOPE_ALL, SCOPE_LOCAL, SCOPE_BEYOND };

static bool is_chosen(const struct candidate *c, const struct ranks ranks[2], enum scope scope)
{
	return c->rank <= ranks[c->backup].last || (scope == SCOPE_BEYOND && c->local && c->unfit && c->rank != RANK_NEVER);
}

static bool is_parked(const struct candidate *c, enum scope scope)
{
	return !c->ready && !c->terminating && (c->local || scope != SCOPE_LOCAL);
}

static struct wanted_rs parked_of(const struct candidate *c)
{
	uint32_t weight = c->weight;

	if (c->usual_weight)
		weight *= c->usual_weight; /* c->weight is 1, or RAMP_STEPS */
	return (struct wanted_rs){ .key = c->key, .weight = weight > UINT16_MAX ? c->usual_weight : weight, .backup = c->backup };
}

static const struct parked *list_parked(const struct candidates *from, enum scope scope, struct arena *arena)
{
	struct parked *parked;
	size_t n = 0;

	for (size_t i = 0; i < from->list.n; i++)
		n += is_parked(&from->list.v[i], scope);
	if (!n)
		return NULL;
	parked = arena_alloc(arena, sizeof(*parked) + n * sizeof(*parked->v));
	for (const struct candidate *c = from->list.v; c < from->list.v + from->list.n; c++)
		if (is_parked(c, scope))
			parked->v[parked->n++] = parked_of(c);
	return parked;
}

static struct choice choose(struct candidates *from, enum scope scope, const struct node_facts *facts, struct arena *arena)
{
	struct choice ret = { 0 };
	struct ranks ranks[2];
	size_t n = 0;

	if (facts->from_files)
		ret.parked = list_parked(from, scope, arena);
	rank_all(from, scope == SCOPE_LOCAL, facts);
	ranks[false] = ranks_of(from, false);
	ranks[true] = ranks_of(from, true);
	for (size_t i = 0; i < from->list.n; i++)
		n += is_chosen(&from->list.v[i], ranks, scope);
	ret.rs = arena_alloc(arena, n * sizeof(*ret.rs));
	for (const struct candidate *c = from->list.v; c && c < from->list.v + from->list.n; c++) {
		const bool stand_in = c->rank > ranks[c->backup].best;

		if (!is_chosen(c, ranks, scope)) {
			ret.spare = ret.spare || c->rank != RANK_NEVER;
			continue;
		}
		ret.rs[ret.n++] = (struct wanted_rs){
			.key = c->key, .weight = c->weight, .backup = c->backup, .stand_in = stand_in, .uid = c->uid,
		};
		ret.any_backup = ret.any_backup || c->backup;
		ret.any_stand_in = ret.any_stand_in || stand_in;
	}
	return ret;
}

bool is_fit(const struct fitness *f, const struct rs_key *rs, bool leaves)
{
	const struct verdict *verdict = verdict_find(f->verdicts, rs);
	const struct ejected *ejected = verdict_ejected(verdict, f->proto, false);

	if (verdict->check || (ejected_counts(ejected, f->sticky) && (ejected->firm || !leaves)))
		return false;
	return !f->drains || !f->drains->list.n || !operator_drains_find(f->drains, f->service, rs);
}

/* Returns whether any is. */
static bool mark_unfit(struct candidates *all, const struct fitness *fitness)
{
	bool any = false;

	for (size_t i = 0; (fitness->verdicts || (fitness->drains && fitness->drains->list.n)) && i < all->list.n; i++) {
		all->list.v[i].unfit = !is_fit(fitness, &all->list.v[i].key, false);
		any = any || all->list.v[i].unfit;
	}
	return any;
}

static bool works_only_elsewhere(const struct candidates *all, const struct choice *local, const struct fitness *fitness)
{
	for (size_t i = 0; i < local->n; i++)
		if (is_fit(fitness, &local->rs[i].key, true))
			return false;
	for (const struct candidate *c = all->list.v; c < all->list.v + all->list.n; c++)
		if (c->ready && !c->local && !c->unfit)
			return true;
	return false;
}

static const struct serving *list_serving(const struct candidates *from, bool doubts, struct arena *arena)
{
	struct serving *serving = arena_alloc(arena, sizeof(*serving) + from->list.n * sizeof(*serving->v));

	for (size_t i = 0; i < from->list.n; i++)
		if (from->list.v[i].ready || (from->list.v[i].serving && (from->list.v[i].terminating || !doubts)))
			serving->v[serving->n++] = from->list.v[i].key;
	return serving;
}

static int key_cmp(const void *a, const void *b)
{
	return rs_cmp(a, b);
}

bool serving_has(const struct serving *serving, const struct rs_key *rs)
{
	const struct rs_key first = rs_first(rs);

	return serving && bsearch(&first, serving->v, serving->n, sizeof(first), key_cmp);
}

const struct wanted_rs *parked_find(const struct parked *parked, const struct rs_key *rs)
{
	const struct rs_key first = rs_first(rs);

	return parked ? bsearch(&first, parked->v, parked->n, sizeof(*parked->v), key_cmp) : NULL;
}

static void make_room_for_steps(struct candidates *all)
{
	for (size_t i = 0; i < all->list.n; i++)
		if (all->list.v[i].weight > UINT16_MAX / RAMP_STEPS)
			return;
	for (size_t i = 0; i < all->list.n; i++)
		all->list.v[i].weight *= RAMP_STEPS;
}

void endpoints_choose(const struct offers *offers, uint8_t family, const struct service_port *port, const struct node_facts *facts,
		      bool with_local, struct arena *arena, struct endpoints *ret)
{
	struct candidates found = { 0 };
	bool any_unfit;

	collect(&found, offers, family, port, slice_number(facts->node), &ret->other_port);
	ret->n_known = found.list.n;
	for (size_t i = 0; i < found.list.n; i++)
		ret->n_known_local += found.list.v[i].local;
	if (offers->in_steps)
		make_room_for_steps(&found);
	if (offers->list_serving)
		ret->serving = list_serving(&found, offers->doubts_serving, arena);
	any_unfit = mark_unfit(&found, &offers->fitness);
	ret->all = choose(&found, SCOPE_ALL, facts, arena);
	if (with_local)
		ret->local = choose(&found, SCOPE_LOCAL, facts, arena);
	if (any_unfit && ret->local.n && works_only_elsewhere(&found, &ret->local, &offers->fitness))
		ret->beyond = choose(&found, SCOPE_BEYOND, facts, arena);
	free(found.list.v);
}

size_t endpoints_ready_here(const struct service_entry *entry, uint8_t family, const struct node_facts *facts)
{
	const uint64_t node = slice_number(facts->node);
	struct ips ips = { 0 };
	size_t n;

	for (size_t i = 0; i < entry->slices.n; i++) {
		const struct slice *slice = entry->slices.v[i];

		for (size_t e = 0; e < slice->n_endpoints && slice->family == family && !slice_is_outdated(slice, entry); e++)
			if (slice->endpoints[e].ready && !slice->backup && node && slice->endpoints[e].node == node)
				*vec_push(&ips.list) = slice->endpoints[e].ip;
	}
	ips_sort(&ips);
	n = ips.list.n;
	free(ips.list.v);
	return n;
}
