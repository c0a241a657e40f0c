/* Holds back a Service's new external addresses until it is known that no Node has them. Other Nodes are seldom listed,
 * but K3s' load balancer lists a joining node's address at once, and binding that would cut the node off. */
#pragma once
#include "base/mono.h"
#include "core/model/node_facts.h"

struct compiled;
struct reconcile;
struct service_entry;

struct new_address {
	struct ip ip;
	struct mono since;
	char *service;    /* that named it first; owned */
	bool among_nodes; /* that Service has a node's address too */
};
struct new_addresses {
	VEC(struct new_address) waiting;
	struct ips unverified; /* the same addresses, for struct node_facts */
	struct ips verified;   /* until their Services have been compiled again */
};
void new_addresses_fini(struct new_addresses *addresses);

/* Returns true if the Service wants to bind an address that has to wait: compile it again. */
bool new_addresses_hold(struct reconcile *r, const struct service_entry *entry, const struct compiled *compiled);
/* Ends the waits that are over, and marks the Services with those addresses for compiling. */
void new_addresses_release(struct reconcile *r);
struct mono new_addresses_due(const struct reconcile *r);
