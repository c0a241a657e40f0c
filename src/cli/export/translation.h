/* One virtual server on its way to a Service. */
#pragma once
#include "cli/draft.h"
#include "cli/export/notes.h"

struct translation {
	char subject[VS_TEXT]; /* the virtual server */
	struct draft draft;
	bool left_out;         /* sluice would change the virtual server to match the draft */
	struct notes notes;    /* about this one alone */
	struct notes remarks;  /* the same, but only as comments: a general note counts them */
	struct notes *general; /* for notes that many have in common; borrowed */
};
void translation_fini(struct translation *t);

enum effect {
	EFFECT_NONE,     /* the Service does what the virtual server does */
	EFFECT_LOST,     /* a setting is missing from it */
	EFFECT_LEFT_OUT, /* it would change the virtual server */
};
void translation_note(struct translation *t, enum effect effect, const char *fmt, ...) PRINTF(3, 4);
