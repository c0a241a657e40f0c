/* Reads /proc/net/tcp, because sock_diag(7) would load a module. */
#include "kernel/inspect/listeners.h"

#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* "   0: 0100007F:2810 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1234 …" */
enum { COLUMN_ADDRESS = 1, COLUMN_PORT, COLUMN_STATE = 5, COLUMN_UID = 11, COLUMN_INODE = 13, COLUMNS };

/* The kernel prints each four bytes as one number in host byte order. */
static void parse_address(const char *hex, struct ip *ip)
{
	for (size_t at = 0; at < ip_size(ip) && 2 * at + 8 <= strlen(hex); at += 4) {
		char digits[9] = "";
		uint32_t word;

		memcpy(digits, hex + 2 * at, 8);
		word = (uint32_t)strtoul(digits, NULL, 16);
		memcpy(ip->bytes + at, &word, sizeof(word));
	}
}

static bool split(char *line, const char *ret[COLUMNS])
{
	char *save = NULL;

	for (size_t i = 0; i < COLUMNS; i++) {
		ret[i] = strtok_r(i ? NULL : line, " :\n", &save);
		if (!ret[i])
			return false;
	}
	return true;
}

static void read_family(const char *path, uint8_t family, struct tcp_listeners *ret)
{
	CLEANUP(free_p) char *line = NULL;
	size_t cap = 0;
	FILE *f = fopen(path, "re");

	if (!f)
		return;
	while (getline(&line, &cap, f) > 0) {
		struct tcp_listener listener = { .ip.family = family };
		const char *columns[COLUMNS];

		if (!split(line, columns))
			continue; /* the titles */
		if (strtoul(columns[COLUMN_STATE], NULL, 16) != TCP_LISTEN)
			break; /* listening sockets come first */
		parse_address(columns[COLUMN_ADDRESS], &listener.ip);
		listener.port = (uint16_t)strtoul(columns[COLUMN_PORT], NULL, 16);
		listener.uid = (uint32_t)strtoul(columns[COLUMN_UID], NULL, 10);
		listener.inode = strtoull(columns[COLUMN_INODE], NULL, 10);
		*vec_push(&ret->rows) = listener;
	}
	(void)fclose(f);
}

void tcp_listeners_read(struct tcp_listeners *ret)
{
	read_family("/proc/self/net/tcp", AF_INET, ret);
	read_family("/proc/self/net/tcp6", AF_INET6, ret);
}
