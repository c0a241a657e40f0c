/* This node's part in a pair of directors, where VRRP moves the service addresses. Pure. */
#pragma once
#include "core/wanted/compile.h"

/* Sets vs->role, and what follows from it: the own backends of a standby, in arena. Its backends must be set.
 * address: compiled_role_ip(). True: the node cannot play its part, and ret_gap says why. */
bool director_assign(struct wanted_vs *vs, const struct ip *address, const struct node_facts *facts, struct arena *arena,
		     struct gap *ret_gap);
bool director_is_standby(const struct wanted_vs *vs);
bool director_may_be_standby(const struct wanted_vs *vs); /* it is, or has a mark without an address */
/* For people and metrics: never ROLE_STANDBY_SERVER, and ROLE_NONE for a key whose address does not move. */
enum director_role director_shown_role(const struct wanted_vs *vs);
