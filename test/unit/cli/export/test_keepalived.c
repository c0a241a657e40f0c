#include "test/unit/support/export.h"

#define TABLE "192.0.2.1:80/tcp wrr\n 10.0.0.1:80 nat 1"
#define URL(settings) "HTTP_GET {\nurl {\npath /\n" settings "\n}\n}"
#define HTTP "http:/// status=200-299"
#define USUAL " 60000/5000/2"
#define TWICE " 60000/10000/2"
#define STEPS "connect_timeout counted for each step"

struct row {
	const char *settings; /* of the real server, from line 4 on */
	const char *check, *note;
};

static void assert_rows(const struct row *rows, size_t n, enum outcome outcome)
{
	for (const struct row *row = rows; row < rows + n; row++) {
		CLEANUP(free_p) char *conf =
			xfmt("virtual_server 192.0.2.1 80 {\n quorum 1\n real_server 10.0.0.1 80 {\n%s\n}\n}\n", row->settings);
		CLEANUP(free_p) char *summary = xfmt("192.0.2.1:80 %s\n 10.0.0.1:80 1\n", row->check);

		assert_export(TABLE, conf, outcome, summary, row->note);
	}
}

static void checks_are_translated(void **state)
{
	static const struct row rows[] = {
		{ "weight 1", "unchecked", NULL },
		{ "quorum 0", "unchecked", NULL },
		{ "TCP_CHECK {\n connect_port 81\u3000\u3000# a\n connect_timeout 3\u3000\n}", "tcp://:81 60000/3000/2", NULL },
		{ "net_mask 255.255.255.0", "unchecked", NULL },
		{ "TCP_CHECK {\n connect_ip 10.0.0.1\n connect_port 80\n}", "tcp" USUAL, NULL },
		{ "TCP_CHECK {\n bindto 10.0.0.254\n}", "tcp" USUAL, NULL },
		{ "SMTP_CHECK {\n host {\n bindto 10.0.0.254\n}\n}", "tcp text=220" USUAL, NULL },
		{ "lvs_method dr", "unchecked", "/conf:4: lvs_method is not exported: keepalived ignores it too" },
		{ "TCP_CHECK { connect_port 81 }", "tcp://:81" USUAL, NULL },
		{ "TCP_CHECK {\n nb_get_retry 5\n connect_timeout 0.25\n}", "tcp 60000/250/2", NULL },
		{ "TCP_CHECK {\n retry 0\n delay_loop 0.001\n}", "tcp 10/5000/1", NULL },
		{ "TCP_CHECK {\n retry 500\n delay_loop 600\n}", "tcp 600000/5000/100", NULL },
		{ URL(""), HTTP USUAL, NULL },
		{ URL("connect_timeout 9"), HTTP USUAL, NULL },
		{ URL("status_code 200 301-302\nstatus_code 404"), "http:/// status=200,301-302,404" USUAL, NULL },
		{ "virtualhost a\n" URL("virtualhost b:81"), "http:/// host=b:81 status=200-299" USUAL, NULL },
		{ "SSL_GET {\n url {\n path \"/a b?c=%20\"\n}\n nb_get_retry 3\n connect_port 8443\n virtualhost a\n}",
		  "https://:8443/a%20b?c=%20 host=a status=200-299 60000/10000/4", STEPS },
		{ URL("regex OK"), HTTP " text=OK" TWICE, STEPS },
		{ URL("regex \"a\\.b \\\"x\\\" #y\""), HTTP " text=a.b \"x\" #y" TWICE, STEPS },
		{ URL("regex '{\"up\": true} \\\\(\\\\\\\\'"), HTTP " text={\"up\": true} (\\" TWICE, STEPS },
		{ URL("regex \".*\xc3\xa4\t\xe2\x80\xa8\xf0\x9f\x98\x80\x1b.*\""),
		  HTTP " text=\xc3\xa4\t\xe2\x80\xa8\xf0\x9f\x98\x80\x1b" TWICE, STEPS },
		{ "DNS_CHECK {\n}", "dns://. 60000/5000/4", NULL },
		{ "DNS_CHECK {\n name example.org\n type a\n connect_port 53\n}", "dns://example.org:53?type=A 60000/5000/4",
		  NULL },
		{ "UDP_CHECK {\n payload 01\n}", "udp" USUAL, NULL },
		{ "UDP_CHECK {\n require_reply\n}", "udp:///ping" USUAL, NULL },
		{ "UDP_CHECK {\n payload 01\n require_reply 00ff\n}", "udp:///%01 bytes=%00%ff" USUAL, NULL },
		{ "UDP_CHECK {\n payload 4125f 0 23\n require_reply 4f4B\n}", "udp:///A%25%0f%00%23 text=OK" USUAL, NULL },
		{ "SMTP_CHECK {\n helo_name a\n}", "tcp text=220" USUAL, NULL },
		{ "SMTP_CHECK {\n host {\n connect_port 25\n connect_timeout 8\n}\n}", "tcp://:25 text=220 60000/8000/2", NULL },
		{ "SSL_GET {\n url {\n path /\n regex a\n}\n}", "https:/// status=200-299 text=a 60000/15000/2", STEPS },
		{ "retry 0\nTCP_CHECK {\n}", "tcp" USUAL, NULL },
		{ "HTTP_GET {\n nb_get_retry 5\n retry 2\n url {\n path /\n}\n}", HTTP " 60000/5000/3", NULL },
		{ "HTTP_GET {\n retry 2\n nb_get_retry 5\n url {\n path /\n}\n}", HTTP " 60000/5000/6", NULL },
		{ "DNS_CHECK {\n name a\n name b\n}", "dns://a 60000/5000/4", NULL },
		{ "TCP_CHECK {\n conect_port 81\n}", "tcp" USUAL, "/conf:5: conect_port is not exported: keepalived" },
		{ "\x1b[2J\xc2\x9b", "unchecked", "/conf:4: ?[2J?? is not exported" },
		{ "smtp_alert on", "unchecked", "/conf:4: smtp_alert is not exported" },
		{ URL("tls_compliant"), HTTP USUAL, NULL },
	};

	assert_rows(rows, ARRAY_SIZE(rows), COMPLETE);
}

static void each_loss_is_named(void **state)
{
	static const struct row rows[] = {
		{ "MISC_CHECK {\n misc_path /a\\b\n}", "unchecked", "/conf:4: MISC_CHECK is lost" },
		{ "MISC_CHECK {\n misc_path /a\n}\nTCP_CHECK {\n}", "tcp" USUAL, "/conf:4: MISC_CHECK is lost" },
		{ "PING_CHECK {\n}\nTCP_CHECK {\n}", "tcp" USUAL, "PING_CHECK is lost" },
		{ "not_invented_yet {\n}", "unchecked", "not_invented_yet is lost" },
		{ "TCP_CHECK {\n bindto 10.0.0.100\n}", "tcp" USUAL, "bindto is lost" },
		{ "SMTP_CHECK {\n host {\n bindto 10.0.0.100\n}\n}", "tcp text=220" USUAL, "bindto is lost" },
		{ "TCP_CHECK {\n connect_ip 10.0.0.2\n}", "unchecked", "/conf:5: connect_ip is lost" },
		{ "TCP_CHECK {\n connect_port 0\n}", "unchecked", "port 0" },
		{ "TCP_CHECK {\n connect_timeout 1e1\n}", "tcp" USUAL, "connect_timeout is lost" },
		{ "TCP_CHECK {\n retry -1\n}", "tcp" USUAL, "retry is lost" },
		{ "TCP_CHECK\nweight 1", "unchecked", "without braces" },
		{ "TCP_CHECK {\n}\n" URL(""), "tcp" USUAL, "/conf:6: HTTP_GET is lost" },
		{ "@one TCP_CHECK {\n}", "tcp" USUAL, "which conditions" },
		{ "}\nTCP_CHECK {\n", "unchecked", "outside of a real_server" },
		{ "HTTP_GET {\n}", "unchecked", "no url" },
		{ URL("}\nurl {\npath /b"), HTTP USUAL, "/conf:8: url is lost" },
		{ URL("path a"), "unchecked", "begins with a slash" },
		{ URL("digest 00"), HTTP USUAL, "digest is lost" },
		{ URL("sni_name a.example"), HTTP USUAL, "sni_name is lost" },
		{ URL("status_code 100"), "unchecked", "status_code is lost" },
		{ URL("virtualhost \"a b\""), "unchecked", "no host name" },
		{ URL("regex ^OK"), HTTP USUAL, "regex is lost" },
		{ URL("regex a.b"), HTTP USUAL, "regex is lost" },
		{ URL("regex \"a{2}\""), HTTP USUAL, "regex is lost" },
		{ URL("regex \"a\\\\d\""), HTTP USUAL, "regex is lost" },
		{ URL("regex a b"), HTTP USUAL, "regex is lost" },
		{ URL("regex \xff"), HTTP USUAL, "regex is lost" },
		{ URL("regex down\nregex_no_match"), HTTP USUAL, "regex_no_match is lost" },
		{ URL("regex ok\nregex_options caseless"), HTTP USUAL, "regex_options is lost" },
		{ "DNS_CHECK {\n type DNSKEY\n}", "unchecked", "DNS_CHECK is lost" },
		{ "UDP_CHECK {\n payload 01\n require_reply 4fxx\n}", "udp:///%01" USUAL, "require_reply is lost" },
		{ "SMTP_CHECK {\n connect_timeout 5\n host {\n connect_port 25\n}\n}", "tcp://:25 text=220" USUAL,
		  "host is lost" },
		{ "MISC_CHECK {\n}", "unchecked", "no misc_path" },
		{ "UDP_CHECK {\n min_reply_length 4\n}", "udp" USUAL, "min_reply_length is lost" },
	};

	assert_rows(rows, ARRAY_SIZE(rows), LOSES);
}

static void only_load_balancing_is_judged(void **state)
{
	const char *summary = "192.0.2.1:80 unchecked\n 10.0.0.1:80 1\n";

	assert_export(TABLE, "vrrp_instance a {\n @a notify_stop x\n}\nvirtual_server 192.0.2.1 80 {\n}\n", COMPLETE, summary,
		      NULL);
	assert_export(TABLE, "global_defs {\n lvs_notify_fifo /a\n}\n", LOSES, summary, "/conf:2: lvs_notify_fifo is lost");
}

static void settings_are_inherited_in_any_order(void **state)
{
	assert_export(TABLE,
		      "virtual_server 192.0.2.1 80 {\n real_server 10.0.0.1 80 {\n" URL(
			      "") "\n retry 4\n}\n"
				  " retry 9\n delay_loop 2.5\n connect_timeout 9\n virtualhost a\n}\n",
		      COMPLETE, "192.0.2.1:80 http:/// host=a status=200-299 2500/9000/5\n 10.0.0.1:80 1\n", NULL);
}

static void a_failed_server_inherits_weight_and_forwarding(void **state)
{
	assert_export("192.0.2.1:80/tcp wrr",
		      "virtual_server 192.0.2.1 80 {\n lb_kind DR\n real_server 10.0.0.1 80 {\n lb_kind TUN\n TCP_CHECK {\n}\n}\n"
		      " sorry_server 10.0.0.9 80\n weight 7\n lb_kind NAT\n}\n",
		      COMPLETE, "192.0.2.1:80 route tcp" USUAL "\n 10.0.0.1:80 7\n 10.0.0.9:80 backup\n", NULL);
}

#define INSTANCE(name, address) "vrrp_instance " name " {\n virtual_ipaddress {\n " address "\n}\n}\n"
#define MARK_7 "virtual_server fwmark 7 {\n lb_kind DR\n real_server 10.0.0.1 80 {\n TCP_CHECK {\n}\n}\n}\n"

static void a_mark_gets_an_address_if_vrrp_leaves_no_doubt(void **state)
{
	static const struct {
		const char *conf;
		bool has_address;
	} cases[] = {
		{ MARK_7, false },
		{ MARK_7 INSTANCE("a", "192.0.2.1"), true },
		{ MARK_7 INSTANCE("a", "192.0.2.1 dev lo"), false },
		{ MARK_7 INSTANCE("a", "192.0.2.1") INSTANCE("b", "fd00::1"), true },
		{ MARK_7 INSTANCE("a", "192.0.2.1") INSTANCE("b", "10.0.0.254"), false },
		{ MARK_7 INSTANCE("a", "192.0.2.1") INSTANCE("b", "10.0.0.254") "vrrp_sync_group g {\n group {\n a\n b\n}\n}\n",
		  true },
		{ "virtual=7\n\treal=10.0.0.1 gate\n\tprotocol=fwm\n\tchecktype=connect\n\tcheckport=80\n", false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(exported_fini) struct exported e =
			export_in_form(false, "FWM:7 wrr\n 10.0.0.1:0 dr 1", cases[i].conf, NULL);

		assert_false(e.loses);
		assert_non_null(strstr(e.manifests.s, "firewall-mark: 7"));
		assert_non_null(strstr(e.manifests.s, "health-check: tcp://:80"));
		assert_int_equal(strstr(e.manifests.s, "address: 192.0.2.1") != NULL, cases[i].has_address);
		assert_int_equal(strstr(text_str(&e.notes), "Add `address`") != NULL, !cases[i].has_address);
	}
}

static void the_marks_of_nftables_ipvs_are_lost(void **state)
{
	static const struct {
		const char *member, *virtual;
		bool loses;
	} cases[] = {
		{ "192.0.2.1 80", "group g", true },
		{ "fwmark 1", "group g", false },
		{ "192.0.2.1 80", "192.0.2.1 80", false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *conf = xfmt("virtual_server %s {\n real_server 10.0.0.1 80 {\n}\n}\n"
						  "virtual_server_group g {\n %s\n}\nglobal_defs {\n nftables_ipvs\n}\n",
						  cases[i].virtual, cases[i].member);
		CLEANUP(exported_fini) struct exported e = export_of(TABLE, conf);

		assert_int_equal(strstr(text_str(&e.notes), "nftables_ipvs is lost") != NULL, cases[i].loses);
	}
}

static void each_member_of_a_group_gets_the_servers(void **state)
{
	static const char *const inside[] = { "192.0.2.9", "192.0.2.10", "192.0.2.16", "192.0.2.23", "192.0.2.255", "192.0.3.1" };
	static const char *const outside[] = { "192.0.2.8", "192.0.2.11", "192.0.2.24", "192.0.3.2" };
	const char *conf =
		"virtual_server group g {\n protocol TCP\n lb_kind DR\n real_server 10.0.0.1 8080 {\n TCP_CHECK {\n}\n}\n}\n"
		"virtual_server_group g {\n 192.0.2.9-10 80\n 192.0.2.16/29 80\n 192.0.2.250-192.0.3.1 80\n fwmark 1\n}\n";

	for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
		CLEANUP(free_p) char *table = xfmt("%s:80/tcp wrr", inside[i]);
		CLEANUP(free_p) char *summary = xfmt("%s:80 route tcp://:8080" USUAL "\n 10.0.0.1:80 1\n", inside[i]);

		assert_export(table, conf, COMPLETE, summary, NULL);
	}
	for (size_t i = 0; i < ARRAY_SIZE(outside); i++) {
		CLEANUP(free_p) char *table = xfmt("%s:80/tcp wrr", outside[i]), *summary = xfmt("%s:80 unchecked\n", outside[i]);

		assert_export(table, conf, LOSES, summary, "it is not in the configuration");
	}
	assert_export(
		"[fd01::10]:80/tcp wrr",
		"virtual_server_group g {\n fd01::e-11 80\n}\nvirtual_server group g {\n lvs_method TUN type gue port 6080 csum\n"
		" real_server fd00::1 80 {\n TCP_CHECK {\n}\n}\n}\n",
		COMPLETE, "[fd01::10]:80 gue:6080 csum tcp" USUAL "\n [fd00::1]:80 1\n", NULL);
}

static void an_unknown_method_is_ignored(void **state)
{
#define FAILED "real_server 10.0.0.1 80 {\nTCP_CHECK {\n}\n}\n"
	assert_export("192.0.2.1:80/tcp wrr", "virtual_server 192.0.2.1 80 {\nlb_kind dr\n" FAILED "}\n", COMPLETE,
		      "192.0.2.1:80 tcp" USUAL "\n 10.0.0.1:80 1\n", "/conf:2: lb_kind is not exported");
	assert_export("192.0.2.1:80/tcp wrr", "virtual_server 192.0.2.1 80 {\n" FAILED "lb_kind DR\nlb_kind nat\n}\n", COMPLETE,
		      "192.0.2.1:80 route tcp" USUAL "\n 10.0.0.1:80 1\n", "in capitals");
	assert_export("192.0.2.1:80/tcp wrr\n 10.0.0.1:80 dr 1", "virtual_server 192.0.2.1 80 {\nlb_kind dr\n" FAILED "}\n",
		      COMPLETE, "192.0.2.1:80 route tcp" USUAL "\n 10.0.0.1:80 1\n", "in capitals");
}

static void a_block_without_a_protocol_takes_what_is_left(void **state)
{
	assert_export("192.0.2.1:53/tcp wrr\n192.0.2.1:53/udp wrr",
		      "virtual_server 192.0.2.1 53 {\n real_server 10.0.0.1 53 {\n DNS_CHECK {\n}\n}\n}\n"
		      "virtual_server 192.0.2.1 53 {\n protocol TCP\n real_server 10.0.0.2 53 {\n TCP_CHECK {\n}\n}\n}\n",
		      COMPLETE, "192.0.2.1:53 tcp" USUAL "\n 10.0.0.2:53 1\n192.0.2.1:53 dns://. 60000/5000/4\n 10.0.0.1:53 1\n",
		      NULL);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(checks_are_translated),
		cmocka_unit_test(a_mark_gets_an_address_if_vrrp_leaves_no_doubt),
		cmocka_unit_test(each_loss_is_named),
		cmocka_unit_test(only_load_balancing_is_judged),
		cmocka_unit_test(settings_are_inherited_in_any_order),
		cmocka_unit_test(a_failed_server_inherits_weight_and_forwarding),
		cmocka_unit_test(the_marks_of_nftables_ipvs_are_lost),
		cmocka_unit_test(each_member_of_a_group_gets_the_servers),
		cmocka_unit_test(an_unknown_method_is_ignored),
		cmocka_unit_test(a_block_without_a_protocol_takes_what_is_left),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
