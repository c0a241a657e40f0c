/* Greets the nodes that a hook has missed, to learn when they are back. */
#pragma once
#include "rollout/peer_client.h"

#define HELLO_STRANGER "stranger" /* a line of the answer: the other node does not know this one's address yet */

struct missed_nodes;
/* owned: missed_nodes_close() */
struct missed_nodes *missed_nodes_new(struct uv_loop_s *loop, const struct peer_client_options *nodes);
void missed_nodes_close(struct missed_nodes *all); /* NULL is fine; run the loop afterwards for its closing callbacks */
/* This node is greeted until it answers or its Node is deleted. Only the first twenty count. */
void missed_nodes_add(struct missed_nodes *all, const char *name, const char *why);
void missed_nodes_each(const struct missed_nodes *all, void (*each)(void *ctx, const char *name, const char *why), void *ctx);
