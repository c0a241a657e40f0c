/* kernel/wire.h for the connections of the fake kernel. Each end answers at once, or never. test/vm/plugins/waiting.py shows the
 * same on a real kernel. */
#include "fake/fake_state.h"

#include <errno.h>

static struct fake_kernel *self(struct wire *w)
{
	return (struct fake_kernel *)(void *)((char *)w - offsetof(struct fake_kernel, wire));
}

static struct fake_conn *find(const struct fake_kernel *f, const struct connection *connection)
{
	for (size_t i = f->conns.n; i-- > 0;) {
		struct flow flow;

		conn_client(f, &f->conns.v[i], &flow);
		if (flow.port == connection->flow.port && ip_equal(&flow.client, &connection->flow.client) &&
		    vs_cmp(&f->conns.v[i].vs, &connection->vs) == 0)
			return &f->conns.v[i];
	}
	abort(); /* sluice has made it up */
}

static void list(struct wire *w, connection_fn *each, void *ctx)
{
	const struct fake_kernel *f = self(w);

	for (size_t i = 0; i < f->conns.n && !f->no_conntrack && !f->dead; i++) {
		struct connection c = { .vs = f->conns.v[i].vs, .rs = rs_first(&f->conns.v[i].rs) };

		if (c.vs.proto == PROTO_TCP && conn_flow(f, &f->conns.v[i], &c.flow) && flow_is_open(&c.flow))
			each(ctx, &c);
	}
}

static bool sweep(struct wire *w, connection_fn *each, void *ctx)
{
	list(w, each, ctx);
	return false;
}

static bool track(struct wire *w, const struct connection *connection)
{
	struct flow flow;

	return !conn_flow(self(w), find(self(w), connection), &flow);
}

static void mark(struct wire *w, const struct connection *connection)
{
	struct fake_conn *c = find(self(w), connection);

	c->client_quiet = c->server_quiet = true;
}

static void count(struct fake_kernel *f, const struct fake_conn *c, uint32_t to_server, uint32_t back)
{
	struct fake_vs *vs = table_vs(f, &c->vs);
	struct fake_rs *rs = vs ? table_rs(vs, &c->rs) : NULL;

	if (rs) {
		rs->packets[0] += to_server;
		rs->packets[1] += back;
	}
}

static void prompt(struct fake_kernel *f, struct fake_conn *c)
{
	count(f, c, !c->deaf, 1);
	if (c->deaf || c->state != CONN_OPEN)
		return;
	conn_renew(f, c);
	c->client_quiet = false;
	c->acked = true;
	if (c->stalled)
		c->notified = fake_reset(f, c->name) == 0;
}

static bool send_segment(struct wire *w, const struct connection *connection, enum wire_segment segment)
{
	struct fake_kernel *f = self(w);
	struct fake_conn *c = find(f, connection);
	const bool gone = c->state == CONN_CUT || c->state == CONN_FORGOTTEN;

	f->segments++;
	switch (segment) {
	case WIRE_NOTICE:
	case WIRE_PLAIN_NOTICE:
		c->notified = c->notified || (gone && !c->deaf);
		break;
	case WIRE_SERVER_NOTICE:
		c->server_notified = gone;
		break;
	case WIRE_PROMPT:
		prompt(f, c);
		break;
	case WIRE_END:
		if (!c->stalled)
			watch_blame(f, FAKE_CUT, c->name, &c->rs, 1, &f->op);
		return fake_reset(f, c->name) == 0;
	}
	return true;
}

static void listen_to(struct wire *w, const struct wire_probe *probes, size_t n)
{
}

static void keep_alive(struct wire *w, struct wire_probe *probes, size_t n)
{
	struct fake_kernel *f = self(w);

	for (size_t i = 0; i < n; i++) {
		struct fake_conn *c = find(f, &probes[i].connection);

		if (!c->acked)
			continue;
		c->acked = false;
		c->server_quiet = c->server_quiet && conn_is_mute(f, c);
		count(f, c, 1, !conn_is_mute(f, c));
		f->segments++;
		probes[i].sent = true;
	}
}

static void wire_free(struct wire *w)
{
}

struct wire *fake_wire(struct fake_kernel *f)
{
	static const struct wire_vtbl vtbl = { list, sweep, track, mark, send_segment, listen_to, keep_alive, wire_free };

	f->wire.v = &vtbl;
	return &f->wire;
}

int fake_deafen(struct fake_kernel *f, const char *name)
{
	struct fake_conn *c = conn_find(f, name);

	if (c)
		c->deaf = true;
	return c ? 0 : -ENOENT;
}

int fake_stall(struct fake_kernel *f, const char *name)
{
	struct fake_conn *c = conn_find(f, name);

	if (!c)
		return -ENOENT;
	c->stalled = true;
	conn_renew(f, c);
	return 0;
}

const char *fake_notified_word(const struct fake_kernel *f, const char *name)
{
	const struct fake_conn *c = conn_find(f, name);

	return !c || !c->notified ? "nobody" : c->server_notified ? "both" : "client";
}

size_t fake_segments(const struct fake_kernel *f)
{
	return f->segments;
}
