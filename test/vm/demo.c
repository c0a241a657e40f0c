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
#define NEW_CONNECTIONS 18
#define READ_MS 4000 /* pauses for the reader */
#define CLOSE_MS 3000
#define START_MS 3000
#define CALL_EVERY_MS 200
#define PATIENCE_MS 700 /* of the client during the roll */
#define BROKEN 1 /* the index of the server at which the roll stops */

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

	if (began_us)
		pause_ms(READ_MS);
	else
		began_us = now_us();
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
static void show_with_exit(const struct world *w, const char *command, int exit_code)
{
	const struct winsize size = { .ws_col = COLUMNS };
	CLEANUP(close_p) int terminal = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
	const int verb = (int)strcspn(command, " "); /* --run-dir follows it, because options end at "--" */
	pthread_t copier;

	need(terminal >= 0 && unlockpt(terminal) == 0 && ioctl(terminal, TIOCSWINSZ, &size) == 0,
	     "terminal: %s", strerror(errno));
	(void)printf("\n$ sluice %s\n", command);
	need(pthread_create(&copier, NULL, copy_output, &terminal) == 0, "no thread can be started");
	world_must(w, NODE, "NO_COLOR=1 %s %.*s --run-dir %s%s >%s 2>&1; test $? = %d", sluice_path(), verb, command, w->run_dir,
		   command + verb, ptsname(terminal), exit_code);
	(void)pthread_join(copier, NULL);
}

static void show(const struct world *w, const char *command)
{
	show_with_exit(w, command, 0);
}

static void install_example(const struct world *w)
{
	CLEANUP(free_p) char *text = read_text("examples/web.yaml"), *to = xfmt("%s/web.yaml", w->manifests);

	need(*text, "examples/web.yaml is missing: run this in the project's directory");
	write_text(to, text);
	(void)printf("\n%s", strstr(text, "apiVersion"));
}

static void set_maintenance(const struct world *w, const char *names)
{
	world_must(w, NODE, "sed -i 's/^maintenance:.*/maintenance: [%s]/' %s/web.yaml", names, w->manifests);
}

static void count_new(const struct world *w, bool second_too)
{
	const struct target web = target_vip(AF_INET, 10, 80);
	unsigned served[4] = { 0 };

	for (int i = 0; i < NEW_CONNECTIONS; i++) {
		struct conn c = conn_must(w, CLIENT, &web);

		served[c.who >= '1' && c.who <= '3' ? c.who - '0' : 0]++;
		conn_reset(&c);
	}
	say("Of %d new connections, web1, web2 and web3 get %u, %u and %u.", NEW_CONNECTIONS, served[1], served[2], served[3]);
	need(!served[0] && (served[2] > 0) == second_too, "web2 was %s to serve new connections",
	     second_too ? "expected" : "not expected");
}

static int weight_of(const struct world *w, int server)
{
	const struct vs_key vs = vs_key_of("203.0.113.10:80/tcp");
	const struct rs_key rs = backend_key(AF_INET, server, TCP_PORT);

	return table_rs(w, &vs, &rs).weight;
}

static void stay(const struct world *w)
{
	int status;
	pid_t pid;

	step("This is a shell on the node. `exit` ends the demo.");
	say("Try `sluice status --watch`, `sluice drains --holders`, `ipvsadm -Ln` or `nft list ruleset`. "
	    "Or edit %s/web.yaml.", w->manifests);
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

static void *finish_later(void *conn)
{
	pause_ms(CLOSE_MS);
	need(conn_echo(conn, 5000) == 0, "an open connection was cut by the drain");
	conn_close(conn);
	return NULL;
}

static void watch_it_drain(const struct world *w)
{
	const struct target web = target_vip(AF_INET, 10, 80);
	struct conn held = conn_to(w, CLIENT, &web, '2');
	pthread_t client;

	step("web2 needs a repair, so the file gets `maintenance: [web2]`. The client still has an open connection to it.");
	set_maintenance(w, "web2");
	await(5000, weight_of(w, 2) == 0, "web2 did not get weight 0 within 5 s");
	count_new(w, false);
	need(conn_echo(&held, 5000) == 0, "an open connection was cut by the drain");
	say("The open connection still works, and it holds the drain.");
	show(w, "drains web2 --holders");

	step("The client closes it in 3 s. Only then may web2 be stopped.");
	need(pthread_create(&client, NULL, finish_later, &held) == 0, "no thread can be started");
	show(w, "wait drained web2");
	need(pthread_tryjoin_np(client, NULL) == 0, "the wait ended while the connection was open");
	set_maintenance(w, "");
	await(5000, weight_of(w, 2) == 1, "web2 did not return within 5 s");
}

struct restarts {
	const struct world *w;
	struct server **servers;
	int requests; /* a FIFO, to which the command `restart` writes a name */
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

	for (int i = 0; i <= BROKEN; i++) {
		CLEANUP(free_p) char *expected = xfmt("web%d", i + 1);
		char name[16] = "";

		need(read(restarts->requests, name, sizeof(name) - 1) > 0 && strcmp(name, expected) == 0,
		     "the command ran for '%s', not for %s", name, expected);
		server_close(restarts->servers[i]);
		if (i == BROKEN)
			world_must(restarts->w, BACKEND2, "ip route add blackhole 198.51.100.0/24");
		pause_ms(START_MS);
		server_listen(restarts->servers[i]);
	}
	return NULL;
}

struct caller {
	const struct world *w;
	atomic_bool stop;
	unsigned served, hung;
};

static void *keep_calling(void *data)
{
	const struct target web = target_vip(AF_INET, 10, 80);
	struct caller *caller = data;

	while (!atomic_load(&caller->stop)) {
		struct conn c;
		const int r = conn_open(caller->w, CLIENT, &web, 0, PATIENCE_MS, &c);

		need(r == 0 || r == -ETIMEDOUT, "a connection failed: %s", strerror(-r));
		if (r == 0) {
			caller->served++;
			conn_close(&c);
		} else {
			caller->hung++;
		}
		pause_ms(CALL_EVERY_MS);
	}
	return NULL;
}

static void watch_it_roll(const struct world *w, struct server *servers[BACKENDS])
{
	CLEANUP(close_p) int requests = install_restart();
	struct restarts restarts = { .w = w, .servers = servers, .requests = requests };
	struct caller caller = { .w = w };
	pthread_t restarter, client;

	step("The repair is over. One command restarts the servers in turn, while the client keeps connecting. "
	     "web2 will come back without its route to the client.");
	say("`restart {}` stands for `ssh {} systemctl restart nginx`.");
	need(pthread_create(&client, NULL, keep_calling, &caller) == 0, "no thread can be started");
	need(pthread_create(&restarter, NULL, restart_each, &restarts) == 0, "no thread can be started");
	show_with_exit(w, "roll web --timeout 1m -- restart {}", 1);
	atomic_store(&caller.stop, true);
	(void)pthread_join(client, NULL);
	need(pthread_tryjoin_np(restarter, NULL) == 0, "the roll ended before web2 had restarted");
	need(weight_of(w, 2) <= 0, "web2 is still in service");
	(void)putchar('\n');
	say("Of %u connections, %u hung before the roll stopped. web3 was left alone.",
	    caller.served + caller.hung, caller.hung);
}

static void watch_it_crash(const struct world *w, struct server *first)
{
	const struct target web = target_vip(AF_INET, 10, 80);
	int64_t slowest_us = 0;

	step("web1 crashes, and there is no health check to notice that.");
	server_close(first);
	for (int i = 0; i < NEW_CONNECTIONS; i++) {
		const int64_t start_us = now_us();
		struct conn c = conn_must(w, CLIENT, &web);
		const int64_t took_us = now_us() - start_us;

		slowest_us = took_us > slowest_us ? took_us : slowest_us;
		conn_reset(&c);
	}
	await(5000, weight_of(w, 1) == 0, "web1 was not ejected within 5 s"); /* so a connection has met it */
	say("Of %d new connections, none fails, and the slowest takes %.0f ms. "
	    "web1 refused one, so sluice gave that a second try at another server, and took web1 out of service.",
	    NEW_CONNECTIONS, (double)slowest_us / 1e3);
	show(w, "status web");

	step("web1 starts again, and returns by itself.");
	server_listen(first);
	await(5000, weight_of(w, 1) == 1, "web1 did not return within 5 s");
	count_new(w, true);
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
	(void)puts("A client, a load balancer and three servers run in network namespaces.");
	w = world_new();
	servers_start(w, servers);

	step("sluice starts with this file, examples/web.yaml:");
	install_example(w);
	daemon = daemon_start(w, "");
	await(60000, log_count(w, "serve vs=") >= 2, "sluice did not serve both virtual servers within a minute");
	step("The client connects to 203.0.113.10.");
	count_new(w, true);

	watch_it_crash(w, servers[0]);
	watch_it_drain(w);
	watch_it_roll(w, servers);

	if (getenv("STAY") && *getenv("STAY"))
		stay(w);
	daemon_end(daemon, SIGTERM);
	(void)puts("\nNo connection failed or was cut in the crash or the drain.\nThe roll stopped at the broken server.");
	(void)world_run(w, NODE, "rm -rf %s", dir);
	return 0;
}
