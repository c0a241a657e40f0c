#include "test/unit/support/unit.h"

#include "daemon/systemd.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

static int service_manager(void)
{
	struct sockaddr_un at = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), n;
	char name[64];

	n = snprintf(name, sizeof(name), "@test-notify-%d", (int)getpid());
	memcpy(at.sun_path + 1, name + 1, (size_t)n - 1);
	assert_int_equal(bind(fd, (struct sockaddr *)&at, (socklen_t)(offsetof(struct sockaddr_un, sun_path) + (size_t)n)), 0);
	assert_int_equal(setenv("NOTIFY_SOCKET", name, 1), 0);
	return fd;
}

static void words_arrive(void **state)
{
	CLEANUP(close_p) int fd = service_manager();
	char words[32] = "";

	assert_true(systemd_notify("READY=1"));
	assert_int_equal(recv(fd, words, sizeof(words) - 1, 0), 7);
	assert_string_equal(words, "READY=1");
	assert_int_equal(unsetenv("NOTIFY_SOCKET"), 0);
	assert_true(systemd_notify("READY=1"));
	assert_int_equal(recv(fd, words, sizeof(words) - 1, 0), -1);
}

static void on_enough(uv_timer_t *timer)
{
	uv_stop(timer->loop);
}

static int count_barks(const char *pid)
{
	CLEANUP(close_p) int fd = service_manager();
	char words[32] = "";
	struct systemd systemd = { 0 };
	uv_timer_t end;
	uv_loop_t loop;
	int n = 0;

	assert_int_equal(setenv("WATCHDOG_USEC", "100000", 1), 0);
	assert_int_equal(setenv("WATCHDOG_PID", pid, 1), 0);
	assert_int_equal(uv_loop_init(&loop), 0);
	systemd_init(&systemd, &loop);
	(void)uv_timer_init(&loop, &end);
	systemd_start_watchdog(&systemd);
	(void)uv_timer_start(&end, on_enough, 170, 0);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	systemd_stop(&systemd);
	uv_close((uv_handle_t *)&end, NULL);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&loop), 0);
	while (recv(fd, words, sizeof(words) - 1, 0) > 0) {
		assert_string_equal(words, "WATCHDOG=1");
		n++;
	}
	return n;
}

static void the_watchdog_hears_of_the_loop(void **state)
{
	char pid[16];

	(void)snprintf(pid, sizeof(pid), "%d", (int)getpid());
	assert_in_range(count_barks(pid), 2, 4);
	assert_int_equal(count_barks("1"), 0); /* the variable is meant for another process */
}

struct manager {
	int fd;
	bool heard;
};

/* Reads all waiting messages; stops the loop at READY=1. */
static void on_manager(uv_timer_t *timer)
{
	struct manager *manager = timer->data;
	char words[32] = "";

	while (recv(manager->fd, words, sizeof(words) - 1, 0) > 0)
		manager->heard = manager->heard || strcmp(words, "READY=1") == 0;
	if (manager->heard)
		uv_stop(timer->loop);
}

static void ready_is_said_until_it_is_taken(void **state)
{
	CLEANUP(close_p) int fd = service_manager();
	struct manager manager = { fd, false };
	struct systemd systemd = { 0 };
	uv_timer_t reads;
	uv_loop_t loop;

	while (systemd_notify("WATCHDOG=1")) /* until the socket is full */
		;
	assert_int_equal(uv_loop_init(&loop), 0);
	systemd_init(&systemd, &loop);
	(void)uv_timer_init(&loop, &reads);
	reads.data = &manager;
	systemd_starting(&systemd);
	systemd_ready(&systemd);
	(void)uv_timer_start(&reads, on_manager, 150, 50);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	assert_true(manager.heard);
	assert_false(uv_is_active((uv_handle_t *)&systemd.ready)); /* once is enough */
	systemd_ready(&systemd);
	manager.heard = false;
	on_manager(&reads);
	assert_false(manager.heard);
	systemd_stop(&systemd);
	uv_close((uv_handle_t *)&reads, NULL);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(words_arrive),
		cmocka_unit_test(ready_is_said_until_it_is_taken),
		cmocka_unit_test(the_watchdog_hears_of_the_loop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
