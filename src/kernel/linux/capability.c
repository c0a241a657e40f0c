/* Asks what this process may do, and how old its kernel is. */
#include "kernel/linux/linux.h"

#include <linux/capability.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/utsname.h>

bool kernel_linux_net_admin(void)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3] = { { 0 } };

	return syscall(SYS_capget, &head, data) == 0 && data[0].effective & 1U << CAP_NET_ADMIN;
}

bool kernel_linux_is_before(const char *version)
{
	struct utsname host;

	return uname(&host) == 0 && strverscmp(host.release, version) < 0;
}
