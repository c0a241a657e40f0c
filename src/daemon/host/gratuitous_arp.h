/* Announces the addresses that a director binds: connects core/plan/announcements.h to the reconciler and the kernel. */
#pragma once
#include <uv.h>

struct gratuitous_arp;
struct reconcile;

/* Call it before the reconciler's first turn. Borrows it. owned: gratuitous_arp_close() */
struct gratuitous_arp *gratuitous_arp_open(uv_loop_t *loop, struct reconcile *reconcile);
/* These take NULL too. */
void gratuitous_arp_update(struct gratuitous_arp *g);                /* cheap: call it after each turn */
void gratuitous_arp_drift(struct gratuitous_arp *g, unsigned areas); /* as reconcile_drift() */
void gratuitous_arp_close(struct gratuitous_arp *g);                 /* the loop frees it */
