/* The status page and the data behind it. It shows all Services and the addresses of their clients,
 * so only clients on this node may read it. */
#pragma once
#include "base/text.h"
#include "core/status/history.h"
#include "core/status/view.h"

#include <microhttpd.h>

struct metrics;
struct uv_loop_s;

struct page_callbacks {
	void *ctx;
	const char *node; /* its name; must outlive the page */
	void (*metrics)(void *ctx, struct metrics *ret);
	struct view *(*status)(void *ctx, const struct status_query *query); /* owned by the caller: view_free() */
	const struct view_drain *(*holders)(void *ctx, const struct holders_query *query, struct arena *arena); /* or NULL */
	struct view_history (*history)(void *ctx, const char *service, struct arena *arena);
};

struct page;
/* run_http: runs libmicrohttpd after connections were resumed. owned: page_end() */
struct page *page_new(struct uv_loop_s *loop, const struct page_callbacks *callbacks, void (*run_http)(void *ctx), void *http_ctx);
void page_end(struct page *page); /* call it before its libmicrohttpd is stopped; NULL is fine */
/* Answers a request and sets ret. Returns false if the path does not belong to the page. */
bool page_answer(struct page *page, struct MHD_Connection *connection, const char *path, enum MHD_Result *ret);
