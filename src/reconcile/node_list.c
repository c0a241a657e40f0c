/* Binding another node's address would cut that node off. Only addresses that are bound and are no cluster IPs can be such, so
 * the source need not list the Nodes before the first of them. Until it has, they wait. */
#include "reconcile/pass.h"

#include "core/model/model.h"

#define POLL_MS 20
#define LATE_MS 5000 /* many times what a list of 1,000 Nodes takes */
#define LATE_POLL_MS 1000

void node_list_ask(struct reconcile *r, const struct compiled *compiled)
{
	if (r->facts.now.nodes_unknown && compiled->needs_nodes && !node_list_is_awaited(r))
		r->nodes_asked_at = pass_now(r);
}

bool node_list_is_awaited(const struct reconcile *r)
{
	return mono_set(r->nodes_asked_at);
}

static bool is_late(const struct reconcile *r)
{
	return pass_now(r).ms - r->nodes_asked_at.ms >= LATE_MS;
}

static bool has_outside_address(void *ctx, const struct service_entry *entry)
{
	return entry->service && (entry->service->n_external_ips || entry->service->n_lb_ips);
}

void node_list_update(struct reconcile *r)
{
	struct problem_check check;

	if (!node_list_is_awaited(r))
		return;
	check = problems_check(&r->problems, "list of Nodes", pass_now(r));
	if (r->options.list_nodes(r->options.list_nodes_ctx) == NODES_CURRENT) {
		r->facts.now.nodes_unknown = false;
		r->nodes_asked_at = MONO_NEVER;
		model_touch(r->model, has_outside_address, NULL);
	} else if (is_late(r)) {
		(void)problem_raise(&check, PROBLEM_ADDRESS_UNVERIFIED, "node", NULL,
				    "external IPs may be addresses of nodes, and wait for the first list of Nodes");
	}
	problems_commit(&check);
}

struct mono node_list_due(const struct reconcile *r)
{
	return node_list_is_awaited(r) ? mono_after(pass_now(r), is_late(r) ? LATE_POLL_MS : POLL_MS) : MONO_NEVER;
}
