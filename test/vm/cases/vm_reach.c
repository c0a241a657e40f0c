/* Which clients reach which endpoints by each address of a Service, and which source address the
 * backend sees. */
#include "vm/harness/reach.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static const struct {
	int service;
	const char *cluster[WHOS], *outside[WHOS]; /* by the cluster IP; by each other address */
} wanted[] = {
	{ 10, { "1 as node, 3 as node", "1 as node, 3 as node", "1 as itself, 3 as itself", "1 as node, 3 as itself", "1 as itself, 3 as itself" },
	      { "1 as node, 3 as node", "1 as node, 3 as node", "1 as node, 3 as node", "1 as node, 3 as node", "1 as node, 3 as node" } },
	/* Local: all clients get the endpoint on this node, and those outside keep their address */
	{ 11, { "1 as node, 3 as node", "1 as node, 3 as node", "1 as itself, 3 as itself", "1 as node, 3 as itself", "1 as itself, 3 as itself" },
	      { "1 as itself", "1 as node", "1 as itself", "1 as node", "1 as itself" } },
	/* Local, without an endpoint on this node */
	{ 12, { "3 as node", "3 as node", "3 as itself", "3 as itself", "3 as itself" },
	      { "silence", "3 as node", "3 as itself", "3 as itself", "3 as itself" } },
	/* without any endpoint */
	{ 13, { "refused", "refused", "refused", "refused", "refused" }, { "refused", "refused", "refused", "refused", "refused" } },
};

/* By a backend: a refusal and the node's own server do not count. */
static bool is_served(const struct scene *s, const struct asked *a)
{
	const char who = reach_ask(s->w, a);

	return who >= '1' && who <= '3';
}

static void everybody_of(struct scene *s, int v6, bool udp)
{
	struct asked first = reach_question(OUTSIDE, 10, CLUSTER_IP, v6, udp);
	unsigned wrong = 0, right = 0;
	char got[128];

	await(START_MS, is_served(s, &first), "nothing is served");
	await(CHANGE_MS, log_count(s->w, " serve ") >= 20, "not all is served");
	for (size_t i = 0; i < ARRAY_SIZE(wanted); i++)
		for (int kind = 0; kind < KINDS; kind++)
			for (int who = 0; who < WHOS; who++) {
				struct asked a = reach_question((enum who)who, wanted[i].service, (enum kind)kind, v6, udp);
				const char *want = kind == CLUSTER_IP ? wanted[i].cluster[who] : wanted[i].outside[who];

				if (strcmp(reach_answers(s, &a, got), want) == 0) {
					right++;
					continue;
				}
				wrong++;
				check_note("service %d by %s from %s: \"%s\", expected \"%s\"", wanted[i].service, reach_kind_words[kind], reach_whos[who].word, got, want);
			}
	need(!wrong, "%u of %u combinations are wrong", wrong, wrong + right);
	check_note("%u ways", right);
}

static void everybody_by_every_address(int v6, bool udp, const char *options)
{
	everybody_of(reach_begin(options), v6, udp);
}

/* A pod with host ports: the second backend, which belongs to no Service here. The CNI plugin
 * portmap writes its rules, for IPv6 too. */
static void give_host_ports(const struct world *w, bool udp)
{
	static const int ports[] = { 53, 80, 30010, 30011, 30012, 30013 };
	const char *protocol = udp ? "udp" : "tcp";
	struct text mappings = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(ports); i++)
		text_add(&mappings, "%s{\"hostPort\": %d, \"containerPort\": %d, \"protocol\": \"%s\"}", i ? ", " : "", ports[i], udp ? UDP_PORT : TCP_PORT, protocol);
	world_must(w, NODE, "CNI_COMMAND=ADD CNI_CONTAINERID=ingress CNI_IFNAME=eth0 CNI_NETNS=/proc/self/ns/net CNI_PATH=/usr/lib/cni /usr/lib/cni/portmap >/dev/null <<X\n"
			    "{\"cniVersion\": \"0.4.0\", \"name\": \"pods\", \"type\": \"portmap\", \"runtimeConfig\": {\"portMappings\": [%s]},\n"
			    "\"prevResult\": {\"cniVersion\": \"0.4.0\", \"interfaces\": [{\"name\": \"eth0\", \"sandbox\": \"/proc/self/ns/net\"}],\n"
			    "\"ips\": [{\"version\": \"4\", \"interface\": 0, \"address\": \"192.0.2.12/30\"},\n"
			    "{\"version\": \"6\", \"interface\": 0, \"address\": \"2001:db8:1::12/126\"}]}}\nX", text_str(&mappings));
	text_fini(&mappings);
}

static void beside_host_ports(int v6, bool udp)
{
	struct scene *s = reach_begin(PODS);
	struct asked host = reach_question(OUTSIDE, 10, NODE_PORT, v6, udp);
	char got[128];

	give_host_ports(s->w, udp);
	everybody_of(s, v6, udp);
	host.port = udp ? 53 : 80;
	need(strcmp(reach_answers(s, &host, got), "2 as itself") == 0, "the host port on the node's own address: %s", got);
}

static void tcp_ipv4_beside_host_ports(void) { beside_host_ports(0, false); }
static void udp_ipv6_beside_host_ports(void) { beside_host_ports(1, true); }
static void tcp_ipv4(void) { everybody_by_every_address(0, false, PODS); }
static void tcp_ipv6(void) { everybody_by_every_address(1, false, PODS); }
static void udp_ipv4(void) { everybody_by_every_address(0, true, PODS); }
static void udp_ipv6(void) { everybody_by_every_address(1, true, PODS); }
static void tcp_ipv6_by_routes(void) { everybody_by_every_address(1, false, PODS " --bind-mode=route"); }
/* Only the cluster IPs are in the range. All others, like those of a range that the cluster got later, have routes of their own. */
static void udp_ipv4_in_a_range(void) { everybody_by_every_address(0, true, PODS " --bind-mode=route --service-cidr=203.0.113.0/28"); }

/* ---- a load balancer's address with the policy Local, for clients in the cluster: drains, and
 * what happens to connections ---- */

#define BALANCER "203.0.113.32:80/tcp" /* of the Service 12, whose endpoint is on another node */

static const enum place inside[] = { BACKEND2, NODE };

static struct target balancer(int n, int v6, bool udp)
{
	return (struct target){ world_vip(FAMILY(v6), n + 20), udp ? 53 : 80, udp ? VIA_UDP : VIA_TCP };
}

/* Removes the third endpoint from the Services 11 (endpoints 1 and 3) and 12 (only 3). */
static void lose_the_third(const struct scene *s)
{
	reach_write_service(s->w, 11, true, 1, "");
	reach_write_service(s->w, 12, true, 1, "");
}

static void await_inside(const struct scene *s)
{
	await(START_MS, log_count(s->w, " serve vs=" BALANCER) && log_count(s->w, " serve vs=[2001:db8:2::32]:80/tcp"), "not all is served in the cluster");
}

/* Opens one connection by each way, all to the third backend. */
static void connect_inside(const struct scene *s, struct conn conns[2][ARRAY_SIZE(inside)])
{
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			struct target to = balancer(12, v6, false);

			conns[v6][i] = conn_to(s->w, inside[i], &to, '3');
		}
}

static void a_limit_cuts_those_inside(void)
{
	struct scene *s = reach_begin(PODS " --drain-limit 3s");
	struct conn conns[2][ARRAY_SIZE(inside)];

	await_inside(s);
	connect_inside(s, conns);
	lose_the_third(s);
	await(CHANGE_MS, log_count(s->w, " rs-zero vs=" BALANCER), "nothing drains");
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
			need(conn_echo(&conns[v6][i], 1000) == 0, "a connection was cut before its limit");
	await(CHANGE_MS, log_count(s->w, "outcome=limit") >= 2, "the limit is not applied");
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			int code = conn_echo(&conns[v6][i], 2000);

			need(code == -ECONNRESET, "%s, IPv%d: after the limit the connection returns %s", i ? "node" : "pod", v6 ? 6 : 4, strerror(-code));
		}
}

/* After the last virtual server is gone, the address must stay as long as these clients have
 * connections. */
static void a_service_that_goes_leaves_those_inside_their_time(void)
{
	struct scene *s = reach_begin(PODS " --address-linger 1s --service-drain-limit 10s");
	CLEANUP(free_p) char *path = xfmt("%s/s12.yaml", s->w->manifests);
	struct conn conns[2][ARRAY_SIZE(inside)];

	await_inside(s);
	connect_inside(s, conns);
	need(unlink(path) == 0, "remove: %s", strerror(errno));
	await(CHANGE_MS, log_count(s->w, " rs-zero vs=" BALANCER), "nothing drains");
	pause_ms(4000);
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
			need(conn_echo(&conns[v6][i], 1000) == 0, "%s, IPv%d: a connection was cut before its limit", i ? "node" : "pod", v6 ? 6 : 4);
	await(10000 + CHANGE_MS, log_count(s->w, "outcome=service-gone") >= 2, "the limit is not applied");
	await(CHANGE_MS, log_count(s->w, "addr-del address=203.0.113.32"), "the address is not removed");
}

/* The kernel sees the end of these connections: the drain ends 10 s later. */
static void a_drain_sees_those_inside_go(void)
{
	struct scene *s = reach_begin(PODS);
	struct target to = balancer(12, 0, false);
	struct conn conns[ARRAY_SIZE(inside)];
	CLEANUP(free_p) char *holders = NULL;

	await_inside(s);
	for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
		conns[i] = conn_to(s->w, inside[i], &to, '3');
	lose_the_third(s);
	await(CHANGE_MS, log_count(s->w, " rs-zero vs=" BALANCER), "nothing drains");
	pause_ms(FORGET_MS + NOTICE_MS); /* until the kernel has forgotten the connections that conn_to() closed */
	holders = sluice_says(s->w, "drains --holders");
	need(strstr(holders, BALANCER) && strstr(holders, "192.0.2.12:"), "the output names no client that holds the drain: %s", holders);
	need(!log_count(s->w, " rs-del vs=" BALANCER), "the drain ended while there are connections");
	for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
		need(conn_echo(&conns[i], 1000) == 0, "a connection was cut");
		conn_reset(&conns[i]);
	}
	await(FORGET_MS + NOTICE_MS + CHANGE_MS, log_count(s->w, " rs-del vs=" BALANCER), "the drain does not end");
}

/* A client that uses one socket all the time moves to the new backend when the old one is removed. */
static void datagrams_from_inside_find_the_new_backend(void)
{
	struct scene *s = reach_begin(PODS);
	int fds[2][ARRAY_SIZE(inside)];

	await_inside(s);
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			struct target to = balancer(12, v6, true);
			int who;

			fds[v6][i] = world_socket(s->w, inside[i], FAMILY(v6), SOCK_DGRAM);
			who = datagram_echo(fds[v6][i], &to, 2000);
			need(who == '3', "%s, IPv%d: the only endpoint does not answer: %d", i ? "node" : "pod", v6 ? 6 : 4, who);
		}
	lose_the_third(s);
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			struct target to = balancer(12, v6, true);

			await(CHANGE_MS, datagram_echo(fds[v6][i], &to, 100) == '1', "%s, IPv%d: the client stays with the old backend", i ? "node" : "pod", v6 ? 6 : 4);
		}
}

/* With session affinity, one client gets the same backend on each port, also if the backend's
 * port differs. */
static void affinity_holds_inside(void)
{
	struct scene *s = reach_begin(PODS);
	char got[128];

	await_inside(s);
	reach_write_service(s->w, 11, true, 3, "  sessionAffinity: ClientIP\n");
	await(CHANGE_MS, log_count(s->w, " rs-zero vs=203.0.113.11:80/tcp"), "sluice does not see the change");
	for (int v6 = 0; v6 < 2; v6++)
		for (int kind = LOAD_BALANCER; kind < KINDS; kind++) {
			struct asked a = reach_question(FAR_POD, 11, (enum kind)kind, v6, false);

			need(!strchr(reach_answers(s, &a, got), ',') && strstr(got, "as itself"), "by %s, IPv%d: %s", reach_kind_words[kind], v6 ? 6 : 4, got);
		}
}

/* ---- load balancers with source ranges ---- */

#define RANGE_A "  loadBalancerSourceRanges: [198.51.100.0/25, \"2001:db8:3::/64\"]\n"
#define RANGE_B "  loadBalancerSourceRanges: [192.0.2.0/24, \"2001:db8:1::/64\"]\n"

/* Another Service on the load balancer's address of s10, with port 81 and without source ranges. */
static void write_neighbour(const struct world *w)
{
	CLEANUP(free_p) char *path = xfmt("%s/neighbour.yaml", w->manifests);

	write_text(path, "apiVersion: v1\nkind: Service\nmetadata: {name: neighbour}\nspec: {type: LoadBalancer, clusterIP: 203.0.113.19, ports: [{name: http, port: 81}]}\n"
			 "status: {loadBalancer: {ingress: [{ip: 203.0.113.30}]}}\n---\n"
			 "apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: neighbour, labels: {kubernetes.io/service-name: neighbour}}\n"
			 "addressType: IPv4\nports: [{name: http, port: 8080}]\nendpoints: [{addresses: [192.0.2.12]}]\n");
}

static struct scene *begin_ranges(void)
{
	struct scene *s = reach_begin(PODS);

	reach_write_service(s->w, 10, false, 5, RANGE_A);
	reach_write_service(s->w, 11, true, 5, RANGE_B);
	write_neighbour(s->w);
	await(START_MS, log_count(s->w, " serve vs=203.0.113.30:81/tcp") && log_count(s->w, " serve vs=203.0.113.31:80/tcp"), "not all is served");
	return s;
}

static void only_sources_in_range(void)
{
	static const struct {
		int service;
		enum kind kind;
		uint16_t port; /* 0: the usual one */
		bool may[WHOS];
	} rows[] = {
		{ 10, LOAD_BALANCER, 0, { true, true, false, false, false } },
		{ 10, LOAD_BALANCER, 81, { true, true, true, true, true } }, /* the other Service's */
		{ 10, EXTERNAL_IP, 0, { true, true, true, true, true } },
		{ 10, NODE_PORT, 0, { true, true, true, true, true } },
		{ 11, LOAD_BALANCER, 0, { false, false /* the first address counts: 198.51.100.1 */, true, true, true } },
	};
	struct scene *s = begin_ranges();
	unsigned wrong = 0;
	char got[128];

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		for (int who = 0; who < WHOS; who++)
			for (int v6 = 0; v6 < (rows[i].port ? 1 : 2); v6++) {
				struct asked a = reach_question((enum who)who, rows[i].service, rows[i].kind, v6, false);

				a.port = rows[i].port ? rows[i].port : a.port;
				if ((strcmp(reach_answers(s, &a, got), "silence") != 0) == rows[i].may[who])
					continue;
				wrong++;
				check_note("service %d port %u by %s from %s: %s", rows[i].service, a.port, reach_kind_words[rows[i].kind], reach_whos[who].word, got);
			}
	need(!wrong, "%u combinations are wrong", wrong);
}

#define CHANGES 1000
#define CHANGES_PER_RANGE 120 /* over the 500 ms between two reads of a changing file, so that sluice sees each range */

/* Sends datagrams from one address, each from another port, without waiting for answers. */
struct knocking {
	const struct world *w;
	enum place from;
	struct ip to;
	atomic_uint knocks, answers;
	atomic_bool stop, stopped;
};

static void *knock(void *ctx)
{
	struct knocking *k = ctx;
	struct sockaddr_storage address;
	socklen_t size;
	int fds[64];
	char who;

	memset(fds, -1, sizeof(fds));
	reach_sockaddr(&k->to, 53, &address, &size);
	for (unsigned i = 0; !atomic_load(&k->stop); i = (i + 1) % ARRAY_SIZE(fds)) {
		if (fds[i] >= 0) {
			atomic_fetch_add(&k->answers, recv(fds[i], &who, 1, 0) > 0);
			(void)close(fds[i]);
		}
		fds[i] = world_socket(k->w, k->from, k->to.family, SOCK_DGRAM);
		atomic_fetch_add(&k->knocks, sendto(fds[i], "?", 1, 0, (struct sockaddr *)&address, size) == 1);
		if (i == 0)
			pause_ms(50);
	}
	atomic_store(&k->stopped, true);
	return NULL;
}

static struct knocking *knocking_start(const struct world *w, enum place from, const struct ip *to)
{
	struct knocking *k = xzalloc(sizeof(*k));
	pthread_t thread;

	k->w = w;
	k->from = from;
	k->to = *to;
	need(pthread_create(&thread, NULL, knock, k) == 0, "no thread");
	return k;
}

/* While other Services change, forbidden clients never get through, and allowed ones are never
 * refused. */
static void changes_open_and_close_nothing(void)
{
	struct scene *s = begin_ranges();
	struct target to = { world_vip(AF_INET, 30), 80, VIA_TCP };
	struct prober *allowed = prober_start(s->w, CLIENT, &to, 5);
	struct knocking *forbidden = knocking_start(s->w, BACKEND2, &to.ip);
	size_t before = log_count(s->w, "load-balancer-source-cidr");

	/* sluice may read several files as one change, so count its writes to the kernel */
	for (int i = 0; i < CHANGES || log_count(s->w, "load-balancer-source-cidr") <= before + 10; i++) {
		need(i < 20 * CHANGES, "the other Service does not change");
		reach_write_service(s->w, 12, i % 2, i % 3 ? 4 : 5, i / CHANGES_PER_RANGE % 2 ? RANGE_A : RANGE_B);
		pause_ms(i % 10 == 9 ? 20 : 3);
	}
	prober_turn(allowed);
	prober_stop(allowed);
	atomic_store(&forbidden->stop, true);
	await(5000, atomic_load(&forbidden->stopped), "a thread does not end");
	need(forbidden->answers == 0, "%u datagrams from a forbidden source were answered", forbidden->answers);
	need(forbidden->knocks > 1000, "only %u datagrams were sent", forbidden->knocks);
	need(!allowed->failed && !allowed->refused, "%u connections from an allowed source failed, %u were refused", allowed->failed, allowed->refused);
	check_note("%u allowed connections, %u forbidden datagrams beside %d changes", allowed->tried, forbidden->knocks, CHANGES);
}

/* ---- an address that the node gets itself ---- */

#define HOST_PORT 2222

static bool on_device(const struct scene *s, const char *device, const char *ip)
{
	const struct ip address = world_ip(ip);

	return world_has_address(s->w, NODE, device, &address);
}

static void an_address_moves_to_another_device(void)
{
	struct scene *s = reach_begin(PODS);
	struct asked web = reach_question(OUTSIDE, 10, LOAD_BALANCER, 0, false), host = web;
	struct server *server = server_start(s->w, NODE, HOST_PORT, 0);

	(void)server;
	host.port = HOST_PORT;
	await(START_MS, is_served(s, &web), "nothing is served");
	need(on_device(s, "kube-ipvs0", "203.0.113.30"), "the address is not bound");
	need(reach_ask(s->w, &host) == 'R', "a port of the node is open through a service address");
	world_must(s->w, NODE, "ip addr add 203.0.113.30/32 dev c0");
	await(CHANGE_MS, !on_device(s, "kube-ipvs0", "203.0.113.30"), "the address is still bound on sluice's device");
	await(CHANGE_MS, reach_ask(s->w, &host) == 'N', "the node's own port is refused at the node's own address");
	need(is_served(s, &web), "the Service is not served there any more");
	world_must(s->w, NODE, "ip addr del 203.0.113.30/32 dev c0");
	await(CHANGE_MS, on_device(s, "kube-ipvs0", "203.0.113.30"), "the address is not bound again");
	await(CHANGE_MS, reach_ask(s->w, &host) == 'R', "a port of the node is open through a service address");
	await(CHANGE_MS, is_served(s, &web), "the Service is not served again");
}

/* A node port is served on an address that the node gets later, and not on one that it lost. */
static void node_ports_follow_the_node(void)
{
	struct scene *s = reach_begin(PODS);
	struct asked a = reach_question(OUTSIDE, 10, NODE_PORT, 0, false);

	await(START_MS, is_served(s, &a), "nothing is served");
	a.to = world_ip("198.51.100.7");
	world_must(s->w, NODE, "ip addr add 198.51.100.7/24 dev c0");
	await(CHANGE_MS, is_served(s, &a), "the new address has no node port");
	world_must(s->w, NODE, "ip addr del 198.51.100.7/24 dev c0");
	await(FORGET_MS + CHANGE_MS, world_run(s->w, NODE, "grep -q 'C6336407' /proc/net/ip_vs") != 0, "the removed address still has virtual servers");
	a.to = world_ip("198.51.100.1");
	need(is_served(s, &a), "the old address has lost its node port");
}

/* Only IPv4 pods are recognized, by their ranges. For IPv6 no client is known to be outside the
 * cluster, so all but the node itself keep their address. */
static void pods_without_a_range_keep_their_address(void)
{
	struct scene *s = reach_begin("--cluster-cidr 192.0.2.0/24 --hostname-override n1");
	struct asked pod = reach_question(POD, 10, CLUSTER_IP, 1, false), node = reach_question(THE_NODE, 10, CLUSTER_IP, 1, false);
	char got[128];

	await(START_MS, is_served(s, &pod), "nothing is served");
	need(strcmp(reach_answers(s, &pod, got), "1 as itself, 3 as itself") == 0, "a pod: %s", got);
	need(strcmp(reach_answers(s, &node, got), "1 as node, 3 as node") == 0, "the node: %s", got);
	pod = reach_question(OUTSIDE, 10, CLUSTER_IP, 0, false);
	need(strcmp(reach_answers(s, &pod, got), "1 as node, 3 as node") == 0, "a client from outside by IPv4: %s", got);
}

/* Packets from a load balancer, health checks included, have its own address as destination.
 * sluice must answer them whatever --nodeport-addresses says. */
static void a_load_balancer_asks_for_health_at_its_own_address(void)
{
	static const char *const options[] = { "--nodeport-addresses 0.0.0.0/0", "--nodeport-addresses 192.0.2.0/24,2001:db8:1::/64 --bind-mode route" };
	static const char *const urls[] = { "http://203.0.113.31:32011/", "http://[2001:db8:2::31]:32011/" };
	struct scene *s = reach_begin("--hostname-override n1");

	reach_write_service(s->w, 11, true, 5, "  healthCheckNodePort: 32011\n");
	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		CLEANUP(free_p) char *all = xfmt("--hostname-override n1 %s", options[i]);

		daemon_end(s->daemon, SIGTERM);
		s->daemon = daemon_start(s->w, all);
		for (size_t k = 0; k < ARRAY_SIZE(urls); k++)
			await(START_MS, world_run(s->w, CLIENT, "curl -gsf -m 2 -o /dev/null '%s'", urls[k]) == 0, "%s: no answer at %s", options[i], urls[k]);
	}
}

static const struct check_test tests[] = {
	{ "tcp-ipv4", tcp_ipv4, 0, false },
	{ "tcp-ipv6", tcp_ipv6, 0, false },
	{ "udp-ipv4", udp_ipv4, 0, false },
	{ "udp-ipv6", udp_ipv6, 0, true },
	{ "tcp-ipv4-beside-host-ports", tcp_ipv4_beside_host_ports, 0, false },
	{ "udp-ipv6-beside-host-ports", udp_ipv6_beside_host_ports, 0, true },
	{ "tcp-ipv6-by-routes", tcp_ipv6_by_routes, 0, true },
	{ "udp-ipv4-in-a-range", udp_ipv4_in_a_range, 0, true },
	{ "a-limit-cuts-those-inside", a_limit_cuts_those_inside, 0, false },
	{ "a-service-that-goes-leaves-those-inside-their-time", a_service_that_goes_leaves_those_inside_their_time, 0, false },
	{ "a-drain-sees-those-inside-go", a_drain_sees_those_inside_go, 0, true },
	{ "datagrams-from-inside-find-the-new-backend", datagrams_from_inside_find_the_new_backend, 0, false },
	{ "affinity-holds-inside", affinity_holds_inside, 0, false },
	{ "only-sources-in-range", only_sources_in_range, 0, false },
	{ "changes-open-and-close-nothing", changes_open_and_close_nothing, 0, false },
	{ "pods-without-a-range-keep-their-address", pods_without_a_range_keep_their_address, 0, true },
	{ "a-load-balancer-asks-for-health-at-its-own-address", a_load_balancer_asks_for_health_at_its_own_address, 0, true },
	{ "an-address-moves-to-another-device", an_address_moves_to_another_device, 0, false },
	{ "node-ports-follow-the-node", node_ports_follow_the_node, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
