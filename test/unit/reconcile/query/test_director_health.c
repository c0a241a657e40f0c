/* Which virtual and real servers get a series of their own, with a reconciler on the fake kernel. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "reconcile/pass.h"
#include "serve/metrics.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

#define ROWS_MAX 50

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

static void add_service(struct reconcile *r, size_t number, size_t servers)
{
	CLEANUP(free_p) char *name = xfmt("s%zu", number), *ip = xfmt("10.96.0.%zu", number + 1);
	struct change service = service_change(a_service(name, ip)), slice = slice_change(a_slice(name, name, AF_INET));

	for (size_t i = 0; i < servers; i++) {
		CLEANUP(free_p) char *server = xfmt("10.1.0.%zu", i + 1);

		an_endpoint(slice.slice, server, "rs", "n1");
	}
	tell_change(r, &service);
	tell_change(r, &slice);
}

struct site {
	bool is_cluster;
	size_t services, servers_each; /* beside one Service without servers */
	size_t n_vss, vss_left_out, n_rss, rss_left_out;
};

static void check(struct site site)
{
	struct fake_kernel *fake = fake_kernel_new();
	const struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .traffic = kernel_traffic_standard, .from_files = !site.is_cluster },
		.sync_period_ms = 30000,
		.clock = turns_clock,
		.clock_ctx = fake,
	};
	struct reconcile *r = reconcile_new(&options, fake_port(fake), NULL);
	struct metrics metrics = { .arena = arena_new() };
	const struct director_health *health = &metrics.director;

	for (size_t i = 0; i <= site.services; i++)
		add_service(r, i, i ? site.servers_each : 0);
	reconcile_synced(r, false);
	turns(fake, r, 100);
	reconcile_measure(r, 0, &metrics);
	assert_int_equal(health->is_director, !site.is_cluster);
	if (health->is_director)
		metrics.director = director_health_of(r, ROWS_MAX, metrics.arena);
	assert_int_equal(health->n_vss, site.n_vss);
	assert_int_equal(health->vss_left_out, site.vss_left_out);
	assert_int_equal(health->n_rss, site.n_rss);
	assert_int_equal(health->rss_left_out, site.rss_left_out);
	for (size_t i = 0; i < health->n_vss; i++)
		assert_int_equal(health->vss[i].working, strstr(health->vss[i].service, "/s0") ? 0 : site.servers_each);
	if (site.vss_left_out)
		assert_int_equal(health->vss[0].working, 0);
	arena_free(metrics.arena);
	reconcile_free(r);
	fake_kernel_free(fake);
}

static void a_cluster_has_no_rows(void **state)
{
	check((struct site){ .is_cluster = true, .services = 2, .servers_each = 2 });
}

static void too_many_servers_are_only_counted(void **state)
{
	check((struct site){ .services = 10, .servers_each = 5, .n_vss = 11, .n_rss = 50 });
	check((struct site){ .services = 11, .servers_each = 5, .n_vss = 12, .rss_left_out = 55 });
}

static void an_outage_shows_among_too_many_virtual_servers(void **state)
{
	check((struct site){ .services = 50, .servers_each = 1, .n_vss = 1, .vss_left_out = 50, .rss_left_out = 50 });
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_cluster_has_no_rows),
		cmocka_unit_test(too_many_servers_are_only_counted),
		cmocka_unit_test(an_outage_shows_among_too_many_virtual_servers),
	};

	log_sink(ignore_line, NULL);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
