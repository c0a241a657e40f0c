/* An EndpointSlice: validated, with defaults filled in. */
#pragma once
#include "base/arena.h"
#include "core/model/types.h"
#include "core/model/wrong_value.h"

#define SLICE_ENDPOINTS_MAX 20000 /* the API server allows 1,000 */
#define SLICE_PORTS_MAX 20000     /* the API server's limit */
#define SLICE_HINTS_MAX 64
/* The slices of a Service from a short file are called web#1, web#2 and so on. No long file can have such a name. */
#define SHORT_SLICE_MARK "#"

struct slice_port {
	const char *name; /* "" if it has none */
	uint8_t proto;
	uint16_t port;
};

/* The zones and nodes that should use an endpoint. Each list ends with NULL; NULL: no such hint. */
struct slice_hints {
	const char *const *zones, *const *nodes;
};

/* sluice keeps all endpoints of the cluster, so names that are only compared are stored as numbers. */
struct slice_endpoint {
	uint64_t node;                     /* slice_number() of nodeName */
	const struct slice_hints *hints;   /* NULL: none */
	uint32_t uid;                      /* slice_pod() of targetRef.uid */
	struct ip ip;
	bool ready, serving, terminating;  /* defaults: true, true, false */
};
_Static_assert(sizeof(struct slice_endpoint) <= 40, "struct slice_endpoint has grown");

struct slice {
	struct arena *arena;  /* holds the struct itself and all it points to */
	const char *ns, *name;
	const char *service;  /* label kubernetes.io/service-name. "": could not be read, so it may be any Service in ns */
	bool unread;          /* it exists, but could never be read: everything below is empty */
	bool from_endpoints;  /* made from an object of the older kind Endpoints; counts only if the Service has no other slice */
	bool is_short;        /* made from a short file: its name means nothing to people */
	bool no_weight;       /* annotation sluice/weight is 0, so none of its endpoints counts as ready */
	bool backup;          /* annotation sluice/backup: its endpoints serve only while no other one does */
	uint8_t family;       /* addressType: AF_INET or AF_INET6 */
	uint16_t n_ports, n_endpoints;
	uint16_t weight;      /* annotation sluice/weight: that of all its endpoints; 0: not set, so 1 */
	uint16_t usual_weight; /* of servers in `maintenance`, once that ends; 0: unknown */
	struct slice_port *ports;
	struct slice_endpoint *endpoints;
	const char *node_names; /* of the endpoints, each with its NUL; NULL: none has one */
	const char **hostnames; /* one for each endpoint, NULL if it has no name. NULL: none has one, or it is from a cluster */
	int64_t triggered;    /* annotation endpoints.kubernetes.io/last-change-trigger-time, in Unix seconds; 0: none */
	struct wrong_value *wrong; /* NULL: none */
};

struct slice *slice_new(void); /* zeroed, in a fresh arena; owned: slice_free() */
struct slice *slice_new_for(size_t size); /* the same, with room for size more bytes in its arena */
void slice_free(struct slice *slice);
/* Hashes that stand for names. 0: the name is NULL or "". */
uint64_t slice_number(const char *node); /* long enough to differ between all nodes of a cluster */
const char *slice_node_name(const struct slice *slice, size_t endpoint); /* "": none */
const char *slice_hostname(const struct slice *slice, size_t endpoint);  /* "": none */
uint32_t slice_pod(const char *uid);     /* short: compare it only with other pods at the same address */
bool slice_equal(const struct slice *a, const struct slice *b); /* ignores arena */
