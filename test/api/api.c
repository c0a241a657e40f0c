/* The real API source against a server with faults. After each fault the source must know the
 * right objects. */
#include "test/api/world.h"

#include "base/mono.h"

#include <string.h>

static void three_kinds_are_listed_and_followed(void **state)
{
	struct api *w = *state;

	follow_three(w);
	assert_int_equal(w->n_changes, 3);
	assert_int_equal(w->n_synced, 1);
	await_report(w, "connected, services=1 endpointslices=1 nodes=1");
	assert_true(ip_is_loopback(&model_api_server(w->model)->peer));
	say(w, "put services b 10.0.0.2");
	say(w, "put endpointslices s 3");
	say(w, "del nodes n");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 s/3 ");
	assert_int_equal(w->n_changes, 6);
	no_warning(w);
}

static void a_wrong_annotation_keeps_its_earlier_value(void **state)
{
	static const char *const steps[][2] = { { "10.0.0.2", "5s" }, { "10.0.0.3", "slowly" } };
	struct api *w = *state;

	follow_three(w);
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		CLEANUP(free_p) char *known = xfmt("a=%s n@10.9.0.1 s/2 ", steps[i][0]);

		say(w, "object services {\"metadata\": {\"name\": \"a\", \"namespace\": \"default\", \"annotations\": "
		       "{\"sluice/slow-start\": \"%s\"}}, \"spec\": {\"clusterIP\": \"%s\", \"ports\": [{\"port\": 80}]}}",
		    steps[i][1], steps[i][0]);
		await_known(w, known);
		assert_int_equal(model_service(w->model, "default/a")->slow_start_ms, 5000);
	}
}

static void follow_and_take_nodes(struct api *w)
{
	follow_three(w);
	(void)model_nodes_changed(w->model); /* as the reconciler does; until then they are news */
}

/* Returns how many turns of the loop lie between the arrival of a change and its way to the sink. */
static int turns_until_told(struct api *w)
{
	const struct mono limit = mono_after(mono_now(), 20000);
	const size_t before = w->n_bursts;
	int turns = 0;

	while (w->n_bursts == before) {
		const bool here = model_has_news(w->model);

		assert_false(mono_reached(limit, mono_now()));
		turns += here;
		(void)uv_run(&w->loop, here ? UV_RUN_NOWAIT : UV_RUN_ONCE);
	}
	return turns;
}

static void a_lone_change_does_not_wait(void **state)
{
	struct api *w = *state;

	follow_and_take_nodes(w);
	for (int endpoints = 3; endpoints > 0; endpoints--) {
		run_for(w, 60);
		say(w, "put endpointslices s %d", endpoints);
		assert_in_range(turns_until_told(w), 0, 1);
	}
	await_known(w, "a=10.0.0.1 n@10.9.0.1 s/1 ");
}

/* A slow machine only makes this time longer. */
static int64_t ms_until_told(struct api *w, const char *command)
{
	const struct mono began = mono_now();

	say(w, "%s", command);
	(void)turns_until_told(w);
	return mono_now().ms - began.ms;
}

static void half_of_a_pair_and_a_burst_wait_for_more(void **state)
{
	struct api *w = *state;
	struct mono began;

	follow_and_take_nodes(w);
	run_for(w, 60);
	assert_true(ms_until_told(w, "put endpointslices s 0") >= 8);
	run_for(w, 60);
	began = mono_now();
	(void)ms_until_told(w, "put endpointslices s 1");
	assert_true(ms_until_told(w, "put endpointslices s 2") >= 8 || mono_now().ms - began.ms >= 50);
}

static void a_list_comes_in_pages(void **state)
{
	struct api *w = *state;

	say(w, "set page 2");
	say(w, "many services 5");
	say(w, "next services page 503 2");
	start(w);
	await_known(w, "name-0=10.2.0.1 name-1=10.2.0.2 name-2=10.2.0.3 name-3=10.2.0.4 name-4=10.2.0.5 ");
	assert_int_equal(w->n_changes, 5);
}

static void a_page_that_has_expired(void **state)
{
	struct api *w = *state;

	say(w, "set page 2");
	say(w, "many services 5");
	say(w, "next services page 410");
	start(w);
	await_synced(w, false);
	await_known(w, "name-0=10.2.0.1 name-1=10.2.0.2 name-2=10.2.0.3 name-3=10.2.0.4 name-4=10.2.0.5 ");
	assert_int_equal(w->n_changes, 5);
}

/* Changes that no watch reports are found by the next list. */
static void expire(struct api *w, const char *how)
{
	follow_three(w);
	say(w, "%s", how);
	say(w, "end services");
	say(w, "lose services");
	say(w, "put services c 10.0.0.3");
	await_known(w, "c=10.0.0.3 n@10.9.0.1 s/2 ");
	no_warning(w);
}

static void a_watch_that_expires_by_status(void **state)
{
	expire(*state, "next services watch 410");
}

static void a_watch_that_expires_by_event(void **state)
{
	expire(*state, "next services watch event-410");
}

static void a_version_that_is_too_old(void **state)
{
	expire(*state, "expire");
}

static void connections_that_break(void **state)
{
	struct api *w = *state;

	follow_three(w);
	for (int i = 1; i < 3; i++) {
		say(w, "cut");
		say(w, "put endpointslices s %d", i + 2);
		say(w, "put services b 10.0.0.2");
		say(w, "del services b");
		await_known(w, i == 1 ? "a=10.0.0.1 n@10.9.0.1 s/3 " : "a=10.0.0.1 n@10.9.0.1 s/4 ");
		await_watches(w);
	}
	assert_null(strstr(say(w, "asked"), "nodes:list nodes:watch nodes:list"));
	no_warning(w);
}

static void a_watch_that_falls_silent(void **state)
{
	struct api *w = *state;

	w->options.silence_ms = 300;
	follow_three(w);
	say(w, w->http2 ? "die" : "freeze"); /* on a shared connection that lives, a watch keeps its time: see http2.c */
	say(w, "put services b 10.0.0.2");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 ");
	no_warning(w);
}

/* Reading another Node leaves an idle connection. A check that got it would have to be repeated. */
static void a_server_that_dies_behind_a_proxy(void **state)
{
	struct api *w = *state;
	size_t checks = 0;

	w->options.silence_ms = 2500;
	w->options.node = "n";
	follow_three(w);
	await_node(w, "m");
	say(w, "die");
	say(w, "put services b 10.0.0.2");
	say(w, "put endpointslices s 3");
	say(w, "put nodes n 10.9.0.2");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.2 s/3 ");
	for (const char *asked = say(w, "asked"); (asked = strstr(asked, ":check")); asked++)
		checks++;
	assert_int_equal(checks, 3);
}

/* The server has answered in time, but sluice did not look. */
static void a_source_that_stands_still(void **state)
{
	struct api *w = *state;

	w->options.silence_ms = 1500;
	follow_three(w);
	say(w, "asked");
	say(w, "put services b 10.0.0.2");
	(void)usleep(1800000);
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 ");
	assert_null(strstr(say(w, "asked"), "services:"));
}

static void a_server_that_is_busy(void **state)
{
	struct api *w = *state;
	struct mono began = mono_now();

	put_three(w);
	say(w, "next services list 429 1 1");
	say(w, "next endpointslices list 500 2");
	say(w, "next nodes watch event-500 2");
	start(w);
	await_known(w, THREE);
	assert_true(mono_now().ms - began.ms >= 1000);
	await_watches(w);
	say(w, "del nodes n");
	await_known(w, "a=10.0.0.1 s/2 ");
}

static void the_first_change_after_an_outage_is_soon_here(void **state)
{
	struct api *w = *state;
	struct mono back;

	follow_three(w);
	say(w, "down");
	await_report(w, "does not answer: Failed to connect");
	run_for(w, 3000);
	await_known(w, THREE);
	say(w, "put services a 10.0.0.7");
	say(w, "up");
	back = mono_now();
	await_known(w, "a=10.0.0.7 n@10.9.0.1 s/2 ");
	assert_true(mono_now().ms - back.ms < 5000);
	await_report(w, ": back after ");
	assert_int_equal(w->n_gone, 0);
}

static void a_start_without_a_server(void **state)
{
	struct api *w = *state;

	put_three(w);
	say(w, "down");
	start(w);
	await_report(w, "does not answer");
	assert_int_equal(w->n_synced, 0);
	say(w, "up");
	await_known(w, THREE);
	await_synced(w, false);
}

static void answers_packed_or_in_drops(void **state)
{
	struct api *w = *state;

	say(w, "set gzip on");
	follow_three(w);
	stop(w);
	say(w, "set slow on");
	start(w);
	await_known(w, THREE);
	await_watches(w);
	say(w, "put services b 10.0.0.2");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 ");
	no_warning(w);
}

static void an_older_server_knows_fewer_words(void **state)
{
	struct api *w = *state;

	say(w, "set fields off");
	follow_three(w);
	no_warning(w);
	assert_non_null(strstr(say(w, "asked"), "services:list"));
	say(w, "put services b 10.0.0.2");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 ");
}

static void all_of_it_in_protobuf(void **state)
{
	struct api *w = *state;

	w->options.format = KUBE_PROTOBUF;
	say(w, "set protobuf on");
	say(w, "set slow on");
	say(w, "bad endpointslices t");
	say(w, "next nodes list 403 4");
	put_three(w);
	start(w);
	await_report(w, "does not allow sluice to read nodes (403): User \"me\" cannot list");
	await_synced(w, false);
	await_known(w, THREE "t? ");
	await_watches(w);
	say(w, "del endpointslices t");
	await_known(w, THREE);
	say(w, "put endpointslices s 3");
	say(w, "bookmark endpointslices");
	say(w, "del services a");
	await_known(w, "n@10.9.0.1 s/3 ");
	say(w, "expire");
	say(w, "lose nodes");
	say(w, "end");
	await_known(w, "s/3 ");
}

static void a_server_without_slices(void **state)
{
	struct api *w = *state;

	say(w, "next endpointslices list 404 3");
	start(w);
	await_report(w, "has no endpointslices in discovery.k8s.io/v1 (404)");
}

/* sluice knows that these objects exist, and nothing else is affected. */
static void objects_that_cannot_be_read(void **state)
{
	struct api *w = *state;

	put_three(w);
	say(w, "bad services b");
	say(w, "bad endpointslices t");
	start(w);
	await_synced(w, false);
	await_known(w, "a=10.0.0.1 b? n@10.9.0.1 s/2 t? ");
	await_report(w, "Service default/b: spec.clusterIP must be");
	await_watches(w);
	say(w, "put services b 10.0.0.2");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 t? ");
	say(w, "del endpointslices t");
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 ");
	say(w, "bad services b");
	await_report(w, "; its earlier version stays in use");
	assert_int_equal(w->n_synced, 1);
	await_known(w, "a=10.0.0.1 b=10.0.0.2 n@10.9.0.1 s/2 ");
}

static void an_object_of_which_not_even_the_name_can_be_read(void **state)
{
	struct api *w = *state;

	put_three(w);
	say(w, "object services {\"metadata\": {\"name\": \"No_Name\"}}");
	start(w);
	await_synced(w, true);
	await_known(w, THREE);
	await_report(w, "metadata.name must be a DNS name");
	await_watches(w);
	say(w, "del services No_Name");
	say(w, "expire");
	say(w, "end");
	await_synced(w, false);
	assert_int_equal(w->n_synced, 2);
	await_known(w, THREE);
}

static void a_server_that_has_lost_its_data(void **state)
{
	struct api *w = *state;

	w->options.brake_ms = 3000;
	say(w, "many services 30");
	start(w);
	await_synced(w, false);
	await_watches(w);
	say(w, "lose services");
	say(w, "put services a 10.0.0.1");
	say(w, "expire");
	say(w, "end");
	await_report(w, "30 of 31 services are missing in the API server's list: keeping them (--mass-removal-brake); asking again in 3s");
	run_for(w, 200);
	assert_int_equal(w->n_gone, 0);
	await_known(w, "a=10.0.0.1 ");
	assert_int_equal(w->n_gone, 30);
	await_report(w, "list of services is accepted now");
}

static void a_first_list_of_nothing(void **state)
{
	struct api *w = *state;

	w->options.brake_ms = 500;
	start(w);
	await_synced(w, true);
	await_report(w, "lists no services, not even its own");
	await_synced(w, false);
}

static void a_server_restored_from_a_backup(void **state)
{
	struct api *w = *state;

	follow_three(w);
	say(w, "down");
	say(w, "back 50");
	say(w, "lose services");
	say(w, "put services c 10.0.0.3");
	say(w, "up");
	await_known(w, "c=10.0.0.3 n@10.9.0.1 s/2 ");
}

#define OLD_SERVICE "{\"type\": \"MODIFIED\", \"object\": {\"kind\": \"Service\", \"apiVersion\": \"v1\", \"metadata\": {\"name\": \"b\", " \
	"\"namespace\": \"default\", \"resourceVersion\": \"101\"}, \"spec\": {\"clusterIP\": \"10.0.0.2\", \"ports\": [{\"port\": 80}]}}}"

static void what_is_gone_stays_gone(void **state)
{
	struct api *w = *state;

	say(w, "put services b 10.0.0.2");
	say(w, "del services b");
	follow_three(w);
	say(w, "event services %s", OLD_SERVICE);
	say(w, "event services {\"type\": \"PARTY\", \"object\": {}}");
	say(w, "bookmark services");
	say(w, "put services c 10.0.0.3");
	await_known(w, "a=10.0.0.1 c=10.0.0.3 n@10.9.0.1 s/2 ");
	no_warning(w);
}

static void an_event_that_makes_no_sense(void **state)
{
	struct api *w = *state;

	follow_three(w);
	say(w, "event services {\"type\": no}");
	say(w, "put services c 10.0.0.3");
	await_known(w, "a=10.0.0.1 c=10.0.0.3 n@10.9.0.1 s/2 ");
}

static void something_that_is_no_api_server(void **state)
{
	struct api *w = *state;

	put_three(w);
	say(w, "set html on");
	start(w);
	await_report(w, "neither JSON nor protobuf: this is not an API server");
	say(w, "set html off");
	await_known(w, THREE);
}

static void everything_again_on_request(void **state)
{
	struct api *w = *state;

	follow_three(w);
	say(w, "asked");
	say(w, "lose endpointslices");
	w->source->v->rescan(w->source);
	await_known(w, "a=10.0.0.1 n@10.9.0.1 ");
	await_watches(w);
	assert_int_equal(w->n_synced, 1);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		CLEAR(three_kinds_are_listed_and_followed),
		CLEAR(a_wrong_annotation_keeps_its_earlier_value),
		CLEAR(a_lone_change_does_not_wait),
		CLEAR(half_of_a_pair_and_a_burst_wait_for_more),
		CLEAR(a_list_comes_in_pages),
		CLEAR(a_page_that_has_expired),
		CLEAR(a_watch_that_expires_by_status),
		CLEAR(a_watch_that_expires_by_event),
		CLEAR(a_version_that_is_too_old),
		CLEAR(connections_that_break),
		CLEAR(a_watch_that_falls_silent),
		CLEAR(a_server_that_dies_behind_a_proxy),
		CLEAR(a_source_that_stands_still),
		CLEAR(a_server_that_is_busy),
		CLEAR(the_first_change_after_an_outage_is_soon_here),
		CLEAR(a_start_without_a_server),
		CLEAR(answers_packed_or_in_drops),
		CLEAR(an_older_server_knows_fewer_words),
		CLEAR(all_of_it_in_protobuf),
		CLEAR(a_server_without_slices),
		CLEAR(objects_that_cannot_be_read),
		CLEAR(an_object_of_which_not_even_the_name_can_be_read),
		CLEAR(a_server_that_has_lost_its_data),
		CLEAR(a_first_list_of_nothing),
		CLEAR(a_server_restored_from_a_backup),
		CLEAR(what_is_gone_stays_gone),
		CLEAR(an_event_that_makes_no_sense),
		CLEAR(something_that_is_no_api_server),
		CLEAR(everything_again_on_request),
	};

	if (argc > 1)
		select_tests(argv[1], tests, ARRAY_SIZE(tests));
	(void)setenv("no_proxy", "*", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
