/* A request to `sluice run-checks`. One that is accepted names a file in the folder, and is exactly what a checker would send. */
#include "fuzz.h"

#include "check/script_request.h"

#include <assert.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	CLEANUP(free_p) char *again = NULL;
	struct script_request request;

	if (!script_request_parse((const char *)data, n, &request))
		return 0;
	assert(*request.name && *request.name != '.' && !strchr(request.name, '/'));
	again = script_request_format(request.name, &request.server);
	assert(strlen(again) == n && memcmp(again, data, n) == 0);
	return 0;
}
