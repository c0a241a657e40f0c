/* Checks 40 backends at once, as many as sluice begins to check in 20 ms if it has 10,000. */
#include "calls.h"

#include "base/mono.h"

#include <err.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>

#define AT_ONCE 40
#define PAUSE_MS 20

static void begin(int fd)
{
	static uint32_t to = 0x0a010000;
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_port = htons(80), .sin_addr.s_addr = htonl(to++) };

	(void)connect(fd, (struct sockaddr *)&at, sizeof(at));
}

static void ask(int fd)
{
	static const char request[] = "GET /healthz HTTP/1.1\r\nHost: 10.0.0.1:80\r\nUser-Agent: sluice\r\nAccept: */*\r\n"
				      "Connection: close\r\n\r\n";

	if (send(fd, request, sizeof(request) - 1, MSG_NOSIGNAL) < 0)
		err(1, "send");
}

/* True: the check on this socket has ended. */
static bool go_on(enum check_kind kind, int fd, uint32_t events)
{
	const struct sockaddr none = { .sa_family = AF_UNSPEC };
	char answer[4096];

	if (events & EPOLLHUP)
		return false; /* of the check before */
	if (kind == CHECK_HTTP && !(events & EPOLLIN)) {
		ask(fd);
		return false;
	}
	if (kind == CHECK_HTTP && recv(fd, answer, sizeof(answer), MSG_PEEK) < 0)
		err(1, "recv");
	(void)connect(fd, &none, sizeof(none));
	return true;
}

static void check(enum check_kind kind, int epoll, const int fds[AT_ONCE])
{
	const struct timespec pause = { 0, PAUSE_MS * 1000000 };
	struct epoll_event events[AT_ONCE];

	for (int i = 0; i < AT_ONCE; i++)
		begin(fds[i]);
	for (int n = AT_ONCE; n;) {
		int got;

		(void)nanosleep(&pause, NULL);
		got = epoll_wait(epoll, events, AT_ONCE, 0);
		for (int i = 0; i < got; i++)
			n -= go_on(kind, events[i].data.fd, events[i].events);
	}
}

int64_t calls_cpu_us(enum check_kind kind, int n)
{
	int epoll = epoll_create1(EPOLL_CLOEXEC), fds[AT_ONCE];
	int64_t began_us;

	for (int i = 0; i < AT_ONCE; i++) {
		struct epoll_event event = { .events = EPOLLIN | EPOLLOUT | EPOLLET };

		event.data.fd = fds[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
		if (fds[i] < 0 || epoll_ctl(epoll, EPOLL_CTL_ADD, fds[i], &event) < 0)
			err(1, "socket");
	}
	began_us = mono_cpu_us();
	for (int done = 0; done < n; done += AT_ONCE)
		check(kind, epoll, fds);
	began_us = mono_cpu_us() - began_us;
	for (int i = 0; i < AT_ONCE; i++)
		(void)close(fds[i]);
	(void)close(epoll);
	return began_us;
}
