/* A node changes from kube-proxy to sluice and back as docs/migration.md says, with an ingress
 * controller on host ports 80 and 443. Clients on the node, in pods and outside keep connections
 * open and make new ones all the time; none may fail. test/real-api/run runs it with a real
 * API server. */
#include "vm/harness/client.h"
#include "vm/harness/daemon.h"
#include "vm/harness/server.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define CHANGE_MS 600000  /* from a change in the API server to the kernel: kube-proxy is slow in an emulated machine */
#define START_MS 600000
#define ALONE_MS 5000
#define TOGETHER_MS 35000 /* kube-proxy checks everything every 30 s */
#define FORGET_MS 30000   /* the kernel needs 10 s after a reset */
#define EVERY_MS 400      /* a client's pause between two connections */
#define FIRST_PORT 11000  /* of those connections; above the node's listeners, and below conn_to_stay() */
#define INGRESS BACKEND3

#define HTTP "{name: http, port: 80, protocol: TCP}"
#define HTTPS "{name: https, port: 443, protocol: TCP}"
static const struct {
	const char *name, *spec, *address; /* of the load balancer */
} services[] = {
	{ "web", "clusterIP: 10.96.0.80, clusterIPs: [10.96.0.80, 'fd00:96::80'], ipFamilyPolicy: RequireDualStack, ports: [" HTTP ", " HTTPS "]", NULL },
	{ "dns", "clusterIP: 10.96.0.53, externalIPs: [203.0.113.53], ports: [{name: dns, port: 53, protocol: UDP}]", NULL },
	{ "leaving", "clusterIP: 10.96.0.81, ports: [" HTTP "]", NULL },
	{ "node", "clusterIP: 10.96.0.82, type: NodePort, ports: [{name: http, port: 80, protocol: TCP, nodePort: 30080}]", NULL },
	{ "balanced", "clusterIP: 10.96.0.83, type: LoadBalancer, ports: [" HTTPS "]", "203.0.113.30" },
	{ "ranges", "clusterIP: 10.96.0.84, type: LoadBalancer, loadBalancerSourceRanges: [198.51.100.0/24], ports: [" HTTP "]", "203.0.113.31" },
	{ "local", "clusterIP: 10.96.0.85, type: LoadBalancer, externalTrafficPolicy: Local, ports: [" HTTPS "]", "203.0.113.32" },
	{ "outer", "clusterIP: 10.96.0.86, externalIPs: [203.0.113.33], ports: [" HTTP "]", NULL },
};

/* A client, the address it connects to, and the servers that may answer: a bit for each, as in
 * manifest_slice(); 0: none. */
static const struct {
	enum place from;
	const char *ip;
	uint16_t port;
	enum via via;
	unsigned servers;
} routes[] = {
	{ BACKEND3, "10.96.0.80", 80, VIA_TCP, 3 },
	{ BACKEND3, "10.96.0.80", 443, VIA_TCP, 3 },
	{ BACKEND1, "10.96.0.80", 443, VIA_TCP, 3 }, /* connects to its own pod now and then */
	{ BACKEND3, "fd00:96::80", 443, VIA_TCP, 3 },
	{ BACKEND3, "10.96.0.53", 53, VIA_UDP, 3 },
	{ BACKEND3, "10.96.0.81", 80, VIA_TCP, 3 },
	{ NODE, "10.96.0.80", 80, VIA_TCP, 3 },
	{ NODE, "10.96.0.80", 443, VIA_TCP, 3 },
	{ NODE, "fd00:96::80", 80, VIA_TCP, 3 },
	{ CLIENT, "198.51.100.1", 30080, VIA_TCP, 3 },
	{ CLIENT, "203.0.113.30", 443, VIA_TCP, 3 },
	{ CLIENT, "203.0.113.31", 80, VIA_TCP, 3 },
	{ BACKEND3, "203.0.113.31", 80, VIA_TCP, 0 }, /* outside the source ranges */
	{ CLIENT, "203.0.113.32", 443, VIA_TCP, 1 },
	{ BACKEND3, "203.0.113.32", 443, VIA_TCP, 1 },
	{ CLIENT, "203.0.113.33", 80, VIA_TCP, 3 },
	{ CLIENT, "203.0.113.53", 53, VIA_UDP, 3 },
	{ CLIENT, "198.51.100.1", 80, VIA_TCP, 4 }, /* the ingress controller's */
	{ CLIENT, "198.51.100.1", 443, VIA_TCP, 4 },
	{ CLIENT, "2001:db8:3::1", 443, VIA_TCP, 4 },
	{ NODE, "198.51.100.1", 443, VIA_TCP, 4 },
};

/* The state of one row of routes. */
struct use {
	struct target to;
	struct prober *prober;
	struct stream *held; /* NULL for UDP */
};

struct node {
	struct world *w;
	struct server *servers[BACKENDS];
	struct daemon *daemon;
	pid_t kube_proxy;
	struct use uses[ARRAY_SIZE(routes)];
};

static const char *setting(const char *name)
{
	const char *value = getenv(name);

	need(value, "%s is not set: use test/real-api/run takeover", name);
	return value;
}

/* Creates or changes an object. */
static void apply(const struct world *w, const char *path, const char *yaml)
{
	CLEANUP(free_p) char *file = xfmt("%s/object", w->dir);

	write_text(file, yaml);
	world_must(w, NODE, "cd %s && curl -sS -o %s/answer --fail-with-body --cacert ca.crt --cert admin.crt --key admin.key -X PATCH --data-binary @%s "
			    "-H 'Content-Type: application/apply-patch+yaml' '%s%s?fieldManager=test&force=true' || { cat %s/answer; exit 1; }",
		   setting("CLUSTER"), w->dir, file, setting("API"), path, w->dir);
}

/* The first endpoint is on the node, the second one on another node. */
static void apply_slice(const struct world *w, const char *service, int family, unsigned backends)
{
	CLEANUP(free_p) char *path = xfmt("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/%s-%d", service, family);
	struct text t = { 0 };

	text_add(&t, "apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: %s-%d, labels: {kubernetes.io/service-name: %s}}\naddressType: %s\n"
		     "ports: [{name: http, port: 8080, protocol: TCP}, {name: https, port: 8080, protocol: TCP}, {name: dns, port: 5353, protocol: UDP}]\nendpoints:\n",
		 service, family, service, family == AF_INET ? "IPv4" : "IPv6");
	for (int i = 0; i < BACKENDS; i++)
		if (backends & 1u << i) {
			struct ip address = world_address(BACKEND1 + i, family);
			char ip[IP_TEXT];

			text_add(&t, "- {addresses: ['%s'], conditions: {ready: true}, nodeName: n%d}\n", ip_format(&address, ip), i + 1);
		}
	apply(w, path, text_str(&t));
	text_fini(&t);
}

static void apply_objects(const struct world *w)
{
	apply(w, "/api/v1/nodes/n1", "{apiVersion: v1, kind: Node, metadata: {name: n1}}");
	apply(w, "/api/v1/nodes/n1/status", "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {addresses: [{type: InternalIP, address: 198.51.100.1}]}}");
	for (size_t i = 0; i < ARRAY_SIZE(services); i++) {
		CLEANUP(free_p) char *path = xfmt("/api/v1/namespaces/default/services/%s", services[i].name);
		CLEANUP(free_p) char *head = xfmt("apiVersion: v1\nkind: Service\nmetadata: {name: %s}\n", services[i].name);
		CLEANUP(free_p) char *object = xfmt("%sspec: {%s}\n", head, services[i].spec);

		apply(w, path, object);
		if (services[i].address) {
			CLEANUP(free_p) char *below = xfmt("%s/status", path);
			CLEANUP(free_p) char *status = xfmt("%sstatus: {loadBalancer: {ingress: [{ip: %s}]}}\n", head, services[i].address);

			apply(w, below, status);
		}
		apply_slice(w, services[i].name, AF_INET, strcmp(services[i].name, "leaving") == 0 ? 1 : 3);
	}
	apply_slice(w, "web", AF_INET6, 3);
}

/* Calls the CNI plugin as a container runtime does for a pod with these host ports. */
static void add_host_ports(const struct world *w)
{
	CLEANUP(free_p) char *file = xfmt("%s/portmap", w->dir);

	write_text(file, "{\"cniVersion\": \"0.4.0\", \"name\": \"pods\", \"type\": \"portmap\", \"capabilities\": {\"portMappings\": true}, \"snat\": true,"
			 "\"runtimeConfig\": {\"portMappings\": [{\"hostPort\": 80, \"containerPort\": 8080, \"protocol\": \"tcp\"},"
			 "{\"hostPort\": 443, \"containerPort\": 8080, \"protocol\": \"tcp\"}]},"
			 "\"prevResult\": {\"cniVersion\": \"0.4.0\", \"interfaces\": [{\"name\": \"eth0\", \"sandbox\": \"/ingress\"}], \"ips\": ["
			 "{\"version\": \"4\", \"address\": \"192.0.2.13/32\", \"interface\": 0}, {\"version\": \"6\", \"address\": \"2001:db8:1::13/128\", \"interface\": 0}]}}");
	world_must(w, NODE, "CNI_COMMAND=ADD CNI_CONTAINERID=ingress CNI_NETNS=/ingress CNI_IFNAME=eth0 CNI_PATH=/usr/lib/cni /usr/lib/cni/portmap <%s >/dev/null", file);
}

/* Moves the machine's own network device into the node, as its way to the API server. */
static struct node *node_new(void)
{
	struct node *n = xzalloc(sizeof(*n));
	struct world *w = n->w = world_new();
	CLEANUP(free_p) char *file = xfmt("%s/kube-proxy.conf", w->dir);
	CLEANUP(free_p) char *config = xfmt(
		"apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\nmode: ipvs\nclientConnection: {kubeconfig: %s/by-certificate}\n"
		"clusterCIDR: '192.0.2.0/24,2001:db8:1::/64'\nhostnameOverride: n1\n"
		"conntrack: {maxPerCore: 0, min: 0}\n", setting("CLUSTER"));

	write_text(file, config);
	world_must(w, NODE, "nsenter --net=/proc/1/ns/net ip link set eth0 netns $$ && ip addr add 10.0.2.15/24 dev eth0 && ip link set eth0 up");
	servers_start(w, n->servers);
	world_must(w, NODE, "modprobe nf_conntrack"); /* kube-proxy ends if it cannot set its sysctls */
	apply_objects(w);
	return n;
}

/* ---- the two programs */

static void kube_proxy_start(struct node *n)
{
	CLEANUP(free_p) char *line = xfmt("cd %s && exec %s --config=kube-proxy.conf >>log 2>&1", n->w->dir, setting("KUBE_PROXY"));

	n->kube_proxy = fork();
	need(n->kube_proxy >= 0, "fork: %s", strerror(errno));
	if (n->kube_proxy)
		return;
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	world_enter(n->w, NODE);
	world_exec(line);
}

/* kube-proxy serves IPv4 first, then IPv6, and for each it writes IPVS first and these rules last. */
static bool kube_proxy_has_rules(const struct node *n)
{
	need(waitpid(n->kube_proxy, NULL, WNOHANG) == 0, "kube-proxy has ended:\n%s", daemon_log(n->w));
	return world_run(n->w, NODE, "for t in iptables ip6tables; do "
				     "$t -t nat -S KUBE-SERVICES 2>/dev/null | grep -q -e -A || exit 1; done") == 0;
}

static void kube_proxy_await(const struct node *n)
{
	await(START_MS, kube_proxy_has_rules(n), "kube-proxy writes no rules:\n%s", daemon_log(n->w));
}

static void kube_proxy_stop(const struct node *n)
{
	need(kill(n->kube_proxy, SIGTERM) == 0 && waitpid(n->kube_proxy, NULL, 0) == n->kube_proxy, "kube-proxy ended unexpectedly");
}

/* Removes what kube-proxy left, with the script that users run. */
static void remove_leftovers(const struct node *n)
{
	world_must(n->w, NODE, "%s/deploy/kube-proxy-leftovers --remove >>%s/log", setting("TREE"), n->w->dir);
}

/* Returns when sluice status says that all Services are served. */
static void sluice_start(struct node *n)
{
	if (n->daemon) {
		daemon_restart(n->daemon);
	} else {
		CLEANUP(free_p) char *source = xfmt("--config %s/kube-proxy.conf", n->w->dir);

		n->daemon = daemon_start_from(n->w, source, "");
	}
	await(START_MS, world_run(n->w, NODE, "cd %s && %s status --no-headers --run-dir run >status 2>/dev/null && grep -q serving status && ! grep -q pending status",
				  n->w->dir, sluice_path()) == 0, "sluice does not serve all Services");
}

static void sluice_stop(const struct node *n)
{
	daemon_end(n->daemon, SIGTERM);
}

/* cleanup refuses until kube-proxy has its rules. */
static void hand_over(const struct node *n)
{
	await(START_MS, world_run(n->w, NODE, "%s cleanup --hand-over --run-dir %s >>%s/log 2>&1", sluice_path(), n->w->run_dir, n->w->dir) == 0,
	      "sluice cleanup --hand-over does not succeed");
}

/* ---- the clients */

static void clients_start(struct node *n)
{
	for (size_t i = 0; i < ARRAY_SIZE(routes); i++) {
		struct use *use = &n->uses[i];

		use->to = (struct target){ world_ip(routes[i].ip), routes[i].port, routes[i].via };
		if (routes[i].servers && routes[i].via == VIA_TCP)
			use->held = stream_start(conn_to_stay(n->w, routes[i].from, &use->to, 0), EVERY_MS);
		use->prober = prober_start_at(n->w, routes[i].from, &use->to, EVERY_MS,
					      (uint16_t)(FIRST_PORT + i * PROBER_PORTS));
	}
}

/* Prints the results of a row's connections if they are wrong; returns how many failed or
 * reached a wrong server. */
static unsigned wrong(const struct use *use, size_t i)
{
	static const char *const places[] = { "outside", "the node", "pod 1", "pod 2", "pod 3" };
	const struct prober *p = use->prober;
	unsigned strayed = 0, failed = routes[i].servers ? p->refused + p->failed : 0;

	for (size_t k = 0; k < ARRAY_SIZE(p->served); k++)
		strayed += k && routes[i].servers & 1u << (k - 1) ? 0 : p->served[k];
	if (failed + strayed)
		check_note("from %s to %s port %u: of %u connections %u refused, %u failed (%s), %u to a wrong server", places[routes[i].from], routes[i].ip,
			   routes[i].port, p->tried, p->refused, p->failed, strerror(-p->last_error), strayed);
	if (use->held && use->held->error)
		check_note("from %s to %s port %u: the open connection was cut (%s)", places[routes[i].from], routes[i].ip, routes[i].port, strerror(-use->held->error));
	return failed + strayed;
}

/* Checks that no connection has failed so far, including those in progress. */
static void judge(struct node *n, const char *when)
{
	unsigned made = 0, bad = 0, held = 0, cut = 0;
	int64_t slowest_us = 0;

	for (size_t i = 0; i < ARRAY_SIZE(routes); i++) {
		const struct use *use = &n->uses[i];

		if (routes[i].servers) {
			prober_turn(use->prober);
			made += use->prober->tried;
			slowest_us = slowest_us > use->prober->slowest_us ? slowest_us : use->prober->slowest_us;
		}
		bad += wrong(use, i);
		if (use->held) {
			held++;
			cut += use->held->error != 0;
		}
	}
	check_note("%s: %u connections so far, %u failed, the slowest took %.1f s; %u open all the time, %u cut", when, made, bad, (double)slowest_us / 1e6,
		   held, cut);
	need(bad + cut == 0, "%s: connections failed", when);
}

/* ---- what is shown */

/* Each change happens during a drain: one connection stays with the second server of the Service
 * "leaving", which loses that server. */
struct drain {
	struct stream *held;
	struct vs_key vs;
	struct rs_key rs;
};

static struct drain drain_begin(const struct node *n)
{
	const struct target to = { world_ip("10.96.0.81"), 80, VIA_TCP };
	struct drain d = { .vs = vs_key_of("10.96.0.81:80/tcp"), .rs = rs_key_of("192.0.2.12:8080") };

	apply_slice(n->w, "leaving", AF_INET, 3);
	await(CHANGE_MS, table_rs(n->w, &d.vs, &d.rs).weight == 1, "the second server of \"leaving\" is not added");
	d.held = stream_start(conn_to_stay(n->w, INGRESS, &to, '2'), EVERY_MS);
	apply_slice(n->w, "leaving", AF_INET, 1);
	await(CHANGE_MS, table_rs(n->w, &d.vs, &d.rs).weight == 0, "the second server of \"leaving\" does not drain");
	return d;
}

static void drain_check(const struct node *n, const struct drain *d, const char *when)
{
	struct table_rs rs = table_rs(n->w, &d->vs, &d->rs);

	stream_check(d->held, when);
	need(rs.present && rs.weight == 0, "%s the draining server has weight %d", when, rs.present ? rs.weight : -1);
}

static void drain_end(struct drain *d)
{
	stream_stop(d->held);
	conn_reset(&d->held->conn);
}

/* From kube-proxy to sluice, or back. together: both run for a while. */
static void change(struct node *n, bool back, bool together)
{
	CLEANUP(free_p) char *what = xfmt("%s%s", back ? "back to kube-proxy" : "over to sluice", together ? ", both at once" : "");
	void (*const start)(struct node *n) = back ? kube_proxy_start : sluice_start;
	void (*const stop)(const struct node *n) = back ? sluice_stop : kube_proxy_stop;
	struct drain d = drain_begin(n);

	if (!together)
		stop(n);
	start(n);
	if (together) {
		if (back)
			kube_proxy_await(n);
		pause_ms(TOGETHER_MS);
		drain_check(n, &d, "with both");
		stop(n);
	}
	(back ? hand_over : remove_leftovers)(n);
	pause_ms(ALONE_MS);
	drain_check(n, &d, what);
	judge(n, what);
	drain_end(&d);
	if (!back)
		await(FORGET_MS, !table_rs(n->w, &d.vs, &d.rs).present, "sluice does not finish the drain that kube-proxy began");
}

static void nobody_notices_the_change(void)
{
	struct node *n = node_new();

	kube_proxy_start(n);
	kube_proxy_await(n);
	add_host_ports(n->w);
	clients_start(n);
	pause_ms(ALONE_MS);
	judge(n, "kube-proxy alone");
	for (int together = 0; together < 2; together++) {
		change(n, false, together);
		change(n, true, together);
	}
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "nobody-notices-the-change-from-kube-proxy-and-back", nobody_notices_the_change, 3000, false },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
