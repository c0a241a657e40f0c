/* The one reason to suspect a silent backend: a packet went to it, and nothing came back. Pure.
 *
 * The packet filter reports a sample of what clients send (SIGN_SENT), whether they connect, use a pooled connection or send a
 * datagram. It also reports the backend's next packet (SIGN_HEARD). A sample that is left without one becomes SIGN_UNANSWERED. */
#pragma once
#include "core/health/outliers.h"

void samples_add(struct outliers *o, const struct report *sent);
void samples_settle(struct outliers *o, const struct report *other); /* another report of its backend says more */
/* Takes a sample that has waited long enough. False: there is none. */
bool samples_take_unanswered(struct outliers *o, struct report *ret);
