/* Notifies systemd that the daemon is ready and alive, and gives it the first line of `sluice status`. Does nothing without
 * systemd. */
#pragma once
#include <stdbool.h>
#include <uv.h>

struct problem_sources;

struct systemd {
	uv_timer_t ready, watchdog, status;
	struct problem_sources *sources;
	uint64_t status_sent; /* hash of the last line */
};
void systemd_init(struct systemd *systemd, uv_loop_t *loop);
void systemd_stop(struct systemd *systemd); /* closes its handles */

/* "STOPPING=1"; see sd_notify(3). False: systemd could not take it now. */
bool systemd_notify(const char *message);

/* systemd waits for "READY=1". It is sent after 30 s at the latest, so that a missing API server does not hold up the boot. */
void systemd_starting(struct systemd *systemd);
/* Sends it now, and repeats it until systemd has received it. Further calls do nothing. */
void systemd_ready(struct systemd *systemd);

/* Sends "WATCHDOG=1" from the event loop, twice in systemd's watchdog time: if the loop hangs, systemd restarts the daemon. */
void systemd_start_watchdog(struct systemd *systemd);
/* Sends the line for `systemctl status` whenever it has changed. Borrows sources. */
void systemd_start_status(struct systemd *systemd, struct problem_sources *sources);
