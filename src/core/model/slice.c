/* Making, freeing and comparing EndpointSlices. */
#include "core/model/slice.h"

#include "base/hash.h"

#include <string.h>

struct slice *slice_new(void)
{
	return slice_new_for(0);
}

struct slice *slice_new_for(size_t size)
{
	struct arena *arena = arena_new_for(arena_whole(sizeof(struct slice)) + size);
	struct slice *slice = arena_alloc(arena, sizeof(*slice));

	slice->arena = arena;
	return slice;
}

void slice_free(struct slice *slice)
{
	if (slice)
		arena_free(slice->arena);
}

uint64_t slice_number(const char *node)
{
	uint64_t number = node && *node ? hash_bytes(HASH_START, node, strlen(node)) : 0;

	return node && *node && !number ? 1 : number;
}

const char *slice_node_name(const struct slice *slice, size_t endpoint)
{
	const char *name = slice->node_names;

	for (size_t i = 0; name && i < endpoint; i++)
		name += strlen(name) + 1;
	return name ? name : "";
}

const char *slice_hostname(const struct slice *slice, size_t endpoint)
{
	return slice->hostnames && slice->hostnames[endpoint] ? slice->hostnames[endpoint] : "";
}

uint32_t slice_pod(const char *uid)
{
	return (uint32_t)slice_number(uid);
}

static bool port_equal(const struct slice_port *a, const struct slice_port *b)
{
	return strcmp(a->name, b->name) == 0 && a->proto == b->proto && a->port == b->port;
}

static bool names_equal(const char *const *a, const char *const *b)
{
	if (!a || !b)
		return a == b;
	while (*a && *b && strcmp(*a, *b) == 0) {
		a++;
		b++;
	}
	return !*a && !*b;
}

static bool hints_equal(const struct slice_hints *a, const struct slice_hints *b)
{
	return a == b || (a && b && names_equal(a->zones, b->zones) && names_equal(a->nodes, b->nodes));
}

static bool endpoint_equal(const struct slice_endpoint *a, const struct slice_endpoint *b)
{
	return ip_equal(&a->ip, &b->ip) && a->node == b->node && a->uid == b->uid && hints_equal(a->hints, b->hints) &&
	       a->ready == b->ready && a->serving == b->serving && a->terminating == b->terminating;
}

bool slice_equal(const struct slice *a, const struct slice *b)
{
	if (strcmp(a->ns, b->ns) || strcmp(a->name, b->name) || strcmp(a->service, b->service) ||
	    a->unread != b->unread || a->from_endpoints != b->from_endpoints || a->family != b->family || a->triggered != b->triggered ||
	    a->weight != b->weight || a->no_weight != b->no_weight || a->backup != b->backup || a->is_short != b->is_short ||
	    a->usual_weight != b->usual_weight || !wrong_values_equal(a->wrong, b->wrong) ||
	    a->n_ports != b->n_ports || a->n_endpoints != b->n_endpoints)
		return false;
	for (size_t i = 0; i < a->n_ports; i++)
		if (!port_equal(&a->ports[i], &b->ports[i]))
			return false;
	for (size_t i = 0; i < a->n_endpoints; i++)
		if (!endpoint_equal(&a->endpoints[i], &b->endpoints[i]))
			return false;
	for (size_t i = 0; (a->hostnames || b->hostnames) && i < a->n_endpoints; i++)
		if (strcmp(slice_hostname(a, i), slice_hostname(b, i)) != 0)
			return false;
	return true;
}
