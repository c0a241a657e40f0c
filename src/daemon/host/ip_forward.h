/* Finds out who has turned forwarding on: a director is a router only if its operator has made it one. */
#pragma once
#include "core/wanted/sides.h"

struct journal;

/* A line in /etc/sysctl.d counts at once, because writing 1 over sluice's 1 leaves no trace. */
enum forwarding_owner ip_forward_owner(const struct journal *journal);
