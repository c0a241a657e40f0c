/* Messages in the words of a short file. */
#include "core/problem/catalogue.h"
#include "test/unit/support/unit.h"

#include <string.h>

static void expect(const char *message, const char *reworded)
{
	struct arena *arena = arena_new();

	assert_string_equal(short_words(message, arena), reworded);
	assert_string_equal(short_words(reworded, arena), reworded); /* `why` rewords some twice */
	arena_free(arena);
}

static void phrases_are_replaced(void **state)
{
	expect("set the annotation sluice/scheduler (sluice/scheduler-flags)", "set `scheduler` (`scheduler-flags`)");
	expect("listed twice, in EndpointSlice web#1 and web#2, and counts once", "listed twice, and counts once");
}

static void other_text_stays(void **state)
{
	const char *const texts[] = { "", "`sluice why sluice/web`", "/etc/sluice/forwarding.yaml", "its EndpointSlice web" };

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		expect(texts[i], texts[i]);
	assert_null(short_words(NULL, NULL));
}

static bool needs_long_objects(enum problem_kind kind)
{
	return kind == PROBLEM_NO_PORT || kind == PROBLEM_ELSEWHERE || kind == PROBLEM_NOT_HERE || kind == PROBLEM_NO_SERVICE ||
	       kind == PROBLEM_WRONG_VALUE;
}

static void no_remedy_names_a_long_object(void **state)
{
	const char *const words[] = { "slice", "label", "annotation", "endpoint", "clusterIP", "sessionAffinity", "sluice/" };
	struct arena *arena = arena_new();

	for (enum problem_kind kind = 0; kind < PROBLEM_KINDS; kind++) {
		CLEANUP(free_p) char *usual = problem_advice_for(kind, "default/web", true);
		const char *advice = short_words(usual, arena);

		for (size_t i = 0; advice && !needs_long_objects(kind) && i < ARRAY_SIZE(words); i++)
			if (strcasestr(advice, words[i]))
				fail_msg("short_words() needs a phrase for: %s", usual);
	}
	arena_free(arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(phrases_are_replaced),
		cmocka_unit_test(other_text_stays),
		cmocka_unit_test(no_remedy_names_a_long_object),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
