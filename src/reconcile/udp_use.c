/* Tells the daemon whether all UDP flows in IPVS are DNS queries, because IPVS has one timeout for them all.
 * Another program's virtual server is noticed within a second, or within a sync period if IPVS is built into the kernel. */
#include "reconcile/pass.h"

/* The flows of a name server that is told to drain are meant to last. A node port counts as another port. */
static bool has_sessions(const struct seen_vs *vs)
{
	return vs->key.proto == PROTO_UDP && (vs->key.port != DNS_PORT || (vs->service && vs->policy.drains));
}

/* A firewall mark may be for any protocol. */
static bool may_catch_udp(const struct catch_alls *others)
{
	for (size_t i = 0; i < others->list.n; i++)
		if (others->list.v[i].mark || others->list.v[i].key.proto == PROTO_UDP)
			return true;
	return false;
}

/* Virtual servers that are only wanted count too: they may be added at any time. */
static bool is_only_dns(const struct reconcile *r)
{
	const struct seen_vs *vs;
	bool dns = false;

	MAP_EACH(&r->observed.vss, vs) {
		if (has_sessions(vs))
			return false;
		dns = dns || vs->key.proto == PROTO_UDP;
	}
	return dns && !may_catch_udp(&r->reads.catch_alls);
}

void udp_use_after_compile(const struct reconcile *r, const struct seen_vs *vs)
{
	if (r->options.on_udp_use && has_sessions(vs))
		r->options.on_udp_use(r->options.settings_ctx, false);
}

void udp_use_after_list(const struct reconcile *r)
{
	if (r->options.on_udp_use)
		r->options.on_udp_use(r->options.settings_ctx, is_only_dns(r));
}
