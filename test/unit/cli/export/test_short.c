/* The layout and the names of `sluice export --short`. export_of() compares its meaning with the long form, in all tests. */
#include "test/unit/support/export.h"

#define WEB "192.0.2.1:80/tcp wrr 360\n 10.0.0.1:8080 nat 3\n 10.0.0.2:8081 nat 1\n"
#define DNS "192.0.2.1:53/udp rr\n 10.0.0.2:53 dr 1\n"
#define WEB6 "[fd00:1::]:80/tcp wrr\n [fd00::]:80 nat 1\n [fd00::5]:81 nat 2\n"

static void assert_prints(const char *table, const char *conf, const char *part)
{
	CLEANUP(exported_fini) struct exported e = export_in_form(true, table, conf, NULL);
	struct exported compared = export_of(table, conf);

	exported_fini(&compared);
	if (!strstr(e.manifests.s, part))
		fail_msg("%s\nis not in:\n%s", part, e.manifests.s);
}

static void each_address_has_one_name(void **state)
{
	assert_prints(WEB DNS, "", "\nservers:\n  ip-10-0-0-1: 10.0.0.1\n  ip-10-0-0-2: 10.0.0.2\nmaintenance: []");
	assert_prints(WEB DNS, "", "    ports: [80:8080]\n    servers: [ip-10-0-0-1=3, ip-10-0-0-2:8081]\n");
	assert_prints(WEB6, "", "    servers: [ip-fd00-0, ip-fd00--5:81=2]\n");
}

static void two_families_get_no_names(void **state)
{
	assert_prints(WEB WEB6, "", "apiVersion: sluice/v1\nservices:\n");
	assert_prints(WEB WEB6, "", "    servers: [\"fd00::\", \"[fd00::5]:81=2\"]\n");
}

static void maintenance_applies_to_all_services(void **state)
{
	CLEANUP(exported_fini) struct exported e = export_in_form(true, WEB DNS, "", NULL);
	const char *list = strstr(e.manifests.s, "[]") + 1;
	CLEANUP(free_p) char *edited = xfmt("%.*sip-10-0-0-2%s", (int)(list - e.manifests.s), e.manifests.s, list);
	CLEANUP(loaded_fini) struct loaded l = loaded_from(edited);

	assert_int_equal(l.servers.n, 3);
	assert_string_equal(l.servers.v[0], "default/tcp-80 10.0.0.1 8080/tcp 3");
	assert_string_equal(l.servers.v[1], "default/tcp-80 10.0.0.2 8081/tcp 0");
	assert_string_equal(l.servers.v[2], "default/udp-53 10.0.0.2 53/udp 0");
}

static void a_service_without_servers_is_long(void **state)
{
	assert_prints("192.0.2.1:25/tcp rr\n", "", "\nkind: Service\n");
	assert_prints("192.0.2.1:25/tcp rr\n" WEB, "", "\nkind: Service\n");
}

static void a_service_that_is_left_out_is_a_comment(void **state)
{
	assert_prints("192.0.2.1:25/tcp rr\n 127.0.0.1:25 nat 1\n" WEB, "", "\n#     servers: [127.0.0.1]\n");
	assert_prints("192.0.2.1:25/tcp rr\n 10.0.0.7:26 dr 1\n" WEB, "", "\n#     servers: [ip-10-0-0-7]\n");
	assert_prints("192.0.2.1:25/tcp rr\n 10.0.0.7:26 dr 1\n", "", "# apiVersion: sluice/v1\n");
}

static void a_long_list_is_wrapped(void **state)
{
	CLEANUP(text_fini) struct text table = { 0 };

	text_add(&table, WEB);
	for (unsigned i = 1; i <= 200; i++)
		text_add(&table, " 10.0.1.%u:80 nat %u\n", i, i);
	assert_prints(table.s, "", ",\n              ip-10-0-1-");
}

static void texts_keep_their_meaning(void **state)
{
	static const char *const texts[] = { "null", "~", "no",   "true", "007", "0x10", "1e3",        "22:22",      "ok:",
					     "a: b", "-", "a, b", "&a",   "'",   "<<",   "a sluice/b", "gr\xc3\xbcn" };

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		CLEANUP(free_p) char *conf = xfmt("virtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq\n\treceive=\"%s\"\n", texts[i]);

		assert_prints("192.0.2.1:80/tcp rr\n 10.0.0.1:80 nat 1\n", conf, "\n    health-check-text: ");
	}
}

static void yaml_tools_find_no_numbers(void **state)
{
	static const char *const quoted[] = { "no",  "on",    "007",   "0x10",       "0b1",
					      "1e3", "22:22", "1_000", "2001-01-01", "12345678901" };
	static const char *const plain[] = { "ok", "true", "220", "0", "200-299", "1m30s" };

	assert_prints("192.0.2.1:587/tcp rr\n 10.0.0.1:59 nat 1\n", "", "ports: [587:59/tcp]");
	assert_prints("192.0.2.1:587/tcp rr\n 10.0.0.1:60 nat 1\n", "", "ports: [587:60]");
	assert_prints("[2001:1:2:3:4:5:6:59]:80/tcp rr\n [2001:1:2:3:4:5:6:7]:80 nat 1\n", "",
		      "address: \"2001:1:2:3:4:5:6:0059\"");
	assert_prints("[2001:1:2:3:4:5:6:60]:80/tcp rr\n [2001:1:2:3:4:5:6:7]:80 nat 1\n", "",
		      "address: \"2001:1:2:3:4:5:6:60\"");
	assert_prints("[2001::1]:80/tcp rr\n [2001:1:2:3:4:5:6:7]:80 nat 1\n", "", "-7: \"2001:1:2:3:4:5:6:0007\"");
	assert_prints(WEB "[2001::1]:80/tcp rr\n [2001:1:2:3:4:5:6:7]:80 nat 1\n", "", "[\"2001:1:2:3:4:5:6:0007\"]");
	for (size_t i = 0; i < ARRAY_SIZE(quoted) + ARRAY_SIZE(plain); i++) {
		const bool is_quoted = i < ARRAY_SIZE(quoted);
		const char *text = is_quoted ? quoted[i] : plain[i - ARRAY_SIZE(quoted)], *quote = is_quoted ? "\"" : "";
		CLEANUP(free_p) char *conf = xfmt("virtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq\n\treceive=\"%s\"\n", text);
		CLEANUP(free_p) char *line = xfmt("health-check-text: %s%s%s\n", quote, text, quote);

		assert_prints("192.0.2.1:80/tcp rr\n 10.0.0.1:80 nat 1\n", conf, line);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_address_has_one_name),
		cmocka_unit_test(two_families_get_no_names),
		cmocka_unit_test(maintenance_applies_to_all_services),
		cmocka_unit_test(a_service_without_servers_is_long),
		cmocka_unit_test(a_service_that_is_left_out_is_a_comment),
		cmocka_unit_test(a_long_list_is_wrapped),
		cmocka_unit_test(texts_keep_their_meaning),
		cmocka_unit_test(yaml_tools_find_no_numbers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
