/* Finds real servers that stay in service only because what defines them cannot be read. */
#include "reconcile/pass.h"

#include <string.h>

static bool serves_unlisted(const struct reconcile *r, const struct seen_vs *vs)
{
	const char *service;
	const struct wanted_vs *wanted = wanted_find(reconcile_wanted(r), &vs->key, &service);

	for (size_t i = 0; i < vs->n_rs; i++)
		if (vs->rs[i].attrs.weight && !(wanted && wanted_vs_find(wanted, &vs->rs[i].key)))
			return true;
	return false;
}

/* A Service with a readable name has a mistake of its own. */
static bool belongs_to(const struct reconcile *r, const struct seen_vs *vs, const char *name)
{
	const struct service *service;

	if (name)
		return vs->service && strcmp(vs->service, name) == 0;
	service = vs->service ? model_service(r->model, vs->service) : NULL;
	return !service || !service->unread;
}

bool reconcile_keeps_unlisted(const struct reconcile *r, const char *service)
{
	const struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs)
		if (vs->ours && belongs_to(r, vs, service) && serves_unlisted(r, vs))
			return true;
	return false;
}
