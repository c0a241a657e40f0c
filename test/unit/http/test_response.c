/* What counts as an answer of an HTTP server. */
#include "http/response.h"
#include "test/unit/support/unit.h"

#include <string.h>

static const struct {
	const char *bytes;
	enum http_response is;
	unsigned status;
} cases[] = {
	{ "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", HTTP_STATUS, 200 },
	{ "HTTP/1.0 599\r\n", HTTP_STATUS, 599 },
	{ "HTTP/1.1 404\n", HTTP_STATUS, 404 },
	{ "HTTP/1.1 503 ", HTTP_STATUS, 503 },
	{ "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n", HTTP_STATUS, 204 },
	{ "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 103 \n\nHTTP/1.1 302 Found\r\n", HTTP_STATUS, 302 },
	{ "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\nHTTP/1.1 200 OK\r\n", HTTP_MORE, 0 },
	{ "", HTTP_MORE, 0 },
	{ "HTTP/1.1 20", HTTP_MORE, 0 },
	{ "HTTP/1.1 200", HTTP_MORE, 0 },
	{ "HTTP/1.1 2000 OK\r\n", HTTP_NONE, 0 },
	{ "HTTP/1.1 099 OK\r\n", HTTP_NONE, 0 },
	{ "HTTP/1.1 600 OK\r\n", HTTP_NONE, 0 },
	{ "HTTP/1.1  200 OK\r\n", HTTP_NONE, 0 },
	{ "HTTP/1.1 +20 OK\r\n", HTTP_NONE, 0 },
	{ "HTTP/2.0 200 OK\r\n", HTTP_NONE, 0 },
	{ "http/1.1 200 OK\r\n", HTTP_NONE, 0 },
	{ "<html>200</html>", HTTP_NONE, 0 },
	{ "SSH-2.0-OpenSSH_9.2\r\n", HTTP_NONE, 0 },
	{ "\r\nHTTP/1.1 200 OK\r\n", HTTP_NONE, 0 },
};

/* Each first part of an answer is the same answer, or one that needs more. */
static void answers_in_parts(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		size_t n = strlen(cases[i].bytes);
		bool decided = false;

		for (size_t part = 0; part <= n; part++) {
			char *bytes = memcpy(xmalloc(part + 1), cases[i].bytes, part); /* of this size, so that a sanitizer sees a byte too many */
			unsigned status = 0;
			enum http_response is = http_response_read(bytes, part, &status);

			free(bytes);
			if (decided || part == n || is != HTTP_MORE) {
				decided = true;
				if (is != cases[i].is || (is == HTTP_STATUS && status != cases[i].status))
					fail_msg("%zu bytes of \"%s\": %d, status %u", part, cases[i].bytes, is, status);
			}
		}
	}
}

static void a_zero_byte(void **state)
{
	static const char bytes[] = "HTTP/1.1 200\0OK\r\n";
	unsigned status;

	(void)state;
	assert_int_equal(http_response_read(bytes, sizeof(bytes) - 1, &status), HTTP_NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(answers_in_parts), cmocka_unit_test(a_zero_byte) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
