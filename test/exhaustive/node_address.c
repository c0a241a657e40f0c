/* I11 through every order of events, with the real reconciler and journal. node_address [EVENTS]
 *
 * A Service has a node port, and a load balancer at one address. That address moves to this node, to a Node object, and away. The
 * events are statements of test/scenario. No operation may bind or guard the address while a node has it, and no pass may end
 * with it bound or guarded. */
#include "scenario/play.h"

#include <stdio.h>
#include <unistd.h>

#define ADDRESS "198.51.100.1"
#define EVENTS_MAX 8

/* What is true, as bits. */
enum { ON_DEVICE = 1, IN_OWN_NODE = 2, IN_OTHER_NODE = 4, SERVICE = 8, IN_A_NODE = IN_OWN_NODE | IN_OTHER_NODE };

static const struct event {
	const char *statements[3];
	unsigned needs, sets, clears; /* it cannot happen if what it sets is true already */
} events[] = {
	{ { "service web/http 10.96.0.10:80/tcp node-port 30080 balancer " ADDRESS }, 0, SERVICE, 0 },
	{ { "service web/http 10.96.0.10:80/tcp balancer none" }, SERVICE, 0, 0 },
	{ { "remove service web" }, SERVICE, 0, SERVICE },
	{ { "foreign node-ip-add " ADDRESS }, 0, ON_DEVICE, 0 },
	{ { "foreign node-ip-del " ADDRESS }, ON_DEVICE, 0, ON_DEVICE },
	{ { "node n1 " ADDRESS }, 0, IN_OWN_NODE, 0 },
	{ { "node n2 " ADDRESS }, 0, IN_OTHER_NODE, 0 },
	{ { "foreign flush-filter" }, 0, 0, 0 },
	{ { "restart", "foreign flush-filter" }, 0, 0, 0 },
	{ { "restart", "foreign flush-filter", "unread service web" }, SERVICE, 0, 0 },
	{ { "restart", "foreign damage-filter", "foreign node-ip-add " ADDRESS }, 0, ON_DEVICE, 0 },
	{ { "restart without-journal" }, 0, 0, 0 },
};

struct run {
	struct play play;
	struct ip ip;
	unsigned facts;
};

static void say(struct run *run, const char *statement)
{
	if (statement)
		(void)play_statement(&run->play, statement);
}

static bool is_a_nodes(const struct run *run)
{
	return run->facts & (ON_DEVICE | IN_A_NODE);
}

static void before_op(void *ctx, const struct op *op, const struct vs_key *vs)
{
	struct run *run = ctx;

	if (op && (op->kind == OP_GUARD || op->kind == OP_ADDR_ADD) && ip_equal(&op->vs.ip, &run->ip) && is_a_nodes(run))
		(void)play_fail(&run->play, "I11: %s of a node's address", op_word(op->kind));
}

static void happen(struct run *run, const struct event *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(event->statements); i++)
		say(run, event->statements[i]);
	run->facts = (run->facts | event->sets) & ~event->clears;
	world_start(&run->play.w); /* a new process has to be told the Nodes again */
	say(run, run->facts & IN_OWN_NODE ? "node n1 " ADDRESS : NULL);
	say(run, run->facts & IN_OTHER_NODE ? "node n2 " ADDRESS : NULL);
}

/* Clients keep both virtual servers at the address alive. */
static void settle(struct run *run)
{
	struct fake_kernel *fake = run->play.w.fake;
	struct rs_key backend;

	world_run(&run->play.w, 200); /* one retry */
	if (is_a_nodes(run) && (fake_bound(fake, &run->ip) || fake_guarded(fake, &run->ip)))
		(void)play_fail(&run->play, "I11: a node's address stays bound or guarded");
	if (run->play.w.restless)
		(void)play_fail(&run->play, "operations do not stop");
	(void)word_rs(&run->play, "10.1.0.5:8080", &backend);
	(void)fake_counters(fake, &(struct vs_key){ .ip = run->ip, .proto = PROTO_TCP, .port = 80 }, &backend, 1, 0);
	(void)fake_counters(fake, &(struct vs_key){ .ip = run->ip, .proto = PROTO_TCP, .port = 30080 }, &backend, 1, 0);
}

static void compile_and_plan(struct run *run)
{
	(void)reconcile_turn(run->play.w.r);
	(void)reconcile_turn(run->play.w.r);
}

/* races: the last event comes between a plan and its operations. */
static bool play_order(const struct event *const *order, size_t n, bool races)
{
	const struct script script = { .path = (char[]){ "node_address" } };
	struct run run = { .play.script = &script };
	bool good;

	world_init(&run.play.w, access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp");
	(void)word_ip(&run.play, ADDRESS, &run.ip);
	fake_hook(run.play.w.fake, before_op, &run);
	say(&run, "endpoint web/http 10.1.0.5:8080");
	settle(&run);
	for (size_t i = 0; i < n; i++) {
		happen(&run, order[i]);
		if (races && i + 2 == n)
			compile_and_plan(&run);
		else
			settle(&run);
	}
	good = !run.play.failure.n;
	for (size_t i = 0; i < n && !good; i++)
		for (size_t j = 0; j < ARRAY_SIZE(order[i]->statements) && order[i]->statements[j]; j++)
			(void)printf("%zu. %s\n", i + 1, order[i]->statements[j]);
	if (!good)
		(void)printf("%s%s", text_str(&run.play.failure), text_str(&run.play.w.log));
	play_fini(&run.play);
	return good;
}

/* The order with this number. False: it cannot happen, or has no Service. */
static bool order_of(size_t number, size_t n, const struct event **ret)
{
	unsigned facts = 0, ever = 0;

	for (size_t i = 0; i < n; i++, number /= ARRAY_SIZE(events)) {
		ret[i] = &events[number % ARRAY_SIZE(events)];
		if ((ret[i]->needs & ~facts) || (ret[i]->sets & facts))
			return false;
		facts = (facts | ret[i]->sets) & ~ret[i]->clears;
		ever |= facts;
	}
	return ever & SERVICE;
}

int main(int argc, char **argv)
{
	const size_t longest = argc > 1 ? strtoul(argv[1], NULL, 10) : 4;
	const struct event *order[EVENTS_MAX];
	size_t played = 0;

	for (size_t n = 1, orders = ARRAY_SIZE(events); n <= longest && n <= EVENTS_MAX; n++, orders *= ARRAY_SIZE(events))
		for (size_t number = 0; number < orders; number++) {
			if (!order_of(number, n, order))
				continue;
			if (!play_order(order, n, false) || !play_order(order, n, true))
				return 1;
			played++;
		}
	(void)printf("%zu orders\n", played);
	return !played;
}
