/* Tests that wait for the kernel: two minutes for a normal close, three minutes during which it
 * keeps deleted servers. Run those with huge tables apart: they slow each reading of the table, in all namespaces. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define TIME_WAIT_S 120
#define TRASH_S 185 /* a timer of 60 s removes what has been idle for 120 s */

static void an_orderly_close_is_waited_for(void)
{
	struct scene *s = scene_new("");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	struct conn c = conn_to(s->w, CLIENT, &s->web[0], '1');
	int64_t closed_us, gone_us;

	manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 6);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "no weight 0");
	need(conn_echo(&c, 5000) == 0, "the connection was cut");
	conn_close(&c);
	closed_us = now_us();
	hold((TIME_WAIT_S - 5) * 1000, watch_now(watch).present, "deleted before the kernel forgot the connection");
	await(15000, (gone_us = watch_gone_at(watch, 0)) > 0, "not deleted 130 s after a normal close");
	need(watch_zero_before(watch, gone_us) >= 8000, "deleted before its counters were zero");
	need(watch_zero_before(watch, gone_us) <= NOTICE_MS * 1000, "sluice noticed the zero late");
	check_note("deleted %.1f s after the close, %.2f s after zero", (double)(gone_us - closed_us) / 1e6,
		   (double)watch_zero_before(watch, gone_us) / 1e6);
}

static int64_t time_to_add(const struct world *w, int vip)
{
	CLEANUP(free_p) char *name = xfmt("extra%d", vip), *address = xfmt("203.0.113.%d", vip), *key = xfmt("203.0.113.%d:80/tcp", vip);
	struct vs_key vs = vs_key_of(key);
	struct rs_key rs = backend_key(AF_INET, 1, TCP_PORT);
	int64_t began_us = now_us();

	manifest_slice(w, name, AF_INET, WEB_PORTS, 1);
	manifest_service(w, name, address, "{name: http, port: 80}");
	await(START_MS, table_rs(w, &vs, &rs).present, "a new Service is not in the table");
	return now_us() - began_us;
}

/* One server returns while the kernel still keeps the deleted one, another returns after that.
 * Both must serve and drain correctly again. */
static void a_deleted_server_returns(void)
{
	struct scene *s = scene_new("");
	struct watch *watch = watch_start(s->w, &s->vs[0], &s->first[0]);

	for (int round = 0; round < 3; round++) {
		struct conn c = conn_to(s->w, CLIENT, &s->web[0], '1');
		int64_t from_us = now_us();

		manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 6);
		await(CHANGE_MS, watch_weight_at(watch, 0, from_us) > 0, "no weight 0 in round %d", round);
		scene_others(s, AF_INET, 20, '1');
		need(conn_echo(&c, 5000) == 0, "the connection was cut in round %d", round);
		conn_reset(&c);
		await(FORGET_MS + 5000, watch_gone_at(watch, from_us) > 0, "not deleted in round %d", round);
		need(watch_zero_before(watch, watch_gone_at(watch, from_us)) >= 8000, "deleted before its counters were zero in round %d", round);
		if (round == 1)
			pause_ms(TRASH_S * 1000);
		from_us = now_us();
		manifest_slice(s->w, "web", AF_INET, WEB_PORTS, 7);
		await(CHANGE_MS, watch_weight_at(watch, 1, from_us) > 0, "the server did not return in round %d", round);
	}
	check_note("adding a Service takes %.0f ms", (double)time_to_add(s->w, 20) / 1e3);
}

/* After many deletions new objects are added more slowly for some minutes, but nothing breaks. */
static void a_mass_removal_is_survived(void)
{
	struct scene *s = scene_new("-v=4"); /* one for each operation */
	struct prober *prober = prober_start(s->w, CLIENT, &s->web[0], 20);
	CLEANUP(free_p) char *path = xfmt("%s/mass.yaml", s->w->manifests);
	struct text t = { 0 };
	int64_t after_us, later_us;

	text_add(&t, "apiVersion: v1\nkind: Service\nmetadata: {name: mass}\nspec: {clusterIP: 203.0.113.30, ports: [{name: http, port: 80}]}\n");
	for (int slice = 0; slice < 4; slice++) {
		text_add(&t, "---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\naddressType: IPv4\nports: [" WEB_PORTS "]\n"
			     "metadata: {name: mass%d, labels: {kubernetes.io/service-name: mass}}\nendpoints:\n", slice);
		for (int i = 0; i < 500; i++)
			text_add(&t, "- {addresses: [198.18.%d.%d], conditions: {ready: true}}\n", slice * 2 + i / 250, i % 250 + 1);
	}
	write_text(path, t.s);
	await(30000, log_count(s->w, " rs-add vs=203.0.113.30") == 2000, "the many servers were not added");
	need(unlink(path) == 0, "remove: %s", strerror(errno));
	await(30000, log_count(s->w, " vs-del vs=203.0.113.30") == 1, "the Service with many servers was not removed");
	after_us = time_to_add(s->w, 31);
	hold(TRASH_S * 1000, !prober->failed && !prober->refused, "a connection failed or was refused");
	later_us = time_to_add(s->w, 32);
	prober_stop(prober);
	check_note("adding a Service took %.0f ms right after the deletions, %.0f ms three minutes later", (double)after_us / 1e3, (double)later_us / 1e3);
	text_fini(&t);
}

#define MANY_SERVICES 70
#define MANY_PORTS 1000

static void write_many(const struct world *w, int n)
{
	CLEANUP(free_p) char *path = xfmt("%s/many-%d.yaml", w->manifests, n);
	struct text ports = { 0 }, targets = { 0 }, text = { 0 };

	for (int i = 1; i <= MANY_PORTS; i++) {
		text_add(&ports, "%s{name: p%d, port: %d}", i > 1 ? ", " : "", i, i);
		text_add(&targets, "%s{name: p%d, port: 8080}", i > 1 ? ", " : "", i);
	}
	text_add(&text, "apiVersion: v1\nkind: Service\nmetadata: {name: many-%d}\nspec: {clusterIP: 203.0.113.%d, ports: [%s]}\n", n, 100 + n, text_str(&ports));
	text_add(&text, "---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\naddressType: IPv4\nports: [%s]\n"
			"metadata: {name: many-%d, labels: {kubernetes.io/service-name: many-%d}}\nendpoints: [{addresses: [192.0.2.11]}]\n",
		 text_str(&targets), n, n);
	write_text(path, text_str(&text));
	text_fini(&ports);
	text_fini(&targets);
	text_fini(&text);
}

static size_t elements(const struct world *w)
{
	CLEANUP(free_p) char *n = world_output(w, NODE, "nft -p list set inet sluice cluster-ip | grep -o ' 6 \\. ' | wc -l");

	return strtoul(n, NULL, 10);
}

/* More keys than a set of other tools holds by default (65536). */
static void seventy_thousand_ports_are_served(void)
{
	struct scene *s = scene_new("--conntrack-max-per-core 0"); /* it cannot be set in a namespace */
	struct target last = { world_ip("203.0.113.169"), MANY_PORTS, VIA_TCP }, closed = { last.ip, MANY_PORTS + 1, VIA_TCP };
	CLEANUP(free_p) char *warnings = NULL;
	int64_t began_us = now_us();
	struct conn c;

	for (int n = 0; n < MANY_SERVICES; n++)
		write_many(s->w, n);
	/* Listing the set takes seconds, so wait for the log first. */
	await(600000, !world_run(s->w, NODE, "sleep 1; [ $(grep -c ' serve vs=' %s/log) -gt %d ]", s->w->dir,
				 MANY_SERVICES * MANY_PORTS),
	      "not all ports are served");
	need(elements(s->w) == MANY_SERVICES * MANY_PORTS + 1, "not all keys are in the filter");
	need(conn_open(s->w, CLIENT, &closed, 0, 5000, &c) == -ECONNREFUSED, "a port without a Service is not refused");
	warnings = world_output(s->w, NODE, "grep -E ' (error|warn) ' %s/log | head", s->w->dir);
	need(!*warnings, "the log has warnings or errors:\n%s", warnings);
	check_note("%d virtual servers took %.0f s", MANY_SERVICES * MANY_PORTS, (double)(now_us() - began_us) / 1e6);
	(void)conn_must(s->w, CLIENT, &last);
}

#define IDLE_SERVICES 10000
#define SYNC_PERIOD_MS 30000

static struct target idle_service(int n)
{
	CLEANUP(free_p) char *address = xfmt("10.200.%d.%d", n / 250, 1 + n % 250);

	return (struct target){ world_ip(address), 80, VIA_TCP };
}

static void write_idle_services(const struct world *w)
{
	CLEANUP(free_p) char *path = xfmt("%s/idle.yaml", w->manifests);
	struct text text = { 0 };

	for (int n = 0; n < IDLE_SERVICES; n++) {
		text_add(&text, "---\napiVersion: v1\nkind: Service\nmetadata: {name: s%d}\n"
			 "spec: {clusterIP: 10.200.%d.%d, ports: [{port: 80}]}\n", n, n / 250, 1 + n % 250);
		text_add(&text, "---\napiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\naddressType: IPv4\n"
			 "ports: [{port: 8080}]\nmetadata: {name: s%d, labels: {kubernetes.io/service-name: s%d}}\n"
			 "endpoints: [{addresses: [192.0.2.11]}, {addresses: [192.0.2.12]}]\n", n, n);
	}
	write_text(path, text_str(&text));
	text_fini(&text);
}

static bool backends_were_probed(const struct world *w)
{
	return world_run(w, BACKEND1, "nft list table inet t | grep -q 'packets 0 '") ||
	       world_run(w, BACKEND2, "nft list table inet t | grep -q 'packets 0 '");
}

static void ten_thousand_healthy_services_are_not_probed(void)
{
	struct scene *s = scene_quiet();
	const struct target last = idle_service(IDLE_SERVICES - 1);
	struct conn c;

	write_idle_services(s->w);
	world_must(s->w, CLIENT, "ip route add 10.200.0.0/16 via $(ip route get 203.0.113.10 | awk '{ print $3; exit }')");
	for (enum place place = BACKEND1; place <= BACKEND2; place++)
		world_must(s->w, place, "nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }; "
			   "add rule inet t in ip saddr != 198.51.100.90 tcp flags syn counter'");
	s->daemon = daemon_start(s->w, "--bind-mode route");
	await(600000, !world_run(s->w, NODE, "%s status --brief --run-dir %s", sluice_path(), s->w->run_dir) &&
		      !conn_open(s->w, CLIENT, &last, 0, 5000, &c), "the Services are not served");
	for (int n = 0; n < IDLE_SERVICES; n += 10) {
		const struct target to = idle_service(n);

		c = conn_must(s->w, CLIENT, &to);
		conn_reset(&c);
	}
	hold(SYNC_PERIOD_MS + 5000, !backends_were_probed(s->w), "a backend was probed although nothing failed");

	server_close(s->servers[0]);
	for (int i = 0; i < 2; i++)
		need(!conn_open(s->w, CLIENT, &last, 0, 10000, &c), "a connection got no second try");
	await(CHANGE_MS, backends_were_probed(s->w), "the counters do not see a probe");
}

/* Removes and adds a server a thousand times under load, with UDP, which does not drain: each
 * time the server is deleted and added. The kernel's log must stay clean (tools/vm-run checks
 * it), and datagrams may be lost only at a change. */
#define ROUNDS 1000
static void a_thousand_rounds_under_load(void)
{
	struct world *w = world_new();
	struct server *servers[BACKENDS];
	struct target dns = target_vip(AF_INET, 53, 53);
	struct vs_key vs = vs_key_of("203.0.113.53:53/udp");
	struct rs_key first = backend_key(AF_INET, 1, UDP_PORT);
	struct prober *probers[3];
	unsigned served = 0, failed = 0;

	dns.via = VIA_UDP;
	servers_start(w, servers);
	manifest_service(w, "dns", "203.0.113.53", "{name: dns, port: 53, protocol: UDP, targetPort: 5353}");
	manifest_slice(w, "dns", AF_INET, "{name: dns, port: 5353, protocol: UDP}", 7);
	(void)daemon_start(w, "");
	await(START_MS, table_rs(w, &vs, &first).present, "not served");
	for (int i = 0; i < 3; i++)
		probers[i] = prober_start(w, i == 2 ? NODE : CLIENT, &dns, 10);
	for (int round = 0; round < ROUNDS; round++) {
		manifest_slice(w, "dns", AF_INET, "{name: dns, port: 5353, protocol: UDP}", 6);
		await(CHANGE_MS, !table_rs(w, &vs, &first).present, "not deleted in round %d", round);
		manifest_slice(w, "dns", AF_INET, "{name: dns, port: 5353, protocol: UDP}", 7);
		await(CHANGE_MS, table_rs(w, &vs, &first).present, "not added in round %d", round);
	}
	for (int i = 0; i < 3; i++) {
		prober_stop(probers[i]);
		served += prober_served(probers[i]);
		failed += probers[i]->failed + probers[i]->refused;
	}
	need(served > 1000 && failed <= served / 50, "%u datagrams were answered, %u were not", served, failed);
	check_note("%u datagrams answered, %u lost", served, failed);
}

static const struct check_test tests[] = {
	{ "an-orderly-close-is-waited-for", an_orderly_close_is_waited_for, 240, false },
	{ "a-deleted-server-returns", a_deleted_server_returns, 420, false },
	{ "a-thousand-rounds-under-load", a_thousand_rounds_under_load, 800, true },
	{ "seventy-thousand-ports-are-served", seventy_thousand_ports_are_served, 800, false },
	{ "ten-thousand-healthy-services-are-not-probed", ten_thousand_healthy_services_are_not_probed, 800, false },
	{ "a-mass-removal-is-survived", a_mass_removal_is_survived, 420, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
