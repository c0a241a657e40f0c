/* HTTP/1.0, so that the answer ends with the connection and has no other frame. A thousand of these run at once, each for seconds. */
#include "http/line_client.h"

#include "base/descriptors.h"
#include "base/sockaddr.h"
#include "base/text.h"
#include "http/line_parser.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <string.h>
#include <uv.h>

struct line_client {
	struct line_client_callbacks callbacks;
	uv_tcp_t tcp;
	uv_connect_t connect;
	uv_write_t write;
	char *text;
	struct line_parser answer;
	bool connected, over;
};

static size_t n_open; /* of the one loop */

bool line_client_has_room(void)
{
	return n_open < descriptors_of(DESCRIPTORS_PEERS);
}

static void on_closed(uv_handle_t *handle)
{
	struct line_client *request = handle->data;

	free(request->text);
	free(request);
}

void line_client_cancel(struct line_client *request)
{
	if (!request || request->over)
		return;
	request->over = true;
	n_open--;
	uv_close((uv_handle_t *)&request->tcp, on_closed);
}

static void end(struct line_client *request, const char *why)
{
	const struct line_client_callbacks callbacks = request->callbacks;
	unsigned status = request->answer.status;

	if (request->over)
		return;
	line_client_cancel(request);
	callbacks.ended(callbacks.ctx, status, why);
}

static void on_line(void *ctx, const char *line)
{
	struct line_client *request = ctx;

	if (!request->over && request->answer.status == 200)
		request->callbacks.line(request->callbacks.ctx, line);
}

static void on_room(uv_handle_t *handle, size_t size, uv_buf_t *ret)
{
	static char room[4096]; /* one loop, and each read is taken at once */

	*ret = uv_buf_init(room, sizeof(room));
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct line_client *request = stream->data;
	char status[32];

	if (n > 0 && request->callbacks.bytes) {
		request->callbacks.bytes(request->callbacks.ctx, buf->base, (size_t)n);
	} else if (n == UV_EOF && request->callbacks.bytes) {
		end(request, "");
	} else if (n > 0 && line_parser_read(&request->answer, buf->base, (size_t)n, on_line, request) < 0) {
		end(request, "it does not answer like sluice");
	} else if (n == UV_EOF) {
		(void)snprintf(status, sizeof(status), "status %u", request->answer.status);
		end(request, !request->answer.in_body ? "it closed the connection" : request->answer.status != 200 ? status : "");
	} else if (n < 0) {
		end(request, strerror((int)-n));
	}
}

static void on_written(uv_write_t *write, int status)
{
	if (status < 0)
		end(write->handle->data, strerror(-status));
}

static void on_connected(uv_connect_t *connect, int status)
{
	struct line_client *request = connect->handle->data;
	uv_buf_t text;

	if (status < 0) {
		end(request, strerror(-status));
		return;
	}
	request->connected = true;
	text = uv_buf_init(request->text, (unsigned)strlen(request->text));
	if (uv_write(&request->write, connect->handle, &text, 1, on_written) < 0 || uv_read_start(connect->handle, on_room, on_read) < 0)
		end(request, "it closed the connection");
}

/* A node that dies sends nothing, and neither do we while we wait. Five seconds without a sign of life are enough. */
static void notice_death(uv_tcp_t *tcp)
{
	const int on = 1, idle_s = 2, between_s = 1, probes = 3;
	int fd;

	if (uv_fileno((uv_handle_t *)tcp, &fd) < 0)
		return;
	(void)setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	(void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof(idle_s));
	(void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &between_s, sizeof(between_s));
	(void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
}

int line_client_new(struct uv_loop_s *loop, const struct rs_key *to, const char *target, const struct line_client_callbacks *callbacks, struct line_client **ret)
{
	struct line_client *request = xzalloc(sizeof(*request));
	union sockaddr_ip at;
	char host[RS_TEXT];
	int r;

	request->callbacks = *callbacks;
	request->text = xfmt("GET %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: sluice/" SLUICE_VERSION "\r\n\r\n", target, rs_format(to, host));
	(void)sockaddr_make(&to->ip, to->port, &at);
	r = uv_tcp_init_ex(loop, &request->tcp, to->ip.family);
	if (r < 0) {
		free(request->text);
		free(request);
		return r;
	}
	n_open++;
	request->tcp.data = request;
	notice_death(&request->tcp);
	r = uv_tcp_connect(&request->connect, &request->tcp, &at.sa, on_connected);
	if (r < 0) {
		line_client_cancel(request);
		return r;
	}
	*ret = request;
	return 0;
}

bool line_client_connected(const struct line_client *request)
{
	return request->connected;
}

bool line_client_was_refused(const char *why)
{
	return strcmp(why, strerror(ECONNREFUSED)) == 0;
}
