/* The start of the real kernel code: which modules it loads, what it reads and writes, and what
 * it refuses before anything is served. */
#include "vm/harness/check.h"
#include "vm/harness/world.h"

#include "kernel/ipvs/ipvs.h"
#include "kernel/ipvs/large.h"
#include "kernel/ipvs/sockopt.h"
#include "kernel/linux/linux.h"
#include "kernel/module.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

struct scene {
	struct world *w;
	struct kernel *k;
};

static struct scene scene_new(void)
{
	const struct kernel_options options = { .device = "kube-ipvs0" };
	struct scene s = { .w = world_new() };
	struct err err;

	world_enter(s.w, NODE);
	need(kernel_linux_open(&options, &s.k, &err) == 0, "%s", err.text);
	need(s.k->v->prepare(s.k, NULL, &err) == 0, "%s", err.text);
	return s;
}

/* The path of this program; owned: free(). */
static char *own_path(void)
{
	char path[256];
	ssize_t n = readlink("/proc/self/exe", path, sizeof(path) - 1);

	need(n > 0, "readlink: %s", strerror(errno));
	return xfmt("%.*s", (int)n, path);
}

/* Needs a machine where the modules are not loaded yet; prints a note if they are. */
static void read_only_loads_no_module(void)
{
	const struct kernel_options options = { .device = "kube-ipvs0", .read_only = true };
	bool ipvs = module_loaded("ip_vs"), nft = module_loaded("nf_tables"), dummy = module_loaded("dummy");
	struct world *w = world_new();
	struct kernel_filter filter = { 0 };
	struct kernel_vss vss = { 0 };
	struct kernel_ips ips = { 0 };
	struct kernel *k;
	struct err err;

	if (ipvs || nft || dummy)
		check_note("ip_vs, nf_tables or dummy was already loaded: only reading is tested");
	world_enter(w, NODE);
	need(kernel_linux_open(&options, &k, &err) == 0, "%s", err.text);
	need(k->v->list_vs(k, NULL, &vss, &err) == 0 && vss.rows.n == 0, "virtual servers");
	need(k->v->list_addrs(k, &ips, &err) == 0 && ips.rows.n == 0, "addresses");
	need(k->v->list_filter(k, &filter, &err) == 0 && !filter.intact && filter.guarded.n == 0, "filter");
	need(k->v->event_fd(k) == -1 && k->v->events(k) == 0, "events");
	need(module_loaded("ip_vs") == ipvs && module_loaded("nf_tables") == nft && module_loaded("dummy") == dummy,
	     "a module was loaded");
	k->v->free(k);
}

static void schedulers_are_asked_for_without_a_trace(void)
{
	static const struct {
		const char *name;
		int code;
	} cases[] = { { "rr", 0 }, { "wlc", 0 }, { "mh", 0 }, { "nosuch", -ENOENT }, { "", -ENOENT }, { "much-too-long-a-name", -ENOENT } };
	struct scene s = scene_new();
	struct kernel_vss vss = { 0 };
	struct err err;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		int code = kernel_linux_scheduler(s.k, cases[i].name, &err);

		need(code == cases[i].code, "scheduler \"%s\": %d", cases[i].name, code);
		need(!code || strstr(err.text, cases[i].name), "the message does not name it: %s", err.text);
	}
	need(s.k->v->list_vs(s.k, NULL, &vss, &err) == 0 && vss.rows.n == 0, "%zu virtual servers remain", vss.rows.n);
	s.k->v->free(s.k);
}

/* The fast way to list virtual servers cannot show IPv6, so the code must notice that there are
 * some. */
static void the_fast_list_gives_all_or_nothing(void)
{
	static const char *const added[] = { "-t 10.0.0.1:80 -s rr", "-u 10.0.0.1:80 -s wrr", "-f 1543503873 -s sh", "-t [fd00::1]:80 -s rr" };
	struct scene s = scene_new();
	struct kernel_vss vss = { 0 };
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), uses = 0;

	for (size_t i = 0; i < ARRAY_SIZE(added); i++) {
		bool ipv6 = strchr(added[i], '[');
		int tries = 50; /* other network namespaces may still be closing */

		world_must(s.w, NODE, "ipvsadm -A %s", added[i]);
		while (!ipvs_sockopt_list_vs(fd, &uses, &vss) && tries-- && !ipv6)
			usleep(100000);
		need(vss.rows.n == (ipv6 ? 0 : i + 1), "after %s: %zu", added[i], vss.rows.n);
		vss.rows.n = 0;
	}
	s.k->v->free(s.k);
}

/* A module that is being unloaded has fewer references than its name suggests: as many fewer as
 * one IPv6 virtual server takes. */
static void the_fast_list_is_not_misled_by_modules_that_go(void)
{
	struct scene s = scene_new();
	struct kernel_vss vss = { 0 };
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), uses = 0, status;
	size_t wrong = 0;
	pid_t loads;

	world_must(s.w, NODE, "ipvsadm -A -t [fd00::1]:80 -s rr");
	loads = fork();
	if (loads == 0)
		_exit(system("for i in 1 2 3; do modprobe ip_vs_lblcr && modprobe -r ip_vs_lblcr || exit 1; done") != 0);
	while (waitpid(loads, &status, WNOHANG) == 0)
		wrong += ipvs_sockopt_list_vs(fd, &uses, &vss);
	need(status == 0, "modprobe");
	need(wrong == 0, "%zu times", wrong);
	s.k->v->free(s.k);
}

static void add_ipv6_servers(struct ipvs *ipvs, unsigned n, struct vs_keys *ret)
{
	for (unsigned i = 0; i < n; i++) {
		const struct op op = { .kind = OP_VS_ADD, .vs = { { AF_INET6, { 0xfd, [15] = 1 } }, PROTO_TCP, (uint16_t)(i + 1) }, .attrs.sched = "rr" };
		struct op_result result;

		ipvs_apply(ipvs, &op, 1, &result);
		need(result.code == 0, "add number %u: %d", i, result.code);
		*vec_push(&ret->list) = op.vs;
	}
}

/* As `ipvsadm -L` does. */
static void begin_dump(struct ipvs *reader)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	ipvs_put_list(&ask, reader->family, NULL);
	need(reader->nl.io.send(reader->nl.io.ctx, ask.p, ask.n) > 0, "send");
}

static void a_large_table_is_listed_by_its_keys(void)
{
	struct scene s = scene_new();
	struct ipvs ipvs = { 0 }, reader = { 0 };
	struct kernel_vss vss = { 0 };
	struct vs_keys keys = { 0 };
	struct err err;

	need(ipvs_open(&ipvs, &err) == 0 && ipvs_open(&reader, &err) == 0, "%s", err.text);
	await(60000, ipvs_large_count() <= 0, "the namespaces of earlier tests still have virtual servers");
	add_ipv6_servers(&ipvs, IPVS_LARGE, &keys);
	world_must(s.w, NODE, "ipvsadm -A -t 10.0.0.1:80 -s wrr");
	world_must(s.w, NODE, "ipvsadm -D -t [fd00::1]:7");
	begin_dump(&reader);
	need(ipvs_count_vss(&ipvs) == IPVS_LARGE, "counted %d", (int)ipvs_count_vss(&ipvs));
	need(ipvs_large_list(&ipvs, &keys, &vss) && vss.rows.n == IPVS_LARGE, "%zu rows", vss.rows.n);

	vss.rows.n = 0;
	world_must(s.w, NODE, "ipvsadm -A -t [fd00::2]:80 -s rr");
	need(!ipvs_large_list(&ipvs, &keys, &vss) && vss.rows.n == 0, "an unexpected virtual server was not noticed");
	need(ipvs_list_vs(&ipvs, &keys, &vss, &err) == 0 && vss.rows.n == IPVS_LARGE + 1, "the dump has %zu rows", vss.rows.n);
	world_must(s.w, NODE, "ipvsadm -C");
	s.k->v->free(s.k);
}

static bool unload(const char *module)
{
	CLEANUP(free_p) char *line = xfmt("for i in 1 2 3 4 5 6 7 8 9 10; do modprobe -r $(ls /sys/module/%s/holders 2>/dev/null) %s 2>/dev/null && exit; "
					  "sleep 0.5; done; exit 1", module, module);

	if (system(line) == 0)
		return true;
	check_note("%s is in use: not tested", module);
	return false;
}

/* Like the container image and the systemd unit: no modprobe, and only CAP_NET_ADMIN. Before
 * Linux 5.11 netlink does not load the module then. */
static void the_module_is_loaded_by_the_kernel(void)
{
	CLEANUP(free_p) char *self = own_path(), *out = NULL;
	struct world *w = world_new();

	if (!unload("ip_vs"))
		return;
	out = world_output(w, NODE, "unshare -m sh -c 'mount --bind /dev/null $(readlink -f $(command -v modprobe)) && "
				    "exec setpriv --inh-caps=-all,+net_admin --bounding-set=-all,+net_admin %s --open'", self);
	need(strncmp(out, "0 ", 2) == 0 && module_loaded("ip_vs"), "%s", out);
}

/* After it is loaded again, IPVS has another netlink message type. */
static void the_module_may_be_loaded_anew(void)
{
	const struct op add = { .kind = OP_VS_ADD, .vs = { world_vip(AF_INET, 10), PROTO_TCP, 80 }, .attrs.sched = "rr" };
	struct scene s = scene_new();
	struct op_result result = { 1 };
	struct kernel_vss vss = { 0 };
	struct err err;

	if (!unload("ip_vs"))
		return;
	need(s.k->v->list_vs(s.k, NULL, &vss, &err) == 0 && vss.rows.n == 0, "%s", err.text);
	s.k->v->apply(s.k, &add, 1, &result);
	need(result.code == 0, "add: %d", result.code);
	need(s.k->v->list_vs(s.k, NULL, &vss, &err) == 0 && vss.rows.n == 1, "%zu virtual servers", vss.rows.n);
	s.k->v->free(s.k);
}

/* A value that differs from the kernel's is written once; 0 leaves a value unchanged. */
static void timeouts_are_written_if_they_differ(void)
{
	const struct ipvs_timeouts want = { .tcp_s = 1200 };
	struct ipvs_timeouts was = { 0 };
	struct scene s = scene_new();
	struct err err;

	need(kernel_linux_timeouts(s.k, &want, &was, &err) == 1, "%s", err.text);
	need(was.tcp_s == 900 && was.tcp_fin_s == 120 && was.udp_s == 300, "before: %u %u %u", was.tcp_s, was.tcp_fin_s, was.udp_s);
	need(kernel_linux_timeouts(s.k, &want, &was, &err) == 0, "written twice");
	need(kernel_linux_timeouts(s.k, &(struct ipvs_timeouts){ .udp_s = 60 }, &was, &err) == 1, "%s", err.text);
	need(was.tcp_s == 1200 && was.tcp_fin_s == 120 && was.udp_s == 300, "after: %u %u %u", was.tcp_s, was.tcp_fin_s, was.udp_s);
	s.k->v->free(s.k);
}

static void a_foreign_device_of_our_name_is_left_alone(void)
{
	struct scene s = scene_new();
	const struct ip vip = world_vip(AF_INET, 10);
	const struct op add = { .kind = OP_ADDR_ADD, .vs.ip = vip };
	struct op_result result = { 1 };
	struct kernel_ips ips = { 0 };
	struct err err;

	world_must(s.w, NODE, "ip link del kube-ipvs0 && ip link add kube-ipvs0 type bridge && ip addr add 10.9.9.9/32 dev kube-ipvs0");
	need(s.k->v->prepare(s.k, NULL, &err) == -EEXIST && strstr(err.text, "kube-ipvs0"), "%s", err.text);
	need(s.k->v->list_addrs(s.k, &ips, &err) == -EEXIST, "its addresses were taken for sluice's own");
	s.k->v->apply(s.k, &add, 1, &result);
	need(result.code < 0, "an address was added to it");
	world_must(s.w, NODE, "[ $(ip -o addr show dev kube-ipvs0 | wc -l) = 1 ]");
	s.k->v->free(s.k);
}

static void refusals_are_one_sentence(void)
{
	static const struct {
		const char *command, *sentence;
	} cases[] = {
		{ "setpriv --reuid 65534 --clear-groups --inh-caps=-all", "needs CAP_NET_ADMIN" },
		{ "unshare -Urn", "initial user namespace" },
	};
	struct world *w = world_new();
	CLEANUP(free_p) char *self = own_path();

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *out = world_output(w, NODE, "%s %s --open", cases[i].command, self);

		need(strstr(out, cases[i].sentence) && strchr(out, '\n') == strrchr(out, '\n'), "%s said: %s", cases[i].command, out);
	}
}

/* Without the second module the kernel behaves like one before Linux 5.3. */
static void what_the_kernel_lacks_is_one_sentence(void)
{
	static const char hide[] = "/etc/modprobe.d/sluice-test.conf";
	static const struct {
		const char *module, *sentence;
	} cases[] = { { "ip_vs", "run `modprobe ip_vs` on the node" }, { "nft_chain_nat", "module nft_chain_nat" } };
	CLEANUP(free_p) char *self = own_path(), *whole = NULL;
	struct world *w = world_new();

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *out = NULL;

		if (!unload(cases[i].module))
			return;
		out = world_output(w, NODE, "echo install %s /bin/false >%s; %s --open; rm %s", cases[i].module, hide, self, hide);
		need(strstr(out, cases[i].sentence) && strchr(out, '\n') == strrchr(out, '\n'), "without %s: %s", cases[i].module, out);
	}
	whole = world_output(w, NODE, "%s --open; nft list tables", self);
	need(strncmp(whole, "0 ", 2) == 0 && !strstr(whole, "table "), "with all modules it printed, and left: %s", whole);
}

/* Prints what opening reports, for the tests above. */
static int only_open(void)
{
	const struct kernel_options options = { .device = "kube-ipvs0" };
	struct kernel *k;
	struct err err = { 0 };
	int code = kernel_linux_open(&options, &k, &err);

	printf("%d %s\n", code, err.text);
	if (!code)
		k->v->free(k);
	return 0;
}

/* The first test loads nothing, so it must run before those that do. */
static const struct check_test tests[] = {
	{ "read-only-loads-no-module", read_only_loads_no_module, 0, false },
	{ "the-module-is-loaded-by-the-kernel", the_module_is_loaded_by_the_kernel, 0, false },
	{ "schedulers-are-asked-for-without-a-trace", schedulers_are_asked_for_without_a_trace, 0, false },
	{ "the-fast-list-gives-all-or-nothing", the_fast_list_gives_all_or_nothing, 0, false },
	{ "the-fast-list-is-not-misled-by-modules-that-go", the_fast_list_is_not_misled_by_modules_that_go, 0, false },
	{ "a-large-table-is-listed-by-its-keys", a_large_table_is_listed_by_its_keys, 0, false },
	{ "the-module-may-be-loaded-anew", the_module_may_be_loaded_anew, 0, false },
	{ "timeouts-are-written-if-they-differ", timeouts_are_written_if_they_differ, 0, false },
	{ "a-foreign-device-of-our-name-is-left-alone", a_foreign_device_of_our_name_is_left_alone, 0, false },
	{ "refusals-are-one-sentence", refusals_are_one_sentence, 0, false },
	{ "what-the-kernel-lacks-is-one-sentence", what_the_kernel_lacks_is_one_sentence, 0, false },
};

int main(int argc, char **argv)
{
	if (argc == 2 && strcmp(argv[1], "--open") == 0)
		return only_open();
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
