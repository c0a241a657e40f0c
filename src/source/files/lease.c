/* The kernel refuses a read lease on a file that is open for writing. For files of other users, it tells only with CAP_LEASE. */
#include "source/files/lease.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <signal.h>
#include <stdint.h>
#include <sys/vfs.h>

#define CIFS_MAGIC 0xff534d42 /* linux/magic.h has these two only since 5.17 */
#define SMB2_MAGIC 0xfe534d42

/* NFSv4 and SMB also refuse a lease with EAGAIN if their server has granted no delegation or oplock (nfs4_add_lease(),
 * cifs_setlease()). Other file systems have the kernel's own leases, as FUSE does, or fail with EINVAL, as CephFS does. */
static bool depends_on_server(const struct statfs *fs)
{
	const uint32_t type = (uint32_t)fs->f_type;

	return type == NFS_SUPER_MAGIC || type == CIFS_MAGIC || type == SMB2_MAGIC;
}

/* A process that opens the file meanwhile waits, and the kernel sends us a signal. SIGIO would end this process. */
bool lease_shows_writer(int fd)
{
	struct statfs fs;

	if (fcntl(fd, F_SETSIG, SIGURG) < 0)
		return false;
	if (fcntl(fd, F_SETLEASE, F_RDLCK) == 0) {
		(void)fcntl(fd, F_SETLEASE, F_UNLCK);
		return false;
	}
	return errno == EAGAIN && (fstatfs(fd, &fs) < 0 || !depends_on_server(&fs));
}

bool lease_is_blind(const char *folder)
{
	struct statfs fs;

	return statfs(folder, &fs) == 0 && depends_on_server(&fs);
}
