/* Firewalls as people and programs write them: sluice calls one a problem exactly if a client cannot connect
 * to the Service at 203.0.113.10:80, and its advice lets the client in. */
#include "vm/harness/scene.h"

#include "core/doctor/doctor.h"
#include "kernel/inspect/host_info.h"

#include <string.h>
#include <sys/socket.h>

#define BLOCKED_MS 300
#define STALLED_MS 1500
#define NOTICED_MS 10000

struct firewall {
	bool blocks;
	const char *input, *more; /* the rules of the base chain, and of another chain */
};

/* The advice for the first problem, owned: free(). NULL: no problem. */
static char *advice_of(const struct scene *s)
{
	struct findings all = { 0 }, problems = { 0 };
	struct host_info host_info;
	char *advice;

	world_enter(s->w, NODE);
	host_info_read_running(true, NULL, &host_info);
	need(!host_info.foreign_error, "%s", host_info.foreign_error);
	*vec_push(&host_info.services) = s->vs[0];
	doctor_judge_foreign(&host_info, &all);
	findings_take(&all, DOCTOR_PROBLEM, &problems);
	advice = problems.rows.n ? xstrdup(problems.rows.v[0].advice) : NULL;
	findings_fini(&problems);
	host_info_fini(&host_info);
	return advice;
}

static void compare(const struct scene *s, const struct firewall *f)
{
	CLEANUP(free_p) char *advice = advice_of(s), *after = NULL;
	struct conn conn;

	need(f->blocks == (advice != NULL), "%s: %s", f->input, advice ? advice : "no problem is found");
	if (advice) {
		need(conn_open(s->w, CLIENT, &s->web[0], 0, BLOCKED_MS, &conn) < 0, "%s: a client can connect", f->input);
		world_must(s->w, NODE, "%s", advice);
		after = advice_of(s);
		need(!after, "%s: the problem stays after %s", f->input, advice);
	}
	need(conn_open(s->w, CLIENT, &s->web[0], 0, CHANGE_MS, &conn) == 0, "%s: no client can connect", f->input);
	conn_reset(&conn);
}

static void nftables(void)
{
	static const struct firewall firewalls[] = {
		{ true, "policy drop; ct state vmap { established: accept, invalid: drop }; iif lo accept; tcp dport { 22, 443 } accept", "" },
		{ false, "tcp dport { 22, 80 } accept; drop", "" },
		{ true, "tcp dport { 1-79, 81-65535 } accept; udp dport 80 accept; meta nfproto ipv6 accept; drop", "" },
		{ false, "tcp dport { 22, 70-80 } accept; drop", "" },
		{ false, "tcp dport { 22, 70-65535 } accept; drop", "" },
		{ true, "ip daddr 203.0.112.0/23 tcp dport 70-90 drop; accept", "" },
		{ false, "tcp dport 0 drop; tcp dport != 80 drop; tcp dport != { 80, 81 } drop; tcp dport >= 81 drop; tcp dport & 1 == 1 drop", "" },
		{ false, "ip saddr 10.0.0.0/8 tcp dport 80 drop; ip daddr & 255.0.0.255 == 203.0.0.9 drop; tcp dport 80 limit rate over 99/second drop", "" },
		{ false, "policy drop; ip saddr . tcp dport { 198.51.100.90 . 80 } accept; iif . ct state { lo . new } accept", "" },
		{ false, "policy drop; tcp dport vmap { 22: drop, 80: jump more }", "accept" },
		{ false, "tcp dport 80 goto more; drop", "counter" },
		/* like firewalld */
		{ true, "ct state { established, related } accept; ct status dnat accept; iifname lo accept; jump more; reject",
		  "tcp dport 22 ct state { new, untracked } accept; meta l4proto { icmp, ipv6-icmp } accept" },
	};
	const struct scene *s = scene_new("");

	for (size_t i = 0; i < ARRAY_SIZE(firewalls); i++) {
		world_must(s->w, NODE, "nft 'table inet fw; delete table inet fw; table inet fw { chain more { %s; }; chain in { type filter hook input priority 10; %s; }; }'",
			   firewalls[i].more, firewalls[i].input);
		compare(s, &firewalls[i]);
	}
}

static void iptables(const char *kind)
{
	static const struct firewall firewalls[] = {
		/* like ufw */
		{ true, "-i lo -j ACCEPT; -m state --state ESTABLISHED -j ACCEPT; -j more; -p tcp -m multiport --dports 22,81:90 -j ACCEPT; -j DROP",
		  "-m addrtype --dst-type LOCAL -j RETURN; -j DROP" },
		{ false, "-p tcp -m multiport --dports 22,70:90 -j ACCEPT; -j DROP", "" },
		{ true, "-d 203.0.113.10 -p tcp --dport 80 -j REJECT", "" },
		{ false, "! -d 203.0.113.10 -j DROP; ! -p tcp -j DROP; -p tcp ! --dport 80 -j DROP; -p tcp --sport 1 --dport 80 -j DROP; -s 10.0.0.1 -j DROP", "" },
		{ false, "-p tcp ! --syn -m state --state NEW -j DROP; -p tcp -m multiport --sports 80 -j DROP; -p tcp -g more; -j DROP", "-j RETURN; -j DROP" },
	};
	const struct scene *s = scene_new("");

	for (size_t i = 0; i < ARRAY_SIZE(firewalls); i++) {
		world_must(s->w, NODE, "IFS=';' input='%s' more='%s'; { printf '*filter\\n:more -\\n'; printf -- '-A INPUT %%s\\n' $input;"
				       " printf -- '-A more %%s\\n' $more; echo COMMIT; } | iptables-%s-restore",
			   firewalls[i].input, firewalls[i].more, kind);
		compare(s, &firewalls[i]);
	}
}

static bool status_says(const struct scene *s, const char *text)
{
	CLEANUP(free_p) char *line = world_output(s->w, NODE, "'%s' status --run-dir %s | head -n 2",
						  sluice_path(), s->w->run_dir);

	return strstr(line, text);
}

/* Docker's policy, beside a network plugin that accepts what its own pods send. */
static void forward_drops(void)
{
	static const char advice[] = "iptables-nft -t filter -I FORWARD -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT";
	const struct scene *s = scene_new("");
	struct conn conn;

	world_must(s->w, NODE, "echo '*filter\n:FORWARD DROP\n:KUBE-FORWARD -\n-A FORWARD -j KUBE-FORWARD\n"
			       "-A FORWARD -i cali+ -j ACCEPT\n"
			       "-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT\n"
			       "COMMIT' | iptables-nft-restore");
	scene_others(s, AF_INET, 1, 0);
	await(CHANGE_MS, status_says(s, "only kube-proxy's chains accept"), "status does not name kube-proxy");
	/* With so many rules, the command reads them in place of the daemon. */
	world_must(s->w, NODE, "{ echo '*filter\n:pods -'; yes -- '-A pods' | head -n 2100; echo COMMIT; } | "
			       "iptables-nft-restore -n");
	world_must(s->w, NODE, "iptables-nft -F KUBE-FORWARD");
	need(conn_open(s->w, CLIENT, &s->web[0], 0, BLOCKED_MS, &conn) < 0, "a client can connect");
	await(CHANGE_MS, status_says(s, "none accepts all replies") && status_says(s, advice), "status does not name the chain");
	world_must(s->w, NODE, "%s", advice);
	scene_others(s, AF_INET, 1, 0);
	await(CHANGE_MS, !status_says(s, "FORWARD"), "the warning stays");
}

static bool stalls(const struct scene *s, const struct target *to, int limit_ms)
{
	struct conn conn;
	int code = conn_open(s->w, CLIENT, to, 0, limit_ms, &conn);

	if (code < 0)
		return true;
	for (int i = 0; i < 5 && code >= 0; i++)
		code = conn_echo(&conn, limit_ms);
	conn_reset(&conn);
	return code < 0;
}

static void flowtable(void)
{
	static const struct flows {
		bool blocks;
		const char *table, *forward, *more;
	} firewalls[] = {
		{ true, "fw", "ct state established flow add @f", "" },
		{ true, "fw", "jump more", "meta l4proto { tcp, udp } flow offload @f counter accept" },
		{ true, "firewalld", "ct state { established, related } meta l4proto { tcp, udp } flow add @f", "" },
		{ false, "fw", "ct direction original ct state established flow add @f", "" },
		{ false, "fw", "ct direction != reply jump more", "flow add @f" },
		{ false, "fw", "ct status dnat flow add @f", "flow add @f" },
	};
	const struct scene *s = scene_new("");
	const struct target direct = { .ip = s->first[0].ip, .port = s->first[0].port };

	for (size_t i = 0; i < ARRAY_SIZE(firewalls); i++) {
		const struct flows *f = &firewalls[i];
		CLEANUP(free_p) char *advice = NULL;

		world_must(s->w, NODE, "nft 'table inet %s { "
				       "flowtable f { hook ingress priority 0; devices = { c%d, c%d, c%d, c%d }; }; "
				       "chain more { %s; }; chain on { type filter hook forward priority 0; %s; }; }'",
			   f->table, CLIENT, BACKEND1, BACKEND2, BACKEND3, f->more, f->forward);
		for (int k = 0; k < 2; k++)
			need(stalls(s, &s->web[k], f->blocks ? STALLED_MS : CHANGE_MS) == f->blocks,
			     "%s: family %d", f->forward, k);
		advice = advice_of(s);
		need(f->blocks == (advice != NULL), "%s: %s", f->forward, advice ? advice : "no problem is found");
		await(CHANGE_MS, status_says(s, "flowtable") == f->blocks, "%s: status disagrees", f->forward);
		if (strstr(f->forward, "ct direction")) {
			CLEANUP(free_p) char *flows = NULL;
			const struct conn conn = conn_must(s->w, CLIENT, &direct);

			need(conn_echo(&conn, CHANGE_MS) == 0, "%s: a direct connection stalls", f->forward);
			flows = world_output(s->w, NODE, "cat /proc/net/nf_conntrack");
			need(strstr(flows, "[OFFLOAD]"), "%s: a direct connection is not offloaded:\n%s", f->forward, flows);
		}
		world_must(s->w, NODE, "nft delete table inet %s", f->table);
	}
}

/* Each has more rules than the daemon reads at its usual look, and nobody runs `sluice status` until the daemon has noticed. */
static void plugins_flowtable(void)
{
	static const struct plugin {
		const char *table, *forward, *more, *off;
	} plugins[] = {
		{ "inet kindnet-fastpath", "iifname != @tracked return; oifname != @tracked return; jump more",
		  "ct state established ct packets > 2 flow add @f counter", "--fastpath-threshold=0" },
		{ "ip calico", "ct state established,related jump more", "ip saddr != @spared ip daddr != @spared flow add @f",
		  "nftablesFlowTableOffload: Disabled" },
	};
	const struct scene *s = scene_new("--ipvs-sync-period=2s");
	CLEANUP(free_p) char *devices = xfmt("{ c%d, c%d, c%d, c%d }", CLIENT, BACKEND1, BACKEND2, BACKEND3);

	world_must(s->w, NODE, "echo 1 >/proc/sys/net/netfilter/nf_conntrack_acct");
	world_must(s->w, NODE, "{ echo '*filter\n:pods -'; yes -- '-A pods' | head -n 2100; echo COMMIT; } | "
			       "iptables-nft-restore -n");
	for (size_t i = 0; i < ARRAY_SIZE(plugins); i++) {
		const struct plugin *p = &plugins[i];
		CLEANUP(free_p) char *advice = NULL;

		world_must(s->w, NODE, "nft 'table %s { flowtable f { hook ingress priority 5; devices = %s; }; "
				       "set tracked { type ifname; elements = %s; }; set spared { type ipv4_addr; }; "
				       "chain more { %s; }; chain on { type filter hook forward priority -150; %s; }; }'",
			   p->table, devices, devices, p->more, p->forward);
		need(stalls(s, &s->web[0], STALLED_MS), "%s: nothing stalls", p->table);
		advice = advice_of(s);
		need(advice && strstr(advice, p->off), "%s: %s", p->table, advice ? advice : "no problem is found");
		await(NOTICED_MS, log_count(s->w, p->off), "%s: the daemon does not notice", p->table);
		need(status_says(s, p->off), "%s: status does not name the switch", p->table);
		world_must(s->w, NODE, "nft delete table %s", p->table);
		await(NOTICED_MS, !status_says(s, "flowtable"), "%s: the problem stays", p->table);
	}
}

static void iptables_nft(void) { iptables("nft"); }
static void iptables_legacy(void) { iptables("legacy"); }

static const struct check_test tests[] = {
	{ "nftables", nftables, 0, false },
	{ "iptables-nft", iptables_nft, 0, false },
	{ "iptables-legacy", iptables_legacy, 0, false },
	{ "forward-drops", forward_drops, 0, false },
	{ "flowtable", flowtable, 0, false },
	{ "plugins-flowtable", plugins_flowtable, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
