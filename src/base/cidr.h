/* Address ranges: "10.0.0.0/8", "fd00::/64". */
#pragma once
#include "base/ip.h"

struct cidr {
	struct ip ip; /* bits after the prefix are 0 */
	uint8_t bits; /* length of the prefix: 0…32, 0…128 */
};
_Static_assert(sizeof(struct cidr) == 18, "struct cidr has padding");
struct cidrs {
	VEC(struct cidr) list; /* owned: free(list.v) */
};

/* "ADDRESS/BITS". Clears the bits after the prefix. Treats IPv4-mapped addresses like ip_parse(). -EINVAL. */
MUST_CHECK int cidr_parse(const char *text, struct cidr *ret_cidr);
/* "A/B, C/D": appends. Blanks around an item, and an empty text, are fine. -EINVAL; err names the item. */
MUST_CHECK int cidrs_parse(const char *text, struct cidrs *ret_cidrs, struct err *err);
struct cidr cidr_around(const struct ip *ip, unsigned bits); /* the range of that length that has the address */
bool cidr_has(const struct cidr *cidr, const struct ip *ip);
bool cidrs_have(const struct cidrs *cidrs, const struct ip *ip); /* NULL: no ranges */
