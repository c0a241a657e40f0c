/* The requests behind claims.h, on a loop of their own. */
#include "source/kube/claims.h"

#include "base/text.h"
#include "base/timer.h"
#include "decode/object/dns_name.h"
#include "source/kube/discover.h"
#include "source/kube/events.h"
#include "source/kube/http.h"

#include <errno.h>
#include <jansson.h>
#include <uv.h>

#define SILENCE_MS 5000
#define WARN_MS 3000
#define ANSWER_BYTES_MAX (32u << 20)
/* resourceVersion=0: the server answers from its cache. The Node is read afresh, because its labels have just changed. */
#define NODE "/api/v1/nodes?fieldSelector=metadata.name%%3D%s"
#define DAEMONSETS "/apis/apps/v1/namespaces/kube-system/daemonsets?resourceVersion=0"
#define STATIC_POD "/api/v1/namespaces/kube-system/pods/kube-proxy-%s?resourceVersion=0"

struct session {
	uv_loop_t loop;
	struct kube_http *http;
	struct text body;
	int status;
	struct err error;
};

static int session_open(struct session *s, const struct kube_asker *asker, struct err *err)
{
	struct kube_access access;
	int r = uv_loop_init(&s->loop);

	if (r < 0)
		return err_set(err, r, "event loop: %s", uv_strerror(r));
	r = kube_access_find(asker->kubeconfig, asker->master, &access, err);
	access.direct = asker->direct;
	if (r == 0)
		r = kube_http_new(&s->loop, &access, &s->http, err);
	if (r < 0)
		(void)uv_loop_close(&s->loop);
	return r;
}

static void session_close(struct session *s)
{
	kube_http_stop(s->http);
	(void)uv_run(&s->loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&s->loop);
	kube_http_free(s->http);
}

static void on_begun(void *ctx, int status, const char *type, const char *peer)
{
}

static int on_body(void *ctx, const void *bytes, size_t n, struct err *err)
{
	struct session *s = ctx;

	if (s->body.n + n > ANSWER_BYTES_MAX)
		return err_set(err, -E2BIG, "its answer has more than %u MiB", ANSWER_BYTES_MAX >> 20);
	text_add_bytes(&s->body, bytes, n);
	return 0;
}

static void on_ended(void *ctx, const struct kube_answer *answer)
{
	struct session *s = ctx;

	s->status = answer->status;
	(void)err_set(&s->error, -EAGAIN, "%s", answer->error ? answer->error : "");
	uv_stop(&s->loop);
}

/* ret: NULL if that is forbidden or missing. owned: json_decref() */
static int fetch(struct session *s, const char *target, json_t **ret, struct err *err)
{
	const struct kube_request request = { .target = target, .accept = "application/json", .gzip = true,
					      .silence_ms = SILENCE_MS, .ctx = s, .begun = on_begun, .body = on_body,
					      .ended = on_ended };
	const char *server = kube_http_server(s->http);
	struct err stale;

	(void)kube_http_send(s->http, &request, &stale);
	(void)uv_run(&s->loop, UV_RUN_DEFAULT);
	*ret = s->status == 200 && !*s->error.text ? json_loadb(text_str(&s->body), s->body.n, 0, NULL) : NULL;
	text_fini(&s->body);
	if (*ret || s->status == 403 || s->status == 404)
		return 0;
	if (*s->error.text)
		return err_set(err, -EAGAIN, "API server %s: %s", server, s->error.text);
	return err_set(err, -EAGAIN, "API server %s: no object in its answer, with HTTP status %d", server, s->status);
}

int kube_claims_ask(const struct kube_asker *asker, bool labels_only, struct kube_claims *ret, struct err *err)
{
	CLEANUP(free_p) char *of_node = xfmt(NODE, asker->node), *of_pod = xfmt(STATIC_POD, asker->node);
	json_t *nodes = NULL, *daemonsets = NULL, *pod = NULL;
	struct session s = { .http = NULL };
	int r;

	if (!dns_subdomain(asker->node))
		return err_set(err, -EINVAL, "\"%s\" cannot be the name of a Node: set --hostname-override", asker->node);
	r = session_open(&s, asker, err);
	if (r < 0)
		return r;
	r = fetch(&s, of_node, &nodes, err);
	if (r == 0 && !labels_only)
		r = fetch(&s, DAEMONSETS, &daemonsets, err);
	if (r == 0 && !labels_only)
		r = fetch(&s, of_pod, &pod, err);
	if (r == 0)
		kube_claims_read(nodes, daemonsets, pod, ret);
	json_decref(nodes);
	json_decref(daemonsets);
	json_decref(pod);
	session_close(&s);
	return r;
}

static void on_report(void *ctx, enum log_level level, const char *line)
{
	log_line(level, "%s", line);
}

static void on_warned(uv_timer_t *timer)
{
	uv_stop(timer->loop);
}

void kube_claims_warn(const struct kube_asker *asker, const char *reason, const char *text)
{
	struct session s = { .http = NULL };
	struct event_queue *events;
	struct err ignored;
	uv_timer_t timer;

	if (session_open(&s, asker, &ignored) < 0)
		return;
	events = event_queue_new(&s.loop, s.http, on_report, NULL);
	event_queue_post(events, &(struct source_note){ .kind = "Node", .name = asker->node, .uid = asker->node,
							 .node = asker->node, .reason = reason, .text = text, .warning = true });
	(void)uv_timer_init(&s.loop, &timer);
	timer_once(&timer, on_warned, WARN_MS);
	(void)uv_run(&s.loop, UV_RUN_DEFAULT);
	uv_close((uv_handle_t *)&timer, NULL);
	event_queue_stop(events);
	session_close(&s);
	event_queue_free(events);
}
