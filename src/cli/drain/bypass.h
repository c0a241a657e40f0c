/* Other programs' virtual servers that have the same real server. A drain does not touch them. */
#pragma once
#include "base/text.h"
#include "core/drain/operator_drain.h"

struct json_t;

/* Writes "another program's virtual server ... has 5 open connections to it, and sends it new ones", or nothing.
 * answer: of BACKEND_PATH, once sluice's own virtual servers give the backend no new connections. */
void bypass_describe(const char *run_dir, const struct backend *backend, const struct json_t *answer, struct text *ret);
