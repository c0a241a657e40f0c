/* The products of a Service's lists, and their limits. */
#include "core/wanted/service_size.h"

#include "base/text.h"
#include "core/wanted/address_rule.h"

#include <sys/socket.h>

static uint64_t count_family(const struct ip *ips, size_t n_ips, uint8_t family)
{
	uint64_t n = 0;

	for (size_t i = 0; i < n_ips; i++)
		n += ips[i].family == family;
	return n;
}

static uint64_t count_balancers(const struct service *s, const struct node_facts *facts, uint8_t family)
{
	uint64_t n = 0;

	for (size_t i = 0; i < s->n_lb_ips; i++)
		n += s->lb_ips[i].family == family && balancer_rule(facts, &s->lb_ips[i], s) != ADDRESS_ELSEWHERE;
	return n;
}

static void add_family(struct service_size *size, const struct service *s, const struct offers *offers,
		       const struct node_facts *facts, uint8_t family)
{
	const uint64_t cluster = count_family(s->cluster_ips, s->n_cluster_ips, family);
	const uint64_t balancers = cluster ? count_balancers(s, facts, family) : 0;
	const uint64_t external = cluster ? count_family(s->external_ips, s->n_external_ips, family) : 0;
	const struct ips *own = cluster ? facts->node_ports : NULL;
	const uint64_t nodes = own ? count_family(own->list.v, own->list.n, family) : 0;

	for (size_t i = 0; i < s->n_ports; i++) {
		const uint64_t vss = cluster + balancers + external + (s->ports[i].node_port ? nodes : 0);
		const uint64_t endpoints = offers_count(offers, family, &s->ports[i]);

		size->vss += vss;
		size->rss += (vss ? vss : 1) * endpoints; /* they are sorted even if no address needs them */
		size->backends += endpoints;
	}
	size->ranges += balancers * s->n_ports * s->n_ranges;
	size->room_vss += balancers;
}

struct service_size service_size(const struct service *s, const struct offers *offers, const struct node_facts *facts)
{
	struct service_size size = { .addresses = (uint64_t)s->n_external_ips + s->n_lb_ips };

	add_family(&size, s, offers, facts, AF_INET);
	add_family(&size, s, offers, facts, AF_INET6);
	size.room_vss += size.vss;
	return size;
}

char *service_size_refusal(const struct service_size *size)
{
	const struct {
		uint64_t n;
		unsigned most;
		const char *what;
	} limits[] = {
		{ size->addresses, SERVICE_ADDRESSES_MAX, "external IPs and load balancer addresses" },
		{ size->vss, SERVICE_VSS_MAX, "virtual servers (ports times addresses)" },
		{ size->rss, SERVICE_ROWS_MAX, "real servers (ports times addresses times backends)" },
		{ size->ranges, SERVICE_ROWS_MAX, "source ranges (loadBalancerSourceRanges times ports times addresses)" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(limits); i++)
		if (limits[i].n > limits[i].most)
			return xfmt("it gets no new connections, as it is too large: it needs %llu %s, "
				    "and one Service may have %u: split it, or shorten its lists",
				    (unsigned long long)limits[i].n, limits[i].what, limits[i].most);
	return NULL;
}
