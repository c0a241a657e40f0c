/* The one record of the backends' health: for each backend of a Service, what its health checks say, and whether it is ejected.
 * Detectors (reconcile/health) only write to it. core/wanted/locality and core/weight/weight decide what follows. Pure. */
#pragma once
#include "base/map.h"
#include "base/mono.h"
#include "core/model/types.h"

enum check_verdict {
	VERDICT_PASSES, /* or it is not checked */
	VERDICT_UNCHECKED, /* it is new, and has to pass a check first */
	VERDICT_NOT_RUN,   /* the same, but that check cannot run */
	VERDICT_FAILS,
};
static inline bool verdict_waits(enum check_verdict verdict)
{
	return verdict == VERDICT_UNCHECKED || verdict == VERDICT_NOT_RUN;
}

/* Why a backend is ejected. The words are part of the JSON output. */
#define EJECTIONS(X)                          \
	X(EJECTED_NOT, NULL)                  \
	X(EJECTED_REFUSES, "refuses")         \
	X(EJECTED_UNREACHABLE, "unreachable") \
	X(EJECTED_SILENT, "silent")           \
	X(EJECTED_NODE, "node-silent")
enum ejection { EJECTIONS(AS_ID) };
const char *ejection_word(enum ejection why);
const char *ejection_text(enum ejection why); /* follows the backend's address: "refuses connections" */

#define FIRM_MS 10000 /* silence for this long is no pause */

struct ejected { /* {0}: it is not */
	enum ejection cause;
	bool firm;       /* it refuses, or has long been silent: steps that cannot be undone are allowed too */
	bool on_trial;   /* it has its weight again, until a client shows whether it works */
	bool unproven;   /* clients fail, but a policy may block them. A cause counts only where all clients are masqueraded */
	bool blind;      /* probes do not show the failure, or no better backend: sticky clients stay even if it is firm */
	bool needs_tests; /* only open connections fail, so a silence limit cuts none that was not tested */
	struct mono since;
};
bool ejected_equal(const struct ejected *a, const struct ejected *b); /* ignores since */
bool ejected_fails(const struct ejected *ejected);                    /* it is not {0} */

/* A check counts for all ports of the Service that lead to this address and port; an ejection for one protocol. */
struct verdict {
	uint32_t number; /* rs_number(); the map hashes only this */
	struct rs_key rs;
	enum check_verdict check;
	struct mono check_since;
	struct ejected tcp, udp;
};
struct service_verdicts { /* never empty: a healthy backend has no entry */
	struct map backends; /* struct verdict */
	size_t n_unchecked, n_failing, n_ejected; /* the last: entries of tcp and udp that are not {0} */
	bool backups_wait;   /* no backend was in service when the latest first checks began, as after a boot */
	char name[];         /* "namespace/name" */
};
struct verdicts { /* {0} is empty */
	struct map services; /* struct service_verdicts */
};
void verdicts_fini(struct verdicts *verdicts);

/* Both return false if nothing has changed. ejected->since is ignored. */
bool verdicts_set_check(struct verdicts *verdicts, const char *service, const struct rs_key *rs, enum check_verdict check,
			struct mono now);
bool verdicts_set_ejected(struct verdicts *verdicts, const char *service, uint8_t proto, const struct rs_key *rs,
			  const struct ejected *ejected, struct mono now);
void verdicts_set_backups_wait(struct verdicts *verdicts, const char *service, bool wait); /* kept only with a verdict */

/* verdicts and service may be NULL. NULL: all its backends are healthy. Borrowed until the next change, as are all below. */
const struct service_verdicts *verdicts_of(const struct verdicts *verdicts, const char *service);
const struct verdict *verdict_find(const struct service_verdicts *of, const struct rs_key *rs); /* never NULL; of may be */
/* For a virtual server that masquerades all its clients, or one that does not. Never NULL. */
const struct ejected *verdict_ejected(const struct verdict *verdict, uint8_t proto, bool masquerades);
enum check_verdict verdicts_check(const struct verdicts *verdicts, const char *service, const struct rs_key *rs);

/* sticky: clients keep their backend, so that weight 0 would move them. */
static inline bool ejected_counts(const struct ejected *ejected, bool sticky)
{
	return ejected->cause && (!sticky || (ejected->firm && !ejected->blind));
}
