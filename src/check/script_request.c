/* The only input of the runner, which is root. */
#include "check/script_request.h"

#include "base/text.h"

#include <string.h>

char *script_request_format(const char *name, const struct rs_key *server)
{
	char ip[IP_TEXT];

	return xfmt("%s %s %u", name, ip_format(&server->ip, ip), server->port);
}

bool script_request_parse(const char *bytes, size_t n, struct script_request *ret)
{
	char text[SCRIPT_MESSAGE_MAX] = "", *port = text;
	struct script_request request = { 0 };
	CLEANUP(free_p) char *again = NULL;
	const char *name, *address;

	if (!n || n >= sizeof(text))
		return false;
	memcpy(text, bytes, n);
	name = strsep(&port, " ");
	address = strsep(&port, " ");
	if (!port || !script_name_valid(name, strlen(name)) || ip_parse(address, &request.server.ip) < 0)
		return false;
	memcpy(request.name, name, strlen(name) + 1);
	request.server.port = (uint16_t)strtoul(port, NULL, 10);
	again = script_request_format(name, &request.server);
	if (strlen(again) != n || memcmp(again, bytes, n) != 0)
		return false;
	*ret = request;
	return true;
}
