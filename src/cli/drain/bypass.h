/* Ways to a backend that no drain closes: other programs' virtual servers, and its own answers to ARP. */
#pragma once
#include "base/text.h"
#include "core/drain/operator_drain.h"

struct json_t;

/* Writes "another program's virtual server ... has 5 open connections to it, and sends it new ones", or nothing.
 * answer: of BACKEND_PATH, once sluice's own virtual servers give the backend no new connections.
 * Returns whether one sends it new ones. */
bool bypass_describe(const char *run_dir, const struct backend *backend, const struct json_t *answer, struct text *ret);
/* Does it answer ARP for a service address, although a director does? Takes 0.4 s or more if there is one to ask for. */
bool bypass_by_arp(const char *run_dir, const struct backend *backend, struct ip *ret_address);
