/* Translates one virtual server into a draft of its manifests. Pure. */
#pragma once
#include "cli/export/director.h"
#include "cli/export/translation.h"

#define EXPORT_IF_ALL_FAIL "backup-or-refuse" /* as keepalived and ldirectord do */

/* vs has an address and a port. t needs its subject, its general notes, and the name of its draft. */
void translate(const struct old_director *director, const struct survey_vs *vs, const struct definitions *definitions,
	       struct translation *t);
