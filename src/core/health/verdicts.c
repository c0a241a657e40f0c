/* A map of Services, each with a map of backends: a Service without failing backends pays nothing for those of others. */
#include "core/health/verdicts.h"

#include <string.h>

struct failing_service {
	struct map backends; /* struct failed */
	char name[];
};
struct failed {
	uint32_t number; /* rs_number(); the map hashes only this */
	struct rs_key rs;
};

static bool has_name(const void *service, const void *name)
{
	return strcmp(((const struct failing_service *)service)->name, name) == 0;
}

static struct failing_service *find_service(const struct failing *failing, const char *service)
{
	return failing->services.n && service ? map_find(&failing->services, service, strlen(service), has_name) : NULL;
}

static bool is_backend(const void *a, const void *b)
{
	return rs_same(&((const struct failed *)a)->rs, &((const struct failed *)b)->rs);
}

static struct failed *find_backend(const struct failing_service *of, const struct rs_key *rs)
{
	const struct failed key = { rs_number(rs), *rs };

	return map_find(&of->backends, &key, sizeof(key.number), is_backend);
}

void failing_fini(struct failing *failing)
{
	struct failing_service *of;
	struct failed *failed;

	MAP_EACH(&failing->services, of) {
		for (size_t at = 0; (failed = map_next(&of->backends, &at));)
			free(failed);
		map_fini(&of->backends);
		free(of);
	}
	map_fini(&failing->services);
}

static void add(struct failing *failing, struct failing_service *of, const char *service, const struct rs_key *rs)
{
	struct failed *failed = xmalloc(sizeof(*failed));
	const size_t n = strlen(service);

	if (!of) {
		of = xzalloc(sizeof(*of) + n + 1);
		memcpy(of->name, service, n);
		map_add(&failing->services, service, n, of);
	}
	*failed = (struct failed){ rs_number(rs), rs_first(rs) };
	map_add(&of->backends, failed, sizeof(failed->number), failed);
}

static void drop(struct failing *failing, struct failing_service *of, struct failed *failed)
{
	map_remove(&of->backends, failed, sizeof(failed->number), failed);
	free(failed);
	if (of->backends.n)
		return;
	map_remove(&failing->services, of->name, strlen(of->name), of);
	free(of);
}

bool failing_set(struct failing *failing, const char *service, const struct rs_key *rs, bool fails)
{
	struct failing_service *of = find_service(failing, service);
	struct failed *failed = of ? find_backend(of, rs) : NULL;

	if (fails == (failed != NULL))
		return false;
	if (fails)
		add(failing, of, service, rs);
	else
		drop(failing, of, failed);
	return true;
}

const struct failing_service *failing_of(const struct failing *failing, const char *service)
{
	return find_service(failing, service);
}

bool failing_among(const struct failing_service *of, const struct rs_key *rs)
{
	return of && find_backend(of, rs);
}

bool failing_has(const struct failing *failing, const char *service, const struct rs_key *rs)
{
	return failing_among(failing_of(failing, service), rs);
}

void failing_each(const struct failing *failing, void (*each)(void *ctx, const char *service, const struct rs_key *rs), void *ctx)
{
	const struct failing_service *of;
	const struct failed *failed;

	MAP_EACH(&failing->services, of)
		for (size_t at = 0; (failed = map_next(&of->backends, &at));)
			each(ctx, of->name, &failed->rs);
}
