/* Translates the rows of /proc/net/ip_vs_conn_sync into flows. That file also has the connections that began here. */
#include "kernel/ipvs/connections.h"

#include <errno.h>
#include <string.h>

#define SLICE 40 /* rows: about one page, for which the kernel walks its table from the start */

static struct flow flow_of_row(const struct ipvs_connection *row)
{
	static const struct {
		const char *word;
		enum flow_state state;
		uint32_t timeout_s; /* a constant of ip_vs_proto_tcp.c; 0: it can be set, or does not matter */
	} states[] = {
		{ "SYN_RECV", FLOW_SYN, 60 },     { "ESTABLISHED", FLOW_ESTABLISHED, 0 },
		{ "FIN_WAIT", FLOW_FIN_WAIT, 0 }, { "CLOSE_WAIT", FLOW_CLOSE_WAIT, 0 },
		{ "LAST_ACK", FLOW_LAST_ACK, 0 }, { "TIME_WAIT", FLOW_TIME_WAIT, 120 },
		{ "CLOSE", FLOW_CLOSE, 10 },
	};
	struct flow flow = { .state = FLOW_OTHER, .synced = row->synced, .left_s = row->left_s };

	flow.client = flow.seen_as = row->client;
	flow.port = flow.seen_port = row->port;
	for (size_t i = 0; i < ARRAY_SIZE(states); i++) {
		if (strcmp(row->state, states[i].word) != 0)
			continue;
		flow.state = (uint8_t)states[i].state;
		flow.idle_s = states[i].timeout_s > row->left_s ? states[i].timeout_s - row->left_s - 1 : 0;
	}
	return flow;
}

int ipvs_connections_read(struct ipvs_table *table, uint8_t proto, connection_fn *each, void *ctx)
{
	struct ipvs_connection row;
	int code;

	if (!each) {
		ipvs_table_close(table);
		return 0;
	}
	code = table->file ? 0 : ipvs_table_open(table, "/proc/thread-self/net/ip_vs_conn_sync");
	if (code < 0)
		return code;
	for (int i = 0; i < SLICE; i++) {
		if (!ipvs_connection_next(table->file, &row))
			return ferror(table->file) ? -EIO : 0;
		if (!proto || row.vs.proto == proto)
			each(ctx, &(struct connection){ row.vs, row.rs, flow_of_row(&row) });
	}
	return SLICE;
}
