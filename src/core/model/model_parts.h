/* What model.c, model_lists.c and lone_change.c share. */
#pragma once
#include "base/map.h"
#include "core/model/model.h"
#include "core/model/slice_index.h"

#include <string.h>
#include <utlist.h>

/* What one list says about one object. */
struct definition {
	struct object *object;
	struct model_list *list;
	void *content;                  /* a struct service, slice or node; NULL: unreadable, and no Service needs it */
	uint64_t version;
	unsigned round;                 /* of the last list that had it */
	bool used;                      /* it was chosen in the last model_update() */
	uint64_t shadowed_by;           /* hash of the list that is used instead, if that was reported for this content */
	struct definition *next;        /* of the same object */
	struct definition *next_in_list, *prev_in_list;
};

/* An object that at least one list has or had. */
struct object {
	enum change_kind kind;          /* CHANGE_SERVICE, CHANGE_SLICE or CHANGE_NODE */
	void *used;                     /* a struct service, slice or node; NULL: none yet */
	struct definition *definitions; /* one for each list that has it */
	struct definition first;        /* memory for one of them, because most objects are in one list */
	bool touched;
	bool deferred;                  /* it was touched while one of its lists was open; the end of that list touches it again */
	struct object *next_touched;
	char name[];                    /* as change_object() gives it */
};

struct model {
	struct map objects;             /* struct object by name */
	struct map nodes;               /* those of them that are Nodes */
	struct object *touched;         /* their definitions have changed since model_update() */
	struct model_list rest;         /* of objects that were told without a list */
	size_t n_doubles;               /* definitions of objects that have another one */
	struct map entries;             /* struct service_entry by "namespace/name" */
	struct service_entry *dirty, **dirty_end;
	struct slice_index slices;
	struct api_server api_server;
	bool nodes_changed;
	struct slice_versions versions;
	void (*heard)(void *ctx, const struct change *object);
	void *heard_ctx;
};

/* content: borrowed */
static inline struct change change_of(enum change_kind kind, void *content)
{
	struct change change = { .kind = kind };

	if (kind == CHANGE_SERVICE)
		change.service = content;
	else if (kind == CHANGE_SLICE)
		change.slice = content;
	else
		change.node = content;
	return change;
}

static inline void *content_of(const struct change *change)
{
	return change->service ? (void *)change->service : change->slice ? (void *)change->slice : change->node;
}

static inline void content_free(enum change_kind kind, void *content)
{
	struct change change = change_of(kind, content);

	change_fini(&change);
}

static inline void definition_free(struct definition *def)
{
	content_free(def->object->kind, def->content);
	if (def == &def->object->first)
		def->list = NULL;
	else
		free(def);
}

static inline bool is_object(const void *object, const void *name)
{
	return strcmp(((const struct object *)object)->name, name) == 0;
}

static inline struct object *find_object(const struct model *model, const char *name)
{
	return map_find(&model->objects, name, strlen(name), is_object);
}

static inline void touch(struct model *model, struct object *object)
{
	if (!object->touched)
		LL_PREPEND2(model->touched, object, next_touched);
	object->touched = true;
}

static inline bool is_unread(const struct definition *def)
{
	const struct change change = change_of(def->object->kind, def->content);

	return !def->content || change_unread(&change);
}
