/* The names of manifest files. */
#include "source/files/name.h"

#include "base/printable.h"
#include "base/text.h"

#include <string.h>

static bool ends_with(const char *name, const char *end)
{
	size_t n = strlen(name), m = strlen(end);

	return n > m && strcasecmp(name + n - m, end) == 0;
}

bool manifest_name_hidden(const char *name)
{
	return name[0] == '.';
}

bool manifest_name_json(const char *name)
{
	return ends_with(name, ".json");
}

bool manifest_name_yaml(const char *name)
{
	return ends_with(name, ".yaml") || ends_with(name, ".yml");
}

bool manifest_name_matches(const char *name)
{
	return !manifest_name_hidden(name) && (manifest_name_yaml(name) || manifest_name_json(name));
}

char *manifest_path_shown(const char *dir, const char *rel)
{
	CLEANUP(free_p) char *path = xfmt("%s/%s", dir, rel);

	return printable_escape(path);
}
