/* The transitions, in the order of the table in machine.h. */
#include "ownership/machine.h"

#include <errno.h>
#include <string.h>

#define X(id, word) word,
static const char *const state_words[] = { OWNERSHIP_STATES(X) };
#undef X

#define X(id, word, text) { word, text },
static const struct {
	const char *word, *text;
} reasons[] = { OWNERSHIP_REASONS(X) };
#undef X

struct next {
	enum ownership_state state;
	enum ownership_reason reason;
};

static bool is_labelled_back(const struct ownership_facts *f)
{
	return f->claims && f->claims->back;
}

static bool proxy_serves(const struct ownership_facts *f)
{
	return f->proxy == PROXY_WORKS && !f->shadowed;
}

/* From NEW, WATCHING and YIELDED. Without the API server, sluice could not serve either. */
static struct next from_watching(enum ownership_state state, const struct ownership_facts *f, int64_t waited_ms)
{
	const struct kube_claims *claims = f->claims;
	bool given;

	if (f->proxy == PROXY_WORKS)
		return (struct next){ state == STATE_NEW ? STATE_WATCHING : state, REASON_PROXY_WORKS };
	if (!claims)
		return (struct next){ state, REASON_NO_ANSWER };
	if (claims->back)
		return (struct next){ state == STATE_YIELDED ? STATE_WATCHING : state, REASON_BACK };
	given = claims->given || claims->left_out || f->if_alone;
	if (given && !*claims->claimant && f->proxy == PROXY_ABSENT)
		return (struct next){ STATE_SERVING, REASON_GIVEN };
	if ((given || state == STATE_YIELDED) && waited_ms >= OWNERSHIP_GRACE_MS)
		return (struct next){ STATE_STANDING_IN, given ? REASON_GIVEN : REASON_SERVED_BEFORE };
	if (*claims->claimant || f->proxy == PROXY_FAILS)
		return (struct next){ state, REASON_EXPECTED };
	if (state == STATE_YIELDED)
		return (struct next){ state, REASON_UNSURE };
	if (state == STATE_WATCHING)
		return (struct next){ state, REASON_NOT_GIVEN };
	if (claims->avoided)
		return (struct next){ state, REASON_AVOIDED };
	if ((f->rules && waited_ms < OWNERSHIP_UNSURE_MS) || (claims->unsure && f->unsure_ms < OWNERSHIP_UNSURE_MS))
		return (struct next){ state, REASON_UNSURE };
	return (struct next){ STATE_SERVING, REASON_ALONE };
}

static struct next from_restarted(const struct ownership *o, const struct ownership_facts *f)
{
	if (f->proxy == PROXY_WORKS)
		return (struct next){ STATE_YIELDING, REASON_PROXY_WORKS };
	if (o->proxy_wrote)
		return (struct next){ STATE_YIELDING, REASON_EXPECTED };
	return (struct next){ STATE_SERVING, REASON_SERVED_BEFORE };
}

static struct next from_serving(const struct ownership *o, const struct ownership_facts *f)
{
	if (is_labelled_back(f))
		return (struct next){ STATE_HANDING_BACK, REASON_BACK };
	if (o->proxy_wrote)
		return (struct next){ STATE_YIELDING, REASON_EXPECTED };
	return (struct next){ STATE_SERVING, o->reason };
}

static struct next from_standing_in(const struct ownership *o, const struct ownership_facts *f, int64_t served_ms)
{
	if (served_ms >= OWNERSHIP_HOLD_MS && o->proxy_wrote)
		return (struct next){ STATE_YIELDING, REASON_EXPECTED };
	if (served_ms >= OWNERSHIP_HOLD_MS && f->claims && !f->claims->back)
		return (struct next){ STATE_SERVING, o->reason };
	return (struct next){ STATE_STANDING_IN, o->reason };
}

static struct next from_yielding(const struct ownership_facts *f, int64_t waited_ms)
{
	if (is_labelled_back(f))
		return (struct next){ STATE_HANDING_BACK, f->proxy == PROXY_WORKS ? REASON_PROXY_WORKS : REASON_BACK };
	if (proxy_serves(f))
		return (struct next){ STATE_YIELDED, REASON_PROXY_WORKS };
	if (waited_ms >= (f->proxy == PROXY_ABSENT ? OWNERSHIP_PORT_MS : OWNERSHIP_GRACE_MS))
		return (struct next){ STATE_STANDING_IN, REASON_SERVED_BEFORE };
	return (struct next){ STATE_YIELDING, f->proxy == PROXY_WORKS ? REASON_PROXY_WORKS : REASON_EXPECTED };
}

static struct next from_handing_back(const struct ownership_facts *f, int64_t waited_ms)
{
	if (proxy_serves(f))
		return (struct next){ STATE_WATCHING, REASON_PROXY_WORKS };
	if (f->claims && !f->claims->back && f->proxy == PROXY_ABSENT && waited_ms >= OWNERSHIP_PORT_MS)
		return (struct next){ STATE_SERVING, REASON_SERVED_BEFORE };
	if (waited_ms >= OWNERSHIP_GRACE_MS)
		return (struct next){ STATE_STANDING_IN, REASON_SERVED_BEFORE };
	return (struct next){ STATE_HANDING_BACK, f->proxy == PROXY_WORKS ? REASON_PROXY_WORKS : REASON_BACK };
}

/* However late it is, the daemon then stops following, and the hand-over is tried. */
static bool has_just_begun_to_work(const struct ownership *o, const struct ownership_facts *f)
{
	const enum ownership_mode mode = ownership_mode(o);

	return f->proxy == PROXY_WORKS && (mode == MODE_LENDS_PORT || mode == MODE_LEAVES);
}

static struct next decide(const struct ownership *o, const struct ownership_facts *f, int64_t elapsed_ms)
{
	if (has_just_begun_to_work(o, f))
		return (struct next){ o->state, REASON_PROXY_WORKS };
	switch (o->state) {
	case STATE_NEW:
	case STATE_WATCHING:
	case STATE_YIELDED:
		return from_watching(o->state, f, elapsed_ms);
	case STATE_RESTARTED:
		return from_restarted(o, f);
	case STATE_SERVING:
		return from_serving(o, f);
	case STATE_STANDING_IN:
		return from_standing_in(o, f, elapsed_ms);
	case STATE_YIELDING:
		return from_yielding(f, elapsed_ms);
	case STATE_HANDING_BACK:
		return from_handing_back(f, elapsed_ms);
	}
	abort();
}

void ownership_step(struct ownership *o, const struct ownership_facts *facts, struct mono now)
{
	const bool served = ownership_serves(o->state) || o->state == STATE_RESTARTED;
	struct next next;

	o->proxy_wrote = o->proxy_wrote || facts->rules_written;
	next = decide(o, facts, now.ms - o->since.ms);
	if (!ownership_serves(next.state) && (served || proxy_serves(facts))) {
		o->since = now;
		o->proxy_wrote = false;
	} else if (ownership_serves(next.state) && !served) {
		o->since = now;
		/* A kube-proxy that was only just too late gets another chance: it may not write again for an hour. */
		o->proxy_wrote = o->proxy_wrote && facts->proxy != PROXY_ABSENT;
	}
	o->state = next.state;
	o->reason = next.reason;
}

void ownership_restart(struct ownership *o)
{
	if (ownership_serves(o->state))
		o->state = STATE_RESTARTED;
}

bool ownership_serves(enum ownership_state state)
{
	return state == STATE_SERVING || state == STATE_STANDING_IN;
}

enum ownership_mode ownership_mode(const struct ownership *o)
{
	if (ownership_serves(o->state))
		return MODE_SERVES;
	if (o->state == STATE_YIELDING && o->reason != REASON_PROXY_WORKS)
		return MODE_LENDS_PORT;
	if (o->state == STATE_HANDING_BACK && o->reason != REASON_PROXY_WORKS)
		return MODE_LEAVES;
	return MODE_WATCHES;
}

bool ownership_in_transit(enum ownership_state state)
{
	return state == STATE_RESTARTED || state == STATE_YIELDING || state == STATE_HANDING_BACK;
}

const char *ownership_state_word(enum ownership_state state)
{
	return state_words[state];
}

int ownership_state_parse(const char *word, enum ownership_state *ret)
{
	for (size_t i = 0; i < ARRAY_SIZE(state_words); i++)
		if (strcmp(word, state_words[i]) == 0) {
			*ret = (enum ownership_state)i;
			return 0;
		}
	return -EINVAL;
}

const char *ownership_reason_word(enum ownership_reason reason)
{
	return reasons[reason].word;
}

const char *ownership_reason_text(enum ownership_reason reason)
{
	return reasons[reason].text;
}
