/* Drains that end with connections: at a limit, for another pod at the same address, or because
 * only closed connections remain. Also which clients hold a drain. */
#include "vm/harness/scene.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <string.h>
#include <sys/socket.h>

#define RESET_MS 1500 /* the reset must answer the next packet, without a timeout */

static uint16_t local_port(const struct conn *c)
{
	struct sockaddr_in6 local;
	socklen_t size = sizeof(local);

	need(getsockname(c->fd, (struct sockaddr *)&local, &size) == 0, "getsockname: %s", strerror(errno));
	return ntohs(local.sin6_port); /* the same backend in both families */
}

/* The next packet of a cut connection must get a reset at once. */
static void is_reset(const struct conn *c, const char *which)
{
	int64_t began_us = now_us();
	int code = conn_echo(c, 5000);

	need(code == -ECONNRESET || code == -EPIPE, "%s was not reset: %s", which, code ? strerror(-code) : "the connection is open");
	need(now_us() - began_us < RESET_MS * 1000, "%s got its reset only after %.1f s", which, (double)(now_us() - began_us) / 1e6);
}

static void a_limit_resets(void)
{
	struct scene *s = scene_new("--drain-limit 4s");
	struct target slow = target_vip(AF_INET, 20, 80);
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	struct conn idle, patient;
	struct stream *stream;
	int64_t zeroed_us, gone_us;

	manifest_annotated(s->w, "slow", "{sluice/drain-limit: none}", "203.0.113.20", "{name: http, port: 80}");
	manifest_slice(s->w, "slow", AF_INET, WEB_PORTS, 7);
	await(START_MS, conn_open(s->w, CLIENT, &slow, 0, 15000, &patient) == 0, "the second Service is not served");
	conn_reset(&patient);
	patient = conn_to(s->w, CLIENT, &slow, '1');
	idle = conn_to(s->w, CLIENT, &s->web[1], '1');
	stream = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 20);
	scene_backends(s, 6);
	manifest_slice(s->w, "slow", AF_INET, WEB_PORTS, 6);
	await(CHANGE_MS, (zeroed_us = watch_weight_at(watch, 0, 0)) > 0, "no weight 0");
	await(15000, (gone_us = watch_gone_at(watch, 0)) > 0, "not deleted at its limit");
	need(gone_us - zeroed_us > 3900000, "deleted %.2f s after weight 0, its limit is 4 s", (double)(gone_us - zeroed_us) / 1e6);
	await(RESET_MS, atomic_load(&stream->error), "the connection was not reset at the limit");
	need(atomic_load(&stream->error) == -ECONNRESET, "the client got: %s", strerror(-atomic_load(&stream->error)));
	await(CHANGE_MS, log_count(s->w, "outcome=limit") >= 2, "not both families reach their limit"); /* each from its own weight 0 */
	is_reset(&idle, "an idle connection (IPv6)");
	need(conn_echo(&patient, 5000) == 0, "a connection of a Service without a limit was cut");
	scene_others(s, AF_INET, 20, '1');
	scene_others(s, AF_INET6, 20, '1');
	check_note("deleted %.2f s after weight 0", (double)(gone_us - zeroed_us) / 1e6);
}

/* Two backends leave. The node of the first one has lost power; the other one still answers. TCP
 * retransmits after 0.2, 0.4, 0.8 … s, and the reset answers one of these packets. */
static void dead_backend(int family, const char *dies)
{
	const int v6 = family == AF_INET6;
	struct scene *s = scene_new("--dead-drain-limit 4s");
	struct conn waits = conn_to(s->w, CLIENT, &s->web[v6], '1'), idle = conn_to(s->w, CLIENT, &s->web[v6], '2');
	struct stream *busy = stream_start(conn_to(s->w, CLIENT, &s->web[v6], '2'), 300);
	int64_t began_us;
	int code;

	world_must(s->w, BACKEND1, "%s", dies);
	scene_backends(s, 4);
	began_us = now_us();
	code = conn_echo(&waits, 40000);
	need(code == -ECONNRESET || code == -EPIPE, "the client of a dead backend was not reset: %s", code ? strerror(-code) : "the connection is open");
	check_note("reset after %.1f s", (double)(now_us() - began_us) / 1e6);
	await(CHANGE_MS, log_count(s->w, "outcome=dead") >= 1, "the log has no outcome");
	hold(12000, log_count(s->w, v6 ? "rs-del vs=[2001:db8:2::10]:80/tcp rs=[2001:db8:1::12]" : "rs-del vs=203.0.113.10:80/tcp rs=192.0.2.12") == 0,
	     "a backend that answers was deleted");
	stream_check(busy, "after the other backend was found dead");
	need(conn_echo(&idle, 5000) == 0, "an idle connection to a backend that answers was cut");
}

/* It still answers ARP, like a router before a dead node, so there are no ICMP errors. */
static void dead_backend_behind_a_router(void)
{
	dead_backend(AF_INET, "ip route add blackhole 198.51.100.0/24");
}

static void dead_backend_ipv4(void)
{
	dead_backend(AF_INET, "ip link set eth0 down");
}

static void dead_backend_ipv6(void)
{
	dead_backend(AF_INET6, "ip link set eth0 down");
}

/* Like a download to a slow disk: the client reads nothing for longer than the limit, so its window is 0. The backend asks
 * again and again whether it may go on, and the client answers with the same packet. */
static void a_client_that_pauses_keeps_its_backend(void)
{
	struct scene *s = scene_new("--dead-drain-limit 5s");
	struct conn c = conn_to(s->w, CLIENT, &s->web[0], '1');
	char bytes[4000] = "";

	for (int i = 0; i < 2000; i++)
		if (send(c.fd, bytes, sizeof(bytes), MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
			pause_ms(1);
	scene_backends(s, 6);
	await(CHANGE_MS, log_count(s->w, " rs-zero vs=203.0.113.10:80/tcp rs=192.0.2.11:") == 1, "the backend does not drain");
	hold(25000, log_count(s->w, "rs-del vs=203.0.113.10:80/tcp") == 0, "the drain has cut a connection");
	need(recv(c.fd, bytes, sizeof(bytes), 0) > 0, "the client cannot read on: %s", strerror(errno));
}

/* The first pod keeps its process, as when the mirror of a static pod is replaced. The second one loses its sockets in silence. */
static void another_pod(int family)
{
	struct scene *s = scene_quiet();
	bool v6 = family == AF_INET6;
	struct conn old, neighbour, new;
	struct target admin = target_vip(family, 10, 81);
	char byte;

	manifest_service(s->w, "web", v6 ? "\"2001:db8:2::10\"" : "203.0.113.10", "{name: http, port: 80}, {name: admin, port: 81}");
	for (int i = 0; i < 3; i++)
		(void)server_start(s->w, BACKEND1 + i, 9090, 0);
	manifest_remove(s->w, v6 ? "web-IPv4.yaml" : "web-IPv6.yaml");
	manifest_pods(s->w, "web", family, WEB_PORTS, 7, "a");
	manifest_pods(s->w, "admin", family, "{name: admin, port: 9090}", 7, "a");
	world_must(s->w, NODE, "sed -i 's/service-name: admin/service-name: web/' %s/admin-%s.yaml", s->w->manifests, v6 ? "IPv6" : "IPv4");
	s->daemon = daemon_start(s->w, "");
	await(START_MS, conn_open(s->w, CLIENT, &admin, 0, 15000, &neighbour) == 0, "the neighbour is not served");
	conn_reset(&neighbour);
	old = conn_to(s->w, CLIENT, &s->web[v6], '1');
	neighbour = conn_to(s->w, CLIENT, &admin, '1');
	manifest_pods(s->w, "web", family, WEB_PORTS, 7, "y");
	pause_ms(4000); /* for all prompts */
	need(conn_echo(&old, 5000) == 0, "a connection to a living process was cut");
	manifest_pods(s->w, "web", family, WEB_PORTS, 6, "y");
	await(CHANGE_MS, log_count(s->w, " rs-zero "), "no weight 0");
	pause_ms(3000); /* for the test of the drain */
	world_must(s->w, BACKEND1, "nft 'table inet mute { chain out { type filter hook output priority 0; meta l4proto tcp drop; }; }' "
				   "&& ss -K dport = %u >/dev/null && nft delete table inet mute", local_port(&old));
	need(recv(old.fd, &byte, 1, MSG_DONTWAIT) < 0 && errno == EAGAIN, "the client knows already");
	manifest_pods(s->w, "web", family, WEB_PORTS, 7, "z");
	await(RESET_MS, recv(old.fd, &byte, 1, MSG_DONTWAIT) < 0 && errno == ECONNRESET, "the waiting client got no reset");
	need(conn_echo(&neighbour, 5000) == 0, "a connection to another port of that address was cut");
	need(log_count(s->w, "outcome=superseded") == 1, "the log has no outcome");
	need(!log_count(s->w, " unserve "), "the Service has refused connections");
	new = conn_to(s->w, CLIENT, &s->web[v6], '1');
	need(conn_echo(&new, 5000) == 0, "the new pod does not serve");
}

static void another_pod_ipv4(void)
{
	another_pod(AF_INET);
}

static void another_pod_ipv6(void)
{
	another_pod(AF_INET6);
}

/* The kernel remembers a closed connection for two minutes; an annotation lets a Service end the
 * drain before that. */
static void what_is_only_remembered_holds_nothing(void)
{
	struct scene *s = scene_quiet();
	struct watch *first, *second;
	struct rs_key two = backend_key(AF_INET, 2, TCP_PORT);
	struct conn over, half;
	int64_t closed_us;

	manifest_annotated(s->w, "web", "{sluice/drain-until: ignore-time-wait}", "203.0.113.10", "{name: http, port: 80}");
	manifest_remove(s->w, "web-IPv6.yaml");
	s->daemon = daemon_start(s->w, "");
	await(START_MS, conn_open(s->w, CLIENT, &s->web[0], 0, 15000, &over) == 0, "not served");
	conn_reset(&over);
	first = watch_start(s->w, &s->vs[0], &s->first[0]);
	second = watch_start(s->w, &s->vs[0], &two);
	over = conn_to(s->w, CLIENT, &s->web[0], '1');
	half = conn_to(s->w, CLIENT, &s->web[0], '2');
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 4);
	await(CHANGE_MS, watch_weight_at(first, 0, 0) > 0 && watch_weight_at(second, 0, 0) > 0, "no weight 0");
	pause_ms(FORGET_MS + 1000); /* the kernel has forgotten the connections that conn_to() closed */
	need(watch_now(first).active == 1 && watch_now(second).active == 1, "not exactly one connection to each");
	world_must(s->w, BACKEND2, "nft 'add table inet t; add chain inet t o { type filter hook output priority 0; }; "
				   "add rule inet t o tcp dport %u tcp flags & (fin | rst) != 0 drop'", local_port(&half));
	closed_us = now_us();
	conn_close(&over);
	need(shutdown(half.fd, SHUT_WR) == 0, "shutdown: %s", strerror(errno));
	await(10000, watch_gone_at(first, 0) > 0, "a closed connection holds the drain for more than 10 s");
	check_note("deleted %.2f s after the close", (double)(watch_gone_at(first, 0) - closed_us) / 1e6);
	hold(3000, watch_now(second).present, "a half-closed connection does not hold the drain");
	await(3000, log_count(s->w, "outcome=empty") == 1 && log_count(s->w, "cut=0") >= 1, "the log has another outcome");
}

static void who_holds_a_drain_is_told(void)
{
	struct scene *s = scene_new("--ipvs-tcp-timeout 25m");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	struct conn c = conn_to(s->w, CLIENT, &s->web[0], '1');
	json_t *answer, *drain, *holder;
	const char *client, *state;
	char *text;
	int port;

	scene_backends(s, 6);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "no weight 0");
	pause_ms(FORGET_MS + 1000);
	text = sluice_says(s->w, "drains --holders -o json");
	answer = json_loads(text, 0, NULL);
	need(answer, "no JSON: %s", text);
	drain = json_array_get(json_object_get(answer, "drains"), 0);
	holder = json_array_get(json_object_get(drain, "holders"), 0);
	need(holder && json_unpack(holder, "{s:s, s:i, s:s}", "client", &client, "port", &port, "state", &state) == 0, "holder: %s", text);
	need(strcmp(client, "198.51.100.90") == 0 && port == local_port(&c) && strcmp(state, "established") == 0, "holder: %s", text);
	need(json_array_size(json_object_get(drain, "holders")) == 1, "holder: %s", text);
	need(json_number_value(json_object_get(holder, "forgottenInSeconds")) > 1300 && json_number_value(json_object_get(holder, "forgottenInSeconds")) <= 1500,
	     "holder: %s", text);
	text = sluice_says(s->w, "drains --holders");
	need(strstr(text, "198.51.100.90:") && strstr(text, "established 1"), "sluice drains prints:\n%s", text);
}

/* Changes the persistence of this Service: seconds, 0 = none. */
static void affinity(const struct scene *s, int seconds)
{
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", s->w->manifests), *config = NULL, *text = NULL;

	if (seconds)
		config = xfmt("  sessionAffinity: ClientIP\n  sessionAffinityConfig: {clientIP: {timeoutSeconds: %d}}\n", seconds);
	text = xfmt("apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  clusterIP: 203.0.113.10\n  ports: [{name: http, port: 80}]\n%s",
		    config ? config : "");
	write_text(path, text);
}

/* A client has affinity to a draining server. Its new connections go to another server, and the
 * kernel's persistence template does not hold the drain. */
static void affinity_holds_no_drain(void)
{
	struct scene *s = scene_quiet();
	struct watch *watch;
	struct stream *held;
	struct conn c;

	manifest_remove(s->w, "web-IPv6.yaml");
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 1);
	affinity(s, 0);
	s->daemon = daemon_start(s->w, "--drain-sessions=move");
	await(START_MS, conn_open(s->w, CLIENT, &s->web[0], 0, 15000, &c) == 0, "not served");
	watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	held = stream_start(c, 20);
	affinity(s, 600);
	await(CHANGE_MS, log_count(s->w, "vs-set vs=203.0.113.10:80/tcp scheduler=rr persistence=600s") == 1, "no affinity");
	scene_others(s, AF_INET, 1, '2'); /* from now on the client has affinity to the only server */
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 3);
	await(CHANGE_MS, log_count(s->w, "rs-add vs=203.0.113.10:80/tcp rs=192.0.2.12:8080") == 1, "the second server is not added");
	scene_others(s, AF_INET, 10, '2');
	stream_check(held, "after persistence was switched on");
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 2);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "no weight 0");
	scene_others(s, AF_INET, 20, '1');
	affinity(s, 300);
	await(CHANGE_MS, log_count(s->w, "persistence=300s") == 1, "the affinity does not move");
	stream_check(held, "during the drain");
	pause_ms(FORGET_MS + 1000);
	need(watch_now(watch).active == 1 && watch_now(watch).inactive == 0, "the draining server has %u active and %u inactive connections",
	     watch_now(watch).active, watch_now(watch).inactive);
	stream_stop(held);
	conn_reset(&held->conn);
	await(FORGET_MS + 5000, watch_gone_at(watch, 0) > 0, "the persistence template holds the drain");
	need(watch_zero_before(watch, watch_gone_at(watch, 0)) >= 8, "deleted before its counters were zero");
	await(3000, log_count(s->w, "outcome=empty") == 1, "the log has another outcome");
}

#define SIG_PORTS "{name: sig, port: 2905, protocol: SCTP}"

/* SCTP drains like TCP if it is enabled. */
static void sctp_drains_if_asked(void)
{
	struct scene *s = scene_quiet();
	struct target sig = { world_vip(AF_INET, 30), 2905, VIA_SCTP };
	struct vs_key vs = vs_key_of("203.0.113.30:2905/sctp");
	struct rs_key first = backend_key(AF_INET, 1, 2905);
	struct watch *watch;
	struct stream *held;
	struct conn c = { .fd = -1 };

	for (int i = 0; i < 2; i++)
		(void)server_start_sctp(s->w, BACKEND1 + i, 2905);
	manifest_service(s->w, "sig", "203.0.113.30", "{name: sig, port: 2905, protocol: Sctp}");
	manifest_slice(s->w, "sig", AF_INET, SIG_PORTS, 3);
	s->daemon = daemon_start(s->w, "--drain-protocols TCP,Sctp");
	await(START_MS, conn_open(s->w, CLIENT, &sig, 0, 15000, &c) == 0, "SCTP is not served");
	conn_reset(&c);
	watch = watch_start(s->w, &vs, &first);
	held = stream_start(conn_to(s->w, CLIENT, &sig, '1'), 50);
	manifest_slice(s->w, "sig", AF_INET, SIG_PORTS, 2);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "no weight 0");
	for (int i = 0; i < 10; i++) {
		c = conn_must(s->w, CLIENT, &sig);
		need(c.who == '2', "a new association reached server %c", c.who);
		conn_reset(&c);
	}
	hold(5000, watch_now(watch).present && watch_now(watch).active >= 1, "the drain did not wait for the association");
	stream_check(held, "during the drain");
	stream_stop(held);
	conn_reset(&held->conn);
	await(70000, watch_gone_at(watch, 0) > 0, "not deleted after the end of the association"); /* the kernel remembers it for a minute */
	await(3000, log_count(s->w, "outcome=empty") == 1, "the log has another outcome");
}

#define DNS_PORTS "{name: dns, port: 5353, protocol: UDP}"

/* A limit also ends the drain of a UDP backend that is still listed: the flow stays until then, and moves with its next datagram. */
static void udp_drains_to_its_limit(void)
{
	struct scene *s = scene_quiet();
	struct target dns = { world_vip(AF_INET, 53), 53, VIA_UDP };
	struct vs_key vs = vs_key_of("203.0.113.53:53/udp");
	int fd = world_socket(s->w, CLIENT, AF_INET, SOCK_DGRAM), who = -1, moved, lost = 0;
	struct rs_key rs;
	struct watch *watch;
	int64_t zeroed_us;

	manifest_annotated(s->w, "dns", "{sluice/drain-limit: 4s}", "203.0.113.53", "{name: dns, port: 53, protocol: Udp}");
	manifest_slice(s->w, "dns", AF_INET, DNS_PORTS, 7);
	s->daemon = daemon_start(s->w, "--drain-protocols udp");
	await(START_MS, (who = datagram_echo(fd, &dns, 2000)) > 0, "no answer after the start");
	rs = backend_key(AF_INET, who - '0', UDP_PORT);
	watch = watch_start(s->w, &vs, &rs);
	free(sluice_says(s->w, who == '1' ? "drain 192.0.2.11" : who == '2' ? "drain 192.0.2.12" : "drain 192.0.2.13"));
	await(CHANGE_MS, (zeroed_us = watch_weight_at(watch, 0, 0)) > 0, "no weight 0");
	while (now_us() - zeroed_us < 3000000) {
		int answer = datagram_echo(fd, &dns, 900);

		need(answer == who || now_us() - zeroed_us > 3900000, "the flow moved before its limit: %d", answer);
		pause_ms(100);
	}
	await(10000, watch_gone_at(watch, 0) > 0, "not deleted at its limit");
	need(watch_gone_at(watch, 0) - zeroed_us > 3900000, "deleted before its limit");
	for (moved = -1; moved < 0 && lost < 3; lost += moved < 0)
		moved = datagram_echo(fd, &dns, 2000);
	need(moved > 0 && moved != who && lost <= 1, "%d datagrams were lost, then %d answered", lost, moved);
	await(3000, log_count(s->w, "outcome=limit") == 1, "the log has another outcome");
}

/* Many clients at once, with addresses that the schedulers sh and mh spread over all servers. */
#define CLIENTS 30
static void add_clients(const struct scene *s)
{
	for (int i = 0; i < CLIENTS; i++)
		world_must(s->w, CLIENT, "ip addr add 198.51.100.%d/32 dev lo", 100 + i);
	/* The client's network 198.51.100.0/24 is on the node's link, so the client answers ARP
	 * for these addresses itself. */
}

/* Connects from one of these addresses: 0 and the server's name, or a negative errno. */
static int from_client(const struct scene *s, int i, char *ret_who)
{
	CLEANUP(free_p) char *text = xfmt("198.51.100.%d", 100 + i);
	struct sockaddr_in local = { .sin_family = AF_INET }, vip = { .sin_family = AF_INET, .sin_port = htons(80) };
	struct conn c = { .fd = world_socket(s->w, CLIENT, AF_INET, SOCK_STREAM) };
	const struct timeval limit = { 5, 0 };
	int code = 0;

	(void)inet_pton(AF_INET, text, &local.sin_addr);
	(void)inet_pton(AF_INET, "203.0.113.10", &vip.sin_addr);
	need(fcntl(c.fd, F_SETFL, 0) == 0, "fcntl: %s", strerror(errno));
	(void)setsockopt(c.fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
	(void)setsockopt(c.fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
	need(bind(c.fd, (struct sockaddr *)&local, sizeof(local)) == 0, "bind to %s: %s", text, strerror(errno));
	if (connect(c.fd, (struct sockaddr *)&vip, sizeof(vip)) < 0 || recv(c.fd, ret_who, 1, 0) != 1)
		code = errno ? -errno : -EIO;
	conn_reset(&c);
	return code;
}

static void under_scheduler(struct scene *s, const char *sched, struct stream *held, struct prober *const load[2], int64_t zeroed_us)
{
	CLEANUP(free_p) char *annotations = xfmt("{sluice/scheduler: %s}", sched), *head = xfmt("TCP 203.0.113.10:80 %s", sched);
	unsigned refused = 0, got[4] = { 0 }, turned_away[2];

	manifest_annotated(s->w, "web", annotations, "203.0.113.10, \"2001:db8:2::10\"", "{name: http, port: 80}");
	await(CHANGE_MS, strstr(table_text(s->w), head), "scheduler %s is not set:\n%s", sched, table_text(s->w));
	for (int i = 0; i < 2; i++) {
		prober_turn(load[i]); /* the kernel refuses connections while it changes the scheduler */
		turned_away[i] = load[i]->refused + load[i]->failed;
	}
	for (int i = 0; i < CLIENTS; i++) {
		char who = 0;
		int code = from_client(s, i, &who);

		need(code == 0 || code == -ECONNREFUSED, "%s: a client got: %s", sched, strerror(-code));
		refused += code != 0;
		got[code == 0 && who >= '1' && who <= '3' ? who - '0' : 0] += code == 0;
	}
	need(got[1] == 0, "%s: %u new connections reached the server of weight 0", sched, got[1]);
	/* dh hashes the destination address, which is the same for all connections, and never
	 * falls back to another server. */
	need(refused == 0 || (strcmp(sched, "dh") == 0 && refused == CLIENTS), "%s: %u new connections were refused", sched, refused);
	need(refused || (got[2] + got[3] == CLIENTS), "%s: %u and %u", sched, got[2], got[3]);
	for (int i = 0; i < 2; i++) {
		need(load[i]->began_us[1] <= zeroed_us, "%s: a connection of the load reached the server of weight 0", sched);
		need(refused || load[i]->refused + load[i]->failed == turned_away[i], "%s: connections of the load were refused", sched);
	}
	stream_check(held, sched);
	check_note("%-5s weight 0: 0, others: %u and %u, refused: %u", sched, got[2], got[3], refused);
}

static void nothing_new_with_any_scheduler(void)
{
	static const char *const scheds[] = { "rr", "wrr", "lc", "wlc", "lblc", "lblcr", "sh", "mh", "sed", "nq", "fo", "ovf", "dh" };
	struct scene *s = scene_new("");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	struct stream *held = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 50);
	struct prober *load[2] = { prober_start(s->w, CLIENT, &s->web[0], 5), prober_start(s->w, NODE, &s->web[0], 5) };
	int64_t zeroed_us;

	add_clients(s);
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 6);
	await(CHANGE_MS, (zeroed_us = watch_weight_at(watch, 0, 0)) > 0, "no weight 0");
	for (size_t i = 0; i < ARRAY_SIZE(scheds); i++)
		under_scheduler(s, scheds[i], held, load, zeroed_us);
	for (int i = 0; i < 2; i++)
		prober_stop(load[i]);
	check_note("%u connections of the load", prober_served(load[0]) + prober_served(load[1]));
	need(watch_gone_at(watch, 0) < 0, "the server was deleted although a connection held it");
}

static void a_scheduler_that_is_missing_harms_one_service(void)
{
	struct scene *s = scene_new("");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);

	manifest_annotated(s->w, "web", "{sluice/scheduler: nonesuch}", "203.0.113.10, \"2001:db8:2::10\"", "{name: http, port: 80}");
	await(CHANGE_MS, log_count(s->w, "this kernel has no scheduler nonesuch") == 2, "the log does not name the scheduler");
	manifest_service(s->w, "other", "203.0.113.20", "{name: http, port: 80}");
	manifest_slice(s->w, "other", AF_INET, WEB_PORTS, 7);
	await(CHANGE_MS, log_count(s->w, " serve vs=203.0.113.20:80/tcp") == 1, "another Service is not served");
	scene_backends(s, 6);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "the Service's own backends are not removed any more");
	scene_others(s, AF_INET, 20, '1');
	pause_ms(2000);
	need(log_count(s->w, "this kernel has no scheduler nonesuch") == 2, "the log names it more than once");
}

static const struct check_test tests[] = {
	{ "a-limit-resets", a_limit_resets, 0, false },
	{ "a-dead-backend-behind-a-router-resets-its-clients", dead_backend_behind_a_router, 0, false },
	{ "a-dead-backend-resets-its-clients-ipv4", dead_backend_ipv4, 0, true },
	{ "a-dead-backend-resets-its-clients-ipv6", dead_backend_ipv6, 0, true },
	{ "a-client-that-pauses-keeps-its-backend", a_client_that_pauses_keeps_its_backend, 0, false },
	{ "another-pod-ipv4", another_pod_ipv4, 0, false },
	{ "another-pod-ipv6", another_pod_ipv6, 0, false },
	{ "what-is-only-remembered-holds-nothing", what_is_only_remembered_holds_nothing, 0, false },
	{ "who-holds-a-drain-is-told", who_holds_a_drain_is_told, 0, false },
	{ "sctp-drains-if-asked", sctp_drains_if_asked, 0, true },
	{ "udp-drains-to-its-limit", udp_drains_to_its_limit, 0, false },
	{ "affinity-holds-no-drain", affinity_holds_no_drain, 0, false },
	{ "nothing-new-with-any-scheduler", nothing_new_with_any_scheduler, 0, true },
	{ "a-scheduler-that-is-missing-harms-one-service", a_scheduler_that_is_missing_harms_one_service, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
