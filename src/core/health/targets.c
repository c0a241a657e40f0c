/* Finds the targets of a round in the Service's slices and among the Nodes. */
#include "core/health/targets.h"

#include <string.h>

#define NODE_MEMORY_MS 10000 /* a dead node's endpoints leave one by one, so it stays dead for a while without this one */

struct sibling {
	struct rs_key at;
	uint64_t node;
};
struct siblings {
	VEC(struct sibling) list; /* the suspect too */
};

static void siblings_fini(struct siblings *siblings)
{
	free(siblings->list.v);
}

static void add_serving(struct siblings *to, const struct slice *slice, uint16_t port)
{
	for (const struct slice_endpoint *e = slice->endpoints; e < slice->endpoints + slice->n_endpoints; e++)
		if (e->ready || (e->serving && e->terminating))
			*vec_push(&to->list) = (struct sibling){ { .ip = e->ip, .port = port }, e->node };
}

static struct siblings siblings_of(const struct suspect *s, const struct model *model)
{
	const struct service_entry *entry = model_entry(model, s->service);
	struct siblings all = { 0 };

	for (size_t i = 0; entry && entry->service && !entry->service->no_second_try && i < entry->slices.n; i++) {
		const struct slice *slice = entry->slices.v[i];

		for (size_t p = 0; p < slice->n_ports && slice->family == s->key.rs.ip.family; p++)
			if (slice->ports[p].proto == s->key.proto && strcmp(slice->ports[p].name, s->port_name) == 0)
				add_serving(&all, slice, slice->ports[p].port);
	}
	return all;
}

size_t targets_count_backends(const struct suspect *suspect, const struct model *model)
{
	CLEANUP(siblings_fini) struct siblings all = siblings_of(suspect, model);

	return all.list.n;
}

/* Lower is a better control. */
static unsigned rank_of(const struct suspects *suspects, const struct suspect *s, const struct sibling *sibling, uint64_t here)
{
	const struct suspect *other = suspects_find(suspects, s->service, (uint8_t)s->key.proto, &sibling->at);

	if ((other && other->why) || suspects_node_is_dead(suspects, sibling->node))
		return 3;
	if (sibling->node && sibling->node == s->node)
		return s->node == here ? 0 : 2;
	return sibling->node == here;
}

static enum role role_of(const struct suspect *s, const struct sibling *sibling, uint64_t here)
{
	if (sibling->node && sibling->node == s->node)
		return ROLE_SIBLING_THERE;
	return sibling->node == here ? ROLE_SIBLING_HERE : ROLE_SIBLING;
}

static void add_siblings(const struct suspects *suspects, struct suspect *s, const struct siblings *all, uint64_t here)
{
	size_t n = 0;

	for (unsigned rank = 0; rank <= 3; rank++)
		for (size_t i = 0; i < all->list.n && n < ROUND_SIBLINGS; i++) {
			const struct sibling *sibling = &all->list.v[(i + (size_t)s->rounds * ROUND_SIBLINGS) % all->list.n];

			if (rs_same(&sibling->at, &s->key.rs) || rank_of(suspects, s, sibling, here) != rank)
				continue;
			round_add(&s->round, role_of(s, sibling, here), &sibling->at);
			n++;
		}
}

struct nodes {
	const struct suspects *suspects;
	const struct suspect *suspect;
	uint64_t here;
	struct rs_key own; /* port 0: not found */
	VEC(struct rs_key) others;
};

static void take_node(void *ctx, const struct node *node)
{
	struct nodes *nodes = ctx;
	const uint64_t number = slice_number(node->name);
	struct rs_key at = { .port = NODE_PROBE_PORT };
	size_t i = 0;

	if (!node->n_ips || number == nodes->here)
		return;
	while (i < node->n_ips && node->ips[i].family != nodes->suspect->key.rs.ip.family)
		i++;
	at.ip = node->ips[i % node->n_ips];
	if (number == nodes->suspect->node)
		nodes->own = at;
	else if (!suspects_node_is_dead(nodes->suspects, number))
		*vec_push(&nodes->others) = at;
}

/* False: its node is this one, or unknown. */
static bool add_nodes(const struct suspects *suspects, struct suspect *s, const struct model *model, uint64_t here)
{
	struct nodes nodes = { .suspects = suspects, .suspect = s, .here = here };
	const size_t first = (size_t)(s->node % 1000) + s->rounds;

	if (s->node && s->node != here)
		model_each_node(model, take_node, &nodes);
	if (nodes.own.port)
		round_add(&s->round, ROLE_NODE, &nodes.own);
	/* Far apart in the list, because neighbours may share a rack. */
	for (size_t i = 0; nodes.own.port && !s->why && i < nodes.others.n && i < ROUND_OTHER_NODES; i++)
		round_add(&s->round, ROLE_OTHER_NODE,
			  &nodes.others.v[(first + i * nodes.others.n / ROUND_OTHER_NODES) % nodes.others.n]);
	free(nodes.others.v);
	return nodes.own.port;
}

bool targets_choose(const struct suspects *suspects, struct suspect *s, const struct model *model, const char *here,
		    struct mono now)
{
	CLEANUP(siblings_fini) struct siblings all = siblings_of(s, model);
	const bool udp = s->key.proto == PROTO_UDP, dead_node = s->why == EJECTED_NODE;
	size_t i = 0;

	while (i < all.list.n && !rs_same(&all.list.v[i].at, &s->key.rs))
		i++;
	if (i < all.list.n) {
		if (dead_node && s->node != all.list.v[i].node)
			return false;
		s->node = all.list.v[i].node;
		s->listed_at = now;
	} else if (!dead_node || now.ms - s->listed_at.ms >= NODE_MEMORY_MS) {
		return false;
	}
	s->round = (struct round){ .udp = udp, .reset = s->reset, .watching = s->why };
	round_add(&s->round, ROLE_BACKEND, &s->key.rs);
	if ((!s->why || dead_node) && !add_nodes(suspects, s, model, slice_number(here)) && udp && !dead_node)
		return false; /* a dead node stays dead without its Node: the endpoints may outlast that */
	if (!s->why)
		add_siblings(suspects, s, &all, slice_number(here));
	return true;
}
