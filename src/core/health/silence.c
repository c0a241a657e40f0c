/* A map by address and port. A backend that is not watched has no entry. */
#include "core/health/silence.h"

#define SHOWN_MS (SILENCE_ROUND_GAP_MS + 2000) /* a round takes a second */

static const struct silence unknown = { .since = { -1 }, .ignored_at = { -1 }, .heard_at = { -1 } };

static bool is_at(const void *silence, const void *at)
{
	return rs_same(&((const struct silence *)silence)->at, at);
}

static struct silence *find(const struct silences *all, const struct rs_key *rs)
{
	const struct rs_key at = rs_first(rs);

	return map_find(&all->backends, &at, sizeof(at), is_at);
}

struct silence *silence_hold(struct silences *all, const struct rs_key *rs)
{
	struct silence *silence = find(all, rs);

	if (!silence) {
		silence = xmalloc(sizeof(*silence));
		*silence = unknown;
		silence->at = rs_first(rs);
		map_add(&all->backends, &silence->at, sizeof(silence->at), silence);
	}
	silence->holders++;
	return silence;
}

void silence_release(struct silences *all, struct silence *silence)
{
	if (--silence->holders)
		return;
	map_remove(&all->backends, &silence->at, sizeof(silence->at), silence);
	free(silence);
}

const struct silence *silence_of(const struct silences *all, const struct rs_key *rs)
{
	const struct silence *silence = find(all, rs);

	return silence ? silence : &unknown;
}

void silence_heard(struct silence *silence, struct mono now)
{
	if (mono_set(silence->since))
		silence->heard_at = now;
	silence->since = silence->ignored_at = MONO_NEVER;
}

void silences_heard(struct silences *all, const struct rs_key *rs, struct mono now)
{
	struct silence *silence = find(all, rs);

	if (silence)
		silence_heard(silence, now);
}

bool silence_is_shown(const struct silence *silence, struct mono now)
{
	return mono_set(silence->since) && mono_set(silence->ignored_at) && now.ms - silence->ignored_at.ms <= SHOWN_MS;
}
