/* Members with their default values are left out, so a new member changes no expected file. */
#include "test/stored/objects.h"

#include "core/model/service.h"
#include "core/model/slice.h"

#include <inttypes.h>
#include <sys/socket.h>

static void add_number(struct text *to, const char *name, int64_t value, int64_t unset)
{
	if (value != unset)
		text_add(to, "    %s %" PRId64 "\n", name, value);
}

static void add_text(struct text *to, const char *name, const char *value)
{
	if (value && *value)
		text_add(to, "    %s %s\n", name, value);
}

static void add_ips(struct text *to, const char *name, const struct ip *ips, size_t n)
{
	char text[IP_TEXT];

	for (size_t i = 0; i < n; i++)
		add_text(to, name, ip_format(&ips[i], text));
}

#define NUMBER(of, member) add_number(to, #member, (of)->member, 0)
#define LIMIT(of, member) add_number(to, #member, (of)->member, LIMIT_NODE)
#define TEXT(of, member) add_text(to, #member, (of)->member)

static void add_addresses(struct text *to, const struct service *s)
{
	char ip[IP_TEXT], key[VS_TEXT], range[PORT_RANGE_TEXT];

	for (const struct service_port *p = s->ports; p != s->ports + s->n_ports; p++) {
		text_add(to, "    port \"%s\" %u/%s target %u node %u\n", p->name, p->port, proto_name(p->proto), p->target_port,
			 p->node_port);
		for (size_t i = 0; i < s->n_cluster_ips; i++)
			add_text(to, "  at", vs_format(&(struct vs_key){ s->cluster_ips[i], p->proto, p->port }, key));
	}
	add_ips(to, "external_ip", s->external_ips, s->n_external_ips);
	add_ips(to, "lb_ip", s->lb_ips, s->n_lb_ips);
	add_ips(to, "role_ip", s->role_ips, s->role_ips ? 2 : 0);
	for (size_t i = 0; i < s->n_ranges; i++)
		text_add(to, "    range %s/%u\n", ip_format(&s->ranges[i].ip, ip), s->ranges[i].bits);
	for (size_t i = 0; i < s->n_marked; i++)
		add_text(to, "marked", port_range_format(&s->marked[i], range));
}

static void add_check(struct text *to, const struct service *s)
{
	if (s->check.kind == CHECK_NONE)
		return;
	text_add(to, "    check %s rise %u fall %u interval_ms %" PRId64 " timeout_ms %" PRId64 "\n", check_word(s->check.kind),
		 s->check.rise, s->check.fall, s->check.interval_ms, s->check.timeout_ms);
	NUMBER(s, check.port);
	NUMBER(s, check.dns_type);
	NUMBER(s, check.retry_ms);
	TEXT(s, check.host);
	TEXT(s, check.path);
	TEXT(s, check.host_header);
	TEXT(s, check.statuses);
	TEXT(s, check.text);
	TEXT(s, check.bytes);
}

static void add_service(struct text *to, const struct service *s)
{
	char forwarding[FORWARDING_TEXT];

	NUMBER(s, unread);
	NUMBER(s, is_short);
	if (s->unread)
		return;
	TEXT(s, uid);
	add_number(to, "created", s->created, CREATED_UNKNOWN);
	add_addresses(to, s);
	NUMBER(s, internal_local);
	NUMBER(s, external_local);
	NUMBER(s, health_port);
	NUMBER(s, affinity_s);
	TEXT(s, sched);
	add_text(to, "earlier_sched", sched_name(s->earlier_sched));
	NUMBER(s, hash_port);
	NUMBER(s, one_packet);
	NUMBER(s, slow_start_ms);
	add_text(to, "forwarding", forwarding_is_direct(&s->forwarding) ? forwarding_format(&s->forwarding, forwarding) : NULL);
	LIMIT(s, drain.limit_ms);
	LIMIT(s, drain.gone_limit_ms);
	LIMIT(s, drain.dead_limit_ms);
	LIMIT(s, drain.failed_limit_ms);
	add_number(to, "drain.silence_limit_ms", s->drain.silence_limit_ms, LIMIT_NONE);
	NUMBER(s, drain.until);
	NUMBER(s, drain.udp);
	NUMBER(s, no_second_try);
	NUMBER(s, check_first);
	NUMBER(s, if_all_fail);
	NUMBER(s, checks_suspended);
	add_check(to, s);
}

static void add_hints(struct text *to, const char *kind, const char *const *names)
{
	for (; names && *names; names++)
		add_text(to, kind, *names);
}

static void add_slice(struct text *to, const struct slice *s)
{
	char ip[IP_TEXT];

	TEXT(s, service);
	NUMBER(s, unread);
	NUMBER(s, is_short);
	NUMBER(s, from_endpoints);
	add_text(to, "family", s->family == AF_INET6 ? "IPv6" : "IPv4");
	NUMBER(s, weight);
	NUMBER(s, no_weight);
	NUMBER(s, usual_weight);
	NUMBER(s, backup);
	for (size_t i = 0; i < s->n_ports; i++)
		text_add(to, "    port \"%s\" %u/%s\n", s->ports[i].name, s->ports[i].port, proto_name(s->ports[i].proto));
	for (size_t i = 0; i < s->n_endpoints; i++) {
		const struct slice_endpoint *e = &s->endpoints[i];

		text_add(to, "    endpoint %s%s%s%s\n", ip_format(&e->ip, ip), e->ready ? " ready" : "",
			 e->serving ? " serving" : "", e->terminating ? " terminating" : "");
		add_text(to, "  hostname", slice_hostname(s, i));
		add_text(to, "  node", slice_node_name(s, i));
		add_hints(to, "  for zone", e->hints ? e->hints->zones : NULL);
		add_hints(to, "  for node", e->hints ? e->hints->nodes : NULL);
	}
}

void object_describe(const struct change *object, bool used, struct text *to)
{
	const char *use = used ? "" : " unused";

	if (object->service) {
		text_add(to, "  service %s/%s%s\n", object->service->ns, object->service->name, use);
		add_service(to, object->service);
	} else if (object->slice) {
		text_add(to, "  slice %s/%s%s\n", object->slice->ns, object->slice->name, use);
		add_slice(to, object->slice);
	}
	for (const struct wrong_value *w = change_wrong(object); w; w = w->next)
		add_text(to, "wrong", w->name);
}
