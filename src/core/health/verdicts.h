/* The backends whose health checks fail, by Service. core/weight/weight decides what follows from that. Pure. */
#pragma once
#include "base/map.h"
#include "core/model/types.h"

struct failing_service; /* the backends of one Service; never empty */
struct failing {
	struct map services; /* struct failing_service by name */
	bool refuse;         /* if all backends of a virtual server fail, it refuses new connections; false: all stay in service */
};
void failing_fini(struct failing *failing);

/* False: nothing has changed. */
bool failing_set(struct failing *failing, const char *service, const struct rs_key *rs, bool fails);
/* service may be NULL. NULL: none of its backends fails. Borrowed until failing_set(). */
const struct failing_service *failing_of(const struct failing *failing, const char *service);
bool failing_among(const struct failing_service *of, const struct rs_key *rs); /* of may be NULL */
bool failing_has(const struct failing *failing, const char *service, const struct rs_key *rs); /* both together */
void failing_each(const struct failing *failing, void (*each)(void *ctx, const char *service, const struct rs_key *rs),
		  void *ctx);
