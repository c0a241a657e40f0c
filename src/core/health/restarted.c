/* Counts the handshakes that hang at restarted servers, beyond those that hung in the Service anyway. */
#include "core/health/restarted.h"

#include <sys/param.h>

#define VISITORS_MIN 20 /* addresses that have come and gone. IPVS remembers them for two minutes */

/* Handshakes that wait, or addresses that have some. */
struct waiting_count {
	size_t usual;     /* recent ones, before the first return */
	size_t untouched; /* since then, at the other servers */
	size_t restarted; /* recent ones */
};

/* The entries of one address. */
struct client {
	bool has_connected, is_connected, abandons_syns;
	struct waiting_count waiting;
	size_t hanging; /* at restarted servers, of any age */
};

static size_t beyond_noise(const struct waiting_count *count)
{
	const size_t noise = STRANGERS_MIN + STRANGERS_PER_NOISE * MAX(count->usual, count->untouched);

	return count->restarted > noise ? count->restarted - noise : 0;
}

static void add_entry(const struct restarted_query *q, const struct handshake *entry, struct client *client)
{
	if (!handshake_waits(entry)) {
		client->has_connected = true;
		client->is_connected |= entry->is_open;
		return;
	}
	if (handshakes_have(q->restarted, entry)) {
		client->hanging++;
		client->waiting.restarted += entry->is_recent;
		return;
	}
	client->abandons_syns |= entry->stage == HANDSHAKE_STUCK;
	if (handshakes_have(q->usual, entry))
		client->waiting.usual += entry->is_recent;
	else
		client->waiting.untouched++;
}

/* An unknown address counts once, and only in a Service whose clients come and go: a burst of scans stops no quiet one. */
static struct hanging count_hanging(const struct restarted_query *q, const struct handshakes *entries)
{
	struct waiting_count strangers = { 0 };
	struct hanging hanging = { 0 };
	size_t visitors = 0;

	for (size_t i = 0; i < entries->list.n;) {
		const struct ip *address = &entries->list.v[i].client;
		struct client client = { 0 };

		for (; i < entries->list.n && ip_equal(&entries->list.v[i].client, address); i++)
			add_entry(q, &entries->list.v[i], &client);
		if (client.has_connected) {
			visitors += !client.is_connected;
			hanging_add(&hanging, address, client.abandons_syns ? beyond_noise(&client.waiting) : client.hanging);
		} else {
			strangers.usual += client.waiting.usual > 0;
			strangers.untouched += client.waiting.untouched > 0;
			strangers.restarted += client.waiting.restarted > 0;
		}
	}
	if (visitors >= VISITORS_MIN)
		hanging_add(&hanging, &(struct ip){ 0 }, beyond_noise(&strangers));
	return hanging;
}

/* An entry of both samples counts as it was in the first. */
static struct handshakes gather(const struct restarted_query *q)
{
	struct handshakes entries = { 0 };

	for (size_t i = 0; i < q->usual->list.n; i++)
		*vec_push(&entries.list) = q->usual->list.v[i];
	for (size_t i = 0; i < q->now->list.n; i++)
		if (!handshakes_have(q->usual, &q->now->list.v[i]))
			*vec_push(&entries.list) = q->now->list.v[i];
	handshakes_sort(&entries);
	return entries;
}

struct clients_judgement restarted_judge(const struct restarted_query *query)
{
	CLEANUP(handshakes_fini) struct handshakes entries = { 0 };
	struct hanging hanging;

	for (size_t i = 0; i < query->restarted->list.n; i++)
		if (!handshake_waits(&query->restarted->list.v[i]))
			return (struct clients_judgement){ .verdict = CLIENTS_CONNECT };
	entries = gather(query);
	hanging = count_hanging(query, &entries);
	if (hanging.n < KNOWN_MIN)
		return (struct clients_judgement){ .verdict = CLIENTS_ELSEWHERE };
	return (struct clients_judgement){ CLIENTS_HANG, hanging.only };
}
