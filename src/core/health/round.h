/* One round of probes for a suspect backend: whom to probe when, and what the answers prove. Pure.
 *
 * A NetworkPolicy, or a broken link of this node, looks like a dead backend. So a failed probe proves something only beside a
 * control: the same probe of a sibling, or of another node, that works. */
#pragma once
#include "base/mono.h"
#include "core/model/types.h"

#define ROUND_MS 1000       /* a target that has not answered by then is silent */
#define ROUND_RESEND_MS 250 /* so that one lost packet proves nothing */
#define ROUND_SIBLINGS 4
#define ROUND_OTHER_NODES 2

/* A probe is a TCP connection. */
enum answer {
	ANSWER_NONE,
	ANSWER_ACCEPTED,
	ANSWER_REFUSED,
	ANSWER_UNREACHABLE,
	ANSWER_NOT_RUN, /* this machine could not send it */
};
enum role {
	ROLE_BACKEND,
	ROLE_NODE,    /* of the backend */
	ROLE_SIBLING,
	ROLE_SIBLING_THERE, /* on the node of the backend */
	ROLE_SIBLING_HERE, /* on this node, while the backend is not: no NetworkPolicy stands between a node and its own pods */
	ROLE_OTHER_NODE,
};
struct round_target {
	struct rs_key at;
	enum role role;
	enum answer answer;
	struct mono send_at;
};
struct round {
	bool udp;      /* only its node can be judged */
	bool reset;    /* a client got a TCP reset from it */
	bool watching; /* it is ejected already: one probe for each target is enough */
	bool resumed;  /* sluice has stood still during it */
	struct mono due, ends; /* due: what round_send() has returned last */
	size_t n;
	struct round_target targets[2 + ROUND_SIBLINGS + ROUND_OTHER_NODES];
};

enum finding_of_round {
	FOUND_NOTHING_YET,
	FOUND_WORKING,
	FOUND_REFUSING,
	FOUND_UNREACHABLE,
	FOUND_SILENT,
	FOUND_DEAD_NODE,
	FOUND_ALL_REFUSING, /* it refuses, and no sibling works */
	FOUND_NO_PROOF,
};

void round_add(struct round *round, enum role role, const struct rs_key *at);
void round_begin(struct round *round, struct mono now); /* after the last round_add() */
/* Call it before round_judge(). If sluice comes much later than it was due, it has sent no probes meanwhile: the round then lasts
 * that much longer. */
void round_resume(struct round *round, struct mono now);
/* Sends one probe. ANSWER_NONE: it is on its way. */
typedef enum answer probe_fn(void *ctx, const struct rs_key *to);
/* Sends the probes that are due. Returns when to call it again. While all is well, a round needs one probe. */
struct mono round_send(struct round *round, probe_fn *probe, void *ctx, struct mono now);
void round_note(struct round *round, const struct rs_key *from, enum answer answer, struct mono now);
enum finding_of_round round_judge(const struct round *round, struct mono now);
bool round_node_answers(const struct round *round); /* the backend's node, or one of its pods */
