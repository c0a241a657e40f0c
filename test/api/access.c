/* How the API source reaches the API server: certificates, tokens and proxies, and what its role allows, Events included. */
#include "test/api/world.h"

#include "base/mono.h"

#include <string.h>

#define CA ", certificate-authority: server.crt"

static void a_role_that_lacks_something(void **state)
{
	struct api *w = *state;
	struct view_source state_now;

	put_three(w);
	say(w, "next endpointslices list 403 4");
	start(w);
	await_report(w, "does not allow sluice to read endpointslices (403): User \"me\" cannot list resource \"endpointslices\"; a role must allow");
	assert_int_equal(w->n_synced, 0);
	w->source->v->state(w->source, &state_now);
	assert_non_null(state_now.trouble);
	assert_non_null(strstr(state_now.trouble, "does not allow sluice to read endpointslices (403)")); /* for `sluice status` */
	await_known(w, THREE);
	await_synced(w, false);
	await_report(w, ": back after ");
	w->source->v->state(w->source, &state_now);
	assert_null(state_now.trouble);
}

/* Nothing listens at the URL, nor at two of the three servers. */
static void direct_servers_are_tried_in_turn(void **state)
{
	struct api *w = *state;
	CLEANUP(free_p) char *direct = xfmt("127.0.0.3,127.0.0.1:%d,127.0.0.4", w->port);
	CLEANUP(free_p) char *url = xfmt("%s://127.0.0.2:%d", w->tls ? "https" : "http", w->port);
	char text[IP_TEXT];

	config_for(w, w->tls ? ", tls-server-name: kube.test" : "");
	w->options.master = url;
	w->options.direct = direct;
	follow_three(w);
	assert_string_equal(ip_format(&model_api_server(w->model)->peer, text), "127.0.0.1");
	assert_string_equal(ip_format(&model_api_server(w->model)->front, text), "127.0.0.2");
	assert_int_equal(model_api_server(w->model)->port, w->port);
	stop(w);
}

static void a_failing_server_makes_no_peer_a_stranger(void **state)
{
	struct api *w = *state;

	w->options.node = "n";
	w->options.nodes_ms = 1000;
	follow_three(w);
	say(w, "next nodes list 500 1000");
	assert_false(w->source->v->has_peer(w->source, "m", &(struct ip){ 0 }));
	run_for(w, 1100);
	assert_false(w->source->v->has_peer(w->source, "m", &(struct ip){ 0 }));
	assert_false(w->source->v->has_nodes(w->source, mono_now(), false));
}

/* A server that starts would have allowed it by then. */
static void a_node_that_stays_forbidden_is_given_up(void **state)
{
	struct api *w = *state;
	const struct mono since = mono_now();

	w->options.node = "n";
	w->options.nodes_ms = 1000;
	follow_three(w);
	say(w, "next nodes list 403 1000");
	while (!w->source->v->has_node(w->source, "m", since)) {
		assert_true(mono_now().ms - since.ms < 20000);
		run_for(w, 10);
	}
}

static void nodes_that_we_may_not_see(void **state)
{
	struct api *w = *state;

	put_three(w);
	w->options.nodes_ms = 1500;
	say(w, "next nodes list 403 1000");
	start(w);
	run_for(w, 1000);
	assert_int_equal(w->n_synced, 0);
	await_synced(w, true); /* sluice works with the other objects, but removes nothing */
	await_known(w, "a=10.0.0.1 s/2 ");
	say(w, "relent");
	await_known(w, THREE);
	await_synced(w, false);
}

/* Each list is repeated after its own pause, so the Services may come before the Node. */
static void an_outage_does_not_count_against_the_node(void **state)
{
	struct api *w = *state;

	put_three(w);
	w->options.nodes_ms = 1000;
	say(w, "set starting on");
	start(w);
	run_for(w, 1100);
	say(w, "delay nodes 3600");
	say(w, "set starting off");
	await_known(w, "a=10.0.0.1 s/2 ");
	assert_int_equal(w->n_synced, 0);
}

static void tokens_and_certificates(void **state)
{
	struct api *w = *state;
	CLEANUP(free_p) char *write = xfmt("echo second > %s/token", w->dir);

	put_three(w);
	config(w, "https://127.0.0.1", CA, "tokenFile: token");
	start(w);
	await_known(w, THREE);
	await_watches(w);
	assert_int_equal(system(write), 0); /* both sides read it again */
	say(w, "put nodes n 10.9.0.2");
	say(w, "end");
	say(w, "del services a");
	await_known(w, "n@10.9.0.2 s/2 ");
	await_watches(w);
	no_warning(w);
	stop(w);
	config(w, "https://127.0.0.1", CA ", tls-server-name: kube.test", "client-certificate: client.crt, client-key: client.key");
	start(w);
	await_known(w, "n@10.9.0.2 s/2 ");
	stop(w);
	config(w, "https://127.0.0.1", CA, "token: wrong");
	start(w);
	await_report(w, "does not accept the credentials (401): Unauthorized");
}

static void whom_we_do_not_trust(void **state)
{
	static const char *const clusters[] = { "", ", certificate-authority: client.crt", CA ", tls-server-name: other.test" };
	struct api *w = *state;

	put_three(w);
	for (size_t i = 0; i < ARRAY_SIZE(clusters); i++) {
		config(w, "https://127.0.0.1", clusters[i], "tokenFile: token");
		start(w);
		await_report(w, "does not answer: SSL");
		assert_int_equal(w->n_synced, 0);
		stop(w);
	}
	assert_string_equal(say(w, "asked"), "");
	config(w, "https://127.0.0.1", ", insecure-skip-tls-verify: true", "tokenFile: token");
	start(w);
	await_known(w, THREE);
}

/* Nothing listens on port 1. */
static void proxies(void **state)
{
	struct api *w = *state;
	const char *variable = w->tls ? "https_proxy" : "http_proxy";

	put_three(w);
	config_for(w, ", proxy-url: \"http://127.0.0.1:1\"");
	start(w);
	await_report(w, "does not answer: Failed to connect to 127.0.0.1");
	stop(w);
	(void)setenv(variable, "http://127.0.0.1:1", 1);
	(void)unsetenv("no_proxy");
	config_for(w, "");
	start(w);
	await_known(w, THREE);
	(void)unsetenv(variable);
	(void)setenv("no_proxy", "*", 1);
}

static void note(struct api *w, const char *name, const char *reason)
{
	w->source->v->note(w->source, &(struct source_note){ .kind = "Service", .ns = "default", .name = name, .uid = "u-1", .node = "n",
							     .reason = reason, .text = "it is so", .warning = true });
}

static void await_posted(struct api *w, const char *text)
{
	struct mono until = mono_after(mono_now(), 20000);

	while (strcmp(say(w, "posted"), text) != 0) {
		run_for(w, 10);
		if (mono_now().ms > until.ms)
			fail_msg("posted is: %s", say(w, "posted"));
	}
}

static void events_are_posted_in_order(void **state)
{
	struct api *w = *state;

	follow_three(w);
	say(w, "next events post 403 1 1"); /* as while the server starts */
	note(w, "a", "One");
	note(w, "b", "Two");
	await_posted(w, "Service/a:One:Warning Service/b:Two:Warning");
	say(w, "next events post 503 1");
	note(w, "c", "Three"); /* waits for the retry */
	note(w, "d", "Four");
	await_posted(w, "Service/a:One:Warning Service/b:Two:Warning Service/c:Three:Warning Service/d:Four:Warning");
	no_warning(w);
	say(w, "next events post 403 5 1");
	note(w, "e", "Five");
	note(w, "f", "Six");
	note(w, "g", "\xff"); /* not valid UTF-8 */
	await_report(w, "the API server refuses sluice's Events (403): a role must allow to create them");
	note(w, "h", "Seven");
	await_report(w, "the API server accepts sluice's Events again");
	await_posted(w, "Service/a:One:Warning Service/b:Two:Warning Service/c:Three:Warning Service/d:Four:Warning Service/h:Seven:Warning");
	note(w, "i", "Eight"); /* still being sent when the source stops */
}

static void events_on_a_node(void **state)
{
	struct api *w = *state;
	const struct source_note started = { .kind = "Node", .name = "n", .uid = "n", .node = "n", .reason = "Starting", .text = "here" };

	follow_three(w);
	w->source->v->note(w->source, &started);
	await_posted(w, "Node/n:Starting:Normal");
	say(w, "set old on");
	w->source->v->note(w->source, &started);
	await_posted(w, "Node/n:Starting:Normal Node/n:Starting:Normal");
	no_warning(w);
}

#define TLS(name) cmocka_unit_test_setup_teardown(name, world_setup_tls, world_teardown)

/* access [PATTERN]: runs all tests, or those whose names match. */
int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		CLEAR(a_role_that_lacks_something),
		CLEAR(a_node_that_stays_forbidden_is_given_up),
		CLEAR(nodes_that_we_may_not_see),
		CLEAR(an_outage_does_not_count_against_the_node),
		CLEAR(direct_servers_are_tried_in_turn),
		CLEAR(a_failing_server_makes_no_peer_a_stranger),
		TLS(tokens_and_certificates),
		TLS(whom_we_do_not_trust),
		CLEAR(proxies),
		CLEAR(events_are_posted_in_order),
		CLEAR(events_on_a_node),
	};

	if (argc > 1)
		select_tests(argv[1], tests, ARRAY_SIZE(tests));
	(void)setenv("no_proxy", "*", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
