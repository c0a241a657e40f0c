/* The clients that have yet to hear that their connection is gone, and the pace at which they do. A segment may be lost or come
 * too early, and nothing shows whether it has worked, so each client gets several. Pure. */
#pragma once
#include "base/mono.h"
#include "core/drain/flow.h"

enum notice_cause {
	NOTICE_CUT,      /* the real server was deleted */
	NOTICE_CUT_LIVE, /* the same, and the backend may still have its sockets */
	NOTICE_SUPERSEDED, /* another pod has its address, and may or may not have the sockets */
	NOTICE_EXPIRING, /* IPVS is about to forget the connections, unless they are used again */
};

struct notice {
	struct connection connection;
	bool sent; /* at least once; set by the caller */
};
struct notice_list {
	VEC(struct notice) rows;
};
struct notice_batch {
	struct notice_list list;
	enum notice_cause cause;
	unsigned round;
	size_t next;
	struct mono due;
};
/* {0} is empty. */
struct notices {
	VEC(struct notice_batch) batches;
	size_t n;        /* in all batches */
	struct mono due; /* nothing is sent before */
};

/* Takes the rows of list. Returns their number; 0 if too many wait already. */
size_t notices_add(struct notices *notices, struct notice_list *list, enum notice_cause cause, struct mono now);
/* Calls send() for some that are due. Returns when to call it again, which is after now; MONO_NEVER. */
typedef void notice_fn(void *ctx, struct notice *notice, enum notice_cause cause, unsigned round);
struct mono notices_send(struct notices *notices, notice_fn *send, void *ctx, struct mono now);
void notices_fini(struct notices *notices);
