/* Adds the names of servers to the sentences in a response of the daemon. Not for `-o json`, which keeps the bare addresses. */
#pragma once

struct json_t;

/* Changes the members "text" and "why" of the response, and of its summary, problems, records and traces. */
void named_response_amend(const char *run_dir, struct json_t *response);
