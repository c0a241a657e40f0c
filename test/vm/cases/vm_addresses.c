/* A local service address must not harm the node's own connections, and must stay local whatever other programs do with it.
 * Also: a pod behind a bridge that reaches itself. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#define PODS " --cluster-cidr 192.0.2.0/24,2001:db8:1::/64"
#define BY_DEVICE "--bind-mode=address" PODS
#define BY_ROUTES "--bind-mode=route" PODS
#define CALICO_DEVICE "ip link add cali0123 type veth peer name pod0"
#define HOST_PORT 22222
#define LARGE 4000
#define ANSWER_MS 3000 /* a socket that misses the path MTU needs 7 s */

static bool has_route(const struct world *w, const char *pattern)
{
	return world_run(w, NODE, "ip route show table all proto 83 | grep -q '%s'", pattern) == 0;
}

/* ---- source addresses ---- */

/* The device has no address, and of all the node's addresses the Service's is the most similar to the destination. */
static bool is_source(const struct world *w)
{
	CLEANUP(free_p) char *route = world_output(w, NODE, "exec ip route get 2001:db8:2:1::1");

	return strstr(route, "src 2001:db8:2::");
}

static struct scene *scene_unnumbered(void)
{
	struct scene *s = scene_quiet();

	world_must(s->w, NODE, "ip link add uplink up type dummy && ip route add 2001:db8:2:1::/64 dev uplink");
	return s;
}

static void a_service_address_is_no_source(void)
{
	struct scene *s = scene_unnumbered();

	s->daemon = daemon_start(s->w, BY_DEVICE " --ipvs-sync-period=1h");
	scene_await_served(s);
	need(!is_source(s->w), "the node's connections come from a service address");
	world_must(s->w, NODE, "ip addr change 2001:db8:2::10/128 dev kube-ipvs0 nodad preferred_lft forever");
	await(CHANGE_MS, !is_source(s->w), "an address that another program made preferred stays so");
}

static void nor_is_one_that_was_taken_over(void)
{
	struct scene *s = scene_unnumbered();

	world_must(s->w, NODE, "ip link add kube-ipvs0 type dummy && ip addr add 2001:db8:2::10 dev kube-ipvs0 nodad && "
			       "ip addr add fd00::77 dev kube-ipvs0 nodad && ip addr add 203.0.113.77 dev kube-ipvs0");
	await(CHANGE_MS, is_source(s->w), "the address is no source even without sluice");
	s->daemon = daemon_start(s->w, BY_DEVICE " --ipvs-exclude-cidrs=fd00::77/128,203.0.113.77/32");
	scene_await_served(s);
	await(CHANGE_MS, !is_source(s->w), "the node's connections still come from a service address");
	need(world_run(s->w, NODE, "ip addr show dev kube-ipvs0 deprecated | grep -q fd00::77") != 0 &&
	     !has_route(s->w, "203.0.113.77"), "an address of another program is changed");
}

/* ---- large packets from the node ---- */

/* Requests to the first backend pass the second, which forwards only packets of this size. All links take jumbo frames. */
static void lay_narrow_path(const struct world *w, int mtu)
{
	world_must(w, NODE, "ip link set c%d mtu 9000 && ip link set c%d mtu 9000 && "
			    "ip route replace 192.0.2.11 via 192.0.2.12 dev c%d onlink && "
			    "ip route replace 2001:db8:1::11 via 2001:db8:1::12 dev c%d onlink",
		   BACKEND1, BACKEND2, BACKEND2, BACKEND2);
	world_must(w, BACKEND2, "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 && "
				"ip link set eth0 mtu 9000 && ip link add far up type veth peer name far netns /proc/%d/fd/%d && "
				"ip addr add 2001:db8:1::12 dev far nodad && "
				"ip route add 192.0.2.11 dev far mtu %d && ip route add 2001:db8:1::11 dev far mtu %d",
		   getpid(), w->ns[BACKEND1], mtu, mtu);
	world_must(w, BACKEND1, "ip link set eth0 mtu 9000 && ip link set far up && ip addr add 2001:db8:1::11 dev far nodad");
}

static bool is_readable(int fd, int limit_ms)
{
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, limit_ms) == 1;
}

static bool uploads(const struct scene *s, int v6)
{
	static char data[LARGE];
	struct conn c = conn_must(s->w, NODE, &s->web[v6]);
	ssize_t got = 0, n = send(c.fd, data, sizeof(data), 0);

	need(n == LARGE, "send: %s", strerror(errno));
	while (n > 0 && got < LARGE && is_readable(c.fd, ANSWER_MS))
		got += n = recv(c.fd, data, sizeof(data), 0);
	conn_reset(&c);
	return got == LARGE;
}

static void uploads_find_the_path_mtu(const char *options)
{
	static const int mtus[] = { 1500, 1300 }; /* the first is also that of a new dummy device */
	struct scene *s = scene_quiet();

	scene_backends(s, 1);
	lay_narrow_path(s->w, mtus[0]);
	s->daemon = daemon_start(s->w, options);
	scene_await_served(s);
	for (size_t i = 0; i < ARRAY_SIZE(mtus); i++) {
		world_must(s->w, BACKEND2, "ip route change 192.0.2.11 dev far mtu %d && "
					   "ip route change 2001:db8:1::11 dev far mtu %d", mtus[i], mtus[i]);
		for (int v6 = 0; v6 < 2; v6++)
			if (!uploads(s, v6))
				check_fail("an upload over IPv%d stalls behind an MTU of %d", v6 ? 6 : 4, mtus[i]);
	}
}

static void uploads_by_device(void) { uploads_find_the_path_mtu(BY_DEVICE); }
static void uploads_by_routes(void) { uploads_find_the_path_mtu(BY_ROUTES); }

/* The socket is not connected. */
static bool datagram_arrives(const struct scene *s, int fd, int v6, size_t size)
{
	static const char data[LARGE];
	const struct ip ip = world_vip(FAMILY(v6), 20);
	struct sockaddr_in to4 = { .sin_family = AF_INET, .sin_port = htons(53) };
	struct sockaddr_in6 to6 = { .sin6_family = AF_INET6, .sin6_port = htons(53) };
	const unsigned before = s->servers[0]->datagrams;

	memcpy(&to4.sin_addr, ip.bytes, sizeof(to4.sin_addr));
	memcpy(&to6.sin6_addr, ip.bytes, sizeof(to6.sin6_addr));
	(void)sendto(fd, data, size, 0, v6 ? (const void *)&to6 : &to4, v6 ? sizeof(to6) : sizeof(to4));
	for (int i = 0; i < 100 && s->servers[0]->datagrams == before; i++)
		pause_ms(5);
	return s->servers[0]->datagrams != before;
}

static struct scene *scene_of_datagrams(void)
{
	struct scene *s = scene_quiet();

	manifest_service(s->w, "log", "203.0.113.20, 2001:db8:2::20", "{name: log, port: 53, protocol: UDP}");
	for (int v6 = 0; v6 < 2; v6++)
		manifest_slice(s->w, "log", FAMILY(v6), "{name: log, port: 5353, protocol: UDP}", 1);
	return s;
}

#define NO_LIMIT "this kernel lacks a limit that docs/services.md names"

static void large_datagrams(const char *options)
{
	struct scene *s = scene_of_datagrams();

	s->daemon = daemon_start(s->w, options);
	for (int v6 = 0; v6 < 2; v6++) {
		CLEANUP(close_p) int fd = world_socket(s->w, NODE, FAMILY(v6), SOCK_DGRAM);

		await(START_MS, datagram_arrives(s, fd, v6, 1), "the Service is not served");
		if (!v6)
			await(CHANGE_MS, datagram_arrives(s, fd, v6, LARGE), "large datagrams of the node do not arrive");
		else
			hold(1500, !datagram_arrives(s, fd, v6, LARGE), NO_LIMIT);
	}
}

static void datagrams_by_device(void) { large_datagrams(BY_DEVICE); }
static void datagrams_by_routes(void) { large_datagrams(BY_ROUTES); }

static void datagrams_need_the_way_out(const char *command)
{
	struct scene *s = scene_of_datagrams();
	const int fd = world_socket(s->w, NODE, AF_INET, SOCK_DGRAM), dont = IP_PMTUDISC_DONT;

	world_must(s->w, NODE, "%s", command);
	s->daemon = daemon_start(s->w, BY_DEVICE);
	await(START_MS, datagram_arrives(s, fd, 0, 1), "the Service is not served");
	hold(1500, !datagram_arrives(s, fd, 0, LARGE), NO_LIMIT);
	need(setsockopt(fd, IPPROTO_IP, IP_MTU_DISCOVER, &dont, sizeof(dont)) == 0, "setsockopt: %s", strerror(errno));
	await(CHANGE_MS, datagram_arrives(s, fd, 0, LARGE), "the way out does not help");
}

static void datagrams_beside_calico(void) { datagrams_need_the_way_out(CALICO_DEVICE); }
static void datagrams_to_an_own_address(void) { datagrams_need_the_way_out("ip addr add 203.0.113.20 dev c0"); }

/* Nobody would remove them after a change to kube-proxy or to an older version, and Calico misreads them. */
static void the_routes_in_front_leave_no_trace(void)
{
	static const char front[] = "^local 203.0.113.10 dev lo";
	struct scene *s = scene_new(BY_DEVICE " --address-linger=0s");

	need(has_route(s->w, front), "there is no route");
	world_must(s->w, NODE, "ip route flush table local proto 83");
	await(CHANGE_MS, has_route(s->w, front), "a deleted route does not come back");
	daemon_end(s->daemon, SIGTERM);
	need(!has_route(s->w, "."), "a route stays after sluice has stopped");
	manifest_service(s->w, "brief", "203.0.113.30", "{name: http, port: 80}");
	daemon_restart(s->daemon);
	await(START_MS, has_route(s->w, front) && has_route(s->w, "203.0.113.30"), "routes are missing after a start");
	manifest_remove(s->w, "brief.yaml");
	await(CHANGE_MS, !has_route(s->w, "203.0.113.30"), "a route outlasts its address");
	daemon_end(s->daemon, SIGKILL);
	world_must(s->w, NODE, "exec %s cleanup --hand-over --force --run-dir %s >&2", sluice_path(), s->w->run_dir);
	need(!has_route(s->w, "."), "a route stays after the hand-over");
	daemon_restart(s->daemon);
	await(START_MS, has_route(s->w, front), "there is no route after a take-over");
	world_must(s->w, NODE, CALICO_DEVICE);
	await(CHANGE_MS, !has_route(s->w, "."), "a route stays beside Calico");
	need(log_count(s->w, "drift") == 0, "sluice takes its own changes for another program's");
}

/* ---- addresses of other programs ---- */

static void change_uplink(const struct world *w, const char *verb)
{
	world_must(w, NODE, "ip addr %s 203.0.113.10/32 dev c0 && ip addr %s 2001:db8:2::10/128 dev c0", verb, verb);
}

static int ask_host_port(const struct scene *s, int v6)
{
	const struct target to = target_vip(FAMILY(v6), 10, HOST_PORT);
	struct conn c;
	int code = conn_open(s->w, BACKEND2, &to, 0, ANSWER_MS, &c);

	if (code == 0)
		conn_reset(&c);
	return code;
}

static bool on_standby(const struct world *w)
{
	return has_route(w, "203.0.113.10 .*metric 84") && has_route(w, "2001:db8:2::10 .*metric 84");
}

/* sluice is stopped while the address goes, so the gap lasts as long as the test wants. */
static void an_address_comes_and_goes(const char *options, bool calico)
{
	struct scene *s = scene_quiet();
	struct stream *streams[2];

	scene_backends(s, 1);
	(void)server_start(s->w, NODE, HOST_PORT, 0);
	if (calico)
		world_must(s->w, NODE, CALICO_DEVICE);
	s->daemon = daemon_start(s->w, options);
	scene_await_served(s);
	for (int v6 = 0; v6 < 2; v6++)
		streams[v6] = stream_start(conn_must(s->w, BACKEND2, &s->web[v6]), 20);
	for (int round = 0; round < 2; round++) {
		change_uplink(s->w, "add");
		for (int v6 = 0; v6 < 2; v6++)
			await(CHANGE_MS, ask_host_port(s, v6) == 0, "the node's own port is refused at its own address");
		need(kill(s->daemon->pid, SIGSTOP) == 0, "kill: %s", strerror(errno));
		change_uplink(s->w, "del");
		for (int v6 = 0; v6 < 2; v6++)
			stream_check(streams[v6], "after the address left the uplink");
		need(kill(s->daemon->pid, SIGCONT) == 0, "kill: %s", strerror(errno));
		await(CHANGE_MS, !has_route(s->w, "metric 84"), "a route stays on standby although sluice has bound the address");
		for (int v6 = 0; v6 < 2; v6++) {
			need(ask_host_port(s, v6) == -ECONNREFUSED, "the node's own port is open at a service address");
			stream_check(streams[v6], "after sluice bound the address again");
		}
	}
}

static void comes_and_goes_by_device(void) { an_address_comes_and_goes(BY_DEVICE, false); }
static void comes_and_goes_by_routes(void) { an_address_comes_and_goes(BY_ROUTES, false); }
static void comes_and_goes_beside_calico(void) { an_address_comes_and_goes(BY_ROUTES, true); }

/* Otherwise the node could not reach the next owner of an address. */
static void only_service_addresses_are_on_standby(void)
{
	struct scene *s = scene_quiet();
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", s->w->manifests);

	write_text(path, "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: default}\nspec: {type: NodePort, "
			 "clusterIPs: [203.0.113.10, '2001:db8:2::10'], ports: [{name: http, port: 80, nodePort: 30080}]}\n");
	change_uplink(s->w, "add");
	s->daemon = daemon_start(s->w, BY_DEVICE);
	scene_await_served(s);
	need(on_standby(s->w), "the Service's addresses are not on standby");
	need(!has_route(s->w, "198.51.100.1 ") && !has_route(s->w, "2001:db8:3::1 "), "the address of a node port is on standby");
	manifest_web(s->w, 11);
	await(CHANGE_MS, !has_route(s->w, "metric 84"), "a route stays on standby without a Service");
}

static void an_address_that_another_program_put_on_the_device(void)
{
	struct scene *s = scene_new(BY_DEVICE);
	const struct target to = target_vip(AF_INET6, 11, 80);
	struct stream *stream;
	struct conn c;

	world_must(s->w, NODE, "ip addr add 2001:db8:2::11 dev kube-ipvs0 nodad");
	await(CHANGE_MS, log_count(s->w, "drift what=addresses"), "sluice does not notice the address");
	manifest_web(s->w, 11);
	await(CHANGE_MS, conn_open(s->w, CLIENT, &to, 0, ANSWER_MS, &c) == 0, "the address is not served");
	stream = stream_start(c, 20);
	need(kill(s->daemon->pid, SIGSTOP) == 0, "kill: %s", strerror(errno));
	world_must(s->w, NODE, "ip addr del 2001:db8:2::11 dev kube-ipvs0");
	stream_check(stream, "after the other program removed its address");
}

/* ---- hairpin mode ---- */

static bool says_hairpin(const struct world *w, const char *command)
{
	return world_run(w, NODE, "%s %s --run-dir %s | grep -q 'hairpin mode is off'", sluice_path(), command, w->run_dir) == 0;
}

static void need_hairpin(const struct scene *s, bool works, const char *when)
{
	struct conn c;

	need((conn_open(s->w, BACKEND1, &s->web[0], 0, works ? START_MS : 1500, &c) == 0) == works, "the pod %s itself %s",
	     works ? "does not reach" : "reaches", when);
	need(!says_hairpin(s->w, "doctor"), "a director's doctor gives advice for pods %s", when);
	need(says_hairpin(s->w, "why 203.0.113.10:80 --from 192.0.2.11") != works, "why is wrong %s", when);
	need(!says_hairpin(s->w, "why 203.0.113.10:80 --from 192.0.2.12"), "why names it for a client that is no backend");
}

static void a_port_without_hairpin_mode_is_named(void)
{
	struct scene *s = scene_quiet();

	scene_backends(s, 1);
	s->daemon = daemon_start(s->w, "--masquerade-all"); /* its endpoint names no node */
	scene_await_served(s);
	world_must(s->w, NODE, "modprobe br_netfilter; sysctl -qw net.bridge.bridge-nf-call-iptables=1 && "
			       "ip link add pods up type bridge && ip addr flush dev c%d && ip link set c%d master pods && "
			       "ip addr add 192.0.2.1/32 dev pods && ip route replace 192.0.2.11 dev pods", BACKEND1, BACKEND1);
	world_must(s->w, BACKEND1, "ip neigh flush all");
	need_hairpin(s, false, "without hairpin mode");
	world_must(s->w, NODE, "ip link set pods promisc on");
	need_hairpin(s, true, "behind a promiscuous bridge");
	world_must(s->w, NODE, "ip link set pods promisc off && ip link set c%d type bridge_slave hairpin on", BACKEND1);
	need_hairpin(s, true, "with hairpin mode");
	world_must(s->w, NODE, "ip link set c%d type bridge_slave hairpin off && "
			       "sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0", BACKEND1);
	need_hairpin(s, true, "without br_netfilter");
}

static const struct check_test tests[] = {
	{ "a-service-address-is-no-source", a_service_address_is_no_source, 0, false },
	{ "nor-is-one-that-was-taken-over", nor_is_one_that_was_taken_over, 0, false },
	{ "uploads-by-device", uploads_by_device, 0, false },
	{ "uploads-by-routes", uploads_by_routes, 0, false },
	{ "datagrams-by-device", datagrams_by_device, 0, false },
	{ "datagrams-by-routes", datagrams_by_routes, 0, false },
	{ "datagrams-beside-calico", datagrams_beside_calico, 0, false },
	{ "datagrams-to-an-own-address", datagrams_to_an_own_address, 0, false },
	{ "the-routes-in-front-leave-no-trace", the_routes_in_front_leave_no_trace, 0, false },
	{ "comes-and-goes-by-device", comes_and_goes_by_device, 0, false },
	{ "comes-and-goes-by-routes", comes_and_goes_by_routes, 0, false },
	{ "comes-and-goes-beside-calico", comes_and_goes_beside_calico, 0, false },
	{ "only-service-addresses-are-on-standby", only_service_addresses_are_on_standby, 0, false },
	{ "an-address-that-another-program-put-on-the-device", an_address_that_another_program_put_on_the_device, 0, false },
	{ "a-port-without-hairpin-mode-is-named", a_port_without_hairpin_mode_is_named, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
