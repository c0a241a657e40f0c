/* Session affinity: how its templates are counted, and what a weight of 0 and a deletion do to them. */
#include "contract/contract.h"

#include "kernel/sysctl.h"

#define VS "203.0.113.10:80/tcp"
#define VS6 "[2001:db8:2::10]:80/tcp"
#define RS "192.0.2.11:8080"
#define RS_OTHER "192.0.2.12:8080"
#define RS6 "[2001:db8:1::11]:8080"
#define FIRST "198.51.100.90:40001"
#define SECOND "198.51.100.90:40002"
#define FLUSHED_MS 2000

static struct rs_row row_of(struct contract *c, const char *vs_text, const char *rs_text)
{
	CLEANUP(kernel_rss_fini) struct kernel_rss rss = { 0 };
	const struct vs_key vs = vs_of(vs_text);
	const struct rs_key rs = rs_of(rs_text);

	if (c->k->v->list_rs(c->k, &vs, &rss, NULL) == 0)
		for (size_t i = 0; i < rss.rows.n; i++)
			if (rs_equal(&rss.rows.v[i].key, &rs))
				return rss.rows.v[i];
	return (struct rs_row){ .active = UINT32_MAX, .templates = UINT32_MAX };
}

static void serve(struct contract *c, const char *vs, const char *rs, uint32_t timeout_s)
{
	struct op op = op_vs(OP_VS_ADD, vs);

	op.attrs = (struct vs_attrs){ .sched = "rr", .flags = VS_FLAG_PERSISTENT, .timeout_s = timeout_s };
	CHECK_INT(c, c->k->v->prepare(c->k, NULL, NULL), 0);
	CHECK_INT(c, do_op(c, (struct op){ .kind = OP_ADDR_ADD, .vs.ip = op.vs.ip }), 0);
	CHECK_INT(c, do_op(c, op), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, vs, rs, 1), 0);
}

/* RS has the client and weight 0, and RS_OTHER serves. */
static void drain_with_client(struct contract *c, bool keep)
{
	const struct sysctl_options sysctls = { .root = "/proc/sys", .keeps_sessions = keep };

	if (c->fake)
		fake_keep_sessions(c->fake, keep);
	else
		CHECK_INT(c, sysctl_apply(&sysctls, NULL, NULL, NULL), 0);
	serve(c, VS, RS, 600);
	hand_connect(c, FIRST, VS);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS_OTHER, 1), 0);
	CHECK_INT(c, do_rs(c, OP_RS_ZERO, VS, RS, 0), 0);
}

static void sessions_are_counted_once_for_each_client(struct contract *c)
{
	serve(c, VS, RS, 600);
	serve(c, VS6, RS6, 600);
	CHECK_INT(c, row_of(c, VS, RS).templates, 0);
	hand_connect(c, FIRST, VS);
	hand_connect(c, SECOND, VS);
	hand_connect(c, "[2001:db8:3::90]:40001", VS6);
	CHECK_INT(c, row_of(c, VS, RS).templates, 1);
	CHECK_INT(c, row_of(c, VS6, RS6).templates, 1);
}

static void sessions_last_as_long_as_their_connections(struct contract *c)
{
	serve(c, VS, RS, 1);
	hand_connect(c, FIRST, VS);
	hand_wait(c, 2500);
	CHECK_INT(c, row_of(c, VS, RS).templates, 1);
}

static void sessions_that_move_are_still_counted(struct contract *c)
{
	drain_with_client(c, false);
	hand_connect(c, SECOND, VS);
	CHECK_INT(c, row_of(c, VS, RS_OTHER).active, 1);
	CHECK_INT(c, row_of(c, VS, RS).templates, 1);
}

static void sessions_stay_at_weight_0_on_request(struct contract *c)
{
	drain_with_client(c, true);
	hand_connect(c, SECOND, VS);
	CHECK_INT(c, row_of(c, VS, RS).active, 2);
	CHECK_INT(c, row_of(c, VS, RS_OTHER).templates, 0);
}

static void sessions_end_with_their_server_and_do_not_return(struct contract *c)
{
	drain_with_client(c, true);
	CHECK_INT(c, do_rs(c, OP_RS_DEL, VS, RS, 0), 0);
	hand_wait(c, FLUSHED_MS);
	CHECK_INT(c, do_rs(c, OP_RS_ADD, VS, RS, 0), 0);
	CHECK_INT(c, row_of(c, VS, RS).templates, 0);
	hand_connect(c, SECOND, VS);
	CHECK_INT(c, row_of(c, VS, RS_OTHER).active, 1);
}

const struct contract_test contract_sessions[] = {
	CONTRACT_TEST_CLIENTS(sessions_are_counted_once_for_each_client),
	CONTRACT_TEST_CLIENTS(sessions_last_as_long_as_their_connections),
	CONTRACT_TEST_CLIENTS(sessions_that_move_are_still_counted),
	CONTRACT_TEST_CLIENTS(sessions_stay_at_weight_0_on_request),
	CONTRACT_TEST_CLIENTS(sessions_end_with_their_server_and_do_not_return),
	{ 0 },
};
