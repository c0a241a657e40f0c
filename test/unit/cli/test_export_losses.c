#include "test/unit/support/unit.h"

#include "cli/export_losses.h"
#include "cli/keepalived_conf.h"

#include <stdio.h>
#include <string.h>

static char folder[] = "/tmp/sluice-export-XXXXXX";
static const char *const files[] = { "main", "a.conf", "b.conf", "vrrp" };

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
	CLEANUP(text_fini) struct text rest = { 0 };
	struct err err;

	put("main", text);
	return xstrdup(keepalived_conf_read("main", NULL, NULL, &rest, &err) < 0 ? err.text : text_str(&rest));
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

static void what_is_uncertain_is_refused(void **state)
{
	static const char *const cases[][2] = {
		{ "\nvirtual_server 192.0.2.1 80 {\nvrrp_instance a {\n}\n", "main:2: virtual_server lacks its closing brace" },
		{ "$VS= \\\nvirtual_server 192.0.2.1 80 { \\\n}\n$VS\n", "main:4: $VS is a macro" },
		{ "~SEQ(n, 1, 3) virtual_server 192.0.2.$n 80 {\n}\n", "is a macro" },
		{ "include main\n", "is nested too deeply" },
		{ "@one include a.conf\n", "has a condition" },
	};

	put("a.conf", "virtual_server 192.0.2.1 80 {\n}\n");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *error = rest_of(cases[i][0]);
		CLEANUP(text_fini) struct text notes = { 0 };

		assert_has(error, cases[i][1]);
		assert_false(export_losses("main", &notes));
		assert_has(text_str(&notes), cases[i][1]);
	}
}

#define SERVER(settings) "virtual_server 192.0.2.1 80 {\n quorum 1\n real_server 192.0.2.2 80 {\n" settings "\n}\n}\n"
#define VIRTUAL(settings) "checkinterval=2\nvirtual = 192.0.2.1:80\n\treal=192.0.2.2:80 gate # x\n" settings "\n"

static void each_loss_is_named(void **state)
{
	static const struct {
		const char *text, *note; /* the only one */
		bool complete;
	} cases[] = {
		{ "vrrp_instance a {\n notify_stop x\n}\n" SERVER("weight 2"), NULL, true },
		{ "virtual_server_group g {\n 192.0.2.1 80\n}\n", NULL, true },
		{ SERVER("TCP_CHECK {\n connect_ip 192.0.2.2\n}"), "main:4: TCP_CHECK is not in the table", true },
		{ SERVER("notify_down /a") SERVER("notify_down /b"), "main:4: notify_down (and 1 more) is lost", false },
		{ SERVER("MISC_CHECK {\n misc_path /a\n}"), "main:4: MISC_CHECK is lost", false },
		{ SERVER("include a.conf"), "a.conf:1: quorum_down is lost", false },
		{ SERVER("not_invented_yet"), "not_invented_yet is lost", false },
		{ SERVER("url {\n}\nurl {\n}"), "main:6: url is lost", false },
		{ "global_defs {\n lvs_notify_fifo /a\n}\n", "lvs_notify_fifo is lost", false },
		{ VIRTUAL("\tchecktype=on"), NULL, true },
		{ VIRTUAL("\tservice = http"), "main:4: service is not in the table", true },
		{ VIRTUAL("\tservice=mysql"), "main:4: service is lost", false },
		{ VIRTUAL("\tfallbackcommand=\"/a b\""), "fallbackcommand is lost", false },
		{ VIRTUAL("\treal=192.0.2.3:80 gate \"a\", \"b\""), "main:4: real is lost", false },
	};

	put("a.conf", "quorum_down /a\n");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(text_fini) struct text notes = { 0 };

		put("main", cases[i].text);
		assert_int_equal(export_losses("main", &notes), cases[i].complete);
		if (!cases[i].note) {
			assert_string_equal(text_str(&notes), "");
			continue;
		}
		assert_has(text_str(&notes), cases[i].note);
		assert_string_equal(strchr(text_str(&notes), '\n'), "\n");
	}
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
		cmocka_unit_test(what_is_uncertain_is_refused),
		cmocka_unit_test(each_loss_is_named),
	};

	return cmocka_run_group_tests(tests, enter, leave);
}
