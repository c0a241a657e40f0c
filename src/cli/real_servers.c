/* Root reads the kernel itself, because a large table would stall the daemon. */
#include "cli/real_servers.h"

#include "cli/client.h"
#include "cli/screen.h"
#include "kernel/linux/linux.h"
#include "serve/status_json.h"

#include <jansson.h>

static void add_server(const json_t *json, struct ipvs_servers *ret)
{
	struct ipvs_server server = {
		.rs.attrs.weight = (uint16_t)member_number(json, "weight"),
		.rs.active = (uint32_t)member_number(json, "active"),
		.rs.inactive = (uint32_t)member_number(json, "inactive"),
	};

	if (vs_parse(member_text(json, "virtualServer"), &server.vs) == 0 &&
	    rs_parse_any(member_text(json, "backend"), &server.rs.key) == 0)
		*vec_push(&ret->list) = server;
}

int real_servers_read(const char *run_dir, bool (*interrupted)(void), struct ipvs_servers *ret, struct err *err)
{
	json_auto_t *answer = NULL;
	const json_t *server;
	size_t i;
	int r;

	if (kernel_linux_net_admin())
		return survey_read_servers(ret, err);
	r = client_get(run_dir, REAL_SERVERS_PATH, interrupted, &answer, err);
	json_array_foreach(json_object_get(answer, "servers"), i, server)
		add_server(server, ret);
	return r;
}
