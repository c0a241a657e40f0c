/* The backends that the packet filter has reported, and which of them are ejected. Pure.
 *
 *             report                a round proves that it fails
 *   ----------------> SUSPECT -----------------------------------> EJECTED   weight 0; probed each second
 *   <---------------- probed  <-----------------------------------
 *    it works, or nothing      it works; after a relapse, it has
 *    can be proved             to work for a while
 *
 * core/wanted/locality marks ejected endpoints, and core/weight/weight gives them their weight. */
#pragma once
#include "base/map.h"
#include "core/health/round.h"

#define SUSPECTS_MAX 512          /* further reports are ignored: each suspect may need sockets */
#define SUSPECT_RELAPSE_MS 60000  /* an ejection this soon after a return doubles the time that it has to work … */
#define SUSPECT_PROBATION_MS 2000 /* … from this … */
#define SUSPECT_PROBATION_MAX_MS 32000
#define SUSPECT_ALL_REFUSE_MS 2000 /* refusals are held back for this long if all refuse: new endpoints may be near */
#define SUSPECT_ALL_REFUSE_MAX_MS 60000 /* then a client has to show it again: a policy may refuse only the probes */
#define SUSPECT_SPARED_MS 5000     /* a silent backend stays in service for this long if half of its siblings are ejected */

/* Why a backend is ejected. The words are part of the JSON output. */
#define EJECTIONS(X)                          \
	X(EJECTED_NOT, NULL)                  \
	X(EJECTED_REFUSES, "refuses")         \
	X(EJECTED_UNREACHABLE, "unreachable") \
	X(EJECTED_SILENT, "silent")           \
	X(EJECTED_NODE, "node-silent")
enum ejection { EJECTIONS(AS_ID) };
const char *ejection_word(enum ejection why);
const char *ejection_text(enum ejection why); /* follows the backend's address: "refuses connections" */

/* From the packet filter: a connection that a backend has refused or not answered, or a datagram without an answer yet. */
struct report {
	struct vs_key vs;
	struct rs_key rs;
	bool reset; /* the backend sent a TCP reset */
};

struct suspect_key {
	uint64_t service; /* slice_number() of its name */
	struct rs_key rs;
	uint32_t proto;
};
struct suspect {
	struct suspect_key key;
	char *service;    /* "namespace/name" */
	char *port_name;
	uint64_t node;    /* as in struct slice_endpoint */
	enum ejection why;
	bool all_refuse;  /* it refuses, and so do its siblings: a second try is useless */
	bool probing;     /* round is under way */
	bool reset;       /* as in the last report */
	unsigned relapses, rounds;
	struct round round;
	struct mono next; /* of its next round; MONO_NEVER: after the next report */
	struct mono fails_since, works_since, returned_at, listed_at;
};
struct suspects { /* {0} is empty */
	struct map all;
	VEC(uint64_t) dead_nodes;
	uint64_t ejections; /* since the start */
};
void suspects_fini(struct suspects *suspects);

/* suspects may be NULL. NULL: it is none. */
struct suspect *suspects_find(const struct suspects *suspects, const char *service, uint8_t proto, const struct rs_key *rs);
bool suspects_node_is_dead(const struct suspects *suspects, uint64_t node);
void suspects_report(struct suspects *suspects, const char *service, const char *port_name, const struct report *report,
		     struct mono now);
void suspects_note(struct suspects *suspects, const struct rs_key *from, enum answer answer, struct mono now);
/* Ends its round. n_backends: of its Service port. */
void suspects_conclude(struct suspects *suspects, struct suspect *suspect, enum finding_of_round found, size_t n_backends,
		       struct mono now);
void suspects_dismiss(struct suspects *suspects, struct suspect *suspect); /* it is no endpoint any more */
/* Frees it if there is nothing to remember. Returns when to look at it again; MONO_NEVER: it was freed. */
struct mono suspects_tidy(struct suspects *suspects, struct suspect *suspect, struct mono now);
