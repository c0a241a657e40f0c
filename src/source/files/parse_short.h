/* Loads the short documents of a file. */
#pragma once
#include "source/files/loader.h"

void manifest_take_short(struct loader *l, const struct json_t *json, const struct spot *spot);
/* Reports a document that is the rest of a short one, after a stray `---`. False: it is something else. */
bool manifest_take_cut_off(struct loader *l, const struct json_t *json, const struct spot *spot);

/* Call it at the end of a file that is nameless, and so keeps all its earlier objects. A short Service that was read lists all
 * its servers, so its earlier slices have to go all the same: they would keep a server in maintenance in service. */
void manifest_drop_replaced_slices(struct loader *l);

/* Makes the file bad if it has a mistake, and no longer has one of its short Services. That one may have another name or the
 * long form now, and so no earlier version to fall back on. Call it when all mistakes are known. */
void manifest_hold_removals(struct loader *l);
