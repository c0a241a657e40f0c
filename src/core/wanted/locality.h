/* Chooses the endpoints that serve a Service port on this node. Pure. */
#pragma once
#include "core/drain/operator_drain.h"
#include "core/health/verdicts.h"
#include "core/model/node_facts.h"
#include "core/model/model.h"

/* A slow start has this many weights. More would make the cycle of wrr longer, in which a share comes out right. */
#define RAMP_STEPS 10

struct wanted_rs {
	struct rs_key key;
	uint16_t weight; /* at least 1 */
	bool backup : 1;
	bool stand_in : 1; /* it is chosen only because better ones do not work */
	bool own : 1; /* it is this node; only set with ROLE_STANDBY_SERVER */
	uint32_t uid; /* slice_pod() of its pod; 0: unknown */
};
/* An endpoint on this node, ready or not. */
struct local_pod {
	struct ip ip;
	uint32_t uid;       /* slice_pod(); 0: unknown */
	bool answers_hooks; /* it serves the port for hooks itself, or there is none */
	bool terminating;
};
/* Says which backends of a Service port work. */
struct fitness {
	const char *service;
	const struct service_verdicts *verdicts; /* NULL: none */
	const struct operator_drains *drains;    /* NULL: none */
	uint8_t proto;
	bool sticky; /* as in ejected_counts() */
};
/* No verdict speaks against it, and no operator has drained it. leaves: it would be left for other nodes, whose backends
 * outside clients cannot use; that takes a firm ejection. */
bool is_fit(const struct fitness *fitness, const struct rs_key *rs, bool leaves);

/* A port in one of a Service's slices. */
struct offer {
	const struct slice *slice;
	const struct slice_port *port;
};
/* All ports in all slices of a Service, sorted so that those of one Service port are found fast.
 * owned: free(list.v) */
struct offers {
	VEC(struct offer) list;
	struct fitness fitness;
	bool list_serving;
	bool doubts_serving; /* an endpoint that is neither ready nor terminating does not count for that list */
	bool in_steps;  /* multiply the weights by RAMP_STEPS, if they all fit */
	bool same_port; /* only endpoints with the port number of the Service: the kernel cannot change it */
};
struct offers offers_of(const struct service_entry *entry);
/* The first for this port, which the others for it follow; NULL: none. */
const struct offer *offers_find(const struct offers *offers, uint8_t family, const struct service_port *port);
/* The endpoints that the slices list for the port, in any state. */
size_t offers_count(const struct offers *offers, uint8_t family, const struct service_port *port);

/* The servers in maintenance of a director. With connection sync, the kernel keeps them at weight 0 (core/plan/plan_parked.c). */
struct parked {
	size_t n;
	struct wanted_rs v[]; /* sorted by rs_cmp(); with the weights that they have in service */
};
const struct wanted_rs *parked_find(const struct parked *parked, const struct rs_key *rs); /* NULL: none; parked may be NULL */

struct choice {
	const struct parked *parked; /* NULL: none */
	struct wanted_rs *rs; /* sorted by rs_cmp(), each once */
	size_t n;
	bool spare;           /* more endpoints would be chosen if none of these worked */
	bool any_stand_in, any_backup;
};
/* The endpoints of a Service port that are listed and serving, chosen or not. */
struct serving {
	size_t n;
	struct rs_key v[]; /* sorted by rs_cmp() */
};
bool serving_has(const struct serving *serving, const struct rs_key *rs); /* serving NULL: false */

struct endpoints {
	const struct serving *serving; /* NULL unless the offers ask for it */
	struct choice all, local;      /* those of the cluster that topology hints assign to this node; those on this node */
	struct choice beyond;          /* only if no local one works, but a ready one elsewhere does: all and local together */
	size_t n_known, n_known_local; /* endpoints of the port, ready or not: in the cluster, and on this node */
	uint16_t other_port;           /* same_port leaves out endpoints with this port; 0: none */
};

/* Chooses the ready endpoints, or, if there are none, those that terminate but still serve. If none that it
 * would choose is fit, it adds the next best ones: of the zone, of the cluster, or terminating. Backups
 * are chosen in the same way, and always added: core/weight/weight decides when they serve. The
 * lists are allocated in arena. ret->local is filled only if with_local is true: a Service without
 * a Local policy does not need it. */
void endpoints_choose(const struct offers *offers, uint8_t family, const struct service_port *port, const struct node_facts *facts,
		      bool with_local, struct arena *arena, struct endpoints *ret);

/* The number of ready endpoint addresses of a family on this node, without backups. */
size_t endpoints_ready_here(const struct service_entry *entry, uint8_t family, const struct node_facts *facts);
