/* One virtual server as a manifest: as Kubernetes objects, or in a short file. For `sluice example` and `sluice export`. */
#pragma once
#include "base/text.h"
#include "core/model/types.h"

#define DRAFT_NAME_TEXT 80

struct draft_backend {
	char name[DRAFT_NAME_TEXT]; /* in a short file; "": it is written by address */
	struct rs_key key;
	uint16_t weight;
	bool backup; /* then its weight is 1 */
};
struct draft {
	const char *name;
	struct vs_key vs;
	struct ip role_ip;       /* the address beside a firewall mark; family 0: none */
	uint32_t affinity_s;     /* 0: none */
	struct text annotations; /* lines, by draft_annotate() */
	struct text settings;    /* the same for a short file */
	VEC(struct draft_backend) backends;
	bool brief;              /* few lines, and no explanations */
	bool is_short;           /* messages use the words of a short file */
};

/* key: without "sluice/". A value that is NULL or "" adds nothing. */
void draft_annotate(struct draft *draft, const char *key, const char *value);
/* Adds a line for the health check. NULL: the usual check for its protocol and port. off: as a comment. */
void draft_check(struct draft *draft, const char *check, bool off);
/* Adds the manifest to ret, even if sluice would not accept it without a warning: -EINVAL, and err has the first reason. */
MUST_CHECK int draft_write(const struct draft *draft, struct text *ret, struct err *err);
void draft_fini(struct draft *draft);

/* A short file is its head, and then its Services. servers: lines, by draft_short_server(); may be empty. */
void draft_short_head(const struct text *servers, struct text *ret);
void draft_short_server(const char *name, const struct ip *ip, struct text *ret);
/* Valid if draft_write() accepts the draft, it has a backend, and none is listed twice. */
void draft_short_service(const struct draft *draft, struct text *ret);
