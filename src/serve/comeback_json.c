/* Writes a backend's way back into service as JSON. */
#include "serve/comeback_json.h"

#include "serve/status_json.h"

#include <jansson.h>

static json_t *server_json(const struct comeback_rs *server)
{
	char vs[VS_TEXT], rs[RS_TEXT];
	json_t *json = json_pack("{s:s, s:s, s:s, s:s, s:s}", "service", server->service, "virtualServer",
				 vs_format(&server->vs, vs), "backend", rs_format(&server->rs, rs), "state",
				 comeback_state_word(server->state), "test", comeback_test_word(server->test));

	if (server->passed_ms >= 0)
		(void)json_object_set_new(json, "passedMsAgo", json_integer(server->passed_ms));
	if (server->answer)
		(void)json_object_set_new(json, "answer", json_string(server->answer));
	return json;
}

void comeback_text(const struct comeback *comeback, struct text *ret)
{
	json_t *servers = json_array();

	for (size_t i = 0; i < comeback->n_servers; i++)
		(void)json_array_append_new(servers, server_json(&comeback->servers[i]));
	status_add_json(ret, JSON_COMPACT,
			json_pack("{s:b, s:b, s:o}", "ready", (int)comeback->ready, "undrainable", (int)comeback->undrainable,
				  "servers", servers));
	text_add(ret, "\n");
}
