/* What the operator has to know about an export: sentences of printable ASCII, which are safe in YAML and on terminals. */
#pragma once
#include "base/text.h"

enum note_kind {
	NOTE_ADVICE,
	NOTE_OPTION, /* advice to use an option that `sluice export --options` has */
	NOTE_LOSS,   /* the move would lose something: `sluice export` exits with 1 */
};

struct note {
	char *place; /* NULL: none */
	char *text;
	size_t repeats;
	bool written; /* the manifests have it as a comment */
};
struct notes { /* {0} is empty */
	VEC(struct note) list;
	size_t n_tallied;
	bool any_loss;
	bool options_are_set; /* so each NOTE_OPTION is dropped */
};
void notes_fini(struct notes *notes);

/* A text that begins with a blank is a command, and is never wrapped. */
void notes_add(struct notes *notes, enum note_kind kind, const char *fmt, ...) PRINTF(3, 4);
/* "PLACE: TEXT". The same text at further places is only counted. */
void notes_tally(struct notes *notes, enum note_kind kind, const char *place, const char *fmt, ...) PRINTF(4, 5);
/* Appends the notes of from, and leaves it empty. */
void notes_move(struct notes *notes, struct notes *from);

char *note_sentence(const struct note *note); /* owned: free() */
/* Adds the notes that are not written yet to ret, as comments of YAML. */
void notes_write(struct notes *notes, struct text *ret);
/* Adds each of these lines as a comment. */
void notes_comment_out(const char *lines, struct text *ret);
