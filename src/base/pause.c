/* Sorts and allocates with pauses. */
#include "base/pause.h"

#include "base/mem.h"

#include <string.h>

#define COMPARISONS 16 /* take about as long as a row of other loops */

struct sorting {
	const struct pause *pause;
	int (*compare)(const void *a, const void *b);
	size_t n;
};

static int compare_and_pause(const void *a, const void *b, void *ctx)
{
	struct sorting *s = ctx;

	if (++s->n % COMPARISONS == 0)
		pause_at(s->pause, s->n / COMPARISONS);
	return s->compare(a, b);
}

void pause_sort(const struct pause *pause, void *rows, size_t n, size_t size, int (*compare)(const void *a, const void *b))
{
	if (n)
		qsort_r(rows, n, size, compare_and_pause, &(struct sorting){ pause, compare, 0 });
}

void *pause_zalloc(const struct pause *pause, size_t size)
{
	char *bytes = xmalloc(size);

	for (size_t at = 0; at < size; at += MEM_LARGE) {
		memset(bytes + at, 0, size - at < MEM_LARGE ? size - at : MEM_LARGE);
		if (size > MEM_LARGE)
			pause_now(pause);
	}
	return bytes;
}
