/* Finds a backend and its siblings in the slices of a Service. Pure. */
#pragma once
#include "core/model/model.h"

struct target {
	struct rs_key at;
	uint64_t node; /* as in struct slice_endpoint */
	uint32_t uid;
};
struct targets {
	VEC(struct target) list;
};
void targets_fini(struct targets *targets);

/* The serving endpoints of a Service port. None if the Service has switched the second try off. owned: targets_fini() */
struct targets targets_of(const struct model *model, const char *service, const char *port_name, uint8_t proto, uint8_t family);
const struct target *targets_find(const struct targets *targets, const struct rs_key *at); /* NULL: it is none of them */
/* Moves a random choice of n of them to the front. Backends that fail together often stand together in a slice. */
void targets_shuffle(struct targets *targets, size_t n, uint64_t seed);
