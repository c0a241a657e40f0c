/* HTTP requests to the API server, on the loop. */
#pragma once
#include "core/status/counters.h"
#include "source/kube/access.h"
#include "source/kube/response.h"

struct uv_loop_s;
struct kube_http;
struct kube_call; /* a running request */

struct kube_request {
	const char *target;  /* path and query */
	const char *accept;  /* media types */
	const char *post;    /* JSON to post; NULL: a GET */
	bool gzip;           /* allow compression; not for a watch, because a proxy may then delay its events */
	int64_t silence_ms;  /* give up if nothing is received for this long */
	int64_t lasts_ms;    /* of a watch: until then, anything that its connection receives counts */
	void *ctx;
	/* Only ended may begin or cancel requests. The other two may be NULL. */
	void (*begun)(void *ctx, int status, const char *type, const char *peer); /* before the body; peer: server's address */
	int (*body)(void *ctx, const void *bytes, size_t n, struct err *err); /* a piece of the body; an error ends the request */
	void (*ended)(void *ctx, const struct kube_answer *answer);           /* once, unless cancelled; the call is gone */
};

/* Takes the content of access. owned: kube_http_free() */
struct kube_http *kube_http_new(struct uv_loop_s *loop, struct kube_access *access);
void kube_http_stop(struct kube_http *http); /* closes its handles; no callback is called afterwards */
void kube_http_free(struct kube_http *http); /* after stop and after the loop has run its closing callbacks; NULL is fine */

const char *kube_http_server(const struct kube_http *http);
const struct requests *kube_http_requests(const struct kube_http *http); /* since the start */
bool kube_http_multiplexes(const struct kube_http *http);               /* the last answer came by HTTP/2 */

/* First reads the files with the credentials again. If that fails, ret_stale has the error, and the
 * old ones are used; otherwise it is "". It may be NULL. The strings of request are borrowed for the call. ended()
 * is called later, from the loop. */
struct kube_call *kube_http_send(struct kube_http *http, const struct kube_request *request, struct err *ret_stale);
void kube_call_cancel(struct kube_call *call); /* NULL is fine */
