/* All Services, EndpointSlices and Nodes, as the sources tell them.
 *
 * A source has lists, like one file of manifests, or all Services of the API server. It tells the model each object of
 * a list, and when the list is complete. The model finds out what is new, what has changed and what is gone, and keeps
 * what was known if that is too much to be true. reconcile/reconcile owns the only one. */
#pragma once
#include "base/mono.h"
#include "core/model/change.h"

/* A Service and its EndpointSlices. Either may be missing. */
struct service_entry {
	const char *name;        /* "namespace/name"; freed with the struct */
	struct service *service; /* NULL: not reported yet, or deleted */
	VEC(struct slice *) slices;
	bool dirty;
	struct service_entry *next_dirty;
};
/* Files may have Endpoints beside EndpointSlices, if they come from a cluster. The Endpoints do not count then. */
bool slice_is_outdated(const struct slice *slice, const struct service_entry *entry);
struct map;
struct model;

struct model *model_new(void); /* owned: model_free() */
void model_free(struct model *model);

/* ---- for sources ---- */

/* Belongs to the source. It sets the first members and may read the next ones; {0} is a list without objects. After the
 * source was freed, nobody may call model_tell(), model_update() or model_each_double(). */
struct model_list {
	const char *name;        /* if several lists have an object, the one that had it before counts, or else the first by name */
	const char *title;       /* for people: "web.yaml"; NULL: no other list has its objects */
	int64_t brake_ms;        /* how long to keep objects that a complete list lacks, if they are most of them; 0: not at all */
	bool never_empty;        /* there is always an object, so keep everything if there seems to be none */

	size_t n;                /* its objects */
	bool complete;           /* it was complete once */
	bool unnamed;            /* since then, each complete list had an object without a readable name */
	bool braking;            /* the last complete list lacked all or most objects, so they are kept … */
	size_t n_braked;         /* … this many … */
	struct mono brake_until; /* … until a list that is complete after this time says the same. The source may make it sooner */

	bool lost;               /* set by model_list_lose() */
	struct definition *definitions;
	unsigned round;          /* of the current or last list */
	bool open;               /* it is not complete, so nothing of it is used yet */
	bool again;              /* report objects as news even if their version is known */
	bool nameless;           /* it has an object without a readable name, so no object counts as missing */
};

void model_list_begin(struct model_list *list, bool again);
void model_list_end(struct model *model, struct model_list *list, struct mono now); /* it is complete: what was not told is gone */

/* The source does not have the list any more, but keeps it for now: its objects stay in use if no other list has them. lost false:
 * it is back. */
void model_list_lose(struct model *model, struct model_list *list, bool lost);
size_t model_list_alone(const struct model_list *list); /* the number of its objects that only lost lists have */
/* Is one of its objects used in place of another list's? */
bool model_list_wins(const struct model *model, const struct model_list *list);
/* object: borrowed, and empty if no Service needs it. used: as of model_update(). */
void model_list_each(const struct model_list *list, void (*each)(void *ctx, const struct change *object, bool used), void *ctx);

enum told {
	TOLD_KNOWN, /* this version was told before */
	TOLD_NEWS,
	TOLD_KEPT,  /* it is unreadable, so its earlier version stays in use */
};
/* An object of the list, or an event after it. Takes change and zeroes it; {0}: even its name is unreadable, so it may be any
 * object. list NULL: the one that has the object. */
enum told model_tell(struct model *model, struct model_list *list, struct change *change);

/* Does the list have a readable version of this object? list NULL: does any? object: as change_object() gives it.
 * ret: borrowed until the next model_tell() or model_list_end(); may be NULL. */
bool model_has_readable(const struct model *model, const struct model_list *list, const char *object, struct change *ret);

/* Called if several lists have an object, once for each pair of lists. */
typedef void model_shadowed_fn(void *ctx, const struct model_list *list, const char *object, const struct model_list *winner);
/* Makes everything that was told visible below, except for lists that are not complete. Returns false if nothing is different. */
bool model_update(struct model *model, model_shadowed_fn *shadowed, void *ctx);
bool model_has_news(const struct model *model); /* something was told since model_update() */
/* That is one object, and nothing suggests that the change of another one belongs to it. False for a deletion, for ports that change,
 * for a Service without slices, and for a slice that loses its last ready endpoint, or an endpoint that may move to another slice. */
bool model_news_stand_alone(const struct model *model);
/* Calls each for every object that several lists have, except for lists without a title. object: "default/web", the Service that it belongs to. */
void model_each_double(const struct model *model, void (*each)(void *ctx, const char *object, const char *unused, const char *used), void *ctx);

/* How far the EndpointSlices are known, as resourceVersions. 0: the source has no versions. */
struct slice_versions {
	uint64_t heard;   /* the model has every change up to this one */
	/* the last change in it. All nodes hear of this version, but not of the other one, which may be a bookmark */
	uint64_t changed;
};
void model_set_versions(struct model *model, struct slice_versions versions); /* after model_update() */

/* ---- for everybody else ---- */

struct slice_versions model_versions(const struct model *model);

/* heard is called for each object that is different: as it is now or, if it is gone, as it was. */
void model_listen(struct model *model, void (*heard)(void *ctx, const struct change *object), void *ctx);

/* More than half of them are gone at once, and not just a few: that is more likely a mistake than true. */
bool is_mass_removal(size_t n_gone, size_t n_before);

/* The next Service to compile, which is then no longer dirty; NULL: none. Borrowed until
 * model_update() or model_forget(). */
struct service_entry *model_next_dirty(struct model *model);
bool model_has_dirty(const struct model *model);
/* Frees the entry if it has neither Service nor slices. */
void model_forget(struct model *model, struct service_entry *entry);
/* Marks every Service dirty for which concerns() is true. */
void model_touch(struct model *model, bool (*concerns)(void *ctx, const struct service_entry *entry), void *ctx);
void model_touch_one(struct model *model, const char *name);

/* NULL: there is none. Borrowed until model_update(). */
const struct service_entry *model_entry(const struct model *model, const char *name);
const struct service *model_service(const struct model *model, const char *name); /* "namespace/name" */
const struct service *model_service_at(const struct model *model, const struct ip *cluster_ip);
const struct map *model_slices_in(const struct model *model, size_t bucket); /* of slice_index.h; never NULL */
const struct node *model_node(const struct model *model, const char *name);
void model_each_service(const struct model *model, void (*each)(void *ctx, const struct service *service), void *ctx);
/* The slices that count for this Service; name NULL: for any. */
void model_each_slice(const struct model *model, const char *name, void (*each)(void *ctx, const struct slice *slice), void *ctx);
void model_each_node(const struct model *model, void (*each)(void *ctx, const struct node *node), void *ctx);
const struct api_server *model_api_server(const struct model *model); /* all 0: none, or not known yet */
bool model_nodes_changed(struct model *model); /* since the last call; the API server's address counts as one */
