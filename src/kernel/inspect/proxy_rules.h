/* Notices when kube-proxy writes its rules, even the same ones again. Changes nothing and loads no module.
 * Reloading a saved ruleset looks the same, so this does not prove that kube-proxy runs. */
#pragma once
#include "base/mono.h"
#include "kernel/netlink.h"

#define PROXY_PLACES 6 /* iptables-nft, nftables and iptables-legacy, for each family */

struct proxy_rules {
	uint64_t stamps[PROXY_PLACES]; /* 0: it has no rules there */
};
bool proxy_rules_exist(const struct proxy_rules *rules);

/* {0} is valid. */
struct proxy_rules_reader {
	struct proxy_rules rules; /* a place that cannot be read keeps its stamp */
	bool known;               /* rules is from an earlier read */
	bool searched, has_nf_tables;
	struct nl_sock nl;
	uint32_t generation; /* of nf_tables */
	struct mono due;
};
void proxy_rules_reader_fini(struct proxy_rules_reader *reader);

/* Returns whether rules were written since the last read. */
bool proxy_rules_read(struct proxy_rules_reader *reader);
/* The same, but reads at most once a second, and less often if that is expensive. */
bool proxy_rules_poll(struct proxy_rules_reader *reader);
