/* Segments as bytes, with seeded random contents. */
#include "kernel/segment/segment.h"

#include "core/model/policy.h"
#include "test/unit/support/unit.h"

#include <string.h>
#include <sys/socket.h>

static uint32_t next(uint32_t *seed)
{
	*seed = *seed * 1664525u + 1013904223u;
	return *seed ^ *seed >> 16;
}

static struct segment some(uint32_t *seed)
{
	struct segment s = { 0 };

	s.src.family = s.dst.family = next(seed) % 2 ? AF_INET : AF_INET6;
	for (size_t i = 0; i < ip_size(&s.src); i++) {
		s.src.bytes[i] = (uint8_t)next(seed);
		s.dst.bytes[i] = (uint8_t)next(seed);
	}
	s.src_port = (uint16_t)next(seed);
	s.dst_port = (uint16_t)next(seed);
	s.seq = next(seed);
	s.ack = next(seed);
	s.window = (uint16_t)next(seed);
	s.flags = (uint8_t)next(seed);
	s.n_options = (uint8_t)(next(seed) % 11 * 4);
	for (size_t i = 0; i < s.n_options; i++)
		s.options[i] = (uint8_t)next(seed);
	return s;
}

static uint32_t sum(const uint8_t *p, size_t n)
{
	uint32_t total = 0;

	for (size_t i = 0; i < n; i++)
		total += (uint32_t)p[i] << (i % 2 ? 0 : 8);
	return total;
}

static void what_is_written_is_read_back_and_no_part_of_it(void **state)
{
	uint32_t seed = 1;

	for (int i = 0; i < 2000; i++) {
		const struct segment s = some(&seed);
		const size_t ips = 2 * ip_size(&s.src), tcp = 20u + s.n_options;
		uint8_t packet[SEGMENT_MAX], again[SEGMENT_MAX];
		const size_t n = segment_write(&s, packet);
		struct segment back;

		assert_int_equal((sum(packet + n - tcp - ips, ips + tcp) + 6 + tcp) % 0xffff, 0);
		assert_true(s.src.family == AF_INET6 || sum(packet, 20) % 0xffff == 0);
		assert_true(segment_read(packet, n, &back));
		assert_int_equal(back.seq, s.seq);
		assert_int_equal(segment_write(&back, again), n);
		assert_memory_equal(again, packet, n);
		assert_false(segment_read(packet, next(&seed) % n, &back));
	}
}

static void data_fragments_and_other_protocols_are_not_read(void **state)
{
	static const struct {
		uint8_t family, at, value;
	} changes[] = {
		{ AF_INET, 3, 41 },  { AF_INET, 6, 0x20 }, { AF_INET, 7, 1 },  { AF_INET, 9, 17 }, { AF_INET, 0, 0x44 },
		{ AF_INET, 32, 0x40 }, { AF_INET6, 5, 21 },  { AF_INET6, 6, 44 }, { AF_INET6, 0, 0x50 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
		struct segment s = { .src.family = changes[i].family };
		uint8_t packet[SEGMENT_MAX];

		(void)segment_write(&s, packet);
		assert_true(segment_read(packet, sizeof(packet), &s)); /* Ethernet pads short packets */
		packet[changes[i].at] = changes[i].value;
		assert_false(segment_read(packet, sizeof(packet), &s));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_is_written_is_read_back_and_no_part_of_it),
		cmocka_unit_test(data_fragments_and_other_protocols_are_not_read),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
