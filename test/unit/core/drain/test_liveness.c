/* Which packets prove that a backend is dead. Scenarios test the marks. */
#include "core/drain/liveness.h"

#include "test/unit/support/unit.h"

#include <sys/socket.h>

/* What happens in each second. Sizes of 0: there is no such packet. */
struct story {
	const char *what;
	uint32_t sent_size, reply_size;
	int64_t keepalives_ms; /* for this long, each round sends one in vain */
	int64_t round_ms;
	uint16_t weight;
	bool untracked, dies;
};

static void add_packet(struct rs_row *row, int back, uint32_t size)
{
	row->packets[back] += size > 0;
	row->bytes[back] += size;
}

static bool dies(const struct story *story)
{
	const struct liveness_settings settings = { .limit_ms = 30000, .tests_idle = true };
	struct rs_row row = { .key.ip.family = AF_INET, .packets = { UINT32_MAX, UINT32_MAX }, .bytes = { UINT32_MAX - 99, 7 } };
	struct silence silence = { .since = MONO_NEVER };
	struct liveness l = liveness_begin(&silence, (struct mono){ 0 });

	row.attrs.weight = story->weight;
	l.untracked = story->untracked;
	for (struct mono now = { 0 }; now.ms < 600000; now.ms += 1000) {
		add_packet(&row, 0, story->sent_size);
		add_packet(&row, 1, story->reply_size);
		liveness_count(&l, &row, now);
		(void)liveness_start(&l, &settings, now);
		liveness_walked(&l, &settings, now);
		if (l.state == LIVENESS_DEAD) {
			assert_in_range(now.ms, settings.limit_ms, settings.limit_ms + 5000);
			return true;
		}
		if ((l.state != LIVENESS_TESTING && l.state != LIVENESS_SILENT) || !mono_reached(l.due, now))
			continue;
		l.prompts++;
		l.prompted_at = now;
		add_packet(&row, 1, 40);
		liveness_round(&l, &settings, now.ms < story->keepalives_ms, now, mono_after(now, story->round_ms));
	}
	return false;
}

static void what_proves_it(void **state)
{
	static const struct story stories[] = {
		{ "nothing is sent", .dies = false },
		{ "ACKs and resets need no answer", .sent_size = 52 },
		{ "data is ignored", .sent_size = 53, .untracked = true, .dies = true },
		{ "with a weight, that may be a blocked client's SYN", .sent_size = 60, .weight = 1 },
		{ "data gets replies", .sent_size = 500, .reply_size = 500 },
		{ "keepalives are ignored", .keepalives_ms = INT64_MAX, .dies = true },
		{ "none is sent after the limit", .keepalives_ms = 30000 },
		{ "sluice stalls in each round", .keepalives_ms = INT64_MAX, .round_ms = 4000 },
		{ "ICMP errors come back", .reply_size = 80, .keepalives_ms = INT64_MAX, .dies = true },
		{ "those of an old router", .reply_size = 56, .keepalives_ms = INT64_MAX, .dies = true },
		{ "or replies that no mark shows", .reply_size = 80, .keepalives_ms = INT64_MAX, .untracked = true },
		{ "a full accept queue repeats its SYN", .reply_size = 60, .keepalives_ms = INT64_MAX },
	};

	for (size_t i = 0; i < ARRAY_SIZE(stories); i++)
		if (dies(&stories[i]) != stories[i].dies)
			fail_msg("%s", stories[i].what);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(what_proves_it) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
