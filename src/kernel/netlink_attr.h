/* The attributes of netlink messages. */
#pragma once
#include "base/ip.h"

#include <libmnl/libmnl.h>

/* How to read attributes: a table with one row for each type. Types without a row are skipped. */
struct nl_rule {
	uint16_t min;  /* size of the payload, at least */
	bool wanted;   /* false: the table has no row for this type */
	bool required;
};
/* Writes ret[n_rules], by type: borrowed from the message, or NULL. -EBADMSG: an attribute is truncated, too
 * short, or required and missing. */
MUST_CHECK int nl_attrs(const void *p, size_t n, const struct nl_rule *rules, size_t n_rules, const struct nlattr **ret);
MUST_CHECK int nl_attrs_of(const struct nlmsghdr *nlh, size_t head_size, const struct nl_rule *rules, size_t n_rules,
			   const struct nlattr **ret);
MUST_CHECK int nl_attrs_in(const struct nlattr *nest, const struct nl_rule *rules, size_t n_rules,
			   const struct nlattr **ret);
/* Calls row for each element of a list and returns its first result other than 0. -EBADMSG: the list is malformed. */
#define NL_LIST_ELEM 1 /* the type of elements in lists of nf_tables */
MUST_CHECK int nl_each(const struct nlattr *list, int (*row)(void *ctx, const struct nlattr *elem), void *ctx);
void nl_put_be32(struct nlmsghdr *nlh, uint16_t type, uint32_t value); /* network byte order */
/* The value; 0 for NULL. nl_attrs() must have checked the size. */
uint8_t nl_u8(const struct nlattr *attr);
uint16_t nl_u16(const struct nlattr *attr);
uint32_t nl_u32(const struct nlattr *attr);
/* An IP address. -EBADMSG: attr is NULL or too short for the family, or the family is unknown. */
MUST_CHECK int nl_ip(const struct nlattr *attr, uint8_t family, struct ip *ret);
/* Copies a string, which need not end in NUL, and fills the rest of ret with NUL. -EBADMSG: it does not fit. */
MUST_CHECK int nl_str(const struct nlattr *attr, char *ret, size_t size);
bool nl_is(const struct nlattr *attr, const char *s); /* is it the string s? */
