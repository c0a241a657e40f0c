/* The requests behind claims.h. With resourceVersion=0, the server answers from its cache. */
#include "source/kube/claims.h"

#include "base/text.h"
#include "source/kube/http.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

#define SILENCE_MS 30000 /* as for a list */
#define BODY_BYTES_MAX (32u << 20)
#define DAEMONSETS "/apis/apps/v1/namespaces/kube-system/daemonsets?resourceVersion=0"
#define STATIC_POD "/api/v1/namespaces/kube-system/pods/kube-proxy-%s?resourceVersion=0"

struct fetch {
	struct claims_query *query;
	char *target;
	struct text body;
	struct mono began;
	bool running;
	bool was_allowed; /* so a later refusal is an error, as from a server that has just started */
	struct err error; /* "": none */
};

struct claims_query {
	struct kube_http *http;
	struct fetch fetches[CLAIM_KINDS];
	json_t *objects[CLAIM_KINDS]; /* NULL: forbidden, missing, or not read yet */
};

static int on_body(void *ctx, const void *bytes, size_t n, struct err *err)
{
	struct fetch *fetch = ctx;

	if (fetch->body.n + n > BODY_BYTES_MAX)
		return err_set(err, -E2BIG, "its answer has more than %u MiB", BODY_BYTES_MAX >> 20);
	text_add_bytes(&fetch->body, bytes, n);
	return 0;
}

static void on_ended(void *ctx, const struct kube_answer *answer)
{
	struct fetch *fetch = ctx;
	const char *server = kube_http_server(fetch->query->http);
	const ptrdiff_t kind = fetch - fetch->query->fetches;
	json_t **object = &fetch->query->objects[kind];

	json_decref(*object);
	*object = answer->status == 200 ? json_loadb(text_str(&fetch->body), fetch->body.n, 0, NULL) : NULL;
	text_fini(&fetch->body);
	fetch->running = false;
	if (*object || (answer->status == 404 && kind == CLAIM_POD)) {
		fetch->error.text[0] = 0;
		fetch->was_allowed = true;
	} else if ((answer->status == 403 || answer->status == 404) && !fetch->was_allowed) {
		fetch->error.text[0] = 0; /* not every install has these permissions */
	} else if (answer->error) {
		(void)err_set(&fetch->error, -EAGAIN, "API server %s: %s", server, answer->error);
	} else {
		(void)err_set(&fetch->error, -EAGAIN, "API server %s: no object in its answer, with HTTP status %d", server,
			      answer->status);
	}
}

static int fetch_since(struct fetch *fetch, struct mono since, struct err *err)
{
	const struct kube_request request = { .target = fetch->target, .accept = "application/json", .gzip = true,
					      .silence_ms = SILENCE_MS, .ctx = fetch, .body = on_body, .ended = on_ended };

	if (!fetch->running && fetch->began.ms < since.ms) {
		fetch->began = mono_now();
		fetch->running = true;
		(void)kube_http_send(fetch->query->http, &request, NULL);
	}
	if (fetch->running)
		return -EINPROGRESS;
	return *fetch->error.text ? err_set(err, -EAGAIN, "%s", fetch->error.text) : 0;
}

int claims_query_get(struct claims_query *query, const struct node *self, struct mono since, struct kube_claims *ret,
		     struct err *err)
{
	int r = fetch_since(&query->fetches[CLAIM_DAEMONSETS], since, err);

	/* One role has both permissions. Once the server has allowed the first request, a refusal of the second one is meant. */
	if (r == 0)
		r = fetch_since(&query->fetches[CLAIM_POD], since, err);
	if (r == 0)
		kube_claims_read(self, query->objects, ret);
	return r;
}

struct claims_query *claims_query_new(struct kube_http *http, const char *node)
{
	struct claims_query *query = xzalloc(sizeof(*query));

	query->http = http;
	query->fetches[CLAIM_DAEMONSETS] = (struct fetch){ .query = query, .target = xstrdup(DAEMONSETS) };
	query->fetches[CLAIM_POD] = (struct fetch){ .query = query, .target = xfmt(STATIC_POD, node) };
	return query;
}

void claims_query_free(struct claims_query *query)
{
	for (size_t i = 0; query && i < CLAIM_KINDS; i++) {
		free(query->fetches[i].target);
		text_fini(&query->fetches[i].body);
		json_decref(query->objects[i]);
	}
	free(query);
}
