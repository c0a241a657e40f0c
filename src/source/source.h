/* The interface of all sources of Services, EndpointSlices and Nodes. */
#pragma once
#include "core/problem/catalogue.h"
#include "base/err.h"
#include "base/log.h"
#include "core/model/model.h"
#include "core/status/view.h"

struct uv_loop_s;

/* Where a source tells what it finds. It uses this only from the loop, never during start(). */
struct source_sink {
	void *ctx;
	struct model *model; /* it tells the objects here, and calls model_update() after each burst */
	void (*changed)(void *ctx); /* the model is different now; may be NULL */
	/* The first lists are in the model. An object that cannot be read is
	 * told as unread, if its name is known. partial: some names are unknown, so any
	 * missing object may still exist. Called again with false when all names are known. */
	void (*synced)(void *ctx, bool partial);
	/* A line for the log, such as a file that does not parse or an invalid object. */
	void (*report)(void *ctx, enum log_level level, const char *line);
};

/* Something that happened to an object on this node, to be shown with the object at its source. */
struct source_note {
	const char *kind;           /* "Service", "Node" */
	const char *ns, *name, *uid; /* ns: NULL if it has none; uid: "" if unknown */
	const char *node;           /* the name of this node */
	const char *reason;         /* "AddressConflict" */
	const char *text;
	bool warning;
};

/* Something that people wrote and that sluice cannot use now. */
struct source_mistake {
	const char *service; /* "default/web"; NULL: it may concern any Service */
	const char *place;   /* "/etc/sluice/web.yaml:9:3" */
	const char *what;    /* "spec.ports[0].port must be …; its last good version stays in use" */
	enum problem_kind kind; /* PROBLEM_FILE, or PROBLEM_NO_EFFECT, which has a service */
	bool hides;             /* its file may define Services of which no version is known */
};

struct source;
struct source_vtbl {
	MUST_CHECK int (*start)(struct source *source, struct uv_loop_s *loop, const struct source_sink *sink, struct err *err);
	void (*rescan)(struct source *source); /* SIGHUP: read everything again soon */
	void (*state)(const struct source *source, struct view_source *ret);
	/* Calls each for the first mistakes by place; borrowed for the call. NULL: the source has no files. */
	void (*mistakes)(const struct source *source, void (*each)(void *ctx, const struct source_mistake *mistake), void *ctx);
	void (*note)(struct source *source, const struct source_note *note); /* copied; NULL: the source cannot show notes */
	void (*stop)(struct source *source);   /* closes its handles; the sink is not called afterwards */
	void (*free)(struct source *source);   /* after stop and after the loop has run its closing callbacks */

	/* A source may lack objects, or lag behind. Each question makes it fetch what is missing, and is false until the model
	 * has that: ask again. All are NULL if the model is always complete. */
	/* This Node as it was at about since, if it exists? */
	bool (*has_node)(struct source *source, const char *name, struct mono since);
	/* The Node of the client at ip, which claims to be the node with this name? Also true when it is no use waiting. */
	bool (*has_peer)(struct source *source, const char *name, const struct ip *ip);
	/* All Nodes as they were at since, or later? That is expensive in a large cluster. if_few: there, any
	 * earlier list will do. */
	bool (*has_nodes)(struct source *source, struct mono since, bool if_few);
	/* This slice as it was at since, or later? */
	bool (*is_current)(struct source *source, const struct slice *slice, struct mono since);
	/* Begins or ceases to keep all Nodes in the model. */
	void (*keep_nodes)(struct source *source, enum node_need need);
};
struct source {
	const struct source_vtbl *v;
};
