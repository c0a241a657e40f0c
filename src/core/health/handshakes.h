/* Judges from a sample of IPVS's entries whether clients can connect to a server that has just returned to service. Pure.
 *
 * If a client gets no SYN-ACK, its entry stays in SYN_RECV. So do those of scanners, floods and half-open monitors, but
 * these are stuck at the other servers too. The counters of IPVS cannot tell them apart, because they name no client. */
#pragma once
#include "core/model/types.h"

enum handshake_stage {
	HANDSHAKE_COMPLETE,
	HANDSHAKE_RESET, /* with NAT, that may also be the server's refusal */
	HANDSHAKE_BEGUN, /* its last SYN came within a second */
	HANDSHAKE_STUCK,
};
struct handshake { /* of TCP */
	struct vs_key vs;
	struct ip client;
	uint16_t port; /* the client's, in host byte order */
	struct rs_key rs;
	enum handshake_stage stage;
};
struct handshakes {
	VEC(struct handshake) list;
};
void handshakes_sort(struct handshakes *sample); /* also drops duplicates: the table changes while it is read */
void handshakes_fini(struct handshakes *sample);

/* For a server with several virtual servers, the latest in this list counts. */
enum clients_verdict {
	CLIENTS_NONE,      /* the virtual server has none */
	CLIENTS_CONNECT,   /* one has completed a new handshake with this server */
	CLIENTS_ELSEWHERE, /* there are some, but none has come to this server */
	CLIENTS_MAY_HANG,
	CLIENTS_HANG, /* at a single look, they may still be on their way */
};
struct handshake_query {
	const struct handshakes *before, *now; /* sorted. before: from just before the server's return */
	struct vs_key vs;
	struct rs_key rs;
	bool direct; /* its replies bypass IPVS */
};
enum clients_verdict handshakes_judge(const struct handshake_query *query);
