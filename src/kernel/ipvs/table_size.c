/* The kernel runs the node's modprobe when it needs ip_vs. A file for that program needs neither CAP_SYS_MODULE nor a
 * library, and also counts if another program is the first to use IPVS. */
#include "kernel/ipvs/table_size.h"

#include "base/file.h"
#include "base/text.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#define BITS_MAX 20u /* older kernels take no more */
/* Up to Linux 6.12, a read of the table walks the empty buckets again for each page. This is the smallest size with which a
 * busy node's packets take less than a tenth longer than with BITS_MAX (bench/table-packets). */
#define BITS_MAX_SLOW_READ 18u
#define MEMORY_PER_BUCKET 16384u /* a bucket is a pointer, so the table takes at most a thousandth of the memory */

unsigned table_size_bits_for(uint64_t memory_bytes, const char *release)
{
	const unsigned most = strverscmp(release, "6.13") < 0 ? BITS_MAX_SLOW_READ : BITS_MAX;
	unsigned bits = TABLE_SIZE_DEFAULT_BITS;

	while (bits < most && (uint64_t)MEMORY_PER_BUCKET << bits < memory_bytes)
		bits++;
	return bits;
}

unsigned table_size_bits(void)
{
	struct utsname host = { 0 };

	(void)uname(&host);
	return table_size_bits_for((uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE), host.release);
}

int table_size_propose(struct err *err)
{
	const unsigned bits = table_size_bits();
	CLEANUP(free_p) char *text =
		xfmt("# Written by sluice. A setting in /etc/modprobe.d wins.\noptions ip_vs conn_tab_bits=%u\n", bits);

	if (mkdir(TABLE_SIZE_DIR, 0755) == 0)
		(void)chmod(TABLE_SIZE_DIR, 0755); /* whatever the umask: all users' modprobe reads it */
	if (file_replace(TABLE_SIZE_FILE, 0644, false, text, strlen(text)) < 0)
		return err_set(err, -errno, "write " TABLE_SIZE_FILE ": %s", strerror(errno));
	return (int)bits;
}

uint64_t table_size_buckets(void)
{
	char text[16];
	unsigned long bits;

	(void)file_read(text, sizeof(text), "/sys/module/ip_vs/parameters/conn_tab_bits");
	bits = strtoul(text, NULL, 10);
	return bits && bits < 64 ? (uint64_t)1 << bits : 0;
}
