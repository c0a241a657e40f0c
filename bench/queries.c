/* queries CLIENT SERVER ADDRESS FIRST FLOWS RATE: sends one UDP query in each of many flows to port 53, and answers it.
 * Prints the median nanoseconds that a datagram takes, and how many queries were lost. One system call sends a whole batch, and
 * over veth the kernel has delivered that when the call returns, so the time is that of the packet path.
 *
 *   CLIENT, SERVER   descriptors: a socket of IPPROTO_RAW, and a bound one with IP_PKTINFO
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

#define BATCH 500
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

static int by_value(const void *a, const void *b)
{
	return (*(const long *)a > *(const long *)b) - (*(const long *)a < *(const long *)b);
}

static void run(int client, int server, struct sockaddr_in *to, long first, long batches, long rate)
{
	long *flows = shuffled(first, batches * BATCH), *took = calloc((size_t)batches, sizeof(*took)), lost = 0;
	const long began = now_ns();

	if (!took)
		err(1, "%ld batches", batches);
	for (long b = 0; b < batches; b++) {
		const long asking = ask(client, to, flows + b * BATCH);
		const int n = receive(server);
		long early_us;

		took[b] = (asking + send_timed(server, n)) / (BATCH + n);
		lost += BATCH - n;
		early_us = rate ? (b + 1) * BATCH * 1000000 / rate - (now_ns() - began) / 1000 : 0;
		if (early_us > 0)
			(void)usleep((useconds_t)early_us);
	}
	qsort(took, (size_t)batches, sizeof(*took), by_value);
	printf("%ld %ld\n", took[batches / 2], lost);
	free(took);
	free(flows);
}

static int number(const char *text)
{
	return (int)strtol(text, NULL, 10);
}

int main(int argc, char **argv)
{
	struct sockaddr_in to = { .sin_family = AF_INET };

	if (argc != 7 || inet_pton(AF_INET, argv[3], &to.sin_addr) != 1 || number(argv[5]) < BATCH)
		errx(2, "usage: queries CLIENT SERVER ADDRESS FIRST FLOWS RATE, with %d flows or more", BATCH);
	run(number(argv[1]), number(argv[2]), &to, number(argv[4]), number(argv[5]) / BATCH, number(argv[6]));
	return 0;
}
