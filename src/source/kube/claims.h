/* Asks the API server which proxy a node is meant to have. For the time before the daemon's loop: each call blocks. */
#pragma once
#include "source/source.h"

struct json_t;

struct kube_claims {
	bool given, back;   /* the Node has the label sluice/serve, or sluice/back */
	bool left_out;      /* only the lack of sluice/back keeps kube-proxy off this node, as after a move */
	bool avoided;       /* a DaemonSet of kube-proxy keeps off this node for a reason of its own */
	bool unsure;        /* there is no such Node, or the server refuses to list it or the DaemonSets */
	char claimant[300]; /* what gives the node a kube-proxy: "the DaemonSet kube-proxy"; "": nothing does */
};
struct kube_asker {
	const char *kubeconfig, *master; /* as kube_access_find() takes them */
	const char *node;
	const char *direct; /* as in struct kube_access */
};

/* labels_only: leaves out DaemonSets and the pod. -EAGAIN: the server does not answer now; other errors: no credentials. */
MUST_CHECK int kube_claims_ask(const struct kube_asker *asker, bool labels_only, struct kube_claims *ret, struct err *err);
/* Tries for three seconds to post a warning about the Node. */
void kube_claims_warn(const struct kube_asker *asker, const char *reason, const char *text);

/* claims_read.c: from the lists of this Node and of DaemonSets, and the pod kube-proxy-NODE. Each may be NULL or malformed. */
void kube_claims_read(const struct json_t *nodes, const struct json_t *daemonsets, const struct json_t *pod,
		      struct kube_claims *ret);
