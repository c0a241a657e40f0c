/* Packet filters of other programs, read from messages as the kernel sends them: native rules
 * and rules of iptables-nft. */
#include "kernel/inspect/nft.h"

#include "kernel/filter/expr.h"
#include "test/unit/support/unit.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

/* Answers a dump of chains, rules or elements with prepared messages. */
struct kernel_side {
	struct nl_batch chains, rules, elements, generation;
	unsigned dumps;
	const struct nl_batch *answer;
	uint32_t seq;
	bool ended;
	struct nl_sock nl;
};

static ssize_t side_send(void *ctx, const void *p, size_t n)
{
	const struct nlmsghdr *nlh = p;
	struct kernel_side *k = ctx;

	switch (nlh->nlmsg_type & 0xff) {
	case NFT_MSG_GETCHAIN:
		k->answer = &k->chains;
		break;
	case NFT_MSG_GETRULE:
		k->answer = &k->rules;
		break;
	case NFT_MSG_GETSETELEM:
		k->answer = &k->elements;
		break;
	case NFT_MSG_GETGEN:
		k->answer = &k->generation;
		break;
	default:
		fail_msg("an unknown question: %u", nlh->nlmsg_type);
	}
	k->seq = nlh->nlmsg_seq;
	k->dumps += k->answer != &k->generation;
	return (ssize_t)n;
}

static ssize_t side_recv(void *ctx, void *p, size_t n, bool wait, struct nl_from *ret_from)
{
	struct kernel_side *k = ctx;
	struct nlmsghdr *nlh = p;
	int left = (int)k->answer->n;
	char *end = (char *)p + k->answer->n;

	assert_true(k->answer->n + 64 < n);
	if (k->answer->n)
		memcpy(p, k->answer->p, k->answer->n);
	for (; left && mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left))
		nlh->nlmsg_seq = k->seq;
	nlh = mnl_nlmsg_put_header(end);
	nlh->nlmsg_type = NLMSG_DONE;
	nlh->nlmsg_seq = k->seq;
	*(int *)mnl_nlmsg_put_extra_header(nlh, sizeof(int)) = 0;
	*ret_from = (struct nl_from){ 0 };
	return (ssize_t)(k->answer->n + nlh->nlmsg_len);
}

static int setup(void **state)
{
	struct kernel_side *k = xzalloc(sizeof(*k));
	const struct nl_io io = { side_send, side_recv, k };

	nl_open_io(&k->nl, &io);
	*state = k;
	return 0;
}

static int teardown(void **state)
{
	struct kernel_side *k = *state;

	nl_close(&k->nl);
	nl_batch_fini(&k->chains);
	nl_batch_fini(&k->rules);
	nl_batch_fini(&k->elements);
	nl_batch_fini(&k->generation);
	free(k);
	return 0;
}

static struct nlmsghdr *put(struct nl_batch *batch, uint8_t type, uint8_t family)
{
	struct nlmsghdr *nlh = filter_put(batch, type, 0, 2048);

	((struct nfgenmsg *)mnl_nlmsg_get_payload(nlh))->nfgen_family = family;
	return nlh;
}

/* hook < 0: not a base chain. */
static void put_chain(struct kernel_side *k, uint8_t family, const char *table, const char *name, int hook, int policy)
{
	struct nlmsghdr *nlh = put(&k->chains, NFT_MSG_NEWCHAIN, family);

	mnl_attr_put_strz(nlh, NFTA_CHAIN_TABLE, table);
	mnl_attr_put_strz(nlh, NFTA_CHAIN_NAME, name);
	if (hook >= 0) {
		struct nlattr *nest = mnl_attr_nest_start(nlh, NFTA_CHAIN_HOOK);

		nl_put_be32(nlh, NFTA_HOOK_HOOKNUM, (uint32_t)hook);
		nl_put_be32(nlh, NFTA_HOOK_PRIORITY, (uint32_t)-5);
		mnl_attr_nest_end(nlh, nest);
		nl_put_be32(nlh, NFTA_CHAIN_POLICY, (uint32_t)policy);
	}
	nl_batch_end(&k->chains, nlh);
}

static void chains_as_they_are_told(void **state)
{
	struct kernel_side *k = *state;
	struct foreign foreign = { 0 };
	struct err err;

	put_chain(k, NFPROTO_IPV4, "filter", "FORWARD", NF_INET_FORWARD, NF_DROP);
	put_chain(k, NFPROTO_INET, "sluice", "guard", -1, 0);         /* sluice's own */
	put_chain(k, NFPROTO_BRIDGE, "filter", "FORWARD", NF_INET_FORWARD, NF_DROP);
	put_chain(k, NFPROTO_IPV6, "sluice", "x", NF_INET_PRE_ROUTING, NF_ACCEPT);
	put_chain(k, NFPROTO_IPV4, "filter", "DOCKER", -1, 0);
	assert_int_equal(foreign_read(&k->nl, &foreign, &err), 0);
	assert_int_equal(foreign.chains.n, 3);
	assert_string_equal(foreign.chains.v[0].name, "DOCKER");
	assert_int_equal(foreign.chains.v[0].hook, HOOK_NONE);
	assert_string_equal(foreign.chains.v[1].family, "ip");
	assert_string_equal(foreign.chains.v[1].table, "filter");
	assert_int_equal(foreign.chains.v[1].hook, HOOK_FORWARD);
	assert_int_equal(foreign.chains.v[1].priority, -5);
	assert_true(foreign.chains.v[1].drops);
	assert_string_equal(foreign.chains.v[2].family, "ip6");
	assert_int_equal(foreign.chains.v[2].hook, HOOK_PREROUTING);
	foreign_fini(&foreign);
}

/* The parts of rules. */
static void ct_state(struct nlmsghdr *nlh)
{
	struct expr e = expr_start(nlh, "ct");

	nl_put_be32(nlh, NFTA_CT_DREG, NFT_REG_1);
	nl_put_be32(nlh, NFTA_CT_KEY, NFT_CT_STATE);
	expr_end(nlh, e);
}

static void ct_is(struct nlmsghdr *nlh, uint32_t states, uint32_t op)
{
	const uint32_t zero = 0;

	ct_state(nlh);
	expr_bits(nlh, NFT_REG_1, &states, NULL, sizeof(states));
	expr_cmp(nlh, op, &zero, sizeof(zero));
}

static void drop(struct nlmsghdr *nlh) { expr_verdict(nlh, NF_DROP, NULL); }
static void jump(struct nlmsghdr *nlh) { expr_verdict(nlh, NFT_JUMP, "b"); }
static void jump_nowhere(struct nlmsghdr *nlh) { expr_verdict(nlh, NFT_GOTO, "gone"); }
static void only_counts(struct nlmsghdr *nlh) { expr_counter(nlh); }
static void returns(struct nlmsghdr *nlh) { expr_verdict(nlh, NFT_RETURN, NULL); }
static void rejects(struct nlmsghdr *nlh) { expr_reject(nlh, NFT_REJECT_ICMPX_UNREACH, NFT_REJECT_ICMPX_PORT_UNREACH); }

static void drop_invalid(struct nlmsghdr *nlh)
{
	ct_is(nlh, CT_INVALID, NFT_CMP_NEQ);
	expr_counter(nlh);
	drop(nlh);
}

static void drop_not_invalid(struct nlmsghdr *nlh)
{
	ct_is(nlh, CT_INVALID, NFT_CMP_EQ);
	drop(nlh);
}

static void accept_known_on_one_device(struct nlmsghdr *nlh)
{
	const uint32_t index = 3;

	expr_meta(nlh, NFT_META_IIF, NFT_REG_1);
	expr_cmp(nlh, NFT_CMP_EQ, &index, sizeof(index));
	ct_is(nlh, CT_ESTABLISHED | CT_RELATED, NFT_CMP_NEQ);
	expr_verdict(nlh, NF_ACCEPT, NULL);
}

static void drop_some_mark(struct nlmsghdr *nlh)
{
	const uint32_t one = 1;

	ct_state(nlh);
	expr_meta(nlh, NFT_META_MARK, NFT_REG_1); /* in the place of the state */
	expr_cmp(nlh, NFT_CMP_EQ, &one, sizeof(one));
	drop(nlh);
}

static void match(struct nlmsghdr *nlh, const char *name, uint32_t rev, const void *info, size_t n)
{
	struct expr e = expr_start(nlh, "match");

	mnl_attr_put_strz(nlh, NFTA_MATCH_NAME, name);
	nl_put_be32(nlh, NFTA_MATCH_REV, rev);
	mnl_attr_put(nlh, NFTA_MATCH_INFO, n, info);
	expr_end(nlh, e);
}

/* -m comment --comment x -m conntrack --ctstate INVALID -j DROP */
static void iptables_invalid(struct nlmsghdr *nlh)
{
	const struct xt_conntrack_mtinfo3 info = { .match_flags = XT_CONNTRACK_STATE, .state_mask = XT_CONNTRACK_STATE_INVALID };

	match(nlh, "comment", 0, "x", 2);
	match(nlh, "conntrack", 3, &info, sizeof(info));
	drop(nlh);
}

/* -m conntrack ! --ctstate INVALID -j REJECT */
static void iptables_not_invalid(struct nlmsghdr *nlh)
{
	const struct xt_conntrack_mtinfo3 info = {
		.match_flags = XT_CONNTRACK_STATE, .invert_flags = XT_CONNTRACK_STATE, .state_mask = XT_CONNTRACK_STATE_INVALID,
	};
	struct expr e;

	match(nlh, "conntrack", 3, &info, sizeof(info));
	e = expr_start(nlh, "target");
	mnl_attr_put_strz(nlh, NFTA_TARGET_NAME, "REJECT");
	expr_end(nlh, e);
}

static void iptables_physdev(struct nlmsghdr *nlh)
{
	match(nlh, "physdev", 0, "", 1);
	drop(nlh);
}

static void lookup(struct nlmsghdr *nlh, bool verdict)
{
	struct expr e = expr_start(nlh, "lookup");

	mnl_attr_put_strz(nlh, NFTA_LOOKUP_SET, "__set0");
	nl_put_be32(nlh, NFTA_LOOKUP_SREG, NFT_REG_1);
	if (verdict)
		nl_put_be32(nlh, NFTA_LOOKUP_DREG, NFT_REG_VERDICT);
	expr_end(nlh, e);
}

static void drop_set(struct nlmsghdr *nlh)
{
	ct_state(nlh);
	lookup(nlh, false);
	drop(nlh);
}

static void map(struct nlmsghdr *nlh)
{
	ct_state(nlh);
	lookup(nlh, true);
}

static void map_of_devices(struct nlmsghdr *nlh)
{
	expr_meta(nlh, NFT_META_IIF, NFT_REG_1);
	lookup(nlh, true);
}

static void put_rule(struct kernel_side *k, const char *chain, void (*expressions)(struct nlmsghdr *nlh))
{
	struct nlmsghdr *nlh = put(&k->rules, NFT_MSG_NEWRULE, NFPROTO_INET);
	struct nlattr *list;

	mnl_attr_put_strz(nlh, NFTA_RULE_TABLE, "t");
	mnl_attr_put_strz(nlh, NFTA_RULE_CHAIN, chain);
	mnl_attr_put_u64(nlh, NFTA_RULE_HANDLE, htobe64(77));
	list = mnl_attr_nest_start(nlh, NFTA_RULE_EXPRESSIONS);
	expressions(nlh);
	mnl_attr_nest_end(nlh, list);
	nl_batch_end(&k->rules, nlh);
}

/* Two states with verdicts, for a map. */
static void put_elements(struct kernel_side *k)
{
	static const uint32_t states[] = { CT_INVALID, CT_ESTABLISHED };
	struct nlmsghdr *nlh = put(&k->elements, NFT_MSG_NEWSETELEM, NFPROTO_INET);
	struct nlattr *list = mnl_attr_nest_start(nlh, NFTA_SET_ELEM_LIST_ELEMENTS);

	for (size_t i = 0; i < ARRAY_SIZE(states); i++) {
		struct nlattr *elem = mnl_attr_nest_start(nlh, NFTA_LIST_ELEM), *data, *verdict;

		filter_put_value(nlh, NFTA_SET_ELEM_KEY, &states[i], sizeof(states[i]));
		data = mnl_attr_nest_start(nlh, NFTA_SET_ELEM_DATA);
		verdict = mnl_attr_nest_start(nlh, NFTA_DATA_VERDICT);
		nl_put_be32(nlh, NFTA_VERDICT_CODE, states[i] == CT_INVALID ? NF_DROP : NF_ACCEPT);
		mnl_attr_nest_end(nlh, verdict);
		mnl_attr_nest_end(nlh, data);
		mnl_attr_nest_end(nlh, elem);
	}
	mnl_attr_nest_end(nlh, list);
	nl_batch_end(&k->elements, nlh);
}

static void rules_as_they_are_told(void **state)
{
	static const struct {
		const char *name;
		void (*expressions)(struct nlmsghdr *nlh);
		size_t n;
		enum foreign_verdict verdict; /* of the first */
		unsigned states;
		bool vague;
	} cases[] = {
		{ "drop", drop, 1, FOREIGN_DROP, 0, false },
		{ "reject", rejects, 1, FOREIGN_DROP, 0, false },
		{ "counter", only_counts, 0, 0, 0, false },
		{ "return", returns, 1, FOREIGN_RETURN, 0, false },
		{ "jump", jump, 1, FOREIGN_JUMP, 0, false },
		{ "jump to a chain that went", jump_nowhere, 0, 0, 0, false },
		{ "invalid", drop_invalid, 1, FOREIGN_DROP, CT_INVALID, false },
		{ "not invalid", drop_not_invalid, 1, FOREIGN_DROP, 0, true },
		{ "known, one device", accept_known_on_one_device, 1, FOREIGN_ACCEPT, CT_ESTABLISHED | CT_RELATED, true },
		{ "mark", drop_some_mark, 1, FOREIGN_DROP, 0, true },
		{ "iptables, invalid", iptables_invalid, 1, FOREIGN_DROP, CT_INVALID, false },
		{ "iptables, not invalid", iptables_not_invalid, 1, FOREIGN_DROP, 0, true },
		{ "iptables, another match", iptables_physdev, 1, FOREIGN_DROP, 0, true },
		{ "a set of states", drop_set, 1, FOREIGN_DROP, CT_INVALID | CT_ESTABLISHED, false },
		{ "a map of states", map, 2, FOREIGN_DROP, CT_INVALID, false },
		{ "a map of devices", map_of_devices, 3, FOREIGN_DROP, 0, true },
	};
	struct kernel_side *k = *state;

	put_chain(k, NFPROTO_INET, "t", "b", -1, 0);
	put_chain(k, NFPROTO_INET, "t", "a", NF_INET_FORWARD, NF_ACCEPT);
	put_elements(k);
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct foreign foreign = { 0 };
		const struct foreign_rule *rule;
		struct err err = { "" };

		k->rules.n = k->rules.count = 0;
		put_rule(k, "a", cases[i].expressions);
		if (foreign_read(&k->nl, &foreign, &err) < 0)
			fail_msg("%s: %s", cases[i].name, err.text);
		rule = foreign.rules.v;
		if (foreign.rules.n != cases[i].n)
			fail_msg("%s: %zu rules", cases[i].name, foreign.rules.n);
		if (cases[i].n && (rule->verdict != cases[i].verdict || rule->states != cases[i].states || rule->vague != cases[i].vague))
			fail_msg("%s: verdict %d states %u vague %d", cases[i].name, rule->verdict, rule->states, rule->vague);
		if (cases[i].n) {
			assert_int_equal(rule->handle, 77);
			assert_int_equal(rule->chain, 0);
			assert_int_equal(rule->to, rule->verdict == FOREIGN_JUMP);
		}
		foreign_fini(&foreign);
	}
}

static void to_address(struct nlmsghdr *nlh, uint32_t offset, const char *address, uint32_t n)
{
	struct ip ip;

	assert_int_equal(ip_parse(address, &ip), 0);
	expr_payload(nlh, NFT_PAYLOAD_NETWORK_HEADER, offset, n, NFT_REG_1);
	expr_cmp(nlh, NFT_CMP_EQ, ip.bytes, n);
}

static void to_port(struct nlmsghdr *nlh, uint32_t op, uint16_t port)
{
	const uint16_t port_be = htons(port);

	expr_payload(nlh, NFT_PAYLOAD_TRANSPORT_HEADER, 2, sizeof(port_be), NFT_REG_1);
	expr_cmp(nlh, op, &port_be, sizeof(port_be));
}

/* Without data, as the kernel shows them. */
static void bare(struct nlmsghdr *nlh, const char *name)
{
	struct nlattr *elem = mnl_attr_nest_start(nlh, NFTA_LIST_ELEM);

	mnl_attr_put_strz(nlh, NFTA_EXPR_NAME, name);
	mnl_attr_nest_end(nlh, elem);
}

static void target(struct nlmsghdr *nlh, const char *name, uint16_t flags)
{
	struct expr e = expr_start(nlh, "target");

	mnl_attr_put_strz(nlh, NFTA_TARGET_NAME, name);
	mnl_attr_put(nlh, NFTA_TARGET_INFO, sizeof(flags), &flags);
	expr_end(nlh, e);
}

static void notrack_address(struct nlmsghdr *nlh) { to_address(nlh, 16, "10.96.0.10", 4); bare(nlh, "notrack"); }
static void notrack_short_prefix(struct nlmsghdr *nlh) { to_address(nlh, 16, "10.96.0.0", 2); bare(nlh, "notrack"); }
static void notrack_address6(struct nlmsghdr *nlh) { to_address(nlh, 24, "fd00::a", 16); bare(nlh, "notrack"); }
static void notrack_of_iptables(struct nlmsghdr *nlh) { to_address(nlh, 16, "10.96.0.10", 4); target(nlh, "CT", 1 /* XT_CT_NOTRACK */); }
static void zone_of_iptables(struct nlmsghdr *nlh) { target(nlh, "CT", 0); }
static void redirect_port(struct nlmsghdr *nlh) { to_port(nlh, NFT_CMP_EQ, 443); bare(nlh, "redir"); }

static void notrack_prefix(struct nlmsghdr *nlh)
{
	const uint8_t mask[4] = { 0xff, 0xf0 }, address[4] = { 10, 96 };

	expr_payload(nlh, NFT_PAYLOAD_NETWORK_HEADER, 16, sizeof(mask), NFT_REG_1);
	expr_bits(nlh, NFT_REG_1, mask, NULL, sizeof(mask));
	expr_cmp(nlh, NFT_CMP_EQ, address, sizeof(address));
	bare(nlh, "notrack");
}

static void dnat_ports(struct nlmsghdr *nlh)
{
	const uint8_t tcp = PROTO_TCP;
	struct expr e;

	expr_meta(nlh, NFT_META_L4PROTO, NFT_REG_1);
	expr_cmp(nlh, NFT_CMP_EQ, &tcp, sizeof(tcp));
	to_port(nlh, NFT_CMP_GTE, 80);
	to_port(nlh, NFT_CMP_LTE, 443);
	e = expr_start(nlh, "nat");
	nl_put_be32(nlh, NFTA_NAT_TYPE, NFT_NAT_DNAT);
	expr_end(nlh, e);
}

static void dnat_of_iptables(struct nlmsghdr *nlh)
{
	const struct xt_tcp info = { .spts = { 0, 65535 }, .dpts = { 80, 443 } };

	match(nlh, "tcp", 0, &info, sizeof(info));
	target(nlh, "DNAT", 0);
}

static void not_that_port(struct nlmsghdr *nlh)
{
	const struct xt_tcp info = { .spts = { 0, 65535 }, .dpts = { 80, 443 }, .invflags = XT_TCP_INV_DSTPT };

	match(nlh, "tcp", 0, &info, sizeof(info));
	target(nlh, "REDIRECT", 0);
}

static void snat(struct nlmsghdr *nlh)
{
	struct expr e = expr_start(nlh, "nat");

	nl_put_be32(nlh, NFTA_NAT_TYPE, NFT_NAT_SNAT);
	expr_end(nlh, e);
}

static void where_the_packets_of_a_rule_go(void **state)
{
	static const struct {
		const char *name;
		void (*expressions)(struct nlmsghdr *nlh);
		bool found;
		enum foreign_verdict verdict;
		const char *to;
		uint8_t proto;
		uint16_t port_from, port_to;
	} cases[] = {
		{ "an address", notrack_address, true, FOREIGN_NOTRACK, "10.96.0.10/32", 0, 0, 0 },
		{ "a range", notrack_prefix, true, FOREIGN_NOTRACK, "10.96.0.0/12", 0, 0, 0 },
		{ "a range of whole bytes", notrack_short_prefix, true, FOREIGN_NOTRACK, "10.96.0.0/16", 0, 0, 0 },
		{ "IPv6", notrack_address6, true, FOREIGN_NOTRACK, "fd00::a/128", 0, 0, 0 },
		{ "iptables -j CT --notrack", notrack_of_iptables, true, FOREIGN_NOTRACK, "10.96.0.10/32", 0, 0, 0 },
		{ "iptables -j CT --zone", zone_of_iptables, false, 0, NULL, 0, 0, 0 },
		{ "redirect", redirect_port, true, FOREIGN_DNAT, NULL, 0, 443, 443 },
		{ "ports", dnat_ports, true, FOREIGN_DNAT, NULL, PROTO_TCP, 80, 443 },
		{ "iptables -j DNAT", dnat_of_iptables, true, FOREIGN_DNAT, NULL, 0, 80, 443 },
		{ "iptables, all ports but some", not_that_port, true, FOREIGN_DNAT, NULL, 0, 0, 0 },
		{ "source nat", snat, false, 0, NULL, 0, 0, 0 },
	};
	struct kernel_side *k = *state;

	put_chain(k, NFPROTO_INET, "t", "a", NF_INET_PRE_ROUTING, NF_ACCEPT);
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct foreign foreign = { 0 };
		struct cidr to = { 0 };
		const struct foreign_goal *goal;
		struct err err = { "" };

		k->rules.n = k->rules.count = 0;
		put_rule(k, "a", cases[i].expressions);
		if (foreign_read(&k->nl, &foreign, &err) < 0 || foreign.rules.n != cases[i].found)
			fail_msg("%s: %zu rules %s", cases[i].name, foreign.rules.n, err.text);
		if (cases[i].to)
			assert_int_equal(cidr_parse(cases[i].to, &to), 0);
		goal = cases[i].found ? &foreign.rules.v[0].goal : NULL;
		if (cases[i].found && (foreign.rules.v[0].verdict != cases[i].verdict || memcmp(&goal->to, &to, sizeof(to)) != 0 || goal->proto != cases[i].proto ||
				       goal->port_from != cases[i].port_from || goal->port_to != cases[i].port_to))
			fail_msg("%s: verdict %d /%u proto %u ports %u-%u", cases[i].name, foreign.rules.v[0].verdict, goal->to.bits, goal->proto,
				 goal->port_from, goal->port_to);
		foreign_fini(&foreign);
	}
}

static void a_broken_answer_is_no_answer(void **state)
{
	struct kernel_side *k = *state;
	struct foreign foreign = { 0 };
	struct nlmsghdr *nlh;
	struct err err;

	put_chain(k, NFPROTO_INET, "t", "a", NF_INET_FORWARD, NF_ACCEPT);
	nlh = put(&k->rules, NFT_MSG_NEWRULE, NFPROTO_INET);
	mnl_attr_put_strz(nlh, NFTA_RULE_TABLE, "t");
	nl_batch_end(&k->rules, nlh);
	assert_int_equal(foreign_read(&k->nl, &foreign, &err), -EBADMSG);
	assert_int_equal(foreign.chains.n, 0);
}

static void on_device(struct nlmsghdr *nlh, uint32_t key, uint32_t op, const void *value, uint32_t n)
{
	expr_meta(nlh, key, NFT_REG_1);
	expr_cmp(nlh, op, value, n);
	bare(nlh, "notrack");
}

static void on_lo(struct nlmsghdr *nlh) { on_device(nlh, NFT_META_IIF, NFT_CMP_EQ, &(uint32_t){ 1 }, sizeof(uint32_t)); }
static void on_another(struct nlmsghdr *nlh) { on_device(nlh, NFT_META_IIF, NFT_CMP_EQ, &(uint32_t){ 2 }, sizeof(uint32_t)); }
static void not_on_lo(struct nlmsghdr *nlh) { on_device(nlh, NFT_META_IIF, NFT_CMP_NEQ, &(uint32_t){ 1 }, sizeof(uint32_t)); }
static void by_name(struct nlmsghdr *nlh) { on_device(nlh, NFT_META_IIFNAME, NFT_CMP_EQ, (const char[16]){ "lo" }, 16); }
static void by_beginning(struct nlmsghdr *nlh) { on_device(nlh, NFT_META_IIFNAME, NFT_CMP_EQ, "lo", 2); } /* "lo*" */
static void leaves_by_lo(struct nlmsghdr *nlh) { on_device(nlh, NFT_META_OIF, NFT_CMP_EQ, &(uint32_t){ 1 }, sizeof(uint32_t)); }

static void packets_of_the_node_itself(void **state)
{
	static const struct {
		void (*expressions)(struct nlmsghdr *nlh);
		bool local;
	} cases[] = { { on_lo, true }, { on_another, false }, { not_on_lo, false }, { by_name, true }, { by_beginning, false }, { leaves_by_lo, true } };
	struct kernel_side *k = *state;

	put_chain(k, NFPROTO_INET, "t", "a", NF_INET_PRE_ROUTING, NF_ACCEPT);
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct foreign foreign = { 0 };
		struct err err = { "" };

		k->rules.n = k->rules.count = 0;
		put_rule(k, "a", cases[i].expressions);
		assert_int_equal(foreign_read(&k->nl, &foreign, &err), 0);
		assert_int_equal(foreign.rules.n, 1);
		assert_true(foreign.rules.v[0].vague);
		if (foreign.rules.v[0].no_requests != cases[i].local)
			fail_msg("case %zu: %d", i, foreign.rules.v[0].no_requests);
		foreign_fini(&foreign);
	}
}

static void set_generation(struct kernel_side *k, uint32_t generation)
{
	struct nlmsghdr *nlh;

	k->generation.n = k->generation.count = 0;
	nlh = put(&k->generation, NFT_MSG_NEWGEN, NFPROTO_UNSPEC);
	nl_put_be32(nlh, NFTA_GEN_ID, generation);
	nl_batch_end(&k->generation, nlh);
}

/* result: the number of rules, or an error. */
static void expect_cached(struct kernel_side *k, struct foreign_cache *cache, size_t max_rows, int result, unsigned dumps)
{
	struct foreign foreign = { 0 };
	int code;

	k->dumps = 0;
	code = foreign_read_cached(&k->nl, max_rows, cache, &foreign, NULL);
	assert_int_equal(code ? code : (int)foreign.rules.n, result);
	assert_int_equal(k->dumps, dumps);
	if (!code)
		assert_string_equal(foreign.chains.v[0].name, "a");
	foreign_fini(&foreign);
}

static void only_a_changed_ruleset_is_read_again(void **state)
{
	struct kernel_side *k = *state;
	struct foreign_cache cache = { 0 };

	put_chain(k, NFPROTO_INET, "t", "a", NF_INET_PRE_ROUTING, NF_ACCEPT);
	put_rule(k, "a", on_lo);
	set_generation(k, 0);
	expect_cached(k, &cache, 1, 1, 2);
	expect_cached(k, &cache, 1, 1, 0);
	put_rule(k, "a", on_another);
	set_generation(k, 1);
	expect_cached(k, &cache, 1, -E2BIG, 2);
	expect_cached(k, &cache, 1, -E2BIG, 0);
	expect_cached(k, &cache, SIZE_MAX, 2, 2);
	expect_cached(k, &cache, SIZE_MAX, 2, 0);
	expect_cached(k, &cache, 1, -E2BIG, 0);
	put_chain(k, NFPROTO_INET, "t", "b", -1, 0);
	set_generation(k, 2);
	expect_cached(k, &cache, 1, -E2BIG, 1); /* too many chains: no rule is read */
	foreign_cache_fini(&cache);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(chains_as_they_are_told),
		TEST(rules_as_they_are_told),
		TEST(where_the_packets_of_a_rule_go),
		TEST(packets_of_the_node_itself),
		TEST(a_broken_answer_is_no_answer),
		TEST(only_a_changed_ruleset_is_read_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
