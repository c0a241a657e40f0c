/* Reads an answer of COMEBACK_PATH. It has a *row* for each real server of a backend. */
#pragma once
#include "core/status/comeback.h"

#include <jansson.h>

#define ROWS_EACH(answer, row) for (size_t i_ = 0; ((row) = json_array_get(json_object_get(answer, "servers"), i_)); i_++)

int64_t comeback_drained_at(const json_t *answer); /* as in struct drain_order; 0: it has no drain, or the daemon is older */

bool row_is(const json_t *row, enum comeback_state state);
bool row_has_test(const json_t *row, enum comeback_test test);
bool row_is_checked(const json_t *row); /* by the daemon */
bool row_is_of(const json_t *row, const struct backend *backend);
bool row_is_in(const json_t *row, const json_t *set); /* set: an object with virtual servers as keys; may be NULL */
void row_add_to(const json_t *row, json_t *set);

/* Sends a SYN for each row with TEST_PROBE, and notes a failure in the row, as the daemon does for a check. */
void rows_probe(json_t *answer);
/* Sends a SYN to each row's port, whatever its protocol. True if none accepts or refuses it, as while a machine reboots. */
bool rows_are_silent(const json_t *answer);
bool row_fails(const json_t *row);    /* its last check or probe has failed */
char *row_failure(const json_t *row); /* "the health check of default/web fails: status 503". owned: free() */
