/* How the table is left for keepalived. */
#include "test/unit/support/two_servers.h"

#include "cli/switch/restore.h"

static void each_server_gets_what_keepalived_expects(void **state)
{
	static const struct {
		const char *settings, *weights;
		enum keepalived_checker checker;
		const char *ops;
	} rows[] = {
		{ BOTH, "11", CHECKER_STARTS, "" },
		{ BOTH, "01", CHECKER_STARTS, "rs-raise 1;" },
		{ BOTH, "01", CHECKER_RUNS, "rs-del 1;" },
		{ "alpha\n" BOTH, "01", CHECKER_STARTS, "rs-del 1;" },
		{ "alpha\ninhibit_on_failure\n" BOTH, "01", CHECKER_STARTS, "" },
		{ REAL(2, 5), "11", CHECKER_STARTS, "rs-raise 2;rs-zero 1;" },
		{ REAL(2, 5), "11", CHECKER_RUNS, "" },
		{ "sorry_server 10.0.0.3 80\n" BOTH, "111", CHECKER_STARTS, "rs-del 3;" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(lvs_conf_fini) struct lvs_conf conf = conf_with(rows[i].settings);
		CLEANUP(survey_fini) struct survey table = table_with(rows[i].weights);
		CLEANUP(text_fini) struct text got = { 0 };
		struct restore_ops ops = { 0 };

		restore_plan(&table, &conf, rows[i].checker, &ops);
		for (size_t k = 0; k < ops.list.n; k++)
			text_add(&got, "%s %u;", op_word(ops.list.v[k].kind), ops.list.v[k].rs.ip.bytes[3]);
		free(ops.list.v);
		assert_string_equal(text_str(&got), rows[i].ops);
	}
}

static void one_packet_follows_the_file(void **state)
{
	for (unsigned i = 0; i < 4; i++) {
		const uint32_t in_file = i & 1 ? VS_FLAG_ONE_PACKET : 0, in_table = i & 2 ? VS_FLAG_ONE_PACKET : 0;
		CLEANUP(lvs_conf_fini) struct lvs_conf conf =
			conf_with(in_file ? "protocol UDP\nops\n" BOTH : "protocol UDP\n" BOTH);
		CLEANUP(survey_fini) struct survey table = table_with("11");
		struct restore_ops ops = { 0 };

		table.list.v[0].entry.key.proto = PROTO_UDP;
		table.list.v[0].entry.attrs.flags = in_table;
		restore_plan(&table, &conf, CHECKER_STARTS, &ops);
		assert_int_equal(ops.list.n, in_file != in_table);
		if (ops.list.n)
			assert_int_equal(ops.list.v[0].attrs.flags, in_file);
		free(ops.list.v);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_server_gets_what_keepalived_expects),
		cmocka_unit_test(one_packet_follows_the_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
