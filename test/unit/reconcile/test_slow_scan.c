/* A director renews idle connections, however long its scans take. The linker replaces the clock of CPU time. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

#define WALK_US 30000000

static struct fake_kernel *fake;

__typeof__(mono_cpu_us) __wrap_mono_cpu_us;
int64_t __wrap_mono_cpu_us(void)
{
	return (int64_t)fake_walks(fake) * WALK_US;
}

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

static void an_idle_connection_outlasts_slow_scans(void **state)
{
	const struct reconcile_options options = {
		.facts = { .node = "n1",
			   .sched = "rr",
			   .traffic = kernel_traffic_standard,
			   .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .dead_limit_ms = 30000 } },
		.wire = fake_wire(fake),
		.notifies = true,
		.renews_idle = true,
		.sync_period_ms = 30000,
		.clock = turns_clock,
		.clock_ctx = fake,
	};
	struct reconcile *r = reconcile_new(&options, fake_port(fake), NULL);
	struct slice *slice = a_slice("web-1", "web", AF_INET);
	struct change changes[] = { service_change(a_service("web", "10.96.0.10")), slice_change(slice) };
	const struct vs_key vs = vs_of("10.96.0.10:80/tcp");

	an_endpoint(slice, "10.1.0.1", "rs", "n1");
	for (size_t i = 0; i < ARRAY_SIZE(changes); i++)
		tell_change(r, &changes[i]);
	reconcile_synced(r, false);
	turns(fake, r, 100);
	assert_int_equal(fake_connect(fake, "idle", "alice", &vs, NULL), FAKE_ACCEPTED);
	turns(fake, r, 3600000);
	assert_string_equal(fake_conn_word(fake, "idle"), "open");
	reconcile_free(r);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_idle_connection_outlasts_slow_scans),
	};
	int failed;

	log_sink(ignore_line, NULL);
	fake = fake_kernel_new();
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	fake_kernel_free(fake);
	return failed;
}
