/* Addresses on their way to the socket interface and back. */
#include "test/unit/support/unit.h"

#include "base/sockaddr.h"

static void both_families_come_back(void **state)
{
	static const struct {
		const char *text;
		socklen_t size;
	} cases[] = { { "192.0.2.1", sizeof(struct sockaddr_in) }, { "2001:db8::1", sizeof(struct sockaddr_in6) } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		union sockaddr_ip address;
		struct ip ip, back;

		assert_int_equal(ip_parse(cases[i].text, &ip), 0);
		assert_int_equal(sockaddr_make(&ip, 8080, &address), cases[i].size);
		assert_int_equal(sockaddr_port(&address), 8080);
		back = sockaddr_to_ip(&address.sa);
		assert_true(ip_equal(&back, &ip));
		back = sockaddr_to_unmapped_ip(&address.sa);
		assert_true(ip_equal(&back, &ip));
	}
}

static void a_mapped_client_is_ipv4(void **state)
{
	const struct ip mapped = { AF_INET6, { [10] = 0xff, 0xff, 192, 0, 2, 1 } }, plain = { AF_INET, { 192, 0, 2, 1 } };
	union sockaddr_ip address;
	struct ip back;

	(void)sockaddr_make(&mapped, 80, &address);
	back = sockaddr_to_ip(&address.sa);
	assert_true(ip_equal(&back, &mapped));
	back = sockaddr_to_unmapped_ip(&address.sa);
	assert_true(ip_equal(&back, &plain));
}

static void other_addresses_have_no_family(void **state)
{
	assert_int_equal(sockaddr_to_ip(NULL).family, 0);
	assert_int_equal(sockaddr_to_unmapped_ip(&(struct sockaddr){ .sa_family = AF_UNIX }).family, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(both_families_come_back),
		cmocka_unit_test(a_mapped_client_is_ipv4),
		cmocka_unit_test(other_addresses_have_no_family),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
