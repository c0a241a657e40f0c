/* What a Service's annotations set, and which ones are ignored. */
#include "test/unit/support/kube_decode.h"

#include "base/text.h"

#define SUSPENDED "no check is made, and backends keep their last verdict"
#define ANNOTATED(annotations) META("name: web, namespace: shop, annotations: {" annotations "}")

static void annotations_are_wishes(void **state)
{
	struct outcome o;
	struct service *s = service_of(&o, ANNOTATED("sluice/scheduler: wlc, sluice/drain-limit: 1m30s, sluice/service-drain-limit: none, "
						     "sluice/drain-until: ignore-time-wait, other/key: [1]"));

	(void)state;
	assert_string_equal(o.sentence, "");
	assert_string_equal(s->sched, "wlc");
	assert_int_equal(s->drain.limit_ms, 90000);
	assert_int_equal(s->drain.gone_limit_ms, LIMIT_NONE);
	assert_int_equal(s->drain.until, UNTIL_IGNORE_TIME_WAIT);
	change_fini(&o.change);
	s = service_of(&o, ANNOTATED("sluice/drain-until: empty"));
	assert_string_equal(s->sched, "");
	assert_int_equal(s->drain.limit_ms, LIMIT_NODE);
	assert_int_equal(s->drain.gone_limit_ms, LIMIT_NODE);
	assert_int_equal(s->drain.until, UNTIL_EMPTY);
	change_fini(&o.change);
}

static void annotations_for_health_checks(void **state)
{
	struct outcome o;
	struct service *s = service_of(&o, ANNOTATED("sluice/health-check: 'http://:8080/healthz', sluice/health-check-interval: 1m, "
						     "sluice/health-check-retry: 3s, "
						     "sluice/health-check-timeout: 500ms, sluice/health-check-rise: '1', sluice/health-check-fall: 100"));
	const struct check standard = CHECK_STANDARD;

	(void)state;
	assert_string_equal(o.sentence, "");
	assert_int_equal(s->check.kind, CHECK_HTTP);
	assert_int_equal(s->check.port, 8080);
	assert_string_equal(s->check.path, "/healthz");
	assert_int_equal(s->check.interval_ms, 60000);
	assert_int_equal(s->check.timeout_ms, 500);
	assert_int_equal(s->check.retry_ms, 3000);
	assert_int_equal(s->check.rise, 1);
	assert_int_equal(s->check.fall, 100);
	change_fini(&o.change);
	s = service_of(&o, ANNOTATED("sluice/drain-until: empty"));
	assert_true(check_equal(&s->check, &standard));
	assert_int_equal(s->check.kind, CHECK_NONE);
	change_fini(&o.change);
}

static void annotations_for_weights(void **state)
{
	static const struct {
		const char *yaml;
		uint32_t slow_start_ms;
		enum hash_port port;
		enum drain_udp udp;
		bool warns;
	} cases[] = {
		{ ANNOTATED("sluice/slow-start: 1m, sluice/drain-udp: true"), .slow_start_ms = 60000, .udp = DRAIN_UDP_ON },
		{ ANNOTATED("sluice/slow-start: none, sluice/drain-udp: 'false'"), .udp = DRAIN_UDP_OFF },
		{ ANNOTATED("sluice/scheduler-flags: 'sh-port,sh-fallback'"), .port = HASH_PORT_ON },
		{ ANNOTATED("sluice/scheduler-flags: mh-fallback"), .port = HASH_PORT_OFF },
		{ ANNOTATED("sluice/scheduler-flags: none"), .port = HASH_PORT_OFF },
		{ ANNOTATED("sluice/scheduler-flags: 'none,sh-port'"), .warns = true },
		{ ANNOTATED("sluice/scheduler-flags: ','"), .warns = true },
		{ ANNOTATED("sluice/slow-start: 999ms"), .warns = true },
		{ ANNOTATED("sluice/slow-start: 25h"), .warns = true },
		{ ANNOTATED("sluice/drain-udp: sometimes"), .warns = true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct outcome o;
		const struct service *s = service_of(&o, cases[i].yaml);

		assert_int_equal(*o.sentence != 0, cases[i].warns);
		assert_int_equal(s->slow_start_ms, cases[i].slow_start_ms);
		assert_int_equal(s->hash_port, cases[i].port);
		assert_int_equal(s->drain.udp, cases[i].udp);
		change_fini(&o.change);
	}
}

/* The Service is served, and the warning says what is wrong. */
static void wrong_annotations_are_warnings(void **state)
{
	static const struct refusal cases[] = {
		{ ANNOTATED("sluice/health-check: ping"), "metadata.annotations.sluice/health-check must be tcp, http, udp, dns, a path like "
		  "/healthz, or a URL like http://:8080/healthz, dns://example.org or script://db, is \"ping\": " SUSPENDED },
		{ ANNOTATED("sluice/health-check-timeout: 1ms"), "metadata.annotations.sluice/health-check-timeout must be a duration like 5s or 500ms, is "
								 "\"1ms\": using 2s" },
		{ ANNOTATED("sluice/health-check: 'http:///', sluice/health-check-status: 2x"),
		  "metadata.annotations.sluice/health-check-status must be statuses from 200 to 599, like 200,300-399, "
		  "is \"2x\": " SUSPENDED },
		{ ANNOTATED("sluice/health-check: 'http:///', sluice/health-check-host: 'a b'"),
		  "metadata.annotations.sluice/health-check-host must be a host name, with or without a port, is \"a b\": "
		  SUSPENDED },
		{ ANNOTATED("sluice/health-check: tcp, sluice/health-check-status: 200"),
		  "metadata.annotations.sluice/health-check-status needs an http or https check, is \"200\": ignored" },
		{ ANNOTATED("sluice/health-check: dns, sluice/health-check-text: ok"),
		  "metadata.annotations.sluice/health-check-text needs an http, https, tcp or udp check, is \"ok\": ignored" },
		{ ANNOTATED("sluice/health-check: http, sluice/health-check-bytes: '%00'"),
		  "metadata.annotations.sluice/health-check-bytes needs a tcp or udp check, is \"%00\": ignored" },
		{ ANNOTATED("sluice/health-check: tcp, sluice/health-check-bytes: '%0'"),
		  "metadata.annotations.sluice/health-check-bytes must be 1 to 1024 percent-encoded bytes in quotes, "
		  "like '%0a%01%00', is \"%0\": " SUSPENDED },
		{ ANNOTATED("sluice/health-check: tcp, sluice/health-check-text: ''"),
		  "metadata.annotations.sluice/health-check-text must be a text of 1 to 1024 bytes, is \"\": " SUSPENDED },
		{ ANNOTATED("sluice/health-check-rise: 0"), "metadata.annotations.sluice/health-check-rise must be a number from 1 to 100, is \"0\": using 2" },
		{ ANNOTATED("sluice/health-check-fall: '101'"), "metadata.annotations.sluice/health-check-fall must be a number from 1 to 100, is \"101\": using 3" },
		{ ANNOTATED("sluice/drain-limit: soon"), "metadata.annotations.sluice/drain-limit must be a duration like 30s or 1m30s, or none, is "
							 "\"soon\": using none" },
		{ ANNOTATED("sluice/drain-limit: -1s"), "metadata.annotations.sluice/drain-limit must be a duration like 30s or 1m30s, or none, is "
							"\"-1s\": using none" },
		{ ANNOTATED("sluice/scheduler: round-robin-with-a-name-that-is-long"), "metadata.annotations.sluice/scheduler must be the name of a "
		  "scheduler, is \"round-robin-with-a-name-that-is-long\": using the node's setting" },
		{ ANNOTATED("sluice/scheduler: ''"), "metadata.annotations.sluice/scheduler must be the name of a scheduler, is \"\": using the node's setting" },
		{ ANNOTATED("sluice/drain-until: never"), "metadata.annotations.sluice/drain-until must be \"closed\", "
							  "\"empty\" or \"ignore-time-wait\", is \"never\": using empty" },
		{ ANNOTATED("sluice/drain-limits: 1m"), "metadata.annotations.sluice/drain-limits is not an annotation that sluice "
							"knows (did you mean sluice/drain-limit?): using none" },
		{ ANNOTATED("sluice/sorry: x"), "metadata.annotations.sluice/sorry is not an annotation that sluice knows "
						"(did you mean sluice/backup on an EndpointSlice?), is \"x\": ignored" },
		{ ANNOTATED("sluice/colour: red"), "metadata.annotations.sluice/colour is not an annotation that sluice knows, is "
						   "\"red\": ignored" },
		{ ANNOTATED("sluice/weight: '3'"), "metadata.annotations.sluice/weight belongs to an EndpointSlice, is \"3\": ignored" },
	};

	(void)state;
	check(cases, ARRAY_SIZE(cases), OBJECT_OK);
}

static void ways_to_the_backends(void **state)
{
	static const struct {
		const char *annotations;
		struct forwarding forwarding;
	} cases[] = {
		{ "sluice/forwarding: masquerade", { FORWARD_MASQUERADE, 0, 0 } },
		{ "sluice/forwarding: '', sluice/tunnel-port: null", { FORWARD_MASQUERADE, 0, 0 } },
		{ "sluice/tunnel-type: gre, sluice/forwarding: tunnel", { FORWARD_GRE, 0, 0 } },
		{ "sluice/forwarding: route", { FORWARD_ROUTE, 0, 0 } },
		{ "sluice/forwarding: tunnel", { FORWARD_IPIP, 0, 0 } },
		{ "sluice/forwarding: tunnel, sluice/tunnel-type: ipip, sluice/tunnel-checksum: nocsum", { FORWARD_IPIP, 0, 0 } },
		{ "sluice/forwarding: tunnel, sluice/tunnel-type: gue, sluice/tunnel-port: 6080", { FORWARD_GUE, 0, 6080 } },
		{ "sluice/forwarding: tunnel, sluice/tunnel-type: gue, sluice/tunnel-port: '65535', sluice/tunnel-checksum: remcsum", { FORWARD_GUE, 2, 65535 } },
		{ "sluice/forwarding: tunnel, sluice/tunnel-type: gre, sluice/tunnel-checksum: csum", { FORWARD_GRE, 1, 0 } },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *yaml = xfmt("apiVersion: v1\nkind: Service\nmetadata: {name: web, annotations: {%s}}\nspec: {clusterIP: 10.0.0.1, ports: [{port: 80}]}",
						  cases[i].annotations);
		struct outcome o;

		decode(yaml, &o);
		assert_string_equal(o.sentence, "");
		assert_true(forwarding_equal(&o.change.service->forwarding, &cases[i].forwarding));
		change_fini(&o.change);
	}
}

/* Another way would not do: the backends are set up for one. */
static void a_wrong_way_is_an_error(void **state)
{
	static const struct refusal cases[] = {
		{ ANNOTATED("sluice/forwarding: direct"), "metadata.annotations.sluice/forwarding must be masquerade, route or tunnel, is \"direct\"" },
		{ ANNOTATED("sluice/tunnel-type: gre"), "metadata.annotations.sluice/tunnel-type needs sluice/forwarding tunnel" },
		{ ANNOTATED("sluice/forwarding: tunnel, sluice/tunnel-type: vxlan"),
		  "metadata.annotations.sluice/tunnel-type must be ipip, gue or gre, is \"vxlan\"" },
		{ ANNOTATED("sluice/forwarding: tunnel, sluice/tunnel-type: gue"), "metadata.annotations.sluice/tunnel-port is missing: sluice/tunnel-type gue needs it" },
		{ ANNOTATED("sluice/forwarding: tunnel, sluice/tunnel-type: gue, sluice/tunnel-port: 0"),
		  "metadata.annotations.sluice/tunnel-port must be a port from 1 to 65535, is \"0\"" },
		{ ANNOTATED("sluice/forwarding: tunnel, sluice/tunnel-type: gue, sluice/tunnel-port: 80a"),
		  "metadata.annotations.sluice/tunnel-port must be a port from 1 to 65535, is \"80a\"" },
		{ ANNOTATED("sluice/forwarding: tunnel, sluice/tunnel-port: 80"), "metadata.annotations.sluice/tunnel-port belongs to sluice/tunnel-type gue" },
		{ ANNOTATED("sluice/forwarding: tunnel, sluice/tunnel-type: gre, sluice/tunnel-checksum: remcsum"),
		  "metadata.annotations.sluice/tunnel-checksum remcsum is not possible with sluice/tunnel-type gre" },
	};

	(void)state;
	check(cases, ARRAY_SIZE(cases), OBJECT_INVALID);
}

static void a_scheduler_that_refuses_clients_is_taken_with_a_warning(void **state)
{
	struct outcome o;
	struct service *s = service_of(&o, ANNOTATED("sluice/scheduler: dh"));

	assert_string_equal(s->sched, "dh");
	assert_string_equal(o.sentence, "metadata.annotations.sluice/scheduler should be sh or mh, is \"dh\": with dh, one server gets all clients of an "
					"address, and refuses new ones while it drains");
	change_fini(&o.change);
}

/* The table only tells the defaults; service_new() sets them. */
static void the_reference_has_the_true_defaults(void **state)
{
	struct text reference = { 0 };
	struct outcome plain;
	size_t n = 0;

	(void)service_of(&plain, ANNOTATED("other/key: x"));
	annotations_reference(&reference);
	for (const char *line = text_str(&reference); *line; line = strchr(line, '\n') + 1) {
		char name[64], value[64], yaml[512];
		struct outcome o;

		if (sscanf(line, "| `%63[^`]` | Service | %*[^|]| `%63[^`]", name, value) != 2 || *value == '-' ||
		    strstr(name, "tunnel-"))
			continue;
		(void)snprintf(yaml, sizeof(yaml), ANNOTATED("%s: '%s'"), name, value);
		assert_true(service_equal(service_of(&o, yaml), plain.change.service));
		assert_string_equal(o.sentence, "");
		change_fini(&o.change);
		n++;
	}
	assert_true(n >= 6);
	change_fini(&plain.change);
	text_fini(&reference);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(annotations_for_weights),
		cmocka_unit_test(the_reference_has_the_true_defaults),
		cmocka_unit_test(annotations_are_wishes), cmocka_unit_test(annotations_for_health_checks),
		cmocka_unit_test(wrong_annotations_are_warnings), cmocka_unit_test(ways_to_the_backends), cmocka_unit_test(a_wrong_way_is_an_error),
		cmocka_unit_test(a_scheduler_that_refuses_clients_is_taken_with_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
