/* Divides the file descriptors of the process (RLIMIT_NOFILE) among everything whose number others decide, so that none of
 * them can take those of another. At the end of its share, a port closes its oldest client, and checks, probes and requests
 * wait. docs/reference/machine.md says which limits are enough. */
#pragma once
#include "base/mem.h"

#define DESCRIPTORS_RESERVE 128 /* for what is few: files, netlink, the API server, sluice's own listeners, event loops */

/* In percent of the rest. */
#define DESCRIPTOR_USERS(X)                                                                \
	X(DESCRIPTORS_CHECKS, 20)                                                          \
	X(DESCRIPTORS_SECOND_TRY, 8)                                                       \
	X(DESCRIPTORS_PEERS, 10)          /* requests to other nodes */                    \
	X(DESCRIPTORS_HOOKS_4, 8)         /* clients of the port for hooks */              \
	X(DESCRIPTORS_HOOKS_6, 8)                                                          \
	X(DESCRIPTORS_HEALTH, 16)         /* clients of the health port */                 \
	X(DESCRIPTORS_SERVICE_PORTS, 20)  /* listeners for healthCheckNodePort */          \
	X(DESCRIPTORS_SERVICE_CLIENTS, 4) /* their clients */                              \
	X(DESCRIPTORS_METRICS, 3)                                                          \
	X(DESCRIPTORS_CONTROL, 3)
#define X(id, percent) id,
enum descriptor_user { DESCRIPTOR_USERS(X) };
#undef X

size_t descriptors_of(enum descriptor_user user); /* how many it may have open; at least 4 */
/* For a command with only one such user: raises the limit as far as it may, and returns all but the reserve; at least 4. */
size_t descriptors_take_all(void);
