/* Binding another node's address would cut that node off. So a new external IP or load balancer address is bound only when the
 * source has all Nodes as they were when it appeared, and the source keeps them up to date while a Service has such an address.
 * Cluster IPs and steered addresses need neither. */
#include "reconcile/pass.h"

#include "core/model/model.h"

#define POLL_MS 20
#define LATE_MS 5000 /* many times what a list of 1,000 Nodes takes */
#define LATE_POLL_MS 1000

void node_list_fini(struct node_list *list)
{
	free(list->unverified.list.v);
	free(list->still_steered.list.v);
	free(list->verified.list.v);
}

static void count_service(struct reconcile *r, const struct compiled *before, const struct compiled *compiled)
{
	r->node_list.n_services += compiled->needs_nodes;
	r->node_list.n_services -= before && before->needs_nodes;
	r->options.keep_nodes(r->options.nodes_ctx, r->node_list.n_services > 0);
}

static bool is_bound_or_verified(const struct reconcile *r, const struct ip *ip)
{
	const struct seen_addr *seen = observed_addr(&r->observed, ip);

	return (seen && seen->bound) || ips_have(&r->node_list.verified, ip);
}

/* Returns false if the source has all Nodes already. */
static bool hold_back(struct reconcile *r, const struct ip *ip)
{
	struct node_list *list = &r->node_list;
	const bool is_first = !node_list_is_awaited(r);

	if (is_first)
		list->waiting_since = pass_now(r);
	if (is_first || r->phase == PHASE_RUN) /* one list is enough for all addresses of the start */
		list->last_appeared = pass_now(r);
	if (is_first && r->options.has_nodes(r->options.nodes_ctx, list->last_appeared))
		return false;
	ips_set(&list->unverified, ip, true);
	return true;
}

/* earlier: the same virtual server before this change; NULL: none. Returns true if its address has to wait. */
static bool check_binding(struct reconcile *r, const struct wanted_vs *vs, const struct wanted_vs *earlier)
{
	const struct ip *ip = &vs->key.ip;

	if (vs->by_key || (vs->claim != CLAIM_EXTERNAL && vs->claim != CLAIM_BALANCER) || (earlier && !earlier->by_key))
		return false;
	if (earlier && !earlier->steered) {
		/* Its owner has removed it from this node. Waiting would cut connections, but another Node may soon list it. */
		(void)r->options.has_nodes(r->options.nodes_ctx, pass_now(r));
		return false;
	}
	if (is_bound_or_verified(r, ip) || !hold_back(r, ip))
		return false;
	if (earlier)
		ips_set(&r->node_list.still_steered, ip, true);
	return true;
}

static bool was_refused(const struct compiled *before, const struct ip *ip)
{
	for (size_t i = 0; before && i < before->n_refused; i++)
		if (ip_equal(&before->refused[i].ip, ip))
			return true;
	return false;
}

/* The Node that seems to have a new address may be gone. */
static void check_refusal(struct reconcile *r, const struct ip *ip, const struct compiled *before)
{
	const struct taken *taken = taken_find(r->facts.now.taken, r->facts.now.n_taken, ip);

	if (taken && taken->node && !was_refused(before, ip) && !is_bound_or_verified(r, ip))
		(void)hold_back(r, ip);
}

bool node_list_holds_back(struct reconcile *r, const struct compiled *before, const struct compiled *compiled)
{
	bool held = false;

	if (!r->options.has_nodes)
		return false;
	count_service(r, before, compiled);
	if (!compiled->needs_nodes)
		return false;
	for (size_t i = 0; i < compiled->n_refused; i++)
		check_refusal(r, &compiled->refused[i].ip, before);
	for (size_t i = 0; i < compiled->n_vss; i++)
		held = check_binding(r, &compiled->vss[i], compiled_find(before, &compiled->vss[i].key)) || held;
	return held;
}

bool node_list_is_awaited(const struct reconcile *r)
{
	return r->node_list.unverified.list.n > 0;
}

static bool is_late(const struct reconcile *r)
{
	return pass_now(r).ms - r->node_list.waiting_since.ms >= LATE_MS;
}

static bool has_any(const struct ips *wanted, const struct ip *ips, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (ips_have(wanted, &ips[i]))
			return true;
	return false;
}

static bool has_verified_address(void *verified, const struct service_entry *entry)
{
	const struct service *s = entry->service;

	return s && (has_any(verified, s->external_ips, s->n_external_ips) || has_any(verified, s->lb_ips, s->n_lb_ips));
}

static void release(struct reconcile *r)
{
	struct node_list *list = &r->node_list;

	for (size_t i = 0; i < list->unverified.list.n; i++)
		*vec_push(&list->verified.list) = list->unverified.list.v[i];
	ips_sort(&list->verified);
	list->unverified.list.n = list->still_steered.list.n = 0;
	model_touch(r->model, has_verified_address, &list->verified);
}

void node_list_update(struct reconcile *r)
{
	struct problem_check check;

	if (!model_has_dirty(r->model))
		r->node_list.verified.list.n = 0;
	if (!node_list_is_awaited(r))
		return;
	check = problems_check(&r->problems, "list of Nodes", pass_now(r));
	if (!r->node_list.n_services)
		r->node_list.unverified.list.n = r->node_list.still_steered.list.n = 0;
	else if (r->options.has_nodes(r->options.nodes_ctx, r->node_list.last_appeared))
		release(r);
	else if (is_late(r))
		(void)problem_raise(&check, PROBLEM_ADDRESS_UNVERIFIED, "node", NULL,
				    "new external addresses may be those of nodes, and wait for a list of Nodes");
	problems_commit(&check);
}

struct mono node_list_due(const struct reconcile *r)
{
	return node_list_is_awaited(r) ? mono_after(pass_now(r), is_late(r) ? LATE_POLL_MS : POLL_MS) : MONO_NEVER;
}
