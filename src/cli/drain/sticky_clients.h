/* Names the clients whose affinity holds a wait. */
#pragma once
#include "base/text.h"
#include "core/drain/operator_drain.h"

/* Adds a sentence, after a space, with those that this machine's IPVS will keep longest. Adds nothing if it shows none. */
void sticky_clients_describe(const struct backend *backend, struct text *ret);
