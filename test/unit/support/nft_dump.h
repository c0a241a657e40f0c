/* A stand-in for nf_tables that dumps the chains and rules which a test has put there. */
#pragma once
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

static inline ssize_t side_send(void *ctx, const void *p, size_t n)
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

static inline ssize_t side_recv(void *ctx, void *p, size_t n, bool wait, struct nl_from *ret_from)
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

static inline int setup(void **state)
{
	struct kernel_side *k = xzalloc(sizeof(*k));
	const struct nl_io io = { side_send, side_recv, k };

	nl_open_io(&k->nl, &io);
	*state = k;
	return 0;
}

static inline int teardown(void **state)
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

static inline struct nlmsghdr *put(struct nl_batch *batch, uint8_t type, uint8_t family)
{
	struct nlmsghdr *nlh = filter_put(batch, type, 0, 2048);

	((struct nfgenmsg *)mnl_nlmsg_get_payload(nlh))->nfgen_family = family;
	return nlh;
}

/* hook < 0: not a base chain. */
static inline void put_chain(struct kernel_side *k, uint8_t family, const char *table, const char *name, int hook, int policy)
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

static inline void match(struct nlmsghdr *nlh, const char *name, uint32_t rev, const void *info, size_t n)
{
	struct expr e = expr_start(nlh, "match");

	mnl_attr_put_strz(nlh, NFTA_MATCH_NAME, name);
	nl_put_be32(nlh, NFTA_MATCH_REV, rev);
	mnl_attr_put(nlh, NFTA_MATCH_INFO, n, info);
	expr_end(nlh, e);
}

static inline void put_rule(struct kernel_side *k, const char *chain, void (*expressions)(struct nlmsghdr *nlh))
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

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
