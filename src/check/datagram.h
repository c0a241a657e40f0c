/* What the checks dns and udp send, and what they make of a response. Pure. */
#pragma once
#include "core/model/check_spec.h"

#define DATAGRAM_SAYS 48

/* Returns the size, which may be 0. id: tells the response to this DNS query from others. */
size_t datagram_request(const struct check *check, uint16_t id, uint8_t ret[CHECK_PAYLOAD_MAX]);

/* A dns check without a question of its own sends a second request if the first gets no quick response. Either may pass it. */
bool datagram_has_second(const struct check *check);
size_t datagram_second_request(uint16_t id, uint8_t ret[CHECK_PAYLOAD_MAX]);

enum datagram_verdict { DATAGRAM_PASSES, DATAGRAM_FAILS, DATAGRAM_STRAY /* it responds to another query: go on waiting */ };
/* ret_says: "NOERROR", "a response without the text"; not set for a stray one. */
enum datagram_verdict datagram_judge(const struct check *check, uint16_t id, const uint8_t *bytes, size_t n,
				     char ret_says[DATAGRAM_SAYS]);
