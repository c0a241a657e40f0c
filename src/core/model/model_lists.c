/* Keeps what each list says about each object. */
#include "core/model/model_parts.h"

static struct definition *find_definition(const struct object *object, const struct model_list *list)
{
	struct definition *def = object ? object->definitions : NULL;

	while (def && list && def->list != list)
		def = def->next;
	return def;
}

static struct definition *add_definition(struct model *model, struct object *object, struct model_list *list, const char *name, enum change_kind kind)
{
	const size_t n = strlen(name);
	struct definition *def;

	if (!object) {
		object = xzalloc(sizeof(*object) + n + 1);
		object->kind = kind;
		memcpy(object->name, name, n);
		map_add(&model->objects, name, n, object);
		if (kind == CHANGE_NODE)
			map_add(&model->nodes, name, n, object);
	}
	def = object->first.list ? xmalloc(sizeof(*def)) : &object->first;
	*def = (struct definition){ .object = object, .list = list };
	list->n++;
	model->n_doubles += object->definitions != NULL;
	LL_APPEND(object->definitions, def);
	DL_APPEND2(list->definitions, def, prev_in_list, next_in_list);
	return def;
}

static void drop_definition(struct model *model, struct definition *def)
{
	touch(model, def->object);
	def->list->n--;
	LL_DELETE(def->object->definitions, def);
	model->n_doubles -= def->object->definitions != NULL;
	DL_DELETE2(def->list->definitions, def, prev_in_list, next_in_list);
	definition_free(def);
}

/* Takes change. */
static enum told tell(struct model *model, struct model_list *list, const char *name, struct change *change)
{
	struct object *object = find_object(model, name);
	struct definition *def = find_definition(object, list);
	bool known = def && change->version && def->version == change->version;

	if (change->gone) {
		if (def)
			drop_definition(model, def);
		return TOLD_NEWS;
	}
	if (!def)
		def = add_definition(model, object, list ? list : &model->rest, name, change->kind);
	def->round = def->list->round;
	def->version = change->version;
	if (known && !def->list->again)
		return TOLD_KNOWN;
	if (change_unread(change) && !is_unread(def))
		return TOLD_KEPT;
	if (def->shadowed_by && def->content) {
		const struct change was = change_of(change->kind, def->content);

		if (!change_equal(&was, change))
			def->shadowed_by = 0;
	}
	content_free(change->kind, def->content);
	def->content = content_of(change);
	change->service = NULL;
	change->slice = NULL;
	change->node = NULL;
	touch(model, def->object);
	return TOLD_NEWS;
}

enum told model_tell(struct model *model, struct model_list *list, struct change *change)
{
	CLEANUP(free_p) char *name = NULL;
	enum told told = TOLD_NEWS;

	if (change->kind == CHANGE_API_SERVER) {
		model->nodes_changed = model->nodes_changed || !api_server_equal(&model->api_server, &change->api_server);
		model->api_server = change->api_server;
	} else if (content_of(change) || change->name) {
		name = change_object(change);
		told = tell(model, list, name, change);
	} else {
		list->nameless = true;
	}
	change_fini(change);
	return told;
}

bool model_has_readable(const struct model *model, const struct model_list *list, const char *object, struct change *ret)
{
	const struct definition *def = find_definition(find_object(model, object), list);

	while (def && is_unread(def))
		def = list ? NULL : def->next;
	if (def && ret)
		*ret = change_of(def->object->kind, def->content);
	return def;
}

void model_list_begin(struct model_list *list, bool again)
{
	list->round++;
	list->open = true;
	list->again = again;
	list->nameless = false;
}

bool is_mass_removal(size_t n_gone, size_t n_before)
{
	return n_gone >= 20 && 2 * n_gone > n_before;
}

/* Counts the objects in use that are missing from the list. Forgets missing ones that are not in use. */
static size_t count_missing(struct model *model, const struct model_list *list, size_t *ret_before)
{
	struct definition *def, *next;
	size_t missing = 0;

	*ret_before = 0;
	DL_FOREACH_SAFE2(list->definitions, def, next, next_in_list) {
		*ret_before += def->object->used != NULL;
		if (def->round == list->round)
			continue;
		if (def->object->used)
			missing++;
		else
			drop_definition(model, def);
	}
	return list->nameless ? 0 : missing;
}

void model_list_end(struct model *model, struct model_list *list, struct mono now)
{
	size_t before, missing = count_missing(model, list, &before);
	struct definition *def, *next;

	list->unnamed = list->nameless && (list->unnamed || !list->complete);
	list->complete = true;
	list->open = false;
	for (def = list->definitions; def; def = def->next_in_list)
		if (def->object->deferred)
			touch(model, def->object);
	list->braking = list->brake_ms && (is_mass_removal(missing, before) || (list->never_empty && missing == list->n)) &&
			!mono_reached(list->brake_until, now);
	list->n_braked = list->braking ? missing : 0;
	if (!list->braking)
		list->brake_until = MONO_NEVER;
	else if (!mono_set(list->brake_until))
		list->brake_until = mono_after(now, list->brake_ms);
	if (!missing || list->braking)
		return;
	DL_FOREACH_SAFE2(list->definitions, def, next, next_in_list) {
		if (def->round != list->round)
			drop_definition(model, def);
	}
}

void model_list_lose(struct model *model, struct model_list *list, bool lost)
{
	struct definition *def;

	if (list->lost == lost)
		return;
	list->lost = lost;
	DL_FOREACH2(list->definitions, def, next_in_list)
		touch(model, def->object);
}

size_t model_list_alone(const struct model_list *list)
{
	const struct definition *def, *other;
	size_t n = 0;

	DL_FOREACH2(list->definitions, def, next_in_list) {
		LL_FOREACH(def->object->definitions, other)
			if (!other->list->lost)
				break;
		n += !other;
	}
	return n;
}

bool model_list_wins(const struct model *model, const struct model_list *list)
{
	const struct definition *def;

	if (!model->n_doubles)
		return false;
	DL_FOREACH2(list->definitions, def, next_in_list)
		if (def->used && def->object->definitions->next)
			return true;
	return false;
}

void model_list_each(const struct model_list *list, void (*each)(void *ctx, const struct change *object, bool used), void *ctx)
{
	const struct definition *def;

	DL_FOREACH2(list->definitions, def, next_in_list) {
		const struct change object = change_of(def->object->kind, def->content);

		each(ctx, &object, def->used);
	}
}
