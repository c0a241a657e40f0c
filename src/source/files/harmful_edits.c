/* Compares the Services of a file's new text with those in use. */
#include "source/files/harmful_edits.h"

#include "base/text.h"
#include "decode/yaml/document.h"

#include <string.h>

#define TO_ALL_PORTS                                                                                                       \
	"an edit from single ports to `all` would cut the open connections at once. Add a `firewall-mark` beside `ports` " \
	"first, and remove it when `sluice drains` lists nothing"
#define FROM_SITE_MARK                                                                                                     \
	"an edit from your own rule's mark to `ports` without a mark would cut the open connections at once. Add `ports` " \
	"beside that `firewall-mark` first, and remove the mark in a second edit"

static const struct service *in_use(const struct loader *l, const char *name)
{
	const struct service *service = model_service(l->sink->model, name);

	return service && !service->unread ? service : NULL;
}

/* False: the text does not define it. */
static bool undefine(struct loader *l, const char *object)
{
	struct change *def = loader_find(l, object);

	if (!def)
		return false;
	map_remove(&l->defs, object, strlen(object), def);
	change_fini(def);
	return true;
}

/* A long slice counts only for the file that has it. */
static void keep_object(struct loader *l, const struct change *used)
{
	CLEANUP(free_p) char *object = change_object(used);
	const bool is_long_slice = used->slice && !used->slice->is_short;
	struct change copy;

	if (loader_find(l, object) || (is_long_slice && !model_has_readable(l->sink->model, &l->file->list, object, NULL)))
		return;
	copy = change_share(used);
	loader_add(l, object, &copy);
}

/* The version in use may be from another file, if this very edit has moved the Service here. NULL: there is none. */
static const struct service_entry *version_to_keep(const struct loader *l, const char *name)
{
	CLEANUP(free_p) char *object = xfmt("Service %s", name);
	const bool is_new_text = l->file->claims.all->has_started && !l->quiet;

	if (!in_use(l, name) || !(is_new_text || model_has_readable(l->sink->model, &l->file->list, object, NULL)))
		return NULL;
	return model_entry(l->sink->model, name);
}

/* entry: from version_to_keep() */
static void replace_service(struct loader *l, const char *name, const struct service_entry *entry)
{
	CLEANUP(free_p) char *object = xfmt("Service %s", name);

	(void)undefine(l, object);
	for (size_t number = 1;; number++) {
		CLEANUP(free_p) char *slice = xfmt("EndpointSlice %s" SHORT_SLICE_MARK "%zu", name, number);

		if (!undefine(l, slice))
			break;
	}
	if (!entry)
		return;
	l->keeps_used = true;
	claims_add(l->file, entry->service, true);
	keep_object(l, &(struct change){ .kind = CHANGE_SERVICE, .service = entry->service });
	for (size_t i = 0; i < entry->slices.n; i++)
		keep_object(l, &(struct change){ .kind = CHANGE_SLICE, .slice = entry->slices.v[i] });
}

static bool is_placed(const void *placed, const void *name)
{
	return strcmp(((const struct placed_service *)placed)->name, name) == 0;
}

/* The Services of the text. */
struct edits {
	struct loader *l;
	struct map by_name; /* struct placed_service */
	bool would_cut;
};

/* Only a Service's first reason is reported. False: the text does not have it. */
static bool blame(struct edits *e, const char *name, const char *reason)
{
	struct placed_service *placed = map_find(&e->by_name, name, strlen(name), is_placed);

	if (placed && !placed->harm)
		placed->harm = arena_strdup(e->l->arena, reason);
	return placed;
}

static void hold(struct loader *l, const struct placed_service *placed)
{
	const struct service_entry *entry = version_to_keep(l, placed->name);
	const char *key = strncmp(placed->name, "default/", 8) == 0 ? placed->name + 8 : placed->name;
	CLEANUP(free_p) char *path = placed->is_short ? xfmt("services.%s" DOCUMENT_AT_KEY, key) : xstrdup("spec");
	CLEANUP(free_p) char *what =
		xfmt("Service %s: %s%s", placed->name, placed->harm, entry ? "; its last good version stays in use" : "");

	loader_report(l, &placed->spot, path, what, placed->name);
	l->n_short_mistakes++; /* it hides no other Service */
	replace_service(l, placed->name, entry);
}

static void find_taken_keys(struct edits *e)
{
	struct manifest_file *file = e->l->file;
	char vs[VS_TEXT];

	for (const struct claim *claim = file->claims.own; claim; claim = claim->next_in_list) {
		const struct claim *holder = claims_find_holder(file->claims.all, e->l->sink->model, claim);
		CLEANUP(free_p) char *reason = NULL;

		if (!holder)
			continue;
		reason = xfmt("%s is in use by %s, of %s. Choose another address, port or mark, or remove it there",
			      vs_format(&claim->key, vs), holder->service, holder->file->title);
		(void)blame(e, claim->service, reason);
		claims_refuse(file, claim);
	}
}

/* A copy of the Service in another file does not keep the key. */
static bool is_given_up(const struct manifest_file *file, const char *name, const struct vs_key *key)
{
	for (const struct claim *claim = claims_on(file->claims.all, key); claim; claim = claim->next)
		if (claim->file == file || strcmp(claim->service, name) != 0)
			return false;
	return true;
}

static bool is_new_here(const struct loader *l, const struct claim *claim)
{
	return claim->file == l->file && !service_has_key(in_use(l, claim->service), &claim->key);
}

static bool follows_site_mark(const struct claim *claim, const char *name, const struct service *was, const struct vs_key *mark)
{
	if (vs_mark(&claim->key) || claim->key.ip.family != mark->ip.family)
		return false;
	return strcmp(claim->service, name) == 0 ||
	       (was->role_ips && (ip_equal(&claim->key.ip, &was->role_ips[0]) || ip_equal(&claim->key.ip, &was->role_ips[1])));
}

/* IPVS prefers the key that the Service gives up, so that could not drain. Returns whether the text has a successor for it. */
static bool blame_successors(struct edits *e, const char *name, const struct service *was, const struct vs_key *key)
{
	const struct file_claims *claims = &e->l->file->claims;
	const struct vs_key all_ports = { key->ip, key->proto, 0 };
	bool found = false;

	if (vs_kind(key) == KEY_ONE_PORT)
		for (const struct claim *claim = claims_on(claims->all, &all_ports); claim; claim = claim->next)
			found |= is_new_here(e->l, claim) && blame(e, claim->service, TO_ALL_PORTS);
	if (vs_kind(key) == KEY_MARK && !was->n_marked)
		for (const struct claim *claim = claims->own; claim; claim = claim->next_in_list)
			found |= follows_site_mark(claim, name, was, key) && is_new_here(e->l, claim) &&
				 blame(e, claim->service, FROM_SITE_MARK);
	return found;
}

/* If the text lacks the Service, removals.h keeps it. */
static void find_cuts_of(struct edits *e, const char *name)
{
	const struct service *was = in_use(e->l, name);

	for (size_t i = 0; was && i < service_n_keys(was); i++) {
		const struct vs_key key = service_key(was, i);

		if (!is_given_up(e->l->file, name, &key) || !blame_successors(e, name, was, &key))
			continue;
		(void)blame(e, name, vs_mark(&key) ? FROM_SITE_MARK : TO_ALL_PORTS);
		e->would_cut = true;
	}
}

static void find_cuts_of_missing(void *ctx, const struct change *earlier, bool used)
{
	CLEANUP(free_p) char *object = used && earlier->service ? change_object(earlier) : NULL;
	struct edits *e = ctx;

	if (object && !loader_find(e->l, object))
		find_cuts_of(e, object + strlen("Service "));
}

bool manifest_hold_harmful_edits(struct loader *l)
{
	const struct claims *all = l->file->claims.all;
	const bool was_sound = !manifest_file_has_mistake(l->file);
	struct edits e = { .l = l };
	const struct change *def;

	claims_clear(l->file);
	if (!all || l->file->text == TEXT_UNUSABLE)
		return false;
	MAP_EACH(&l->defs, def)
		if (def->service)
			claims_add(l->file, def->service, false);
	if (!all->has_past)
		return was_sound;
	claims_inherit(l->file);
	for (size_t i = 0; i < l->services.n; i++)
		map_add(&e.by_name, l->services.v[i].name, strlen(l->services.v[i].name), &l->services.v[i]);
	find_taken_keys(&e);
	if (all->has_started) {
		model_list_each(&l->file->list, find_cuts_of_missing, &e);
		for (size_t i = 0; i < l->services.n; i++)
			find_cuts_of(&e, l->services.v[i].name);
	}
	for (size_t i = 0; i < l->services.n; i++)
		if (l->services.v[i].harm)
			hold(l, &l->services.v[i]);
	map_fini(&e.by_name);
	return was_sound && !e.would_cut;
}
