/* Each port and address has its own listening socket; all connections share one libmicrohttpd. The Service
 * is looked up by the local port of the connection when it is answered, so it is always a current one.
 * The probe thread runs answer() and on_accepted(); the main thread runs the rest, and changes nothing without its lock. */
#include "serve/service_health.h"

#include "base/descriptors.h"
#include "base/log.h"
#include "base/map.h"
#include "base/sockaddr.h"
#include "base/text.h"
#include "base/timer.h"
#include "core/model/types.h"
#include "http/probe_thread.h"
#include "http/server.h"

#include <assert.h>
#include <errno.h>
#include <microhttpd.h>
#include <string.h>
#include <sys/socket.h>
#include <uv.h>

#define CONNECTIONS_MAX 256
#define RETRY_MS 1000

struct listener {
	struct rs_key at; /* an unspecified address means all of its family */
	struct probe_listener *open; /* NULL: not open */
	bool wanted;
	char *error;      /* why it is not open; NULL: no error */
};
struct check {
	char *service;
	uint16_t port;
	size_t ready[2];
};
struct service_health {
	struct probe_thread *thread;
	struct http_server *http;
	uv_timer_t retry;          /* opens ports that failed */
	struct map listeners;      /* struct listener by at */
	size_t n_open, open_max;   /* of them */
	VEC(struct check) list;    /* sorted by port, then service */
	bool healthy;
};
/* ---- answers ---- */

static int port_order(const void *port, const void *check)
{
	return *(const uint16_t *)port - ((const struct check *)check)->port;
}

/* The first by name, if several have the port. */
static const struct check *find(const struct service_health *h, uint16_t port)
{
	size_t at = sorted_place(&port, h->list.v, h->list.n, sizeof(*h->list.v), port_order);

	return at < h->list.n && h->list.v[at].port == port ? &h->list.v[at] : NULL;
}

static void body_text(const struct check *check, size_t ready, bool healthy, struct text *ret)
{
	int ns = (int)strcspn(check->service, "/");

	text_add(ret, "{\n\t\"service\": {\n\t\t\"namespace\": \"%.*s\",\n\t\t\"name\": \"%s\"\n\t},\n", ns, check->service,
		 check->service[ns] ? check->service + ns + 1 : "");
	text_add(ret, "\t\"localEndpoints\": %zu,\n\t\"serviceProxyHealthy\": %s\n}", ready, healthy ? "true" : "false");
}

/* Answers any path and method. */
static enum MHD_Result answer(void *ctx, struct MHD_Connection *connection, const char *method, const char *path)
{
	const struct service_health *h = ctx;
	union sockaddr_ip at = { .sa.sa_family = AF_UNSPEC };
	socklen_t size = sizeof(at);
	const struct check *check;
	struct text body = { 0 };
	char weight[24];
	const struct http_header headers[] = {
		{ "X-Load-Balancing-Endpoint-Weight", weight },
		{ "Connection", "close" }, /* thousands of ports share the connections */
		{ NULL, NULL },
	};
	const bool healthy = h->healthy && !probe_thread_main_hangs(h->thread);
	size_t ready;

	(void)getsockname(http_client_fd(connection), &at.sa, &size);
	check = find(h, sockaddr_port(&at));
	if (!check)
		return MHD_NO; /* its Service is gone since the client connected */
	ready = check->ready[at.sa.sa_family == AF_INET6];
	(void)snprintf(weight, sizeof(weight), "%zu", ready);
	body_text(check, ready, healthy, &body);
	return http_answer(connection, ready && healthy ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE, "application/json", &body, headers);
}

static void on_accepted(void *ctx, int fd, const struct sockaddr *from, unsigned size)
{
	http_server_add(((struct service_health *)ctx)->http, fd, from, size);
}

/* ---- ports ---- */

static void on_retry(uv_timer_t *timer);

static void open_listener(struct service_health *h, struct listener *l)
{
	char text[RS_TEXT];
	int fd = -1;
	/* v6only: the families are counted separately. freebind: a service address may have only a
	 * local route (--bind-mode=route), which is not enough for IPv6 otherwise. */
	int r = h->n_open == h->open_max ? -EMFILE : http_listen(l->at.ip.family, &l->at, true, true, &fd);

	if (r == -EAFNOSUPPORT)
		return; /* a kernel without IPv6 has no clients there */
	if (r == 0)
		r = probe_listener_open(h->thread, fd, on_accepted, h, &l->open);
	if (r < 0) {
		if (!l->error)
			l->error = xfmt("load balancers cannot check its health at %s: %s%s", rs_format(&l->at, text), strerror(-r),
					r == -EMFILE ? ": raise the limit of open files (LimitNOFILE, ulimit -Hn)" : "");
		timer_once(&h->retry, on_retry, RETRY_MS);
		return;
	}
	h->n_open++;
	free(TAKE(l->error));
}

static void on_retry(uv_timer_t *timer)
{
	struct service_health *h = timer->data;
	struct listener *l;

	(void)probe_thread_lock(h->thread);
	MAP_EACH(&h->listeners, l)
		if (!l->open)
			open_listener(h, l);
	probe_thread_unlock(h->thread);
}

static void on_closed(uv_handle_t *handle)
{
	free(handle->data);
}

static void close_listener(struct service_health *h, struct listener *l)
{
	map_remove(&h->listeners, &l->at, sizeof(l->at), l);
	free(TAKE(l->error));
	h->n_open -= l->open != NULL;
	probe_listener_close(l->open);
	free(l);
}

static bool is_listener(const void *listener, const void *at)
{
	return rs_cmp(&((const struct listener *)listener)->at, at) == 0;
}

/* Marks the listener as wanted; makes one that is not open yet if there is none. */
static void want(struct service_health *h, const struct ip *ip, uint16_t port)
{
	const struct rs_key at = { .ip = *ip, .port = port };
	struct listener *l = map_find(&h->listeners, &at, sizeof(at), is_listener);

	if (!l) {
		l = xzalloc(sizeof(*l));
		l->at = at;
		map_add(&h->listeners, &at, sizeof(at), l);
	}
	l->wanted = true;
}

/* A load balancer address needs its own listener, unless the port is open on all addresses of the family. */
static void want_all(struct service_health *h, const struct ips *addresses, const struct health_check *check)
{
	for (size_t i = 0; i < addresses->list.n; i++)
		want(h, &addresses->list.v[i], check->port);
	for (size_t i = 0; i < check->n_balancers; i++)
		if (!ips_have(addresses, &(struct ip){ .family = check->balancers[i].family }))
			want(h, &check->balancers[i], check->port);
}

static void set_listeners(struct service_health *h, const struct health_state *state)
{
	struct listener *l;

	for (size_t i = 0; i < state->list.n; i++)
		want_all(h, state->addresses, &state->list.v[i]);
	MAP_EACH(&h->listeners, l) /* first, because an old listener may use the address of a new one */
		if (!l->wanted)
			close_listener(h, l);
	MAP_EACH(&h->listeners, l) {
		if (!l->open)
			open_listener(h, l);
		l->wanted = false;
	}
}

/* ---- the Services ---- */

static int check_cmp(const void *a, const void *b)
{
	const struct check *x = a, *y = b;

	return x->port != y->port ? (x->port > y->port) - (x->port < y->port) : strcmp(x->service, y->service);
}

static void free_list(struct check *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(list[i].service);
	free(list);
}

static bool have(const struct check *list, size_t n, const struct check *check)
{
	return n && bsearch(check, list, n, sizeof(*list), check_cmp);
}

/* Manifests can give one port to two Services; the API server does not allow it. */
static void report_clashes(const struct service_health *h, const struct check *old, size_t n_old)
{
	for (size_t i = 1; i < h->list.n; i++) {
		const struct check *first = &h->list.v[i - 1], *second = &h->list.v[i], *answered = find(h, second->port);

		if (first->port == second->port && !(have(old, n_old, first) && have(old, n_old, second)))
			log_warn("service=%s: its health check port %u answers for %s, which has the same port and comes first by name",
				 second->service, second->port, answered ? answered->service : "");
	}
}

void service_health_set(struct service_health *h, const struct health_state *state)
{
	struct check *old = h->list.v;
	size_t n_old = h->list.n;

	(void)probe_thread_lock(h->thread);
	memset(&h->list, 0, sizeof(h->list));
	for (size_t i = 0; i < state->list.n; i++) {
		const struct health_check *c = &state->list.v[i];

		*vec_push(&h->list) = (struct check){ xstrdup(c->service), c->port, { c->ready[0], c->ready[1] } };
	}
	if (h->list.n)
		qsort(h->list.v, h->list.n, sizeof(*h->list.v), check_cmp);
	h->healthy = state->healthy;
	report_clashes(h, old, n_old);
	set_listeners(h, state);
	probe_thread_unlock(h->thread);
	free_list(old, n_old);
}

void service_health_problems(const struct service_health *h, const struct problem_check *problems)
{
	const struct listener *l;

	MAP_EACH(&h->listeners, l) {
		const struct check *check = l->error ? find(h, l->at.port) : NULL;

		if (check)
			(void)problem_raise(problems, PROBLEM_HEALTH_PORT, check->service, l->error, "%s", l->error);
	}
}

int service_health_new(struct uv_loop_s *loop, struct probe_thread *thread, struct service_health **ret, struct err *err)
{
	struct service_health *h = xzalloc(sizeof(*h));
	const struct http_server_options options = {
		.fd = -1, .connections = CONNECTIONS_MAX, .descriptors = descriptors_of(DESCRIPTORS_SERVICE_CLIENTS),
		.ctx = h, .answer = answer,
	};
	int r;

	h->thread = thread;
	h->open_max = descriptors_of(DESCRIPTORS_SERVICE_PORTS);
	r = http_server_start(probe_thread_lock(thread), &options, &h->http, err);
	probe_thread_unlock(thread);
	if (r < 0) {
		err_wrap(err, "health check ports");
		free(h);
		return r;
	}
	(void)uv_timer_init(loop, &h->retry);
	h->retry.data = h;
	*ret = h;
	return 0;
}

void service_health_free(struct service_health *h)
{
	struct listener *l;

	if (!h)
		return;
	(void)probe_thread_lock(h->thread);
	MAP_EACH(&h->listeners, l)
		close_listener(h, l);
	http_server_stop(h->http);
	probe_thread_unlock(h->thread);
	free_list(h->list.v, h->list.n);
	uv_close((uv_handle_t *)&h->retry, on_closed);
}
