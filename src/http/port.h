/* HTTP at one TCP address. If the address is not available, that is logged once and tried again every 5 s. */
#pragma once
#include "base/text.h"
#include "core/model/types.h"
#include "http/server.h"

struct probe_thread;
struct uv_loop_s;

struct http_port_options {
	const char *name;     /* for the log: "metrics"; static */
	struct rs_key at;     /* an unspecified address means all addresses of both families, as with kube-proxy */
	unsigned connections; /* one more ends the oldest */
	unsigned held;        /* as in struct http_server_options */
	size_t descriptors;   /* the same */
	bool hard_fail;       /* http_port_open() fails if the address is not available */
	bool paused;          /* see http_port_pause() */
	void *ctx;            /* for answer() */
	/* Answers a complete request, usually with http_answer(). The body of the request is ignored. */
	enum MHD_Result (*answer)(void *ctx, struct MHD_Connection *connection, const char *method, const char *path);
	/* If thread is set, it accepts the clients. is_probe() sees the first bytes of a request, which may be incomplete. If it returns
	 * true, the thread answers with answer_probe(), which must end the connection; all other clients go to answer() on the loop. */
	struct probe_thread *thread;
	bool (*is_probe)(const char *start);
	enum MHD_Result (*answer_probe)(void *ctx, struct MHD_Connection *connection, const char *method, const char *path);
};

struct http_port;
/* options are copied. owned: http_port_close(). Fails only with hard_fail: -EADDRINUSE, … */
MUST_CHECK int http_port_open(struct uv_loop_s *loop, const struct http_port_options *options, struct http_port **ret, struct err *err);
/* NULL is fine. Resume all suspended connections first. The loop's closing callbacks free the memory. */
void http_port_close(struct http_port *port);
/* With a thread: frees the address for another program, or takes it again. Clients that are connected stay. NULL is fine. */
void http_port_pause(struct http_port *port, bool paused);
uint16_t http_port_listening(const struct http_port *port); /* its number; 0: it does not listen, or is NULL */
void http_port_run(struct http_port *port); /* call it after MHD_resume_connection() */
