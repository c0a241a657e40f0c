/* The whole table as manifests. Pure. */
#pragma once
#include "cli/export/director.h"

/* Sorts the table, and adds its manifests to ret. The notes about single virtual servers are comments there; notes gets them
 * too, and those about many, which are not written yet. */
void export_print(const struct old_director *director, struct notes *notes, struct text *ret);
/* Before that: adds the trials whose results export_print() will use to director->trials, and the wrappers. */
void export_list_trials(const struct old_director *director);
