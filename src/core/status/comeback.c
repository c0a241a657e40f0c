/* The words of a backend's way back into service. */
#include "core/status/comeback.h"

const char *comeback_state_word(enum comeback_state state)
{
	static const char *const words[] = { COMEBACK_STATES(AS_WORD) };

	return words[state];
}

const char *comeback_test_word(enum comeback_test test)
{
	static const char *const words[] = { COMEBACK_TESTS(AS_WORD) };

	return words[test];
}
