/* What set.c and set_mistakes.c share. */
#pragma once
#include "source/files/last_good.h"
#include "source/files/set.h"

/* A subfolder that cannot be read. */
struct unread {
	char *rel;
	char *place, *what; /* for people */
	int error;
	bool seen;
};

struct manifest_set {
	char *dir, *only;
	char *dir_shown; /* with escapes, for messages */
	const struct source_sink *sink;
	struct map files;              /* struct manifest_file by rel */
	struct manifest_file *waiting; /* found, but not read yet */
	VEC(struct unread) unread;
	struct last_good saved;
	enum manifest_reader reader;
	struct claims claims;
	/* The current or last scan. */
	bool all, unsettled, unfinished; /* see set.h */
	bool written;                    /* it skipped a file that another process is writing */
	bool failed;                     /* a file could not be read, so every scan tries again */
	size_t new_bytes;                /* that it may still read of new files */
	struct manifest_file *deleted;   /* manifest_set_look() has seen that this one is gone */
	/* Files that have vanished. */
	int64_t brake_ms;
	bool confirmed; /* they are deleted */
	bool doubts;    /* some lists are lost, see core/model/model.h */
	char *doubt;    /* why, for people */
	struct mono doubt_until;
	unsigned scans, told; /* number of the current scan, and of the one before the last manifest_set_tell() */
	dev_t dev;            /* the directory itself … */
	ino_t ino;            /* … as the model knows it */
};

bool manifest_set_has_files(const struct manifest_set *set, const char *folder); /* below that subfolder */
