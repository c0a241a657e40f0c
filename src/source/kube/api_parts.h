/* The state of the API server as a source. Only for api.c, api_queries.c and other_nodes.c. */
#pragma once
#include "source/kube/api.h"
#include "source/kube/burst.h"
#include "source/kube/list_watch.h"
#include "source/kube/other_nodes.h"

#include <uv.h>

/* Indexes of the watchers. */
#define SERVICES 0
#define SLICES 1
#define NODES 2             /* this Node, or all */
#define OTHERS SOURCE_KINDS /* the other Nodes */
#define WATCHERS (SOURCE_KINDS + 1)

enum sync_state { SYNC_NONE, SYNC_PARTIAL, SYNC_DONE };

/* One kind, and its running request. */
struct kube_watcher {
	struct kube_api *api;
	struct kube_follow follow;
	uv_timer_t due;
	struct kube_call *call;
	struct kube_stream *stream; /* of the answer; NULL: no answer yet, or in an unknown format */
	bool watch;                 /* the request is a watch */
	int status;                 /* of the answer */
	struct mono heard;          /* when the server last proved that it sends changes */
	int reported_code;          /* of the denial in the log; 0: none */
	bool brake_reported;
	size_t n_reports;
};

struct kube_api {
	struct source source;
	struct kube_api_options options;
	char *kubeconfig, *master, *name;
	char *own, *others;       /* field selectors for Nodes; NULL: all Nodes */
	struct api_server server; /* without its peer */
	uv_loop_t *loop;
	struct source_sink sink;
	struct kube_http *http;
	struct event_queue *events;
	struct kube_lookups *slices;
	struct claims_query *claims; /* NULL: never needed */
	struct kube_kind kinds[WATCHERS];
	struct kube_watcher watchers[WATCHERS];
	struct other_nodes other_nodes;
	struct burst burst;
	uv_timer_t calm;
	bool running;
	enum sync_state sync;
	struct mono started, trouble_since;
	struct mono services_listed; /* and their slices, for the first time; MONO_NEVER: not yet */
	uint64_t services_changed;   /* kube_follow.changed at that time */
	char *trouble;               /* the present one; NULL: none */
	int trouble_code;
	char *silence;            /* the sentence for a server that has sent nothing since the start */
	bool answered;            /* it has, if only with an error */
	bool lost;                /* the log has said that the server does not answer */
	char stale[ERR_TEXT_MAX]; /* the reported error of the credentials' files */
};

void watcher_schedule(struct kube_watcher *w); /* sets its timer for the next request */
/* Call it after every call of kube_follow: passes on what is new, and schedules the next request. */
void watcher_proceed(struct kube_watcher *w);

/* api_queries.c: as in struct source_vtbl. */
bool api_has_node(struct source *source, const char *name, struct mono since);
bool api_has_peer(struct source *source, const char *name, const struct ip *ip);
bool api_has_nodes(struct source *source, struct mono since, bool if_few);
void api_keep_nodes(struct source *source, enum node_need need);
bool api_is_current(struct source *source, const struct slice *slice, struct mono since);
