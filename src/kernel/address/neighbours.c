/* Asks for neighbours, and forgets those that are the node itself.
 *
 * A director that has lost a service address routes its packets onwards, and so learns the other director's MAC address. The
 * kernel keeps that. At the next failover, packets would go there at once, before the address does. conntrack would take them
 * without IPVS, and their connections would be reset. Without an entry, they wait until the other director has the address.
 *
 * Even without duplicate detection, an IPv6 address gets its local route from a work queue (addrconf_dad_work()), and keepalived
 * announces it before that. So the new director forwards the first packets, which wait for three seconds. If the address moves on
 * in that time, the next director gets old SYNs of open connections. Its conntrack then calls all their packets invalid. */
#include "kernel/address/neighbours.h"

#include "core/model/node_facts.h"
#include "kernel/kernel.h"

#include <errno.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <string.h>

#define PER_SEND 200

struct search {
	const struct ips *addresses;
	struct nl_batch requests;
};

static void put_neighbour(struct nl_batch *batch, uint16_t type, uint16_t flags, const struct ndmsg *head, const struct ip *ip)
{
	struct nlmsghdr *nlh = nl_batch_put(batch, type, flags, head, sizeof(*head), MNL_ATTR_HDRLEN + sizeof(ip->bytes));

	mnl_attr_put(nlh, NDA_DST, ip_size(ip), ip->bytes);
	nl_batch_end(batch, nlh);
}

static int take_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [NDA_DST] = { 4, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct search *search = ctx;
	struct ndmsg head;
	struct ip ip;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (head.ndm_state & (NUD_PERMANENT | NUD_NOARP) || nl_ip(at[NDA_DST], head.ndm_family, &ip) < 0 ||
	    !ips_have(search->addresses, &ip))
		return 0;
	/* Deleting it while packets wait would send ICMP errors, which end the clients' attempts (neigh_invalidate()). */
	head = (struct ndmsg){ .ndm_family = ip.family, .ndm_ifindex = head.ndm_ifindex, .ndm_state = NUD_NONE };
	put_neighbour(&search->requests, RTM_NEWNEIGH, NLM_F_REPLACE, &head, &ip);
	put_neighbour(&search->requests, RTM_DELNEIGH, 0, &head, &ip);
	return 0;
}

static void forget(struct nl_sock *nl, const struct ips *addresses)
{
	const struct ndmsg head = { .ndm_family = AF_UNSPEC };
	CLEANUP(nl_batch_fini) struct nl_batch dump = { 0 };
	struct search search = { .addresses = addresses };

	nl_batch_end(&dump, nl_batch_put(&dump, RTM_GETNEIGH, NLM_F_DUMP, &head, sizeof(head), 0));
	if (nl_read(nl, &dump, &(struct nl_reader){ take_row, NULL, &search }, NULL) == 0 && search.requests.count) {
		CLEANUP(free_p) int *codes = xreallocarray(NULL, search.requests.count, sizeof(*codes));

		nl_apply(nl, &search.requests, PER_SEND, codes);
	}
	nl_batch_fini(&search.requests);
}

void neighbours_forget_own(struct nl_sock *nl, const struct gap_key *keys, size_t n)
{
	struct ips addresses = { 0 };

	for (size_t i = 0; i < n; i++)
		ips_set(&addresses, &keys[i].vs.ip, true);
	forget(nl, &addresses);
	free(addresses.list.v);
}

static int take_state(void *ret, const struct nlmsghdr *nlh)
{
	struct ndmsg head;

	if (mnl_nlmsg_get_payload_len(nlh) < sizeof(head))
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	*(uint16_t *)ret = head.ndm_state;
	return 0;
}

static uint16_t state_of(struct nl_sock *nl, int device, const struct ip *ip)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	uint16_t state = NUD_NONE;

	put_neighbour(&ask, RTM_GETNEIGH, NLM_F_ACK, &(struct ndmsg){ .ndm_family = ip->family, .ndm_ifindex = device }, ip);
	return nl_read(nl, &ask, &(struct nl_reader){ take_state, NULL, &state }, NULL) == 0 ? state : NUD_NONE;
}

/* NTF_USE would end a permanent entry. */
void neighbour_ask(struct nl_sock *nl, int device, const struct ip *ip)
{
	const struct ndmsg head = { .ndm_family = ip->family, .ndm_ifindex = device, .ndm_flags = NTF_USE };
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	int code;

	if (state_of(nl, device, ip) & (NUD_REACHABLE | NUD_PERMANENT | NUD_NOARP))
		return;
	put_neighbour(&batch, RTM_NEWNEIGH, NLM_F_CREATE, &head, ip);
	nl_apply(nl, &batch, 1, &code);
}

bool neighbour_answers(struct nl_sock *nl, int device, const struct ip *ip)
{
	return state_of(nl, device, ip) & ~(NUD_INCOMPLETE | NUD_FAILED);
}
