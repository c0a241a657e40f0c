/* One connection through a real server, as conntrack shows it. conntrack's timeouts differ from
 * those of IPVS, so only the counters of IPVS decide whether a server is empty. But see
 * census.h. */
#pragma once
#include "core/model/types.h"

#define IPVS_DEFAULT_IDLE_S 900
#define IPVS_CLOSE_WAIT_S 60u /* after only the client has closed; a constant of ip_vs_proto_tcp.c */
#define TCP_GAVE_UP_S 130 /* TCP repeats a segment after 120 s at the latest */

#define FLOW_STATES_OF(X)                                                              \
	X(FLOW_SYN, "syn")                 /* not open yet */                          \
	X(FLOW_ESTABLISHED, "established")                                             \
	X(FLOW_FIN_WAIT, "fin-wait")       /* one side sent FIN, not acknowledged yet */ \
	X(FLOW_CLOSE_WAIT, "close-wait")   /* half closed: the other side may still send */ \
	X(FLOW_LAST_ACK, "last-ack")                                                   \
	X(FLOW_TIME_WAIT, "time-wait")     /* closed normally */                       \
	X(FLOW_CLOSE, "close")             /* reset */                                 \
	X(FLOW_OTHER, "other")             /* a protocol without states (UDP), or an unknown state */
enum flow_state { FLOW_STATES_OF(AS_ID) FLOW_STATES };
const char *flow_state_word(enum flow_state state);

struct flow {
	struct ip client;
	uint8_t state;   /* enum flow_state */
	uint16_t port;   /* the client's, host byte order */
	bool unanswered; /* the server has not acknowledged all that the client sent */
	bool unheard;    /* the client has not acknowledged all that the server sent */
	bool client_ended; /* the client closed first */
	bool never_established; /* no plain ACK has completed its handshake */
	bool picked_up;  /* conntrack saw only the later part, so it does not know what was acknowledged: unanswered is false */
	bool synced;     /* another director has sent it; only kernel_vtbl.read_connections() knows that */
	uint32_t left_s; /* until the kernel forgets it if no packet comes; 0: unknown (UDP, SCTP) */
	uint32_t idle_s; /* whole seconds since its last packet; 0: unknown */
	uint32_t tracked_s; /* until conntrack forgets it */
	bool stalled;       /* that is only minutes instead of hours, because an end has not answered the other */
	bool client_quiet, server_quiet; /* conntrack has accepted no segment of this end since wire_vtbl.mark() */
	struct ip seen_as;  /* the client as the server sees it */
	uint16_t seen_port;
};

struct connection {
	struct vs_key vs;
	struct rs_key rs;
	struct flow flow;
};
typedef void connection_fn(void *ctx, const struct connection *connection);

/* Of a connection that conntrack has picked up, it may not record the answer to a keepalive. */
static inline bool flow_is_testable(const struct flow *flow)
{
	return flow->state == FLOW_ESTABLISHED && !flow->picked_up;
}

/* As IPVS counts. */
static inline bool flow_is_active(const struct flow *flow)
{
	return flow->state == FLOW_ESTABLISHED || flow->state == FLOW_SYN;
}

/* Only its state, which is no proof: see census.h. */
static inline bool flow_is_closed(const struct flow *flow)
{
	return flow->state == FLOW_TIME_WAIT || flow->state == FLOW_CLOSE;
}

/* Can an end still wait for data? */
static inline bool flow_is_open(const struct flow *flow)
{
	return flow->state == FLOW_ESTABLISHED || flow->state == FLOW_FIN_WAIT || flow->state == FLOW_CLOSE_WAIT;
}
