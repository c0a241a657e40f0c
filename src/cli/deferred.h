/* Keeps some arrays of a large answer as text until they are needed. As a tree, JSON takes ten times as much memory. */
#pragma once
#include "base/text.h"

struct json_t;

/* Parses the compact JSON object in body, but not the arrays that are members with this name, at any depth. Frees body.
 * owned: json_decref(); NULL: it is no JSON object. */
struct json_t *deferred_parse(struct text *body, const char *name);
/* The array that is this member of object, which is a part of answer, whether it was deferred or not. owned: json_decref(); NULL: none. */
struct json_t *deferred_get(const struct json_t *answer, const struct json_t *object, const char *name);
/* Gives the whole answer to put as indented JSON, in parts. Stops at the first result other than 0, and returns it. */
int deferred_put(struct json_t *answer, const char *name, int (*put)(const char *text));
