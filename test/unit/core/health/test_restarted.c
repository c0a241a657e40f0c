/* Whether clients can connect to any restarted server, by the entries of IPVS. */
#include "test/unit/support/unit.h"

#include "core/health/restarted.h"

enum place { BEFORE, BEFORE_AND_NOW, UNTOUCHED, RESTARTED };
enum state { OPEN, CLOSED, RESET, BEGUN, STUCK, LONG_STUCK };

/* Each of these addresses has that many entries. */
struct group {
	const char *first_address;
	int addresses, entries;
	enum place place;
	enum state state;
};
#define PROXY "198.51.100.1"
#define POOL PROXY, 1, 9, BEFORE, OPEN
#define POOLS PROXY, 9, 1, BEFORE, OPEN
#define VISITORS(n) "203.0.113.1", n, 1, BEFORE, CLOSED
#define STRANGERS(n) "198.18.0.1", n, 1, RESTARTED, STUCK
#define SCANNERS(n, place) "198.19.0.1", n, 1, place, STUCK
#define TRIES(n, state) PROXY, 1, n, RESTARTED, state
#define CHECKS(n, place) PROXY, 1, n, place, STUCK

static const struct row {
	const char *name;
	enum clients_verdict verdict;
	const char *only;
	struct group groups[4];
} rows[] = {
	{ "an empty table", CLIENTS_ELSEWHERE, NULL, { { 0 } } },
	{ "a connection elsewhere", CLIENTS_ELSEWHERE, NULL, { { PROXY, 1, 1, UNTOUCHED, OPEN } } },
	{ "two tries of a pool", CLIENTS_ELSEWHERE, NULL, { { POOL }, { TRIES(2, STUCK) } } },
	{ "three, of any age", CLIENTS_HANG, PROXY, { { POOL }, { TRIES(2, LONG_STUCK) }, { TRIES(1, BEGUN) } } },
	{ "three pools", CLIENTS_HANG, NULL, { { POOLS }, { PROXY, 3, 1, RESTARTED, STUCK } } },
	{ "one connection", CLIENTS_CONNECT, NULL, { { POOL }, { TRIES(50, STUCK) }, { TRIES(1, CLOSED) } } },
	{ "a reset", CLIENTS_CONNECT, NULL, { { POOL }, { TRIES(50, STUCK) }, { TRIES(1, RESET) } } },
	{ "a busy pool", CLIENTS_HANG, PROXY, { { POOL }, { TRIES(3, STUCK) }, { PROXY, 1, 5, UNTOUCHED, BEGUN } } },
	{ "a monitor", CLIENTS_ELSEWHERE, NULL, { { VISITORS(20) }, { TRIES(50, STUCK) } } },
	{ "half-open checks", CLIENTS_ELSEWHERE, NULL, { { POOL }, { CHECKS(10, BEFORE) }, { TRIES(27, STUCK) } } },
	{ "more than those", CLIENTS_HANG, PROXY, { { POOL }, { CHECKS(10, BEFORE_AND_NOW) }, { TRIES(28, STUCK) } } },
	{ "checks that pile up", CLIENTS_ELSEWHERE, NULL, { { POOL }, { CHECKS(10, BEFORE) }, { TRIES(50, LONG_STUCK) } } },
	{ "checks that begin", CLIENTS_ELSEWHERE, NULL, { { POOL }, { CHECKS(10, UNTOUCHED) }, { TRIES(27, STUCK) } } },
	{ "seven strangers", CLIENTS_ELSEWHERE, NULL, { { VISITORS(20) }, { STRANGERS(7) } } },
	{ "eight strangers", CLIENTS_HANG, NULL, { { VISITORS(20) }, { STRANGERS(8) } } },
	{ "scans at a quiet time", CLIENTS_ELSEWHERE, NULL, { { VISITORS(19) }, { POOLS }, { STRANGERS(99) } } },
	{ "the usual scans", CLIENTS_ELSEWHERE, NULL, { { VISITORS(20) }, { SCANNERS(2, BEFORE) }, { STRANGERS(11) } } },
	{ "more strangers", CLIENTS_HANG, NULL, { { VISITORS(20) }, { SCANNERS(2, BEFORE) }, { STRANGERS(12) } } },
	{ "a burst of scans", CLIENTS_ELSEWHERE, NULL, { { VISITORS(20) }, { SCANNERS(20, UNTOUCHED) }, { STRANGERS(40) } } },
};

static struct handshake entry_of(const struct group *g, int number, uint16_t port)
{
	static const struct handshake states[] = {
		[OPEN] = { .stage = HANDSHAKE_COMPLETE, .is_open = true },
		[CLOSED] = { .stage = HANDSHAKE_COMPLETE },
		[RESET] = { .stage = HANDSHAKE_RESET },
		[BEGUN] = { .stage = HANDSHAKE_BEGUN, .is_recent = true },
		[STUCK] = { .stage = HANDSHAKE_STUCK, .is_recent = true },
		[LONG_STUCK] = { .stage = HANDSHAKE_STUCK },
	};
	struct handshake entry = states[g->state];

	entry.vs = vs_of(port % 2 ? "10.96.0.10:80/tcp" : "10.96.0.10:443/tcp");
	entry.rs = rs_of(port % 3 ? "10.1.0.5:80" : "10.1.0.6:80");
	entry.client = ip_of(g->first_address);
	entry.client.bytes[3] += number % g->addresses;
	entry.port = port;
	return entry;
}

static struct clients_judgement judge(const struct group *groups)
{
	CLEANUP(handshakes_fini) struct handshakes usual = { 0 }, now = { 0 }, restarted = { 0 };
	uint16_t port = 60000;

	for (const struct group *g = groups; g->first_address; g++) {
		for (int i = 0; i < g->addresses * g->entries; i++) {
			const struct handshake entry = entry_of(g, i, port--);

			if (g->place <= BEFORE_AND_NOW)
				*vec_push(&usual.list) = entry;
			if (g->place >= BEFORE_AND_NOW)
				*vec_push(&now.list) = entry;
			if (g->place == RESTARTED)
				*vec_push(&restarted.list) = entry;
		}
	}
	handshakes_sort(&usual);
	handshakes_sort(&now);
	handshakes_sort(&restarted);
	return restarted_judge(&(struct restarted_query){ &usual, &now, &restarted });
}

static void each_row_has_its_verdict(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		const struct clients_judgement got = judge(row->groups);
		const struct ip only = row->only ? ip_of(row->only) : (struct ip){ 0 };

		if (got.verdict != row->verdict || !ip_equal(&got.only, &only))
			fail_msg("%s: verdict %d, %s address", row->name, got.verdict, got.only.family ? "one" : "no");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_row_has_its_verdict) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
