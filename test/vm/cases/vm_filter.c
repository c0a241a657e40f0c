/* The packet filter: its text in `nft list`, its size, and what happens to flows and neighbours
 * that existed before it. */
#include "vm/harness/reach.h"

#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/utsname.h>

#define FILES "test/vm/cases/nft" /* one text per case; NFT_REWRITE=1 writes them */

/* The directory of the expected texts, from the build directory or the tree. */
static const char *files(void)
{
	return access(FILES, F_OK) == 0 ? FILES : "../" FILES;
}

/* nft reads names of protocols from /etc/protocols, which is missing on a small system. */
#define NAMED " | sed -E 's/(l4proto|\\.) 6\\>/\\1 tcp/; s/(l4proto|\\.) 17\\>/\\1 udp/; s/(l4proto|\\.) 132\\>/\\1 sctp/'"

/* Sets counters to 0. */
static char *ruleset(const struct world *w)
{
	return world_output(w, NODE, "nft -p list table inet sluice" NAMED " | sed -E 's/packets [0-9]+ bytes [0-9]+/packets 0 bytes 0/'" UNOWNED);
}

#define SLICE "---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {name: web, labels: {kubernetes.io/service-name: web}}\n" \
	      "addressType: IPv4\nports: [{name: http, port: 8080}]\nendpoints: [{addresses: [192.0.2.11], nodeName: n1}, {addresses: [192.0.2.13], nodeName: n2}]\n"
#define SERVICE(spec, status) "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {clusterIP: 203.0.113.10, ports: [{name: http, port: 80" spec "}\nstatus: {" status "}\n"
#define INGRESS "loadBalancer: {ingress: [{ip: 203.0.113.30}]}"

static const struct {
	const char *name, *options, *manifests;
} cases[] = {
	{ "cluster-ip", "--cluster-cidr 192.0.2.0/24,2001:db8:1::/64", SERVICE("}]", "") SLICE },
	{ "node-port", "--nodeport-addresses 198.51.100.0/24 --cluster-cidr 192.0.2.0/24", SERVICE(", nodePort: 30080}], type: NodePort", "") SLICE },
	{ "load-balancer-local", "--nodeport-addresses 198.51.100.0/24 --detect-local-mode InterfaceNamePrefix --pod-interface-name-prefix cali",
	  SERVICE("}], type: LoadBalancer, externalTrafficPolicy: Local, healthCheckNodePort: 32000", INGRESS) SLICE },
	{ "load-balancer-source-ranges", "--masquerade-all --iptables-masquerade-bit 15 --service-node-port-range 40000-60000",
	  SERVICE("}], type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8, 198.51.100.0/24]", INGRESS) SLICE },
};

static void rules_are_as_written_down(void)
{
	struct world *w = world_new();

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *manifest = xfmt("%s/web.yaml", w->manifests), *file = xfmt("%s/%s.txt", files(), cases[i].name);
		CLEANUP(free_p) char *options = xfmt("--hostname-override n1 %s", cases[i].options), *is = NULL, *was = read_text(file);
		size_t served = log_count(w, " serve ");
		struct daemon *d;

		write_text(manifest, cases[i].manifests);
		d = daemon_start(w, options);
		await(START_MS, log_count(w, " serve ") > served, "%s: nothing is served", cases[i].name);
		await(CHANGE_MS, log_count(w, "element=\"192.0.2.11 . 192.0.2.11\"") > i, "%s: a pod cannot reach itself", cases[i].name);
		pause_ms(200);
		is = ruleset(w);
		daemon_end(d, SIGTERM);
		world_must(w, NODE, "ipvsadm -C; ip link del kube-ipvs0; nft delete table inet sluice; rm -rf %s", w->run_dir);
		if (getenv("NFT_REWRITE"))
			write_text(file, is);
		else
			need(strcmp(is, was) == 0, "%s: the filter is not %s but\n%s", cases[i].name, file, is);
	}
}

/* People save their firewall with `nft list ruleset`, and load it at the next boot. */
static void a_saved_ruleset_loads(void)
{
	static const char *const options[] = {
		"--cluster-cidr 192.0.2.0/24,2001:db8:1::/64 --bind-mode route --service-cidr 203.0.113.0/28,2001:db8:2::/112",
		"--masquerade-all --detect-local-mode InterfaceNamePrefix --pod-interface-name-prefix cali",
		"--detect-local-mode BridgeInterface --pod-bridge-interface cni0",
		"--connection-tracking off",
	};
	struct world *w = world_new();
	CLEANUP(free_p) char *manifest = xfmt("%s/web.yaml", w->manifests);

	write_text(manifest, SERVICE(", nodePort: 30080}], type: LoadBalancer, externalTrafficPolicy: Local, "
				     "healthCheckNodePort: 32000, loadBalancerSourceRanges: [10.0.0.0/8, 198.51.100.7/32]",
				     INGRESS) SLICE);
	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		CLEANUP(free_p) char *all = xfmt("--hostname-override n1 --hook-port 10261 %s", options[i]), *errors = NULL;
		struct daemon *d = daemon_start(w, all);

		await(START_MS, log_count(w, " serve vs=203.0.113.30:80/tcp") > i, "%s: nothing is served", options[i]);
		world_must(w, NODE, "nft list ruleset >%s/saved && grep -q 'chain guard' %s/saved", w->dir, w->dir);
		errors = world_output(w, NODE, "unshare -n nft -f %s/saved 2>&1 || echo failed", w->dir);
		need(!*errors, "%s: the saved ruleset does not load:\n%s", options[i], errors);
		daemon_end(d, SIGTERM);
		world_must(w, NODE, "nft list ruleset >%s/saved && unshare -n nft -f %s/saved", w->dir, w->dir);
		world_must(w, NODE, "%s cleanup --run-dir %s >/dev/null", sluice_path(), w->run_dir);
	}
}

/* A client that sends before its Service exists: conntrack has its flow as one to the node,
 * without translation. */
static void a_flow_that_began_too_early_is_served(void)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	CLEANUP(free_p) char *manifest = xfmt("%s/dns.yaml", w->manifests);
	struct target to = { world_address(NODE, AF_INET), 30053, VIA_UDP };
	int fd = world_socket(w, CLIENT, AF_INET, SOCK_DGRAM), tries = 0;

	servers_start(w, servers);
	manifest_slice(w, "dns", AF_INET, "{name: dns, port: 5353, protocol: UDP}", 7);
	(void)daemon_start(w, "--cluster-cidr 192.0.2.0/24");
	await(START_MS, log_count(w, " start "), "sluice does not start");
	for (int i = 0; i < 5; i++)
		need(datagram_echo(fd, &to, 100) < 0, "there is an answer before the Service exists");
	write_text(manifest, "{apiVersion: v1, kind: Service, metadata: {name: dns}, spec: {type: NodePort, clusterIP: 203.0.113.53, "
			     "ports: [{name: dns, port: 53, protocol: UDP, nodePort: 30053}]}}\n");
	await(CHANGE_MS, log_count(w, " serve vs=198.51.100.1:30053/udp"), "the node port is not served");
	while (datagram_echo(fd, &to, 300) < '1')
		need(++tries < 5, "a client that sent earlier is not served afterwards");
	check_note("served at datagram %d", tries + 1);
}

/* A table of the same name from an older version or another program, with other contents. */
static void a_table_of_another_make_is_replaced(void)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	struct target to = target_vip(AF_INET, 10, 80), closed = target_vip(AF_INET, 10, 81);
	struct conn c;

	world_must(w, NODE, "nft 'table inet sluice { set cluster-ip { type ether_addr; }; map ipvs-ips { type ipv4_addr : verdict; }; chain guard "
			    "{ type filter hook input priority 0; policy drop; }; chain old { type filter hook forward priority 0; policy drop; }; }'");
	servers_start(w, servers);
	manifest_web(w, 10);
	(void)daemon_start(w, "");
	await(START_MS, conn_open(w, CLIENT, &to, 0, 2000, &c) == 0, "the Service is not served");
	need(conn_open(w, CLIENT, &closed, 0, 5000, &c) == -ECONNREFUSED, "another port of its address does not refuse");
	need(world_run(w, NODE, "nft list chain inet sluice old 2>/dev/null") != 0, "parts of the old table remain");
}

/* The table and its chains must stay: a packet would pass while a chain is deleted. */
static void a_table_of_an_older_version_is_changed_in_place(void)
{
	static const char handle[] = "nft -a list table inet sluice | sed -n '1s/.*handle //p'";
	struct scene *s = scene_new("");
	CLEANUP(free_p) char *before = world_output(s->w, NODE, handle), *after = NULL;

	daemon_end(s->daemon, SIGTERM);
	world_must(s->w, NODE, "nft 'add set inet sluice load-balancer-source-cidr { type ipv4_addr . inet_proto . inet_service . ipv4_addr; flags interval; }; "
			       "add rule inet sluice source-ranges-firewall ip daddr . ip protocol . th dport . ip saddr "
			       "@load-balancer-source-cidr return'");
	(void)daemon_start(s->w, "");
	await(START_MS, world_run(s->w, NODE, "nft list set inet sluice load-balancer-source-cidr 2>/dev/null") != 0, "a set of the older version remains");
	after = world_output(s->w, NODE, handle);
	need(strcmp(before, after) == 0, "the table was created again");
	scene_others(s, AF_INET, 3, 0);
}

/* IPVS sends no notification when virtual servers are deleted, and the filter still lets their
 * clients pass. */
static void what_others_delete_opens_no_port(void)
{
	struct scene *s = scene_new("");
	struct server *node = server_start(s->w, NODE, 80, 0);
	unsigned refused = 0;

	need(node->tcp_port == 80, "the node has another listener");
	for (int round = 0; round < 3; round++) {
		int64_t end_us = now_us() + 3000000;

		world_must(s->w, NODE, "ipvsadm -C");
		while (now_us() < end_us) {
			struct conn c;
			int code = conn_open(s->w, round % 2 ? NODE : CLIENT, &s->web[round % 2], 0, 5000, &c);

			need(code == -ECONNREFUSED || c.who != 'N', "a port of the node answers instead of a Service");
			refused += code == -ECONNREFUSED;
			if (code == 0)
				conn_reset(&c);
			pause_ms(5);
		}
	}
	need(refused, "nothing was refused: the virtual servers were back at once");
	need(node->accepted == 0, "the node accepted %u connections", node->accepted);
}

/* On the client's network the node answers ARP for its service addresses, unless sysctls say
 * otherwise. */
static void arp(const char *options, bool answers)
{
	struct scene *s = scene_new(options);
	struct conn c;
	int code;

	world_must(s->w, CLIENT, "ip route replace 203.0.113.10/32 dev eth0; ip neigh flush all");
	code = conn_open(s->w, CLIENT, &s->web[0], 0, 2500, &c);
	need((code == 0) == answers, "%s", code ? strerror(-code) : "answered");
}

static void arp_is_answered(void)
{
	arp("", true);
}

static void strict_arp_is_not(void)
{
	arp("--ipvs-strict-arp", false);
}

static bool kernel_is_at_least(int major, int minor)
{
	struct utsname host;
	int is_major = 0, is_minor = 0;

	need(uname(&host) == 0 && sscanf(host.release, "%d.%d", &is_major, &is_minor) == 2, "cannot read the kernel's version");
	return is_major > major || (is_major == major && is_minor >= minor);
}

/* For this case's processes, nft's library has the name of the flag, as from version 1.1 on. */
static struct scene *scene_with_new_nft(void)
{
	need(unshare(CLONE_NEWNS) == 0 && mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0, "no mount namespace");
	/* NOLINTNEXTLINE(cert-env33-c) */
	need(system("library=$(echo /usr/lib/*/libnftables.so.1) copy=$(mktemp) && cat $library >$copy && "
		    "printf 'persist\\0' >>$copy && mount --bind $copy $library") == 0, "nft's library cannot be replaced");
	return scene_new("");
}

/* Newer kernels let a program own its table: "flush ruleset" skips it, also after a restart. */
static void a_flush_of_others_passes_by(void)
{
	struct scene *s = scene_with_new_nft();
	const bool own = kernel_is_at_least(6, 9);

	for (int i = 0; i < 2; i++) {
		world_must(s->w, NODE, "%s probe ready --timeout 1m --run-dir %s", sluice_path(), s->w->run_dir);
		world_must(s->w, NODE, "nft add table inet other && nft flush ruleset");
		need(world_run(s->w, NODE, "nft list tables | grep -q other") != 0, "the other table still exists");
		await(3000, world_run(s->w, NODE, "nft list set inet sluice cluster-ip 2>/dev/null | grep -q 203.0.113.10") == 0, "the filter does not come back");
		need(!own == (log_count(s->w, "drift what=filter") > 0), "the filter was %s", own ? "flushed, although sluice owns it" : "not flushed");
		daemon_end(s->daemon, i ? SIGTERM : SIGKILL);
		need(world_run(s->w, NODE, "nft list table inet sluice >/dev/null 2>&1") == 0, "the filter ended with its process");
		if (!i)
			daemon_restart(s->daemon);
		scene_await_served(s);
	}
	check_note("%s", own ? "the filter stays" : "the filter is written again");
}

/* Without our table the kernel would stop to track connections and to translate their addresses, and
 * would start again in the middle of them. */
static void flush_under_load(const char *options)
{
	struct scene *s = scene_new(options);
	struct stream *streams[4];

	for (size_t i = 0; i < ARRAY_SIZE(streams); i++)
		streams[i] = stream_start(conn_must(s->w, CLIENT, &s->web[i % 2]), 5);
	for (int i = 0; i < 3; i++) {
		world_must(s->w, NODE, "nft flush ruleset");
		await(3000, world_run(s->w, NODE, "nft list set inet sluice cluster-ip 2>/dev/null | grep -q 203.0.113.10") == 0, "the filter does not come back");
	}
	for (size_t i = 0; i < ARRAY_SIZE(streams); i++) {
		CLEANUP(free_p) char *when = xfmt("(%zu of %zu) after the filter was flushed", i + 1, ARRAY_SIZE(streams));

		stream_check(streams[i], when);
	}
}

static void busy_connections_survive_a_flush(void)
{
	flush_under_load("--shared-filter");
}

static void masqueraded_connections_survive_a_flush(void)
{
	if (kernel_is_at_least(5, 12))
		flush_under_load("--shared-filter --masquerade-all");
	else
		check_note("not on this kernel");
}

/* The backends have no way back to the client, so a connection works only with masquerading. */
static void connections_that_begin_during_a_flush_are_served(void)
{
	struct scene *s = scene_new("--shared-filter --masquerade-all");
	struct pollfd clients[2];

	for (enum place backend = BACKEND1; backend < PLACES; backend++)
		world_must(s->w, backend, "ip route add blackhole 198.51.100.0/24; ip route add blackhole 2001:db8:3::/64");
	need(kill(s->daemon->pid, SIGSTOP) == 0, "sluice cannot be stopped");
	world_must(s->w, NODE, "nft 'flush ruleset; table inet other { chain c { type nat hook postrouting priority 100; "
			       "ip saddr 192.0.2.99 masquerade; }; }'");
	for (size_t i = 0; i < ARRAY_SIZE(clients); i++) {
		struct sockaddr_storage to;
		socklen_t size;

		clients[i] = (struct pollfd){ .fd = world_socket(s->w, CLIENT, FAMILY(i), SOCK_STREAM), .events = POLLIN };
		reach_sockaddr(&s->web[i].ip, s->web[i].port, &to, &size);
		need(connect(clients[i].fd, (struct sockaddr *)&to, size) < 0 && errno == EINPROGRESS, "cannot connect");
	}
	need(poll(clients, ARRAY_SIZE(clients), 300) == 0, "there is an answer without the filter");
	need(kill(s->daemon->pid, SIGCONT) == 0, "sluice does not go on");
	for (size_t i = 0; i < ARRAY_SIZE(clients); i++)
		await(16000, poll(&clients[i], 1, 0) == 1 && clients[i].revents == POLLIN, "connection %zu hangs", i);
}

static const struct check_test tests[] = {
	{ "rules-are-as-written-down", rules_are_as_written_down, 0, false },
	{ "a-saved-ruleset-loads", a_saved_ruleset_loads, 0, true },
	{ "a-flow-that-began-too-early-is-served", a_flow_that_began_too_early_is_served, 0, false },
	{ "a-flush-of-others-passes-by", a_flush_of_others_passes_by, 0, true },
	{ "busy-connections-survive-a-flush", busy_connections_survive_a_flush, 0, true },
	{ "masqueraded-connections-survive-a-flush", masqueraded_connections_survive_a_flush, 0, false },
	{ "connections-that-begin-during-a-flush-are-served", connections_that_begin_during_a_flush_are_served, 0, false },
	{ "a-table-of-another-make-is-replaced", a_table_of_another_make_is_replaced, 0, false },
	{ "a-table-of-an-older-version-is-changed-in-place", a_table_of_an_older_version_is_changed_in_place, 0, false },
	{ "what-others-delete-opens-no-port", what_others_delete_opens_no_port, 0, false },
	{ "arp-is-answered", arp_is_answered, 0, false },
	{ "strict-arp-is-not", strict_arp_is_not, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
