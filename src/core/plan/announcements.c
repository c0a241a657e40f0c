/* The steps of each address, and the limit on all of them together. Knows no sockets. */
#include "core/plan/announcements.h"

#include <string.h>
#include <sys/socket.h>
#include <utlist.h>

enum step { RETRY, FIRST_PROBE, SECOND_PROBE, THIRD_PROBE, FIRST_ANNOUNCEMENT, LAST_PROBE, LAST_ANNOUNCEMENT, IDLE };
_Static_assert(IDLE == ARP_STEPS, "each step has a queue");

/* A probe closely precedes each announcement, because a switch may only just have opened the port. */
static const struct {
	int64_t after_ms;
	enum arp_packet packet;
	enum step next;
} steps[ARP_STEPS] = {
	[RETRY] = { ARP_RETRY_MS, ARP_PROBE, SECOND_PROBE },          [FIRST_PROBE] = { 0, ARP_PROBE, SECOND_PROBE },
	[SECOND_PROBE] = { 1000, ARP_REQUEST, THIRD_PROBE },          [THIRD_PROBE] = { 1000, ARP_PROBE, FIRST_ANNOUNCEMENT },
	[FIRST_ANNOUNCEMENT] = { 500, ARP_ANNOUNCEMENT, LAST_PROBE }, [LAST_PROBE] = { 1500, ARP_PROBE, LAST_ANNOUNCEMENT },
	[LAST_ANNOUNCEMENT] = { 500, ARP_ANNOUNCEMENT, IDLE },
};

struct announcement {
	struct ip ip;
	struct mac rival; /* valid while it is contested */
	bool retried;     /* its steps began with RETRY */
	enum step step;   /* the next one */
	struct mono due;
	struct mono
		gone_at; /* while it is contested: when the rival counts as gone; MONO_NEVER: it has answered the last probe */
	const struct arp_card *card; /* NULL: it lies in no card's network */
	struct announcement *prev, *next;
	struct announcement *prev_contested, *next_contested; /* the first is NULL unless it is contested */
};

void arp_cards_fini(struct arp_cards *cards)
{
	free(cards->list.v);
	free(cards->own.v);
	*cards = (struct arp_cards){ 0 };
}

void announcements_fini(struct announcements *a)
{
	struct announcement *entry;

	MAP_EACH(&a->all, entry)
		free(entry);
	map_fini(&a->all);
	arp_cards_fini(&a->cards);
	*a = (struct announcements){ 0 };
}

static bool mac_equal(const struct mac *a, const struct mac *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

static bool has_ip(const void *entry, const void *ip)
{
	return ip_equal(&((const struct announcement *)entry)->ip, ip);
}

static void move_to(struct announcements *a, struct announcement *entry, enum step step, struct mono now)
{
	if (entry->step != IDLE)
		DL_DELETE(a->queues[entry->step], entry);
	entry->step = step;
	if (step == IDLE)
		return;
	entry->due = mono_after(now, steps[step].after_ms);
	DL_APPEND(a->queues[step], entry);
}

static void forget_rival(struct announcements *a, struct announcement *entry)
{
	if (!entry->prev_contested)
		return;
	DL_DELETE2(a->contested, entry, prev_contested, next_contested);
	entry->prev_contested = NULL;
	a->n_contested--;
	a->rivals_changed = true;
}

static void give_up(struct announcements *a, struct announcement *entry)
{
	move_to(a, entry, IDLE, MONO_NEVER);
	forget_rival(a, entry);
}

static void begin(struct announcements *a, struct announcement *entry)
{
	if (entry->card)
		move_to(a, entry, FIRST_PROBE, (struct mono){ 0 });
	else
		give_up(a, entry);
}

/* The one with the smallest network. NULL if two have that: with rp_filter or arp_filter, only one of them answers. */
static const struct arp_card *card_for(const struct arp_cards *cards, const struct ip *ip)
{
	const struct arp_card *best = NULL;
	bool is_tie = false;

	for (size_t i = 0; i < cards->list.n; i++) {
		const struct arp_card *card = &cards->list.v[i];

		if (!cidr_has(&card->network, ip) || (best && card->network.bits < best->network.bits))
			continue;
		is_tie = best && card->network.bits == best->network.bits;
		best = card;
	}
	return is_tie ? NULL : best;
}

void announcements_set_bound(struct announcements *a, const struct ip *ip, bool bound)
{
	struct announcement *entry = map_find(&a->all, ip, sizeof(*ip), has_ip);

	if (entry && !bound) {
		give_up(a, entry);
		map_remove(&a->all, ip, sizeof(*ip), entry);
		free(entry);
	} else if (!entry && bound && ip->family == AF_INET) {
		entry = xzalloc(sizeof(*entry));
		*entry = (struct announcement){ .ip = *ip, .step = IDLE, .card = card_for(&a->cards, ip) };
		map_add(&a->all, &entry->ip, sizeof(entry->ip), entry);
		begin(a, entry);
	}
}

void announcements_set_cards(struct announcements *a, struct arp_cards *cards)
{
	struct announcement *entry;

	MAP_EACH(&a->all, entry) {
		const struct arp_card *before = entry->card;

		entry->card = card_for(cards, &entry->ip);
		if (!before || !entry->card || before->index != entry->card->index || !mac_equal(&before->mac, &entry->card->mac))
			begin(a, entry);
	}
	arp_cards_fini(&a->cards);
	a->cards = *cards;
	*cards = (struct arp_cards){ 0 };
}

static bool is_own(const struct arp_cards *cards, const struct mac *mac)
{
	for (size_t i = 0; i < cards->own.n; i++)
		if (mac_equal(&cards->own.v[i], mac))
			return true;
	return false;
}

void announcements_take_reply(struct announcements *a, int index, const struct ip *ip, const struct mac *from, struct mono now)
{
	struct announcement *entry = map_find(&a->all, ip, sizeof(*ip), has_ip);

	if (!entry || entry->step == IDLE || entry->card->index != index || is_own(&a->cards, from))
		return;
	if (!entry->prev_contested || !mac_equal(&entry->rival, from))
		a->rivals_changed = true;
	if (!entry->prev_contested) {
		DL_APPEND2(a->contested, entry, prev_contested, next_contested);
		a->n_contested++;
	}
	entry->rival = *from;
	entry->gone_at = MONO_NEVER;
	move_to(a, entry, RETRY, now);
}

struct mono announcements_due(const struct announcements *a)
{
	struct mono due = MONO_NEVER;

	for (size_t step = 0; step < ARP_STEPS; step++)
		if (a->queues[step])
			due = mono_min(due, a->queues[step]->due);
	return mono_set(due) && due.ms < a->next_tick.ms ? a->next_tick : due;
}

/* Retries are slow. A rival that has left one address has probably left its others too. */
static void hasten_retries(struct announcements *a, const struct mac *rival, struct mono now)
{
	struct announcement *entry, *next;

	DL_FOREACH_SAFE(a->queues[RETRY], entry, next) {
		if (!entry->prev_contested || !mac_equal(&entry->rival, rival))
			continue;
		entry->gone_at = now;
		begin(a, entry);
	}
}

static void take_step(struct announcements *a, struct announcement *entry, const struct arp_sender *sender, struct mono now)
{
	const enum step step = entry->step;

	if (entry->prev_contested && !mono_set(entry->gone_at))
		entry->gone_at = mono_after(now, ARP_SILENCE_MS);
	if (step == FIRST_ANNOUNCEMENT && entry->prev_contested && !mono_reached(entry->gone_at, now)) {
		move_to(a, entry, SECOND_PROBE, now);
		return;
	}
	switch (sender->send(sender->ctx, steps[step].packet, entry->card, &entry->ip)) {
	case ARP_SENT:
		move_to(a, entry, steps[step].next, now);
		break;
	case ARP_FAILED:
		move_to(a, entry, RETRY, now);
		return;
	case ARP_BARRED:
		give_up(a, entry);
		return;
	}
	if (step == RETRY || step == FIRST_PROBE)
		entry->retried = step == RETRY;
	if (step == FIRST_ANNOUNCEMENT && entry->prev_contested) {
		forget_rival(a, entry);
		if (entry->retried)
			hasten_retries(a, &entry->rival, now);
	}
}

/* Later steps go first, so that no announcement rests on an old probe. But clients wait for the first announcement of each
 * address, so no repetition begins before those. */
void announcements_send(struct announcements *a, const struct arp_sender *sender, struct mono now)
{
	static const enum step by_urgency[ARP_STEPS] = {
		LAST_ANNOUNCEMENT, FIRST_ANNOUNCEMENT, THIRD_PROBE, SECOND_PROBE, FIRST_PROBE, LAST_PROBE, RETRY,
	};

	if (!mono_reached(announcements_due(a), now))
		return;
	a->next_tick = mono_after(now, ARP_TICK_MS);
	for (size_t i = 0; i < ARP_STEPS; i++) {
		struct announcement *entry = a->queues[by_urgency[i]];

		if (!entry || !mono_reached(entry->due, now))
			continue;
		take_step(a, entry, sender, now);
		return;
	}
}

void announcements_raise(struct announcements *a, const struct problem_check *check)
{
	const struct announcement *entry = a->contested;

	a->rivals_changed = false;
	for (size_t n = 1; entry && n <= ARP_RIVALS_LISTED; n++, entry = entry->next_contested) {
		const uint8_t *mac = entry->rival.bytes;
		const bool more = n == ARP_RIVALS_LISTED && a->n_contested > n;
		char ip[IP_TEXT];

		(void)problem_raise(check, PROBLEM_ARP_RIVAL, ip_format(&entry->ip, ip), NULL,
				    "another machine (%02x:%02x:%02x:%02x:%02x:%02x on %s) answers ARP for this address, "
				    "so sluice does not announce it%s",
				    mac[0], mac[1], mac[2], mac[3], mac[4], mac[5], entry->card->name,
				    more ? "; further addresses have the same problem" : "");
	}
}
