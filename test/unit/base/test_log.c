#include "test/unit/support/unit.h"

#include "base/log.h"
#include "base/text.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* Standard error goes to a file, until back(). */
static FILE *catch(int *ret_was)
{
	FILE *to = tmpfile();

	*ret_was = dup(STDERR_FILENO);
	assert_non_null(to);
	assert_true(dup2(fileno(to), STDERR_FILENO) >= 0);
	return to;
}

static void back(FILE *to, int was)
{
	assert_true(dup2(was, STDERR_FILENO) >= 0);
	close(was);
	rewind(to);
}

/* The next line on standard error as JSON. */
static json_t *line_of(const char *message)
{
	int was;
	FILE *to = catch(&was);
	json_t *line;

	log_warn("%s", message);
	back(to, was);
	line = json_loadf(to, 0, NULL);
	assert_int_equal(fclose(to), 0);
	return line;
}

static void each_line_is_an_object(void **state)
{
	static const struct {
		const char *message, *msg;
	} cases[] = {
		{ "drain verdict=keep active=1", "drain verdict=keep active=1" },
		{ "a \"quoted\" \\ word\nand\ttab\x7f", "a \"quoted\" \\ word and tab " },
		{ "gr\xc3\xbc\xc3\x9f \xe2\x82\xac \xf0\x9f\x98\x80", "gr\xc3\xbc\xc3\x9f \xe2\x82\xac \xf0\x9f\x98\x80" },
		{ "\xff \xc3 \xe2\x82 \xed\xa0\x80 \xc0\xaf \xf0\x80\x80\x80", "? ? ?? ??? ?? ????" },
		{ "C1 \xc2\x9b" "2J", "C1  2J" },
		{ "cut\xe2", "cut?" },
		{ "", "" },
	};

	log_json(true);
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		json_t *line = line_of(cases[i].message);

		if (!line)
			fail_msg("\"%s\" gives no JSON", cases[i].message);
		assert_string_equal(json_string_value(json_object_get(line, "msg")), cases[i].msg);
		assert_string_equal(json_string_value(json_object_get(line, "level")), "warn");
		assert_int_equal(strlen(json_string_value(json_object_get(line, "ts"))), strlen("2026-01-02T03:04:05.678Z"));
		json_decref(line);
	}
	log_json(false);
}

static void the_longest_line_fits(void **state)
{
	char message[5000];
	json_t *line;

	memset(message, '"', sizeof(message));
	message[sizeof(message) - 1] = 0;
	log_json(true);
	line = line_of(message);
	log_json(false);
	assert_non_null(line);
	assert_int_equal(json_string_length(json_object_get(line, "msg")), 2047);
	json_decref(line);
}

static long written(FILE *to)
{
	struct stat st;

	assert_int_equal(fstat(fileno(to), &st), 0);
	return (long)st.st_size;
}

static void what_is_held_comes_at_once_and_in_order(void **state)
{
	char line[256];
	long some;
	int was;
	FILE *to = catch(&was);

	log_hold();
	log_info("number 0");
	assert_int_equal(written(to), 0);
	for (int i = 1; i < 2000; i++)
		log_info("number %d", i);
	some = written(to);
	log_release();
	back(to, was);
	assert_true(some > 0); /* it does not grow without end */
	for (int i = 0; i < 2000; i++) {
		CLEANUP(free_p) char *end = xfmt(" info  number %d\n", i);

		assert_non_null(fgets(line, sizeof(line), to));
		assert_non_null(strstr(line, end));
	}
	assert_null(fgets(line, sizeof(line), to));
	assert_int_equal(fclose(to), 0);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_line_is_an_object),
		cmocka_unit_test(the_longest_line_fits),
		cmocka_unit_test(what_is_held_comes_at_once_and_in_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
