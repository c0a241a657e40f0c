/* Lets libuv poll the sockets of libcurl, and wake it in time. */
#include "http/curl_loop.h"

#include "base/timer.h"

#include <utlist.h>
#include <uv.h>

struct curl_loop {
	uv_loop_t *loop;
	CURLM *multi;
	uv_timer_t timer; /* set by libcurl */
	uv_timer_t soon;  /* for work that is due at once; libcurl cannot withdraw it */
	struct curl_sock *socks;
	curl_ended_fn *ended;
	bool rereads, runs_all, stopped;
};

/* A socket of libcurl that the loop polls. */
struct curl_sock {
	struct curl_loop *loop;
	uv_poll_t poll;
	curl_socket_t fd;
	struct curl_sock *prev, *next;
};

static void free_sock(uv_handle_t *handle)
{
	free(handle->data);
}

static void close_sock(struct curl_loop *loop, struct curl_sock *sock)
{
	DL_DELETE(loop->socks, sock);
	(void)uv_poll_stop(&sock->poll);
	uv_close((uv_handle_t *)&sock->poll, free_sock);
}

/* Reads the messages one by one, because ended() may begin and cancel other requests. */
static void end_requests(struct curl_loop *loop)
{
	const CURLMsg *msg;
	int left;

	while (!loop->stopped && (msg = curl_multi_info_read(loop->multi, &left)))
		if (msg->msg == CURLMSG_DONE)
			loop->ended(msg->easy_handle, msg->data.result);
}

static void act(struct curl_loop *loop, curl_socket_t fd, int events)
{
	int running;

	(void)curl_multi_socket_action(loop->multi, fd, events, &running);
	end_requests(loop);
}

static void on_sock(uv_poll_t *poll, int status, int events)
{
	struct curl_sock *sock = poll->data;
	const int ready = ((events & UV_READABLE) ? CURL_CSELECT_IN : 0) | ((events & UV_WRITABLE) ? CURL_CSELECT_OUT : 0);

	act(sock->loop, sock->fd, status < 0 ? CURL_CSELECT_ERR : ready);
}

static void on_timer(uv_timer_t *timer)
{
	act(timer->data, CURL_SOCKET_TIMEOUT, 0);
}

static void run_all(struct curl_loop *loop)
{
	int running;

	loop->runs_all = false;
	(void)curl_multi_socket_all(loop->multi, &running);
}

/* With HTTP/2, one request reads for all. If that fills another's buffer, libcurl 7.88 stops in the middle of a TLS record, and
 * asks to run the other at once. That one takes its data, or is removed, and nothing asks for the rest of the record
 * (lib/http2.c: cf_h2_recv() sets no timer after pausedata, and cf_h2_data_pending() has its comparison reversed).
 * When libcurl has no more urgent work, all buffers are empty, so one more read takes that rest. */
static void on_soon(uv_timer_t *timer)
{
	struct curl_loop *loop = timer->data;
	const struct curl_sock *sock;

	if (loop->runs_all)
		run_all(loop);
	act(loop, CURL_SOCKET_TIMEOUT, 0);
	if (uv_is_active((uv_handle_t *)timer))
		return;
	DL_FOREACH(loop->socks, sock) /* act() may close a socket, but sock->next stays valid until free_sock() */
		if (!loop->stopped)
			act(loop, sock->fd, CURL_CSELECT_IN);
}

static struct curl_sock *open_sock(struct curl_loop *loop, curl_socket_t fd)
{
	struct curl_sock *sock = xzalloc(sizeof(*sock));

	sock->loop = loop;
	sock->fd = fd;
	if (uv_poll_init_socket(loop->loop, &sock->poll, fd) < 0) {
		free(sock);
		return NULL; /* the request will end by its time-out */
	}
	sock->poll.data = sock;
	DL_APPEND(loop->socks, sock);
	return sock;
}

static int on_want_sock(CURL *easy, curl_socket_t fd, int what, void *ctx, void *known)
{
	struct curl_loop *loop = ctx;
	struct curl_sock *sock = known;
	const int events = ((what & CURL_POLL_IN) ? UV_READABLE : 0) | ((what & CURL_POLL_OUT) ? UV_WRITABLE : 0);

	if (loop->stopped)
		return 0;
	if (what == CURL_POLL_REMOVE) {
		if (sock)
			close_sock(loop, sock);
		(void)curl_multi_assign(loop->multi, fd, NULL);
		return 0;
	}
	if (!sock) {
		sock = open_sock(loop, fd);
		(void)curl_multi_assign(loop->multi, fd, sock);
	}
	if (sock)
		(void)uv_poll_start(&sock->poll, events, on_sock);
	return 0;
}

static int on_want_timer(CURLM *multi, long ms, void *ctx)
{
	struct curl_loop *loop = ctx;

	if (loop->stopped)
		return 0;
	if (ms < 0)
		(void)uv_timer_stop(&loop->timer);
	else if (ms == 0 && loop->rereads)
		timer_once(&loop->soon, on_soon, 0);
	else
		timer_once(&loop->timer, on_timer, ms);
	return 0;
}

struct curl_loop *curl_loop_new(struct uv_loop_s *loop, curl_ended_fn *ended)
{
	struct curl_loop *l;

	if (curl_global_init(CURL_GLOBAL_DEFAULT) != 0)
		abort(); /* out of memory */
	l = xzalloc(sizeof(*l));
	l->loop = loop;
	l->ended = ended;
	l->multi = curl_multi_init();
	if (!l->multi)
		abort();
	(void)uv_timer_init(loop, &l->timer);
	(void)uv_timer_init(loop, &l->soon);
	l->timer.data = l->soon.data = l;
	(void)curl_multi_setopt(l->multi, CURLMOPT_SOCKETFUNCTION, on_want_sock);
	(void)curl_multi_setopt(l->multi, CURLMOPT_SOCKETDATA, l);
	(void)curl_multi_setopt(l->multi, CURLMOPT_TIMERFUNCTION, on_want_timer);
	(void)curl_multi_setopt(l->multi, CURLMOPT_TIMERDATA, l);
	return l;
}

void curl_loop_expect_http2(struct curl_loop *loop)
{
	loop->rereads = true;
}

void curl_loop_add(struct curl_loop *loop, CURL *easy)
{
	(void)curl_multi_add_handle(loop->multi, easy);
}

/* A request that fails with a full buffer takes libcurl's call for urgent work with it, so on_soon() needs its own. */
void curl_loop_remove(struct curl_loop *loop, CURL *easy)
{
	(void)curl_multi_remove_handle(loop->multi, easy);
	if (loop->rereads && !loop->stopped)
		timer_once(&loop->soon, on_soon, 0);
}

void curl_loop_run_all(struct curl_loop *loop)
{
	loop->runs_all = true;
	if (!loop->stopped)
		timer_once(&loop->soon, on_soon, 0);
}

/* CURLINFO_ACTIVESOCKET works only after a request. */
int curl_loop_socket(const struct curl_loop *loop, CURL *easy)
{
	const struct curl_sock *sock;
	long port = 0;

	(void)curl_easy_getinfo(easy, CURLINFO_LOCAL_PORT, &port);
	DL_FOREACH(loop->socks, sock) {
		struct sockaddr_in6 at = { 0 }; /* IPv4 has the port in the same place */

		if (getsockname(sock->fd, (struct sockaddr *)&at, &(socklen_t){ sizeof(at) }) == 0 && at.sin6_family != AF_UNIX &&
		    ntohs(at.sin6_port) == port)
			return sock->fd;
	}
	return -1;
}

void curl_loop_stop(struct curl_loop *loop)
{
	if (loop->stopped)
		return;
	loop->stopped = true;
	while (loop->socks)
		close_sock(loop, loop->socks);
	uv_close((uv_handle_t *)&loop->timer, NULL);
	uv_close((uv_handle_t *)&loop->soon, NULL);
}

bool curl_loop_stopped(const struct curl_loop *loop)
{
	return loop->stopped;
}

void curl_loop_free(struct curl_loop *loop)
{
	if (!loop)
		return;
	(void)curl_multi_cleanup(loop->multi);
	curl_global_cleanup();
	free(loop);
}
