/* An address waits for a list of Nodes that began after it appeared. If that list takes long, only an address that stands among
 * those of nodes goes on waiting: a load balancer's own address must work within seconds. */
#include "reconcile/pass.h"

#include "core/model/model.h"

#include <sys/socket.h>

#define PATIENCE_MS 5000
#define POLL_MS 20
#define LATE_POLL_MS 1000

void new_addresses_fini(struct new_addresses *addresses)
{
	for (size_t i = 0; i < addresses->waiting.n; i++)
		free(addresses->waiting.v[i].service);
	free(addresses->waiting.v);
	free(addresses->unverified.list.v);
	free(addresses->verified.list.v);
}

static bool has_node(const struct node_facts *facts, const struct ip *ips, size_t n, uint8_t family)
{
	for (const struct ip *ip = ips; n--; ip++) {
		const struct taken *taken = taken_find(facts->taken, facts->n_taken, ip);

		if (ip->family == family && (taken ? taken->node : ip_equal(ip, &facts->primary[family == AF_INET6])))
			return true;
	}
	return false;
}

static bool is_late(const struct reconcile *r, const struct new_address *address)
{
	return pass_now(r).ms - address->since.ms >= PATIENCE_MS;
}

static bool has_to_wait(const struct reconcile *r, const struct new_address *address)
{
	switch (r->options.list_nodes(r->options.list_nodes_ctx, address->since)) {
	case NODES_CURRENT:
		return false;
	case NODES_COMING:
		return address->among_nodes || !is_late(r, address);
	case NODES_LATER:
		return address->among_nodes;
	}
	return false;
}

static bool is_new(const struct reconcile *r, const struct wanted_vs *vs)
{
	const struct new_addresses *all = &r->new_addresses;

	return !vs->by_key && !vs->is_cluster_ip && !observed_addr(&r->observed, &vs->key.ip) &&
	       !ips_have(&all->verified, &vs->key.ip) && !ips_have(&all->unverified, &vs->key.ip);
}

bool new_addresses_hold(struct reconcile *r, const struct service_entry *entry, const struct compiled *compiled)
{
	struct new_addresses *all = &r->new_addresses;
	const struct service *s = entry->service;
	struct new_address address = { .since = pass_now(r) };
	const size_t before = all->waiting.n;

	if (!r->options.list_nodes || r->phase != PHASE_RUN) /* the first lists are of one time */
		return false;
	for (size_t i = 0; i < compiled->n_vss; i++) {
		const struct ip *ip = &compiled->vss[i].key.ip;

		if (!is_new(r, &compiled->vss[i]))
			continue;
		if (ip->family != address.ip.family)
			address.among_nodes = has_node(&r->facts.now, s->lb_ips, s->n_lb_ips, ip->family) ||
					      has_node(&r->facts.now, s->external_ips, s->n_external_ips, ip->family);
		address.ip = *ip;
		if (!has_to_wait(r, &address))
			continue;
		address.service = xstrdup(entry->name);
		*vec_push(&all->waiting) = address;
		ips_set(&all->unverified, ip, true);
	}
	return all->waiting.n > before;
}

static bool has_address(const struct ip *ip, const struct service_entry *entry)
{
	const struct service *s = entry ? entry->service : NULL;

	return s && (ips_have(&(struct ips){ { s->lb_ips, s->n_lb_ips, 0 } }, ip) ||
		     ips_have(&(struct ips){ { s->external_ips, s->n_external_ips, 0 } }, ip));
}

/* Does its Service still have it, while no owner has turned up? */
static bool is_in_doubt(const struct reconcile *r, const struct new_address *address)
{
	return has_address(&address->ip, model_entry(r->model, address->service)) &&
	       address_rule(&r->facts.now, &address->ip, CLAIM_BALANCER) == ADDRESS_UNVERIFIED;
}

static bool has_released(void *released, const struct service_entry *entry)
{
	const struct service *s = entry->service;
	bool has = false;

	for (size_t i = 0; s && i < s->n_lb_ips; i++)
		has = has || ips_have(released, &s->lb_ips[i]);
	for (size_t i = 0; s && i < s->n_external_ips; i++)
		has = has || ips_have(released, &s->external_ips[i]);
	return has;
}

static void raise_late(struct reconcile *r)
{
	const struct problem_check check = problems_check(&r->problems, "new addresses", pass_now(r));
	char ip[IP_TEXT];

	for (size_t i = 0; i < r->new_addresses.waiting.n; i++) {
		const struct new_address *address = &r->new_addresses.waiting.v[i];

		if (is_late(r, address))
			(void)problem_raise(&check, PROBLEM_ADDRESS_UNVERIFIED, address->service, ip_format(&address->ip, ip),
					    "address %s may be that of a new node, and waits for the next list of Nodes", ip);
	}
	problems_commit(&check);
}

void new_addresses_release(struct reconcile *r)
{
	struct new_addresses *all = &r->new_addresses;
	const size_t before = all->waiting.n;
	struct ips released = { 0 };

	if (!model_has_dirty(r->model))
		all->verified.list.n = 0;
	all->waiting.n = 0;
	for (size_t i = 0; i < before; i++) {
		const struct new_address *address = &all->waiting.v[i];
		const bool in_doubt = is_in_doubt(r, address);

		if (in_doubt && has_to_wait(r, address)) {
			all->waiting.v[all->waiting.n++] = *address;
			continue;
		}
		ips_set(&all->unverified, &address->ip, false);
		ips_set(&all->verified, &address->ip, in_doubt);
		ips_set(&released, &address->ip, true);
		free(address->service);
	}
	if (before)
		raise_late(r);
	if (released.list.n)
		model_touch(r->model, has_released, &released);
	free(released.list.v);
}

struct mono new_addresses_due(const struct reconcile *r)
{
	const struct new_addresses *all = &r->new_addresses;

	if (!all->waiting.n)
		return MONO_NEVER;
	return mono_after(pass_now(r), is_late(r, &all->waiting.v[all->waiting.n - 1]) ? LATE_POLL_MS : POLL_MS);
}
