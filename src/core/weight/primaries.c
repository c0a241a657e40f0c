/* A map by the names of Services. */
#include "core/weight/primaries.h"

#include <string.h>
#include <sys/socket.h>

static bool has_name(const void *primary, const void *name)
{
	return strcmp(((const struct primary *)primary)->service, name) == 0;
}

void primaries_fini(struct primaries *primaries)
{
	struct primary *primary;

	MAP_EACH(&primaries->services, primary)
		free(primary);
	map_fini(&primaries->services);
}

struct primary *primaries_find(const struct primaries *primaries, const char *service)
{
	return service && primaries->services.n ? map_find(&primaries->services, service, strlen(service), has_name) : NULL;
}

void primaries_set(struct primaries *primaries, const char *service, bool has_one)
{
	const size_t n = strlen(service);
	struct primary *primary = primaries_find(primaries, service);

	if (primary && !has_one) {
		map_remove(&primaries->services, service, n, primary);
		free(primary);
	} else if (!primary && has_one) {
		primary = xzalloc(sizeof(*primary) + n + 1);
		memcpy(primary->service, service, n);
		map_add(&primaries->services, service, n, primary);
	}
}

bool primary_is(const struct primary *primary, const struct rs_key *server)
{
	const struct rs_key *chosen = primary ? &primary->chosen[server->ip.family == AF_INET6] : NULL;

	return chosen && ip_equal(&chosen->ip, &server->ip) && (!chosen->port || chosen->port == server->port);
}

bool primary_is_another(const struct primary *primary, const struct rs_key *server)
{
	return primary && (primary->chosen[0].ip.family || primary->chosen[1].ip.family) && !primary_is(primary, server);
}

bool primary_has_replaced(const struct primary *primary, const struct rs_key *server)
{
	const struct ip *chosen = primary ? &primary->chosen[server->ip.family == AF_INET6].ip : NULL;

	return chosen && chosen->family && !ip_equal(chosen, &server->ip);
}
