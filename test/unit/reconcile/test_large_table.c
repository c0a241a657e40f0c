/* A reconciler with thousands of Services. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/model/model.h"
#include "core/status/view.h"
#include "test/unit/support/turns.h"

#include <stdio.h>

#define SERVICES 2100

static void drop_line(void *ctx, enum log_level level, const char *line)
{
}

static void tell_services(struct reconcile *r)
{
	char name[32], ip[32];

	for (unsigned i = 0; i < SERVICES; i++) {
		struct change change;

		(void)snprintf(name, sizeof(name), "s%u", i);
		(void)snprintf(ip, sizeof(ip), "10.96.%u.%u", i / 200, i % 200 + 1);
		change = service_change(a_service(name, ip));
		(void)model_tell(reconcile_model(r), NULL, &change);
	}
	(void)model_update(reconcile_model(r), NULL, NULL);
}

static void a_brief_view_says_that_it_is_large(void **state)
{
	struct fake_kernel *fake = fake_kernel_new();
	const struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .traffic = kernel_traffic_standard },
		.sync_period_ms = 30000, .clock = turns_clock, .clock_ctx = fake,
	};
	struct reconcile *r = reconcile_new(&options, fake_port(fake), NULL);
	struct view *view;

	log_sink(drop_line, NULL);
	tell_services(r);
	reconcile_synced(r, false);
	turns(fake, r, 50);
	view = reconcile_status(r, &(struct status_query){ .scope = STATUS_PROBLEMS });
	assert_true(view->large);
	view_free(view);
	reconcile_free(r);
	fake_kernel_free(fake);
	log_sink(NULL, NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_brief_view_says_that_it_is_large),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
