/* sd_notify(3) is one datagram, so no library is needed. */
#include "daemon/systemd.h"

#include "base/hash.h"
#include "base/log.h"
#include "base/text.h"
#include "base/timer.h"
#include "core/status/summary.h"
#include "daemon/problem_sources.h"
#include "reconcile/reconcile.h"
#include "source/source.h"

#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#define START_MAX_S 30     /* a third of the time after which systemd, by default, would kill the daemon */
#define AGAIN_MS 100       /* systemd reads a full socket within milliseconds … */
#define AGAIN_MAX_MS 10000 /* … and a missing socket comes back with systemd */
#define STATUS_FIRST_MS 1000
#define STATUS_EVERY_MS 5000
#define STATUS_SHARE 100 /* thousands of problems take long to sort: use at most a hundredth of the time */

void systemd_init(struct systemd *systemd, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &systemd->ready);
	(void)uv_timer_init(loop, &systemd->watchdog);
	(void)uv_timer_init(loop, &systemd->status);
	systemd->status.data = systemd;
}

void systemd_stop(struct systemd *systemd)
{
	uv_close((uv_handle_t *)&systemd->ready, NULL);
	uv_close((uv_handle_t *)&systemd->watchdog, NULL);
	uv_close((uv_handle_t *)&systemd->status, NULL);
}

bool systemd_notify(const char *message)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	const char *path = getenv("NOTIFY_SOCKET");
	size_t n = path ? strlen(path) : 0;
	CLEANUP(close_p) int fd = -1;

	if (n < 2 || n >= sizeof(to.sun_path) || (*path != '/' && *path != '@'))
		return true; /* not started by systemd */
	memcpy(to.sun_path, path, n);
	if (*path == '@')
		to.sun_path[0] = 0; /* an abstract name */
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return fd >= 0 && sendto(fd, message, strlen(message), MSG_NOSIGNAL | MSG_DONTWAIT, (struct sockaddr *)&to,
				 (socklen_t)(offsetof(struct sockaddr_un, sun_path) + n)) >= 0;
}

static void on_ready(uv_timer_t *timer)
{
	const uint64_t next_ms = 2 * uv_timer_get_repeat(timer);

	if (systemd_notify("READY=1"))
		(void)uv_timer_stop(timer);
	else
		uv_timer_set_repeat(timer, next_ms < AGAIN_MAX_MS ? next_ms : AGAIN_MAX_MS);
}

static void send_ready(uv_timer_t *timer)
{
	(void)uv_timer_stop(timer);
	if (!systemd_notify("READY=1"))
		(void)uv_timer_start(timer, on_ready, AGAIN_MS, AGAIN_MS);
}

static void on_start_overdue(uv_timer_t *timer)
{
	log_warn("sluice does not serve after %d s, and systemd now starts the units that wait for it: `sluice status` says why",
		 START_MAX_S);
	send_ready(timer);
}

void systemd_starting(struct systemd *systemd)
{
	if (getenv("NOTIFY_SOCKET"))
		timer_once(&systemd->ready, on_start_overdue, START_MAX_S * 1000L);
}

void systemd_ready(struct systemd *systemd)
{
	uv_timer_t *timer = &systemd->ready;
	const bool starting = uv_is_active((uv_handle_t *)timer) && !uv_timer_get_repeat(timer);

	if (starting)
		send_ready(timer);
}

static void on_watchdog(uv_timer_t *timer)
{
	(void)systemd_notify("WATCHDOG=1");
}

void systemd_start_watchdog(struct systemd *systemd)
{
	const char *us = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
	uint64_t period = us ? strtoull(us, NULL, 10) / 2000 : 0;

	if (period && (!pid || strtol(pid, NULL, 10) == getpid()))
		(void)uv_timer_start(&systemd->watchdog, on_watchdog, 0, period);
}

static void on_status(uv_timer_t *timer)
{
	struct systemd *systemd = timer->data;
	const struct problem_sources *s = systemd->sources;
	CLEANUP(text_fini) struct text summary = { 0 };
	CLEANUP(free_p) char *message = NULL;
	const int64_t began_us = mono_cpu_us();
	struct view *view;
	uint64_t hash;
	bool good;

	problem_sources_poll(systemd->sources, mono_now());
	view = reconcile_status(s->reconcile, &(struct status_query){ .scope = STATUS_PROBLEMS });
	s->source->v->state(s->source, &view->source);
	good = summary_text(view, &summary);
	view_free(view);
	for (char *c = summary.s; *c; c++) /* a new line would begin another assignment, and systemd refuses broken UTF-8 */
		if ((unsigned char)*c < 0x20 || (unsigned char)*c >= 0x7f)
			*c = '?';
	message = xfmt("STATUS=%s: %.1000s", good ? "OK" : "PROBLEM", summary.s);
	hash = hash_bytes(HASH_START + good, summary.s, summary.n);
	if (hash != systemd->status_sent && systemd_notify(message))
		systemd->status_sent = hash;
	timer_once(timer, on_status, STATUS_EVERY_MS + (mono_cpu_us() - began_us) * STATUS_SHARE / 1000);
}

void systemd_start_status(struct systemd *systemd, struct problem_sources *sources)
{
	systemd->sources = sources;
	if (getenv("NOTIFY_SOCKET"))
		timer_once(&systemd->status, on_status, STATUS_FIRST_MS);
}
