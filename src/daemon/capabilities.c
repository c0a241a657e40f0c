/* See capabilities(7). */
#include "daemon/capabilities.h"

#include <errno.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

static uint32_t useful(const struct config *config)
{
	uint32_t mask = CAP_TO_MASK(CAP_NET_ADMIN) | CAP_TO_MASK(CAP_NET_RAW);

	mask |= CAP_TO_MASK(CAP_NET_BIND_SERVICE); /* any Service may bring a health check port below 1024 */
	mask |= CAP_TO_MASK(CAP_DAC_OVERRIDE);     /* credentials and manifests are read again, and may be another user's */
	if (config->manifests)
		mask |= CAP_TO_MASK(CAP_LEASE); /* shows whether such a file is still being written */
	return mask;
}

int capabilities_drop(const struct config *config, struct err *err)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct has[2] = { 0 }, keeps[2] = { 0 };

	/* Without this, root gets all of them back by starting a program. */
	if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) < 0 || syscall(SYS_capget, &head, has) < 0)
		return err_set(err, -errno, "drop capabilities: %m");
	keeps[0].permitted = has[0].permitted & useful(config);
	keeps[0].effective = has[0].effective & useful(config);
	if (keeps[0].permitted == has[0].permitted && !has[1].permitted)
		return 0; /* the systemd unit forbids capset(2) */
	return syscall(SYS_capset, &head, keeps) < 0 ? err_set(err, -errno, "drop capabilities: %m") : 0;
}
