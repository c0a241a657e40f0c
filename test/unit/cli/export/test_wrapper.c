/* MISC_CHECK as a wrapper, which a real shell runs here. */
#include "test/unit/support/export.h"

#define TABLE "192.0.2.1:80/tcp wrr\n 10.0.0.1:80 nat 1"
#define VIRTUAL(servers) "virtual_server 192.0.2.1 80 {\n" servers "}\n"
#define REAL(at, command, more) "real_server " at " {\nMISC_CHECK {\nmisc_path \"" command "\"\n" more "\n}\n}\n"
#define SHOW "printf <%s> "
#define NAME "script://192.0.2.1-80-tcp.root"
#define SEEDS 100

/* wanted: its output, and its exit status. */
static void assert_run(const char *conf, const char *server, const char *wanted)
{
	CLEANUP(exported_fini) struct exported e = export_of(TABLE, conf);
	CLEANUP(free_p) char *command = xfmt("(set -- %s\n%s); printf $?", server, text_str(&e.wrappers));
	FILE *shell = popen(command, "r"); /* NOLINT(cert-env33-c) */
	char got[256] = "";

	assert_non_null(shell);
	assert_true(fread(got, 1, sizeof(got) - 1, shell) > 0);
	assert_int_equal(pclose(shell), 0);
	assert_string_equal(got, wanted);
}

static void later_servers_work_if_only_the_server_varies(void **state)
{
	const char *address = VIRTUAL("sorry_server 10.0.0.9 80\n" REAL("10.0.0.1 80", SHOW "-h10.0.0.1 10.0.0.11 80", "")
					      REAL("10.0.0.2 80", SHOW "-h10.0.0.2 10.0.0.11 80", ""));
	const char *port = VIRTUAL(REAL("10.0.0.1 80", SHOW "10.0.0.1:80", "") REAL("10.0.0.2 81", SHOW "10.0.0.2:81", ""));
	const char *other = VIRTUAL(REAL("10.0.0.1 80", SHOW "db1", "") REAL("10.0.0.2 80", SHOW "db2 ''", ""));

	assert_run(address, "10.0.0.3 80", "<-h10.0.0.3><10.0.0.11><80>0");
	assert_run(VIRTUAL(REAL("10.0.0.1 80", SHOW "${_PWD}/a", "")), "10.0.0.1 80", "</a>0");
	assert_run(address, "10.0.0.3 81", "127");
	assert_run(address, "10.0.0.9 80", "0");
	assert_run(port, "10.0.0.3 82", "<10.0.0.3:82>0");
	assert_run(other, "10.0.0.2 80", "<db2><>0");
	assert_run(other, "10.0.0.3 80", "127");
	assert_run(VIRTUAL(REAL("10.0.0.1 80", SHOW "db1", "")), "10.0.0.3 80", "127");
}

static void arguments_stay_text(void **state)
{
	static const char bytes[] = "$`*?;&|<>()#!~ =[a1";

	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		CLEANUP(free_p) char *conf = NULL, *wanted = NULL;
		unsigned random = seed;
		char word[5] = "";

		for (size_t i = 0; i < sizeof(word) - 1; i++)
			word[i] = bytes[(size_t)rand_r(&random) % strlen(bytes)];
		conf = xfmt(VIRTUAL(REAL("10.0.0.1 80", "%s '%s 10.0.0.1 %s'", "")), SHOW, word, word);
		wanted = xfmt("<%s 10.0.0.1 %s>0", word, word);
		assert_run(conf, "10.0.0.1 80", wanted);
	}
	assert_run(VIRTUAL(REAL("10.0.0.1 80", SHOW "\"'\"'\"it's\"'\"'\"", "")), "10.0.0.1 80", "<it's>0");
}

static void weights_pass_except_0(void **state)
{
	static const char *const rows[][2] = { { "0", "0" }, { "1", "1" },     { "2", "2" },
					       { "3", "0" }, { "127", "127" }, { "255", "0" } };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(free_p) char *conf = xfmt(VIRTUAL(REAL("10.0.0.1 80", "sh -c 'exit %s'", "misc_dynamic")), rows[i][0]);

		assert_run(conf, "10.0.0.1 80", rows[i][1]);
	}
	assert_export(TABLE, VIRTUAL("weight 5\n" REAL("10.0.0.1 80", "/a", "misc_dynamic")), LOSES,
		      "192.0.2.1:80 " NAME " 60000/60000/1\n 10.0.0.1:80 1\n", "its script has set a weight");
}

static void the_export_has_the_timing_but_no_arguments(void **state)
{
	CLEANUP(exported_fini) struct exported e =
		export_of(TABLE, "global_defs {\nscript_user u g\n}\n" VIRTUAL(
					 "delay_loop 7\n" REAL("10.0.0.1 80", "/a hunter2", "delay_loop 3")));

	assert_true(e.loses && !e.n_trials && strstr(e.notes.s, "sluice take-over"));
	assert_non_null(strstr(e.summary.s, NAME " 3000/7000/1"));
	assert_null(strstr(e.manifests.s, "hunter2"));
	assert_non_null(strstr(e.wrappers.s, "setpriv --reuid u --regid g --clear-groups -- /a hunter2"));
	assert_export(TABLE, VIRTUAL(REAL("10.0.0.1 80", "/a", "misc_timeout 4\nretry 2")), LOSES,
		      "192.0.2.1:80 " NAME " 60000/4000/3\n 10.0.0.1:80 1\n", "MISC_CHECK needs a script");
}

static void a_group_shares_its_wrapper(void **state)
{
	assert_export(
		TABLE "\n192.0.2.2:80/tcp wrr\n 10.0.0.1:80 nat 1",
		"virtual_server_group g {\n192.0.2.1-2 80\n}\nvirtual_server group g {\n" REAL("10.0.0.1 80", "/a", "") "}\n",
		LOSES,
		"192.0.2.1:80 " NAME " 60000/60000/1\n 10.0.0.1:80 1\n192.0.2.2:80 " NAME " 60000/60000/1\n 10.0.0.1:80 1\n",
		"MISC_CHECK needs a script");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(later_servers_work_if_only_the_server_varies),
		cmocka_unit_test(arguments_stay_text),
		cmocka_unit_test(weights_pass_except_0),
		cmocka_unit_test(the_export_has_the_timing_but_no_arguments),
		cmocka_unit_test(a_group_shares_its_wrapper),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
