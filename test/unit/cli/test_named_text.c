#include "cli/named_text.h"
#include "test/unit/support/objects.h"

#include <jansson.h>

static void only_whole_addresses_of_servers_get_a_name(void **state)
{
	static const char *const rows[][2] = {
		{ "10.0.0.1:80, 10.0.0.11:80: refused", "10.0.0.1:80 (a), 10.0.0.11:80: refused" },
		{ "[fd00::1]:80: down; fd00::1.", "[fd00::1]:80 (b): down; fd00::1 (b)." },
		{ "10.0.0.1:80/tcp 10.0.0.1/32 `sluice undrain 10.0.0.1 x`", NULL },
		{ "10.0.0.1:80 (a) ` . :", NULL },
		{ "", NULL },
	};
	json_auto_t *names = json_pack("{s:s, s:s}", "10.0.0.1", "a", "fd00::1", "b");

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(free_p) char *got = named_text(rows[i][0], names);

		assert_string_equal(got, rows[i][1] ? rows[i][1] : rows[i][0]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(only_whole_addresses_of_servers_get_a_name) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
