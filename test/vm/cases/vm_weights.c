/* Which backend the kernel chooses: backups, first checks, UDP roll-outs, hashing schedulers and the slow start. */
#include "vm/harness/scene.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#define HTTP "{name: http, port: 80}"
#define DNS "{name: dns, port: 53, protocol: UDP}"
#define DNS_PORTS "{name: dns, port: 5353, protocol: UDP}"
#define TERMINATING ", conditions: {ready: false, serving: true, terminating: true}"

/* Writes the slice NAME of the Service. endpoints: YAML, without the brackets of the list. */
static void write_slice(const struct world *w, const char *service, const char *name, const char *annotations, const char *ports,
			const char *endpoints)
{
	CLEANUP(free_p) char *path = xfmt("%s/slice-%s.yaml", w->manifests, name);
	CLEANUP(free_p) char *text = xfmt("apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\naddressType: IPv4\n"
					  "metadata: {name: %s, labels: {kubernetes.io/service-name: %s}, annotations: {%s}}\n"
					  "ports: [%s]\nendpoints: [%s]\n", name, service, annotations, ports, endpoints);

	write_text(path, text);
}

static struct scene *bare_scene(void)
{
	struct scene *s = xzalloc(sizeof(*s));

	s->w = world_new();
	servers_start(s->w, s->servers);
	s->web[0] = target_vip(AF_INET, 10, 80);
	s->vs[0] = vs_key_of("203.0.113.10:80/tcp");
	return s;
}

static int weight_of(const struct scene *s, int backend)
{
	const struct rs_key rs = backend_key(AF_INET, backend, TCP_PORT);

	return table_rs(s->w, &s->vs[0], &rs).weight;
}

static void all_go_to(const struct scene *s, char who)
{
	for (int i = 0; i < 10; i++) {
		struct conn c = conn_must(s->w, CLIENT, &s->web[0]);

		need(c.who == who, "a connection went to backend %c, not to %c", c.who, who);
		conn_reset(&c);
	}
}

/* As after keepalived: the kernel has the first backend, and the second is dead. The third is the sorry server. */
static void a_sorry_server_after_a_take_over(void)
{
	struct scene *s = bare_scene();
	struct stream *held;

	server_close(s->servers[1]);
	world_must(s->w, NODE, "ipvsadm -A -t 203.0.113.10:80 -s rr && ipvsadm -a -t 203.0.113.10:80 -r 192.0.2.11:8080 -m");
	manifest_annotated(s->w, "web", "{sluice/health-check: tcp, sluice/health-check-interval: 200ms, "
			   "sluice/health-check-first: true, sluice/second-try: 'off'}", "203.0.113.10", HTTP);
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 3);
	write_slice(s->w, "web", "sorry", "sluice/backup: 'true'", WEB_PORTS, "{addresses: [192.0.2.13]}");
	s->daemon = daemon_start(s->w, "");
	await(START_MS, log_count(s->w, " serve vs=") && log_count(s->w, "check-fails"), "the dead backend is not noticed");
	all_go_to(s, '1');
	need(!log_count(s->w, " rs-"), "real servers have changed");
	need(strstr(sluice_says(s->w, "status default/web"), "standby"), "status: %s", sluice_says(s->w, "status default/web"));
	server_close(s->servers[0]);
	await(START_MS, weight_of(s, 3) && !weight_of(s, 1), "the backup does not take over");
	all_go_to(s, '3');
	held = stream_start(conn_to(s->w, CLIENT, &s->web[0], '3'), 20);
	server_listen(s->servers[1]);
	await(START_MS, weight_of(s, 2) && !weight_of(s, 3), "the backup does not give way");
	all_go_to(s, '2');
	stream_check(held, "while the backup drains");
}

static void udp_flows_stay_while_their_backend_serves(void)
{
	struct scene *s = bare_scene();
	const struct target dns = { world_vip(AF_INET, 53), 53, VIA_UDP };
	const int fd = world_socket(s->w, CLIENT, AF_INET, SOCK_DGRAM);

	manifest_annotated(s->w, "dns", "{sluice/drain-udp: 'true'}", "203.0.113.53", DNS);
	write_slice(s->w, "dns", "dns", "", DNS_PORTS, "{addresses: [192.0.2.11]}");
	s->daemon = daemon_start(s->w, "");
	await(START_MS, datagram_echo(fd, &dns, 2000) == '1', "no answer after the start");
	write_slice(s->w, "dns", "dns", "", DNS_PORTS, "{addresses: [192.0.2.11]" TERMINATING "}, {addresses: [192.0.2.12]}");
	await(START_MS, log_count(s->w, "rs-zero"), "no drain begins");
	hold(1000, datagram_echo(fd, &dns, START_MS) == '1', "the flow has left a backend that serves");
	write_slice(s->w, "dns", "dns", "", DNS_PORTS, "{addresses: [192.0.2.12]}");
	await(START_MS, log_count(s->w, "outcome=not-serving"), "the backend is not deleted");
	await(START_MS, datagram_echo(fd, &dns, 500) == '2', "the flow does not move");
}

/* ---- choices, read from the kernel's table of connections ---- */

#define CLIENTS 100
#define FIRST_CLIENT 100 /* the last byte of its address */

static void add_clients(const struct world *w, enum place place, const char *net)
{
	world_must(w, place, "for i in $(seq %d %d); do echo addr add %s.$i/32 dev lo; done | ip -b -", FIRST_CLIENT,
		   FIRST_CLIENT + CLIENTS - 1, net);
}

static void send_from(const struct world *w, enum place place, const char *net, int client, uint16_t port, int vip)
{
	CLEANUP(free_p) char *from = xfmt("%s.%d", net, FIRST_CLIENT + client), *to = xfmt("203.0.113.%d", vip);
	const struct sockaddr_in local = { .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = inet_addr(from) };
	const struct sockaddr_in remote = { .sin_family = AF_INET, .sin_port = htons(53), .sin_addr.s_addr = inet_addr(to) };
	const int fd = world_socket(w, place, AF_INET, SOCK_DGRAM);

	need(bind(fd, (const struct sockaddr *)&local, sizeof(local)) == 0 &&
	     sendto(fd, "?", 1, 0, (const struct sockaddr *)&remote, sizeof(remote)) == 1, "from %s: %s", from, strerror(errno));
	(void)close(fd);
}

/* Returns how many clients have a flow from this port. ret: the last byte of each one's backend. */
static int read_choices(const struct world *w, uint16_t port, int vip, uint8_t ret[CLIENTS])
{
	CLEANUP(free_p) char *table = world_output(w, NODE, "cat /proc/net/ip_vs_conn");
	int n = 0;

	for (char *line = strstr(table, "\nUDP "); line; line = strstr(line + 1, "\nUDP ")) {
		unsigned long field[5]; /* client, its port, service address, its port, backend */
		char *at = line + strlen("\nUDP ");

		for (size_t i = 0; i < ARRAY_SIZE(field); i++)
			field[i] = strtoul(at, &at, 16);
		if (field[1] != port || (field[2] & 0xff) != (unsigned)vip)
			continue;
		ret[(field[0] & 0xff) - FIRST_CLIENT] = field[4] & 0xff;
		n++;
	}
	return n;
}

static void choices(const struct world *w, enum place place, const char *net, uint16_t port, int vip, uint8_t ret[CLIENTS])
{
	for (int tries = 0; read_choices(w, port, vip, ret) < CLIENTS; tries++) {
		need(tries < 20, "not all clients get a backend");
		for (int i = 0; i < CLIENTS; i++)
			send_from(w, place, net, i, port, vip);
		pause_ms(10 + 50 * tries);
	}
}

/* Of the outside clients: how many get another backend from this port at this address than from that port at that one? */
static int differ(const struct world *w, uint16_t port_a, int vip_a, uint16_t port_b, int vip_b)
{
	uint8_t a[CLIENTS], b[CLIENTS];
	int n = 0;

	choices(w, CLIENT, "198.51.100", port_a, vip_a, a);
	choices(w, CLIENT, "198.51.100", port_b, vip_b, b);
	for (int i = 0; i < CLIENTS; i++)
		n += a[i] != b[i];
	return n;
}

#define HASHED 10 /* backends */

/* The Service s-VIP with the backends whose bit is set. Nothing listens there. */
static void write_hashed(const struct world *w, int vip, const char *annotations, unsigned backends)
{
	CLEANUP(free_p) char *name = xfmt("s-%d", vip), *address = xfmt("203.0.113.%d", vip);
	CLEANUP(text_fini) struct text list = { 0 };

	for (int i = 0; i < HASHED; i++)
		if (backends & 1u << i)
			text_add(&list, "%s{addresses: [192.0.2.%d]}", list.n ? ", " : "", 20 + i);
	manifest_annotated(w, name, annotations, address, DNS);
	write_slice(w, name, name, "", DNS_PORTS, text_str(&list));
}

/* Services stand in for nodes: the order of the other schedulers differs between both, and no hash has the service address.
 * Of each three, two get all backends at once, and the third gets every other one later. */
static void hashing_schedulers_choose_alike(void)
{
	static const char *const kinds[] = {
		"{sluice/scheduler: sh}", "{sluice/scheduler: sh, sluice/scheduler-flags: sh-port}",
		"{sluice/scheduler: mh, sluice/scheduler-flags: none}", "{sluice/scheduler: mh}",
	};
	const unsigned all = (1u << HASHED) - 1;
	struct world *w = world_new();

	add_clients(w, CLIENT, "198.51.100");
	for (int i = 0; i < 12; i++)
		write_hashed(w, 10 + i, kinds[i / 3], i % 3 == 2 ? all & 0x5555 : all);
	(void)daemon_start(w, "--second-try off");
	await(START_MS, log_count(w, " serve vs=") == 12, "not all is served");
	for (int i = 2; i < 12; i += 3)
		write_hashed(w, 10 + i, kinds[i / 3], all);
	await(START_MS, log_count(w, " rs-add ") == 12 * HASHED, "the later backends are not added");
	for (int k = 0; k < 4; k++) {
		const int vip = 10 + 3 * k, by_port = differ(w, 1000, vip, 2000, vip), rounds = k % 2 ? 10 : 1;
		int later = 0;

		need(differ(w, 1000, vip, 1000, vip + 1) == 0, "%s: the same backends give other choices", kinds[k]);
		need(k % 2 ? by_port > CLIENTS / 2 : !by_port, "%s: %d clients move with their port", kinds[k], by_port);
		for (int round = 1; round <= rounds; round++)
			later += differ(w, (uint16_t)(1000 * round), vip, (uint16_t)(1000 * round), vip + 2);
		need(k < 2 || later <= CLIENTS * rounds / 20, "%s: %d choices depend on the history", kinds[k], later);
		check_note("%s: another history changes %d of %d choices", kinds[k], later, CLIENTS * rounds);
	}
}

#define HERE(n) "{addresses: [192.0.2." #n "], nodeName: n1}"

static void a_new_pod_moves_no_pod_with_affinity(void)
{
	struct world *w = world_new();
	CLEANUP(free_p) char *path = xfmt("%s/dns.yaml", w->manifests);
	uint8_t before[CLIENTS], after[CLIENTS];

	add_clients(w, BACKEND1, "192.0.2");
	write_text(path, "apiVersion: v1\nkind: Service\nmetadata: {name: dns}\n"
		   "spec: {type: LoadBalancer, externalTrafficPolicy: Local, sessionAffinity: ClientIP,\n"
		   "  clusterIP: 203.0.113.10, ports: [" DNS "]}\nstatus: {loadBalancer: {ingress: [{ip: 203.0.113.30}]}}\n");
	write_slice(w, "dns", "dns", "", DNS_PORTS, HERE(20) ", " HERE(21));
	(void)daemon_start(w, "--cluster-cidr 192.0.2.0/24 --hostname-override n1 --second-try off");
	await(START_MS, log_count(w, " serve vs=") == 2, "not all is served");
	choices(w, BACKEND1, "192.0.2", 1000, 30, before);
	write_slice(w, "dns", "dns", "", DNS_PORTS, HERE(20) ", " HERE(21) ", " HERE(22));
	await(START_MS, log_count(w, " rs-add ") == 6, "the pod is not added");
	choices(w, BACKEND1, "192.0.2", 2000, 30, after);
	need(memcmp(before, after, sizeof(before)) == 0, "clients have moved");
}

/* ---- slow start ---- */

#define STEPS 10
#define EVERY_MS 20
#define WARM 500 /* connections before the third backend comes */

struct shares {
	unsigned all[STEPS + 1], third[STEPS + 1]; /* new connections, by the third backend's weight */
};

/* keep: the connections stay open. restart: of sluice, in the middle. */
static struct shares ramp(const char *annotations, bool keep, bool restart)
{
	const struct rlimit files = { 8192, 8192 };
	struct shares ret = { 0 };
	CLEANUP(text_fini) struct text line = { 0 };
	struct scene *s;

	need(setrlimit(RLIMIT_NOFILE, &files) == 0, "setrlimit: %s", strerror(errno));
	s = bare_scene();
	manifest_annotated(s->w, "web", annotations, "203.0.113.10", HTTP);
	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 3);
	s->daemon = daemon_start(s->w, "");
	await(START_MS, log_count(s->w, " serve vs="), "nothing is served");
	for (int last = 0; ret.all[STEPS] < 150; pause_ms(EVERY_MS)) {
		const int weight = weight_of(s, 3);
		struct conn c = conn_must(s->w, CLIENT, &s->web[0]);

		need(weight >= last && weight <= STEPS, "the weight went from %d to %d", last, weight);
		last = weight;
		ret.all[weight]++;
		ret.third[weight] += c.who == '3';
		if (!keep)
			conn_close(&c);
		if (!weight && ret.all[0] == WARM)
			manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 7);
		need(ret.all[weight] < 3 * WARM, "the weight stays at %d", weight);
		if (restart && weight == STEPS / 2) {
			daemon_end(s->daemon, SIGKILL);
			daemon_restart(s->daemon);
			restart = false;
		}
	}
	for (int weight = 1; weight <= STEPS; weight++)
		text_add(&line, " %u/%u", ret.third[weight], ret.all[weight]);
	check_note("new connections of the new backend at each weight:%s", line.s);
	return ret;
}

/* Each step may give it one connection too many, and may end in the middle of a cycle of wrr. */
static void slow_start_with_rr(void)
{
	const struct shares got = ramp("{sluice/slow-start: 27s}", false, true);

	for (unsigned weight = 1; weight <= STEPS; weight++) {
		const unsigned due = got.all[weight] * weight / (2 * STEPS + weight);

		if (!got.all[weight])
			check_fail("no connection at weight %u", weight);
		need(got.third[weight] + 5 >= due && got.third[weight] <= due + 6, "at weight %u it got %u of %u connections",
		     weight, got.third[weight], got.all[weight]);
	}
}

/* What rises is its part of the open connections. */
static void slow_start_with_lc_and_open_connections(void)
{
	const struct shares got = ramp("{sluice/slow-start: 27s, sluice/scheduler: lc}", true, false);
	CLEANUP(text_fini) struct text line = { 0 };
	unsigned all = got.all[0], third = 0;

	for (unsigned weight = 1; weight <= STEPS; weight++) {
		all += got.all[weight];
		third += got.third[weight];
		need(third <= all * weight / (2 * STEPS + weight) + 3, "at weight %u it has %u of %u", weight, third, all);
		text_add(&line, " %u/%u", third, all);
	}
	need(third > all / 4, "in the end it has %u of %u", third, all);
	check_note("open connections of the new backend after each weight:%s", line.s);
}

/* wlc also counts the closed connections that the kernel remembers, and lets the new backend catch up with them. */
static void slow_start_with_lc_and_short_connections(void)
{
	const struct shares got = ramp("{sluice/slow-start: 27s, sluice/scheduler: lc}", false, false);

	need(got.third[1] <= (got.all[0] + got.all[1]) / (2 * STEPS) + 3, "at weight 1 it got %u connections", got.third[1]);
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "a-sorry-server-after-a-take-over", a_sorry_server_after_a_take_over, 0, false },
		{ "udp-flows-stay-while-their-backend-serves", udp_flows_stay_while_their_backend_serves, 0, false },
		{ "hashing-schedulers-choose-alike", hashing_schedulers_choose_alike, 0, false },
		{ "a-new-pod-moves-no-pod-with-affinity", a_new_pod_moves_no_pod_with_affinity, 0, false },
		{ "slow-start-with-rr", slow_start_with_rr, 0, false },
		{ "slow-start-with-lc-and-open-connections", slow_start_with_lc_and_open_connections, 0, false },
		{ "slow-start-with-lc-and-short-connections", slow_start_with_lc_and_short_connections, 0, false },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
