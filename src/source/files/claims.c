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

void claims_add(struct manifest_file *file, const struct service *service, bool is_kept)
{
	CLEANUP(free_p) char *name = xfmt("%s/%s", service->ns, service->name);
	struct file_claims *claims = &file->claims;
	const char *own_name;

	if (!claims->arena)
		claims->arena = arena_new();
	own_name = arena_strdup(claims->arena, name);
	for (size_t i = 0; i < service_n_keys(service); i++) {
		struct claim *claim = arena_alloc(claims->arena, sizeof(*claim)), *first;

		*claim = (struct claim){ service_key(service, i), own_name, file, is_kept, .next_in_list = claims->own };
		claims->own = claim;
		first = first_claim(claims->all, &claim->key);
		if (first)
			LL_APPEND_ELEM(first, first, claim);
		else
			map_add(&claims->all->by_key, &claim->key, sizeof(claim->key), claim);
	}
}

static void bequeath(void *ctx, const struct change *earlier, bool used)
{
	const struct manifest_file *file = ctx;

	for (size_t i = 0; used && earlier->service && i < service_n_keys(earlier->service); i++) {
		const struct vs_key key = service_key(earlier->service, i);
		struct claim *claim = first_claim(file->claims.all, &key), *heir = NULL;
		size_t n_heirs = 0;

		for (; claim; claim = claim->next)
			if (claim->file == file) {
				heir = claim;
				n_heirs++;
			}
		if (n_heirs == 1)
			heir->is_inherited = true;
	}
}

void claims_inherit(struct manifest_file *file)
{
	model_list_each(&file->list, bequeath, file);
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
		claims_add(file, object->service, false);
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

static bool is_asked_for(const struct claims *all, const char *service, const struct vs_key *key)
{
	for (const struct claim *claim = first_claim(all, key); claim; claim = claim->next)
		if (!claim->is_kept && strcmp(claim->service, service) == 0)
			return true;
	return false;
}

/* Each Service in a swap gives up a key. */
static bool may_swap(const struct claims *all, const struct model *model, const char *name)
{
	const struct service *in_use = model_service(model, name);

	for (size_t i = 0; in_use && i < service_n_keys(in_use); i++) {
		const struct vs_key key = service_key(in_use, i);

		if (!is_asked_for(all, name, &key))
			return true;
	}
	return false;
}

/* A lost file holds nothing: the operator has probably replaced it. */
const struct claim *claims_find_holder(const struct claims *all, const struct model *model, const struct claim *claim)
{
	for (const struct claim *other = first_claim(all, &claim->key); other; other = other->next)
		if (strcmp(other->service, claim->service) != 0 && !other->file->list.lost &&
		    (other->is_inherited || service_has_key(model_service(model, other->service), &claim->key)) &&
		    !(other->is_kept && may_swap(all, model, claim->service)))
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
