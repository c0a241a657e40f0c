#include "test/unit/support/export.h"

#include "cli/export/lvs_file.h"

static char folder[] = "/tmp/sluice-export-XXXXXX";
static const char *const files[] = { "main", "a.conf", "b.conf", "vrrp", "link.conf" };

static void put(const char *name, const char *text)
{
	FILE *file = fopen(name, "w");

	assert_non_null(file);
	assert_true(fputs(text, file) >= 0);
	assert_int_equal(fclose(file), 0);
}

/* The rest, or the error. owned: free() */
static char *rest_of(const char *text)
{
	CLEANUP(free_p) char *read = NULL;
	struct err err;
	char *rest;

	put("main", text);
	assert_int_equal(lvs_file_read("main", &read, &err), 0);
	return keepalived_vrrp_only("main", read, &machine_lookups, &rest, &err) < 0 ? xstrdup(err.text) : rest;
}

static void assert_has(const char *text, const char *part)
{
	if (!strstr(text, part))
		fail_msg("\"%s\" is not in:\n%s", part, text);
}

static void blocks_are_found_however_they_are_indented(void **state)
{
	static const char *const blocks[] = {
		"virtual_server 192.0.2.1 80 {\nreal_server 192.0.2.2 80 {\nweight 1\n}\nreal_server 192.0.2.3 80 {\n}\n}\n",
		"  virtual_server 192.0.2.1 80 {\n    real_server 192.0.2.2 80 {\n    }\n  }\n",
		"virtual_server 192.0.2.1 80{\r\n real_server 192.0.2.2 80{weight 1}}\r\n",
		"virtual_server 192.0.2.1 80 # {\n\n{\n ! }\n quorum_up \"echo \\\" } # \"\n quorum_down 'echo }'\n\t}\n",
		"@one virtual_server ${VIP} 80 {\n}\nvirtual_server_group g {\n fwmark 1\n}\n",
	};

	for (size_t i = 0; i < ARRAY_SIZE(blocks); i++) {
		CLEANUP(free_p) char *text =
			xfmt("global_defs {\n lvs_flush\n lvs_timeouts tcp 9\n}\n%svrrp_instance a {\n $VIP\n}", blocks[i]);
		CLEANUP(free_p) char *rest = rest_of(text);

		assert_string_equal(rest, "global_defs {\n lvs_timeouts tcp 9\n}\nvrrp_instance a {\n $VIP\n}");
		for (size_t n = strlen(text); n--;) { /* it ends for each part of a file too */
			text[n] = 0;
			free(rest_of(text));
		}
	}
}

static void includes_are_followed(void **state)
{
	CLEANUP(free_p) char *rest = NULL, *nested = xfmt("\n include %s/vrrp\n", folder);

	put("vrrp", "vrrp_instance unchanged {\n}\n");
	put("a.conf", "virtual_server 192.0.2.1 80 {\n}\ninclude vrrp\n");
	put("b.conf", "vrrp_instance b {\n}");
	rest = rest_of("include vrrp\ninclude {a,b}.conf\ninclude none/*\n");
	assert_true(strncmp(rest, "include vrrp\n", 13) == 0);
	assert_has(rest, nested);
	assert_has(rest, "\nvrrp_instance b {\n}\ninclude none/*\n");
	assert_null(strstr(rest, "virtual_server"));
	assert_null(strstr(rest, "unchanged"));
}

static void only_regular_files_are_included(void **state)
{
	static const char *const targets[] = { "deleted", "link.conf", "main/below", "/dev/zero", "/dev/null", "." };

	put("a.conf", "virtual_server 192.0.2.1 80 {\n}\nvrrp_instance a {\n}\n");
	for (size_t i = 0; i < ARRAY_SIZE(targets); i++) {
		CLEANUP(free_p) char *rest = NULL;

		assert_int_equal(symlink(targets[i], "link.conf"), 0);
		rest = rest_of("include [al]*.conf\n");
		assert_int_equal(unlink("link.conf"), 0);
		assert_has(rest, "\nvrrp_instance a {\n}\n");
		assert_null(strstr(rest, "virtual_server"));
	}
}

static void what_is_uncertain_is_refused(void **state)
{
	static const char *const cases[][2] = {
		{ "\nvirtual_server 192.0.2.1 80 {\nvrrp_instance a {\n}\n", "main:2: virtual_server has no closing brace" },
		{ "$VS= \\\nvirtual_server 192.0.2.1 80 { \\\n}\n$VS\n", "main:4: $VS is a macro" },
		{ "$VS=virtual_server 192.0.2.1 80 {\n$VS\n}\n", "main:2: $VS is a macro" },
		{ "$A=$B\n$B=$A\n$A\n", "is a macro" },
		{ "~SEQ(n, 1, 3) virtual_server 192.0.2.$n 80 {\n}\n", "is a macro" },
		{ "include main\n", "is in a loop" },
		{ "a {\n include ./main\n}\n", "is in a loop" },
		{ "{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{", "is nested too deeply" },
		{ "@one include a.conf\n", "has a condition" },
	};

	put("a.conf", "virtual_server 192.0.2.1 80 {\n}\n");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *error = rest_of(cases[i][0]);

		assert_has(error, cases[i][1]);
	}
}

static void includes_cannot_multiply_without_limit(void **state)
{
	CLEANUP(text_fini) struct text many_a = { 0 }, many_b = { 0 };
	CLEANUP(free_p) char *error = NULL;

	for (int i = 0; i < 1000; i++) {
		text_add(&many_a, "include a.conf\n");
		text_add(&many_b, "include b.conf\n");
	}
	put("a.conf", many_b.s);
	put("b.conf", "");
	error = rest_of(many_a.s);
	assert_has(error, "is beyond the size that sluice reads");
}

static void a_byte_order_mark_hides_no_setting(void **state)
{
	CLEANUP(free_p) char *rest = rest_of("\xef\xbb\xbfvirtual_server 192.0.2.1 80 {\n}\nvrrp_instance a {\n}\n");

	assert_string_equal(rest, "vrrp_instance a {\n}\n");
}

#define TABLE "192.0.2.1:80/tcp wrr\n 10.0.0.1:80 nat 1"

static void included_settings_count_where_they_stand(void **state)
{
	CLEANUP(free_p) char *conf = xfmt("virtual_server 192.0.2.1 80 {\n include %s/a.conf\n}\n", folder);
	CLEANUP(free_p) char *conditional = xfmt("virtual_server 192.0.2.1 80 {\n @one include %s/a.conf\n}\n", folder);
	const char *summary = "192.0.2.1:80 tcp 7000/5000/2\n 10.0.0.1:80 1\n 10.0.0.2:80 1\n";

	put("a.conf",
	    "real_server 10.0.0.1 80 {\ninclude b.conf\n}\nreal_server 10.0.0.2 80 {\ninclude b.conf\n}\ndelay_loop 7\n");
	put("b.conf", "TCP_CHECK {\n}\n");
	assert_export(TABLE, conf, COMPLETE, summary, NULL);
	assert_export(TABLE, conditional, LOSES, summary, "which conditions");
	put("b.conf", "TCP_CHECK {\n}\nnotify_down /a\n");
	assert_export(TABLE, conf, LOSES, summary, "b.conf:3 (and 1 more): notify_down is lost");
}

static void parameters_are_replaced(void **state)
{
	assert_export(TABLE,
		      "$NET=10.0.0\n$VS = 192.0.2.1 $PORT # late\n$PORT=80\n$NOTHING=\nvirtual_server $VS {\n $NOTHING\n"
		      " real_server ${NET}.1 $PORT {\n HTTP_GET {\n url {\n path /${PORT}/$PORT/a\n}\n}\n}\n}\n",
		      COMPLETE, "192.0.2.1:80 http:///80/$PORT/a status=200-299 60000/5000/2\n 10.0.0.1:80 1\n", NULL);
	assert_export(TABLE, "virtual_server $UNKNOWN 80 {\n}\n", LOSES, "192.0.2.1:80 unchecked\n 10.0.0.1:80 1\n",
		      "/conf:1: virtual_server is lost");
}

static int enter(void **state)
{
	return mkdtemp(folder) ? chdir(folder) : -1;
}

static int leave(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		(void)unlink(files[i]);
	return rmdir(folder);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(blocks_are_found_however_they_are_indented),
		cmocka_unit_test(includes_are_followed),
		cmocka_unit_test(only_regular_files_are_included),
		cmocka_unit_test(what_is_uncertain_is_refused),
		cmocka_unit_test(includes_cannot_multiply_without_limit),
		cmocka_unit_test(a_byte_order_mark_hides_no_setting),
		cmocka_unit_test(included_settings_count_where_they_stand),
		cmocka_unit_test(parameters_are_replaced),
	};

	return cmocka_run_group_tests(tests, enter, leave);
}
