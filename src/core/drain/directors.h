/* When has a wait ended on several directors? Pure.
 *
 * A standby's counts can be too high or too low, because connection sync repeats only what has packets. So each director leaves
 * out the addresses at which it is the standby, except that the server has to be out of service there too. In return, each
 * address needs a director that holds it. */
#pragma once
#include "core/model/node_facts.h"

#define DIRECTORS_MAX 16

/* A director's part at the addresses of one server's virtual servers. */
struct director_part {
	struct ips holds;     /* it has them on a network card */
	struct ips lacks;     /* it is the standby */
	bool shares;          /* it serves others that any director may serve at the same time */
	struct ips announces; /* all that it has on a card: only the standby may remember that the server was behind one */
};
void director_part_fini(struct director_part *part);

struct director_report {
	enum { REPORT_SILENT, REPORT_BUSY, REPORT_DONE } state;
	struct director_part part; /* empty if it is silent */
};

struct directors_verdict {
	enum {
		DIRECTORS_DONE,         /* director: one that has decided */
		DIRECTORS_DONE_WITHOUT, /* director: a silent one, which cannot matter, because this one holds all addresses */
		DIRECTORS_BUSY,         /* director: it is not done */
		DIRECTORS_SILENT,       /* director: it may have connections */
		DIRECTORS_NO_HOLDER,    /* no director holds address */
	} kind;
	size_t director;
	struct ip address;
};
/* reports: this director's first. */
struct directors_verdict directors_judge(const struct director_report *reports, size_t n);
