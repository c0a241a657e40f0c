/* Asks the daemon which servers it has, and turns their names into addresses. No name goes to DNS. */
#pragma once
#include "core/drain/operator_drain.h"

struct json_t;

/* The answer of SERVERS_PATH. service NULL: all servers that have a name. Waits while the daemon reads its files for the first
 * time. -ENOTSUP: the daemon serves a cluster. owned: json_decref(*ret) */
MUST_CHECK int servers_fetch(const char *run_dir, const char *service, struct json_t **ret, struct err *err);
/* The server with this name or address in that answer; NULL: none. Borrowed. */
const struct json_t *servers_find(const struct json_t *answer, const char *word);
const char *servers_near_name(const struct json_t *answer, const char *word); /* what a misspelt name may mean; NULL: none */
/* All ports of a server, in all Services. ret borrows its name. -EINVAL: the name has two addresses of one family. */
MUST_CHECK int server_to_backend(const struct json_t *server, struct backend *ret, struct err *err);
