/* queries CLIENT SERVER CLIENT SERVER ADDRESS FIRST FLOWS RATE: sends one UDP query in each of many flows to port 53, and
 * answers it. One system call sends a whole batch, and over veth the kernel has delivered that when the call returns, so the
 * time is that of the packet path. Each batch also takes a second path, the control, so that both meet the same load on the
 * host. Prints a line for each batch: the nanoseconds for a datagram and the lost queries, and the same for the control.
 *
 *   CLIENT, SERVER   descriptors for each path: a socket of IPPROTO_RAW, and a bound one with IP_PKTINFO
 *   FIRST, FLOWS     the numbers of the flows, which give their source addresses and ports
 *   RATE             queries a second; 0: no pauses */
#include <arpa/inet.h>
#include <err.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define BATCH 100               /* so short that the host seldom interrupts one */
#define BURST 5                 /* batches between two pauses */
#define FIRST_CLIENT 0x0af50001 /* 10.245.0.1 */
#define FIRST_PORT 32768
#define PORTS_PER_CLIENT 4000

struct exchange {
	struct {
		struct iphdr ip;
		struct udphdr udp;
		char data[40];
	} query;
	struct iovec buffer;
	struct sockaddr_in client;
	_Alignas(struct cmsghdr) char asked_at[CMSG_SPACE(sizeof(struct in_pktinfo))];
};
struct path {
	int client, server;
	long took_ns, lost; /* in the last batch */
};
static struct exchange exchanges[BATCH];
static struct mmsghdr messages[BATCH];

static long now_ns(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000000L + t.tv_nsec;
}

static long send_timed(int fd, int n)
{
	const long began = now_ns();

	if (sendmmsg(fd, messages, (unsigned)n, 0) != n)
		err(1, "send");
	return now_ns() - began;
}

static long ask(int client, struct sockaddr_in *to, const long flows[BATCH])
{
	for (int i = 0; i < BATCH; i++) {
		struct exchange *e = &exchanges[i];

		e->query.ip = (struct iphdr){
			.version = 4, .ihl = 5, .id = 1, .ttl = 64, .protocol = IPPROTO_UDP, .daddr = to->sin_addr.s_addr
		};
		e->query.ip.saddr = htonl((uint32_t)(FIRST_CLIENT + flows[i] / PORTS_PER_CLIENT));
		e->query.udp = (struct udphdr){ .dest = htons(53), .len = htons(sizeof(e->query) - sizeof(e->query.ip)) };
		e->query.udp.source = htons((uint16_t)(FIRST_PORT + flows[i] % PORTS_PER_CLIENT));
		e->buffer = (struct iovec){ &e->query, sizeof(e->query) };
		messages[i].msg_hdr =
			(struct msghdr){ .msg_name = to, .msg_namelen = sizeof(*to), .msg_iov = &e->buffer, .msg_iovlen = 1 };
	}
	return send_timed(client, BATCH);
}

/* Afterwards, the messages are the answers. */
static int receive(int server)
{
	int n;

	for (int i = 0; i < BATCH; i++) {
		messages[i].msg_hdr.msg_name = &exchanges[i].client;
		messages[i].msg_hdr.msg_control = exchanges[i].asked_at;
		messages[i].msg_hdr.msg_controllen = sizeof(exchanges[i].asked_at);
	}
	n = recvmmsg(server, messages, BATCH, MSG_DONTWAIT, NULL);
	return n < 0 ? 0 : n;
}

/* In another order each time, or the processor would foresee the kernel's memory accesses. */
static long *shuffled(long first, long n)
{
	long *flows = calloc((size_t)n, sizeof(*flows));

	if (!flows)
		err(1, "%ld flows", n);
	srand48(getpid());
	for (long i = 0; i < n; i++) {
		const long other = lrand48() % (i + 1);

		flows[i] = flows[other];
		flows[other] = first + i;
	}
	return flows;
}

static void measure(struct path *path, struct sockaddr_in *to, const long flows[BATCH])
{
	const long asking = ask(path->client, to, flows);
	const int n = receive(path->server);

	path->took_ns = (asking + send_timed(path->server, n)) / (BATCH + n);
	path->lost = BATCH - n;
}

static void run(struct path paths[2], struct sockaddr_in *to, long first, long batches, long rate)
{
	long *flows = shuffled(first, batches * BATCH);
	const long began = now_ns();

	for (long b = 0; b < batches; b++) {
		long early_us;

		for (long i = 0; i < 2; i++) /* they take turns to go first, when the caches are cold */
			measure(&paths[(b + i) % 2], to, flows + b * BATCH);
		printf("%ld %ld %ld %ld\n", paths[0].took_ns, paths[0].lost, paths[1].took_ns, paths[1].lost);
		early_us = rate ? (b + 1) * BATCH * 1000000 / rate - (now_ns() - began) / 1000 : 0;
		if (early_us > 0 && (b + 1) % BURST == 0)
			(void)usleep((useconds_t)early_us);
	}
	free(flows);
}

static int number(const char *text)
{
	return (int)strtol(text, NULL, 10);
}

int main(int argc, char **argv)
{
	struct sockaddr_in to = { .sin_family = AF_INET };
	struct path paths[2];

	if (argc != 9 || inet_pton(AF_INET, argv[5], &to.sin_addr) != 1 || number(argv[7]) < BATCH)
		errx(2, "usage: queries CLIENT SERVER CLIENT SERVER ADDRESS FIRST FLOWS RATE, with %d flows or more", BATCH);
	for (int i = 0; i < 2; i++)
		paths[i] = (struct path){ .client = number(argv[1 + 2 * i]), .server = number(argv[2 + 2 * i]) };
	run(paths, &to, number(argv[6]), number(argv[7]) / BATCH, number(argv[8]));
	return 0;
}
