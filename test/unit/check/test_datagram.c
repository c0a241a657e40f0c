/* What dns and udp checks send and accept, and lists of statuses: examples, and random ones from a fixed seed. */
#include "base/text.h"
#include "check/datagram.h"
#include "test/unit/support/unit.h"

#include <string.h>

#define ROUNDS 2000

static struct arena *arena;

static uint32_t chance(uint32_t *seed, uint32_t n)
{
	*seed = *seed * 1664525U + 1013904223U;
	return (*seed >> 8) % n;
}

static struct check check_of(const char *text)
{
	struct check check = CHECK_STANDARD;

	assert_int_equal(check_parse(text, arena, &check), 0);
	return check;
}

static void queries_are_those_of_the_rfc(void **state)
{
	static const char a[] = "\x12\x34\1\0\0\1\0\0\0\0\0\0\7example\3org\0\0\1\0\1";
	static const char root[] = "\x12\x34\1\0\0\1\0\0\0\0\0\0\0\0\6\0\1";
	const struct check checks[] = { check_of("dns://example.org?type=A"), check_of("dns:///example.org.?type=a"),
					check_of("dns://.") };
	uint8_t bytes[CHECK_PAYLOAD_MAX];

	for (size_t i = 0; i < ARRAY_SIZE(checks); i++) {
		size_t n = datagram_request(&checks[i], 0x1234, bytes);

		assert_int_equal(n, (i < 2 ? sizeof(a) : sizeof(root)) - 1);
		assert_memory_equal(bytes, i < 2 ? a : root, n);
		assert_false(datagram_has_second(&checks[i]));
	}
}

static void only_a_chosen_question_asks_for_recursion(void **state)
{
	static const char first[] = "\x12\x34\0\0\0\1\0\0\0\0\0\0\2id\6server\0\0\x10\0\3";
	static const char second[] = "\x12\x34\0\0\0\0\0\0\0\0\0\0";
	static const char root_ns[] = "\x12\x34\1\0\0\1\0\0\0\0\0\0\0\0\2\0\1";
	const struct check plain = check_of("dns://:5353"), typed = check_of("dns://?type=NS"), udp = check_of("udp");
	uint8_t bytes[CHECK_PAYLOAD_MAX];

	assert_int_equal(datagram_request(&plain, 0x1234, bytes), sizeof(first) - 1);
	assert_memory_equal(bytes, first, sizeof(first) - 1);
	assert_true(datagram_has_second(&plain));
	assert_int_equal(datagram_second_request(0x1234, bytes), sizeof(second) - 1);
	assert_memory_equal(bytes, second, sizeof(second) - 1);
	assert_int_equal(datagram_request(&typed, 0x1234, bytes), sizeof(root_ns) - 1);
	assert_memory_equal(bytes, root_ns, sizeof(root_ns) - 1);
	assert_false(datagram_has_second(&typed) || datagram_has_second(&udp));
}

/* A name is taken exactly if DNS can carry it, and the query has its labels. */
static void random_names(void **state)
{
	uint32_t seed = 1035, taken = 0;

	for (int round = 0; round < ROUNDS; round++) {
		uint8_t wire[512], bytes[CHECK_PAYLOAD_MAX];
		struct check check = CHECK_STANDARD;
		struct text url = { 0 };
		bool fits = true;
		size_t n = 0;

		text_add(&url, "dns://");
		for (uint32_t left = 1 + chance(&seed, 6); left--;) {
			uint32_t length = chance(&seed, 2) ? 60 + chance(&seed, 5) : 1 + chance(&seed, 5);

			fits &= length <= 63;
			wire[n++] = (uint8_t)length;
			while (length--) {
				wire[n] = (uint8_t)"abcXYZ019-_"[chance(&seed, 11)];
				text_add(&url, "%c", wire[n++]);
			}
			if (left || chance(&seed, 2))
				text_add(&url, ".");
		}
		wire[n++] = 0;
		fits &= n <= 255;
		assert_int_equal(check_parse(text_str(&url), arena, &check) == 0, fits);
		if (fits) {
			assert_int_equal(datagram_request(&check, 1, bytes), 12 + n + 4);
			assert_memory_equal(bytes + 12, wire, n);
		}
		taken += fits;
		text_fini(&url);
	}
	assert_in_range(taken, ROUNDS / 4, ROUNDS - ROUNDS / 10);
}

static void random_payloads(void **state)
{
	uint32_t seed = 768;

	for (int round = 0; round < ROUNDS / 10; round++) {
		uint8_t want[CHECK_PAYLOAD_MAX + 2], bytes[CHECK_PAYLOAD_MAX];
		size_t n = chance(&seed, 4) ? chance(&seed, 20) : CHECK_PAYLOAD_MAX - 1 + chance(&seed, 3);
		struct check check = CHECK_STANDARD;
		struct text url = { 0 };

		text_add(&url, "udp:///");
		for (size_t i = 0; i < n; i++) {
			want[i] = (uint8_t)chance(&seed, 256);
			text_add(&url, want[i] > '%' && want[i] <= '~' && chance(&seed, 2) ? "%c" : i % 2 ? "%%%02x" : "%%%02X",
				 want[i]);
		}
		assert_int_equal(check_parse(text_str(&url), arena, &check) == 0, n <= CHECK_PAYLOAD_MAX);
		if (n <= CHECK_PAYLOAD_MAX) {
			assert_int_equal(datagram_request(&check, 1, bytes), n);
			assert_memory_equal(bytes, want, n);
			assert_int_equal(check_silence_passes(&check), n == 0);
		}
		text_fini(&url);
	}
}

static void every_code_of_a_name_server(void **state)
{
	const struct check named = check_of("dns://example.org"), any = check_of("dns");
	char says[DATAGRAM_SAYS];

	for (unsigned flags = 0; flags < 256; flags++) {
		const uint8_t head[12] = { 0x12, 0x34, 0x83, (uint8_t)flags };

		assert_int_equal(datagram_judge(&any, 0x1234, head, 12, says), DATAGRAM_PASSES);
		assert_int_equal(datagram_judge(&any, 0x1234, head, flags % 12, says), DATAGRAM_FAILS);
		assert_int_equal(datagram_judge(&any, 0x3412, head, 12, says), DATAGRAM_STRAY);
		assert_int_equal(datagram_judge(&named, 0x1234, head, 12, says), flags % 16 ? DATAGRAM_FAILS : DATAGRAM_PASSES);
		if (flags == 2 || flags == 9)
			assert_string_equal(says, flags == 2 ? "SERVFAIL" : "RCODE 9");
	}
}

static void a_datagram_needs_the_bytes(void **state)
{
	static const char *const bad[] = { "", "%", "%0", "%0g", "a b", "\xc3\xa4" };
	struct check check = CHECK_OF_KIND(CHECK_UDP);
	char says[DATAGRAM_SAYS];

	check.bytes = "%00%Ffa";
	assert_true(check_bytes_valid(check.bytes));
	assert_false(check_silence_passes(&check));
	assert_int_equal(datagram_judge(&check, 0, (const uint8_t[]){ 0, 0, 0xff, 'a' }, 4, says), DATAGRAM_PASSES);
	assert_int_equal(datagram_judge(&check, 0, (const uint8_t[]){ 0, 0, 0xff, 'a' }, 3, says), DATAGRAM_FAILS);
	assert_string_equal(says, "a response without the expected bytes");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_false(check_bytes_valid(bad[i]));
}

static void random_lists_of_statuses(void **state)
{
	static const char *const bad[] = { "", " ", "200,", ",200", "200-", "-200", "300-200", "199", "600", "2000", "20",
					   "2x", "1xx", "2xx-3xx", "200,,204", "200-300-400", "200;204" };
	static const char *const between[] = { ",", " ", ", " };
	uint32_t seed = 9110;

	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		if (check_statuses_valid(bad[i]))
			fail_msg("\"%s\" was taken", bad[i]);
	for (unsigned status = 100; status < 600; status++)
		assert_int_equal(check_status_passes(&(struct check){ .statuses = "2xx, 401 5XX" }, status),
				 status / 100 == 2 || status == 401 || status >= 500);
	for (int round = 0; round < ROUNDS / 20; round++) {
		struct check check = CHECK_STANDARD;
		struct text list = { 0 };
		bool passes[700] = { false };

		for (uint32_t left = 1 + chance(&seed, 4); left--;) {
			uint32_t from = 200 + chance(&seed, 400), to = from + (chance(&seed, 2) ? chance(&seed, 600 - from) : 0);

			text_add(&list, "%u", from);
			if (to > from)
				text_add(&list, "-%u", to);
			text_add(&list, "%s", left ? between[chance(&seed, 3)] : "");
			memset(passes + from, true, to - from + 1);
		}
		check.statuses = text_str(&list);
		assert_true(check_statuses_valid(check.statuses));
		for (unsigned status = 0; status < ARRAY_SIZE(passes); status++)
			assert_int_equal(check_status_passes(&check, status), passes[status]);
		text_fini(&list);
	}
}

static void host_headers(void **state)
{
	static const char *const good[] = { "example.org", "example.org:8080", "192.0.2.1", "[2001:db8::1]", "[::1]:80" };
	static const char *const bad[] = { "", ":80", "a:", "a:0", "a b", "a\r\nX: y", "a/b", "[", "[]", "[::1",
					   "[::1]80", "::1" };

	for (size_t i = 0; i < ARRAY_SIZE(good); i++)
		assert_true(check_host_header_valid(good[i]));
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		if (check_host_header_valid(bad[i]))
			fail_msg("\"%s\" was taken", bad[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(queries_are_those_of_the_rfc), cmocka_unit_test(random_names),
		cmocka_unit_test(random_payloads),		cmocka_unit_test(every_code_of_a_name_server),
		cmocka_unit_test(a_datagram_needs_the_bytes),
		cmocka_unit_test(random_lists_of_statuses),	cmocka_unit_test(host_headers),
		cmocka_unit_test(only_a_chosen_question_asks_for_recursion),
	};
	int failed;

	arena = arena_new();
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	arena_free(arena);
	return failed;
}
