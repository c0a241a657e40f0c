/* The second try with real packets: backends that refuse or are silent, a node that dies, and policies that only look so. */
#include "vm/harness/scene.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define BOTH "203.0.113.10, 2001:db8:2::10"
#define HTTP "{name: http, port: 80, targetPort: 8080}"
#define PATIENCE_MS 10000 /* of a client: three tries, on a busy machine */
#define AT_ONCE_MS 900    /* sooner than a client repeats its SYN */

static int dial(const struct scene *s, enum place from, int v6, int limit_ms)
{
	struct conn c;
	const int code = conn_open(s->w, from, &s->web[v6], 0, limit_ms, &c);

	if (!code)
		conn_reset(&c);
	return code;
}

static int weight(const struct scene *s, int v6, int backend)
{
	const struct rs_key rs = backend_key(FAMILY(v6), backend, TCP_PORT);

	return table_rs(s->w, &s->vs[v6], &rs).weight;
}

/* Round robin brings at least one of them to each backend. */
static void all_are_served(const struct scene *s, enum place from, int v6)
{
	for (int i = 0; i < 2 * BACKENDS; i++) {
		const int code = dial(s, from, v6, PATIENCE_MS);

		need(!code, "connection %d of the %s, IPv%d: %s", i, from == NODE ? "node" : "client", v6 ? 6 : 4,
		     strerror(-code));
	}
}

static void ejects_the_first(const struct scene *s, enum place from, int v6)
{
	all_are_served(s, from, v6);
	await(CHANGE_MS, weight(s, v6, 1) == 0, "IPv%d: the backend is not ejected", v6 ? 6 : 4);
}

/* rule: for new connections to the backends' port. */
static void firewall(const struct scene *s, enum place place, const char *rule)
{
	world_must(s->w, place, "nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }; "
		   "flush chain inet t in; add rule inet t in tcp dport 8080 tcp flags syn %s'", rule);
}

static void status_says(const struct scene *s, const char *text)
{
	await(CHANGE_MS, !world_run(s->w, NODE, "%s status --run-dir %s | grep -qF '%s'", sluice_path(), s->w->run_dir, text),
	      "status does not say: %s", text);
}

static void a_refusing_backend_is_ejected_and_returns(void)
{
	struct scene *s = scene_new("--drain-limit 100ms --masquerade-all");
	struct stream *open = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 20);
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);

	server_close(s->servers[0]);
	ejects_the_first(s, CLIENT, 0);
	ejects_the_first(s, NODE, 1);
	status_says(s, "1 of 3 backends fails; 192.0.2.11:8080 refuses connections");
	stream_check(open, "while its backend is ejected");
	server_listen(s->servers[0]);
	await(CHANGE_MS, weight(s, 0, 1) == 1 && weight(s, 1, 1) == 1, "the backend does not return");
	need(watch_gone_at(watch, 0) < 0, "the real server was deleted:\n%s", watch_story(watch));
	need(!log_count(s->w, "drift"), "sluice takes its own rules for another program's");
}

static void refusals_are_held_back_without_sluice(void)
{
	struct scene *s = scene_new("");

	daemon_end(s->daemon, SIGTERM);
	server_close(s->servers[0]);
	for (int v6 = 0; v6 < 2; v6++) {
		all_are_served(s, CLIENT, v6);
		all_are_served(s, NODE, v6);
	}
	server_close(s->servers[1]);
	server_close(s->servers[2]);
	need(dial(s, CLIENT, 0, AT_ONCE_MS) == -ECONNREFUSED, "the second refusal does not reach the client");
	world_must(s->w, CLIENT, "nft 'add table inet t; add chain inet t out { type nat hook postrouting priority 100; }; "
		   "add rule inet t out meta l4proto tcp masquerade fully-random'");
	for (int v6 = 0; v6 < 2; v6++)
		need(dial(s, CLIENT, v6, AT_ONCE_MS) == -ECONNREFUSED, "a client hangs if each of its tries has another port");
}

/* Without the daemon, each third connection meets the backend that refuses. */
static void a_refusal_costs_milliseconds(void)
{
	static const enum place clients[] = { CLIENT, NODE, BACKEND2 };
	struct scene *s = scene_new("--masquerade-all");
	int64_t slowest_us = 0;
	unsigned late = 0;

	daemon_end(s->daemon, SIGTERM);
	server_close(s->servers[0]);
	world_must(s->w, CLIENT, "nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }; "
		   "add rule inet t in ct state invalid drop'");
	for (size_t i = 0; i < 2 * ARRAY_SIZE(clients); i++) {
		const enum place from = clients[i / 2];

		all_are_served(s, from, i % 2); /* neighbours are known from now on */
		for (int k = 0; k < BACKENDS; k++) {
			const int64_t began_us = now_us();

			need(!dial(s, from, i % 2, PATIENCE_MS), "a connection has failed");
			late += now_us() - began_us > AT_ONCE_MS * 1000L;
			slowest_us = now_us() - began_us > slowest_us ? now_us() - began_us : slowest_us;
		}
	}
	need(late <= 1, "%u connections waited for the client's timer", late); /* one reset in 65,536 has to be dropped */
	check_note("the slowest took %.0f ms", (double)slowest_us / 1e3);
}

static void a_silent_backend_is_ejected(void)
{
	struct scene *s = scene_new("--masquerade-all");

	firewall(s, BACKEND1, "drop");
	for (int v6 = 0; v6 < 2; v6++) {
		struct prober *prober = prober_start(s->w, v6 ? NODE : CLIENT, &s->web[v6], 20);

		await(PATIENCE_MS, weight(s, v6, 1) == 0, "the backend is not ejected");
		prober_turn(prober);
		prober_stop(prober);
		need(!prober->refused && !prober->failed, "a connection failed: %s", strerror(-prober->last_error));
		if (prober->slowest_us > 4500000)
			check_fail("a client waited for %.1f s", (double)prober->slowest_us / 1e6);
		check_note("the slowest took %.1f s", (double)prober->slowest_us / 1e6);
	}
	status_says(s, "does not answer");
}

static void icmp_errors_are_held_back(void)
{
	struct scene *s = scene_new("");

	world_must(s->w, BACKEND1, "sysctl -qw net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0");
	firewall(s, BACKEND1, "reject with icmpx port-unreachable");
	ejects_the_first(s, CLIENT, 0);
	ejects_the_first(s, NODE, 1);
	daemon_end(s->daemon, SIGTERM);
	s->daemon = daemon_start(s->w, "--masquerade-all");
	await(START_MS, weight(s, 0, 1) && weight(s, 1, 1), "a new process does not try the backend again");
	firewall(s, BACKEND1, "reject with icmpx host-unreachable");
	ejects_the_first(s, NODE, 0);
	ejects_the_first(s, CLIENT, 1);
}

static void if_all_refuse_clients_learn_it_at_once(void)
{
	struct scene *s = scene_new("");

	for (int i = 0; i < BACKENDS; i++)
		server_close(s->servers[i]);
	for (int i = 0; i < 2 * BACKENDS; i++)
		need(dial(s, CLIENT, 0, AT_ONCE_MS) == -ECONNREFUSED, "refusal %d is held back", i);
	need(weight(s, 0, 1) && weight(s, 0, 2) && weight(s, 0, 3), "a backend was ejected");
	status_says(s, "refuse");
	server_listen(s->servers[2]);
	await(PATIENCE_MS, !dial(s, CLIENT, 0, AT_ONCE_MS) && !weight(s, 0, 1) && !weight(s, 0, 2),
	      "the others are not ejected, although one backend works again");
	all_are_served(s, CLIENT, 0);
}

/* The third backend is on another node, and its policy keeps one client out. */
static void a_policy_ejects_nothing(void)
{
	static const char *const rules[] = { "ip saddr 198.51.100.90 drop", "ip saddr 198.51.100.90 reject with tcp reset",
					     "ip saddr 198.51.100.90 reject with icmpx port-unreachable" };
	struct scene *s = scene_quiet();
	struct text slices = { 0 };

	manifest_remove(s->w, "web-IPv4.yaml");
	manifest_remove(s->w, "web-IPv6.yaml");
	manifest_add_slices(&slices, "web", 7);
	write_text(xfmt("%s/slices.yaml", s->w->manifests), text_str(&slices));
	s->daemon = daemon_start(s->w, "");
	scene_await_served(s);
	for (size_t i = 0; i < ARRAY_SIZE(rules); i++) {
		const unsigned before = s->servers[2]->accepted + s->servers[0]->accepted;
		unsigned served = 0;

		firewall(s, BACKEND3, rules[i]);
		for (int k = 0; k < 2 * BACKENDS; k++)
			served += !dial(s, CLIENT, 0, 1500);
		need(served && s->servers[2]->accepted + s->servers[0]->accepted > before, "the other backends do not serve");
		hold(1500, weight(s, 0, 3) == 1, "\"%s\" has ejected a healthy backend", rules[i]);
	}
	need(!log_count(s->w, "ejected"), "a healthy backend was ejected");
}

static void add_nodes(struct text *t)
{
	for (int n = 1; n <= BACKENDS; n++)
		text_add(t, "---\napiVersion: v1\nkind: Node\nmetadata: {name: node%d}\n"
			 "status: {addresses: [{type: InternalIP, address: 192.0.2.1%d}]}\n", n, n);
}

static void add_spread(struct text *t, const char *name, const char *port)
{
	text_add(t, "---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\naddressType: IPv4\nports: [%s]\n"
		 "metadata: {name: %s, labels: {kubernetes.io/service-name: %s}}\nendpoints:\n", port, name, name);
	for (int n = 1; n <= BACKENDS; n++)
		text_add(t, "- {addresses: [192.0.2.1%d], nodeName: node%d}\n", n, n);
}

static int query(const struct scene *s, const struct target *to)
{
	const int fd = world_socket(s->w, CLIENT, AF_INET, SOCK_DGRAM), who = datagram_echo(fd, to, 300);

	close(fd);
	return who;
}

/* Only datagrams show it. */
static void a_dead_node_is_ejected_as_a_whole(void)
{
	const struct target dns = { world_vip(AF_INET, 11), 53, VIA_UDP };
	const struct vs_key dns_vs = vs_key_of("203.0.113.11:53/udp");
	const struct rs_key dns_rs = rs_key_of("192.0.2.11:5353");
	struct scene *s = scene_quiet();
	struct text objects = { 0 };
	int64_t died_us;

	manifest_remove(s->w, "web-IPv4.yaml");
	manifest_service(s->w, "dns", "203.0.113.11", "{name: dns, port: 53, targetPort: 5353, protocol: UDP}");
	add_nodes(&objects);
	add_spread(&objects, "web", WEB_PORTS);
	add_spread(&objects, "dns", "{name: dns, port: 5353, protocol: UDP}");
	write_text(xfmt("%s/objects.yaml", s->w->manifests), text_str(&objects));
	s->daemon = daemon_start(s->w, "");
	scene_await_served(s);
	await(CHANGE_MS, query(s, &dns) == '1', "the first name server does not answer");
	world_must(s->w, BACKEND1, "nft 'add table inet t; "
		   "add chain inet t in { type filter hook input priority 0; policy drop; }'");
	died_us = now_us();
	await(PATIENCE_MS, query(s, &dns) > 0 && !table_rs(s->w, &dns_vs, &dns_rs).present, "the name server is not ejected");
	check_note("ejected after %.1f s", (double)(now_us() - died_us) / 1e6);
	await(CHANGE_MS, weight(s, 0, 1) == 0, "its backend of another Service is not ejected");
	status_says(s, "node node1 does not answer");
	world_must(s->w, BACKEND1, "nft delete table inet t");
	await(PATIENCE_MS, weight(s, 0, 1) == 1 && query(s, &dns) == '1', "the node does not return");
}

static void send_to_each(const int *flows, size_t n)
{
	for (size_t i = 0; i < n; i++)
		(void)send(flows[i], "x", 1, 0);
}

/* Each query comes right after a datagram to each of the other backends, which never reply. */
static void one_way_traffic_hides_no_dead_name_server(void)
{
	const struct target dns = { world_vip(AF_INET, 11), 53, VIA_UDP };
	const struct sockaddr_in metrics = { AF_INET, htons(8125), { inet_addr("203.0.113.12") }, { 0 } };
	const struct vs_key dns_vs = vs_key_of("203.0.113.11:53/udp");
	const struct rs_key dns_rs = rs_key_of("192.0.2.11:5353");
	struct scene *s = scene_quiet();
	struct text objects = { 0 };
	int flows[200];
	int64_t died_us;

	manifest_service(s->w, "dns", "203.0.113.11", "{name: dns, port: 53, targetPort: 5353, protocol: UDP}");
	manifest_service(s->w, "metrics", "203.0.113.12", "{name: metrics, port: 8125, protocol: UDP}");
	add_nodes(&objects);
	add_spread(&objects, "dns", "{name: dns, port: 5353, protocol: UDP}");
	add_spread(&objects, "metrics", "{name: metrics, port: 8125, protocol: UDP}");
	for (size_t i = BACKENDS; i < ARRAY_SIZE(flows); i++)
		text_add(&objects, "- {addresses: [10.3.0.%zu], nodeName: node3}\n", i);
	write_text(xfmt("%s/objects.yaml", s->w->manifests), text_str(&objects));
	world_must(s->w, NODE, "ip route add 10.3.0.0/24 via 192.0.2.13");
	s->daemon = daemon_start(s->w, "");
	scene_await_served(s);
	await(CHANGE_MS, query(s, &dns) == '1', "the first name server does not answer");
	for (size_t i = 0; i < ARRAY_SIZE(flows); i++) {
		flows[i] = world_socket(s->w, CLIENT, AF_INET, SOCK_DGRAM);
		need(connect(flows[i], (const struct sockaddr *)&metrics, sizeof(metrics)) == 0, "connect: %m");
	}
	send_to_each(flows, ARRAY_SIZE(flows));
	world_must(s->w, BACKEND1, "nft 'add table inet t; "
		   "add chain inet t in { type filter hook input priority 0; policy drop; }'");
	died_us = now_us();
	while (table_rs(s->w, &dns_vs, &dns_rs).present) {
		need(now_us() - died_us < PATIENCE_MS * 1000L, "the name server is not ejected");
		send_to_each(flows, ARRAY_SIZE(flows));
		(void)query(s, &dns);
	}
	check_note("ejected after %.1f s", (double)(now_us() - died_us) / 1e6);
}

/* The client's window is full before the segment with PSH, so it only repeats one without. */
static void a_large_request_shows_a_silent_backend(void)
{
	static const char request[60000];
	struct scene *s = scene_new("--masquerade-all");
	struct conn pooled[2];

	world_must(s->w, CLIENT, "ip link set eth0 gso_max_segs 1"); /* Linux sets PSH in each packet of several segments */
	for (int v6 = 0; v6 < 2; v6++)
		pooled[v6] = conn_to(s->w, CLIENT, &s->web[v6], '1');
	hold(2500, weight(s, 0, 1) && weight(s, 1, 1), "a healthy backend is ejected");
	world_must(s->w, BACKEND1, "nft 'add table inet t; "
		   "add chain inet t in { type filter hook input priority 0; }; add rule inet t in tcp dport 8080 drop'");
	for (int v6 = 0; v6 < 2; v6++)
		need(send(pooled[v6].fd, request, sizeof(request), 0) > 0, "send: %m");
	for (int v6 = 0; v6 < 2; v6++)
		await(PATIENCE_MS, weight(s, v6, 1) == 0, "IPv%d: the backend is not ejected", v6 ? 6 : 4);
}

/* The client's next try would lead to the same backend, if that kept its weight. */
static void moves_on(const char *scheduler, const char *affinity)
{
	struct scene *s = scene_quiet();
	struct conn c;

	write_text(xfmt("%s/web.yaml", s->w->manifests),
		   xfmt("apiVersion: v1\nkind: Service\nmetadata: {name: web, annotations: {sluice/scheduler: %s}}\n"
			"spec: {clusterIPs: [203.0.113.10, \"2001:db8:2::10\"], sessionAffinity: %s, ports: [" HTTP "]}\n",
			scheduler, affinity));
	s->daemon = daemon_start(s->w, "");
	scene_await_served(s);
	c = conn_must(s->w, CLIENT, &s->web[0]);
	server_close(s->servers[c.who - '1']);
	for (int i = 0; i < 6; i++)
		all_are_served(s, CLIENT, 0);
	await(CHANGE_MS, weight(s, 0, c.who - '0') == 0, "the backend is not ejected");
	need(!conn_echo(&c, CHANGE_MS), "an open connection was cut");
}

static void session_affinity_moves_on(void)
{
	moves_on("rr", "ClientIP");
}

static void source_hashing_moves_on(void)
{
	moves_on("sh", "None");
}

static void maglev_hashing_moves_on(void)
{
	moves_on("mh", "None");
}

static bool refuses_at_once(const struct scene *s)
{
	for (int i = 0; i < BACKENDS; i++)
		if (dial(s, CLIENT, 0, AT_ONCE_MS) == -ECONNREFUSED)
			return true;
	return false;
}

static void it_can_be_switched_off(void)
{
	struct scene *s = scene_new("");

	server_close(s->servers[0]);
	ejects_the_first(s, CLIENT, 0);
	manifest_annotated(s->w, "web", "{sluice/second-try: \"off\"}", BOTH, HTTP);
	await(CHANGE_MS, refuses_at_once(s), "the annotation changes nothing");
	manifest_annotated(s->w, "web", "{}", BOTH, HTTP);
	await(CHANGE_MS, !refuses_at_once(s), "it stays off without the annotation");
	daemon_end(s->daemon, SIGTERM);
	s->daemon = daemon_start(s->w, "--second-try off");
	await(START_MS, refuses_at_once(s), "the option changes nothing");
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "a-refusing-backend-is-ejected-and-returns", a_refusing_backend_is_ejected_and_returns, 0, false },
		{ "a-refusal-costs-milliseconds", a_refusal_costs_milliseconds, 0, false },
		{ "a-silent-backend-is-ejected", a_silent_backend_is_ejected, 0, false },
		{ "a-dead-node-is-ejected-as-a-whole", a_dead_node_is_ejected_as_a_whole, 0, false },
		{ "one-way-traffic-hides-no-dead-name-server", one_way_traffic_hides_no_dead_name_server, 0, true },
		{ "a-large-request-shows-a-silent-backend", a_large_request_shows_a_silent_backend, 0, true },
		{ "refusals-are-held-back-without-sluice", refusals_are_held_back_without_sluice, 0, true },
		{ "icmp-errors-are-held-back", icmp_errors_are_held_back, 0, true },
		{ "if-all-refuse-clients-learn-it-at-once", if_all_refuse_clients_learn_it_at_once, 0, true },
		{ "a-policy-ejects-nothing", a_policy_ejects_nothing, 0, true },
		{ "session-affinity-moves-on", session_affinity_moves_on, 0, true },
		{ "source-hashing-moves-on", source_hashing_moves_on, 0, true },
		{ "maglev-hashing-moves-on", maglev_hashing_moves_on, 0, true },
		{ "it-can-be-switched-off", it_can_be_switched_off, 0, true },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
