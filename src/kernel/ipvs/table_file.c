/* The file is sluice's only as long as it has exactly the text that sluice wrote. */
#include "kernel/ipvs/table_file.h"

#include "base/file.h"
#include "base/text.h"
#include "kernel/ipvs/table_setting.h"
#include "kernel/ipvs/table_size.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#define MASK TABLE_FILE_DIR "/0-sluice.conf" /* hides TABLE_SIZE_FILE from modprobe */
#define FIRST_PID_NAMESPACE 0xeffffffcu      /* its inode */

static char *text_for(unsigned bits)
{
	return xfmt("# sluice chose %u. Its commands prepare and cleanup update and remove this file, unless you edit it.\n"
		    "options ip_vs conn_tab_bits=%u\n",
		    bits, bits);
}

/* 0: there is no file of sluice's. */
static unsigned bits_in_file(void)
{
	CLEANUP(free_p) char *expected = NULL;
	const char *value;
	char text[256];
	unsigned bits;

	(void)file_read(text, sizeof(text), TABLE_FILE);
	value = strrchr(text, '=');
	bits = value ? (unsigned)strtoul(value + 1, NULL, 10) : 0;
	expected = text_for(bits);
	return strcmp(text, expected) == 0 ? bits : 0;
}

static bool exists(const char *path)
{
	struct stat st;

	return lstat(path, &st) == 0;
}

/* A container has its image's folder, unless the node's is mounted there. A pod may share the node's processes. */
static bool is_nodes_folder(void)
{
	struct statx folder;
	struct stat pids;

	if (statx(AT_FDCWD, TABLE_FILE_DIR, 0, 0, &folder) == 0 && folder.stx_attributes & STATX_ATTR_MOUNT_ROOT)
		return true;
	return !getenv("KUBERNETES_SERVICE_HOST") && stat("/proc/self/ns/pid", &pids) == 0 && pids.st_ino == FIRST_PID_NAMESPACE;
}

/* In one step: with half an option, the kernel would refuse to load ip_vs. */
static int write_file(unsigned bits, struct err *err)
{
	CLEANUP(free_p) char *text = text_for(bits);

	return file_replace(TABLE_FILE, 0644, true, text, strlen(text)) < 0 ? err_set(err, -errno, TABLE_FILE_DIR ": %m") : 0;
}

bool table_file_is_overruled(void)
{
	return exists(MASK) || (exists(TABLE_FILE) && !bits_in_file()) || table_setting_exists(TABLE_FILE);
}

static bool is_built_in(void)
{
	return table_size_buckets() && !exists("/sys/module/ip_vs/initstate");
}

bool table_file_was_ignored(void)
{
	struct timespec uptime;
	struct stat file;

	if (table_size_buckets() != TABLE_SIZE_DEFAULT || is_built_in() || bits_in_file() <= TABLE_SIZE_DEFAULT_BITS)
		return false;
	if (table_file_is_overruled() || stat(TABLE_FILE, &file) < 0 || clock_gettime(CLOCK_BOOTTIME, &uptime) < 0)
		return false;
	return file.st_mtime < time(NULL) - uptime.tv_sec;
}

enum table_file table_file_update(struct err *err)
{
	const unsigned bits = table_size_bits(), had = bits_in_file();
	const uint64_t buckets = table_size_buckets();

	if (table_file_is_overruled()) {
		(void)!table_file_remove(err);
		return TABLE_FILE_OWN_SETTING;
	}
	if (!had && (buckets != TABLE_SIZE_DEFAULT || 1u << bits == buckets))
		return TABLE_FILE_NEEDLESS;
	if (is_built_in())
		return TABLE_FILE_BUILT_IN;
	if (!is_nodes_folder()) {
		(void)!err_set(err, -EXDEV, "this container does not have the node's " TABLE_FILE_DIR);
		return TABLE_FILE_UNWRITABLE;
	}
	return had == bits || write_file(bits, err) == 0 ? TABLE_FILE_LEFT : TABLE_FILE_UNWRITABLE;
}

int table_file_remove(struct err *err)
{
	if (!bits_in_file())
		return 0;
	return unlink(TABLE_FILE) == 0 ? 1 : err_set(err, -errno, "%s", strerror(errno));
}
