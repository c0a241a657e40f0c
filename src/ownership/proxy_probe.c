/* kube-proxy calls itself healthy from its start on, even if the API server refuses it. Only its metrics tell whether it has
 * ever synced, so both ports are asked. Either may be switched off. */
#include "ownership/proxy_probe.h"

#include "base/mono.h"
#include "base/text.h"
#include "kernel/inspect/kube_proxy.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#define METRICS_PORT 10249
#define TIMEOUT_S 2
#define RESPONSE_BYTES_MAX (4 << 20)
#define LAST_SYNC "\nkubeproxy_sync_proxy_rules_last_timestamp_seconds"

/* Returns a socket, or a negative errno. */
static int connect_to(const struct ip *ip, uint16_t port)
{
	CLEANUP(close_p) int fd = socket(ip->family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_port = htons(port) };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6, .sin6_port = htons(port) };
	const struct timeval limit = { .tv_sec = TIMEOUT_S };
	int r;

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) < 0)
		return -errno;
	memcpy(&v4.sin_addr, ip->bytes, sizeof(v4.sin_addr));
	memcpy(&v6.sin6_addr, ip->bytes, sizeof(v6.sin6_addr));
	if (ip->family == AF_INET)
		r = connect(fd, (struct sockaddr *)&v4, sizeof(v4));
	else
		r = connect(fd, (struct sockaddr *)&v6, sizeof(v6));
	return r < 0 ? -errno : TAKE_FD(fd);
}

/* Linux takes an unspecified address for loopback. A socket at [::] also serves a node that has IPv6 disabled. */
static int connect_to_listener(const struct tcp_listener *listener)
{
	const int fd = connect_to(&listener->ip, listener->port);

	if (fd < 0 && listener->ip.family == AF_INET6 && ip_is_unspecified(&listener->ip))
		return connect_to(&(struct ip){ .family = AF_INET }, listener->port);
	return fd;
}

/* Returns the HTTP status, 0 for another protocol, or a negative errno. ret: the whole response; HTTP/1.0 has no chunks. */
static int get(const struct tcp_listener *listener, const char *path, struct text *ret)
{
	const struct mono deadline = mono_after(mono_now(), TIMEOUT_S * 1000L);
	CLEANUP(free_p) char *request = xfmt("GET %s HTTP/1.0\r\n\r\n", path);
	CLEANUP(close_p) int fd = connect_to_listener(listener);
	char part[4096];
	ssize_t n;

	text_fini(ret);
	if (fd < 0)
		return fd;
	if (send(fd, request, strlen(request), MSG_NOSIGNAL) < 0)
		return -errno;
	do {
		const int64_t left_ms = deadline.ms - mono_now().ms;

		if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, left_ms > 0 ? (int)left_ms : 0) <= 0)
			return -ETIMEDOUT;
		n = recv(fd, part, sizeof(part), 0);
		if (n < 0)
			return -errno;
		text_add_bytes(ret, part, (size_t)n);
	} while (n && ret->n < RESPONSE_BYTES_MAX);
	if (ret->n < strlen("HTTP/1.0 200") || strncmp(ret->s, "HTTP/", strlen("HTTP/")) != 0)
		return 0;
	return (uint16_t)strtoul(ret->s + strlen("HTTP/1.0 "), NULL, 10);
}

static enum proxy_health fails(struct proxy_probe *probe, const char *why)
{
	probe->failure = why;
	return PROXY_FAILS;
}

/* /healthz also fails on a node that is being deleted, but there is no /livez before Kubernetes 1.28. */
static enum proxy_health ask_health(struct proxy_probe *probe, const struct tcp_listener *listener)
{
	CLEANUP(text_fini) struct text response = { 0 };
	int status = get(listener, "/livez", &response);

	if (status == 404)
		status = get(listener, "/healthz", &response);
	if (status < 0)
		return fails(probe, "its health port does not respond");
	if (!strstr(text_str(&response), "\"lastUpdated\"") || strstr(text_str(&response), "\"sourceHeard\""))
		return PROXY_ABSENT; /* another program, or a sluice */
	return status == 200 ? PROXY_WORKS : fails(probe, "it reports that it is unhealthy");
}

static enum proxy_health ask_metrics(struct proxy_probe *probe, const struct tcp_listener *listener)
{
	CLEANUP(text_fini) struct text response = { 0 };
	const bool synced = listener->inode == probe->synced;

	if (get(listener, synced ? "/healthz" : "/metrics", &response) < 0)
		return fails(probe, "its metrics port does not respond");
	if (synced)
		return PROXY_WORKS;
	if (!strstr(text_str(&response), "\nkubeproxy_") || strstr(text_str(&response), "\nsluice_"))
		return PROXY_ABSENT;
	for (const char *line = response.s; (line = strstr(line, LAST_SYNC)); line++)
		if (strtod(line + strcspn(line, " "), NULL) > 0) {
			probe->synced = listener->inode;
			return PROXY_WORKS;
		}
	return fails(probe, "it has not synced since its start");
}

/* Any user can open these ports, but only root can be a proxy. */
static const struct tcp_listener *find(const struct tcp_listeners *listeners, uint16_t port, uint16_t usual_port)
{
	const struct tcp_listener *found = NULL;

	for (size_t i = 0; i < listeners->rows.n; i++) {
		const struct tcp_listener *listener = &listeners->rows.v[i];

		if (listener->uid != 0 && listener->uid != geteuid())
			continue;
		if (listener->port == port)
			return listener;
		if (listener->port == usual_port)
			found = listener;
	}
	return found;
}

enum proxy_health proxy_probe_ask(struct proxy_probe *probe)
{
	enum proxy_health by_health = PROXY_ABSENT, by_metrics = PROXY_ABSENT;
	const struct tcp_listener *health, *metrics;
	struct tcp_listeners listeners = { 0 };

	tcp_listeners_read(&listeners);
	health = find(&listeners, probe->health_port, KUBE_PROXY_PORT);
	metrics = find(&listeners, probe->metrics_port, METRICS_PORT);
	if (health)
		by_health = ask_health(probe, health);
	if (metrics && by_health != PROXY_FAILS)
		by_metrics = ask_metrics(probe, metrics);
	if (by_health != PROXY_ABSENT)
		probe->found = *health;
	else if (by_metrics != PROXY_ABSENT)
		probe->found = *metrics;
	free(listeners.rows.v);
	return by_metrics == PROXY_ABSENT ? by_health : by_metrics;
}

/* The kernel closes this idle connection when the process ends. */
void proxy_probe_wait(const struct proxy_probe *probe, int limit_ms)
{
	CLEANUP(close_p) int fd = connect_to_listener(&probe->found);

	if (fd >= 0)
		(void)poll(&(struct pollfd){ .fd = fd, .events = POLLRDHUP }, 1, limit_ms);
}
