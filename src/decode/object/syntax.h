/* The kinds of values that annotations have. Private to this folder. */
#pragma once
#include "decode/object/field.h"

struct syntax {
	const char *text; /* follows "must be" */
	/* Sets the member. False: text is invalid, and nothing has changed. NULL: one of words, whose index goes to one byte. */
	bool (*parse)(const char *text, void *member, struct arena *arena);
	const char *words[3]; /* each is a list for typed_is() */
	/* Copies the member from another object. NULL: its bytes are all of it. */
	void (*copy)(void *member, const void *from, struct arena *arena);
	char *(*format)(const void *member); /* the inverse of parse; see syntax_format() */
	bool exact; /* blanks at the ends belong to it */
	bool list;  /* a list stands for its items with commas between them */
};
extern const struct syntax a_scheduler, a_flags, a_ramp, a_limit, a_span, a_check, a_status, a_host, a_text, a_count, a_weight,
	a_port, an_end, a_switch, a_truth, a_udp_drain, a_last_resort, a_method, a_tunnel, a_checksum, some_bytes,
	a_check_first;

/* False: the value is wrong, and nothing has changed. */
MUST_CHECK bool syntax_parse(const struct syntax *syntax, const char *text, void *member, struct arena *arena);
MUST_CHECK bool syntax_read(const struct syntax *syntax, const json_t *value, void *member, struct arena *arena);
char *syntax_format(const struct syntax *syntax, const void *member); /* NULL: it is unset. owned: free() */
/* "must be …, is …", with what to write if the value suggests it. owned: free() */
char *syntax_complaint(const struct syntax *syntax, const json_t *value);
