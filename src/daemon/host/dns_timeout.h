/* Shortens the UDP timeout of IPVS while only DNS uses it. The kernel's default keeps each finished query for five minutes.
 * Only a running sluice notices a flow to another port, so the short timeout must not outlast the process. */
#pragma once
#include "base/err.h"

struct journal;
struct kernel;
struct text;

#define DNS_TIMEOUT_S 30u                  /* as in conntrack */
#define DNS_TIMEOUT_KEY "ipvs-dns-timeout" /* among the journal's changes */

/* Shortens the timeout if it is the kernel's default, or restores it. Once another process has changed the short timeout,
 * even to the default, it is left alone for as long as the journal lasts. */
MUST_CHECK int dns_timeout_keep(struct kernel *kernel, struct journal *journal, bool wanted, struct err *err);
bool dns_timeout_is_set(const struct journal *journal);
/* For `cleanup` after a crash: restores the timeout, and adds a line to said if there was work. False: it has failed. */
bool dns_timeout_clean(struct kernel *kernel, const struct journal *journal, struct text *said);
