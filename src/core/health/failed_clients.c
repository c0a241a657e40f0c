/* A short list, from which a new client pushes the oldest. */
#include "core/health/failed_clients.h"

#include <string.h>

#define BACKOFF_MS 1000
#define BACKOFF_MAX_MS 32000

static struct ip source_of(const struct report *report)
{
	return report->masqueraded ? (struct ip){ 0 } : report->client;
}

static struct failed_client *find(struct failed_clients *clients, const struct report *report)
{
	const struct ip source = source_of(report);

	for (size_t i = 0; i < clients->n; i++)
		if (ip_equal(&clients->list[i].ip, &source))
			return &clients->list[i];
	return NULL;
}

static void drop(struct failed_clients *clients, struct failed_client *client)
{
	clients->n--;
	memmove(client, client + 1, (size_t)(clients->list + clients->n - client) * sizeof(*client));
}

struct failed_client *failed_clients_add(struct failed_clients *clients, const struct report *failure)
{
	struct failed_client *client = find(clients, failure);

	if (!client) {
		if (clients->n == FAILED_CLIENTS_MAX)
			drop(clients, clients->list);
		client = &clients->list[clients->n++];
		*client = (struct failed_client){ .ip = source_of(failure), .backoff_ms = BACKOFF_MS };
	}
	client->vs = failure->vs;
	return client;
}

/* A masqueraded client has the probes' address, so its success elsewhere says no more than theirs. */
void failed_clients_served(struct failed_clients *clients, const struct report *success, bool by_this_backend)
{
	struct failed_client *client = find(clients, success);

	if (client && by_this_backend)
		drop(clients, client);
	else if (client && client->state == CLIENT_FAILS && !success->masqueraded && vs_cmp(&client->vs, &success->vs) == 0)
		client->state = CLIENT_SERVED_ELSEWHERE;
}

void failed_clients_block(struct failed_clients *clients)
{
	for (size_t i = 0; i < clients->n; i++)
		clients->list[i].state = CLIENT_BLOCKED;
}

bool failed_clients_served_elsewhere(const struct failed_clients *clients)
{
	for (size_t i = 0; i < clients->n; i++)
		if (clients->list[i].state == CLIENT_SERVED_ELSEWHERE)
			return true;
	return false;
}

bool failed_client_take_turn(struct failed_client *client, struct mono now)
{
	if (client->state != CLIENT_SERVED_ELSEWHERE && !mono_reached(client->ignored_until, now))
		return false;
	client->ignored_until = mono_after(now, client->backoff_ms);
	if (client->backoff_ms < BACKOFF_MAX_MS)
		client->backoff_ms *= 2;
	return true;
}
