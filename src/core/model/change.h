/* One report of a source: an object as it is now, or that it was deleted, or the API server's address. */
#pragma once
#include "core/model/node.h"
#include "core/model/service.h"
#include "core/model/slice.h"

enum change_kind { CHANGE_SERVICE, CHANGE_SLICE, CHANGE_NODE, CHANGE_API_SERVER };

struct change {
	enum change_kind kind;
	bool gone;               /* the object was deleted, or is not for us to serve */
	bool is_new;             /* for model_listen(): the model did not have the object */
	struct service *service; /* CHANGE_SERVICE: owned */
	struct slice *slice;     /* CHANGE_SLICE: owned */
	struct node *node;       /* CHANGE_NODE: owned */
	char *ns, *name;         /* owned; without an object above: its names. A Node has no ns */
	struct api_server api_server; /* CHANGE_API_SERVER */
	uint64_t version;        /* resourceVersion, if it is a number; 0: unknown */
};

void change_fini(struct change *change); /* frees what it still owns, and zeroes it */
bool change_unread(const struct change *change); /* it exists, but nothing but its name could be read */
struct wrong_value *change_wrong(const struct change *change); /* of its object; NULL: none */
/* "Service default/web", "Node n1"; owned: free() */
char *change_object(const struct change *change);
/* "default/web", the Service that it is or belongs to; for a Node as above. Of a change with an object. owned: free() */
char *change_owner(const struct change *change);

/* These take changes with an object. */
struct change change_share(const struct change *change); /* the same object for a second owner; nobody may modify it. owned: change_fini() */
bool change_equal(const struct change *a, const struct change *b); /* same kind of object only */
