/* Which pod has an address and port, according to all virtual servers together. */
#pragma once
#include "core/model/types.h"

/* There is one for each endpoint of the cluster, so it is small, and all are in one array. */
struct pod_entry {
	uint64_t at;          /* hash of protocol, address and port. With a million endpoints, two collide with a chance of 1 in 30 million.
			       * Forcing a collision gains nothing: whoever can do it could list the other address directly */
	uint32_t uid;         /* the newest pod there; 0: unknown */
	uint32_t listed;      /* how many virtual servers list the address; 0: this entry is free */
	uint32_t as_uid;      /* how many of them list it with this uid */
	uint32_t generation;  /* when the newest pod came */
	uint32_t next;        /* index + 1 of the next entry in the same row, or of the next free entry; 0: none */
};
_Static_assert(sizeof(struct pod_entry) <= 32, "struct pod_entry has grown");

struct pod_index {
	VEC(struct pod_entry) list;
	VEC(uint32_t) rows;   /* hash table: index + 1 of the first entry of each row */
	size_t mask;          /* the lowest 2^n - 1 that covers the index of each row */
	uint32_t free;        /* index + 1 of the first free entry */
	uint32_t generation;  /* raised by the caller between passes. The order within one generation is unknown */
};

void pod_index_fini(struct pod_index *pods);
/* One more or one fewer virtual server lists the pod uid there. 0: unknown. */
void pod_index_add(struct pod_index *pods, uint8_t proto, const struct rs_key *at, uint32_t uid);
void pod_index_remove(struct pod_index *pods, uint8_t proto, const struct rs_key *at, uint32_t uid);
bool pod_index_has(const struct pod_index *pods, uint8_t proto, const struct rs_key *at);
/* Has the pod uid certainly left the address? True if a newer pod is listed there, and no other one. */
bool pod_index_other(const struct pod_index *pods, uint8_t proto, const struct rs_key *at, uint32_t uid);
