/* What the doctor says before sluice takes over a director. test/vm/differential/keepalived.py compares that with the kernel. */
#include "core/doctor/doctor.h"

#include "base/text.h"
#include "core/doctor/flags_choice.h"
#include "core/doctor/pickups.h"
#include "test/unit/support/unit.h"

#include <string.h>
#include <sys/socket.h>

#define MAY "ClientsMayBeMasqueraded"

static struct cidr range(const char *text)
{
	struct cidr cidr = { 0 };

	assert_true(!text || cidr_parse(text, &cidr) == 0);
	return cidr;
}

static void add_chain(struct host_info *s, const char *name, enum filter_hook hook)
{
	*vec_push(&s->foreign.chains) =
		(struct foreign_chain){ .family = "ip", .table = xstrdup("nat"), .name = xstrdup(name), .hook = hook };
}

/* With NAT to a server behind eth1. The base chain 0 can jump to chain 1. */
static struct host_info director(void)
{
	struct host_info s = { .net_admin = true };

	*vec_push(&s.director.table) =
		(struct balanced){ .vs = vs_of("192.0.2.10:80/tcp"), .server = vs_of("10.1.0.5:8080/tcp"), .device = "eth1" };
	*vec_push(&s.director.networks) = (struct own_network){ range("10.1.0.0/24"), false };
	*vec_push(&s.director.networks) = (struct own_network){ range("10.88.0.0/16"), true };
	add_chain(&s, "POSTROUTING", HOOK_POSTROUTING);
	add_chain(&s, "zone", HOOK_NONE);
	return s;
}

/* The id of the only warning; "": there is none. Frees s. */
static const char *warning_of(struct host_info *s)
{
	struct findings all = { 0 }, warnings = { 0 };
	const char *id;

	doctor_judge_move(s, &all);
	findings_take(&all, DOCTOR_WARNING, &warnings);
	assert_in_range(warnings.rows.n, 0, 1);
	id = warnings.rows.n ? warnings.rows.v[0].id : "";
	findings_fini(&warnings);
	host_info_fini(s);
	return id;
}

struct rule {
	enum foreign_verdict verdict;
	uint32_t chain;
	const char *exit; /* as for iptables: "eth+", "!lo" */
	const char *from, *to, *not_to;
	bool vague, needs_mark, is_goto;
};

static void add_rule(struct host_info *s, const struct rule *r)
{
	struct foreign_rule *rule = vec_push(&s->foreign.rules);
	const bool has_way = r->exit || r->not_to;

	*rule = (struct foreign_rule){
		.handle = s->foreign.rules.n,
		.chain = r->chain,
		.to = 1,
		.verdict = r->verdict,
		.from = range(r->from),
		.goal.to = range(r->to),
		.not_to = range(r->not_to),
		.vague = r->vague || r->needs_mark || has_way,
		.only_way = has_way && !r->vague,
		.needs_mark = r->needs_mark,
		.is_goto = r->is_goto,
	};
	if (!r->exit)
		return;
	rule->exit.inverted = *r->exit == '!';
	rule->exit.prefix = strchr(r->exit, '+');
	memcpy(rule->exit.name, r->exit + rule->exit.inverted, strcspn(r->exit + rule->exit.inverted, "+"));
}

#define SNAT .verdict = FOREIGN_SNAT
#define ACCEPT .verdict = FOREIGN_ACCEPT
#define JUMP .verdict = FOREIGN_JUMP
#define RETURN .verdict = FOREIGN_RETURN

static void rules_that_will_masquerade_clients(void **state)
{
	static const struct {
		const char *name, *id;
		size_t n;
		struct rule rules[3];
	} cases[] = {
		{ "all", FINDING_MASQUERADED, 1, { { SNAT } } },
		{ "the servers' device", FINDING_MASQUERADED, 1, { { SNAT, .exit = "eth1" } } },
		{ "a prefix of it", FINDING_MASQUERADED, 1, { { SNAT, .exit = "eth+" } } },
		{ "all but lo", FINDING_MASQUERADED, 1, { { SNAT, .exit = "!lo" } } },
		{ "the uplink", "", 1, { { SNAT, .exit = "eth0" } } },
		{ "a shorter name", "", 1, { { SNAT, .exit = "eth" } } },
		{ "all but private addresses", "", 1, { { SNAT, .not_to = "10.0.0.0/8" } } },
		{ "all but others", FINDING_MASQUERADED, 1, { { SNAT, .not_to = "172.16.0.0/12" } } },
		{ "Docker", "", 1, { { SNAT, .exit = "!docker0", .from = "172.17.0.0/16" } } },
		{ "Podman", "", 2, { { JUMP, .from = "10.88.0.7/32" }, { SNAT, .chain = 1 } } },
		{ "the servers' own connections", "", 1, { { SNAT, .from = "10.1.0.0/24" } } },
		{ "a wider range", MAY, 1, { { SNAT, .from = "10.0.0.0/8" } } },
		{ "a VPN", MAY, 1, { { SNAT, .exit = "!wg0", .from = "10.8.0.0/24" } } },
		{ "a mark", "", 1, { { SNAT, .needs_mark = true } } },
		{ "an unknown condition", MAY, 1, { { SNAT, .vague = true } } },
		{ "an exception", "", 2, { { ACCEPT, .to = "10.1.0.0/24" }, { SNAT } } },
		{ "one for others", FINDING_MASQUERADED, 2, { { ACCEPT, .to = "10.2.0.0/24" }, { SNAT } } },
		{ "one for some clients", FINDING_MASQUERADED, 2, { { ACCEPT, .from = "10.8.0.0/24" }, { SNAT } } },
		{ "an unknown one", MAY, 2, { { ACCEPT, .vague = true }, { SNAT } } },
		{ "one in a chain", "", 3, { { JUMP }, { SNAT }, { ACCEPT, .chain = 1 } } },
		{ "a return from it", FINDING_MASQUERADED, 3, { { JUMP }, { SNAT }, { RETURN, .chain = 1 } } },
		{ "another zone", "", 2, { { JUMP, .exit = "eth1", .is_goto = true }, { SNAT } } },
		{ "a circle", "", 2, { { JUMP }, { JUMP, .chain = 1 } } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s = director();
		const char *id;

		for (size_t k = 0; k < cases[i].n; k++)
			add_rule(&s, &cases[i].rules[k]);
		id = warning_of(&s);
		if (strcmp(id, cases[i].id) != 0)
			fail_msg("%s: \"%s\"", cases[i].name, id);
	}
}

static void a_rule_that_changes_nothing_gets_no_warning(void **state)
{
	enum { DIRECT, IN_FORCE_ALREADY, WITHOUT_TRACKING, COUNT };

	for (int i = 0; i < COUNT; i++) {
		struct host_info s = director();

		add_rule(&s, &(struct rule){ SNAT });
		s.director.table.v[0].direct = i == DIRECT;
		s.texts[TEXT_IPVS_CONNTRACK] = xstrdup(i == IN_FORCE_ALREADY ? "1" : "0");
		s.untracked = i == WITHOUT_TRACKING;
		assert_string_equal(warning_of(&s), "");
	}
}

static void many_connections_need_room(void **state)
{
	static const struct {
		uint64_t connections;
		const char *max, *id;
	} cases[] = {
		{ 5000, "4096", "" }, { 150000, "4096", "" }, { 200000, "262144", "ManyConnections" }, { 200000, "1048576", "" }
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s = director();

		s.director.nat_connections = cases[i].connections;
		s.conntrack_room = 300000;
		s.texts[TEXT_CONNTRACK_MAX] = xstrdup(cases[i].max);
		assert_string_equal(warning_of(&s), cases[i].id);
	}
}

static void direct_routing_for_all_ports_minds_a_masquerade_rule(void **state)
{
	for (int masquerades = 0; masquerades < 2; masquerades++) {
		struct host_info s = director();
		struct findings found = { 0 };

		s.director.table.v[0].vs.port = 0;
		s.director.table.v[0].direct = true;
		if (masquerades)
			*vec_push(&s.foreign.rules) = (struct foreign_rule){ .verdict = FOREIGN_SNAT };
		doctor_judge_wide_move(&s, &found);
		assert_int_equal(found.rows.n, masquerades);
		findings_fini(&found);
		host_info_fini(&s);
	}
}

/* sluice shows the flags if any client can get to the rule. It warns unless an earlier rule names the Service. */
static void a_rule_against_pickups_and_those_before_it(void **state)
{
	static const struct {
		const char *name;
		struct rule before;
		bool shows, warns;
	} cases[] = {
		{ "none", { .verdict = FOREIGN_MARK }, true, true },
		{ "the other director", { ACCEPT, .from = "192.0.2.3/32" }, true, true },
		{ "VRRP", { ACCEPT, .to = "224.0.0.18/32" }, true, true },
		{ "a network", { ACCEPT, .from = "10.0.0.0/8" }, true, true },
		{ "a device", { ACCEPT, .vague = true }, true, true },
		{ "another address", { ACCEPT, .to = "192.0.2.2/32" }, true, true },
		{ "the Service", { ACCEPT, .to = "192.0.2.10/32" }, false, false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s = director();
		struct findings found = { 0 };

		s.foreign.chains.v[0].hook = HOOK_INPUT;
		host_info_add_method(&s, &s.director.table.v[0].vs, FORWARD_ROUTE);
		add_rule(&s, &cases[i].before);
		*vec_push(&s.foreign.rules) = (struct foreign_rule){ .verdict = FOREIGN_DROP,
								     .states = CT_NEW,
								     .vague = true,
								     .no_syn = true,
								     .only_no_syn = true,
								     .only_known = true };
		doctor_judge_pickups(&s, &found);
		if ((firewall_choose_flags(&s, AF_INET) == FLAGS_SHOWN) != cases[i].shows || found.rows.n != cases[i].warns)
			fail_msg("%s", cases[i].name);
		assert_int_equal(firewall_choose_flags(&s, AF_INET6), FLAGS_EITHER);
		s.foreign.chains.v[0].priority = 100; /* after IPVS */
		assert_int_equal(firewall_choose_flags(&s, AF_INET), FLAGS_EITHER);
		findings_fini(&found);
		host_info_fini(&s);
	}
}

#define PORT(n) .goal = { .port_from = (n), .port_to = (n) }
#define LIMIT .vague = true, .limits = true
#define NO_SYN .vague = true, .no_syn = true, .only_no_syn = true, .only_known = true
#define PASS .verdict = FOREIGN_ACCEPT
#define DROP .verdict = FOREIGN_DROP
#define JUMP_ON .verdict = FOREIGN_JUMP, .to = 1
#define NEW .states = CT_NEW
#define INVALID .states = CT_INVALID
#define VAGUE .vague = true
#define ON(device) .entry.name = device, .vague = true, .only_known = true
#define OUT(device) .exit.name = device, .vague = true, .only_known = true
#define LIMIT_ON(device) LIMIT, .entry.name = device
#define NOT_FROM .not_from = true, .vague = true, .only_known = true
#define FROM .from = { .ip = { .family = AF_INET, .bytes = { 10 } }, .bits = 8 }
#define IN_OUTPUT .chain = 3
#define IN_RAW .chain = 4
#define NOTRACK .verdict = FOREIGN_NOTRACK

/* Chain 0 is at the hook input, chain 3 at output, and chain 4 at prerouting. */
struct firewall {
	const char *name;
	enum flags_choice choice;
	bool policy_drops;
	size_t n;
	struct foreign_rule rules[7];
};

/* The default route and the service address are at eth0. */
static struct host_info behind(const struct firewall *firewall, enum forwarding_method method)
{
	struct host_info s = director();

	s.foreign.chains.v[0].hook = HOOK_INPUT;
	s.foreign.chains.v[0].drops = firewall->policy_drops;
	add_chain(&s, "checks", HOOK_NONE);
	add_chain(&s, "OUTPUT", HOOK_OUTPUT);
	add_chain(&s, "PREROUTING", HOOK_PREROUTING);
	*vec_push(&s.devices) = (struct own_device){ "eth0", range("0.0.0.0/0") };
	*vec_push(&s.devices) = (struct own_device){ "eth1", range("10.1.0.0/24") };
	s.director.table.v[0].direct = true;
	host_info_add_method(&s, &s.director.table.v[0].vs, method);
	for (size_t i = 0; i < firewall->n; i++)
		*vec_push(&s.foreign.rules) = firewall->rules[i];
	return s;
}

/* Before a move, doctor warns of each doubt. Frees s. */
static void expect_choice(struct host_info *s, const char *name, enum flags_choice expected)
{
	const enum flags_choice choice = firewall_choose_flags(s, AF_INET);

	if (choice != expected)
		fail_msg("%s: %d, not %d", name, choice, expected);
	if (choice == FLAGS_SHOWN && !firewall_may_limit_acks(&s->foreign))
		fail_msg("%s: the daemon would not look", name);
	assert_string_equal(warning_of(s), choice == FLAGS_SHOWN_IN_DOUBT ? "LimitOnNewPackets" : "");
}

static void expect_choices(const struct firewall *cases, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		struct host_info s = behind(&cases[i], FORWARD_ROUTE);

		expect_choice(&s, cases[i].name, cases[i].choice);
	}
}

static void the_flags_follow_the_state_that_passes(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "a rate limit", FLAGS_SHOWN, false, 1, { { DROP, NEW, LIMIT } } },
		{ "a limit that accepts", FLAGS_SHOWN, false, 2, { { PASS, NEW, LIMIT }, { DROP, NEW } } },
		{ "the same after a list of bad clients", FLAGS_SHOWN, false, 3,
		  { { DROP, VAGUE }, { PASS, NEW, LIMIT }, { DROP, NEW } } },
		{ "a limit for SYNs", FLAGS_EITHER, false, 1, { { DROP, NEW, LIMIT, .no_ack = true } } },
		{ "a limit for another port", FLAGS_EITHER, false, 1, { { DROP, NEW, LIMIT, PORT(22) } } },
		{ "a limit for all states", FLAGS_EITHER, false, 1, { { DROP, LIMIT } } },
		{ "a list of bad clients", FLAGS_EITHER, false, 1, { { DROP, VAGUE } } },
		{ "a limit before an open port", FLAGS_SHOWN, true, 2, { { DROP, NEW, LIMIT }, { PASS, PORT(80) } } },
		{ "a limit as the only opening", FLAGS_NEITHER, true, 1, { { PASS, NEW, LIMIT } } },
		{ "a limit, and no invalid packets", FLAGS_NEITHER, false, 2, { { DROP, INVALID }, { DROP, NEW, LIMIT } } },
		{ "a limit, and a closed device", FLAGS_NEITHER, false, 2, { { PASS, NEW, LIMIT }, { DROP, ON("eth0") } } },
		{ "a limit, and an inverted state", FLAGS_NEITHER, false, 2,
		  { { DROP, NEW, LIMIT }, { DROP, VAGUE, .vague_states = true } } },
		{ "invalid packets of one device", FLAGS_NEITHER, false, 2,
		  { { DROP, NEW, LIMIT }, { DROP, INVALID, ON("eth0") } } },
		{ "invalid packets of all but one device", FLAGS_NEITHER, false, 3,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80), ON("eth1") }, { DROP, INVALID } } },
		{ "invalid packets of all but one network", FLAGS_NEITHER, false, 2,
		  { { DROP, INVALID, NOT_FROM }, { DROP, NEW, LIMIT } } },
		{ "a chain for some clients, and for new packets", FLAGS_NEITHER, true, 4,
		  { { DROP, NEW, LIMIT }, { JUMP_ON, VAGUE }, { JUMP_ON, NEW }, { PASS, PORT(80), .chain = 1 } } },
		{ "invalid packets in the chain of one device", FLAGS_NEITHER, true, 4,
		  { { DROP, NEW, LIMIT }, { JUMP_ON, ON("eth0") }, { PASS, PORT(80) }, { DROP, INVALID, .chain = 1 } } },
		{ "the same after a rule for another device", FLAGS_NEITHER, true, 5,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80), ON("eth1") }, { JUMP_ON, ON("eth0") }, { PASS, PORT(80) },
		    { DROP, INVALID, .chain = 1 } } },
		{ "the same with one chain that accepts", FLAGS_NEITHER, true, 6,
		  { { DROP, NEW, LIMIT }, { JUMP_ON, VAGUE }, { .verdict = FOREIGN_JUMP, .to = 2, ON("eth0") }, { JUMP_ON },
		    { PASS, PORT(80), .chain = 1 }, { DROP, INVALID, .chain = 2 } } },
		{ "a chain that only logs invalid packets", FLAGS_SHOWN, false, 2,
		  { { JUMP_ON, INVALID }, { DROP, NEW, LIMIT } } },
		{ "a port that is open on one device", FLAGS_SHOWN_IN_DOUBT, true, 3,
		  { { PASS, NEW, ON("eth1") }, { DROP, NEW, NO_SYN }, { PASS, PORT(80), ON("eth0") } } },
		{ "another port for new packets", FLAGS_SHOWN, true, 3,
		  { { PASS, NEW, PORT(25) }, { DROP, NEW, NO_SYN }, { PASS, PORT(80) } } },
		{ "the port for new packets", FLAGS_HIDDEN, true, 2, { { PASS, NEW, PORT(80) }, { DROP, NEW, NO_SYN } } },
		{ "a last rule that drops", FLAGS_HIDDEN, false, 2, { { PASS, NEW, PORT(80) }, { DROP } } },
		{ "no invalid packets", FLAGS_HIDDEN, false, 1, { { DROP, INVALID } } },
		{ "a circle", FLAGS_SHOWN, false, 4,
		  { { DROP, NEW, LIMIT }, { JUMP_ON }, { JUMP_ON, .chain = 1 }, { JUMP_ON, .chain = 1 } } },
	};
	/* clang-format on */

	expect_choices(cases, ARRAY_SIZE(cases));
}

static void an_apparent_drop_of_invalid_packets_stalls_no_upgrade(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "no pick-ups, and the chain of another device", FLAGS_SHOWN_IN_DOUBT, true, 5,
		  { { JUMP_ON, ON("eth1") }, { DROP, NEW, NO_SYN }, { PASS, PORT(80) },
		    { DROP, INVALID, .chain = 1 }, { PASS, PORT(22), .chain = 1 } } },
		{ "a limit, and the chain of another device", FLAGS_SHOWN_IN_DOUBT, true, 4,
		  { { JUMP_ON, ON("eth1") }, { DROP, NEW, LIMIT }, { PASS, PORT(80) }, { DROP, INVALID, .chain = 1 } } },
		{ "a drop after the port's rule for the device", FLAGS_SHOWN_IN_DOUBT, false, 5,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80), ON("eth0") }, { JUMP_ON, ON("eth0") },
		    { DROP, INVALID, .chain = 1 }, { DROP, .chain = 1 } } },
		{ "a drop after the port's rule for a network", FLAGS_SHOWN_IN_DOUBT, true, 6,
		  { { DROP, NEW, NO_SYN }, { JUMP_ON, ON("eth0") }, { PASS, ON("eth1") },
		    { PASS, PORT(80), FROM, .chain = 1 }, { DROP, INVALID, .chain = 1 }, { DROP, .chain = 1 } } },
		{ "a drop for the sockets of one user", FLAGS_SHOWN_IN_DOUBT, true, 4,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80) }, { PASS, NEW, IN_OUTPUT }, { DROP, VAGUE, IN_OUTPUT } } },
		{ "new packets of administrators, and the port for a network", FLAGS_SHOWN_IN_DOUBT, true, 3,
		  { { PASS, NEW, FROM }, { DROP, NEW, NO_SYN }, { PASS, PORT(80), FROM } } },
		{ "a drop with an unknown condition", FLAGS_SHOWN_IN_DOUBT, false, 2,
		  { { DROP, INVALID, VAGUE }, { DROP, NEW, LIMIT } } },
		{ "an exception for invalid packets", FLAGS_SHOWN_IN_DOUBT, false, 3,
		  { { PASS, INVALID, VAGUE }, { DROP, INVALID }, { DROP, NEW, LIMIT } } },
		{ "the port for a set of addresses", FLAGS_SHOWN_IN_DOUBT, false, 3,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80), VAGUE }, { DROP, INVALID } } },
		{ "a limit after a drop of all other networks", FLAGS_SHOWN, false, 2,
		  { { DROP, NOT_FROM }, { DROP, NEW, LIMIT } } },
		{ "a limit for another device", FLAGS_SHOWN, false, 1, { { DROP, NEW, LIMIT_ON("eth1") } } },
	};
	/* clang-format on */

	expect_choices(cases, ARRAY_SIZE(cases));
}

static void an_opening_for_administrators_hides_no_drop(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "before a drop for most clients", FLAGS_NEITHER, true, 4,
		  { { PASS, FROM }, { DROP, INVALID, NOT_FROM }, { DROP, NEW, LIMIT }, { PASS, PORT(80) } } },
		{ "before the limit", FLAGS_NEITHER, false, 3,
		  { { PASS, PORT(80), VAGUE }, { DROP, INVALID }, { DROP, NEW, LIMIT } } },
		{ "for a set of sources", FLAGS_NEITHER, false, 3,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80), VAGUE, .from_set = true }, { DROP, INVALID } } },
		{ "after a limit that accepts", FLAGS_NEITHER, true, 2, { { PASS, NEW, LIMIT }, { PASS, PORT(80), FROM } } },
		{ "after the port's rule for a network", FLAGS_NEITHER, true, 3,
		  { { DROP, NEW, LIMIT }, { PASS, NEW, PORT(80), FROM }, { PASS, FROM } } },
		{ "before a drop of all other networks", FLAGS_NEITHER, true, 4,
		  { { PASS, FROM }, { DROP, NOT_FROM }, { DROP, NEW, LIMIT }, { PASS, NEW, PORT(80) } } },
	};
	/* clang-format on */

	expect_choices(cases, ARRAY_SIZE(cases));
}

static void a_tunnel_hides_the_state_from_the_hook_output(void **state)
{
	static const struct firewall firewall = {
		.n = 3, .rules = { { DROP, NEW, LIMIT }, { PASS, NEW, IN_OUTPUT }, { DROP, IN_OUTPUT } }
	};
	struct host_info routed = behind(&firewall, FORWARD_ROUTE), tunnelled = behind(&firewall, FORWARD_IPIP);

	expect_choice(&routed, "route", FLAGS_NEITHER);
	expect_choice(&tunnelled, "tunnel", FLAGS_SHOWN);
}

static void clients_may_use_another_device_than_the_uplink(void **state)
{
	/* clang-format off */
	static const struct {
		const char *network; /* of eth1 */
		struct firewall firewall;
	} cases[] = {
		{ "192.0.2.0/24", { "a limit for both", FLAGS_SHOWN_IN_DOUBT, false, 2,
				    { { DROP, INVALID, ON("eth0") }, { DROP, NEW, LIMIT } } } },
		{ "192.0.2.0/24", { "a limit for the uplink", FLAGS_NEITHER, false, 2,
				    { { DROP, INVALID, ON("eth0") }, { DROP, NEW, LIMIT_ON("eth0") } } } },
		{ "10.1.0.0/24", { "a closed uplink", FLAGS_NEITHER, true, 2,
				   { { DROP, NEW, LIMIT }, { PASS, NEW, PORT(80), ON("eth1") } } } },
	};
	/* clang-format on */

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s = behind(&cases[i].firewall, FORWARD_ROUTE);

		s.devices.v[1].network = range(cases[i].network);
		expect_choice(&s, cases[i].firewall.name, cases[i].firewall.choice);
	}
}

static void an_unrelated_notrack_rule_hides_no_rule_against_new_packets(void **state)
{
	/* clang-format off */
	static const struct {
		const char *name;
		bool shows, warns;
		size_t n;
		struct foreign_rule rules[2];
	} cases[] = {
		{ "on lo", true, true, 1, { { NOTRACK, IN_RAW, ON("lo"), .no_requests = true } } },
		{ "on another device", true, true, 1, { { NOTRACK, IN_RAW, ON("eth9") } } },
		{ "for a source port", true, true, 1, { { NOTRACK, IN_OUTPUT, VAGUE } } },
		{ "for the node's own requests", true, true, 1, { { NOTRACK, IN_OUTPUT, PORT(80) } } },
		{ "for SYNs", true, true, 1, { { NOTRACK, IN_RAW, PORT(80), VAGUE, .no_ack = true } } },
		{ "for the port on one device", true, false, 1, { { NOTRACK, IN_RAW, PORT(80), ON("eth1") } } },
		{ "after an exception", true, false, 2, { { PASS, IN_RAW, VAGUE }, { NOTRACK, IN_RAW } } },
		{ "for the port", false, false, 1, { { NOTRACK, IN_RAW, PORT(80) } } },
		{ "for all", false, false, 1, { { NOTRACK, IN_RAW } } },
	};
	/* clang-format on */
	static const struct firewall firewall = { .n = 1, .rules = { { DROP, NEW, NO_SYN } } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s = behind(&firewall, FORWARD_ROUTE);
		struct findings found = { 0 };

		for (size_t k = 0; k < cases[i].n; k++)
			*vec_push(&s.foreign.rules) = cases[i].rules[k];
		doctor_judge_pickups(&s, &found);
		if (found.rows.n != cases[i].warns)
			fail_msg("%s: %zu warnings", cases[i].name, found.rows.n);
		findings_fini(&found);
		expect_choice(&s, cases[i].name, cases[i].shows ? FLAGS_SHOWN : FLAGS_EITHER);
	}
}

static void a_drop_for_one_exit_is_uncertain(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "a drop at the uplink", FLAGS_SHOWN_IN_DOUBT, false, 2,
		  { { DROP, NEW, LIMIT }, { DROP, INVALID, OUT("eth0"), IN_OUTPUT } } },
		{ "all to the servers, and new packets to the uplink", FLAGS_SHOWN_IN_DOUBT, false, 4,
		  { { DROP, NEW, LIMIT }, { PASS, OUT("eth1"), IN_OUTPUT }, { PASS, NEW, OUT("eth0"), IN_OUTPUT },
		    { DROP, IN_OUTPUT } } },
		{ "all to the servers, and new packets anywhere", FLAGS_SHOWN_IN_DOUBT, false, 4,
		  { { DROP, NEW, LIMIT }, { PASS, OUT("eth1"), IN_OUTPUT }, { PASS, NEW, IN_OUTPUT }, { DROP, IN_OUTPUT } } },
		{ "only new packets at any exit", FLAGS_NEITHER, false, 3,
		  { { DROP, NEW, LIMIT }, { PASS, NEW, OUT("eth0"), IN_OUTPUT }, { DROP, IN_OUTPUT } } },
		{ "a drop at all exits but lo", FLAGS_NEITHER, false, 2,
		  { { DROP, NEW, LIMIT }, { DROP, INVALID, OUT("lo"), .exit.inverted = true, IN_OUTPUT } } },
		{ "no limit", FLAGS_HIDDEN, false, 1, { { DROP, INVALID, OUT("eth0"), IN_OUTPUT } } },
	};
	/* clang-format on */

	expect_choices(cases, ARRAY_SIZE(cases));
}

static void the_last_uncertain_accept_is_not_the_only_one(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "a set of addresses, then administrators", FLAGS_SHOWN_IN_DOUBT, true, 3,
		  { { DROP, NEW, LIMIT }, { PASS, VAGUE }, { PASS, NEW, FROM } } },
		{ "the port for two networks", FLAGS_SHOWN_IN_DOUBT, true, 3,
		  { { DROP, NEW, LIMIT }, { PASS, PORT(80), FROM }, { PASS, NEW, PORT(80), FROM } } },
		{ "the same after a drop", FLAGS_NEITHER, true, 4,
		  { { DROP, INVALID }, { DROP, NEW, LIMIT }, { PASS, PORT(80), FROM }, { PASS, NEW, PORT(80), FROM } } },
		{ "the same without a limit", FLAGS_HIDDEN, true, 2,
		  { { PASS, PORT(80), FROM }, { PASS, NEW, PORT(80), FROM } } },
	};
	/* clang-format on */

	expect_choices(cases, ARRAY_SIZE(cases));
}

static void an_unknown_rule_against_new_packets_stalls_no_upgrade(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "a drop after the rule for SYNs", FLAGS_SHOWN, false, 2, { { PASS, VAGUE, .no_ack = true }, { DROP, NEW } } },
		{ "a limit inside a set", FLAGS_SHOWN, true, 2, { { DROP, NEW, VAGUE }, { PASS, PORT(80) } } },
		{ "the same in a chain", FLAGS_SHOWN, false, 2, { { JUMP_ON, NEW }, { DROP, VAGUE, .chain = 1 } } },
		{ "an entry in a list of bad clients", FLAGS_SHOWN, true, 3,
		  { { DROP, VAGUE }, { .verdict = FOREIGN_MARK, NEW, VAGUE }, { PASS, PORT(80) } } },
		{ "only SYNs and invalid packets", FLAGS_SHOWN, true, 2, { { PASS, VAGUE, .no_ack = true }, { PASS, INVALID } } },
		{ "a mark that may open the port", FLAGS_SHOWN_IN_DOUBT, true, 2,
		  { { .verdict = FOREIGN_MARK, .mark = 1, NEW }, { PASS, VAGUE, .needs_mark = true } } },
		{ "the same beside a limit", FLAGS_SHOWN_IN_DOUBT, true, 3,
		  { { DROP, NEW, LIMIT }, { .verdict = FOREIGN_MARK, .mark = 1, NEW }, { PASS, VAGUE, .needs_mark = true } } },
		{ "beside a set of states that is not read", FLAGS_HIDDEN, true, 2,
		  { { DROP, NEW, VAGUE }, { PASS, PORT(80), VAGUE, .vague_states = true } } },
		{ "a trusted device with the default route", FLAGS_EITHER, true, 4,
		  { { PASS, ON("eth0") }, { DROP, INVALID }, { DROP, FROM }, { PASS, PORT(80) } } },
		{ "a drop of invalid packets from the servers", FLAGS_SHOWN_IN_DOUBT, true, 3,
		  { { DROP, NEW, VAGUE }, { DROP, INVALID, ON("eth1") }, { PASS, PORT(80) } } },
		{ "a plain accept", FLAGS_EITHER, false, 1, { { PASS, NEW, PORT(80) } } },
		{ "a chain that only logs", FLAGS_EITHER, false, 1, { { JUMP_ON, NEW } } },
		{ "another port", FLAGS_EITHER, false, 1, { { DROP, NEW, VAGUE, PORT(22) } } },
		{ "beside a drop of invalid packets", FLAGS_HIDDEN, false, 2, { { DROP, NEW, VAGUE }, { DROP, INVALID } } },
		{ "beside an uncertain one", FLAGS_HIDDEN, false, 2, { { DROP, NEW, VAGUE }, { DROP, INVALID, VAGUE } } },
	};
	/* clang-format on */

	expect_choices(cases, ARRAY_SIZE(cases));
}

static void many_services_and_rules_hide_no_limit(void **state)
{
	/* clang-format off */
	static const struct firewall cases[] = {
		{ "a limit for the last Service", FLAGS_SHOWN_IN_DOUBT, false, 1, { { DROP, NEW, LIMIT, PORT(443) } } },
		{ "the same in a chain for all", FLAGS_SHOWN_IN_DOUBT, false, 2,
		  { { JUMP_ON, NEW }, { DROP, LIMIT, PORT(443), .chain = 1 } } },
		{ "a drop for the last one", FLAGS_NEITHER, false, 2,
		  { { DROP, NEW, LIMIT, PORT(443) }, { DROP, INVALID, PORT(443) } } },
		{ "a drop for all", FLAGS_HIDDEN, false, 3,
		  { { DROP, INVALID }, { JUMP_ON, NEW }, { DROP, LIMIT, PORT(443), .chain = 1 } } },
		{ "a list of bad clients, and no limit", FLAGS_HIDDEN, false, 3,
		  { { DROP, INVALID, VAGUE }, { DROP, NEW, VAGUE }, { DROP, NEW, LIMIT, PORT(22) } } },
		{ "a limit for no Service", FLAGS_EITHER, false, 1, { { DROP, NEW, LIMIT, PORT(22) } } },
		{ "a limit for all states", FLAGS_EITHER, false, 1, { { DROP, LIMIT } } },
	};
	/* clang-format on */
	const struct vs_key last = vs_of("192.0.2.10:443/tcp");

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct host_info s = behind(&(struct firewall){ .n = 0 }, FORWARD_ROUTE);
		struct vs_key other = last;

		for (int k = 0; k < 2000; k++)
			*vec_push(&s.foreign.rules) = (struct foreign_rule){ DROP, FROM };
		for (size_t k = 0; k < cases[i].n; k++)
			*vec_push(&s.foreign.rules) = cases[i].rules[k];
		for (other.port = 1000; other.port < 1400; other.port++)
			host_info_add_method(&s, &other, FORWARD_ROUTE);
		host_info_add_method(&s, &last, FORWARD_ROUTE);
		expect_choice(&s, cases[i].name, cases[i].choice);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(rules_that_will_masquerade_clients),
		cmocka_unit_test(a_rule_that_changes_nothing_gets_no_warning),
		cmocka_unit_test(many_connections_need_room),
		cmocka_unit_test(direct_routing_for_all_ports_minds_a_masquerade_rule),
		cmocka_unit_test(a_rule_against_pickups_and_those_before_it),
		cmocka_unit_test(the_flags_follow_the_state_that_passes),
		cmocka_unit_test(an_apparent_drop_of_invalid_packets_stalls_no_upgrade),
		cmocka_unit_test(an_opening_for_administrators_hides_no_drop),
		cmocka_unit_test(a_tunnel_hides_the_state_from_the_hook_output),
		cmocka_unit_test(clients_may_use_another_device_than_the_uplink),
		cmocka_unit_test(an_unrelated_notrack_rule_hides_no_rule_against_new_packets),
		cmocka_unit_test(a_drop_for_one_exit_is_uncertain),
		cmocka_unit_test(the_last_uncertain_accept_is_not_the_only_one),
		cmocka_unit_test(an_unknown_rule_against_new_packets_stalls_no_upgrade),
		cmocka_unit_test(many_services_and_rules_hide_no_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
