/* Which other nodes answer at their health port. A port that has never answered proves nothing when it is silent, so each node is
 * probed once while all is well. Pure. */
#pragma once
#include "base/map.h"
#include "base/mono.h"
#include "core/health/evidence.h"
#include "core/model/model.h"

#define NODE_PROBE_PORT 10256       /* the service proxy's health port. A refusal is as good as an answer */
#define NODE_PORT_GAP_MS 100        /* between the probes of two nodes */
#define NODE_PORT_RETRY_MS 5000     /* for a node that has not answered. It doubles … */
#define NODE_PORT_RETRY_MAX_MS 640000 /* … up to this */

struct node_ports { /* {0} is empty */
	struct map by_number, by_address; /* struct node_port */
	struct mono due;                  /* of the next probe; only set while by_number has entries */
};
void node_ports_fini(struct node_ports *ports);

void node_ports_update(struct node_ports *ports, const struct model *model, const char *here, struct mono now);
/* Sends a probe if one is due. Returns when to call it again; MONO_NEVER: all have answered. */
struct mono node_ports_step(struct node_ports *ports, const struct prober *prober, struct mono now);
void node_ports_note(struct node_ports *ports, const struct rs_key *from, enum answer answer);
/* node: as in struct slice_endpoint. NULL: it is this node, is unknown, or has not answered. Borrowed until the next update. */
const struct rs_key *node_ports_find(const struct node_ports *ports, uint64_t node);
/* The node lives although its port is silent: the port has to answer again before it counts. */
void node_ports_doubt(struct node_ports *ports, uint64_t node, struct mono now);
