/* Services that are removed, come back or have no endpoints. Open connections continue, and new
 * ones are refused at once. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define AT_ONCE_MS 700   /* shorter than the time to the first retransmission of a SYN */
#define LINGER_MS 10000  /* how long an address refuses connections after its last virtual server is gone */
#define GONE_LIMIT_MS 12000 /* the value of the option */

/* The refusal must come at once. */
static void refused(const struct scene *s, enum place from, const struct target *to)
{
	const int64_t began_us = now_us();
	struct conn c;
	const int code = conn_open(s->w, from, to, 0, 5000, &c);
	const int64_t took_us = now_us() - began_us;
	char text[IP_TEXT];

	need(code == -ECONNREFUSED, "a connection to %s is not refused: %s", ip_format(&to->ip, text),
	     code ? strerror(-code) : "served");
	need(took_us <= AT_ONCE_MS * 1000, "refusals by %s take %.2f s", ip_format(&to->ip, text), (double)took_us / 1e6);
}

static bool is_bound(const struct scene *s, int i)
{
	return world_has_address(s->w, NODE, "kube-ipvs0", &s->web[i].ip);
}

static bool all_zero(const struct scene *s, int i)
{
	for (int n = 1; n <= BACKENDS; n++) {
		struct rs_key rs = backend_key(FAMILY(i), n, TCP_PORT);
		struct table_rs row = table_rs(s->w, &s->vs[i], &rs);

		if (row.present && row.weight)
			return false;
	}
	return table_has_vs(s->w, &s->vs[i]);
}

static void goes_with_a_live_connection(int family)
{
	struct scene *s = scene_new("");
	int i = family == AF_INET6, code = 0;
	struct stream *stream = stream_start(conn_must(s->w, CLIENT, &s->web[i]), 20);
	CLEANUP(free_p) char *vs_del = NULL, *addr_del = NULL;
	char ip[IP_TEXT], vs[VS_TEXT];
	int64_t closed_us, gone_us, lingered_ms;
	struct conn c;

	manifest_remove(s->w, "web.yaml");
	await(CHANGE_MS, all_zero(s, i), "not all servers got weight 0");
	for (int n = 0; n < 30; n++) {
		refused(s, CLIENT, &s->web[i]);
		refused(s, n % 2 ? NODE : BACKEND2, &s->web[i]);
	}
	stream_check(stream, "after its Service was removed");
	hold(2000, table_has_vs(s->w, &s->vs[i]), "the virtual server was deleted under a connection");
	stream_check(stream, "while its Service drains");
	stream_stop(stream);
	conn_reset(&stream->conn);
	closed_us = now_us();
	await(FORGET_MS + 5000, !table_has_vs(s->w, &s->vs[i]), "the virtual server still exists");
	gone_us = now_us();
	need(gone_us - closed_us > (FORGET_MS - 1000) * 1000, "the virtual server was deleted before the kernel forgot the connection");
	while (is_bound(s, i)) {
		need(now_us() < gone_us + (LINGER_MS + 6000) * 1000, "the address is still bound");
		code = conn_open(s->w, CLIENT, &s->web[i], 0, 5000, &c);
		need(code == -ECONNREFUSED || !is_bound(s, i), "a connection to a lingering address is not refused: %s", code ? strerror(-code) : "served");
		pause_ms(200);
	}
	vs_del = xfmt(" vs-del vs=%s", vs_format(&s->vs[i], vs));
	addr_del = xfmt(" addr-del address=%s", ip_format(&s->vs[i].ip, ip));
	await(CHANGE_MS, log_count(s->w, addr_del), "the log does not name the unbound address");
	lingered_ms = log_when(s->w, addr_del) - log_when(s->w, vs_del); /* from the log, because this test may notice it late */
	/* sluice counts from the start of its pass, a little before it logs the deletion. */
	need(lingered_ms >= LINGER_MS - 100, "the address was unbound after %lld ms", (long long)lingered_ms);
	code = conn_open(s->w, CLIENT, &s->web[i], 0, 3000, &c);
	need(code < 0 && code != -ECONNREFUSED, "an address that is not bound any more answers: %s", strerror(-code));
	check_note("the virtual server was deleted %.1f s after the reset, its address %.1f s later", (double)(gone_us - closed_us) / 1e6,
		   (double)lingered_ms / 1e3);
}

static void goes_with_a_live_connection_ipv4(void)
{
	goes_with_a_live_connection(AF_INET);
}

static void goes_with_a_live_connection_ipv6(void)
{
	goes_with_a_live_connection(AF_INET6);
}

static void is_cut_by_reset_at_its_limit(void)
{
	struct scene *s = scene_new("--service-drain-limit 12s --address-linger 3s");
	struct stream *stream = stream_start(conn_must(s->w, CLIENT, &s->web[0]), 50);
	int64_t removed_us = now_us(), cut_us;

	manifest_remove(s->w, "web.yaml");
	await(CHANGE_MS, all_zero(s, 0), "not all servers got weight 0");
	await(GONE_LIMIT_MS + 10000, atomic_load(&stream->error), "the connection is still open 22 s after its Service was removed");
	cut_us = now_us();
	need(stream->error == -ECONNRESET || stream->error == -EPIPE, "the connection did not end by a reset: %s", strerror(-stream->error));
	need(cut_us - removed_us > (GONE_LIMIT_MS - 1500) * 1000, "the connection was cut before its limit");
	await(3000, log_count(s->w, "outcome=service-gone") + log_count(s->w, "outcome=limit") == 1, "the log does not say how many connections were cut");
	need(log_count(s->w, "cut=1") == 1, "the log does not say how many connections were cut");
	check_note("cut %.1f s after the removal", (double)(cut_us - removed_us) / 1e6);
}

static void comes_back_during_its_drain(void)
{
	struct scene *s = scene_new("");
	CLEANUP(free_p) char *table = web_table(10, "111", "111");
	struct stream *stream = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 20);
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	int64_t removed_us = now_us();

	manifest_remove(s->w, "web.yaml");
	await(CHANGE_MS, watch_weight_at(watch, 0, removed_us) > 0, "no weight 0");
	refused(s, CLIENT, &s->web[0]);
	manifest_web(s->w, 10);
	await_table(s->w, CHANGE_MS, table);
	scene_await_served(s);
	stream_check(stream, "after its Service came back");
	need(watch_gone_at(watch, 0) < 0 && log_count(s->w, "vs-del vs=203.0.113.10:80/tcp") == 0, "something was deleted in between");
	(void)conn_to(s->w, CLIENT, &s->web[0], '1');
}

static void comes_back_while_its_address_lingers(void)
{
	struct scene *s = scene_new("");
	struct prober *prober;
	size_t unbound;

	manifest_remove(s->w, "web.yaml");
	await(FORGET_MS + CHANGE_MS, !table_has_vs(s->w, &s->vs[0]) && !table_has_vs(s->w, &s->vs[1]), "the virtual servers still exist");
	refused(s, CLIENT, &s->web[0]);
	prober = prober_start(s->w, CLIENT, &s->web[0], 10);
	unbound = log_count(s->w, " addr-del ");
	manifest_web(s->w, 10);
	scene_await_served(s);
	hold(LINGER_MS + 2000, is_bound(s, 0), "the address was unbound although its Service is back");
	need(log_count(s->w, " addr-del ") == unbound, "the address was unbound in between");
	prober_stop(prober);
	need(!prober->failed, "%u connections were neither served nor refused (%s)", prober->failed, strerror(-prober->last_error));
	need(prober->served[0] == 0 && prober_served(prober) > 50, "served %u", prober_served(prober));
}

static void without_endpoints_refuses_at_once(void)
{
	struct scene *s = scene_quiet();
	struct target dns[2] = { { world_vip(AF_INET, 53), 53, VIA_UDP }, { world_vip(AF_INET6, 53), 53, VIA_UDP } };

	scene_backends(s, 0);
	manifest_service(s->w, "dns", "203.0.113.53, \"2001:db8:2::53\"", "{name: dns, port: 53, protocol: UDP}");
	s->daemon = daemon_start(s->w, "");
	for (int i = 0; i < 2; i++) {
		await(START_MS, table_has_vs(s->w, &s->vs[i]), "a Service without endpoints has no virtual server");
		await(CHANGE_MS, is_bound(s, i), "the address is not bound");
		for (int n = 0; n < 5; n++) {
			refused(s, CLIENT, &s->web[i]);
			refused(s, NODE, &s->web[i]);
			refused(s, BACKEND1, &s->web[i]);
		}
		for (int from = CLIENT; from <= BACKEND1; from++) {
			int fd = world_socket(s->w, from, FAMILY(i), SOCK_DGRAM);
			int code = datagram_echo(fd, &dns[i], 2000);

			/* On the node IPVS drops the datagram as it is sent, because there is no
			 * server: the call itself fails. */
			need(code == -ECONNREFUSED || (from == NODE && code == -EPERM), "a datagram is not refused: %s",
			     code < 0 ? strerror(-code) : "answered");
			(void)close(fd);
		}
	}
	scene_backends(s, 1);
	scene_await_served(s);
}

static void all_endpoints_leave(void)
{
	struct scene *s = scene_new("");
	struct stream *stream = stream_start(conn_to(s->w, CLIENT, &s->web[0], '2'), 20);
	int64_t left_us;

	scene_backends(s, 0);
	await(CHANGE_MS, all_zero(s, 0), "not all servers got weight 0");
	for (int n = 0; n < 20; n++)
		refused(s, CLIENT, &s->web[0]);
	stream_check(stream, "after all endpoints left");
	left_us = now_us();
	scene_backends(s, 4); /* a new endpoint: served at once, while the others drain */
	scene_await_served(s);
	scene_others(s, AF_INET, 10, '2');
	stream_check(stream, "after a new endpoint was added");
	check_note("served again %.2f s after an endpoint was added", (double)(now_us() - left_us) / 1e6);
}

static char *everything(const struct world *w)
{
	return world_output(w, NODE, "ipvsadm -Sn; ip addr show dev kube-ipvs0; nft list table inet sluice" UNOWNED " | grep -v ' expires '; "
				     "sysctl -a -r 'net.ipv4.vs|forward' 2>/dev/null");
}

static void sigterm_leaves_all_as_it_is(void)
{
	struct scene *s = scene_new("");
	struct stream *stream = stream_start(conn_must(s->w, CLIENT, &s->web[0]), 20);
	CLEANUP(free_p) char *before = everything(s->w), *after = NULL;

	daemon_end(s->daemon, SIGTERM);
	after = everything(s->w);
	need(strcmp(before, after) == 0, "SIGTERM changed the kernel; before:\n%s\nafter:\n%s", before, after);
	for (int i = 0; i < 2; i++)
		scene_others(s, FAMILY(i), 10, '-');
	stream_check(stream, "after SIGTERM");
	daemon_restart(s->daemon);
	await(START_MS, log_count(s->w, " start version=") == 2, "sluice does not start again");
	daemon_end(s->daemon, SIGKILL);
	free(after);
	after = everything(s->w);
	need(strcmp(before, after) == 0, "SIGKILL changed the kernel; before:\n%s\nafter:\n%s", before, after);
}

static void a_removed_udp_service_refuses(void)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	struct target dns = { world_vip(AF_INET, 53), 53, VIA_UDP };
	const struct vs_key vs = vs_key_of("203.0.113.53:53/udp");
	int fd = world_socket(w, CLIENT, AF_INET, SOCK_DGRAM), code = 0;

	servers_start(w, servers);
	manifest_service(w, "dns", "203.0.113.53", "{name: dns, port: 53, protocol: UDP, targetPort: 5353}");
	manifest_slice(w, "dns", AF_INET, "{name: dns, port: 5353, protocol: UDP}", 7);
	(void)daemon_start(w, "");
	await(START_MS, datagram_echo(fd, &dns, 1000) > 0, "no answer after the start");
	manifest_remove(w, "dns.yaml");
	await(CHANGE_MS, !table_has_vs(w, &vs), "the virtual server is not deleted at once");
	/* The first datagram may be lost with the old entry. */
	await(3000, (code = datagram_echo(fd, &dns, 500)) == -ECONNREFUSED, "datagrams are not refused: %s", code < 0 ? strerror(-code) : "answered");
}

static void an_idle_connection_that_the_kernel_forgot_is_named(void)
{
	struct scene *s = scene_new("");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	struct stream *stream;

	world_must(s->w, NODE, "ipvsadm --set 8 5 0"); /* instead of 900 s */
	stream = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 50);
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 6);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "no weight 0");
	await(15000, watch_now(watch).inactive == 0, "more than one connection remains"); /* otherwise the outcome would be "empty" */
	stream_check(stream, "during the drain");
	stream_stop(stream);
	await(15000, watch_gone_at(watch, 0) > 0, "not deleted after the kernel forgot the connection");
	need(watch_zero_before(watch, watch_gone_at(watch, 0)) >= 8000, "deleted before its counters were zero");
	await(1000, log_count(s->w, "outcome=idle-expired") == 1, "the log has no outcome=idle-expired");
}

/* The counter in /metrics; -1: missing. */
static double packets_of_web(const struct world *w, const char *direction)
{
	CLEANUP(free_p) char *text = world_output(w, NODE, "curl -sS http://127.0.0.1:10249/metrics | grep '^sluice_service_packets_total.*service=\"web\".*\"%s\"' || true",
						  direction);
	const char *value = strstr(text, "} ");

	return value ? atof(value + 2) : -1;
}

static void metrics_tell_its_traffic(void)
{
	struct scene *s = scene_new("--ipvs-sync-period 1s --metrics-per-service 5");
	struct stream *stream = stream_start(conn_must(s->w, CLIENT, &s->web[0]), 20);
	double was, is;

	await(15000, packets_of_web(s->w, "in") > 0 && packets_of_web(s->w, "out") > 0, "/metrics has no traffic of the Service");
	was = packets_of_web(s->w, "in");
	await(15000, (is = packets_of_web(s->w, "in")) >= was + 50, "the Service has traffic but its counter does not grow: %.0f, then %.0f", was, is);
	if (world_run(s->w, NODE, "sysctl -q net.ipv4.vs.run_estimation=0") == 0)
		await(5000, packets_of_web(s->w, "in") < 0, "/metrics still has a counter that the kernel does not update");
	else
		check_note("Linux before 5.17 always counts: the case without counters is not tested");
	stream_check(stream, "while its traffic was counted");
	stream_stop(stream);
}

/* The connections of all virtual servers as ipvsadm shows them. kind: "stats" or "rate". */
static long connections_of(const struct world *w, const char *kind)
{
	CLEANUP(free_p) char *sum = world_output(w, NODE, "ipvsadm -Ln --exact --%s | awk '/^TCP/ {n += $3} END {print n}'", kind);

	return atol(sum);
}

/* Why sluice does not stop the kernel's estimator while nobody asks for traffic. */
static void a_pause_of_the_estimator_falsifies_figures(void)
{
	enum { CONNECTIONS = 100 };
	struct scene *s = scene_new("");

	if (world_run(s->w, NODE, "sysctl -q net.ipv4.vs.run_estimation=0") != 0) {
		check_note("this kernel cannot stop its estimator");
		return;
	}
	scene_others(s, AF_INET, CONNECTIONS, 0);
	hold(5000, connections_of(s->w, "stats") == 0, "the kernel updates its counters without the estimator");
	world_must(s->w, NODE, "sysctl -q net.ipv4.vs.run_estimation=1");
	await(15000, connections_of(s->w, "stats") >= CONNECTIONS, "the connections of the pause are not counted afterwards");
	need(connections_of(s->w, "rate") > 0, "the connections of the pause do not count as recent ones");
	check_note("%ld connections a second, 5 s after the last one", connections_of(s->w, "rate"));
}

static const struct check_test tests[] = {
	{ "a-service-that-is-cut-at-its-limit-is-reset", is_cut_by_reset_at_its_limit, 150, false },
	{ "a-service-goes-with-a-live-connection-ipv4", goes_with_a_live_connection_ipv4, 0, false },
	{ "a-service-goes-with-a-live-connection-ipv6", goes_with_a_live_connection_ipv6, 0, true },
	{ "a-service-comes-back-while-its-address-lingers", comes_back_while_its_address_lingers, 0, true },
	{ "a-service-comes-back-during-its-drain", comes_back_during_its_drain, 0, false },
	{ "a-service-without-endpoints-refuses-at-once", without_endpoints_refuses_at_once, 0, false },
	{ "all-endpoints-leave", all_endpoints_leave, 0, false },
	{ "sigterm-leaves-all-as-it-is", sigterm_leaves_all_as_it_is, 0, false },
	{ "a-removed-udp-service-refuses", a_removed_udp_service_refuses, 0, false },
	{ "metrics-tell-the-traffic-of-a-service", metrics_tell_its_traffic, 0, false },
	{ "a-pause-of-the-estimator-falsifies-figures", a_pause_of_the_estimator_falsifies_figures, 0, true },
	{ "an-idle-connection-that-the-kernel-forgot-is-named", an_idle_connection_that_the_kernel_forgot_is_named, 0, true },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
