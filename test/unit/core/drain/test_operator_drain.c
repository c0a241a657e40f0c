/* The list of operator drains: which servers each one covers, and which virtual servers it would
 * leave without any. */
#include "core/weight/weight.h"
#include "core/wanted/wanted.h"
#include "test/unit/support/objects.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

static struct backend backend_of(const char *at, const char *service)
{
	struct backend b = { .service = "" };

	if (backend_parse(at, &b.at) < 0)
		fail_msg("bad backend in a test: %s", at);
	strcpy(b.service, service);
	return b;
}

static void names_of_backends(void **state)
{
	static const char *const good[] = { "10.1.0.5", "10.1.0.5:8080", "fd00::5", "[fd00::5]:8080" };
	static const char *const bad[] = { "", "web", "10.1.0", "10.1.0.5:", "10.1.0.5:0", "10.1.0.5:65536", "[fd00::5]", "fd00::5%eth0", "10.1.0.5/32", "10.1.0.5 " };
	char text[BACKEND_TEXT];
	struct rs_key at;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(good); i++) {
		assert_int_equal(backend_parse(good[i], &at), 0);
		assert_string_equal(backend_format(&at, text), good[i]);
	}
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		if (backend_parse(bad[i], &at) == 0)
			fail_msg("\"%s\" was taken", bad[i]);
}

static void names_of_services(void **state)
{
	char longest[SERVICE_TEXT + 8];

	(void)state;
	assert_true(service_valid("default/web"));
	assert_false(service_valid("web"));
	assert_false(service_valid("/web"));
	assert_false(service_valid("default/"));
	assert_false(service_valid("a/b/c"));
	assert_false(service_valid("a/b c"));
	(void)snprintf(longest, sizeof(longest), "a/%0*d", SERVICE_TEXT - 3, 0);
	assert_true(service_valid(longest));
	(void)snprintf(longest, sizeof(longest), "a/%0*d", SERVICE_TEXT - 2, 0);
	assert_false(service_valid(longest));
}

static void put(struct operator_drains *operator_drains, const char *at, const char *service, int64_t until)
{
	assert_true(operator_drains_put(operator_drains, &(struct operator_drain){ .backend = backend_of(at, service), .limited = true, .until = { until } }));
}

static int64_t found(const struct operator_drains *operator_drains, const char *service, const char *rs)
{
	struct rs_key key = rs_of(rs);
	const struct operator_drain *hand = operator_drains_find(operator_drains, service, &key);

	return hand ? hand->until.ms : 0;
}

static void the_newest_word_counts(void **state)
{
	struct operator_drains operator_drains = { 0 };
	struct backend b;

	(void)state;
	put(&operator_drains, "10.1.0.5", "", 1);
	put(&operator_drains, "10.1.0.5:80", "", 2);
	put(&operator_drains, "10.1.0.5:80", "a/b", 3);
	assert_int_equal(found(&operator_drains, "a/b", "10.1.0.5:80"), 3);
	assert_int_equal(found(&operator_drains, "a/c", "10.1.0.5:80"), 2);
	assert_int_equal(found(&operator_drains, NULL, "10.1.0.5:81"), 1);
	assert_int_equal(found(&operator_drains, "a/b", "10.1.0.6:80"), 0);
	put(&operator_drains, "10.1.0.5", "", 4);
	assert_int_equal(operator_drains.list.n, 3);
	assert_int_equal(found(&operator_drains, "a/b", "10.1.0.5:80"), 4);
	b = backend_of("10.1.0.5:80", "");
	assert_int_equal(operator_drains_remove(&operator_drains, &b, NULL, NULL), 2); /* also removes the drain for one Service */
	assert_int_equal(operator_drains_remove(&operator_drains, &b, NULL, NULL), 0);
	assert_int_equal(found(&operator_drains, "a/b", "10.1.0.5:80"), 4);
	b = backend_of("10.1.0.5", "");
	assert_int_equal(operator_drains_remove(&operator_drains, &b, NULL, NULL), 1);
	assert_int_equal(operator_drains.list.n, 0);
	free(operator_drains.list.v);
}

static void there_is_an_end(void **state)
{
	struct operator_drain hand = { .backend = backend_of("10.1.0.5", "") };
	struct operator_drains operator_drains = { 0 };

	(void)state;
	for (int i = 0; i < OPERATOR_DRAINS_MAX; i++) {
		hand.backend.at.port = (uint16_t)(i + 1);
		assert_true(operator_drains_put(&operator_drains, &hand));
	}
	assert_true(operator_drains_put(&operator_drains, &hand)); /* the same again */
	hand.backend.at.port++;
	assert_false(operator_drains_put(&operator_drains, &hand));
	assert_int_equal(operator_drains.list.n, OPERATOR_DRAINS_MAX);
	free(operator_drains.list.v);
}

static void touched(void *ctx, const struct vs_key *key)
{
	(void)ctx;
	(void)key;
}

/* A Service with these endpoints, all ready. */
static void want(struct wanted *w, const char *name, const char *ip, const char *const *endpoints, size_t n)
{
	static const struct wanted_listener listener = { NULL, touched };
	static const struct node_facts facts = { .node = "n1", .sched = "rr" };
	CLEANUP(free_p) char *full = NULL;
	struct slice *slices[] = { a_slice("s", name, AF_INET) };
	struct service_entry s = { .service = a_service(name, ip), .slices = { slices, 1, 1 } };

	for (size_t i = 0; i < n; i++)
		an_endpoint(slices[0], endpoints[i], "rs", NULL);
	if (asprintf(&full, "default/%s", name) < 0)
		abort();
	s.name = full;
	wanted_set(w, full, 1, compile(&s, &facts), &listener);
	service_free(s.service);
	slice_free(slices[0]);
}

static void what_would_be_empty_is_known(void **state)
{
	struct wanted *w = wanted_new();
	struct weight_overrides overrides = { 0 };
	struct backend b = backend_of("10.1.0.5", "");
	struct drain_effect exposure;

	(void)state;
	want(w, "both", "10.96.0.10", (const char *[]){ "10.1.0.5", "10.1.0.6" }, 2);
	want(w, "lone", "10.96.0.11", (const char *[]){ "10.1.0.5" }, 1);
	want(w, "other", "10.96.0.12", (const char *[]){ "10.1.0.7" }, 1);
	exposure = operator_drain_effect(&overrides, &(struct backend_list){ { b }, 1 }, w);
	assert_int_equal(exposure.vss, 2);
	assert_int_equal(exposure.emptied, 1);
	assert_string_equal(exposure.service, "default/lone");
	assert_int_equal(exposure.first.ip.bytes[3], 11);
	put(&overrides.drains, "10.1.0.6", "", 1);
	assert_int_equal(operator_drain_effect(&overrides, &(struct backend_list){ { b }, 1 }, w).emptied, 2);
	put(&overrides.drains, "10.1.0.5", "", 1); /* the same drain again: no further virtual server is left without a server */
	assert_int_equal(operator_drain_effect(&overrides, &(struct backend_list){ { b }, 1 }, w).emptied, 0);
	weight_overrides_fini(&overrides);
	wanted_free(w);
}

static void a_server_includes_both_its_addresses(void **state)
{
	const struct rs_key own = rs_of("[fd00::5]:80"), other = rs_of("[fd00::6]:80");
	const struct operator_drain one_port = { .backend = backend_of("10.1.0.5:80", ""), .since.ms = 9 };
	struct backend server = backend_of("10.1.0.5", ""), port = one_port.backend, each[2];
	struct operator_drains drains = { 0 };

	assert_int_equal(backend_split(&server, each), 1);
	server.twin = port.twin = own.ip;
	assert_true(backend_is(&server, NULL, &own) && !backend_is(&server, NULL, &other));
	assert_int_equal(backend_split(&server, each), 2);
	assert_true(!backend_is(&each[0], NULL, &own) && backend_is(&each[1], NULL, &own));
	assert_false(mono_set(operator_drains_newest(&drains, &server)));

	assert_true(operator_drains_put(&drains, &(struct operator_drain){ .backend = each[1], .since.ms = 5 }));
	assert_true(operator_drains_can_end(&drains, &server));
	assert_false(operator_drains_have_part(&drains, &server));
	assert_true(operator_drains_put(&drains, &one_port));
	assert_true(operator_drains_have_part(&drains, &server));
	assert_false(operator_drains_can_end(&drains, &port)); /* the twin's drain is wider */
	assert_int_equal(operator_drains_newest(&drains, &server).ms, 9);
	assert_int_equal(operator_drains_remove(&drains, &server, NULL, NULL), 2);
	free(drains.list.v);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_server_includes_both_its_addresses),
		cmocka_unit_test(names_of_backends), cmocka_unit_test(names_of_services), cmocka_unit_test(the_newest_word_counts),
		cmocka_unit_test(there_is_an_end), cmocka_unit_test(what_would_be_empty_is_known),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
