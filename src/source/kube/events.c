/* A short queue of Events, and one request at a time. Field names and limits are those of Event in
 * events.k8s.io/v1. */
#include "source/kube/events.h"

#include "base/jitter.h"
#include "base/text.h"
#include "base/timer.h"
#include "source/kube/http.h"

#include <jansson.h>
#include <string.h>
#include <time.h>
#include <utlist.h>
#include <uv.h>

#define WAITING_MAX 64
#define SILENCE_MS 30000
#define RETRY_MS 10000
#define DENIED_RETRIES 3  /* a starting API server denies requests until it has read the roles */
#define NOTE_MAX 1024     /* bytes */
#define INSTANCE_MAX 128
#define NAME_STEM 230     /* of a name of 253 */

struct event {
	json_t *json;
	char *target, *body;
	const char *other_ns; /* namespace to try next if the server refuses the first one; NULL: none */
	struct event *prev, *next;
};

struct event_queue {
	struct kube_http *http;
	event_queue_report_fn *report;
	void *ctx;
	uv_timer_t retry;
	struct event *waiting;   /* the oldest first */
	size_t n_waiting;
	struct kube_call *call;  /* posts the first of them */
	unsigned denials;        /* answers 401 and 403 in a row */
	bool refused;            /* the log has said that the server refuses Events */
	bool stopped;
};

static void drop(struct event_queue *e, struct event *event)
{
	DL_DELETE(e->waiting, event);
	e->n_waiting--;
	json_decref(event->json);
	free(event->target);
	free(event->body);
	free(event);
}

static void set_namespace(struct event *event, const char *ns)
{
	(void)json_object_set_new(json_object_get(event->json, "metadata"), "namespace", json_string(ns));
	free(event->target);
	free(event->body);
	event->target = xfmt("/apis/events.k8s.io/v1/namespaces/%s/events", ns);
	event->body = event->json ? json_dumps(event->json, JSON_COMPACT) : NULL;
}

static void on_retry(uv_timer_t *timer);

static bool is_temporary(int status)
{
	return !status || status == 429 || status >= 500;
}

static void post_first(struct event_queue *e);

static void on_ended(void *ctx, const struct kube_answer *answer)
{
	struct event_queue *e = ctx;
	int status = answer->status;

	e->call = NULL;
	e->denials = status == 401 || status == 403 ? e->denials + 1 : 0;
	if (e->denials && e->denials <= DENIED_RETRIES) {
		timer_once(&e->retry, on_retry, jitter_add(answer->retry_after_ms > 0 ? answer->retry_after_ms : RETRY_MS));
		return;
	}
	if (is_temporary(status)) {
		timer_once(&e->retry, on_retry, jitter_add(answer->retry_after_ms > RETRY_MS ? answer->retry_after_ms : RETRY_MS));
		return;
	}
	if (status == 422 && e->waiting->other_ns) {
		set_namespace(e->waiting, TAKE(e->waiting->other_ns));
		post_first(e);
		return;
	}
	drop(e, e->waiting);
	if (status >= 300 && !e->refused) {
		CLEANUP(free_p) char *line = xfmt("the API server refuses sluice's Events (%d)%s", status,
						  status == 403 ? ": a role must allow to create them, as the ClusterRole system:node-proxier does" : "");

		e->refused = true;
		e->report(e->ctx, LOG_WARN, line);
	} else if (status < 300 && e->refused) {
		e->refused = false;
		e->report(e->ctx, LOG_INFO, "the API server accepts sluice's Events again");
	}
	post_first(e);
}

static void post_first(struct event_queue *e)
{
	if (e->call || e->stopped || !e->waiting)
		return;
	e->call = kube_http_send(e->http, &(struct kube_request){
		.target = e->waiting->target, .accept = "application/json", .post = e->waiting->body, .silence_ms = SILENCE_MS,
		.ctx = e, .ended = on_ended,
	}, NULL);
}

static void on_retry(uv_timer_t *timer)
{
	post_first(timer->data);
}

/* "2026-01-02T03:04:05.678901Z" */
static json_t *time_json(const struct timespec *now)
{
	char text[64];
	struct tm tm;
	size_t n;

	(void)gmtime_r(&now->tv_sec, &tm);
	n = strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &tm);
	(void)snprintf(text + n, sizeof(text) - n, ".%06ldZ", now->tv_nsec / 1000);
	return json_string(text);
}

/* At most max bytes, without cutting a UTF-8 character. */
static json_t *text_json(const char *text, size_t max)
{
	size_t n = strnlen(text, max + 1);

	for (n = n > max ? max : n; n && ((unsigned char)text[n] & 0xc0) == 0x80; n--)
		;
	return json_stringn(text, n);
}

static json_t *regarding(const struct source_note *note)
{
	json_t *object = json_pack("{s:s, s:s, s:s}", "apiVersion", "v1", "kind", note->kind, "name", note->name);

	if (note->ns)
		(void)json_object_set_new(object, "namespace", json_string(note->ns));
	if (*note->uid)
		(void)json_object_set_new(object, "uid", json_string(note->uid));
	return object;
}

/* Events about objects without a namespace belong in "default", but servers before 1.23 accept them
 * only in "kube-system". */
static struct event *make(const struct source_note *note)
{
	struct event *event = xzalloc(sizeof(*event));
	CLEANUP(free_p) char *name = NULL, *instance = xfmt("sluice-%s", note->node);
	struct timespec now;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	name = xfmt("%.*s.%llx", NAME_STEM, note->name, (unsigned long long)now.tv_sec * 1000000000u + (unsigned long long)now.tv_nsec);
	event->json = json_pack("{s:s, s:s, s:{s:s}, s:o, s:s, s:o, s:s, s:s, s:o, s:o, s:s}", "apiVersion", "events.k8s.io/v1", "kind", "Event",
				"metadata", "name", name, "eventTime", time_json(&now), "reportingController", "sluice",
				"reportingInstance", text_json(instance, INSTANCE_MAX), "action", "Proxy", "reason", note->reason, "regarding",
				regarding(note), "note", text_json(note->text, NOTE_MAX), "type", note->warning ? "Warning" : "Normal");
	event->other_ns = note->ns ? NULL : "kube-system";
	set_namespace(event, note->ns ? note->ns : "default");
	return event;
}

void event_queue_post(struct event_queue *e, const struct source_note *note)
{
	struct event *event = make(note);

	DL_APPEND(e->waiting, event);
	e->n_waiting++;
	if (!event->body)
		drop(e, event); /* not valid UTF-8 */
	else if (e->n_waiting > WAITING_MAX)
		drop(e, e->call ? e->waiting->next : e->waiting);
	if (!uv_is_active((uv_handle_t *)&e->retry))
		post_first(e);
}

struct event_queue *event_queue_new(struct uv_loop_s *loop, struct kube_http *http, event_queue_report_fn *report, void *ctx)
{
	struct event_queue *e = xzalloc(sizeof(*e));

	e->http = http;
	e->report = report;
	e->ctx = ctx;
	(void)uv_timer_init(loop, &e->retry);
	e->retry.data = e;
	return e;
}

void event_queue_stop(struct event_queue *e)
{
	e->stopped = true;
	uv_close((uv_handle_t *)&e->retry, NULL);
}

void event_queue_free(struct event_queue *e)
{
	if (!e)
		return;
	while (e->waiting)
		drop(e, e->waiting);
	free(e);
}
