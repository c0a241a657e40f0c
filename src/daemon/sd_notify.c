/* sd_notify(3) is one datagram, so no library is needed. */
#include "daemon/sd_notify.h"

#include "base/log.h"
#include "base/mem.h"
#include "base/timer.h"

#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#define START_MAX_S 30     /* a third of the time after which systemd, by default, would kill the daemon */
#define AGAIN_MS 100       /* systemd reads a full socket within milliseconds … */
#define AGAIN_MAX_MS 10000 /* … and a missing socket comes back with systemd */

bool notify_say(const char *words)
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
	return fd >= 0 && sendto(fd, words, strlen(words), MSG_NOSIGNAL | MSG_DONTWAIT, (struct sockaddr *)&to,
				 (socklen_t)(offsetof(struct sockaddr_un, sun_path) + n)) >= 0;
}

static void on_ready(uv_timer_t *timer)
{
	const uint64_t next_ms = 2 * uv_timer_get_repeat(timer);

	if (notify_say("READY=1"))
		(void)uv_timer_stop(timer);
	else
		uv_timer_set_repeat(timer, next_ms < AGAIN_MAX_MS ? next_ms : AGAIN_MAX_MS);
}

static void say_ready(uv_timer_t *timer)
{
	(void)uv_timer_stop(timer);
	if (!notify_say("READY=1"))
		(void)uv_timer_start(timer, on_ready, AGAIN_MS, AGAIN_MS);
}

static void on_start_overdue(uv_timer_t *timer)
{
	log_warn("sluice does not serve after %d s, and systemd now starts the units that wait for it: `sluice status` says why",
		 START_MAX_S);
	say_ready(timer);
}

void notify_starting(uv_timer_t *timer)
{
	if (getenv("NOTIFY_SOCKET"))
		timer_once(timer, on_start_overdue, START_MAX_S * 1000L);
}

void notify_ready(uv_timer_t *timer)
{
	const bool starting = uv_is_active((uv_handle_t *)timer) && !uv_timer_get_repeat(timer);

	if (starting)
		say_ready(timer);
}

static void on_watchdog(uv_timer_t *timer)
{
	(void)notify_say("WATCHDOG=1");
}

void notify_watchdog(uv_timer_t *timer)
{
	const char *us = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
	uint64_t period = us ? strtoull(us, NULL, 10) / 2000 : 0;

	if (period && (!pid || strtol(pid, NULL, 10) == getpid()))
		(void)uv_timer_start(timer, on_watchdog, 0, period);
}
