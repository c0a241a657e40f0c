/* Is a backend out of use? */
#include "core/drain/backend_state.h"

#include <string.h>

static const char *const words[CONDITIONS] = { "quiet", "drained" };

const char *condition_word(enum condition until)
{
	return words[until];
}

bool condition_parse(const char *word, enum condition *ret)
{
	for (int i = 0; i < CONDITIONS; i++)
		if (strcmp(word, words[i]) == 0) {
			*ret = (enum condition)i;
			return true;
		}
	return false;
}

bool backend_state_reached(const struct backend_state *use, enum condition until, uint64_t version)
{
	const bool late = use->version && use->version < version;

	if (use->unsure || late || use->served || use->keeps_clients)
		return false;
	return until == CONDITION_QUIET || use->progress.hold == HOLD_NONE;
}
