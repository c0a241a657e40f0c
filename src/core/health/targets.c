/* One walk through the Service's slices. */
#include "core/health/targets.h"

#include "base/hash.h"
#include "core/model/slice_index.h"

#include <string.h>

bool target_covers(const struct target *pod, const struct target *endpoint)
{
	return (!endpoint->node || endpoint->node == pod->node) && (!endpoint->uid || !pod->uid || endpoint->uid == pod->uid);
}

void targets_fini(struct targets *targets)
{
	free(targets->list.v);
}

static bool is_serving(const struct slice_endpoint *e)
{
	return e->ready || (e->serving && e->terminating);
}

static void add_serving(struct targets *to, const struct slice *slice, uint16_t port)
{
	for (const struct slice_endpoint *e = slice->endpoints; e < slice->endpoints + slice->n_endpoints; e++)
		if (is_serving(e))
			*vec_push(&to->list) = (struct target){ { .ip = e->ip, .port = port }, e->node, e->uid };
}

struct targets targets_of(const struct model *model, const char *service, const char *port_name, uint8_t proto, uint8_t family)
{
	const struct service_entry *entry = model_entry(model, service);
	struct targets all = { 0 };

	for (size_t i = 0; entry && service_has_second_try(entry->service) && i < entry->slices.n; i++) {
		const struct slice *slice = entry->slices.v[i];

		for (size_t p = 0; p < slice->n_ports && slice->family == family; p++)
			if (slice->ports[p].proto == proto && strcmp(slice->ports[p].name, port_name) == 0)
				add_serving(&all, slice, slice->ports[p].port);
	}
	return all;
}

size_t targets_on(const struct model *model, uint64_t node, struct rs_key *ret, size_t most)
{
	const struct slice *slice;
	size_t n = 0;

	MAP_EACH(model_slices_in(model, slice_bucket(node, &(struct ip){ 0 })), slice)
		for (size_t i = 0; slice->n_ports && i < slice->n_endpoints && n < most; i++)
			if (slice->endpoints[i].node == node && is_serving(&slice->endpoints[i]))
				ret[n++] = (struct rs_key){ .ip = slice->endpoints[i].ip, .port = slice->ports[0].port };
	return n;
}

const char *targets_node_name(const struct model *model, const char *service, const struct ip *ip)
{
	const struct service_entry *entry = model_entry(model, service);

	for (size_t s = 0; entry && s < entry->slices.n; s++) {
		const struct slice *slice = entry->slices.v[s];

		for (size_t i = 0; slice->node_names && i < slice->n_endpoints; i++)
			if (ip_equal(&slice->endpoints[i].ip, ip))
				return slice_node_name(slice, i);
	}
	return "";
}

const struct target *targets_find(const struct targets *targets, const struct rs_key *at)
{
	for (size_t i = 0; i < targets->list.n; i++)
		if (rs_same(&targets->list.v[i].at, at))
			return &targets->list.v[i];
	return NULL;
}

void targets_shuffle(struct targets *targets, size_t n, uint64_t seed)
{
	for (size_t i = 0; i < n && i < targets->list.n; i++) {
		const uint64_t dice = hash_bytes(hash_bytes(HASH_START, &i, sizeof(i)), &seed, sizeof(seed)) >> 16;
		struct target *other = &targets->list.v[i + dice % (targets->list.n - i)];
		const struct target first = targets->list.v[i];

		targets->list.v[i] = *other;
		*other = first;
	}
}
