/* The lines between a command and `sluice relay` on another director. Each request gets one response, in order.
 *
 *   requests   "hello", "lock" (the same, and take the lock of rolls), "GET PATH", "POST PATH"
 *   responses  RELAY_MARK, then {"answer": …}, or {"error": "…", "refused": true} if the daemon has said no
 *
 * Directors of different versions talk like this, so change nothing of it. A login shell may print other lines. */
#pragma once

#define RELAY_MARK "sluice-relay-1 "
#define RELAY_HELLO "hello"
#define RELAY_LOCK "lock"
#define RELAY_GET "GET "
#define RELAY_POST "POST "
#define RELAY_IDLE_S 30 /* then it ends, so that a director which has lost its power keeps no lock */
