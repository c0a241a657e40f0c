/* The entry of one TCP connection, which is found by its client and service address. They return 0 or
 * the kernel's error. */
#pragma once
#include "core/drain/flow.h"
#include "kernel/netlink.h"

/* As in struct wire_vtbl. */
int entry_fetch(struct nl_sock *nl, struct connection *connection);
int entry_reopen(struct nl_sock *nl, const struct connection *connection);
int entry_track(struct nl_sock *nl, const struct connection *connection);
int entry_mark(struct nl_sock *nl, const struct connection *connection);
/* For IPv4 and any protocol. */
int entry_find_server(struct nl_sock *nl, const struct connection *connection, struct ip *ret);
int entry_delete(struct nl_sock *nl, const struct connection *connection);
/* From now on conntrack accepts any sequence number in it, also that of a reset. */
int entry_trust(struct nl_sock *nl, const struct connection *connection);
