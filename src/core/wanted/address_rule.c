/* Weighs a Service's claim to an address against what is known of its owner. */
#include "core/wanted/address_rule.h"

static bool claim_wins(const struct node_facts *facts, const struct taken *taken, enum address_claim claim)
{
	switch (claim) {
	case CLAIM_UNKNOWN:
		return !taken->node;
	case CLAIM_EXTERNAL:
		return false;
	case CLAIM_BALANCER:
		return taken->allow_lb;
	case CLAIM_CLUSTER:
		/* The API server assigns addresses that no machine has, and a Node that lists one must not stop that Service
		 * everywhere. In a file, a person may have written the address of a gateway. */
		return !facts->from_files || facts->vrrp;
	}
	return false;
}

enum address_rule address_rule(const struct node_facts *facts, const struct ip *ip, enum address_claim claim)
{
	const struct taken *taken = taken_find(facts->taken, facts->n_taken, ip);

	if (taken && !claim_wins(facts, taken, claim))
		return ADDRESS_TAKEN;
	if (facts->vrrp || ips_have(facts->own, ip))
		return ADDRESS_IN_PLACE;
	return claim != CLAIM_CLUSTER && ips_have(facts->unverified, ip) ? ADDRESS_UNVERIFIED : ADDRESS_BIND;
}
