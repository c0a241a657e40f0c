/* Reads /proc/net/ip_vs_stats, and whether the kernel updates it. */
#include "kernel/ipvs/totals.h"

#include "base/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Two header lines, then five hexadecimal numbers. */
bool totals_parse(const char *text, struct ipvs_totals *ret)
{
	struct ipvs_totals t = { .known = true };

	for (int line = 0; line < 2; line++) {
		text = strchr(text, '\n');
		if (!text++)
			return false;
	}
	if (sscanf(text, "%" SCNx64 " %" SCNx64 " %" SCNx64 " %" SCNx64 " %" SCNx64, &t.connections, &t.packets[0], &t.packets[1], &t.bytes[0],
		   &t.bytes[1]) != 5)
		return false;
	*ret = t;
	return true;
}

bool totals_frozen(const char *proc)
{
	char text[8];

	/* A kernel without this sysctl always updates them. */
	return file_read(text, sizeof(text), "%s/sys/net/ipv4/vs/run_estimation", proc) > 0 && text[0] == '0';
}

unsigned totals_cpus_in_interrupt(void)
{
	char text[64];
	const char *last;

	/* est_nice came with the kernel threads. Unlike the version, it also tells of a backport. */
	if (file_read(text, sizeof(text), "/proc/sys/net/ipv4/vs/est_nice") > 0 || totals_frozen("/proc"))
		return 0;
	if (file_read(text, sizeof(text), "/sys/devices/system/cpu/possible") <= 0)
		return 0;
	last = strrchr(text, '-'); /* "0" or "0-63" */
	return (unsigned)strtoul(last ? last + 1 : text, NULL, 10) + 1;
}

void totals_read(const char *proc, struct ipvs_totals *ret)
{
	char text[2048];

	*ret = (struct ipvs_totals){ 0 };
	if (file_read(text, sizeof(text), "%s/net/ip_vs_stats", proc) > 0 && totals_parse(text, ret))
		ret->frozen = totals_frozen(proc);
}
