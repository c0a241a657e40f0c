/* The sockets for --notify-clients. */
#pragma once

struct config;
struct wire;

/* NULL: it is off, or impossible; the log says why then. owned: for reconcile_options.wire. */
struct wire *notify_clients_open(const struct config *config);
