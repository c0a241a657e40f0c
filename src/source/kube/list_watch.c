/* Decides what to request next, and when. A list is never older than the last version that we have, so
 * deleted objects do not come back. A watch continues from that version, whatever ended the last one. */
#include "source/kube/list_watch.h"

#include "base/text.h"
#include "source/kube/query.h"

#include <stdio.h>
#include <string.h>

#define CALM_MS 1000          /* a watch that lasted this long was a success */
#define RETRY_MS 100          /* the first time, then twice as long each time… */
#define RETRY_MAX_MS 2000     /* …up to this: changes should arrive soon after an outage */
#define DENIED_MAX_MS 10000   /* the same for errors that a person has to fix */
#define RETRY_AFTER_MAX_MS 60000
#define LIST_SILENCE_MS 30000
#define SILENCE_MAX_MS 300000
#define WATCH_S 30           /* see watch_timeout_s() */
#define WATCH_JITTER_S 6
#define LONG_WATCH_MINUTES 5 /* to twice that, as in Kubernetes' own clients */
#define LATE_MS 10000        /* for the end of a watch to arrive */
#define CHECK_EVERY 15        /* watches that end on time: behind an HTTP proxy, the next one may reach another server */
#define WATCH_FAILS 5         /* then list again, because this version may be the reason */

void kube_follow_init(struct kube_follow *f, struct model *model, const struct kube_kind *kind, const struct kube_follow_options *options)
{
	*f = (struct kube_follow){
		.kind = kind,
		.model = model,
		.options = *options,
		.list = { .name = "followed", .brake_ms = options->brake_ms, .never_empty = kind->never_empty,
			  .brake_until = MONO_NEVER },
		.relist = true,
		.random = options->seed | 1,
	};
}

void kube_follow_fini(struct kube_follow *f)
{
	free(f->version);
	free(f->more);
}

uint64_t kube_version(const char *version)
{
	uint64_t n = 0;

	for (const char *c = version; *c; c++) {
		if (*c < '0' || *c > '9' || n > (UINT64_MAX - 9) / 10)
			return 0;
		n = n * 10 + (uint64_t)(*c - '0');
	}
	return n;
}

static int64_t jitter(struct kube_follow *f, int64_t below)
{
	f->random ^= f->random << 13;
	f->random ^= f->random >> 7;
	f->random ^= f->random << 17;
	return (int64_t)(f->random >> 1) % below;
}

static void set_text(char **text, const char *value)
{
	char *copy = value && *value ? xstrdup(value) : NULL;

	free(*text);
	*text = copy;
}

static void begin_list(struct kube_follow *f)
{
	f->stage = KUBE_LISTS;
	f->relist = false;
	set_text(&f->more, NULL);
	model_list_begin(&f->list, f->resend);
}

struct mono kube_follow_due(const struct kube_follow *f)
{
	if (!f->running || f->relist)
		return f->next;
	return f->stage == KUBE_WATCHES ? f->list.brake_until : MONO_NEVER;
}

static int64_t silence_of(const struct kube_follow *f)
{
	int64_t ms = f->options.silence_ms;

	if (f->stage == KUBE_LISTS || f->stage == KUBE_CHECKS)
		return ms < LIST_SILENCE_MS ? ms : LIST_SILENCE_MS;
	/* Some servers send no bookmarks. If they also ignore the timeout, each watch is silent, so wait longer. */
	for (unsigned i = 1; i < f->silences && ms < SILENCE_MAX_MS; i++)
		ms *= 2;
	return ms;
}

/* A TCP proxy acknowledges keepalives for a server that has died, and a quiet watch gets a bookmark only once a minute, counted
 * from its start. So a watch with a connection of its own ends sooner, as a sign of life. Watches that share one begin at
 * different seconds of the minute instead, so that their bookmarks take turns. */
static unsigned watch_timeout_s(struct kube_follow *f, struct mono now, bool multiplexed)
{
	const unsigned late_s = (unsigned)((now.ms / 1000 + 60 - f->options.phase_s) % 60);

	if (!multiplexed)
		return WATCH_S + (unsigned)jitter(f, WATCH_JITTER_S);
	if (late_s > WATCH_JITTER_S)
		return 120 - late_s;
	return 60 * (LONG_WATCH_MINUTES + (unsigned)jitter(f, LONG_WATCH_MINUTES + 1)) - late_s;
}

void kube_follow_ask(struct kube_follow *f, struct mono now, bool multiplexed, struct kube_ask *ret_ask)
{
	if (f->stage == KUBE_WATCHES && mono_reached(f->list.brake_until, now))
		f->relist = f->latest = true;
	if (f->relist)
		begin_list(f);
	else if (f->stage == KUBE_WATCHES && f->check_first && !f->no_check)
		f->stage = KUBE_CHECKS;
	f->running = true;
	f->had_event = false;
	f->code = 0;
	f->message[0] = 0;
	f->began = now;
	f->timeout_s = watch_timeout_s(f, now, multiplexed);
	*ret_ask = (struct kube_ask){ .watch = f->stage == KUBE_WATCHES, .silence_ms = silence_of(f), .target = kube_query(f) };
	if (ret_ask->watch)
		ret_ask->lasts_ms = f->timeout_s * 1000L + LATE_MS;
}

static void relist_at(struct kube_follow *f, struct mono now)
{
	f->relist = true;
	f->next = now;
}

static void complete(struct kube_follow *f, const char *version, struct mono now)
{
	const uint64_t listed = kube_version(version);
	const size_t n_before = f->list.n;

	if (!f->latest && f->version && listed && listed < kube_version(f->version)) {
		f->latest = f->resend = true; /* the server sent an older state than requested, so ask for its latest one */
		relist_at(f, now);
		return;
	}
	model_list_end(f->model, &f->list, now);
	if (f->list.n < n_before || f->changed > listed) /* a list does not say when an object was deleted; a backup goes back */
		f->changed = listed;
	set_text(&f->version, version);
	set_text(&f->more, NULL);
	f->stage = KUBE_WATCHES;
	f->latest = f->resend = f->no_pages = f->check_first = false;
	f->trouble.tries = 0;
}

void kube_follow_accepted(struct kube_follow *f)
{
	if (f->stage == KUBE_WATCHES)
		f->trouble.tries = 0;
}

static enum told take_object(struct kube_follow *f, struct kube_event *event)
{
	uint64_t version = kube_version(event->version ? event->version : "");
	struct change *change = &event->change;

	if (f->stage == KUBE_CHECKS || (f->stage == KUBE_WATCHES && version && version <= kube_version(f->version))) {
		change_fini(change); /* not newer than what we have; it could bring back a deleted object */
		return TOLD_KNOWN;
	}
	if (f->stage == KUBE_WATCHES && version)
		set_text(&f->version, event->version);
	change->version = version;
	f->changed = version > f->changed ? version : f->changed;
	kube_object_keep(change, f->model);
	return model_tell(f->model, &f->list, change);
}

enum told kube_follow_event(struct kube_follow *f, struct kube_event *event)
{
	switch (event->kind) {
	case KUBE_OBJECT:
	case KUBE_DELETED:
	case KUBE_SKIPPED:
	case KUBE_INVALID:
		f->had_event = true;
		f->silences = 0;
		return take_object(f, event);
	case KUBE_BOOKMARK:
		f->had_event = true;
		f->silences = 0;
		if (f->stage == KUBE_WATCHES && event->version && kube_version(event->version) > kube_version(f->version))
			set_text(&f->version, event->version);
		return TOLD_KNOWN;
	case KUBE_STATUS:
		f->code = event->code ? event->code : 500;
		(void)snprintf(f->message, sizeof(f->message), "%s", event->message ? event->message : "");
		return TOLD_KNOWN;
	case KUBE_UNKNOWN:
		break;
	}
	return TOLD_KNOWN;
}

static int64_t retry_ms(struct kube_follow *f, int code, int64_t retry_after_ms)
{
	int64_t most = code == 401 || code == 403 || code == 404 ? DENIED_MAX_MS : RETRY_MAX_MS, ms = RETRY_MS;

	for (unsigned i = 1; i < f->fails && ms < most; i++)
		ms *= 2;
	if (ms > most)
		ms = most;
	if (code == 429 && retry_after_ms > ms) /* only with 429: after other errors, the server cannot know when it will be back */
		return (retry_after_ms < RETRY_AFTER_MAX_MS ? retry_after_ms : RETRY_AFTER_MAX_MS) + jitter(f, ms);
	return ms * 3 / 4 + jitter(f, ms / 2);
}

/* The server does not have the requested version: it is too old or, after the server's data was
 * restored, in its future. */
static bool is_version_error(struct kube_follow *f, int code, const char *text)
{
	if (code == 410) {
		f->latest = f->latest || (f->stage != KUBE_WATCHES && !f->more);
		f->no_pages = f->no_pages || f->more;
		return true;
	}
	if (code != 504 || !strcasestr(text, "too large resource version"))
		return false;
	f->latest = f->resend = true;
	return true;
}

/* Older servers do not support all parameters: leave one out of the next request. */
static bool is_unsupported(struct kube_follow *f, int code)
{
	if (code < 400 || code > 422 || code == 401 || code == 403 || code == 404 || code == 408)
		return false;
	if (f->stage == KUBE_CHECKS)
		f->no_check = true;
	else if (f->kind->fields && !f->no_fields)
		f->no_fields = true;
	else
		return false;
	return true;
}

static void note_trouble(struct kube_follow *f, int code, const char *text)
{
	f->trouble.tries = f->fails;
	f->trouble.code = code;
	(void)snprintf(f->trouble.text, sizeof(f->trouble.text), "%s", text);
}

static void failed(struct kube_follow *f, const struct kube_answer *answer, int code, struct mono now)
{
	const char *text = *f->message ? f->message : answer->error ? answer->error : "the answer ended too early";

	f->next = mono_after(now, retry_ms(f, code, answer->retry_after_ms));
	if (is_version_error(f, code, text) || is_unsupported(f, code)) {
		f->relist = true;
		if (f->fails == 1)
			f->next = now;
		return;
	}
	if (f->stage == KUBE_WATCHES && answer->silent && answer->status == 200) {
		f->silences++;
		return;
	}
	if (f->stage == KUBE_WATCHES && code == 200 && !answer->error && f->fails < WATCH_FAILS)
		return; /* an orderly end, only early */
	if (f->stage == KUBE_WATCHES && f->fails >= WATCH_FAILS && (code == 200 || code == 500))
		f->relist = true;
	note_trouble(f, code, text);
}

static void take_page(struct kube_follow *f, const struct kube_list *list, struct mono now)
{
	static const struct kube_answer no_version = { .status = 200, .retry_after_ms = -1, .error = "the list has no resourceVersion" };
	static const struct kube_answer circle = { .status = 200, .retry_after_ms = -1, .error = "the next page of the list is the same one" };

	f->next = now;
	if (list->more && f->more && strcmp(list->more, f->more) == 0) {
		f->fails++;
		f->relist = true;
		failed(f, &circle, 200, now);
	} else if (list->more && *list->more) {
		set_text(&f->more, list->more);
	} else if (list->version && *list->version) {
		complete(f, list->version, now);
	} else {
		f->fails++;
		f->relist = true;
		failed(f, &no_version, 200, now);
	}
}

void kube_follow_end(struct kube_follow *f, const struct kube_answer *answer, const struct kube_list *list, struct mono now)
{
	int code = f->code && answer->status == 200 ? f->code : answer->status;
	bool good = code == 200 && !answer->error;

	f->running = false;
	if (f->stage == KUBE_WATCHES && good && now.ms - f->began.ms >= (f->timeout_s - 1) * 1000L) {
		f->silences = 0;
		f->check_first = ++f->renewals % CHECK_EVERY == 0;
	} else if (f->stage == KUBE_WATCHES) {
		f->check_first = true;
	}
	if (f->stage == KUBE_WATCHES && (f->had_event || now.ms - f->began.ms >= CALM_MS))
		f->fails = 0;
	if (good && f->stage == KUBE_LISTS && list) {
		take_page(f, list, now);
	} else if (good && f->stage == KUBE_CHECKS) {
		f->stage = KUBE_WATCHES;
		f->check_first = false;
		f->next = now;
	} else if (good && f->stage == KUBE_WATCHES && (f->had_event || now.ms - f->began.ms >= CALM_MS)) {
		f->next = now;
	} else {
		f->fails++;
		failed(f, answer, code, now);
	}
}

void kube_follow_pause(struct kube_follow *f)
{
	f->running = false;
	f->trouble.tries = 0;
	relist_at(f, MONO_NEVER);
}

void kube_follow_relist(struct kube_follow *f, struct mono now)
{
	f->latest = f->resend = true;
	f->no_fields = f->no_check = false;
	if (mono_set(f->list.brake_until))
		f->list.brake_until = now;
	relist_at(f, now);
}
