#include "test/unit/support/unit.h"

#include "base/printable.h"

static const struct {
	const char *text, *replaced, *escaped;
} cases[] = {
	{ "", "", "" },
	{ "a b\\c", "a b\\c", "a b\\c" },
	{ "Û€\xf0\x9f\x98\x80", "Û€\xf0\x9f\x98\x80", "Û€\xf0\x9f\x98\x80" }, /* they have bytes of C1 */
	{ "\033[2J\n\x7f", "_[2J__", "\\u001b[2J\\u000a\\u007f" },
	{ "\xc2\x80-\xc2\x9f.", "_-_.", "\\u0080-\\u009f." },
	{ "\xc2\xa0\xe2\x80\xae\xe2\x80\xac", "\xc2\xa0\xe2\x80\xae\xe2\x80\xac", "\\u00a0\\u202e\\u202c" },
	{ "\x9b \xe4 \xc0\x9b \xe2\x82", "? \xe4 \xc0? \xe2?", "\\x9b \\xe4 \\xc0\\x9b \\xe2\\x82" },
};

static void no_control_character_is_left(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *replaced = xstrdup(cases[i].text), *escaped = printable_escape(cases[i].text);

		printable_replace(replaced, '_');
		assert_string_equal(replaced, cases[i].replaced);
		assert_string_equal(escaped, cases[i].escaped);
	}
}

static void a_rune_is_a_code_point_or_an_invalid_byte(void **state)
{
	assert_int_equal(utf8_rune("ab"), 'a');
	assert_int_equal(utf8_rune("\xc3\xa4"), 0xe4);
	assert_int_equal(utf8_rune("\xe2\x82\xac"), 0x20ac);
	assert_int_equal(utf8_rune("\xf0\x9f\x98\x80"), 0x1f600);
	assert_int_equal(utf8_rune("\xe4z"), 0xe4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_control_character_is_left),
		cmocka_unit_test(a_rune_is_a_code_point_or_an_invalid_byte),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
