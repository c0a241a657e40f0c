/* In every mode, a full sync of kube-proxy flushes its chains and fills them again. In nf_tables, that gives the first rule a new
 * handle. iptables-legacy has no handles, but the packet counters start again at zero. */
#include "kernel/inspect/proxy_rules.h"

#include "base/file.h"
#include "kernel/filter/filter.h"
#include "kernel/filter/messages.h"
#include "kernel/inspect/iptables_legacy.h"
#include "kernel/module.h"

#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <string.h>

#define POLL_MIN_MS 1000
#define POLL_MAX_MS 20000
#define POLL_SHARE 200 /* of a CPU: iptables-legacy can only copy a whole table */
#define ROOM 128

static const struct place {
	uint8_t family;
	const char *table, *chain; /* chain NULL: any */
	const char *legacy_tables; /* the file that lists them; NULL: nf_tables */
} places[PROXY_PLACES] = {
	{ AF_INET, "nat", "KUBE-SERVICES", NULL },
	{ AF_INET6, "nat", "KUBE-SERVICES", NULL },
	{ AF_INET, "kube-proxy", NULL, NULL },
	{ AF_INET6, "kube-proxy", NULL, NULL },
	{ AF_INET, "nat", "KUBE-SERVICES", "/proc/self/net/ip_tables_names" },
	{ AF_INET6, "nat", "KUBE-SERVICES", "/proc/self/net/ip6_tables_names" },
};

static int first_rule(void *ret_handle, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [NFTA_RULE_HANDLE] = { 8, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	if (nl_attrs_of(nlh, sizeof(struct nfgenmsg), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	*(uint64_t *)ret_handle = be64toh(mnl_attr_get_u64(at[NFTA_RULE_HANDLE]));
	return -E2BIG; /* ends the dump, and spoils the socket */
}

static int read_nft(const struct place *place, uint64_t *ret)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	CLEANUP(nl_close) struct nl_sock nl = { .fd = -1 };
	struct nlmsghdr *nlh = filter_put(&ask, NFT_MSG_GETRULE, NLM_F_DUMP, ROOM);
	struct err err;
	int r = nl_open(&nl, NETLINK_NETFILTER, &err);

	((struct nfgenmsg *)mnl_nlmsg_get_payload(nlh))->nfgen_family = place->family;
	mnl_attr_put_strz(nlh, NFTA_RULE_TABLE, place->table);
	if (place->chain)
		mnl_attr_put_strz(nlh, NFTA_RULE_CHAIN, place->chain);
	nl_batch_end(&ask, nlh);
	if (r == 0)
		r = nl_read(&nl, &ask, &(struct nl_reader){ first_rule, NULL, ret }, &err);
	return r == -E2BIG ? 0 : r;
}

/* Asking for a missing table would create it. KUBE-POSTROUTING counts connections even while sluice takes those to Services,
 * but proves no kube-proxy: older kubelets make it too. */
static int read_legacy(const struct place *place, uint64_t *ret)
{
	struct legacy_count counts[] = { { .chain = place->chain }, { .chain = "KUBE-POSTROUTING" } };
	char tables[256];
	int r;

	if (file_read(tables, sizeof(tables), "%s", place->legacy_tables) < 0 || !strstr(tables, place->table))
		return 0;
	r = foreign_legacy_count(place->family, place->table, counts, ARRAY_SIZE(counts));
	if (r == 0 && counts[0].rules)
		*ret = 1 + counts[0].packets + counts[1].packets;
	return r;
}

/* 0: unknown. Asking would load nf_tables. The search for a built-in one is slow, so it is done once. */
static uint32_t read_generation(struct proxy_rules_reader *reader)
{
	uint32_t generation = 0;
	struct err err;

	if (!reader->searched)
		reader->has_nf_tables = module_present("nf_tables", "nf_tables_newtable");
	reader->searched = true;
	reader->has_nf_tables = reader->has_nf_tables || module_loaded("nf_tables");
	if (!reader->has_nf_tables || (!reader->nl.buf && nl_open(&reader->nl, NETLINK_NETFILTER, &err) < 0))
		return 0;
	return filter_generation(&reader->nl, &generation, &err) < 0 ? 0 : generation;
}

bool proxy_rules_read(struct proxy_rules_reader *reader)
{
	const uint32_t generation = read_generation(reader);
	const bool nft_changed = generation && generation != reader->generation;
	bool written = false;

	reader->generation = generation;
	for (size_t i = 0; i < PROXY_PLACES; i++) {
		const bool legacy = places[i].legacy_tables != NULL;
		const uint64_t was = reader->rules.stamps[i];
		uint64_t stamp = 0;

		if (!legacy && !nft_changed)
			continue;
		if ((legacy ? read_legacy(&places[i], &stamp) : read_nft(&places[i], &stamp)) < 0) {
			reader->generation = 0; /* try again */
			continue;
		}
		if (reader->known && stamp && (legacy && was ? stamp < was : stamp != was))
			written = true;
		reader->rules.stamps[i] = stamp;
	}
	reader->known = true;
	return written;
}

bool proxy_rules_poll(struct proxy_rules_reader *reader)
{
	int64_t began_us, pause_ms;
	bool written;

	if (!mono_reached(reader->due, mono_now()))
		return false;
	began_us = mono_cpu_us();
	written = proxy_rules_read(reader);
	pause_ms = POLL_MIN_MS + (mono_cpu_us() - began_us) * POLL_SHARE / 1000;
	reader->due = mono_after(mono_now(), pause_ms < POLL_MAX_MS ? pause_ms : POLL_MAX_MS);
	return written;
}

bool proxy_rules_exist(const struct proxy_rules *rules)
{
	for (size_t i = 0; i < PROXY_PLACES; i++)
		if (rules->stamps[i])
			return true;
	return false;
}

void proxy_rules_reader_fini(struct proxy_rules_reader *reader)
{
	nl_close(&reader->nl);
}
