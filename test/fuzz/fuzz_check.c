/* The annotations of a health check, and a datagram that responds to it. Input: the annotation, a newline, the datagram. */
#include "fuzz.h"

#include "check/datagram.h"

#include <assert.h>
#include <string.h>

static void send_and_judge(const struct check *check, const uint8_t *response, size_t n)
{
	uint8_t request[CHECK_PAYLOAD_MAX];
	char says[DATAGRAM_SAYS] = "";
	size_t size = datagram_request(check, 0x4142, request);
	enum datagram_verdict verdict = datagram_judge(check, 0x4142, response, n, says);

	assert(size <= sizeof(request));
	assert((verdict == DATAGRAM_STRAY) == !*says);
	if (check->kind != CHECK_DNS)
		return;
	assert(size >= 17 && size <= 12 + 255 + 4);
	assert(datagram_judge(check, 0x4142, request, size, says) == DATAGRAM_FAILS); /* an echo is no name server */
	assert(verdict != DATAGRAM_PASSES || (n >= 12 && memcmp(response, "AB", 2) == 0));
}

/* `sluice drain` gets the check from the daemon in this form. */
static void format_and_parse(const struct check *check, struct arena *arena)
{
	CLEANUP(free_p) char *url = check_format(check);
	struct check again = CHECK_STANDARD;
	uint8_t payload[CHECK_PAYLOAD_MAX];

	assert(check_parse(url, arena, &again) == 0 && check_equal(check, &again));
	if (check->kind != CHECK_TCP)
		return;
	assert(check_payload(check, payload) <= sizeof(payload));
	assert(check_is_half_open(check) == (check_payload(check, payload) == 0));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	const uint8_t *newline = memchr(data, '\n', n);
	const size_t length = newline ? (size_t)(newline - data) : n, rest = newline ? n - length - 1 : 0;
	CLEANUP(free_p) char *text = memcpy(xzalloc(length + 1), data, length);
	struct arena *arena = arena_new();
	struct check check = CHECK_STANDARD;
	unsigned passing = 0;

	if (check_parse(text, arena, &check) == 0) {
		const struct check copy = check_copy(&check, arena);

		assert(check_equal(&check, &copy));
		assert(!strpbrk(check.host, " \r") && !strpbrk(check.path, " \r"));
		format_and_parse(&check, arena);
		check.text = rest % 2 ? "ok" : NULL;
		if (check_is_datagram(&check))
			send_and_judge(&check, data + n - rest, rest);
	}
	assert(!check_host_header_valid(text) || !strpbrk(text, " \r/@"));
	check.statuses = text;
	for (unsigned status = 200; status < 600; status++)
		passing += check_status_passes(&check, status);
	assert(check_statuses_valid(text) == (passing > 0));
	arena_free(arena);
	return 0;
}
