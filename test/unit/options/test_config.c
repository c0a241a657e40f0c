#include "test/fake/tell.h"
#include "test/unit/support/objects.h"

#include "options/config.h"
#include "options/configz.h"
#include "reconcile/query/dry_run.h"
#include "reconcile/reconcile.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define ARGS_MAX 8

/* Passes command line options, separated by single spaces, to config_check(). */
static int configure_by(typeof(options_parse) *parse, const char *line, enum config_command command, struct config *ret,
			struct err *err)
{
	static char copy[512];
	const struct options options = { .rows = config_rows, .only = command };
	char *argv[ARGS_MAX + 1] = { (char *)"command" }, *rest = strcpy(copy, line);
	const char *args[ARGS_MAX + 1];
	size_t n_args;
	bool help;
	int r, argc = 1;

	for (char *word; (word = strsep(&rest, " ")) != NULL && *line;) {
		assert_true(argc < ARGS_MAX);
		argv[argc++] = word;
	}
	*ret = (struct config){ 0 };
	r = parse(&options, ret, argc, argv, args, &n_args, &help, err);
	return r < 0 ? r : config_check(ret, command, err);
}

static int configure(const char *line, enum config_command command, struct config *ret, struct err *err)
{
	return configure_by(options_parse, line, command, ret, err);
}

static void without_options(void **state)
{
	CLEANUP(config_fini) struct config config;

	assert_int_equal(configure("", CONFIG_RUN, &config, NULL), 0);
	assert_null(config.manifests);
	assert_null(config.hostname_override);
	assert_string_equal(config.run_dir, "/run/sluice");
	assert_string_equal(config.sched, "rr");
	assert_string_equal(config.device, "kube-ipvs0");
	assert_int_equal(config.sync_period_ms, 30000);
	assert_int_equal(config.verbosity, 0);
	assert_int_equal(config.oom_score_adj, -999);
	assert_false(config.strict_arp);
	assert_int_equal(config.ipvs_tcp_ms, 0);
	assert_int_equal(config.conntrack.max_per_core, 32768);
	assert_int_equal(config.conntrack.min, 131072);
	assert_int_equal(config.conntrack.tcp_established_ms, 24 * 3600 * 1000);
	assert_int_equal(config.conntrack.tcp_close_wait_ms, 3600 * 1000);
	assert_int_equal(config.conntrack.udp_ms, 0);
	assert_false(config.conntrack.tcp_be_liberal);
}

static void a_director_sizes_conntrack_unless_told(void **state)
{
	const struct {
		const char *line;
		int min;
	} cases[] = {
		{ "--manifests /x", conntrack_director_min() },
		{ "--manifests /x --conntrack-min 7", 7 },
		{ "--manifests /x --conntrack-max-per-core 9", 131072 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(config_fini) struct config config;

		assert_int_equal(configure_by(config_parse, cases[i].line, CONFIG_RUN, &config, NULL), 0);
		assert_int_equal(config.conntrack.min, cases[i].min);
	}
}

/* An empty value has the same meaning as for kube-proxy. */
static void an_empty_value_is_none(void **state)
{
	CLEANUP(config_fini) struct config config;

	assert_int_equal(configure("--ipvs-scheduler= --hostname-override= --manifests= --ipvs-device= --run-dir=", CONFIG_RUN, &config,
				   NULL), 0);
	assert_null(config.manifests);
	assert_null(config.hostname_override);
	assert_string_equal(config.sched, "rr");
	assert_string_equal(config.device, "kube-ipvs0");
	assert_string_equal(config.run_dir, "/run/sluice");
}

static void what_cannot_be_is_refused(void **state)
{
	static const struct {
		const char *line, *names;
	} cases[] = {
		{ "--ipvs-scheduler=sixteen-letters-", "--ipvs-scheduler" },
		{ "--ipvs-scheduler=r/r", "--ipvs-scheduler" },
		{ "--ipvs-device=sixteen-letters-", "--ipvs-device" },
		{ "--ipvs-device=a/b", "--ipvs-device" },
		{ "--ipvs-device=..", "--ipvs-device" },
		{ "--run-dir=/run/0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456",
		  "--run-dir" },
		{ "--ipvs-sync-period=0", "--ipvs-sync-period" },
		{ "--ipvs-sync-period=99ms", "--ipvs-sync-period" },
		{ "--ipvs-sync-period=25h", "--ipvs-sync-period" },
		{ "-v 11", "-v" },
		{ "--healthz-port=65536", "--healthz-port" },
		{ "--oom-score-adj -1001", "--oom-score-adj" },
		{ "--oom-score-adj=1001", "--oom-score-adj" },
		{ "--oom-score-adj=--5", "--oom-score-adj" },
		{ "--ipvs-exclude-cidrs=10.0.0.0/8,nonsense", "--ipvs-exclude-cidrs" },
		{ "--bind-mode=routes", "--bind-mode" },
		{ "--service-cidr=nonsense", "--service-cidr" },
		{ "--service-cidr=0.0.0.0/0", "--service-cidr" },
		{ "--service-cidr=10.96.0.1/32", "--service-cidr" },
		{ "--service-cidr=fd00::1/128", "--service-cidr" },
		{ "--bind-mode=route --cluster-cidr=10.96.4.0/24 --service-cidr=10.96.0.0/16", "--service-cidr" },
		{ "--bind-mode=route --cluster-cidr=10.0.0.0/8 --service-cidr=10.96.0.0/16", "--service-cidr" },
		{ "--skip-addresses=10.96.0.10", "--skip-addresses" },
		{ "--api-server-service=default/api", "needs --api-server-direct" },
		{ "--api-server-direct=https://192.0.2.1", "is not like" },
		{ "--api-server-direct=[2001:db8::1]:6443,a:65536", "\"a:65536\" is not like" },
		{ "--connection-tracking=maybe", "--connection-tracking" },
		{ "--connection-tracking=off --masquerade-all", "--connection-tracking" },
		{ "--connection-tracking=off --cluster-cidr=10.244.0.0/16", "--connection-tracking" },
		{ "--bind-mode=route --service-cidr=10.96.0.0/16 --skip-addresses=10.96.0.10/32", "--skip-addresses" },
	};
	struct config config;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct err err = { "" };
		int r = configure(cases[i].line, CONFIG_RUN, &config, &err);

		if (r != -EINVAL || !strstr(err.text, cases[i].names))
			fail_msg("\"%s\": %d \"%s\"", cases[i].line, r, err.text);
		config_fini(&config);
	}
	assert_int_equal(configure("--ipvs-sync-period=100ms -v 10 --ipvs-device=fifteen-letters", CONFIG_RUN, &config, NULL), 0);
	config_fini(&config);
}

/* Without --bind-mode=route the ranges have no effect. */
static void addresses_or_routes(void **state)
{
	CLEANUP(config_fini) struct config address, route;

	assert_int_equal(configure_by(config_parse, "--proxy-mode=ipvs --service-cidr=10.96.0.0/12", CONFIG_RUN, &address, NULL), 0);
	assert_false(address.cluster.traffic.binding.routes);
	assert_int_equal(address.cluster.traffic.binding.n_ranges, 0);
	assert_int_equal(configure("--service-cidr=10.96.0.0/12,fd00::/112 --cluster-cidr=10.244.0.0/16", CONFIG_RUN, &route, NULL), 0);
	assert_true(route.cluster.traffic.binding.routes);
	assert_int_equal(route.cluster.traffic.binding.n_ranges, 2);
	assert_int_equal(route.cluster.traffic.binding.ranges[1].bits, 112);
}

static void each_command_has_its_options(void **state)
{
	struct config config;

	assert_int_equal(configure("--manifests x --ipvs-scheduler lc -o json", CONFIG_PLAN, &config, NULL), 0);
	assert_string_equal(config.output, "json");
	assert_string_equal(config.sched, "lc");
	assert_int_equal(configure("-o json", CONFIG_RUN, &config, NULL), -EINVAL);
	assert_int_equal(configure("--ipvs-sync-period 5s", CONFIG_PLAN, &config, NULL), -EINVAL);
	assert_int_equal(configure("-v 5", CONFIG_PLAN, &config, NULL), -EINVAL);
}

static void the_node_is_named_in_lower_case(void **state)
{
	static const struct {
		const char *name, *node;
	} cases[] = { { "Node-1.Example", "node-1.example" }, { "  n1\n", "n1" }, { "n", "n" } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct config config = { .hostname_override = cases[i].name };
		CLEANUP(free_p) char *node = NULL;

		assert_int_equal(config_node(&config, &node, NULL), 0);
		assert_string_equal(node, cases[i].node);
	}
}

static void a_blank_name_is_refused(void **state)
{
	struct config config = { .hostname_override = " \t" };
	struct err err = { "" };
	char *node = NULL;

	assert_int_equal(config_node(&config, &node, &err), -EINVAL);
	assert_non_null(strstr(err.text, "--hostname-override"));
	assert_null(node);
}

/* The order of new real servers differs between nodes, but not between starts of one node. */
static void the_seed_is_of_the_node(void **state)
{
	CLEANUP(config_fini) struct config config;
	struct reconcile_options a, b, c;

	assert_int_equal(configure("--ipvs-sync-period 5s -v 5", CONFIG_RUN, &config, NULL), 0);
	a = config_reconcile(&config, "node-1");
	b = config_reconcile(&config, "node-2");
	c = config_reconcile(&config, "node-1");
	assert_true(a.seed == c.seed && a.seed != b.seed);
	assert_int_equal(a.sync_period_ms, 5000);
	assert_true(a.facts.drain.tcp && a.facts.drain.sctp && !a.facts.drain.udp);
	assert_int_equal(a.facts.drain.limit_ms, LIMIT_NONE);
	assert_int_equal(a.facts.drain.gone_limit_ms, 60000);
	assert_int_equal(a.address_linger_ms, 10000);
	assert_true(a.verbose);
	assert_string_equal(a.facts.node, "node-1");
	config.verbosity = 4;
	assert_false(config_reconcile(&config, "node-1").verbose);
}

static void addresses_may_lack_their_port(void **state)
{
	static const struct {
		const char *line, *health, *metrics;
	} cases[] = {
		{ "", "0.0.0.0:10256", "127.0.0.1:10249" },
		{ "--healthz-bind-address 10.0.0.1 --metrics-bind-address [::]:80", "10.0.0.1:10256", "[::]:80" },
		{ "--healthz-bind-address= --metrics-bind-address ::1", NULL, "[::1]:10249" },
		{ "--manifests /m", "127.0.0.1:10256", "127.0.0.1:10249" },
		{ "--manifests /m --healthz-port=10256", "127.0.0.1:10256", "127.0.0.1:10249" },
		{ "--manifests /m --healthz-bind-address 0.0.0.0:10256", "0.0.0.0:10256", "127.0.0.1:10249" },
		/* the port option counts if the address has no port, and 0 always counts */
		{ "--healthz-port=0 --metrics-port 9000", NULL, "127.0.0.1:10249" },
		{ "--healthz-port=9001 --healthz-bind-address 10.0.0.1 --metrics-port=0", "10.0.0.1:9001", NULL },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(config_fini) struct config config;
		char text[RS_TEXT];

		assert_int_equal(configure_by(config_parse, cases[i].line, CONFIG_RUN, &config, NULL), 0);
		if (cases[i].health)
			assert_string_equal(rs_format(&config.healthz_at, text), cases[i].health);
		else
			assert_int_equal(config.healthz_at.port, 0);
		if (cases[i].metrics)
			assert_string_equal(rs_format(&config.metrics_at, text), cases[i].metrics);
		else
			assert_int_equal(config.metrics_at.port, 0);
	}
}

static void the_source_decides_what_drains_by_default(void **state)
{
	static const struct {
		const char *line;
		bool sctp, checked_udp, keeps_sessions;
	} cases[] = {
		{ "", true, true, false },
		{ "--drain-protocols=tcp", false, false, false },
		{ "--manifests /m", true, true, true },
		{ "--manifests /m --health-checks=off", true, false, true },
		{ "--manifests /m --drain-protocols=tcp --drain-sessions=move", false, false, false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(config_fini) struct config config;

		assert_int_equal(configure_by(config_parse, cases[i].line, CONFIG_RUN, &config, NULL), 0);
		assert_int_equal(config.drain.sctp, cases[i].sctp);
		assert_int_equal(config.drain.checked_udp, cases[i].checked_udp);
		assert_int_equal(config.drain.keeps_sessions, cases[i].keeps_sessions);
		assert_false(config.drain.udp);
	}
}

/* Command lines of units and static pods for kube-proxy 1.14 to 1.25. */
static void flags_that_kube_proxy_had_once_are_taken(void **state)
{
	static const struct {
		const char *line, *ignored;
	} cases[] = {
		{ "--proxy-mode=ipvs --cluster-cidr=192.0.2.0/24 --logtostderr=true --v=2", "--logtostderr" },
		{ "--logtostderr=false --log-dir=/var/log/kubernetes --log_file=x --alsologtostderr", "--logtostderr, --alsologtostderr, --log-dir, --log-file" },
		{ "--stderrthreshold=ERROR --log-file-max-size=100 --skip-headers=true --one-output=true --add-dir-header --log-backtrace-at=:0 --skip-log-headers",
		  "--stderrthreshold, --log-file-max-size, --log-backtrace-at, --one-output, --add-dir-header, --skip-headers, --skip-log-headers" },
		{ "--udp-timeout=250ms --cleanup-ipvs=true --resource-container=/kube-proxy --conntrack-max=0 --azure-container-registry-config=x",
		  "--udp-timeout, --resource-container, --conntrack-max, --cleanup-ipvs, --azure-container-registry-config" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct options options = { .rows = config_rows, .only = CONFIG_RUN };
		CLEANUP(config_fini) struct config config = { 0 };
		CLEANUP(free_p) char *wanted = xfmt("ignored, without a meaning for sluice: %s", cases[i].ignored);
		char *argv[ARGS_MAX + 1] = { (char *)"command" }, copy[512], *rest = strcpy(copy, cases[i].line);
		const char *args[ARGS_MAX + 1];
		size_t n_args;
		struct err err = { "" };
		int argc = 1;
		bool help;

		while (rest)
			argv[argc++] = strsep(&rest, " ");
		if (config_parse(&options, &config, argc, argv, args, &n_args, &help, &err) < 0 || config_check(&config, CONFIG_RUN, &err) < 0)
			fail_msg("%s: %s", cases[i].line, err.text);
		assert_int_equal(config.problems.n, 1);
		assert_string_equal(config.problems.v[0].text, wanted);
	}
}

static void what_holds_is_shown_by_both_names(void **state)
{
	CLEANUP(config_fini) struct config config;
	json_t *all, *kube, *own;
	char *text;

	assert_int_equal(configure("--ipvs-scheduler sh --ipvs-exclude-cidrs 10.0.0.0/8,fd00::/8 --conntrack-min 7", CONFIG_RUN, &config, NULL), 0);
	text = configz_text(&config);
	all = json_loads(text, 0, NULL);
	free(text);
	assert_non_null(all);
	kube = json_object_get(all, "kubeproxy.config.k8s.io");
	own = json_object_get(all, "sluice");
	assert_string_equal(json_string_value(json_object_get(own, "ipvs-scheduler")), "sh");
	assert_string_equal(json_string_value(json_object_get(json_object_get(kube, "ipvs"), "scheduler")), "sh");
	assert_string_equal(json_string_value(json_object_get(json_object_get(kube, "ipvs"), "syncPeriod")), "30s");
	assert_int_equal(json_array_size(json_object_get(json_object_get(kube, "ipvs"), "excludeCIDRs")), 2);
	assert_int_equal(json_integer_value(json_object_get(json_object_get(kube, "conntrack"), "min")), 7);
	assert_string_equal(json_string_value(json_object_get(json_object_get(kube, "clientConnection"), "contentType")), "application/vnd.kubernetes.protobuf");
	assert_non_null(json_object_get(json_object_get(kube, "logging"), "verbosity"));
	json_decref(all);
}

/* Otherwise sluice would cut the connection over which it reads Services. */
static void the_api_server_is_not_behind_a_service_of_ours(void **state)
{
	struct change changes[] = { { .kind = CHANGE_API_SERVER, .api_server.peer = ip_of("10.96.0.1") },
				    service_change(a_service("web", "10.96.0.10")),
				    service_change(a_service("kubernetes", "10.96.0.1")) };
	struct model *model = model_new();
	struct err err;

	for (size_t i = 0; i < ARRAY_SIZE(changes); i++)
		tell_model(model, &changes[i]);
	assert_int_equal(dry_run_check_master(model, &err), -EINVAL);
	assert_non_null(strstr(err.text, "--master: 10.96.0.1 is the cluster IP of Service default/kubernetes"));
	tell_model(model, &(struct change){ .kind = CHANGE_API_SERVER, .api_server.peer = ip_of("192.0.2.10") });
	assert_int_equal(dry_run_check_master(model, &err), 0);
	model_free(model);
}

static void bgp_needs_sync_and_directors(void **state)
{
	static const char *const cases[][2] = {
		{ "--bind-mode=bgp --directors=lb1,lb2", "bgp needs --connection-sync" },
		{ "--bind-mode=bgp --connection-sync=eth1", "bgp needs --directors" },
		{ "--learning-time=1m", "needs --bind-mode=bgp" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(config_fini) struct config config;
		struct err err;

		assert_int_equal(configure_by(config_parse, cases[i][0], CONFIG_RUN, &config, &err), -EINVAL);
		assert_non_null(strstr(err.text, cases[i][1]));
	}
}

#define BGP "--manifests=. --hostname-override=lb1 --bind-mode=bgp --connection-sync=eth1 --directors=lb1,lb2"

static void bgp_has_defaults_of_its_own(void **state)
{
	CLEANUP(config_fini) struct config plain, chosen, planned;

	assert_int_equal(configure_by(config_parse, BGP, CONFIG_RUN, &plain, NULL), 0);
	assert_string_equal(plain.sched, "mh");
	assert_false(plain.has_learning_time);
	assert_int_equal(configure_by(config_parse, BGP " --ipvs-scheduler=rr --learning-time=0s", CONFIG_RUN, &chosen, NULL), 0);
	assert_string_equal(chosen.sched, "rr");
	assert_true(chosen.has_learning_time);
	assert_int_equal(configure_by(config_parse, "--bind-mode=bgp", CONFIG_PLAN, &planned, NULL), 0);
	assert_string_equal(planned.sched, "mh");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(without_options),
		cmocka_unit_test(a_director_sizes_conntrack_unless_told),
		cmocka_unit_test(an_empty_value_is_none),
		cmocka_unit_test(what_cannot_be_is_refused),
		cmocka_unit_test(addresses_or_routes),
		cmocka_unit_test(bgp_needs_sync_and_directors),
		cmocka_unit_test(bgp_has_defaults_of_its_own),
		cmocka_unit_test(each_command_has_its_options),
		cmocka_unit_test(the_node_is_named_in_lower_case),
		cmocka_unit_test(a_blank_name_is_refused),
		cmocka_unit_test(the_seed_is_of_the_node),
		cmocka_unit_test(addresses_may_lack_their_port),
		cmocka_unit_test(the_api_server_is_not_behind_a_service_of_ours),
		cmocka_unit_test(the_source_decides_what_drains_by_default),
		cmocka_unit_test(flags_that_kube_proxy_had_once_are_taken),
		cmocka_unit_test(what_holds_is_shown_by_both_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
