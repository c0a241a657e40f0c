/* Health checks with real backends: one that stops listening gets no new connections, and keeps those it has. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define PROMISE_MS 3500 /* of docs/health-checks.md for an interval of 1 s, with a backend that refuses connections */

/* The usual world with health checks for the Service web, and the Service plain without them, on the same backends. */
static struct scene *checked_scene(const char *annotations, const char *options)
{
	struct scene *s = scene_quiet();

	manifest_annotated(s->w, "web", annotations, "203.0.113.10, 2001:db8:2::10", "{name: http, port: 80, targetPort: 8080}");
	manifest_service(s->w, "plain", "203.0.113.11", "{name: http, port: 80, targetPort: 8080}");
	manifest_slice(s->w, "plain", AF_INET, WEB_PORTS, 7);
	s->daemon = daemon_start(s->w, options);
	scene_await_served(s);
	return s;
}

static void a_backend_that_stops_listening(void)
{
	static const char reason[] = "check-fails service=default/web backend=192.0.2.11:8080 check=tcp: connection refused";
	struct scene *s = checked_scene("{sluice/health-check: tcp, sluice/health-check-interval: 1s}", "");
	struct vs_key plain = vs_key_of("203.0.113.11:80/tcp");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]), *beside = watch_start(s->w, &plain, &s->first[0]);
	struct stream *held = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 20);
	int64_t closed_us, out_us, open_us;

	await(START_MS, watch_now(beside).weight == 1, "the Service without checks is not served");
	pause_ms(3000);
	need(watch_weight_at(watch, 0, 0) < 0, "a backend that answers was taken out of service");
	closed_us = now_us();
	server_close(s->servers[0]);
	await(PROMISE_MS + CHANGE_MS, (out_us = watch_weight_at(watch, 0, closed_us)) > 0, "no weight 0");
	if (out_us - closed_us > PROMISE_MS * 1000)
		check_fail("weight 0 came after %.0f ms", (double)(out_us - closed_us) / 1e3);
	scene_others(s, AF_INET, 20, '1');
	await(PROMISE_MS + CHANGE_MS, table_rs(s->w, &s->vs[1], &s->first[1]).weight == 0, "no weight 0 for IPv6: %s",
	      sluice_says(s->w, "status default/web")); /* its address is checked by itself */
	scene_others(s, AF_INET6, 10, '1');
	stream_check(held, "while its backend fails its checks");
	need(log_count(s->w, reason), "the log does not say: %s", reason);
	need(strstr(sluice_says(s->w, "status default/web"), "connection refused"), "status does not say why: %s", sluice_says(s->w, "status default/web"));
	open_us = now_us();
	server_listen(s->servers[0]);
	await(PROMISE_MS + CHANGE_MS, watch_weight_at(watch, 1, open_us) > 0, "the backend does not come back");
	conn_reset(&(struct conn[]){ conn_to(s->w, CLIENT, &s->web[0], '1') }[0]);
	stream_check(held, "after its backend came back");
	need(watch_gone_at(watch, 0) < 0, "the real server was deleted and added again");
	need(watch_weight_at(beside, 0, 0) < 0 && watch_gone_at(beside, 0) < 0, "the Service without checks has changed:\n%s", watch_story(beside));
	check_note("out of service after %.0f ms, back after %.0f ms", (double)(out_us - closed_us) / 1e3,
		   (double)(watch_weight_at(watch, 1, open_us) - open_us) / 1e3);
}

/* A check that fails everywhere, because its port is wrong, takes nobody out of service; or everybody, if that is asked for. */
static void a_check_that_fails_everywhere(void)
{
	struct scene *s = checked_scene("{sluice/health-check: 'tcp://:9', sluice/health-check-interval: 500ms}", "");

	await(START_MS, log_count(s->w, "all backends of 203.0.113.10:80/tcp fail their health checks: they stay in service") > 0, "nothing is said");
	pause_ms(1000);
	for (int i = 0; i < 3; i++)
		conn_reset(&(struct conn[]){ conn_to(s->w, CLIENT, &s->web[0], (char)('1' + i)) }[0]);
	daemon_end(s->daemon, SIGTERM);
	s->daemon = daemon_start(s->w, "--if-all-fail refuse");
	await(START_MS, log_count(s->w, "fail their health checks: new connections are refused") > 0, "nothing is said");
	await(CHANGE_MS, conn_open(s->w, CLIENT, &s->web[0], 0, CHANGE_MS, &(struct conn){ 0 }) == -ECONNREFUSED, "new connections are not refused");
}

/* A server sends the node one ICMP error a second, and masqueraded clients use them up. Here the check never gets one. */
static void a_closed_udp_port_under_load(void)
{
	const struct target to = { world_vip(AF_INET, 11), 514, VIA_UDP };
	const struct vs_key vs = vs_key_of("203.0.113.11:514/udp");
	const struct rs_key first = rs_key_of("192.0.2.11:5353"), second = rs_key_of("192.0.2.12:5353");
	struct scene *s = scene_quiet();
	int clients[2 * BACKENDS];
	int64_t end_us;

	manifest_annotated(s->w, "log", "{sluice/health-check: udp, sluice/health-check-interval: 1s}", "203.0.113.11",
			   "{name: log, port: 514, targetPort: 5353, protocol: UDP}");
	manifest_slice(s->w, "log", AF_INET, "{name: log, port: 5353, protocol: UDP}", 7);
	s->daemon = daemon_start(s->w, "--masquerade-all");
	await(START_MS, table_rs(s->w, &vs, &first).weight == 1, "the Service is not served");
	world_must(s->w, BACKEND1, "nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }; "
		   "add rule inet t in udp dport 5353 udp length 8 drop; add rule inet t in udp dport 5353 reject'");
	for (size_t i = 0; i < ARRAY_SIZE(clients); i++)
		clients[i] = world_socket(s->w, CLIENT, AF_INET, SOCK_DGRAM);
	for (end_us = now_us() + 15000000; table_rs(s->w, &vs, &first).present && now_us() < end_us; pause_ms(100))
		for (size_t i = 0; i < ARRAY_SIZE(clients); i++)
			(void)!datagram_echo(clients[i], &to, 20);
	need(log_count(s->w, "backend=192.0.2.11:5353 check=udp: connection refused"), "the check passes a closed port");
	need(table_rs(s->w, &vs, &second).weight == 1, "a backend that works is out of service");
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "a-backend-that-stops-listening", a_backend_that_stops_listening, 0, false },
		{ "a-closed-udp-port-under-load", a_closed_udp_port_under_load, 0, false },
		{ "a-check-that-fails-everywhere", a_check_that_fails_everywhere, 0, false },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
