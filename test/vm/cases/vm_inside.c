/* Pods and the node connect to a load balancer's address with the policy Local. Other changes
 * must not affect them. */
#include "vm/harness/scene.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define PODS "--cluster-cidr 192.0.2.0/24,2001:db8:1::/64 --hostname-override n1 --detect-local-mode ClusterCIDR"
#define PROBE_EVERY_MS 10
#define FLIPS 16

static const enum place inside[] = { BACKEND2, NODE };
static const char *const inside_words[] = { "a pod", "the node" };

struct policies {
	bool external_local, internal_local;
};

/* The Service web with a load balancer's address of each family. endpoints: a bit for each; the
 * first two backends are on another node. */
static void write_web(const struct world *w, struct policies policies, unsigned endpoints)
{
	CLEANUP(free_p) char *path = xfmt("%s/web.yaml", w->manifests);
	struct text t = { 0 };

	text_add(&t, "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  type: LoadBalancer\n  externalTrafficPolicy: %s\n"
		     "  internalTrafficPolicy: %s\n  clusterIPs: [203.0.113.10, \"2001:db8:2::10\"]\n"
		     "  ports: [{name: http, port: 80}, {name: dns, port: 53, protocol: UDP}]\n"
		     "status: {loadBalancer: {ingress: [{ip: 203.0.113.30}, {ip: \"2001:db8:2::30\"}]}}\n",
		 policies.external_local ? "Local" : "Cluster", policies.internal_local ? "Local" : "Cluster");
	manifest_add_slices(&t, "web", endpoints);
	write_text(path, t.s);
	text_fini(&t);
}

static struct target balancer(int v6, bool udp)
{
	return (struct target){ world_vip(FAMILY(v6), 30), udp ? 53 : 80, udp ? VIA_UDP : VIA_TCP };
}

static struct scene *begin(struct policies policies, unsigned endpoints)
{
	struct scene *s = xzalloc(sizeof(*s));

	s->w = world_new();
	servers_start(s->w, s->servers);
	write_web(s->w, policies, endpoints);
	s->daemon = daemon_start(s->w, PODS);
	await(START_MS, log_count(s->w, " serve vs=203.0.113.30:") + log_count(s->w, " serve vs=[2001:db8:2::30]:") >= 4, "not all is served");
	return s;
}

/* The name of the server that answered, or a negative errno. */
static int ask(const struct scene *s, enum place from, int v6)
{
	struct target to = balancer(v6, false);
	struct conn c;
	int code = conn_open(s->w, from, &to, 0, 700, &c);

	if (code < 0)
		return code;
	conn_reset(&c);
	return c.who;
}

struct probers {
	struct prober *of[2][ARRAY_SIZE(inside)];
};

static struct probers probers_start(const struct scene *s)
{
	struct probers p;

	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			struct target to = balancer(v6, false);

			p.of[v6][i] = prober_start(s->w, inside[i], &to, PROBE_EVERY_MS);
		}
	return p;
}

static void probers_turn(const struct probers *p)
{
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
			prober_turn(p->of[v6][i]);
}

static void probers_judge(const struct probers *p)
{
	unsigned wrong = 0, tried = 0;

	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			struct prober *one = p->of[v6][i];

			prober_stop(one);
			tried += one->tried;
			wrong += one->refused + one->failed;
			if (one->refused + one->failed)
				check_note("%s, IPv%d: of %u connections %u were refused, %u failed (%s)", inside_words[i], v6 ? 6 : 4, one->tried, one->refused,
					   one->failed, strerror(-one->last_error));
		}
	need(!wrong, "%u of %u connections were not served", wrong, tried);
	check_note("%u connections", tried);
}

/* An endpoint on another node serves clients in the cluster before, during and after a change of
 * the policy, while endpoints on this node are added and removed. */
static void nobody_is_refused_when_the_policy_changes(void)
{
	struct scene *s = begin((struct policies){ true, false }, 4);
	struct target to = balancer(0, false);
	struct conn held[ARRAY_SIZE(inside)];
	struct probers probers;

	for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
		held[i] = conn_to(s->w, inside[i], &to, '3');
	probers = probers_start(s);
	for (int i = 0; i < FLIPS; i++) {
		size_t before = log_count(s->w, " serve ");

		write_web(s->w, (struct policies){ i % 2, false }, 4);
		await(CHANGE_MS, log_count(s->w, " serve ") > before, "sluice does not see change %d", i);
		probers_turn(&probers);
	}
	for (int i = 0; i < FLIPS; i++) { /* the last change left it Local */
		size_t before = log_count(s->w, "rs-zero vs=203.0.113.30:80/tcp");

		write_web(s->w, (struct policies){ true, false }, i % 2 ? 4 : 5);
		await(CHANGE_MS, log_count(s->w, "rs-zero vs=203.0.113.30:80/tcp") > before, "sluice does not see endpoint %d", i);
		probers_turn(&probers);
	}
	for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
		need(conn_echo(&held[i], 1000) == 0, "%s: the connection was cut", inside_words[i]);
	probers_judge(&probers);
}

/* The internal traffic policy applies only to the cluster IP. */
static void both_policies_local(void)
{
	struct scene *s = begin((struct policies){ true, true }, 4);

	for (int v6 = 0; v6 < 2; v6++) {
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
			need(ask(s, inside[i], v6) == '3', "%s, IPv%d: no connection to the endpoint", inside_words[i], v6 ? 6 : 4);
		need(ask(s, CLIENT, v6) == -ETIMEDOUT, "IPv%d: a client outside the cluster is not left to another node", v6 ? 6 : 4);
	}
}

static void a_restart_refuses_nobody(void)
{
	struct scene *s = begin((struct policies){ true, false }, 4);
	struct probers probers = probers_start(s);

	for (int i = 0; i < 4; i++) {
		size_t changes;

		daemon_end(s->daemon, i % 2 ? SIGTERM : SIGKILL);
		changes = log_count(s->w, " rs-");
		write_web(s->w, (struct policies){ true, false }, i % 2 ? 4 : 5);
		probers_turn(&probers);
		daemon_restart(s->daemon);
		await(START_MS, log_count(s->w, " rs-") > changes, "sluice does not start again");
		probers_turn(&probers);
	}
	probers_judge(&probers);
}

/* A client that uses one socket all the time. */
static void datagrams_go_on_when_the_policy_changes(void)
{
	struct scene *s = begin((struct policies){ true, false }, 4);
	int fds[2][ARRAY_SIZE(inside)];

	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
			fds[v6][i] = world_socket(s->w, inside[i], FAMILY(v6), SOCK_DGRAM);
	for (int n = 0; n < 6; n++) {
		size_t before = log_count(s->w, " serve ");

		write_web(s->w, (struct policies){ n % 2, false }, 4);
		await(CHANGE_MS, log_count(s->w, " serve ") > before, "sluice does not see change %d", n);
		for (int v6 = 0; v6 < 2; v6++)
			for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
				struct target to = balancer(v6, true);

				await(CHANGE_MS, datagram_echo(fds[v6][i], &to, 100) == '3', "%s, IPv%d: no answer after change %d", inside_words[i],
				      v6 ? 6 : 4, n);
			}
	}
}

#define NOTICED_MS 1000 /* before an audit, which takes up to 30 s */

/* ipvsadm -C, nft flush ruleset, and another program's virtual server on one of sluice's addresses. */
static void what_others_do_is_noticed_at_once(void)
{
	struct scene *s = begin((struct policies){ true, false }, 4);
	struct target theirs = { world_vip(AF_INET, 30), 8443, VIA_TCP };
	struct conn c = { 0 };

	world_must(s->w, NODE, "ipvsadm -C");
	await(NOTICED_MS, ask(s, BACKEND2, 0) == '3', "pods are not served again after ipvsadm -C");
	await(NOTICED_MS, ask(s, NODE, 1) == '3', "the node is not served again after ipvsadm -C");
	world_must(s->w, NODE, "nft flush ruleset");
	await(NOTICED_MS, ask(s, BACKEND2, 0) == '3', "pods are not served again after nft flush ruleset");
	world_must(s->w, NODE, "ipvsadm -A -t 203.0.113.30:8443 -s rr && ipvsadm -a -t 203.0.113.30:8443 -r 192.0.2.11:8080 -m");
	await(NOTICED_MS, conn_open(s->w, BACKEND2, &theirs, 0, 300, &c) == 0, "another program's virtual server is not reachable");
	conn_reset(&c);
	world_must(s->w, NODE, "ipvsadm -A -f 7 -s rr; ipvsadm -Ln | grep -q 'FWM  7 rr'");
	pause_ms(NOTICED_MS);
	world_must(s->w, NODE, "ipvsadm -Ln | grep -q 'FWM  7 rr'");
}

static const struct check_test tests[] = {
	{ "nobody-is-refused-when-the-policy-changes", nobody_is_refused_when_the_policy_changes, 0, false },
	{ "both-policies-local", both_policies_local, 0, false },
	{ "a-restart-refuses-nobody", a_restart_refuses_nobody, 0, false },
	{ "what-others-do-is-noticed-at-once", what_others_do_is_noticed_at_once, 0, false },
	{ "datagrams-go-on-when-the-policy-changes", datagrams_go_on_when_the_policy_changes, 0, false },
};

int main(int argc, char **argv)
{
	return check_main(argc, argv, tests, ARRAY_SIZE(tests));
}
