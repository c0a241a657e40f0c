/* What a shell offers after a command: Services, servers and addresses of the running sluice. */
#pragma once
#include "base/text.h"

#define NAMES_SERVICE "service" /* instead of a command: only Services, for the option --service */

/* Adds the names that begin with prefix, one a line; nothing if they cannot be read. */
void names_offer(const char *command, const char *prefix, const char *run_dir, struct text *ret);
/* The same for the servers of a Service, which may lack its namespace. */
void names_offer_servers(const char *service, const char *prefix, const char *run_dir, struct text *ret);
/* Adds the Services with this name, as "default/web, shop/web", and returns their number. Without any, it adds "default/web". */
size_t names_with_namespace(const char *name, const char *run_dir, struct text *ret);
