/* The names in --directors. Each becomes an argument of ssh. */
#pragma once
#include "base/err.h"
#include "core/drain/directors.h"

#define DIRECTOR_NAME_TEXT 256

struct director_names {
	char v[DIRECTORS_MAX][DIRECTOR_NAME_TEXT]; /* this director first */
	size_t n;                                  /* 0: the option is not set */
};
bool director_name_valid(const char *name);
/* text: "lb1,lb2". node: this machine's name, which has to be among them. */
MUST_CHECK int director_names_parse(const char *text, const char *node, struct director_names *ret, struct err *err);
/* Does a name in another director's list mean the one in ours? own: that is this machine, so its addresses mean it too. */
bool director_name_means(const char *theirs, const char *ours, bool own);
