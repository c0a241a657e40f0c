/* The checksum at the end of each line. */
#include "store/checked_line.h"

#include "base/hash.h"

#include <inttypes.h>
#include <string.h>

static uint32_t checksum(const char *line, size_t n)
{
	uint64_t hash = hash_bytes(HASH_START, line, n);

	return (uint32_t)(hash ^ hash >> 32);
}

void checked_add(struct text *to, const char *line)
{
	text_add(to, "%s #%08" PRIx32 "\n", line, checksum(line, strlen(line)));
}

bool checked_take(char *line)
{
	char *mark = strrchr(line, '#');

	if (!mark || mark == line || mark[-1] != ' ' || strlen(mark) != 9 || strspn(mark + 1, "0123456789abcdef") != 8)
		return false;
	if ((uint32_t)strtoul(mark + 1, NULL, 16) != checksum(line, (size_t)(mark - 1 - line)))
		return false;
	mark[-1] = 0;
	return true;
}
