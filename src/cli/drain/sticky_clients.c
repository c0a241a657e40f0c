/* Reads the sessions of a backend from the table of IPVS. The daemon only has their number. */
#include "cli/drain/sticky_clients.h"

#include "kernel/ipvs/proc.h"

#define NAMED_MAX 3
#define ROWS_MAX 20000   /* up to Linux 6.12, reading the table takes quadratic time */
#define LEFT_PORT 0xffff /* of a session whose client has moved on (ip_vs_check_template()) */

struct sessions {
	VEC(struct ipvs_connection) list;
};

static bool is_session_of(const struct ipvs_connection *row, const struct backend *backend)
{
	struct backend server = *backend;

	*server.service = 0; /* the kernel knows no Services */
	return !row->port && row->rs.port != LEFT_PORT && backend_is(&server, NULL, &row->rs);
}

static void read_sessions(const struct backend *backend, struct sessions *ret)
{
	struct ipvs_table table;
	struct ipvs_connection row;
	char line[IPVS_LINE_BYTES];

	if (ipvs_table_open(&table, "/proc/thread-self/net/ip_vs_conn") < 0)
		return;
	for (size_t i = 0; i < ROWS_MAX && fgets(line, sizeof(line), table.file); i++)
		if (ipvs_row_parse(line, &row) && is_session_of(&row, backend))
			*vec_push(&ret->list) = row;
	ipvs_table_close(&table);
}

static int longest_first(const void *pa, const void *pb)
{
	const struct ipvs_connection *a = pa, *b = pb;

	return (a->left_s < b->left_s) - (a->left_s > b->left_s);
}

/* A client has a session in each virtual server. Keeps the first of each, and one more than are named. */
static void keep_distinct(struct sessions *sessions)
{
	struct ipvs_connection *rows = sessions->list.v;
	size_t n = 0;

	for (size_t i = 0; i < sessions->list.n && n <= NAMED_MAX; i++) {
		size_t same = 0;

		while (same < n && !ip_equal(&rows[same].client, &rows[i].client))
			same++;
		if (same == n)
			rows[n++] = rows[i];
	}
	sessions->list.n = n;
}

void sticky_clients_describe(const struct backend *backend, struct text *ret)
{
	struct sessions sessions = { 0 };
	char ip[IP_TEXT];

	read_sessions(backend, &sessions);
	sort_rows(sessions.list.v, sessions.list.n, sizeof(*sessions.list.v), longest_first);
	keep_distinct(&sessions);
	for (size_t i = 0; i < sessions.list.n && i < NAMED_MAX; i++)
		text_add(ret, "%s%s", i ? ", " : " Sticky clients: ", ip_format(&sessions.list.v[i].client, ip));
	if (sessions.list.n)
		text_add(ret, "%s.", sessions.list.n > NAMED_MAX ? ", and more (`ipvsadm -Lnc`)" : "");
	free(sessions.list.v);
}
