/* Chooses which definition of each object is used. Marks the Services that a change affects. */
#include "core/model/model_parts.h"

#include "base/hash.h"
#include "base/text.h"

#include <string.h>
#include <utlist.h>

struct model *model_new(void)
{
	struct model *model = xzalloc(sizeof(*model));

	model->dirty_end = &model->dirty;
	model->rest.name = "";
	return model;
}

static void service_entry_free(struct service_entry *s)
{
	free(s->slices.v);
	free(s);
}

void model_free(struct model *model)
{
	struct service_entry *s;
	struct object *object;

	if (!model)
		return;
	MAP_EACH(&model->objects, object) {
		struct definition *def, *next;

		LL_FOREACH_SAFE(object->definitions, def, next)
			definition_free(def);
		content_free(object->kind, object->used);
		free(object);
	}
	MAP_EACH(&model->entries, s)
		service_entry_free(s);
	map_fini(&model->objects);
	map_fini(&model->nodes);
	map_fini(&model->entries);
	slice_index_fini(&model->slices);
	free(model);
}

static bool is_service_entry(const void *entry, const void *name)
{
	return strcmp(((const struct service_entry *)entry)->name, name) == 0;
}

static struct service_entry *service_entry_find(const struct model *model, const char *name)
{
	return map_find(&model->entries, name, strlen(name), is_service_entry);
}

static struct service_entry *service_entry_get(struct model *model, const char *ns, const char *name)
{
	CLEANUP(free_p) char *key = xfmt("%s/%s", ns, name);
	struct service_entry *s = service_entry_find(model, key);
	const size_t n = strlen(key);

	if (s)
		return s;
	s = xzalloc(sizeof(*s) + n + 1);
	s->name = memcpy(s + 1, key, n);
	map_add(&model->entries, key, n, s);
	return s;
}

static void mark_dirty(struct model *model, struct service_entry *s)
{
	if (s->dirty)
		return;
	s->dirty = true;
	s->next_dirty = NULL;
	*model->dirty_end = s;
	model->dirty_end = &s->next_dirty;
}

static struct service_entry *entry_of(struct model *model, const struct change *change)
{
	if (change->service)
		return service_entry_get(model, change->service->ns, change->service->name);
	return change->slice ? service_entry_get(model, change->slice->ns, change->slice->service) : NULL;
}

/* Replaces an object by its next version. One of them may be empty. */
static void replace(struct model *model, const struct change *was, const struct change *is, bool differs)
{
	struct service_entry *from = entry_of(model, was), *to = entry_of(model, is);
	size_t i = 0;

	while (was->slice && from->slices.v[i] != was->slice)
		i++;
	if (was->service || is->service)
		(to ? to : from)->service = is->service;
	else if (was->slice && from == to)
		from->slices.v[i] = is->slice;
	else if (was->slice)
		from->slices.v[i] = from->slices.v[--from->slices.n];
	if (is->slice && from != to)
		*vec_push(&to->slices) = is->slice;
	slice_index_replace(&model->slices, was->slice, is->slice);
	if (!differs)
		return;
	if (from)
		mark_dirty(model, from);
	if (to)
		mark_dirty(model, to);
	model->nodes_changed = model->nodes_changed || (!from && !to);
}

static void report_shadowed(struct object *object, struct definition *first, model_shadowed_fn *shadowed, void *ctx)
{
	const uint64_t winner = hash_bytes(HASH_START, first->list->name, strlen(first->list->name));
	struct definition *def;

	first->shadowed_by = 0;
	LL_FOREACH(object->definitions, def) {
		if (def == first || def->list->lost || is_unread(def) || def->shadowed_by == winner)
			continue;
		def->shadowed_by = winner;
		shadowed(ctx, def->list, object->name, first->list);
	}
}

/* Readable definitions come before unread ones, lost lists come last. A backup copy must not replace its original, so the list that
 * had the object before keeps it. In the end the names of the lists decide. */
static bool comes_first(const struct definition *a, const struct definition *b)
{
	if (is_unread(a) == is_unread(b) && a->list->lost != b->list->lost)
		return b->list->lost;
	if (is_unread(a) != is_unread(b))
		return is_unread(b);
	return a->used != b->used ? a->used : strcmp(a->list->name, b->list->name) < 0;
}

static struct definition *choose(struct object *object)
{
	struct definition *def, *first = object->definitions;

	LL_FOREACH(object->definitions, def)
		if (comes_first(def, first))
			first = def;
	LL_FOREACH(object->definitions, def)
		def->used = def == first;
	return first;
}

/* The Service that will be used, if it is from a short file; otherwise NULL. object may be NULL, or of another kind. */
static const struct definition *short_service(struct object *object)
{
	if (!object || object->kind != CHANGE_SERVICE)
		return NULL;
	for (const struct definition *def = object->definitions; def; def = def->next)
		if (def->content && ((const struct service *)def->content)->is_short && def == choose(object))
			return def;
	return NULL;
}

/* A short Service and its slices are one entry of one file, so a copy of that file supplies none of them. May return NULL. */
static struct definition *choose_with_service(const struct model *model, struct object *object)
{
	struct definition *def, *chosen = choose(object);
	const struct slice *slice = chosen && object->kind == CHANGE_SLICE ? chosen->content : NULL;
	const struct definition *service;
	CLEANUP(free_p) char *name = NULL;

	if (!slice || !slice->is_short)
		return chosen;
	name = xfmt("Service %s/%s", slice->ns, slice->service);
	service = short_service(find_object(model, name));
	if (!service)
		return chosen;
	chosen = NULL;
	LL_FOREACH(object->definitions, def) {
		def->used = def->list == service->list;
		if (def->used)
			chosen = def;
	}
	return chosen;
}

/* The Service may come from another file now. */
static void touch_short_slices(struct model *model, struct object *object)
{
	const struct definition *def = short_service(object);
	const struct service *service = def ? def->content : NULL;

	for (size_t number = 1; service; number++) {
		CLEANUP(free_p) char *name =
			xfmt("EndpointSlice %s/%s" SHORT_SLICE_MARK "%zu", service->ns, service->name, number);
		struct object *slice = find_object(model, name);

		if (!slice)
			return;
		touch(model, slice);
	}
}

/* Returns whether anything is different. */
static bool update(struct model *model, struct object *object, void *now)
{
	struct change was = change_of(object->kind, object->used), is = change_of(object->kind, now);
	bool differs = object->used && now ? !change_equal(&was, &is) : object->used != now;

	if (now)
		(void)change_share(&is);
	if (now || object->used)
		replace(model, &was, &is, differs);
	was.gone = !now;
	is.is_new = !object->used;
	if (differs && model->heard)
		model->heard(model->heard_ctx, now ? &is : &was);
	object->used = now;
	change_fini(&was);
	return differs;
}

static bool is_open(const struct object *object)
{
	const struct definition *def;

	LL_FOREACH(object->definitions, def)
		if (def->list->open)
			return true;
	return false;
}

bool model_update(struct model *model, model_shadowed_fn *shadowed, void *ctx)
{
	struct object *object, *next;
	bool differs = model->nodes_changed;

	for (object = model->touched; object; object = object->next_touched)
		touch_short_slices(model, object);
	object = TAKE(model->touched);
	for (; object; object = next) {
		struct definition *def = choose_with_service(model, object);

		next = object->next_touched;
		object->touched = false;
		object->deferred = is_open(object);
		if (object->deferred)
			continue;
		if (def && shadowed)
			report_shadowed(object, def, shadowed, ctx);
		differs = update(model, object, def ? def->content : NULL) || differs;
		if (object->definitions)
			continue;
		if (object->kind == CHANGE_NODE)
			map_remove(&model->nodes, object->name, strlen(object->name), object);
		map_remove(&model->objects, object->name, strlen(object->name), object);
		free(object);
	}
	return differs;
}

void model_set_versions(struct model *model, struct slice_versions versions)
{
	model->versions = versions;
}

struct slice_versions model_versions(const struct model *model)
{
	return model->versions;
}

bool model_has_news(const struct model *model)
{
	return model->touched || model->nodes_changed;
}

void model_each_double(const struct model *model, void (*each)(void *ctx, const char *object, const char *unused, const char *used), void *ctx)
{
	const struct object *object;

	if (!model->n_doubles)
		return;
	MAP_EACH(&model->objects, object) {
		const struct definition *def, *used = object->definitions;

		while (used && !used->used)
			used = used->next;
		LL_FOREACH(object->definitions, def) {
			const struct change change = change_of(object->kind, def->content);
			CLEANUP(free_p) char *owner = NULL;

			if (!used || def == used || def->list->lost || is_unread(def) || !def->list->title || !used->list->title)
				continue;
			owner = change_owner(&change);
			each(ctx, owner, def->list->title, used->list->title);
		}
	}
}

void model_listen(struct model *model, void (*heard)(void *ctx, const struct change *object), void *ctx)
{
	model->heard = heard;
	model->heard_ctx = ctx;
}

bool model_has_dirty(const struct model *model)
{
	return model->dirty != NULL;
}

struct service_entry *model_next_dirty(struct model *model)
{
	struct service_entry *s = model->dirty;

	if (!s)
		return NULL;
	model->dirty = s->next_dirty;
	if (!model->dirty)
		model->dirty_end = &model->dirty;
	s->dirty = false;
	return s;
}

void model_forget(struct model *model, struct service_entry *entry)
{
	if (entry->service || entry->slices.n || entry->dirty)
		return;
	map_remove(&model->entries, entry->name, strlen(entry->name), entry);
	service_entry_free(entry);
}

void model_touch(struct model *model, bool (*concerns)(void *ctx, const struct service_entry *entry), void *ctx)
{
	struct service_entry *s;

	MAP_EACH(&model->entries, s)
		if (concerns(ctx, s))
			mark_dirty(model, s);
}

void model_touch_one(struct model *model, const char *name)
{
	struct service_entry *s = service_entry_find(model, name);

	if (s)
		mark_dirty(model, s);
}

const struct service_entry *model_entry(const struct model *model, const char *name)
{
	return service_entry_find(model, name);
}

const struct service *model_service(const struct model *model, const char *name)
{
	const struct service_entry *s = service_entry_find(model, name);

	return s ? s->service : NULL;
}

const struct service *model_service_at(const struct model *model, const struct ip *cluster_ip)
{
	const struct service_entry *s;

	MAP_EACH(&model->entries, s)
		for (size_t i = 0; s->service && i < s->service->n_cluster_ips; i++)
			if (ip_equal(&s->service->cluster_ips[i], cluster_ip))
				return s->service;
	return NULL;
}

const struct map *model_slices_in(const struct model *model, size_t bucket)
{
	return &model->slices.buckets[bucket];
}

const struct node *model_node(const struct model *model, const char *name)
{
	CLEANUP(free_p) char *key = xfmt("Node %s", name);
	const struct object *object = find_object(model, key);

	return object ? object->used : NULL;
}

void model_each_service(const struct model *model, void (*each)(void *ctx, const struct service *service), void *ctx)
{
	const struct service_entry *s;

	MAP_EACH(&model->entries, s)
		if (s->service)
			each(ctx, s->service);
}

bool slice_is_outdated(const struct slice *slice, const struct service_entry *entry)
{
	for (size_t i = 0; i < entry->slices.n && slice->from_endpoints; i++)
		if (!entry->slices.v[i]->from_endpoints)
			return true;
	return false;
}

static void each_slice_of(const struct service_entry *s, void (*each)(void *ctx, const struct slice *slice), void *ctx)
{
	for (size_t i = 0; s && s->service && i < s->slices.n; i++)
		if (!slice_is_outdated(s->slices.v[i], s))
			each(ctx, s->slices.v[i]);
}

void model_each_slice(const struct model *model, const char *name, void (*each)(void *ctx, const struct slice *slice), void *ctx)
{
	const struct service_entry *s;

	if (name) {
		each_slice_of(service_entry_find(model, name), each, ctx);
		return;
	}
	MAP_EACH(&model->entries, s)
		each_slice_of(s, each, ctx);
}

void model_each_node(const struct model *model, void (*each)(void *ctx, const struct node *node), void *ctx)
{
	const struct object *object;

	MAP_EACH(&model->nodes, object)
		if (object->used)
			each(ctx, object->used);
}

const struct api_server *model_api_server(const struct model *model)
{
	return &model->api_server;
}

bool model_nodes_changed(struct model *model)
{
	bool changed = model->nodes_changed;

	model->nodes_changed = false;
	return changed;
}
