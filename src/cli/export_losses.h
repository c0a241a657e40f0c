/* What a configuration of keepalived or ldirectord has beyond the kernel's table, and would lose in a move to sluice. */
#pragma once
#include "base/text.h"

/* Adds a sentence in each line of ret_notes. Returns false if sluice has no counterpart for a setting, or if the file cannot
 * be read. Its content tells which program it is for. */
bool export_losses(const char *path, struct text *ret_notes);
