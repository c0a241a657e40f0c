/* Ejects a TCP backend at which clients and probes fail, unless a policy may block them. Pure.
 *
 *   state      event                                     next state  action
 *   any        SUCCESS of a client or a probe            HEALTHY
 *   HEALTHY    FAILURE of a client                       SUSPECT     probe it, then its siblings and its node
 *   HEALTHY    SIBLING_FAILS                             COMPARED    probe it
 *   SUSPECT    CONFIRMED: probes fail, with a proof      EJECTED     weight 0
 *   SUSPECT    TIMEOUT                                   UNPROVEN    stop probing
 *   UNPROVEN   FAILURE                                   SUSPECT
 *   UNPROVEN   TIMEOUT: no client has come               HEALTHY
 *   EJECTED    TIMEOUT, or its silence ends              HALF_OPEN   restore the weight
 *   HALF_OPEN  FAILURE, or CONFIRMED by its silence      EJECTED     weight 0, for twice as long
 *   HALF_OPEN  FAILS_ALIKE: as a sibling just ejected    SKIPPED     weight 0, for the retry of that one's clients
 *   HALF_OPEN  TIMEOUT: no client has come               HEALTHY
 *   COMPARED   FAILURE                                   SUSPECT
 *   COMPARED   FAILS_ALIKE                               SKIPPED
 *   COMPARED   TIMEOUT                                   HEALTHY
 *   SKIPPED    FAILURE                                   EJECTED
 *   SKIPPED    TIMEOUT                                   HEALTHY, or back to HALF_OPEN
 *
 * The table in outage.h says what each proof permits, and for how long it ejects. While open connections show the backend's
 * silence (silence.h), an ejection lasts as long as it may.
 * Where no backend in service works, core/weight treats the ejected ones as half-open.
 *
 * With two replicas, one of them local, no sibling shows whether probes get through to the other. If that one is silent,
 * virtual servers that masquerade eject it all the same, because their clients share the probes' address. A pod's failure at
 * the cluster IP counts once that pod has reached the local replica. Others need an ignored connection, or a silent node. */
#pragma once
#include "core/health/node_health.h"

/* masquerades: the virtual server, all its clients. False: the report is ignored, because the table is full. */
bool tcp_health_failure(struct outliers *o, const struct report *report, bool masquerades);
void tcp_health_success(struct outliers *o, const struct report *report);
void tcp_health_heard(struct outliers *o, const struct report *report); /* a SUCCESS, if only samples have failed */
void tcp_health_probed(struct outliers *o, const struct rs_key *to, enum answer answer);
void tcp_health_run(struct outliers *o);
struct mono tcp_health_failed_at(const struct outliers *o, const struct rs_key *at); /* MONO_NEVER: it has worked since */
