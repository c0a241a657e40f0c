/* Collects the notes of an export, and writes them as comments. They quote the old configuration, which may have any bytes. */
#include "cli/export/notes.h"

#include <string.h>

#define TALLIED_MAX 100 /* different texts; the two programs have fewer keywords */
#define COMMENT_COLUMNS 98

void notes_fini(struct notes *notes)
{
	for (size_t i = 0; i < notes->list.n; i++) {
		free(notes->list.v[i].place);
		free(notes->list.v[i].text);
	}
	free(notes->list.v);
	*notes = (struct notes){ 0 };
}

static char *made_printable(char *text)
{
	for (unsigned char *c = (unsigned char *)text; *c; c++)
		if (*c < ' ' || *c > '~')
			*c = '?';
	return text;
}

void notes_add(struct notes *notes, enum note_kind kind, const char *fmt, ...)
{
	va_list ap;

	if (kind == NOTE_OPTION && notes->options_are_set)
		return;
	va_start(ap, fmt);
	*vec_push(&notes->list) = (struct note){ .text = made_printable(xvfmt(fmt, ap)) };
	va_end(ap);
	if (kind == NOTE_LOSS)
		notes->any_loss = true;
}

void notes_tally(struct notes *notes, enum note_kind kind, const char *place, const char *fmt, ...)
{
	CLEANUP(free_p) char *text = NULL;
	const bool first_loss = kind == NOTE_LOSS && !notes->any_loss;
	va_list ap;

	if (kind == NOTE_OPTION && notes->options_are_set)
		return;
	va_start(ap, fmt);
	text = made_printable(xvfmt(fmt, ap));
	va_end(ap);
	if (kind == NOTE_LOSS)
		notes->any_loss = true;
	for (size_t i = 0; i < notes->list.n; i++) {
		struct note *note = &notes->list.v[i];

		if (note->place && strcmp(note->text, text) == 0) {
			note->repeats++;
			return;
		}
	}
	if (notes->n_tallied >= TALLIED_MAX && !first_loss)
		return;
	notes->n_tallied++;
	*vec_push(&notes->list) = (struct note){ .place = made_printable(xstrdup(place)), .text = TAKE(text) };
}

void notes_move(struct notes *notes, struct notes *from)
{
	for (size_t i = 0; i < from->list.n; i++)
		*vec_push(&notes->list) = from->list.v[i];
	notes->n_tallied += from->n_tallied;
	if (from->any_loss)
		notes->any_loss = true;
	from->list.n = 0;
	notes_fini(from);
}

char *note_sentence(const struct note *note)
{
	if (!note->place)
		return xstrdup(note->text);
	if (!note->repeats)
		return xfmt("%s: %s", note->place, note->text);
	return xfmt("%s (and %zu more): %s", note->place, note->repeats, note->text);
}

void notes_comment_out(const char *lines, struct text *ret)
{
	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		text_add(ret, "# %.*s\n", (int)n, lines);
	}
}

static void write_note(const struct note *note, struct text *ret)
{
	CLEANUP(free_p) char *sentence = note_sentence(note);
	CLEANUP(text_fini) struct text wrapped = { 0 };

	if (*sentence == ' ')
		text_add(&wrapped, "%s", sentence);
	else
		text_add_wrapped(&wrapped, sentence, 0, COMMENT_COLUMNS);
	notes_comment_out(text_str(&wrapped), ret);
}

void notes_write(struct notes *notes, struct text *ret)
{
	for (size_t i = 0; i < notes->list.n; i++) {
		if (!notes->list.v[i].written)
			write_note(&notes->list.v[i], ret);
		notes->list.v[i].written = true;
	}
}
