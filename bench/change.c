/* What one change costs in a large Service, and beside many checked backends or drains, compared with a Service of one slice.
 * Changes come from an API server in protobuf, the cheapest way, which gives the largest ratios. Needs no root, and sends no
 * health check. */
#include "api_rig.h"

#include "base/text.h"
#include "reconcile/health/detectors.h"

#include <arpa/inet.h>
#include <err.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>

#define SLICE 100 /* endpoints: the default of Kubernetes */
#define ROUNDS 25

enum step { REMOVAL, ADDITION, EJECTION, VERDICT, STEPS };

struct row {
	size_t endpoints, others; /* others: checked backends of other Services */
	size_t drains;            /* of those, in each hundred */
	bool checked;
	double ms[STEPS];
};

/* The endpoints of a slice lie anywhere between those of the others. */
static struct rs_key backend(size_t number)
{
	const uint32_t ip = htonl(0x0a000000 + (((uint32_t)number * 2654435761U) & 0x3fffff));
	struct rs_key rs = { .ip.family = AF_INET, .port = 8080 };

	memcpy(rs.ip.bytes, &ip, sizeof(ip));
	return rs;
}

static void put_service(struct rig *b, size_t service, bool checked)
{
	(void)rig_say(b, "object services {\"metadata\":{\"name\":\"s%zu\",\"namespace\":\"bench\",\"annotations\":{%s}},"
		      "\"spec\":{\"clusterIP\":\"10.96.%zu.%zu\",\"ports\":[{\"port\":80,\"protocol\":\"TCP\"}]}}",
		      service, checked ? "\"sluice/health-check\":\"tcp\"" : "", service / 250, service % 250 + 1);
}

/* With the backends from first on, but without the first skip ones. */
static void put_slice(struct rig *b, size_t service, size_t first, size_t skip)
{
	CLEANUP(text_fini) struct text list = { 0 };
	char ip[IP_TEXT];

	for (size_t e = first + skip; e < first + SLICE; e++) {
		const struct rs_key rs = backend(e);

		text_add(&list, "%s{\"addresses\":[\"%s\"],"
			 "\"conditions\":{\"ready\":true,\"serving\":true,\"terminating\":false},"
			 "\"nodeName\":\"node-%zu\",\"targetRef\":{\"kind\":\"Pod\",\"name\":\"pod-%zu\",\"namespace\":\"bench\","
			 "\"uid\":\"00000000-0000-4000-8000-%012zx\"}}",
			 list.n ? "," : "", ip_format(&rs.ip, ip), (e + 1) % 1000, e, e);
	}
	(void)rig_say(b, "object endpointslices {\"metadata\":{\"name\":\"x%zu\",\"namespace\":\"bench\","
		      "\"labels\":{\"kubernetes.io/service-name\":\"s%zu\"}},\"addressType\":\"IPv4\","
		      "\"ports\":[{\"name\":\"\",\"port\":8080,\"protocol\":\"TCP\"}],\"endpoints\":[%s]}",
		      first, service, text_str(&list));
}

/* Each step is a function, so that a profiler can tell them apart. Each returns how many operations it needs. */
static __attribute__((noinline)) size_t step_removal(struct rig *b)
{
	rig_hear(b);
	rig_settle(b);
	return 2;
}

static __attribute__((noinline)) size_t step_addition(struct rig *b)
{
	rig_hear(b);
	rig_settle(b);
	return 1;
}

static __attribute__((noinline)) size_t step_verdict(struct rig *b)
{
	const struct rs_key rs = backend(1);

	checks_result(reconcile_detectors(b->reconcile), "bench/s0", &rs, true);
	rig_settle(b);
	checks_result(reconcile_detectors(b->reconcile), "bench/s0", &rs, false);
	rig_settle(b);
	return 2;
}

static enum answer no_route(void *ctx, const struct rs_key *to)
{
	return rs_same(to, ctx) ? ANSWER_NO_ROUTE : ANSWER_ACCEPTED;
}

static __attribute__((noinline)) size_t step_ejection(struct rig *b)
{
	struct detectors *d = reconcile_detectors(b->reconcile);
	struct report report = { .sign = SIGN_RESET, .client = backend(2).ip, .rs = backend(1),
				 .vs = { .ip = { .family = AF_INET, .bytes = { 10, 96, 0, 1 } },
					 .port = 80, .proto = PROTO_TCP } };
	const struct prober prober = { .probe = no_route, .ctx = &report.rs };
	bool changed;

	ejections_report(d, &report, &prober);
	(void)ejections_run(d, &prober, &changed);
	rig_settle(b);
	ejections_probed(d, &report.rs, ANSWER_ACCEPTED);
	(void)ejections_run(d, &prober, &changed);
	rig_settle(b);
	return 2;
}

/* The median leaves out the checks of these drains, which follow the clock and not the change. */
static void start_drains(struct rig *b, const struct row *row)
{
	b->kernel.active = 1;
	b->kernel.idle_ip = backend(0).ip;
	for (size_t first = row->endpoints; first < row->endpoints + row->others; first += SLICE) {
		put_slice(b, first / SLICE, first, row->drains);
		rig_hear(b);
	}
	for (int second = 0; second < 60; second++) {
		b->skipped_ms += 1000;
		rig_settle(b);
	}
}

static double cost_ms(struct rig *b, size_t (*step)(struct rig *b))
{
	const double began = cpu_ms() - (double)b->kernel.own_ns * 1e-6;
	const size_t before = b->kernel.ops, ops = step(b);

	if (b->kernel.ops - before != ops)
		errx(1, "%zu operations instead of %zu", b->kernel.ops - before, ops);
	return cpu_ms() - (double)b->kernel.own_ns * 1e-6 - began;
}

static int by_value(const void *a, const void *b)
{
	const double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

static void no_wake(void *ctx)
{
}

static void measure(struct row *row)
{
	static struct rig b;
	static uv_loop_t never_run;
	double ms[STEPS][ROUNDS] = { { 0 } };

	rig_serve(&b);
	put_service(&b, 0, row->checked);
	for (size_t first = 0; first < row->endpoints + row->others; first += SLICE) {
		if (first >= row->endpoints)
			put_service(&b, first / SLICE, true);
		put_slice(&b, first < row->endpoints ? 0 : first / SLICE, first, 0);
	}
	rig_follow(&b, KUBE_PROTOBUF);
	(void)uv_loop_init(&never_run);
	b.health.wake = no_wake;
	health_start(&b.health, &never_run, b.reconcile, NULL);
	rig_settle(&b);
	if (row->drains)
		start_drains(&b, row);
	for (size_t i = 0; i < ROUNDS; i++) {
		put_slice(&b, 0, 0, 1);
		ms[REMOVAL][i] = cost_ms(&b, step_removal);
		put_slice(&b, 0, 0, 0);
		ms[ADDITION][i] = cost_ms(&b, step_addition);
		ms[EJECTION][i] = cost_ms(&b, step_ejection);
		if (row->checked)
			ms[VERDICT][i] = cost_ms(&b, step_verdict);
	}
	for (int step = 0; step < STEPS; step++) {
		qsort(ms[step], ROUNDS, sizeof(**ms), by_value);
		row->ms[step] = ms[step][ROUNDS / 2];
	}
	(void)unlink(b.config);
}

/* In a process of its own, so that no row inherits the memory of another. */
static void show(struct row *row, const struct row *small)
{
	const pid_t pid = fork();
	int status;

	if (pid == 0) {
		measure(row);
		_exit(0);
	}
	if (pid < 0 || waitpid(pid, &status, 0) < 0 || status)
		errx(1, "the measured process has failed");
	printf("%9zu %7s %14zu %6zu", row->endpoints, row->checked ? "yes" : "no", row->others,
	       row->others / SLICE * row->drains);
	for (int step = 0; step < (row->checked ? STEPS : VERDICT); step++)
		printf(" %9.3f ms %5.1f", row->ms[step], row->ms[step] / small->ms[step]);
	printf("\n");
}

int main(int argc, char **argv)
{
	const size_t large = argc > 1 ? strtoul(argv[1], NULL, 10) : 5000, others = argc > 2 ? strtoul(argv[2], NULL, 10) : 20000;
	const struct row cases[] = {
		{ .endpoints = SLICE },
		{ .endpoints = large },
		{ .endpoints = SLICE, .checked = true },
		{ .endpoints = large, .checked = true },
		{ .endpoints = SLICE, .checked = true, .others = others },
		{ .endpoints = SLICE, .checked = true, .others = others, .drains = 10 },
	};
	struct row *rows = mmap(NULL, sizeof(cases), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	mem_init();
	if (argc > 3 || !large || large % SLICE || others % SLICE || rows == MAP_FAILED)
		errx(2, "usage: bench_change [ENDPOINTS [OTHERS]], both in hundreds; the log goes to standard error");
	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	memcpy(rows, cases, sizeof(cases));
	printf("One endpoint in a slice of %d: processor time, and its ratio to a Service of one slice\n", SLICE);
	printf("endpoints checked others checked drains"
	       "    removed, drained              added  ejected, restored      fails, passes\n");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		show(&rows[i], &rows[rows[i].checked ? 2 : 0]);
	return 0;
}
