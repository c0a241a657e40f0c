/* A made-up cluster: Services and their endpoints, the same ones for the same numbers. Pods are in 10.0.0.0/10, cluster addresses in 10.96.0.0/12,
 * load balancers' in 198.18.0.0/15. */
#pragma once
#include "base/text.h"

#include <stdint.h>

struct table {
	size_t services, endpoints; /* endpoints: of each Service */
	uint32_t seed;
	bool node_ports;            /* NodePort instead of ClusterIP, as far as there are ports */
	bool load_balancers;        /* every tenth one has a load balancer's address */
	size_t per_file;            /* Services in each file of table_write(); 0: a hundred */
};

/* Adds a Service and its slice to a list of objects in JSON. from, to: which endpoints it has now. */
void table_service(const struct table *t, size_t i, size_t from, size_t to, struct text *json);
/* Writes Services from … to as DIR/NAME.json, each with all its endpoints but the first skip ones. */
void table_file(const struct table *t, const char *dir, const char *name, size_t from, size_t to, size_t skip);
/* Writes all of it: 100 Services in a file, but the last Service is alone in last.json. */
void table_write(const struct table *t, const char *dir);

/* The same for others: rules for ipvsadm -R; a configuration of keepalived, where the last Service lacks so many endpoints. */
void table_ipvsadm(const struct table *t, const char *path);
void table_keepalived(const struct table *t, const char *path, size_t skip);

void table_cluster_ip(const struct table *t, size_t i, uint8_t ret[4]);
