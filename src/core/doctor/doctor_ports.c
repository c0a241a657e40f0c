/* Checks whether the node's own connections can get the port of a virtual server. IPVS would take their replies for requests. */
#include "core/doctor/doctor.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"

#include <string.h>

#define LISTED_MAX 10

/* Is port in a list like "8080,30000-32767"? */
static bool port_listed(const char *list, uint64_t port)
{
	while (list && *list) {
		uint64_t from = take_number(&list), to = from;

		if (*list == '-') {
			list++;
			to = take_number(&list);
		}
		if (port >= from && port <= to)
			return true;
		list += strcspn(list, ",");
		list += *list == ',';
	}
	return false;
}

/* May the kernel choose it as a source port? */
static bool is_ephemeral(const struct host_info *host_info, uint64_t port)
{
	const char *at = host_info->texts[TEXT_LOCAL_PORTS] ? host_info->texts[TEXT_LOCAL_PORTS] : "";
	const uint64_t from = take_number(&at);

	at += strspn(at, " \t");
	return port >= from && port <= take_number(&at) && !port_listed(host_info->texts[TEXT_RESERVED_PORTS], port);
}

static int port_order(const void *a, const void *b)
{
	return *(const uint16_t *)a - *(const uint16_t *)b;
}

bool doctor_judge_node_ports(const struct host_info *host_info, struct findings *ret)
{
	CLEANUP(free_p) uint16_t *ports = xreallocarray(NULL, host_info->node_ports.n, sizeof(*ports));
	CLEANUP(text_fini) struct text list = { 0 };
	size_t n = 0, n_different = 0;

	for (size_t i = 0; i < host_info->node_ports.n; i++)
		if (is_ephemeral(host_info, host_info->node_ports.v[i]))
			ports[n++] = host_info->node_ports.v[i];
	if (!n)
		return false;
	qsort(ports, n, sizeof(*ports), port_order);
	for (size_t i = 0; i < n; i++)
		if ((!i || ports[i] != ports[i - 1]) && n_different++ < LISTED_MAX)
			text_add(&list, "%s%u", i ? "," : "", ports[i]);
	findings_add(
		ret, DOCTOR_WARNING, xstrdup("local ports"),
		xfmt("the node's own connections may get a node port that is in use (%s%s) as their source, and then "
		     "their replies go to that Service",
		     text_str(&list), n_different > LISTED_MAX ? ",..." : ""),
		xfmt("add these ports to the sysctl net/ipv4/ip_local_reserved_ports, or set ip_local_port_range outside %u-%u",
		     ports[0], ports[n - 1]));
	return true;
}

void doctor_judge_local_ports(const struct host_info *host_info, struct findings *ret)
{
	bool overlaps = false;

	if (!host_info->texts[TEXT_LOCAL_PORTS] || doctor_judge_node_ports(host_info, ret))
		return;
	for (uint64_t port = NODE_PORT_MIN; port <= NODE_PORT_MAX && !overlaps; port++)
		overlaps = is_ephemeral(host_info, port);
	if (overlaps)
		findings_add(
			ret, DOCTOR_WARNING, xstrdup("local ports"),
			xfmt("%s: the node's own connections may use node ports (30000-32767)",
			     host_info->texts[TEXT_LOCAL_PORTS]),
			xstrdup("sysctl -w net/ipv4/ip_local_reserved_ports=30000-32767, plus the ports that are already in it"));
	else
		findings_add(ret, DOCTOR_OK, xstrdup("local ports"), xstrdup("the node's own connections use no node ports"),
			     NULL);
}
