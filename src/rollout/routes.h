/* HTTP for roll-outs. Each request is answered when it is so:
 *
 *   /quiet, /drained          from a pod or its hook: is the whole cluster done with that pod? The connection tells which pod
 *   CLUSTER_PATH              from an operator: the same for any address
 *   /node/hello?name=NODE     from a node that has missed this one
 *   /node/quiet, /node/drained?at=ADDR[:PORT]&at=…&version=N&name=NODE
 *                             from other nodes: is this one, and has it heard of that version of the slices? A line for each
 *                             backend when it is
 */
#pragma once
#include "rollout/hooks.h"

#define ROLLOUT_CLIENTS 1024 /* that wait at the same time, at each port */

enum peer_kind {
	PEER_NODE,    /* a node of the cluster has the address */
	PEER_PENDING, /* the API server is being asked */
	PEER_OTHER,
};

struct rollout_routes_options {
	void *ctx;
	struct rollout *rollout;
	struct local *here;
	struct hook_problems *problems;
	enum peer_kind (*identify)(void *ctx, const char *name, const struct ip *ip); /* name: what it claims; may be NULL */
	bool (*ready)(void *ctx); /* false: sluice has just started */
};

struct rollout_routes;
struct rollout_routes *rollout_routes_new(const struct rollout_routes_options *options);
/* Lets all clients go; call it before their servers stop. NULL is fine. */
void rollout_routes_close(struct rollout_routes *answers);

size_t rollout_routes_waiting(const struct rollout_routes *answers); /* the number of pods' requests that wait */

/* Answers the request if it is one of these; false: it is not. */
bool rollout_routes_take(struct rollout_routes *answers, struct MHD_Connection *connection, const char *path, enum listener_kind origin, enum MHD_Result *ret);
