/* The steps that replace a virtual server with a firewall mark or port 0 by Services. Pure. */
#pragma once
#include "cli/export/director.h"
#include "cli/export/translation.h"

/* Adds them to the notes of t, and sets its subject. */
void catch_all_steps(const struct old_director *director, const struct survey_vs *vs, struct translation *t);
