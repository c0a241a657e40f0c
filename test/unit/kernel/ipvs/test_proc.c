/* How the files of IPVS in /proc are read. */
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

static void a_connection_has_its_origin_in_only_one_file(void **state)
{
	struct ipvs_connection c;

	assert_true(ipvs_connection_parse("TCP C6120001 9C40 CB00710A 01BB 0A010005 01BB ESTABLISHED SYNC       897\n", &c));
	assert_true(c.synced && c.left_s == 897);
	assert_true(ipvs_connection_parse("UDP C6120001 9C40 CB00710A 0035 0A010005 0035 UDP         LOCAL       12\n", &c));
	assert_true(!c.synced && c.left_s == 12);
	assert_true(ipvs_connection_parse("UDP C6120001 9C40 CB00710A 13C4 0A010005 13C4 UDP              12 sip SYNC\n", &c));
	assert_true(!c.synced && c.left_s == 12);
	assert_false(ipvs_connection_parse("IP  C6120001 0000 00000007 0000 0A010005 0000 NONE        SYNC        59\n", &c));
	assert_false(ipvs_connection_parse("Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Origin Expires\n", &c));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_system_call_reads_a_page),
		cmocka_unit_test(a_connection_has_its_origin_in_only_one_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
