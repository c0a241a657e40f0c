/* Which Services another program's packet filter closes. test/vm/cases/vm_firewall.c compares that with the kernel. */
#include "core/doctor/firewall_eval.h"

#include "base/text.h"
#include "core/doctor/doctor.h"
#include "test/unit/support/unit.h"

#include <string.h>

#define CHAINS 4
#define PORTS 3

/* Chain 0 is at the hook input. */
static struct host_info host_info_of(bool drops, const char *service)
{
	struct host_info s = { .net_admin = true };

	for (int i = 0; i < CHAINS; i++)
		*vec_push(&s.foreign.chains) = (struct foreign_chain){
			.family = "ip", .table = xstrdup("fw"), .name = xfmt("c%d", i), .hook = i ? HOOK_NONE : HOOK_INPUT, .drops = !i && drops,
		};
	*vec_push(&s.services) = vs_of(service);
	return s;
}

static void add_random_rule(struct foreign *foreign, uint32_t chain, bool vague, unsigned *seed)
{
	static const enum foreign_verdict verdicts[] = { FOREIGN_ACCEPT, FOREIGN_DROP, FOREIGN_RETURN, FOREIGN_JUMP, FOREIGN_JUMP };
	static const unsigned states[] = { 0, 0, CT_NEW, CT_ESTABLISHED };
	struct foreign_rule rule = { .chain = chain, .verdict = verdicts[rand_r(seed) % (chain + 1 < CHAINS ? 5 : 3)] };

	rule.states = states[rand_r(seed) % 4];
	rule.vague = vague && rand_r(seed) % 2;
	rule.goal.port_from = rule.goal.port_to = (uint16_t)(rand_r(seed) % PORTS);
	if (rule.verdict == FOREIGN_JUMP) {
		rule.to = chain + 1 + (uint32_t)rand_r(seed) % (CHAINS - 1 - chain);
		rule.is_goto = rand_r(seed) % 3 == 0;
	}
	*vec_push(&foreign->rules) = rule;
}

/* One packet to port 1. matches: a bit for each vague rule. */
static enum foreign_verdict verdict_of(const struct foreign *foreign, uint32_t chain, unsigned matches)
{
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		enum foreign_verdict verdict;

		if (rule->chain != chain || rule->states == CT_ESTABLISHED || rule->goal.port_to > 1 || (rule->vague && !(matches >> i & 1)))
			continue;
		if (rule->verdict != FOREIGN_JUMP)
			return rule->verdict;
		verdict = verdict_of(foreign, rule->to, matches);
		if (verdict != FOREIGN_RETURN || rule->is_goto)
			return verdict;
	}
	return FOREIGN_RETURN;
}

/* No packet reaches a closed Service. If all rules are understood, each packet reaches the others. */
static void random_rules(void **state)
{
	for (unsigned round = 0; round < 20000; round++) {
		const bool drops = round & 1, vague = round & 2;
		struct host_info s = host_info_of(drops, "10.96.0.1:1/tcp");
		unsigned seed = round;
		bool closed;

		for (uint32_t chain = 0; chain < CHAINS; chain++)
			for (int n = rand_r(&seed) % 5; n > 0; n--)
				add_random_rule(&s.foreign, chain, vague, &seed);
		closed = firewall_find_closed(&s, 0).first;
		for (int i = 0; i < 16; i++) {
			const enum foreign_verdict verdict = verdict_of(&s.foreign, 0, (unsigned)rand_r(&seed));
			const bool dropped = verdict == FOREIGN_DROP || (verdict == FOREIGN_RETURN && drops);

			if (closed != dropped && (closed || !vague))
				fail_msg("round %u: closed %d, dropped %d", round, closed, dropped);
		}
		host_info_fini(&s);
	}
}

static void which_service_is_named(void **state)
{
	struct host_info s = host_info_of(true, "127.0.0.1:80/tcp");

	*vec_push(&s.services) = vs_of("10.0.0.1:30080/tcp");
	*vec_push(&s.services) = vs_of("[fd00::1]:80/tcp");
	assert_null(firewall_find_closed(&s, 0).first);
	*vec_push(&s.services) = vs_of("10.96.0.3:80/tcp");
	assert_ptr_equal(firewall_find_closed(&s, 0).first, &s.services.v[3]);
	assert_false(firewall_find_closed(&s, 0).more);
	*vec_push(&s.services) = vs_of("10.96.0.2:80/tcp");
	*vec_push(&s.services) = vs_of("10.96.0.1:80/tcp");
	assert_ptr_equal(firewall_find_closed(&s, 0).first, &s.services.v[5]);
	assert_true(firewall_find_closed(&s, 0).more);
	host_info_fini(&s);
}

/* Rules that change while they are read may seem to do that. */
static void jumps_in_a_circle(void **state)
{
	struct host_info s = host_info_of(true, "10.96.0.1:80/tcp");

	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 0, .to = 1, .verdict = FOREIGN_JUMP };
	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 1, .to = 0, .verdict = FOREIGN_JUMP };
	assert_null(firewall_find_closed(&s, 0).first);
	host_info_fini(&s);
}

#define RICH_RULE "--add-rich-rule='rule family=ipv4 destination address=10.96.0.1 port port=53 protocol=udp accept'"

static void the_owner_of_the_firewall_opens_it(void **state)
{
	struct host_info s = host_info_of(true, "10.96.0.1:53/udp");
	CLEANUP(free_p) char *ufw = NULL, *firewalld = NULL;

	*vec_push(&s.foreign.chains) = (struct foreign_chain){ .family = "ip", .table = xstrdup("fw"), .name = xstrdup("ufw-before-input") };
	*vec_push(&s.foreign.chains) = (struct foreign_chain){ .family = "inet", .table = xstrdup("firewalld"), .name = xstrdup("filter_INPUT") };
	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .to = CHAINS, .verdict = FOREIGN_JUMP };
	ufw = firewall_opening(&s.foreign, 0, s.services.v);
	firewalld = firewall_opening(&s.foreign, CHAINS + 1, s.services.v);
	assert_string_equal(ufw, "ufw prepend allow to 10.96.0.1 port 53 proto udp");
	assert_string_equal(firewalld, "firewall-cmd " RICH_RULE " && firewall-cmd --permanent " RICH_RULE);
	host_info_fini(&s);
}

static void rename_chain(struct host_info *s, size_t chain, const char *name)
{
	free(s->foreign.chains.v[chain].name);
	s->foreign.chains.v[chain].name = xstrdup(name);
}

/* It has a rule for the health check ports of Services. */
static void what_kube_proxy_accepts_opens_nothing(void **state)
{
	struct host_info s = host_info_of(true, "10.96.0.1:80/tcp");

	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 0, .to = 1, .verdict = FOREIGN_JUMP };
	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 1, .verdict = FOREIGN_ACCEPT, .vague = true };
	assert_null(firewall_find_closed(&s, 0).first);
	rename_chain(&s, 1, "KUBE-NODE-PORT");
	assert_non_null(firewall_find_closed(&s, 0).first);
	host_info_fini(&s);
}

static void one_finding_for_all_rules_that_drop_what_is_invalid(void **state)
{
	struct host_info s = host_info_of(false, "10.96.0.1:80/tcp");
	struct findings before = { 0 }, after = { 0 };

	s.foreign.chains.v[0].hook = HOOK_FORWARD;
	for (uint64_t i = 0; i < 6; i++) /* each rule has a set of two elements */
		*vec_push(&s.foreign.rules) =
			(struct foreign_rule){ .handle = i / 2, .verdict = FOREIGN_DROP, .states = CT_INVALID };
	doctor_judge_foreign(&s, &before);
	assert_int_equal(before.rows.n, 1);
	assert_non_null(strstr(before.rows.v[0].found, "; 3 rules do so"));
	s.texts[TEXT_BE_LIBERAL] = xstrdup("1");
	doctor_judge_foreign(&s, &after);
	assert_int_equal(after.rows.n, 1);
	assert_int_equal(after.rows.v[0].level, DOCTOR_OK);
	findings_fini(&before);
	findings_fini(&after);
	host_info_fini(&s);
}

/* As verdict_of(), for a destination of this type. */
static bool is_dropped_as(struct foreign *foreign, enum address_type type, unsigned matches)
{
	enum foreign_verdict verdict;

	for (size_t i = 0; i < foreign->rules.n; i++)
		if (foreign->rules.v[i].not_types & type)
			matches &= ~(1u << i);
		else if (foreign->rules.v[i].only_type)
			matches |= 1u << i;
	verdict = verdict_of(foreign, 0, matches);
	return verdict == FOREIGN_DROP || (verdict == FOREIGN_RETURN && foreign->chains.v[0].drops);
}

/* A certain finding is true. If all rules are understood, there is one whenever only a local address is reached. */
static void random_rules_with_types(void **state)
{
	for (unsigned round = 0; round < 20000; round++) {
		const bool vague = round & 2;
		struct host_info s = host_info_of(round & 1, "203.0.113.1:1/tcp");
		unsigned seed = round;
		struct not_local found;

		for (uint32_t chain = 0; chain < CHAINS; chain++)
			for (int n = rand_r(&seed) % 5; n > 0; n--)
				add_random_rule(&s.foreign, chain, vague, &seed);
		for (size_t i = 0; i < s.foreign.rules.n; i++) {
			struct foreign_rule *rule = &s.foreign.rules.v[i];

			rule->not_types = (uint8_t)(rand_r(&seed) % 3);
			rule->only_type = rule->not_types && !rule->vague;
			rule->vague = rule->vague || rule->not_types;
		}
		found = firewall_find_not_local(&s, 0, NULL);
		for (int i = 0; i < 16; i++) {
			const unsigned matches = (unsigned)rand_r(&seed);
			const bool dropped = is_dropped_as(&s.foreign, TYPE_NOT_LOCAL, matches);

			if (found.first && (found.certain ? !dropped : !vague))
				fail_msg("round %u: a false finding", round);
			if (!found.first && !vague && dropped && !is_dropped_as(&s.foreign, TYPE_LOCAL, matches))
				fail_msg("round %u: no finding", round);
		}
		host_info_fini(&s);
	}
}

/* Finishes the survey. */
static void expect_steered(struct host_info *s, enum doctor_level level)
{
	struct findings found = { 0 };

	doctor_judge_steered(s, &found);
	assert_int_equal(found.rows.n, level != DOCTOR_OK);
	if (found.rows.n) {
		assert_int_equal(found.rows.v[0].level, level);
		assert_string_equal(found.rows.v[0].entry, "ip fw ufw-not-local handle 7");
		assert_non_null(strstr(found.rows.v[0].found, "203.0.113.1:80/tcp, because"));
		assert_non_null(strstr(found.rows.v[0].advice, "`-I ufw-not-local -d 203.0.113.1 -j RETURN`"));
	}
	findings_fini(&found);
	host_info_fini(s);
}

/* first: a rule of the base chain. */
static struct host_info like_ufw(struct foreign_rule first)
{
	struct host_info s = host_info_of(false, "10.96.0.1:80/tcp");

	*vec_push(&s.services) = vs_of("203.0.113.1:80/tcp");
	ips_set(&s.not_local, &s.services.v[1].ip, true);
	rename_chain(&s, 1, "ufw-not-local");
	*vec_push(&s.foreign.rules) = first;
	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .to = 1, .verdict = FOREIGN_JUMP };
	*vec_push(&s.foreign.rules) = (struct foreign_rule){
		.chain = 1, .verdict = FOREIGN_RETURN, .vague = true, .only_type = true, .not_types = TYPE_NOT_LOCAL,
	};
	*vec_push(&s.foreign.rules) = (struct foreign_rule){ .chain = 1, .handle = 7, .verdict = FOREIGN_DROP };
	return s;
}

static void a_firewall_drops_what_is_not_local(void **state)
{
	const struct foreign_rule known = { .verdict = FOREIGN_ACCEPT, .states = CT_ESTABLISHED };
	struct foreign_rule some = { .verdict = FOREIGN_ACCEPT, .vague = true };
	struct host_info s = like_ufw(known);

	assert_true(doctor_needs_services(&s.foreign));
	expect_steered(&s, DOCTOR_PROBLEM);
	s = like_ufw(known);
	s.not_local.list.n = 0;
	expect_steered(&s, DOCTOR_OK);
	s = like_ufw(known);
	s.client_here = true;
	expect_steered(&s, DOCTOR_OK);
	s = like_ufw(known);
	s.foreign.chains.v[0].priority = -150; /* it sees the anchor */
	expect_steered(&s, DOCTOR_OK);
	s = like_ufw(some);
	expect_steered(&s, DOCTOR_WARNING);
	assert_int_equal(cidr_parse("203.0.113.0/24", &some.goal.to), 0);
	s = like_ufw(some);
	expect_steered(&s, DOCTOR_OK);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(random_rules),
		cmocka_unit_test(random_rules_with_types),
		cmocka_unit_test(a_firewall_drops_what_is_not_local),
		cmocka_unit_test(which_service_is_named),
		cmocka_unit_test(jumps_in_a_circle),
		cmocka_unit_test(what_kube_proxy_accepts_opens_nothing),
		cmocka_unit_test(one_finding_for_all_rules_that_drop_what_is_invalid),
		cmocka_unit_test(the_owner_of_the_firewall_opens_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
