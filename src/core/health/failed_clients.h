/* The clients that have failed at one TCP backend, and that it has not served since. Tells a client
 * that a policy blocks from one that has met an outage. Pure. */
#pragma once
#include "base/mono.h"
#include "core/health/evidence.h"

#define FAILED_CLIENTS_MAX 8

enum client_state {
	CLIENT_FAILS,
	CLIENT_SERVED_ELSEWHERE, /* by a sibling, so the Service's policy admits it */
	CLIENT_BLOCKED,          /* probably: the backend has worked for another client, or for a probe */
};

struct failed_client {
	struct ip ip;     /* {0}: all masqueraded clients, which the backend cannot tell apart */
	struct vs_key vs; /* of its last failure */
	enum client_state state;
	int64_t backoff_ms;
	struct mono ignored_until;
};

struct failed_clients {                                /* {0} is empty */
	struct failed_client list[FAILED_CLIENTS_MAX]; /* the oldest first */
	size_t n;
};

struct failed_client *failed_clients_add(struct failed_clients *clients, const struct report *failure);
void failed_clients_served(struct failed_clients *clients, const struct report *success, bool by_this_backend);
void failed_clients_block(struct failed_clients *clients);
bool failed_clients_served_elsewhere(const struct failed_clients *clients);
/* May its failure start probes? If so, the next one has to wait twice as long. */
bool failed_client_take_turn(struct failed_client *client, struct mono now);
