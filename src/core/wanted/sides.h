/* The two sides of a director with NAT: the networks of its servers, and the devices of its clients. They follow from the
 * machine's routes and the wanted virtual servers. */
#pragma once
#include "core/model/node_facts.h"

#define SIDES_MAX 256
#define SIDES_NAME 16 /* IFNAMSIZ */

struct vs_key;
struct wanted_vs;

struct network_device {
	char name[SIDES_NAME];
	int index;
	int card; /* the index of a macvlan's parent, as of keepalived's use_vmac; otherwise its own */
	bool has_arp;
};
/* A unicast route of any table, once for each next hop. */
struct network_route {
	struct cidr range;
	int card;
	bool on_link;    /* it has no gateway, and its hosts reach each other without this machine */
	bool has_server; /* it leads to a server with NAT */
	bool has_service_address;
};
struct networks {
	VEC(struct network_device) devices;
	VEC(struct network_route) routes; /* after networks_sort(): those on the link first, then the longest, then by address */
	struct ips own;                   /* this machine's addresses */
	bool has_nat, has_nat4, has_udp_nat;
};
void networks_fini(struct networks *networks);
void networks_sort(struct networks *networks);
/* Notes where the virtual server's address (NULL: unknown) and servers are. Returns whether that may change the sides. */
bool networks_see(struct networks *networks, const struct wanted_vs *vs, const struct ip *address);
/* The same for a server with NAT that the kernel has. */
bool networks_see_server(struct networks *networks, const struct vs_key *vs, const struct ip *server);

/* Who has set the sysctl ip_forward. */
enum forwarding_owner {
	FORWARDING_OPERATOR,
	FORWARDING_NOBODY, /* it is off, so sluice will set it for NAT */
	FORWARDING_SLUICE,
};

/* It has no padding, and unused rows are 0. */
struct sides {
	struct cidr server_networks[SIDES_MAX];     /* on the link */
	char client_devices[SIDES_MAX][SIDES_NAME]; /* no new IPv4 flow is forwarded from these */
	uint16_t n_server_networks, n_client_devices;
	bool has_nat4, has_udp_nat;
};
void sides_of(const struct networks *networks, enum forwarding_owner owner, struct sides *ret);
/* Is the client masqueraded at one of its servers, because both are in one network? */
bool sides_masquerade(const struct sides *sides, const struct wanted_vs *vs, const struct ip *client);
