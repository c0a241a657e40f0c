/* Finds settings of a Service and its EndpointSlices that cancel each other. Pure. */
#pragma once
#include "core/wanted/no_endpoints.h"

/* For a port with backends. sched: its scheduler. from_files: people have written the slices. */
bool gap_of_no_effect(const struct gap_ask *ask, const char *sched, bool from_files, struct arena *arena, struct gap *ret);
/* The same for remarks that fail nothing. */
bool gap_of_advice(const struct gap_ask *ask, const char *sched, const struct node_facts *facts, struct arena *arena,
		   struct gap *ret);

/* The annotations of the Service and its slices that cannot be understood. Files report them themselves, with their lines. */
bool gap_of_wrong_values(const struct service_entry *entry, struct arena *arena, struct gap *ret);
