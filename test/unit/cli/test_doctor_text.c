/* The doctor's output for people and for scripts. */
#include "cli/doctor_text.h"

#include "test/unit/support/unit.h"

#include <string.h>

static void fill(struct findings *findings)
{
	findings_add(findings, DOCTOR_OK, xstrdup("kernel"), xstrdup("6.1.0"), NULL);
	findings_add(findings, DOCTOR_PROBLEM, xstrdup("ip filter \033[31m"), xstrdup("drops everything at hook forward, also replies of pods, and it says so "
										     "in very many words"),
		     xstrdup("let them pass"));
}

static void long_lines_are_cut_at_blanks(void **state)
{
	struct findings findings = { 0 };
	struct text text = { 0 };

	fill(&findings);
	doctor_text(&findings, 100, &text);
	assert_string_equal(text_str(&text), "ok       kernel: 6.1.0\n"
					     "problem  ip filter ?[31m: drops everything at hook forward, also replies of pods, and it says so in\n"
					     "         very many words\n"
					     "         -> let them pass\n"
					     "\n1 problem, 0 warnings\n");
	text_fini(&text);
	findings_fini(&findings);
}

#define COMMAND "nft 'add table inet early; add chain inet early in { type nat hook prerouting priority -110; }'"

static void a_long_command_can_be_pasted(void **state)
{
	struct findings findings = { 0 };
	struct text text = { 0 };

	findings_add(&findings, DOCTOR_WARNING, xstrdup("rule"), xstrdup("is late"),
		     xstrdup("move it: " COMMAND "; then ask once more, as root and on this node, with the command `sluice doctor`"));
	doctor_text(&findings, 80, &text);
	assert_string_equal(text_str(&text), "warning  rule: is late\n"
					     "         -> move it:\n"
					     "            " COMMAND ";\n"
					     "            then ask once more, as root and on this node, with the command\n"
					     "            `sluice doctor`\n"
					     "\n0 problems, 1 warning\n");
	text_fini(&text);
	findings_fini(&findings);
}

static void json_has_it_all(void **state)
{
	struct findings findings = { 0 };
	struct text text = { 0 };

	fill(&findings);
	doctor_json(&findings, &text);
	assert_non_null(strstr(text_str(&text), "\"problems\": 1,\n  \"warnings\": 0,\n"));
	assert_non_null(strstr(text_str(&text), "\"level\": \"ok\",\n      \"subject\": \"kernel\",\n      \"found\": \"6.1.0\",\n      \"advice\": null"));
	text_fini(&text);
	findings_fini(&findings);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(long_lines_are_cut_at_blanks),
		cmocka_unit_test(a_long_command_can_be_pasted),
		cmocka_unit_test(json_has_it_all),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
