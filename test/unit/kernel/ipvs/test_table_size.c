/* The size of the connection table that sluice chooses. */
#include "kernel/ipvs/table_size.h"
#include "test/unit/support/unit.h"

#define MIB (UINT64_C(1) << 20)

static void the_table_grows_with_the_memory(void **state)
{
	assert_int_equal(table_size_bits_for(32 * MIB, "6.1.0-59-amd64"), 12);
	assert_int_equal(table_size_bits_for(2000 * MIB, "6.1.0-59-amd64"), 17);
	assert_int_equal(table_size_bits_for(8000 * MIB, "7.2.13+deb14-amd64"), 19);
}

static void kernels_with_the_slow_read_get_a_smaller_table(void **state)
{
	assert_int_equal(table_size_bits_for(256000 * MIB, "5.10.0-46-amd64"), 18);
	assert_int_equal(table_size_bits_for(256000 * MIB, "6.8.0-45-generic"), 18);
	assert_int_equal(table_size_bits_for(256000 * MIB, "6.12.122+deb13-amd64"), 18);
	assert_int_equal(table_size_bits_for(256000 * MIB, "7.2.13+deb14-amd64"), 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_table_grows_with_the_memory),
		cmocka_unit_test(kernels_with_the_slow_read_get_a_smaller_table),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
