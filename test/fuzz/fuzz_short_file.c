/* Edits a short file that is being served, and takes the edit back. The input is what follows the marker. */
#include "fuzz.h"

#include "test/unit/support/short_file.h"

#include <assert.h>

#define MARKER "apiVersion: sluice/v1\n"
#define SERVED \
	MARKER "servers: {web1: 10.1.0.5}\nservices: {web: {address: 192.0.2.10, ports: 80, servers: [web1, 10.1.0.6=3]}}\n"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	CLEANUP(site_fini) struct site site = { 0 };
	CLEANUP(text_fini) struct text edited = { 0 };
	CLEANUP(free_p) char *before = xstrdup(site_load(&site, SERVED));
	const char *table;

	text_add(&edited, MARKER);
	if (n)
		text_add_bytes(&edited, data, n);
	table = site_load(&site, edited.s);
	if (site.file->text == TEXT_UNUSABLE || site.file->list.nameless)
		assert(strstr(table, "default/web at ") && site.file->mistakes.n);
	table = site_load(&site, SERVED);
	assert(strcmp(table, before) == 0 && !site.said.n);
	return 0;
}
