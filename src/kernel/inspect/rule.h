/* One rule of another program while it is read. Private to the readers of foreign rules. */
#pragma once
#include "core/doctor/host_info.h"

#define FOREIGN_NAME 256  /* of tables, chains and sets, with NUL */
#define FOREIGN_RANGES 15 /* in a multiport match of iptables */

enum set_keys {
	KEYS_STATES,
	KEYS_PORTS,
	KEYS_PROTOS,
	KEYS_TYPES,
	KEYS_EXITS,   /* names of the devices where a packet leaves */
	KEYS_ENTRIES, /* and where it arrives */
	KEYS_DEVICES, /* any others, only of a verdict map */
	KEYS_VIPS,    /* destinations, only in the set in which keepalived keeps the addresses that it closes */
};
struct rule_reading {
	struct foreign_rule rule;
	bool has_verdict;
	uint32_t mark;          /* it gives this one to a packet that has none; 0: it does not, or nobody knows which */
	bool computes_mark;     /* it sets a mark, but nobody knows which */
	bool remembers;         /* it counts the packet in a list of clients */
	bool tracks;            /* it makes the kernel track connections */
	char to[FOREIGN_NAME];  /* FOREIGN_JUMP of nf_tables: the chain */
	char set[FOREIGN_NAME]; /* the rule is only for the elements of this set; "": none */
	enum set_keys keys;
	uint8_t family;         /* KEYS_VIPS: of the addresses */
	bool inverted;          /* KEYS_TYPES: the rule is for all others */
	bool typed;             /* it asks for the type of the destination */
	bool map;               /* the set has a verdict for each element */
	uint16_t ranges[FOREIGN_RANGES][2]; /* the rule is only for these ports: first and last */
	size_t n_ranges;
};
void foreign_set_verdict(struct rule_reading *ret, enum foreign_verdict verdict);
void foreign_set_may_accept(struct rule_reading *ret); /* the rule may let some packets pass */

/* Each adds a condition. If struct foreign_rule cannot express it, the rule becomes vague. */
void foreign_limit_ports(struct foreign_rule *rule, uint16_t first, uint16_t last);
void foreign_limit_proto(struct foreign_rule *rule, uint8_t proto);
void foreign_limit_states(struct foreign_rule *rule, unsigned states);
void foreign_limit_address(struct foreign_rule *rule, bool source, const struct ip *address, const uint8_t mask[16]);
void foreign_exclude_destination(struct foreign_rule *rule, const struct ip *address, const uint8_t mask[16]);
/* name: n bytes. Without a NUL among them, it is a prefix. */
void foreign_limit_device(struct foreign_rule *rule, bool leaves, const char *name, size_t n, bool inverted);
/* TCP's flags in mask are these, or with inverted are not. */
void foreign_limit_flags(struct foreign_rule *rule, uint8_t mask, uint8_t flags, bool inverted);
/* types: a bit for each RTN_ value, as in xt_addrtype. */
void foreign_limit_types(struct rule_reading *ret, uint32_t types, bool inverted);
uint32_t foreign_type_bit(uint32_t rtn);

/* Appends the rule if it has a verdict, after one for its mark: once for each range of ports. */
void foreign_add(struct foreign *foreign, const struct rule_reading *reading);
