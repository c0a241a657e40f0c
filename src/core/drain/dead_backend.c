/* Concludes from conntrack whether a server is dead. A live kernel acknowledges TCP packets within
 * half a second, whatever the program does. */
#include "core/drain/dead_backend.h"

#include "core/model/policy.h"

#define STUCK_S 2          /* unacknowledged for more than a second: conntrack gives whole seconds */
#define ICMP_BURST 6       /* errors that the kernel sends to one client at once, before its limit of one a second */
#define LOOK_MIN_MS 1000
#define LOOK_MAX_MS 10000
#define LOOKS 4            /* looks within the limit */
#define SLACK_MS 100       /* checks of drains come each second, a little early or late */
#define HURRY 8            /* a test takes only a few looks, so they may cost this many times their share */
#define FRESH_MS 3000      /* an older round cannot end a drain: the backend may be back */
#define SILENT_ROUNDS 3    /* at least, because a keepalive may be lost */

struct dead_backend dead_backend_begin(struct mono now)
{
	return (struct dead_backend){ .looked_at = MONO_NEVER, .since = MONO_NEVER, .dead_at = MONO_NEVER,
				      .keepalives = keepalives_begin(now) };
}

static bool is_over(const struct dead_backend *s, int64_t limit_ms, struct mono at)
{
	return mono_set(s->since) && at.ms - s->since.ms >= limit_ms;
}

static int64_t period_ms(const struct dead_backend *s, int64_t limit_ms, struct mono now)
{
	int64_t ms = limit_ms / LOOKS;

	if (ms < LOOK_MIN_MS || (s->waiting && !mono_set(s->since)) || is_over(s, limit_ms, now))
		return LOOK_MIN_MS;
	return ms < LOOK_MAX_MS ? ms : LOOK_MAX_MS;
}

static int64_t longer(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

bool dead_backend_due(const struct dead_backend *s, int64_t limit_ms, int64_t least_ms, bool tests, struct mono now)
{
	const int64_t passed_ms = mono_set(s->looked_at) ? now.ms - s->looked_at.ms : INT64_MAX;
	const struct keepalives *k = &s->keepalives;

	if (limit_ms == LIMIT_NONE || mono_set(s->dead_at))
		return false;
	if (mono_set(k->began) && is_over(s, limit_ms, k->began))
		return passed_ms >= LOOK_MIN_MS - SLACK_MS;
	if (mono_set(k->began)) {
		const int64_t usual_ms = mono_set(s->since) ? period_ms(s, limit_ms, now) : LOOK_MIN_MS;

		return passed_ms >= longer(usual_ms, least_ms / HURRY) - SLACK_MS;
	}
	if (tests && mono_reached(k->next, now))
		return passed_ms >= longer(LOOK_MIN_MS, k->rests ? least_ms : least_ms / HURRY) - SLACK_MS;
	return passed_ms >= least_ms && passed_ms >= period_ms(s, limit_ms, now) && (s->waiting || s->packets[0] != s->packets_then[0]);
}

struct answers {
	uint32_t waiting, stuck; /* clients without an answer; those that have waited too long for one */
	uint32_t ignored;        /* keepalives without an answer */
	bool answered;           /* some client seems to have got one recently: its connection had a packet, and none is open */
	bool lives;              /* a keepalive got one */
};

/* Connections that are closed, or not open yet, prove nothing. */
static void count_flow(const struct keepalives *k, const struct flow *flow, int64_t lately_s, struct answers *answers)
{
	const bool tested = keepalives_was_sent(k, flow);

	if (!flow_is_open(flow))
		return;
	if (tested && !flow->server_quiet) {
		answers->lives = true;
	} else if (flow->unanswered) {
		answers->waiting++;
		answers->stuck += flow->idle_s >= STUCK_S;
	} else if (flow->server_quiet && !flow->picked_up) {
		answers->ignored += tested && !flow->client_quiet;
	} else if (flow->idle_s <= lately_s) {
		answers->answered = true;
	}
}

/* A busy connection always has packets that are not acknowledged yet. So the server is alive if
 * enough packets come back: more than one a second for each waiting client, because IPVS also
 * counts the ICMP errors by which the kernel reports an unreachable server. It counts the prompts of
 * keepalives too, up to two seconds late. */
static bool is_busy(const struct dead_backend *s, uint32_t waiting, struct mono now)
{
	const int64_t seconds = mono_set(s->looked_at) ? (now.ms - s->looked_at.ms) / 1000 + 1 : 0;
	const uint64_t own = mono_set(s->keepalives.began) ? 3 * KEEPALIVES_MAX : 0;

	return seconds && s->packets[1] - s->packets_then[1] > (uint64_t)waiting * (uint64_t)(2 * seconds + ICMP_BURST) + own;
}

static enum keepalives_result result_of(const struct answers *answers, bool silent)
{
	if (answers->lives)
		return KEEPALIVES_ANSWERED;
	if (!answers->ignored)
		return KEEPALIVES_USELESS;
	return silent ? KEEPALIVES_SILENT : KEEPALIVES_DISPUTED;
}

void dead_backend_resume(struct dead_backend *s, int64_t limit_ms, int64_t least_ms, struct mono now)
{
	const int64_t passed_ms = now.ms - s->looked_at.ms, usual_ms = period_ms(s, limit_ms, s->looked_at);

	if (mono_set(s->since) && s->packets[1] != s->packets_then[1] &&
	    passed_ms > 2 * longer(usual_ms, least_ms) + LOOK_MIN_MS)
		s->since = MONO_NEVER;
}

bool dead_backend_check(struct dead_backend *s, const struct flow *flows, size_t n, int64_t limit_ms, struct mono now)
{
	const int64_t lately_s = mono_set(s->since) ? (now.ms - s->since.ms) / 1000 : 0;
	const bool was_dead = mono_set(s->dead_at);
	const struct mono round = s->keepalives.began;
	struct answers answers = { 0 };
	bool silent, just_ignored;

	for (size_t i = 0; i < n; i++)
		count_flow(&s->keepalives, &flows[i], lately_s > STUCK_S ? lately_s : STUCK_S, &answers);
	silent = (answers.waiting || answers.ignored) && !answers.answered && !answers.lives &&
		 !is_busy(s, answers.waiting + answers.ignored, now);
	just_ignored = answers.ignored && now.ms - round.ms <= FRESH_MS;
	if (mono_set(round))
		keepalives_end(&s->keepalives, result_of(&answers, silent), limit_ms, now);
	if (!silent)
		s->since = s->dead_at = MONO_NEVER;
	else if (!mono_set(s->since) && (answers.stuck || answers.ignored))
		s->since = just_ignored ? round : now;
	else if ((answers.stuck && is_over(s, limit_ms, now)) ||
		 (just_ignored && s->keepalives.silent >= SILENT_ROUNDS && is_over(s, limit_ms, round)))
		s->dead_at = now;
	s->waiting = silent;
	s->looked_at = now;
	s->packets_then[0] = s->packets[0];
	s->packets_then[1] = s->packets[1];
	return was_dead != mono_set(s->dead_at);
}
