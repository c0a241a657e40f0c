/* The Kubernetes API server as a source: lists and then watches Services, EndpointSlices and Nodes. */
#pragma once
#include "decode/stream/stream.h"
#include "source/source.h"

struct kube_claims;

struct kube_api_options {
	const char *kubeconfig, *master; /* as kube_access_find() takes them */
	const char *direct;              /* as in struct kube_access; borrowed for good */
	enum kube_format format;         /* to ask for; the server may answer in the other one */
	int64_t brake_ms;                /* as in struct kube_follow_options */
	int64_t silence_ms;              /* repeat the request for a watch that has sent nothing for this long */
	int64_t nodes_ms;                /* how long anything waits for a list of Nodes, or for the end of a refusal */
	const char *node;                /* watch the other Nodes only on request; borrowed for good. NULL: watch all */
	bool only_node;                  /* watch nothing but that Node */
	bool once;                       /* the caller stops after the first lists or an error */
};
/* Protobuf, brake_ms a minute, silence_ms 40 s, nodes_ms 30 s. */
extern const struct kube_api_options kube_api_defaults;

/* Copies the options. start() reads the kubeconfig and fails if it cannot. If the server does not
 * answer, that is only reported and tried again for ever. owned: v->free(). */
struct source *kube_api_new(const struct kube_api_options *options);
/* As claims_query_get(), for a running source with options.node. */
MUST_CHECK int kube_api_claims(struct source *source, const struct node *self, struct mono since, struct kube_claims *ret,
			       struct err *err);
