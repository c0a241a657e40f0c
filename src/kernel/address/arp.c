/* The packets are those of RFC 5227. A probe comes from 0.0.0.0, so it changes no neighbour's cache. Decides nothing. */
#include "kernel/address/arp.h"

#include "base/file.h"

#include <errno.h>
#include <net/if.h>
#include <netinet/if_ether.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <linux/filter.h>
#include <linux/rtnetlink.h>
#include <string.h>

#define EVENTS_MAX 4096 /* in one call. If there are more, the socket stays readable */

struct device {
	struct arp_card card; /* without a network */
	bool usable;
};
struct reading {
	VEC(struct device) devices;
	struct arp_cards cards;
};

static bool is_in_vrf(const struct nlattr *link_info)
{
	static const struct nl_rule rules[] = { [IFLA_INFO_SLAVE_KIND] = { 1, true, false } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	return link_info && nl_attrs_in(link_info, rules, ARRAY_SIZE(rules), at) >= 0 && at[IFLA_INFO_SLAVE_KIND] &&
	       nl_is(at[IFLA_INFO_SLAVE_KIND], "vrf");
}

static int device_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[IFLA_ADDRESS] = { 0, true, false },
		[IFLA_IFNAME] = { 1, true, true },
		[IFLA_LINKINFO] = { 0, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct device device = { 0 };
	struct reading *r = ctx;
	struct ifinfomsg head;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0 ||
	    nl_str(at[IFLA_IFNAME], device.card.name, sizeof(device.card.name)) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (head.ifi_type != ARPHRD_ETHER || !at[IFLA_ADDRESS] || mnl_attr_get_payload_len(at[IFLA_ADDRESS]) != ETH_ALEN)
		return 0;
	memcpy(&device.card.mac, mnl_attr_get_payload(at[IFLA_ADDRESS]), ETH_ALEN);
	device.card.index = head.ifi_index;
	device.usable = (head.ifi_flags & (IFF_RUNNING | IFF_NOARP)) == IFF_RUNNING && !is_in_vrf(at[IFLA_LINKINFO]);
	*vec_push(&r->devices) = device;
	return 0;
}

static int address_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [IFA_ADDRESS] = { 4, true, false }, [IFA_LOCAL] = { 4, true, false } };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct reading *r = ctx;
	struct ifaddrmsg head;
	struct cidr network;
	struct ip own;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (head.ifa_prefixlen >= 32 || nl_ip(at[IFA_ADDRESS], AF_INET, &network.ip) < 0)
		return 0;
	if (nl_ip(at[IFA_LOCAL], AF_INET, &own) < 0) /* IFA_ADDRESS may be a peer's */
		return 0;
	network.bits = head.ifa_prefixlen;
	for (unsigned bit = network.bits; bit < 32; bit++)
		network.ip.bytes[bit / 8] &= (uint8_t) ~(0x80 >> bit % 8);
	for (size_t i = 0; i < r->devices.n; i++) {
		struct device *device = &r->devices.v[i];

		if (device->usable && device->card.index == (int)head.ifa_index && !(head.ifa_flags & IFA_F_SECONDARY)) {
			device->card.network = network;
			device->card.address = own;
			*vec_push(&r->cards.list) = device->card;
		}
	}
	return 0;
}

int arp_cards_read(struct arp_cards *ret, struct err *err)
{
	const struct ifinfomsg any_device = { 0 };
	const struct ifaddrmsg any_address = { .ifa_family = AF_INET };
	struct nl_sock nl = { .fd = -1 };
	struct reading r = { 0 };
	int code = nl_open(&nl, NETLINK_ROUTE, err);

	if (!code)
		code = nl_dump(&nl, RTM_GETLINK, &any_device, sizeof(any_device), device_row, &r, &r.devices.n, err);
	if (!code)
		code = nl_dump(&nl, RTM_GETADDR, &any_address, sizeof(any_address), address_row, &r, &r.cards.list.n, err);
	nl_close(&nl);
	for (size_t i = 0; i < r.devices.n; i++)
		*vec_push(&r.cards.own) = r.devices.v[i].card.mac;
	free(r.devices.v);
	if (code)
		arp_cards_fini(&r.cards);
	else
		*ret = r.cards;
	return code;
}

int arp_cards_watch(struct nl_sock *nl, struct err *err)
{
	const int group = RTNLGRP_LINK, code = nl_open(nl, NETLINK_ROUTE, err);

	if (!code && setsockopt(nl->fd, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, &group, sizeof(group)) < 0)
		return err_set(err, -errno, "listen to changes of devices: %m");
	return code;
}

void arp_cards_drop_events(struct nl_sock *nl)
{
	for (int i = 0; i < EVENTS_MAX; i++)
		if (recv(nl->fd, NULL, 0, MSG_DONTWAIT | MSG_TRUNC) < 0 && errno != ENOBUFS)
			return;
}

static bool ignores_nothing(const char *device)
{
	char value[16] = "";

	return file_read(value, sizeof(value), "/proc/sys/net/ipv4/conf/%s/arp_ignore", device) > 0 && *value == '0';
}

bool arp_device_answers(const char *device)
{
	return ignores_nothing("all") && ignores_nothing(device);
}

int arp_open(void)
{
	struct sock_filter only_replies[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct arphdr, ar_hln)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_ALEN << 24 | 4 << 16 | ARPOP_REPLY, 0, 3),
		BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0),
		BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, sizeof(struct ether_arp), 0, 1),
		BPF_STMT(BPF_RET | BPF_K, sizeof(struct ether_arp)),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	const struct sock_fprog filter = { ARRAY_SIZE(only_replies), only_replies };
	const struct sockaddr_ll arp = { .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ARP) };
	const int fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0); /* it gets nothing until it is bound */
	int code;

	if (fd < 0)
		return -errno;
	if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)) == 0 &&
	    bind(fd, (const struct sockaddr *)&arp, sizeof(arp)) == 0)
		return fd;
	code = -errno;
	close(fd);
	return code;
}

bool arp_send(int fd, enum arp_packet kind, const struct arp_card *card, const struct ip *ip)
{
	struct ether_arp packet = { .ea_hdr = { htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, 4, htons(ARPOP_REQUEST) } };
	struct sockaddr_ll everybody = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ARP),
		.sll_ifindex = card->index,
		.sll_halen = ETH_ALEN,
	};

	memset(everybody.sll_addr, 0xff, ETH_ALEN);
	memcpy(packet.arp_sha, &card->mac, ETH_ALEN);
	memcpy(packet.arp_tpa, ip->bytes, sizeof(packet.arp_tpa));
	if (kind == ARP_ANNOUNCEMENT)
		memcpy(packet.arp_spa, ip->bytes, sizeof(packet.arp_spa));
	else if (kind == ARP_REQUEST)
		memcpy(packet.arp_spa, card->address.bytes, sizeof(packet.arp_spa));
	return sendto(fd, &packet, sizeof(packet), 0, (const struct sockaddr *)&everybody, sizeof(everybody)) == sizeof(packet);
}

bool arp_receive(int fd, struct arp_reply *ret)
{
	struct sockaddr_ll from = { 0 };
	socklen_t size = sizeof(from);
	struct ether_arp packet;

	if (recvfrom(fd, &packet, sizeof(packet), 0, (struct sockaddr *)&from, &size) != sizeof(packet))
		return false;
	*ret = (struct arp_reply){ .index = from.sll_ifindex, .ip.family = AF_INET };
	memcpy(ret->ip.bytes, packet.arp_spa, sizeof(packet.arp_spa));
	memcpy(&ret->mac, packet.arp_sha, ETH_ALEN);
	return true;
}
