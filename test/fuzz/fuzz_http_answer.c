/* What a backend sends to a health check, all at once and in parts: both ways give the same status. */
#include "fuzz.h"

#include "http/response.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	const char *bytes = (const char *)data;
	unsigned whole = 0, status = 0;
	enum http_response is = http_response_read(bytes, n, &whole), was = HTTP_MORE;

	assert(is != HTTP_STATUS || (whole >= 200 && whole <= 599));
	for (size_t part = 0; part < n && part < 300 && was == HTTP_MORE; part++)
		was = http_response_read(bytes, part, &status);
	assert(was == HTTP_MORE || (was == is && (is != HTTP_STATUS || status == whole)));
	return 0;
}
