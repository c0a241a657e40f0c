/* Reads an answer of COMEBACK_PATH. It has a *row* for each real server of a backend. */
#pragma once
#include "core/status/comeback.h"

struct json_t;

#define ROWS_EACH(rows, row) \
	for (struct comeback_rs * (row) = (rows)->servers; (row) && (row) < (rows)->servers + (rows)->n_servers; (row)++)

struct comeback rows_read(const struct json_t *answer); /* owned: rows_fini() */
void rows_fini(struct comeback *rows);                  /* {0} is fine */
void rows_keep(struct comeback *rows, bool (*keeps)(const struct comeback_rs *row, const void *ctx), const void *ctx);
int64_t rows_drained_at(const struct comeback *rows); /* as in struct drain_order; 0: it has no drain */

bool row_is_checked(const struct comeback_rs *row); /* by the daemon */
bool row_is_of(const struct comeback_rs *row, const struct backend *backend);
bool row_is_for(const struct comeback_rs *row, const char *service);
bool row_is_in(const struct comeback_rs *row, const struct vs_keys *set); /* set may be NULL */
void row_add_to(const struct comeback_rs *row, struct vs_keys *set);      /* keeps it sorted */

/* Sends a SYN for each row with TEST_PROBE, and notes a failure in the row, as the daemon does for a check. */
void rows_probe(struct comeback *rows);
/* Sends a SYN to each row's port, whatever its protocol. True if none accepts or refuses it, as while a machine reboots. */
bool rows_are_silent(const struct comeback *rows);
bool row_fails(const struct comeback_rs *row);    /* its last check or probe has failed */
char *row_failure(const struct comeback_rs *row); /* "the health check of default/web fails: status 503". owned: free() */
