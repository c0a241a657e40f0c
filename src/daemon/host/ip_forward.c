/* Reads the sysctl, the journal, and the operator's files of sysctls. */
#include "daemon/host/ip_forward.h"

#include "base/file.h"
#include "kernel/sysctl.h"
#include "store/journal.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

/* Changes *is_on if the line sets the sysctl, under either of its names. */
static void read_line(char *line, bool *is_on)
{
	char key[64], value;

	for (char *dot = line; (dot = strchr(dot, '.'));)
		*dot = '/';
	if (sscanf(line + strspn(line, " \t-"), "%63[^= \t] = %c", key, &value) != 2)
		return;
	if (strcmp(key, SYSCTL_IP_FORWARD) == 0 || strcmp(key, "net/ipv4/conf/all/forwarding") == 0)
		*is_on = value != '0';
}

/* The last line wins, in the order of `sysctl --system`. */
static bool is_configured(void)
{
	CLEANUP(free_p) char *line = NULL;
	bool is_on = false;
	size_t room = 0;
	glob_t files;

	(void)glob("/etc/sysctl.d/*.conf", 0, NULL, &files);
	(void)glob("/etc/sysctl.conf", GLOB_APPEND, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		FILE *file = fopen(files.gl_pathv[i], "re");

		if (!file)
			continue;
		while (getline(&line, &room, file) > 0)
			read_line(line, &is_on);
		(void)fclose(file);
	}
	globfree(&files);
	return is_on;
}

static bool was_set_by_sluice(const struct journal *journal)
{
	size_t n;
	const struct journal_change *changes = journal_changes(journal, &n);

	for (size_t i = 0; i < n; i++)
		if (strcmp(changes[i].key, SYSCTL_IP_FORWARD) == 0)
			return true;
	return false;
}

enum forwarding_owner ip_forward_owner(const struct journal *journal)
{
	char value[4];

	if (is_configured())
		return FORWARDING_OPERATOR;
	(void)file_read(value, sizeof(value), "%s/" SYSCTL_IP_FORWARD, sysctl_root());
	if (*value == '0')
		return FORWARDING_NOBODY;
	return was_set_by_sluice(journal) ? FORWARDING_SLUICE : FORWARDING_OPERATOR;
}
