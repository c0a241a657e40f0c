/* The API server as the source, with a real kernel: it stops in the middle of a drain and comes
 * back, or has a Service that no node could hold. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>

#define BACK_MS 5000 /* from the API server's return to the first change in the kernel */

/* test/api/server.py, in the node's namespace. */
struct api {
	FILE *to, *from;
	int port;
	char config[128]; /* the kubeconfig */
};

static void api_become(const struct world *w, int in, int out)
{
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (dup2(in, STDIN_FILENO) >= 0 && dup2(out, STDOUT_FILENO) >= 0 && setns(w->ns[NODE], CLONE_NEWNET) == 0)
		(void)execl("/usr/bin/python3", "/usr/bin/python3", API_SERVER, (char *)NULL);
	_exit(127);
}

static char *api_answer(struct api *a)
{
	static char line[256];

	need(fgets(line, sizeof(line), a->from), "the API server ended");
	return line;
}

static struct api *api_start(const struct world *w)
{
	struct api *a = xzalloc(sizeof(*a));
	int to[2], from[2];
	CLEANUP(free_p) char *config = NULL;

	need(pipe2(to, O_CLOEXEC) == 0 && pipe2(from, O_CLOEXEC) == 0, "pipe: %s", strerror(errno));
	if (fork() == 0)
		api_become(w, to[0], from[1]);
	(void)close(to[0]);
	(void)close(from[1]);
	a->to = fdopen(to[1], "w");
	a->from = fdopen(from[0], "r");
	need(sscanf(api_answer(a), "port %d", &a->port) == 1, "the API server does not print its port");
	(void)snprintf(a->config, sizeof(a->config), "%s/kubeconfig", w->dir);
	config = xfmt("current-context: x\ncontexts: [{name: x, context: {cluster: c, user: u}}]\n"
		      "clusters: [{name: c, cluster: {server: \"http://127.0.0.1:%d\"}}]\nusers: [{name: u, user: {}}]\n", a->port);
	write_text(a->config, config);
	return a;
}

static void api_do(struct api *a, const char *command)
{
	(void)fprintf(a->to, "%s\n", command);
	(void)fflush(a->to);
	need(strcmp(api_answer(a), "ok\n") == 0, "the API server refuses: %s", command);
}

static void api_endpoints(struct api *a, unsigned backends, unsigned ready)
{
	struct text t = { 0 };
	const char *comma = "";

	text_add(&t, "object endpointslices {\"metadata\":{\"name\":\"web-1\",\"namespace\":\"default\",\"labels\":{\"kubernetes.io/service-name\":\"web\"}},"
		     "\"addressType\":\"IPv4\",\"ports\":[{\"name\":\"http\",\"port\":8080,\"protocol\":\"TCP\"}],\"endpoints\":[");
	for (int i = 0; i < BACKENDS; i++)
		if (backends & 1u << i) {
			text_add(&t, "%s{\"addresses\":[\"192.0.2.1%d\"],\"conditions\":{\"ready\":%s}}", comma, i + 1,
				 ready & 1u << i ? "true" : "false");
			comma = ",";
		}
	text_add(&t, "]}");
	api_do(a, text_str(&t));
	text_fini(&t);
}

static void api_backends(struct api *a, unsigned backends)
{
	api_endpoints(a, backends, backends);
}

static struct api *serve_web(struct scene *s, const char *options)
{
	struct api *api = api_start(s->w);
	CLEANUP(free_p) char *source = xfmt("--kubeconfig %s", api->config);

	api_do(api, "set protobuf on");
	api_do(api, "put nodes n1 198.51.100.1");
	api_do(api, "object services {\"metadata\":{\"name\":\"web\",\"namespace\":\"default\"},\"spec\":{\"clusterIP\":\"203.0.113.10\",\"clusterIPs\":[\"203.0.113.10\"],"
		    "\"ports\":[{\"name\":\"http\",\"port\":80,\"protocol\":\"TCP\"}]}}");
	api_backends(api, 7);
	s->daemon = daemon_start_from(s->w, source, options);
	await_table(s->w, START_MS, "TCP 203.0.113.10:80 rr\n  192.0.2.11:8080 1\n  192.0.2.12:8080 1\n  192.0.2.13:8080 1\n");
	await(CHANGE_MS, log_count(s->w, " serve vs=203.0.113.10:80/tcp"), "the filter still refuses connections");
	return api;
}

static bool keeps_idle_for(const struct world *w, int seconds)
{
	return world_run(w, NODE, "ipvsadm -L --timeout | grep -q ': %d 120 300$'", seconds) == 0;
}

static void a_drain_goes_on_without_the_server(void)
{
	struct scene *s = scene_quiet();
	struct api *api = serve_web(s, "");
	struct stream *held;
	struct watch *watch;
	int64_t back_us;

	need(keeps_idle_for(s->w, 86400), "IPVS does not keep idle connections for a day");
	watch = watch_start(s->w, &s->vs[0], &s->first[0]);
	held = stream_start(conn_to(s->w, CLIENT, &s->web[0], '1'), 20);
	api_backends(api, 6);
	await(CHANGE_MS, watch_weight_at(watch, 0, 0) > 0, "no weight 0");
	api_do(api, "down");
	api_do(api, "cut");
	scene_others(s, AF_INET, 20, '1');
	stream_check(held, "while the API server is away");
	await(60000, log_count(s->w, "does not answer"), "the log does not say that the API server is away");
	stream_check(held, "while the API server is away");
	stream_stop(held);
	conn_reset(&held->conn);
	await(FORGET_MS + 10000, watch_gone_at(watch, 0) > 0, "the drain does not end while the API server is away");
	scene_others(s, AF_INET, 20, '1');
	back_us = now_us();
	api_do(api, "up");
	api_backends(api, 7);
	await(BACK_MS + CHANGE_MS, watch_weight_at(watch, 1, back_us) > 0, "no change in the kernel after the API server's return");
	(void)conn_to(s->w, CLIENT, &s->web[0], '1');
	await(CHANGE_MS, log_count(s->w, ": back after "), "the log does not say that the API server is back");
	check_note("the first change was in the kernel %.1f s after the API server's return", (double)(watch_weight_at(watch, 1, back_us) - back_us) / 1e6);
}

static void api_service(struct api *a, const char *name, const char *ip, int ports, int external_ips)
{
	CLEANUP(text_fini) struct text t = { 0 };

	text_add(&t, "object services {\"metadata\":{\"name\":\"%s\",\"namespace\":\"default\"},", name);
	text_add(&t, "\"spec\":{\"clusterIP\":\"%s\",\"clusterIPs\":[\"%s\"],", ip, ip);
	text_add(&t, "\"ports\":[{\"name\":\"http\",\"port\":80,\"protocol\":\"TCP\"}");
	for (int i = 1; i < ports; i++)
		text_add(&t, ",{\"name\":\"p%d\",\"port\":%d,\"protocol\":\"TCP\"}", i, 1000 + i);
	text_add(&t, "],\"externalIPs\":[");
	for (int i = 0; i < external_ips; i++)
		text_add(&t, "%s\"198.18.%d.%d\"", i ? "," : "", i / 250, i % 250 + 1);
	text_add(&t, "]}}");
	api_do(a, text_str(&t));
}

static bool api_has_event(struct api *a, const char *event)
{
	(void)fputs("posted\n", a->to);
	(void)fflush(a->to);
	return strstr(api_answer(a), event);
}

static void a_service_that_is_too_large(void)
{
	const struct rlimit cap = { 64 << 20, 64 << 20 };
	struct scene *s = scene_quiet();
	struct api *api = api_start(s->w);
	CLEANUP(free_p) char *source = xfmt("--kubeconfig %s", api->config);

	api_do(api, "put nodes n1 198.51.100.1");
	api_service(api, "web", "203.0.113.10", 1, 0);
	api_backends(api, 1);
	s->daemon = daemon_start_from(s->w, source, "");
	await_table(s->w, START_MS, "TCP 203.0.113.10:80 rr\n  192.0.2.11:8080 1\n");
	need(prlimit(s->daemon->pid, RLIMIT_DATA, &cap, NULL) == 0, "prlimit: %s", strerror(errno));
	api_service(api, "big", "203.0.113.11", 1000, 1000);
	await(START_MS, log_count(s->w, "too large: it needs 1001000 virtual servers"), "the log does not name the limit");
	await(START_MS, api_has_event(api, "Service/big:Unreadable"), "no Event names the Service");
	api_backends(api, 3);
	await_table(s->w, CHANGE_MS, "TCP 203.0.113.10:80 rr\n  192.0.2.11:8080 1\n  192.0.2.12:8080 1\n");
	need(daemon_lives(s->daemon), "sluice has ended");
}

/* A connection looks as if it had been idle for hours if conntrack's time-out is raised after its last packet.
 * With keepalives it would stay, because its backend answers. */
static void an_idle_connection_holds_a_drain_until_its_pod_is_gone(void)
{
	struct scene *s = scene_quiet();
	struct api *api = serve_web(s, "--conntrack-tcp-timeout-established 1h --ipvs-sync-period 1s --notify-clients off");

	need(keeps_idle_for(s->w, 3600), "IPVS does not have the time-out of conntrack");
	(void)conn_to(s->w, CLIENT, &s->web[0], '1');
	pause_ms(2000); /* for the last acknowledgement */
	world_must(s->w, NODE, "sysctl -qw net.netfilter.nf_conntrack_tcp_timeout_established=20000");
	await(CHANGE_MS, keeps_idle_for(s->w, 20000), "IPVS does not follow conntrack");
	api_endpoints(api, 7, 6);
	pause_ms(35000);
	need(table_rs(s->w, &s->vs[0], &s->first[0]).active == 1, "the drain of a listed pod has ended");
	api_backends(api, 6);
	await(100000, log_count(s->w, "outcome=idle-expired"), "the drain of a pod that is gone does not end");
	need(!table_rs(s->w, &s->vs[0], &s->first[0]).present, "its real server remains");
}

static void a_named_timeout_counts(void)
{
	struct scene *s = scene_quiet();

	(void)serve_web(s, "--ipvs-tcp-timeout 10m");
	need(keeps_idle_for(s->w, 600), "IPVS does not have the time-out of the option");
}

static bool probe_passes(const struct world *w, const char *what)
{
	return world_run(w, NODE, "%s probe %s --run-dir %s 2>%s/said", sluice_path(), what, w->run_dir, w->dir) == 0;
}

static void ready_means_that_it_serves(void)
{
	struct scene *s = scene_quiet();
	struct api *api = api_start(s->w);
	CLEANUP(free_p) char *source = xfmt("--kubeconfig %s", api->config);

	need(!probe_passes(s->w, "live"), "live before its start");
	api_do(api, "down");
	s->daemon = daemon_start_from(s->w, source, "--healthz-bind-address=");
	await(START_MS, probe_passes(s->w, "live"), "not live while it waits for the API server");
	await(START_MS, !probe_passes(s->w, "ready") && world_run(s->w, NODE, "grep -q ':%d' %s/said", api->port, s->w->dir) == 0,
	      "ready without Services, or the reason does not name the API server");
	api_do(api, "up");
	await(60000, probe_passes(s->w, "ready"), "not ready with all Services");
	api_do(api, "down");
	api_do(api, "cut");
	need(probe_passes(s->w, "ready"), "no longer ready without the API server");
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "a-drain-goes-on-without-the-api-server", a_drain_goes_on_without_the_server, 0, false },
		{ "a-service-that-is-too-large", a_service_that_is_too_large, 0, true },
		{ "an-idle-connection-holds-a-drain-until-its-pod-is-gone", an_idle_connection_holds_a_drain_until_its_pod_is_gone, 0,
		  true },
		{ "ready-means-that-it-serves", ready_means_that_it_serves, 0, true },
		{ "a-named-timeout-counts", a_named_timeout_counts, 0, true },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
