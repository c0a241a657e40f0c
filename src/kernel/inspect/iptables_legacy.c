/* Reads tables of iptables-legacy by getsockopt(2). A table is a row of entries, and a jump is an offset in
 * it. A built-in chain begins where its hook says; a user's chain begins after an entry that only has its
 * name. */
#include "kernel/inspect/iptables_legacy.h"

#include "base/text.h"
#include "kernel/inspect/xtables.h"

#include <errno.h>
#include <linux/netfilter_ipv4/ip_tables.h>
#include <linux/netfilter_ipv6/ip6_tables.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define TRIES 5 /* the table may grow between the requests for its size and for its entries */

/* What we need of an entry, the same for both families. */
struct entry {
	size_t matches, target, next; /* offsets from its start; next: of the next entry */
	struct foreign_rule rule;     /* with the conditions that need no match */
};

/* The flags of both families have the same numbers. */
static void set_address(uint8_t family, bool source, const void *address, const void *mask, unsigned inverted, struct entry *ret)
{
	const size_t n = family == AF_INET ? 4 : 16;
	struct ip ip = { .family = family };
	uint8_t bits[16] = { 0 };

	memcpy(ip.bytes, address, n);
	memcpy(bits, mask, n);
	if (!(inverted & (source ? IPT_INV_SRCIP : IPT_INV_DSTIP)))
		foreign_limit_address(&ret->rule, source, &ip, bits);
	else if (source)
		ret->rule.not_from = true;
	else
		foreign_exclude_destination(&ret->rule, &ip, bits);
}

/* Takes the condition out of name and mask. "-o eth+" has no NUL under its mask. */
static void take_device(bool leaves, char name[IFNAMSIZ], unsigned char mask[IFNAMSIZ], bool inverted, struct entry *ret)
{
	const size_t n = strnlen((const char *)mask, IFNAMSIZ);

	if (n || inverted)
		foreign_limit_device(&ret->rule, leaves, name, n, inverted);
	memset(name, 0, IFNAMSIZ);
	memset(mask, 0, IFNAMSIZ);
}

static void set_proto(unsigned proto, unsigned inverted, struct entry *ret)
{
	if (proto && !(inverted & XT_INV_PROTO))
		foreign_limit_proto(&ret->rule, (uint8_t)proto);
}

/* "-i lo", "-o lo": the mask covers the name with its end. */
static bool is_lo(const char *name, const unsigned char *mask, bool inverted)
{
	static const unsigned char all[sizeof("lo")] = { 0xff, 0xff, 0xff };

	return !inverted && memcmp(name, "lo", sizeof("lo")) == 0 && memcmp(mask, all, sizeof(all)) == 0;
}

static struct entry entry4(const char *p)
{
	static const struct ipt_ip any;
	struct ipt_entry e;
	struct entry ret;

	memcpy(&e, p, sizeof(e));
	ret = (struct entry){ .matches = sizeof(e), .target = e.target_offset, .next = e.next_offset };
	set_address(AF_INET, true, &e.ip.src, &e.ip.smsk, e.ip.invflags, &ret);
	set_address(AF_INET, false, &e.ip.dst, &e.ip.dmsk, e.ip.invflags, &ret);
	set_proto(e.ip.proto, e.ip.invflags, &ret);
	ret.rule.no_requests = is_lo(e.ip.iniface, e.ip.iniface_mask, e.ip.invflags & IPT_INV_VIA_IN) ||
			       is_lo(e.ip.outiface, e.ip.outiface_mask, e.ip.invflags & IPT_INV_VIA_OUT);
	ret.rule.is_goto = e.ip.flags & IPT_F_GOTO;
	e.ip.src = e.ip.smsk = e.ip.dst = e.ip.dmsk = any.dst;
	take_device(false, e.ip.iniface, e.ip.iniface_mask, e.ip.invflags & IPT_INV_VIA_IN, &ret);
	take_device(true, e.ip.outiface, e.ip.outiface_mask, e.ip.invflags & IPT_INV_VIA_OUT, &ret);
	e.ip.invflags &= (uint8_t)~(IPT_INV_VIA_IN | IPT_INV_VIA_OUT | IPT_INV_SRCIP | IPT_INV_DSTIP);
	e.ip.proto = 0;
	e.ip.flags &= (uint8_t)~IPT_F_GOTO;
	ret.rule.vague |= memcmp(&e.ip, &any, sizeof(any)) != 0;
	return ret;
}

static struct entry entry6(const char *p)
{
	static const struct ip6t_ip6 any;
	struct ip6t_entry e;
	struct entry ret;

	memcpy(&e, p, sizeof(e));
	ret = (struct entry){ .matches = sizeof(e), .target = e.target_offset, .next = e.next_offset };
	set_address(AF_INET6, true, &e.ipv6.src, &e.ipv6.smsk, e.ipv6.invflags, &ret);
	set_address(AF_INET6, false, &e.ipv6.dst, &e.ipv6.dmsk, e.ipv6.invflags, &ret);
	set_proto(e.ipv6.proto, e.ipv6.invflags, &ret);
	ret.rule.no_requests = is_lo(e.ipv6.iniface, e.ipv6.iniface_mask, e.ipv6.invflags & IPT_INV_VIA_IN) ||
			       is_lo(e.ipv6.outiface, e.ipv6.outiface_mask, e.ipv6.invflags & IPT_INV_VIA_OUT);
	ret.rule.is_goto = e.ipv6.flags & IP6T_F_GOTO;
	e.ipv6.src = e.ipv6.smsk = e.ipv6.dst = e.ipv6.dmsk = any.dst;
	take_device(false, e.ipv6.iniface, e.ipv6.iniface_mask, e.ipv6.invflags & IP6T_INV_VIA_IN, &ret);
	take_device(true, e.ipv6.outiface, e.ipv6.outiface_mask, e.ipv6.invflags & IP6T_INV_VIA_OUT, &ret);
	e.ipv6.invflags &= (uint8_t)~(IP6T_INV_VIA_IN | IP6T_INV_VIA_OUT | IP6T_INV_SRCIP | IP6T_INV_DSTIP);
	e.ipv6.proto = 0;
	e.ipv6.flags &= (uint8_t)~(IP6T_F_GOTO | IP6T_F_PROTO);
	ret.rule.vague |= memcmp(&e.ipv6, &any, offsetof(struct ip6t_ip6, invflags) + sizeof(any.invflags)) != 0; /* then comes padding */
	return ret;
}

/* The entry at this offset. False: the table is malformed. */
static bool get_entry(const struct legacy_table *table, size_t at, struct entry *ret)
{
	const size_t least = table->family == AF_INET ? sizeof(struct ipt_entry) : sizeof(struct ip6t_entry);

	if (at > table->size || table->size - at < least)
		return false;
	*ret = table->family == AF_INET ? entry4(table->p + at) : entry6(table->p + at);
	return ret->target >= least && ret->next <= table->size - at && ret->target + sizeof(struct xt_entry_target) <= ret->next;
}

/* Reads a match or a target: both begin with size, name and revision. */
static void get_part(const char *p, size_t size, struct xt_part *ret)
{
	struct xt_entry_target head;

	memcpy(&head, p, sizeof(head));
	*ret = (struct xt_part){ .revision = head.u.user.revision, .info = p + sizeof(head), .size = size - sizeof(head) };
	memcpy(ret->name, head.u.user.name, sizeof(head.u.user.name));
}

static size_t part_size(const char *p)
{
	uint16_t size;

	memcpy(&size, p, sizeof(size));
	return size;
}

struct start {
	size_t at;      /* where the chain's first entry is */
	uint32_t chain; /* its place in foreign.chains */
};
struct parsing {
	const struct legacy_table *table;
	struct foreign *ret;
	VEC(struct start) starts; /* in the order of the table */
};

static int32_t priority_of(const char *table)
{
	static const struct {
		const char *name;
		int32_t priority;
	} known[] = { { "raw", -300 }, { "mangle", -150 }, { "nat", -100 }, { "security", 50 } };

	for (size_t i = 0; i < ARRAY_SIZE(known); i++)
		if (strcmp(table, known[i].name) == 0)
			return known[i].priority;
	return 0;
}

static void add_chain(struct parsing *p, size_t at, const char *name, enum filter_hook hook)
{
	*vec_push(&p->starts) = (struct start){ at, (uint32_t)p->ret->chains.n };
	*vec_push(&p->ret->chains) = (struct foreign_chain){
		.family = p->table->family == AF_INET ? "ip" : "ip6", .table = xstrdup(p->table->name), .name = xstrdup(name), .hook = hook,
		.priority = priority_of(p->table->name), .legacy = true,
	};
}

/* Adds a built-in chain if one begins here. */
static void find_hook(struct parsing *p, size_t at)
{
	static const struct {
		const char *name;
		enum filter_hook hook;
	} hooks[NF_INET_NUMHOOKS] = {
		[NF_INET_PRE_ROUTING] = { "PREROUTING", HOOK_PREROUTING }, [NF_INET_LOCAL_IN] = { "INPUT", HOOK_INPUT },
		[NF_INET_FORWARD] = { "FORWARD", HOOK_FORWARD },	   [NF_INET_LOCAL_OUT] = { "OUTPUT", HOOK_OUTPUT },
		[NF_INET_POST_ROUTING] = { "POSTROUTING", HOOK_POSTROUTING },
	};

	for (unsigned i = 0; i < NF_INET_NUMHOOKS; i++)
		if (hooks[i].name && p->table->valid_hooks & 1u << i && p->table->hook_entry[i] == at)
			add_chain(p, at, hooks[i].name, hooks[i].hook);
}

static int find_chains(struct parsing *p)
{
	struct entry e;

	for (size_t at = 0; at < p->table->size; at += e.next) {
		struct xt_part target;

		if (!get_entry(p->table, at, &e))
			return -EBADMSG;
		find_hook(p, at);
		get_part(p->table->p + at + e.target, e.next - e.target, &target);
		if (strcmp(target.name, XT_ERROR_TARGET) == 0 && at + e.next < p->table->size) { /* the last entry only ends the table */
			CLEANUP(free_p) char *name = xfmt("%.*s", (int)target.size, (const char *)target.info);

			add_chain(p, at + e.next, name, HOOK_NONE);
		}
	}
	return 0;
}

static int start_cmp(const void *a, const void *b)
{
	const struct start *x = a, *y = b;

	return x->at < y->at ? -1 : x->at > y->at;
}

/* Does the name of another chain, or the table's end, come at this offset? The return before it is no rule. */
static bool ends_chain(const struct legacy_table *table, size_t at)
{
	struct xt_part target;
	struct entry e;

	if (!get_entry(table, at, &e))
		return true;
	get_part(table->p + at + e.target, e.next - e.target, &target);
	return strcmp(target.name, XT_ERROR_TARGET) == 0;
}

/* verdict: a verdict, or the offset of a chain, or that of the next entry if the rule has no target. */
static void read_standard(const struct parsing *p, int verdict, size_t next, struct rule_reading *ret)
{
	const struct start *to;

	if (verdict == XT_RETURN && !ends_chain(p->table, next))
		foreign_set_verdict(ret, FOREIGN_RETURN);
	else if (verdict < 0 && verdict != XT_RETURN)
		foreign_set_verdict(ret, -verdict - 1 == NF_DROP ? FOREIGN_DROP : FOREIGN_ACCEPT);
	if (verdict < 0 || (size_t)verdict == next || !p->starts.n)
		return;
	to = bsearch(&(struct start){ .at = (size_t)verdict }, p->starts.v, p->starts.n, sizeof(*to), start_cmp);
	if (!to)
		return;
	foreign_set_verdict(ret, FOREIGN_JUMP);
	ret->rule.to = to->chain;
}

static bool is_policy(const struct legacy_table *table, size_t at)
{
	for (unsigned i = 0; i < NF_INET_NUMHOOKS; i++)
		if (table->valid_hooks & 1u << i && table->underflow[i] == at)
			return true;
	return false;
}

static int read_rule(const struct parsing *p, size_t at, const struct entry *e, struct rule_reading *ret)
{
	const char *begin = p->table->p + at;
	struct xt_part part;
	int verdict = 0;

	ret->rule = e->rule;
	for (size_t i = e->matches, size; i < e->target; i += size) {
		size = e->target - i < sizeof(struct xt_entry_target) ? 0 : part_size(begin + i);
		if (size < sizeof(struct xt_entry_target) || size > e->target - i)
			return -EBADMSG;
		get_part(begin + i, size, &part);
		foreign_match_read(&part, ret);
	}
	get_part(begin + e->target, e->next - e->target, &part);
	if (*part.name) {
		foreign_target_read(&part, ret);
		return 0;
	}
	if (part.size < sizeof(verdict))
		return -EBADMSG;
	memcpy(&verdict, part.info, sizeof(verdict));
	read_standard(p, verdict, at + e->next, ret);
	return 0;
}

static int read_rules(const struct parsing *p)
{
	struct foreign *foreign = p->ret;
	size_t now = 0;
	uint64_t number = 0;
	struct entry e;

	for (size_t at = 0; at < p->table->size && p->starts.n; at += e.next) {
		struct rule_reading reading = { .has_verdict = false };

		if (now + 1 < p->starts.n && p->starts.v[now + 1].at == at) {
			now++;
			number = 0;
		}
		if (!get_entry(p->table, at, &e) || read_rule(p, at, &e, &reading) < 0)
			return -EBADMSG;
		reading.rule.chain = p->starts.v[now].chain;
		foreign->chains.v[reading.rule.chain].tracks |= reading.tracks || strcmp(p->table->name, "nat") == 0;
		reading.rule.handle = ++number;
		if (is_policy(p->table, at))
			foreign->chains.v[reading.rule.chain].drops = reading.rule.verdict == FOREIGN_DROP;
		else
			foreign_add(foreign, &reading);
	}
	return 0;
}

int foreign_legacy_parse(const struct legacy_table *table, struct foreign *ret)
{
	const size_t chains = ret->chains.n, rules = ret->rules.n;
	struct parsing p = { .table = table, .ret = ret };
	int code = find_chains(&p);

	if (!code)
		code = read_rules(&p);
	free(p.starts.v);
	if (code)
		foreign_cut(ret, chains, rules);
	return code;
}

/* The numbers and structs of the socket options are the same for both families. */
static int read_table(int fd, uint8_t family, const char *name, size_t max_rules,
		      int (*parse)(const struct legacy_table *table, void *ret), void *ret)
{
	const int level = family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6;
	int code = -EAGAIN;

	for (int i = 0; i < TRIES && code == -EAGAIN; i++) {
		CLEANUP(free_p) struct ipt_get_entries *ask = NULL;
		struct ipt_getinfo info = { .size = 0 };
		socklen_t n = sizeof(info);

		(void)snprintf(info.name, sizeof(info.name), "%s", name);
		if (getsockopt(fd, level, IPT_SO_GET_INFO, &info, &n) < 0)
			return -errno;
		if (info.num_entries > max_rules)
			return -E2BIG;
		n = (socklen_t)(sizeof(*ask) + info.size);
		ask = xzalloc(n);
		memcpy(ask->name, info.name, sizeof(ask->name));
		ask->size = info.size;
		code = getsockopt(fd, level, IPT_SO_GET_ENTRIES, ask, &n) < 0 ? -errno : 0;
		if (!code)
			return parse(&(struct legacy_table){ family, name, info.valid_hooks, info.hook_entry, info.underflow,
							     (const char *)ask->entrytable, info.size }, ret);
	}
	return code;
}

static int parse_rules(const struct legacy_table *table, void *ret)
{
	return foreign_legacy_parse(table, ret);
}

int foreign_legacy_read(uint8_t family, const char *tables, size_t max_rules, struct foreign *ret, struct err *err)
{
	CLEANUP(close_p) int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0); /* a raw one needs CAP_NET_RAW */
	CLEANUP(free_p) char *names = xstrdup(tables);
	const size_t chains = ret->chains.n, rules = ret->rules.n;
	char *save = NULL;
	int code = fd < 0 ? -errno : 0;

	for (char *name = strtok_r(names, " ", &save); name && !code; name = strtok_r(NULL, " ", &save))
		code = read_table(fd, family, name, max_rules, parse_rules, ret);
	if (code)
		foreign_cut(ret, chains, rules);
	return code ? err_set(err, code, "read the tables of iptables-legacy: %s", strerror(-code)) : 0;
}

struct counting {
	struct legacy_count *counts;
	size_t n;
};

static int parse_counters(const struct legacy_table *table, void *ctx)
{
	const size_t offset = table->family == AF_INET ? offsetof(struct ipt_entry, counters) : offsetof(struct ip6t_entry, counters);
	const struct counting *c = ctx;
	struct legacy_count *count = NULL;
	struct entry e;

	for (size_t at = 0; at < table->size; at += e.next) {
		struct xt_counters counters;
		struct xt_part target;

		if (!get_entry(table, at, &e))
			return -EBADMSG;
		get_part(table->p + at + e.target, e.next - e.target, &target);
		if (strcmp(target.name, XT_ERROR_TARGET) == 0) {
			count = NULL;
			for (size_t i = 0; i < c->n; i++)
				if (strncmp(target.info, c->counts[i].chain, target.size) == 0)
					count = &c->counts[i];
		} else if (count && !ends_chain(table, at + e.next)) {
			memcpy(&counters, table->p + at + offset, sizeof(counters));
			count->rules++;
			count->packets += counters.pcnt;
		}
	}
	return 0;
}

int foreign_legacy_count(uint8_t family, const char *table, struct legacy_count *counts, size_t n)
{
	CLEANUP(close_p) int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	return fd < 0 ? -errno : read_table(fd, family, table, SIZE_MAX, parse_counters, &(struct counting){ counts, n });
}
