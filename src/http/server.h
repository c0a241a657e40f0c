/* HTTP on an event loop, by libmicrohttpd and without threads of its own. */
#pragma once
#include "base/err.h"
#include "base/text.h"

#include <microhttpd.h>
#include <netinet/in.h>

struct rs_key;
struct uv_loop_s;

/* Opens a non-blocking socket that listens at this address and port. family: AF_INET6 with an
 * unspecified address and without v6only means both families. freebind: the address need not be on
 * a device. Returns 0 or a negative errno. */
MUST_CHECK int http_listen(int family, const struct rs_key *at, bool v6only, bool freebind, int *ret_fd);

struct http_server_options {
	int fd;               /* a listening socket, which the server takes; -1: http_server_add() brings the connections */
	unsigned connections; /* one more ends the oldest, so that idle connections keep no client out */
	unsigned held;        /* how many more may wait: see http_hold() */
	size_t descriptors;   /* both numbers shrink until all clients fit into so many; 0: no limit */
	void *ctx;
	/* Answers a complete request, usually with http_answer(). The body of the request is ignored. */
	enum MHD_Result (*answer)(void *ctx, struct MHD_Connection *connection, const char *method, const char *path);
};

struct http_server;
/* Takes options->fd, also on failure. -EIO. */
MUST_CHECK int http_server_start(struct uv_loop_s *loop, const struct http_server_options *options, struct http_server **ret, struct err *err);
void http_server_add(struct http_server *server, int fd, const struct sockaddr *from, unsigned size); /* takes fd */
void http_server_run(struct http_server *server); /* call it after MHD_resume_connection() */
bool http_server_has_clients(const struct http_server *server);
/* Ends all connections; NULL is fine. Resume suspended ones first. The loop's closing callbacks
 * free the memory. */
void http_server_stop(struct http_server *server);

int http_client_fd(struct MHD_Connection *connection); /* borrowed */

/* Lets the client wait: its request is continued after http_release(). From answer(), call that again; from a reader, read again. It no
 * longer counts as one of options->connections, so http_answer() ends it. gone: the client has closed the connection, which is released already.
 * NULL: options->held clients are waiting. */
struct http_held;
struct http_held *http_hold(struct MHD_Connection *connection, void (*gone)(void *ctx), void *ctx);
void http_release(struct http_held *held); /* NULL is fine */
/* What the caller knows about the connection, from one answer() to the next; NULL at first. fini: called with it when the connection closes. */
void http_client_set(struct MHD_Connection *connection, void *data, void (*fini)(void *data));
void *http_client_data(struct MHD_Connection *connection);

struct http_header {
	const char *name, *value;
};
/* An answer that is written while it is sent, so that other work goes on in between. */
struct http_parts {
	void *ctx;
	bool (*next)(void *ctx, struct text *ret); /* appends the next part, of a few kilobytes; false: it was the last one */
	void (*done)(void *ctx);                   /* frees ctx, also if the client has gone */
};
enum MHD_Result http_answer_parts(struct MHD_Connection *connection, const char *type, const struct http_parts *parts);
/* Queues an answer. Takes body. more: further headers, ended by a NULL name; NULL: none. */
enum MHD_Result http_answer(struct MHD_Connection *connection, unsigned code, const char *type, struct text *body, const struct http_header *more);
