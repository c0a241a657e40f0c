/* A request is lost if it exceeds the MTU of the route to its backend. A client may send datagrams as large as a device of the
 * node carries. Its TCP segments also fit the backend's device, which probably has the MTU of this node's pods.
 *
 * Each change of the reported lengths rewrites the filter, so their range only grows. */
#include "daemon/host/large_requests.h"

#include "core/problem/problems.h"
#include "core/wanted/wanted.h"
#include "daemon/host/mtu_errors.h"
#include "kernel/inspect/route_mtu.h"
#include "kernel/linux/linux.h"
#include "reconcile/reconcile.h"

#include <linux/netlink.h>
#include <sys/socket.h>

#define ETHERNET_MTU 1500
#define BACKENDS_TRIED 4 /* of each virtual server; the next look takes others */
#define LOOK_MS 1000     /* at least, between two looks after changes … */
#define LOOK_SHARE 200   /* … which get only this part of the time */

struct survey {
	struct nl_sock nl;
	size_t nth;
	uint32_t narrowest; /* of the routes to backends */
	/* For the problem. */
	const struct problem_check *check;
	const char *cause;
	uint32_t uplink_mtu, pod_mtu; /* 0: unknown */
};

/* Returns UINT32_MAX if no route limits the virtual server. */
static uint32_t narrowest_route(struct survey *s, const struct wanted_vs *vs, const struct ip **ret_backend)
{
	const size_t step = (vs->n_rs + BACKENDS_TRIED - 1) / BACKENDS_TRIED;
	uint32_t narrowest = UINT32_MAX;

	if (!vs->steered || vs->key.ip.family != AF_INET || !step)
		return narrowest;
	for (size_t i = s->nth % step; i < vs->n_rs; i += step) {
		const uint32_t mtu = route_mtu(&s->nl, &vs->rs[i].key.ip);

		if (mtu && mtu < narrowest) {
			narrowest = mtu;
			*ret_backend = &vs->rs[i].key.ip;
		}
	}
	return narrowest;
}

static void measure_vs(void *ctx, const struct wanted_vs *vs, const char *service)
{
	struct survey *s = ctx;
	const struct ip *backend;
	const uint32_t mtu = narrowest_route(s, vs, &backend);

	s->narrowest = mtu < s->narrowest ? mtu : s->narrowest;
}

static void find_pod_mtu(void *ctx, const char *service, const struct compiled *compiled)
{
	struct survey *s = ctx;

	for (size_t i = 0; i < compiled->n_pods && !s->pod_mtu; i++)
		if (compiled->pods[i].ip.family == AF_INET)
			s->pod_mtu = route_mtu(&s->nl, &compiled->pods[i].ip);
}

static void raise_vs(void *ctx, const struct wanted_vs *vs, const char *service)
{
	struct survey *s = ctx;
	const uint32_t largest = vs->key.proto == PROTO_TCP && s->pod_mtu < s->uplink_mtu ? s->pod_mtu : s->uplink_mtu;
	const struct ip *backend = NULL;
	const uint32_t mtu = narrowest_route(s, vs, &backend);
	char vs_text[VS_TEXT], backend_text[IP_TEXT];

	if (mtu < largest)
		(void)problem_raise(s->check, PROBLEM_LARGE_REQUESTS, service, NULL,
				    "this kernel drops packets to %s that exceed %u bytes, the MTU of the route to %s, "
				    "and sluice cannot tell their clients: %s",
				    vs_format(&vs->key, vs_text), mtu, ip_format(backend, backend_text), s->cause);
}

static void raise_all(struct survey *s, const struct wanted *wanted, const char *cause)
{
	static const struct ip far = { AF_INET, { 192, 88, 99, 1 } }; /* in no network, so the default route has it */

	s->cause = cause;
	s->nth = 0; /* or the problem would come and go */
	s->uplink_mtu = route_mtu(&s->nl, &far);
	if (!s->uplink_mtu)
		s->uplink_mtu = ETHERNET_MTU;
	wanted_each_service(wanted, find_pod_mtu, s);
	wanted_each(wanted, raise_vs, s);
	s->cause = NULL;
}

/* Returns whether the range has grown. */
static bool report_also(struct large_requests *l, struct lengths more)
{
	const struct lengths was = l->reported;

	if (!was.up_to || more.above < was.above)
		l->reported.above = more.above;
	if (more.up_to > was.up_to)
		l->reported.up_to = more.up_to;
	if (l->reported.above == was.above && l->reported.up_to == was.up_to)
		return false;
	reconcile_report_large(l->reconcile, l->reported);
	return true;
}

static bool survey(struct large_requests *l, struct survey *s)
{
	const struct wanted *wanted = reconcile_wanted(l->reconcile);
	const uint32_t widest = widest_device_mtu(&s->nl);
	struct err err;

	wanted_each(wanted, measure_vs, s);
	if (s->narrowest >= widest)
		return false;
	if (!l->errors && mtu_errors_open(l->loop, l->kernel, l->reconcile, &l->errors, &err) < 0) {
		raise_all(s, wanted, err.text);
		return false;
	}
	if (mtu_errors_are_blocked(l->errors))
		raise_all(s, wanted, "a firewall dropped its last error. Accept ICMP type 3, code 4 at output, in any state");
	return report_also(l, (struct lengths){ (uint16_t)s->narrowest, (uint16_t)widest });
}

bool large_requests_see_routes(struct large_requests *l)
{
	const struct problem_check check = problems_check(reconcile_problems(l->reconcile), "large requests", mono_now());
	struct survey s = { .nl.fd = -1, .nth = l->looks++, .narrowest = UINT32_MAX, .check = &check };
	const int64_t began_us = mono_cpu_us();
	struct err err;
	const bool changed =
		kernel_linux_keeps_dont_fragment(l->kernel) && nl_open(&s.nl, NETLINK_ROUTE, &err) == 0 && survey(l, &s);

	nl_close(&s.nl);
	problems_commit(&check);
	l->next_look = mono_after(check.now, LOOK_MS + (mono_cpu_us() - began_us) * LOOK_SHARE / 1000);
	return changed;
}

bool large_requests_see_services(struct large_requests *l)
{
	const uint64_t passes = reconcile_passes(l->reconcile);

	if (passes == l->seen_passes || !mono_reached(l->next_look, mono_now()))
		return false;
	l->seen_passes = passes;
	return large_requests_see_routes(l);
}

void large_requests_stop(struct large_requests *l)
{
	mtu_errors_close(TAKE(l->errors));
}
