/* Makes IPVS restart the timer of a UDP flow with NAT, with the timeout that is set now. Neither end gets a packet. */
#pragma once
#include "core/model/types.h"
#include "kernel/segment/raw.h"

bool renewal_is_possible(const struct raw *raw, uint8_t family);
void renewal_send(const struct raw *raw, const struct rs_key *server, const struct ip *client, uint16_t client_port);
