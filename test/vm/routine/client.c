/* routine_client ZERO END: plays the flows of its input, each in a thread, and prints a line for each when all have ended.
 * ZERO is a time of CLOCK_MONOTONIC, and all other times count from it, in seconds. flows.py explains the words.
 *
 *     input    tcp|udp SOURCE PORT ADDRESS PORT COUNT, and for each request: TIME BYTE
 *     output   OUTCOME CONNECTED ENDED LONGEST_WAIT REPLIES */
#include "vm/routine/talk.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { FLOWS_MAX = 2000, REQUESTS_MAX = 64, PATIENCE_S = 1 };
enum outcome { OK, REFUSED, UNREACHABLE, CUT, DROPPED, HUNG };
static const char *const outcome_words[] = { "ok", "refused", "unreachable", "cut", "dropped", "hung" };

struct request {
	double at;
	unsigned char byte;
};

struct flow {
	const struct addrinfo *from, *to;
	int type, fd, n_requests;
	struct request requests[REQUESTS_MAX];
	pthread_t thread;
	enum outcome outcome;
	double connected, ended, longest_wait;
	char replies[REQUESTS_MAX + 1];
};

static double zero, end;

static double now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9 - zero;
}

static void sleep_until(double at)
{
	const long long ns = (long long)((zero + at) * 1e9);

	clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){ ns / 1000000000, ns % 1000000000 }, NULL);
}

static bool is_ready(const struct flow *f, short events, double until)
{
	const double left = until - now();

	return left > 0 && poll(&(struct pollfd){ .fd = f->fd, .events = events }, 1, (int)(left * 1000)) == 1;
}

static void note_wait(struct flow *f, double since)
{
	const double waited = now() - since;

	if (waited > f->longest_wait)
		f->longest_wait = waited;
}

static enum outcome open_flow(struct flow *f)
{
	int error = 0;

	f->fd = bound_socket(f->from, f->type | SOCK_NONBLOCK);
	if (connect(f->fd, f->to->ai_addr, f->to->ai_addrlen) < 0 && errno != EINPROGRESS)
		err(1, "connect");
	if (!is_ready(f, POLLOUT, end))
		return HUNG;
	getsockopt(f->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof(error) });
	if (error == ECONNREFUSED)
		return REFUSED;
	if (error)
		return error == ECONNRESET ? CUT : UNREACHABLE;
	note_wait(f, f->requests[0].at);
	return OK;
}

/* A client that only waits learns of a cut when it sends again. */
static enum outcome explain_silence(const struct flow *f)
{
	char byte = 0;

	(void)send(f->fd, &byte, 1, MSG_NOSIGNAL);
	if (is_ready(f, POLLIN, now() + PATIENCE_S) && recv(f->fd, &byte, 1, 0) < 0 && errno == ECONNRESET)
		return DROPPED;
	return HUNG;
}

static enum outcome request_by_tcp(struct flow *f, int i)
{
	const unsigned char byte = f->requests[i].byte;
	const double due = now() + (byte == BULK ? 0 : byte);
	ssize_t missing = byte == BULK ? BULK_BYTES : 1;

	if (send(f->fd, &byte, 1, MSG_NOSIGNAL) < 0)
		return CUT;
	while (missing) {
		ssize_t n;

		if (!is_ready(f, POLLIN, end))
			return explain_silence(f);
		if (missing > 1)
			n = recv(f->fd, NULL, (size_t)missing - 1, MSG_TRUNC);
		else
			n = recv(f->fd, &f->replies[i], 1, 0);
		if (n <= 0)
			return CUT;
		missing -= n;
	}
	note_wait(f, due);
	return OK;
}

static bool exchange_datagrams(struct flow *f, int i)
{
	const double until = now() + PATIENCE_S;
	char datagram[2] = { 0, (char)i };

	if (send(f->fd, datagram, sizeof(datagram), 0) < 0) /* it has reported the ICMP error of an earlier one */
		(void)send(f->fd, datagram, sizeof(datagram), 0);
	while (is_ready(f, POLLIN, until))
		if (recv(f->fd, datagram, sizeof(datagram), 0) > 0 && datagram[1] == i) {
			f->replies[i] = datagram[0];
			return true;
		}
	return false;
}

/* Only the last datagram has to get through. It has a second try, because IPVS drops the one that ends a flow. */
static enum outcome request_by_udp(struct flow *f, int i)
{
	if (exchange_datagrams(f, i) || i < f->n_requests - 1)
		return OK;
	f->longest_wait = PATIENCE_S;
	return exchange_datagrams(f, i) ? OK : HUNG;
}

static void *play(void *flow)
{
	struct flow *f = flow;

	sleep_until(f->requests[0].at);
	f->outcome = open_flow(f);
	f->connected = now();
	for (int i = 0; i < f->n_requests && f->outcome == OK; i++) {
		sleep_until(f->requests[i].at);
		f->outcome = f->type == SOCK_DGRAM ? request_by_udp(f, i) : request_by_tcp(f, i);
	}
	f->ended = now();
	if (f->outcome == HUNG) /* or it would go on sending during the next event */
		setsockopt(f->fd, SOL_SOCKET, SO_LINGER, &(struct linger){ .l_onoff = 1 }, sizeof(struct linger));
	close(f->fd);
	return NULL;
}

static bool read_flow(struct flow *f)
{
	char protocol[4], from[48], from_port[6], to[48], to_port[6];

	if (scanf("%3s %47s %5s %47s %5s %d", protocol, from, from_port, to, to_port, &f->n_requests) != 6)
		return false;
	if (f->n_requests < 1 || f->n_requests > REQUESTS_MAX)
		errx(1, "a flow has %d requests", f->n_requests);
	for (int i = 0; i < f->n_requests; i++) {
		if (scanf("%lf %hhu", &f->requests[i].at, &f->requests[i].byte) != 2)
			errx(1, "a request is missing");
		f->replies[i] = '-';
	}
	f->type = strcmp(protocol, "udp") == 0 ? SOCK_DGRAM : SOCK_STREAM;
	f->from = address_of(from, from_port);
	f->to = address_of(to, to_port);
	return true;
}

int main(int argc, char **argv)
{
	static struct flow flows[FLOWS_MAX];
	int n = 0;

	if (argc != 3)
		errx(2, "usage: routine_client ZERO END");
	zero = strtod(argv[1], NULL);
	end = strtod(argv[2], NULL);
	for (; n < FLOWS_MAX && read_flow(&flows[n]); n++)
		flows[n].thread = start_thread(play, &flows[n]);
	for (const struct flow *f = flows; f < flows + n; f++) {
		pthread_join(f->thread, NULL);
		printf("%s %.3f %.3f %.3f %s\n", outcome_words[f->outcome], f->connected, f->ended, f->longest_wait, f->replies);
	}
	return 0;
}
