/* A change must not sort or search its whole Service, nor touch the checked backends of others. The test counts comparisons and
 * searches, because times depend on the machine's load; the linker replaces these functions by the ones below. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/plan/observed.h"
#include "reconcile/health/detectors.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

#define SLICE 100
#define FACTOR 3 /* a search in a longer list takes more comparisons */

static size_t work;

#define COUNTED(type, name, parameters, ...)           \
	__typeof__(name) __real_##name, __wrap_##name; \
	type __wrap_##name parameters                  \
	{                                              \
		work++;                                \
		return __real_##name(__VA_ARGS__);     \
	}
COUNTED(int, rs_cmp, (const struct rs_key *a, const struct rs_key *b), a, b)
COUNTED(void *, map_find, (const struct map *m, const void *key, size_t n, bool (*has)(const void *, const void *)),
	m, key, n, has)
COUNTED(void *, map_next, (const struct map *m, size_t *at), m, at)
COUNTED(struct seen_rs *, seen_rs_find, (const struct seen_vs *vs, const struct rs_key *key), vs, key)
COUNTED(const struct wanted_rs *, wanted_vs_find, (const struct wanted_vs *vs, const struct rs_key *key), vs, key)

struct size {
	unsigned slices, ports, others; /* others: checked Services of one slice */
	bool gentle;                    /* with a first check and a slow start */
};
enum step { REMOVAL, ADDITION, VERDICT, STEPS };
struct world {
	struct size size;
	struct fake_kernel *fake;
	struct reconcile *r;
};

static const struct kernel_vtbl *fake_calls;

/* The work of the kernel is not ours. */
static void apply(struct kernel *k, const struct op *ops, size_t n, struct op_result *ret)
{
	const size_t before = work;

	fake_calls->apply(k, ops, n, ret);
	work = before;
}

static int list_rs(struct kernel *k, const struct vs_key *vs, struct kernel_rss *ret, struct err *err)
{
	const size_t before = work;
	const int code = fake_calls->list_rs(k, vs, ret, err);

	work = before;
	return code;
}

static struct rs_key backend(unsigned number)
{
	const unsigned scattered = number * 40503 % 65536;

	return (struct rs_key){ .ip = { AF_INET, { 10, 1, (uint8_t)(scattered >> 8), (uint8_t)scattered } }, .port = 8000 };
}

static const char *numbered(struct arena *arena, unsigned number)
{
	CLEANUP(free_p) char *name = xfmt("n%u", number);

	return arena_strdup(arena, name);
}

static void tell_service(const struct world *w, unsigned number)
{
	struct change change = service_change(a_service("", "10.96.0.1"));
	struct service *s = change.service;

	s->name = numbered(s->arena, number);
	s->cluster_ips[0].bytes[2] = (uint8_t)number;
	s->n_ports = w->size.ports;
	s->ports = arena_alloc(s->arena, s->n_ports * sizeof(*s->ports));
	for (unsigned i = 0; i < s->n_ports; i++)
		s->ports[i] = (struct service_port){ numbered(s->arena, i), PROTO_TCP, .port = (uint16_t)(1 + i) };
	s->sched = "wrr";
	s->drain = DRAIN_ANNOTATIONS_NONE;
	s->check = CHECK_STANDARD;
	s->check.kind = CHECK_TCP;
	s->check_first = w->size.gentle;
	s->slow_start_ms = w->size.gentle ? 1000 : 0;
	tell_change(w->r, &change);
}

static void tell_slice(const struct world *w, unsigned service, unsigned number, unsigned endpoints)
{
	struct change change = slice_change(a_slice("", "", AF_INET));
	struct slice *s = change.slice;

	s->name = numbered(s->arena, number);
	s->service = numbered(s->arena, service);
	s->n_ports = (uint16_t)w->size.ports;
	s->ports = arena_alloc(s->arena, s->n_ports * sizeof(*s->ports));
	for (unsigned i = 0; i < s->n_ports; i++)
		s->ports[i] = (struct slice_port){ numbered(s->arena, i), PROTO_TCP, (uint16_t)(8000 + i) };
	s->n_endpoints = (uint16_t)endpoints;
	s->endpoints = arena_alloc(s->arena, endpoints * sizeof(*s->endpoints));
	for (unsigned i = 0; i < endpoints; i++)
		s->endpoints[i] = (struct slice_endpoint){ .ip = backend(number * SLICE + i).ip, .uid = 1 + i, .ready = true };
	tell_change(w->r, &change);
}

/* Each backend passes its first check. */
static void hear(void *r, const char *service, const struct check *check, const struct rs_key *rs,
		 enum check_verdict verdict)
{
	work++;
	if (check)
		checks_result(reconcile_detectors(r), service, rs, false);
}

static size_t work_until_rest(const struct world *w, size_t least_ops)
{
	const struct fake_logged *log;
	const size_t before = fake_log(w->fake, &log);
	size_t ret;

	turns(w->fake, w->r, 0);
	(void)checks_take_news(reconcile_detectors(w->r), hear, w->r);
	turns(w->fake, w->r, 2000);
	assert_true(fake_log(w->fake, &log) - before >= least_ops);
	ret = work;
	work = 0;
	return ret;
}

static void drop_line(void *ctx, enum log_level level, const char *line)
{
}

static void begin(struct world *w, struct size size, unsigned endpoints)
{
	static struct kernel_vtbl calls;
	struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .traffic = kernel_traffic_standard,
			   .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .gone_limit_ms = LIMIT_NONE } },
		.sync_period_ms = 3600000, .check_backends = true, .second_try = true, .clock = turns_clock,
	};

	log_sink(drop_line, NULL);
	*w = (struct world){ size, fake_kernel_new(), NULL };
	fake_calls = fake_port(w->fake)->v;
	calls = *fake_calls;
	calls.apply = apply;
	calls.list_rs = list_rs;
	fake_port(w->fake)->v = &calls;
	options.clock_ctx = w->fake;
	w->r = reconcile_new(&options, fake_port(w->fake), NULL);
	for (unsigned i = 0; i <= size.others; i++)
		tell_service(w, i);
	for (unsigned i = 0; i < size.slices + size.others; i++)
		tell_slice(w, i < size.slices ? 0 : 1 + i - size.slices, i, endpoints);
	reconcile_synced(w->r, false);
	(void)work_until_rest(w, 1);
}

static void end(struct world *w)
{
	reconcile_free(w->r);
	fake_kernel_free(w->fake);
	log_sink(NULL, NULL);
}

static void measure(struct size size, size_t ret[STEPS])
{
	const struct rs_key rs = backend(1);
	struct world w;

	begin(&w, size, SLICE);
	model_touch_one(reconcile_model(w.r), "default/n0");
	(void)work_until_rest(&w, 0); /* ends the slow start of all */
	tell_slice(&w, 0, 0, SLICE - 1);
	ret[REMOVAL] = work_until_rest(&w, 2);
	tell_slice(&w, 0, 0, SLICE);
	ret[ADDITION] = work_until_rest(&w, size.gentle ? RAMP_STEPS : 1);
	checks_result(reconcile_detectors(w.r), "default/n0", &rs, true);
	ret[VERDICT] = work_until_rest(&w, 1);
	end(&w);
}

/* Only the steps before the given one. */
static void compare(struct size size, enum step steps)
{
	static const char *const names[STEPS] = { "a removal", "an addition", "a verdict" };
	size_t small[STEPS], large[STEPS];

	measure((struct size){ 1, 1, 0, size.gentle }, small);
	measure(size, large);
	for (enum step i = 0; i < steps; i++)
		if (large[i] > FACTOR * small[i])
			fail_msg("%s takes %zu comparisons and searches, but %zu with one slice", names[i], large[i], small[i]);
}

/* While one backend fails, waits for its first check or rises, each plan looks up all others of its Service. So those steps are
 * left out. */
static void a_change_in_a_large_service(void **state)
{
	compare((struct size){ 20, 1, 0, false }, VERDICT);
	compare((struct size){ 20, 1, 0, true }, ADDITION);
}

static void a_change_beside_many_checked_backends(void **state)
{
	compare((struct size){ 1, 1, 20, true }, STEPS);
}

static void a_verdict_in_a_service_with_many_ports(void **state)
{
	const struct rs_key rs = backend(1);
	size_t took[2];

	for (int many = 0; many < 2; many++) {
		struct world w;

		begin(&w, (struct size){ 1, many ? 500 : 1, 0, false }, 2);
		checks_result(reconcile_detectors(w.r), "default/n0", &rs, true);
		took[many] = work;
		(void)work_until_rest(&w, 1);
		end(&w);
	}
	assert_in_range(took[1], 1, FACTOR * took[0]);
}

static enum answer find_no_route(void *ctx, const struct rs_key *to)
{
	return ANSWER_NO_ROUTE;
}

static void an_ejection_beside_many_services(void **state)
{
	const struct report report = { .sign = SIGN_ICMP, .vs = vs_of("10.96.0.1:1/tcp"), .rs = backend(1) };
	const struct prober prober = { .probe = find_no_route };
	size_t took[2];

	for (int many = 0; many < 2; many++) {
		struct world w;
		bool changed;

		begin(&w, (struct size){ 1, 1, many ? 250 : 0, false }, 2);
		ejections_report(reconcile_detectors(w.r), &report, &prober);
		(void)ejections_run(reconcile_detectors(w.r), &prober, &changed);
		took[many] = work;
		(void)work_until_rest(&w, 1);
		end(&w);
	}
	assert_in_range(took[1], 1, took[0] + 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_change_in_a_large_service),
		cmocka_unit_test(a_change_beside_many_checked_backends),
		cmocka_unit_test(an_ejection_beside_many_services),
		cmocka_unit_test(a_verdict_in_a_service_with_many_ports),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
