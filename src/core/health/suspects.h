/* Decides when a backend or a node is ejected, and when it returns. Clients' traffic is the evidence, and probes only confirm it.
 * Pure.
 *
 *            a client fails       a probe fails too,        after a while
 *                                 beside a control
 *   trusted ---------------> accused -------------> ejected <-------------> on trial
 *      ^                        |                      |     a client fails     |
 *      +------------------------+----------------------+------------------------+
 *                     it serves a client, or accepts a probe
 *
 * A policy may block the client, the probe, or both. A *control* shows that no policy explains the failure: see has_control().
 * suspects.c keeps the evidence, and judge.c draws the conclusions. */
#pragma once
#include "core/health/node_ports.h"
#include "core/health/targets.h"
#include "core/health/verdicts.h"

#define SUSPECTS_MAX 1024      /* backends and nodes that sluice keeps evidence of */
#define SUSPECT_CLIENTS 8
#define SUSPECT_SIBLINGS 16
#define SUSPECT_GAP_MS 200     /* between the first probes: one lost packet proves nothing */
#define SUSPECT_WATCH_MS 1000  /* between later ones */
#define SUSPECT_PROBES 4       /* without an answer, until a backend is silent. Its node and siblings get one fewer */
#define SUSPECT_ALL_REFUSE_MS 3000 /* refusals are held back for this long if all refuse: new endpoints may be near */
#define SUSPECT_PROOF_MS 3500  /* an accusation without proof ends after this time */
#define SUSPECT_REST_MS 1000   /* after an accusation in vain, the same client has to wait. It doubles … */
#define SUSPECT_REST_MAX_MS 32000 /* … up to this */
#define SUSPECT_FIRM_MS 10000  /* silence for this long is no pause */
#define SUSPECT_OUT_MS 3000    /* until the first trial, if probes may be blocked */
#define SUSPECT_OUT_PROBED_MS 15000 /* if they will probably show its return. Both double … */
#define SUSPECT_OUT_MAX_MS 60000 /* … up to this */
#define SUSPECT_NODE_OUT_MS 120000 /* longer than Kubernetes takes to withdraw the endpoints */
#define SUSPECT_PRECAUTION_MS 4000 /* until waiting clients have made their next try */

/* A client that has failed at the suspect, and has not been served by it since. */
struct witness {
	struct ip client;
	struct vs_key vs;
	struct mono failed_at;
	struct mono served_elsewhere, failed_elsewhere; /* by another backend of vs */
	bool reset;   /* its last failure */
	bool masqueraded; /* it has the probes' address, so its success elsewhere says no more than theirs */
	bool excused; /* the suspect has worked since, so a policy may block this client */
};

struct suspect_key {
	struct rs_key at;
	uint32_t proto; /* 0: a node, at its health port */
};
/* Siblings that serve as controls have an entry too. All times may be MONO_NEVER. */
struct suspect {
	struct suspect_key key;
	char *service, *port_name; /* where a client has met it last; NULL: nowhere */
	uint64_t node;             /* as in struct slice_endpoint; 0: unknown */
	uint32_t uid;

	/* Clients */
	enum sign sign;            /* the last failure */
	struct mono accused_at;    /* the first failure since it has worked; MONO_NEVER: it is trusted */
	struct mono failed_at, served_at;
	struct mono sibling_served_at;
	struct witness witnesses[SUSPECT_CLIENTS]; /* the oldest first */
	size_t n_witnesses;
	bool one_way;              /* of a node: only datagrams that may need no answer speak against it */

	/* Probes */
	struct mono probed_at, answered_at;
	enum answer answer;        /* the last one */
	unsigned missed;           /* probes since then */
	bool probe_has_worked;
	struct mono round_at;      /* when the accusation or the last failed trial began: only later answers count as controls */
	bool has_siblings;         /* they were chosen in this round */
	struct rs_key siblings[SUSPECT_SIBLINGS]; /* TCP backends. Of a node: some of its own */
	size_t n_siblings;
	struct mono rest_until;
	int64_t rest_ms;

	/* Conclusions */
	bool convicted;
	bool probes_tell;          /* its probes will probably show its return */
	bool firm, all_refuse;
	unsigned trials;           /* that have failed */
	struct mono out_until;     /* convicted: its next trial. Otherwise the end of a precaution */
	struct ejected verdict;    /* all of it in short */
	struct mono used_at;
};

struct suspects { /* {0} is empty */
	struct map all; /* struct suspect */
	struct node_ports node_ports;
	uint64_t here;      /* this node, as in struct slice_endpoint */
	uint64_t ejections; /* since the start */
	size_t n_verdicts;  /* suspects whose verdict is not {0} */
	struct targets changed; /* backends, or nodes without an address, whose verdict is new. The user empties it */
};
void suspects_fini(struct suspects *suspects);

/* suspects.c */
struct suspect *suspects_find(const struct suspects *suspects, uint8_t proto, const struct rs_key *at); /* NULL: unknown */
struct suspect *suspects_find_node(const struct suspects *suspects, uint64_t node);
struct suspect *suspects_get(struct suspects *suspects, uint8_t proto, const struct rs_key *at, struct mono now); /* NULL: full */
void suspects_drop(struct suspects *suspects, struct suspect *suspect);
/* The backend serves the port of this Service. False: the report is ignored, because the table is full. */
bool suspects_report(struct suspects *suspects, const char *service, const char *port_name, const struct report *report,
		     struct mono now);
void suspects_note(struct suspects *suspects, const struct rs_key *from, enum answer answer, struct mono now);
void suspect_accuse(struct suspect *suspect, struct mono now); /* a client has failed */
void suspect_acquit(struct suspect *suspect);
void suspect_rest(struct suspect *suspect, struct mono now);   /* acquits it, and slows further accusations down */

/* judge.c. Sends the probes that are due, and sets the verdicts. Returns when to call it again. */
struct mono suspects_judge(struct suspects *suspects, const struct model *model, const struct prober *prober, struct mono now);
