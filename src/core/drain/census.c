/* Judges each connection by its entry in conntrack and its row of IPVS. */
#include "core/drain/census.h"

#define QUIET_S 5       /* TCP pauses this long between retransmissions only after an outage of the same length */
#define LATE_TIMER_S 10 /* the timers of IPVS are late by up to an eighth */

struct entry {
	struct rs_key client;
	uint8_t state; /* enum census_state */
	bool active, half_closed;
	uint32_t overdue_at;  /* once there are this many reads, its row is no longer waited for */
	struct mono ended_at; /* its last packet when IPVS alone first showed it closed; MONO_NEVER */
};

void census_fini(struct census *census)
{
	struct entry *entry;

	MAP_EACH(&census->entries, entry)
		free(entry);
	map_fini(&census->entries);
	*census = (struct census){ 0 };
}

static bool has_client(const void *entry, const void *key)
{
	return rs_same(&((const struct entry *)entry)->client, key);
}

static struct entry *find_or_add(struct census *census, const struct flow *client)
{
	const struct rs_key key = { .ip = client->client, .port = client->port };
	struct entry *entry = map_find(&census->entries, &key, sizeof(key), has_client);

	if (entry)
		return entry;
	entry = xmalloc(sizeof(*entry));
	*entry = (struct entry){ key, CENSUS_UNCONFIRMED, .overdue_at = census->reads + 1, .ended_at = MONO_NEVER };
	map_add(&census->entries, &key, sizeof(key), entry);
	census->n[CENSUS_UNCONFIRMED]++;
	return entry;
}

/* A FIN may overtake lost data, and then any ACK leads to TIME_WAIT. */
static enum census_state judge_tracked(const struct flow *tracked)
{
	if (!flow_is_closed(tracked))
		return CENSUS_OPEN;
	if (tracked->state == FLOW_CLOSE || tracked->picked_up)
		return CENSUS_UNCONFIRMED;
	if (tracked->unanswered || tracked->unheard)
		return CENSUS_OPEN;
	return tracked->never_established ? CENSUS_UNPROVABLE : CENSUS_UNCONFIRMED;
}

/* If the first FIN was the server's, the client has acknowledged the whole response. If it was the client's, IPVS would have
 * deleted an idle half-closed connection from both tables. */
bool census_closed_without_row(const struct flow *tracked)
{
	if (tracked->picked_up || judge_tracked(tracked) != CENSUS_UNCONFIRMED)
		return false;
	if (tracked->state == FLOW_CLOSE)
		return true;
	return tracked->idle_s >= (tracked->client_ended ? IPVS_CLOSE_WAIT_S + LATE_TIMER_S : QUIET_S);
}

/* Without conntrack, only silence shows that no data is outstanding. TCP doubles its pause after each retransmission. */
static bool has_fallen_silent(struct entry *entry, const struct flow *row, struct mono now)
{
	const int64_t idle_ms = row->idle_s * INT64_C(1000);
	const struct mono last_packet = { now.ms > idle_ms ? now.ms - idle_ms : 0 };

	entry->ended_at = mono_min(entry->ended_at, last_packet);
	return idle_ms >= QUIET_S * INT64_C(1000) + 2 * (last_packet.ms - entry->ended_at.ms);
}

static enum census_state judge_row(struct entry *entry, const struct flow *tracked, const struct flow *row, struct mono now)
{
	if (!flow_is_closed(row) && row->state != FLOW_SYN)
		return CENSUS_OPEN_IN_IPVS;
	if (tracked && !tracked->picked_up)
		return tracked->state == FLOW_CLOSE || row->state == FLOW_TIME_WAIT ? CENSUS_CLOSED : CENSUS_OPEN_IN_IPVS;
	if (!tracked && row->state == FLOW_CLOSE) /* conntrack deletes a refused connection at once */
		return CENSUS_CLOSED;
	return has_fallen_silent(entry, row, now) ? CENSUS_CLOSED : CENSUS_UNCONFIRMED;
}

static enum census_state judge_without_row(const struct census *census, const struct entry *entry, const struct flow *tracked)
{
	if (entry->state == CENSUS_CLOSED)
		return CENSUS_CLOSED;
	if (census->reads >= entry->overdue_at && !tracked)
		return CENSUS_GONE;
	if (census->reads >= entry->overdue_at && census_closed_without_row(tracked))
		return CENSUS_CLOSED;
	return entry->state == CENSUS_OPEN_IN_IPVS ? CENSUS_OPEN_IN_IPVS : CENSUS_UNCONFIRMED;
}

/* A connection with TCP Fast Open can look like this after both ends have closed. Until the client's first ACK, conntrack
 * takes only one segment of the server for valid, and so misses its FIN (tcp_in_window()). */
static bool is_half_closed(const struct flow *tracked)
{
	return tracked->state == FLOW_CLOSE_WAIT && tracked->client_ended && !tracked->unheard && tracked->idle_s >= QUIET_S;
}

void census_note(struct census *census, const struct flow *client, const struct flow *tracked, const struct flow *row,
		 struct mono now)
{
	struct entry *entry = find_or_add(census, client);
	enum census_state state = tracked ? judge_tracked(tracked) : CENSUS_UNCONFIRMED;

	/* After a sign of life, two further reads have to miss it. A row comes from a read that is not counted yet. */
	if (row || state != CENSUS_UNCONFIRMED)
		entry->overdue_at = census->reads + (row ? 3 : 2);
	if (state == CENSUS_UNCONFIRMED)
		state = row ? judge_row(entry, tracked, row, now) : judge_without_row(census, entry, tracked);
	census->n[entry->state]--;
	census->active[entry->state] -= entry->active;
	if (tracked && state == CENSUS_OPEN)
		entry->active = tracked->state == FLOW_ESTABLISHED;
	else if (row || state != entry->state)
		entry->active = row && flow_is_active(row);
	census->half_closed -= entry->half_closed;
	entry->half_closed = tracked && is_half_closed(tracked);
	census->half_closed += entry->half_closed;
	entry->state = (uint8_t)state;
	census->n[state]++;
	census->active[state] += entry->active;
}

static bool is_worth_a_fetch(const struct census *census, const struct entry *entry)
{
	if (entry->state == CENSUS_OPEN_IN_IPVS || entry->state == CENSUS_UNCONFIRMED)
		return census->reads >= entry->overdue_at;
	return entry->state == CENSUS_OPEN || entry->state == CENSUS_UNPROVABLE;
}

bool census_next_to_fetch(const struct census *census, size_t *at, struct flow *ret_client)
{
	const struct entry *entry;

	while ((entry = map_next(&census->entries, at))) {
		if (is_worth_a_fetch(census, entry)) {
			*ret_client = (struct flow){ .client = entry->client.ip, .port = entry->client.port };
			return true;
		}
	}
	return false;
}

uint32_t census_open(const struct census *census)
{
	return census->n[CENSUS_OPEN] + census->n[CENSUS_OPEN_IN_IPVS];
}

/* On a busy server, some of the counted connections expire before any read reaches them. */
bool census_all_closed(const struct census *census, uint32_t counted)
{
	const uint32_t closed = census->n[CENSUS_CLOSED];

	return closed + census->n[CENSUS_GONE] == census->entries.n && (census->reads || closed >= counted);
}
