/* Which virtual servers each file asks for, so that an edit cannot take one from a running Service.
 *
 * A claim follows the file's text, not its last good version. So two files can swap their ports: once both texts are there,
 * neither asks for its old one. While an edit is refused, the version in use has *kept* claims, which yield only to a
 * Service that may be part of such a swap. Only cluster IPs count, as the short form has no other addresses. */
#pragma once
#include "base/map.h"
#include "core/model/model.h"

struct manifest_file;

struct claim {
	struct vs_key key;
	const char *service; /* "namespace/name" */
	const struct manifest_file *file;
	bool is_kept;
	bool is_inherited;          /* from a running Service of the same file, so it holds before the model has it */
	struct claim *next;         /* of the same key */
	struct claim *next_in_list; /* in one of the lists of struct file_claims */
};

/* Of all files. */
struct claims {
	struct map by_key; /* the first struct claim of each */
	bool has_past;     /* the model has what ran before, so a further claim is an edit */
	bool has_started;  /* the start is over */
};

struct file_claims {
	struct claims *all;  /* borrowed; NULL: nothing is recorded */
	struct arena *arena; /* has both lists; NULL: they are empty */
	struct claim *own;
	struct claim *refused; /* copies, for which the file has a mistake */
};

void claims_add(struct manifest_file *file, const struct service *service, bool is_kept);
void claims_inherit(struct manifest_file *file);     /* before its list gets the new text's objects */
void claims_follow_list(struct manifest_file *file); /* replaces its own by those of its objects in the model */
void claims_clear(struct manifest_file *file);
void claims_refuse(struct manifest_file *file, const struct claim *claim);

const struct claim *claims_on(const struct claims *all, const struct vs_key *key); /* NULL: none */
/* The claim of another Service that has this key now, while the claimant does not. NULL: none. */
const struct claim *claims_find_holder(const struct claims *all, const struct model *model, const struct claim *claim);
/* Has a holder given way, so that the file would now be read differently? */
bool claims_are_freed(const struct manifest_file *file, const struct model *model);

size_t service_n_keys(const struct service *service);
struct vs_key service_key(const struct service *service, size_t i);
bool service_has_key(const struct service *service, const struct vs_key *key); /* service may be NULL */
