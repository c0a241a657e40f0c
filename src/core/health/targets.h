/* Finds a backend and its siblings in the slices of a Service. Pure. */
#pragma once
#include "core/model/model.h"

struct target {
	struct rs_key at;
	uint64_t node; /* as in struct slice_endpoint */
	uint32_t uid;
};
/* Does a verdict on this pod count for an endpoint at the same address? That may lack the node or the uid. */
bool target_covers(const struct target *pod, const struct target *endpoint);

struct targets {
	VEC(struct target) list;
};
void targets_fini(struct targets *targets);

/* The serving endpoints of a Service port. None if the Service has switched the second try off. owned: targets_fini() */
struct targets targets_of(const struct model *model, const char *service, const char *port_name, uint8_t proto, uint8_t family);
size_t targets_on(const struct model *model, uint64_t node, struct rs_key *ret, size_t most); /* its serving endpoints */
/* The node of the Service's endpoint at this address; "": unknown. Borrowed until model_update(). */
const char *targets_node_name(const struct model *model, const char *service, const struct ip *ip);
const struct target *targets_find(const struct targets *targets, const struct rs_key *at); /* NULL: it is none of them */
/* Moves a random choice of n of them to the front. Backends that fail together often stand together in a slice. */
void targets_shuffle(struct targets *targets, size_t n, uint64_t seed);
