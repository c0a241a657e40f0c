/* Many servers never reply to a datagram, so a UDP backend fails only with its node. Pure.
 *
 *   state       event                              next state  action
 *   any         REPLY                              IDLE
 *   IDLE        SILENCE after a datagram           UNANSWERED  a failure for its node, whose verdict it shares
 *   UNANSWERED  TIMEOUT, while the node is in use  IDLE */
#pragma once
#include "core/health/node_health.h"

bool udp_health_unanswered(struct outliers *o, const struct report *report); /* false: the table is full */
void udp_health_reply(struct outliers *o, const struct rs_key *from);
void udp_health_run(struct outliers *o);
