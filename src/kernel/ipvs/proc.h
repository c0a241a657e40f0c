/* Reads the files of IPVS in /proc/net. They have single connections, which netlink does not show, and are faster for short questions. */
#pragma once
#include "core/model/types.h"

#include <stdio.h>

/* A connection, as `ipvsadm -Lnc` shows it. */
struct ipvs_connection {
	struct ip client;
	uint16_t port;    /* the client's, host byte order */
	struct vs_key vs; /* address and port that the client connected to */
	struct rs_key rs;
	char state[16];   /* "ESTABLISHED" */
	uint32_t left_s;  /* until IPVS forgets it if no packet comes */
};

struct ipvs_table { /* {0}: closed. Do not move it while it is open */
	FILE *file;
	char page[4096];
};
/* path: /proc/net/ip_vs_conn. Returns 0 or a negative errno. */
MUST_CHECK int ipvs_table_open(struct ipvs_table *ret, const char *path);
void ipvs_table_close(struct ipvs_table *table);

/* Reads the next connection from /proc/net/ip_vs_conn; false: there is no other. */
bool ipvs_connection_next(FILE *file, struct ipvs_connection *ret);
/* The address of the next real server in /proc/net/ip_vs; false: there is no other. */
bool ipvs_backend_next(FILE *file, struct ip *ret);
