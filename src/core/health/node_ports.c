/* One small entry for each Node, found by its name's number and by its address. */
#include "core/health/node_ports.h"

#include <string.h>

struct node_port {
	uint64_t node;
	struct rs_key at;
	bool answered, listed;
	int64_t retry_ms;
	struct mono next; /* of its next probe */
};

static bool has_number(const void *port, const void *node)
{
	return ((const struct node_port *)port)->node == *(const uint64_t *)node;
}

static bool has_address(const void *port, const void *ip)
{
	return ip_equal(&((const struct node_port *)port)->at.ip, ip);
}

static struct node_port *find(const struct node_ports *ports, uint64_t node)
{
	return map_find(&ports->by_number, &node, sizeof(node), has_number);
}

static struct node_port *find_at(const struct node_ports *ports, const struct ip *ip)
{
	return map_find(&ports->by_address, ip, sizeof(*ip), has_address);
}

static void drop(struct node_ports *ports, struct node_port *port)
{
	map_remove(&ports->by_number, &port->node, sizeof(port->node), port);
	map_remove(&ports->by_address, &port->at.ip, sizeof(port->at.ip), port);
	free(port);
}

void node_ports_fini(struct node_ports *ports)
{
	struct node_port *port;

	MAP_EACH(&ports->by_number, port)
		drop(ports, port);
	map_fini(&ports->by_number);
	map_fini(&ports->by_address);
}

struct update {
	struct node_ports *ports;
	uint64_t here;
	struct mono now;
};

static void keep_node(void *ctx, const struct node *node)
{
	const struct update *u = ctx;
	struct node_port *port = find(u->ports, slice_number(node->name));

	if (port && node->n_ips && ip_equal(&port->at.ip, &node->ips[0]))
		port->listed = true;
}

static void add_node(void *ctx, const struct node *node)
{
	const struct update *u = ctx;
	const uint64_t number = slice_number(node->name);
	struct node_port *port;

	if (number == u->here || !node->n_ips || find(u->ports, number) || find_at(u->ports, &node->ips[0]))
		return;
	port = xmalloc(sizeof(*port));
	*port = (struct node_port){ .node = number, .at = { .ip = node->ips[0], .port = NODE_PROBE_PORT },
				    .retry_ms = NODE_PORT_RETRY_MS, .next = u->now };
	map_add(&u->ports->by_number, &port->node, sizeof(port->node), port);
	map_add(&u->ports->by_address, &port->at.ip, sizeof(port->at.ip), port);
	u->ports->due = u->now;
}

void node_ports_update(struct node_ports *ports, const struct model *model, const char *here, struct mono now)
{
	struct update u = { ports, slice_number(here), now };
	struct node_port *port;

	model_each_node(model, keep_node, &u);
	MAP_EACH(&ports->by_number, port)
		if (port->listed)
			port->listed = false;
		else
			drop(ports, port);
	model_each_node(model, add_node, &u);
}

struct mono node_ports_step(struct node_ports *ports, const struct prober *prober, struct mono now)
{
	struct node_port *port;

	if (!ports->by_number.n)
		return MONO_NEVER;
	if (!mono_reached(ports->due, now))
		return ports->due;
	ports->due = MONO_NEVER;
	MAP_EACH(&ports->by_number, port) {
		if (port->answered)
			continue;
		if (!mono_reached(port->next, now)) {
			ports->due = mono_min(ports->due, port->next);
			continue;
		}
		port->next = mono_after(now, port->retry_ms);
		port->retry_ms *= port->retry_ms < NODE_PORT_RETRY_MAX_MS ? 2 : 1;
		(void)prober->probe(prober->ctx, &port->at);
		ports->due = mono_after(now, NODE_PORT_GAP_MS);
		break;
	}
	return ports->due;
}

void node_ports_note(struct node_ports *ports, const struct rs_key *from, enum answer answer)
{
	struct node_port *port = from->port == NODE_PROBE_PORT ? find_at(ports, &from->ip) : NULL;

	if (port && (answer == ANSWER_ACCEPTED || answer == ANSWER_REFUSED))
		port->answered = true;
}

const struct rs_key *node_ports_find(const struct node_ports *ports, uint64_t node)
{
	const struct node_port *port = find(ports, node);

	return port && port->answered ? &port->at : NULL;
}

void node_ports_doubt(struct node_ports *ports, uint64_t node, struct mono now)
{
	struct node_port *port = find(ports, node);

	if (!port)
		return;
	port->answered = false;
	port->retry_ms = NODE_PORT_RETRY_MS;
	port->next = now;
	ports->due = now;
}
