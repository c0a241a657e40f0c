/* Reads HTTP/1 answers, as far as a check needs it. Pure. */
#pragma once
#include "base/mem.h"

enum http_response {
	HTTP_STATUS, /* ret_status is set: 200 to 599 */
	HTTP_MORE,   /* it may become an answer with more bytes */
	HTTP_NONE,   /* it is no answer of HTTP/1 */
};
/* The first n bytes that the server sent. Answers like "100 Continue", which come before the real one, are skipped. */
enum http_response http_response_read(const char *bytes, size_t n, unsigned *ret_status);
