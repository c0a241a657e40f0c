/* A missing right to open raw sockets is no reason not to serve. */
#include "daemon/notify_clients.h"

#include "base/log.h"
#include "kernel/linux/wire.h"
#include "options/config.h"

struct wire *notify_clients_open(const struct config *config)
{
	struct wire *wire = NULL;
	struct err err;

	if (strcmp(config->notify_clients, "on") == 0 && !config->cluster.traffic.untracked && wire_linux_open(&wire, &err) < 0)
		log_warn("%s: clients that only wait will not notice a cut (--notify-clients=off accepts that)", err.text);
	return wire;
}
