/* Parses a YAML or JSON file into JSON trees, one for each document. Limits size, depth and number of values. */
#pragma once
#include "base/err.h"

struct json_t;

#define DOCUMENT_BYTES_MAX (128u << 20)
#define DOCUMENT_DEPTH_MAX 64
#define DOCUMENT_NODES_MAX 5000000 /* with aliases expanded */

struct document_error {
	unsigned line, column; /* from 1 */
	char reason[256];
};

/* Calls each() for each document that is not empty; tree is borrowed for the call. If any document has an
 * error (-EINVAL, -E2BIG), each() is never called. is_json: strict JSON, one object after the other, or YAML if it begins with neither { nor [. */
MUST_CHECK int document_parse(const char *text, size_t n, bool is_json,
			      void (*each)(void *ctx, struct json_t *tree, unsigned index), void *ctx,
			      struct document_error *ret_error);

/* The same for text that may be YAML or JSON, read like the programs of Kubernetes do: plain scalars as in
 * yaml_scalar_go(), and the last value of a duplicate key counts. ret_duplicate: the first duplicate key; its
 * line is 0 if there is none. */
MUST_CHECK int document_parse_lenient(const char *text, size_t n, void (*each)(void *ctx, struct json_t *tree, unsigned index), void *ctx,
				      struct document_error *ret_duplicate, struct document_error *ret_error);

/* Finds the line and column of a path ("spec.ports[0].port") in a document, for error messages. If the path
 * is not complete, the position is that of its deepest existing part. With DOCUMENT_AT_KEY at its end, it is that of the
 * last key, not of its value. */
#define DOCUMENT_AT_KEY "[key]"
void document_locate(const char *text, size_t n, unsigned index, const char *path, unsigned *ret_line, unsigned *ret_column);
