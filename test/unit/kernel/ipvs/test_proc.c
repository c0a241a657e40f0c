/* How the table of connections is read. */
#include "kernel/ipvs/proc.h"
#include "test/unit/support/unit.h"

#include <unistd.h>

/* Any long file of /proc shows it. The kernel may stop before a record that does not fit. */
static void one_system_call_reads_a_page(void **state)
{
	struct ipvs_table table;

	assert_int_equal(ipvs_table_open(&table, "/proc/self/smaps"), 0);
	assert_int_not_equal(fgetc(table.file), EOF);
	assert_true(lseek(fileno(table.file), 0, SEEK_CUR) > 2048);
	ipvs_table_close(&table);
	assert_null(table.file);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(one_system_call_reads_a_page) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
