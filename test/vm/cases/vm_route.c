/* Service addresses that are local by routes, either one route for each address or one for a
 * range. Checks which connections are served or refused. Changes between these modes and
 * addresses on the device must cut no connection and leave nothing. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define HOST_PORT 22222 /* the node listens on this port on all its addresses, TCP and UDP */
#define ANSWER_MS 3000
#define RANGES "203.0.113.0/24,2001:db8:2::/64"
#define BY_DEVICE "--bind-mode=address"
#define BY_ROUTES "--bind-mode=route"
#define BY_RANGES "--bind-mode=route --service-cidr=" RANGES
#define PODS " --cluster-cidr 192.0.2.0/24,2001:db8:1::/64"
#define WEB 10
#define NOBODY 99 /* no Service has that address */

static const enum place places[] = { CLIENT, BACKEND2, NODE };

/* The name of the server that answered, or a negative errno. */
static int ask(const struct world *w, enum place from, int family, int vip, uint16_t port, bool udp)
{
	const struct target to = { world_vip(family, vip), port, udp ? VIA_UDP : VIA_TCP };
	struct conn c;
	int code;

	if (udp) {
		int fd = world_socket(w, from, family, SOCK_DGRAM);

		code = datagram_echo(fd, &to, ANSWER_MS);
		(void)close(fd);
		return code;
	}
	code = conn_open(w, from, &to, 0, ANSWER_MS, &c);
	if (code < 0)
		return code;
	conn_reset(&c);
	return c.who;
}

/* Starts servers on the node's own port and removes the rate limit for refusals. The second
 * backend gets no connections of the Service: it is a pod that acts as a client. */
static struct scene *scene_with_host_port(void)
{
	struct scene *s = scene_quiet();

	scene_backends(s, 5);
	(void)server_start(s->w, NODE, HOST_PORT, HOST_PORT);
	world_must(s->w, NODE, "sysctl -qw net.ipv4.icmp_ratelimit=0 net.ipv4.icmp_ratemask=0 net.ipv6.icmp.ratelimit=0; "
			       "echo >/proc/sys/net/ipv6/icmp/ratemask");
	return s;
}

static void need_refused(const struct world *w, int vip, uint16_t port)
{
	for (size_t p = 0; p < ARRAY_SIZE(places); p++)
		for (int v6 = 0; v6 < 2; v6++)
			for (int udp = 0; udp < 2; udp++) {
				int code = ask(w, places[p], FAMILY(v6), vip, port, udp);

				need(code == -ECONNREFUSED, "port %u %s of address %d (IPv%d) is not refused for a client at place %d: %s", port, udp ? "UDP" : "TCP", vip,
				     v6 ? 6 : 4, places[p], code < 0 ? strerror(-code) : "answered");
			}
}

static bool pings(const struct world *w, enum place from, int family, int vip)
{
	char text[IP_TEXT];
	struct ip ip = world_vip(family, vip);

	return world_run(w, from, "exec ping -c 1 -W 2 -n %s >/dev/null 2>&1", ip_format(&ip, text)) == 0;
}

/* Backends see the addresses of pods unchanged. All other clients, and the node, appear with an
 * address of the node. */
static void need_served(const struct scene *s)
{
	for (size_t p = 0; p < ARRAY_SIZE(places); p++)
		for (int v6 = 0; v6 < 2; v6++) {
			int who = ask(s->w, places[p], FAMILY(v6), WEB, 80, false);
			struct ip pod = world_address(BACKEND2, FAMILY(v6)), node = world_ip(v6 ? "2001:db8:1::1" : "192.0.2.1");
			struct ip seen;
			char text[IP_TEXT];

			need(who >= '1' && who <= '3', "a client at place %d is not served over IPv%d: %s", places[p], v6 ? 6 : 4, who < 0 ? strerror(-who) : "the node answers");
			seen = s->servers[who - '1']->last;
			need(ip_equal(&seen, places[p] == BACKEND2 ? &pod : &node), "for a client at place %d, backend %c sees %s", places[p], who,
			     ip_format(&seen, text));
			need(pings(s->w, places[p], FAMILY(v6), WEB), "a served address does not answer ping for a client at place %d", places[p]);
		}
}

/* The source address that the kernel chooses for the node's own connections, before any translation. */
static void need_source(const struct world *w)
{
	static const char *const vips[] = { "203.0.113.10", "2001:db8:2::10" }, *const sources[] = { "198.51.100.1", "2001:db8:3::1" };

	for (int i = 0; i < 2; i++)
		need(world_run(w, NODE, "ip route get %s | grep -q 'src %s '", vips[i], sources[i]) == 0, "the node's connections to %s do not come from %s", vips[i],
		     sources[i]);
}

static void served_and_refused(const char *options, bool whole_range)
{
	struct scene *s = scene_with_host_port();

	s->daemon = daemon_start(s->w, options);
	scene_await_served(s);
	need_served(s);
	need_source(s->w);
	need_refused(s->w, WEB, 81);
	need_refused(s->w, WEB, HOST_PORT);
	if (!whole_range)
		return;
	need_refused(s->w, NOBODY, 80);
	need_refused(s->w, NOBODY, HOST_PORT);
	for (size_t p = 0; p < ARRAY_SIZE(places); p++)
		for (int v6 = 0; v6 < 2; v6++)
			need(!pings(s->w, places[p], FAMILY(v6), NOBODY), "an address without a Service answers ping for a client at place %d", places[p]);
}

static void by_routes(void) { served_and_refused(BY_ROUTES PODS, false); }
static void by_ranges(void) { served_and_refused(BY_RANGES PODS, true); }

/* ---- changes between the modes ---- */

/* True if the node has exactly this many addresses on the device, routes for one address and
 * routes for ranges. Other metrics than 83 are not for binding. */
static bool holds(const struct world *w, int addresses, int routes, int ranges)
{
	CLEANUP(free_p) char *text = world_output(w, NODE, "ip -o addr show dev kube-ipvs0 2>/dev/null; ip -4 route show table local proto 83; "
						  "ip -6 route show table local proto 83");
	char *save = NULL;

	for (char *line = strtok_r(text, "\n", &save); line; line = strtok_r(NULL, "\n", &save)) {
		bool is_route = strncmp(line, "local ", 6) == 0;

		if (is_route && !strstr(line, "metric 83"))
			continue;
		addresses -= !is_route;
		ranges -= is_route && strchr(line, '/');
		routes -= is_route && !strchr(line, '/');
	}
	return !addresses && !routes && !ranges;
}

static bool has_device(const struct world *w)
{
	return world_run(w, NODE, "ip link show dev kube-ipvs0 >/dev/null 2>&1") == 0;
}

static void clean_up(struct scene *s)
{
	daemon_end(s->daemon, SIGTERM);
	world_must(s->w, NODE, "exec %s cleanup --run-dir %s >&2", sluice_path(), s->w->run_dir);
}

/* The Service web has two addresses. */
static const struct way {
	const char *options;
	int addresses, routes, ranges;
} ways[] = {
	{ BY_ROUTES PODS, 0, 2, 0 }, { BY_RANGES PODS, 0, 0, 2 }, { BY_DEVICE PODS, 2, 0, 0 }, { BY_RANGES PODS, 0, 0, 2 }, { BY_ROUTES PODS, 0, 2, 0 },
	{ BY_DEVICE PODS, 2, 0, 0 },
};

static void change_way(struct scene *s, const struct way *way, int signum)
{
	daemon_end(s->daemon, signum);
	free(s->daemon->options);
	s->daemon->options = xstrdup(way->options);
	daemon_restart(s->daemon);
	await(START_MS, holds(s->w, way->addresses, way->routes, way->ranges), "with %s the addresses and routes are wrong", way->options);
	need(has_device(s->w), "with %s the device is gone", way->options);
}

#define CALICO_DEVICE "ip link add cali0123 type veth peer name pod0"

/* Calico takes an address for the node's own if it has a local route on any other device. */
static bool only_by_its_device(const struct world *w)
{
	return world_run(w, NODE, "ip route show table all type local | grep '203.0.113\\.\\|2001:db8:2::' | "
			 "awk '/dev kube-ipvs0 / { good++ } END { exit !(NR == 2 && good == 2) }'") == 0;
}

/* It also believes each announcement of such a route, for seconds. Appends them to DIR/routes, until the test ends. */
static void listen_like_calico(const struct world *w)
{
	world_must(w, NODE, "ip monitor route >%s/routes 2>&1 &", w->dir);
	await(CHANGE_MS, world_run(w, NODE, "ip route add blackhole 198.18.0.1; ip route del 198.18.0.1; test -s %s/routes",
				   w->dir) == 0, "ip monitor does not listen");
}

static void need_calico_not_misled(const struct world *w, const char *options)
{
	await(CHANGE_MS, only_by_its_device(w), "Calico is misled with %s", options);
	need(world_run(w, NODE, "grep '^local \\(203.0.113\\.\\|2001:db8:2::\\)' %s/routes | grep -v 'dev kube-ipvs0 ' >&2",
		       w->dir) != 0, "Calico was misled during the change to %s", options);
}

static bool has_next_hop(const struct world *w)
{
	return world_run(w, NODE, "ip nexthop | grep -q .") == 0;
}

static void live_through_each_change(bool calico)
{
	struct scene *s = scene_with_host_port();
	struct stream *streams[ARRAY_SIZE(places) * 2];
	struct prober *probers[ARRAY_SIZE(places) * 2];
	size_t n = 0;

	if (calico) {
		world_must(s->w, NODE, CALICO_DEVICE);
		listen_like_calico(s->w);
	}
	s->daemon = daemon_start(s->w, BY_DEVICE PODS);
	scene_await_served(s);
	for (size_t p = 0; p < ARRAY_SIZE(places); p++)
		for (int v6 = 0; v6 < 2; v6++) {
			streams[n] = stream_start(conn_must(s->w, places[p], &s->web[v6]), 200);
			probers[n++] = prober_start(s->w, places[p], &s->web[v6], 300);
		}
	for (size_t i = 0; i < ARRAY_SIZE(ways); i++) {
		change_way(s, &ways[i], i % 2 ? SIGKILL : SIGTERM);
		if (calico)
			need_calico_not_misled(s->w, ways[i].options);
		await(CHANGE_MS, !has_next_hop(s->w), "a next hop remains with %s", ways[i].options);
		for (size_t j = 0; j < n; j++) {
			stream_check(streams[j], ways[i].options);
			prober_turn(probers[j]);
			need(!probers[j]->refused && !probers[j]->failed, "%u new connections from place %d were refused, %u failed (%s), with %s", probers[j]->refused,
			     probers[j]->from, probers[j]->failed, strerror(-probers[j]->last_error), ways[i].options);
		}
	}
	need(log_count(s->w, "drift") == 0, "sluice takes its own changes for another program's");
}

static void a_connection_lives_through_each_change(void) { live_through_each_change(false); }
static void each_change_beside_calico(void) { live_through_each_change(true); }

/* What a process leaves that is killed while it removes the device's last address. The next hop is that of route.c. */
static void killed_during_the_change(void)
{
	static const char *const next[] = { BY_ROUTES PODS, BY_DEVICE PODS };
	struct scene *s = scene_with_host_port();
	struct stream *stream;

	world_must(s->w, NODE, CALICO_DEVICE);
	listen_like_calico(s->w);
	s->daemon = daemon_start(s->w, BY_ROUTES PODS);
	scene_await_served(s);
	stream = stream_start(conn_must(s->w, BACKEND2, &s->web[0]), 20);
	for (size_t i = 0; i < ARRAY_SIZE(next); i++) {
		daemon_end(s->daemon, SIGKILL);
		world_must(s->w, NODE, "ip nexthop add id 0x83838383 dev kube-ipvs0 proto 83 && "
			   "ip route replace local 203.0.113.10 nhid 0x83838383 proto 83 metric 83 src 198.51.100.1");
		free(s->daemon->options);
		s->daemon->options = xstrdup(next[i]);
		daemon_restart(s->daemon);
		await(START_MS, i ? holds(s->w, 2, 0, 0) : !has_next_hop(s->w), "the route stays parked with %s", next[i]);
		need_calico_not_misled(s->w, next[i]);
		stream_check(stream, next[i]);
	}
	clean_up(s);
	need(!has_next_hop(s->w) && holds(s->w, 0, 0, 0), "the next hop or a route remains after cleanup");
}

#define HIDDEN (ARRAY_SIZE(places) * 2 * 2 * 2)
/* Connects to the node's own port through a served address and through one that never is: before
 * the start, during all changes, and after a cleanup. */
static void the_host_port_is_never_reached(void)
{
	struct scene *s = scene_with_host_port();
	struct prober *probers[HIDDEN];
	unsigned refused = 0, tried = 0;
	size_t n = 0;

	for (size_t p = 0; p < ARRAY_SIZE(places); p++)
		for (int bits = 0; bits < 8; bits++) {
			struct target to = { world_vip(FAMILY(bits & 1), bits & 2 ? WEB : NOBODY), HOST_PORT, bits & 4 ? VIA_UDP : VIA_TCP };

			probers[n++] = prober_start(s->w, places[p], &to, 300);
		}
	s->daemon = daemon_start(s->w, BY_RANGES PODS);
	scene_await_served(s);
	for (size_t i = 0; i < 4; i++) {
		change_way(s, &ways[i], SIGTERM);
		manifest_remove(s->w, "web.yaml");
		await(START_MS, ask(s->w, CLIENT, AF_INET, WEB, 80, false) < 0, "the Service is still served");
		manifest_web(s->w, WEB);
		scene_await_served(s);
	}
	change_way(s, &ways[1], SIGTERM);
	clean_up(s);
	need(holds(s->w, 0, 0, 0), "routes or addresses remain after cleanup");
	need(world_run(s->w, NODE, "nft list table inet sluice >/dev/null 2>&1") != 0, "the filter remains after cleanup");
	for (size_t i = 0; i < n; i++) {
		prober_turn(probers[i]);
		prober_stop(probers[i]);
		need(prober_served(probers[i]) == 0, "the node's own port answered %u times a client at place %d", prober_served(probers[i]), probers[i]->from);
		tried += probers[i]->tried;
		refused += probers[i]->refused;
	}
	need(refused > HIDDEN, "only %u refusals", refused);
	check_note("%u probes, %u refused", tried, refused);
}

/* ---- other programs change the node ---- */

/* When an address is removed, the kernel also deletes the IPv4 routes that have it as source. */
static void the_source_goes(const char *options)
{
	struct scene *s = scene_with_host_port();
	struct stream *stream;

	s->daemon = daemon_start(s->w, options);
	scene_await_served(s);
	stream = stream_start(conn_must(s->w, BACKEND2, &s->web[0]), 20);
	world_must(s->w, NODE, "ip addr del 198.51.100.1/24 dev c0");
	await(CHANGE_MS, world_run(s->w, NODE, "ip route get 203.0.113.10 | grep -q '^local.*src 192.0.2.1 '") == 0, "the address is not local any more");
	stream_check(stream, "after the node lost an address");
	world_must(s->w, NODE, "ip addr add 198.51.100.1/24 dev c0");
	await(CHANGE_MS, world_run(s->w, NODE, "ip route get 203.0.113.10 | grep -q '^local.*src 198.51.100.1 '") == 0, "the old source address is not used again");
	stream_check(stream, "after it came back");
}

static void the_source_goes_by_routes(void) { the_source_goes(BY_ROUTES PODS); }
static void the_source_goes_by_ranges(void) { the_source_goes(BY_RANGES PODS); }

/* The node gets an address of its own inside the range. It must stay reachable, so the range
 * cannot be one local route any more. */
static void the_node_gets_an_address_in_the_range(void)
{
	struct scene *s = scene_with_host_port();

	s->daemon = daemon_start(s->w, BY_RANGES PODS);
	scene_await_served(s);
	need_refused(s->w, NOBODY, HOST_PORT);
	world_must(s->w, NODE, "ip addr add 203.0.113.99/32 dev c0");
	await(CHANGE_MS, holds(s->w, 0, 1, 1), "the route for the range is not replaced");
	await(CHANGE_MS, ask(s->w, CLIENT, AF_INET, NOBODY, HOST_PORT, false) == 'N', "the node's own port is refused at its own address");
	need_served(s);
	world_must(s->w, NODE, "ip addr del 203.0.113.99/32 dev c0");
	await(CHANGE_MS, holds(s->w, 0, 0, 2), "the route for the range does not come back");
	need_refused(s->w, NOBODY, HOST_PORT);
	need_served(s);
}

static void routes_that_others_delete_come_back(void)
{
	struct scene *s = scene_with_host_port();

	s->daemon = daemon_start(s->w, BY_RANGES PODS);
	scene_await_served(s);
	for (int i = 0; i < 2; i++) {
		world_must(s->w, NODE, "ip -4 route flush table local proto 83 && ip -6 route flush table local proto 83");
		await(CHANGE_MS, holds(s->w, ways[1 - i].addresses, ways[1 - i].routes, ways[1 - i].ranges), "the routes do not come back");
		need_served(s);
		if (!i)
			change_way(s, &ways[0], SIGTERM);
	}
}

/* ---- the device that Calico looks for ---- */

static void routes_keep_the_empty_device(void)
{
	struct scene *s = scene_with_host_port();

	s->daemon = daemon_start(s->w, BY_ROUTES PODS);
	scene_await_served(s);
	need(has_device(s->w) && holds(s->w, 0, 2, 0), "there is no empty device");
	world_must(s->w, NODE, "ip link del kube-ipvs0");
	await(CHANGE_MS, has_device(s->w), "the device does not come back");
	world_must(s->w, NODE, CALICO_DEVICE);
	await(CHANGE_MS, only_by_its_device(s->w), "the routes do not move to it when Calico comes");
	need_served(s);
	clean_up(s);
	need(!has_device(s->w) && holds(s->w, 0, 0, 0), "the device or a route remains after cleanup");
}

static bool doctor_names_calico(const struct world *w)
{
	return world_run(w, NODE, "%s doctor --run-dir %s | grep -q '^problem *Calico'", sluice_path(), w->run_dir) == 0;
}

static void calico_gets_its_device(void)
{
	static const char *const harms[] = { "del kube-ipvs0", "set kube-ipvs0 down" };
	struct scene *s = scene_with_host_port();
	struct stream *streams[2];

	s->daemon = daemon_start(s->w, "--ipvs-device svc0 --ipvs-sync-period 1h" PODS);
	scene_await_served(s);
	need(!has_device(s->w), "kube-ipvs0 is made without Calico");
	for (int v6 = 0; v6 < 2; v6++)
		streams[v6] = stream_start(conn_must(s->w, BACKEND2, &s->web[v6]), 20);
	world_must(s->w, NODE, CALICO_DEVICE);
	await(CHANGE_MS, only_by_its_device(s->w), "the addresses do not move to kube-ipvs0 when Calico comes");
	for (int v6 = 0; v6 < 2; v6++)
		stream_check(streams[v6], "after Calico came");
	need(log_count(s->w, "beside Calico") == 1 && log_count(s->w, "drift") == 0, "the log does not give the reason, once");
	for (size_t i = 0; i < ARRAY_SIZE(harms); i++) {
		world_must(s->w, NODE, "ip link %s", harms[i]);
		await(CHANGE_MS, only_by_its_device(s->w), "no repair after ip link %s", harms[i]);
	}
	need_served(s);
	need(holds(s->w, 0, 2, 0) && !doctor_names_calico(s->w), "it has addresses, or doctor misses it");
	daemon_end(s->daemon, SIGTERM);
	world_must(s->w, NODE, "ip link del kube-ipvs0");
	need(doctor_names_calico(s->w), "doctor does not miss it");
	daemon_restart(s->daemon);
	await(START_MS, only_by_its_device(s->w), "it is not made at the start");
	need(log_count(s->w, "kube-ipvs0 is missing") == 0, "the log warns without a reason");
	clean_up(s);
	need(!has_device(s->w), "it remains after cleanup");
}

static void cleanup_leaves_a_device_of_others(void)
{
	struct scene *s = scene_with_host_port();

	world_must(s->w, NODE, CALICO_DEVICE " && ip link add kube-ipvs0 type dummy");
	s->daemon = daemon_start(s->w, "--ipvs-device svc0" PODS);
	scene_await_served(s);
	clean_up(s);
	need(has_device(s->w), "a device that was made by hand is deleted");
	world_must(s->w, NODE, "ip link del kube-ipvs0");
	daemon_restart(s->daemon);
	scene_await_served(s);
	world_must(s->w, NODE, "ip addr add 203.0.113.77/32 dev kube-ipvs0");
	clean_up(s);
	need(holds(s->w, 1, 0, 0), "a device that another program uses is deleted");
}

static const struct check_test tests[] = {
	{ "routes-keep-the-empty-device", routes_keep_the_empty_device, 0, false },
	{ "calico-gets-its-device", calico_gets_its_device, 0, false },
	{ "cleanup-leaves-a-device-of-others", cleanup_leaves_a_device_of_others, 0, false },
	{ "served-and-refused-by-routes", by_routes, 0, false },
	{ "served-and-refused-by-ranges", by_ranges, 0, false },
	{ "a-connection-lives-through-each-change", a_connection_lives_through_each_change, 300, false },
	{ "each-change-beside-calico", each_change_beside_calico, 300, false },
	{ "killed-during-the-change", killed_during_the_change, 0, false },
	{ "the-host-port-is-never-reached", the_host_port_is_never_reached, 400, false },
	{ "the-source-goes-by-routes", the_source_goes_by_routes, 0, false },
	{ "the-source-goes-by-ranges", the_source_goes_by_ranges, 0, false },
	{ "the-node-gets-an-address-in-the-range", the_node_gets_an_address_in_the_range, 0, false },
	{ "routes-that-others-delete-come-back", routes_that_others_delete_come_back, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
