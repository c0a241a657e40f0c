/* Looks for kube-proxy in /proc: by the name of its program, and by its health port, because it may be part
 * of another program (K3s). */
#include "kernel/inspect/kube_proxy.h"

#include "base/text.h"
#include "kernel/sockets.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINK_MAX 256

struct search {
	char net[LINK_MAX];     /* our network namespace, as its link in /proc names it */
	VEC(uint64_t) listeners; /* inodes of sockets that listen on the port */
};

static void find_listeners(struct search *search)
{
	struct tcp_listeners all = { 0 };

	tcp_listeners_read(&all);
	for (size_t i = 0; i < all.rows.n; i++)
		if (all.rows.v[i].port == KUBE_PROXY_PORT)
			*vec_push(&search->listeners) = all.rows.v[i].inode;
	free(all.rows.v);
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

/* Its file may have any name. */
static bool is_this_program(int pid)
{
	CLEANUP(free_p) char *exe = xfmt("/proc/%d/exe", pid);
	struct stat its, own;

	return stat(exe, &its) == 0 && stat("/proc/self/exe", &own) == 0 && its.st_dev == own.st_dev && its.st_ino == own.st_ino;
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
	process = is_this_program(pid) ? (struct host_info_process){ .pid = pid, .name = "sluice" } : identify(pid);
	if (strcmp(process.name, "kube-proxy") == 0 && is_privileged(pid))
		ret->kube_proxy = process;
	if (has_listener(pid, search))
		ret->health_port = process;
}

static void check_processes(struct search *search, struct host_info *ret)
{
	const struct dirent *entry;
	DIR *dir = opendir("/proc");

	read_link("/proc/self/ns/net", search->net);
	while (dir && (entry = readdir(dir))) {
		int pid = atoi(entry->d_name);

		if (pid > 0)
			check_process(pid, search, ret);
	}
	if (dir)
		(void)closedir(dir);
}

void kube_proxy_find(struct host_info *ret)
{
	struct search search = { .net = "" };

	find_listeners(&search);
	ret->health_port_taken = search.listeners.n > 0;
	check_processes(&search, ret);
	free(search.listeners.v);
}

bool kube_proxy_port_taken(void)
{
	struct search search = { .net = "" };

	find_listeners(&search);
	free(search.listeners.v);
	return search.listeners.n > 0;
}
