/* What the export asks of the machine that it runs on. */
#pragma once
#include "base/cidr.h"
#include "cli/export/lvs_conf.h"

/* By the file system and the resolver. */
extern const struct lvs_lookups machine_lookups;

/* An address of this director, in the network of its device. */
struct own_address {
	struct ip ip;
	struct cidr network;
};
struct own_addresses {
	VEC(struct own_address) list; /* owned: free(list.v) */
};
/* Appends those of all devices that are up, other than lo, in the kernel's order. */
void machine_addresses(struct own_addresses *ret);

/* Does a process of this name run in our network namespace? */
bool machine_runs(const char *name);

struct file_names {
	VEC(char *) list;
};
void file_names_fini(struct file_names *names);
/* Adds the files that root's keepalived processes in our network namespace have as -f, each once; usual for one without it. */
void machine_keepalived_files(const char *usual, struct file_names *ret);
