/* Every kind of problem that sluice can have. A new one is a row in catalogue.c, its name here, and a call of
 * problem_raise(). Several kinds may share a reason word if they differ in their effect. */
#pragma once
#include "base/arena.h"

#include <stdbool.h>

enum problem_kind {
	/* Why a virtual server has no backend in service */
	PROBLEM_NO_SLICE,
	PROBLEM_NO_PORT,
	PROBLEM_OTHER_PORT,
	PROBLEM_NO_ENDPOINT,
	PROBLEM_UNREADY,
	PROBLEM_NO_WEIGHT,
	PROBLEM_ELSEWHERE,
	PROBLEM_NOT_HERE,
	PROBLEM_UNREAD,
	PROBLEM_DRAINED,
	PROBLEM_FAILING,
	PROBLEM_UNCHECKED,
	/* Others of a Service */
	PROBLEM_NO_SERVICE,
	PROBLEM_LEFT_OUT,
	PROBLEM_WEIGHTS,
	PROBLEM_NO_EFFECT,
	PROBLEM_UNSUITED,
	PROBLEM_WRONG_VALUE,
	PROBLEM_MASQUERADE,
	PROBLEM_NO_CLIENT,
	PROBLEM_BOTH_ROLES,
	PROBLEM_PARTLY_UNREAD,
	PROBLEM_CONFLICT,
	PROBLEM_ADDRESS_REFUSED,
	PROBLEM_WIDE_REFUSED,
	PROBLEM_ALL_PORTS_LOCAL,
	PROBLEM_NOT_FOR_BGP,
	PROBLEM_NO_ROLE,
	PROBLEM_MARK_LOST,
	PROBLEM_MARK_UNSET,
	PROBLEM_GIVEN_UP,
	PROBLEM_ADDRESS_UNVERIFIED,
	PROBLEM_FOREIGN,
	PROBLEM_NO_SCHEDULER,
	PROBLEM_OLD_SCHEDULER,
	PROBLEM_ON_BACKUPS,
	PROBLEM_ALL_FAIL,
	PROBLEM_SOME_FAIL,
	PROBLEM_TWO_PRIMARIES,
	PROBLEM_CHECKS_CANNOT_RUN,
	PROBLEM_SCRIPT_CANNOT_RUN,
	PROBLEM_NONE_ANSWERS,
	PROBLEM_SOME_DO_NOT_ANSWER,
	PROBLEM_MAY_BE_DENIED,
	PROBLEM_EJECTED,
	PROBLEM_HEALTH_PORT,
	PROBLEM_LARGE_REQUESTS,
	PROBLEM_HOOK_MISTAKE,
	PROBLEM_HOOK_TIMED_OUT,
	PROBLEM_HOOK_INCOMPLETE,
	PROBLEM_HOOK_IN_USE,
	/* Of the source, the kernel and the node */
	PROBLEM_SOURCE,
	PROBLEM_FILE,
	PROBLEM_UNSAVED,
	PROBLEM_DRAINS_UNSAVED,
	PROBLEM_OPTION,
	PROBLEM_NEEDS_RESTART,
	PROBLEM_LOCALHOST_PORTS,
	PROBLEM_HEALTH_PORT_LOCAL,
	PROBLEM_UNANNOUNCED,
	PROBLEM_UNREACHED,
	PROBLEM_ARP_RIVAL,
	PROBLEM_NO_HOLDER,
	PROBLEM_DEFINED_TWICE,
	PROBLEM_ALLOW,
	PROBLEM_KERNEL_BLOCKS,
	PROBLEM_KERNEL_REFUSES,
	PROBLEM_KERNEL_UNREADABLE,
	PROBLEM_JOURNAL,
	PROBLEM_JOURNAL_LOST,
	PROBLEM_NO_NODE,
	PROBLEM_DEAD_NODE,
	PROBLEM_HOOK_NODE,
	PROBLEM_CHECKS_LATE,
	PROBLEM_NO_SYNC,
	PROBLEM_NO_FIT_DEVICE,
	PROBLEM_KEEPALIVED,
	PROBLEM_EDIT_IGNORED,
	PROBLEM_POLICY_GAP,
	PROBLEM_LONG_CHAINS,
	PROBLEM_INSERTS_FAIL,
	PROBLEM_NODE,
	PROBLEM_MARK_BIT,
	PROBLEM_NODE_WARNING,
	PROBLEM_KINDS
};
#define PROBLEM_REFUSALS PROBLEM_NO_SERVICE /* the number of kinds in the first group */

/* The remedy wherever steering fails. By default, each node answers ARP for a bound address. */
#define REMEDY_BIND "sluice run --bind-load-balancers (beside MetalLB or kube-vip, sluice also needs --ipvs-strict-arp)"

/* The only thing that decides what fails. A fault that keeps all clients from a Service is an error. */
enum problem_severity {
	SEVERITY_NORMAL,  /* explains a virtual server, but is never raised */
	SEVERITY_ADVICE,  /* nothing fails, and no metric or Event has it */
	SEVERITY_WARNING, /* `plan --strict` fails; `status` still says OK */
	SEVERITY_ERROR,   /* `status --brief` fails too */
};
enum problem_trait {
	TRAIT_REFUSES = 1, /* new connections to the Service fail */
	TRAIT_SHARED = 2,  /* all nodes probably have it, so only a few post an Event */
	TRAIT_COMMON = 4,  /* each new Service of a cluster has it for a moment, so it is no warning in the log */
	TRAIT_LOGGED = 8,  /* its producer logs the details itself */
	TRAIT_NOTED = 16,  /* … and writes them to the history */
	TRAIT_BARE = 32,   /* its text names its object */
	TRAIT_OBSERVED = 64, /* one node may have it, or all that have clients: more post an Event if it lasts, but never all */
	TRAIT_OF_COMMAND = 128, /* only a command can find it, so no metric has it */
};
struct problem_info {
	const char *reason; /* in JSON, Events and metrics */
	enum problem_severity severity;
	unsigned traits;
	const char *meaning;
	const char *advice; /* NULL: the problem's text has it. May contain NAMESPACE and NAME of its Service */
};
const struct problem_info *problem_info(enum problem_kind kind);

static inline bool problem_is(enum problem_kind kind, enum problem_trait trait)
{
	return problem_info(kind)->traits & trait;
}

static inline bool problem_reaches(enum problem_kind kind, enum problem_severity severity)
{
	return problem_info(kind)->severity >= severity;
}

const char *problem_severity_word(enum problem_kind kind); /* in JSON and the manual */
/* The first kind with the same reason word. */
enum problem_kind problem_first_of_reason(enum problem_kind kind);
/* The table's advice for this object; NULL: none. owned: free() */
char *problem_advice(enum problem_kind kind, const char *object);
char *problem_advice_for(enum problem_kind kind, const char *object, bool from_files); /* then it speaks of no pods */
/* The message for the author of a short file, in arena; NULL for NULL. Not for text that quotes a file. */
const char *short_words(const char *message, struct arena *arena);
