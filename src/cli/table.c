/* Lays out text in columns. */
#include "cli/table.h"

#include <assert.h>
#include <string.h>

void table_row(struct table *table, const char *const *cells)
{
	for (size_t i = 0; i < table->n_columns; i++) {
		const char *cell = cells[i] ? cells[i] : "";
		const size_t at = table->cells.n;

		text_add_bytes(&table->cells, cell, strlen(cell) + 1);
		for (char *c = table->cells.s + at; *c; c++) /* names are input, and a terminal obeys control characters */
			if ((unsigned char)*c < 0x20 || (unsigned char)*c >= 0x7f)
				*c = '?';
	}
}

static bool is_hidden(const struct table *table, size_t column)
{
	return table->hidden >> column & 1;
}

#define SENTENCE_WIDTH 30
#define INDENT 6 /* of continuation lines, if the first column is very wide */

/* A sentence that has at least half of the line is easier to read beside the other cells than below them. */
static bool wraps_beside(const char *cell, size_t at, size_t room)
{
	return at <= room / 2 && room - at >= SENTENCE_WIDTH && strchr(cell, ' ');
}

/* cell: in table->cells. */
static bool spills(const struct table *table, size_t column, const char *cell)
{
	if (!column || column != table->spills)
		return false;
	while (++column < table->n_columns) {
		cell += strlen(cell) + 1;
		if (*cell && !is_hidden(table, column))
			return false;
	}
	return true;
}

/* If the cell is too long for the line, what follows its first colon goes to the next one. */
static void add_spilling(const char *cell, size_t at, size_t written, size_t below, size_t room, struct text *ret)
{
	const char *colon = at + strlen(cell) > room ? strstr(cell, ": ") : NULL;
	const size_t n = colon ? (size_t)(colon + 1 - cell) : strlen(cell);

	if (n && at + n <= room) {
		text_add(ret, "%*s%.*s", (int)(at - written), "", (int)n, cell);
		cell += colon ? n + 1 : n;
	}
	if (!*cell)
		return;
	text_add(ret, "\n%*s", (int)below, "");
	text_add_wrapped(ret, cell, below, room);
}

/* If a column does not fit in the line, it and the next ones go to a new line, at the same place in
 * all rows. Only the last cell is wrapped by its own length. */
static void add_line(const struct table *table, char *const *cells, const size_t *widths, struct text *ret)
{
	const size_t room = table->room ? table->room : SIZE_MAX, below = widths[0] > INDENT && widths[0] + 2 > room / 8 * 3 ? INDENT : widths[0] + 2;
	size_t at = 0, written = 0, last = table->n_columns - 1;
	bool broken = false;

	while (last && is_hidden(table, last))
		last--;
	for (size_t i = 0; i <= last; i++) {
		const char *cell = cells ? cells[i] : table->columns[i].head;
		size_t n = strlen(cell), width = i == last && !table->columns[i].right ? n : widths[i];

		if (is_hidden(table, i))
			continue;
		if (cells && !broken && spills(table, i, cell)) {
			add_spilling(cell, at, written, below + 2, room, ret);
			break;
		}
		if (at > below && at + width > room && !(i == last && !table->columns[i].right && wraps_beside(cell, at, room))) {
			at = below;
			broken = true;
		}
		if (n && broken) {
			text_add(ret, "\n");
			written = 0;
			broken = false;
		}
		if (n) {
			size_t from = at + (table->columns[i].right ? widths[i] - n : 0);

			text_add(ret, "%*s", (int)(from - written), "");
			if (i == last && from + n > room)
				text_add_wrapped(ret, cell, from, room);
			else
				text_add(ret, "%s", cell);
			written = from + n;
		}
		at += widths[i] + 2;
	}
	text_add(ret, "\n");
}

/* The width of each column. to_fit: a cell that spills counts up to its colon. ret has TABLE_COLUMNS_MAX elements. */
static void measure(const struct table *table, bool heads, bool to_fit, size_t *ret)
{
	assert(table->n_columns > 0 && table->n_columns <= TABLE_COLUMNS_MAX);
	memset(ret, 0, TABLE_COLUMNS_MAX * sizeof(*ret));
	for (size_t i = 0; heads && i < table->n_columns; i++)
		ret[i] = strlen(table->columns[i].head);
	for (size_t i = 0, at = 0; at < table->cells.n; i++) {
		const char *cell = table->cells.s + at;
		size_t n = strlen(cell), column = i % table->n_columns;

		at += n + 1;
		if (spills(table, column, cell))
			n = to_fit ? strcspn(cell, ":") + (strchr(cell, ':') != NULL) : 0;
		if (n > ret[column])
			ret[column] = n;
	}
}

static size_t whole_width(const struct table *table, const size_t *widths, size_t n_columns)
{
	size_t sum = 0;

	for (size_t i = 0; i < n_columns; i++)
		if (!is_hidden(table, i))
			sum += widths[i] + (sum ? 2 : 0);
	return sum;
}

static void fit(struct table *table, size_t room, const char *const *spare, size_t n_columns)
{
	size_t widths[TABLE_COLUMNS_MAX];

	measure(table, true, true, widths);
	for (; room && *spare && whole_width(table, widths, n_columns) > room; spare++)
		for (size_t i = 0; i < table->n_columns; i++)
			if (strcmp(table->columns[i].head, *spare) == 0)
				table->hidden |= 1u << i;
}

void table_fit(struct table *table, size_t room, const char *const *spare)
{
	fit(table, room, spare, table->n_columns);
}

void table_fit_folded(struct table *table, size_t room, const char *const *spare)
{
	fit(table, room, spare, table->n_columns - 1);
}

void table_format(const struct table *table, bool heads, struct text *ret)
{
	size_t widths[TABLE_COLUMNS_MAX];

	assert(table->n_columns);
	measure(table, heads, false, widths);
	if (heads)
		add_line(table, NULL, widths, ret);
	for (size_t at = 0; at < table->cells.n;) {
		char *row[TABLE_COLUMNS_MAX];

		for (size_t i = 0; i < table->n_columns; i++) {
			row[i] = table->cells.s + at;
			at += strlen(row[i]) + 1;
		}
		add_line(table, row, widths, ret);
	}
}

void table_fini(struct table *table)
{
	text_fini(&table->cells);
}
