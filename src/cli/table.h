/* Text in columns. */
#pragma once
#include "base/text.h"

#define TABLE_COLUMNS_MAX 16

struct table_column {
	const char *head;
	bool right; /* aligned to the right: numbers */
};
struct table {
	const struct table_column *columns; /* borrowed */
	size_t n_columns;
	struct text cells; /* row by row, each with its NUL */
	uint32_t hidden;   /* one bit for each column that is left out */
	size_t room;       /* width of a line; cells that do not fit go to the next line. 0: no limit */
	size_t spills;     /* a cell of this column may use the room of later ones if those are empty. 0: none */
};

/* Adds a row of n_columns cells; NULL is an empty one. Copies them, with '?' for characters that
 * cannot be printed. */
void table_row(struct table *table, const char *const *cells);
/* Drops columns until a line fits in room characters (0: no limit). spare lists their heads in the
 * order to drop them; NULL ends it. */
void table_fit(struct table *table, size_t room, const char *const *spare);
/* The same, but the last column may go to the next line. */
void table_fit_folded(struct table *table, size_t room, const char *const *spare);
/* Writes the table. Columns are as wide as their widest cell and two blanks apart. heads: with the
 * column heads. */
void table_format(const struct table *table, bool heads, struct text *ret);
void table_fini(struct table *table);
