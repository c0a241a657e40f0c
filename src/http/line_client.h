/* One question to another node, on the loop. Its answer comes line by line, as things happen there. */
#pragma once
#include "core/model/types.h"

struct uv_loop_s;

struct line_client_callbacks {
	void *ctx;
	void (*line)(void *ctx, const char *line);
	/* The last call. why: "connection refused", "status 403"; "": the answer is complete. status: 0 if none came. */
	void (*ended)(void *ctx, unsigned status, const char *why);
	void (*bytes)(void *ctx, const char *bytes, size_t n); /* if set: gets the response with its head, and nothing is parsed */
};
struct line_client;
bool line_client_has_room(void); /* false: they have their share of the descriptors; begin no request until one has ended */
/* target: path and query. Nothing is called before this returns. -ENETUNREACH, -EMFILE, … */
MUST_CHECK int line_client_new(struct uv_loop_s *loop, const struct rs_key *to, const char *target, const struct line_client_callbacks *callbacks,
			   struct line_client **ret);
void line_client_cancel(struct line_client *request); /* nothing is called any more; NULL is fine */
bool line_client_connected(const struct line_client *request);
bool line_client_was_refused(const char *why); /* as ended() got it: nothing listens there */
