/* --drain-sessions=keep: the backends that have left their Service, but still have clients with affinity. They stay under its
 * health checks, because only a failed check would move those clients if the server stopped. */
#include "reconcile/health/detectors.h"

#include "core/plan/observed.h"
#include "core/wanted/backends.h"
#include "core/wanted/wanted.h"

/* The next virtual server of the Service in which the backend keeps clients; NULL: none. *at is 0 at first. */
static struct seen_vs *next_keeping(const struct detectors *d, const char *service, struct rs_key key, size_t *at)
{
	const struct compiled *compiled = wanted_compiled(d->wanted, service);

	while (compiled && *at < compiled->n_vss) {
		struct seen_vs *vs = observed_vs(d->observed, &compiled->vss[(*at)++].key);

		for (key.second = 0; vs && vs->ours && key.second < 2; key.second++) {
			const struct seen_rs *rs = seen_rs_find(vs, &key);

			if (rs && seen_rs_keeps_clients(vs, rs))
				return vs;
		}
	}
	return NULL;
}

static bool keeps_clients(const struct detectors *d, const char *service, const struct rs_key *rs)
{
	size_t at = 0;

	return d->facts->drain.keeps_sessions && next_keeping(d, service, *rs, &at);
}

bool leavers_adopt(struct detectors *d, const char *service, const struct rs_key *rs)
{
	if (!keeps_clients(d, service, rs))
		return false;
	for (size_t i = 0; i < d->leavers.n; i++)
		if (rs_equal(&d->leavers.v[i].rs, rs) && strcmp(d->leavers.v[i].service, service) == 0)
			return true;
	*vec_push(&d->leavers) = (struct leaver){ xstrdup(service), *rs };
	return true;
}

void leavers_review(struct detectors *d, void (*ended)(struct detectors *d, const char *service, const struct rs_key *rs))
{
	size_t n = 0;

	for (size_t i = 0; i < d->leavers.n; i++) {
		const struct leaver leaver = d->leavers.v[i];
		const bool is_back = backends_find(wanted_compiled(d->wanted, leaver.service), &leaver.rs);

		if (!is_back && keeps_clients(d, leaver.service, &leaver.rs)) {
			d->leavers.v[n++] = leaver;
			continue;
		}
		ended(d, leaver.service, &leaver.rs);
		free(leaver.service);
	}
	d->leavers.n = n;
}

void leavers_replan(struct detectors *d, const char *service, const struct rs_key *rs)
{
	struct seen_vs *vs;

	for (size_t at = 0; d->facts->drain.keeps_sessions && (vs = next_keeping(d, service, *rs, &at));)
		observed_dirty(d->observed, vs);
}

void leavers_fini(struct detectors *d)
{
	for (size_t i = 0; i < d->leavers.n; i++)
		free(d->leavers.v[i].service);
	free(d->leavers.v);
}
