/* One state of the small world: a Service with one virtual server, two real servers and one
 * address; the kernel; the daemon. It is a plain value: states are equal if their bytes are
 * equal. So zero it before you fill it in. */
#pragma once
#include "base/mem.h"

enum { A, B, SERVERS };

/* A time, as far from now as it matters. Everything later than 10 ms is FAR: the explorer tries
 * every order of two far times. */
enum when { NEVER, DUE, IN_5MS, IN_10MS, FAR };
#define TICK_MS 5

/* What the source says of an endpoint. A terminating endpoint still serves, so it is wanted if
 * no other one is ready. */
enum endpoint { GONE, READY, TERMINATING };

/* Which pod A is according to the source: unknown, or one of two. B's pod is always unknown. */
enum pod { POD_UNKNOWN, POD_ONE, POD_TWO, PODS };

/* What this process can read: everything, or only the names of the slice or of the Service. */
enum reads { ALL, NO_SLICE, NO_SERVICE, READS };

struct source {
	uint8_t service : 1;
	uint8_t pod : 2;      /* enum pod; 0 while A is gone */
	uint8_t a : 2, b : 2; /* enum endpoint */
	uint8_t reads : 2;    /* enum reads; ALL while there is no Service */
	uint8_t a_fails : 1;  /* by the probes of this process; compiled with what the source says */
};

struct kernel_rs {
	uint8_t present : 1, weight : 1;
	uint8_t active : 2, inactive : 2;
	uint8_t late : 2; /* ticks during which a packet that passed the scheduler before weight 0 may still arrive */
	/* Facts about the kernel, whatever the daemon believes. */
	uint8_t acked : 1;  /* the daemon got the answer to weight 0 … */
	uint8_t read : 1;   /* … and read the counters after that */
	uint8_t raised : 1; /* another program raised its weight: losing its new connections is not sluice's fault */
	uint8_t limit : 3;  /* enum when: the limit of its drain, from the first weight 0 that the daemon knows of */
};

struct kernel_model {
	struct kernel_rs rs[SERVERS];
	uint8_t vs : 1, bound : 1, guarded : 1, served : 1, pinged : 1;
};

/* The daemon's mirror of the kernel, without what influences no decision. Ages are in ticks: 0 =
 * never, else 1 + age, as far back as it matters. */
struct mirror_rs {
	uint8_t exists : 1, weight : 1, counted : 1 /* has connections */, missed : 1, on : 1, old_limit : 1 /* read after deadline */;
	uint8_t verdict : 3, checks : 2;
	uint8_t zeroed_at : 3, zero_since : 3, counted_at : 2;
	uint8_t deadline : 3, next_check : 3, limit : 3; /* enum when */
	uint8_t uid : 2;                      /* enum pod */
	uint8_t listed : 1;                     /* only if something may be unreadable; the same below */
};

struct mirror {
	struct mirror_rs rs[SERVERS];
	uint8_t vs : 1, present : 1, ours : 1, unsure : 1, served : 1, stale : 1, dirty : 1;
	uint8_t attrs : 1, gone : 1, listed : 1;
	uint8_t gone_until : 3, retry : 3;
	uint8_t addr : 1, bound : 1, guarded : 1, pinged : 1, addr_ours : 1, addr_dirty : 1;
	uint8_t linger : 3, addr_retry : 3;
	uint8_t fresh : 1, filter_stale : 1, addrs_stale : 1, vss_stale : 1;
};

struct journal_model {
	uint8_t vs : 1, addr : 1, gone : 1, linger : 1, drain_a : 1, drain_b : 1;
	uint8_t gone_until : 3, linger_until : 3, until_a : 3, until_b : 3;
	uint8_t uid_a : 2; /* enum pod */
};

struct small_op {
	uint8_t kind; /* enum op_kind */
	uint8_t rs : 1;
	uint8_t limit_came : 1; /* before it was planned: it may cut */
	uint8_t pod : 2;        /* of OP_RS_ADD */
	uint8_t ejects : 1;     /* its cause */
};

enum phase { RUN, START_LIST, START_RSS };

#define OPS_MAX 8
struct daemon_model {
	struct mirror mirror;
	struct small_op ops[OPS_MAX]; /* the rest of the pass in progress */
	uint8_t n_ops : 4, phase : 2;
	uint8_t any_wanted : 1; /* some real server was wanted when the pass in progress was planned */
	uint8_t checked : 1; /* the drains were checked in this turn; the plan follows */
	uint8_t wake : 3, read_retry : 3;
};

enum hand { HAND_FREE, HAND_UNSEEN, HAND_SEEN };

struct world {
	struct source source;
	struct kernel_model kernel;
	struct daemon_model daemon;
	struct journal_model journal;
	uint8_t limit_came : 1; /* the Service has been gone for longer than its drains may last */
	uint8_t failures : 2, skips : 2, restarts : 1; /* how often each trouble may still happen on this path */
	uint8_t hand : 2;       /* enum hand */
	uint8_t out : 1;        /* the operator drains A; written to the journal before anything else happens */
	uint8_t blind : 1;      /* a dump missed a server that the mirror does not know: only an audit will find it */
};

/* What may happen in one exploration. */
struct bounds {
	const char *name;
	uint8_t failures, skips, restarts;
	bool hand;
	bool operator;   /* the operator may drain and undrain A */
	bool eject;      /* A may be ejected, and return */
	bool backup;     /* B is a backup */
	bool limit;      /* service_drain_limit_ms is set */
	bool own_limit;  /* drain_limit_ms is set */
	bool pods;       /* the source says which pod A is, and another pod may replace it */
	bool lone;       /* without B */
	bool b_back;     /* B may come back after it was gone */
	bool steady;     /* the Service and B do not change */
	bool unread;     /* after a restart the slice or the Service may be unreadable */
	uint8_t clients[SERVERS]; /* most connections at a time */
};
extern struct bounds bounds;

/* Reports a violated invariant; only the first one is kept. */
void broken(const char *format, ...) PRINTF(1, 2);
