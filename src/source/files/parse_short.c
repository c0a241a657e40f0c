/* Passes the objects and mistakes of a short document to the loader, and decides what a mistake holds back. */
#include "source/files/parse_short.h"

#include "base/text.h"

struct short_load {
	struct loader *loader;
	const struct spot *spot;
};

static bool take(void *ctx, struct change *change)
{
	struct loader *l = ((const struct short_load *)ctx)->loader;
	CLEANUP(free_p) char *object = change_object(change);

	if (loader_find(l, object)) {
		change_fini(change);
		return false;
	}
	loader_add(l, object, change);
	return true;
}

static const char *consequence(const struct loader *l, enum short_remark kind, const char *object)
{
	if (kind == SHORT_DOCUMENT_MISTAKE && l->has_good_version)
		return "; the last good version of its Services stays in use";
	if (kind == SHORT_SERVICE_MISTAKE && model_has_readable(l->sink->model, &l->file->list, object, NULL))
		return "; its last good version stays in use";
	return "";
}

/* A mistake in one Service may hide another one, as a wrong indentation does. So the file then withdraws none. */
static void remark(void *ctx, enum short_remark kind, const struct object_error *error)
{
	const struct short_load *load = ctx;
	struct loader *l = load->loader;
	CLEANUP(free_p) char *object = xfmt("Service %s", error->name);
	CLEANUP(text_fini) struct text what = { 0 };

	if (kind == SHORT_NO_EFFECT) {
		loader_no_effect(l, load->spot, error, error->reason, *error->name ? error->name : NULL);
		return;
	}
	if (kind == SHORT_NOTE) {
		loader_note(l, load->spot, error);
		return;
	}
	if (*error->name)
		text_add(&what, "%s: ", object);
	text_add(&what, "%s%s", error->reason, consequence(l, kind, object));
	loader_report(l, load->spot, error->path, text_str(&what), error->name);
	if (kind != SHORT_WRONG_SETTING)
		l->nameless = true;
}

void manifest_take_short(struct loader *l, const struct json_t *json, const struct spot *spot)
{
	struct short_load load = { l, spot };

	l->has_short = true;
	short_decode(json, &l->short_size, &(struct short_sink){ &load, l->sink->model, take, remark });
}

/* A file that is read for the first time holds nothing back for this: releases have started with such files. */
bool manifest_take_cut_off(struct loader *l, const struct json_t *json, const struct spot *spot)
{
	const char *key = l->has_short ? short_cut_off_key(json) : NULL;
	CLEANUP(free_p) char *what = NULL;

	if (!key)
		return false;
	what = xfmt("`%.60s` is not read, because a line `---` cuts it off from the text above: delete that line", key);
	loader_report(l, spot, "", what, "");
	if (l->file->list.n)
		l->nameless = true;
	return true;
}

static void drop_slices_of(struct loader *l, const struct change *service)
{
	CLEANUP(free_p) char *name = change_owner(service);
	const struct service_entry *entry = model_entry(l->sink->model, name);

	for (size_t i = 0; entry && entry->service && i < entry->slices.n; i++) {
		struct slice *slice = entry->slices.v[i];
		CLEANUP(free_p) char *object = change_object(&(struct change){ .kind = CHANGE_SLICE, .slice = slice });
		struct change gone = { .kind = CHANGE_SLICE, .gone = true };

		/* A long slice beside a Service that was short already may be in the part that cannot be read. */
		if (loader_find(l, object) || (entry->service->is_short && !slice->is_short))
			continue;
		gone.ns = xstrdup(slice->ns);
		gone.name = xstrdup(slice->name);
		loader_add(l, object, &gone);
	}
}

void manifest_drop_replaced_slices(struct loader *l)
{
	VEC(const struct change *) services = { 0 };
	const struct change *def;

	MAP_EACH(&l->defs, def)
		if (def->service && def->service->is_short && !def->service->unread)
			*vec_push(&services) = def;
	for (size_t i = 0; i < services.n; i++)
		drop_slices_of(l, services.v[i]);
	free((void *)services.v);
}

static void hold_if_removed(void *ctx, const struct change *earlier, bool used)
{
	const struct service *service = earlier->service;
	struct loader *l = ctx;
	CLEANUP(free_p) char *object = NULL, *what = NULL;
	const struct change *def;

	if (l->file->bad || !service || !service->is_short || service->unread)
		return;
	object = change_object(earlier);
	def = loader_find(l, object);
	if (def && def->service && def->service->is_short)
		return;
	l->file->bad = true;
	what = xfmt("no edit of this file applies while it has a mistake, because %s could be lost", object);
	if (l->defs.n) /* otherwise the mistake says so itself */
		loader_report(l, &(struct spot){ l->part, 0, "" }, "", what, "");
}

void manifest_hold_removals(struct loader *l)
{
	if (manifest_file_has_mistake(l->file))
		model_list_each(&l->file->list, hold_if_removed, l);
}
