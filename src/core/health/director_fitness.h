/* --bind-mode=bgp: for which of its addresses does this director ask the router for traffic? Pure.
 *
 * No director knows of the others. One that is not fit still announces its addresses, with a longer path. So a fault of one
 * director moves its traffic, and a fault of all moves nothing. */
#pragma once
#include "base/mono.h"
#include "core/model/node_facts.h"

/* Until sync has repeated each busy connection. With more, a short fault of most directors would overload the rest. */
#define RELEARN_MS 35000

/* The gravest is last. The words are part of the JSON output and of the metrics. */
#define FITNESS_STATES(X)                   \
	X(FITNESS_FIT, "fit")               \
	X(FITNESS_LEARNING, "learning")     \
	X(FITNESS_NO_SERVER, "no-server")   \
	X(FITNESS_UNBOUND, "unbound")       \
	X(FITNESS_NO_SYNC, "no-sync")       \
	X(FITNESS_INCOMPLETE, "incomplete") \
	X(FITNESS_NO_DEVICE, "no-device")
enum fitness_state { FITNESS_STATES(AS_ID) FITNESS_N };
const char *fitness_word(enum fitness_state state);

/* The servers behind an address, at all its ports. Backups do not count: other directors may reach the others. */
struct address_health {
	struct ip ip;
	bool is_unbound;  /* sluice has not bound it, so no routing daemon announces it */
	bool passes;      /* one is in service, and passes its check */
	bool fails_check; /* one fails its check */
	bool has_outage;  /* a port has none in service that works */
};

struct fitness_facts {
	const struct address_health *addresses;
	size_t n_addresses;
	bool complete;       /* as for `sluice probe complete` */
	bool syncs;          /* the sync daemons run */
	bool sync_is_down;   /* their device has no carrier */
	bool lacks_device;   /* the last attempt to tell the routing daemon has failed */
	int64_t learning_ms; /* --learning-time */
	struct mono now;
};

/* The kernel syncs a connection only when it has a packet, so a director knows them all only after some time. */
struct learning {
	struct mono since;      /* it has had its table and sync; MONO_NEVER: it has not */
	struct mono cut_off_at; /* when it last missed sync messages, or all its checks failed; MONO_NEVER */
};
void learning_update(struct learning *learning, const struct fitness_facts *facts);

struct director_fitness {
	enum fitness_state state; /* the gravest of its addresses */
	struct ip first;          /* the lowest address with that state; family 0: there is none */
	size_t counts[FITNESS_N]; /* addresses */
	int64_t learning_left_ms;
};
/* ret_fit gets the addresses to ask for, also while facts->lacks_device. owned: free(ret_fit->list.v) */
struct director_fitness fitness_judge(const struct fitness_facts *facts, const struct learning *learning, struct ips *ret_fit);
char *fitness_text(const struct director_fitness *fitness); /* "this director asks for traffic". owned: free() */
