/* The doctor's findings: one fault at a time, and the line that reports it. */
#include "core/doctor/doctor.h"

#include "base/text.h"
#include "test/unit/support/unit.h"

#include <string.h>

/* A node without any fault. */
static void fill(struct host_info *s)
{
	static const char *const texts[TEXT_COUNT] = {
		[TEXT_RELEASE] = "6.1.0-50-amd64", [TEXT_MODULES_DISABLED] = "0",
		[TEXT_DROP_ENTRY] = "0", [TEXT_DROP_PACKET] = "0", [TEXT_SECURE_TCP] = "0", [TEXT_BACKUP_ONLY] = "0", [TEXT_RUN_ESTIMATION] = "1",
		[TEXT_CONNTRACK_COUNT] = "10", [TEXT_CONNTRACK_MAX] = "1000", [TEXT_ARP_IGNORE] = "1", [TEXT_ARP_ANNOUNCE] = "2",
		[TEXT_LOCAL_PORTS] = "32768 60999", [TEXT_RESERVED_PORTS] = "", [TEXT_IPTABLES] = "",
	};
	static const char *const modules[MODULE_COUNT] = { "ip_vs", "nf_tables", "nf_conntrack", "nf_conntrack_netlink", "dummy", "ip_vs_rr" };

	*s = (struct host_info){ .net_admin = true, .ipvs_rows = 4096, .ipvs_connections = 100 };
	for (size_t i = 0; i < TEXT_COUNT; i++)
		s->texts[i] = xstrdup(texts[i]);
	for (size_t i = 0; i < MODULE_COUNT; i++)
		strcpy(s->modules[i].name, modules[i]);
}

static void set(struct host_info *s, enum host_info_text id, const char *value)
{
	free(s->texts[id]);
	s->texts[id] = xstrdup(value);
}

static const struct finding *find(const struct findings *findings, const char *entry)
{
	for (size_t i = 0; i < findings->rows.n; i++)
		if (strcmp(findings->rows.v[i].entry, entry) == 0)
			return &findings->rows.v[i];
	return NULL;
}

/* Finishes the survey. The finding about subject must have this level, all others must be fine.
 * Returns its text. */
static char *only(struct host_info *s, const char *entry, enum doctor_level level)
{
	struct findings findings = { 0 };
	const struct finding *found;
	char *text;

	doctor_judge(s, "kube-ipvs0", &findings);
	for (size_t i = 0; i < findings.rows.n; i++)
		if (findings.rows.v[i].level != DOCTOR_OK && (!entry || strcmp(findings.rows.v[i].entry, entry) != 0))
			fail_msg("%s: %s", findings.rows.v[i].entry, findings.rows.v[i].found);
	found = entry ? find(&findings, entry) : NULL;
	if (entry && !found)
		fail_msg("%s is not named", entry);
	if (found && found->level != level)
		fail_msg("%s is called %s", entry, doctor_level_word(found->level));
	text = found ? xfmt("%s -> %s", found->found, found->advice ? found->advice : "") : xstrdup("");
	findings_fini(&findings);
	host_info_fini(s);
	return text;
}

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
		{ TEXT_RUN_ESTIMATION, "0", "sysctl net/ipv4/vs/run_estimation", DOCTOR_WARNING, "sysctl -w net/ipv4/vs/run_estimation=1" },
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
			*vec_push(&s.foreign.chains) = (struct foreign_chain){ "ip", xstrdup("filter"), xstrdup("INPUT"), HOOK_INPUT, 0, true, false, false };
		if (strcmp(cases[i].value, "drop most") == 0)
			*vec_push(&s.foreign.rules) = (struct foreign_rule){ .verdict = FOREIGN_ACCEPT, .goal.proto = PROTO_TCP };
		doctor_judge_daemon(&s, &findings);
		for (size_t k = 0; k < findings.rows.n; k++)
			n += findings.rows.v[k].level >= DOCTOR_WARNING;
		if (n != (cases[i].entry != NULL) || (cases[i].entry && (!find(&findings, cases[i].entry) || find(&findings, cases[i].entry)->level != cases[i].level)))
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
		{ "30000-32767", DOCTOR_OK }, { "8080,30000-31000,31001-40000", DOCTOR_OK }, { "30000-32766", DOCTOR_WARNING }, { "x,,-", DOCTOR_WARNING },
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
		{ 0, MODULE_LOADABLE, "0", "modules", DOCTOR_OK },          { 0, MODULE_MISSING, "0", "module ip_vs", DOCTOR_PROBLEM },
		{ 0, MODULE_LOADABLE, "1", "module ip_vs", DOCTOR_PROBLEM }, { 0, MODULE_UNKNOWN, "0", "module ip_vs", DOCTOR_WARNING },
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
	text = only(&s, "IPVS connection table", DOCTOR_WARNING);
	assert_non_null(strstr(text, "conn_tab_bits=20"));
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
		{ NULL, NULL, NULL, DOCTOR_WARNING, "bridge-nf-call-iptables is missing, because module br_netfilter is not loaded" },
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
		if (!strstr(text, cases[i].says) || (cases[i].level == DOCTOR_WARNING && !strstr(text, "modprobe br_netfilter; sysctl -w")))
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

/* Chains: 0 is the base chain, 1 and 2 are others. */
struct filter_case {
	const char *name;
	enum filter_hook hook;
	int32_t priority;
	bool drops;
	struct foreign_rule rules[4];
	size_t n;
	const char *entry;
	enum doctor_level level;
};
#define RULE(in, does, with, perhaps) { .handle = 7, .chain = in, .verdict = does, .states = with, .vague = perhaps }
#define JUMP(in, target, perhaps) { .handle = 7, .chain = in, .to = target, .verdict = FOREIGN_JUMP, .vague = perhaps }
#define KNOWN (CT_ESTABLISHED | CT_RELATED)
#define BASE "ip filter c0"

static const struct filter_case filter_cases[] = {
	{ "nothing", HOOK_FORWARD, 0, false, { { 0 } }, 0, "packet filters", DOCTOR_OK },
	{ "policy drop", HOOK_FORWARD, 0, true, { { 0 } }, 0, BASE, DOCTOR_PROBLEM },
	{ "policy drop, something else is let through", HOOK_FORWARD, 0, true, { RULE(0, FOREIGN_ACCEPT, 0, true) }, 1, BASE, DOCTOR_WARNING },
	{ "policy drop, replies pass", HOOK_FORWARD, 0, true, { RULE(0, FOREIGN_ACCEPT, KNOWN, false) }, 1, "packet filters", DOCTOR_OK },
	{ "policy drop, replies pass on one device", HOOK_FORWARD, 0, true, { RULE(0, FOREIGN_ACCEPT, KNOWN, true) }, 1, BASE, DOCTOR_WARNING },
	{ "policy drop, replies pass further on", HOOK_FORWARD, 0, true, { JUMP(0, 1, false), JUMP(1, 2, false), RULE(2, FOREIGN_ACCEPT, KNOWN, false) }, 3,
	  "packet filters", DOCTOR_OK },
	{ "policy drop, replies perhaps pass further on", HOOK_FORWARD, 0, true, { JUMP(0, 1, true), RULE(1, FOREIGN_ACCEPT, KNOWN, false) }, 2, BASE, DOCTOR_WARNING },
	{ "an accept that nothing leads to", HOOK_FORWARD, 0, true, { RULE(1, FOREIGN_ACCEPT, 0, false) }, 1, BASE, DOCTOR_PROBLEM },
	{ "a last rule that drops all", HOOK_INPUT, 0, false, { RULE(0, FOREIGN_ACCEPT, KNOWN, false), RULE(0, FOREIGN_DROP, 0, false) }, 2, BASE, DOCTOR_PROBLEM },
	{ "requests are no replies", HOOK_OUTPUT, 0, true, { RULE(0, FOREIGN_ACCEPT, KNOWN, false) }, 1, BASE, DOCTOR_PROBLEM },
	{ "input behind IPVS", HOOK_INPUT, 200, true, { { 0 } }, 0, "packet filters", DOCTOR_OK },
	{ "before all routing", HOOK_PREROUTING, -300, true, { { 0 } }, 0, BASE, DOCTOR_PROBLEM },
	{ "another hook", HOOK_NONE, 0, true, { { 0 } }, 0, "packet filters", DOCTOR_OK },
	{ "invalid is dropped", HOOK_FORWARD, 0, false, { RULE(0, FOREIGN_DROP, CT_INVALID, false) }, 1, BASE " handle 7", DOCTOR_WARNING },
	{ "invalid is dropped further on", HOOK_FORWARD, 0, false, { JUMP(0, 1, true), RULE(1, FOREIGN_DROP, CT_INVALID, true) }, 2, "ip filter c1 handle 7", DOCTOR_WARNING },
	{ "invalid is dropped elsewhere", HOOK_INPUT, 0, false, { RULE(0, FOREIGN_DROP, CT_INVALID, false) }, 1, "packet filters", DOCTOR_OK },
	{ "pods are filtered", HOOK_FORWARD, 0, false, { JUMP(0, 1, true), RULE(1, FOREIGN_DROP, 0, true) }, 2, "network policy", DOCTOR_NOTE },
	{ "chains in a ring", HOOK_FORWARD, 0, true, { JUMP(0, 1, false), JUMP(1, 0, false) }, 2, BASE, DOCTOR_PROBLEM },
};

static void filters_of_others(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(filter_cases); i++) {
		const struct filter_case *c = &filter_cases[i];
		struct host_info s = { .net_admin = true };
		struct findings findings = { 0 };
		const struct finding *found;

		for (int chain = 0; chain < 3; chain++)
			*vec_push(&s.foreign.chains) = (struct foreign_chain){ "ip", xstrdup("filter"), xfmt("c%d", chain), chain ? HOOK_NONE : c->hook,
									     chain ? 0 : c->priority, !chain && c->drops, false, false };
		for (size_t r = 0; r < c->n; r++)
			*vec_push(&s.foreign.rules) = c->rules[r];
		doctor_judge_foreign(&s, &findings);
		found = find(&findings, c->entry);
		if (!found || found->level != c->level)
			fail_msg("%s: %s is called %s", c->name, c->entry, found ? doctor_level_word(found->level) : "nothing");
		for (size_t r = 0; r < findings.rows.n; r++)
			if (findings.rows.v[r].level > c->level)
				fail_msg("%s: also %s: %s", c->name, findings.rows.v[r].entry, findings.rows.v[r].found);
		findings_fini(&findings);
		host_info_fini(&s);
	}
}

/* A node with the Service 10.96.0.1:443/tcp; chain 0 is a base chain that leads to chain 1. */
static void serve(struct host_info *s, const char *table, enum filter_hook hook, int32_t priority, const char *name)
{
	struct vs_key vs;

	fill(s);
	assert_int_equal(vs_parse("10.96.0.1:443/tcp", &vs), 0);
	*vec_push(&s->services) = vs;
	*vec_push(&s->foreign.chains) = (struct foreign_chain){ "ip", xstrdup(table), xstrdup("BASE"), hook, priority, false, false, false };
	*vec_push(&s->foreign.chains) = (struct foreign_chain){ "ip", xstrdup(table), xstrdup(name), HOOK_NONE, 0, false, false, false };
	*vec_push(&s->foreign.rules) = (struct foreign_rule)JUMP(0, 1, true);
}

static void add_rule(struct host_info *s, enum foreign_verdict verdict, const char *to, uint8_t proto, uint16_t port)
{
	struct foreign_rule rule = RULE(1, verdict, 0, true);

	if (to)
		assert_int_equal(cidr_parse(to, &rule.goal.to), 0);
	rule.goal.proto = proto;
	rule.goal.port_from = rule.goal.port_to = port;
	*vec_push(&s->foreign.rules) = rule;
}

/* Docker drops all forwarded IPv6 packets. */
static void a_filter_for_a_family_without_services(void **state)
{
	struct findings findings = { 0 };
	struct host_info s = { .net_admin = true };

	*vec_push(&s.foreign.chains) = (struct foreign_chain){ "ip6", xstrdup("filter"), xstrdup("FORWARD"), HOOK_FORWARD, 0, true, false, false };
	assert_int_equal(vs_parse("10.96.0.1:443/tcp", vec_push(&s.services)), 0);
	assert_true(doctor_needs_services(&s.foreign));
	doctor_judge_foreign(&s, &findings);
	assert_int_equal(findings.rows.n, 1);
	assert_int_equal(findings.rows.v[0].level, DOCTOR_OK);
	findings_fini(&findings);
	host_info_fini(&s);
}

#define DNAT_PRIORITY (-100)
#define OURS (-101)

static void nat_rules_that_take_a_service(void **state)
{
	static const struct {
		const char *name, *to;
		uint8_t proto;
		uint16_t port;
		int32_t priority;
		bool ours, told;
	} cases[] = {
		{ "host port, sluice does not run", NULL, PROTO_TCP, 443, DNAT_PRIORITY, false, true },
		{ "host port, sluice keeps Services out", NULL, PROTO_TCP, 443, DNAT_PRIORITY, true, false },
		{ "a chain before sluice's", NULL, PROTO_TCP, 443, DNAT_PRIORITY - 50, true, true },
		{ "a port without Service", NULL, PROTO_TCP, 8443, DNAT_PRIORITY, false, false },
		{ "another protocol", NULL, PROTO_UDP, 443, DNAT_PRIORITY, false, false },
		{ "all of an address", "10.96.0.1/32", 0, 0, DNAT_PRIORITY, false, true },
		{ "another address", "192.0.2.1/32", PROTO_TCP, 443, DNAT_PRIORITY, false, false },
		{ "a range with the address", "10.96.0.0/12", PROTO_TCP, 443, DNAT_PRIORITY, false, true },
	};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(cases); i++) {
		const enum filter_hook hook = i % 2 ? HOOK_OUTPUT : HOOK_PREROUTING;
		struct host_info s;
		char *text;

		serve(&s, "nat", hook, cases[i / 2].priority, "CNI-DN");
		add_rule(&s, FOREIGN_DNAT, cases[i / 2].to, cases[i / 2].proto, cases[i / 2].port);
		s.foreign.rules.v[1].by_route = true;
		s.foreign.own_nat[HOOK_PREROUTING] = s.foreign.own_nat[HOOK_OUTPUT] = cases[i / 2].ours;
		s.foreign.own_priority[HOOK_PREROUTING] = s.foreign.own_priority[HOOK_OUTPUT] = OURS;
		text = only(&s, cases[i / 2].told ? "ip nat CNI-DN handle 7" : NULL, DOCTOR_WARNING);
		if (cases[i / 2].told && !strstr(text, "10.96.0.1:443/tcp"))
			fail_msg("%s: %s", cases[i / 2].name, text);
		free(text);
	}
}

static void rules_that_drop_a_service(void **state)
{
	static const struct {
		const char *to;
		uint16_t port;
		enum filter_hook hook;
		bool reported;
	} cases[] = {
		{ "10.96.0.1/32", 443, HOOK_INPUT, true }, { "10.96.0.0/12", 0, HOOK_OUTPUT, true }, { "10.96.0.1/32", 80, HOOK_INPUT, false },
		{ "192.0.2.1/32", 443, HOOK_INPUT, false }, { NULL, 443, HOOK_INPUT, false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;
		char *text;

		serve(&s, "filter", cases[i].hook, 0, "MINE");
		add_rule(&s, FOREIGN_DROP, cases[i].to, PROTO_TCP, cases[i].port);
		text = only(&s, cases[i].reported ? "ip filter MINE handle 7" : NULL, DOCTOR_WARNING);
		if (cases[i].reported && !strstr(text, "10.96.0.1:443/tcp"))
			fail_msg("case %zu says: %s", i, text);
		free(text);
	}
}

static void addresses_out_of_connection_tracking(void **state)
{
	static const struct {
		const char *to;
		bool services;
		const char *entry;
		enum doctor_level level;
	} cases[] = {
		{ "10.96.0.1/32", true, "ip raw CNI-DNS handle 7", DOCTOR_WARNING },
		{ "192.0.2.1/32", true, NULL, DOCTOR_OK },
		{ "192.0.2.1/32", false, "ip raw CNI-DNS handle 7", DOCTOR_NOTE }, /* the Services are not known yet */
		{ "169.254.20.10/32", false, NULL, DOCTOR_OK },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;

		serve(&s, "raw", HOOK_PREROUTING, -300, "CNI-DNS");
		s.services.n = cases[i].services;
		add_rule(&s, FOREIGN_NOTRACK, cases[i].to, 0, 0);
		free(only(&s, cases[i].entry, cases[i].level));
	}
}

static void kube_proxy_and_what_it_left(void **state)
{
	static const struct {
		uint16_t answers;
		bool taken, sluice_runs, rules;
		const char *entry;
		enum doctor_level level;
		const char *says;
	} cases[] = {
		{ 0, false, false, false, NULL, DOCTOR_OK, "" },
		{ 0, false, true, false, NULL, DOCTOR_OK, "" },
		{ 0, true, false, false, "kube-proxy", DOCTOR_NOTE, "another process listens" },
		{ 10256, true, false, true, "kube-proxy", DOCTOR_NOTE, "answers at port 10256" },
		{ 10249, false, true, true, "kube-proxy", DOCTOR_WARNING, "stop it" },
		{ 0, false, true, true, "kube-proxy's rules", DOCTOR_WARNING, "ip nat KUBE-SERVICES" },
		{ 0, false, false, true, "kube-proxy's rules", DOCTOR_WARNING, "--remove" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s;
		char *text;

		serve(&s, "nat", HOOK_PREROUTING, DNAT_PRIORITY, cases[i].rules ? "KUBE-SERVICES" : "KUBE-MARK-MASQ");
		if (cases[i].rules) { /* a host port: kube-proxy's rules come first */
			*vec_push(&s.foreign.chains) = (struct foreign_chain){ "ip", xstrdup("nat"), xstrdup("CNI"), HOOK_PREROUTING, DNAT_PRIORITY, false, false, false };
			*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 2, .verdict = FOREIGN_DNAT, .by_route = 1 };
		}
		s.proxy_port = cases[i].answers;
		s.health_port_taken = cases[i].taken;
		s.sluice_runs = cases[i].sluice_runs;
		text = only(&s, cases[i].entry, cases[i].level);
		if (!strstr(text, cases[i].says))
			fail_msg("case %zu says: %s", i, text);
		free(text);
	}
}

/* One line for each table, and none for tables that do without. */
static void who_switches_connection_tracking_on(void **state)
{
	static const struct {
		const char *table, *chain;
		bool tracks, legacy;
	} rows[] = { { "filter", "input", false, false }, { "nat", "a", true, false }, { "nat", "b", true, false }, { "nat", "c", true, true } };
	struct findings findings = { 0 };
	struct foreign foreign = { 0 };

	(void)state;
	doctor_judge_tracking(&foreign, &findings);
	assert_int_equal(findings.rows.n, 1);
	assert_int_equal(findings.rows.v[0].level, DOCTOR_OK);
	findings_fini(&findings);
	findings = (struct findings){ 0 };
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		*vec_push(&foreign.chains) = (struct foreign_chain){ .family = "ip", .table = xstrdup(rows[i].table), .name = xstrdup(rows[i].chain),
								     .tracks = rows[i].tracks, .legacy = rows[i].legacy };
	doctor_judge_tracking(&foreign, &findings);
	assert_int_equal(findings.rows.n, 2);
	assert_string_equal(findings.rows.v[0].entry, "ip nat a");
	assert_string_equal(findings.rows.v[0].advice, "if nothing needs its rules: nft delete table ip nat");
	assert_string_equal(findings.rows.v[1].advice, "if nothing needs its rules: rmmod iptable_nat");
	findings_fini(&findings);
	foreign_fini(&foreign);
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
		cmocka_unit_test(filters_of_others),
		cmocka_unit_test(a_filter_for_a_family_without_services),
		cmocka_unit_test(nat_rules_that_take_a_service),
		cmocka_unit_test(rules_that_drop_a_service), cmocka_unit_test(addresses_out_of_connection_tracking),
		cmocka_unit_test(kube_proxy_and_what_it_left), cmocka_unit_test(who_switches_connection_tracking_on),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
