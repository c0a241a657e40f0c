/* The change from kube-proxy to sluice and back: what each program leaves, and what the other
 * does with it. kube-proxy does not run: the test writes its chains and sets as the named
 * version does. */
#include "vm/harness/scene.h"

#include <string.h>
#include <sys/socket.h>

#define PODS "--cluster-cidr 192.0.2.0/24,2001:db8:1::/64 --hostname-override n1"
/* The first rules of kube-proxy's packet filter. The nat chain must exist: without it the kernel
 * translates no packets of open connections either. */
#define KUBE_PROXY_WRITES(iptables) iptables " -t nat -A KUBE-SERVICES -j ACCEPT; " iptables " -t nat -A PREROUTING -j KUBE-SERVICES; " \
				    iptables " -t nat -A POSTROUTING -m mark --mark 0x4000/0x4000 -j MASQUERADE"

/* kube-proxy up to 1.24, for a load balancer with source ranges: KUBE-FIREWALL in nat uses the
 * sets; KUBE-MARK-DROP belongs to the kubelet. */
static const char leftovers[] =
	"set -e\n"
	"for s in LOOP-BACK LOAD-BALANCER-SOURCE-IP 6-LOOP-BACK; do ipset create KUBE-$s hash:ip,port,ip; done\n"
	"for s in CLUSTER-IP LOAD-BALANCER LOAD-BALANCER-FW EXTERNAL-IP; do ipset create KUBE-$s hash:ip,port; done\n"
	"ipset create KUBE-LOAD-BALANCER-SOURCE-CIDR hash:ip,port,net\n"
	"ipset create KUBE-NODE-PORT-TCP bitmap:port range 0-65535\n"
	"iptables-nft-restore <<R\n"
	"*nat\n"
	":KUBE-SERVICES - [0:0]\n:KUBE-POSTROUTING - [0:0]\n:KUBE-FIREWALL - [0:0]\n:KUBE-NODE-PORT - [0:0]\n"
	":KUBE-LOAD-BALANCER - [0:0]\n:KUBE-MARK-MASQ - [0:0]\n:KUBE-MARK-DROP - [0:0]\n"
	"-A PREROUTING -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES\n"
	"-A OUTPUT -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES\n"
	"-A POSTROUTING -m comment --comment \"kubernetes postrouting rules\" -j KUBE-POSTROUTING\n"
	"-A KUBE-SERVICES -m set --match-set KUBE-LOAD-BALANCER dst,dst -j KUBE-LOAD-BALANCER\n"
	"-A KUBE-SERVICES -m set --match-set KUBE-CLUSTER-IP dst,dst -j ACCEPT\n"
	"-A KUBE-LOAD-BALANCER -m set --match-set KUBE-LOAD-BALANCER-FW dst,dst -j KUBE-FIREWALL\n"
	"-A KUBE-LOAD-BALANCER -j KUBE-MARK-MASQ\n"
	"-A KUBE-FIREWALL -m set --match-set KUBE-LOAD-BALANCER-SOURCE-CIDR dst,dst,src -j RETURN\n"
	"-A KUBE-FIREWALL -j KUBE-MARK-DROP\n"
	"-A KUBE-MARK-DROP -j MARK --or-mark 0x8000\n"
	"-A KUBE-MARK-MASQ -j MARK --or-mark 0x4000\n"
	"COMMIT\n"
	"*filter\n"
	":KUBE-FIREWALL - [0:0]\n:KUBE-FORWARD - [0:0]\n"
	"-A INPUT -j KUBE-FIREWALL\n"
	"-A FORWARD -m comment --comment \"kubernetes forwarding rules\" -j KUBE-FORWARD\n"
	"-A KUBE-FIREWALL -m mark --mark 0x8000/0x8000 -j DROP\n"
	"COMMIT\n"
	"R\n";

/* Returns the exit status; the output is in DIR/said. */
static int removes_leftovers(const struct world *w)
{
	return world_run(w, NODE, "%s --remove >%s/said 2>&1", LEFTOVERS, w->dir);
}

static char *said(const struct world *w)
{
	CLEANUP(free_p) char *path = xfmt("%s/said", w->dir);

	return read_text(path);
}

/* What kube-proxy 1.20 in iptables mode writes for one Service with a backend and one without. */
static const char iptables_mode[] =
	"iptables-nft-restore <<R\n*nat\n:KUBE-SERVICES - [0:0]\n:KUBE-NODEPORTS - [0:0]\n:KUBE-POSTROUTING - [0:0]\n:KUBE-MARK-MASQ - [0:0]\n"
	":KUBE-PROXY-CANARY - [0:0]\n:KUBE-SVC-ERIFXISQEP7F7OF4 - [0:0]\n:KUBE-SEP-ABCDEFGHIJKLMNOP - [0:0]\n"
	"-A PREROUTING -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES\n"
	"-A POSTROUTING -m comment --comment \"kubernetes postrouting rules\" -j KUBE-POSTROUTING\n"
	"-A KUBE-SERVICES -d 203.0.113.10/32 -p tcp -m tcp --dport 80 -j KUBE-SVC-ERIFXISQEP7F7OF4\n"
	"-A KUBE-SERVICES -m addrtype --dst-type LOCAL -j KUBE-NODEPORTS\n"
	"-A KUBE-SVC-ERIFXISQEP7F7OF4 -j KUBE-SEP-ABCDEFGHIJKLMNOP\n"
	"-A KUBE-SEP-ABCDEFGHIJKLMNOP -s 192.0.2.11/32 -j KUBE-MARK-MASQ\n"
	"-A KUBE-SEP-ABCDEFGHIJKLMNOP -p tcp -m tcp -j DNAT --to-destination 192.0.2.11:8080\n"
	"COMMIT\n*filter\n:KUBE-SERVICES - [0:0]\n:KUBE-EXTERNAL-SERVICES - [0:0]\n:KUBE-NODEPORTS - [0:0]\n:KUBE-FORWARD - [0:0]\n"
	"-A INPUT -m conntrack --ctstate NEW -j KUBE-EXTERNAL-SERVICES\n-A INPUT -j KUBE-NODEPORTS\n-A FORWARD -j KUBE-FORWARD\n"
	"-A OUTPUT -m conntrack --ctstate NEW -j KUBE-SERVICES\n"
	"-A KUBE-EXTERNAL-SERVICES -d 203.0.113.20/32 -p tcp -m tcp --dport 80 -j REJECT\nCOMMIT\nR\n";

/* The remaining chains and sets of kube-proxy and other programs, one on each line. */
static char *left(const struct world *w)
{
	return world_output(w, NODE, "{ for t in nat filter; do iptables-nft -t $t -S | sed -n \"s/^-N /$t /p\"; done; ipset list -n; } | sort");
}

static void all_that_an_old_kube_proxy_left_goes_at_once(void)
{
	struct world *w = world_new();

	world_must(w, NODE, "%s", leftovers);
	need(removes_leftovers(w) == 0, "the script fails:\n%s", said(w));
	need(strcmp(left(w), "filter KUBE-FIREWALL\nnat KUBE-MARK-DROP\n") == 0, "remaining:\n%s\nthe script prints:\n%s", left(w), said(w));
	need(world_run(w, NODE, "iptables-nft -S FORWARD | grep -q '^-A'") == 1, "FORWARD accepts by default, but has a rule");
	need(removes_leftovers(w) == 0 && strcmp(said(w), "nothing of kube-proxy is left\n") == 0, "the second run prints:\n%s", said(w));
}

static void what_others_use_of_it_stays_and_is_named(void)
{
	static const char *const named[] = {
		"chain KUBE-MARK-MASQ stays, used by: -A MINE -s 192.0.2.1/32 -m comment --comment \"not -j KUBE-SERVICES\" -j KUBE-MARK-MASQ\n",
		"ipset KUBE-CLUSTER-IP stays, used by: -A MINE -m set --match-set KUBE-CLUSTER-IP dst,dst -j RETURN\n",
		"ipset KUBE-EXTERNAL-IP stays, used by: another program\n",
	};
	struct world *w = world_new();

	world_must(w, NODE, "%s", leftovers);
	world_must(w, NODE, "iptables-nft -t nat -N MINE; iptables-nft -t nat -A MINE -s 192.0.2.1 -m comment --comment 'not -j KUBE-SERVICES' -j KUBE-MARK-MASQ; "
			    "iptables-nft -t nat -A MINE -m set --match-set KUBE-CLUSTER-IP dst,dst -j RETURN; "
			    "ipset create mine list:set; ipset add mine KUBE-EXTERNAL-IP");
	need(removes_leftovers(w) == 1, "the exit status is not 1; the script prints:\n%s", said(w));
	for (size_t i = 0; i < ARRAY_SIZE(named); i++)
		need(strstr(said(w), named[i]), "the script does not print \"%s\" but:\n%s", named[i], said(w));
	need(strcmp(left(w), "KUBE-CLUSTER-IP\nKUBE-EXTERNAL-IP\nfilter KUBE-FIREWALL\nmine\nnat KUBE-MARK-DROP\nnat KUBE-MARK-MASQ\nnat MINE\n") == 0,
	     "left are:\n%s", left(w));
	world_must(w, NODE, "iptables-nft -t nat -F MINE; ipset destroy mine");
	need(removes_leftovers(w) == 0, "when no rule uses them any more, the script prints:\n%s", said(w));
}

/* With "externalSetMarkChain" the plugin portmap needs that chain to start any pod with a host
 * port, so the chain must stay even if no such pod runs now. */
static void the_rules_of_iptables_mode_go_too(void)
{
	struct world *w = world_new();

	world_must(w, NODE, "%s", iptables_mode);
	world_must(w, NODE, "iptables-nft -t mangle -N KUBE-PROXY-CANARY && nft 'table ip6 kube-proxy { chain services {}; }'");
	need(removes_leftovers(w) == 0, "it says:\n%s", said(w));
	need(strcmp(left(w), "") == 0, "remaining:\n%s\nthe script prints:\n%s", left(w), said(w));
	need(world_run(w, NODE, "nft list ruleset | grep -i kube-") == 1, "a table or chain remains:\n%s", said(w));
}

static void what_new_pods_need_stays(void)
{
	struct world *w = world_new();
	CLEANUP(free_p) char *conf = xfmt("%s/10-net.conflist", w->dir);

	write_text(conf, "{\"plugins\": [{\"type\": \"portmap\", \"externalSetMarkChain\": \"KUBE-MARK-MASQ\"}]}\n");
	world_must(w, NODE, "%s", leftovers);
	need(world_run(w, NODE, "NETCONFPATH=%s %s --remove >%s/said 2>&1", w->dir, LEFTOVERS, w->dir) == 1, "the exit status is 0:\n%s", said(w));
	need(strstr(said(w), "chain KUBE-MARK-MASQ stays, used by: ") && strstr(said(w), conf), "the script prints:\n%s", said(w));
	need(strcmp(left(w), "filter KUBE-FIREWALL\nnat KUBE-MARK-DROP\nnat KUBE-MARK-MASQ\n") == 0, "remaining:\n%s\nthe script printed:\n%s", left(w), said(w));
	need(world_run(w, NODE, "unshare -m sh -c 'mount -t tmpfs none /etc && mkdir -p /etc/cni/net.d && cp %s /etc/cni/net.d "
				"&& %s doctor -o json' >%s/said", conf, sluice_path(), w->dir) <= 1 &&
	     strstr(said(w), "\"/etc/cni/net.d/10-net.conflist names this chain"), "doctor prints:\n%s", said(w));
}

/* Docker sets the policy; other firewalls end with a rule. */
static void replies_still_pass_where_forward_drops(void)
{
	static const struct {
		const char *tool, *firewall;
	} cases[] = {
		{ "iptables-nft", "-P FORWARD DROP" },
		{ "ip6tables-nft", "-A FORWARD -m comment --comment \"the rest\" -j REJECT" },
		{ "iptables-legacy", "-N last\n-A last -j DROP\n-A FORWARD -j last" },
		{ "ip6tables-legacy", "-P FORWARD DROP" },
	};
	struct scene *s = scene_new("");

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		world_must(s->w, NODE, "echo '*filter\n:KUBE-FORWARD -\n-A FORWARD -i first -j DROP\n"
				       "-A FORWARD -j KUBE-FORWARD\n%s\n"
				       "-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT\n"
				       "COMMIT' | %s-restore",
			   cases[i].firewall, cases[i].tool);
	need(removes_leftovers(s->w) == 0, "the script fails:\n%s", said(s->w));
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *rules = world_output(s->w, NODE, "%s -S", cases[i].tool);
		CLEANUP(free_p) char *hint = xfmt("at each boot: %s -I FORWARD", cases[i].tool);

		need(!strstr(rules, "KUBE-") && strstr(rules, "-i first -j DROP\n-A FORWARD -m conntrack"), "%s has:\n%s",
		     cases[i].tool, rules);
		need(strstr(said(s->w), hint), "the script prints:\n%s", said(s->w));
	}
	for (int i = 0; i < 2; i++)
		scene_others(s, FAMILY(i), 1, 0);
	need(world_run(s->w, NODE, "grep -q nat /proc/net/ip_tables_names") == 1, "the script creates a legacy table");
}

/* The virtual servers and the addresses. */
static char *what_kube_proxy_takes_over(const struct world *w)
{
	return world_output(w, NODE, "ipvsadm -S -n; ip -o address show kube-ipvs0 | sort");
}

static int hands_over(const struct world *w)
{
	return world_run(w, NODE, "%s cleanup --hand-over --run-dir %s >%s/said 2>&1", sluice_path(), w->run_dir, w->dir);
}

/* A load balancer's address with the policy Local. */
static void write_balanced(const struct world *w)
{
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", w->manifests);
	struct text t = { 0 };

	text_add(&t, "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  type: LoadBalancer\n  externalTrafficPolicy: Local\n"
		     "  clusterIPs: [203.0.113.10, \"2001:db8:2::10\"]\n  ports: [{name: http, port: 80}, {name: dns, port: 53, protocol: UDP}]\n"
		     "status: {loadBalancer: {ingress: [{ip: 203.0.113.30}, {ip: \"2001:db8:2::30\"}]}}\n");
	manifest_add_slices(&t, "web", 7);
	write_text(path, t.s);
	text_fini(&t);
}

static void what_is_handed_over_to_kube_proxy_keeps_its_connections(void)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	const struct target web = target_vip(AF_INET, 10, 80), web6 = target_vip(AF_INET6, 10, 80);
	struct stream *held, *held6;
	struct daemon *d;
	char *before, *plan;

	servers_start(w, servers);
	write_balanced(w);
	d = daemon_start(w, PODS);
	await(START_MS, log_count(w, " serve ") >= 8, "not all is served");
	held = stream_start(conn_must(w, CLIENT, &web), 20);
	held6 = stream_start(conn_must(w, CLIENT, &web6), 20);
	need(hands_over(w) == 1 && strstr(said(w), "stop it first"), "while sluice runs, cleanup prints:\n%s", said(w));
	daemon_end(d, SIGTERM);
	world_must(w, NODE, "for i in iptables-nft ip6tables-nft; do $i -t nat -N KUBE-SERVICES; done");
	need(hands_over(w) == 1 && strstr(said(w), "has no rules for IPv4 on this node yet"), "before kube-proxy has its rules, cleanup prints:\n%s", said(w));
	world_must(w, NODE, KUBE_PROXY_WRITES("iptables-nft"));
	need(hands_over(w) == 1 && strstr(said(w), "has no rules for IPv6 on this node yet"), "before kube-proxy has its rules for IPv6, cleanup prints:\n%s", said(w));
	world_must(w, NODE, "nft list table inet sluice >/dev/null && test -e %s/journal", w->run_dir);
	world_must(w, NODE, KUBE_PROXY_WRITES("ip6tables-nft") "; ipvsadm -e -t 203.0.113.10:80 -r 192.0.2.13:8080 -m -w 0");
	before = what_kube_proxy_takes_over(w);

	need(hands_over(w) == 0, "cleanup prints:\n%s", said(w));
	need(strstr(said(w), "at weight 0: 192.0.2.13:8080 behind 203.0.113.10:80/tcp."), "cleanup prints:\n%s", said(w));
	need(strcmp(what_kube_proxy_takes_over(w), before) == 0, "before:\n%s\nafter:\n%s", before, what_kube_proxy_takes_over(w));
	need(world_run(w, NODE, "nft list table inet sluice >/dev/null 2>&1") != 0 && access(w->run_dir, F_OK) < 0, "the filter or the journal remains:\n%s", said(w));
	stream_check(held, "IPv4");
	stream_check(held6, "IPv6");

	/* Take over again, as from kube-proxy. */
	plan = world_output(w, NODE, "%s plan --manifests %s --run-dir %s " PODS, sluice_path(), w->manifests, w->run_dir);
	need(!strstr(plan, "add virtual server") && strstr(plan, " operations, 0 live connections cut\n"), "the plan is:\n%s", plan);
	daemon_restart(d);
	await(START_MS, world_run(w, NODE, "nft list table inet sluice 2>&1 | grep -q 203.0.113.30") == 0, "not all is served again");
	stream_check(held, "IPv4, taken over");
	stream_check(held6, "IPv6, taken over");
}

/* The Service web in the two modes without IPVS. Only the third backend gets connections, which sluice does not use. */
#define TO_THIRD(tool) \
	tool " -t nat -N KUBE-SERVICES; " tool " -t nat -N KUBE-SVC-A; " tool " -t nat -A PREROUTING -j KUBE-SERVICES; " \
	tool " -t nat -A KUBE-SERVICES -d 203.0.113.10 -j KUBE-SVC-A; " \
	tool " -t nat -A KUBE-SVC-A -p tcp -j DNAT --to 192.0.2.13:8080; " \
	tool " -t nat -A KUBE-SVC-A -p udp -j DNAT --to 192.0.2.13:5353; " \
	tool " -t nat -A POSTROUTING -m mark --mark 0x4000/0x4000 -j MASQUERADE"
static const char nftables_mode[] =
	"nft 'table ip kube-proxy { chain services { ip daddr 203.0.113.10 tcp dport 80 dnat to 192.0.2.13:8080; "
	"ip daddr 203.0.113.10 udp dport 53 dnat to 192.0.2.13:5353; }; "
	"chain nat-prerouting { type nat hook prerouting priority dstnat; jump services; }; }'";

static char flow_reaches(int flow)
{
	const struct target dns = { world_ip("203.0.113.10"), 53, VIA_UDP };

	return (char)datagram_echo(flow, &dns, 1000);
}

static void moves_without_a_failure(const char *rules)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	const struct target web = target_vip(AF_INET, 10, 80);
	const int flow = world_socket(w, CLIENT, AF_INET, SOCK_DGRAM);
	struct stream *before, *between;
	struct prober *prober;
	struct daemon *d;
	struct conn held;
	char first, third;

	servers_start(w, servers);
	manifest_service(w, "web", "203.0.113.10", "{name: http, port: 80}, {name: dns, port: 53, protocol: UDP}");
	manifest_slice(w, "web", AF_INET, WEB_PORTS ", {name: dns, port: 5353, protocol: UDP}", 1);
	world_must(w, NODE, "%s", rules);
	before = stream_start(conn_to_stay(w, CLIENT, &web, 0), 200);
	third = before->conn.who;
	await(START_MS, flow_reaches(flow) == third, "kube-proxy's rules do not work");
	prober = prober_start(w, CLIENT, &web, 20);
	d = daemon_start(w, PODS);
	await(START_MS, log_count(w, "new connections go through IPVS"), "sluice does not take the new connections");
	held = conn_must(w, CLIENT, &web);
	first = held.who;
	need(first != third, "kube-proxy's rules still get new connections");
	between = stream_start(held, 200);
	await(START_MS, flow_reaches(flow) == first, "the UDP flow stays with kube-proxy's backend");
	need(removes_leftovers(w) == 0, "the script fails:\n%s", said(w));
	stream_check(before, "after the move");
	need(!log_count(w, "drift"), "the log is:\n%s", daemon_log(w));

	daemon_end(d, SIGTERM);
	need(hands_over(w) == 1 && strstr(said(w), "has no rules"), "without kube-proxy, cleanup prints:\n%s", said(w));
	world_must(w, NODE, "%s", rules);
	need(hands_over(w) == 1 && strstr(said(w), "2 stay because they have connections"), "cleanup prints:\n%s", said(w));
	need(hands_over(w) == 1 && strstr(said(w), "1 stay because"), "the second cleanup prints:\n%s", said(w));
	await(START_MS, flow_reaches(flow) == third, "the UDP flow does not return to kube-proxy");
	prober_turn(prober);
	prober_stop(prober);
	need(!prober->failed && !prober->refused, "of %u connections %u failed and %u were refused", prober->tried,
	     prober->failed, prober->refused);
	need(conn_must(w, CLIENT, &web).who == third, "IPVS still gets new connections");
	stream_check(between, "after the way back");
	stream_stop(between);
	conn_reset(&held);
	need(world_run(w, NODE, "%s cleanup --hand-over --wait --run-dir %s >%s/said 2>&1", sluice_path(), w->run_dir,
		       w->dir) == 0, "cleanup --wait prints:\n%s", said(w));
	need(!*table_text(w) && world_run(w, NODE, "{ nft list tables; ip link; } | grep -e sluice -e kube-ipvs0") != 0,
	     "something of sluice is left:\n%s", said(w));
	stream_check(before, "in the end");
	need(world_run(w, NODE, "grep -qx 1 /proc/sys/net/ipv4/vs/expire_nodest_conn") == 0, "the sysctls were set back");
}

static void from_iptables_mode_and_back(void) { moves_without_a_failure(TO_THIRD("iptables-legacy")); }
static void from_nftables_mode_and_back(void) { moves_without_a_failure(nftables_mode); }

/* Node-local DNS takes over the cluster IP of a Service: at some time it binds the address on
 * its own device. kube-proxy served the address before. */
static void an_address_can_be_left_to_another_program(void)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	const struct target web = target_vip(AF_INET, 10, 80), other = target_vip(AF_INET, 20, 80);
	struct conn c;

	servers_start(w, servers);
	manifest_web(w, 10);
	manifest_service(w, "other", "203.0.113.20", "{name: http, port: 80}");
	manifest_slice(w, "other", AF_INET, WEB_PORTS, 7);
	world_must(w, NODE, "ip link add kube-ipvs0 type dummy && ip address add 203.0.113.10/32 dev kube-ipvs0 && ipvsadm -A -t 203.0.113.10:80 -s rr");
	(void)daemon_start(w, "--skip-addresses 203.0.113.10/32");
	await(START_MS, conn_open(w, CLIENT, &other, 0, 15000, &c) == 0, "the other Service is not served");
	conn_reset(&c);
	need(strstr(sluice_says(w, "status"), "ipvsadm -D -t 203.0.113.10:80"), "the output does not say how to remove kube-proxy's virtual server:\n%s", sluice_says(w, "status"));
	world_must(w, NODE, "ipvsadm -D -t 203.0.113.10:80");
	await(CHANGE_MS + 30000, world_run(w, NODE, "ip -o address | grep -q -F 203.0.113.10/") != 0, "kube-proxy's address is not removed");
	need(!strstr(table_text(w), " 203.0.113.10:") && strstr(table_text(w), " [2001:db8:2::10]:"), "the table is:\n%s", table_text(w));
	await(CHANGE_MS, log_count(w, " unguard address=203.0.113.10 "), "the address is still guarded");
	need(world_run(w, NODE, "{ ip -o address; nft list table inet sluice; } | grep -q -F 203.0.113.10") == 1,
	     "sluice bound the address or wrote a rule for it");
	(void)server_start(w, NODE, 80, 0);
	world_must(w, NODE, "ip link add nodelocaldns type dummy && ip address add 203.0.113.10/32 dev nodelocaldns");
	await(CHANGE_MS, conn_open(w, CLIENT, &web, 0, 1000, &c) == 0, "the program on the node does not get the connection");
	need(c.who == 'N', "backend %c answers instead", c.who);
	hold(2000, !strstr(table_text(w), " 203.0.113.10:"), "sluice takes the address when it appears");
}

static const struct check_test tests[] = {
	{ "what-is-handed-over-to-kube-proxy-keeps-its-connections", what_is_handed_over_to_kube_proxy_keeps_its_connections, 0, false },
	{ "no-connection-fails-from-iptables-mode-and-back", from_iptables_mode_and_back, 0, false },
	{ "no-connection-fails-from-nftables-mode-and-back", from_nftables_mode_and_back, 0, false },
	{ "an-address-can-be-left-to-another-program", an_address_can_be_left_to_another_program, 0, false },
	{ "all-that-an-old-kube-proxy-left-goes-at-once", all_that_an_old_kube_proxy_left_goes_at_once, 0, false },
	{ "the-rules-of-iptables-mode-go-too", the_rules_of_iptables_mode_go_too, 0, false },
	{ "replies-still-pass-where-forward-drops", replies_still_pass_where_forward_drops, 0, false },
	{ "what-new-pods-need-stays", what_new_pods_need_stays, 0, false },
	{ "what-others-use-of-it-stays-and-is-named", what_others_use_of_it_stays_and_is_named, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
