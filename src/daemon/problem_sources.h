/* Raises the problems that the reconciler does not know: those of the source, of health checks, and of the node. */
#pragma once
#include "core/problem/busy_node.h"
#include "core/status/view.h"
#include "kernel/inspect/nft.h"
#include "kernel/inspect/proxy_rules.h"

struct checker;
struct kernel;
struct reconcile;
struct service_health;
struct source;
struct web;

struct problem_sources { /* borrows its parts */
	struct reconcile *reconcile;
	struct source *source;
	struct checker *checker;
	const struct service_health *service_health; /* NULL: not there */
	const struct web *web;                       /* the same */
	const char *device;                          /* for service addresses */
	struct kernel *kernel;                       /* of Linux; NULL: there is none */
	bool masquerade_all;
	struct failed_inserts inserts;
	uint64_t scans;    /* of the source, when its mistakes were raised */
	bool all_rules;    /* a problem was found that the usual look at the node might miss */
	struct mono polled, node_looked, next_thorough;
	struct proxy_rules_reader proxy_rules;
	struct mono proxy_writes_until;
	struct foreign_cache rules; /* owned: problem_sources_fini() */
};
void problem_sources_fini(struct problem_sources *s);

void problem_sources_poll(struct problem_sources *s, struct mono now); /* all but the node. Cheap: call it after each turn */
void problem_sources_check_node(struct problem_sources *s);
/* A person may just have changed something, so look now. Call it before the view is made, and problem_sources_trace() after. */
void problem_sources_refresh(struct problem_sources *s, const struct view_query *query);
/* Ends the view's traces at what stops this client on the node, and keeps only the problems that may concern them. */
void problem_sources_trace(const struct problem_sources *s, const struct ip *client, struct view *view);
