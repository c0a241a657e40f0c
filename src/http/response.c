/* The status line of HTTP/1, as in RFC 9112, section 4. */
#include "http/response.h"

#include <string.h>

/* "HTTP/1.1 200 OK": '#' is any digit. A server may leave out the text behind the number, and the blank before it. */
static const char form[] = "HTTP/1.# ###";
#define FORM_SIZE (sizeof(form) - 1)

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static enum http_response read_line(const char *bytes, size_t n, unsigned *ret_status)
{
	unsigned status = 0;

	for (size_t i = 0; i < n && i < FORM_SIZE; i++)
		if (form[i] == '#' ? !is_digit(bytes[i]) : bytes[i] != form[i])
			return HTTP_NONE;
	if (n <= FORM_SIZE)
		return HTTP_MORE;
	if (!strchr(" \r\n", bytes[FORM_SIZE]) || !bytes[FORM_SIZE])
		return HTTP_NONE;
	for (size_t i = FORM_SIZE - 3; i < FORM_SIZE; i++)
		status = status * 10 + (unsigned)(bytes[i] - '0');
	*ret_status = status;
	return status >= 100 && status <= 599 ? HTTP_STATUS : HTTP_NONE;
}

/* The bytes up to the empty line, with it; 0: it has not come yet. */
static size_t head_size(const char *bytes, size_t n)
{
	size_t line = 0; /* where this line begins */

	for (size_t i = 0; i < n; i++) {
		if (bytes[i] != '\n')
			continue;
		if (i == line || (i == line + 1 && bytes[line] == '\r'))
			return i + 1;
		line = i + 1;
	}
	return 0;
}

/* Goes on to the real answer. */
static enum http_response skip_early(const char **bytes, size_t *n, unsigned *ret_status)
{
	for (;;) {
		enum http_response answer = read_line(*bytes, *n, ret_status);
		size_t head;

		if (answer != HTTP_STATUS || *ret_status >= 200)
			return answer;
		head = head_size(*bytes, *n);
		if (!head)
			return HTTP_MORE;
		*bytes += head;
		*n -= head;
	}
}

enum http_response http_response_read(const char *bytes, size_t n, unsigned *ret_status)
{
	return skip_early(&bytes, &n, ret_status);
}
