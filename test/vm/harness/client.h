/* Clients of the tests: single connections, and threads that open new ones all the time. */
#pragma once
#include "vm/harness/world.h"

#include <stdatomic.h>

/* The address and port to connect to. */
struct target {
	struct ip ip;
	uint16_t port;
	enum via { VIA_TCP, VIA_UDP, VIA_SCTP /* as a stream, otherwise like TCP */ } via;
};
struct target target_vip(int family, int n, uint16_t port); /* TCP */

/* An open TCP connection. */
struct conn {
	int fd;
	char who; /* the server's name, as it sent it */
};

/* Connects without waiting for the server's name; ret->who is not written. Otherwise like
 * conn_open(). */
MUST_CHECK int conn_begin(const struct world *w, enum place from, const struct target *to, uint16_t local_port, int limit_ms,
			  struct conn *ret);
/* Connects and reads the server's name. local_port 0: any. Returns 0 or a negative errno:
 * -ECONNREFUSED, -EHOSTUNREACH, -ECONNRESET, -ETIMEDOUT. ret is written only on success. */
MUST_CHECK int conn_open(const struct world *w, enum place from, const struct target *to, uint16_t local_port, int limit_ms,
			 struct conn *ret);
/* Like conn_open(); fails the test if it cannot connect. */
struct conn conn_must(const struct world *w, enum place from, const struct target *to);
/* Opens connections until the server who takes one. */
struct conn conn_to(const struct world *w, enum place from, const struct target *to, char who);
/* Opens a connection to keep while the same client makes others to several Services. who: the server
 * that it must reach, 0 = any. Its local port is below those that the kernel chooses: with
 * kube-proxy and earlier versions, an open connection stalls if the client uses its port again for
 * another Service of the same pod. */
struct conn conn_to_stay(const struct world *w, enum place from, const struct target *to, char who);
/* Sends some bytes and waits for their echo: 0 or a negative errno. */
MUST_CHECK int conn_echo(const struct conn *c, int limit_ms);
void conn_half_close(const struct conn *c); /* sends a FIN and keeps reading */
void conn_reset(struct conn *c); /* closes by RST: the kernel forgets the connection after 10 s */
void conn_close(struct conn *c); /* closes normally: TIME_WAIT, 120 s */

/* Sends a datagram and waits for the answer. fd: a socket from world_socket(). Returns the name
 * of the server that answered, or a negative errno. */
MUST_CHECK int datagram_echo(int fd, const struct target *to, int limit_ms);

/* A thread that connects again and again and closes each connection by RST. The counters start
 * at prober_start(). */
struct prober {
	const struct world *w;
	enum place from;
	struct target to;
	uint16_t first_port;             /* of its PROBER_PORTS client ports for TCP; 0: the kernel chooses */
	atomic_int every_ms;             /* pause between two connections; 0 = none */
	atomic_uint tried, refused, failed; /* failed: neither served nor refused (timed out, reset, unreachable) */
	atomic_uint served[4];           /* [0] by the node itself or an unknown server, [1…3] by that backend */
	_Atomic int64_t began_us[4];     /* when the last connection that it served began */
	atomic_int last_error;           /* negative errno of the last failure */
	_Atomic int64_t slowest_us;      /* longest time until a connection was served or refused */
	atomic_bool stop, stopped;
};
struct prober *prober_start(const struct world *w, enum place from, const struct target *to, int every_ms);
/* Probers whose ports do not overlap never meet the stall that conn_to_stay() describes. */
#define PROBER_PORTS 400
struct prober *prober_start_at(const struct world *w, enum place from, const struct target *to, int every_ms, uint16_t port);
void prober_stop(struct prober *p); /* returns after the thread has stopped */
/* Returns after a connection that began after this call has ended. */
void prober_turn(struct prober *p);
unsigned prober_served(const struct prober *p); /* by any server */
/* A thread that keeps sending on one connection, which must stay alive. */
struct stream {
	struct conn conn;
	atomic_uint echoes;
	atomic_int error;            /* negative errno; 0 = alive */
	_Atomic int64_t slowest_us;
	atomic_bool stop, stopped;
};
struct stream *stream_start(struct conn conn, int every_ms);
void stream_stop(struct stream *s); /* the connection stays open */
/* Fails the test unless the connection still echoes. when: for the message. */
void stream_check(struct stream *s, const char *when);
