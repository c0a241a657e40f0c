/* Watches the folders of a directory of manifests with inotify, and remembers which files had
 * events. Each scan renews the watches: call begin, then dir and name for everything that it finds,
 * then end. All functions accept NULL, which watches nothing. */
#pragma once
#include "base/err.h"

struct manifest_watch;

MUST_CHECK int manifest_watch_new(struct manifest_watch **ret); /* owned: manifest_watch_free(). 0 or a negative errno */
void manifest_watch_free(struct manifest_watch *watch);
int manifest_watch_fd(const struct manifest_watch *watch); /* non-blocking, readable when there are events */

/* Reads all events. Returns true if a scan may find something new. */
bool manifest_watch_read(struct manifest_watch *watch);

/* Another process is writing this file and has not closed it, so its content may be incomplete.
 * False again 5 s after the last write, or later on a network file system. */
bool manifest_watch_written(const struct manifest_watch *watch, int dir, const char *name);
/* Ends the long wait for writers on a network file system: setting only a file's time looks like a write without a close. */
void manifest_watch_hurry(struct manifest_watch *watch);

void manifest_watch_begin(struct manifest_watch *watch);
/* Watches the folder that is open at fd; call it before reading the folder. rel: its path below the
 * directory of manifests, to watch all manifests in it; NULL: watch only the names given to
 * manifest_watch_name(). Returns a number for the folder, or -1 if it cannot be watched. */
int manifest_watch_dir(struct manifest_watch *watch, int fd, const char *rel);
/* Was there an event for this file since the last scan? dir: the number of its folder. */
bool manifest_watch_touched(const struct manifest_watch *watch, int dir, const char *name);
/* The same, and watches this name from now on, even if the folder is not watched as a whole. */
bool manifest_watch_name(struct manifest_watch *watch, int dir, const char *name);
/* True if the next scan can be limited to the files that had events. False after events for a link,
 * a subfolder, or a folder that can be reached by several paths. */
bool manifest_watch_narrow(const struct manifest_watch *watch);
/* Calls each for every file that had an event or is being written. Stops and returns false if each
 * does. folder: "" or the path of the file's folder. */
struct manifest_named {
	const char *folder, *name;
	bool touched, written;
};
bool manifest_watch_each(const struct manifest_watch *watch, bool (*each)(void *ctx, const struct manifest_named *named), void *ctx);
/* Forgets which files had events. */
void manifest_watch_seen(struct manifest_watch *watch);
/* Drops the watches that this scan did not renew, and forgets which files had events. */
void manifest_watch_end(struct manifest_watch *watch);

/* The errno of a folder that the last scan could not watch, or 0. */
int manifest_watch_failure(const struct manifest_watch *watch);
