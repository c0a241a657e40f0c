/* Keeps the run directory whole while the daemon runs, and raises the problems of a journal that was lost before. */
#pragma once
#include <stdbool.h>
#include <uv.h>

struct journal;
struct listeners;
struct reconcile;

struct run_dir { /* borrows its parts */
	const char *path;
	struct journal *journal;
	struct listeners *listeners;
	struct reconcile *reconcile;
	const struct source *source;
	const struct checker *checker;
	uv_timer_t timer;
	bool started;
};
void run_dir_start(struct run_dir *dir, uv_loop_t *loop); /* set the members above timer before */
/* Saves what the journal lacks. Fine without run_dir_start(). Run the loop afterwards for its closing callback. */
void run_dir_stop(struct run_dir *dir);
