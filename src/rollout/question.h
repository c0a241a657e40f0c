/* What one or more waits want to know about one address, of this node and of all others. Only for src/rollout. */
#pragma once
#include "rollout/rollout.h"

struct question {
	const struct rollout_options *options;
	struct peer_client *client;
	struct rs_key at;
	enum condition until;
	bool of_pod;       /* the nodes are asked only when it has left the slices */
	void (*moved)(void *ctx); /* it may be settled now */
	void *ctx;
	/* Set by question.c. */
	enum fate fate;
	struct mono fate_since;
	bool lasts;        /* the fate is not going to change soon */
	bool has_nodes;    /* all nodes were known when they were asked, or are now */
	struct mono due_since; /* from then on, only that list was missing. rollout.c sets it at first */
	bool open;         /* the nodes are being asked */
	struct mono asked;
	struct watch here;
	bool here_done;
	struct peer_query nodes;
	/* For rollout.c. */
	size_t n_waits;
	struct mono began, unused_since;
	struct question *prev, *next;
};

void question_join(struct question *question, struct mono now);   /* a wait begins to use it */
void question_update(struct question *question, struct mono now); /* call it often */
void question_end(struct question *question);
bool question_is_settled(const struct question *question); /* each node is done, or was given up */
bool question_is_in_vain(const struct question *question); /* the pod is going to stay in use */
bool question_ask_again(struct question *question, struct mono now); /* if its answers are old */
void question_describe(const struct question *question, struct text *ret); /* appends a line */
