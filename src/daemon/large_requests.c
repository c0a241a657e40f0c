/* A request is lost if it exceeds the MTU of the route to its backend. A client may send datagrams as large as the node's uplink
 * carries. Its TCP segments also fit the backend's device, which probably has the MTU of this node's pods. */
#include "daemon/large_requests.h"

#include "kernel/inspect/route_mtu.h"

#include <linux/netlink.h>
#include <sys/socket.h>

#define ETHERNET_MTU 1500
#define BACKENDS_TRIED 3 /* of each virtual server: the first, the last, and one between */

struct survey {
	const struct problem_check *check;
	struct nl_sock nl;
	uint32_t uplink_mtu, pod_mtu; /* 0: unknown */
};

static void find_pod_mtu(void *ctx, const char *service, const struct compiled *compiled)
{
	struct survey *s = ctx;

	for (size_t i = 0; i < compiled->n_pods && !s->pod_mtu; i++)
		if (compiled->pods[i].ip.family == AF_INET)
			s->pod_mtu = route_mtu(&s->nl, &compiled->pods[i].ip);
}

static void check_vs(void *ctx, const struct wanted_vs *vs, const char *service)
{
	struct survey *s = ctx;
	const uint32_t largest = vs->key.proto == PROTO_TCP && s->pod_mtu < s->uplink_mtu ? s->pod_mtu : s->uplink_mtu;
	char vs_text[VS_TEXT], backend_text[IP_TEXT];

	if (!vs->steered || vs->key.ip.family != AF_INET || !vs->n_rs)
		return;
	for (size_t i = 0; i < BACKENDS_TRIED; i++) {
		const struct ip *backend = &vs->rs[i * (vs->n_rs - 1) / (BACKENDS_TRIED - 1)].key.ip;
		const uint32_t mtu = route_mtu(&s->nl, backend);

		if (!mtu || mtu >= largest)
			continue;
		(void)problem_raise(s->check, PROBLEM_LARGE_REQUESTS, service, NULL,
				    "this kernel drops packets to %s that exceed %u bytes, the MTU of the route to %s, "
				    "and does not tell their clients",
				    vs_format(&vs->key, vs_text), mtu, ip_format(backend, backend_text));
		return;
	}
}

void large_requests_check(const struct problem_check *check, const struct wanted *wanted)
{
	static const struct ip far = { AF_INET, { 192, 88, 99, 1 } }; /* in no network, so the default route has it */
	struct survey s = { .check = check, .nl.fd = -1 };
	struct err err;

	if (nl_open(&s.nl, NETLINK_ROUTE, &err) == 0) {
		s.uplink_mtu = route_mtu(&s.nl, &far);
		if (!s.uplink_mtu)
			s.uplink_mtu = ETHERNET_MTU;
		wanted_each_service(wanted, find_pod_mtu, &s);
		wanted_each(wanted, check_vs, &s);
	}
	nl_close(&s.nl);
}
