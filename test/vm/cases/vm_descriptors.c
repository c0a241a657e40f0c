/* The whole program with 1,024 file descriptors, and more idle clients than that at each of its ports. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>

#define LIMIT 1024
#define IDLE 1100

static void set_limit(rlim_t n)
{
	need(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ n, n }) == 0, "setrlimit: %s", strerror(errno));
}

/* The socket stays open until the test ends. */
static int request(const struct world *w, uint16_t port, const char *text)
{
	const struct sockaddr_in at = {
		.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	struct pollfd client = { .fd = world_socket(w, NODE, AF_INET, SOCK_STREAM), .events = POLLOUT };

	(void)connect(client.fd, (const struct sockaddr *)&at, sizeof(at));
	if (poll(&client, 1, CHANGE_MS) != 1)
		check_fail("port %u accepts no connection", port);
	need(send(client.fd, text, strlen(text), MSG_NOSIGNAL) > 0, "port %u: %s", port, strerror(errno));
	return client.fd;
}

static long count_descriptors(const struct scene *s)
{
	CLEANUP(free_p) char *count = world_output(s->w, NODE, "ls /proc/%d/fd | wc -l", (int)s->daemon->pid);

	return strtol(count, NULL, 10);
}

static void idle_clients_stop_no_probe_and_no_change(void)
{
	static const uint16_t ports[] = { 10261, 10256, 10249 };
	struct pollfd probe = { .events = POLLIN };
	char answer[64] = "";
	struct scene *s;
	long n_open;

	set_limit(LIMIT);
	s = scene_new("");
	set_limit(LIMIT + ARRAY_SIZE(ports) * IDLE);
	for (size_t i = 0; i < ARRAY_SIZE(ports) * IDLE; i++)
		(void)request(s->w, ports[i % ARRAY_SIZE(ports)], "GET /");
	n_open = count_descriptors(s);
	need(n_open < LIMIT / 4, "sluice has %ld descriptors open", n_open);
	probe.fd = request(s->w, 10256, "GET /livez HTTP/1.0\r\n\r\n");
	await(CHANGE_MS, poll(&probe, 1, 0) == 1, "/livez is not answered");
	need(recv(probe.fd, answer, sizeof(answer) - 1, 0) > 0 && strstr(answer, " 200 "), "/livez says: %s", answer);
	scene_backends(s, 6);
	await(CHANGE_MS, table_rs(s->w, &s->vs[0], &s->first[0]).weight != 1, "the change is not applied");
	check_note("%ld descriptors were open", n_open);
}

int main(int argc, char **argv)
{
	static const struct check_test tests[] = {
		{ "idle-clients-stop-no-probe-and-no-change", idle_clients_stop_no_probe_and_no_change, 0, true },
	};

	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
