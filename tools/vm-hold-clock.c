/* vm-hold-clock 9p|virtiofs: runs in a guest of `vm-run --skip-idle`, and all but stops its clock while it waits for a file of
 * the host.
 *
 * QEMU moves the clock of an idle guest to its next timer at once, so minutes can pass during one read. This process keeps the
 * guest from being idle while a request to the host is open. It runs only if nothing else does, and spins on an instruction that
 * takes the emulator far longer than the nanosecond that it counts. */
#include <err.h>
#include <fcntl.h>
#include <linux/perf_event.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SPINS 2000
#define ROUNDS_MAX 20000 /* of SPINS for one request, some seconds of the host: a network device begins requests too */

static uint32_t type_of_kprobes(void)
{
	const int fd = open("/sys/bus/event_source/devices/kprobe/type", O_RDONLY);
	char text[16] = "";

	if (fd < 0 || read(fd, text, sizeof(text) - 1) <= 0)
		err(1, "this kernel has no kprobes");
	(void)close(fd);
	return (uint32_t)strtoul(text, NULL, 10);
}

/* Counts the calls of a function of the kernel, on the guest's one processor. wakes: poll() returns after each. */
static int count_calls(const char *function, unsigned wakes)
{
	const struct perf_event_attr attr = {
		.type = type_of_kprobes(),
		.size = sizeof(attr),
		.kprobe_func = (uintptr_t)function,
		.sample_period = wakes,
		.wakeup_events = wakes,
	};
	const int fd = (int)syscall(SYS_perf_event_open, &attr, -1, 0, -1, 0);

	if (fd < 0)
		err(1, "cannot count the calls of %s()", function);
	return fd;
}

static int64_t calls(int fd)
{
	int64_t n;

	if (read(fd, &n, sizeof(n)) != sizeof(n))
		err(1, "cannot read a count");
	return n;
}

/* QEMU leaves its translated code for each of these. */
static void spin(void)
{
	for (int i = 0; i < SPINS; i++)
#ifdef __aarch64__
		__asm__ volatile("yield");
#else
		__asm__ volatile("pause");
#endif
}

int main(int argc, char **argv)
{
	const int begun = count_calls("virtqueue_add_sgs", 1);
	const int ended = count_calls(argc > 1 && strcmp(argv[1], "9p") == 0 ? "p9_client_cb" : "fuse_request_end", 0);
	int64_t given_up = 0, seen = 0;

	/* poll() needs the ring, which a child does not inherit. One that we cannot write to overwrites itself. */
	if (daemon(0, 1) < 0 || sched_setscheduler(0, SCHED_IDLE, &(struct sched_param){ 0 }) < 0 ||
	    mmap(NULL, 2 * (size_t)getpagesize(), PROT_READ, MAP_SHARED, begun, 0) == MAP_FAILED)
		err(1, "cannot go to the background");
	(void)close(STDOUT_FILENO); /* vm-run waits for that */
	(void)close(STDERR_FILENO);
	for (int rounds = 0;; rounds++) {
		const int64_t n_ended = calls(ended), n_open = calls(begun) - n_ended - given_up;

		if (n_ended != seen)
			rounds = 0;
		seen = n_ended;
		if (n_open > 0 && rounds < ROUNDS_MAX) {
			(void)sched_yield(); /* the scheduler gives us a small share even while others are ready */
			spin();
			continue;
		}
		given_up += n_open;
		rounds = 0;
		(void)poll(&(struct pollfd){ .fd = begun, .events = POLLIN }, 1, -1);
	}
}
