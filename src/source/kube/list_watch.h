/* Follows one kind of objects: lists it, then watches it, and recovers from every error. Decides
 * which request comes next, and tells the model what the answers say. Pure: no I/O, no clock. */
#pragma once
#include "core/model/model.h"
#include "decode/stream/stream.h"
#include "source/kube/response.h"

struct kube_kind {
	const char *kind, *plural; /* "Service", "services" */
	const char *path;          /* "/api/v1/services" */
	const char *labels;        /* labelSelector; NULL: all */
	const char *fields;        /* fieldSelector, left out if the server does not support it; NULL: none */
	bool never_empty;          /* every cluster has at least one, so an empty list is wrong */
	int64_t relist_ms;         /* do not watch, but list again after about this time, or sooner if there are few; 0: watch */
};

struct kube_follow_options {
	bool stream;        /* get the list as initial events of a watch, if the server supports it: that costs it less */
	int64_t silence_ms; /* repeat the request for a watch that has sent nothing for this long */
	int64_t brake_ms;   /* how long objects are kept that a list would remove, if they are most of the kind; 0: not at all */
	uint64_t seed;      /* for the jitter */
};

/* The next request. */
struct kube_ask {
	bool watch;          /* the answer is a stream of events */
	int64_t silence_ms;  /* give up if nothing is received for this long */
	char *target;        /* path and query; owned: free() */
};

/* A check asks whether the server already has the version that we have. After its data was restored
 * from a backup, it may not. It would accept a watch from that version all the same, and send
 * nothing until it gets there, which may take days. */
enum kube_stage { KUBE_LISTS, KUBE_STREAMS, KUBE_CHECKS, KUBE_WATCHES };

/* The current error. */
struct kube_trouble {
	unsigned tries;  /* failed requests in a row; 0: no error */
	int code;        /* of HTTP or of a Status; 0: no answer */
	char text[256];  /* the message of the server or the connection */
};

/* Other files may read it. */
struct kube_follow {
	const struct kube_kind *kind;
	struct model *model;
	struct kube_follow_options options;
	enum kube_stage stage;
	struct model_list list;
	struct kube_trouble trouble;

	char *version;               /* the server's resourceVersion that we have; NULL: none */
	uint64_t changed;            /* that of the last change of an object, which other clients get too */
	char *more;                  /* the next page of the list; NULL: the first one */
	bool latest;                 /* list the server's latest state; false: one that is at least as new as version will do */
	bool resend;                 /* report all objects of the list as changes, not only those with a new version */
	bool no_pages;               /* list without pages, because they expired */
	bool check_first;            /* check before the next watch */
	bool no_stream, no_fields, no_check; /* the server does not support it */
	bool running;                /* a request is running */
	bool had_event;              /* the running watch has sent an event */
	bool relist;                 /* list again, even if a request is running */
	unsigned fails;              /* since the last success that lasted a while */
	unsigned silences;           /* watches in a row that sent nothing */
	unsigned renewals;           /* watches that the server has ended on time */
	struct mono began;           /* the running request */
	struct mono list_began;      /* the last list, which may be running */
	struct mono listed;          /* when the last complete list began; MONO_NEVER: there is none */
	struct mono next;            /* when to send the next one */
	int code;                    /* of a Status in the running answer; 0: none */
	char message[256];
	uint64_t random;
};

/* The resourceVersion as a number, which grows in all versions of Kubernetes. 0: not a number, so
 * it cannot be compared. */
uint64_t kube_version(const char *version);

/* Borrows model until kube_follow_fini(). */
void kube_follow_init(struct kube_follow *f, struct model *model, const struct kube_kind *kind, const struct kube_follow_options *options);
void kube_follow_fini(struct kube_follow *f);

/* When to call kube_follow_ask(). If a request is still running then, cancel it. MONO_NEVER: wait
 * for its end. */
struct mono kube_follow_due(const struct kube_follow *f);
void kube_follow_ask(struct kube_follow *f, struct mono now, struct kube_ask *ret_ask);

/* Call it when the answer begins with status 200. */
void kube_follow_accepted(struct kube_follow *f);
/* Takes event->change. */
enum told kube_follow_event(struct kube_follow *f, struct kube_event *event, struct mono now);
/* list: NULL unless the answer was a complete list. */
void kube_follow_end(struct kube_follow *f, const struct kube_answer *answer, const struct kube_list *list, struct mono now);

/* For a kind that is not watched: is a list that began at listed new enough for a question at since? If not, the next list
 * is due now. */
bool kube_follow_refresh(struct kube_follow *f, struct mono listed, struct mono since, struct mono now);
/* The same, but only a list that began at since or later will do. It is brought forward only if all nodes can afford that. */
enum nodes_known kube_follow_renew(struct kube_follow *f, struct mono listed, struct mono since);
/* Lists again soon, reports all objects as changes, and releases the brake. */
void kube_follow_relist(struct kube_follow *f, struct mono now);
