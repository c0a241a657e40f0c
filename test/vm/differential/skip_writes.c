/* Loaded into sluice (LD_PRELOAD): makes the kernel skip some of the packet filter's writes, as one does that forbids them.
 * It moves such a write beyond the end of a small packet. The kernel then gives it up in the same way (nft_payload_set_eval()).
 *
 * SKIP_WRITES is "CHAIN BASE OFFSET", with * for any chain, and the numbers of enum nft_payload_bases and of the byte. */
#include <arpa/inet.h>
#include <dlfcn.h>
#include <libmnl/libmnl.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#define BEYOND_THE_END 230 /* older kernels have one byte for the offset */

static const char *chain;
static uint32_t base, offset;

__attribute__((constructor)) static void read_choice(void)
{
	static char words[128];
	const char *choice = getenv("SKIP_WRITES");
	char *rest;

	if (!choice || !memccpy(words, choice, 0, sizeof(words)) || !(rest = strchr(words, ' ')))
		abort();
	*rest++ = 0;
	chain = words;
	base = (uint32_t)strtoul(rest, &rest, 10);
	offset = (uint32_t)strtoul(rest, NULL, 10);
}

static struct nlattr *member(const struct nlattr *nest, uint16_t type)
{
	struct nlattr *attr;

	mnl_attr_for_each_nested(attr, nest)
		if (mnl_attr_get_type(attr) == type)
			return attr;
	return NULL;
}

static uint32_t number(const struct nlattr *nest, uint16_t type)
{
	return ntohl(mnl_attr_get_u32(member(nest, type)));
}

static void set_number(const struct nlattr *nest, uint16_t type, uint32_t value)
{
	const struct nlattr *attr = member(nest, type);

	if (attr)
		*(uint32_t *)mnl_attr_get_payload(attr) = htonl(value);
}

static void spoil_expression(const struct nlattr *expression)
{
	const struct nlattr *data = member(expression, NFTA_EXPR_DATA);

	if (strcmp(mnl_attr_get_str(member(expression, NFTA_EXPR_NAME)), "payload") != 0 || !member(data, NFTA_PAYLOAD_SREG))
		return;
	if (number(data, NFTA_PAYLOAD_BASE) != base || number(data, NFTA_PAYLOAD_OFFSET) != offset)
		return;
	set_number(data, NFTA_PAYLOAD_OFFSET, BEYOND_THE_END);
	/* Some kernels crash if they compute a checksum there. */
	set_number(data, NFTA_PAYLOAD_CSUM_TYPE, NFT_PAYLOAD_CSUM_NONE);
	set_number(data, NFTA_PAYLOAD_CSUM_OFFSET, 0);
	set_number(data, NFTA_PAYLOAD_CSUM_FLAGS, 0);
}

/* sluice sends a rule's chain before its expressions. */
static void spoil_rule(const struct nlmsghdr *nlh)
{
	bool chosen = strcmp(chain, "*") == 0;
	const struct nlattr *attr, *expression;

	mnl_attr_for_each(attr, nlh, sizeof(struct nfgenmsg)) {
		if (mnl_attr_get_type(attr) == NFTA_RULE_CHAIN && strcmp(mnl_attr_get_str(attr), chain) == 0)
			chosen = true;
		if (mnl_attr_get_type(attr) != NFTA_RULE_EXPRESSIONS || !chosen)
			continue;
		mnl_attr_for_each_nested(expression, attr)
			spoil_expression(expression);
	}
}

static bool is_netfilter(int fd)
{
	int domain = 0, protocol = 0;
	socklen_t size = sizeof(int);

	(void)getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &size);
	(void)getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &size);
	return domain == AF_NETLINK && protocol == NETLINK_NETFILTER;
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags)
{
	__typeof__(&sendmsg) real = (__typeof__(&sendmsg))dlsym(RTLD_NEXT, "sendmsg");

	if (is_netfilter(fd)) {
		int left = (int)message->msg_iov->iov_len;

		for (struct nlmsghdr *nlh = message->msg_iov->iov_base; mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left))
			if (nlh->nlmsg_type == (NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWRULE))
				spoil_rule(nlh);
	}
	return real(fd, message, flags);
}
