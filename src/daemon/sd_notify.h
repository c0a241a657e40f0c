/* Tells systemd that the daemon is ready and alive. Does nothing without systemd. */
#pragma once
#include <stdbool.h>
#include <uv.h>

/* "STOPPING=1"; see sd_notify(3). False: systemd could not take it now. */
bool notify_say(const char *words);

/* systemd waits for "READY=1". It is sent after 30 s at the latest, so that a missing API server does not hold up the boot.
 * timer: after uv_timer_init(). */
void notify_starting(uv_timer_t *timer);
/* Sends it now, and repeats it until systemd has received it. Further calls do nothing. timer: that of notify_starting(). */
void notify_ready(uv_timer_t *timer);

/* Sends "WATCHDOG=1" from the event loop, twice in systemd's watchdog time: if the loop hangs, systemd restarts the daemon. timer: after
 * uv_timer_init(); it is not started without a watchdog. */
void notify_watchdog(uv_timer_t *timer);
