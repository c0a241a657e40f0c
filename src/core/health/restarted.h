/* Judges all restarted servers of a Service as one, until a client has connected to any of them. Pure.
 *
 * handshakes_judge() sees one server for some seconds. It misses pools that reconnect later, and takes clients that hang at one
 * restarted server for scanners at the next. But real scanners and monitors do not know of the roll, so they leave as many
 * SYNs in the whole Service as before, whichever server gets them. */
#pragma once
#include "core/health/handshakes.h"

struct restarted_query {                    /* all are sorted */
	const struct handshakes *usual;     /* the Service's entries, just before the first server returned */
	const struct handshakes *now;       /* its entries now */
	const struct handshakes *restarted; /* those of now that have come to a restarted server since its return */
};
/* Gives CLIENTS_CONNECT, CLIENTS_HANG or CLIENTS_ELSEWHERE. */
struct clients_judgement restarted_judge(const struct restarted_query *query);
