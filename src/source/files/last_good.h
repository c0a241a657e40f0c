/* Saves what is in use of each file with a mistake, so that a start changes nothing. good_text.h saves the other files.
 *
 * A saved entry counts only on this machine, and until `sluice cleanup`. Unless last_good_is_current(), it also counts only for
 * the very text that the daemon last read. So no downgrade, read-only disk or clone revives an old version.
 * A start loads the matching entries, and then reads the files as ordinary edits. */
#pragma once
#include "source/files/file.h"

struct last_good {
	char *path;         /* NULL: there is no state directory */
	bool recalled;      /* before that, nothing is saved or removed: the files may not be mounted yet */
	uint64_t machine;   /* hash of /etc/machine-id at the start; 0: there is none */
	uint64_t owner;     /* the same, but 0 if the next boot may bring another */
	bool was_current;   /* last_good_is_current() at the recall */
	bool is_written;    /* the last write has succeeded … */
	uint64_t digest;    /* … with this content */
	bool has_warned;    /* that a text cannot be saved */
	struct err failure; /* why the next start would lose something; "": it would not */
};

/* state_dir may be NULL. dir and only: as for manifest_set_new(). owned: free(path) */
struct last_good last_good_of(const char *state_dir, const char *dir, const char *only);
/* Did the last daemon keep the state directory up to date, and can this one? Not after a daemon that saved less: 1.1.0 replaces
 * or removes the stamp at each start. Not on another machine, and not on a read-only disk. Ask before last_good_save(). */
bool last_good_is_current(const struct last_good *saved);
/* Call it before any file is read. Adds to files, a map of struct manifest_file by rel, and updates the model. */
void last_good_recall(struct last_good *saved, const char *dir, struct map *files, const struct source_sink *sink);
void last_good_save(struct last_good *saved, const struct map *files, const struct model *model); /* after model_update() */
size_t last_good_forget(const char *state_dir); /* returns the number of files removed */
