/* Walks a directory of manifests: finds the files, follows links, and renews the watches. Does not
 * read the files. */
#pragma once
#include "base/err.h"

#include <sys/stat.h>

struct manifest_watch;

/* A manifest that the walk found. Everything is borrowed for the call. */
struct manifest_found {
	const char *rel;  /* path below the directory */
	int dirfd;        /* to open it: openat(dirfd, name) */
	const char *name;
	int dir;          /* number of its folder: manifest_watch_dir() */
	int error;        /* errno of stat(), or 0; with an error, st is invalid */
	struct stat st;   /* of the target, if it is a link */
	bool touched;     /* there was an event for it since the last walk */
	bool written;     /* another process is writing it */
};

struct manifest_visitor {
	void *ctx;
	void (*file)(void *ctx, const struct manifest_found *found);
	/* A subfolder that cannot be read, or a link whose target is missing or cannot be read. */
	void (*unreadable)(void *ctx, const char *rel, int error);
	const char *only; /* the one name to visit in dir itself, even if it is hidden or has another ending; NULL: all */
};

/* Calls file for each regular file below dir that has a manifest's name, in any order. If a link
 * leads back to a folder on its own path, it is not followed. watch may be NULL. Returns a negative
 * errno if dir itself cannot be read or has too many files; ignore the files found until then. */
MUST_CHECK int manifest_tree_walk(const char *dir, struct manifest_watch *watch, const struct manifest_visitor *visitor,
				  struct err *err);
