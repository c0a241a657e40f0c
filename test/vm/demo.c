/* `make run`: shows sluice at work in a small world and explains each step. It checks every
 * statement that it prints; if one is wrong it exits with status 1. */
#include "vm/harness/client.h"
#include "vm/harness/daemon.h"
#include "vm/harness/server.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define COLUMNS 80
#define INDENT 7 /* the width of a step's time */
#define NEW_CONNECTIONS 20
#define READ_MS 4000 /* pauses for the reader */

static int64_t began_us;

/* One paragraph, indented. */
static void say(const char *fmt, ...) PRINTF(1, 2);
static void say(const char *fmt, ...)
{
	CLEANUP(text_fini) struct text wrapped = { 0 };
	CLEANUP(free_p) char *words = NULL;
	va_list ap;

	va_start(ap, fmt);
	words = xvfmt(fmt, ap);
	va_end(ap);
	text_add_wrapped(&wrapped, words, INDENT, COLUMNS);
	(void)printf("%*s%s\n", INDENT, "", text_str(&wrapped));
}

static void step(const char *text)
{
	CLEANUP(text_fini) struct text wrapped = { 0 };
	const bool bold = isatty(STDOUT_FILENO);

	if (now_us() - began_us > 1000000)
		pause_ms(READ_MS);
	text_add_wrapped(&wrapped, text, INDENT, COLUMNS);
	(void)printf("\n%s[%2d s] %s%s\n", bold ? "\033[1m" : "", (int)((now_us() - began_us) / 1000000), wrapped.s,
		     bold ? "\033[0m" : "");
}

/* A progress bar redraws its line, which only a terminal can show. */
static void *copy_output(void *terminal)
{
	CLEANUP(text_fini) struct text line = { 0 };
	char c;

	while (read(*(int *)terminal, &c, 1) == 1) {
		if (isatty(STDOUT_FILENO)) {
			(void)putchar(c);
			(void)fflush(stdout);
		} else if (c == '\n') {
			const char *erased = strrchr(text_str(&line), '\033');

			(void)puts(erased ? erased + strlen("\033[K") : text_str(&line));
			text_fini(&line);
		} else if (c != '\r') {
			text_add_bytes(&line, &c, 1);
		}
	}
	return NULL;
}

/* The command gets a terminal, so that it fits its tables. */
static void show(const struct world *w, const char *command)
{
	const struct winsize size = { .ws_col = COLUMNS };
	CLEANUP(close_p) int terminal = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
	const int verb = (int)strcspn(command, " "); /* --run-dir follows it, because options end at "--" */
	pthread_t copier;

	need(terminal >= 0 && unlockpt(terminal) == 0 && ioctl(terminal, TIOCSWINSZ, &size) == 0,
	     "terminal: %s", strerror(errno));
	(void)printf("\n$ sluice %s\n", command);
	need(pthread_create(&copier, NULL, copy_output, &terminal) == 0, "no thread can be started");
	world_must(w, NODE, "NO_COLOR=1 %s %.*s --run-dir %s%s >%s", sluice_path(), verb, command, w->run_dir, command + verb,
		   ptsname(terminal));
	(void)pthread_join(copier, NULL);
}

static void copy_example(const struct world *w)
{
	CLEANUP(free_p) char *text = read_text("examples/web.yaml"), *to = xfmt("%s/web.yaml", w->manifests);

	need(*text, "examples/web.yaml is missing: run this in the project's directory");
	write_text(to, text);
}

static void remove_second_backend(const struct world *w)
{
	static const char entry[] = "web2, ";
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", w->manifests), *text = read_text(path), *edited = NULL;
	const char *at = strstr(text, entry);

	need(at, "the second backend is not in %s as expected", path);
	edited = xfmt("%.*s%s", (int)(at - text), text, at + strlen(entry));
	write_text(path, edited);
}

static void count_new(const struct world *w, const struct target *to, const char *what, bool second_too)
{
	unsigned served[4] = { 0 };

	for (int i = 0; i < NEW_CONNECTIONS; i++) {
		struct conn c = conn_must(w, CLIENT, to);

		served[c.who >= '1' && c.who <= '3' ? c.who - '0' : 0]++;
		conn_reset(&c);
	}
	say("Of %d new %s connections, web1, web2 and web3 get %u, %u and %u.", NEW_CONNECTIONS, what,
	    served[1], served[2], served[3]);
	need(!served[0] && (served[2] > 0) == second_too, "web2 was %s to serve new connections over %s",
	     second_too ? "expected" : "not expected", what);
}

static void await_weight(const struct world *w, int family, bool present)
{
	struct vs_key vs = vs_key_of(family == AF_INET ? "203.0.113.10:80/tcp" : "[2001:db8:2::10]:80/tcp");
	struct rs_key rs = backend_key(family, 2, TCP_PORT);

	if (present)
		await(5000, table_rs(w, &vs, &rs).present && table_rs(w, &vs, &rs).weight == 0, "web2 did not get weight 0 within 5 s");
	else
		await(20000, !table_rs(w, &vs, &rs).present, "web2 was not deleted within 20 s of its last connection");
}

static void stay(const struct world *w)
{
	int status;
	pid_t pid;

	step("This is a shell on the node. `exit` ends the demo.");
	say("Try `sluice status --watch`, `sluice drains`, `ipvsadm -Ln` or `nft list ruleset`. "
	    "The manifests are in %s: edit them.", w->manifests);
	pid = fork();
	need(pid >= 0, "fork: %s", strerror(errno));
	if (pid == 0) {
		CLEANUP(free_p) char *path = xfmt("%.*s:%s", (int)(strrchr(sluice_path(), '/') - sluice_path()), sluice_path(), getenv("PATH"));

		world_enter(w, NODE);
		(void)setenv("PATH", path, 1);
		need(symlink(w->run_dir, "/run/sluice") == 0 || errno == EEXIST, "link /run/sluice: %s", strerror(errno)); /* the default */
		(void)execlp("bash", "bash", "--norc", (char *)NULL);
		_exit(127);
	}
	(void)waitpid(pid, &status, 0);
}

static void watch_it_drain(const struct world *w)
{
	struct target web = target_vip(AF_INET, 10, 80), web6 = target_vip(AF_INET6, 10, 80);
	struct conn held, held6;

	step("The client makes connections to all three backends.");
	count_new(w, &web, "IPv4", true);
	count_new(w, &web6, "IPv6", true);
	held = conn_to(w, CLIENT, &web, '2');
	held6 = conn_to(w, CLIENT, &web6, '2');
	say("It keeps one connection over each family open, both to web2, and keeps sending.");
	need(conn_echo(&held, 5000) == 0 && conn_echo(&held6, 5000) == 0, "the open connections do not echo");

	step("web2 is removed from the Service's servers in web.yaml.");
	remove_second_backend(w);
	await_weight(w, AF_INET, true);
	await_weight(w, AF_INET6, true);
	say("It still exists, with weight 0: it gets no new connections, and stays until its open ones have ended.");
	pause_ms(1200);
	show(w, "status default/web");
	show(w, "drains --holders");
	(void)putchar('\n');
	count_new(w, &web, "IPv4", false);
	count_new(w, &web6, "IPv6", false);
	need(conn_echo(&held, 5000) == 0 && conn_echo(&held6, 5000) == 0, "an open connection was cut by the drain");
	say("The two open connections still work: web2 echoes.");

	step("The drain lasts as long as the connections.");
	show(w, "drains");
	need(conn_echo(&held, 5000) == 0 && conn_echo(&held6, 5000) == 0, "an open connection was cut by the drain");

	step("The client resets both connections.");
	say("The kernel forgets a connection 10 s after a reset (120 s after a normal close: TIME_WAIT). "
	    "sluice waits until the kernel's own counters are zero in two readings.");
	conn_reset(&held);
	conn_reset(&held6);
	await_weight(w, AF_INET, false);
	await_weight(w, AF_INET6, false);
	step("Both counters are zero: web2 is deleted.");
	show(w, "status default/web");
	show(w, "drains");
}

#define CLOSE_MS 3000
#define START_MS 3000

static void *close_later(void *conn)
{
	pause_ms(CLOSE_MS);
	conn_close(conn);
	return NULL;
}

struct restarts {
	struct server **servers;
	int requests; /* a FIFO, to which the command `restart` writes a name */
	int64_t stopped_us[BACKENDS];
};

/* The servers are threads of this program, so a script stands in for ssh and systemctl. Returns its FIFO. */
static int install_restart(void)
{
	CLEANUP(free_p) char *fifo = xfmt("%s/restarts", check_dir), *program = xfmt("%s/restart", check_dir);
	CLEANUP(free_p) char *script = xfmt("#!/bin/sh\nprintf %%s \"$1\" >%s\n", fifo);
	CLEANUP(free_p) char *path = xfmt("%s:%s", check_dir, getenv("PATH"));
	int fd;

	write_text(program, script);
	need(chmod(program, 0700) == 0 && mkfifo(fifo, 0600) == 0 && setenv("PATH", path, 1) == 0, "restart: %s", strerror(errno));
	fd = open(fifo, O_RDWR | O_CLOEXEC);
	need(fd >= 0, "%s: %s", fifo, strerror(errno));
	return fd;
}

static void *restart_each(void *data)
{
	struct restarts *restarts = data;

	for (int i = 0; i < BACKENDS; i++) {
		CLEANUP(free_p) char *expected = xfmt("web%d", i + 1);
		char name[16] = "";

		need(read(restarts->requests, name, sizeof(name) - 1) > 0 && strcmp(name, expected) == 0,
		     "the command ran for '%s', not for %s", name, expected);
		restarts->stopped_us[i] = now_us();
		server_close(restarts->servers[i]);
		pause_ms(START_MS);
		server_listen(restarts->servers[i]);
	}
	return NULL;
}

static void watch_it_roll(const struct world *w, struct server *servers[BACKENDS])
{
	const struct target web = target_vip(AF_INET, 10, 80);
	CLEANUP(close_p) int requests = install_restart();
	struct restarts restarts = { .servers = servers, .requests = requests };
	struct conn held = conn_to(w, CLIENT, &web, '1');
	pthread_t client, restarter;
	struct prober *traffic;
	int64_t closes_us;

	step("One command restarts all three servers, while the client keeps connecting.");
	say("`restart {}` stands for `ssh {} systemctl restart nginx`. A server needs 3 s to start. "
	    "The client also has an open connection to web1, and closes it in 3 s.");
	traffic = prober_start(w, CLIENT, &web, 200);
	closes_us = now_us() + CLOSE_MS * INT64_C(1000);
	need(pthread_create(&client, NULL, close_later, &held) == 0, "no thread can be started");
	need(pthread_create(&restarter, NULL, restart_each, &restarts) == 0, "no thread can be started");
	show(w, "roll web --timeout 1m -- restart {}");
	prober_stop(traffic);
	need(pthread_tryjoin_np(restarter, NULL) == 0, "the roll ended before all servers had restarted");
	(void)pthread_join(client, NULL);
	need(restarts.stopped_us[0] > closes_us, "web1 was stopped while its connection was open");
	need(!traffic->refused && !traffic->failed, "%u connections failed", traffic->refused + traffic->failed);
	(void)putchar('\n');
	say("%u new connections, and none failed. web1 was stopped %.1f s after its connection had closed.",
	    prober_served(traffic), (double)(restarts.stopped_us[0] - closes_us) / 1e6);
}

static int first_weight(const struct world *w)
{
	const struct vs_key vs = vs_key_of("203.0.113.10:80/tcp");
	const struct rs_key rs = backend_key(AF_INET, 1, TCP_PORT);

	return table_rs(w, &vs, &rs).weight;
}

static void watch_it_crash(const struct world *w, struct server *first)
{
	const struct target web = target_vip(AF_INET, 10, 80);
	int64_t slowest_us = 0;

	step("web1 crashes: its port refuses connections. sluice gets no notice, and there is no health check.");
	server_close(first);
	for (int i = 0; i < NEW_CONNECTIONS; i++) {
		const int64_t start_us = now_us();
		struct conn c = conn_must(w, CLIENT, &web);
		const int64_t took_us = now_us() - start_us;

		slowest_us = took_us > slowest_us ? took_us : slowest_us;
		conn_reset(&c);
	}
	await(5000, first_weight(w) == 0, "web1 was not ejected within 5 s"); /* so a connection has met it */
	say("%d new connections, and none failed; the slowest took %.0f ms. "
	    "The node held the refusal back, so the client's kernel sent its SYN again, and another backend got it.",
	    NEW_CONNECTIONS, (double)slowest_us / 1e3);
	say("sluice has confirmed the failure with a probe of its own, and has taken web1 out of service.");
	show(w, "status default/web");

	step("web1 listens again. sluice probes it each second, and puts it back.");
	server_listen(first);
	await(5000, first_weight(w) == 1, "web1 did not return within 5 s");
	count_new(w, &web, "IPv4", true);
}

int main(void)
{
	char dir[] = "/tmp/sluice-demo.XXXXXX";
	struct server *servers[BACKENDS];
	struct daemon *daemon;
	struct world *w;

	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	need(mkdtemp(dir), "mkdtemp: %s", strerror(errno));
	check_dir = dir;
	began_us = now_us();
	(void)puts("A small network, in namespaces of its own:\n\n"
		   "client ─────────── node ───────────┬── web1  192.0.2.11  2001:db8:1::11\n"
		   "198.51.100.90      198.51.100.1    ├── web2  192.0.2.12  2001:db8:1::12\n"
		   "2001:db8:3::90     2001:db8:3::1   └── web3  192.0.2.13  2001:db8:1::13");
	w = world_new();
	servers_start(w, servers);
	copy_example(w);
	began_us = now_us();

	step("sluice starts on the node with a copy of examples/web.yaml: the Service default/web at 203.0.113.10 and "
	     "2001:db8:2::10.");
	daemon = daemon_start(w, "");
	await(20000, log_count(w, "serve vs=") >= 2, "sluice did not serve both virtual servers within 20 s");
	show(w, "status");

	watch_it_crash(w, servers[0]);
	watch_it_roll(w, servers);
	watch_it_drain(w);

	if (getenv("STAY") && *getenv("STAY"))
		stay(w);
	step("sluice is stopped. The kernel's state stays, and traffic goes on:");
	daemon_end(daemon, SIGTERM);
	count_new(w, &(struct target){ world_vip(AF_INET, 10), 80, VIA_TCP }, "IPv4", false);
	(void)puts("\nOne server crashed, all were restarted, and one was removed.\nNo connection failed or was cut.");
	(void)world_run(w, NODE, "rm -rf %s", dir);
	return 0;
}
