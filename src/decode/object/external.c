/* Reads what clients outside the cluster see of a Service: external addresses, load balancers and source ranges. */
#include "decode/object/parts.h"

#include "base/text.h"
#include "core/model/node_facts.h"

#include <string.h>

#define IGNORED "ignored"

static void take_ip(const struct field *f, struct ips *ips, struct object_error *mistake)
{
	struct object_error wrong = { 0 };
	struct ip ip;

	if (!kube_address(f, &ip, &wrong)) {
		object_mistake(f, mistake, "must be a usable IP address", IGNORED);
		return;
	}
	*vec_push(&ips->list) = ip;
}

/* Moves the addresses into the arena, sorted and without duplicates. */
static struct ip *move_ips(struct ips *ips, struct arena *arena, uint32_t *ret_n)
{
	struct ip *moved;

	ips_sort(ips);
	*ret_n = (uint32_t)ips->list.n;
	moved = arena_dup(arena, ips->list.v, ips->list.n * sizeof(*ips->list.v));
	free(ips->list.v);
	return moved;
}

static bool read_external_ips(const struct field *spec, struct service *service, struct object_error *error, struct object_error *mistake)
{
	struct field list = field_key(spec, "externalIPs");
	struct ips ips = { 0 };

	if (!field_array(&list, SIZE_MAX, error))
		return false;
	for (size_t i = 0; i < json_array_size(list.json); i++) {
		struct field item = field_item(&list, i);

		take_ip(&item, &ips, mistake);
	}
	service->external_ips = move_ips(&ips, service->arena, &service->n_external_ips);
	return true;
}

/* Only with ipMode VIP do packets arrive with the load balancer's address. An ingress may have a hostname and
 * no address. */
static void take_ingress(const struct field *item, struct ips *ips, struct object_error *mistake)
{
	struct field ip = field_key(item, "ip"), mode = field_key(item, "ipMode");
	const char *mode_text = json_string_value(mode.json);

	if (mode_text && *mode_text && strcmp(mode_text, "VIP") != 0)
		return;
	if (ip.json && !(json_is_string(ip.json) && !*json_string_value(ip.json)))
		take_ip(&ip, ips, mistake);
}

/* Other programs write the status, so nothing in it makes the Service invalid. */
static void read_balancers(const struct field *root, struct service *service, struct object_error *mistake)
{
	struct field status = field_key(root, "status"), balancer = field_key(&status, "loadBalancer"), list = field_key(&balancer, "ingress");
	struct ips ips = { 0 };

	if (list.json && !json_is_array(list.json)) {
		object_mistake(&list, mistake, "must be a list", IGNORED);
		return;
	}
	for (size_t i = 0; i < json_array_size(list.json); i++) {
		struct field item = field_item(&list, i);

		take_ingress(&item, &ips, mistake);
	}
	service->lb_ips = move_ips(&ips, service->arena, &service->n_lb_ips);
}

static void take_range(const struct field *f, const char *text, struct service *service, struct object_error *mistake)
{
	CLEANUP(free_p) char *trimmed = xstrdup(text + strspn(text, " \t"));
	struct cidr cidr;

	trimmed[strcspn(trimmed, " \t")] = 0;
	if (cidr_parse(trimmed, &cidr) < 0) {
		object_mistake(f, mistake, "must be a range of addresses like 10.0.0.0/8", IGNORED);
		return;
	}
	service->ranges[service->n_ranges++] = cidr;
}

/* Call this when a range was ignored. A family without ranges allows all clients, and the ignored one may
 * have been its only range. So give such a family a range that has no clients. */
static void deny_rest(const struct field *list, struct service *service, struct object_error *mistake)
{
	static const char *const no_clients[] = { "0.0.0.0/32", "::/128" };
	size_t n = service->n_ranges;

	for (size_t i = 0; i < ARRAY_SIZE(no_clients); i++) {
		struct cidr cidr;
		bool found = false;

		if (cidr_parse(no_clients[i], &cidr) < 0)
			abort();
		for (size_t j = 0; j < n; j++)
			found = found || service->ranges[j].ip.family == cidr.ip.family;
		if (!found)
			service->ranges[service->n_ranges++] = cidr;
	}
	if (!n)
		object_mistake(list, mistake, "has no valid range", "no client is allowed");
}

static bool read_ranges(const struct field *spec, struct service *service, struct object_error *error, struct object_error *mistake)
{
	struct field list = field_key(spec, "loadBalancerSourceRanges");
	size_t n = json_array_size(list.json);

	if (!field_array(&list, SIZE_MAX, error))
		return false;
	service->ranges = arena_alloc(service->arena, (n + 1) * sizeof(*service->ranges));
	for (size_t i = 0; i < n; i++) {
		struct field item = field_item(&list, i);
		const char *text;

		if (!field_text(&item, &text, error))
			return false;
		if (text)
			take_range(&item, text, service, mistake);
	}
	if (service->n_ranges < n)
		deny_rest(&list, service, mistake);
	return true;
}

bool kube_external(const struct field *root, const struct field *spec, const struct kube_meta *meta, bool balanced, struct service *service,
		   struct object_error *error, struct object_error *mistake)
{
	static const char *const words[] = { "Cluster", "Local" };
	struct field policy = field_key(spec, "externalTrafficPolicy"), health = field_key(spec, "healthCheckNodePort");
	int64_t health_port = 0;
	size_t word;

	if (!object_word(&policy, words, ARRAY_SIZE(words), &word, error, meta->accepted ? mistake : NULL) ||
	    !field_number(&health, 0, 65535, &health_port, error) ||
	    !read_external_ips(spec, service, error, mistake))
		return false;
	service->external_local = word == 1;
	if (!balanced)
		return true;
	service->health_port = word == 1 ? (uint16_t)health_port : 0;
	read_balancers(root, service, mistake);
	return read_ranges(spec, service, error, mistake);
}
