/* Thousands of UDP backends that never reply, on one node, and a name server on another. */
#include "test/unit/support/objects.h"

#include "core/health/samples.h"
#include "core/health/udp_health.h"

#include <sys/socket.h>

#define ONE_WAY (2 * (size_t)OUTLIERS_MAX)
#define NAME_SERVER ONE_WAY

static const char *const names[] = { "n1", "n2" };
static const char *const ports[] = { "192.168.0.1:10256", "192.168.0.2:10256" };

struct world {
	struct outliers o;
	struct model *model;
	struct prober prober;
	size_t probes[2], answered[2]; /* by node */
	bool dead[2];
};

static struct target backend(size_t i)
{
	struct target target = { .at = rs_of("10.1.0.0:8080"), .node = slice_number(names[i == NAME_SERVER]) };

	target.at.ip.bytes[2] = (uint8_t)(i >> 8);
	target.at.ip.bytes[3] = (uint8_t)i;
	return target;
}

static struct targets backends_of(void *ctx, const struct vs_key *vs)
{
	struct targets all = { 0 };

	*vec_push(&all.list) = backend(vs->port);
	return all;
}

static enum answer probe(void *ctx, const struct rs_key *to)
{
	if (to->port == NODE_PROBE_PORT)
		((struct world *)ctx)->probes[to->ip.bytes[3] - 1]++;
	return ANSWER_NONE;
}

static void sample(struct world *w, size_t i)
{
	const struct report sent = { .sign = SIGN_SENT, .vs = { .proto = PROTO_UDP, .port = (uint16_t)i }, .rs = backend(i).at };

	samples_add(&w->o, &sent);
}

/* Each one-way backend is sampled in each SAMPLE_MS. */
static void run(struct world *w, int64_t ms)
{
	const size_t ticks = SAMPLE_MS / SAMPLE_TICK_MS;
	struct report unanswered;

	for (const int64_t end = w->o.now.ms + ms; w->o.now.ms < end; w->o.now.ms += SAMPLE_TICK_MS) {
		for (size_t i = (size_t)w->o.now.ms / SAMPLE_TICK_MS % ticks; i < ONE_WAY; i += ticks)
			sample(w, i);
		while (samples_take_unanswered(&w->o, &unanswered))
			udp_health_unanswered(&w->o, &unanswered);
		node_health_run(&w->o);
		udp_health_run(&w->o);
		for (size_t n = 0; n < 2; n++) {
			const struct rs_key port = rs_of(ports[n]);

			for (; w->answered[n] < w->probes[n] && !w->dead[n]; w->answered[n]++)
				node_health_probed(&w->o, &port, ANSWER_REFUSED);
		}
	}
}

static int setup(void **state)
{
	struct world *w = xzalloc(sizeof(*w));
	struct slice *slice = a_slice("web", "web", AF_INET);
	struct change change;

	w->model = model_new();
	for (size_t n = 0; n < 2; n++) {
		const struct rs_key port = rs_of(ports[n]);
		struct node *node = node_new();

		node->name = names[n];
		node->zone = "";
		node->ips = arena_dup(node->arena, &port.ip, sizeof(port.ip));
		node->n_ips = 1;
		(void)model_tell(w->model, NULL, &(struct change){ .kind = CHANGE_NODE, .node = node });
		an_endpoint(slice, n ? "10.2.0.2" : "10.2.0.1", "rs", names[n]);
	}
	change = slice_change(slice);
	(void)model_tell(w->model, NULL, &change);
	(void)model_update(w->model, NULL, NULL);
	w->prober = (struct prober){ .probe = probe, .ctx = w };
	w->o = (struct outliers){ .model = w->model, .prober = &w->prober, .backends_of = backends_of };
	node_health_update(&w->o);
	run(w, 10000);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;

	outliers_fini(&w->o);
	model_free(w->model);
	free(w);
	return 0;
}

static bool is_ejected(const struct world *w, size_t i)
{
	const struct target target = backend(i);
	const struct outlier *found = outlier_find(&w->o.udp, &target.at);

	return found && found->verdict.cause;
}

static void they_share_the_probes_of_their_node(void **state)
{
	struct world *w = *state;
	const size_t before = w->probes[0];

	run(w, 40000);
	assert_in_range(w->probes[0] - before, 9, 10);
}

static void they_hide_no_dead_name_server(void **state)
{
	struct world *w = *state;
	const struct target server = backend(NAME_SERVER);

	udp_health_reply(&w->o, &server.at);
	run(w, 5000);
	w->dead[1] = true;
	sample(w, NAME_SERVER);
	run(w, 1000);
	assert_true(is_ejected(w, NAME_SERVER));
	assert_false(node_health_verdict(&w->o, server.node).unproven);
	assert_false(is_ejected(w, 0));
}

static void all_are_ejected_with_their_node(void **state)
{
	struct world *w = *state;

	w->dead[0] = true;
	run(w, 7000);
	for (size_t i = 0; i < ONE_WAY; i++)
		assert_true(is_ejected(w, i));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(they_share_the_probes_of_their_node, setup, teardown),
		cmocka_unit_test_setup_teardown(they_hide_no_dead_name_server, setup, teardown),
		cmocka_unit_test_setup_teardown(all_are_ejected_with_their_node, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
