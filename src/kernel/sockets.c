/* Reads /proc/net, because sock_diag(7) would load a module. */
#include "kernel/sockets.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define VRRP_PROTOCOL 112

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

/* take() returns false to end the walk. */
static void read_sockets(const char *path, uint8_t family, bool (*take)(void *ret, const struct ip *ip, const char **columns),
			 void *ret)
{
	CLEANUP(free_p) char *line = NULL;
	size_t cap = 0;
	FILE *f = fopen(path, "re");

	if (!f)
		return;
	while (getline(&line, &cap, f) > 0) {
		struct ip ip = { .family = family };
		const char *columns[COLUMNS];

		if (!split(line, columns) || strcmp(columns[0], "sl") == 0)
			continue; /* the titles */
		parse_address(columns[COLUMN_ADDRESS], &ip);
		if (!take(ret, &ip, columns))
			break;
	}
	(void)fclose(f);
}

static bool take_listener(void *ret, const struct ip *ip, const char **columns)
{
	if (strtoul(columns[COLUMN_STATE], NULL, 16) != TCP_LISTEN)
		return false; /* listening sockets come first */
	*vec_push(&((struct tcp_listeners *)ret)->rows) = (struct tcp_listener){
		.ip = *ip,
		.port = (uint16_t)strtoul(columns[COLUMN_PORT], NULL, 16),
		.uid = (uint32_t)strtoul(columns[COLUMN_UID], NULL, 10),
		.inode = strtoull(columns[COLUMN_INODE], NULL, 10),
	};
	return true;
}

void tcp_listeners_read(struct tcp_listeners *ret)
{
	read_sockets("/proc/self/net/tcp", AF_INET, take_listener, ret);
	read_sockets("/proc/self/net/tcp6", AF_INET6, take_listener, ret);
}

/* A UDP socket that is not connected has the state TCP_CLOSE. */
static bool take_source(void *ret, const struct ip *ip, const char **columns)
{
	const unsigned long state = strtoul(columns[COLUMN_STATE], NULL, 16);
	char text[IP_TEXT];
	struct ip unmapped;

	if (state != TCP_LISTEN && state != TCP_TIME_WAIT && state != TCP_CLOSE && ip_parse(ip_format(ip, text), &unmapped) == 0)
		ips_set(ret, &unmapped, true);
	return true;
}

void socket_sources_read(struct ips *ret)
{
	read_sockets("/proc/self/net/tcp", AF_INET, take_source, ret);
	read_sockets("/proc/self/net/tcp6", AF_INET6, take_source, ret);
	read_sockets("/proc/self/net/udp", AF_INET, take_source, ret);
	read_sockets("/proc/self/net/udp6", AF_INET6, take_source, ret);
}

bool tcp_port_is_taken(uint16_t port)
{
	struct tcp_listeners all = { 0 };
	bool taken = false;

	tcp_listeners_read(&all);
	for (size_t i = 0; i < all.rows.n; i++)
		taken = taken || all.rows.v[i].port == port;
	free(all.rows.v);
	return taken;
}

/* A raw socket has its protocol in place of a port. With `auth_type AH`, that of keepalived is AH. */
static bool take_vrrp(void *ret, const struct ip *ip, const char **columns)
{
	const unsigned long protocol = strtoul(columns[COLUMN_PORT], NULL, 16);

	if (protocol != VRRP_PROTOCOL && protocol != IPPROTO_AH)
		return true;
	*(bool *)ret = true;
	return false;
}

bool vrrp_socket_exists(void)
{
	bool exists = false;

	read_sockets("/proc/self/net/raw", AF_INET, take_vrrp, &exists);
	read_sockets("/proc/self/net/raw6", AF_INET6, take_vrrp, &exists);
	return exists;
}
