/* Looks for the flag's name in nft's library. The version would not tell: distributions have backported the flag from 1.1. */
#include "kernel/filter/nft_tool.h"

#include "base/file.h"

#include <glob.h>
#include <string.h>

#define LIBRARIES "/usr/{lib,lib64,lib/*-linux-*}/libnftables.so.1"
#define LIBRARY_MAX (4 << 20) /* it has about 1 MB */

static bool lacks_flag(const char *library)
{
	CLEANUP(free_p) char *bytes = xmalloc(LIBRARY_MAX);
	const ssize_t n = file_read(bytes, LIBRARY_MAX, "%s", library);

	return n > 0 && !memmem(bytes, (size_t)n, "persist", sizeof("persist"));
}

bool nft_tool_misprints_persist(void)
{
	glob_t found = { 0 };
	const bool misprints = glob(LIBRARIES, GLOB_BRACE, NULL, &found) == 0 && lacks_flag(found.gl_pathv[0]);

	globfree(&found);
	return misprints;
}
