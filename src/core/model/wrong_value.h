/* An annotation sluice/… that cannot be understood. The rest of its object is used; decode/object/annotation.c says what takes
 * the value's place. */
#pragma once
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

/* A list in the arena of the object. */
struct wrong_value {
	const char *name;    /* as it is written */
	const char *what;    /* "must be true or false, is \"maybe\"" */
	const char *instead; /* "using true" */
	uint8_t row;         /* of the table of annotations */
	bool misspelt;       /* it is the name that is wrong */
	bool kept;           /* the object has the last value that could be understood */
	struct wrong_value *next;
};

static inline bool wrong_values_equal(const struct wrong_value *a, const struct wrong_value *b)
{
	for (; a && b; a = a->next, b = b->next)
		if (strcmp(a->name, b->name) != 0 || strcmp(a->what, b->what) != 0 || a->kept != b->kept)
			return false;
	return a == b;
}
