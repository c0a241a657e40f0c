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
};

struct kube_follow_options {
	int64_t silence_ms; /* repeat the request for a watch that has sent nothing for this long */
	int64_t brake_ms;   /* how long objects are kept that a list would remove, if they are most of the kind; 0: not at all */
	unsigned phase_s;   /* long watches begin at this second of the clock's minute */
	uint64_t seed;      /* for the jitter */
};

/* The next request. */
struct kube_ask {
	bool watch;          /* the answer is a stream of events */
	int64_t silence_ms;  /* give up if nothing is received for this long */
	int64_t lasts_ms;    /* of a watch: the server should have ended it by then */
	char *target;        /* path and query; owned: free() */
};

/* A check asks whether the server already has the version that we have. After its data was restored
 * from a backup, it may not. It would accept a watch from that version all the same, and send
 * nothing until it gets there, which may take days. */
enum kube_stage { KUBE_LISTS, KUBE_CHECKS, KUBE_WATCHES };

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
	bool no_fields, no_check;    /* the server does not support it */
	bool running;                /* a request is running */
	bool had_event;              /* the running watch has sent an event */
	bool relist;                 /* list again, even if a request is running */
	unsigned timeout_s;          /* of the running watch */
	unsigned fails;              /* since the last success that lasted a while */
	unsigned silences;           /* watches in a row that sent nothing */
	unsigned renewals;           /* watches that the server has ended on time */
	struct mono began;           /* the running request */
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
/* multiplexed: requests share a connection, whose health is watched by other means. */
void kube_follow_ask(struct kube_follow *f, struct mono now, bool multiplexed, struct kube_ask *ret_ask);

/* Call it when the answer begins with status 200. */
void kube_follow_accepted(struct kube_follow *f);
/* Takes event->change. */
enum told kube_follow_event(struct kube_follow *f, struct kube_event *event);
/* list: NULL unless the answer was a complete list. */
void kube_follow_end(struct kube_follow *f, const struct kube_answer *answer, const struct kube_list *list, struct mono now);

/* Cancel the running request. Nothing is due until next is set; then it lists again. */
void kube_follow_pause(struct kube_follow *f);
/* Lists again soon, reports all objects as changes, and releases the brake. */
void kube_follow_relist(struct kube_follow *f, struct mono now);
