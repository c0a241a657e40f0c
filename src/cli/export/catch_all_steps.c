/* Services alone do not end such a virtual server, so all steps are named. */
#include "cli/export/catch_all_steps.h"

#include "cli/export/pool.h"
#include "cli/export/translate.h"
#include "core/model/policy.h"

#include <linux/ip_vs.h>
#include <sys/socket.h>

/* Does a client get one server for all its ports? Among separate Services, only sh does that: mh hashes the servers' ports. */
static bool joins_ports(const struct vs_entry *e)
{
	if (e->attrs.flags & VS_FLAG_PERSISTENT)
		return true;
	return sched_hashes(e->attrs.sched) && !(e->attrs.flags & IP_VS_SVC_F_SCHED_SH_PORT);
}

static void add_way(const struct forwarding *way, struct text *ret)
{
	if (forwarding_is_direct(way))
		text_add(ret, " --forwarding %s", way->method == FORWARD_ROUTE ? "route" : "tunnel");
	if (way->method == FORWARD_GUE)
		text_add(ret, " --tunnel-type gue --tunnel-port %u", way->port);
	else if (way->method == FORWARD_GRE)
		text_add(ret, " --tunnel-type gre");
	if (way->checksum)
		text_add(ret, " --tunnel-checksum %s", way->checksum == IP_VS_TUNNEL_ENCAP_FLAG_CSUM ? "csum" : "remcsum");
}

static void add_server(const struct rs_entry *rs, const struct forwarding *way, struct text *ret)
{
	char ip[IP_TEXT];

	text_add(ret, rs->row.key.ip.family == AF_INET6 ? " [%s]:" : " %s:", ip_format(&rs->row.key.ip, ip));
	if (rs->row.key.port && !forwarding_is_direct(way))
		text_add(ret, "%u", rs->row.key.port);
	else
		text_add(ret, "PORT");
	if (rs->weight != 1)
		text_add(ret, "=%u", rs->weight);
}

/* The arguments of `sluice example` for its settings and servers. ADDRESS and PORT are for the reader to fill in. */
static void add_example(const struct vs_entry *e, const struct pool *pool, struct text *ret)
{
	char ip[IP_TEXT];
	const char *address = e->mark ? "ADDRESS" : ip_format(&e->key.ip, ip);

	text_add(ret, " --name NAME --scheduler %s", joins_ports(e) ? "sh" : e->attrs.sched);
	if (e->attrs.flags & VS_FLAG_PERSISTENT)
		text_add(ret, " --persistence %us", e->attrs.timeout_s);
	add_way(&pool->way, ret);
	text_add(ret, e->key.ip.family == AF_INET6 ? " [%s]:PORT" : " %s:PORT", address);
	if (!e->mark && e->key.proto != PROTO_TCP)
		text_add(ret, "/%s", proto_name(e->key.proto));
	for (size_t i = 0; i < pool->members.n; i++)
		add_server(&pool->members.v[i].entry, &pool->way, ret);
}

void catch_all_steps(const struct old_director *director, const struct survey_vs *vs, struct translation *t)
{
	const struct catch_all it = { vs->entry.key, vs->entry.mark };
	CLEANUP(text_fini) struct text example = { 0 };
	CLEANUP(pool_fini) struct pool pool;
	char key[CATCH_ALL_TEXT];
	const char *last;

	(void)catch_all_name(&it, t->subject);
	pool_join(director, vs, &(struct definitions){ 0 }, t, &pool);
	if (it.mark) {
		translation_note(
			t, EFFECT_LEFT_OUT,
			"sluice has no firewall marks. First write a Service for each address and port that gets this mark:");
		last = "Once sluice serves them, delete the rule that sets the mark, also in the firewall's files: until "
		       "then this virtual server takes their connections, whatever is drained or fails. "
		       "`sluice doctor` names the rule.";
	} else {
		translation_note(t, EFFECT_LEFT_OUT,
				 "port 0 means all ports, and a Service has to list its ports. "
				 "First write a Service for each port that clients use:");
		last = "Once sluice has bound the address, it refuses new connections to all other ports.";
	}
	add_example(&vs->entry, &pool, &example);
	notes_add(&t->notes, NOTE_ADVICE, "  sluice example%s%s", director->as_short_file ? " --short" : "", example.s);
	if (director->as_short_file)
		notes_add(&t->notes, NOTE_ADVICE, "Copy each Service into this file, and give no server a second name.");
	if (joins_ports(&vs->entry))
		notes_add(&t->notes, NOTE_ADVICE,
			  "It gives a client one server for all ports. Separate Services do that only with the scheduler sh, "
			  "and with the same servers, weights and checks. Clients may get another server once.");
	notes_add(&t->notes, NOTE_ADVICE,
		  "Add its check, its sorry server and the servers that are out of service. With a health check, "
		  "also give them %sif-all-fail: " EXPORT_IF_ALL_FAIL,
		  director->as_short_file ? "" : "the annotation sluice/");
	(void)catch_all_ipvsadm(&it, key);
	notes_add(&t->notes, NOTE_ADVICE, "%s When `ipvsadm -Ln %s` counts no connection, delete it: ipvsadm -D %s", last, key,
		  key);
}
