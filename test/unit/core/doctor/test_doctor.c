/* The doctor's findings: one fault at a time, and the line that reports it. */
#include "test/unit/support/doctor_findings.h"

static void a_good_node_is_called_good(void **state)
{
	struct host_info s;

	fill(&s);
	free(only(&s, NULL, DOCTOR_OK));
}

static void a_director_gets_no_advice_for_clusters(void **state)
{
	struct host_info s;

	fill(&s);
	set(&s, TEXT_ARP_IGNORE, "0");
	s.vrrp = s.no_cluster = s.clock_unsynced = true;
	free(only(&s, NULL, DOCTOR_OK));
}

/* One faulty value, or one that is almost faulty. */
static void each_text_has_its_line(void **state)
{
	static const struct {
		enum host_info_text id;
		const char *value, *entry;
		enum doctor_level level;
		const char *says;
	} cases[] = {
		{ TEXT_RELEASE, "5.2.21", "kernel", DOCTOR_WARNING, "needs Linux 5.3" },
		{ TEXT_RELEASE, "5.9.0-1", "kernel", DOCTOR_WARNING, "tested on Linux 5.10" },
		{ TEXT_RELEASE, "10.0", "kernel", DOCTOR_OK, "10.0" },
		{ TEXT_RELEASE, "nonsense", "kernel", DOCTOR_WARNING, "nonsense" },
		{ TEXT_DROP_ENTRY, "1", "sysctl net/ipv4/vs/drop_entry", DOCTOR_WARNING, "sysctl -w net/ipv4/vs/drop_entry=0" },
		{ TEXT_DROP_PACKET, "3", "sysctl net/ipv4/vs/drop_packet", DOCTOR_WARNING, "3: " },
		{ TEXT_SECURE_TCP, "2", "sysctl net/ipv4/vs/secure_tcp", DOCTOR_WARNING, "2: " },
		{ TEXT_BACKUP_ONLY, "1", "sysctl net/ipv4/vs/backup_only", DOCTOR_WARNING, "1: " },
		{ TEXT_RUN_ESTIMATION, "0", "sysctl net/ipv4/vs/run_estimation", DOCTOR_WARNING,
		  "sysctl -w net/ipv4/vs/run_estimation=1" },
		{ TEXT_CONNTRACK_COUNT, "799", "connection tracking", DOCTOR_OK, "799 of at most 1000" },
		{ TEXT_CONNTRACK_COUNT, "800", "connection tracking", DOCTOR_WARNING, "nf_conntrack_max=2000" },
		{ TEXT_CONN_MAX, "126", "IPVS connections", DOCTOR_OK, NULL },
		{ TEXT_CONN_MAX, "125", "IPVS connections", DOCTOR_WARNING, "conn_max=250" },
		{ TEXT_CONN_MAX, "0", "IPVS connections", DOCTOR_PROBLEM, "conn_max=201" },
		{ TEXT_ROUTE_LOCALNET, "1", "sysctl net/ipv4/conf/all/route_localnet", DOCTOR_WARNING, "route_localnet=0" },
		{ TEXT_CONNTRACK_COUNT, "950", "connection tracking", DOCTOR_PROBLEM, "nf_conntrack_max=2000" },
		{ TEXT_UID_MAP, "         0       1000          1", "privileges", DOCTOR_PROBLEM, "user namespace" },
		{ TEXT_UID_MAP, "         0          0 4294967295", "privileges", DOCTOR_OK, "CAP_NET_ADMIN" },
		{ TEXT_ARP_IGNORE, "0", "ARP", DOCTOR_NOTE, "--ipvs-strict-arp" },
		{ TEXT_FORWARDING6, "0", "IPv6", DOCTOR_NOTE, "accept_ra=2" },
		{ TEXT_LOCAL_PORTS, "32767 60999", "local ports", DOCTOR_WARNING, "32767 60999: " },
		{ TEXT_LOCAL_PORTS, "1024 29999", "local ports", DOCTOR_OK, "no node ports" },
		{ TEXT_IPTABLES, "nat filter", "iptables-legacy", DOCTOR_WARNING, "iptables-legacy-save" },
		{ TEXT_IPTABLES, "nat", "iptables-legacy", DOCTOR_NOTE, "iptables-legacy-save" },
		{ TEXT_IP6TABLES, "filter", "ip6tables-legacy", DOCTOR_WARNING, "ip6tables-legacy-save" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;
		char *text;

		fill(&s);
		set(&s, cases[i].id, cases[i].value);
		text = only(&s, cases[i].says ? cases[i].entry : NULL, cases[i].level);
		if (cases[i].says && !strstr(text, cases[i].says))
			fail_msg("for %s doctor says: %s", cases[i].value, text);
		free(text);
	}
}

/* What the daemon tells `sluice status` and the page. */
static void the_daemon_names_what_breaks_connections(void **state)
{
	static const struct {
		enum host_info_text id; /* TEXT_RELEASE: none of these */
		const char *value, *entry;
		enum doctor_level level;
	} cases[] = {
		{ TEXT_RELEASE, "6.1", NULL, DOCTOR_OK },
		{ TEXT_CONNTRACK_COUNT, "950", "connection tracking", DOCTOR_PROBLEM },
		{ TEXT_DROP_ENTRY, "1", "sysctl net/ipv4/vs/drop_entry", DOCTOR_WARNING },
		{ TEXT_BRIDGE_CALL, "0", "bridge cni0", DOCTOR_WARNING },
		{ TEXT_RELEASE, "kube-proxy", "kube-proxy", DOCTOR_WARNING },
		{ TEXT_RELEASE, "drop", "ip filter INPUT", DOCTOR_PROBLEM },
		{ TEXT_RELEASE, "drop most", NULL, DOCTOR_OK }, /* a usual firewall */
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct findings findings = { 0 };
		struct host_info s;
		size_t n = 0;

		fill(&s);
		set(&s, cases[i].id, cases[i].value);
		s.sluice_runs = true;
		if (cases[i].id == TEXT_BRIDGE_CALL)
			strcpy(s.bridge, "cni0");
		if (strcmp(cases[i].value, "kube-proxy") == 0)
			s.proxy_port = 10256;
		if (strncmp(cases[i].value, "drop", 4) == 0)
			*vec_push(&s.foreign.chains) =
				(struct foreign_chain){ "ip", xstrdup("filter"), xstrdup("INPUT"), HOOK_INPUT, 0, true, false,
							false };
		if (strcmp(cases[i].value, "drop most") == 0)
			*vec_push(&s.foreign.rules) = (struct foreign_rule){ .verdict = FOREIGN_ACCEPT, .goal.proto = PROTO_TCP };
		doctor_judge_daemon(&s, &findings);
		for (size_t k = 0; k < findings.rows.n; k++)
			n += findings.rows.v[k].level >= DOCTOR_WARNING;
		if (n != (cases[i].entry != NULL) ||
		    (cases[i].entry &&
		     (!find(&findings, cases[i].entry) || find(&findings, cases[i].entry)->level != cases[i].level)))
			fail_msg("case %zu: %zu findings", i, n);
		findings_fini(&findings);
		host_info_fini(&s);
	}
}

static void tables_of_iptables_legacy_that_were_read_need_no_line(void **state)
{
	struct host_info s;

	fill(&s);
	set(&s, TEXT_IPTABLES, "filter");
	s.legacy_read[0] = true;
	free(only(&s, NULL, DOCTOR_OK));
}

static void reserved_ports_are_not_taken(void **state)
{
	static const struct {
		const char *reserved;
		enum doctor_level level;
	} cases[] = {
		{ "30000-32767", DOCTOR_OK },
		{ "8080,30000-31000,31001-40000", DOCTOR_OK },
		{ "30000-32766", DOCTOR_WARNING },
		{ "x,,-", DOCTOR_WARNING },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;

		fill(&s);
		set(&s, TEXT_LOCAL_PORTS, "1024 65535");
		set(&s, TEXT_RESERVED_PORTS, cases[i].reserved);
		free(only(&s, "local ports", cases[i].level));
	}
}

static void modules_by_their_state(void **state)
{
	static const struct {
		size_t module;
		enum module_state state;
		const char *disabled, *entry;
		enum doctor_level level;
	} cases[] = {
		{ 0, MODULE_LOADABLE, "0", "modules", DOCTOR_OK },
		{ 0, MODULE_MISSING, "0", "module ip_vs", DOCTOR_PROBLEM },
		{ 0, MODULE_LOADABLE, "1", "module ip_vs", DOCTOR_PROBLEM },
		{ 0, MODULE_UNKNOWN, "0", "module ip_vs", DOCTOR_WARNING },
		{ 3, MODULE_MISSING, "0", "module nf_conntrack_netlink", DOCTOR_WARNING },
		{ 5, MODULE_MISSING, "0", "module ip_vs_rr", DOCTOR_PROBLEM },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;

		fill(&s);
		set(&s, TEXT_MODULES_DISABLED, cases[i].disabled);
		s.modules[cases[i].module].state = cases[i].state;
		free(only(&s, cases[i].entry, cases[i].level));
	}
}

static void sysctls_that_nobody_can_write_are_a_problem(void **state)
{
	for (int writable = 0; writable < 2; writable++) {
		struct host_info s;
		char *text;

		fill(&s);
		*vec_push(&s.sysctls) = (struct host_info_sysctl){ "net/ipv4/ip_forward", "1", "0", writable };
		text = only(&s, "sysctl net/ipv4/ip_forward", writable ? DOCTOR_NOTE : DOCTOR_PROBLEM);
		assert_non_null(strstr(text, "is 0, should be 1"));
		free(text);
	}
}

static void the_rest_of_a_node(void **state)
{
	struct host_info s;
	char *text;

	fill(&s);
	s.ipvs_connections = 200000;
	s.table_bits = 18;
	text = only(&s, "IPVS connection table", DOCTOR_WARNING);
	assert_non_null(strstr(text, "conn_tab_bits=18"));
	free(text);
	fill(&s);
	s.managers[MANAGER_NM] = MANAGED_YES;
	text = only(&s, "NetworkManager", DOCTOR_WARNING);
	assert_non_null(strstr(text, "unmanaged-devices=interface-name:kube-ipvs0"));
	free(text);
	fill(&s);
	strcpy(s.calico, "vxlan.calico");
	*vec_push(&s.services) = (struct vs_key){ .port = 80, .proto = PROTO_TCP };
	free(only(&s, NULL, DOCTOR_OK)); /* another program's virtual server, before sluice has run */
	fill(&s);
	strcpy(s.calico, "vxlan.calico");
	*vec_push(&s.services) = (struct vs_key){ .port = 80, .proto = PROTO_TCP };
	s.sluice_runs = true;
	text = only(&s, "Calico", DOCTOR_PROBLEM);
	assert_non_null(strstr(text, "ip link add kube-ipvs0 type dummy"));
	free(text);
	fill(&s);
	s.managers[MANAGER_NETWORKD] = MANAGED_UNKNOWN;
	free(only(&s, "systemd-networkd", DOCTOR_NOTE));
	fill(&s);
	strcpy(s.modules[MODULE_COUNT - 1].name, "ip_vs_dh");
	free(only(&s, "scheduler dh", DOCTOR_WARNING));
	fill(&s);
	s.net_admin = false;
	free(only(&s, "privileges", DOCTOR_PROBLEM));
	fill(&s);
	s.foreign_error = xstrdup("cannot be read: no");
	free(only(&s, "packet filters", DOCTOR_WARNING));
	fill(&s);
	s.clock_unsynced = true;
	free(only(&s, "clock", DOCTOR_NOTE));
}

static void pods_behind_a_bridge_hang_unless_netfilter_sees_them(void **state)
{
	static const struct {
		const char *by4, *by6, *forwarding6;
		enum doctor_level level;
		const char *says;
	} cases[] = {
		{ NULL, NULL, NULL, DOCTOR_WARNING,
		  "bridge-nf-call-iptables is missing, because module br_netfilter is not loaded" },
		{ "0", "1", NULL, DOCTOR_WARNING, "bridge-nf-call-iptables is 0" },
		{ "1", "0", "1", DOCTOR_WARNING, "bridge-nf-call-ip6tables is 0" },
		{ "1", "0", NULL, DOCTOR_OK, "pass IPVS" }, /* no IPv6 there */
		{ "1", "1", "1", DOCTOR_OK, "pass IPVS" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;
		char *text;

		fill(&s);
		set(&s, TEXT_BRIDGE_CALL, cases[i].by4);
		set(&s, TEXT_BRIDGE_CALL6, cases[i].by6);
		set(&s, TEXT_FORWARDING6, cases[i].forwarding6);
		strcpy(s.bridge, "cni0");
		text = only(&s, "bridge cni0", cases[i].level);
		if (!strstr(text, cases[i].says) ||
		    (cases[i].level == DOCTOR_WARNING && !strstr(text, "modprobe br_netfilter; sysctl -w")))
			fail_msg("case %zu says: %s", i, text);
		free(text);
	}
}

static void masquerading_everything_needs_no_bridge_netfilter(void **state)
{
	struct findings all = { 0 };
	struct host_info s;

	fill(&s);
	set(&s, TEXT_BRIDGE_CALL, "0");
	strcpy(s.bridge, "cni0");
	s.masquerade_all = true;
	doctor_judge_daemon(&s, &all);
	for (size_t i = 0; i < all.rows.n; i++)
		assert_string_not_equal(all.rows.v[i].entry, "bridge cni0");
	findings_fini(&all);
	host_info_fini(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_good_node_is_called_good),
		cmocka_unit_test(a_director_gets_no_advice_for_clusters),
		cmocka_unit_test(each_text_has_its_line),
		cmocka_unit_test(the_daemon_names_what_breaks_connections),
		cmocka_unit_test(tables_of_iptables_legacy_that_were_read_need_no_line),
		cmocka_unit_test(reserved_ports_are_not_taken),
		cmocka_unit_test(modules_by_their_state),
		cmocka_unit_test(sysctls_that_nobody_can_write_are_a_problem),
		cmocka_unit_test(the_rest_of_a_node),
		cmocka_unit_test(pods_behind_a_bridge_hang_unless_netfilter_sees_them),
		cmocka_unit_test(masquerading_everything_needs_no_bridge_netfilter),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
