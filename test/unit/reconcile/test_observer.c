/* Many drains share the walks of conntrack: a reconciler on the fake kernel. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "test/unit/support/turns.h"

#include <stdio.h>
#include <sys/socket.h>

#define SERVERS 8

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

static void tell(struct reconcile *r, size_t n)
{
	struct slice *slice = a_slice("web-1", "web", AF_INET);
	struct change change = slice_change(slice);
	char ip[32];

	for (size_t i = 0; i < n; i++) {
		(void)snprintf(ip, sizeof(ip), "10.1.0.%zu", i + 1);
		an_endpoint(slice, ip, "rs", "n1");
	}
	tell_change(r, &change);
}

static void count_rs(void *ctx, const struct vs_key *vs, const struct rs_row *row)
{
	++*(size_t *)ctx;
}

/* Returns the number of walks until all drains have ended. */
static size_t walks_for(bool dead)
{
	struct fake_kernel *fake = fake_kernel_new();
	const struct reconcile_options options = {
		.facts = { .node = "n1",
			   .sched = "rr",
			   .traffic = kernel_traffic_standard,
			   .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .dead_limit_ms = 30000 } },
		.wire = fake_wire(fake),
		.notifies = true,
		.sync_period_ms = 30000,
		.clock = turns_clock,
		.clock_ctx = fake,
	};
	struct reconcile *r = reconcile_new(&options, fake_port(fake), NULL);
	struct service *web = a_service("web", "10.96.0.10");
	struct change change = service_change(web);
	const struct vs_key vs = vs_of("10.96.0.10:80/tcp");
	size_t left = 0, walks;
	struct rs_key rs;
	char name[32];

	log_sink(ignore_line, NULL);
	web->drain.until = UNTIL_IGNORE_TIME_WAIT;
	tell_change(r, &change);
	tell(r, SERVERS);
	reconcile_synced(r, false);
	turns(fake, r, 100);
	for (size_t i = 0; i < SERVERS; i++) {
		(void)snprintf(name, sizeof(name), "c%zu", i);
		assert_int_equal(fake_connect(fake, name, name, &vs, &rs), FAKE_ACCEPTED);
		if (dead)
			fake_mute(fake, &rs, true);
		else
			assert_int_equal(fake_close(fake, name), 0);
	}
	tell(r, 0);
	turns(fake, r, dead ? 40000 : 100);
	walks = fake_walks(fake);
	assert_int_equal(fake_ipvs_reads(fake), dead ? 0 : 1);
	fake_each_rs(fake, count_rs, &left);
	assert_int_equal(left, 0); /* all drains ended, long before the kernel forgets the connections */
	reconcile_free(r);
	fake_kernel_free(fake);
	log_sink(NULL, NULL);
	return walks;
}

static void one_walk_finds_all_closed_connections(void **state)
{
	assert_int_equal(walks_for(false), 1);
}

/* To sample, to mark, and to confirm. */
static void three_walks_end_all_dead_backends(void **state)
{
	assert_int_equal(walks_for(true), 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_walk_finds_all_closed_connections),
		cmocka_unit_test(three_walks_end_all_dead_backends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
