/* Which addresses of a Service this node serves, and why not the others. Private to compile(). */
#pragma once
#include "core/wanted/compile.h"

struct claimed_ip {
	struct ip ip;
	enum address_claim claim;
	enum address_rule rule;
};
struct service_addresses {
	VEC(struct claimed_ip) list; /* cluster IPs, load balancer addresses, external IPs; free(list.v) */
};

/* Also sets out->refused, out->at_other_nodes and out->needs_nodes. outside: false for only the cluster IPs. */
struct service_addresses service_addresses(const struct service_entry *entry, const struct node_facts *facts, bool outside,
					   struct compiled *out);
const struct ip *service_cluster_ip(const struct service *service, uint8_t family); /* NULL: none */
