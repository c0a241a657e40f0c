/* Random changes give the same result with and without the shortcuts that keep a change cheap. The linker replaces the functions
 * below, so that one run of each seed plans every real server, and takes every row of a dump. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/plan/unsettled.h"
#include "core/wanted/backends.h"
#include "reconcile/pass.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

#define SEEDS 60
#define STEPS 120
#define SLICES 3
#define ADDRESSES 12
#define SERVICES 2

static const char *const services[SERVICES] = { "default/a", "default/b" };
static const uint16_t targets[] = { 80, 8080 };
static bool shortcuts;

__typeof__(unsettled_find) __real_unsettled_find, __wrap_unsettled_find;
void __wrap_unsettled_find(const struct seen_vs *vs, const struct wanted_vs *w, const struct weights *weights,
			   struct unsettled *ret)
{
	struct seen_vs absent = *vs;

	absent.present = false; /* then none is settled */
	__real_unsettled_find(shortcuts ? vs : &absent, w, weights, ret);
}

__typeof__(observed_take_watched) __real_observed_take_watched, __wrap_observed_take_watched;
bool __wrap_observed_take_watched(struct observed *o, struct seen_vs *vs, const struct rs_row *rows, size_t n,
				 struct mono dumped_at, int64_t period_ms, const struct observed_listener *listener)
{
	return shortcuts && __real_observed_take_watched(o, vs, rows, n, dumped_at, period_ms, listener);
}

/* Or the time that checks take would decide when the next ones are. */
__typeof__(mono_cpu_us) __wrap_mono_cpu_us;
int64_t __wrap_mono_cpu_us(void)
{
	return 0;
}

struct world {
	unsigned random;
	struct fake_kernel *fake;
	struct reconcile *r;
	struct slice_endpoint endpoints[SERVICES][SLICES][4];
	int64_t checked[SERVICES][ADDRESSES][ARRAY_SIZE(targets)]; /* what a checker has heard: the interval; 0: not checked */
};

static unsigned dice(struct world *w, unsigned sides)
{
	return (unsigned)rand_r(&w->random) % sides;
}

static struct rs_key backend(unsigned address, uint16_t port)
{
	return (struct rs_key){ .ip = { AF_INET, { 10, 1, 0, (uint8_t)(1 + address) } }, .port = port };
}

static void change_service(struct world *w, unsigned service)
{
	struct change change = service_change(a_service(strchr(services[service], '/') + 1, service ? "10.96.0.2" : "10.96.0.1"));
	struct service *s = change.service;
	const struct service_port ports[] = { s->ports[0], { .name = "more", .proto = PROTO_TCP, .port = 81 } };

	s->ports = arena_dup(s->arena, ports, sizeof(ports));
	s->n_ports = 1 + dice(w, 2);
	s->sched = "wrr";
	s->drain = DRAIN_ANNOTATIONS_NONE;
	s->check = CHECK_STANDARD;
	s->check.kind = dice(w, 4) ? CHECK_TCP : CHECK_NONE;
	s->check.interval_ms = dice(w, 4) ? 5000 : 7000;
	s->check_first = !dice(w, 3);
	s->slow_start_ms = dice(w, 3) ? 0 : 3000;
	s->forwarding.method = dice(w, 8) ? FORWARD_MASQUERADE : dice(w, 2) ? FORWARD_ROUTE : FORWARD_IPIP;
	tell_change(w->r, &change);
}

/* Slices and Services overlap. Direct routing uses only port 80. */
static void change_slice(struct world *w, unsigned service, unsigned slice)
{
	CLEANUP(free_p) char *name = xfmt("x%u-%u", service, slice);
	struct change change = slice_change(a_slice(name, strchr(services[service], '/') + 1, AF_INET));
	const struct slice_port ports[] = { { "http", PROTO_TCP, targets[slice == 2] },
					    { "more", PROTO_TCP, targets[slice % 2] } };
	struct slice_endpoint *all = w->endpoints[service][slice], *e = &all[dice(w, 4)];
	struct slice *s = change.slice;

	if (!e->ip.family || !dice(w, 3))
		e->ip = backend(dice(w, ADDRESSES), 0).ip;
	e->uid = dice(w, 4) ? e->ip.bytes[3] : dice(w, 2) * 100;
	e->ready = dice(w, 4);
	e->serving = e->terminating = !e->ready && dice(w, 2);
	for (size_t i = 0; i < 4; i++)
		if (all[i].ip.family)
			s->endpoints[s->n_endpoints++] = all[i];
	s->ports = arena_dup(s->arena, ports, sizeof(ports));
	s->n_ports = ARRAY_SIZE(ports);
	s->weight = dice(w, 8) ? 0 : 3;
	s->backup = !dice(w, 10);
	tell_change(w->r, &change);
}

static void step(struct world *w)
{
	const unsigned what = dice(w, 21), service = dice(w, SERVICES), address = dice(w, ADDRESSES), target = dice(w, 2);
	const struct rs_key rs = backend(address, targets[target]);
	const struct vs_key vs = vs_of(service ? "10.96.0.2:80/tcp" : "10.96.0.1:80/tcp");
	struct change gone;
	struct err err;
	size_t n;

	if (what < 9) {
		change_slice(w, service, dice(w, SLICES));
	} else if (what < 11) {
		change_service(w, service);
	} else if (what < 15) {
		if (w->checked[service][address][target])
			checks_result(reconcile_detectors(w->r), services[service], &rs, dice(w, 2));
	} else if (what < 17) {
		(void)fake_counters(w->fake, &vs, &rs, dice(w, 2), 0);
	} else if (what < 18) {
		(void)!reconcile_order(w->r, &(struct drain_order){ .backends = { { { .at = rs } }, 1 }, .undrain = dice(w, 2) },
				       &n, &err);
	} else if (what < 19) {
		fake_fault_nth(w->fake, FAKE_SILENT, 1 + dice(w, 3), 0);
	} else if (what < 20) {
		(void)fake_rs_del(w->fake, &vs, &rs);
	} else if (!dice(w, 3)) {
		gone = gone_change(CHANGE_SERVICE, strchr(services[service], '/') + 1);
		tell_change(w->r, &gone);
	}
}

/* As daemon/health.c and the checker do. */
static void hear(void *ctx, const char *service, const struct check *check, const struct rs_key *rs,
		 enum check_verdict verdict)
{
	struct world *w = ctx;
	size_t target = 0;

	while (targets[target] != rs->port)
		target++;
	w->checked[strcmp(service, services[0]) != 0][rs->ip.bytes[3] - 1][target] = check ? check->interval_ms : 0;
	if (!check && verdict == VERDICT_FAILS)
		checks_result(reconcile_detectors(w->r), service, rs, false);
}

static void compare_backend(struct world *w, const char *service, const struct rs_key *rs, int64_t heard)
{
	const struct compiled *c = wanted_compiled(w->r->wanted, service);
	const struct service *s = model_service(w->r->model, service);
	size_t at = 0;
	bool checked = false;

	for (size_t i = 0; c && i < c->n_vss; i++) {
		if (!wanted_vs_find(&c->vss[i], rs))
			continue;
		assert_ptr_equal(backends_next_vs(c, rs, &at), &c->vss[i]);
		checked = s->check.kind != CHECK_NONE;
	}
	assert_null(backends_next_vs(c, rs, &at));
	assert_int_equal(heard, checked ? s->check.interval_ms : 0);
	assert_true((checked && s->check_first) || verdicts_check(&w->r->overrides.verdicts, service, rs) != VERDICT_UNCHECKED);
}

static void compare_drains(struct world *w)
{
	struct seen_vs *vs;

	MAP_EACH(&w->r->observed.vss, vs) {
		struct seen_rs *const *listed = seen_vs_watched(vs);

		for (size_t i = 0; i < vs->n_rs; i++)
			if (vs->rs[i].liveness)
				assert_ptr_equal(*listed++, &vs->rs[i]);
		assert_null(*listed);
	}
}

/* Whatever is kept from one change to the next is what a search from scratch finds. */
static void compare_with_scratch(struct world *w)
{
	for (unsigned service = 0; service < SERVICES; service++)
		for (unsigned i = 0; i < ADDRESSES * ARRAY_SIZE(targets); i++) {
			const struct rs_key rs = backend(i % ADDRESSES, targets[i / ADDRESSES]);

			compare_backend(w, services[service], &rs, w->checked[service][i % ADDRESSES][i / ADDRESSES]);
		}
	compare_drains(w);
}

static void drop_line(void *ctx, enum log_level level, const char *line)
{
}

/* Each operation, and the step that it came in. owned: free() */
static char *operations_of(unsigned seed)
{
	struct world w = { .random = seed, .fake = fake_kernel_new() };
	const struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .traffic = kernel_traffic_standard,
			   .drain = { .tcp = true, .limit_ms = 8000, .gone_limit_ms = 4000, .dead_limit_ms = LIMIT_NONE } },
		.sync_period_ms = 30000, .check_backends = true, .refuse_if_all_fail = seed % 2,
		.clock = turns_clock, .clock_ctx = w.fake,
	};
	const struct fake_logged *log;
	struct text ret = { 0 };
	char vs[VS_TEXT], rs[RS_TEXT];

	w.r = reconcile_new(&options, fake_port(w.fake), NULL);
	for (unsigned service = 0; service < SERVICES; service++)
		change_service(&w, service);
	reconcile_synced(w.r, false);
	for (size_t i = 0, told = 0; i < STEPS; i++) {
		step(&w);
		turns(w.fake, w.r, dice(&w, 2) ? dice(&w, 30) : dice(&w, 1500));
		(void)checks_take_news(reconcile_detectors(w.r), hear, &w);
		compare_with_scratch(&w);
		for (const size_t n = fake_log(w.fake, &log); told < n; told++)
			text_add(&ret, "%zu: %d %s %s %u %u\n", i, log[told].op.kind, vs_format(&log[told].op.vs, vs),
				 rs_format(&log[told].op.rs, rs), log[told].op.rs_attrs.weight,
				 log[told].op.rs_attrs.forwarding.method);
	}
	reconcile_free(w.r);
	fake_kernel_free(w.fake);
	return ret.s;
}

static void shortcuts_change_no_operation(void **state)
{
	log_sink(drop_line, NULL);
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		char *both[2];
		size_t same = 0;

		for (int i = 0; i < 2; i++) {
			shortcuts = i;
			both[i] = operations_of(seed);
		}
		while (both[0][same] && both[0][same] == both[1][same])
			same++;
		if (both[0][same] != both[1][same])
			fail_msg("seed %u: without shortcuts\n%.200s\nbut with them\n%.200s",
				 seed, both[0] + same, both[1] + same);
		free(both[0]);
		free(both[1]);
	}
	log_sink(NULL, NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(shortcuts_change_no_operation) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
