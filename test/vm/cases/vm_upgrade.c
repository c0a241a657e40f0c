/* Upgrades from a released version ($RELEASED) to this one on the same kernel state, with open
 * connections, a drain in progress and an operator drain. Programs written for the released
 * version must find everything that it offered. `make test-upgrade` runs it. */
#include "vm/harness/reach.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>


/* Outputs that programs read: a name, and the command that prints it. $S is sluice, $R its run
 * directory. */
static const struct { const char *name, *command; } outputs[] = {
	{ "status", "$S status -o json --run-dir $R" },
	{ "drains", "$S drains --holders -o json --run-dir $R" },
	{ "doctor", "$S doctor -o json --run-dir $R || true" },
	{ "version", "$S version -o json" },
	{ "configz", "curl -sf http://127.0.0.1:10249/configz" },
	{ "healthz", "curl -sf http://127.0.0.1:10256/healthz" },
};
struct answers {
	json_t *json[ARRAY_SIZE(outputs)];
	char *metrics; /* names, one on each line */
};

static json_t *answer(const struct world *w, size_t i)
{
	CLEANUP(free_p) char *text = world_output(w, NODE, "S=%s R=%s; %s", sluice_path(), w->run_dir, outputs[i].command);
	json_error_t error;
	json_t *json = json_loads(text, 0, &error);

	need(json, "%s is no JSON: %s: %s", outputs[i].name, error.text, text);
	return json;
}

static struct answers ask(const struct world *w)
{
	struct answers a = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(outputs); i++)
		a.json[i] = answer(w, i);
	a.metrics = world_output(w, NODE, "curl -sf http://127.0.0.1:10249/metrics | grep -v '^#' | sed 's/[{ ].*//' | sort -u");
	return a;
}

/* Each member must still exist, with the same type if it has a value in both versions. */
static void is_kept(const char *name, const json_t *was, const json_t *is)
{
	const char *key;
	json_t *value;

	if (json_is_array(was) && json_is_array(is) && json_array_size(was) && json_array_size(is))
		is_kept(name, json_array_get(was, 0), json_array_get(is, 0));
	json_object_foreach((json_t *)was, key, value) {
		CLEANUP(free_p) char *path = xfmt("%s.%s", name, key);
		const json_t *now = json_object_get(is, key);

		need(now, "%s is missing", path);
		need(json_typeof(value) == json_typeof(now) || json_is_null(value) || json_is_null(now) || (json_is_boolean(value) && json_is_boolean(now)),
		     "%s has another type", path);
		if (strcmp(key, "states") != 0) /* its keys are the states of the present connections */
			is_kept(path, value, now);
	}
}

static void is_all_kept(const struct answers *was, const struct answers *is)
{
	char *save = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(outputs); i++)
		is_kept(outputs[i].name, was->json[i], is->json[i]);
	for (char *name = strtok_r(was->metrics, "\n", &save); name; name = strtok_r(NULL, "\n", &save)) {
		CLEANUP(free_p) char *line = xfmt("%s\n", name);

		need(strstr(is->metrics, line), "the metric %s is missing", name);
	}
}

#define FIRST_IS_KEPT "verdict=keep vs=203.0.113.10:80/tcp rs=192.0.2.11:8080"

static void an_upgrade_is_not_noticed(void)
{
	const char *released = getenv("RELEASED");
	CLEANUP(free_p) char *current = xstrdup(sluice_path());
	struct stream *streams[3];
	struct answers was, is;
	struct watch *first;
	struct scene *s;
	size_t verdicts;

	need(released, "RELEASED is not set: it names the program of a released version");
	need(setenv("SLUICE", released, 1) == 0, "setenv");
	s = scene_new(PODS);
	first = watch_start(s->w, &s->vs[0], &s->first[0]);
	for (int i = 0; i < 3; i++)
		streams[i] = stream_start(conn_to(s->w, CLIENT, &s->web[0], (char)('1' + i)), 50);
	free(sluice_says(s->w, "drain 192.0.2.12 --limit 1h"));
	scene_backends(s, 6);
	await(CHANGE_MS, watch_weight_at(first, 0, 0) > 0, "the first backend does not drain");
	scene_others(s, AF_INET, 5, '2');
	was = ask(s->w);
	daemon_end(s->daemon, SIGTERM);
	verdicts = log_count(s->w, FIRST_IS_KEPT); /* both versions write to one log */

	need(setenv("SLUICE", current, 1) == 0, "setenv");
	daemon_restart(s->daemon);
	await(START_MS, log_count(s->w, FIRST_IS_KEPT) > verdicts, "the drain does not continue");
	scene_others(s, AF_INET, 10, '1');
	scene_others(s, AF_INET, 10, '2');
	is = ask(s->w);
	is_all_kept(&was, &is);
	for (int i = 0; i < 3; i++)
		stream_check(streams[i], "after the upgrade");
	need(watch_now(first).present && watch_now(first).weight == 0, "the draining backend was deleted or raised");
	need(log_count(s->w, "restoring it") == 0, "an object of the released version counts as another program's");
	stream_stop(streams[0]);
	conn_reset(&streams[0]->conn);
	await(FORGET_MS + 10000, watch_gone_at(first, 0) > 0, "the drain does not end");
	free(sluice_says(s->w, "undrain 192.0.2.12"));
	stream_check(streams[1], "after the operator drain");
}

static void going_back_and_forth_loses_nothing(void)
{
	CLEANUP(free_p) char *current = xstrdup(sluice_path());
	const struct rs_key second = rs_key_of("192.0.2.12:8080");
	const char *const programs[] = { getenv("RELEASED"), current };
	struct scene *s = scene_quiet();
	struct watch *failing, *drained;

	need(programs[0], "RELEASED is not set");
	manifest_annotated(s->w, "web", "{sluice/health-check: tcp, sluice/health-check-interval: 500ms}",
			   "203.0.113.10, 2001:db8:2::10", "{name: http, port: 80, targetPort: 8080}");
	s->daemon = daemon_start(s->w, "");
	scene_await_served(s);
	server_close(s->servers[0]);
	await(START_MS, table_rs(s->w, &s->vs[0], &s->first[0]).weight == 0, "the first backend does not fail");
	free(sluice_says(s->w, "drain 192.0.2.12"));
	await(CHANGE_MS, table_rs(s->w, &s->vs[0], &second).weight == 0, "the second backend does not drain");
	failing = watch_start(s->w, &s->vs[0], &s->first[0]);
	drained = watch_start(s->w, &s->vs[0], &second);
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
		daemon_end(s->daemon, SIGTERM);
		need(setenv("SLUICE", programs[i], 1) == 0, "setenv");
		daemon_restart(s->daemon);
		await(START_MS, world_run(s->w, NODE, "%s wait drained 192.0.2.12 --timeout 1s --run-dir %s >/dev/null 2>&1",
					  programs[i], s->w->run_dir) == 0, "%s does not know the operator drain", programs[i]);
	}
	need(!log_count(s->w, "damaged") && !log_count(s->w, "took over"), "a version could not read the journal");
	need(watch_weight_at(drained, 1, 0) < 0, "the drained backend has returned to service");
	need(watch_weight_at(failing, 1, 0) < 0, "the failing backend has returned to service");
}

static const struct check_test tests[] = {
	{ "going-back-and-forth-loses-nothing", going_back_and_forth_loses_nothing, 0, false },
	{ "an-upgrade-is-not-noticed", an_upgrade_is_not_noticed, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
