/* The rows for sluice itself. */
#include "rows.h"

#include "floor.h"
#include "world.h"

#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define REPEAT_MAX 15
#define MS 1e-6 /* of ns */

/* What one action cost. */
struct cost {
	struct tap tap;
	uint64_t cpu_ns;
};

static int by_value(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

static double median(double *values, size_t n)
{
	qsort(values, n, sizeof(*values), by_value);
	return n % 2 ? values[n / 2] : (values[n / 2 - 1] + values[n / 2]) / 2;
}

void rows_head(void)
{
	printf("%-52s %12s %12s %7s  %s\n", "", "sluice", "least", "ratio", "to reach");
}

static void row(const char *what, double ours, double least, const char *unit, const char *to_reach)
{
	printf("%-52s %9.1f %-2s %9.1f %-2s %7.2f  %s\n", what, ours, unit, least, unit, least > 0 ? ours / least : 0, to_reach);
}

static void row_alone(const char *what, double ours, const char *unit, const char *to_reach)
{
	printf("%-52s %9.1f %-2s %12s %7s  %s\n", what, ours, unit, "", "", to_reach);
}

static struct cost cost_now(const struct program *p)
{
	return (struct cost){ *p->tap, program_cpu_ns(p) };
}

static struct cost cost_since(const struct program *p, const struct cost *then)
{
	const struct cost now = cost_now(p);

	return (struct cost){ tap_since(&now.tap, &then->tap), now.cpu_ns - then->cpu_ns };
}

static uint64_t write_ns(const struct tap *tap)
{
	return tap->of[TAP_IPVS].write_ns + tap->of[TAP_ROUTE].write_ns + tap->of[TAP_FILTER].write_ns;
}

static uint64_t read_ns(const struct tap *tap)
{
	return tap->of[TAP_IPVS].read_ns + tap->of[TAP_ROUTE].read_ns + tap->of[TAP_FILTER].read_ns;
}

static uint64_t table_writes(const struct table *t)
{
	return t->services * (t->endpoints + 2); /* virtual servers, real servers, addresses */
}

void rows_warm_up(void)
{
	const struct table t = { .services = 20, .endpoints = 2, .node_ports = true, .load_balancers = true };
	struct program p;
	struct world w;

	world_new(&w);
	table_write(&t, w.manifests);
	world_sluice(&w, &p, false);
	program_settle(&p, 1000, table_writes(&t));
	program_end(&p);
	world_free(&w);
}

/* ---- cold start ---- */

enum cold { COLD_IPVS, COLD_ROUTE, COLD_FILTER, COLD_KERNEL, COLD_WALL, COLD_TURN, COLD_COUNT };

static void take_cold(const struct program *p, double ret[COLD_COUNT])
{
	for (int i = 0; i < TAP_KINDS; i++)
		ret[i] = (double)p->tap->of[i].write_ns * MS;
	ret[COLD_KERNEL] = (double)write_ns(p->tap) * MS;
	ret[COLD_WALL] = (double)(p->tap->last_write_ns - p->began_ns) * MS;
	ret[COLD_TURN] = (double)p->tap->turn_ns * MS;
}

static void take_floor(const struct tap *tap, double ret[COLD_COUNT])
{
	for (int i = 0; i < TAP_KINDS; i++)
		ret[i] = (double)tap->of[i].write_ns * MS;
	ret[COLD_KERNEL] = ret[COLD_WALL] = (double)write_ns(tap) * MS;
}

static void print_messages(const struct tap *ours, const struct tap *least)
{
	static const char *const words[] = { [TAP_IPVS] = "IPVS", [TAP_ROUTE] = "addresses", [TAP_FILTER] = "packet filter" };

	for (int i = 0; i < TAP_KINDS; i++) {
		const struct tap_count *a = &ours->of[i], *b = &least->of[i];

		printf("  messages, kB, sends: %-28s %lu, %lu, %lu; least %lu, %lu, %lu\n", words[i], a->writes, a->bytes / 1000, a->sends, b->writes,
		       b->bytes / 1000, b->sends);
	}
}

static void print_cold(double ours[][REPEAT_MAX], double least[][REPEAT_MAX], size_t n)
{
	static const struct {
		const char *what, *to_reach;
	} rows[COLD_WALL + 1] = {
		[COLD_IPVS] = { "cold start: in the kernel, IPVS", "" },
		[COLD_ROUTE] = { "cold start: in the kernel, addresses", "" },
		[COLD_FILTER] = { "cold start: in the kernel, packet filter", "1.5" },
		[COLD_KERNEL] = { "cold start: in the kernel, all", "1.3" },
		[COLD_WALL] = { "cold start: manifests to last acknowledgement", "2" },
	};

	for (int i = 0; i <= COLD_WALL; i++)
		row(rows[i].what, median(ours[i], n), median(least[i], n), "ms", rows[i].to_reach);
	row_alone("cold start: longest turn of the loop", median(ours[COLD_TURN], n), "ms", "50, natively");
}

/* On the table that is there. Only the routes that exist while sluice runs are added again (kernel/address/support.h). */
static void restart(const struct world *w, struct program *p)
{
	uint64_t least_ns;

	program_end(p);
	world_sluice(w, p, false);
	program_settle(p, 1500, 0);
	(void)floor_read(&least_ns);
	row_alone("restart on the full table: writes to IPVS", (double)p->tap->of[TAP_IPVS].writes, "", "0");
	row_alone("restart on the full table: writes to the filter", (double)p->tap->of[TAP_FILTER].writes, "", "a constant");
	row_alone("restart on the full table: writes of routes", (double)p->tap->of[TAP_ROUTE].writes, "", "1 per address");
	row("restart on the full table: reading IPVS", (double)p->tap->of[TAP_IPVS].read_ns * MS, (double)least_ns * MS, "ms", "1.5");
	row_alone("restart on the full table: reading the rest", (double)(read_ns(p->tap) - p->tap->of[TAP_IPVS].read_ns) * MS, "ms", "");
	row_alone("restart on the full table: processor, all", (double)program_cpu_ns(p) * MS, "ms", "");
}

/* In MB. There is one only for 10,000 Services. */
static const char *memory_target(const struct table *t)
{
	return t->services == 10000 ? "40" : "";
}

void rows_cold(const struct table *t, size_t repeat)
{
	static double ours[COLD_COUNT][REPEAT_MAX], least[COLD_COUNT][REPEAT_MAX];
	struct tap messages, floor = { 0 };
	long kb = 0;

	for (size_t i = 0; i < repeat && i < REPEAT_MAX; i++) {
		double got[COLD_COUNT], had[COLD_COUNT] = { 0 };
		struct program p;
		struct world w;

		world_new(&w);
		table_write(t, w.manifests);
		world_sluice(&w, &p, true);
		program_settle(&p, 1000, table_writes(t));
		take_cold(&p, got);
		messages = *p.tap;
		kb = program_memory_kb(&p);
		if (i + 1 == repeat)
			restart(&w, &p);
		program_end(&p);
		world_enter();
		floor_write(w.record, &floor);
		take_floor(&floor, had);
		for (int k = 0; k < COLD_COUNT; k++) {
			ours[k][i] = got[k];
			least[k][i] = had[k];
		}
		world_free(&w);
	}
	print_cold(ours, least, repeat);
	print_messages(&messages, &floor);
	row_alone("memory after the cold start", (double)kb / 1000, "MB", memory_target(t));
}

/* ---- changes ---- */

#define CHANGES 9
enum change { ENDPOINT_GONE, ENDPOINT_NEW, SERVICE_NEW, SERVICE_GONE, SAME_AGAIN };
#define CHANGE_KINDS (SAME_AGAIN + 1)

static void make_change(const struct table *t, const struct world *w, enum change change)
{
	const size_t last = t->services - 1;
	CLEANUP(free_p) char *extra = xfmt("%s/extra.json", w->manifests);

	switch (change) {
	case ENDPOINT_GONE:
		table_file(t, w->manifests, "last", last, t->services, 1);
		return;
	case ENDPOINT_NEW:
	case SAME_AGAIN:
		table_file(t, w->manifests, "last", last, t->services, 0);
		return;
	case SERVICE_NEW:
		table_file(t, w->manifests, "extra", t->services, t->services + 1, 0);
		return;
	case SERVICE_GONE:
		if (unlink(extra) < 0)
			err(1, "%s", extra);
		return;
	}
}

static struct cost cost_of(const struct table *t, const struct world *w, struct program *p, enum change change)
{
	struct cost before = cost_now(p);

	make_change(t, w, change);
	program_settle(p, change == SERVICE_GONE ? 1500 : 400, tap_writes(&before.tap) + (change != SAME_AGAIN));
	return cost_since(p, &before);
}

static void changes_in(const struct table *t, struct cost ret[CHANGE_KINDS])
{
	static double cpu[CHANGE_KINDS][CHANGES];
	struct program p;
	struct world w;

	world_new(&w);
	table_write(t, w.manifests);
	world_sluice(&w, &p, false);
	program_settle(&p, 1000, table_writes(t));
	for (size_t i = 0; i < CHANGES; i++)
		for (int change = 0; change < CHANGE_KINDS; change++) {
			ret[change] = cost_of(t, &w, &p, (enum change)change);
			cpu[change][i] = (double)ret[change].cpu_ns;
		}
	for (int change = 0; change < CHANGE_KINDS; change++)
		ret[change].cpu_ns = (uint64_t)median(cpu[change], CHANGES);
	program_end(&p);
	world_free(&w);
}

void rows_changes(const struct table *t)
{
	static const struct {
		const char *what, *to_reach;
	} rows[CHANGE_KINDS] = {
		[ENDPOINT_GONE] = { "one endpoint removed", "4" },
		[ENDPOINT_NEW] = { "one endpoint added", "3" },
		[SERVICE_NEW] = { "one Service added", "6 + its endpoints" },
		[SERVICE_GONE] = { "one Service removed", "6 + its endpoints" },
		[SAME_AGAIN] = { "nothing new in a manifest", "0" },
	};
	struct table small = *t;
	struct cost big[CHANGE_KINDS], little[CHANGE_KINDS];

	small.services = 100;
	changes_in(t, big);
	changes_in(&small, little);
	for (int i = 0; i < CHANGE_KINDS; i++) {
		const struct tap *tap = &big[i].tap;

		printf("%-42s messages: %2lu IPVS, %lu addresses, %2lu filter in %lu; reads %lu    %s\n", rows[i].what, tap->of[TAP_IPVS].writes,
		       tap->of[TAP_ROUTE].writes, tap->of[TAP_FILTER].writes, tap->of[TAP_FILTER].sends, tap_reads(tap), rows[i].to_reach);
		row("  processor; beside it: with 100 Services", (double)big[i].cpu_ns * MS, (double)little[i].cpu_ns * MS, "ms", "2");
	}
}

/* ---- drains ---- */

#define HELD 1000

static void must(const char *command)
{
	if (system(command) != 0)
		errx(1, "failed: %s", command);
}

/* For all backends. It accepts nothing: the kernel keeps the connections open. */
static int listen_for_all(void)
{
	const struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = htons(8080) };
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0 || bind(fd, (const struct sockaddr *)&any, sizeof(any)) < 0 || listen(fd, 2 * HELD) < 0)
		err(1, "listen");
	return fd;
}

/* A connection to Service i. */
static int hold(const struct table *t, size_t i)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons(80) };
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	uint8_t ip[4];

	table_cluster_ip(t, i, ip);
	memcpy(&to.sin_addr, ip, sizeof(ip));
	if (fd < 0 || (connect(fd, (const struct sockaddr *)&to, sizeof(to)) < 0 && errno != EINPROGRESS))
		err(1, "connection %zu", i);
	return fd;
}

/* Counts the real servers that have weight 0 and an active connection. */
static size_t count_waiting(void)
{
	FILE *f = fopen("/proc/net/ip_vs", "re");
	char line[256], weight[16], active[16];
	size_t n = 0;

	if (!f)
		err(1, "/proc/net/ip_vs");
	while (fgets(line, sizeof(line), f))
		n += sscanf(line, " -> %*s Masq %15s %15s", weight, active) == 2 && !strcmp(weight, "0") && strcmp(active, "0") != 0;
	(void)fclose(f);
	return n;
}

/* Waits until the new drains have stopped querying conntrack, and prints what their queries cost. */
static void first_queries(const struct program *p, const struct cost *before)
{
	struct cost cost = cost_since(p, before);
	uint64_t asked;

	do {
		asked = cost.tap.of[TAP_FILTER].reads;
		pause_ms(4000);
		cost = cost_since(p, before);
	} while (cost.tap.of[TAP_FILTER].reads > asked + HELD / 100);
	row_alone("1,000 drains begin: queries to conntrack", (double)cost.tap.of[TAP_FILTER].reads, "", "");
	row_alone("  their time in the kernel", (double)cost.tap.of[TAP_FILTER].read_ns * MS, "ms", "");
	row_alone("  processor, all", (double)cost.cpu_ns * MS, "ms", "");
}

void rows_drains(void)
{
	const struct table t = { .services = HELD, .endpoints = 1, .seed = 1 };
	struct cost before, cost;
	struct program p;
	struct world w;
	uint64_t began;
	int held[HELD], listener;

	world_new(&w);
	must("ip link set lo up && ip addr add 192.0.2.1/24 dev lo && ip route add local 10.0.0.0/10 dev lo");
	listener = listen_for_all();
	table_write(&t, w.manifests);
	world_sluice(&w, &p, false);
	program_settle(&p, 1000, table_writes(&t));
	for (size_t i = 0; i < HELD; i++)
		held[i] = hold(&t, i);
	pause_ms(2000);
	before = cost_now(&p);
	for (size_t from = 0; from < HELD; from += 100) {
		CLEANUP(free_p) char *name = xfmt("part-%zu", from / 100);

		table_file(&t, w.manifests, name, from, from + 100 < HELD ? from + 100 : HELD - 1, 1);
	}
	table_file(&t, w.manifests, "last", HELD - 1, HELD, 1);
	pause_ms(40000); /* after 30 s, each drain also asks whether its connections are about to expire */
	first_queries(&p, &before);
	before = cost_now(&p);
	began = now_ns();
	pause_ms(20000);
	cost = cost_since(&p, &before);
	if (count_waiting() != HELD)
		errx(1, "%zu of %d drains wait for their connections", count_waiting(), HELD);
	row_alone("1,000 drains: of a processor", 100.0 * (double)cost.cpu_ns / (double)(now_ns() - began), "%", "1");
	row_alone("1,000 drains: each is read every", (double)(now_ns() - began) * 1e-9 * HELD / (double)cost.tap.of[TAP_IPVS].reads, "s", "2");
	program_end(&p);
	world_free(&w);
	for (size_t i = 0; i < HELD; i++)
		(void)close(held[i]);
	(void)close(listener);
}

/* ---- many endpoints ---- */

/* What our own code needs to replace a fifth of them, in ms for each. */
static double replaced(size_t endpoints)
{
	struct table t = { .services = 2, .endpoints = endpoints, .seed = 1 };
	struct cost before, cost;
	struct program p;
	struct world w;

	world_new(&w);
	table_write(&t, w.manifests);
	world_sluice(&w, &p, false);
	program_settle(&p, 1000, endpoints);
	table_file(&t, w.manifests, "last", 1, 2, endpoints / 5);
	program_settle(&p, 2000, endpoints + endpoints / 5);
	before = cost_now(&p);
	table_file(&t, w.manifests, "last", 1, 2, 0);
	program_settle(&p, 2000, tap_writes(&before.tap) + endpoints / 5);
	cost = cost_since(&p, &before);
	program_end(&p);
	world_free(&w);
	return (double)(cost.cpu_ns - write_ns(&cost.tap) - read_ns(&cost.tap)) * MS / (double)(endpoints / 5);
}

void rows_one_service(void)
{
	row("1 of 5 endpoints come back, of 5,000; beside: of 500", replaced(5000) * 1000, replaced(500) * 1000, "us", "2, not 10");
}

/* ---- memory ---- */

#define FLIPPED 1000 /* Services */

static void flip(const struct table *t, const struct world *w, size_t skip)
{
	for (size_t from = 0; from < FLIPPED && from + 100 < t->services; from += 100) {
		CLEANUP(free_p) char *name = xfmt("part-%zu", from / 100);

		table_file(t, w->manifests, name, from, from + 100, skip);
	}
}

void rows_memory(const struct table *t, size_t changes)
{
	const size_t each = t->services > FLIPPED ? FLIPPED : (t->services - 1) / 100 * 100;
	struct program p;
	struct world w;
	long before, warm = 0;

	if (!each || !changes)
		return;
	world_new(&w);
	table_write(t, w.manifests);
	world_sluice(&w, &p, false);
	program_settle(&p, 1000, table_writes(t));
	before = program_memory_kb(&p);
	for (size_t done = 0; done < changes; done += each) {
		const uint64_t writes = tap_writes(p.tap);

		flip(t, &w, done / each % 2 == 0);
		program_settle(&p, 400, writes + each); /* else the drains' deletes could be taken for the next changes */
		if (done * 10 < changes)
			warm = program_memory_kb(&p);
	}
	row("memory after all changes; beside it: the first tenth", (double)program_memory_kb(&p) / 1000, (double)warm / 1000, "MB", "1.0");
	row_alone("  before them", (double)before / 1000, "MB", memory_target(t));
	program_end(&p);
	world_free(&w);
}
