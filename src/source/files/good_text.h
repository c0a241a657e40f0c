/* Saves the text of each file without a mistake, so that a mistake made while sluice is stopped has a last good version.
 *
 * Each file has its own copy, and no write waits for the disk. So saving an edit costs less than parsing it. */
#pragma once
#include "base/text.h"
#include "source/files/last_good.h"

/* After each load. Does nothing if the text has a mistake, or is saved already. text: as it was parsed. */
void good_text_save(struct manifest_file *file, const struct text *text, const struct source_sink *sink);
/* Only if last_good_is_current(). Sets file->saved_seal. False: there is none. */
bool good_text_read(struct manifest_file *file, struct text *ret);
void good_text_remove(const struct last_good *saved, const struct manifest_file *file);
void good_text_keep_only(const struct last_good *saved, const struct map *files); /* files: struct manifest_file */
