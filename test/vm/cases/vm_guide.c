/* Follows docs/reference/switch.md line by line, to sluice and back, with an ingress controller on host
 * port 443. Clients connect all the time, and none may fail. kube-proxy itself does not run: the
 * test creates the virtual servers, sets and rules of a current version. */
#include "vm/harness/client.h"
#include "vm/harness/daemon.h"
#include "vm/harness/server.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define OPTIONS "--cluster-cidr 192.0.2.0/24,2001:db8:1::/64 --hostname-override n1"
#define START_MS 60000
#define EVERY_MS 100 /* a client's pause between two connections */

static const char service[] =
	"apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  type: NodePort\n  clusterIPs: [203.0.113.10, \"2001:db8:2::10\"]\n"
	"  ports: [{name: http, port: 443, nodePort: 30443}]\n";

/* kube-proxy's objects in IPVS and on its device. $1: family, $2: cluster IP, $3 and $4: the
 * node's addresses, $5 and $6: endpoints. */
static const char virtual_servers[] =
	"ipvsadm -L -n >/dev/null\n" /* loads the module */
	"sysctl -q -w net.ipv4.vs.conntrack=1 net.ipv4.vs.expire_nodest_conn=1 net.ipv4.vs.expire_quiescent_template=1\n"
	"ip link add kube-ipvs0 type dummy 2>/dev/null\n"
	"ip address add $2 dev kube-ipvs0\n"
	"[ $1 = 4 ] || { l=[; r=]; }\n"
	"for vs in $l$2$r:443 $l$3$r:30443 $l$4$r:30443; do\n"
	"	ipvsadm -A -t $vs -s rr && ipvsadm -a -t $vs -r $l$5$r:8080 -m -w 1 && ipvsadm -a -t $vs -r $l$6$r:8080 -m -w 1 || exit 1\n"
	"done\n";

/* kube-proxy's packet filter. Its jumps come before those of other programs. */
static const char rules[] =
	"if [ $1 = 4 ]; then s=KUBE- family=inet tool=iptables-nft pods=192.0.2.0/24; else s=KUBE-6- family=inet6 tool=ip6tables-nft pods=2001:db8:1::/64; fi\n"
	"for name in CLUSTER-IP LOAD-BALANCER EXTERNAL-IP; do ipset create $s$name hash:ip,port family $family; done\n"
	"ipset create ${s}LOOP-BACK hash:ip,port,ip family $family; ipset create ${s}IPVS-IPS hash:ip family $family\n"
	"for name in NODE-PORT-TCP HEALTH-CHECK-NODE-PORT; do ipset create $s$name bitmap:port range 0-65535; done\n"
	"ipset add ${s}CLUSTER-IP $2,tcp:443; ipset add ${s}IPVS-IPS $2; ipset add ${s}NODE-PORT-TCP 30443\n"
	"for ip in $5 $6; do ipset add ${s}LOOP-BACK $ip,tcp:8080,$ip; done\n"
	"$tool-restore --noflush <<R\n"
	"*nat\n"
	":KUBE-SERVICES - [0:0]\n:KUBE-POSTROUTING - [0:0]\n:KUBE-NODE-PORT - [0:0]\n:KUBE-LOAD-BALANCER - [0:0]\n:KUBE-MARK-MASQ - [0:0]\n"
	"-I PREROUTING -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES\n"
	"-I OUTPUT -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES\n"
	"-I POSTROUTING -m comment --comment \"kubernetes postrouting rules\" -j KUBE-POSTROUTING\n"
	"-A KUBE-SERVICES -m set --match-set ${s}LOAD-BALANCER dst,dst -j KUBE-LOAD-BALANCER\n"
	"-A KUBE-SERVICES ! -s $pods -m set --match-set ${s}CLUSTER-IP dst,dst -j KUBE-MARK-MASQ\n"
	"-A KUBE-SERVICES -m addrtype --dst-type LOCAL -j KUBE-NODE-PORT\n"
	"-A KUBE-SERVICES -m set --match-set ${s}CLUSTER-IP dst,dst -j ACCEPT\n"
	"-A KUBE-SERVICES -m set --match-set ${s}LOAD-BALANCER dst,dst -j ACCEPT\n"
	"-A KUBE-LOAD-BALANCER -j KUBE-MARK-MASQ\n"
	"-A KUBE-NODE-PORT -p tcp -m set --match-set ${s}NODE-PORT-TCP dst -j KUBE-MARK-MASQ\n"
	"-A KUBE-MARK-MASQ -j MARK --set-xmark 0x4000/0x4000\n"
	"-A KUBE-POSTROUTING -m set --match-set ${s}LOOP-BACK dst,dst,src -j MASQUERADE\n"
	"-A KUBE-POSTROUTING -m mark ! --mark 0x4000/0x4000 -j RETURN\n"
	"-A KUBE-POSTROUTING -j MARK --set-xmark 0x4000/0x0\n"
	"-A KUBE-POSTROUTING -j MASQUERADE --random-fully\n"
	"COMMIT\n"
	"*filter\n"
	":KUBE-FORWARD - [0:0]\n:KUBE-NODE-PORT - [0:0]\n:KUBE-IPVS-FILTER - [0:0]\n"
	"-I INPUT -m comment --comment \"kubernetes health check rules\" -j KUBE-NODE-PORT\n"
	"-I INPUT -m comment --comment \"kubernetes ipvs access filter\" -j KUBE-IPVS-FILTER\n"
	"-I FORWARD -m comment --comment \"kubernetes forwarding rules\" -j KUBE-FORWARD\n"
	"-A KUBE-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT\n"
	"-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT\n"
	"-A KUBE-NODE-PORT -m set --match-set ${s}HEALTH-CHECK-NODE-PORT dst -j ACCEPT\n"
	"-A KUBE-IPVS-FILTER -m set --match-set ${s}LOAD-BALANCER dst,dst -j RETURN\n"
	"-A KUBE-IPVS-FILTER -m set --match-set ${s}CLUSTER-IP dst,dst -j RETURN\n"
	"-A KUBE-IPVS-FILTER -m set --match-set ${s}EXTERNAL-IP dst,dst -j RETURN\n"
	"-A KUBE-IPVS-FILTER -m conntrack --ctstate NEW -m set --match-set ${s}IPVS-IPS dst -j REJECT\n"
	"COMMIT\n"
	"R\n";

/* The rules that the CNI plugin portmap writes for a pod with host port 443: the third backend. */
static const char host_port[] =
	"if [ $1 = 4 ]; then tool=iptables-nft pods=192.0.2.0/24 pod=192.0.2.13; else tool=ip6tables-nft pods=2001:db8:1::/64 pod=[2001:db8:1::13]; fi\n"
	"$tool-restore --noflush <<R\n"
	"*nat\n"
	":CNI-DN-3ce8a0924fdef86d56ad1 - [0:0]\n:CNI-HOSTPORT-DNAT - [0:0]\n:CNI-HOSTPORT-MASQ - [0:0]\n:CNI-HOSTPORT-SETMARK - [0:0]\n"
	"-A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT\n"
	"-A OUTPUT -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT\n"
	"-A POSTROUTING -m comment --comment \"CNI portfwd requiring masquerade\" -j CNI-HOSTPORT-MASQ\n"
	"-A CNI-DN-3ce8a0924fdef86d56ad1 -s $pods -p tcp -m tcp --dport 443 -j CNI-HOSTPORT-SETMARK\n"
	"-A CNI-DN-3ce8a0924fdef86d56ad1 -p tcp -m tcp --dport 443 -j DNAT --to-destination $pod:8080\n"
	"-A CNI-HOSTPORT-DNAT -p tcp -m multiport --dports 443 -j CNI-DN-3ce8a0924fdef86d56ad1\n"
	"-A CNI-HOSTPORT-MASQ -m mark --mark 0x2000/0x2000 -j MASQUERADE\n"
	"-A CNI-HOSTPORT-SETMARK -m comment --comment \"CNI portfwd masquerade mark\" -j MARK --set-xmark 0x2000/0x2000\n"
	"COMMIT\n"
	"R\n";

/* A client, the address it connects to, and the backends that may answer: a bit for each. */
static const struct {
	enum place from;
	const char *ip;
	uint16_t port;
	unsigned backends;
} routes[] = {
	{ CLIENT, "203.0.113.10", 443, 3 },
	{ CLIENT, "2001:db8:2::10", 443, 3 },
	{ CLIENT, "198.51.100.1", 30443, 3 },
	{ BACKEND1, "203.0.113.10", 443, 3 }, /* connects to its own pod now and then */
	{ BACKEND3, "203.0.113.10", 443, 3 },
	{ BACKEND3, "2001:db8:2::10", 443, 3 },
	{ NODE, "203.0.113.10", 443, 3 },
	{ CLIENT, "198.51.100.1", 443, 4 }, /* the ingress controller's */
	{ CLIENT, "2001:db8:3::1", 443, 4 },
	{ BACKEND2, "198.51.100.1", 443, 4 },
	{ NODE, "198.51.100.1", 443, 4 },
};

static const char *const places[PLACES] = { "outside", "the node", "the first backend", "the second backend", "the third backend" };

struct guide {
	struct world *w;
	struct daemon *daemon;
	struct prober *probers[ARRAY_SIZE(routes)]; /* makes new connections all the time */
	struct stream *streams[ARRAY_SIZE(routes)]; /* one connection that stays open */
	size_t lines;
};

static char *said(const struct guide *g)
{
	CLEANUP(free_p) char *path = xfmt("%s/said", g->w->dir);

	return read_text(path);
}

static void run_script(const struct guide *g, const char *script)
{
	CLEANUP(free_p) char *path = xfmt("%s/script", g->w->dir);

	write_text(path, script);
	world_must(g->w, NODE, "sh %s 4 203.0.113.10 198.51.100.1 192.0.2.1 192.0.2.11 192.0.2.12", path);
	world_must(g->w, NODE, "sh %s 6 2001:db8:2::10 2001:db8:3::1 2001:db8:1::1 2001:db8:1::11 2001:db8:1::12", path);
}

static void start_clients(struct guide *g)
{
	for (size_t i = 0; i < ARRAY_SIZE(routes); i++) {
		struct target to = { world_ip(routes[i].ip), routes[i].port, VIA_TCP };

		g->streams[i] = stream_start(conn_to_stay(g->w, routes[i].from, &to, 0), EVERY_MS);
		g->probers[i] = prober_start(g->w, routes[i].from, &to, EVERY_MS);
	}
}

/* Waits until each client has made a whole connection since this line of the guide, and checks
 * all of them. Returns the number of connections so far. */
static unsigned check_clients(const struct guide *g, const char *line)
{
	unsigned before[ARRAY_SIZE(routes)], sum = 0;

	for (size_t i = 0; i < ARRAY_SIZE(routes); i++)
		before[i] = atomic_load(&g->probers[i]->tried);
	for (size_t i = 0; i < ARRAY_SIZE(routes); i++) {
		const struct prober *p = g->probers[i];
		unsigned others = atomic_load(&p->served[0]);

		await(START_MS, atomic_load(&p->tried) >= before[i] + 2, "a client does not connect");
		for (int n = 0; n < BACKENDS; n++)
			others += routes[i].backends & 1u << n ? 0 : atomic_load(&p->served[n + 1]);
		need(!atomic_load(&p->failed) && !atomic_load(&p->refused) && !others,
		     "at \"%s\", of %u connections from %s to [%s]:%d %u failed (%s), %u were refused, %u reached another server", line, atomic_load(&p->tried),
		     places[routes[i].from], routes[i].ip, routes[i].port, atomic_load(&p->failed), strerror(-atomic_load(&p->last_error)), atomic_load(&p->refused), others);
		stream_check(g->streams[i], line);
		sum += atomic_load(&p->tried);
	}
	return sum;
}

static void nothing(struct guide *g) { (void)g; } /* the objects of a real kube-proxy stay when it ends */
static void start_proxy(struct guide *g) { run_script(g, rules); }
static void stop_sluice(struct guide *g) { daemon_end(g->daemon, SIGTERM); }

static void start_sluice(struct guide *g)
{
	g->daemon = daemon_start(g->w, OPTIONS);
	await(START_MS, log_count(g->w, " took over 6 virtual servers and 2 addresses"), "sluice does not take over kube-proxy's objects");
}

static const struct {
	const char *line;
	void (*act)(struct guide *g);
} units[] = {
	{ "systemctl disable --now kube-proxy", nothing },
	{ "systemctl enable --now sluice", start_sluice },
	{ "systemctl disable --now sluice", stop_sluice },
	{ "systemctl enable --now kube-proxy", start_proxy },
};

/* Lines that start or stop a unit are replaced. All others run as written, with the paths of the
 * package's files. */
static void follow_line(struct guide *g, const char *line)
{
	CLEANUP(free_p) char *path = xfmt("%s/line", g->w->dir);

	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (strcmp(line, units[i].line) == 0) {
			units[i].act(g);
			return;
		}
	need(!strstr(line, "systemctl"), "the test cannot do \"%s\"", line);
	write_text(path, line);
	need(world_run(g->w, NODE, "cd %s && sed -i -e 's|/etc/default/sluice|%s/options|' -e 's|/usr/share/doc/sluice/examples|" DEPLOY "|' line && PATH=$PWD/bin:$PATH sh line >said 2>&1",
		       g->w->dir, g->w->dir) == 0,
	     "\"%s\" fails:\n%s", line, said(g));
	if (strstr(line, "sluice plan"))
		need(strstr(said(g), ", 0 live connections cut"), "the plan is:\n%s", said(g));
}

/* Runs the commands of that section: the lines that are indented at least like those of a list. */
static void follow(struct guide *g, const char *heading)
{
	CLEANUP(free_p) char *page = read_text(GUIDE);
	char *at = strstr(page, heading), *end, *rest;

	need(at, "there is no section \"%s\" in " GUIDE, heading);
	end = strstr(at + 1, "\n## ");
	need(end, "the section has no end");
	*end = 0;
	for (char *line = strtok_r(at, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		if (strncmp(line, "       ", 7) == 0) {
			follow_line(g, line + 7);
			check_clients(g, line + 7);
			g->lines++;
		}
}

/* Like the package's, with the directories of this test. */
static void install(const struct guide *g)
{
	CLEANUP(free_p) char *options = xfmt("%s/options", g->w->dir), *program = xfmt("%s/bin/sluice", g->w->dir);
	CLEANUP(free_p) char *set = xfmt("SLUICE_OPTIONS=\"--manifests=%s " OPTIONS " --conntrack-min=1000\"\n", g->w->manifests);
	CLEANUP(free_p) char *call = xfmt("#!/bin/sh\ncommand=$1\nshift\nexec %s $command --run-dir=%s \"$@\"\n", sluice_path(), g->w->run_dir);

	world_must(g->w, NODE, "mkdir %s/bin", g->w->dir);
	write_text(options, set);
	write_text(program, call);
	world_must(g->w, NODE, "chmod +x %s", program);
}

static void who_follows_the_guide_loses_no_connection(void)
{
	struct guide g = { .w = world_new() };
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", g.w->manifests);
	struct server *servers[BACKENDS];
	struct text web = { 0 };
	unsigned sum;

	servers_start(g.w, servers);
	text_add(&web, "%s", service);
	manifest_add_slices(&web, "web", 3);
	write_text(path, web.s);
	text_fini(&web);
	install(&g);
	run_script(&g, virtual_servers);
	run_script(&g, host_port);
	run_script(&g, rules);
	start_clients(&g);
	(void)check_clients(&g, "before all");
	follow(&g, "\n## Switch a node to the package\n");
	need(g.lines == 7, "the way to sluice has %zu lines", g.lines);
	follow(&g, "\n## Switch it back to kube-proxy\n");
	need(g.lines == 10, "both ways have %zu lines", g.lines);
	need(world_run(g.w, NODE, "nft list table inet sluice >/dev/null 2>&1") != 0, "sluice's packet filter remains");
	sum = check_clients(&g, "after all");
	check_note("%u connections, none failed", sum);
}

static const struct check_test tests[] = {
	{ "who-follows-the-guide-loses-no-connection", who_follows_the_guide_loses_no_connection, 500, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
