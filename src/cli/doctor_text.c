/* Writes the doctor's findings as text and as JSON. */
#include "cli/doctor_text.h"

#include "cli/wrap.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>

#define LEVEL_WIDTH 9 /* of the longest level, and two blanks */

size_t doctor_count(const struct findings *findings, enum doctor_level level)
{
	size_t n = 0;

	for (size_t i = 0; i < findings->rows.n; i++)
		n += findings->rows.v[i].level == level;
	return n;
}

void doctor_text(const struct findings *findings, size_t width, struct text *ret)
{
	size_t problems = doctor_count(findings, DOCTOR_PROBLEM), warnings = doctor_count(findings, DOCTOR_WARNING);

	for (size_t i = 0; i < findings->rows.n; i++) {
		const struct finding *f = &findings->rows.v[i];
		CLEANUP(free_p) char *found = xfmt("%s: %s", f->entry, f->found);

		for (char *c = found; *c; c++) /* names of chains are input, and a terminal obeys control characters */
			if ((unsigned char)*c < 0x20 || (unsigned char)*c >= 0x7f)
				*c = '?';
		text_add(ret, "%-*s", LEVEL_WIDTH, doctor_level_word(f->level));
		text_add_wrapped(ret, found, LEVEL_WIDTH, width);
		text_add(ret, "\n");
		if (f->advice) {
			text_add(ret, "%*s-> ", LEVEL_WIDTH, "");
			wrap_sentence(ret, f->advice, LEVEL_WIDTH + strlen("-> "), width);
			text_add(ret, "\n");
		}
	}
	text_add(ret, "\n%zu problem%s, %zu warning%s\n", problems, problems == 1 ? "" : "s", warnings, warnings == 1 ? "" : "s");
}

json_t *doctor_findings_json(const struct findings *findings)
{
	json_t *checks = json_array();

	for (size_t i = 0; i < findings->rows.n; i++) {
		const struct finding *f = &findings->rows.v[i];

		(void)json_array_append_new(checks, json_pack("{s:s, s:o, s:o, s:o, s:s*}", "level", doctor_level_word(f->level), "subject",
							      status_word(f->entry), "found", status_word(f->found), "advice",
							      f->advice ? status_word(f->advice) : json_null(), "id", f->id));
	}
	return checks;
}

void doctor_json(const struct findings *findings, struct text *ret)
{
	status_add_json(ret, JSON_INDENT(2), json_pack("{s:s, s:I, s:I, s:o}", "version", SLUICE_VERSION,
		"problems", (json_int_t)doctor_count(findings, DOCTOR_PROBLEM), "warnings", (json_int_t)doctor_count(findings, DOCTOR_WARNING), "checks", doctor_findings_json(findings)));
	text_add(ret, "\n");
}
