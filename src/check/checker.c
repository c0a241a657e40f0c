/* The backends that are checked, and when. All their timers, and the answers to tcp and http, wait for the next step of one timer of the loop:
 * thousands of checks a second then cost 50 turns of the loop, not thousands. */
#include "check/checker.h"

#include "base/awake.h"
#include "base/descriptors.h"
#include "base/hash.h"
#include "base/log.h"
#include "base/text.h"
#include "base/timer.h"
#include "check/probe.h"
#include "check/queue.h"
#include "check/rise_fall.h"
#include "check/wheel.h"
#include "core/problem/problems.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#define ANSWER_TEXT 64
#define NOT_RUN "cannot check: "
#define MANY 1000     /* http checks a second from which on connections serve two checks; with fewer, that would save less than 1 % of a CPU */
#define QUICK 10      /* an answer is quick within a tenth of the time-out */
/* Checks come late rather than changes: a step begins them only for a part of its time. libcurl takes its time later. */
#define BEGIN_MS (WHEEL_STEP_MS / 2)
#define BEGIN_TLS 20       /* checks by libcurl in one step: 1,000 a second */
#define CLOCK_EVERY 8      /* checks that begin */
#define LATE_MIN_MS 1000   /* a check is late if it has waited for its interval, and at least this long */
#define HURRIED_MS 1000    /* between two checks that a command waits for; ICMP_GAP_MS allows no less */
#define LATE_SHOWN_MS 15000
#define ICMP_GAP_MS 1000   /* Linux sends one address one error in this time (icmp_ratelimit) */

/* A backend of one Service, as the key of a map. Only the first two members are hashed. */
struct checked_key {
	struct rs_key rs;
	uint32_t hash;       /* of service */
	const char *service; /* "namespace/name" */
};
#define CHECKED_KEY_HASHED offsetof(struct checked_key, service)

struct target {
	struct wheel_timer timer; /* the next check, or the time-out of this one; the first member */
	struct queue_entry queued;
	struct checker *checker;
	struct checked_key key; /* service: owned */
	struct arena *texts;    /* of check */
	struct check check;
	struct rise_fall verdict;
	struct mono began;      /* the last check; MONO_NEVER: none yet */
	int64_t lost_ms;        /* of the checker's clock, at that time */
	struct mono passed, failed; /* as in struct checked_result */
	struct mono not_run;    /* since when its checks cannot run; MONO_NEVER: they can */
	struct mono refused_at; /* a client from this node's address got "port unreachable"; MONO_NEVER */
	uint64_t phase;         /* of the interval */
	struct plain_probe *plain; /* the running check; both NULL: none */
	struct tls_probe *tls;
	struct plain_probe *kept;  /* its connection, until the next check; NULL: none */
	char answer[ANSWER_TEXT];
};

struct checker {
	uv_loop_t *loop;
	checker_changed_fn *changed;
	void *ctx;
	struct map targets;
	struct queue queue;
	size_t spare;           /* descriptors beside those of running checks */
	struct awake awake;     /* read in each step */
	struct {
		char *service;  /* NULL: none */
		int64_t ms;
		struct mono at;
	} late;                 /* the longest recent wait in the queue */
	int64_t http_rate;      /* checks in a million seconds */
	uv_timer_t step;
	struct wheel wheel;
	struct mono now;        /* read once in each step: reading the clock for each check takes some percent of its cost */
	struct plain_probes *plain; /* NULL until it is needed */
	struct tls_probes *tls;     /* the same */
	bool any_not_run;       /* false: all checks can run */
};

const char *checked_state_word(enum checked_state state)
{
	static const char *const words[] = { [CHECKED_PASSING] = "passing", [CHECKED_FAILING] = "failing", [CHECKED_UNKNOWN] = "unknown" };

	return words[state];
}

static enum checked_state state_of(const struct target *t)
{
	return t->verdict.failing ? CHECKED_FAILING : t->verdict.known ? CHECKED_PASSING : CHECKED_UNKNOWN;
}

static void plan_next(struct target *t)
{
	wheel_set(&t->checker->wheel, &t->timer, rise_fall_next(&t->verdict, &t->check, t->phase, t->began, t->checker->now));
}

static void tell(const struct target *t, struct mono since, struct mono now)
{
	char rs[RS_TEXT], span[SPAN_TEXT];

	if (t->verdict.failing)
		log_warn("check-fails service=%s backend=%s check=%s: %s", t->key.service, rs_format(&t->key.rs, rs), check_word(t->check.kind), t->answer);
	else
		log_info("check-passes service=%s backend=%s check=%s after=%s: %s", t->key.service, rs_format(&t->key.rs, rs), check_word(t->check.kind),
			 span_format(now.ms - since.ms, span), t->answer);
}

/* A check has ended: plans the next one, and tells a new verdict. */
static void take_answer(struct target *t, enum probe_end end, const char *answer)
{
	struct checker *checker = t->checker;
	struct mono since = t->verdict.since, now = checker->now;
	bool changed = false;

	queue_close(&checker->queue, &t->queued);
	(void)snprintf(t->answer, sizeof(t->answer), "%s%s", end == PROBE_NOT_RUN ? NOT_RUN : "", answer);
	t->passed = end == PROBE_PASSED ? t->began : MONO_NEVER;
	if (end == PROBE_NOT_RUN) {
		t->not_run = mono_set(t->not_run) ? t->not_run : now;
		checker->any_not_run = true;
	} else {
		t->not_run = MONO_NEVER;
		if (end != PROBE_PASSED)
			t->failed = now;
		changed = rise_fall_add(&t->verdict, &t->check, end == PROBE_PASSED, now);
	}
	plan_next(t);
	if (!changed)
		return;
	tell(t, since, now);
	checker->changed(checker->ctx, t->key.service, &t->key.rs, t->verdict.failing);
}

static struct mono quick_end(const struct target *t)
{
	return mono_after(t->began, t->check.timeout_ms / QUICK);
}

static void on_ended(void *ctx, enum probe_end end, const char *answer)
{
	struct target *t = ctx;

	if (mono_reached(quick_end(t), t->checker->now))
		plain_probe_drop(t->kept); /* the next answer would be too late for an old connection, too */
	t->plain = NULL;
	t->tls = NULL;
	take_answer(t, end, answer);
}

static void on_tls_ended(void *ctx, enum probe_end end, const char *answer)
{
	struct target *t = ctx;

	t->checker->now = mono_now();
	on_ended(t, end, answer); /* the next step is planned already */
}

static void cancel(struct target *t)
{
	if (t->plain)
		plain_probe_cancel(TAKE(t->plain));
	else if (t->tls)
		tls_probe_cancel(TAKE(t->tls));
	queue_close(&t->checker->queue, &t->queued);
}

/* An old connection may be dead although the backend is well, so it gets only the time of a quick answer. A new one gets the rest of the time-out: a
 * backend that hangs is noticed as soon as without the old one. The two queries of a plain dns check share the time in the same
 * way. Time in which sluice stood still does not count. */
static void on_late(struct target *t)
{
	struct mono end = mono_after(t->began, t->check.timeout_ms + t->checker->awake.lost_ms - t->lost_ms);
	char answer[ANSWER_TEXT];
	enum probe_end how;

	if (!mono_reached(end, t->checker->now)) {
		wheel_set(&t->checker->wheel, &t->timer, end);
		if (t->plain)
			plain_probe_renew(t->plain);
		return;
	}
	how = probe_timed_out(&t->check, t->plain, answer, sizeof(answer));
	cancel(t);
	if (check_silence_passes(&t->check) && mono_set(t->refused_at) && t->refused_at.ms >= t->began.ms - ICMP_GAP_MS)
		take_answer(t, PROBE_REFUSED, PROBE_REFUSED_TEXT);
	else
		take_answer(t, how, answer);
}

/* This check may leave its connection to the next one. In each interval half of the backends may, so that the load is even. Those that are new, fail or
 * have just failed may not. */
static bool may_keep(const struct target *t)
{
	bool turn = ((uint64_t)(t->began.ms / t->check.interval_ms) + (t->phase >> 32)) % 2;

	return turn && t->check.kind == CHECK_HTTP && t->checker->http_rate >= MANY * INT64_C(1000000) &&
	       t->verdict.known && !t->verdict.failing && !t->verdict.against;
}

/* False: it cannot run, and err says why. */
static bool begin(struct target *t, struct err *err)
{
	struct checker *checker = t->checker;
	struct rs_key to = t->key.rs;

	if (t->check.kind == CHECK_SUSPENDED) {
		(void)err_set(err, -EINVAL, "a setting of the check is wrong");
		return false;
	}
	to.port = t->check.port ? t->check.port : to.port;
	if (probe_needs_curl(&t->check)) {
		if (!checker->tls && tls_probes_new(checker->loop, &checker->tls, err) < 0)
			return false;
		return (t->tls = tls_probe_new(checker->tls, &t->check, &to, on_tls_ended, t));
	}
	if (!checker->plain && plain_probes_new(checker->spare, &checker->plain, err) < 0)
		return false;
	return (t->plain = plain_probe_new(checker->plain, &t->check, &to, t->kept || may_keep(t) ? &t->kept : NULL, on_ended, t, err));
}

static void run(struct target *t)
{
	struct checker *checker = t->checker;
	struct err err;

	t->began = checker->now;
	t->lost_ms = checker->awake.lost_ms;
	if (!begin(t, &err)) {
		take_answer(t, PROBE_NOT_RUN, err.text);
		return;
	}
	wheel_set(&checker->wheel, &t->timer,
		  t->plain && plain_probe_can_renew(t->plain) ? quick_end(t) : mono_after(t->began, t->check.timeout_ms));
}

static struct target *target_of(struct queue_entry *entry)
{
	return (struct target *)(void *)((char *)entry - offsetof(struct target, queued));
}

static bool has_late(const struct checker *checker)
{
	return checker->late.service && checker->now.ms - checker->late.at.ms < LATE_SHOWN_MS;
}

static void note_wait(struct queue_entry *entry)
{
	const struct target *t = target_of(entry);
	struct checker *checker = t->checker;
	const int64_t ms = checker->now.ms - entry->since.ms;

	if (ms < LATE_MIN_MS || ms < t->check.interval_ms)
		return;
	if (has_late(checker) && ms <= checker->late.ms && checker->now.ms - checker->late.at.ms < LATE_SHOWN_MS / 2)
		return;
	free(checker->late.service);
	checker->late.service = xstrdup(t->key.service);
	checker->late.ms = ms;
	checker->late.at = checker->now;
}

static void run_waiting(struct checker *checker)
{
	const struct mono until = mono_after(checker->now, BEGIN_MS);
	struct queue_entry *entry;

	for (unsigned n = 1, tls = 0; (entry = queue_take(&checker->queue, tls < BEGIN_TLS)); n++) {
		tls += entry->costly;
		note_wait(entry);
		run(target_of(entry));
		if (n % CLOCK_EVERY)
			continue;
		checker->now = mono_now();
		if (mono_reached(until, checker->now))
			return;
	}
}

/* Answers come first: one that is there in time counts, even if this machine was busy. */
static void on_step(uv_timer_t *timer)
{
	struct checker *checker = timer->data;
	struct wheel_timer *ended;

	checker->now = mono_now();
	(void)awake_read(&checker->awake, checker->now, WHEEL_STEP_MS);
	if (checker->plain)
		plain_probes_read(checker->plain);
	while ((ended = wheel_take(&checker->wheel, checker->now))) {
		struct target *t = (struct target *)ended;

		if (t->plain || t->tls)
			on_late(t);
		else
			queue_wait(&checker->queue, &t->queued, checker->now);
	}
	run_waiting(checker);
	checker_wake(checker);
}

/* Plans the next step of the timer. */
void checker_wake(struct checker *checker)
{
	struct mono now = mono_now(), next = wheel_next(&checker->wheel);

	if (checker->queue.n_open || checker->queue.turns)
		next = mono_min(next, mono_after(now, WHEEL_STEP_MS - now.ms % WHEEL_STEP_MS));
	if (mono_set(next)) /* a millisecond later, because the loop's clock may be ahead */
		timer_once(&checker->step, on_step, next.ms - now.ms + 1);
	else
		(void)uv_timer_stop(&checker->step);
}

static void close_target(struct target *t)
{
	cancel(t);
	plain_probe_drop(t->kept);
	queue_leave(&t->checker->queue, &t->queued);
	wheel_unset(&t->checker->wheel, &t->timer);
	arena_free(t->texts);
	free((char *)t->key.service);
	free(t);
}

struct checker *checker_new(struct uv_loop_s *loop, checker_changed_fn *changed, void *ctx)
{
	struct checker *checker = xzalloc(sizeof(*checker));
	const size_t descriptors = descriptors_of(DESCRIPTORS_CHECKS);

	*checker = (struct checker){ .loop = loop, .changed = changed, .ctx = ctx };
	checker->queue.places = descriptors / 2 < CHECKS_OPEN_MAX ? descriptors / 2 : CHECKS_OPEN_MAX;
	checker->spare = descriptors - checker->queue.places;
	(void)uv_timer_init(loop, &checker->step);
	checker->step.data = checker;
	return checker;
}

void checker_widen(struct checker *checker, size_t descriptors)
{
	checker->queue.places = descriptors / 2;
	checker->spare = descriptors - checker->queue.places;
}

void checker_stop(struct checker *checker)
{
	struct target *t;

	if (!checker)
		return;
	MAP_EACH(&checker->targets, t)
		close_target(t);
	map_fini(&checker->targets);
	queue_fini(&checker->queue);
	tls_probes_stop(checker->tls);
	uv_close((uv_handle_t *)&checker->step, NULL);
}

void checker_free(struct checker *checker)
{
	if (!checker)
		return;
	plain_probes_free(checker->plain);
	tls_probes_free(checker->tls);
	free(checker->late.service);
	free(checker);
}

static struct checked_key checked_key(const char *service, const struct rs_key *rs)
{
	return (struct checked_key){ rs_first(rs), (uint32_t)hash_bytes(HASH_START, service, strlen(service)), service };
}

static bool has_key(const void *entry, const void *key)
{
	const struct checked_key *a = &((const struct target *)entry)->key, *b = key;

	return memcmp(a, b, CHECKED_KEY_HASHED) == 0 && strcmp(a->service, b->service) == 0;
}

static struct target *find(const struct checker *checker, const char *service, const struct rs_key *rs)
{
	struct checked_key key;

	if (!checker->targets.n || !service)
		return NULL;
	key = checked_key(service, rs);
	return map_find(&checker->targets, &key, CHECKED_KEY_HASHED, has_key);
}

static int64_t http_rate_of(const struct check *check)
{
	return check->kind == CHECK_HTTP ? 1000000000 / check->interval_ms + 1 : 0;
}

static void set_check(struct target *t, const struct check *check)
{
	t->checker->http_rate += http_rate_of(check) - http_rate_of(&t->check);
	arena_free(t->texts);
	t->texts = arena_new();
	t->check = check_copy(check, t->texts);
	t->queued.costly = probe_needs_curl(check);
}

void checker_put(struct checker *checker, const char *service, const struct check *check, const struct rs_key *rs, bool failing)
{
	struct target *t = find(checker, service, rs);

	assert(service);
	checker->now = mono_now();
	if (t) {
		if (check_equal(&t->check, check))
			return;
		cancel(t);
		plain_probe_drop(t->kept);
		set_check(t, check);
		t->verdict.against = 0;
		if (!t->queued.waits)
			plan_next(t);
		return;
	}
	t = xzalloc(sizeof(*t));
	t->checker = checker;
	t->key = checked_key(service, rs);
	t->key.service = xstrdup(service);
	t->began = t->passed = t->failed = t->not_run = t->refused_at = MONO_NEVER;
	t->verdict = (struct rise_fall){ .failing = failing, .since = checker->now };
	set_check(t, check);
	t->phase = t->key.hash ^ hash_bytes(HASH_START, &t->key.rs, sizeof(t->key.rs));
	queue_join(&checker->queue, &t->queued, service);
	map_add(&checker->targets, &t->key, CHECKED_KEY_HASHED, t);
	plan_next(t);
}

void checker_ask(struct checker *checker, const char *service, const struct rs_key *rs)
{
	struct target *t = find(checker, service, rs);

	if (!t || t->verdict.first)
		return;
	cancel(t); /* it may have reached another pod */
	plain_probe_drop(t->kept);
	t->verdict = (struct rise_fall){ .first = true, .since = checker->now };
	t->began = MONO_NEVER;
	if (!t->queued.waits)
		plan_next(t);
}

void checker_hurry(struct checker *checker, const char *service, const struct rs_key *rs)
{
	struct target *t = find(checker, service, rs);
	struct mono soon;

	if (!t || t->queued.waits || t->queued.open)
		return;
	soon = mono_set(t->began) ? mono_after(t->began, HURRIED_MS) : mono_now();
	if (soon.ms < t->timer.step * WHEEL_STEP_MS)
		wheel_set(&checker->wheel, &t->timer, soon);
}

void checker_refused(struct checker *checker, const char *service, const struct rs_key *rs)
{
	struct target *t = find(checker, service, rs);

	if (t && (!t->check.port || t->check.port == rs->port))
		t->refused_at = mono_now();
}

void checker_drop(struct checker *checker, const char *service, const struct rs_key *rs)
{
	struct target *t = find(checker, service, rs);

	if (!t)
		return;
	map_remove(&checker->targets, &t->key, CHECKED_KEY_HASHED, t);
	checker->http_rate -= http_rate_of(&t->check);
	if (t->verdict.failing)
		checker->changed(checker->ctx, t->key.service, &t->key.rs, false);
	close_target(t);
}

bool checker_result(const struct checker *checker, const char *service, const struct rs_key *rs, struct checked_result *ret)
{
	const struct target *t = find(checker, service, rs);

	if (!t)
		return false;
	*ret = (struct checked_result){
		.check = &t->check, .state = state_of(t), .since = t->verdict.since, .contradicted = t->verdict.against > 0,
		.not_run = mono_set(t->not_run), .passed = t->passed, .failed = t->failed, .answer = t->answer,
	};
	return true;
}

/* By Service; the one that could not be checked for the longest time comes first. */
static int not_run_cmp(const void *a, const void *b)
{
	const struct target *x = *(const struct target *const *)a, *y = *(const struct target *const *)b;
	int order = strcmp(x->key.service, y->key.service);

	return order ? order : (x->not_run.ms > y->not_run.ms) - (x->not_run.ms < y->not_run.ms);
}

static void raise_late(struct checker *checker, const struct problem_check *check)
{
	char span[SPAN_TEXT];

	checker->now = mono_now();
	queue_each_first(&checker->queue, note_wait);
	if (has_late(checker))
		(void)problem_raise(check, PROBLEM_CHECKS_LATE, "node", NULL,
				    "health checks are late, those of %s by %s; %zu of at most %zu are running",
				    checker->late.service, span_format(checker->late.ms, span), checker->queue.n_open,
				    checker->queue.places);
}

void checker_problems(struct checker *checker, const struct problem_check *check)
{
	VEC(const struct target *) list = { 0 };
	const struct target *t;

	raise_late(checker, check);
	if (!checker->any_not_run)
		return;
	MAP_EACH(&checker->targets, t)
		if (mono_set(t->not_run) && t->check.kind != CHECK_SUSPENDED) /* the wrong value is the problem */
			*vec_push(&list) = t;
	checker->any_not_run = list.n;
	if (!list.n)
		return;
	qsort(list.v, list.n, sizeof(*list.v), not_run_cmp);
	for (size_t i = 0, n; i < list.n; i += n) {
		t = list.v[i];
		for (n = 1; i + n < list.n && strcmp(list.v[i + n]->key.service, t->key.service) == 0;)
			n++;
		(void)problem_raise(check, PROBLEM_CHECKS_CANNOT_RUN, t->key.service, NULL,
				    "this node cannot check %zu backend%s: %s; until it can, backends stay as they are", n,
				    n == 1 ? "" : "s", t->answer + strlen(NOT_RUN));
	}
	free(list.v);
}

void checker_count(const struct checker *checker, uint64_t ret[CHECKED_STATES])
{
	const struct target *t;

	memset(ret, 0, CHECKED_STATES * sizeof(*ret));
	MAP_EACH(&checker->targets, t)
		ret[state_of(t)]++;
}
