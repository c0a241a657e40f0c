/* The list of what the checks have found. */
#include "core/doctor/doctor.h"

#include "base/text.h"

#include <string.h>

const char *doctor_level_word(enum doctor_level level)
{
	static const char *const words[] = {
#define X(id, word) word,
		DOCTOR_LEVELS(X)
#undef X
	};

	return words[level];
}

void findings_add(struct findings *findings, enum doctor_level level, char *entry, char *found, char *advice)
{
	*vec_push(&findings->rows) = (struct finding){ level, entry, found, advice, NULL };
}

void findings_name(struct findings *findings, const char *id)
{
	findings->rows.v[findings->rows.n - 1].id = id;
}

void findings_fini(struct findings *findings)
{
	for (size_t i = 0; i < findings->rows.n; i++) {
		free(findings->rows.v[i].entry);
		free(findings->rows.v[i].found);
		free(findings->rows.v[i].advice);
	}
	free(findings->rows.v);
	*findings = (struct findings){ 0 };
}

bool findings_have(const struct findings *findings, const char *entry, enum doctor_level level)
{
	for (size_t i = 0; i < findings->rows.n; i++)
		if (findings->rows.v[i].level == level && strcmp(findings->rows.v[i].entry, entry) == 0)
			return true;
	return false;
}

void findings_take(struct findings *all, enum doctor_level level, struct findings *ret)
{
	for (size_t i = 0; i < all->rows.n; i++) {
		struct finding *f = &all->rows.v[i];

		if (f->level != level || findings_have(ret, f->entry, level))
			continue;
		findings_add(ret, f->level, TAKE(f->entry), TAKE(f->found), TAKE(f->advice));
		findings_name(ret, f->id);
	}
	findings_fini(all);
}

void findings_explain_options(struct findings *findings, const char *sentence)
{
	for (size_t i = 0; i < findings->rows.n; i++) {
		char **advice = &findings->rows.v[i].advice;

		if (*advice && (strstr(*advice, "sluice run --") || strstr(*advice, "run sluice with --"))) {
			CLEANUP(free_p) char *first = TAKE(*advice);

			*advice = xfmt("%s. %s", first, sentence);
		}
	}
}
