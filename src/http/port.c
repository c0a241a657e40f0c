/* Binds the address and limits connections and requests. Anyone who can reach the address can connect. */
#include "http/port.h"

#include "base/log.h"
#include "base/sockaddr.h"
#include "base/timer.h"
#include "http/probe_thread.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <uv.h>

#define RETRY_MS 5000
#define PEEK_BYTES 32 /* a method and a short path */
#define DEFER_S 1     /* how long the kernel keeps a client that has sent nothing */

struct accepted {
	int fd;
	union sockaddr_ip from;
	unsigned size;
};

struct http_port {
	struct http_port_options options;
	uv_loop_t *loop;
	uv_timer_t retry;
	struct http_server *http; /* NULL: not listening yet */
	bool reported;            /* the log has said that the address is not available */
	uv_async_t hand_over;
	int closing; /* handles that are not closed yet */
	/* With options.thread, and under its lock. */
	struct probe_listener *listener;
	struct http_server *probes;
	VEC(struct accepted) for_loop;
};

/* With a thread, the loop's clients get two quarters of the descriptors, the probes one, and clients on their way to the loop one. */
static size_t quarter(const struct http_port *p)
{
	return p->options.descriptors / 4;
}

/* On the thread. A probe that is not recognized here, because its request came late or in pieces, is answered by the loop. */
static void on_accepted(void *ctx, int fd, const struct sockaddr *from, unsigned size)
{
	struct http_port *p = ctx;
	char start[PEEK_BYTES + 1] = "";
	struct accepted client = { .fd = fd, .size = size };

	if (recv(fd, start, PEEK_BYTES, MSG_PEEK) > 0 && p->options.is_probe(start)) {
		http_server_add(p->probes, fd, from, size);
	} else if (p->for_loop.n < p->options.connections + p->options.held && (!quarter(p) || p->for_loop.n < quarter(p))) {
		memcpy(&client.from, from, size);
		*vec_push(&p->for_loop) = client;
		(void)uv_async_send(&p->hand_over);
	} else {
		(void)close(fd);
	}
}

static void on_hand_over(uv_async_t *async)
{
	struct http_port *p = async->data;
	CLEANUP(free_p) struct accepted *clients = NULL;
	size_t n;

	(void)probe_thread_lock(p->options.thread);
	clients = p->for_loop.v;
	n = p->for_loop.n;
	memset(&p->for_loop, 0, sizeof(p->for_loop));
	probe_thread_unlock(p->options.thread);
	for (size_t i = 0; i < n; i++)
		http_server_add(p->http, clients[i].fd, &clients[i].from.sa, clients[i].size);
}

/* Takes fd. */
static int start_probes(struct http_port *p, int fd, struct err *err)
{
	const struct http_server_options options = {
		.fd = -1, .connections = p->options.connections, .ctx = p->options.ctx, .answer = p->options.answer_probe,
		.descriptors = quarter(p),
	};
	uv_loop_t *loop;
	int r;

	(void)setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &(int){ DEFER_S }, sizeof(int)); /* so that the request is there to see */
	loop = probe_thread_lock(p->options.thread);
	r = p->probes ? 0 : http_server_start(loop, &options, &p->probes, err);
	if (r < 0)
		(void)close(fd);
	else if ((r = probe_listener_open(p->options.thread, fd, on_accepted, p, &p->listener)) < 0)
		r = err_set(err, r, "%s", strerror(-r));
	probe_thread_unlock(p->options.thread);
	return r;
}

static void stop(struct http_port *p)
{
	http_server_stop(TAKE(p->http));
	if (!p->options.thread)
		return;
	(void)probe_thread_lock(p->options.thread);
	probe_listener_close(TAKE(p->listener));
	http_server_stop(TAKE(p->probes));
	while (p->for_loop.n)
		(void)close(p->for_loop.v[--p->for_loop.n].fd);
	probe_thread_unlock(p->options.thread);
}

static int start(struct http_port *p, struct err *err)
{
	const struct rs_key *at = &p->options.at;
	char text[RS_TEXT];
	const bool any = ip_is_unspecified(&at->ip);
	int fd = -1, r = http_listen(any ? AF_INET6 : at->ip.family, at, !any, false, &fd);

	if (r == -EAFNOSUPPORT && any) /* a kernel without IPv6 */
		r = http_listen(AF_INET, at, false, false, &fd);
	if (r < 0)
		return err_set(err, r, "%s is not served at %s: %s", p->options.name, rs_format(at, text), strerror(-r));
	r = p->http ? 0 : http_server_start(p->loop, &(struct http_server_options){
		.fd = p->options.thread ? -1 : fd, .connections = p->options.connections, .held = p->options.held,
		.descriptors = p->options.thread ? 2 * quarter(p) : p->options.descriptors,
		.ctx = p->options.ctx, .answer = p->options.answer }, &p->http, err);
	if (p->options.thread && r < 0)
		(void)close(fd);
	else if (p->options.thread)
		r = start_probes(p, fd, err);
	if (r < 0) {
		stop(p);
		err_wrap(err, "%s is not served at %s", p->options.name, rs_format(at, text));
	}
	return r;
}

static void on_retry(uv_timer_t *timer)
{
	struct http_port *p = timer->data;
	struct err err = { "" };
	char text[RS_TEXT];

	if (start(p, &err) < 0) {
		if (!p->reported)
			log_warn("%s, trying again every %d s", err.text, RETRY_MS / 1000);
		p->reported = true;
		timer_once(&p->retry, on_retry, RETRY_MS);
	} else if (p->reported) {
		log_info("%s is served at %s now", p->options.name, rs_format(&p->options.at, text));
	}
}

int http_port_open(struct uv_loop_s *loop, const struct http_port_options *options, struct http_port **ret, struct err *err)
{
	struct http_port *p = xzalloc(sizeof(*p));
	int r;

	p->options = *options;
	p->loop = loop;
	(void)uv_timer_init(loop, &p->retry);
	if (uv_async_init(loop, &p->hand_over, on_hand_over) < 0)
		abort(); /* the loop has its descriptor already */
	p->retry.data = p->hand_over.data = p;
	if (!options->hard_fail && !options->paused) {
		on_retry(&p->retry);
	} else if (!options->paused && (r = start(p, err)) < 0) {
		http_port_close(p);
		return r;
	}
	*ret = p;
	return 0;
}

static void on_closed(uv_handle_t *handle)
{
	struct http_port *p = handle->data;

	if (--p->closing == 0) {
		free(p->for_loop.v);
		free(p);
	}
}

void http_port_close(struct http_port *p)
{
	if (!p)
		return;
	stop(p);
	p->closing = 2;
	uv_close((uv_handle_t *)&p->hand_over, on_closed);
	uv_close((uv_handle_t *)&p->retry, on_closed);
}

void http_port_pause(struct http_port *p, bool paused)
{
	if (!p || p->options.paused == paused)
		return;
	p->options.paused = paused;
	(void)uv_timer_stop(&p->retry);
	(void)probe_thread_lock(p->options.thread);
	probe_listener_close(TAKE(p->listener));
	probe_thread_unlock(p->options.thread);
	if (!paused)
		on_retry(&p->retry);
}

uint16_t http_port_listening(const struct http_port *p)
{
	return p && p->http && (p->listener || !p->options.thread) ? p->options.at.port : 0;
}

void http_port_run(struct http_port *p)
{
	if (p->http)
		http_server_run(p->http);
}
