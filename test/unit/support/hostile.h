/* Hostile requests for the tests of all HTTP servers. */
#pragma once
#include "base/text.h"

#include <string.h>

#define GET "GET / HTTP/1.1\r\nHost: node\r\n\r\n"
#define OLD_GET "GET /\r\n\r\n" /* HTTP/0.9 */
#define HOSTILE 50

/* The answer may be empty. HTTP/0.9 has no status line, and libmicrohttpd 0.9.72 still serves it. */
static inline bool is_valid_answer(const char *request, const struct text *answer)
{
	return !answer->n || strncmp(text_str(answer), "HTTP/1.", 7) == 0 || strcmp(request, OLD_GET) == 0;
}

/* The i-th of 50 invalid or hostile requests. owned: free() */
static inline char *hostile(int i)
{
	static const char *const fixed[] = {
		"", "\r\n", "\r\n\r\n\r\n\r\n", "nonsense\r\n\r\n", "GET\r\n\r\n", OLD_GET, "GET / HTTP/9.9\r\n\r\n",
		"GET / HTTP/1.1\r\n\r\n",
		" GET / HTTP/1.1\r\nHost: n\r\n\r\n", "GET / HTTP/1.1\r\n: empty\r\n\r\n", "GET / HTTP/1.1\r\nHost\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: n\r\nContent-Length: -1\r\n\r\n", "POST / HTTP/1.1\r\nHost: n\r\nContent-Length: 99999999999999999999999\r\n\r\n",
		"POST / HTTP/1.1\r\nHost: n\r\nContent-Length: 5\r\nContent-Length: 6\r\n\r\nabcdef",
		"POST / HTTP/1.1\r\nHost: n\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n", "POST / HTTP/1.1\r\nHost: n\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffffffff\r\n",
		"POST / HTTP/1.1\r\nHost: n\r\nTransfer-Encoding: chunked\r\nContent-Length: 3\r\n\r\n0\r\n\r\n", "GET /%00%ff%zz HTTP/1.1\r\nHost: n\r\n\r\n",
		"GET http://other:1/ HTTP/1.1\r\nHost: n\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "CONNECT n:443 HTTP/1.1\r\nHost: n\r\n\r\n",
		"\x16\x03\x01\x02\x01\x01\x01\xfc\x03\x03", "GET / HTTP/1.1\r\nHost: n\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n",
		"GET / HTTP/1.1\nHost: n\n\n", "GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "GET / HTTP/1.1\r\nHost: n\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: n\r\nRange: bytes=0-,0-,0-\r\n\r\n", "GET / HTTP/1.1\r\nHost: n\r\n folded\r\n\r\n", "GET / HTTP/1.1\r\nHost: n\r\nCookie: =;=;=\r\n\r\n",
		GET GET GET GET GET GET GET GET,
	};
	static const char *const frames[] = {
		"GET /%s HTTP/1.1\r\nHost: n\r\n\r\n", "%s / HTTP/1.1\r\nHost: n\r\n\r\n", "GET / HTTP/1.1\r\nHost: n\r\nX: %s\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: n\r\n%s: x\r\n\r\n", "POST / HTTP/1.1\r\nHost: n\r\nTransfer-Encoding: chunked\r\n\r\n%s",
	};
	static const int sizes[] = { 1000, 15000, 33000, 800000 };
	CLEANUP(free_p) char *filling = NULL;
	const char *frame, *gap;
	size_t size;

	if (i < (int)ARRAY_SIZE(fixed))
		return xstrdup(fixed[i]);
	i -= (int)ARRAY_SIZE(fixed);
	frame = frames[i % (int)ARRAY_SIZE(frames)];
	gap = strstr(frame, "%s");
	size = (size_t)sizes[i / (int)ARRAY_SIZE(frames)];
	filling = xzalloc(size + 1);
	memset(filling, 'a', size);
	return xfmt("%.*s%s%s", (int)(gap - frame), frame, filling, gap + 2);
}
