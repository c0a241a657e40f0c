/* The options of `run` and `plan`: parsed, checked, and as values. */
#pragma once
#include "base/cidr.h"
#include "core/model/node_facts.h"
#include "core/model/types.h"
#include "core/problem/catalogue.h"
#include "options/directors.h"
#include "options/config_keys.h"
#include "options/option.h"
#include "kernel/ipvs/sync.h"
#include "kernel/kernel.h"
#include "kernel/sysctl.h"

struct journal;
struct reconcile_options;

/* Facts about the cluster from options and files of the host. */
struct config_cluster {
	struct director_names directors;
	struct kernel_traffic traffic;
	bool pods_by_node;
	struct cidrs node_ports, external; /* list.n 0: everywhere */
	bool no_external;                  /* AllowServiceExternalIPs=false; set by config_check_gates() */
	struct cidrs skipped;
	bool node_ports_primary;
	bool node_ports_loopback;          /* asked for by name or by a range of its own; IPVS cannot serve them */
	struct sync_daemon sync;           /* without a device: none */
	struct taken resolvers[8];         /* the DNS servers of this host */
	size_t n_resolvers;
};

/* Where a value came from. */
struct config_origin {
	enum { FROM_STANDARD, FROM_FLAG, FROM_FILE } from;
	unsigned line, column; /* FROM_FILE */
};

/* Something about the options that does not prevent a start. It cannot change while sluice runs, so `status` leaves it out. */
struct config_problem {
	enum problem_kind kind;
	char *text; /* owned */
};

#define CONFIG_ROWS_MAX 100

/* Texts are borrowed from the command line, or from the struct itself. Behind config_check(): config_fini(). */
struct config {
	const char *file;              /* a KubeProxyConfiguration; NULL: none */
	bool prefer_flags;             /* flags override the file */
	struct config_origin origins[CONFIG_ROWS_MAX]; /* by index in config_rows */
	struct arena *texts;           /* owned; of the file */
	struct text ignored, ignored_flags; /* names of keys and options without a meaning here, until config_check() reports them */
	union { bool flag; int number; int64_t ms; const char *text; } idle; /* where such options put their values */
	VEC(struct config_problem) problems; /* set by config_check() */
	const char *proxy_mode;        /* kube-proxy's: "ipvs", "iptables", "nftables" */
	const char *logging_format;    /* "text", "json" */
	const char *manifests;         /* directory; NULL: none */
	const char *kubeconfig, *master; /* file, URL; both NULL: the ServiceAccount of the pod */
	const char *api_direct;        /* "HOST[:PORT],…"; NULL: none */
	const char *api_service;       /* "namespace/name"; NULL: none */
	const char *content_type;      /* "application/json", … */
	const char *removal_brake;     /* "on", "off" */
	const char *run_dir;           /* "/run/sluice" */
	const char *hostname_override; /* NULL or "": the host's name */
	const char *sched;             /* "rr" */
	const char *device;            /* "kube-ipvs0" */
	const char *bind_mode;         /* "address", "route", "vrrp", "bgp" */
	bool bgp;                      /* it is the last */
	int64_t learning_ms;
	bool has_learning_time;        /* false: it follows IPVS's timeouts */
	const char *service_cidr;      /* "10.96.0.0/12,fd00:96::/112" */
	const char *exclude_text;      /* "10.0.0.0/8,…" */
	struct cidrs exclude;          /* the same; set by config_check() */
	const char *drain_protocols;   /* "tcp,sctp" */
	const char *drain_limit, *service_drain_limit, *dead_drain_limit; /* "1m", "none" */
	struct drain_settings drain;   /* the same; set by config_check() */
	int64_t address_linger_ms;
	const char *health_checks;     /* "auto", "on", "off" */
	const char *drain_sessions;    /* "move", "keep" */
	const char *if_all_fail;       /* "keep", "refuse" */
	int64_t sync_period_ms;
	bool strict_arp, binds_balancers;
	const char *connection_sync;
	const char *directors;
	const char *cluster_cidr;      /* of pods: "10.244.0.0/16,fd00:10::/56" */
	const char *detect_local_mode; /* "ClusterCIDR", … */
	const char *bridge_interface, *interface_name_prefix;
	bool masquerade_all;
	int masquerade_bit;
	const char *node_port_range;   /* "30000-32767" */
	const char *node_port_addresses; /* "10.0.0.0/8,primary" */
	const char *allowed_external;  /* "203.0.113.0/24" */
	const char *feature_gates;     /* "A=true,B=false" */
	const char *skipped;           /* "10.96.0.10/32" */
	const char *second_try;
	const char *notify_clients;
	bool shared_filter;            /* other programs may change the filter's table */
	struct config_cluster cluster; /* the same; set by config_check() */
	int64_t ipvs_tcp_ms, ipvs_tcp_fin_ms, ipvs_udp_ms; /* 0: the kernel's value */
	const char *connection_tracking; /* "on", "off" */
	struct conntrack_options conntrack;
	const char *healthz_address, *metrics_address; /* "0.0.0.0:10256"; "": no such port */
	int healthz_port, metrics_port; /* used if the address has none; 0: off */
	struct rs_key healthz_at, metrics_at; /* both combined; port 0: off; set by config_check() */
	int hook_port;
	bool bind_hard_fail;
	int metrics_per_service;       /* the largest number of Services */
	int oom_score_adj;             /* -1000 to 1000 */
	const char *serve;             /* "always", "if-given", "if-alone" */
	bool init_only;                /* prepare the node and exit */
	int verbosity;
	bool brief;                    /* of plan: leave out the operations */
	bool strict;                   /* of plan: a warning fails it */
	const char *output;            /* of plan: "table" or "json" */
};

/* Bits for option_row.only. */
enum config_command { CONFIG_RUN = 1, CONFIG_PLAN = 2, CONFIG_SHOW = 4 };
extern const struct option_group config_groups[]; /* their titles in --help */
extern const struct option_row config_rows[]; /* the last one has no name */
extern const struct options config_run_options; /* those of `run` */
const struct option_row *config_row_of(const char *option); /* NULL: unknown option */

/* options_parse() for config_rows. Also accepts kube-proxy's other options, and notes which ones were given. target: a struct config. */
MUST_CHECK int config_parse(const struct options *options, void *target, int argc, char **argv, const char **args, size_t *ret_n_args,
			    bool *ret_help, struct err *err);

/* Reads the file, if one was given, and checks all values. Empty texts become their defaults. On an error, err names the option, or the
 * file with line, column and key. */
MUST_CHECK int config_check(struct config *config, enum config_command command, struct err *err);

/* The same command line with the file's current version. Borrows the texts of running. Free ret with config_fini(), also on failure. */
MUST_CHECK int config_again(const struct config *running, struct config *ret, struct err *err);

/* The mode whose behaviour sluice keeps. If none is given, that is kube-proxy's default, although proxy_mode is "ipvs". */
const char *config_effective_mode(const struct config *config);

/* config_file.c: set members from the file, or from its text. On an error, err has file, line, column and key. */
MUST_CHECK int config_read_file(struct config *config, struct err *err);
MUST_CHECK int config_read_text(struct config *config, const char *text, size_t n, struct err *err);

/* config_gates.c: obeys the feature gates that sluice has, and adds the others to config->ignored. */
MUST_CHECK int config_check_gates(struct config *config, struct err *err);
/* Those that are set to true or false. */
void config_each_gate(const struct config *config, void (*each)(void *ctx, const char *name, bool on), void *ctx);

/* config_cluster.c: fills config->cluster. -EINVAL: err names the option. */
MUST_CHECK int config_check_cluster(struct config *config, struct err *err);
/* Adds the DNS servers of a resolv.conf(5). */
void config_read_resolvers(struct config_cluster *cluster, const char *path);

/* Writes "option --NAME: REASON", or "FILE:LINE:COLUMN: KEY: REASON" if the value came from the file. Returns -EINVAL. */
int config_refuse(const struct config *config, struct err *err, const char *option, const char *fmt, ...) PRINTF(4, 5);

#define CONFIG_NAMES_MAX 2000 /* bytes of names in one message; further names are left out */
/* config_flags.c: lists of names for messages. config_report_names() empties names. */
void config_add_name(struct text *names, const char *name);
void config_report_names(struct config *config, const char *sentence, struct text *names);
void config_report(struct config *config, enum problem_kind kind, const char *text); /* adds to config->problems */

void config_fini(struct config *config); /* may be zeroed */
static inline void config_fini_p(struct config **config) { config_fini(*config); } /* for CLEANUP() */

/* This node's name: --hostname-override or the host's name, trimmed, in lower case. free(*ret). */
MUST_CHECK int config_node(const struct config *config, char **ret, struct err *err);

/* Refuses another --ipvs-device than that of the earlier run while its device exists: the addresses on it would stay local, and the packet
 * filter would no longer protect them. journal: from journal_open() or journal_peek(). */
MUST_CHECK int config_check_device(const struct config *config, const struct journal *journal, struct err *err);

/* The options of the reconciler; borrows config and node. */
struct reconcile_options config_reconcile(const struct config *config, const char *node);

/* Does IPVS have to keep idle TCP connections for as long as conntrack does? */
bool config_keeps_idle(const struct config *config);
/* The value of --drain-sessions that applies. given: NULL or "" if the command line has none. */
const char *config_drain_sessions(const char *given, bool has_manifests);
