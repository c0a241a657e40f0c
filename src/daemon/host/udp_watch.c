/* Asks IPVS how many flows the real servers of those ports have. That needs no rule, so it costs packets nothing, and it also
 * finds flows from before the start. A rule's report would be no help: the first flow has the short timeout before any process
 * can react, and keeps it until its next packet. So such flows are looked up in the connection table, and renewed
 * (kernel/segment/renewal.h). */
#include "daemon/host/udp_watch.h"

#include "base/log.h"
#include "base/timer.h"
#include "daemon/host/dns_timeout.h"
#include "kernel/kernel.h"
#include "kernel/segment/renewal.h"
#include "reconcile/reconcile.h"

#include <errno.h>

#define LOOK_MS 2000
#define SERVERS_MAX 2000 /* virtual and real ones; more would make each look too expensive */
#define WALKS 3          /* a walk misses a few rows of a table that changes */
#define SLICE_MS 5
#define LAST_WALKS_MS 2000

/* Why the default timeout is needed; NULL: not for this virtual server. */
static const char *need_of(const struct udp_watch *w, const struct vs_key *vs, size_t *servers)
{
	struct kernel_rss rss = { 0 };
	struct err err;
	const int code = w->kernel->v->list_rs(w->kernel, vs, &rss, &err);
	uint64_t flows = 0;

	for (size_t i = 0; i < rss.rows.n; i++)
		flows += (uint64_t)rss.rows.v[i].active + rss.rows.v[i].inactive;
	*servers += 1 + rss.rows.n;
	free(rss.rows.v);
	if (flows)
		return "it has a flow";
	if (code < 0 && code != -ESRCH)
		return "its flows cannot be counted";
	return *servers > SERVERS_MAX ? "there are too many UDP backends to watch" : NULL;
}

static enum udp_ports look(const struct udp_watch *w)
{
	const bool renews[2] = { renewal_is_possible(&w->raw, AF_INET), renewal_is_possible(&w->raw, AF_INET6) };
	struct vs_keys keys = { 0 };
	const char *need = NULL;
	char text[VS_TEXT];
	size_t servers = 0;

	reconcile_other_udp_ports(w->reconcile, &keys);
	for (size_t i = 0; i < keys.list.n && !need; i++) {
		const struct vs_key *vs = &keys.list.v[i];

		need = renews[vs->ip.family == AF_INET6] ? need_of(w, vs, &servers) :
							   "watching it needs CAP_NET_RAW and a loopback address";
		if (need)
			log_info("ipvs-timeouts: no short UDP timeout, because of %s: %s", vs_format(vs, text), need);
	}
	free(keys.list.v);
	return need ? UDP_PORTS_USED : UDP_PORTS_UNUSED;
}

static void on_look(uv_timer_t *timer)
{
	struct udp_watch *w = timer->data;

	if (w->ports != UDP_PORTS_UNUSED)
		return;
	w->ports = look(w);
	if (w->ports == UDP_PORTS_USED)
		w->on_used(w->ctx);
	else
		timer_once(&w->look, on_look, timer_step_ms(LOOK_MS));
}

bool udp_watch_allows_short(struct udp_watch *w, enum udp_use use)
{
	if (use == UDP_ONLY_DNS || (use == UDP_NEEDS_DEFAULT && w->ports == UDP_PORTS_UNUSED)) {
		w->ports = UDP_PORTS_UNWATCHED;
	} else if (use == UDP_OTHER_PORTS && w->ports == UDP_PORTS_UNWATCHED) {
		w->ports = look(w);
		timer_once(&w->look, on_look, timer_step_ms(LOOK_MS));
	}
	return use == UDP_ONLY_DNS || w->ports == UDP_PORTS_UNUSED;
}

/* Returns whether there is more to do. */
static bool renew_some(struct udp_watch *w)
{
	const struct mono until = mono_after(mono_now(), SLICE_MS);
	struct ipvs_connection row;

	while (w->walks_left && !mono_reached(w->walks_until, mono_now())) {
		if (mono_reached(until, mono_now()))
			return true;
		if (!w->table.file && ipvs_table_open(&w->table, "/proc/thread-self/net/ip_vs_conn") < 0)
			break;
		if (!ipvs_connection_next(w->table.file, &row)) {
			ipvs_table_close(&w->table);
			w->walks_left--;
		} else if (row.vs.proto == PROTO_UDP && row.vs.port != DNS_PORT && row.left_s <= DNS_TIMEOUT_S) {
			renewal_send(&w->raw, &row.rs, &row.client, row.port);
		}
	}
	ipvs_table_close(&w->table);
	w->walks_left = 0;
	return false;
}

static void on_slice(uv_timer_t *timer)
{
	if (renew_some(timer->data))
		timer_once(timer, on_slice, 0);
}

static void begin_walks(struct udp_watch *w, int64_t limit_ms)
{
	w->walks_left = WALKS;
	w->walks_until = mono_after(mono_now(), limit_ms);
}

void udp_watch_renew(struct udp_watch *w)
{
	begin_walks(w, DNS_TIMEOUT_S * INT64_C(1000));
	timer_once(&w->slice, on_slice, 0);
}

void udp_watch_renew_now(struct udp_watch *w)
{
	if (!w->walks_left && (w->ports != UDP_PORTS_UNUSED || look(w) == UDP_PORTS_UNUSED))
		return;
	begin_walks(w, LAST_WALKS_MS);
	while (renew_some(w))
		;
}

void udp_watch_start(struct udp_watch *w, uv_loop_t *loop)
{
	struct err err;

	if (raw_open(&w->raw, &err) < 0)
		raw_close(&w->raw); /* look() says so, if it matters */
	(void)uv_timer_init(loop, &w->look);
	(void)uv_timer_init(loop, &w->slice);
	w->look.data = w->slice.data = w;
}

void udp_watch_stop(struct udp_watch *w)
{
	if (!w->kernel)
		return;
	uv_close((uv_handle_t *)&w->look, NULL);
	uv_close((uv_handle_t *)&w->slice, NULL);
}

void udp_watch_fini(struct udp_watch *w)
{
	if (!w->kernel)
		return;
	ipvs_table_close(&w->table);
	raw_close(&w->raw);
}
