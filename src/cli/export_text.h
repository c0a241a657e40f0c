/* The kernel's IPVS table as manifests. Pure. */
#pragma once
#include "base/text.h"
#include "kernel/ipvs/survey.h"

/* Sorts the survey. ret_notes: what people have to know, a sentence in each line; the manifests have the same as comments.
 * They begin with first_notes, which has that form too. Returns false if the manifests cannot express all of the table. */
bool export_text(struct survey *survey, const char *first_notes, struct text *ret, struct text *ret_notes);
