/* Chooses the servers of a roll and their order. It refuses all that can be foreseen, before the first server is touched. */
#include "cli/roll/roll.h"

#include "cli/screen.h"
#include "cli/servers.h"
#include "core/status/server_list.h"

#include <string.h>

static bool has_duty(const json_t *listed, enum server_duty duty)
{
	return strcmp(member_text(listed, "duty"), WORD_OF(SERVER_DUTIES, duty)) == 0;
}

static const char *title_of(const json_t *listed)
{
	const char *address = json_string_value(json_array_get(json_object_get(listed, "addresses"), 0));

	return *member_text(listed, "name") || !address ? member_text(listed, "name") : address;
}

static int add_server(struct roll *roll, const json_t *listed)
{
	struct roll_server server = { .listed = listed };
	struct err err;

	for (size_t i = 0; i < roll->servers.n; i++)
		if (roll->servers.v[i].listed == listed)
			return EXIT_DONE;
	if (server_to_backend(listed, &server.backend, &err) < 0)
		return say_failed(&err);
	if (member_is_true(listed, "mayHaveTwin"))
		return roll_stop(
			EXIT_FAILED,
			"%s may also serve at an address of the other IP family. Give the servers of all Services names, "
			"so that sluice knows which addresses belong together: see \"Names\" in docs/manifests.md",
			title_of(listed));
	server.backend.name = title_of(listed);
	*vec_push(&roll->servers) = server;
	return EXIT_DONE;
}

static int add_named(struct roll *roll, const char *name)
{
	const json_t *listed = servers_find(roll->list, name);
	const char *meant = listed ? NULL : servers_near_name(roll->list, name);

	if (meant)
		return roll_stop(EXIT_FAILED, "%s has no server %s: did you mean %s?", roll->service, name, meant);
	if (!listed)
		return roll_stop(EXIT_FAILED, "%s has no server %s: see `sluice status`", roll->service, name);
	if (has_duty(listed, DUTY_MAINTENANCE))
		return roll_stop(EXIT_FAILED, "%s is in maintenance, so %s does not use it: leave it out", name, roll->service);
	return add_server(roll, listed);
}

static int add_if_regular(struct roll *roll, const json_t *listed)
{
	CLEANUP(free_p) char *line = NULL;

	if (has_duty(listed, DUTY_MAINTENANCE))
		line = xfmt("%s is left out: it is in maintenance", title_of(listed));
	else if (has_duty(listed, DUTY_BACKUP))
		line = xfmt("%s is left out: a backup is restarted only if you name it", title_of(listed));
	else
		return add_server(roll, listed);
	return put_sentence(line);
}

static int choose_servers(struct roll *roll, const char *const *names, size_t n)
{
	const json_t *all = json_object_get(roll->list, "servers");
	int code = EXIT_DONE;

	if (!json_array_size(all) && say_unknown(roll->run_dir, roll->service))
		return EXIT_FAILED;
	for (size_t i = 0; i < n && code == EXIT_DONE; i++)
		code = add_named(roll, names[i]);
	for (size_t i = 0; !n && i < json_array_size(all) && code == EXIT_DONE; i++)
		code = add_if_regular(roll, json_array_get(all, i));
	if (code == EXIT_DONE && !roll->servers.n)
		return roll_stop(EXIT_FAILED, "%s has no server to restart: see `sluice status`", roll->service);
	return code;
}

static int say_must_be_named(const struct roll *roll, const struct roll_server *server, const char *outage)
{
	CLEANUP(text_fini) struct text all = { 0 };

	for (size_t i = 0; i < roll->servers.n; i++)
		text_add(&all, " %s", roll->servers.v[i].backend.name);
	return roll_stop(EXIT_FAILED, "%s: %s. Name the servers to restart, with or without it. They are:%s",
			 server->backend.name, outage, text_str(&all));
}

/* A server that is out of service goes first, so that a retry after a bad release breaks no second one. */
static int order_servers(struct roll *roll, bool named)
{
	struct roll_server *servers = roll->servers.v;
	CLEANUP(rows_fini) struct comeback rows = { 0 };
	const int code = roll_fetch_rows(roll, NULL, &rows);

	if (code != EXIT_DONE)
		return code;
	rows_probe(&rows);
	for (size_t i = 0, n_out = 0; i < roll->servers.n; i++) {
		struct roll_server server = servers[i];
		CLEANUP(free_p) char *outage = roll_outage(&server, &rows);

		if (!outage)
			continue;
		if (!named)
			return say_must_be_named(roll, &server, outage);
		server.was_out = true;
		memmove(&servers[n_out + 1], &servers[n_out], (i - n_out) * sizeof(server));
		servers[n_out++] = server;
	}
	return EXIT_DONE;
}

static bool is_testable(const struct roll *roll, const struct comeback *rows)
{
	ROWS_EACH(rows, row)
		if (row_is_for(row, roll->service) && (row->test == TEST_CHECK || row->test == TEST_PROBE))
			return true;
	return false;
}

static bool answers_directly(const struct comeback *rows)
{
	ROWS_EACH(rows, row)
		if (row->direct)
			return true;
	return false;
}

/* Sets *any_direct if it answers directly. */
static int check_server(const struct roll *roll, struct roll_server *server, bool *any_direct)
{
	const char *name = server->backend.name;
	CLEANUP(rows_fini) struct comeback rows = { 0 };
	struct vs_keys reliant = { 0 };
	int code = roll_fetch_rows(roll, &server->backend, &rows);

	if (code != EXIT_DONE)
		return code;
	if (!roll->servers.v[0].was_out) /* otherwise more servers will work when its turn comes */
		reliant = roll_reliant(roll, server, &rows);
	code = guard_may_leave(roll, server, &rows, &reliant);
	free(reliant.list.v);
	if (code != EXIT_DONE)
		return code;
	server->drained_at_ms = rows_drained_at(&rows);
	if (rows.partly_drained || (server->drained_at_ms && !server->was_out))
		return roll_stop(EXIT_FAILED,
				 "%s is drained for only one address, port or Service, and a roll would end that drain: "
				 "undrain it, or name the other servers",
				 name);
	if (!is_testable(roll, &rows))
		return roll_stop(EXIT_FAILED, "nothing would show that %s works again: give %s a health check that gets a reply",
				 name, roll->service);
	*any_direct |= answers_directly(&rows);
	return EXIT_DONE;
}

static void advise_on_direct_routing(const struct roll *roll)
{
	if (roll->reboot)
		say("warning: with direct routing, a server needs its service address after the reboot, and %s",
		    roll->watch_ms ? "only its clients can show whether it has that address" : "--watch 0 leaves that untested");
	if (!roll->graceful)
		(void)put_sentence("With direct routing, replies bypass this node, so each drain can take two minutes, "
				   "or fifteen after a reset by the server. If the command lets open connections finish, "
				   "--graceful skips that wait.");
}

int roll_plan(struct roll *roll, const char *const *names, size_t n)
{
	bool any_direct = false;
	int code = choose_servers(roll, names, n);

	if (code == EXIT_DONE)
		code = order_servers(roll, n > 0);
	for (size_t i = 0; i < roll->servers.n && code == EXIT_DONE; i++)
		code = check_server(roll, &roll->servers.v[i], &any_direct);
	if (code == EXIT_DONE && any_direct)
		advise_on_direct_routing(roll);
	return code;
}
