/* Lets the daemon answer health checks in the middle of a loop over the whole table. */
#pragma once
#include <stddef.h>

/* The function changes nothing that the loop uses, and does not look at core/observed.h, which a plan is
 * changing. */
struct pause {
	void (*call)(void *ctx); /* NULL: do not interrupt */
	void *ctx;
};

/* Pauses at row 0, and then every few milliseconds. */
static inline void pause_at(const struct pause *pause, size_t row)
{
	if (pause->call && row % 1024 == 0)
		pause->call(pause->ctx);
}

/* Like qsort(); rows may be NULL if n is 0. */
void pause_sort(const struct pause *pause, void *rows, size_t n, size_t size, int (*compare)(const void *a, const void *b));
