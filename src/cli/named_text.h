/* Adds the names of servers to the daemon's sentences: "10.1.0.5:80 (web1)". Only for people: JSON keeps the bare addresses. */
#pragma once

struct json_t;

/* Changes the members "text" and "why" of the response, and of its summary, problems, records and traces. */
void named_text_amend(const char *run_dir, struct json_t *response);
char *named_text(const char *text, const struct json_t *names); /* names: an object, by address. owned: free() */
