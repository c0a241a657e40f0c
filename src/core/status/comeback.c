/* The words of a backend's way back into service. */
#include "core/status/comeback.h"

static const char *const state_words[] = { COMEBACK_STATES(AS_WORD) };
static const char *const test_words[] = { COMEBACK_TESTS(AS_WORD) };

const char *comeback_state_word(enum comeback_state state)
{
	return state_words[state];
}

enum comeback_state comeback_state_of(const char *word)
{
	for (size_t i = 0; i < ARRAY_SIZE(state_words); i++)
		if (strcmp(word, state_words[i]) == 0)
			return (enum comeback_state)i;
	return COMEBACK_SPARE;
}

const char *comeback_test_word(enum comeback_test test)
{
	return test_words[test];
}

enum comeback_test comeback_test_of(const char *word)
{
	for (size_t i = 0; i < ARRAY_SIZE(test_words); i++)
		if (strcmp(word, test_words[i]) == 0)
			return (enum comeback_test)i;
	return TEST_NONE;
}
