/* Finds backends among all virtual servers of a Service. Pure. */
#pragma once
#include "core/wanted/compile.h"

/* What a Service with health checks has besides. */
struct checked {
	struct check check;
	size_t n;
	struct target_port { /* which virtual servers have a backend with this port */
		uint16_t port;
		uint32_t vs; /* its place in vss */
	} *ports;            /* sorted */
};
/* The last step of compile(). In the arena of compiled. */
const struct checked *checked_new(const struct compiled *compiled, const struct check *check);

/* The next virtual server that wants the backend; NULL: no more. *at is 0 at first. compiled may be NULL. Without health checks,
 * this searches all of them. */
const struct wanted_vs *backends_next_vs(const struct compiled *compiled, const struct rs_key *rs, size_t *at);
const struct wanted_rs *backends_find(const struct compiled *compiled, const struct rs_key *rs); /* in the first of those */

/* a and b are two versions of a Service; either may be NULL. Calls each() for every real server of a that the same virtual server
 * of b does not have, or has with another pod. */
typedef void backend_fn(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs);
void backends_each_beyond(const struct compiled *a, const struct compiled *b, backend_fn *each, void *ctx);

/* Would compile() choose other endpoints now, because of verdicts or operator drains? Cheap while the chosen ones work. */
bool compiled_is_outdated(const struct compiled *compiled, const char *service, const struct node_facts *facts);
