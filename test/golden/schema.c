/* golden_schema FRAME: prints deploy/sluice.schema.json, which is FRAME with the settings of a Service added.
 *
 * The schema may accept a wrong value, but must not reject a right one. So the patterns are wider than sluice's parsers, and a
 * syntax that has neither words nor a row in shapes[] takes any scalar. */
#include "base/text.h"
#include "decode/object/object.h"
#include "decode/object/syntax.h"
#include "decode/object/typed.h"

#include <ctype.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define NUMBER "[+]?[0-9][0-9_.]*"
#define DURATION "[0-9.]+|([0-9.]+ *[a-z]+ *)+"

/* What a syntax's function accepts. */
static const struct shape {
	const struct syntax *syntax;
	const char *words;    /* a list for typed_is() */
	const char *pattern;  /* for other strings; in lower case, and without escapes */
	int least, most;      /* of a bare number; most is 0 if there is none */
	const char *examples; /* for completion, with blanks between them */
} shapes[] = {
	{ &a_scheduler, .pattern = "[0-9a-z_.-]+", .examples = "rr wrr lc wlc sed nq sh mh fo" },
	{ &a_flags, "none", "([ ,]*(sh|mh)-(port|fallback))+,?", .examples = "sh-port mh-port none" },
	{ &a_ramp, TYPED_NONE, DURATION, 0, SLOW_START_MAX_MS / 1000, "60s none" },
	{ &a_limit, TYPED_NONE, DURATION, 0, INT32_MAX, "30s none" },
	{ &a_span, NULL, DURATION, 0, 120, "5s 500ms" },
	{ &a_check, TYPED_NONE, "(tcp|https?|udp|dns)( *[:/].*)?|script *://[^./ ][^/ ]* *|[:/].*",
	  .examples = "tcp http://:80/healthz dns udp script://db none" },
	{ &a_status, NULL, "[2-5]([0-9, -]|x)+", 200, 599, "200 200-299" },
	{ &a_count, NULL, NUMBER, 1, CHECK_TIMES_MAX, NULL },
	{ &a_port, NULL, NUMBER, 1, UINT16_MAX, NULL },
	{ &a_check_first, .words = TYPED_YES " " TYPED_NO },
	{ &a_udp_drain, .words = TYPED_YES " " TYPED_NO },
	{ &a_last_resort, "keep refuse backup-or-refuse", .examples = "keep refuse backup-or-refuse" },
};

/* The only setting that is no annotation. It has the values of slow-start. */
static const struct service_setting persistence = { "persistence", &a_ramp, "none",
						    "A client stays with its server for this long after its last connection." };

static void set(json_t *object, const char *key, json_t *value)
{
	if (json_object_set_new(object, key, value) != 0)
		abort();
}

static json_t *split(const char *words)
{
	json_t *list = json_array();

	for (size_t n; *words; words += n + (words[n] == ' ')) {
		n = strcspn(words, " ");
		json_array_append_new(list, json_stringn(words, n));
	}
	return list;
}

/* JSON Schema has no flag for that. */
static void add_in_any_case(struct text *text, const char *pattern)
{
	for (const char *c = pattern; *c; c++) {
		if (strncmp(c, "a-z", 3) == 0) {
			text_add(text, "A-Za-z");
			c += 2;
		} else if (islower((unsigned char)*c)) {
			text_add(text, "[%c%c]", toupper((unsigned char)*c), *c);
		} else {
			text_add(text, "%c", *c);
		}
	}
}

static json_t *pattern_of(const struct shape *shape)
{
	CLEANUP(text_fini) struct text text = { 0 };
	CLEANUP(free_p) char *words = xstrdup(shape->words ? shape->words : "");

	for (char *blank = words; (blank = strchr(blank, ' '));)
		*blank = '|';
	add_in_any_case(&text, words);
	if (shape->pattern) {
		text_add(&text, "%s", *words ? "|" : "");
		add_in_any_case(&text, shape->pattern);
	}
	return json_sprintf("^\\s*(%s)\\s*$", text_str(&text));
}

/* sluice reads each scalar as text, but an editor sees numbers and booleans. */
static json_t *scalar_of_shape(const struct shape *shape)
{
	const char *words = shape->words ? shape->words : "";
	const bool is_switch = typed_is("true", words);
	json_t *types = split("string"), *schema = json_pack("{s:o, s:o}", "type", types, "pattern", pattern_of(shape));

	set(schema, "patternErrorMessage", json_sprintf("Must be %s.", shape->syntax->text));
	if (typed_is("false", words)) {
		json_array_append_new(types, json_string("boolean"));
		if (!is_switch)
			set(schema, "not", json_pack("{s:b}", "const", true));
	}
	if (shape->most || is_switch) {
		json_array_append_new(types, json_string("number"));
		set(schema, "minimum", json_integer(shape->least));
		set(schema, "maximum", json_integer(is_switch ? 1 : shape->most));
	}
	if (shape->examples && !is_switch)
		set(schema, "examples", split(shape->examples));
	return schema;
}

static json_t *scalar_of(const struct syntax *syntax)
{
	CLEANUP(text_fini) struct text words = { 0 }, examples = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(shapes); i++)
		if (shapes[i].syntax == syntax)
			return scalar_of_shape(&shapes[i]);
	if (syntax->parse)
		return json_pack("{s:o}", "type", split("string number boolean"));
	for (size_t i = 0; i < ARRAY_SIZE(syntax->words) && syntax->words[i]; i++) {
		text_add(&words, "%s%s", i ? " " : "", syntax->words[i]);
		text_add(&examples, "%.*s ", (int)strcspn(syntax->words[i], " "), syntax->words[i]);
	}
	return scalar_of_shape(&(struct shape){ syntax, text_str(&words), .examples = text_str(&examples) });
}

static json_t *description_of(const struct service_setting *setting)
{
	CLEANUP(text_fini) struct text text = { 0 };
	const char *help = setting->help;

	for (const char *prefix; (prefix = strstr(help, ANNOTATION_PREFIX)); help = prefix + strlen(ANNOTATION_PREFIX))
		text_add(&text, "%.*s", (int)(prefix - help), help);
	text_add(&text, "%s\nValue: %s.", help, setting->syntax->text);
	if (setting->standard)
		text_add(&text, "\nDefault: %s%s.", *setting->standard == '-' ? "set by " : "", setting->standard);
	return json_string(text_str(&text));
}

static json_t *schema_of(const struct service_setting *setting)
{
	json_t *schema = json_pack("{s:o}", "description", description_of(setting));

	json_object_update_new(schema, scalar_of(setting->syntax));
	if (setting->syntax->list) {
		json_array_append_new(json_object_get(schema, "type"), json_string("array"));
		set(schema, "items", scalar_of(setting->syntax));
	}
	return schema;
}

int main(int argc, char **argv)
{
	json_error_t error = { .text = "usage: golden_schema FRAME" };
	json_t *schema = argc == 2 ? json_load_file(argv[1], JSON_REJECT_DUPLICATES, &error) : NULL, *properties;
	struct service_setting setting;
	bool written;

	if (!schema || json_unpack_ex(schema, &error, 0, "{s:{s:{s:o}}}", "definitions", "service", "properties", &properties)) {
		(void)fprintf(stderr, "%s\n", error.text);
		json_decref(schema);
		return 1;
	}
	set(properties, persistence.name, schema_of(&persistence));
	for (size_t i = 0; service_setting_at(i, &setting); i++)
		set(properties, setting.name, schema_of(&setting));
	written = json_dumpf(schema, stdout, JSON_INDENT(2)) == 0 && puts("") != EOF;
	json_decref(schema);
	return !written;
}
