/* Says what is wrong with the files of a set, and what that hides. Only reads. */
#include "source/files/set_parts.h"

#include <string.h>

#define MISTAKES_MAX 100 /* to be shown */

static int by_place(const void *a, const void *b)
{
	const struct source_mistake *x = a, *y = b;

	if (x->kind != y->kind)
		return x->kind == PROBLEM_FILE ? -1 : 1;
	return strcmp(x->place, y->place);
}

/* It may define objects of which not even the names are known. */
static bool hides_objects(const struct manifest_file *file)
{
	return ((file->text == TEXT_UNUSABLE || file->error) && !file->list.complete) || file->list.unnamed;
}

void manifest_set_mistakes(const struct manifest_set *set, void (*each)(void *ctx, const struct source_mistake *mistake),
			   void *ctx)
{
	VEC(struct source_mistake) list = { 0 };
	const struct manifest_file *file;

	if (set->doubts)
		each(ctx, &(struct source_mistake){ NULL, set->dir_shown, set->doubt, .kind = PROBLEM_FILE });
	for (size_t i = 0; i < set->unread.n; i++)
		*vec_push(&list) = (struct source_mistake){ NULL, set->unread.v[i].place, set->unread.v[i].what, PROBLEM_FILE,
							    !manifest_set_has_files(set, set->unread.v[i].rel) };
	MAP_EACH(&set->files, file)
		for (size_t i = 0; i < file->mistakes.n && !file->list.lost; i++) {
			const struct manifest_mistake *m = &file->mistakes.v[i];

			*vec_push(&list) = (struct source_mistake){ m->service, m->place, m->what, m->kind, hides_objects(file) };
		}
	if (list.n)
		qsort(list.v, list.n, sizeof(*list.v), by_place);
	for (size_t i = 0; i < list.n && i < MISTAKES_MAX; i++)
		each(ctx, &list.v[i]);
	free(list.v);
}

bool manifest_set_partial(const struct manifest_set *set)
{
	const struct manifest_file *file;

	MAP_EACH(&set->files, file)
		if (hides_objects(file))
			return true;
	for (size_t i = 0; i < set->unread.n; i++)
		if (!manifest_set_has_files(set, set->unread.v[i].rel))
			return true;
	return false;
}

const char *manifest_set_unsaved(const struct manifest_set *set)
{
	return *set->saved.failure.text ? set->saved.failure.text : NULL;
}

const struct last_good *manifest_set_saved(const struct manifest_set *set)
{
	return &set->saved;
}

bool manifest_set_uses_saved(const struct manifest_set *set)
{
	const struct manifest_file *file;

	MAP_EACH(&set->files, file)
		if (file->recalled && manifest_file_holds_back(file))
			return true;
	return false;
}
