/* routine_server NAME ADDRESS...: replies as talk.h says, at the TCP ports 80 and 81, and at the UDP port 5000 of each address.
 * Port 8080 is for health checks. SIGUSR1 closes that port, and SIGUSR2 opens it again. */
#include "vm/routine/talk.h"

#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

static char reply[BULK_BYTES];

static void serve(void *(*work)(void *), int fd)
{
	pthread_detach(start_thread(work, (void *)(intptr_t)fd));
}

static int listener(const char *port)
{
	const int fd = bound_socket(address_of("::", port), SOCK_STREAM);

	if (listen(fd, SOMAXCONN) < 0)
		err(1, "listen");
	return fd;
}

static void *reply_to_requests(void *argument)
{
	const int fd = (int)(intptr_t)argument;
	unsigned char request;

	while (recv(fd, &request, 1, 0) == 1) {
		if (request && request != BULK)
			sleep(request);
		(void)send(fd, reply, request == BULK ? BULK_BYTES : 1, MSG_NOSIGNAL);
	}
	close(fd);
	return NULL;
}

static void *accept_clients(void *argument)
{
	int fd;

	while ((fd = accept((int)(intptr_t)argument, NULL, NULL)) >= 0)
		serve(reply_to_requests, fd);
	err(1, "accept");
}

static void *accept_checks(void *argument)
{
	int fd;

	while ((fd = accept((int)(intptr_t)argument, NULL, NULL)) >= 0)
		close(fd);
	close((int)(intptr_t)argument);
	return NULL;
}

static void *reply_to_datagrams(void *argument)
{
	const int fd = (int)(intptr_t)argument;
	struct sockaddr_storage peer;
	socklen_t size = sizeof(peer);
	char datagram[2];

	while (recvfrom(fd, datagram, sizeof(datagram), 0, (struct sockaddr *)&peer, &size) >= 0) {
		datagram[0] = reply[0];
		(void)sendto(fd, datagram, sizeof(datagram), 0, (struct sockaddr *)&peer, size);
	}
	err(1, "recvfrom");
}

static void await_signal(int number)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, number);
	sigwait(&set, &number);
}

int main(int argc, char **argv)
{
	sigset_t awaited;

	if (argc < 3)
		errx(2, "usage: routine_server NAME ADDRESS...");
	sigemptyset(&awaited);
	sigaddset(&awaited, SIGUSR1);
	sigaddset(&awaited, SIGUSR2);
	sigprocmask(SIG_BLOCK, &awaited, NULL);
	memset(reply, argv[1][0], sizeof(reply));
	serve(accept_clients, listener("80"));
	serve(accept_clients, listener("81"));
	for (int i = 2; i < argc; i++)
		serve(reply_to_datagrams, bound_socket(address_of(argv[i], "5000"), SOCK_DGRAM));
	for (;;) {
		const int checked = listener("8080");

		serve(accept_checks, checked);
		await_signal(SIGUSR1);
		shutdown(checked, SHUT_RDWR);
		await_signal(SIGUSR2);
	}
}
