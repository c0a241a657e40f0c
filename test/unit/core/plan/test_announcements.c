/* When a director probes for its addresses, and when it announces them. */
#include "core/plan/announcements.h"
#include "test/unit/support/unit.h"

#include <string.h>
#include <sys/socket.h>

#define MANY 100
#define CARD 2

static const struct mac own = { { 2, 0, 0, 0, 0, 1 } }, other = { { 2, 0, 0, 0, 0, 2 } };

struct lan {
	struct announcements a;
	struct mono now;
	const struct mac *answers; /* each probe; NULL: no machine does */
	enum arp_result result;
	VEC(struct ip) probed;
	char sent[32]; /* the first packets of the last run: p or A */
	size_t n_sent, n_announced;
	struct ip highest_announced;
};

static void lan_fini(struct lan *lan)
{
	announcements_fini(&lan->a);
	free(lan->probed.v);
}

static void bind_nth(struct lan *lan, unsigned n, bool bound)
{
	announcements_set_bound(&lan->a, &(struct ip){ AF_INET, { 10, 1, (uint8_t)(n >> 8), (uint8_t)n } }, bound);
}

/* mac NULL: the card has no carrier. */
static void set_card(struct lan *lan, const struct mac *mac)
{
	struct arp_cards cards = { 0 };

	*vec_push(&cards.own) = own;
	if (mac)
		*vec_push(&cards.list) = (struct arp_card){ { { AF_INET, { 10, 1 } }, 16 }, *mac, CARD, "eth0", { 0 } };
	announcements_set_cards(&lan->a, &cards);
}

static enum arp_result record(void *ctx, enum arp_packet packet, const struct arp_card *card, const struct ip *ip)
{
	struct lan *lan = ctx;

	if (lan->n_sent < sizeof(lan->sent) - 1)
		lan->sent[lan->n_sent] = packet == ARP_ANNOUNCEMENT ? 'A' : 'p';
	lan->n_sent++;
	lan->n_announced += packet == ARP_ANNOUNCEMENT;
	if (packet != ARP_ANNOUNCEMENT)
		*vec_push(&lan->probed) = *ip;
	else if (ip_cmp(ip, &lan->highest_announced) > 0)
		lan->highest_announced = *ip;
	return lan->result;
}

static const char *run(struct lan *lan, int64_t seconds)
{
	memset(lan->sent, 0, sizeof(lan->sent));
	lan->n_sent = lan->n_announced = 0;
	for (const int64_t end = lan->now.ms + 1000 * seconds; lan->now.ms < end; lan->now.ms += 10) {
		announcements_send(&lan->a, &(struct arp_sender){ record, lan }, lan->now);
		for (size_t i = 0; lan->answers && i < lan->probed.n; i++)
			announcements_take_reply(&lan->a, CARD, &lan->probed.v[i], lan->answers, lan->now);
		lan->probed.n = 0;
	}
	return lan->sent;
}

static uint64_t rivals(struct lan *lan)
{
	CLEANUP(problems_fini) struct problems problems = { 0 };
	const struct problem_check check = problems_check(&problems, "ARP", lan->now);

	announcements_raise(&lan->a, &check);
	problems_commit(&check);
	return problems.counts[PROBLEM_ARP_RIVAL];
}

static void only_a_change_is_announced(void **state)
{
	CLEANUP(lan_fini) struct lan lan = { .answers = &own };

	set_card(&lan, &own);
	announcements_set_bound(&lan.a, &(struct ip){ AF_INET, { 10, 2, 0, 1 } }, true);
	announcements_set_bound(&lan.a, &(struct ip){ AF_INET6, { 10, 1, 0, 1 } }, true);
	assert_string_equal(run(&lan, 5), "");
	bind_nth(&lan, 1, true);
	assert_string_equal(run(&lan, 5), "pppApA");
	bind_nth(&lan, 1, true);
	set_card(&lan, &own);
	assert_false(mono_set(announcements_due(&lan.a)));
	set_card(&lan, &other);
	assert_string_equal(run(&lan, 2), "pp");
	set_card(&lan, NULL);
	assert_string_equal(run(&lan, 5), "");
	set_card(&lan, &other);
	assert_string_equal(run(&lan, 3), "pppA");
	bind_nth(&lan, 1, false);
	assert_false(mono_set(announcements_due(&lan.a)));
}

static void a_rival_is_reported_until_it_has_gone(void **state)
{
	CLEANUP(lan_fini) struct lan lan = { .answers = &other };

	bind_nth(&lan, 1, true);
	set_card(&lan, &own);
	assert_string_equal(run(&lan, 15), "ppp");
	assert_int_equal(rivals(&lan), 1);
	lan.answers = NULL;
	assert_string_equal(run(&lan, 2), "pp");
	lan.answers = &other; /* two probes were lost */
	assert_string_equal(run(&lan, 4), "p");
	assert_false(lan.a.rivals_changed);
	lan.answers = NULL;
	assert_null(strchr(run(&lan, 25), 'A'));
	lan.answers = &other; /* its link was down */
	assert_string_equal(run(&lan, 3), "p");
	lan.answers = NULL;
	assert_null(strchr(run(&lan, 30), 'A'));
	(void)run(&lan, 10);
	assert_int_equal(lan.n_announced, 2);
	assert_true(lan.a.rivals_changed);
	assert_int_equal(rivals(&lan), 0);
}

static void two_cards_in_one_network_send_nothing(void **state)
{
	CLEANUP(lan_fini) struct lan lan = { 0 };
	struct arp_cards cards = { 0 };

	for (int i = 0; i < 2; i++)
		*vec_push(&cards.list) = (struct arp_card){ .network = { { AF_INET, { 10, 1 } }, 16 }, .index = CARD + i };
	announcements_set_cards(&lan.a, &cards);
	bind_nth(&lan, 1, true);
	assert_string_equal(run(&lan, 5), "");
}

static void a_probe_that_was_not_sent_does_not_count(void **state)
{
	CLEANUP(lan_fini) struct lan lan = { .result = ARP_FAILED };

	set_card(&lan, &own);
	bind_nth(&lan, 1, true);
	assert_string_equal(run(&lan, 20), "pppp");
	lan.result = ARP_SENT;
	assert_string_equal(run(&lan, 10), "pppApA");
	lan.result = ARP_BARRED;
	bind_nth(&lan, 2, true);
	assert_string_equal(run(&lan, 20), "p");
}

static void many_addresses_do_not_flood(void **state)
{
	CLEANUP(lan_fini) struct lan lan = { .answers = &other };

	set_card(&lan, &own);
	for (unsigned i = 0; i < MANY; i++)
		bind_nth(&lan, i, true);
	for (int second = 0; second < 30; second++) {
		(void)run(&lan, 1);
		assert_in_range(lan.n_sent, 4, 5);
	}
	assert_int_equal(rivals(&lan), ARP_RIVALS_LISTED);
	lan.answers = NULL;
	(void)run(&lan, 200);
	assert_int_equal(lan.n_announced, 2 * MANY);
	assert_false(mono_set(announcements_due(&lan.a)));
}

static void no_repetition_delays_a_first_announcement(void **state)
{
	CLEANUP(lan_fini) struct lan lan = { 0 };

	set_card(&lan, &own);
	for (unsigned i = 0; i < MANY; i++)
		bind_nth(&lan, i, true);
	(void)run(&lan, 4 * MANY * ARP_TICK_MS / 1000 + 3);
	assert_int_equal(lan.highest_announced.bytes[3], MANY - 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_change_is_announced),
		cmocka_unit_test(a_rival_is_reported_until_it_has_gone),
		cmocka_unit_test(two_cards_in_one_network_send_nothing),
		cmocka_unit_test(a_probe_that_was_not_sent_does_not_count),
		cmocka_unit_test(many_addresses_do_not_flood),
		cmocka_unit_test(no_repetition_delays_a_first_announcement),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
