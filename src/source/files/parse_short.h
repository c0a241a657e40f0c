/* Loads the short documents of a file. */
#pragma once
#include "source/files/loader.h"

void manifest_take_short(struct loader *l, const struct json_t *json, const struct spot *spot);

/* Call it at the end of a file that is nameless, and so keeps all its earlier objects. A short Service that was read lists all
 * its servers, so its earlier slices have to go all the same: they would keep a server in maintenance in service. */
void manifest_drop_replaced_slices(struct loader *l);

/* Makes the file bad if it has a mistake while one of its short Services becomes long. The objects of the two forms have other
 * names, so a wrong one has no earlier version to fall back on. */
void manifest_hold_conversion(struct loader *l);
