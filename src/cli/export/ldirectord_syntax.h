/* Parses ldirectord.cf into sections of directives, and notes those that sluice has no counterpart for. */
#pragma once
#include "cli/export/lvs_conf.h"
#include "cli/export/notes.h"

/* A line like "keyword = value". */
struct directive {
	unsigned line;
	const char *keyword;
	const char *value; /* without blanks around it, a comment, or quotes around all of it */
};

/* The global directives, or a line "virtual = …" and the indented ones after it. */
struct section {
	VEC(struct directive) list;
};

struct ldirectord_file {
	const char *path;
	char *text; /* the directives point into it */
	struct section global;
	VEC(struct section) virtuals;
	struct arena *arena; /* of the result; borrowed, as is notes */
	struct notes *notes;
};

/* Fills in text, global and virtuals. owned: ldirectord_file_fini() */
void ldirectord_parse(struct ldirectord_file *file, const char *text);
void ldirectord_file_fini(struct ldirectord_file *file);

/* Notes each directive that the manifests cannot have, other than those of checks. */
void ldirectord_note_unknown(const struct ldirectord_file *file);
/* "FILE:LINE: KEYWORD is lost: ADVICE" */
void ldirectord_lose(const struct ldirectord_file *file, const struct directive *d, const char *advice);
/* "FILE:LINE: SENTENCE", which is no loss. */
void ldirectord_advise(const struct ldirectord_file *file, const struct directive *d, const char *sentence);

/* The last one with this keyword; NULL: none. */
const struct directive *section_find(const struct section *section, const char *keyword);
/* Its value, or else usual. */
const char *section_value(const struct section *section, const char *keyword, const char *usual);
/* Its value from 1 to max; 0: there is none, or it is wrong, which is noted. */
uint32_t section_number(const struct ldirectord_file *file, const struct section *section, const char *keyword, uint32_t max);
