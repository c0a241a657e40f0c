/* A report is made before IPVS chooses a backend, so it does not say whether the packet was lost. conntrack does, a moment
 * later: it has the backend if any packet of the connection has passed. Otherwise this one was dropped, on a route that is
 * narrower than the packet. Of those routes the client is told the widest, so it never learns too low an MTU. The rules limit
 * the rate. */
#include "daemon/host/mtu_errors.h"

#include "base/timer.h"
#include "core/wanted/wanted.h"
#include "kernel/conntrack/entry.h"
#include "kernel/conntrack/reports.h"
#include "kernel/inspect/route_mtu.h"
#include "kernel/linux/linux.h"
#include "kernel/route_lookup.h"
#include "kernel/segment/raw.h"
#include "kernel/segment/too_large.h"
#include "reconcile/reconcile.h"

#include <errno.h>

#define SETTLE_MS 2       /* for the packet to pass the remaining hooks */
#define BACKENDS_TRIED 32 /* of a virtual server */

struct mtu_errors {
	const struct reconcile *reconcile;
	struct reports reports;
	struct nl_sock routes, conntrack;
	struct raw raw;
	VEC(struct too_large) waiting;
	uv_poll_t poll;
	uv_timer_t settle;
	bool blocked;     /* the last error did not pass the hook output */
	unsigned handles; /* that are not closed yet */
};

/* 0: the packet fits. */
static uint32_t mtu_below(struct mtu_errors *e, const struct ip *backend, uint32_t length)
{
	const uint32_t mtu = route_mtu(&e->routes, backend);

	return mtu < length ? mtu : 0;
}

static uint32_t exceeded_mtu(struct mtu_errors *e, const struct too_large *packet)
{
	const struct flow flow = { .client = packet->client, .port = packet->client_port };
	struct ip backend;
	const int code = entry_find_server(&e->conntrack, &(struct connection){ .vs = packet->vs, .flow = flow }, &backend);
	const struct wanted_vs *vs;
	const char *service;
	uint32_t widest = 0;

	if (code == 0 && !ip_equal(&backend, &packet->vs.ip))
		return mtu_below(e, &backend, packet->length);
	if (code < 0 && code != -ENOENT)
		return 0;
	vs = wanted_find(reconcile_wanted(e->reconcile), &packet->vs, &service);
	for (size_t i = 0; vs && i < vs->n_rs; i += 1 + (vs->n_rs - 1) / BACKENDS_TRIED) {
		const uint32_t mtu = mtu_below(e, &vs->rs[i].key.ip, packet->length);

		widest = mtu > widest ? mtu : widest;
	}
	return widest;
}

static void answer(struct mtu_errors *e, const struct too_large *packet)
{
	const uint32_t mtu = exceeded_mtu(e, packet);
	uint8_t error[TOO_LARGE_ERROR];
	struct rtmsg route;
	size_t size;

	if (!mtu || (route_lookup_head(&e->routes, &packet->client, &route) && route.rtm_type == RTN_BROADCAST))
		return;
	size = too_large_write_error(packet, (uint16_t)mtu, error);
	e->blocked = !raw_send_packet(&e->raw, &packet->vs.ip, &packet->client, (struct iovec){ error, size }) && errno == EPERM;
}

/* A packet that exceeds the MTU of its device consists of offloaded segments, whose size no report has. If they are too large,
 * TCP repeats the first one alone. A batch that fits the device looks like one packet, so its client is told the true MTU. */
static void take_head(void *ctx, const uint8_t *head, size_t n, uint32_t device)
{
	struct mtu_errors *e = ctx;
	struct too_large packet;

	if (too_large_read(head, n, &packet) && packet.length <= device_mtu(&e->routes, device))
		*vec_push(&e->waiting) = packet;
}

static void on_reports(uv_poll_t *poll, int status, int events);

static void on_settled(uv_timer_t *timer)
{
	struct mtu_errors *e = timer->data;

	for (size_t i = 0; i < e->waiting.n; i++)
		answer(e, &e->waiting.v[i]);
	e->waiting.n = 0;
	(void)uv_poll_start(&e->poll, UV_READABLE, on_reports);
}

static void on_reports(uv_poll_t *poll, int status, int events)
{
	struct mtu_errors *e = poll->data;

	reports_read_heads(&e->reports, take_head, e);
	(void)uv_poll_stop(poll);
	timer_once(&e->settle, on_settled, SETTLE_MS);
}

static void mtu_errors_free(struct mtu_errors *e)
{
	reports_close(&e->reports);
	nl_close(&e->routes);
	nl_close(&e->conntrack);
	raw_close(&e->raw);
	free(e->waiting.v);
	free(e);
}

int mtu_errors_open(uv_loop_t *loop, struct kernel *kernel, const struct reconcile *reconcile, struct mtu_errors **ret,
		    struct err *err)
{
	struct mtu_errors *e = xzalloc(sizeof(*e));
	int code = raw_open(&e->raw, err);

	if (!code)
		code = kernel_linux_try_second_try(kernel, err); /* its rules need the same modules */
	if (!code)
		code = nl_open(&e->routes, NETLINK_ROUTE, err);
	if (!code)
		code = nl_open(&e->conntrack, NETLINK_NETFILTER, err);
	if (!code)
		code = reports_open_heads(&e->reports, TOO_LARGE_HEAD, err);
	if (code) {
		mtu_errors_free(e);
		return code;
	}
	e->reconcile = reconcile;
	e->handles = 2;
	(void)uv_timer_init(loop, &e->settle);
	(void)uv_poll_init(loop, &e->poll, e->reports.nl.fd);
	e->settle.data = e->poll.data = e;
	(void)uv_poll_start(&e->poll, UV_READABLE, on_reports);
	*ret = e;
	return 0;
}

bool mtu_errors_are_blocked(const struct mtu_errors *errors)
{
	return errors->blocked;
}

static void on_closed(uv_handle_t *handle)
{
	struct mtu_errors *e = handle->data;

	if (!--e->handles)
		mtu_errors_free(e);
}

void mtu_errors_close(struct mtu_errors *errors)
{
	if (!errors)
		return;
	uv_close((uv_handle_t *)&errors->poll, on_closed);
	uv_close((uv_handle_t *)&errors->settle, on_closed);
}
