/* Keeps a chain of claims for each key. The cost of an edit depends only on its file. */
#include "source/files/claims.h"

#include "base/text.h"
#include "source/files/file.h"

#include <utlist.h>

size_t service_n_keys(const struct service *service)
{
	return (size_t)service->n_cluster_ips * service->n_ports;
}

struct vs_key service_key(const struct service *service, size_t i)
{
	const struct service_port *port = &service->ports[i % service->n_ports];

	return (struct vs_key){ service->cluster_ips[i / service->n_ports], port->proto, port->port };
}

bool service_has_key(const struct service *service, const struct vs_key *key)
{
	for (size_t i = 0; service && i < service_n_keys(service); i++) {
		const struct vs_key own = service_key(service, i);

		if (vs_cmp(&own, key) == 0)
			return true;
	}
	return false;
}

static bool is_on_key(const void *claim, const void *key)
{
	return vs_cmp(&((const struct claim *)claim)->key, key) == 0;
}

static struct claim *first_claim(const struct claims *all, const struct vs_key *key)
{
	return map_find(&all->by_key, key, sizeof(*key), is_on_key);
}

const struct claim *claims_on(const struct claims *all, const struct vs_key *key)
{
	return first_claim(all, key);
}

void claims_add(struct manifest_file *file, const struct service *service)
{
	CLEANUP(free_p) char *name = xfmt("%s/%s", service->ns, service->name);
	struct file_claims *claims = &file->claims;
	const char *kept;

	if (!claims->arena)
		claims->arena = arena_new();
	kept = arena_strdup(claims->arena, name);
	for (size_t i = 0; i < service_n_keys(service); i++) {
		struct claim *claim = arena_alloc(claims->arena, sizeof(*claim)), *first;

		*claim = (struct claim){ service_key(service, i), kept, file, .next_in_list = claims->own };
		claims->own = claim;
		first = first_claim(claims->all, &claim->key);
		if (first)
			LL_APPEND_ELEM(first, first, claim);
		else
			map_add(&claims->all->by_key, &claim->key, sizeof(claim->key), claim);
	}
}

static void remove_own(struct file_claims *claims)
{
	for (struct claim *claim = TAKE(claims->own); claim; claim = claim->next_in_list) {
		struct claim *first = first_claim(claims->all, &claim->key);

		map_remove(&claims->all->by_key, &claim->key, sizeof(claim->key), first);
		LL_DELETE(first, claim);
		if (first)
			map_add(&claims->all->by_key, &first->key, sizeof(first->key), first);
	}
}

static void add_object(void *file, const struct change *object, bool used)
{
	if (object->service)
		claims_add(file, object->service);
}

void claims_follow_list(struct manifest_file *file)
{
	if (!file->claims.all)
		return;
	remove_own(&file->claims);
	model_list_each(&file->list, add_object, file);
}

void claims_clear(struct manifest_file *file)
{
	remove_own(&file->claims);
	file->claims.refused = NULL;
	arena_free(TAKE(file->claims.arena));
}

void claims_refuse(struct manifest_file *file, const struct claim *claim)
{
	struct claim *copy = arena_dup(file->claims.arena, claim, sizeof(*claim));

	LL_PREPEND2(file->claims.refused, copy, next_in_list);
}

/* A lost file holds nothing: the operator has probably replaced it. */
const struct claim *claims_find_holder(const struct claims *all, const struct model *model, const struct claim *claim)
{
	for (const struct claim *other = first_claim(all, &claim->key); other; other = other->next)
		if (strcmp(other->service, claim->service) != 0 && !other->file->list.lost &&
		    service_has_key(model_service(model, other->service), &claim->key))
			return service_has_key(model_service(model, claim->service), &claim->key) ? NULL : other;
	return NULL;
}

bool claims_are_freed(const struct manifest_file *file, const struct model *model)
{
	for (const struct claim *claim = file->claims.refused; claim; claim = claim->next_in_list)
		if (!claims_find_holder(file->claims.all, model, claim))
			return true;
	return false;
}
