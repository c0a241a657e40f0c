/* Finds virtual servers that both sluice and a running keepalived have. keepalived deletes them when it stops. */
#pragma once
#include "core/doctor/doctor.h"

struct json_t;

/* Both need root, and keepalived 2.2.0 or later. Otherwise they find nothing. */
void overlap_add_problem(const char *run_dir, struct json_t *status); /* to the daemon's response, as its first problem */
void overlap_add_finding(const char *run_dir, struct findings *ret);
