/* What client.c and server.c share. They are in C, because the processor is emulated.
 *
 * A request over TCP is one byte: the seconds that the server waits before it replies, or BULK. The reply is the server's name,
 * which is one character. A datagram has two bytes, and returns with that name in the first. */
#pragma once
#include <err.h>
#include <netdb.h>
#include <pthread.h>
#include <sys/socket.h>

enum { BULK = 127, BULK_BYTES = 100000, STACK_BYTES = 256 * 1024 };

/* Never freed. */
static inline const struct addrinfo *address_of(const char *ip, const char *port)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;

	if (getaddrinfo(ip, port, &hints, &found) != 0)
		errx(1, "%s port %s is no address", ip, port);
	return found;
}

static inline int bound_socket(const struct addrinfo *address, int type)
{
	const int fd = socket(address->ai_family, type, 0);

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) < 0)
		err(1, "socket");
	if (bind(fd, address->ai_addr, address->ai_addrlen) < 0)
		err(1, "bind");
	return fd;
}

static inline pthread_t start_thread(void *(*work)(void *), void *argument)
{
	pthread_attr_t attributes;
	pthread_t thread;

	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	if (pthread_create(&thread, &attributes, work, argument) != 0)
		errx(1, "cannot start a thread");
	return thread;
}
