/* The control socket: its paths, their arguments, and the limits of requests. */
#include "serve/control.h"

#include "base/descriptors.h"
#include "base/text.h"
#include "core/drain/backend_state.h"
#include "core/model/policy.h"
#include "core/status/history.h"
#include "core/status/view.h"
#include "core/status/trace.h"
#include "http/server.h"
#include "serve/status_json.h"

#include <errno.h>
#include <limits.h>
#include <microhttpd.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#define CONNECTIONS_MAX 64
#define BACKLOG 64

struct control {
	struct control_callbacks callbacks;
	struct uv_loop_s *loop;
	char *path;
	struct stat socket; /* its file */
	struct http_server *http;
	VEC(struct http_server *) earlier; /* of sockets that were removed; they may still have clients */
};

static const struct route {
	const char *path;
	void (*text)(const struct view *view, struct text *ret);
	const struct json_section *sections; /* instead of text, for answers that may be large */
	bool order;   /* it changes something */
	bool backend; /* it has a backend as argument */
	bool trace;     /* it has a target of clients as argument */
	bool history; /* it has a Service as argument */
	bool undrain;
	bool reload;
	bool probe, ready;
} routes[] = {
	{ .path = STATUS_PATH, .sections = status_sections },
	{ .path = DRAINS_PATH, .sections = drains_sections },
	{ .path = BACKEND_PATH, .sections = backend_sections, .backend = true },
	{ .path = WHY_PATH, .text = traces_text, .trace = true },
	{ .path = HISTORY_PATH, .text = history_text, .history = true },
	{ .path = POLICY_GAPS_PATH, .text = policy_gaps_text },
	{ .path = DRAIN_PATH, .order = true, .backend = true },
	{ .path = UNDRAIN_PATH, .order = true, .backend = true, .undrain = true },
	{ .path = RELOAD_PATH, .order = true, .reload = true },
	{ .path = LIVE_PATH, .probe = true },
	{ .path = READY_PATH, .probe = true, .ready = true },
};

/* Takes body. */
static enum MHD_Result answer(struct MHD_Connection *connection, struct text *body)
{
	return http_answer(connection, MHD_HTTP_OK, "application/json", body, NULL);
}

/* allow: the allowed methods if the request had another one, else NULL. */
static enum MHD_Result refuse(struct MHD_Connection *connection, unsigned code, const char *allow, const char *sentence)
{
	const struct http_header headers[] = { { allow ? "Allow" : NULL, allow }, { NULL, NULL } };
	struct text body = { 0 };

	refusal_text(sentence, &body);
	return http_answer(connection, code, "application/json", &body, headers);
}

/* NULL: missing. An argument with a NUL byte is returned as "", which no argument may be. */
static const char *argument(struct MHD_Connection *connection, const char *key)
{
	const char *value = NULL;
	size_t n = 0;

	(void)MHD_lookup_connection_value_n(connection, MHD_GET_ARGUMENT_KIND, key, strlen(key), &value, &n);
	return value && strlen(value) != n ? "" : value;
}

/* "?address=ADDR[:PORT],…&service=NAMESPACE/NAME" */
static int parse_backends(struct MHD_Connection *connection, size_t most, struct backend_list *ret, struct err *err)
{
	const char *service = argument(connection, SERVICE_KEY);
	CLEANUP(free_p) char *list = xstrdup(argument(connection, ADDRESS_KEY));
	char *rest = list;

	if (service && !service_valid(service))
		return err_set(err, -EINVAL, SERVICE_KEY " is not NAMESPACE/NAME");
	for (ret->n = 0; rest || !ret->n; ret->n++) {
		if (ret->n == most)
			return err_set(err, -EINVAL, ADDRESS_KEY " names too many backends: at most %zu", most);
		if (!rest || backend_parse(strsep(&rest, ","), &ret->v[ret->n].at) < 0)
			return err_set(err, -EINVAL, ADDRESS_KEY " is not ADDR or ADDR:PORT");
		strcpy(ret->v[ret->n].service, service ? service : ""); /* service_valid() checks the length */
	}
	return 0;
}

/* "?to=TARGET&from=IP" */
static int wanted_way(struct MHD_Connection *connection, struct trace_target *ret, struct err *err)
{
	const char *to = argument(connection, TO_KEY), *from = argument(connection, FROM_KEY);

	if (!to || trace_target_parse(to, ret) < 0)
		return err_set(err, -EINVAL, TO_KEY " is neither ADDR[:PORT] nor NAMESPACE/NAME");
	if (from && ip_parse(from, &ret->client) < 0)
		return err_set(err, -EINVAL, FROM_KEY " is not an IP address");
	return 0;
}

/* "?holders=N&service=NAMESPACE/NAME" */
static struct view_query wanted_ask(struct MHD_Connection *connection, const struct backend *backend)
{
	const char *text = argument(connection, HOLDERS_KEY), *until = argument(connection, UNTIL_KEY);
	unsigned long n = text ? strtoul(text, NULL, 10) : 0;

	return (struct view_query){
		.holders = n < HOLDERS_MAX ? n : HOLDERS_MAX, .service = argument(connection, SERVICE_KEY), .backend = backend,
		.brief = argument(connection, BRIEF_KEY),
		.until_quiet = until && strcmp(until, condition_word(CONDITION_QUIET)) == 0,
	};
}

static void leave_out_problems(struct MHD_Connection *connection, struct view *view)
{
	const char *text = argument(connection, PROBLEMS_KEY);
	const unsigned long most = text ? strtoul(text, NULL, 10) : ULONG_MAX;

	view->n_problems_left_out = view->n_problems > most ? view->n_problems - most : 0;
}

/* A view that is being sent. */
struct shown {
	struct view *view;
	const struct json_section *sections;
	struct json_place place;
};

static bool next_part(void *ctx, struct text *ret)
{
	struct shown *shown = ctx;

	return json_part(shown->sections, shown->view, &shown->place, ret);
}

static void free_shown(void *ctx)
{
	view_free(((struct shown *)ctx)->view);
	free(ctx);
}

/* "NAMESPACE/" */
static bool is_namespace(const char *text)
{
	CLEANUP(free_p) char *service = xfmt("%sany", text);

	return *text && history_selects_many(text) && service_valid(service);
}

static enum MHD_Result show(struct control *control, struct MHD_Connection *connection, const struct route *route, const struct backend *backend)
{
	struct view_query ask = wanted_ask(connection, backend);
	struct trace_target trace;
	struct text body = { 0 };
	struct view *view;
	struct err err;

	if (route->trace && wanted_way(connection, &trace, &err) < 0)
		return refuse(connection, MHD_HTTP_BAD_REQUEST, NULL, err.text);
	if (route->history && ask.service && !service_valid(ask.service) && !is_namespace(ask.service))
		return refuse(connection, MHD_HTTP_BAD_REQUEST, NULL, SERVICE_KEY " is not NAMESPACE/NAME");
	ask.failing = ask.servers = route->sections == drains_sections;
	ask.no_drains = ask.brief && route->sections == status_sections;
	ask.no_problems = route->sections != status_sections && !route->trace;
	ask.thorough = true;
	ask.policy_gaps = route->text == policy_gaps_text;
	ask.brief = ask.brief || route->sections == drains_sections;
	ask.trace = route->trace ? &trace : NULL;
	if (route->history)
		ask.history = ask.service ? ask.service : "";
	view = control->callbacks.view(control->callbacks.ctx, &ask);
	leave_out_problems(connection, view);
	if (route->sections) {
		struct shown *shown = xzalloc(sizeof(*shown));

		*shown = (struct shown){ view, route->sections, { 0 } };
		return http_answer_parts(connection, "application/json", &(struct http_parts){ shown, next_part, free_shown });
	}
	route->text(view, &body);
	view_free(view);
	return answer(connection, &body);
}

static unsigned code_of(int error)
{
	return error == -EINVAL ? MHD_HTTP_BAD_REQUEST : error == -ENOENT ? MHD_HTTP_NOT_FOUND : error == -EBUSY ? MHD_HTTP_CONFLICT :
	       error == -EAGAIN ? MHD_HTTP_SERVICE_UNAVAILABLE : MHD_HTTP_INTERNAL_SERVER_ERROR;
}

static enum MHD_Result order_drain(struct control *control, struct MHD_Connection *connection, const struct route *route,
				   const struct backend_list *backends)
{
	const char *limit = argument(connection, LIMIT_KEY);
	struct drain_order order = {
		.backends = *backends, .limited = limit, .force = argument(connection, FORCE_KEY), .undrain = route->undrain,
	};
	struct text body = { 0 };
	struct err err;
	size_t counts[BACKEND_LIST_MAX] = { 0 };
	int rc;

	if (limit && limit_parse(limit, &order.limit_ms) < 0)
		return refuse(connection, MHD_HTTP_BAD_REQUEST, NULL, LIMIT_KEY " is neither a duration nor \"none\"");
	rc = control->callbacks.order(control->callbacks.ctx, &order, counts, &err);
	if (rc < 0)
		return refuse(connection, code_of(rc), NULL, err.text);
	done_text(counts, backends->n, &body);
	return answer(connection, &body);
}

static enum MHD_Result order_reload(const struct control *control, struct MHD_Connection *connection)
{
	struct text body = { 0 };

	control->callbacks.reload(control->callbacks.ctx);
	done_text(&(size_t){ 1 }, 1, &body);
	return answer(connection, &body);
}

static enum MHD_Result answer_probe(const struct control *control, struct MHD_Connection *connection, bool ready)
{
	struct text body = { 0 };
	struct err err;
	int rc = control->callbacks.probe(control->callbacks.ctx, ready, &err);

	if (rc < 0)
		return refuse(connection, code_of(rc), NULL, err.text);
	text_add(&body, "{}\n");
	return answer(connection, &body);
}

static enum MHD_Result answer_route(struct control *control, struct MHD_Connection *connection, const struct route *route)
{
	const size_t most = route->order && !route->undrain ? BACKEND_LIST_MAX : 1;
	struct backend_list backends = { 0 };
	struct err err;

	if (route->probe)
		return answer_probe(control, connection, route->ready);
	if (route->reload)
		return order_reload(control, connection);
	if (route->backend && parse_backends(connection, most, &backends, &err) < 0)
		return refuse(connection, MHD_HTTP_BAD_REQUEST, NULL, err.text);
	if (route->order)
		return order_drain(control, connection, route, &backends);
	return show(control, connection, route, route->backend ? backends.v : NULL);
}

static const struct route *find_route(const char *url)
{
	for (size_t i = 0; i < ARRAY_SIZE(routes); i++)
		if (strcmp(url, routes[i].path) == 0)
			return &routes[i];
	return NULL;
}

static enum MHD_Result on_request(void *ctx, struct MHD_Connection *connection, const char *method, const char *path)
{
	const struct control *control = ctx;
	const struct route *route = find_route(path);
	bool reads = strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0, orders = route && route->order;
	enum MHD_Result result;

	if (orders ? strcmp(method, "POST") != 0 : !reads)
		return refuse(connection, MHD_HTTP_METHOD_NOT_ALLOWED, orders ? "POST" : "GET, HEAD",
			      orders ? "method not allowed; use POST" : "method not allowed; use GET, HEAD");
	if (!route && control->callbacks.more && control->callbacks.more(control->callbacks.ctx, connection, path, &result))
		return result;
	if (!route)
		return refuse(connection, MHD_HTTP_NOT_FOUND, NULL, "no such path");
	return answer_route(ctx, connection, route);
}

static int remove_stale(const char *path, struct err *err)
{
	struct stat st;

	if (lstat(path, &st) < 0)
		return errno == ENOENT ? 0 : err_set(err, -errno, "control socket %s: %m", path);
	if (!S_ISSOCK(st.st_mode))
		return err_set(err, -EEXIST, "control socket %s: the path exists and is not a socket", path);
	if (unlink(path) < 0)
		return err_set(err, -errno, "control socket %s: remove the old one: %m", path);
	return 0;
}

static int listen_at(const char *path, int *ret_fd, struct err *err)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	CLEANUP(close_p) int fd = -1;
	mode_t old;
	int r;

	if (strlen(path) >= sizeof(address.sun_path))
		return err_set(err, -ENAMETOOLONG, "control socket %s: the path is too long", path);
	strcpy(address.sun_path, path);
	r = remove_stale(path, err);
	if (r < 0)
		return r;
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return err_set(err, -errno, "control socket: %m");
	old = umask(0177); /* so that bind() creates the socket with mode 0600 */
	r = bind(fd, (struct sockaddr *)&address, sizeof(address)) < 0 ? -errno : 0;
	(void)umask(old);
	if (r < 0)
		return err_set(err, r, "control socket %s: bind: %s", path, strerror(-r));
	if (listen(fd, BACKLOG) < 0)
		return err_set(err, -errno, "control socket %s: listen: %m", path);
	*ret_fd = TAKE_FD(fd);
	return 0;
}

static int start_server(struct control *control, struct err *err)
{
	struct http_server_options options = { .connections = CONNECTIONS_MAX, .held = CONNECTIONS_MAX, .ctx = control,
					       .descriptors = descriptors_of(DESCRIPTORS_CONTROL), .answer = on_request };
	struct http_server *http;
	int r = listen_at(control->path, &options.fd, err);

	if (r < 0)
		return r;
	r = http_server_start(control->loop, &options, &http, err);
	if (r < 0) {
		err_wrap(err, "control socket %s", control->path);
		return r;
	}
	(void)lstat(control->path, &control->socket);
	if (control->http)
		*vec_push(&control->earlier) = control->http;
	control->http = http;
	return 0;
}

int control_start(struct uv_loop_s *loop, const char *path, const struct control_callbacks *callbacks, struct control **ret, struct err *err)
{
	struct control *control = xzalloc(sizeof(*control));
	int r;

	*control = (struct control){ .callbacks = *callbacks, .loop = loop, .path = xstrdup(path) };
	r = start_server(control, err);
	if (r < 0)
		control_stop(control);
	else
		*ret = control;
	return r;
}

static bool is_in_place(const struct control *control)
{
	struct stat st;

	return control->http && lstat(control->path, &st) == 0 && st.st_dev == control->socket.st_dev &&
	       st.st_ino == control->socket.st_ino;
}

int control_restore(struct control *control, struct err *err)
{
	int r;

	for (size_t i = control->earlier.n; i-- > 0;) {
		if (http_server_has_clients(control->earlier.v[i]))
			continue;
		http_server_stop(control->earlier.v[i]);
		control->earlier.v[i] = control->earlier.v[--control->earlier.n];
	}
	if (is_in_place(control))
		return 0;
	r = start_server(control, err);
	return r < 0 ? r : 1;
}

void control_stop(struct control *control)
{
	if (!control)
		return;
	if (is_in_place(control))
		(void)unlink(control->path);
	http_server_stop(control->http);
	while (control->earlier.n)
		http_server_stop(control->earlier.v[--control->earlier.n]);
	free(control->earlier.v);
	free(control->path);
	free(control);
}
