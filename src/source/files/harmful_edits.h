/* Makes a mistake of an edit that is valid by itself, but would harm the clients of a running Service:
 *
 *	- it takes a virtual server that another Service has, and still asks for (claims.h)
 *	- it changes between single ports, all ports and a mark so that connections are cut (core/plan/plan_successor.c)
 *
 * The edited Service keeps the version that is in use, or is left out. */
#pragma once
#include "source/files/loader.h"

/* When all objects are read. Replaces the file's claims. False: they do not tell what the file will keep in use, so call
 * claims_follow_list() when the model has its objects. */
bool manifest_hold_harmful_edits(struct loader *l);
