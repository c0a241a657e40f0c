/* Raises the mistakes in files, and says what has become of the Services that they affect. */
#pragma once
#include <stdbool.h>

struct reconcile;
struct source;

/* Returns whether a text depends on the kernel's table: then call it again when that has changed. */
bool file_problems_raise(const struct source *source, struct reconcile *reconcile);
