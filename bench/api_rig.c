/* The server is another process, so its time is not ours. */
#include "api_rig.h"

#include <err.h>
#include <stdarg.h>
#include <string.h>
#include <time.h>

double cpu_ms(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec * 1e3 + (double)t.tv_nsec * 1e-6;
}

static struct mono clock_now(void *ctx)
{
	return mono_after(mono_now(), ((struct rig *)ctx)->skipped_ms);
}

const char *rig_say(struct rig *b, const char *fmt, ...)
{
	static char answer[256];
	va_list ap;

	va_start(ap, fmt);
	(void)vfprintf(b->to, fmt, ap);
	va_end(ap);
	if (fputc('\n', b->to) == EOF || fflush(b->to) != 0 || !fgets(answer, sizeof(answer), b->from))
		errx(1, "the server of the tests has ended");
	return answer;
}

void rig_serve(struct rig *b)
{
	const char *server = getenv("API_SERVER") ? getenv("API_SERVER") : API_SERVER;
	int to[2], from[2], port, fd;
	char line[64];
	FILE *f;

	(void)setenv("no_proxy", "*", 1);
	if (pipe(to) < 0 || pipe(from) < 0)
		err(1, "pipe");
	if (fork() == 0) {
		(void)dup2(to[0], 0);
		(void)dup2(from[1], 1);
		(void)close(to[1]);
		(void)execlp("python3", "python3", server, (char *)NULL);
		err(127, "python3");
	}
	(void)close(to[0]);
	(void)close(from[1]);
	b->to = fdopen(to[1], "w");
	b->from = fdopen(from[0], "r");
	if (!fgets(line, sizeof(line), b->from) || sscanf(line, "port %d", &port) != 1)
		errx(1, "%s does not start", server);
	strcpy(b->config, "/tmp/bench-api.XXXXXX");
	fd = mkstemp(b->config);
	f = fd < 0 ? NULL : fdopen(fd, "w");
	if (!f || fprintf(f, "current-context: x\ncontexts: [{name: x, context: {cluster: c, user: u}}]\n"
			     "clusters: [{name: c, cluster: {server: \"http://127.0.0.1:%d\"}}]\n"
			     "users: [{name: u, user: {}}]\n", port) < 0 || fclose(f) != 0)
		err(1, "%s", b->config);
	(void)rig_say(b, "set protobuf on");
}

static void on_changed(void *ctx)
{
	((struct rig *)ctx)->bursts++;
}

static void on_synced(void *ctx, bool partial)
{
	struct rig *b = ctx;

	b->synced = true;
	reconcile_synced(b->reconcile, partial);
}

static void on_report(void *ctx, enum log_level level, const char *line)
{
	if (level <= LOG_WARN)
		errx(1, "%s", line);
}

void rig_follow(struct rig *b, enum kube_format format)
{
	struct source_sink sink = { b, NULL, on_changed, on_synced, on_report };
	const struct reconcile_options options = {
		.facts = { .node = "node-0", .sched = "rr", .traffic = kernel_traffic_standard,
			   .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .gone_limit_ms = LIMIT_NONE } },
		.sync_period_ms = 3600000, .seed = 1, .second_try = true, .check_backends = true,
		.clock = clock_now, .clock_ctx = b,
	};
	struct kube_api_options api = kube_api_defaults;
	struct err why = { "" };

	api.kubeconfig = b->config;
	api.format = format;
	(void)uv_loop_init(&b->loop);
	yes_kernel_init(&b->kernel);
	b->reconcile = reconcile_new(&options, &b->kernel.port, NULL);
	sink.model = reconcile_model(b->reconcile);
	b->source = kube_api_new(&api);
	if (b->source->v->start(b->source, &b->loop, &sink, &why) < 0)
		errx(1, "%s", why.text);
	while (!b->synced)
		(void)uv_run(&b->loop, UV_RUN_ONCE);
}

void rig_hear(struct rig *b)
{
	for (const size_t before = b->bursts; b->bursts == before;)
		(void)uv_run(&b->loop, UV_RUN_ONCE);
}

void rig_settle(struct rig *b)
{
	for (;;) {
		const struct mono due = reconcile_turn(b->reconcile), now = clock_now(b);

		if (b->health.checker)
			health_update(&b->health);
		if (!mono_set(due) || due.ms > now.ms + 100)
			return;
		if (due.ms > now.ms)
			b->skipped_ms += due.ms - now.ms;
	}
}
