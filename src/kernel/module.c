/* Finds out whether a part of the kernel is loaded, built in, or can be loaded. Loads none. */
#include "kernel/module.h"

#include "base/file.h"
#include "base/text.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Does any line of the file match? */
static bool file_has(const char *path, bool (*matches)(const char *line, const char *word), const char *word)
{
	CLEANUP(free_p) char *line = NULL;
	size_t cap = 0;
	bool found = false;
	FILE *f = fopen(path, "re");

	if (!f)
		return false;
	while (!found && getline(&line, &cap, f) > 0)
		found = matches(line, word);
	(void)fclose(f);
	return found;
}

/* "ffffffffc0a31000 t nf_tables_newtable	[nf_tables]". */
static bool is_symbol(const char *line, const char *symbol)
{
	const char *at = strstr(line, symbol);
	size_t n = strlen(symbol);

	return at && at > line && at[-1] == ' ' && (at[n] == '\n' || at[n] == '\t');
}

/* "kernel/net/netfilter/ipvs/ip_vs.ko.xz: …". File names may have '-' where modules have '_'. */
static bool is_module(const char *line, const char *name)
{
	size_t n = strcspn(line, ":\n");
	const char *at = memrchr(line, '/', n);

	at = at ? at + 1 : line;
	for (; *name; at++, name++)
		if (*at != *name && !(*at == '-' && *name == '_'))
			return false;
	return strncmp(at, ".ko", 3) == 0;
}

static bool is_present(const char *root, const char *name, const char *symbol)
{
	CLEANUP(free_p) char *sys = xfmt("%s/sys/module/%s", root, name);
	CLEANUP(free_p) char *symbols = xfmt("%s/proc/kallsyms", root);

	return access(sys, F_OK) == 0 || file_has(symbols, is_symbol, symbol);
}

bool module_present(const char *name, const char *symbol)
{
	return is_present("", name, symbol);
}

bool module_loaded(const char *name)
{
	CLEANUP(free_p) char *path = xfmt("/sys/module/%s", name);

	return access(path, F_OK) == 0;
}

int64_t module_refcount(const char *name, int *fd)
{
	char text[24] = "";

	if (!*fd) {
		CLEANUP(free_p) char *path = xfmt("/sys/module/%s/refcnt", name);

		*fd = open(path, O_RDONLY | O_CLOEXEC);
		if (*fd < 0)
			*fd = 0;
	}
	if (*fd && pread(*fd, text, sizeof(text) - 1, 0) > 0)
		return strtoll(text, NULL, 10);
	if (*fd)
		(void)close(*fd); /* it was unloaded; it may come back */
	*fd = 0;
	return -1;
}

int64_t module_refs_by_modules(const char *name, const char *twice)
{
	CLEANUP(free_p) char *path = xfmt("/sys/module/%s/holders", name);
	DIR *dir = opendir(path);
	const struct dirent *entry;
	char state[16]; /* while a module is coming or going, its references are not known */
	int64_t n = 0;

	if (!dir)
		return 0;
	while ((entry = readdir(dir)))
		if (*entry->d_name != '.' && file_read(state, sizeof(state), "/sys/module/%s/initstate", entry->d_name) > 0 && strcmp(state, "live\n") == 0)
			n += strncmp(entry->d_name, twice, strlen(twice)) == 0 ? 2 : 1;
	(void)closedir(dir);
	return n;
}

int64_t module_refs_to_users(const char *name)
{
	CLEANUP(free_p) char *path = xfmt("/sys/module/%s/holders", name);
	DIR *dir = opendir(path);
	const struct dirent *entry;
	char text[24]; /* "-1" while a module is going */
	int64_t n = 0;

	if (!dir)
		return -1;
	while ((entry = readdir(dir)))
		if (*entry->d_name != '.' && file_read(text, sizeof(text), "/sys/module/%s/refcnt", entry->d_name) > 0 && *text != '-')
			n += strtoll(text, NULL, 10);
	(void)closedir(dir);
	return n;
}

enum module_state module_find(const char *root, const char *release, const char *name, const char *symbol)
{
	CLEANUP(free_p) char *loaded = xfmt("%s/sys/module/%s/initstate", root, name); /* built-in parts do not have it */
	CLEANUP(free_p) char *list = xfmt("%s/lib/modules/%s/modules.dep", root, release);
	CLEANUP(free_p) char *built_in = xfmt("%s/lib/modules/%s/modules.builtin", root, release);

	if (access(loaded, F_OK) == 0)
		return MODULE_LOADED;
	if (file_has(built_in, is_module, name))
		return MODULE_BUILT_IN;
	if (file_has(list, is_module, name))
		return MODULE_LOADABLE;
	if (is_present(root, name, symbol))
		return MODULE_BUILT_IN;
	return access(list, F_OK) == 0 ? MODULE_MISSING : MODULE_UNKNOWN;
}

bool module_loads_on_demand(const char *root)
{
	char program[2];

	return file_read(program, sizeof(program), "%s/proc/sys/kernel/modprobe", root) <= 0 || *program != '\n';
}
