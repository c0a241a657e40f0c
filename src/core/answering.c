/* Compares two readings of a real server's counters. A connection that was accepted has at least two packets from its client, and one
 * from the backend. */
#include "core/answering.h"

/* A reading may fall between a packet and its answer, so allow a few more. */
static bool is_one_each(uint32_t packets, uint32_t connections)
{
	return packets <= connections + connections / 8;
}

void answering_note(struct answering *a, const struct rs_row *row, struct mono now)
{
	const uint32_t connections = row->connections - a->connections, in = row->packets[0] - a->packets[0], out = row->packets[1] - a->packets[1];
	const uint16_t now_s = (uint16_t)(now.ms / 1000), age_s = (uint16_t)(now_s - a->failed_at_s);
	/* The counters go back with `ipvsadm -Z`. Answers of a direct server do not pass IPVS. */
	const bool judged = connections <= INT32_MAX && row->weight > 0 && !forwarding_is_direct(&row->forwarding);

	a->connections = row->connections;
	a->packets[0] = row->packets[0];
	a->packets[1] = row->packets[1];
	if (judged && connections && (!out || (is_one_each(in, connections) && is_one_each(out, connections)))) {
		a->failed = (uint8_t)(a->failed + connections < ANSWERING_SURE ? a->failed + connections : ANSWERING_SURE);
		a->failed_at_s = now_s;
		a->refuses = out > 0;
		a->fails = a->fails || a->failed == ANSWERING_SURE;
	} else if (!judged || out || age_s >= ANSWERING_FORGET_S) {
		a->failed = 0;
		a->fails = false;
	} else if (a->failed && age_s >= ANSWERING_WAIT_S) {
		a->fails = true;
	}
}
