/* How the files of IPVS in /proc are read. */
#include "kernel/ipvs/proc.h"
#include "test/unit/support/unit.h"

#include <sys/mman.h>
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

static struct ipvs_servers read_copies(int n)
{
	static const char lines[] = "IP Virtual Server version 1.2.1 (size=4096)\n"
				    "  -> RemoteAddress:Port Forward Weight ActiveConn InActConn\n"
				    "FWM  0000001F wlc persistent 300 FFFFFFFF\n"
				    "  -> 0A010005:0000      Route   100000 7          2\n"
				    "UDP  [fd00:0096:0000:0000:0000:0000:0000:0010]:0035 rr\n"
				    "  -> [fd00:0001:0000:0000:0000:0000:0000:0005]:1F90      Tunnel  0      0          3\n";
	CLEANUP(close_p) int fd = memfd_create("ip_vs", MFD_CLOEXEC);
	char path[32];

	for (int i = 0; i < n; i++)
		assert_int_equal(write(fd, lines, strlen(lines)), strlen(lines));
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	return ipvs_servers_read(path);
}

static void real_servers_have_their_virtual_server(void **state)
{
	CLEANUP(ipvs_servers_fini) struct ipvs_servers table = read_copies(1), large = read_copies(4000);
	const struct ipvs_server expected[] = {
		{ .mark = 31, .rs.ip = ip_of("10.1.0.5"), .method = FORWARD_ROUTE, .weight = 100000, .active = 7, .inactive = 2 },
		{ .vs = vs_of("[fd00:96::10]:53/udp"), .rs = rs_of("[fd00:1::5]:8080"), .method = FORWARD_IPIP, .inactive = 3 },
	};

	assert_int_equal(table.list.n, 2);
	assert_memory_equal(table.list.v, expected, sizeof(expected));
	assert_true(table.is_whole);
	assert_false(large.is_whole);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_system_call_reads_a_page),
		cmocka_unit_test(a_connection_has_its_origin_in_only_one_file),
		cmocka_unit_test(real_servers_have_their_virtual_server),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
