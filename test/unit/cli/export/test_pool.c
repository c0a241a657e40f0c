#include "test/unit/support/export.h"

#define VS "192.0.2.1:80/tcp wrr\n"
#define BLOCK(settings) "virtual_server 192.0.2.1 80 {\n protocol TCP\n" settings "\n}\n"
#define REAL(key, settings) "real_server " key " {\n weight 3\n" settings "\n}\n"
#define TCP(settings) "TCP_CHECK {\n" settings "\n}"
#define ONE REAL("10.0.0.1 80", TCP(""))
#define BOTH ONE REAL("10.0.0.2 80", TCP(""))
#define CHECKED "192.0.2.1:80 tcp 60000/5000/2\n"
#define UNCHECKED "192.0.2.1:80 unchecked\n"
#define FIRST " 10.0.0.1:80 3\n"
#define FIRST_IN VS " 10.0.0.1:80 nat 3\n"

static void a_failed_server_gets_its_weight(void **state)
{
	assert_export(FIRST_IN, BLOCK(BOTH), COMPLETE, CHECKED FIRST " 10.0.0.2:80 3\n", NULL);
	assert_export(FIRST_IN " 10.0.0.2:80 nat 0", BLOCK(BOTH "inhibit_on_failure"), COMPLETE, CHECKED FIRST " 10.0.0.2:80 3\n",
		      NULL);
	assert_export(VS, BLOCK(ONE "lb_kind DR"), COMPLETE, "192.0.2.1:80 route tcp 60000/5000/2\n" FIRST, NULL);
}

static void a_server_that_no_check_has_taken_out_stays_out(void **state)
{
	const char *note = "server 10.0.0.2:80 is out of service, and no exported check explains that";

	assert_export(FIRST_IN " 10.0.0.2:80 nat 0", BLOCK(BOTH), COMPLETE, CHECKED FIRST " 10.0.0.2:80 0\n", note);
	assert_export(FIRST_IN " 10.0.0.2:80 nat 0",
		      BLOCK("inhibit_on_failure\n" ONE REAL("10.0.0.2 80", "inhibit_on_failure off\n" TCP(""))), COMPLETE,
		      CHECKED FIRST " 10.0.0.2:80 0\n", note);
	assert_export(FIRST_IN, BLOCK(REAL("10.0.0.1 80", "") REAL("10.0.0.2 80", "")), COMPLETE,
		      UNCHECKED FIRST " 10.0.0.2:80 0\n", note);
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", "MISC_CHECK {\n}")), LOSES, UNCHECKED FIRST " 10.0.0.2:80 0\n",
		      note);
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", TCP("") "\nMISC_CHECK {\n}")), LOSES,
		      CHECKED FIRST " 10.0.0.2:80 0\n", note);
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", "weight 0")), COMPLETE, CHECKED FIRST " 10.0.0.2:80 0\n", NULL);
}

static void the_table_decides_for_servers_in_service(void **state)
{
	assert_export(VS " 10.0.0.1:80 nat 7\n 10.0.0.2:80 nat 2", BLOCK(ONE), COMPLETE,
		      CHECKED " 10.0.0.1:80 7\n 10.0.0.2:80 2\n", "server 10.0.0.2:80 is not in the configuration");
}

static void a_service_has_one_check(void **state)
{
	const char *table = FIRST_IN " 10.0.0.2:81 nat 3";

	assert_export(table, BLOCK(ONE REAL("10.0.0.2 81", TCP(""))), COMPLETE, CHECKED FIRST " 10.0.0.2:81 3\n", NULL);
	assert_export(table, BLOCK(ONE REAL("10.0.0.2 81", TCP("connect_port 80"))), COMPLETE,
		      "192.0.2.1:80 tcp://:80 60000/5000/2\n" FIRST " 10.0.0.2:81 3\n", NULL);
	assert_export(table, BLOCK(ONE REAL("10.0.0.2 81", TCP("connect_port 82"))), LOSES, UNCHECKED FIRST " 10.0.0.2:81 3\n",
		      "those of 10.0.0.1:80 and 10.0.0.2:81 differ. It gets none");
	assert_export(table, BLOCK(ONE REAL("10.0.0.2 81", "")), LOSES, UNCHECKED FIRST " 10.0.0.2:81 3\n", "differ");
	assert_export(table, BLOCK(REAL("10.0.0.1 80", "") REAL("10.0.0.2 81", TCP(""))), LOSES,
		      UNCHECKED FIRST " 10.0.0.2:81 3\n", "differ");
	assert_export(table, BLOCK(ONE REAL("10.0.0.2 81", TCP("retry 2"))), LOSES, CHECKED FIRST " 10.0.0.2:81 3\n",
		      "differ in their timing");
}

static void a_tcp_check_of_a_udp_server_keeps_its_port(void **state)
{
	const char *table = "192.0.2.1:53/udp wrr\n 10.0.0.1:53 nat 3";

	assert_export(table, "virtual_server 192.0.2.1 53 {\n" REAL("10.0.0.1 53", TCP("")) "}", COMPLETE,
		      "192.0.2.1:53 tcp://:53 60000/5000/2\n 10.0.0.1:53 3\n", NULL);
	assert_export(table, "virtual_server 192.0.2.1 53 {\n" REAL("10.0.0.1 53", "UDP_CHECK {\n}") "}", COMPLETE,
		      "192.0.2.1:53 udp 60000/5000/2\n 10.0.0.1:53 3\n", NULL);
}

/* pause NULL: the annotation is missing. */
static void assert_retry(const char *conf, const char *pause)
{
	CLEANUP(exported_fini) struct exported e = export_of(FIRST_IN, conf);
	CLEANUP(free_p) char *line = xfmt("sluice/health-check-retry: \"%s\"\n", pause ? pause : "");

	assert_false(e.loses);
	if (pause ? !strstr(e.manifests.s, line) : !!strstr(e.manifests.s, "health-check-retry"))
		fail_msg("%s\ngives:\n%s", conf, e.manifests.s);
}

static void the_pause_before_a_retry_is_kept(void **state)
{
	assert_retry(BLOCK(ONE), "1s");
	assert_retry(BLOCK(REAL("10.0.0.1 80", "HTTP_GET {\nurl {\npath /\n}\n}")), "3s");
	assert_retry(BLOCK("delay_loop 7\n" REAL("10.0.0.1 80", "DNS_CHECK {\n}")), "7s");
	assert_retry(BLOCK("delay_before_retry 4\n" ONE), "4s");
	assert_retry(BLOCK("delay_before_retry 4\n" REAL("10.0.0.1 80", TCP("delay_before_retry 0"))), "10ms");
	assert_retry(BLOCK("delay_before_retry 4\n" REAL("10.0.0.1 80", TCP("retry 0"))), NULL);
	assert_retry("checkinterval=6\nfailurecount=2\nvirtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq", "6s");
	assert_retry("checkinterval=6\nvirtual=192.0.2.1:80\n\treal=10.0.0.1:80 masq", NULL);
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", TCP("delay_before_retry 2"))), LOSES,
		      CHECKED FIRST " 10.0.0.2:80 3\n", "differ in their timing");
}

static void the_sorry_server_is_a_backup(void **state)
{
	static const char *const tables[] = { FIRST_IN, VS " 10.0.0.9:81 nat 1", FIRST_IN " 10.0.0.9:81 nat 0" };

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
		assert_export(tables[i], BLOCK(ONE "sorry_server 10.0.0.9 81"), COMPLETE, CHECKED FIRST " 10.0.0.9:81 backup\n",
			      NULL);
	assert_export(VS " 10.0.0.9:80 dr 1", BLOCK(ONE "lb_kind DR\nsorry_server 10.0.0.9 81"), COMPLETE,
		      "192.0.2.1:80 route tcp 60000/5000/2\n" FIRST " 10.0.0.9:80 backup\n", NULL);
	assert_export(FIRST_IN, BLOCK(ONE "sorry_server 10.0.0.9 80\nsorry_server_lvs_method DR"), LOSES, CHECKED FIRST,
		      "has its own, route");
	assert_export(FIRST_IN, BLOCK(ONE "sorry_server fd00::9 80"), LOSES, CHECKED FIRST, "another address family");
}

static void a_backend_is_never_listed_twice(void **state)
{
	assert_export(FIRST_IN, BLOCK(ONE ONE) BLOCK(BOTH), COMPLETE, CHECKED FIRST " 10.0.0.2:80 3\n", NULL);
	assert_export(FIRST_IN, BLOCK(ONE "sorry_server 10.0.0.1 80"), COMPLETE, "192.0.2.1:80 keep tcp 60000/5000/2\n" FIRST,
		      NULL);
	assert_export(FIRST_IN, BLOCK(BOTH "sorry_server 10.0.0.1 80"), LOSES, CHECKED FIRST " 10.0.0.2:80 3\n",
		      "is a real server too");
}

static void a_sorry_page_on_the_director_gets_an_address_that_stays(void **state)
{
	const char *vrrp = "vrrp_instance a {\n virtual_ipaddress {\n 10.0.0.254/24 dev eth1\n}\n}\n";
	CLEANUP(free_p) char *conf = xfmt("%s%s", vrrp, BLOCK(ONE "sorry_server 127.0.0.1 8080\nsorry_server_lvs_method DR"));

	assert_export(VS " 127.0.0.1:80 dr 1", conf, COMPLETE, CHECKED FIRST " 10.0.0.100:80 backup\n",
		      "Export on each director");
	assert_export(VS, BLOCK(REAL("10.9.0.1 80", TCP("")) "sorry_server 127.0.0.1 81"), COMPLETE,
		      CHECKED " 10.9.0.1:80 3\n 192.0.2.200:81 backup\n", "is exported as 192.0.2.200");
}

static void weights_that_the_scheduler_ignores_are_dropped(void **state)
{
	assert_export("192.0.2.1:80/tcp rr\n 10.0.0.1:80 nat 5\n 10.0.0.3:80 nat 0", BLOCK(BOTH), COMPLETE,
		      CHECKED " 10.0.0.1:80 1\n 10.0.0.2:80 1\n 10.0.0.3:80 0\n", "the scheduler rr ignores weights");
}

static void drains_stay_as_they_were(void **state)
{
	assert_export("192.0.2.1:53/udp wrr\n 10.0.0.1:53 nat 1\n192.0.2.1:443/udp wrr 60\n 10.0.0.1:443 nat 1", "", COMPLETE,
		      "192.0.2.1:53 unchecked\n 10.0.0.1:53 1\n192.0.2.1:443 drain-udp unchecked\n 10.0.0.1:443 1\n",
		      "no configuration defines it");
	assert_export("192.0.2.1:9/sctp wrr\n 10.0.0.1:9 nat 1", "", COMPLETE, "192.0.2.1:9 unchecked\n 10.0.0.1:9 1\n",
		      "no configuration defines it");
}

static void what_a_failed_server_would_lose_is_named(void **state)
{
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", "uthreshold 9\n" TCP(""))), LOSES, CHECKED FIRST " 10.0.0.2:80 3\n",
		      "has a limit of connections");
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", "lvs_method DR\n" TCP(""))), LOSES, CHECKED FIRST,
		      "10.0.0.2:80 has route");
	assert_export(FIRST_IN, BLOCK(ONE REAL("10.0.0.2 80", "weight 70000\n" TCP(""))), LOSES,
		      CHECKED FIRST " 10.0.0.2:80 65535\n", "has weight 70000");
}

static void table_and_configuration_may_disagree(void **state)
{
	assert_export(FIRST_IN, BLOCK(ONE) "virtual_server 192.0.2.2 80 {\n}", COMPLETE, CHECKED FIRST, "is not in the table");
	assert_export(FIRST_IN, "virtual_server 192.0.2.2 80 {\n}", LOSES, UNCHECKED FIRST,
		      "80/tcp: it is not in the configuration");
	assert_export(FIRST_IN, "vrrp_instance a {\n}", COMPLETE, UNCHECKED FIRST, "name its file with --from");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_failed_server_gets_its_weight),
		cmocka_unit_test(a_server_that_no_check_has_taken_out_stays_out),
		cmocka_unit_test(the_table_decides_for_servers_in_service),
		cmocka_unit_test(a_service_has_one_check),
		cmocka_unit_test(a_tcp_check_of_a_udp_server_keeps_its_port),
		cmocka_unit_test(the_pause_before_a_retry_is_kept),
		cmocka_unit_test(the_sorry_server_is_a_backup),
		cmocka_unit_test(a_backend_is_never_listed_twice),
		cmocka_unit_test(a_sorry_page_on_the_director_gets_an_address_that_stays),
		cmocka_unit_test(weights_that_the_scheduler_ignores_are_dropped),
		cmocka_unit_test(drains_stay_as_they_were),
		cmocka_unit_test(what_a_failed_server_would_lose_is_named),
		cmocka_unit_test(table_and_configuration_may_disagree),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
