/* Writes the doctor's findings as text and as JSON. */
#include "cli/doctor_text.h"

#include "cli/table.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>

#define LEVEL_WIDTH 9 /* of the longest level, and two blanks */

static const struct table_column columns[] = { { "", false }, { "", false } };

/* Cuts a line of at most width characters off *text, at a blank if there is one. owned: free(). */
static char *take_line(const char **text, size_t width)
{
	size_t n = strlen(*text), cut = width;
	char *line;

	while (n > width && cut && (*text)[cut] != ' ')
		cut--;
	if (n > width)
		n = cut ? cut : width;
	line = xfmt("%.*s", (int)n, *text);
	*text += n;
	*text += strspn(*text, " ");
	return line;
}

/* Adds text to the second column, wrapped to as many rows as it needs. Only the first row shows the level. */
static void add_lines(struct table *table, const char *level, const char *text, size_t width)
{
	do {
		CLEANUP(free_p) char *line = take_line(&text, width - LEVEL_WIDTH);

		table_row(table, (const char *[]){ level, line });
		level = NULL;
	} while (*text);
}

size_t doctor_count(const struct findings *findings, enum doctor_level level)
{
	size_t n = 0;

	for (size_t i = 0; i < findings->rows.n; i++)
		n += findings->rows.v[i].level == level;
	return n;
}

void doctor_text(const struct findings *findings, size_t width, struct text *ret)
{
	struct table table = { .columns = columns, .n_columns = ARRAY_SIZE(columns) };
	size_t problems = doctor_count(findings, DOCTOR_PROBLEM), warnings = doctor_count(findings, DOCTOR_WARNING);

	for (size_t i = 0; i < findings->rows.n; i++) {
		const struct finding *f = &findings->rows.v[i];
		CLEANUP(free_p) char *found = xfmt("%s: %s", f->entry, f->found);
		CLEANUP(free_p) char *advice = f->advice ? xfmt("-> %s", f->advice) : NULL;

		add_lines(&table, doctor_level_word(f->level), found, width);
		if (advice)
			add_lines(&table, NULL, advice, width);
	}
	table_format(&table, false, ret);
	table_fini(&table);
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
