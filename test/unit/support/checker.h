/* A checker on the test's own loop, for servers at free ports of 127.0.0.1. */
#pragma once
#include "base/log.h"
#include "check/checker.h"
#include "core/status/view.h"
#include "test/unit/support/server.h"

#define OK "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

static inline struct check check_of(const char *text)
{
	static struct arena *arena;
	struct check check = CHECK_STANDARD;

	arena = arena ? arena : arena_new();
	assert_int_equal(check_parse(text, arena, &check), 0);
	check.interval_ms = 40;
	check.timeout_ms = 2000;
	check.rise = check.fall = 2;
	return check;
}

struct bench {
	uv_loop_t loop;
	struct checker *checker;
	unsigned changes;
	bool failing;
	char service[64];
};

static inline void on_changed(void *ctx, const char *service, const struct rs_key *rs, bool failing)
{
	struct bench *b = ctx;

	b->changes++;
	b->failing = failing;
	(void)snprintf(b->service, sizeof(b->service), "%s", service);
}

static inline void no_log(void *ctx, enum log_level level, const char *line)
{
}

static inline void begin(struct bench *b)
{
	memset(b, 0, sizeof(*b));
	log_sink(no_log, NULL);
	assert_int_equal(uv_loop_init(&b->loop), 0);
	b->checker = checker_new(&b->loop, on_changed, b);
}

static inline void end(struct bench *b)
{
	checker_stop(b->checker);
	(void)uv_run(&b->loop, UV_RUN_DEFAULT);
	checker_free(b->checker);
	assert_int_equal(uv_loop_close(&b->loop), 0); /* everything was closed */
	log_sink(NULL, NULL);
}

static inline void list_one(struct bench *b, const struct check *check, const struct rs_key *rs, bool failing)
{
	if (check)
		checker_put(b->checker, "default/web", check, rs, failing);
	else
		checker_drop(b->checker, "default/web", rs);
	checker_wake(b->checker);
}

/* The check of the only backend, as people see it. Borrowed until the next call. */
static inline const struct view_check *seen(const struct bench *b, const struct rs_key *rs)
{
	static struct view_rs row;
	static struct view_vs vs;
	static struct view view;

	arena_free(view.arena);
	row = (struct view_rs){ .key = *rs };
	vs = (struct view_vs){ .service = "default/web", .rs = &row, .n_rs = 1 };
	view = (struct view){ .arena = arena_new(), .vss = &vs, .n_vss = 1 };
	checker_view(b->checker, &view);
	return row.check;
}

#define run_until(b, server, condition)                                  \
	do {                                                             \
		struct mono end_ = mono_after(mono_now(), LIMIT_MS);     \
		while (!(condition)) {                                   \
			serve(server);                                   \
			turn(&(b)->loop);                                \
			if (mono_reached(end_, mono_now()))              \
				fail_msg("not in time: %s", #condition); \
		}                                                        \
	} while (0)
