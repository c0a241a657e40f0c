#include "test/unit/support/unit.h"

#include "base/log.h"
#include "options/config.h"
#include "options/config_watch.h"
#include "options/configz.h"
#include "reconcile/reconcile.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define ARGS_MAX 12
#define HEAD "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n" /* lines 1 and 2 */

static char dir[] = "/tmp/test-config-XXXXXX", *file;

static int make_dir(void **state)
{
	if (!mkdtemp(dir))
		return -1;
	file = xfmt("%s/config.conf", dir);
	return 0;
}

static int remove_dir(void **state)
{
	(void)unlink(file);
	free(file);
	return rmdir(dir);
}

static void put_file(const char *head, const char *body)
{
	FILE *f;

	(void)unlink(file); /* a new inode, so that two versions never look the same */
	f = fopen(file, "we");
	assert_non_null(f);
	assert_true(fprintf(f, "%s%s", head, body) >= 0);
	assert_int_equal(fclose(f), 0);
}

/* The options, separated by single spaces, together with the file. line must outlive ret. */
static int configure(char *line, struct config *ret, struct err *err)
{
	const struct options options = { .rows = config_rows, .only = CONFIG_RUN };
	char *argv[ARGS_MAX + 1] = { (char *)"command", (char *)"--config", file };
	const char *args[ARGS_MAX + 1];
	size_t n_args;
	bool help;
	int r, argc = 3;

	for (char *word; *line && (word = strsep(&line, " ")) != NULL && argc < ARGS_MAX;) {
		argv[argc++] = word;
		if (!line)
			break;
	}
	*ret = (struct config){ 0 };
	r = config_parse(&options, ret, argc, argv, args, &n_args, &help, err);
	return r < 0 ? r : config_check(ret, CONFIG_RUN, err);
}

static void each_key_sets_its_option(void **state)
{
	static const struct {
		const char *yaml, *option, *value;
	} cases[] = {
		{ "hostnameOverride: node-1\n", "hostname-override", "node-1" },
		{ "hostnameOverride: 1234\n", "hostname-override", "1234" },
		{ "clusterCIDR: 10.244.0.0/16,fd00:10::/56\n", "cluster-cidr", "10.244.0.0/16,fd00:10::/56" },
		{ "detectLocalMode: NodeCIDR\n", "detect-local-mode", "NodeCIDR" },
		{ "detectLocalMode: \"\"\n", "detect-local-mode", "ClusterCIDR" },
		{ "detectLocalMode: BridgeInterface\ndetectLocal: {bridgeInterface: cbr0}\n", "pod-bridge-interface", "cbr0" },
		{ "detectLocal: {interfaceNamePrefix: veth}\n", "pod-interface-name-prefix", "veth" },
		{ "nodePortAddresses: [10.0.0.0/8, primary]\n", "nodeport-addresses", "10.0.0.0/8,primary" },
		{ "nodePortAddresses: []\n", "nodeport-addresses", "" },
		{ "iptables: {masqueradeBit: 0}\n", "iptables-masquerade-bit", "0" },
		{ "iptables: {masqueradeBit: null}\n", "iptables-masquerade-bit", "14" },
		{ "iptables: {masqueradeAll: true}\n", "masquerade-all", "true" },
		{ "ipvs: {syncPeriod: 1m30s}\n", "ipvs-sync-period", "1m30s" },
		{ "ipvs: {syncPeriod: 0s}\n", "ipvs-sync-period", "30s" },
		{ "ipvs: {scheduler: sh}\n", "ipvs-scheduler", "sh" },
		{ "ipvs: {scheduler: \"\"}\n", "ipvs-scheduler", "rr" },
		{ "ipvs:\n", "ipvs-scheduler", "rr" },
		{ "ipvs: {excludeCIDRs: [192.0.2.0/24]}\n", "ipvs-exclude-cidrs", "192.0.2.0/24" },
		{ "ipvs: {strictARP: true}\n", "ipvs-strict-arp", "true" },
		{ "ipvs: {tcpTimeout: 2h}\n", "ipvs-tcp-timeout", "2h" },
		{ "ipvs: {tcpFinTimeout: 45s}\n", "ipvs-tcpfin-timeout", "45s" },
		{ "ipvs: {udpTimeout: 30s}\n", "ipvs-udp-timeout", "30s" },
		{ "conntrack: {maxPerCore: 0}\n", "conntrack-max-per-core", "0" },
		{ "conntrack: {maxPerCore: null}\n", "conntrack-max-per-core", "32768" },
		{ "conntrack: {min: 1000}\n", "conntrack-min", "1000" },
		{ "conntrack: {tcpEstablishedTimeout: 0s}\n", "conntrack-tcp-timeout-established", "0s" },
		{ "conntrack: {tcpCloseWaitTimeout: 5m}\n", "conntrack-tcp-timeout-close-wait", "5m" },
		{ "conntrack: {tcpBeLiberal: true}\n", "conntrack-tcp-be-liberal", "true" },
		{ "conntrack: {udpTimeout: 10s}\n", "conntrack-udp-timeout", "10s" },
		{ "conntrack: {udpStreamTimeout: 1m}\n", "conntrack-udp-timeout-stream", "1m" },
		{ "logging: {verbosity: 5}\n", "v", "5" },
		{ "logging: {format: json}\n", "logging-format", "json" },
		{ "mode: ipvs\n", "proxy-mode", "ipvs" },
		{ "mode: iptables\niptables: {masqueradeAll: true}\n", "masquerade-all", "true" },
		{ "mode: iptables\n", "nodeport-addresses", "" },
		{ "mode: ipvs\n", "bind-load-balancers", "true" },
		{ "mode: iptables\n", "bind-load-balancers", "false" },
		{ "mode: nftables\n", "bind-load-balancers", "false" },
		{ "mode: \"\"\nipvs: {scheduler: lc}\n", "bind-load-balancers", "false" },
		{ "mode: nftables\n", "nodeport-addresses", "primary" },
		{ "mode: nftables\nnodePortAddresses: []\n", "nodeport-addresses", "primary" },
		{ "mode: nftables\nnodePortAddresses: [0.0.0.0/0]\n", "nodeport-addresses", "0.0.0.0/0" },
		{ "nftables: {masqueradeAll: true}\nmode: nftables\n", "masquerade-all", "true" },
		{ "mode: nftables\nnftables: {masqueradeBit: 3}\niptables: {masqueradeBit: 14}\n", "iptables-masquerade-bit", "3" },
		{ "mode: nftables\nipvs: {scheduler: lc}\n", "ipvs-scheduler", "lc" },
		/* plain words and numbers as go-yaml v2 reads them */
		{ "ipvs: {strictARP: yes}\n", "ipvs-strict-arp", "true" },
		{ "ipvs: {strictARP: On}\n", "ipvs-strict-arp", "true" },
		{ "ipvs: {strictARP: y}\n", "ipvs-strict-arp", "true" },
		{ "ipvs: {strictARP: off}\n", "ipvs-strict-arp", "false" },
		{ "iptables: {masqueradeBit: 010}\n", "iptables-masquerade-bit", "8" },
		{ "iptables: {masqueradeBit: 09}\n", "iptables-masquerade-bit", "9" },
		{ "iptables: {masqueradeBit: 0b101}\n", "iptables-masquerade-bit", "5" },
		{ "conntrack: {maxPerCore: 65_536}\n", "conntrack-max-per-core", "65536" },
		{ "conntrack: {maxPerCore: +0x1_0000}\n", "conntrack-max-per-core", "65536" },
		{ "conntrack: {maxPerCore: 1e3}\n", "conntrack-max-per-core", "1000" },
		{ "oomScoreAdj: -0100\n", "oom-score-adj", "-64" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct config config;
		struct err err = { "" };
		struct text value = { 0 };
		char none[] = "";
		int r;

		put_file(HEAD, cases[i].yaml);
		r = configure(none, &config, &err);
		option_value(config_row_of(cases[i].option), &config, &value);
		if (r < 0 || strcmp(text_str(&value), cases[i].value) != 0 || config.problems.n)
			fail_msg("%s: \"%s\", %d %s %s", cases[i].yaml, text_str(&value), r, err.text,
				 config.problems.n ? config.problems.v[0].text : "");
		text_fini(&value);
		config_fini(&config);
	}
}

/* A new key in the table needs a case above. */
static void no_key_is_here_twice(void **state)
{
	for (size_t i = 0; i < config_n_keys; i++) {
		assert_true(config_keys[i].key || config_keys[i].option);
		if (config_keys[i].key)
			assert_ptr_equal(config_key_find(config_keys[i].key), &config_keys[i]);
		if (config_keys[i].option)
			assert_ptr_equal(config_key_of_option(config_keys[i].option), &config_keys[i]);
	}
}

static void what_is_wrong_is_refused_with_its_place(void **state)
{
	static const struct {
		const char *head, *body, *says;
	} cases[] = {
		{ "", "", ": the file is empty" },
		{ "kind: KubeProxyConfiguration\n", "", ":1:1: apiVersion: must be kubeproxy.config.k8s.io/v1alpha1" },
		{ "kind: KubeletConfiguration\n", "", ":1:7: kind: must be KubeProxyConfiguration" },
		{ "[]\n", "", "kind: must be KubeProxyConfiguration" },
		{ HEAD, "---\n" HEAD, ":4:1: there is more than one document" },
		{ HEAD, "mode: [\n", ":4:1: " },
		{ HEAD, "mode: kernelspace\n", ":3:7: mode: \"kernelspace\" is not one of ipvs|iptables|nftables" },
		{ HEAD, "mode: nftables\nnftables: {masqueradeBit: 32}\n", ":4:27: nftables.masqueradeBit: must be from 0 to 31" },
		{ HEAD, "ipvs:\n  syncPeriod: 30\n", ":4:15: ipvs.syncPeriod: must be a duration like 30s or 1m30s, is 30" },
		{ HEAD, "ipvs:\n  syncPeriod: 1ms\n", ":4:15: ipvs.syncPeriod: must be from 100ms to 24h" },
		{ HEAD, "ipvs:\n  scheduler: r r\n", ":4:14: ipvs.scheduler: \"r r\" cannot be the name of a scheduler" },
		{ HEAD, "ipvs:\n  strictARP: \"yes\"\n", ":4:14: ipvs.strictARP: must be true or false, is \"yes\"" },
		{ HEAD, "bindAddress: foo\n", ":3:14: bindAddress: must be an address, is \"foo\"" },
		{ HEAD, "portRange: 70000\n", ":3:12: portRange: must be a range of ports like 30000-32767, is 70000" },
		{ HEAD, "portRange: 9-8\n", ":3:12: portRange: must be a range of ports like 30000-32767, is \"9-8\"" },
		{ HEAD, "ipvs: yes\n", ":3:7: ipvs: must be a mapping" },
		{ HEAD, "ipvs: {excludeCIDRs: 10.0.0.0/8}\n", ":3:22: ipvs.excludeCIDRs: must be a list of texts, is \"10.0.0.0/8\"" },
		{ HEAD, "ipvs: {excludeCIDRs: [10.0.0.0/8, 7]}\n", ":3:22: ipvs.excludeCIDRs: must be a list of texts" },
		{ HEAD, "ipvs: {excludeCIDRs: [nonsense]}\n", ":3:22: ipvs.excludeCIDRs: " },
		{ HEAD, "clusterCIDR: nonsense\n", ":3:14: clusterCIDR: " },
		{ HEAD, "iptables: {masqueradeBit: 32}\n", ":3:27: iptables.masqueradeBit: must be from 0 to 31" },
		{ HEAD, "iptables: {masqueradeBit: -1}\n", ":3:27: iptables.masqueradeBit: must be a whole number from 0 on, is -1" },
		{ HEAD, "logging: {verbosity: 11}\n", ":3:22: logging.verbosity: must be from 0 to 10" },
		{ HEAD, "logging: {format: xml}\n", ":3:19: logging.format: \"xml\" is not one of text|json" },
		{ HEAD, "conntrack: {maxPerCore: 999999999}\n", ":3:25: conntrack.maxPerCore: 999999999 is too large" },
		{ HEAD, "ipvs: {scheduler: on}\n", ":3:19: ipvs.scheduler: must be a string, is true" },
		{ HEAD, "hostnameOverride: 0123\n", ":3:19: hostnameOverride: must be a string, is 83: put it into quotes" },
		{ HEAD, "hostnameOverride: 1_2\n", ":3:19: hostnameOverride: must be a string, is 12: put it into quotes" },
		{ HEAD, "conntrack: {maxPerCore: 1.5}\n", ":3:25: conntrack.maxPerCore: must be a whole number from 0 on, is 1.5" },
		/* keys without an effect in sluice are checked too */
		{ HEAD, "configSyncPeriod: often\n", ":3:19: configSyncPeriod: must be a duration like 30s or 1m30s, is \"often\"" },
		{ HEAD, "clientConnection: {qps: many}\n", ":3:25: clientConnection.qps: must be a number, is \"many\"" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct config config;
		struct err err = { "" };
		char none[] = "";
		int r;

		put_file(cases[i].head, cases[i].body);
		r = configure(none, &config, &err);
		if (r >= 0 || strncmp(err.text, file, strlen(file)) != 0 || !strstr(err.text, cases[i].says))
			fail_msg("\"%s\": %d \"%s\"", cases[i].body, r, err.text);
		config_fini(&config);
	}
}

static void one_that_is_absent_or_no_text_is_refused(void **state)
{
	struct config config;
	struct err err = { "" };
	char none[] = "", again[] = "--config /tmp";

	(void)unlink(file);
	assert_int_equal(configure(none, &config, &err), -ENOENT);
	assert_non_null(strstr(err.text, file));
	config_fini(&config);
	assert_int_equal(configure(again, &config, &err), -EISDIR);
	config_fini(&config);
}

static void a_whole_config_map_is_told_from_what_is_in_it(void **state)
{
	static const struct {
		const char *body, *says;
	} cases[] = {
		{ "data:\n  config.conf: |\n    kind: KubeProxyConfiguration\n  kubeconfig.conf: x\nmetadata: {name: kube-proxy, namespace: kube-system}\n",
		  "kubectl -n kube-system get configmap kube-proxy -o jsonpath='{.data.config\\.conf}'" },
		{ "metadata: {name: proxy, namespace: infra}\ndata: {other: x, config: 'kind: KubeProxyConfiguration'}\n",
		  "kubectl -n infra get configmap proxy -o jsonpath='{.data.config}'" },
		{ "metadata: {name: \"a'b\"}\ndata: {\"k'\": 'kind: KubeProxyConfiguration'}\n",
		  "kubectl -n kube-system get configmap kube-proxy -o jsonpath='{.data.config\\.conf}'" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct config config;
		struct err err = { "" };
		char none[] = "";

		put_file("apiVersion: v1\nkind: ConfigMap\n", cases[i].body);
		assert_int_equal(configure(none, &config, &err), -EINVAL);
		if (!strstr(err.text, ":2:7: kind: this is a whole ConfigMap") || !strstr(err.text, cases[i].says))
			fail_msg("%s", err.text);
		config_fini(&config);
	}
}

/* kube-proxy starts with such a file, so sluice must too. */
static void unknown_keys_and_double_ones_are_named(void **state)
{
	struct config config;
	char none[] = "";

	put_file(HEAD, "ipvs:\n  scheduler: rr\n  colour: red\n  scheduler: sh\na.b: lc\nwhat: {ever: 1}\n");
	assert_int_equal(configure(none, &config, NULL), 0);
	assert_string_equal(config.sched, "sh");
	assert_int_equal(config.problems.n, 2);
	assert_non_null(strstr(config.problems.v[0].text, ":6:3: the key \"scheduler\" appears twice: the last one counts"));
	assert_string_equal(config.problems.v[1].text,
			    "unknown keys in a KubeProxyConfiguration, ignored: ipvs.colour (line 5), a.b (line 7), what (line 8)");
	config_fini(&config);
}

static void a_scheduler_that_refuses_clients_is_named(void **state)
{
	struct config config;
	char none[] = "", flag[] = "--ipvs-scheduler=dh";

	put_file(HEAD, "ipvs: {scheduler: dh}\n");
	assert_int_equal(configure(none, &config, NULL), 0);
	assert_int_equal(config.problems.n, 1);
	assert_non_null(strstr(config.problems.v[0].text, ":3:19: ipvs.scheduler: with dh, one server"));
	config_fini(&config);
	put_file(HEAD, "");
	assert_int_equal(configure(flag, &config, NULL), 0);
	assert_non_null(strstr(config.problems.v[0].text, "--ipvs-scheduler"));
	config_fini(&config);
}

static void a_wrong_value_is_found_where_it_counts(void **state)
{
	struct err err = { "" };
	struct config config;
	char none[] = "";

	put_file(HEAD, "ipvs: {scheduler: rr}\nmetricsBindAddress: 127.0.0.1:10249\nipvs:\n  scheduler: r r\n");
	assert_int_equal(configure(none, &config, &err), -EINVAL);
	if (!strstr(err.text, ":6:14: ipvs.scheduler: "))
		fail_msg("%s", err.text);
	config_fini(&config);
}

static void what_means_nothing_here_is_named_once(void **state)
{
	struct config config;
	char flags[] = "--proxy-port-range 1-2 --profiling";

	put_file(HEAD, "configSyncPeriod: 15m0s\nenableProfiling: false\noomScoreAdj: -999\nclientConnection: {qps: 50}\n"
		       "logging: {options: {text: {infoBufferSize: \"0\"}}}\nudpIdleTimeout: 250ms\n"
		       "featureGates: {A: true, B: false}\nportRange: \"\"\n");
	assert_int_equal(configure(flags, &config, NULL), 0);
	assert_int_equal(config.problems.n, 1);
	assert_string_equal(config.problems.v[0].text,
			    "ignored, without a meaning for sluice: clientConnection.qps, featureGates.A, featureGates.B, "
			    "--profiling, --proxy-port-range");
	config_fini(&config);
}

#define GATE "AllowServiceExternalIPs"

static void the_gate_of_external_ips_is_obeyed(void **state)
{
	static const struct {
		const char *body, *flags;
		int off;          /* -1: refused */
		const char *said; /* part of the error, or of the only note; NULL: there is none */
	} cases[] = {
		{ "featureGates: {" GATE ": false}\n", "", 1, NULL },
		{ "featureGates: {A: true, " GATE ": off}\n", "", 1, ": featureGates.A" },
		{ "featureGates: {" GATE ": true}\n", "", 0, NULL },
		{ "featureGates: {AllowServiceExternalIps: false}\n", "", 0, ": featureGates.AllowServiceExternalIps" },
		{ "featureGates: {}\n", "", 0, NULL },
		{ "featureGates: \"\"\n", "", 0, NULL },
		{ "featureGates: " GATE "=false\n", "", 1, NULL },
		{ "featureGates: {" GATE ": never}\n", "", -1, ":3:15: featureGates: " GATE ": \"never\" is neither" },
		{ "featureGates: {" GATE ": null}\n", "", -1, ":3:15: featureGates: " GATE ": " },
		{ "featureGates: [" GATE "=false]\n", "", -1, "featureGates: must be a mapping" },
		{ "", "--feature-gates=" GATE "=false", 0, "overridden by --config: --feature-gates" },
		{ "", "--config= --feature-gates=" GATE "=false", 1, NULL },
		{ "", "--config= --feature-gates=" GATE "=false --feature-gates=A=false", 1, ": --feature-gates=A" },
		{ "", "--config= --feature-gates=" GATE "=false,," GATE "=true", 0, NULL },
		{ "", "--config= --feature-gates=" GATE, -1, "option --feature-gates: " GATE ": " },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *flags = xstrdup(cases[i].flags);
		CLEANUP(config_fini) struct config config = { 0 };
		struct err err = { "" };
		const char *said;
		int off;

		put_file(HEAD, cases[i].body);
		off = configure(flags, &config, &err) < 0 ? -1 : config_reconcile(&config, "n1").facts.no_external;
		said = off < 0 ? err.text : config.problems.n ? config.problems.v[0].text : "";
		if (off != cases[i].off || (cases[i].said ? !strstr(said, cases[i].said) : *said))
			fail_msg("%s%s: %d, %s", cases[i].body, cases[i].flags, off, said);
		if (off == 1) {
			CLEANUP(free_p) char *configz = configz_text(&config);

			assert_non_null(strstr(configz, "\"" GATE "\": false"));
		}
	}
}

/* Each key that sets no option is named if it differs from kube-proxy's default. */
static void no_key_is_ignored_silently(void **state)
{
	static const char *const values[] = {
		[KIND_BOOL] = "true", [KIND_NUMBER] = "7", [KIND_SIGNED] = "7", [KIND_REAL] = "7", [KIND_SPAN] = "7s",
		[KIND_TEXT] = "x", [KIND_IP] = "192.0.2.7", [KIND_PORTS] = "7-8", [KIND_LIST] = "[x]",
		[KIND_GATES] = "{X: false}", [KIND_ANY] = "{x: 7}",
	};

	for (const struct config_key *key = config_keys; key < config_keys + config_n_keys; key++) {
		CLEANUP(config_fini) struct config config = { 0 };
		CLEANUP(free_p) char *body = NULL;
		const char *dot, *value;
		char none[] = "";

		if (!key->key || (key->option && config_row_of(key->option)))
			continue;
		dot = strchr(key->key, '.');
		value = key->nothing && strcmp(key->nothing, "true") == 0 ? "false" : values[key->kind];
		body = dot ? xfmt("%.*s: {%s: %s}\n", (int)(dot - key->key), key->key, dot + 1, value)
			   : xfmt("%s: %s\n", key->key, value);
		put_file(HEAD, body);
		if (configure(none, &config, NULL) < 0 || config.problems.n != 1 || !strstr(config.problems.v[0].text, key->key))
			fail_msg("not named: %s", body);
	}
}

/* With a file, the port options of kube-proxy 1.14 to 1.26 are ignored like the address options. */
static void ports_do_not_count_beside_a_file(void **state)
{
	struct config config;
	char flags[] = "--healthz-port=0 --metrics-port=0 --master=https://192.0.2.1:6443";

	put_file(HEAD, "");
	assert_int_equal(configure(flags, &config, NULL), 0);
	assert_int_equal(config.healthz_at.port, 10256);
	assert_int_equal(config.metrics_at.port, 10249);
	assert_string_equal(config.master, "https://192.0.2.1:6443");
	assert_int_equal(config.problems.n, 1);
	assert_string_equal(config.problems.v[0].text, "overridden by --config: --healthz-port, --metrics-port");
	config_fini(&config);
}

static void flags_count_as_they_do_for_kube_proxy(void **state)
{
	struct config config;
	char flags[] = "--hostname-override=flag -v=4 --ipvs-scheduler=lc --cluster-cidr=10.0.0.0/8 --drain-limit=5m";

	put_file(HEAD, "hostnameOverride: file\nlogging: {verbosity: 2}\nipvs: {scheduler: sh}\n");
	assert_int_equal(configure(flags, &config, NULL), 0);
	assert_string_equal(config.hostname_override, "flag");
	assert_int_equal(config.verbosity, 4);
	assert_string_equal(config.sched, "sh");
	assert_null(config.cluster_cidr);
	assert_string_equal(config.drain_limit, "5m"); /* kube-proxy has no such key, so no file can set it */
	assert_int_equal(config.problems.n, 1);
	assert_string_equal(config.problems.v[0].text, "overridden by --config: --cluster-cidr, --ipvs-scheduler");
	config_fini(&config);
}

static void the_section_of_another_mode_is_named(void **state)
{
	struct config config;
	char none[] = "";

	put_file(HEAD, "mode: nftables\niptables: {masqueradeAll: true}\n");
	assert_int_equal(configure(none, &config, NULL), 0);
	assert_false(config.masquerade_all);
	assert_int_equal(config.problems.n, 1);
	assert_string_equal(config.problems.v[0].text, "ignored, without a meaning for sluice: iptables.masqueradeAll");
	config_fini(&config);
}

static void preferred_flags_override_the_file(void **state)
{
	char flags[] = "--prefer-flags --ipvs-scheduler=lc --metrics-bind-address=:: --metrics-port=9000";
	struct config config;

	put_file(HEAD, "ipvs: {scheduler: sh, strictARP: true}\nmetricsBindAddress: \"\"\n");
	assert_int_equal(configure(flags, &config, NULL), 0);
	assert_string_equal(config.sched, "lc");
	assert_true(config.strict_arp);
	assert_int_equal(config.metrics_at.port, 9000);
	assert_int_equal(config.problems.n, 0);
	config_fini(&config);
}

static void flags_that_are_nobodys_are_refused(void **state)
{
	static const struct {
		const char *flags, *says;
	} cases[] = {
		{ "--nonsense", "unknown option --nonsense" },
		{ "--cleanup-iptables=true", "option --cleanup-iptables does not run a proxy: use `sluice cleanup`" },
		{ "--cleanup", "option --cleanup does not run a proxy: use `sluice cleanup`" },
		{ "--proxy-mode=ebpf", "option --proxy-mode: \"ebpf\" is not one of ipvs|iptables|nftables" },
		{ "--config-sync-period=often", "option --config-sync-period: \"often\" is not a duration like 30s or 1m30s" },
	};

	put_file(HEAD, "");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct config config;
		struct err err = { "" };
		char flags[64];

		assert_int_equal(configure(strcpy(flags, cases[i].flags), &config, &err), -EINVAL);
		assert_string_equal(err.text, cases[i].says);
		config_fini(&config);
	}
}

static void on_line(void *ctx, enum log_level level, const char *line)
{
	text_add(ctx, "%d %s\n", (int)level, line);
}

static void a_change_is_taken_or_named(void **state)
{
	struct config_watch watch;
	struct config config;
	struct text log = { 0 };
	char none[] = "";

	put_file(HEAD, "ipvs: {scheduler: sh}\n");
	assert_int_equal(configure(none, &config, NULL), 0);
	log_sink(on_line, &log);
	config_watch_init(&watch, &config);
	config_watch_look(&watch);
	assert_string_equal(text_str(&log), "");

	put_file(HEAD, "ipvs: {scheduler: lc, strictARP: true}\nlogging: {verbosity: 4}\n");
	config_watch_look(&watch);
	assert_true(log_on(LOG_DEBUG));
	assert_non_null(strstr(text_str(&log), " v=4 logging-format=text\n"));
	assert_non_null(strstr(text_str(&log), "has changed: a restart is needed for ipvs.scheduler, ipvs.strictARP\n"));
	assert_string_equal(config.sched, "sh");

	text_fini(&log);
	log = (struct text){ 0 };
	put_file(HEAD, "ipvs: 5\n");
	config_watch_look(&watch);
	assert_non_null(strstr(text_str(&log), ":3:7: ipvs: must be a mapping: keeping the old configuration\n"));
	text_fini(&log);
	log = (struct text){ 0 };
	config_watch_look(&watch);
	assert_string_equal(text_str(&log), ""); /* reported once */

	log_sink(NULL, NULL);
	log_verbosity(0);
	text_fini(&log);
	config_fini(&config);
}

/* With --proxy-mode=ipvs in place of no mode, nodes would begin to answer ARP for load balancer addresses. */
static void the_advice_on_a_new_mode_changes_nothing(void **state)
{
	static const struct {
		const char *before, *after, *advice;
	} rows[] = {
		{ "mode: ipvs\n", "mode: nftables\n", "--proxy-mode=ipvs " },
		{ "mode: ipvs\n", "mode: \"\"\n", "--proxy-mode=ipvs " },
		{ "mode: \"\"\n", "mode: nftables\n", "--proxy-mode=iptables " },
		{ "mode: iptables\n", "mode: \"\"\n", NULL },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(text_fini) struct text log = { 0 };
		struct config_watch watch;
		struct config config;
		char none[] = "";

		put_file(HEAD, rows[i].before);
		assert_int_equal(configure(none, &config, NULL), 0);
		config_watch_init(&watch, &config);
		put_file(HEAD, rows[i].after);
		log_sink(on_line, &log);
		config_watch_look(&watch);
		log_sink(NULL, NULL);
		if (rows[i].advice)
			assert_non_null(strstr(text_str(&log), rows[i].advice));
		else
			assert_null(strstr(text_str(&log), "--proxy-mode"));
		config_fini(&config);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_key_sets_its_option),
		cmocka_unit_test(no_key_is_here_twice),
		cmocka_unit_test(what_is_wrong_is_refused_with_its_place),
		cmocka_unit_test(one_that_is_absent_or_no_text_is_refused),
		cmocka_unit_test(a_whole_config_map_is_told_from_what_is_in_it),
		cmocka_unit_test(unknown_keys_and_double_ones_are_named),
		cmocka_unit_test(a_scheduler_that_refuses_clients_is_named),
		cmocka_unit_test(a_wrong_value_is_found_where_it_counts),
		cmocka_unit_test(what_means_nothing_here_is_named_once),
		cmocka_unit_test(the_gate_of_external_ips_is_obeyed),
		cmocka_unit_test(no_key_is_ignored_silently),
		cmocka_unit_test(ports_do_not_count_beside_a_file),
		cmocka_unit_test(flags_count_as_they_do_for_kube_proxy),
		cmocka_unit_test(the_section_of_another_mode_is_named),
		cmocka_unit_test(preferred_flags_override_the_file),
		cmocka_unit_test(flags_that_are_nobodys_are_refused),
		cmocka_unit_test(a_change_is_taken_or_named),
		cmocka_unit_test(the_advice_on_a_new_mode_changes_nothing),
	};

	return cmocka_run_group_tests(tests, make_dir, remove_dir);
}
