/* Many servers never reply to a datagram, so a UDP backend fails only with its node. Pure.
 *
 *   state       event                              next state  action
 *   any         REPLY                              IDLE
 *   IDLE        SILENCE after a datagram           UNANSWERED  a failure for its node, whose verdict it shares
 *   UNANSWERED  TIMEOUT, while the node is in use  IDLE
 *
 * The backends of a node that have never replied share one failure every few seconds, so their number adds no probes. Such
 * a backend is ejected that much later, and without the node's other backends.
 *
 * IPVS can only move all flows of a backend together, so unanswered ones stay for FIRM_MS, except on port 53. */
#pragma once
#include "core/health/node_health.h"

void udp_health_unanswered(struct outliers *o, const struct report *report);
void udp_health_reply(struct outliers *o, const struct rs_key *from);
void udp_health_run(struct outliers *o);
uint64_t udp_health_node_of(const struct outliers *o, const struct rs_key *at); /* 0: only its Service's slices can tell */
