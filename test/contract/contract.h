/* Tests of the kernel interface that both the real kernel and the fake one must pass. */
#pragma once
#include "fake/fake_kernel.h"
#include "kernel/kernel.h"

/* What a test works with: a kernel without any objects. hand_…() changes it like another program. */
struct contract {
	struct kernel *k;
	struct wire *wire;        /* for tests with clients */
	struct fake_kernel *fake; /* NULL: the real kernel, in the test's own network namespace */
	struct traffic *traffic;  /* real kernel only, for tests with clients; the test then runs in the node's namespace */
	struct text failure;      /* empty: no failure so far */
};
struct contract_test {
	const char *name;
	void (*run)(struct contract *c);
	bool clients;             /* needs clients and servers, see below */
};
#define CONTRACT_TEST(fn) { #fn, fn, false }
#define CONTRACT_TEST_CLIENTS(fn) { #fn, fn, true }

/* Tables of tests; the last entry has a NULL name. */
extern const struct contract_test contract_ipvs[], contract_net[], contract_bind[], contract_rounds[], contract_flows[];
extern const struct contract_test contract_wire[], contract_sessions[];

void contract_fail(struct contract *c, const char *file, int line, const char *fmt, ...) PRINTF(4, 5);
/* Ends the test as failed if the condition is false. */
#define CHECK(c, cond)                                                     \
	do {                                                               \
		if (!(cond)) {                                             \
			contract_fail((c), __FILE__, __LINE__, "%s", #cond);\
			return;                                            \
		}                                                          \
	} while (0)
#define CHECK_INT(c, is, want)                                                                             \
	do {                                                                                               \
		long long is_ = (is), want_ = (want);                                                      \
		if (is_ != want_) {                                                                        \
			contract_fail((c), __FILE__, __LINE__, "%s is %lld, not %lld", #is, is_, want_);   \
			return;                                                                            \
		}                                                                                          \
	} while (0)

/* These take short texts; an invalid one ends the program. */
struct vs_key vs_of(const char *text);
struct rs_key rs_of(const char *text);
struct ip ip_of(const char *text);
struct rs_key rs_nth(unsigned n); /* 10.1.x.y:8080, n < 65536 */
struct op op_vs(enum op_kind kind, const char *vs);
struct op op_rs(enum op_kind kind, const char *vs, const char *rs, int32_t weight);
struct op op_ip(enum op_kind kind, const char *ip);
int do_op(struct contract *c, struct op op);
int do_vs(struct contract *c, enum op_kind kind, const char *vs);
int do_rs(struct contract *c, enum op_kind kind, const char *vs, const char *rs, int32_t weight);
int do_ip(struct contract *c, enum op_kind kind, const char *ip);

/* Read one fact from the kernel. -1 as a count or weight: missing; -2: the list failed or has it
 * twice. */
int seen_weight(struct contract *c, const char *vs, const char *rs);
int seen_rss(struct contract *c, const char *vs, size_t *ret_n);          /* returns list_rs's code */
bool seen_vs(struct contract *c, const char *vs, struct vs_attrs *ret);   /* ret may be NULL */
bool seen_addr(struct contract *c, const char *ip);
size_t seen_addrs(struct contract *c);
struct reading {
	bool intact, guarded, served, pinged;
	size_t n_guarded, n_served, n_pinged;
};
struct reading seen_filter(struct contract *c, const char *ip, const char *vs); /* is ip guarded and pinged, is vs served? */

/* Changes by another program. If one fails, the test program ends. */
void hand_vs_add(struct contract *c, const char *vs, const char *sched);
void hand_vs_del(struct contract *c, const char *vs);
void hand_vs_flush(struct contract *c);
void hand_rs_add(struct contract *c, const char *vs, const char *rs, int32_t weight);
void hand_rs_set(struct contract *c, const char *vs, const char *rs, int32_t weight);
void hand_rs_del(struct contract *c, const char *vs, const char *rs);
void hand_fwmark_add(struct contract *c, unsigned mark);
void hand_addr_add(struct contract *c, const char *ip);
void hand_addr_del(struct contract *c, const char *ip);
void hand_route_del(struct contract *c, const char *ip); /* deletes the route that makes it local */
void hand_addr_flush(struct contract *c);
void hand_device_del(struct contract *c);
void hand_stray_add(struct contract *c, const char *ip); /* on a renamed device of sluice */
void hand_filter_flush(struct contract *c);
void hand_filter_damage(struct contract *c);
void hand_unguard(struct contract *c, const char *ip);
uint32_t hand_generation(struct contract *c); /* a number that differs after every change of the filter */

/* For tests with clients. A client is "198.51.100.90:PORT" or "[2001:db8:3::90]:PORT" and
 * reaches virtual servers in 203.0.113.0/24 and 2001:db8:2::/64. Real servers are at
 * 192.0.2.11…13 and 2001:db8:1::11…13. Ports 8080/TCP and 5353/UDP answer and close when the
 * client does; port 8081/TCP of the first one accepts and never closes. Sysctls are set as
 * sluice sets them. */
struct traffic *traffic_new(void);                                       /* moves the calling thread to the node; owned: traffic_free() */
void traffic_free(struct traffic *t);                                    /* NULL is fine; the servers run until the process ends */
void hand_connect(struct contract *c, const char *client, const char *vs);      /* must be served */
void hand_connect_mute(struct contract *c, const char *client, const char *vs); /* served by a server that sends nothing */
void hand_connect_past(struct contract *c, const char *client, const char *rs); /* without IPVS (real kernel only) */
void hand_datagram(struct contract *c, const char *client, const char *vs);     /* must be answered; the client's port may change */
void hand_half_close(struct contract *c, const char *client);
void hand_close(struct contract *c, const char *client);
void hand_reset(struct contract *c, const char *client);
void hand_send(struct contract *c, const char *client);        /* one byte */
void hand_silence(struct contract *c, const char *rs, bool silent); /* the first server drops all TCP */
void hand_deafen(struct contract *c, const char *client);      /* the clients' firewall drops prompts */
void hand_remove_client(struct contract *c, const char *client); /* conntrack is flushed, and the client gets a blackhole route */
bool hand_was_reset(struct contract *c, const char *client);
void hand_wait(struct contract *c, int ms);
void hand_short_idle(struct contract *c); /* IPVS soon forgets idle connections that are made from now on… */
void hand_wait_idle(struct contract *c);  /* …and this waits until it has */
