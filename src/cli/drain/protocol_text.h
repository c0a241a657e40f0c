/* Words what a drain does to each protocol of a backend. TCP always drains; UDP and SCTP only if that is asked for. */
#pragma once
#include "base/text.h"

struct json_t;

enum { FATE_TCP, FATE_UDP, FATE_SCTP, FATE_PROTOCOLS };
struct protocol_fates { /* {0}: none is known */
	struct protocol_fate {
		bool drains, deletes; /* in some of its virtual servers */
		double lost;          /* flows that the deletion has ended; 0: none, or unknown */
	} of[FATE_PROTOCOLS];
	bool is_short; /* its Services are from short files */
};

void protocols_note(struct protocol_fates *fates, const struct json_t *answer); /* adds an answer of BACKEND_PATH */
bool protocols_delete(const struct protocol_fates *fates);                      /* does any of them not drain? */

/* Each appends sentences, with a blank before each. */
void protocols_add_continuing(const struct protocol_fates *fates, struct text *ret); /* "Open ones continue: …" */
void protocols_add_deleted(const struct protocol_fates *fates, struct text *ret);    /* "UDP does not drain without …" */
/* For the end of a wait: "no connection is left on", then node and scope */
void protocols_add_end(const struct protocol_fates *fates, const char *node, const char *scope, struct text *ret);
