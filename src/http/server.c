/* Runs libmicrohttpd when its epoll descriptor is readable or one of its timeouts is due, and
 * limits connections and requests.
 *
 * libmicrohttpd does not get the listening socket. If accept() finds no free descriptor, it either
 * tries again without a pause, or accepts no client until one of its connections ends (0.9.75). */
#include "http/server.h"

#include "base/sockaddr.h"
#include "base/timer.h"
#include "core/model/types.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <utlist.h>
#include <uv.h>

#define CONNECTION_TIMEOUT_S 10
#define REQUEST_BYTES_MAX 16384u /* request line and headers */
#define BODY_BYTES_MAX 65536u    /* of a request; it is ignored */
#define BACKLOG 128
#define ACCEPTS_PER_TURN 16
#define BUSY_WAIT_MS 50
#define IDLE_WAIT_MS 1000

struct client {
	struct http_server *server;
	int fd; /* of libmicrohttpd */
	bool ending; /* it is not in the list any more, so it must not stay for another request */
	void *data;
	void (*fini)(void *data);
	struct client *prev, *next;
};

struct http_server {
	struct http_server_options options;
	struct MHD_Daemon *http;
	uv_poll_t poll;   /* the epoll descriptor of libmicrohttpd */
	uv_timer_t timer; /* its timeouts */
	uv_poll_t listener; /* options.fd, if there is one. Stopped while no client can be accepted */
	int closing;      /* handles that are not closed yet */
	unsigned n_held;
	struct client *clients; /* the oldest first; without those that are ending */
	size_t n_clients;
};

/* ---- addresses ---- */

int http_listen(int family, const struct rs_key *at, bool v6only, bool freebind, int *ret_fd)
{
	CLEANUP(close_p) int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct ip ip = at->ip;
	union sockaddr_ip address;
	const int on = 1, only = v6only, nonlocal = freebind;

	if (fd < 0)
		return -errno;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	(void)setsockopt(fd, SOL_IP, IP_FREEBIND, &nonlocal, sizeof(nonlocal));
	if (family == AF_INET6)
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof(only));
	ip.family = (uint8_t)family;
	if (bind(fd, &address.sa, sockaddr_make(&ip, at->port, &address)) < 0 || listen(fd, BACKLOG) < 0)
		return -errno;
	*ret_fd = TAKE_FD(fd);
	return 0;
}

/* ---- clients ---- */

int http_client_fd(struct MHD_Connection *connection)
{
	return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

static void forget(struct http_server *server, struct client *client)
{
	DL_DELETE(server->clients, client);
	server->n_clients--;
	client->ending = true;
}

static void on_client(void *cls, struct MHD_Connection *connection, void **context, enum MHD_ConnectionNotificationCode code)
{
	struct http_server *server = cls;
	struct client *client = *context;

	if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
		if (!client->ending)
			forget(server, client);
		if (client->data)
			client->fini(client->data);
		free(client);
		return;
	}
	*context = client = xzalloc(sizeof(*client));
	client->server = server;
	client->fd = http_client_fd(connection);
	DL_APPEND(server->clients, client);
	if (++server->n_clients > server->options.connections) {
		(void)shutdown(server->clients->fd, SHUT_RDWR); /* libmicrohttpd then closes it */
		forget(server, server->clients);
	}
}

/* ---- clients that wait ---- */

struct http_held {
	uv_poll_t poll; /* does the client close the connection? libmicrohttpd does not look while it is suspended */
	struct MHD_Connection *connection;
	struct http_server *server;
	void (*gone)(void *ctx);
	void *ctx;
};

static struct client *client_of(struct MHD_Connection *connection)
{
	return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

void http_client_set(struct MHD_Connection *connection, void *data, void (*fini)(void *data))
{
	struct client *client = client_of(connection);

	client->data = data;
	client->fini = fini;
}

void *http_client_data(struct MHD_Connection *connection)
{
	return client_of(connection)->data;
}

static void free_held(uv_handle_t *handle)
{
	free(handle->data);
}

static void on_timer(uv_timer_t *timer);

void http_release(struct http_held *held)
{
	if (!held)
		return;
	held->server->n_held--;
	(void)uv_poll_stop(&held->poll);
	uv_close((uv_handle_t *)&held->poll, free_held);
	MHD_resume_connection(held->connection);
	timer_once(&held->server->timer, on_timer, 0); /* not at once: libmicrohttpd may be calling us */
}

static void on_hung_up(uv_poll_t *poll, int status, int events)
{
	struct http_held *held = poll->data;
	void (*gone)(void *ctx) = held->gone;
	void *ctx = held->ctx;

	http_release(held);
	gone(ctx);
}

struct http_held *http_hold(struct MHD_Connection *connection, void (*gone)(void *ctx), void *ctx)
{
	struct client *client = client_of(connection);
	struct http_server *server = client->server;
	struct http_held *held;

	if (server->n_held == server->options.held)
		return NULL;
	held = xzalloc(sizeof(*held));
	*held = (struct http_held){ .connection = connection, .server = server, .gone = gone, .ctx = ctx };
	if (uv_poll_init(server->timer.loop, &held->poll, client->fd) < 0) {
		free(held);
		return NULL;
	}
	held->poll.data = held;
	(void)uv_poll_start(&held->poll, UV_DISCONNECT, on_hung_up);
	server->n_held++;
	if (!client->ending)
		forget(server, client);
	MHD_suspend_connection(connection);
	return held;
}

/* ---- requests ---- */

/* libmicrohttpd calls this after the headers, for each part of the body, and when the request is
 * complete. *state is 1 plus the size of the body so far. */
static enum MHD_Result on_request(void *cls, struct MHD_Connection *connection, const char *url, const char *method, const char *version,
				  const char *upload, size_t *n_upload, void **state)
{
	const struct http_server *server = cls;
	uintptr_t taken = (uintptr_t)*state + *n_upload;

	if (!*state) {
		*state = (void *)1;
		return MHD_YES;
	}
	if (!*n_upload)
		return server->options.answer(server->options.ctx, connection, method, url);
	*state = (void *)taken;
	*n_upload = 0;
	return taken > BODY_BYTES_MAX ? MHD_NO : MHD_YES;
}

/* A NUL would cut the path short. Turns it into a character that no path here has. */
static size_t unescape(void *cls, struct MHD_Connection *connection, char *text)
{
	for (char *at = text; (at = strstr(at, "%00")) != NULL; at += 3)
		at[2] = '1';
	return MHD_http_unescape(text);
}

static void add_headers(struct MHD_Connection *connection, struct MHD_Response *response, const char *type)
{
	if (client_of(connection)->ending)
		(void)MHD_add_response_header(response, "Connection", "close");
	(void)MHD_add_response_header(response, "Content-Type", type);
	(void)MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
	(void)MHD_add_response_header(response, "Cache-Control", "no-store");
}

struct sending {
	struct http_parts parts;
	struct text part;
	size_t at; /* how much of part has been sent */
	bool last;
};

static ssize_t on_read(void *cls, uint64_t pos, char *to, size_t room)
{
	struct sending *s = cls;
	size_t n;

	if (s->at == s->part.n) {
		if (s->last)
			return MHD_CONTENT_READER_END_OF_STREAM;
		s->part.n = s->at = 0;
		s->last = !s->parts.next(s->parts.ctx, &s->part);
	}
	n = s->part.n - s->at < room ? s->part.n - s->at : room;
	memcpy(to, s->part.s + s->at, n);
	s->at += n;
	return (ssize_t)n;
}

static void on_sent(void *cls)
{
	struct sending *s = cls;

	s->parts.done(s->parts.ctx);
	text_fini(&s->part);
	free(s);
}

enum MHD_Result http_answer(struct MHD_Connection *connection, unsigned code, const char *type, struct text *body, const struct http_header *more)
{
	struct MHD_Response *response = MHD_create_response_from_buffer(body->n, body->s, MHD_RESPMEM_MUST_FREE);
	enum MHD_Result result;

	if (!response) {
		text_fini(body);
		return MHD_NO;
	}
	add_headers(connection, response, type);
	for (; more && more->name; more++)
		(void)MHD_add_response_header(response, more->name, more->value);
	result = MHD_queue_response(connection, code, response);
	MHD_destroy_response(response);
	return result;
}

#define PART_BYTES 32768

enum MHD_Result http_answer_parts(struct MHD_Connection *connection, const char *type, const struct http_parts *parts)
{
	struct text first = { 0 };
	struct MHD_Response *response;
	enum MHD_Result result;
	struct sending *s;

	if (!parts->next(parts->ctx, &first)) {
		parts->done(parts->ctx);
		return http_answer(connection, MHD_HTTP_OK, type, &first, NULL);
	}
	s = xzalloc(sizeof(*s));
	*s = (struct sending){ .parts = *parts, .part = first };
	response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, PART_BYTES, on_read, s, on_sent);
	if (!response) {
		on_sent(s);
		return MHD_NO;
	}
	add_headers(connection, response, type);
	result = MHD_queue_response(connection, MHD_HTTP_OK, response);
	MHD_destroy_response(response);
	return result;
}

/* ---- the loop ---- */

static unsigned count_connections(const struct http_server *server)
{
	const union MHD_DaemonInfo *info = MHD_get_daemon_info(server->http, MHD_DAEMON_INFO_CURRENT_CONNECTIONS);

	return info ? info->num_connections : 0;
}

bool http_server_has_clients(const struct http_server *server)
{
	return count_connections(server) > 0;
}

/* When to run libmicrohttpd again without an event. Its epoll is edge-triggered and sometimes
 * delays an event until the next run (0.9.75), so this is the longest that a client waits. */
static int64_t wait_ms(const struct http_server *server)
{
	uint64_t most = http_server_has_clients(server) ? BUSY_WAIT_MS : (uint64_t)timer_step_ms(IDLE_WAIT_MS);
	MHD_UNSIGNED_LONG_LONG ms;

	if (MHD_get_timeout(server->http, &ms) == MHD_YES && ms < most)
		return (int64_t)ms;
	return (int64_t)most;
}

static void on_listener(uv_poll_t *poll, int status, int events);

static void resume_listener(struct http_server *server)
{
	if (server->options.fd >= 0 && !uv_is_active((uv_handle_t *)&server->listener))
		(void)uv_poll_start(&server->listener, UV_READABLE, on_listener);
}

void http_server_run(struct http_server *server)
{
	(void)MHD_run(server->http);
	(void)MHD_run(server->http); /* for an event that the first run has delayed */
	resume_listener(server);
	timer_once(&server->timer, on_timer, wait_ms(server));
}

static void on_timer(uv_timer_t *timer)
{
	http_server_run(timer->data);
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
	http_server_run(poll->data);
}

void http_server_add(struct http_server *server, int fd, const struct sockaddr *from, unsigned size)
{
	(void)MHD_add_connection(server->http, fd, from, size); /* takes fd, also on failure */
	http_server_run(server);
}

/* Twice options->connections, because some connections are still ending. */
static unsigned clients_max(const struct http_server_options *options)
{
	return 2 * options->connections + options->held;
}

/* False: the client has to wait in the queue. */
static bool accept_clients(struct http_server *server)
{
	for (int i = 0; i < ACCEPTS_PER_TURN; i++) {
		struct sockaddr_storage from;
		socklen_t size = sizeof(from);
		int fd;

		if (count_connections(server) >= clients_max(&server->options))
			return false;
		fd = accept4(server->options.fd, (struct sockaddr *)&from, &size, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (fd < 0)
			return errno == EAGAIN || errno == ECONNABORTED;
		http_server_add(server, fd, (struct sockaddr *)&from, size);
	}
	return true;
}

/* A client in the queue keeps the socket readable, so polling on would use a whole CPU. The next run resumes it. */
static void on_listener(uv_poll_t *poll, int status, int events)
{
	struct http_server *server = poll->data;

	if (accept_clients(server) && status == 0)
		return;
	(void)uv_poll_stop(poll);
	timer_once(&server->timer, on_timer, MIN(wait_ms(server), BUSY_WAIT_MS));
}

static void fit(struct http_server_options *options)
{
	const size_t need = clients_max(options);

	if (!options->descriptors || options->descriptors >= need)
		return;
	options->held = (unsigned)(options->held * options->descriptors / need);
	options->connections = (unsigned)(options->connections * options->descriptors / need);
	options->connections += !options->connections;
}

int http_server_start(struct uv_loop_s *loop, const struct http_server_options *options, struct http_server **ret, struct err *err)
{
	CLEANUP(free_p) struct http_server *server = xzalloc(sizeof(*server));
	CLEANUP(close_p) int fd = options->fd;
	const union MHD_DaemonInfo *info;

	server->options = *options;
	fit(&server->options);
	server->http = MHD_start_daemon(MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_NO_LISTEN_SOCKET, 0, NULL, NULL, on_request,
					server, MHD_OPTION_NOTIFY_CONNECTION, on_client, server, MHD_OPTION_CONNECTION_LIMIT, clients_max(&server->options),
					MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)CONNECTION_TIMEOUT_S, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
					(size_t)REQUEST_BYTES_MAX, MHD_OPTION_UNESCAPE_CALLBACK, unescape, NULL, MHD_OPTION_END);
	if (!server->http)
		return err_set(err, -EIO, "libmicrohttpd does not start");
	info = MHD_get_daemon_info(server->http, MHD_DAEMON_INFO_EPOLL_FD);
	if (!info) {
		MHD_stop_daemon(server->http);
		return err_set(err, -EIO, "libmicrohttpd has no epoll");
	}
	if (fd >= 0 && uv_poll_init(loop, &server->listener, fd) < 0) {
		MHD_stop_daemon(server->http);
		return err_set(err, -EIO, "the listening socket cannot be polled");
	}
	server->options.fd = TAKE_FD(fd);
	server->poll.data = server->timer.data = server->listener.data = server;
	(void)uv_timer_init(loop, &server->timer);
	if (uv_poll_init(loop, &server->poll, info->epoll_fd) < 0)
		abort(); /* an epoll descriptor can always be polled */
	(void)uv_poll_start(&server->poll, UV_READABLE, on_poll);
	resume_listener(server);
	*ret = TAKE(server);
	return 0;
}

static void on_closed(uv_handle_t *handle)
{
	struct http_server *server = handle->data;

	if (--server->closing == 0)
		free(server);
}

void http_server_stop(struct http_server *server)
{
	if (!server)
		return;
	(void)uv_poll_stop(&server->poll); /* libuv requires this before the descriptor is closed */
	MHD_stop_daemon(server->http);
	server->closing = 2;
	if (server->options.fd >= 0) {
		server->closing++;
		uv_close((uv_handle_t *)&server->listener, on_closed);
		close_p(&server->options.fd);
	}
	uv_close((uv_handle_t *)&server->poll, on_closed);
	uv_close((uv_handle_t *)&server->timer, on_closed);
}
