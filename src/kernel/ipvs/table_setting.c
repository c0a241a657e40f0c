/* Reads the files of modprobe.d(5), and the kernel's command line. */
#include "kernel/ipvs/table_setting.h"

#include "base/file.h"
#include "kernel/ipvs/table_size.h"

#include <glob.h>
#include <string.h>

#define FILES "{/etc,/run,/usr/local/lib,/usr/lib,/lib}/modprobe.d/*.conf"
#define TEXT_MAX 262144

/* In names, a dash is the same as an underscore. A backslash joins two lines. */
static void read_plain(char *ret, const char *path)
{
	char *to = ret;

	(void)file_read(ret, TEXT_MAX, "%s", path);
	for (const char *from = ret; *from; from++) {
		if (from[0] == '\\' && from[1] == '\n')
			from++;
		else if (*from == '-')
			*to++ = '_';
		else
			*to++ = *from;
	}
	*to = 0;
}

static bool line_sets(char *line)
{
	char *rest;
	const char *verb = strtok_r(line, " \t", &rest), *module = verb ? strtok_r(NULL, " \t", &rest) : NULL;

	if (!module || strcmp(module, "ip_vs") != 0)
		return false;
	return (strcmp(verb, "options") == 0 || strcmp(verb, "install") == 0) && strstr(rest, "conn_tab_bits=");
}

static bool file_sets(char *text, const char *path)
{
	read_plain(text, path);
	for (char *rest, *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		if (line_sets(line))
			return true;
	return false;
}

bool table_setting_exists(const char *but)
{
	CLEANUP(free_p) char *text = xmalloc(TEXT_MAX);
	glob_t files = { 0 };
	bool exists;

	read_plain(text, "/proc/cmdline");
	exists = strstr(text, "ip_vs.conn_tab_bits=");
	if (glob(FILES, GLOB_BRACE, NULL, &files) == 0)
		for (size_t i = 0; i < files.gl_pathc && !exists; i++)
			if (strcmp(files.gl_pathv[i], TABLE_SIZE_FILE) != 0 && strcmp(files.gl_pathv[i], but) != 0)
				exists = file_sets(text, files.gl_pathv[i]);
	globfree(&files);
	return exists;
}
