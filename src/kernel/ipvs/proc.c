/* Reads lines of /proc/net/ip_vs and /proc/net/ip_vs_conn. */
#include "kernel/ipvs/proc.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define LINE_MAX_BYTES 512

/* "0A600001", or 39 characters of IPv6. */
static bool parse_address(const char *text, struct ip *ret)
{
	unsigned value;

	if (strchr(text, ':'))
		return ip_parse(text, ret) == 0;
	if (strlen(text) != 8 || sscanf(text, "%8x", &value) != 1)
		return false;
	*ret = (struct ip){ AF_INET, { (uint8_t)(value >> 24), (uint8_t)(value >> 16), (uint8_t)(value >> 8), (uint8_t)value } };
	return true;
}

/* False: the title, or the record of a persistent client, which is no connection and has no port. */
static bool parse(const char *line, struct ipvs_connection *ret)
{
	char proto[8], client[40], vs[40], rs[40];
	unsigned client_port, vs_port, rs_port;

	memset(ret, 0, sizeof(*ret));
	if (sscanf(line, "%7s %39s %4x %39s %4x %39s %4x %15s %u", proto, client, &client_port, vs, &vs_port, rs, &rs_port, ret->state, &ret->left_s) != 9)
		return false;
	ret->port = (uint16_t)client_port;
	ret->vs.port = (uint16_t)vs_port;
	ret->rs.port = (uint16_t)rs_port;
	ret->vs.proto = strcmp(proto, "TCP") == 0 ? PROTO_TCP : strcmp(proto, "UDP") == 0 ? PROTO_UDP : PROTO_SCTP;
	return client_port && parse_address(client, &ret->client) && parse_address(vs, &ret->vs.ip) && parse_address(rs, &ret->rs.ip);
}

/* Up to Linux 6.12, each read() walks the hash table from its start, and returns at most a page. stdio would ask for 1,024
 * bytes, the block size of /proc, and glibc takes another size only with a buffer. */
int ipvs_table_open(struct ipvs_table *ret, const char *path)
{
	ret->file = fopen(path, "re");
	if (!ret->file)
		return -errno;
	(void)setvbuf(ret->file, ret->page, _IOFBF, sizeof(ret->page));
	return 0;
}

void ipvs_table_close(struct ipvs_table *table)
{
	if (table->file)
		(void)fclose(TAKE(table->file));
}

bool ipvs_connection_next(FILE *file, struct ipvs_connection *ret)
{
	char line[LINE_MAX_BYTES];

	while (fgets(line, sizeof(line), file))
		if (parse(line, ret))
			return true;
	return false;
}

/* "  -> 0A010005:1F90      Masq    1      0          0", "  -> [fd00:…:0005]:1F90 …" */
bool ipvs_backend_next(FILE *file, struct ip *ret)
{
	char line[LINE_MAX_BYTES], address[40];

	while (fgets(line, sizeof(line), file))
		if (sscanf(line, " -> [%39[0-9a-f:]]:", address) == 1 || sscanf(line, " -> %8[0-9A-F]:", address) == 1)
			if (parse_address(address, ret))
				return true;
	return false;
}
