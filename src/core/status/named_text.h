/* Adds the names of servers to a sentence: "10.1.0.5:80 (web1)". Only for people: programs get the bare addresses. Pure. */
#pragma once

struct arena;
struct server_names;

/* The result is text itself, which may be NULL, or lives in the arena. */
const char *named_text(const char *text, const struct server_names *names, struct arena *arena);
