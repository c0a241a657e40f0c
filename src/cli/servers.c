/* Fetches the daemon's list of servers, and finds names and addresses in it. */
#include "cli/servers.h"

#include "base/near_word.h"
#include "cli/client.h"
#include "cli/screen.h"
#include "serve/status_json.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>

#define START_MS 30000
#define RETRY_US 100000

static int fetch_once(const char *run_dir, const char *path, json_t **ret, struct err *err)
{
	json_auto_t *answer = NULL;
	const int r = client_get(run_dir, path, NULL, &answer, err);

	if (r < 0)
		return r;
	if (!member_is_true(answer, "fromFiles"))
		return err_set(err, -ENOTSUP, "sluice serves a cluster here, and knows servers only from files");
	if (!member_is_true(answer, "ready"))
		return err_set(err, -EINPROGRESS, "sluice has not read its files yet: see `sluice status`");
	*ret = TAKE(answer);
	return 0;
}

int servers_fetch(const char *run_dir, const char *service, json_t **ret, struct err *err)
{
	CLEANUP(free_p) char *path = screen_path(SERVERS_PATH, service);
	const struct mono end = mono_after(mono_now(), START_MS);
	int r;

	while ((r = fetch_once(run_dir, path, ret, err)) == -EINPROGRESS && !mono_reached(end, mono_now()))
		(void)usleep(RETRY_US);
	return r;
}

/* Family 0: it has no more. */
static struct ip address_at(const json_t *server, size_t i)
{
	const char *text = json_string_value(json_array_get(json_object_get(server, "addresses"), i));
	struct ip ip;

	if (!text || ip_parse(text, &ip) < 0)
		return (struct ip){ 0 };
	return ip;
}

static bool is_called(const json_t *server, const char *word)
{
	struct ip wanted, own;

	if (ip_parse(word, &wanted) < 0)
		return *word && strcmp(member_text(server, "name"), word) == 0;
	for (size_t i = 0; (own = address_at(server, i)).family; i++)
		if (ip_equal(&own, &wanted))
			return true;
	return false;
}

const json_t *servers_find(const json_t *answer, const char *word)
{
	const json_t *server;
	size_t i;

	json_array_foreach(json_object_get(answer, "servers"), i, server)
		if (is_called(server, word))
			return server;
	return NULL;
}

const char *servers_near_name(const json_t *answer, const char *word)
{
	const char *nearest = NULL;
	const json_t *server;
	size_t i;

	json_array_foreach(json_object_get(answer, "servers"), i, server) {
		const char *name = member_text(server, "name");

		if (!*name || !word_is_near(word, name))
			continue;
		if (!nearest || word_distance(word, name) < word_distance(word, nearest))
			nearest = name;
	}
	return nearest;
}

int server_to_backend(const json_t *server, struct backend *ret, struct err *err)
{
	const char *name = json_string_value(json_object_get(server, "name"));
	char one[IP_TEXT], other[IP_TEXT];

	for (size_t i = 1; address_at(server, i).family; i++) {
		const struct ip before = address_at(server, i - 1), ip = address_at(server, i);

		if (before.family == ip.family)
			return err_set(err, -EINVAL, "%s names both %s and %s: give each of them a name of its own",
				       member_text(server, "name"), ip_format(&before, one), ip_format(&ip, other));
	}
	*ret = (struct backend){ .at.ip = address_at(server, 0), .twin = address_at(server, 1), .name = name };
	return 0;
}
