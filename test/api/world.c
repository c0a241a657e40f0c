/* Starts the server as a separate process and talks to it through pipes. The source runs here,
 * on a real event loop. */
#include "test/api/world.h"

#include "base/mono.h"

#include <fnmatch.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define LIMIT_MS 20000 /* limit for waiting; only a failure waits that long */

static char answer[65536];

static const char *hear(struct api *w)
{
	if (!fgets(answer, sizeof(answer), w->from))
		fail_msg("the test server ended");
	answer[strcspn(answer, "\n")] = 0;
	return answer;
}

const char *say(struct api *w, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	assert_true(vfprintf(w->to, fmt, ap) > 0);
	va_end(ap);
	assert_true(fputc('\n', w->to) != EOF && fflush(w->to) == 0);
	return hear(w);
}

static void remove_folder(const struct api *w)
{
	CLEANUP(free_p) char *remove = xfmt("rm -rf %s", w->dir);

	assert_int_equal(system(remove), 0);
}

static void start_server(struct api *w)
{
	const char *mode = w->http2 ? "--http2" : w->tls ? "--tls" : NULL;
	const char *server = getenv("API_SERVER") ? getenv("API_SERVER") : "test/api/server.py";
	int to[2], from[2];

	assert_true(pipe2(to, O_CLOEXEC) == 0 && pipe2(from, O_CLOEXEC) == 0);
	w->pid = fork();
	assert_true(w->pid >= 0);
	if (w->pid == 0) {
		(void)dup2(to[0], 0);
		(void)dup2(from[1], 1);
		(void)execlp("python3", "python3", server, mode, w->dir, NULL);
		_exit(127);
	}
	(void)close(to[0]);
	(void)close(from[1]);
	w->to = fdopen(to[1], "w");
	w->from = fdopen(from[0], "r");
	if (strncmp(hear(w), "skipped: ", 9) == 0) {
		(void)puts(answer);
		remove_folder(w);
		exit(77); /* meson's status for that */
	}
	assert_int_equal(sscanf(answer, "port %d", &w->port), 1);
}

static void write_file(const struct api *w, const char *name, const char *text)
{
	CLEANUP(free_p) char *path = xfmt("%s/%s", w->dir, name);
	FILE *f = fopen(path, "w");

	assert_non_null(f);
	assert_true(fputs(text, f) >= 0 && fclose(f) == 0);
}

void config(struct api *w, const char *server, const char *cluster, const char *user)
{
	CLEANUP(free_p) char *text = xfmt("current-context: x\ncontexts: [{name: x, context: {cluster: c, user: u}}]\n"
					  "clusters: [{name: c, cluster: {server: \"%s:%d\"%s}}]\nusers: [{name: u, user: {%s}}]\n",
					  server, w->port, cluster, user);

	write_file(w, "config", text);
}

void config_for(struct api *w, const char *cluster)
{
	CLEANUP(free_p) char *with_ca = xfmt(", certificate-authority: server.crt%s", cluster);

	if (w->tls)
		config(w, "https://127.0.0.1", with_ca, "tokenFile: token");
	else
		config(w, "http://127.0.0.1", cluster, "");
}

static void on_tick(uv_timer_t *timer)
{
}

static int setup(void **state, bool tls)
{
	struct api *w = xzalloc(sizeof(*w));

	strcpy(w->dir, "/tmp/sluice-api-XXXXXX");
	assert_non_null(mkdtemp(w->dir));
	(void)snprintf(w->config, sizeof(w->config), "%s/config", w->dir);
	write_file(w, "token", "first\n");
	(void)signal(SIGPIPE, SIG_IGN);
	w->http2 = getenv("API_HTTP2") != NULL;
	w->tls = tls || w->http2;
	start_server(w);
	config_for(w, "");
	w->options = kube_api_defaults;
	w->options.format = KUBE_JSON;
	w->options.kubeconfig = w->config;
	w->partial = -1;
	assert_int_equal(uv_loop_init(&w->loop), 0);
	(void)uv_timer_init(&w->loop, &w->tick);
	(void)uv_timer_start(&w->tick, on_tick, 20, 20); /* ends the loop's wait, so that conditions are checked again */
	*state = w;
	return 0;
}

int world_setup(void **state)
{
	return setup(state, false);
}

int world_setup_tls(void **state)
{
	return setup(state, true);
}

static void forget(struct api *w, const char *key)
{
	for (size_t i = 0; i < w->known.n; i++) {
		struct shown old = w->known.v[i];

		if (strcmp(old.key, key) != 0)
			continue;
		memmove(&w->known.v[i], &w->known.v[i + 1], (--w->known.n - i) * sizeof(old));
		free(old.key);
		free(old.text);
		return;
	}
}

static char *text_of(const struct change *c)
{
	char ip[IP_TEXT];

	if (change_unread(c))
		return xfmt("%s?", c->service ? c->service->name : c->slice->name);
	if (c->service)
		return xfmt("%s=%s", c->service->name, ip_format(&c->service->cluster_ips[0], ip));
	if (c->slice)
		return xfmt("%s/%u", c->slice->name, c->slice->n_endpoints);
	return xfmt("%s@%s", c->node->name, ip_format(&c->node->ips[0], ip));
}

static int by_text(const void *a, const void *b)
{
	return strcmp(((const struct shown *)a)->text, ((const struct shown *)b)->text);
}

static void on_heard(void *ctx, const struct change *object)
{
	struct api *w = ctx;
	char *key = change_object(object);

	w->n_changes++;
	w->n_gone += object->gone;
	forget(w, key);
	if (!object->gone)
		*vec_push(&w->known) = (struct shown){ key, text_of(object) };
	else
		free(key);
	if (w->known.n)
		qsort(w->known.v, w->known.n, sizeof(w->known.v[0]), by_text);
}

static void on_changed(void *ctx)
{
	((struct api *)ctx)->n_bursts++;
}

static void on_synced(void *ctx, bool partial)
{
	struct api *w = ctx;

	w->n_synced++;
	w->partial = partial;
}

static void on_report(void *ctx, enum log_level level, const char *line)
{
	static const char *const names[] = { "error", "warn", "info", "debug" };
	struct api *w = ctx;

	text_add(&w->reports, "%s %s\n", names[level], line);
}

void start(struct api *w)
{
	struct source_sink sink = { w, model_new(), on_changed, on_synced, on_report };
	struct err err = { 0 };

	w->model = sink.model;
	model_listen(w->model, on_heard, w);
	w->source = kube_api_new(&w->options);
	if (w->source->v->start(w->source, &w->loop, &sink, &err) < 0)
		fail_msg("the source cannot start: %s", err.text);
}

void stop(struct api *w)
{
	if (!w->source)
		return;
	w->source->v->stop(w->source);
	for (int i = 0; i < 3; i++)
		(void)uv_run(&w->loop, UV_RUN_NOWAIT);
	w->source->v->free(w->source);
	model_free(w->model);
	w->source = NULL;
	while (w->known.n)
		forget(w, w->known.v[0].key);
	w->n_synced = 0;
	w->partial = -1;
	w->reports.n = 0;
}

int world_teardown(void **state)
{
	struct api *w = *state;
	const bool other_protocol = w->http2 && strcmp(say(w, "protocols"), "HTTP/2.0") != 0;

	if (other_protocol)
		print_error("the requests came by \"%s\"\n", answer);
	stop(w);
	uv_close((uv_handle_t *)&w->tick, NULL);
	(void)uv_run(&w->loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&w->loop), 0);
	(void)fclose(w->to);
	(void)fclose(w->from);
	(void)waitpid(w->pid, NULL, 0);
	remove_folder(w);
	free(w->known.v);
	text_fini(&w->reports);
	free(w);
	return other_protocol ? -1 : 0;
}

static void show(const struct api *w, struct text *text)
{
	text->n = 0;
	for (size_t i = 0; i < w->known.n; i++)
		text_add(text, "%s ", w->known.v[i].text);
	text_add(text, "%s", "");
}

static bool reported(const struct api *w, const char *text)
{
	return strstr(text_str(&w->reports), text);
}

void no_warning(const struct api *w)
{
	if (reported(w, "warn "))
		fail_msg("reported: %s", text_str(&w->reports));
}

static bool in_time(struct api *w, struct mono until)
{
	if (mono_reached(until, mono_now()))
		return false;
	(void)uv_run(&w->loop, UV_RUN_ONCE);
	return true;
}

void await_known(struct api *w, const char *known)
{
	struct mono until = mono_after(mono_now(), LIMIT_MS);
	CLEANUP(text_fini) struct text text = { 0 };

	do {
		show(w, &text);
		if (strcmp(text_str(&text), known) == 0)
			return;
	} while (in_time(w, until));
	fail_msg("the source knows \"%s\"\nexpected \"%s\"\nreported: %s", text_str(&text), known, text_str(&w->reports));
}

void await_report(struct api *w, const char *text)
{
	struct mono until = mono_after(mono_now(), LIMIT_MS);

	while (!reported(w, text))
		if (!in_time(w, until))
			fail_msg("not reported: \"%s\"\nreported: %s", text, text_str(&w->reports));
}

void await_synced(struct api *w, bool partial)
{
	struct mono until = mono_after(mono_now(), LIMIT_MS);

	while (w->partial != partial)
		if (!in_time(w, until))
			fail_msg("the last sync has partial=%d, expected %d\nreported: %s", w->partial, partial, text_str(&w->reports));
}

void await_node(struct api *w, const char *name)
{
	const struct mono since = mono_now();

	while (!w->source->v->has_node(w->source, name, since)) {
		assert_true(mono_now().ms - since.ms < LIMIT_MS);
		run_for(w, 10);
	}
}

void await_watches(struct api *w)
{
	struct mono until = mono_after(mono_now(), LIMIT_MS);
	struct view_source state;
	int n = 0;

	while (n < 3) {
		const char *watching = say(w, "watching");

		n = atoi(watching);
		if (!in_time(w, until))
			fail_msg("watches: %s\nreported: %s", watching, text_str(&w->reports));
	}
	w->source->v->state(w->source, &state);
	for (size_t i = 0; i < SOURCE_KINDS; i++)
		assert_true(state.kinds[i].heard_ms >= 0);
}

void run_for(struct api *w, int64_t ms)
{
	struct mono until = mono_after(mono_now(), ms);

	while (in_time(w, until))
		;
}

void put_three(struct api *w)
{
	say(w, "put services a 10.0.0.1");
	say(w, "put endpointslices s 2");
	say(w, "put nodes n 10.9.0.1");
}

void follow_three(struct api *w)
{
	put_three(w);
	start(w);
	await_synced(w, false);
	await_known(w, THREE);
	await_watches(w);
}

void select_tests(const char *pattern, const struct CMUnitTest *tests, size_t n)
{
	cmocka_set_test_filter(pattern);
	for (size_t i = 0; i < n; i++)
		if (!strchr(pattern, '[') && fnmatch(pattern, tests[i].name, FNM_NOESCAPE) == 0) /* cmocka has no [a-z] */
			return;
	(void)fprintf(stderr, "no test matches %s\n", pattern);
	exit(2);
}
