/* What a roll-out costs the node whose pods end: N other nodes, played by other processes with the real protocol, M pods that end within a second,
 * and SECONDS until the last node is done with them. Needs no root. bench_rollout [N [M [SECONDS]]] */
#include "base/log.h"
#include "base/mono.h"
#include "base/text.h"
#include "rollout/routes.h"
#include "http/port.h"

#include <err.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <uv.h>

#define PORT 18256
#define HELD 20000
#define PLAYERS 32 /* processes; a node lets another one have 100 requests open, so one process cannot be all nodes */

struct nodes_played {
	struct local *here;
	struct rollout_routes *answers;
	struct mono done; /* from then on no pod gets new connections */
	size_t requests, nodes;
};

static void look(void *ctx, struct backend_state *uses, size_t n)
{
	const struct nodes_played *p = ctx;

	for (size_t i = 0; i < n; i++)
		uses[i] = (struct backend_state){
			.at = uses[i].at, .use = mono_reached(p->done, mono_now()) ? BACKEND_OUT : BACKEND_SERVES,
		};
}

static bool no_pod(void *ctx, const struct ip *ip, struct ips *ret)
{
	return false;
}

static enum peer_kind any_is_node(void *ctx, const char *name, const struct ip *ip)
{
	return PEER_NODE;
}

static bool yes(void *ctx)
{
	return true;
}

static enum MHD_Result answer(void *ctx, struct MHD_Connection *connection, const char *method, const char *path)
{
	struct nodes_played *p = ctx;
	enum MHD_Result result = MHD_NO;

	p->requests++;
	return rollout_routes_take(p->answers, connection, path, LISTENER_HEALTH, &result) ? result : MHD_NO;
}

static void on_turn(uv_timer_t *timer)
{
	local_changed(timer->data);
}

static void on_report(uv_timer_t *timer)
{
	const struct nodes_played *p = timer->data;

	(void)printf("%.1f requests at each node\n", (double)p->requests / (double)p->nodes);
	(void)fflush(stdout);
	_exit(0);
}

static void play_nodes(uint8_t player, size_t nodes, int64_t seconds)
{
	struct nodes_played p = { .nodes = nodes, .done = mono_after(mono_now(), seconds * 1000) };
	struct http_port_options options = { .name = "nodes", .at = { .ip = { .family = AF_INET, .bytes = { 127, 1, player, 1 } }, .port = PORT }, .connections = 4096, .held = HELD,
					     .hard_fail = true, .ctx = &p, .answer = answer };
	struct http_port *port;
	uv_timer_t turn, report;
	struct err why;
	uv_loop_t loop;

	(void)uv_loop_init(&loop);
	(void)uv_timer_init(&loop, &turn);
	(void)uv_timer_init(&loop, &report);
	p.here = local_new(&loop, look, &p);
	p.answers = rollout_routes_new(&(struct rollout_routes_options){ &p, NULL, p.here, NULL, any_is_node, yes });
	turn.data = p.here;
	report.data = &p;
	(void)uv_timer_start(&turn, on_turn, 50, 50);
	if (player == 0)
		(void)uv_timer_start(&report, on_report, (uint64_t)seconds * 1000 + 4000, 0);
	if (http_port_open(&loop, &options, &port, &why) < 0)
		errx(1, "%s", why.text);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
}

struct pods {
	uv_loop_t loop;
	struct rollout *rollout;
	size_t n_nodes, n, begun, ended, reached;
	struct mono last;
};

static struct ip address_of(size_t node)
{
	return (struct ip){ .family = AF_INET, .bytes = { 127, 1, (uint8_t)(node % PLAYERS), 1 } };
}

static void list_nodes(void *ctx, peer_client_each_fn *each, void *each_ctx)
{
	for (size_t i = 0; i < ((const struct pods *)ctx)->n_nodes; i++) {
		const struct ip ip = address_of(i);
		char name[32];

		(void)snprintf(name, sizeof(name), "n%zu", i);
		each(each_ctx, name, &ip);
	}
}

static void on_ended(void *ctx, enum wait_end end)
{
	struct pods *pods = ctx;

	pods->ended++;
	pods->reached += end == WAIT_REACHED;
	pods->last = mono_now();
	if (pods->ended == pods->n)
		uv_stop(&pods->loop);
}

static void on_pod(uv_timer_t *timer)
{
	struct pods *pods = timer->data;
	const struct ip ip = { .family = AF_INET, .bytes = { 10, 1, (uint8_t)(pods->begun >> 8), (uint8_t)pods->begun } };

	if (pods->begun == pods->n) {
		(void)uv_timer_stop(timer);
		return;
	}
	pods->begun++;
	if (!rollout_wait(pods->rollout, &(struct wait_ask){ .at.ip = ip, .timeout_ms = 60000, .ended = on_ended, .ctx = pods }))
		errx(1, "too many waits");
}

static void look_here(void *ctx, struct backend_state *uses, size_t n)
{
	for (size_t i = 0; i < n; i++)
		uses[i] = (struct backend_state){ .at = uses[i].at };
}

static uint64_t no_version(void *ctx)
{
	return 0;
}

static bool find_node(void *ctx, const char *name, struct ip *ret)
{
	*ret = address_of(strtoul(name + 1, NULL, 10));
	return true;
}

static void ignore_doubt(void *ctx, const char *name)
{
}

static double cpu_s(void)
{
	struct rusage use;

	(void)getrusage(RUSAGE_SELF, &use);
	return (double)(use.ru_utime.tv_sec + use.ru_stime.tv_sec) + (double)(use.ru_utime.tv_usec + use.ru_stime.tv_usec) / 1e6;
}

int main(int argc, char **argv)
{
	struct pods pods = { .n_nodes = argc > 1 ? strtoul(argv[1], NULL, 10) : 999, .n = argc > 2 ? strtoul(argv[2], NULL, 10) : 100 };
	int64_t seconds = argc > 3 ? strtol(argv[3], NULL, 10) : 5;
	struct mono began;
	uv_timer_t timer;

	(void)signal(SIGPIPE, SIG_IGN);
	if (!pods.n)
		errx(1, "no pods");
	for (uint8_t i = 0; i < PLAYERS; i++)
		if (fork() == 0) {
			(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
			play_nodes(i, (pods.n_nodes + PLAYERS - 1 - i) / PLAYERS, seconds);
			_exit(1);
		}
	(void)usleep(300000);
	(void)uv_loop_init(&pods.loop);
	(void)uv_timer_init(&pods.loop, &timer);
	timer.data = &pods;
	pods.rollout = rollout_new(&pods.loop, &(struct rollout_options){
		.here = local_new(&pods.loop, look_here, NULL), .pod = no_pod,
		.nodes = { PORT, list_nodes, &pods, NULL, "asking", find_node, ignore_doubt, no_version },
	});
	began = mono_now();
	(void)uv_timer_start(&timer, on_pod, 0, 1000 / pods.n);
	(void)uv_run(&pods.loop, UV_RUN_DEFAULT);
	(void)printf("%zu nodes, %zu pods that end within a second: %zu quiet after %.2f s, processor %.3f s = %.1f %% of a core\n", pods.n_nodes + 1, pods.n,
		     pods.reached, (double)(pods.last.ms - began.ms) / 1000, cpu_s(), 100 * cpu_s() / ((double)(pods.last.ms - began.ms) / 1000));
	(void)fflush(stdout);
	(void)sleep(5);
	return 0;
}
