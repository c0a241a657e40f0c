/* What operators type and what systemd is told, with a real daemon. */
#include "vm/harness/scene.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

/* Returns the exit code. Its output and its messages must contain text. */
static int says(const struct world *w, const char *command, const char *text)
{
	const int code = world_run(w, NODE, "%s %s --run-dir %s >%s/said 2>&1", sluice_path(), command, w->run_dir, w->dir);
	CLEANUP(free_p) char *path = xfmt("%s/said", w->dir), *said = read_text(path);

	need(strstr(said, text), "`sluice %s` does not say \"%s\", but:\n%s", command, text, said);
	return code;
}

static bool has_heard(int fd, const char *words)
{
	char line[2048] = "";

	return recv(fd, line, sizeof(line) - 1, MSG_DONTWAIT) > 0 && strstr(line, words) == line;
}

static void reload_fails_for_a_broken_file(void)
{
	struct scene *s = scene_quiet();
	CLEANUP(close_p) int systemd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_un at = { .sun_family = AF_UNIX };

	(void)snprintf(at.sun_path, sizeof(at.sun_path), "%s/notify", s->w->dir);
	need(systemd >= 0 && bind(systemd, (struct sockaddr *)&at, sizeof(at)) == 0, "no socket for systemd's part");
	need(setenv("NOTIFY_SOCKET", at.sun_path, 1) == 0, "no environment");
	s->daemon = daemon_start(s->w, "");
	scene_await_served(s);
	await(START_MS, has_heard(systemd, "STATUS=OK: "), "systemd gets no status line");
	need(says(s->w, "reload", "") == 0, "reload fails for good files");
	manifest_annotated(s->w, "web", "{sluice.io/scheduler: wrr}", "203.0.113.10", "{name: http, port: 80}");
	need(says(s->w, "reload", "") == 0, "reload fails for a warning");
	need(says(s->w, "status --brief", "OK: no problem is known; warning: ") == 0, "status fails for a warning");
	manifest_service(s->w, "web", "203.0.113.10", "{name: http, port: 80000}");
	need(says(s->w, "reload", "web.yaml:") == 1, "reload does not fail for a broken file");
	await(START_MS, has_heard(systemd, "STATUS=PROBLEM: default/web: "), "systemd does not hear of the mistake");
}

static void write_wide(const struct world *w, int ports, int addresses)
{
	CLEANUP(free_p) char *path = xfmt("%s/wide.yaml", w->manifests);
	CLEANUP(text_fini) struct text text = { 0 };

	text_add(&text, "{apiVersion: v1, kind: Service, metadata: {name: wide}, spec: {clusterIP: 203.0.113.30, ports: [");
	for (int i = 1; i <= ports; i++)
		text_add(&text, "{name: p%d, port: %d},", i, i);
	text_add(&text, "], externalIPs: [");
	for (int i = 0; i < addresses; i++)
		text_add(&text, "10.200.%d.%d,", i / 250, 1 + i % 250);
	text_add(&text, "]}}\n");
	write_text(path, text_str(&text));
}

/* The problems of a Service come and go only after a long pass. */
static void reload_waits_for_a_long_pass(void)
{
	struct scene *s = scene_new("");

	for (int round = 0; round < 2; round++) {
		write_wide(s->w, 100, 20);
		need(says(s->w, "reload", "") == 0, "reload fails for a good file");
		write_wide(s->w, 1000, 1000);
		need(says(s->w, "reload", "too large") == 1, "reload does not fail for a Service that is too large");
	}
}

static void a_name_needs_no_namespace(void)
{
	struct scene *s = scene_new("");
	CLEANUP(free_p) char *path = xfmt("%s/shop.yaml", s->w->manifests);
	const struct vs_key cart = vs_key_of("203.0.113.21:80/tcp"), web = vs_key_of("203.0.113.20:80/tcp");

	write_text(path, "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop},\n"
			 " spec: {clusterIP: 203.0.113.20, ports: [{port: 80}]}}\n---\n"
			 "{apiVersion: v1, kind: Service, metadata: {name: cart, namespace: shop},\n"
			 " spec: {clusterIP: 203.0.113.21, ports: [{port: 80}]}}\n");
	await(START_MS, table_has_vs(s->w, &cart) && table_has_vs(s->w, &web), "the new Services are not served");
	need(says(s->w, "status cart", "203.0.113.21:80") == 0, "a name that one namespace has is refused");
	need(says(s->w, "status web", "write one of default/web, shop/web") == 2, "an ambiguous name is accepted");
	need(says(s->w, "status web -n shop", "203.0.113.20:80") == 0, "-n is refused");
	need(!strstr(sluice_says(s->w, "traffic --namespace shop"), "default/web"), "traffic shows another namespace");
	need(says(s->w, "why cart", "`sluice example`") == 1, "a Service without backends counts as served");
	need(!strstr(sluice_says(s->w, "status"), "pod"), "status speaks of pods:\n%s", sluice_says(s->w, "status"));
}

static void a_nat_rule_without_effect_does_not_fail_why(void)
{
	struct scene *s = scene_new("");

	world_must(s->w, NODE, "nft 'add table ip own; add chain ip own pre { type nat hook prerouting priority -100; }; "
			       "add rule ip own pre ip daddr 203.0.113.10 tcp dport 80 dnat to 192.0.2.99'");
	scene_others(s, AF_INET, 3, 0);
	need(says(s->w, "why 203.0.113.10:80", "this nat rule has no effect") == 0, "why fails for a Service that works");
}

static void plan_counts_no_closed_connection_as_cut(void)
{
	struct scene *s = scene_new("");
	CLEANUP(free_p) char *plan = xfmt("plan --manifests %s --drain-limit 0s", s->w->manifests);
	struct conn open = conn_to(s->w, CLIENT, &s->web[0], '1');

	scene_others(s, AF_INET, 6, 0);
	daemon_end(s->daemon, SIGTERM);
	scene_backends(s, 6);
	world_must(s->w, NODE, "ipvsadm -e -t 203.0.113.10:80 -r 192.0.2.11:8080 -m -w 0");
	need(says(s->w, plan, ", 1 live connection cut") == 0, "plan fails");
	conn_reset(&open);
}

static void doctor_knows_a_director_with_ftp(void)
{
	struct scene *s = scene_quiet();
	const bool has_helper = access("/sys/module/ip_vs_ftp", F_OK) == 0;
	CLEANUP(free_p) char *said = NULL;

	manifest_service(s->w, "web", "203.0.113.10", "{name: http, port: 21}");
	s->daemon = daemon_start(s->w, "--bind-mode vrrp");
	free(sluice_says(s->w, "probe ready --timeout 1m"));
	said = sluice_says(s->w, "doctor");
	need(!strstr(said, "strict-arp") && !strstr(said, "API server") && has_helper == !strstr(said, "modprobe ip_vs_ftp"),
	     "doctor says:\n%s", said);
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "reload-fails-for-a-broken-file", reload_fails_for_a_broken_file, 0, false },
		{ "reload-waits-for-a-long-pass", reload_waits_for_a_long_pass, 0, false },
		{ "a-name-needs-no-namespace", a_name_needs_no_namespace, 0, false },
		{ "a-nat-rule-without-effect-does-not-fail-why", a_nat_rule_without_effect_does_not_fail_why, 0, false },
		{ "plan-counts-no-closed-connection-as-cut", plan_counts_no_closed_connection_as_cut, 0, false },
		{ "doctor-knows-a-director-with-ftp", doctor_knows_a_director_with_ftp, 0, false },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
