/* When a director asks the router for traffic. The scenarios bgp-*.sc have the states of real servers. */
#include "core/health/director_fitness.h"
#include "test/unit/support/unit.h"

#include <sys/socket.h>

#define MINUTE_MS 60000

/* A letter for each address. p: its checks pass. u: it serves unchecked. f: all its checks fail. m: one port passes, and one
 * fails. o: a port has no server. */
static size_t parse(const char *letters, struct address_health *ret)
{
	const size_t n = strlen(letters);

	for (size_t i = 0; i < n; i++)
		ret[i] = (struct address_health){
			.ip = { AF_INET, { 203, 0, 113, (uint8_t)(n - i) } },
			.passes = strchr("pm", letters[i]),
			.fails_check = strchr("fm", letters[i]),
			.has_outage = strchr("fmo", letters[i]),
		};
	return n;
}

/* Returns the number of addresses to ask for. */
static size_t look(struct fitness_facts facts, const char *letters, struct learning *learning, const char *wanted)
{
	struct address_health addresses[4];
	CLEANUP(free_p) char *text = NULL;
	struct director_fitness fitness;
	struct ips fit;

	facts.addresses = addresses;
	facts.n_addresses = parse(letters, addresses);
	learning_update(learning, &facts);
	fitness = fitness_judge(&facts, learning, &fit);
	text = fitness_text(&fitness);
	free(fit.list.v);
	if (!strstr(text, wanted))
		fail_msg("\"%s\" at %d s: %s", letters, (int)(facts.now.ms / 1000), text);
	assert_int_equal(fitness.state == FITNESS_FIT, strcmp(text, "this director asks for traffic") == 0);
	return fit.list.n;
}

static struct fitness_facts sound_at(int64_t seconds)
{
	return (struct fitness_facts){ .complete = true, .syncs = true, .learning_ms = MINUTE_MS, .now = { seconds * 1000 } };
}

static void servers_decide_for_each_address(void **state)
{
	static const struct {
		const char *addresses;
		size_t n_fit;
		const char *text;
	} cases[] = {
		{ "p", 1, "asks for traffic" },
		{ "um", 2, "asks for traffic" },
		{ "pf", 1, "only 1 of 2 addresses: it knows no working server behind 203.0.113.1" },
		{ "ouo", 1, "only 1 of 3 addresses: it knows no working server behind 203.0.113.1 and 1 more" },
		{ "uf", 0, "does not ask for traffic: it knows no working server" }, /* its link may be at fault */
		{ "", 0, "it has bound no service address" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct learning learning = { { 0 }, MONO_NEVER };

		assert_int_equal(look(sound_at(100), cases[i].addresses, &learning, cases[i].text), cases[i].n_fit);
	}
}

static void learning_needs_the_table_and_sync(void **state)
{
	struct learning learning = { MONO_NEVER, MONO_NEVER };
	struct fitness_facts facts = sound_at(10);

	facts.complete = false;
	assert_int_equal(look(facts, "p", &learning, "has not applied all its Services"), 0);
	assert_int_equal(look(sound_at(100), "p", &learning, "for another 60s"), 0);
	assert_int_equal(look(sound_at(159), "p", &learning, "for another 1s"), 0);
	assert_int_equal(look(sound_at(160), "p", &learning, "asks for traffic"), 1);
	facts = sound_at(200);
	facts.syncs = false;
	assert_int_equal(look(facts, "p", &learning, "connection sync does not run"), 0);
	assert_int_equal(look(sound_at(300), "p", &learning, "for another 60s"), 0);
}

static void a_fault_of_all_checks_never_shortens_learning(void **state)
{
	struct learning learning = { { 0 }, MONO_NEVER };

	assert_int_equal(look(sound_at(5), "f", &learning, "no working server"), 0);
	assert_int_equal(look(sound_at(50), "p", &learning, "for another 10s"), 0);
	assert_int_equal(look(sound_at(100), "f", &learning, "no working server"), 0);
	assert_int_equal(look(sound_at(101), "p", &learning, "for another 34s"), 0);
	assert_int_equal(look(sound_at(135), "p", &learning, "asks for traffic"), 1);
}

static void a_dead_link_restarts_only_the_first_learning(void **state)
{
	struct learning learning = { { 0 }, MONO_NEVER };
	struct fitness_facts facts = sound_at(50);

	facts.sync_is_down = true;
	assert_int_equal(look(facts, "p", &learning, "its device is down"), 0);
	assert_int_equal(look(sound_at(100), "p", &learning, "for another 60s"), 0);
	facts.now = sound_at(200).now;
	assert_int_equal(look(facts, "p", &learning, "its device is down"), 0);
	assert_int_equal(look(sound_at(201), "p", &learning, "for another 34s"), 0);
}

static void a_missing_device_is_tried_again(void **state)
{
	struct learning learning = { { 0 }, MONO_NEVER };
	struct fitness_facts facts = sound_at(100);

	facts.lacks_device = true;
	assert_int_equal(look(facts, "p", &learning, "does not ask for traffic: it cannot set up the devices"), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(servers_decide_for_each_address),
		cmocka_unit_test(learning_needs_the_table_and_sync),
		cmocka_unit_test(a_fault_of_all_checks_never_shortens_learning),
		cmocka_unit_test(a_dead_link_restarts_only_the_first_learning),
		cmocka_unit_test(a_missing_device_is_tried_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
