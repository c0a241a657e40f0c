/* Netlink sockets: batches of requests with a result for each, and complete reads. No call waits for ever.
 * Tests can replace the kernel by a transport of their own. */
#pragma once
#include "kernel/netlink_attr.h"

#define NL_WAIT_MS 3000   /* for one datagram */
#define NL_TOTAL_MS 15000 /* for a whole answer, and 1 ms more for each of its rows: long dumps are slow */
#define NL_TRIES 8        /* of a read whose answer is incomplete */
#define NL_BUF_SIZE (64 * 1024) /* the kernel makes no dump datagram above 32 kB */

struct nl_from {
	uint32_t port;  /* of the sender; 0: the kernel */
	bool truncated; /* the datagram was longer than the buffer */
};
struct nl_io {
	ssize_t (*send)(void *ctx, const void *p, size_t n); /* returns n, or a negative errno if nothing was sent */
	/* Receives one datagram into p. Returns its length or a negative errno; -EAGAIN: there is none, with
	 * wait not within NL_WAIT_MS. */
	ssize_t (*recv)(void *ctx, void *p, size_t n, bool wait, struct nl_from *ret_from);
	void *ctx;
};

struct nl_sock {
	struct nl_io io;
	int fd;        /* -1 with a test's transport */
	uint32_t port; /* the socket's address; notifications name it as the sender of a change */
	uint64_t retries; /* reads that were repeated because the answer was incomplete */
	uint32_t seq;  /* of the last request */
	char *buf;     /* owned: one datagram */
};

/* bus: NETLINK_GENERIC, … owned: nl_close() */
MUST_CHECK int nl_open(struct nl_sock *nl, int bus, struct err *err);
void nl_open_io(struct nl_sock *nl, const struct nl_io *io); /* for tests; owned: nl_close() */
void nl_close(struct nl_sock *nl);                           /* also after nl_open() has failed, and of a zeroed struct */

/* A row of requests. {0} is empty. */
struct nl_batch {
	char *p; /* owned: nl_batch_fini() */
	size_t n, cap, count;
};
/* Begins a message. Add attributes with libmnl, at most room bytes, then call nl_batch_end(). */
struct nlmsghdr *nl_batch_put(struct nl_batch *batch, uint16_t type, uint16_t flags, const void *head, size_t head_size,
			      size_t room);
void nl_batch_end(struct nl_batch *batch, const struct nlmsghdr *nlh);
void nl_batch_fini(struct nl_batch *batch);

/* Takes an answer. row gets each message and returns 0, or a negative errno that ends the read. restart is
 * called before each try and drops what row has collected. Either may be NULL. After -E2BIG from row the rest of
 * the answer is not fetched, so the socket is only good for nl_close(). */
struct nl_reader {
	int (*row)(void *ctx, const struct nlmsghdr *nlh);
	void (*restart)(void *ctx);
	void *ctx;
};
/* Sends the only request of the batch (with NLM_F_DUMP, or with NLM_F_ACK for a single object) and reads the
 * answer. If it was interrupted, truncated or overrun, it asks again. Returns the kernel's error;
 * -EAGAIN after NL_TRIES tries; -ETIMEDOUT: no answer. */
MUST_CHECK int nl_read(struct nl_sock *nl, const struct nl_batch *ask, const struct nl_reader *reader, struct err *err);
/* The same if row only appends to a vector, whose length is *n. After a failure *n is as before. */
MUST_CHECK int nl_list(struct nl_sock *nl, const struct nl_batch *ask, int (*row)(void *ctx, const struct nlmsghdr *nlh), void *ctx,
		       size_t *n, struct err *err);
/* The same for the list of all objects of a type. head: the message's header of that type. */
MUST_CHECK int nl_dump(struct nl_sock *nl, uint16_t type, const void *head, size_t head_size, int (*row)(void *ctx, const struct nlmsghdr *nlh),
		       void *ctx, size_t *n, struct err *err);

/* Sends all requests, at most per_send in one datagram, and writes batch->count results: 0, the kernel's
 * error, or -ETIMEDOUT if the answer is missing. A request without an answer may have been executed. */
void nl_apply(struct nl_sock *nl, const struct nl_batch *batch, size_t per_send, int *ret_codes);

/* The same in one datagram, for requests that are each answered by a row. An error of reader->row is the result of its request. */
void nl_ask_each(struct nl_sock *nl, const struct nl_batch *batch, const struct nl_reader *reader, int *ret_codes);

/* Sends a batch of nf_tables (begin, …, end) as one transaction. Returns 0, the kernel's first error, or
 * -ETIMEDOUT. */
MUST_CHECK int nl_transaction(struct nl_sock *nl, const struct nl_batch *batch, struct err *err);

/* Calls each for the messages that the kernel has sent unasked. Does not block. */
#define NL_RECEIVE_MOST 256 /* datagrams in one call. If there are more, the descriptor stays readable */
void nl_receive(struct nl_sock *nl, void (*each)(void *ctx, const struct nlmsghdr *nlh), void *ctx);
