/* Which TCP connections of a draining real server have closed? Pure.
 *
 * A connection has closed once both ends have sent a FIN and all their data is acknowledged, or after a reset. Neither of the
 * kernel's tables shows that alone (nf_conntrack_proto_tcp.c, ip_vs_proto_tcp.c):
 *
 *   conntrack  knows what is acknowledged, but takes a repeated FIN for that of the other end. It may also lose entries.
 *   IPVS       knows which end has sent a FIN, but no sequence numbers. It ignores a client's reset during the handshake.
 *              A read of its table skips rows when earlier ones expire, so a missing row proves nothing.
 *
 * A census therefore remembers each connection until both tables agree. At weight 0, no new ones are added. */
#pragma once
#include "base/map.h"
#include "base/mono.h"
#include "core/drain/flow.h"

enum census_state {
	CENSUS_OPEN,         /* conntrack says so */
	CENSUS_OPEN_IN_IPVS, /* only IPVS says so */
	CENSUS_UNCONFIRMED,  /* it seems closed, but needs its row of IPVS */
	CENSUS_UNPROVABLE,   /* a FIN came during its handshake, so IPVS does not record whether the other end sent one */
	CENSUS_CLOSED,
	CENSUS_GONE, /* neither table has it any more */
	CENSUS_STATES
};

struct census { /* {0} is empty */
	struct map entries;
	uint32_t n[CENSUS_STATES];
	uint32_t active[CENSUS_STATES]; /* those that are established, or active by their row */
	uint32_t half_closed;           /* open ones that are silent, and of which conntrack has only the client's FIN */
	uint32_t reads;                 /* complete reads of IPVS; the caller counts them */
};
void census_fini(struct census *census); /* leaves {0} */

/* Records what the tables show of the connection of this client and port. tracked: its entry in conntrack; NULL: there is none.
 * row: its row of IPVS; NULL: it was not read. The row must be the older of the two, or data may have been sent in between. */
void census_note(struct census *census, const struct flow *client, const struct flow *tracked, const struct flow *row,
		 struct mono now);
/* The next connection about which conntrack alone may have news. *at: 0 at first. False: there is no other. */
bool census_next_to_fetch(const struct census *census, size_t *at, struct flow *ret_client);

uint32_t census_open(const struct census *census);
/* counted: active and inactive connections before the census began. */
bool census_all_closed(const struct census *census, uint32_t counted);
/* For a connection whose row of IPVS cannot be had: does its entry in conntrack suffice? */
bool census_closed_without_row(const struct flow *tracked);
