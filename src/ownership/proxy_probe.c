/* kube-proxy calls itself healthy from its start on, even if the API server refuses it. Only its metrics tell whether it has
 * ever synced, so both ports are asked. Either may be switched off. */
#include "ownership/proxy_probe.h"

#include "base/timer.h"
#include "http/line_client.h"

#include <string.h>

#define LIMIT_MS 2000 /* for a process on this machine */
#define RESPONSE_BYTES_MAX (4 << 20)
#define LAST_SYNC "\nkubeproxy_sync_proxy_rules_last_timestamp_seconds"

enum { HEALTH, METRICS, DONE };

static void request(struct proxy_probe *probe, const char *path);

static void conclude(struct proxy_probe *probe, enum proxy_health health, const char *failure)
{
	probe->health = health;
	probe->failure = failure;
	probe->port = probe->port ? probe->port : probe->listeners[probe->at].port;
}

/* Asks the first port from this one on that is open, or ends. */
static void proceed(struct proxy_probe *probe, size_t at)
{
	while (at < DONE && !probe->listeners[at].port)
		at++;
	probe->at = at;
	if (at == HEALTH)
		request(probe, "/livez");
	else if (at == METRICS && probe->health != PROXY_FAILS)
		request(probe, probe->listeners[METRICS].inode == probe->synced ? "/healthz" : "/metrics");
	else if (probe->ended)
		probe->ended(probe->ctx);
}

static void judge_health(struct proxy_probe *probe, const char *response, unsigned long status)
{
	if (!strstr(response, "\"lastUpdated\"") || strstr(response, "\"sourceHeard\""))
		return; /* another program, or a sluice */
	conclude(probe, status == 200 ? PROXY_WORKS : PROXY_FAILS, "it reports that it is unhealthy");
}

static void judge_metrics(struct proxy_probe *probe, const char *response)
{
	const uint64_t inode = probe->listeners[METRICS].inode;

	if (inode != probe->synced && (!strstr(response, "\nkubeproxy_") || strstr(response, "\nsluice_")))
		return;
	for (const char *line = response; (line = strstr(line, LAST_SYNC)); line++)
		if (strtod(line + strcspn(line, " "), NULL) > 0)
			probe->synced = inode;
	conclude(probe, inode == probe->synced ? PROXY_WORKS : PROXY_FAILS, "it has not synced since its start");
}

static void on_ended(void *ctx, unsigned unused, const char *why)
{
	struct proxy_probe *probe = ctx;
	struct ip *ip = &probe->listeners[probe->at].ip;
	const char *response = text_str(&probe->response);
	const unsigned long status = strtoul(response + strcspn(response, " "), NULL, 10);

	probe->request = NULL;
	(void)uv_timer_stop(&probe->limit);
	if (*why && ip->family == AF_INET6 && ip_is_unspecified(ip)) { /* such a socket also serves a node without IPv6 */
		ip->family = AF_INET;
		request(probe, probe->path);
		return;
	}
	if (status == 404 && strcmp(probe->path, "/livez") == 0) { /* before Kubernetes 1.28; this also fails on a leaving node */
		request(probe, "/healthz");
		return;
	}
	if (*why)
		conclude(probe, PROXY_FAILS,
			 probe->at == HEALTH ? "its health port does not respond" : "its metrics port does not respond");
	else if (probe->at == HEALTH)
		judge_health(probe, response, status);
	else
		judge_metrics(probe, response);
	text_fini(&probe->response);
	proceed(probe, probe->at + 1);
}

static void on_bytes(void *ctx, const char *bytes, size_t n)
{
	struct proxy_probe *probe = ctx;

	if (probe->response.n < RESPONSE_BYTES_MAX)
		text_add_bytes(&probe->response, bytes, n);
}

static void on_limit(uv_timer_t *timer)
{
	struct proxy_probe *probe = timer->data;

	line_client_cancel(probe->request);
	on_ended(probe, 0, "timed out");
}

/* Linux takes an unspecified address for loopback. */
static void request(struct proxy_probe *probe, const char *path)
{
	const struct line_client_callbacks callbacks = { .ctx = probe, .bytes = on_bytes, .ended = on_ended };
	const struct rs_key to = { .ip = probe->listeners[probe->at].ip, .port = probe->listeners[probe->at].port };
	const int r = line_client_new(probe->limit.loop, &to, path, &callbacks, &probe->request);

	probe->path = path;
	text_fini(&probe->response);
	timer_once(&probe->limit, on_limit, r < 0 ? 0 : LIMIT_MS);
}

/* Any user can open these ports, but only root can be a proxy. */
static struct tcp_listener find(const struct tcp_listeners *listeners, uint16_t port, uint16_t usual_port, uint16_t own_port)
{
	struct tcp_listener found = { .port = 0 };

	for (size_t i = 0; i < listeners->rows.n; i++) {
		const struct tcp_listener *listener = &listeners->rows.v[i];

		if ((listener->uid != 0 && listener->uid != geteuid()) || listener->port == own_port)
			continue;
		if (listener->port == port)
			return *listener;
		if (listener->port == usual_port)
			found = *listener;
	}
	return found;
}

void proxy_probe_start(struct proxy_probe *probe)
{
	struct tcp_listeners all = { 0 };

	tcp_listeners_read(&all);
	probe->listeners[HEALTH] = find(&all, probe->health_port, KUBE_PROXY_PORT, probe->own_port);
	probe->listeners[METRICS] = find(&all, probe->metrics_port, KUBE_PROXY_METRICS_PORT, probe->own_port);
	free(all.rows.v);
	probe->health = PROXY_ABSENT;
	probe->port = 0;
	proceed(probe, HEALTH);
}

void proxy_probe_open(struct proxy_probe *probe, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &probe->limit);
	probe->limit.data = probe;
}

void proxy_probe_close(struct proxy_probe *probe)
{
	line_client_cancel(TAKE(probe->request));
	text_fini(&probe->response);
	uv_close((uv_handle_t *)&probe->limit, NULL);
}

void proxy_probe_wait(struct proxy_probe *probe)
{
	uv_loop_t loop;

	if (uv_loop_init(&loop) < 0)
		return;
	proxy_probe_open(probe, &loop);
	proxy_probe_start(probe);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	proxy_probe_close(probe);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
}
