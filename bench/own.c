/* What our own code costs, from manifests to operations, on a kernel that costs nothing: time of the processor, here and now, without root and without a
 * virtual machine. Good for a profiler too. */
#include "table.h"
#include "yes_kernel.h"

#include "base/log.h"
#include "store/journal.h"
#include "reconcile/reconcile.h"
#include "serve/metrics.h"
#include "serve/status_json.h"
#include "source/files/manifests.h"

#include <err.h>
#include <malloc.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <uv.h>

#define CHANGES 201
#define FOLLOWED 21 /* of them by the source on its loop, which waits for more of them each time */

struct own {
	struct table table;
	struct yes_kernel kernel;
	struct reconcile *reconcile;
	uv_loop_t loop;
	struct source *source; /* follows all */
	size_t bursts;         /* that it told */
	bool synced;
	char dir[32], all[40], one[40], many[40], run[40];
	int64_t skipped_ms; /* nobody waits */
	double longest_ms;  /* turn */
};

static double cpu_ms(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec * 1e3 + (double)t.tv_nsec * 1e-6;
}

static struct mono clock_now(void *ctx)
{
	return mono_after(mono_now(), ((struct own *)ctx)->skipped_ms);
}

static void on_changed(void *ctx)
{
	struct own *o = ctx;

	o->bursts++;
	uv_stop(&o->loop);
}

static void on_heard(void *ctx, const struct change *object)
{
	struct change change = change_share(object);

	(void)model_tell(reconcile_model(((struct own *)ctx)->reconcile), NULL, &change);
}

/* Only the first reading counts, as in the daemon: reconcile_synced() checks all Services again. */
static void on_synced(void *ctx, bool partial)
{
	struct own *o = ctx;

	if (!o->synced)
		reconcile_synced(o->reconcile, partial);
	o->synced = true;
	uv_stop(&o->loop);
}

static void on_report(void *ctx, enum log_level level, const char *line)
{
	errx(1, "%s", line);
}

/* Each reading uses a new model, which knows nothing of earlier ones. Gives the time that it took. */
static double read_manifests(struct own *o, const char *dir)
{
	const struct source_sink sink = { o, model_new(), on_changed, on_synced, on_report };
	const double began = cpu_ms();
	struct err why = { "" };

	model_listen(sink.model, on_heard, o);
	if (manifests_read_once(dir, &sink, &why) < 0)
		errx(1, "%s", why.text);
	(void)model_update(reconcile_model(o->reconcile), NULL, NULL);
	model_free(sink.model);
	return cpu_ms() - began;
}

/* The directory as `sluice run` follows it. Gives the time that it took until all was told. */
static double follow_manifests(struct own *o, const char *dir)
{
	const struct source_sink sink = { o, reconcile_model(o->reconcile), on_changed, on_synced, on_report };
	const double began = cpu_ms();
	struct err why = { "" };

	(void)uv_loop_init(&o->loop);
	o->source = manifests_new(dir, NULL, MANIFESTS_BRAKE_MS, MANIFESTS_WALK_MS);
	if (o->source->v->start(o->source, &o->loop, &sink, &why) < 0)
		errx(1, "%s", why.text);
	while (!o->synced)
		(void)uv_run(&o->loop, UV_RUN_DEFAULT);
	return cpu_ms() - began;
}

/* Turns until nothing is due within so long, or until so much time has gone by; gives our part of the processor's. */
static double turns(struct own *o, int64_t idle_ms, int64_t most_ms)
{
	const struct mono end = mono_after(clock_now(o), most_ms);
	double ours = 0;

	for (;;) {
		const double began = cpu_ms(), theirs = (double)o->kernel.own_ns * 1e-6;
		const struct mono due = reconcile_turn(o->reconcile), now = clock_now(o);
		const double took = cpu_ms() - began - ((double)o->kernel.own_ns * 1e-6 - theirs);

		ours += took;
		o->longest_ms = took > o->longest_ms ? took : o->longest_ms;
		if (!mono_set(due) || due.ms > now.ms + idle_ms || mono_reached(end, now))
			return ours;
		if (due.ms > now.ms)
			o->skipped_ms += due.ms - now.ms;
	}
}

static double settle_all(struct own *o)
{
	return turns(o, 5000, 3600000);
}

static int by_value(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

static void one_endpoint(struct own *o)
{
	static double gone[CHANGES], back[CHANGES];
	const struct table *t = &o->table;

	for (size_t i = 0; i < CHANGES; i++) {
		table_file(t, o->one, "last", t->services - 1, t->services, 1);
		(void)read_manifests(o, o->one);
		gone[i] = settle_all(o);
		table_file(t, o->one, "last", t->services - 1, t->services, 0);
		(void)read_manifests(o, o->one);
		back[i] = settle_all(o);
	}
	qsort(gone, CHANGES, sizeof(*gone), by_value);
	qsort(back, CHANGES, sizeof(*back), by_value);
	printf("one endpoint removed, with its drain  %9.3f ms\n", gone[CHANGES / 2]);
	printf("one endpoint added                    %9.3f ms\n", back[CHANGES / 2]);
}

/* From the event of the file to what its source tells; what follows is measured above. */
static void followed(struct own *o)
{
	static double took[FOLLOWED];
	const struct table *t = &o->table;

	for (size_t i = 0; i < FOLLOWED; i++) {
		const size_t before = o->bursts;
		double began;

		table_file(t, o->all, "last", t->services - 1, t->services, i % 2 == 0);
		began = cpu_ms();
		while (o->bursts == before)
			(void)uv_run(&o->loop, UV_RUN_DEFAULT);
		took[i] = cpu_ms() - began;
		(void)settle_all(o);
	}
	qsort(took, FOLLOWED, sizeof(*took), by_value);
	printf("to read one changed file of them      %9.3f ms\n", took[FOLLOWED / 2]);
}

static long memory_kb(void)
{
	FILE *f = fopen("/proc/self/status", "r");
	char line[128];
	long kb = 0;

	(void)malloc_trim(0); /* as sluice does when it comes to rest */
	while (f && fgets(line, sizeof(line), f))
		if (sscanf(line, "VmRSS: %ld", &kb) == 1)
			break;
	if (f)
		(void)fclose(f);
	return kb;
}

/* One endpoint of each of some Services goes and comes back, again and again. */
static void many_changes(struct own *o, size_t changes)
{
	const size_t each = o->table.services < 1000 ? o->table.services : 1000;
	double ours = 0;

	for (size_t done = 0; done < changes; done += each) {
		table_file(&o->table, o->many, "many", 0, each, done / each % 2 == 0);
		(void)read_manifests(o, o->many);
		ours += settle_all(o);
		if (done / each % (changes / each / 5 + 1) == 0)
			printf("memory after %7zu changes           %9.1f MB\n", done + each, (double)memory_kb() / 1000);
	}
	printf("memory after %7zu changes           %9.1f MB\n", changes, (double)memory_kb() / 1000);
	printf("each of %7zu changes in bursts      %9.3f ms\n", changes, ours / (double)changes);
}

/* A thousand of them, on as many virtual servers, held by a connection each. */
static void held_drains(struct own *o)
{
	const size_t n = o->table.services < 1000 ? o->table.services : 1000;
	double ours;
	size_t reads;

	table_file(&o->table, o->many, "many", 0, n, 1);
	(void)read_manifests(o, o->many);
	o->kernel.active = 1;
	(void)turns(o, 60000, 10000);
	reads = o->kernel.reads;
	ours = turns(o, 60000, 60000);
	printf("%4zu drains, each read %3zu times a minute%7.2f %% of a processor\n", n, (o->kernel.reads - reads) / n, ours / 600);
	o->kernel.active = 0;
	(void)settle_all(o);
}

#define SHOWN 5
#define SHOW(what, ...)                                                                        \
	do {                                                                                   \
		double took[SHOWN];                                                            \
		for (size_t i = 0; i < SHOWN; i++) {                                           \
			const double began = cpu_ms();                                         \
			__VA_ARGS__;                                                           \
			took[i] = cpu_ms() - began;                                            \
		}                                                                              \
		qsort(took, SHOWN, sizeof(*took), by_value);                                   \
		printf("%-38s%9.3f ms\n", what, took[SHOWN / 2]);                             \
	} while (0)

static void show(struct own *o, const struct status_query *query, const struct json_section *json)
{
	struct view *view = reconcile_status(o->reconcile, query);
	struct text text = { 0 };

	if (json)
		json_whole(json, view, &text);
	text_fini(&text);
	view_free(view);
}

static void measure(struct own *o)
{
	struct metrics metrics = { 0 };

	reconcile_measure(o->reconcile, 0, &metrics);
	free(metrics.services.v);
}

/* What people and Prometheus ask for. The event loop does nothing else meanwhile. */
static void shown(struct own *o)
{
	SHOW("to see all of it", show(o, &(struct status_query){ 0 }, NULL));
	SHOW("... and to write it as JSON", show(o, &(struct status_query){ 0 }, status_sections));
	SHOW("to see one Service, as JSON", show(o, &(struct status_query){ .service = "default/s1" }, status_sections));
	SHOW("to see the problems, as JSON", show(o, &(struct status_query){ .scope = STATUS_PROBLEMS }, status_sections));
	SHOW("to count all for the metrics", measure(o));
}

static void make_dirs(struct own *o)
{
	strcpy(o->dir, "/tmp/bench-own.XXXXXX");
	if (!mkdtemp(o->dir))
		err(1, "%s", o->dir);
	(void)snprintf(o->all, sizeof(o->all), "%s/all", o->dir);
	(void)snprintf(o->one, sizeof(o->one), "%s/one", o->dir);
	(void)snprintf(o->many, sizeof(o->many), "%s/many", o->dir);
	(void)snprintf(o->run, sizeof(o->run), "%s/run", o->dir);
	if (mkdir(o->all, 0700) < 0 || mkdir(o->one, 0700) < 0 || mkdir(o->many, 0700) < 0)
		err(1, "%s", o->dir);
}

static void cold(struct own *o, const char *path)
{
	const struct reconcile_options options = {
		.facts = { .node = "node-0", .sched = "rr", .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .gone_limit_ms = LIMIT_NONE },
			   .traffic = kernel_traffic_standard },
		.sync_period_ms = 3600000, .seed = 1, .second_try = true, .clock = clock_now, .clock_ctx = o,
	};
	struct journal *journal;
	struct err warning, why;

	if (journal_open(o->run, &journal, &warning, &why) < 0)
		errx(1, "%s", why.text);
	yes_kernel_init(&o->kernel);
	o->reconcile = reconcile_new(&options, &o->kernel.port, journal);
	printf("manifests read                        %9.1f ms\n", follow_manifests(o, path));
	printf("cold start without them               %9.1f ms\n", settle_all(o));
	printf("  longest turn                        %9.1f ms\n", o->longest_ms);
	printf("  operations                          %9zu\n", o->kernel.ops);
	printf("memory                                %9.1f MB, with the kernel's part\n", (double)memory_kb() / 1000);
}

static int remove_dirs(const struct own *o)
{
	CLEANUP(free_p) char *command = xfmt("rm -rf %s", o->dir);

	return system(command);
}

static int cold_only(struct own *o, const char *path)
{
	struct rusage usage;

	make_dirs(o);
	cold(o, path);
	(void)getrusage(RUSAGE_SELF, &usage);
	printf("memory at its peak                    %9.1f MB\n", (double)usage.ru_maxrss / 1000);
	return remove_dirs(o);
}

int main(int argc, char **argv)
{
	struct own o = { .table = { .services = argc > 1 ? strtoul(argv[1], NULL, 10) : 10000, .endpoints = argc > 2 ? strtoul(argv[2], NULL, 10) : 10,
				    .seed = 1 } };
	const size_t changes = argc > 3 ? strtoul(argv[3], NULL, 10) : 0;

	mem_init();
	if (argc == 3 && strcmp(argv[1], "--cold") == 0)
		return cold_only(&o, argv[2]);
	if (argc > 4 || o.table.services < 2 || o.table.endpoints < 2)
		errx(2, "usage: bench_own [SERVICES [ENDPOINTS [CHANGES]]] | --cold PATH; the log goes to standard error");
	make_dirs(&o);
	table_write(&o.table, o.all);
	cold(&o, o.all);
	shown(&o);
	followed(&o);
	one_endpoint(&o);
	held_drains(&o);
	if (changes)
		many_changes(&o, changes);
	return remove_dirs(&o);
}
