#include "test/unit/support/export.h"

#define VS "192.0.2.1:80/tcp wrr\n"
#define VIRTUAL(settings) "virtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq 3\n\t" settings "\n"
#define IN VS " 10.0.0.1:80 nat 3\n"

static enum trial_result result;
static const char *answer;

static void respond(struct check_trial *trial)
{
	trial->result = result;
	trial->answer = xstrdup(answer);
}

/* All trials end in the same way. */
static struct exported export_with(const char *table, const char *conf, enum trial_result all, const char *text)
{
	result = all;
	answer = text;
	return export_tried(table, conf, respond);
}

static void assert_has(const struct text *text, const char *part)
{
	if (!strstr(text_str(text), part))
		fail_msg("\"%s\" is missing from:\n%s", part, text_str(text));
}

static void a_server_in_service_that_fails_is_a_loss(void **state)
{
	static const char *const rows[][3] = {
		{ VIRTUAL("receive=\"up\""), "status 301", "write the final path" },
		{ VIRTUAL("service=simpletcp\n\trequest=\"PING\""), "no response", "with %0a" },
		{ VIRTUAL("service=simpletcp\n\trequest=\"PING\\n\""), "no response", "otherwise correct" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(exported_fini) struct exported e = export_with(IN, rows[i][0], TRIAL_FAILED, rows[i][1]);

		assert_true(e.loses);
		assert_has(&e.notes, "server 10.0.0.1:80 of 192.0.2.1:80/tcp: it is in service, but fails");
		assert_has(&e.notes, rows[i][1]);
		assert_has(&e.notes, rows[i][2]);
		assert_has(&e.summary, " 10.0.0.1:80 3\n");
	}
}

static void a_server_that_an_operator_took_out_stays_out(void **state)
{
	static const char *const tables[] = { VS, VS " 10.0.0.1:80 nat 0" };
	const char *conf = VIRTUAL("quiescent=yes");

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
		CLEANUP(exported_fini) struct exported passes = export_with(tables[i], conf, TRIAL_PASSED, "status 200");
		CLEANUP(exported_fini) struct exported fails = export_with(tables[i], conf, TRIAL_FAILED, "status 500");

		assert_true(passes.loses);
		assert_has(&passes.summary, " 10.0.0.1:80 0\n");
		assert_has(&passes.notes, "it is out of service, but passes");
		assert_false(fails.loses);
		assert_has(&fails.summary, " 10.0.0.1:80 3\n");
	}
}

#define SUSPENDED(address)                                                                              \
	"virtual_server " address " 80 {\nprotocol TCP\nha_suspend\nalpha\nreal_server 10.0.0.1 80 {\n" \
	"weight 3\nTCP_CHECK {\n}\n}\n}\n"

static void a_standby_that_checks_nothing_keeps_the_weights(void **state)
{
	CLEANUP(exported_fini) struct exported standby =
		export_with("192.0.2.7:80/tcp wrr\n", SUSPENDED("192.0.2.7"), TRIAL_PASSED, "");
	CLEANUP(exported_fini) struct exported active = export_with(VS, SUSPENDED("192.0.2.1"), TRIAL_PASSED, "");

	assert_false(standby.loses);
	assert_has(&standby.summary, " 10.0.0.1:80 3\n");
	assert_true(active.loses);
}

static void silence_does_not_contradict_the_table(void **state)
{
	const char *conf =
		"virtual_server 192.0.2.1 514 {\nprotocol UDP\nreal_server 10.0.0.1 514 {\nweight 3\nUDP_CHECK {\n}\n}\n}\n";
	CLEANUP(exported_fini) struct exported e = export_with("192.0.2.1:514/udp wrr\n", conf, TRIAL_PASSED, "no error");

	assert_false(e.loses);
	assert_has(&e.summary, " 10.0.0.1:514 3\n");
}

static void an_unexplained_weight_0_has_a_note(void **state)
{
	const char *conf = "virtual_server 192.0.2.1 514 {\nprotocol UDP\nreal_server 10.0.0.1 514 {\nweight 3\n"
			   "inhibit_on_failure\nUDP_CHECK {\n}\n}\n}\n";
	CLEANUP(exported_fini) struct exported e =
		export_with("192.0.2.1:514/udp wrr\n 10.0.0.1:514 nat 0\n", conf, TRIAL_PASSED, "no error");

	assert_false(e.loses);
	assert_has(&e.notes, "the export cannot tell why");
}

static void only_a_real_redirect_has_a_note(void **state)
{
	CLEANUP(exported_fini) struct exported plain = export_with(IN, VIRTUAL(""), TRIAL_PASSED, "status 200");
	CLEANUP(exported_fini) struct exported redirected = export_with(IN, VIRTUAL(""), TRIAL_PASSED, "status 302");

	assert_string_equal(text_str(&plain.notes), "");
	assert_false(redirected.loses);
	assert_has(&redirected.notes, "passes with a redirect");
}

static void a_check_that_cannot_run_is_a_loss(void **state)
{
	CLEANUP(exported_fini) struct exported in = export_with(IN, VIRTUAL(""), TRIAL_NOT_RUN, "no socket");
	CLEANUP(exported_fini) struct exported out = export_with(VS, VIRTUAL(""), TRIAL_NOT_RUN, "no socket");

	assert_true(in.loses && out.loses);
	assert_has(&in.notes, "not tried (no socket)");
}

static void sorry_servers_are_not_tried(void **state)
{
	CLEANUP(exported_fini) struct exported other = export_of(VS " 10.0.0.9:80 nat 1", VIRTUAL("fallback=10.0.0.9:80 masq"));
	CLEANUP(exported_fini) struct exported same = export_of(IN, VIRTUAL("fallback=10.0.0.1:80 masq"));

	assert_int_equal(other.n_trials, 1);
	assert_int_equal(same.n_trials, 0);
}

static void equal_trials_and_notes_are_folded(void **state)
{
	CLEANUP(text_fini) struct text table = { 0 }, conf = { 0 };
	CLEANUP(exported_fini) struct exported e = { 0 };

	for (unsigned port = 1000; port < 1300; port++) {
		text_add(&table, "192.0.2.1:%u/tcp wrr\n 10.0.0.1:80 nat 1\n 10.0.0.2:%u nat 1\n", port, port);
		text_add(&conf, "virtual=192.0.2.1:%u\n\treal=10.0.0.1:80 masq\n\treal=10.0.0.2:%u masq\n", port, port);
		text_add(&conf, "\tservice=http\n\trequest=\"%u\"\n", port % 2);
	}
	e = export_with(table.s, conf.s, TRIAL_FAILED, "status 500");
	assert_int_equal(e.n_trials, 302);
	assert_has(&e.notes, "(and 599 more)");
	assert_ptr_equal(strchr(e.notes.s, '\n'), e.notes.s + e.notes.n - 1);
	assert_has(&e.manifests, "# 10.0.0.2:1299 is in service, but fails this check: status 500.\n");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_server_in_service_that_fails_is_a_loss),
		cmocka_unit_test(a_server_that_an_operator_took_out_stays_out),
		cmocka_unit_test(a_standby_that_checks_nothing_keeps_the_weights),
		cmocka_unit_test(silence_does_not_contradict_the_table),
		cmocka_unit_test(an_unexplained_weight_0_has_a_note),
		cmocka_unit_test(only_a_real_redirect_has_a_note),
		cmocka_unit_test(a_check_that_cannot_run_is_a_loss),
		cmocka_unit_test(sorry_servers_are_not_tried),
		cmocka_unit_test(equal_trials_and_notes_are_folded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
