/* Shortens the UDP timeout of IPVS while only DNS uses it. The kernel's default keeps each finished query for five minutes.
 * Only a running sluice notices another UDP port, so the short timeout must not outlast the process. */
#pragma once
#include "base/err.h"

struct journal;
struct kernel;

#define DNS_TIMEOUT_S 30u                  /* as in conntrack */
#define DNS_TIMEOUT_KEY "ipvs-dns-timeout" /* among the journal's changes */

/* Shortens the timeout if it is the kernel's default, or restores it. Once another process has changed the short timeout,
 * even to the default, it is left alone for as long as the journal lasts. */
MUST_CHECK int dns_timeout_keep(struct kernel *kernel, struct journal *journal, bool wanted, struct err *err);
bool dns_timeout_is_set(const struct journal *journal);
/* For `cleanup` after a crash: logs nothing, and leaves the journal as it is. 1: the timeout was restored. */
MUST_CHECK int dns_timeout_undo(struct kernel *kernel, const struct journal *journal, struct err *err);
