/* A directory of manifests as a source: reads all files, and then follows changes with inotify. */
#pragma once
#include "source/source.h"

#define MANIFESTS_BRAKE_MS 60000
#define MANIFESTS_WALK_MS 30000

/* The directory is first read after start(). brake_ms: how long to keep objects if most of them vanish at once; if all do, they are
 * kept until rescan() confirms it. 0: not at all. walk_ms: how often to look for changes without events,
 * as on network file systems. state_dir: for last_good.h; may be NULL. owned: v->free(). */
struct source *manifests_new(const char *dir, const char *state_dir, int64_t brake_ms, int64_t walk_ms);
bool manifests_state_is_current(const struct source *source); /* last_good_is_current(); ask before start() */

/* For `sluice plan`: reads the directory once, without a loop, and calls the sink before it
 * returns. -ENOENT, … if the directory itself cannot be read. */
MUST_CHECK int manifests_read_once(const char *dir, const struct source_sink *sink, struct err *err);
