/* The list of --directors. */
#include "options/directors.h"
#include "test/unit/support/unit.h"

static void this_director_comes_first(void **state)
{
	static const char *const cases[][4] = {
		{ "lb1,lb2", "lb2", "lb2", "lb1" },
		{ "LB1,lb2", "lb1.example.com", "LB1", "lb2" },
		{ "lb10.example.com,lb1.example.com", "lb1", "lb1.example.com", "lb10.example.com" },
		{ "lb.a.example,lb.b.example", "lb.b.example", "lb.b.example", "lb.a.example" },
		{ "2001:db8::2,lb1", "lb1", "lb1", "2001:db8::2" },
	};
	struct director_names names;
	struct err err;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		assert_int_equal(director_names_parse(cases[i][0], cases[i][1], &names, &err), 0);
		assert_int_equal(names.n, 2);
		assert_string_equal(names.v[0], cases[i][2]);
		assert_string_equal(names.v[1], cases[i][3]);
	}
}

static void no_name_can_be_an_option_of_ssh(void **state)
{
	static const char *const cases[][2] = {
		{ "lb1,-V", "not a host name" },        { "lb1, lb2", "without blanks" },
		{ "lb1,root@lb2", "A user or a port" }, { "lb1,lb2:22", "A user or a port" },
		{ "lb1,", "not a host name" },          { "lb1,$(id)", "not a host name" },
		{ "lb2,lb3", "whose name is lb1" },     { "lb1,lb2,LB2", "twice" },
		{ "lb1,lb1.example.com", "twice" },     { "lb1,a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p", "at most 16" },
	};
	struct director_names names;
	struct err err;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (director_names_parse(cases[i][0], "lb1", &names, &err) == 0 || !strstr(err.text, cases[i][1]))
			fail_msg("%s is not refused with \"%s\"", cases[i][0], cases[i][1]);
}

/* Any accepted name is safe as an argument. */
static void random_lists_have_only_plain_names(void **state)
{
	static const char alphabet[] = "lb12,,,.-:@ '%/\n";
	struct director_names names;
	unsigned seed = 1;
	struct err err;

	for (int round = 0; round < 20000; round++) {
		char text[16] = "lb1,";

		for (size_t i = 4, n = 5 + (size_t)rand_r(&seed) % 6; i < n; i++)
			text[i] = alphabet[(size_t)rand_r(&seed) % (sizeof(alphabet) - 1)];
		if (director_names_parse(text, "lb1", &names, &err) < 0)
			continue;
		for (size_t i = 0; i < names.n; i++)
			assert_true(*names.v[i] && *names.v[i] != '-' && !strpbrk(names.v[i], ",@ '%/\n"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(this_director_comes_first),
		cmocka_unit_test(no_name_can_be_an_option_of_ssh),
		cmocka_unit_test(random_lists_have_only_plain_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
