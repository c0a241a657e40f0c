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

void backend_state_add(struct backend_state *sum, const struct backend_state *part)
{
	if (part->use > sum->use)
		sum->use = part->use;
	sum->unsure |= part->unsure;
	sum->keeps_clients |= part->keeps_clients;
	sum->is_listed |= part->is_listed;
	sum->needs_lookup |= part->needs_lookup;
	drain_progress_add(&sum->progress, part->progress);
}

struct drain_progress backend_state_progress(const struct backend_state *state)
{
	struct drain_progress progress = state->progress;

	if (state->use != BACKEND_OUT)
		progress.hold = HOLD_IN_SERVICE;
	else if (progress.hold == HOLD_NONE && !backend_state_reached(state, CONDITION_DRAINED, 0))
		progress.hold = HOLD_CHECKING;
	return progress;
}

bool backend_state_reached(const struct backend_state *state, enum condition until, uint64_t version)
{
	if (state->unsure || (state->version && state->version < version))
		return false;
	if (state->use != BACKEND_OUT || state->keeps_clients || state->progress.hold == HOLD_FOREIGN)
		return false;
	return until == CONDITION_QUIET || state->progress.hold == HOLD_NONE;
}
