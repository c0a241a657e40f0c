/* Backends that answer their clients directly: direct routing and tunnels, IPv4 and IPv6. The servers are set up as
 * docs/forwarding.md says. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>

#define ADDRESSES "203.0.113.10, \"2001:db8:2::10\""
#define PORTS "{name: http, port: 8080}" /* as at the backends */

/* The sections of the page that a way needs. */
static const struct way {
	const char *annotations;
	const char *ipvsadm;
	const char *sections[3];
} route = { "sluice/forwarding: route", "-g", { "### With `route`" } },
  tunnel = { "sluice/forwarding: tunnel", "-i", { "### With `route`", "### With `tunnel`" } },
  gue = { "sluice/forwarding: tunnel, sluice/tunnel-type: gue, sluice/tunnel-port: 6080", "-i --tun-type gue --tun-port 6080",
	  { "### With `route`", "### With `tunnel`", "For `gue`" } },
  gre = { "sluice/forwarding: tunnel, sluice/tunnel-type: gre", "-i --tun-type gre",
	  { "### With `route`", "For `gre`" } };

/* Runs the indented lines below the heading, up to the next text. */
static void follow(const struct world *w, enum place place, const char *heading)
{
	CLEANUP(free_p) char *guide = read_text(DOCS "/forwarding.md"), *reference = read_text(DOCS "/reference/forwarding.md");
	CLEANUP(free_p) char *page = xfmt("%s%s", guide, reference);
	char *at = strstr(page, heading), *rest;
	bool began = false;

	need(at, "there is no \"%s\" in either forwarding.md", heading);
	for (char *line = strtok_r(at, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		bool command = strncmp(line, "    ", 4) == 0;

		if (began && !command)
			return;
		began = command;
		if (command)
			world_must(w, place, "%s >/dev/null", line + 4);
	}
}

/* Gives each backend a link to the client that does not pass the node, and makes it a server of the Service. */
static void prepare_servers(const struct world *w, const struct way *way)
{
	for (int i = 0; i < BACKENDS; i++) {
		enum place place = BACKEND1 + i;

		(void)fcntl(w->ns[place], F_SETFD, 0);
		world_must(w, CLIENT, "ip link add direct%d type veth peer name direct netns /proc/self/fd/%d", i, w->ns[place]);
		world_must(w, CLIENT, "ip link set direct%d up && ip addr add 10.9.%d.1/24 dev direct%d && ip addr add fd09:%d::1/64 dev direct%d", i, i, i, i, i);
		world_must(w, place, "ip link set direct up && ip addr add 10.9.%d.2/24 dev direct && ip addr add fd09:%d::2/64 dev direct && "
				     "ip route add 198.51.100.90 via 10.9.%d.1 && ip route add 2001:db8:3::90 via fd09:%d::1", i, i, i, i);
		for (size_t s = 0; s < ARRAY_SIZE(way->sections) && way->sections[s]; s++)
			follow(w, place, way->sections[s]);
	}
}

static void write_service(const struct world *w, const char *annotations)
{
	CLEANUP(free_p) char *text = xfmt("{%s}", annotations);

	manifest_annotated(w, "web", text, ADDRESSES, PORTS);
}

/* A world with its servers and manifests, but without sluice. */
static struct scene *begin(const struct way *way)
{
	struct scene *s = scene_quiet();

	for (int i = 0; i < 2; i++)
		s->web[i].port = s->vs[i].port = TCP_PORT;
	write_service(s->w, way->annotations);
	prepare_servers(s->w, way);
	return s;
}

static void start(struct scene *s, const char *options)
{
	s->daemon = daemon_start(s->w, options);
	await(START_MS, log_count(s->w, " serve vs=") >= 2, "nothing is served");
}

static void check_all(struct conn conns[2][BACKENDS], const char *when)
{
	for (int v6 = 0; v6 < 2; v6++)
		for (int i = 0; i < BACKENDS; i++) {
			int code = conn_echo(&conns[v6][i], 5000);

			need(code == 0, "IPv%d, server %d, %s: %s", v6 ? 6 : 4, i + 1, when, strerror(-code));
		}
}

static void open_all(const struct scene *s, struct conn conns[2][BACKENDS])
{
	for (int v6 = 0; v6 < 2; v6++)
		for (int i = 0; i < BACKENDS; i++)
			conns[v6][i] = conn_to(s->w, CLIENT, &s->web[v6], (char)('1' + i));
}

/* Full packets no longer fit into the network once they are in a tunnel, so the client has to send smaller ones. */
static void check_upload(const struct conn *c)
{
	char bytes[4000] = "x";
	size_t back = 0;

	need(send(c->fd, bytes, sizeof(bytes), MSG_NOSIGNAL) == sizeof(bytes), "send: %s", strerror(errno));
	for (int64_t end = now_us() + 20000000; back < sizeof(bytes); pause_ms(2)) {
		ssize_t n = recv(c->fd, bytes, sizeof(bytes), MSG_DONTWAIT);

		need(n != 0 && (n > 0 || errno == EAGAIN), "the upload ends: %s", n ? strerror(errno) : "closed");
		back += n > 0 ? (size_t)n : 0;
		need(now_us() < end, "only %zu bytes of an upload came back", back);
	}
}

/* The node sees no answer: its real servers have got packets, and sent none. The kernel adds them up every two seconds. */
static void check_answers_pass_by(const struct scene *s)
{
	await(5000, world_run(s->w, NODE, "ipvsadm -Ln --stats | "
					  "awk '$1 == \"->\" { got += $4; sent += $5 } END { exit !got || sent }'") == 0,
	      "answers pass the node, or it counts no requests:\n%s", world_output(s->w, NODE, "ipvsadm -Ln --stats"));
}

static void serves_and_drains(const struct way *way)
{
	struct scene *s = begin(way);
	struct conn conns[2][BACKENDS];

	start(s, "");
	open_all(s, conns);
	check_answers_pass_by(s);
	for (int v6 = 0; v6 < 2; v6++)
		check_upload(&conns[v6][0]);
	scene_backends(s, 6);
	await(CHANGE_MS, log_count(s->w, " rs-zero ") == 2, "the first server does not drain");
	for (int v6 = 0; v6 < 2; v6++)
		scene_others(s, FAMILY(v6), 4, '1');
	pause_ms(FORGET_MS + NOTICE_MS); /* the connections of conn_to() are forgotten */
	check_all(conns, "while the first one drains");
	need(!log_count(s->w, " rs-del "), "a server was deleted while it had a connection");
	for (int v6 = 0; v6 < 2; v6++)
		conn_reset(&conns[v6][0]);
	await(FORGET_MS + NOTICE_MS + CHANGE_MS, log_count(s->w, " rs-del ") == 2, "the drain does not end");
	need(log_count(s->w, "outcome=empty") + log_count(s->w, "outcome=idle-expired") == 2, "a drain ended for another reason");
}

static void route_serves_and_drains(void) { serves_and_drains(&route); }
static void tunnel_serves_and_drains(void) { serves_and_drains(&tunnel); }
static void gue_serves_and_drains(void) { serves_and_drains(&gue); }
static void gre_serves_and_drains(void) { serves_and_drains(&gre); }

/* If the kernel has all that is wanted, sluice has nothing to do, and the log says nothing. */
static void await_serving(const struct scene *s, int vss)
{
	await(START_MS, world_run(s->w, NODE, "test $(%s status --run-dir %s 2>/dev/null | grep -c ' serving ') = %d", sluice_path(), s->w->run_dir, vss) == 0,
	      "nothing is served");
}

/* Virtual servers that somebody made with ipvsadm, with open connections. */
static void takes_over(const struct way *way)
{
	struct scene *s = begin(way);
	struct conn conns[2][BACKENDS];
	CLEANUP(free_p) char *before = NULL, *after = NULL;

	world_must(s->w, NODE, "ip addr add 203.0.113.10/32 dev lo && ip addr add 2001:db8:2::10/128 dev lo");
	for (int v6 = 0; v6 < 2; v6++) {
		world_must(s->w, NODE, "ipvsadm -A -t %s:8080 -s rr", v6 ? "[2001:db8:2::10]" : "203.0.113.10");
		for (int i = 1; i <= BACKENDS; i++)
			world_must(s->w, NODE, v6 ? "ipvsadm -a -t [2001:db8:2::10]:8080 -r [2001:db8:1::1%d]:8080 -w 1 %s" :
						    "ipvsadm -a -t 203.0.113.10:8080 -r 192.0.2.1%d:8080 -w 1 %s", i, way->ipvsadm);
	}
	open_all(s, conns);
	before = world_output(s->w, NODE, "ipvsadm -Sn | sort");
	s->daemon = daemon_start(s->w, "");
	await_serving(s, 2);
	check_all(conns, "after sluice has started");
	after = world_output(s->w, NODE, "ipvsadm -Sn | sort");
	need(strcmp(before, after) == 0, "sluice changed the table:\n%s\ninstead of\n%s", after, before);
	daemon_end(s->daemon, SIGTERM);
	daemon_restart(s->daemon);
	await_serving(s, 2);
	check_all(conns, "after a restart");
	need(!log_count(s->w, " rs-"), "a real server was changed");
}

static void route_is_taken_over(void) { takes_over(&route); }
static void tunnel_is_taken_over(void) { takes_over(&tunnel); }

#define WEIGHED                                                                                                                                   \
	"apiVersion: v1\nkind: Service\nmetadata: {name: web, annotations: {sluice/forwarding: route, sluice/scheduler: wrr}}\n"                      \
	"spec: {clusterIP: 203.0.113.10, ports: [{port: 8080}]}\n"                                                                                  \
	"---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\n"                                                                               \
	"metadata: {name: large, labels: {kubernetes.io/service-name: web}, annotations: {sluice/weight: \"3\"}}\n"                                 \
	"addressType: IPv4\nports: [{port: 8080}]\nendpoints: [{addresses: [192.0.2.11]}]\n"                                                      \
	"---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: small, labels: {kubernetes.io/service-name: web}}\n"          \
	"addressType: IPv4\nports: [{port: 8080}]\nendpoints: [{addresses: [192.0.2.12]}, {addresses: [192.0.2.13]}]\n"

/* Without VRRP, all of keepalived may be killed: its table stays. test/vm/pair follows the guide. */
static void keepalived_is_replaced(void)
{
	static const char table[] = "TCP 203.0.113.10:8080 wrr\n  192.0.2.11:8080 3\n  192.0.2.12:8080 1\n  192.0.2.13:8080 1\n";
	struct scene *s = begin(&route);
	CLEANUP(free_p) char *conf = xfmt("%s/keepalived.conf", s->w->dir), *web = xfmt("%s/web.yaml", s->w->manifests);
	struct conn conns[BACKENDS];
	struct text text = { 0 };

	text_add(&text, "virtual_server 203.0.113.10 8080 {\n delay_loop 2\n lb_algo wrr\n lb_kind DR\n protocol TCP\n");
	for (int i = 1; i <= BACKENDS; i++)
		text_add(&text, " real_server 192.0.2.1%d 8080 {\n  weight %d\n  TCP_CHECK {\n   connect_timeout 3\n  }\n }\n", i, i == 1 ? 3 : 1);
	text_add(&text, "}\n");
	write_text(conf, text_str(&text));
	text_fini(&text);
	world_must(s->w, NODE, "ip addr add 203.0.113.10/32 dev lo && { setsid keepalived --check --dont-fork --use-file %s --pid %s/k.pid --checkers_pid %s/c.pid "
			       ">%s/k.log 2>&1 & echo $! >%s/group; }", conf, s->w->dir, s->w->dir, s->w->dir, s->w->dir);
	await_table(s->w, START_MS, table);
	for (int i = 0; i < BACKENDS; i++)
		conns[i] = conn_to(s->w, CLIENT, &s->web[0], (char)('1' + i));
	world_must(s->w, NODE, "kill -KILL -$(cat %s/group)", s->w->dir);
	manifest_remove(s->w, "web-IPv4.yaml");
	manifest_remove(s->w, "web-IPv6.yaml");
	write_text(web, WEIGHED);
	s->daemon = daemon_start(s->w, "");
	await_serving(s, 1);
	await_table(s->w, CHANGE_MS, table);
	need(!log_count(s->w, " rs-") && !log_count(s->w, " vs-"), "sluice changed the table");
	for (int i = 0; i < BACKENDS; i++)
		need(conn_echo(&conns[i], 5000) == 0, "the connection to server %d was cut", i + 1);
}

/* Connects to the Service all the time. Returns how many connections failed. */
static int connect_until(const struct scene *s, size_t raised, const char *what)
{
	const int64_t end = now_us() + CHANGE_MS * 1000;
	int failed = 0;

	while (log_count(s->w, " rs-raise ") < raised) {
		for (int v6 = 0; v6 < 2; v6++) {
			struct conn c;
			int code = conn_open(s->w, CLIENT, &s->web[v6], 0, 5000, &c);

			if (code == 0 && (code = conn_echo(&c, 5000)) == 0)
				conn_reset(&c);
			failed += code != 0;
		}
		need(now_us() < end, "no change to %s", what);
	}
	return failed;
}

/* Each connection keeps the way that it began with, and no new one fails. */
static void a_change_cuts_nothing(void)
{
	static const char *const ways[] = { "sluice/forwarding: masquerade", "sluice/forwarding: tunnel", "sluice/forwarding: route",
					    "sluice/forwarding: masquerade", "sluice/forwarding: route", "sluice/forwarding: tunnel" };
	struct scene *s = begin(&tunnel);
	struct conn conns[ARRAY_SIZE(ways) + 1][2][BACKENDS];

	start(s, "--masquerade-all");
	open_all(s, conns[0]);
	for (size_t i = 0; i < ARRAY_SIZE(ways); i++) {
		size_t raised = log_count(s->w, " rs-raise ");

		write_service(s->w, ways[i]);
		need(connect_until(s, raised + 2 * BACKENDS, ways[i]) == 0, "new connections failed during the change to %s", ways[i]);
		open_all(s, conns[i + 1]);
		for (size_t old = 0; old <= i + 1; old++)
			check_all(conns[old], ways[i]);
	}
	need(!log_count(s->w, " rs-del "), "a server was deleted");
}

/* IPVS hands such packets back to the node, where the filter must not refuse them. And other ports stay closed. */
static void the_node_is_a_server_itself(void)
{
	struct scene *s = begin(&route);
	struct target other = s->web[0];
	struct conn c;

	(void)server_start(s->w, NODE, TCP_PORT, 0);
	(void)server_start(s->w, NODE, 8081, 0);
	CLEANUP(free_p) char *path = xfmt("%s/web-IPv4.yaml", s->w->manifests);

	write_text(path, "apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: web-v4, labels: {kubernetes.io/service-name: web}}\n"
			 "addressType: IPv4\nports: [{name: http, port: 8080}]\nendpoints: [{addresses: [198.51.100.1]}, {addresses: [192.0.2.11]}]\n");
	start(s, "");
	c = conn_to(s->w, CLIENT, &s->web[0], 'N');
	need(conn_echo(&c, 5000) == 0, "the node does not answer");
	c = conn_to(s->w, CLIENT, &s->web[0], '1');
	need(conn_echo(&c, 5000) == 0, "the server does not answer");
	other.port = 8081;
	need(conn_open(s->w, CLIENT, &other, 0, 5000, &c) == -ECONNREFUSED, "another port of the node answers");
}

static void route_serves_datagrams(void)
{
	static const char ports[] = "{name: dns, port: 5353, protocol: UDP}";
	struct scene *s = begin(&route);

	manifest_annotated(s->w, "web", "{sluice/forwarding: route}", ADDRESSES, ports);
	for (int v6 = 0; v6 < 2; v6++)
		manifest_slice(s->w, "web", FAMILY(v6), ports, 7);
	start(s, "");
	for (int v6 = 0; v6 < 2; v6++) {
		int fd = world_socket(s->w, CLIENT, FAMILY(v6), SOCK_DGRAM), who;

		s->web[v6].port = UDP_PORT;
		who = datagram_echo(fd, &s->web[v6], 5000);
		need(who >= '1' && who <= '3', "IPv%d: %s", v6 ? 6 : 4, who < 0 ? strerror(-who) : "another server answers");
		need(datagram_echo(fd, &s->web[v6], 5000) == who, "the next datagram goes to another server");
		(void)close(fd);
	}
	check_answers_pass_by(s);
}

static void source_ranges_hold(void)
{
	struct scene *s = begin(&route);
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", s->w->manifests);
	struct conn c;

#define BALANCED(range)                                                                                                                              \
	"apiVersion: v1\nkind: Service\nmetadata: {name: web, annotations: {sluice/forwarding: route}}\nspec:\n  type: LoadBalancer\n"                   \
	"  clusterIP: 203.0.113.11\n  ports: [" PORTS "]\n  loadBalancerSourceRanges: [" range "]\nstatus: {loadBalancer: {ingress: [{ip: 203.0.113.10}]}}\n"
	write_text(path, BALANCED("198.51.100.0/24"));
	start(s, "");
	c = conn_must(s->w, CLIENT, &s->web[0]);
	need(conn_echo(&c, 5000) == 0, "a client in the range gets no answer");
	write_text(path, BALANCED("192.0.2.0/24"));
	await(CHANGE_MS, conn_echo(&c, 500) < 0, "a client outside the range is still served");
}

/* With direct routing a packet keeps its port. */
static void another_port_is_refused_with_a_reason(void)
{
	struct scene *s = begin(&route);
	CLEANUP(free_p) char *said = NULL;
	struct conn c;

	manifest_annotated(s->w, "web", "{sluice/forwarding: route}", ADDRESSES, "{name: http, port: 80}");
	s->daemon = daemon_start(s->w, "");
	await(START_MS, log_count(s->w, "backends with port 8080 get no connections to port 80/tcp"), "the log does not say why");
	s->web[0].port = 80;
	await(CHANGE_MS, conn_open(s->w, CLIENT, &s->web[0], 0, 5000, &c) == -ECONNREFUSED, "the port is not refused");
	said = sluice_says(s->w, "status");
	need(strstr(said, "sluice/forwarding cannot change ports"), "the status does not say why: %s", said);
}

/* keepalived gives the service address to one of two directors, and takes it away again. */
static void the_address_moves(void)
{
	static const char device[] = "dev $(ip -o addr show to 198.51.100.1 | cut -d' ' -f2)";
	struct scene *s = begin(&route);
	struct conn conns[2][BACKENDS], more;

	start(s, "--ipvs-strict-arp");
	open_all(s, conns);
	world_must(s->w, NODE, "ip addr add 203.0.113.10/32 %s", device);
	await(CHANGE_MS, log_count(s->w, "addr-del address=203.0.113.10"), "sluice still has the address on its own device");
	check_all(conns, "after the address came");
	more = conn_must(s->w, CLIENT, &s->web[0]);
	need(conn_echo(&more, 5000) == 0, "a new connection gets no answer");
	world_must(s->w, NODE, "ip addr del 203.0.113.10/32 %s", device);
	await(CHANGE_MS, log_count(s->w, "addr-add address=203.0.113.10") == 2, "sluice does not take the address back");
	check_all(conns, "after the address went");
	more = conn_must(s->w, CLIENT, &s->web[0]);
	need(conn_echo(&more, 5000) == 0, "a new connection gets no answer after the address went");
}

static void need_untracked(const struct scene *s)
{
	CLEANUP(free_p) char *count = world_sysctl(s->w, NODE, "net/netfilter/nf_conntrack_count"), *ipvs = world_sysctl(s->w, NODE, "net/ipv4/vs/conntrack");

	need(strcmp(count, "0") == 0, "the kernel tracks %s connections", count);
	need(strcmp(ipvs, "0") == 0, "net.ipv4.vs.conntrack is %s", ipvs);
}

static void add_nat_table(const struct scene *s)
{
	world_must(s->w, NODE, "nft 'add table ip other; add chain ip other post { type nat hook postrouting priority 100; }'");
}

static bool doctor_says(const struct scene *s, const char *text)
{
	CLEANUP(free_p) char *said = world_output(s->w, NODE, "%s doctor --connection-tracking=off; true", sluice_path());

	return strstr(said, text) != NULL;
}

static void serves_without_connection_tracking(void)
{
	struct scene *s = begin(&route);
	struct conn conns[2][BACKENDS];

	start(s, "--connection-tracking=off");
	open_all(s, conns);
	need_untracked(s);
	scene_backends(s, 6);
	await(CHANGE_MS, log_count(s->w, " rs-zero ") == 2, "the first server does not drain");
	for (int v6 = 0; v6 < 2; v6++)
		scene_others(s, FAMILY(v6), 4, '1');
	check_all(conns, "while the first one drains");
	for (int v6 = 0; v6 < 2; v6++)
		conn_reset(&conns[v6][0]);
	await(2 * FORGET_MS + NOTICE_MS + CHANGE_MS, log_count(s->w, " rs-del ") == 2, "the drain does not end");
	need_untracked(s);
	add_nat_table(s);
	need(doctor_says(s, "0 problems"), "the doctor finds a problem");
	need(!doctor_says(s, "nft delete table"), "the doctor objects to a table that direct routing works with");
}

/* IPVS rewrites packets to the server and back without help. The server sees the client's address. */
static void rewrites_without_connection_tracking(void)
{
	struct scene *s = scene_quiet();
	const struct ip client = world_address(CLIENT, AF_INET);
	struct conn c;

	start(s, "--connection-tracking=off");
	c = conn_to(s->w, CLIENT, &s->web[0], '1');
	need(conn_echo(&c, 5000) == 0, "no answer");
	need(memcmp(s->servers[0]->last.bytes, client.bytes, ip_size(&client)) == 0, "the server does not see the client's address");
	need_untracked(s);
	need(doctor_says(s, "no other program switches it on"), "the doctor does not confirm that nothing is tracked");
	add_nat_table(s);
	need(doctor_says(s, "nft delete table ip other"), "the doctor does not name the table");
}

/* The table with nat chains is replaced by one without, and back. Nobody is masqueraded here, so connections survive. */
static void tracking_is_switched_off_and_on(void)
{
	struct scene *s = scene_new("");
	struct conn c[2] = { conn_must(s->w, CLIENT, &s->web[0]), conn_must(s->w, CLIENT, &s->web[1]) };

	for (int on = 0; on < 2; on++) {
		daemon_end(s->daemon, SIGTERM);
		s->daemon = daemon_start(s->w, on ? "" : "--connection-tracking=off");
		await(START_MS, log_count(s->w, on ? "vs/conntrack value=1" : "vs/conntrack value=0") == (size_t)(1 + on), "the sysctl does not change");
		await(CHANGE_MS, (world_run(s->w, NODE, "nft list table inet sluice | grep -q 'type nat'") == 0) == on, "the table stays as it was");
		scene_await_served(s);
		for (int v6 = 0; v6 < 2; v6++)
			need(conn_echo(&c[v6], 10000) == 0, "IPv%d: the connection is cut when tracking is switched %s", v6 ? 6 : 4, on ? "on" : "off");
	}
}

static const struct check_test tests[] = {
	{ "route-serves-and-drains", route_serves_and_drains, 0, false },
	{ "tunnel-serves-and-drains", tunnel_serves_and_drains, 0, false },
	{ "gue-serves-and-drains", gue_serves_and_drains, 0, true },
	{ "gre-serves-and-drains", gre_serves_and_drains, 0, true },
	{ "route-is-taken-over", route_is_taken_over, 0, false },
	{ "tunnel-is-taken-over", tunnel_is_taken_over, 0, false },
	{ "keepalived-is-replaced", keepalived_is_replaced, 0, false },
	{ "a-change-cuts-nothing", a_change_cuts_nothing, 0, false },
	{ "the-node-is-a-server-itself", the_node_is_a_server_itself, 0, false },
	{ "the-address-moves", the_address_moves, 0, true },
	{ "serves-without-connection-tracking", serves_without_connection_tracking, 0, false },
	{ "rewrites-without-connection-tracking", rewrites_without_connection_tracking, 0, false },
	{ "tracking-is-switched-off-and-on", tracking_is_switched_off_and_on, 0, true },
	{ "route-serves-datagrams", route_serves_datagrams, 0, true },
	{ "source-ranges-hold", source_ranges_hold, 0, true },
	{ "another-port-is-refused-with-a-reason", another_port_is_refused_with_a_reason, 0, true },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
