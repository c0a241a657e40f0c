/* The one decision whether sluice may bind an address. Binding takes all ports of the address: this node then cannot reach
 * another machine that has it, and the guard closes the node's own ports there. */
#pragma once
#include "core/model/node_facts.h"

/* Why a virtual server has its address. */
enum address_claim {
	CLAIM_UNKNOWN,  /* it is from an earlier run */
	CLAIM_EXTERNAL, /* spec.externalIPs, which any writer of a Service chooses */
	CLAIM_BALANCER,
	CLAIM_CLUSTER,
};

enum address_rule {
	ADDRESS_BIND,
	ADDRESS_IN_PLACE,   /* this node has it, or VRRP moves it: serve and guard single ports */
	ADDRESS_UNVERIFIED, /* wait: it may belong to a Node that is not known yet */
	ADDRESS_TAKEN,      /* do not serve it: a virtual server alone would capture the node's connections to that port */
};

enum address_rule address_rule(const struct node_facts *facts, const struct ip *ip, enum address_claim claim);
