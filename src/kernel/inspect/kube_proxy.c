/* Looks for kube-proxy in /proc: by the name of its program, and by its health port, because it may be part
 * of another program (K3s). */
#include "kernel/inspect/kube_proxy.h"

#include "base/text.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LISTENS 0x0a /* TCP_LISTEN */
#define LINK_MAX 256
#define COMMAND_LINE_MAX 65536

struct search {
	char net[LINK_MAX];     /* our network namespace, as its link in /proc names it */
	VEC(uint64_t) listeners; /* inodes of sockets that listen on the port */
};

/* "   0: 00000000:2810 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1234 …".
 * Listening sockets come first. */
static void find_listeners(const char *path, struct search *search)
{
	CLEANUP(free_p) char *line = NULL;
	size_t cap = 0;
	FILE *f = fopen(path, "re");
	unsigned port, state = LISTENS;
	uint64_t inode;

	if (!f)
		return;
	while (state == LISTENS && getline(&line, &cap, f) > 0)
		if (sscanf(line, " %*u: %*[0-9A-F]:%x %*s %x %*s %*s %*s %*s %*s %" SCNu64, &port, &state, &inode) == 3 && state == LISTENS &&
		    port == KUBE_PROXY_PORT)
			*vec_push(&search->listeners) = inode;
	(void)fclose(f);
}

/* The target of a link; "" if it can't be read. */
static void read_link(const char *path, char ret[LINK_MAX])
{
	ssize_t n = readlink(path, ret, LINK_MAX - 1);

	ret[n > 0 ? n : 0] = 0;
}

static bool has_listener(int pid, const struct search *search)
{
	CLEANUP(free_p) char *path = xfmt("/proc/%d/fd", pid);
	const struct dirent *entry;
	char target[LINK_MAX];
	bool found = false;
	uint64_t inode;
	DIR *dir = search->listeners.n ? opendir(path) : NULL;

	while (dir && !found && (entry = readdir(dir))) {
		CLEANUP(free_p) char *fd = xfmt("%s/%s", path, entry->d_name);

		read_link(fd, target);
		if (sscanf(target, "socket:[%" SCNu64, &inode) != 1)
			continue;
		for (size_t i = 0; i < search->listeners.n; i++)
			found = found || search->listeners.v[i] == inode;
	}
	if (dir)
		(void)closedir(dir);
	return found;
}

/* The name is that of the program's file, not of the link by which it was started: sluice may be called
 * kube-proxy. */
static struct host_info_process identify(int pid)
{
	CLEANUP(free_p) char *exe = xfmt("/proc/%d/exe", pid);
	struct host_info_process process = { .pid = pid };
	char target[LINK_MAX];
	const char *slash, *name;

	read_link(exe, target);
	slash = strrchr(target, '/');
	name = slash ? slash + 1 : "?";
	(void)snprintf(process.name, sizeof(process.name), "%.*s", (int)strcspn(name, " "), name);
	return process;
}

/* Any user can start a program of that name, but only root's can change the kernel. */
static bool is_privileged(int pid)
{
	CLEANUP(free_p) char *path = xfmt("/proc/%d", pid);
	struct stat st;

	return stat(path, &st) == 0 && (st.st_uid == 0 || st.st_uid == geteuid());
}

static void check_process(int pid, const struct search *search, struct host_info *ret)
{
	CLEANUP(free_p) char *net = xfmt("/proc/%d/ns/net", pid);
	struct host_info_process process;
	char target[LINK_MAX];

	read_link(net, target);
	if (!*target || strcmp(target, search->net) != 0)
		return;
	process = identify(pid);
	if (strcmp(process.name, "kube-proxy") == 0 && is_privileged(pid))
		ret->kube_proxy = process;
	if (has_listener(pid, search))
		ret->health_port = process;
}

static void check_processes(struct search *search, int but, struct host_info *ret)
{
	const struct dirent *entry;
	DIR *dir = opendir("/proc");

	read_link("/proc/self/ns/net", search->net);
	while (dir && (entry = readdir(dir))) {
		int pid = atoi(entry->d_name);

		if (pid > 0 && pid != but)
			check_process(pid, search, ret);
	}
	if (dir)
		(void)closedir(dir);
}

static void find(bool only_if_taken, int but, struct host_info *ret)
{
	struct search search = { .net = "" };

	find_listeners("/proc/self/net/tcp", &search);
	find_listeners("/proc/self/net/tcp6", &search);
	ret->health_port_taken = search.listeners.n > 0;
	if (ret->health_port_taken || !only_if_taken)
		check_processes(&search, but, ret);
	free(search.listeners.v);
}

void kube_proxy_find(struct host_info *ret)
{
	find(false, 0, ret);
}

void kube_proxy_find_port(struct host_info *ret)
{
	find(true, getpid(), ret);
}

void kube_proxy_find_program(struct host_info *ret)
{
	struct search search = { .net = "" };

	check_processes(&search, getpid(), ret);
}

bool kube_proxy_lives(const struct host_info_process *process)
{
	const struct host_info_process now = identify(process->pid);

	return strcmp(now.name, "?") != 0 && strcmp(now.name, process->name) == 0;
}

void kube_proxy_command_line(const struct host_info_process *process, struct text *ret)
{
	CLEANUP(free_p) char *path = xfmt("/proc/%d/cmdline", process->pid);
	FILE *f = fopen(path, "re");
	char part[4096];
	size_t n;

	if (!f)
		return;
	while (ret->n < COMMAND_LINE_MAX && (n = fread(part, 1, sizeof(part), f)) > 0)
		text_add_bytes(ret, part, n);
	(void)fclose(f);
}
