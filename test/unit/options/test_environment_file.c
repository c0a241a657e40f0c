/* The words of a variable. test/vm/pair/options.py compares more forms with the real systemd. */
#include "base/text.h"
#include "options/environment_file.h"
#include "test/unit/support/unit.h"

#include <errno.h>
#include <string.h>

/* Each word in angle brackets. owned: free() */
static char *words_of(const char *text, int code)
{
	CLEANUP(text_fini) struct text all = { 0 };
	struct arena *arena = arena_new();
	struct words words = { 0 };
	struct err err;

	assert_int_equal(environment_words(text, "A", arena, &words, &err), code);
	for (size_t i = 0; i < words.list.n; i++)
		text_add(&all, "<%s>", words.list.v[i]);
	free(words.list.v);
	arena_free(arena);
	return xstrdup(text_str(&all));
}

static void the_last_value_is_split(void **state)
{
	static const char *const cases[][2] = {
		{ "", "" },
		{ "A=a\nA=\n", "" },
		{ "A=a\nAB=b\nexport A=c\n#A=d\n;A=e\nA\n", "<a>" },
		{ " A = a  b \r\n", "<a><b>" },
		{ "A=\"a \\\n b\"", "<a><b>" },
		{ "A='a\nb' \"c\"", "<a><bc>" },
		{ "A=\"a 'b c' ''\" # d", "<a><b c><#><d>" },
		{ "A=\"$B\\\\ c\"", "<$B c>" },
		{ "B=\"\nA=a\n\"", "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *words = words_of(cases[i][0], 0);

		assert_string_equal(words, cases[i][1]);
	}
}

static void a_continued_comment_matters_only_before_the_variable(void **state)
{
	CLEANUP(free_p) char *harmless = words_of("#A=\"b \\\n# c\"\nA=a\n", 0), *doubtful = words_of("# b \\\nA=a\n", -EINVAL);

	assert_string_equal(harmless, "<a>");
	assert_string_equal(doubtful, "<a>");
}

static void any_word_survives_quoting(void **state)
{
	static const char alphabet[] = "a \t\n'\"\\$#=;";
	unsigned seed = 1;

	for (int round = 0; round < 2000; round++) {
		CLEANUP(text_fini) struct text text = { 0 }, expected = { 0 };
		CLEANUP(free_p) char *words = NULL;

		text_add(&text, "A=\"");
		text_add(&expected, "<");
		for (int n = 1 + rand_r(&seed) % 6; n > 0; n--) {
			const char c = alphabet[(size_t)rand_r(&seed) % strlen(alphabet)];

			text_add(&text, "\\\\%s%c", strchr("\"\\", c) ? "\\" : "", c);
			text_add(&expected, "%c", c);
		}
		text_add(&text, "\"\n");
		text_add(&expected, ">");
		words = words_of(text.s, 0);
		assert_string_equal(words, expected.s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_last_value_is_split),
		cmocka_unit_test(a_continued_comment_matters_only_before_the_variable),
		cmocka_unit_test(any_word_survives_quoting),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
