/* The notes about one virtual server, and what they mean for its Service. */
#include "cli/export/translation.h"

void translation_fini(struct translation *t)
{
	draft_fini(&t->draft);
	notes_fini(&t->notes);
	notes_fini(&t->remarks);
}

void translation_note(struct translation *t, enum effect effect, const char *fmt, ...)
{
	static const char *const leads[] = { "", " loses a setting", " is left out" };
	CLEANUP(free_p) char *what = NULL;
	va_list ap;

	va_start(ap, fmt);
	what = xvfmt(fmt, ap);
	va_end(ap);
	notes_add(&t->notes, effect == EFFECT_NONE ? NOTE_ADVICE : NOTE_LOSS, "%s%s: %s", t->subject, leads[effect], what);
	if (effect == EFFECT_LEFT_OUT)
		t->left_out = true;
}
