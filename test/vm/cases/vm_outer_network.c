/* The network around the node: addresses that belong to other machines, and links with a smaller
 * MTU than the node's. */
#include "vm/harness/scene.h"

#include <string.h>
#include <sys/socket.h>

#define PODS "--cluster-cidr 192.0.2.0/24,2001:db8:1::/64 --hostname-override n1 --detect-local-mode ClusterCIDR"
#define SLICES                                                                                                                            \
	"---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: web-4, labels: {kubernetes.io/service-name: web}}\n" \
	"addressType: IPv4\nports: [{name: http, port: 8080}]\nendpoints: [{addresses: [192.0.2.11], nodeName: n1}]\n"                     \
	"---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: web-6, labels: {kubernetes.io/service-name: web}}\n" \
	"addressType: IPv6\nports: [{name: http, port: 8080}]\nendpoints: [{addresses: [\"2001:db8:1::11\"], nodeName: n1}]\n"

static struct scene *begin(const char *service, const char *options)
{
	struct scene *s = xzalloc(sizeof(*s));
	CLEANUP(free_p) char *path = NULL;

	s->w = world_new();
	servers_start(s->w, s->servers);
	path = xfmt("%s/web.yaml", s->w->manifests);
	write_text(path, service);
	/* The client is the node's gateway. */
	world_must(s->w, NODE, "ip route add default via 198.51.100.90 && ip -6 route add default via 2001:db8:3::90");
	s->daemon = daemon_start(s->w, options);
	return s;
}

/* If sluice bound these addresses, the node would lose its network. */
static void addresses_of_others_stay_theirs(void)
{
	static const struct {
		const char *ip, *why;
	} rows[] = {
		{ "198.51.100.90", "it is the address of a gateway of this node" },
		{ "2001:db8:3::90", "it is the address of a gateway of this node" },
		{ "198.51.100.2", "it is the address of node n2" },
		{ "203.0.114.7", "it is outside --allowed-external-ips" },
	};
	struct scene *s = begin("apiVersion: v1\nkind: Node\nmetadata: {name: n2}\nstatus: {addresses: [{type: InternalIP, address: 198.51.100.2}]}\n---\n"
				"apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  type: LoadBalancer\n  clusterIPs: [203.0.113.10, \"2001:db8:2::10\"]\n"
				"  ports: [{name: http, port: 80}]\n  externalIPs: [\"2001:db8:3::90\", 198.51.100.2, 203.0.114.7, 203.0.113.50]\n"
				"status: {loadBalancer: {ingress: [{ip: 198.51.100.90}]}}\n" SLICES,
				PODS " --allowed-external-ips 198.51.100.0/24,203.0.113.0/24,2001:db8:3::/64");
	struct target allowed = { world_vip(AF_INET, 50), 80, VIA_TCP };
	struct conn c;

	await(START_MS, log_count(s->w, " serve vs=203.0.113.50:80/tcp"), "nothing is served");
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(free_p) char *line = xfmt("address %s is not served: %s", rows[i].ip, rows[i].why);

		await(CHANGE_MS, log_count(s->w, line), "the log does not say: %s", line); /* a pass logs its problems last */
		need(log_count(s->w, line) == 1, "the log does not say this exactly once: %s", line);
		need(world_run(s->w, NODE, "ip -o addr show | grep -q ' %s/'", rows[i].ip) != 0, "%s is bound", rows[i].ip);
	}
	need(world_run(s->w, NODE, "ping -c 1 -W 2 -n 198.51.100.90 && ping -c 1 -W 2 -n 2001:db8:3::90") == 0, "the node does not reach its gateway");
	c = conn_must(s->w, CLIENT, &allowed);
	conn_reset(&c);
}

/* Routes may be added after sluice has started. (The kernel itself refuses an IPv6 gateway that
 * is a local address.) */
static void a_gateway_that_comes_later_is_let_go(void)
{
	struct scene *s = begin("apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  clusterIP: 203.0.113.10\n  ports: [{name: http, port: 80}]\n"
				"  externalIPs: [198.51.100.77]\n" SLICES, PODS);

	await(START_MS, log_count(s->w, " serve vs=198.51.100.77:80/tcp"), "the address is not served");
	world_must(s->w, CLIENT, "ip addr add 198.51.100.77/24 dev $(ip -o addr show to 198.51.100.90 | cut -d' ' -f2)");
	world_must(s->w, NODE, "ip route replace default via 198.51.100.77 dev $(ip -o addr show to 198.51.100.1 | cut -d' ' -f2)");
	await(CHANGE_MS, world_run(s->w, NODE, "ip -o addr show | grep -q ' 198.51.100.77/'") != 0, "the address is still bound");
	need(world_run(s->w, NODE, "ping -c 1 -W 2 -n 198.51.100.77") == 0, "the node does not reach its gateway");
}

/* A client behind a router whose next link has a smaller MTU than the client assumes. The router
 * reports this to the service address, and IPVS passes it to the backend. */
static void large_answers_pass_a_narrow_link(void)
{
	static const char *const vips[] = { "203.0.113.10", "203.0.113.30", "2001:db8:2::10", "2001:db8:2::30" };
	struct scene *s = begin("apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  type: LoadBalancer\n  clusterIPs: [203.0.113.10, \"2001:db8:2::10\"]\n"
				"  externalTrafficPolicy: Local\n  ports: [{name: http, port: 80}]\n"
				"status: {loadBalancer: {ingress: [{ip: 203.0.113.30}, {ip: \"2001:db8:2::30\"}]}}\n" SLICES, PODS);

	await(START_MS, log_count(s->w, " serve vs=203.0.113.30:80/tcp") && log_count(s->w, " serve vs=[2001:db8:2::30]:80/tcp"), "not all is served");
	world_must(s->w, CLIENT, "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1; unshare -n sleep 600 >/dev/null 2>&1 & echo $! >%s/far; sleep 0.5; "
				 "ip link add far mtu 1300 type veth peer name eth0 mtu 1500 netns $(cat %s/far) && ip addr add 10.9.0.1/24 dev far && "
				 "ip addr add fd09::1/64 dev far nodad && ip link set far up", s->w->dir, s->w->dir);
	world_must(s->w, CLIENT, "nsenter -n -t $(cat %s/far) sh -c 'ip link set lo up; ip addr add 10.9.0.2/24 dev eth0; ip addr add fd09::2/64 dev eth0 nodad; "
				 "ip link set eth0 up; ip route add default via 10.9.0.1 mtu 1300 advmss 1460; ip -6 route add default via fd09::1 mtu 1300 advmss 1440'",
		   s->w->dir);
	for (size_t i = 0; i < ARRAY_SIZE(vips); i++)
		need(world_run(s->w, CLIENT, "nsenter -n -t $(cat %s/far) /usr/bin/python3 -c 'import socket\n"
					     "s=socket.create_connection((\"%s\",80),20)\n"
					     "s.recv(1)\n"
					     "for i in range(5):\n"
					     "  s.sendall(bytes(4000))\n"
					     "  left=4000\n"
					     "  while left:\n"
					     "    got=len(s.recv(left))\n"
					     "    assert got\n"
					     "    left-=got\n'", s->w->dir, vips[i]) == 0, "the answer over %s does not arrive", vips[i]);
	world_must(s->w, BACKEND1, "ip route get 10.9.0.2 | grep -q 'mtu 1300' && ip route get fd09::2 | grep -q 'mtu 1300'"); /* from the router's message */
}

static const struct check_test tests[] = {
	{ "addresses-of-others-stay-theirs", addresses_of_others_stay_theirs, 0, false },
	{ "a-gateway-that-comes-later-is-let-go", a_gateway_that_comes_later_is_let_go, 0, false },
	{ "large-answers-pass-a-narrow-link", large_answers_pass_a_narrow_link, 200, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
