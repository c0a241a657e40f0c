/* Whether clients can connect to a server that is back, by the entries of IPVS. */
#include "test/unit/support/unit.h"

#include "core/health/handshakes.h"

enum place { HERE, ELSEWHERE, OTHER_PORT };
enum age { NEW, OLD, EXPIRED };

/* Each of these addresses has that many entries. */
struct group {
	const char *first_address;
	int addresses, entries;
	enum place place;
	enum handshake_stage stage;
	enum age age;
};
#define FAR(n, place, stage, age)                                   \
	{                                                           \
		"198.51.100.2", 1, n, place, HANDSHAKE_##stage, age \
	}
#define NEAR(n, place, stage, age)                               \
	{                                                        \
		"10.1.0.99", 1, n, place, HANDSHAKE_##stage, age \
	}
#define STRANGERS(n)                                           \
	{                                                      \
		"198.18.0.1", n, 1, HERE, HANDSHAKE_STUCK, NEW \
	}
#define NOISE(n, age)                                               \
	{                                                           \
		"198.19.0.1", n, 1, ELSEWHERE, HANDSHAKE_STUCK, age \
	}
#define REGULAR FAR(1, ELSEWHERE, COMPLETE, OLD)

struct row {
	const char *name;
	enum clients_verdict verdict;
	struct group groups[4];
};

static const struct row rows[] = {
	{ "an empty table", CLIENTS_NONE, { { 0 } } },
	{ "only scanners", CLIENTS_NONE, { STRANGERS(50) } },
	{ "only another port", CLIENTS_NONE, { FAR(1, OTHER_PORT, COMPLETE, NEW) } },
	{ "one handshake", CLIENTS_CONNECT, { FAR(1, HERE, COMPLETE, NEW) } },
	{ "a full accept queue", CLIENTS_CONNECT, { FAR(60, HERE, STUCK, NEW), FAR(1, HERE, COMPLETE, NEW) } },
	{ "a handshake in a flood", CLIENTS_CONNECT, { STRANGERS(200), FAR(1, HERE, COMPLETE, NEW) } },
	{ "an idle pool", CLIENTS_ELSEWHERE, { REGULAR } },
	{ "a handshake before the restart", CLIENTS_ELSEWHERE, { FAR(1, HERE, COMPLETE, OLD) } },
	{ "stuck before the repair", CLIENTS_ELSEWHERE, { REGULAR, FAR(9, HERE, STUCK, OLD), FAR(9, HERE, STUCK, EXPIRED) } },
	{ "two known connections", CLIENTS_MAY_HANG, { REGULAR, FAR(2, HERE, STUCK, NEW) } },
	{ "three known connections", CLIENTS_HANG, { REGULAR, FAR(2, HERE, STUCK, NEW), FAR(1, HERE, BEGUN, NEW) } },
	{ "the same in a flood", CLIENTS_HANG, { REGULAR, FAR(3, HERE, STUCK, NEW), NOISE(200, NEW) } },
	{ "a busy client", CLIENTS_HANG, { REGULAR, FAR(3, HERE, STUCK, NEW), FAR(1, ELSEWHERE, BEGUN, NEW) } },
	{ "a half-open monitor", CLIENTS_ELSEWHERE, { REGULAR, NEAR(30, HERE, STUCK, NEW) } },
	{ "a client that also monitors",
	  CLIENTS_ELSEWHERE,
	  { REGULAR, FAR(9, HERE, STUCK, NEW), FAR(1, ELSEWHERE, STUCK, OLD) } },
	{ "a busy client that also monitors",
	  CLIENTS_ELSEWHERE,
	  { FAR(1, ELSEWHERE, COMPLETE, NEW), FAR(9, HERE, STUCK, NEW), FAR(1, ELSEWHERE, STUCK, NEW) } },
	{ "an earlier outage elsewhere",
	  CLIENTS_HANG,
	  { FAR(1, ELSEWHERE, COMPLETE, NEW), FAR(3, HERE, STUCK, NEW), FAR(5, ELSEWHERE, STUCK, OLD) } },
	{ "four strangers", CLIENTS_ELSEWHERE, { REGULAR, STRANGERS(4) } },
	{ "five strangers", CLIENTS_HANG, { REGULAR, STRANGERS(5) } },
	{ "strangers within the noise", CLIENTS_ELSEWHERE, { REGULAR, STRANGERS(10), NOISE(3, OLD) } },
	{ "strangers above the noise", CLIENTS_HANG, { REGULAR, STRANGERS(11), NOISE(3, OLD) } },
	{ "noise that IPVS has forgotten", CLIENTS_ELSEWHERE, { REGULAR, STRANGERS(10), NOISE(3, EXPIRED) } },
	{ "a neighbour alone", CLIENTS_CONNECT, { REGULAR, NEAR(1, HERE, COMPLETE, NEW) } },
	{ "no default route", CLIENTS_HANG, { REGULAR, NEAR(9, HERE, COMPLETE, NEW), FAR(3, HERE, STUCK, NEW) } },
	{ "a neighbour hangs", CLIENTS_HANG, { NEAR(1, ELSEWHERE, COMPLETE, NEW), NEAR(3, HERE, STUCK, NEW) } },
};

/* Adds each entry twice, as a table that changes may show it. */
static void add(struct handshakes *sample, struct handshake entry)
{
	*vec_push(&sample->list) = entry;
	*vec_push(&sample->list) = entry;
}

static struct clients_judgement judge(const struct group *groups, bool direct)
{
	CLEANUP(handshakes_fini) struct handshakes before = { 0 }, now = { 0 };
	const struct handshake_query query = { &before, &now, vs_of("10.96.0.10:80/tcp"), rs_of("10.1.0.5:80"), direct };
	uint16_t port = 60000;

	for (const struct group *g = groups; g->first_address; g++) {
		for (int i = 0; i < g->addresses * g->entries; i++) {
			struct handshake entry = { query.vs, ip_of(g->first_address), port--, query.rs, .stage = g->stage };

			entry.client.bytes[3] += i % g->addresses;
			if (g->place == ELSEWHERE)
				entry.rs = rs_of("10.1.0.6:80");
			if (g->place == OTHER_PORT)
				entry.vs.port = 443;
			if (g->age != NEW)
				add(&before, entry);
			if (g->age != EXPIRED)
				add(&now, entry);
		}
	}
	handshakes_sort(&before);
	handshakes_sort(&now);
	return handshakes_judge(&query);
}

static void each_row_has_its_verdict(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const enum clients_verdict direct = judge(rows[i].groups, true).verdict,
					   nat = judge(rows[i].groups, false).verdict;

		if (direct != rows[i].verdict || nat != rows[i].verdict)
			fail_msg("%s: verdicts %d and %d, not %d", rows[i].name, direct, nat, rows[i].verdict);
	}
}

static void a_reset_proves_nothing_with_nat(void **state)
{
	const struct group groups[] = { FAR(5, HERE, RESET, NEW), { 0 } };

	assert_int_equal(judge(groups, true).verdict, CLIENTS_CONNECT);
	assert_int_equal(judge(groups, false).verdict, CLIENTS_ELSEWHERE);
}

static void a_single_address_is_named(void **state)
{
	const struct group one[] = { REGULAR, FAR(3, HERE, STUCK, NEW), STRANGERS(1), { 0 } };
	const struct group many[] = { REGULAR, FAR(3, HERE, STUCK, NEW), STRANGERS(9), { 0 } };
	const struct ip named = judge(one, true).only, far = ip_of("198.51.100.2");

	assert_true(ip_equal(&named, &far));
	assert_int_equal(judge(many, true).only.family, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_row_has_its_verdict),
		cmocka_unit_test(a_reset_proves_nothing_with_nat),
		cmocka_unit_test(a_single_address_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
