/* Ejects all backends of another node if neither its health port nor its pods respond. Pure.
 *
 *   state      event                                          next state  action
 *   any        SUCCESS: its port responds                     HEALTHY
 *   any        DOUBT: only its pods do, or it has none left   UNKNOWN     probe its port now and then
 *   HEALTHY    FAILURE: one of its backends is silent         SUSPECT     probe its port and pods
 *   SUSPECT    SILENCE: three probes are lost                 EJECTED     weight 0
 *   SUSPECT    TIMEOUT: probes cannot be sent                 HEALTHY
 *   EJECTED    TIMEOUT                                        HALF_OPEN   restore the weights
 *   HALF_OPEN  FAILURE                                        EJECTED     weight 0
 *   HALF_OPEN  TIMEOUT: no client has come                    HEALTHY
 *
 * A node begins as UNKNOWN, because the silence of a port that has never responded proves nothing. */
#pragma once
#include "core/health/outliers.h"

#define NODE_PROBE_PORT 10256 /* the service proxy's health port. A refusal is a response too */

void node_health_update(struct outliers *o);                     /* the model's Nodes have changed */
bool node_health_lacks(const struct outliers *o, uint64_t node); /* its Node is missing, or its address may be old */
/* node: as in struct slice_endpoint. one_way: the backend takes datagrams, and has never replied. */
void node_health_failure(struct outliers *o, uint64_t node, bool one_way);
void node_health_success(struct outliers *o, uint64_t node); /* one of its pods responds */
void node_health_probed(struct outliers *o, const struct rs_key *to, enum answer answer);
void node_health_run(struct outliers *o);
struct ejected node_health_verdict(const struct outliers *o, uint64_t node); /* unproven: all failures were one_way */
