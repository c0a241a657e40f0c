/* The timer runs, and the packet socket is open, only while an address has steps left. */
#include "daemon/host/gratuitous_arp.h"

#include "base/log.h"
#include "base/timer.h"
#include "kernel/address/arp.h"
#include "kernel/kernel.h"
#include "reconcile/reconcile.h"

#include <errno.h>
#include <string.h>

#define CARDS_MS 250     /* a burst of changes of devices costs one reading */
#define REPLIES_MAX 1024 /* in one call; more than the socket holds */

/* A descriptor that the loop polls. */
struct polled {
	uv_poll_t poll;
	int fd;
};

struct gratuitous_arp {
	struct reconcile *reconcile;
	struct announcements announcements;
	uv_timer_t timer;
	struct nl_sock devices;
	struct polled *device_events; /* NULL: nothing was bound yet, or they cannot be read */
	struct polled *packets;       /* NULL: closed */
	struct mono cards_due;        /* MONO_NEVER: they are up to date */
	bool begun, warned;
};

static void warn_once(struct gratuitous_arp *g, const char *what, const char *why)
{
	if (!g->warned)
		log_warn("gratuitous ARP: %s: %s; routers may keep an old MAC address for a service address", what, why);
	g->warned = true;
}

static void free_owner(uv_handle_t *handle)
{
	free(handle);
}

/* Borrows fd. NULL: the loop refuses it. */
static struct polled *polled_open(struct gratuitous_arp *g, int fd, uv_poll_cb on_readable)
{
	struct polled *polled = xzalloc(sizeof(*polled));

	if (uv_poll_init(g->timer.loop, &polled->poll, fd) < 0) {
		free(polled);
		return NULL;
	}
	polled->fd = fd;
	polled->poll.data = g;
	(void)uv_poll_start(&polled->poll, UV_READABLE, on_readable);
	return polled;
}

static void close_packets(struct gratuitous_arp *g)
{
	struct polled *packets = TAKE(g->packets);

	if (!packets)
		return;
	uv_close((uv_handle_t *)&packets->poll, free_owner);
	close(packets->fd);
}

static void on_timer(uv_timer_t *timer);

static void settle(struct gratuitous_arp *g)
{
	const struct mono now = mono_now(), sends = announcements_due(&g->announcements);
	const struct mono due = mono_set(g->cards_due) ? g->cards_due : sends; /* send nothing with an old MAC address */

	if (g->announcements.rivals_changed) {
		const struct problem_check check = problems_check(reconcile_problems(g->reconcile), "ARP", now);

		announcements_raise(&g->announcements, &check);
		problems_commit(&check);
	}
	if (!mono_set(sends))
		close_packets(g);
	if (mono_set(due))
		timer_once(&g->timer, on_timer, due.ms - now.ms);
	else
		(void)uv_timer_stop(&g->timer);
}

static void take_replies(struct gratuitous_arp *g)
{
	struct arp_reply reply;

	for (int i = 0; g->packets && i < REPLIES_MAX && arp_receive(g->packets->fd, &reply); i++)
		announcements_take_reply(&g->announcements, reply.index, &reply.ip, &reply.mac, mono_now());
}

/* After an error of the socket, libuv stops polling. Reading clears the error. */
static void on_packets(uv_poll_t *poll, int status, int events)
{
	take_replies(poll->data);
	if (status < 0)
		(void)uv_poll_start(poll, UV_READABLE, on_packets);
	settle(poll->data);
}

static enum arp_result open_packets(struct gratuitous_arp *g)
{
	const int fd = arp_open();

	if (fd == -EPERM || fd == -EACCES || fd == -EAFNOSUPPORT) {
		warn_once(g, "open a packet socket", "it needs CAP_NET_RAW and the address family AF_PACKET");
		return ARP_BARRED;
	}
	if (fd < 0) {
		warn_once(g, "open a packet socket", strerror(-fd));
		return ARP_FAILED;
	}
	g->packets = polled_open(g, fd, on_packets);
	if (!g->packets)
		close(fd);
	return g->packets ? ARP_SENT : ARP_FAILED;
}

/* The kernel reports no change of arp_ignore, so it is read for each packet. */
static enum arp_result send_packet(void *ctx, enum arp_packet packet, const struct arp_card *card, const struct ip *ip)
{
	struct gratuitous_arp *g = ctx;
	enum arp_result opened;

	if (!arp_device_answers(card->name))
		return ARP_BARRED;
	opened = g->packets ? ARP_SENT : open_packets(g);
	if (!g->packets)
		return opened;
	return arp_send(g->packets->fd, packet, card, ip) ? ARP_SENT : ARP_FAILED;
}

static void read_cards(struct gratuitous_arp *g)
{
	struct arp_cards cards;
	struct err err;

	if (arp_cards_read(&cards, &err) < 0) {
		warn_once(g, "list the network cards", err.text);
		g->cards_due = mono_after(mono_now(), ARP_RETRY_MS);
		return;
	}
	g->cards_due = MONO_NEVER;
	announcements_set_cards(&g->announcements, &cards);
}

static void on_timer(uv_timer_t *timer)
{
	struct gratuitous_arp *g = timer->data;

	if (mono_reached(g->cards_due, mono_now()))
		read_cards(g);
	take_replies(g); /* timers run before the loop polls */
	if (!mono_set(g->cards_due))
		announcements_send(&g->announcements, &(struct arp_sender){ send_packet, g }, mono_now());
	settle(g);
}

static void read_cards_soon(struct gratuitous_arp *g)
{
	g->cards_due = mono_min(g->cards_due, mono_after(mono_now(), CARDS_MS));
	settle(g);
}

static void on_device_events(uv_poll_t *poll, int status, int events)
{
	struct gratuitous_arp *g = poll->data;

	arp_cards_drop_events(&g->devices);
	if (status < 0)
		(void)uv_poll_start(poll, UV_READABLE, on_device_events);
	read_cards_soon(g);
}

static void begin(struct gratuitous_arp *g)
{
	struct err err;

	g->begun = true;
	if (arp_cards_watch(&g->devices, &err) < 0)
		warn_once(g, "watch the network cards", err.text);
	else
		g->device_events = polled_open(g, g->devices.fd, on_device_events);
	g->cards_due = mono_now();
}

static void take_binding(void *ctx, const struct ip *ip, bool bound)
{
	struct gratuitous_arp *g = ctx;

	if (!g->begun && bound && ip->family == AF_INET)
		begin(g);
	announcements_set_bound(&g->announcements, ip, bound);
}

struct gratuitous_arp *gratuitous_arp_open(uv_loop_t *loop, struct reconcile *reconcile)
{
	struct gratuitous_arp *g = xzalloc(sizeof(*g));

	*g = (struct gratuitous_arp){ .reconcile = reconcile, .devices.fd = -1, .cards_due = MONO_NEVER };
	(void)uv_timer_init(loop, &g->timer);
	g->timer.data = g;
	reconcile_note_bindings(reconcile);
	return g;
}

void gratuitous_arp_update(struct gratuitous_arp *g)
{
	if (g && reconcile_take_bindings(g->reconcile, take_binding, g))
		settle(g);
}

void gratuitous_arp_drift(struct gratuitous_arp *g, unsigned areas)
{
	if (g && g->begun && areas & KERNEL_NODE)
		read_cards_soon(g);
}

static void on_closed(uv_handle_t *timer)
{
	free(timer->data);
}

void gratuitous_arp_close(struct gratuitous_arp *g)
{
	if (!g)
		return;
	close_packets(g);
	if (g->device_events)
		uv_close((uv_handle_t *)&g->device_events->poll, free_owner);
	nl_close(&g->devices);
	announcements_fini(&g->announcements);
	uv_close((uv_handle_t *)&g->timer, on_closed);
}
