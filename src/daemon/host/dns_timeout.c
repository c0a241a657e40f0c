/* The journal tells our 30 seconds from an operator's. If the process dies between a write to the journal and the matching
 * one to the kernel, the kernel has its default, and the next start takes that for the operator's choice. */
#include "daemon/host/dns_timeout.h"

#include "base/log.h"
#include "base/text.h"
#include "kernel/ipvs/ipvs.h"
#include "kernel/linux/linux.h"
#include "store/journal.h"

#include <string.h>

/* The last value of DNS_TIMEOUT_KEY. */
#define SHORT "short"
#define DEFAULT "default"
#define OVERRIDDEN "overridden"

static bool state_is(const struct journal *journal, const char *state)
{
	size_t n;
	const struct journal_change *changes = journal_changes(journal, &n);

	for (size_t i = 0; i < n; i++)
		if (strcmp(changes[i].key, DNS_TIMEOUT_KEY) == 0)
			return strcmp(changes[i].is, state) == 0;
	return false;
}

static int record(struct journal *journal, const char *state, struct err *err)
{
	journal_changed(journal, DNS_TIMEOUT_KEY, DEFAULT, state);
	return journal_write(journal, err);
}

static int set(struct kernel *kernel, uint32_t udp_s, struct err *err)
{
	struct ipvs_timeouts was;

	return kernel_linux_timeouts(kernel, &(struct ipvs_timeouts){ .udp_s = udp_s }, &was, err);
}

/* 1: the kernel has this timeout. */
static int kernel_has(struct kernel *kernel, uint32_t udp_s, struct err *err)
{
	struct ipvs *ipvs = kernel_linux_ipvs(kernel);
	struct ipvs_timeouts is = { 0 };
	const int code = ipvs->family ? ipvs_query_timeouts(ipvs, &is, err) : 0;

	if (code < 0)
		err_wrap(err, "read IPVS timeouts");
	return code < 0 ? code : is.udp_s == udp_s;
}

static int shorten(struct kernel *kernel, struct journal *journal, struct err *err)
{
	int code = kernel_has(kernel, IPVS_DEFAULT_UDP_S, err);

	if (code <= 0)
		return code;
	code = record(journal, SHORT, NULL);
	if (code < 0) {
		journal_changed(journal, DNS_TIMEOUT_KEY, DEFAULT, DEFAULT);
		return 0; /* the default does no harm, and the reconciler reports the journal */
	}
	code = set(kernel, DNS_TIMEOUT_S, err);
	if (code >= 0)
		log_info("ipvs-timeouts udp=%us was=%us (all UDP flows are for DNS)", DNS_TIMEOUT_S, IPVS_DEFAULT_UDP_S);
	return code < 0 ? code : 0;
}

bool dns_timeout_is_set(const struct journal *journal)
{
	return state_is(journal, SHORT);
}

/* 1: the timeout was still ours, and is restored. */
static int undo(struct kernel *kernel, const struct journal *journal, struct err *err)
{
	const int code = dns_timeout_is_set(journal) ? kernel_has(kernel, DNS_TIMEOUT_S, err) : 0;

	return code > 0 ? set(kernel, IPVS_DEFAULT_UDP_S, err) : code;
}

int dns_timeout_keep(struct kernel *kernel, struct journal *journal, bool wanted, struct err *err)
{
	int code;

	if (!dns_timeout_is_set(journal))
		return wanted && !state_is(journal, OVERRIDDEN) ? shorten(kernel, journal, err) : 0;
	code = wanted ? kernel_has(kernel, DNS_TIMEOUT_S, err) : undo(kernel, journal, err);
	if (code < 0 || (code && wanted))
		return code < 0 ? code : 0;
	if (code)
		log_info("ipvs-timeouts udp=%us was=%us (restored)", IPVS_DEFAULT_UDP_S, DNS_TIMEOUT_S);
	else
		log_info("ipvs-timeouts: the UDP timeout was changed by another process, leaving it alone");
	(void)record(journal, code ? DEFAULT : OVERRIDDEN, NULL); /* after an error, the next write has the line */
	return 0;
}

bool dns_timeout_clean(struct kernel *kernel, const struct journal *journal, struct text *said)
{
	struct err err;
	const int code = undo(kernel, journal, &err);

	if (code < 0)
		text_add(said, "UDP timeout: %s\n", err.text);
	else if (code)
		text_add(said, "UDP timeout: restored to %u s\n", IPVS_DEFAULT_UDP_S);
	return code >= 0;
}
