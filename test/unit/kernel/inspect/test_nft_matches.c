/* Which packets a rule of another program matches: addresses, ports and devices. */
#include "test/unit/support/nft_dump.h"

#include <linux/netfilter/xt_addrtype.h>
#include <linux/rtnetlink.h>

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

static void notrack_address(struct nlmsghdr *nlh)
{
	to_address(nlh, 16, "10.96.0.10", 4);
	bare(nlh, "notrack");
}
static void notrack_short_prefix(struct nlmsghdr *nlh)
{
	to_address(nlh, 16, "10.96.0.0", 2);
	bare(nlh, "notrack");
}
static void notrack_address6(struct nlmsghdr *nlh)
{
	to_address(nlh, 24, "fd00::a", 16);
	bare(nlh, "notrack");
}
static void notrack_of_iptables(struct nlmsghdr *nlh)
{
	to_address(nlh, 16, "10.96.0.10", 4);
	target(nlh, "CT", 1 /* XT_CT_NOTRACK */);
}
static void zone_of_iptables(struct nlmsghdr *nlh)
{
	target(nlh, "CT", 0);
}
static void fills_ipset(struct nlmsghdr *nlh)
{
	target(nlh, "SET", 0);
}
static void fills_set(struct nlmsghdr *nlh)
{
	struct expr e = expr_start(nlh, "dynset");

	mnl_attr_put_strz(nlh, NFTA_DYNSET_SET_NAME, "banned");
	expr_end(nlh, e);
}
static void redirect_port(struct nlmsghdr *nlh)
{
	to_port(nlh, NFT_CMP_EQ, 443);
	bare(nlh, "redir");
}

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

static void both_ports(struct nlmsghdr *nlh)
{
	expr_payload(nlh, NFT_PAYLOAD_TRANSPORT_HEADER, 0, 4, NFT_REG_1);
	expr_cmp(nlh, NFT_CMP_EQ, (const uint8_t[]){ 0, 67, 0, 68 }, 4);
	expr_verdict(nlh, NF_ACCEPT, NULL);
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
		{ "iptables -j SET", fills_ipset, true, FOREIGN_MARK, NULL, 0, 0, 0 },
		{ "add @banned", fills_set, true, FOREIGN_MARK, NULL, 0, 0, 0 },
		{ "redirect", redirect_port, true, FOREIGN_DNAT, NULL, 0, 443, 443 },
		{ "ports", dnat_ports, true, FOREIGN_DNAT, NULL, PROTO_TCP, 80, 443 },
		{ "iptables -j DNAT", dnat_of_iptables, true, FOREIGN_DNAT, NULL, 0, 80, 443 },
		{ "iptables, all ports but some", not_that_port, true, FOREIGN_DNAT, NULL, 0, 0, 0 },
		{ "both ports at once", both_ports, true, FOREIGN_ACCEPT, NULL, 0, 68, 68 },
		{ "source nat", snat, true, FOREIGN_SNAT, NULL, 0, 0, 0 },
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
		if (cases[i].found &&
		    (foreign.rules.v[0].verdict != cases[i].verdict || memcmp(&goal->to, &to, sizeof(to)) != 0 ||
		     goal->proto != cases[i].proto || goal->port_from != cases[i].port_from || goal->port_to != cases[i].port_to))
			fail_msg("%s: verdict %d /%u proto %u ports %u-%u", cases[i].name, foreign.rules.v[0].verdict,
				 goal->to.bits, goal->proto, goal->port_from, goal->port_to);
		foreign_fini(&foreign);
	}
}

static void on_device(struct nlmsghdr *nlh, uint32_t key, uint32_t op, const void *value, uint32_t n)
{
	expr_meta(nlh, key, NFT_REG_1);
	expr_cmp(nlh, op, value, n);
	bare(nlh, "notrack");
}

static void on_lo(struct nlmsghdr *nlh)
{
	on_device(nlh, NFT_META_IIF, NFT_CMP_EQ, &(uint32_t){ 1 }, sizeof(uint32_t));
}
static void on_another(struct nlmsghdr *nlh)
{
	on_device(nlh, NFT_META_IIF, NFT_CMP_EQ, &(uint32_t){ 2 }, sizeof(uint32_t));
}
static void not_on_lo(struct nlmsghdr *nlh)
{
	on_device(nlh, NFT_META_IIF, NFT_CMP_NEQ, &(uint32_t){ 1 }, sizeof(uint32_t));
}
static void by_name(struct nlmsghdr *nlh)
{
	on_device(nlh, NFT_META_IIFNAME, NFT_CMP_EQ, (const char[16]){ "lo" }, 16);
}
static void by_beginning(struct nlmsghdr *nlh)
{
	on_device(nlh, NFT_META_IIFNAME, NFT_CMP_EQ, "lo", 2);
} /* "lo*" */
static void leaves_by_lo(struct nlmsghdr *nlh)
{
	on_device(nlh, NFT_META_OIF, NFT_CMP_EQ, &(uint32_t){ 1 }, sizeof(uint32_t));
}

static void packets_of_the_node_itself(void **state)
{
	static const struct {
		void (*expressions)(struct nlmsghdr *nlh);
		bool local;
	} cases[] = { { on_lo, true },   { on_another, false },   { not_on_lo, false },
		      { by_name, true }, { by_beginning, false }, { leaves_by_lo, true } };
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

static void fib(struct nlmsghdr *nlh, uint32_t flags, uint32_t op, uint32_t type)
{
	struct expr e = expr_start(nlh, "fib");

	nl_put_be32(nlh, NFTA_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE);
	nl_put_be32(nlh, NFTA_FIB_FLAGS, flags);
	expr_end(nlh, e);
	expr_cmp(nlh, op, &type, sizeof(type));
	expr_verdict(nlh, NF_DROP, NULL);
}
static void addrtype(struct nlmsghdr *nlh, struct xt_addrtype_info_v1 info)
{
	match(nlh, "addrtype", 1, &info, sizeof(info));
	expr_verdict(nlh, NF_DROP, NULL);
}
static void fib_local(struct nlmsghdr *nlh)
{
	fib(nlh, NFTA_FIB_F_DADDR, NFT_CMP_EQ, RTN_LOCAL);
}
static void fib_not_local(struct nlmsghdr *nlh)
{
	fib(nlh, NFTA_FIB_F_DADDR, NFT_CMP_NEQ, RTN_LOCAL);
}
static void fib_source(struct nlmsghdr *nlh)
{
	fib(nlh, NFTA_FIB_F_SADDR, NFT_CMP_NEQ, RTN_LOCAL);
}
static void fib_unreachable(struct nlmsghdr *nlh)
{
	fib(nlh, NFTA_FIB_F_DADDR, NFT_CMP_EQ, RTN_UNREACHABLE);
}
static void xt_not_local(struct nlmsghdr *nlh)
{
	addrtype(nlh, (struct xt_addrtype_info_v1){ .dest = XT_ADDRTYPE_LOCAL, .flags = XT_ADDRTYPE_INVERT_DEST });
}
static void xt_broadcast(struct nlmsghdr *nlh)
{
	addrtype(nlh, (struct xt_addrtype_info_v1){ .dest = XT_ADDRTYPE_BROADCAST });
}
static void xt_both_ends(struct nlmsghdr *nlh)
{
	addrtype(nlh, (struct xt_addrtype_info_v1){ .source = XT_ADDRTYPE_LOCAL, .dest = XT_ADDRTYPE_LOCAL });
}
static void xt_on_device(struct nlmsghdr *nlh)
{
	addrtype(nlh, (struct xt_addrtype_info_v1){ .dest = XT_ADDRTYPE_LOCAL, .flags = XT_ADDRTYPE_LIMIT_IFACE_IN });
}

static void types_of_the_destination(void **state)
{
	static const struct {
		void (*expressions)(struct nlmsghdr *nlh);
		uint8_t not_types;
		bool only_type;
	} cases[] = {
		{ fib_local, TYPE_NOT_LOCAL, true },
		{ fib_not_local, TYPE_LOCAL, true },
		{ fib_source, 0, false },
		{ fib_unreachable, 0, false },
		{ xt_not_local, TYPE_LOCAL, true },
		{ xt_broadcast, TYPE_LOCAL | TYPE_NOT_LOCAL, true },
		{ xt_both_ends, TYPE_NOT_LOCAL, false },
		{ xt_on_device, 0, false },
	};
	struct kernel_side *k = *state;

	put_chain(k, NFPROTO_INET, "t", "a", NF_INET_LOCAL_IN, NF_ACCEPT);
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct foreign foreign = { 0 };
		const struct foreign_rule *rule;

		k->rules.n = k->rules.count = 0;
		put_rule(k, "a", cases[i].expressions);
		assert_int_equal(foreign_read(&k->nl, &foreign, NULL), 0);
		assert_int_equal(foreign.rules.n, 1);
		rule = foreign.rules.v;
		assert_true(rule->vague && rule->by_route);
		if (rule->not_types != cases[i].not_types || rule->only_type != cases[i].only_type)
			fail_msg("case %zu: %u %d", i, rule->not_types, rule->only_type);
		foreign_fini(&foreign);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(where_the_packets_of_a_rule_go),
		TEST(packets_of_the_node_itself),
		TEST(types_of_the_destination),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
