/* The keywords of keepalived.conf that sluice knows, and their values. Each function notes what it cannot use. */
#pragma once
#include "cli/export/keepalived_syntax.h"
#include "cli/export/notes.h"

#define KEEPALIVED_BUILT_IN " TCP_CHECK HTTP_GET SSL_GET DNS_CHECK UDP_CHECK SMTP_CHECK "
#define KEEPALIVED_CHECKS KEEPALIVED_BUILT_IN "MISC_CHECK "
#define KEEPALIVED_OTHER_CHECKS " BFD_CHECK FILE_CHECK PING_CHECK "

struct keepalived_reading {
	struct arena *arena; /* of the result */
	struct notes *notes;
	size_t n_losses;                   /* so far */
	const struct lvs_lookups *lookups; /* may be NULL */
	const struct setting *script_user; /* the last one so far; NULL: none */
	bool script_security;              /* enable_script_security has come */
};

/* "FILE:LINE: KEYWORD is lost: ADVICE" */
void keepalived_lose(struct keepalived_reading *r, const struct setting *s, const char *advice);
/* "FILE:LINE: KEYWORD WHAT: WHY", which is no loss. */
void keepalived_advise(struct keepalived_reading *r, const struct setting *s, const char *what, const char *why);
/* Notes each setting in the block, and in its blocks, that the manifests cannot have. Does not look into checks. */
void keepalived_note_block(struct keepalived_reading *r, const struct setting *block);
/* The same for the whole file. */
void keepalived_note_file(struct keepalived_reading *r, const struct setting *top);

/* The value of a setting. usual: the result if s is NULL, or if its value is wrong. */
uint32_t keepalived_number(struct keepalived_reading *r, const struct setting *s, uint32_t max, uint32_t usual);
int64_t keepalived_timer_ms(struct keepalived_reading *r, const struct setting *s, int64_t usual_ms);
bool keepalived_switch(struct keepalived_reading *r, const struct setting *s, bool usual);
/* False: keepalived logs this lb_kind or lvs_method as unknown, and goes on without it. */
bool keepalived_names_method(const struct setting *s);
struct forwarding keepalived_forwarding(struct keepalived_reading *r, const struct setting *s, struct forwarding usual);
