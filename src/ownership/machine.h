/* Decides whether sluice or kube-proxy serves the node, for --serve=if-given and if-alone. Pure.
 * Two proxies undo each other's work, and kube-proxy never yields, so sluice does.
 *
 *   state         event                                               next state
 *   NEW           kube-proxy works                                    WATCHING
 *   NEW           nothing suggests a kube-proxy                       SERVING
 *   NEW, WATCHING, YIELDED
 *                 the node is given, and no kube-proxy is expected    SERVING
 *                 the node is given, and the grace period ends        STANDING_IN
 *   RESTARTED     kube-proxy works, or has written rules              YIELDING
 *   RESTARTED     otherwise                                           SERVING
 *   SERVING       label sluice/back                                   HANDING_BACK
 *   SERVING       kube-proxy writes rules                             YIELDING
 *   STANDING_IN   after the hold: kube-proxy has written rules        YIELDING
 *   STANDING_IN   after the hold: no label sluice/back                SERVING
 *   YIELDING      label sluice/back                                   HANDING_BACK
 *   YIELDING      kube-proxy works, and gets the connections          YIELDED
 *   YIELDING      it opens no port, or the grace period ends          STANDING_IN
 *   YIELDED       label sluice/back                                   WATCHING
 *   YIELDED       the grace period ends                               STANDING_IN
 *   HANDING_BACK  kube-proxy works, and gets the connections          WATCHING
 *   HANDING_BACK  the label is removed, and it opens no port          SERVING
 *   HANDING_BACK  the grace period ends                               STANDING_IN
 *
 * In SERVING and STANDING_IN, the daemon has kube-proxy's ports, so only new rules can reveal a kube-proxy. In YIELDING and
 * HANDING_BACK it frees ports, and follows changes until kube-proxy works. In the other states it only watches.
 * The grace period counts from the last moment at which either proxy served. */
#pragma once
#include "base/mono.h"
#include "ownership/proxy_probe.h"
#include "source/kube/claims.h"

#define OWNERSHIP_GRACE_MS 40000  /* for a kube-proxy that starts; the rest of a minute is for polling and sluice's start */
#define OWNERSHIP_PORT_MS 12000   /* kube-proxy tries its ports every 5 s. A restored ruleset closes ours this long */
#define OWNERSHIP_UNSURE_MS 20000 /* for a kube-proxy that the API server does not know */
#define OWNERSHIP_HOLD_MS 20000   /* lets sluice catch up between the tries of a kube-proxy that keeps failing */

#define OWNERSHIP_STATES(X)                 \
	X(STATE_NEW, "new")                 \
	X(STATE_WATCHING, "watching")       \
	X(STATE_RESTARTED, "restarted")     \
	X(STATE_SERVING, "serving")         \
	X(STATE_STANDING_IN, "standing-in") \
	X(STATE_YIELDING, "yielding")       \
	X(STATE_YIELDED, "yielded")         \
	X(STATE_HANDING_BACK, "handing-back")

/* The words are stable: scripts get them from `sluice probe up -o json`. */
#define OWNERSHIP_REASONS(X)                                                                                            \
	X(REASON_PROXY_WORKS, "ProxyAtWork", "kube-proxy serves this node")                                             \
	X(REASON_BACK, "HandedBack", "the node has the label sluice/back, but no kube-proxy works")                     \
	X(REASON_EXPECTED, "ProxyExpected", "kube-proxy is meant to serve this node, but does not work")                \
	X(REASON_NOT_GIVEN, "NotGiven", "kube-proxy has stopped, and the node lacks the label sluice/serve=yes")        \
	X(REASON_AVOIDED, "Avoided", "kube-proxy's DaemonSet avoids this node, which lacks the label sluice/serve=yes") \
	X(REASON_UNSURE, "Unsure", "a kube-proxy may yet start")                                                        \
	X(REASON_NO_ANSWER, "NoAnswer", "it is not known whose node this is")                                           \
	X(REASON_SERVED_BEFORE, "ServedBefore", "sluice has served this node before")                                   \
	X(REASON_GIVEN, "Given", "the node was given to sluice")                                                        \
	X(REASON_ALONE, "NoOtherProxy", "the node has no other proxy")

#define X(id, ...) id,
enum ownership_state { OWNERSHIP_STATES(X) };
enum ownership_reason { OWNERSHIP_REASONS(X) };
#undef X

enum ownership_mode {
	MODE_SERVES,
	MODE_LENDS_PORT, /* the same without its metrics port; without one, its health port, which load balancers check */
	MODE_LEAVES,     /* the same without any port that kube-proxy needs, because it is meant to come */
	MODE_WATCHES,    /* it follows only its Node, opens no port and changes nothing */
};

struct ownership {
	enum ownership_state state;
	enum ownership_reason reason;
	struct mono since; /* the start of the grace period; while sluice serves, that of the hold */
	bool proxy_wrote;  /* it has written rules, and sluice has yet to yield for that */
};

/* While sluice serves, only rules_written and claims->back count. */
struct ownership_facts {
	enum proxy_health proxy;
	bool rules;                       /* the kernel has kube-proxy's */
	bool rules_written;               /* since the last step */
	bool shadowed;                    /* sluice's rules still take the new connections */
	bool if_alone;                    /* --serve=if-alone */
	const struct kube_claims *claims; /* NULL: the API server does not answer */
	int64_t unsure_ms;                /* from the first to the last of its answers in a row with claims->unsure */
};

/* Makes at most one transition. */
void ownership_step(struct ownership *o, const struct ownership_facts *facts, struct mono now);
/* For a state that an earlier process has saved. */
void ownership_restart(struct ownership *o);

bool ownership_serves(enum ownership_state state);
enum ownership_mode ownership_mode(const struct ownership *o);
/* The kernel still forwards by sluice's rules. */
bool ownership_in_transit(enum ownership_state state);

const char *ownership_state_word(enum ownership_state state);
MUST_CHECK int ownership_state_parse(const char *word, enum ownership_state *ret); /* -EINVAL */
const char *ownership_reason_word(enum ownership_reason reason);
const char *ownership_reason_text(enum ownership_reason reason);
