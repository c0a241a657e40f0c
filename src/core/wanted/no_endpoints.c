/* Compares a Service port with the EndpointSlices of its Service. */
#include "core/wanted/no_endpoints.h"

#include "base/text.h"

#include <string.h>
#include <sys/socket.h>

#define LABEL "kubernetes.io/service-name"
#define NAMES_SHOWN 5

const struct gap gap_unread = {
	.kind = PROBLEM_UNREAD,
	.text = "the Service or one of its EndpointSlices cannot be read: what it had before this start stays until it can be",
};

/* Takes text. port: NULL for all. */
static struct gap make(struct arena *arena, enum problem_kind kind, char *text, const struct service_port *port)
{
	struct gap gap = { .kind = kind, .text = arena_strdup(arena, text) };

	if (port) {
		gap.port = port->port;
		gap.proto = port->proto;
	}
	free(text);
	return gap;
}

static bool is_unread(const struct service_entry *entry)
{
	for (size_t i = 0; i < entry->slices.n; i++)
		if (entry->slices.v[i]->unread)
			return true;
	return entry->service && entry->service->unread;
}

/* "web", or "web" (udp) if the protocol differs from proto. owned: free() */
static char *port_text(const struct slice_port *port, uint8_t proto)
{
	CLEANUP(free_p) char *name = *port->name ? xfmt("\"%s\"", port->name) : xstrdup("one without a name");

	return port->proto == proto ? TAKE(name) : xfmt("%s (%s)", name, proto_name(port->proto));
}

/* No slice has the port. */
static struct gap no_port(const struct gap_ask *ask, struct arena *arena)
{
	const struct service_port *port = ask->port;
	CLEANUP(text_fini) struct text others = { 0 };
	CLEANUP(free_p) char *name = *port->name ? xfmt("named \"%s\"", port->name) : xstrdup("without a name");
	size_t n = 0;

	for (size_t i = 0; i < ask->entry->slices.n; i++) {
		const struct slice *slice = ask->entry->slices.v[i];

		for (size_t p = 0; p < slice->n_ports && slice->family == ask->family && n < NAMES_SHOWN; p++) {
			CLEANUP(free_p) char *shown = port_text(&slice->ports[p], port->proto);

			if (strstr(text_str(&others), shown))
				continue; /* slices usually have the same ports */
			text_add(&others, "%s%s", n++ ? ", " : "", shown);
		}
	}
	return make(arena, PROBLEM_NO_PORT, xfmt("its EndpointSlices have no port %s%s%s: connections to port %u/%s are refused", name, n ? ", only " : "",
						  text_str(&others), port->port, proto_name(port->proto)), port);
}

static struct gap no_family(const struct gap_ask *ask, struct arena *arena)
{
	const struct service *s = ask->entry->service;
	char text[IP_TEXT] = "it";

	for (size_t i = 0; i < s->n_cluster_ips; i++)
		if (s->cluster_ips[i].family == ask->family)
			(void)ip_format(&s->cluster_ips[i], text);
	return make(arena, PROBLEM_NO_SLICE, xfmt("it has no EndpointSlice with addressType %s: connections to %s are refused",
						   ask->family == AF_INET6 ? "IPv6" : "IPv4", text), NULL);
}

static struct gap none_ready(const struct gap_ask *ask, size_t n, const char *where, struct arena *arena)
{
	return make(arena, PROBLEM_UNREADY, xfmt("it has %zu endpoint%s%s, and %s ready: connections to port %u/%s are refused", n, n == 1 ? "" : "s", where,
					   n == 1 ? "it is not" : "none is", ask->port->port, proto_name(ask->port->proto)), ask->port);
}

/* No endpoint of the port is in service, although it has some. */
static struct gap none_in_service(const struct gap_ask *ask, struct arena *arena)
{
	const struct service_port *port = ask->port;

	for (size_t i = 0; i < ask->offers->list.n; i++) {
		const struct offer *o = &ask->offers->list.v[i];

		if (o->slice->no_weight && o->slice->n_endpoints && o->slice->family == ask->family && o->port->proto == port->proto &&
		    strcmp(o->port->name, port->name) == 0)
			return make(arena, PROBLEM_NO_WEIGHT, xfmt("its EndpointSlice %s has sluice/weight 0, and no other one has a ready endpoint: "
							       "connections to port %u/%s are refused", o->slice->name, port->port, proto_name(port->proto)), port);
	}
	return none_ready(ask, ask->found->n_known, "", arena);
}

/* Only masquerading changes the port of packets, so endpoints with another port are left out. */
static struct gap other_port(const struct gap_ask *ask, struct arena *arena)
{
	const struct service_port *port = ask->port;

	return make(arena, ask->found->all.n ? PROBLEM_LEFT_OUT : PROBLEM_OTHER_PORT,
		    xfmt("sluice/forwarding cannot change ports, so backends with port %u get no connections to port %u/%s%s",
			 ask->found->other_port, port->port, proto_name(port->proto),
			 ask->found->all.n ? "" : ": they are refused"), port);
}

bool gap_of_some(const struct gap_ask *ask, const char *sched, struct arena *arena, struct gap *ret)
{
	const struct endpoints *found = ask->found;
	uint16_t last[2] = { 0 }; /* backups never serve beside the others */
	bool differ = false;

	if (found->other_port) {
		*ret = other_port(ask, arena);
		return true;
	}
	for (size_t i = 0; i < found->all.n; i++) {
		const struct wanted_rs *rs = &found->all.rs[i];

		differ = differ || (last[rs->backup] && last[rs->backup] != rs->weight);
		last[rs->backup] = rs->weight;
	}
	if (!differ || !sched_ignores_weights(sched))
		return false;
	*ret = make(arena, PROBLEM_WEIGHTS, xfmt("the scheduler %s ignores sluice/weight: use wrr or wlc (sluice/scheduler)", sched), NULL);
	return true;
}

/* The policy is Local. */
static struct gap none_here(const struct gap_ask *ask, struct arena *arena)
{
	if (ask->found->n_known_local)
		return none_ready(ask, ask->found->n_known_local, " on this node", arena);
	return make(arena, ask->external ? PROBLEM_ELSEWHERE : PROBLEM_NOT_HERE,
		    xfmt("%s is Local, and no endpoint is on this node: connections to port %u/%s from %s",
			 ask->external ? "externalTrafficPolicy" : "internalTrafficPolicy", ask->port->port, proto_name(ask->port->proto),
			 ask->external ? "outside the cluster are dropped here" : "this node are refused"), ask->port);
}

struct gap gap_of(const struct gap_ask *ask, struct arena *arena)
{
	const struct service_entry *entry = ask->entry;
	size_t n = 0, n_ports = 0, n_endpoints = 0;

	if (is_unread(entry))
		return gap_unread;
	if (!entry->slices.n)
		return make(arena, PROBLEM_NO_SLICE, xfmt("it has no EndpointSlice (label " LABEL ": %s): connections are refused", entry->service->name), NULL);
	for (size_t i = 0; i < entry->slices.n; i++) {
		const struct slice *slice = entry->slices.v[i];

		if (slice->family != ask->family)
			continue;
		n++;
		n_ports += slice->n_ports;
		n_endpoints += slice->n_endpoints;
	}
	if (!n)
		return no_family(ask, arena);
	if (!n_endpoints && !n_ports) /* Kubernetes makes such a slice if no pod matches the Service's selector */
		return make(arena, PROBLEM_NO_ENDPOINT, xstrdup("it has no endpoints: connections are refused"), NULL);
	if (!offers_find(ask->offers, ask->family, ask->port))
		return no_port(ask, arena);
	if (ask->found->other_port && !ask->found->n_known)
		return other_port(ask, arena);
	if (ask->local && ask->found->all.n)
		return none_here(ask, arena);
	if (ask->found->n_known)
		return none_in_service(ask, arena);
	return make(arena, PROBLEM_NO_ENDPOINT, xfmt("it has no endpoints: connections to port %u/%s are refused", ask->port->port,
					      proto_name(ask->port->proto)), ask->port);
}

/* 0.0.0.0/32 and ::/128, which decode/object/external puts in place of ranges that it cannot read. */
static bool is_nobody(const struct cidr *range)
{
	static const uint8_t none[sizeof(range->ip.bytes)];

	return range->bits == 8 * ip_size(&range->ip) && memcmp(range->ip.bytes, none, ip_size(&range->ip)) == 0;
}

bool gap_of_ranges(const struct service *service, struct arena *arena, struct gap *ret)
{
	for (size_t i = 0; i < service->n_lb_ips; i++) {
		const struct ip *ip = &service->lb_ips[i];
		size_t n = 0, n_nobody = 0;
		char text[IP_TEXT];

		for (size_t k = 0; k < service->n_ranges; k++) {
			n += service->ranges[k].ip.family == ip->family;
			n_nobody += service->ranges[k].ip.family == ip->family && is_nobody(&service->ranges[k]);
		}
		if (!n_nobody || n_nobody < n)
			continue;
		*ret = make(arena, PROBLEM_NO_CLIENT, xfmt("no client can connect to %s: loadBalancerSourceRanges has no valid range for %s. Correct it, or remove it to "
						       "allow all clients", ip_format(ip, text), ip->family == AF_INET ? "IPv4" : "IPv6"), NULL);
		return true;
	}
	return false;
}

/* Endpoints do not count: in a dump of a cluster, other programs have some that belong to no Service. */
bool gap_of_nobody(const struct service_entry *entry, struct arena *arena, struct gap *ret)
{
	size_t i = 0;

	while (i < entry->slices.n && entry->slices.v[i]->from_endpoints)
		i++;
	if (entry->service || i == entry->slices.n || is_unread(entry))
		return false;
	*ret = make(arena, PROBLEM_NO_SERVICE, xfmt("there is no such Service with a clusterIP, but EndpointSlice %s has its name in the label " LABEL, entry->slices.v[i]->name), NULL);
	return true;
}
