/* When the API source reads, counts or lists the other Nodes of its cluster. */
#include "test/api/world.h"

#include "base/mono.h"

#include <string.h>

/* Any client can greet, so greetings must not keep the API server busy. */
static void many_greetings_are_read_slowly(void **state)
{
	struct api *w = *state;
	size_t reads = 0;

	w->options.node = "n";
	put_three(w);
	start(w);
	await_synced(w, false);
	for (size_t i = 0; i < 300; i++) {
		CLEANUP(free_p) char *name = xfmt("x%zu", i);

		(void)w->source->v->has_node(w->source, name, mono_now());
		run_for(w, 20);
	}
	for (const char *at = say(w, "asked"); (at = strstr(at, "nodes:list")); at++)
		reads++;
	assert_in_range(reads, 20, 125);
}

/* A large cluster has one such source on each node. */
static void other_nodes_are_followed_only_on_request(void **state)
{
	struct api *w = *state;

	w->options.node = "n";
	say(w, "put nodes m 10.9.0.2");
	follow_three(w);
	assert_null(strstr(strstr(say(w, "asked"), "nodes:list") + 1, "nodes:list"));
	assert_false(w->source->v->has_nodes(w->source, mono_now(), false));
	await_known(w, "a=10.0.0.1 m@10.9.0.2 n@10.9.0.1 s/2 ");
	assert_true(w->source->v->has_nodes(w->source, mono_now(), false));
	say(w, "put nodes m 10.9.0.3");
	say(w, "put nodes n 10.9.0.4");
	await_known(w, "a=10.0.0.1 m@10.9.0.3 n@10.9.0.4 s/2 ");
	say(w, "del nodes m");
	await_known(w, "a=10.0.0.1 n@10.9.0.4 s/2 ");
	no_warning(w);
}

static void another_node_is_read_by_its_name(void **state)
{
	struct api *w = *state;

	w->options.node = "n";
	say(w, "put nodes m 10.9.0.2");
	say(w, "put nodes o 10.9.0.3");
	follow_three(w);
	say(w, "next nodes list 500 1"); /* it is asked again … */
	say(w, "next nodes list 403 1"); /* … also after a refusal */
	await_node(w, "m");
	await_node(w, "nobody");
	await_node(w, "not a name&limit=0");
	await_known(w, "a=10.0.0.1 m@10.9.0.2 n@10.9.0.1 s/2 ");
	say(w, "del nodes m");
	await_node(w, "m");
	await_known(w, THREE);
	no_warning(w);
}

/* Asks about the clients name-0 …, with the addresses of these Nodes, or else with a pod's. Has that caused a list? */
static bool peers_cause_a_list(struct api *w, bool are_nodes)
{
	(void)say(w, "sent nodes");
	for (int i = 0; i < 70; i++) {
		CLEANUP(free_p) char *name = xfmt("name-%d", i), *address = xfmt("10.%d.0.%d", are_nodes ? 2 : 244, i + 1);
		struct ip ip;

		assert_int_equal(ip_parse(address, &ip), 0);
		while (!w->source->v->has_peer(w->source, name, &ip))
			run_for(w, 5);
	}
	return atoi(say(w, "sent nodes")) >= 300;
}

static void follow_many_nodes(struct api *w)
{
	w->options.node = "n";
	say(w, "many nodes 300");
	follow_three(w);
}

static void many_confirmed_peers_cause_a_list(void **state)
{
	follow_many_nodes(*state);
	assert_true(peers_cause_a_list(*state, true));
	assert_string_equal(say(*state, "cached"), "0");
}

static void clients_that_only_claim_to_be_nodes_cause_none(void **state)
{
	follow_many_nodes(*state);
	assert_false(peers_cause_a_list(*state, false));
}

static void a_first_balancer_of_a_large_cluster_waits_for_no_list(void **state)
{
	struct api *w = *state;

	follow_many_nodes(w);
	w->source->v->keep_nodes(w->source, NODES_IF_FEW);
	while (!w->source->v->has_nodes(w->source, (struct mono){ 0 }, true))
		run_for(w, 20);
	assert_true(w->source->v->has_nodes(w->source, mono_after(mono_now(), 1), true));
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		CLEAR(other_nodes_are_followed_only_on_request),
		CLEAR(many_greetings_are_read_slowly),
		CLEAR(another_node_is_read_by_its_name),
		CLEAR(many_confirmed_peers_cause_a_list),
		CLEAR(clients_that_only_claim_to_be_nodes_cause_none),
		CLEAR(a_first_balancer_of_a_large_cluster_waits_for_no_list),
	};

	if (argc > 1)
		select_tests(argv[1], tests, ARRAY_SIZE(tests));
	(void)setenv("no_proxy", "*", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
