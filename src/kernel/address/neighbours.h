/* The kernel's table of neighbours, and its queues of packets that wait for them. */
#pragma once
#include "kernel/netlink.h"

struct gap_key;

/* Deletes the entries for the addresses of these keys, which the node has by now. Silently drops the packets that wait for them.
 * nl: a socket of NETLINK_ROUTE. */
void neighbours_forget_own(struct nl_sock *nl, const struct gap_key *keys, size_t n);

/* Lets the kernel ask for the address on a device, by ARP or neighbour discovery, unless it knows that a machine answers.
 * It sends a packet each second, at most three, and has a result within 10 s. */
void neighbour_ask(struct nl_sock *nl, int device, const struct ip *ip);
bool neighbour_answers(struct nl_sock *nl, int device, const struct ip *ip);
