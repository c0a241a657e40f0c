/* Says which entries of conntrack belong to a virtual server. conntrack does not know marks, so a wide one needs many keys. */
#pragma once
#include "core/wanted/filter_element.h"

/* Which flows to a key may have missed IPVS. If a key comes twice, the earlier scope counts. */
enum gap_scope {
	GAP_ANY,
	GAP_MASQUERADED, /* its other flows from the gap work, and look like all others */
	GAP_WIDE,        /* any but TCP that is past its SYN, which may belong to a draining Service with direct routing */
	GAP_SITE_MARK,   /* of those, only the unanswered: its ports are unknown, and the node itself may answer at others */
	GAP_NONE,        /* keeps a key for all ports from taking this one */
};
struct gap_key {
	struct vs_key vs; /* KEY_ALL_PORTS: for the ports that no other key has */
	enum gap_scope scope;
	bool is_block; /* also for the next ports, up to PORT_BLOCK */
};
struct gap_keys {
	VEC(struct gap_key) list; /* free(list.v) */
};

/* Appends the ports that this ELEMENT_WIDE or ELEMENT_WIDE_DIRECT lets pass. elements: at least those of its virtual server.
 * GAP_WIDE becomes GAP_SITE_MARK for a mark that sluice does not set. Returns true if it has added a key for all ports:
 * the caller then adds the other served keys of that address, with GAP_NONE. */
bool gap_keys_add_wide(struct gap_keys *to, const struct element *wide, const struct element *elements, size_t n,
		       enum gap_scope scope);
size_t gap_keys_tidy(struct gap_key *keys, size_t n); /* sorts them and drops duplicates; returns how many are left */
/* The narrowest of these tidy keys that has the flow's destination. NULL: none has, or its scope is GAP_NONE. */
const struct gap_key *gap_keys_find(const struct gap_key *keys, size_t n, const struct vs_key *to);
struct vs_key gap_key_common(const struct gap_key *key); /* what its flows have in common; port 0: theirs differ */
