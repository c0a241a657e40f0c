/* Collects facts about a node for `sluice doctor`. Changes nothing and loads no module. */
#pragma once
#include "core/doctor/host_info.h"

struct foreign_cache;

struct host_info_options {
	const char *root;   /* "": this machine; tests have another tree, and then only its files are read */
	const char *sched;  /* scheduler whose module to look for */
	const char *device; /* for service addresses */
	bool untracked;     /* sluice runs with --connection-tracking=off */
	bool whole_table;   /* read all virtual servers, even if that takes seconds */
	const struct vs_keys *ours; /* the keys of sluice's journal; NULL: none */
	bool keeps_sessions; /* sluice runs with --drain-sessions=keep */
};

/* Never fails: a fact that cannot be read is missing in ret, or ret says why. owned: host_info_fini(ret). */
void host_info_read(const struct host_info_options *options, struct host_info *ret);
/* The same for this machine, but only what doctor_judge_daemon() needs. Without all_rules it is quick, because it leaves out
 * packet filters with thousands of rules. cache: of nf_tables, from one call to the next; NULL, only with all_rules: none. */
void host_info_read_running(bool all_rules, struct foreign_cache *cache, struct host_info *ret);
/* Sets client and client_here. */
void host_info_set_client(const struct ip *client, struct host_info *ret);
