/* Asks the API server which proxy a node is meant to have. */
#pragma once
#include "base/err.h"
#include "base/mono.h"

struct json_t;
struct kube_http;
struct node;

struct kube_claims {
	bool given, back;   /* the Node has the label sluice/serve, or sluice/back */
	bool left_out;      /* only the lack of sluice/back keeps kube-proxy off this node, as after a move */
	bool avoided;       /* a DaemonSet of kube-proxy keeps off this node for a reason of its own */
	bool unsure;        /* there is no such Node, or sluice has no permission to list the DaemonSets */
	char claimant[300]; /* what gives the node a kube-proxy: "the DaemonSet kube-proxy"; "": nothing does */
};

/* The DaemonSets of kube-system, and the pod kube-proxy-NODE. */
enum claim_kind { CLAIM_DAEMONSETS, CLAIM_POD, CLAIM_KINDS };

struct claims_query;
struct claims_query *claims_query_new(struct kube_http *http, const char *node); /* owned: claims_query_free() */
void claims_query_free(struct claims_query *query); /* after kube_http_stop(); NULL is fine */
/* From requests that began at since or later. self: NULL if there is no such Node.
 * -EINPROGRESS: call it again soon. -EAGAIN: they have failed; a later since repeats them. */
MUST_CHECK int claims_query_get(struct claims_query *query, const struct node *self, struct mono since, struct kube_claims *ret,
				struct err *err);

/* claims_read.c. self and each of objects may be NULL, and objects malformed. */
void kube_claims_read(const struct node *self, struct json_t *const objects[CLAIM_KINDS], struct kube_claims *ret);
