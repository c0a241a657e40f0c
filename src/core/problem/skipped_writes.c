/* Decides for how long a skipped write is a problem, and words its effect and its remedy. */
#include "core/problem/skipped_writes.h"

#include "core/problem/catalogue.h"

#define LASTS_MS 600000
#define OTHER_VERSION "boot the previous kernel, or upgrade sluice"

static const struct {
	const char *object, *field, *effect, *remedy;
} writes[PACKET_WRITES] = {
	[WRITE_TCP_FLAGS] = { "TCP flags", "the flags of SYNs and FINs",
			      "direct routing and tunnels hang, or hold drains, "
			      "behind a firewall that opens their ports only for the state new",
			      "let the firewall accept the state untracked at those ports too; or " OTHER_VERSION },
	[WRITE_REPLY_SOURCE] = { "replies", "the source of replies",
				 "a client that reaches one backend in two ways from one port can hang", OTHER_VERSION },
	[WRITE_RESET_NUMBER] = { "second try", "the acknowledgement number of resets",
				 "a client that a backend refuses waits a second for its second try", OTHER_VERSION },
	[WRITE_ANCHOR] = { "steering", "the addresses of steered packets",
			   "connections to load balancers' addresses fail or bypass sluice",
			   "use " REMEDY_BIND "; or " OTHER_VERSION },
	[WRITE_STAND_IN] = { "NetworkPolicy", "the addresses of first packets",
			     "denied clients can reach Services and backends at the node's addresses", OTHER_VERSION },
};

/* Each rewrite of the rules starts their counters again. */
static bool has_grown(uint64_t before, uint64_t now)
{
	return now != 0 && now != before;
}

void skipped_writes_check(const struct problem_check *check, struct skipped_writes *skipped, const struct skipped_counts *counts,
			  const char *release)
{
	for (size_t i = 0; i < PACKET_WRITES; i++) {
		struct problem *problem;

		if (skipped->known && has_grown(skipped->counts.packets[i], counts->packets[i]))
			skipped->until[i] = mono_after(check->now, LASTS_MS);
		if (mono_reached(skipped->until[i], check->now))
			continue;
		problem = problem_raise(check, PROBLEM_NODE, writes[i].object, NULL,
					"Linux %s skips the rule that changes %s, so %s", release, writes[i].field,
					writes[i].effect);
		problem_advise(problem, writes[i].remedy);
	}
	skipped->known = true;
	skipped->counts = *counts;
}
