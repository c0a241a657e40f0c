/* Which packets get "fragmentation needed", and its bytes. */
#include "kernel/segment/too_large.h"

#include "test/unit/support/unit.h"

#include <string.h>

/* 1,480 bytes from 192.0.2.2:40000 to 198.51.100.7:80/udp, with "don't fragment". */
static const uint8_t datagram[] = {
	0x45, 0, 0x05, 0xc8, 0, 1, 0x40, 0, 64, 17, 0, 0, 192, 0, 2, 2, 198, 51, 100, 7, 0x9c, 0x40, 0, 80, 0x05, 0xb4, 0, 0,
};

static uint32_t sum_of(const uint8_t *p, size_t n)
{
	uint32_t sum = 0;

	for (size_t i = 0; i < n; i += 2)
		sum += (uint32_t)p[i] << 8 | p[i + 1];
	return sum % 0xffff;
}

static void the_error_quotes_the_packet(void **state)
{
	const struct vs_key vs = vs_of("198.51.100.7:80/udp");
	uint8_t error[TOO_LARGE_ERROR];
	struct too_large packet;

	assert_true(too_large_read(datagram, sizeof(datagram), &packet));
	assert_memory_equal(&packet.vs, &vs, sizeof(vs));
	assert_int_equal(packet.client_port, 40000);
	assert_int_equal(packet.length, 1480);
	assert_int_equal(too_large_write_error(&packet, 1450, error), 56);
	assert_memory_equal(error + 12, ((uint8_t[]){ 198, 51, 100, 7, 192, 0, 2, 2, 3, 4 }), 10);
	assert_memory_equal(error + 24, ((uint8_t[]){ 0, 0, 0x05, 0xaa }), 4);
	assert_memory_equal(error + 28, datagram, sizeof(datagram));
	assert_int_equal(sum_of(error, 20), 0);
	assert_int_equal(sum_of(error + 20, 36), 0);
}

static void some_packets_get_no_error(void **state)
{
	static const struct {
		size_t at, n;
		uint8_t value;
	} changes[] = {
		{ 0, 1, 0x65 }, /* IPv6 */
		{ 0, 1, 0x44 }, /* too short a header */
		{ 0, 1, 0x46 }, /* options, and the rest is cut off */
		{ 6, 1, 0 },    /* it may be fragmented */
		{ 7, 1, 1 },    /* a later fragment */
		{ 9, 1, 1 },    /* ICMP */
		{ 12, 4, 0 },   { 12, 1, 127 }, { 12, 1, 224 }, { 12, 4, 255 }, { 16, 1, 224 }, { 16, 4, 255 },
	};
	uint8_t changed[sizeof(datagram)];
	struct too_large packet;

	for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
		memcpy(changed, datagram, sizeof(changed));
		memset(changed + changes[i].at, changes[i].value, changes[i].n);
		assert_false(too_large_read(changed, sizeof(changed), &packet));
	}
	for (size_t n = 0; n < sizeof(datagram); n++)
		assert_false(too_large_read(datagram, n, &packet));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_error_quotes_the_packet),
		cmocka_unit_test(some_packets_get_no_error),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
