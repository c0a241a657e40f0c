/* Makes one Service of each virtual server. If sluice would change the virtual server to match it, the Service is only a
 * comment: then sluice leaves the virtual server alone. */
#include "cli/export_text.h"

#include "cli/draft.h"
#include "core/doctor/catch_all.h"
#include "core/model/policy.h"

#include <linux/ip_vs.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define AFFINITY_MAX_S 86400
#define COMMENT_COLUMNS 98
#define IF_ALL_FAIL "backup-or-refuse" /* as keepalived and ldirectord do */

#define UNKNOWN \
	"The table does not have health checks, servers that fail theirs now, or sorry servers that are not in use: add them. " \
	"A sorry server that is in use looks like any other server: give its EndpointSlice the annotation sluice/backup."

enum effect {
	EFFECT_NONE,     /* the Service says what the kernel has */
	EFFECT_LOST,     /* it lacks a setting, which stays in the kernel for now */
	EFFECT_LEFT_OUT, /* it would change the virtual server */
};

struct writer {
	struct text *out, *notes;
	bool complete;
	char subject[CATCH_ALL_TEXT]; /* the current virtual server */
	bool left_out;
};

static void add_comment(struct text *ret, const char *lines)
{
	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		text_add(ret, "# %.*s\n", (int)n, lines);
	}
}

static void add_note(struct writer *w, const char *sentence)
{
	CLEANUP(text_fini) struct text wrapped = { 0 };

	text_add(w->notes, "%s\n", sentence);
	text_add_wrapped(&wrapped, sentence, 0, COMMENT_COLUMNS);
	add_comment(w->out, text_str(&wrapped));
}

static void note(struct writer *w, enum effect effect, const char *fmt, ...) PRINTF(3, 4);
static void note(struct writer *w, enum effect effect, const char *fmt, ...)
{
	static const char *const leads[] = { "", " loses a setting", " is left out" };
	CLEANUP(free_p) char *what = NULL, *sentence = NULL;
	va_list ap;

	va_start(ap, fmt);
	what = xvfmt(fmt, ap);
	va_end(ap);
	sentence = xfmt("%s%s: %s", w->subject, leads[effect], what);
	add_note(w, sentence);
	w->complete = w->complete && effect == EFFECT_NONE;
	w->left_out = w->left_out || effect == EFFECT_LEFT_OUT;
}

static void take_attrs(struct writer *w, const struct survey_vs *vs, struct draft *d)
{
	const uint32_t flags = vs->entry.attrs.flags & ~(uint32_t)(VS_FLAG_PERSISTENT | VS_FLAG_HASHED | IP_VS_SVC_F_ONEPACKET);
	const enum hash_port port = flags & IP_VS_SVC_F_SCHED_SH_PORT ? HASH_PORT_ON : HASH_PORT_OFF;
	const char *sched = vs->entry.attrs.sched;
	const uint32_t usual = sched_flags(sched, HASH_PORT_USUAL);

	draft_annotate(d, "scheduler", sched);
	if (usual != sched_flags(sched, port))
		draft_annotate(d, "scheduler-flags", port == HASH_PORT_OFF ? "none" : "sh-port");
	if (usual && (flags | IP_VS_SVC_F_SCHED_SH_FALLBACK) == sched_flags(sched, port) && flags != sched_flags(sched, port))
		note(w, EFFECT_NONE, "sluice adds the flag %s-fallback (vs-set in its plan). Clients keep their server; "
		     "those of a server with weight 0 get another one, and are no longer refused", sched);
	else if (flags != sched_flags(sched, port))
		note(w, EFFECT_LEFT_OUT, "its scheduler has other flags (ipvsadm -b) than sluice gives %s", sched);
	if (vs->entry.attrs.flags & IP_VS_SVC_F_ONEPACKET)
		note(w, EFFECT_LEFT_OUT, "sluice has no one-packet scheduling (ops)");
	if (vs->entry.attrs.flags & VS_FLAG_PERSISTENT)
		d->affinity_s = vs->entry.attrs.timeout_s < AFFINITY_MAX_S ? vs->entry.attrs.timeout_s : AFFINITY_MAX_S;
	if (d->affinity_s != vs->entry.attrs.timeout_s || (vs->entry.attrs.flags & VS_FLAG_PERSISTENT && !d->affinity_s))
		note(w, EFFECT_LEFT_OUT, "its timeout is %u s, and sluice has persistence for 1 to %d s",
		     vs->entry.attrs.timeout_s, AFFINITY_MAX_S);
	if (vs->entry.by_network)
		note(w, EFFECT_LOST, "sluice has persistence for each client, not for networks (persistence_granularity)");
	if (*vs->entry.engine)
		note(w, EFFECT_LOST, "sluice has no persistence engine (%s)", vs->entry.engine);
}

/* The way of the majority of the servers in service, if there is a majority. */
static struct forwarding usual_way(const struct survey_vs *vs)
{
	struct forwarding way = vs->servers.n ? vs->servers.v[0].row.attrs.forwarding : (struct forwarding){ 0 };
	size_t lead = 0;

	for (size_t i = 0; i < vs->servers.n; i++) {
		const struct rs_attrs *attrs = &vs->servers.v[i].row.attrs;

		if (!attrs->weight)
			continue;
		if (!lead)
			way = attrs->forwarding;
		lead = forwarding_equal(&way, &attrs->forwarding) ? lead + 1 : lead - 1;
	}
	return way;
}

static void take_way(struct writer *w, const struct forwarding *way, struct draft *d)
{
	static const char *const checksums[] = { NULL, "csum", "remcsum" };
	char port[8];

	if (way->method > FORWARD_GRE || way->checksum >= ARRAY_SIZE(checksums)) {
		note(w, EFFECT_LEFT_OUT, "sluice does not have its way of forwarding");
		return;
	}
	(void)snprintf(port, sizeof(port), "%u", way->port);
	draft_annotate(d, "forwarding", way->method >= FORWARD_IPIP ? "tunnel" : way->method == FORWARD_ROUTE ? "route" : NULL);
	draft_annotate(d, "tunnel-type", way->method == FORWARD_GUE ? "gue" : way->method == FORWARD_GRE ? "gre" : NULL);
	draft_annotate(d, "tunnel-port", way->port ? port : NULL);
	draft_annotate(d, "tunnel-checksum", checksums[way->checksum]);
}

static void take_server(struct writer *w, const struct rs_entry *rs, const struct forwarding *way, struct draft *d)
{
	struct draft_backend backend = { .key = rs_first(&rs->row.key), .weight = rs->row.attrs.weight };
	char name[RS_TEXT], own[FORWARDING_TEXT], usual[FORWARDING_TEXT];

	(void)rs_format(&backend.key, name);
	if (rs->row.key.ip.family != d->vs.ip.family) {
		note(w, EFFECT_LEFT_OUT, "server %s has another address family", name);
		return;
	}
	if (!forwarding_equal(&rs->row.attrs.forwarding, way)) {
		note(w, rs->weight ? EFFECT_LEFT_OUT : EFFECT_LOST, "a Service has one way of forwarding, here %s, but %s has %s",
		     forwarding_format(way, usual), name, forwarding_format(&rs->row.attrs.forwarding, own));
		return;
	}
	if (forwarding_is_direct(way) && backend.key.port != d->vs.port) {
		note(w, EFFECT_LEFT_OUT, "server %s gets its packets at port %u, and sluice needs that port in the table", name,
		     d->vs.port);
		backend.key.port = d->vs.port;
	}
	if (rs->weight != backend.weight)
		note(w, EFFECT_LOST, "server %s has weight %u, and sluice has at most %u", name, rs->weight, backend.weight);
	if (rs->limited)
		note(w, EFFECT_LOST, "server %s has a limit of connections (uthreshold)", name);
	if (!rs->weight)
		note(w, EFFECT_NONE, "server %s has weight 0, so it drains. If it only fails a check, give it its weight", name);
	*vec_push(&d->backends) = backend;
}

static int server_order(const void *a, const void *b)
{
	return rs_cmp(&((const struct rs_entry *)a)->row.key, &((const struct rs_entry *)b)->row.key);
}

/* "tcp-80", or with the address "tcp-80-203-0-113-10". owned: free() */
static char *name_of(const struct vs_key *key, bool with_address)
{
	char ip[IP_TEXT];
	char *name = xfmt("%s-%u%s%s", proto_name(key->proto), key->port, with_address ? "-" : "",
			  with_address ? ip_format(&key->ip, ip) : "");

	for (char *c = name; *c; c++)
		if (*c == '.' || *c == ':')
			*c = c[1] ? '-' : '0'; /* a name must not end with a dash */
	return name;
}

static void add_service(struct writer *w, struct survey_vs *vs, bool shares_port)
{
	CLEANUP(free_p) char *name = name_of(&vs->entry.key, shares_port);
	CLEANUP(draft_fini) struct draft d = { .name = name, .vs = vs->entry.key, .brief = true };
	CLEANUP(text_fini) struct text text = { 0 };
	struct forwarding way;
	struct err err;

	sort_rows(vs->servers.v, vs->servers.n, sizeof(*vs->servers.v), server_order);
	way = usual_way(vs);
	take_attrs(w, vs, &d);
	take_way(w, &way, &d);
	draft_check(&d, NULL, true);
	draft_annotate(&d, "if-all-fail", IF_ALL_FAIL);
	for (size_t i = 0; i < vs->servers.n; i++)
		take_server(w, &vs->servers.v[i], &way, &d);
	if (!vs->servers.n)
		note(w, EFFECT_NONE, "it has no server now, so its way of forwarding is unknown too: add both");
	if (draft_write(&d, &text, &err) < 0)
		note(w, EFFECT_LEFT_OUT, "%s", err.text);
	if (w->left_out)
		add_comment(w->out, text_str(&text));
	else
		text_add(w->out, "%s", text_str(&text));
}

/* Does a client get one server for all its ports? Among separate Services, only sh does that: mh hashes the servers' ports. */
static bool joins_ports(const struct vs_entry *e)
{
	return (e->attrs.flags & VS_FLAG_PERSISTENT) ||
	       (sched_hashes(e->attrs.sched) && !(e->attrs.flags & IP_VS_SVC_F_SCHED_SH_PORT));
}

/* The command that prints a Service with its settings and servers. ADDRESS and PORT are for the reader to fill in. */
static void add_example(const struct survey_vs *vs, struct text *ret)
{
	const struct vs_entry *e = &vs->entry;
	const struct forwarding way = usual_way(vs);
	const bool v6 = e->key.ip.family == AF_INET6;
	char ip[IP_TEXT];

	text_add(ret, "sluice example --name NAME --scheduler %s", joins_ports(e) ? "sh" : e->attrs.sched);
	if (e->attrs.flags & VS_FLAG_PERSISTENT)
		text_add(ret, " --persistence %us", e->attrs.timeout_s);
	if (forwarding_is_direct(&way))
		text_add(ret, " --forwarding %s", way.method == FORWARD_ROUTE ? "route" : "tunnel");
	if (way.method == FORWARD_GUE)
		text_add(ret, " --tunnel-type gue --tunnel-port %u", way.port);
	else if (way.method == FORWARD_GRE)
		text_add(ret, " --tunnel-type gre");
	if (way.checksum)
		text_add(ret, " --tunnel-checksum %s", way.checksum == IP_VS_TUNNEL_ENCAP_FLAG_CSUM ? "csum" : "remcsum");
	text_add(ret, v6 ? " [%s]:PORT" : " %s:PORT", e->mark ? "ADDRESS" : ip_format(&e->key.ip, ip));
	if (!e->mark && e->key.proto != PROTO_TCP)
		text_add(ret, "/%s", proto_name(e->key.proto));
	for (const struct rs_entry *rs = vs->servers.v; rs && rs < vs->servers.v + vs->servers.n; rs++) {
		text_add(ret, rs->row.key.ip.family == AF_INET6 ? " [%s]:" : " %s:", ip_format(&rs->row.key.ip, ip));
		if (rs->row.key.port && !forwarding_is_direct(&way))
			text_add(ret, "%u", rs->row.key.port);
		else
			text_add(ret, "PORT");
		if (rs->weight != 1)
			text_add(ret, "=%u", rs->weight);
	}
}

/* Services alone do not end it, so all steps are named. */
static void add_catch_all(struct writer *w, struct survey_vs *vs)
{
	const struct catch_all it = { vs->entry.key, vs->entry.mark };
	CLEANUP(text_fini) struct text example = { 0 };
	CLEANUP(free_p) char *last = NULL;
	char key[CATCH_ALL_TEXT];

	sort_rows(vs->servers.v, vs->servers.n, sizeof(*vs->servers.v), server_order);
	(void)catch_all_name(&it, w->subject);
	note(w, EFFECT_LEFT_OUT, "%s. First write a Service for each %s:",
	     it.mark ? "sluice has no firewall marks" : "port 0 means all ports, and a Service has to list its ports",
	     it.mark ? "address and port that gets this mark" : "port that clients use");
	add_example(vs, &example);
	text_add(w->notes, "  %s\n", example.s);
	text_add(w->out, "#   %s\n", example.s); /* in one line, to be copied */
	if (joins_ports(&vs->entry))
		add_note(w, "It gives a client one server for all ports. Separate Services do that only with the scheduler sh, "
			    "and with the same servers, weights and checks. Clients may get another server once.");
	add_note(w, "With a health check, also give them the annotation sluice/if-all-fail: " IF_ALL_FAIL);
	(void)catch_all_ipvsadm(&it, key);
	last = xfmt("%s When `ipvsadm -Ln %s` counts no connection, delete it: ipvsadm -D %s", it.mark ?
		    "Once sluice serves them, delete the rule that sets the mark, also in the firewall's files: until then this "
		    "virtual server takes their connections, whatever is drained or fails. `sluice doctor` names the rule." :
		    "Once sluice has bound the address, it refuses new connections to all other ports.", key, key);
	add_note(w, last);
}

static void add_timeouts(struct writer *w, const struct ipvs_timeouts *t)
{
	const struct {
		const char *option;
		uint32_t is_s, standard_s;
	} all[] = { { "tcp", t->tcp_s, 900 }, { "tcpfin", t->tcp_fin_s, 120 }, { "udp", t->udp_s, 300 } };

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		CLEANUP(free_p) char *sentence = xfmt("A timeout is not the kernel's default. To have it after a reboot: "
						      "sluice run --ipvs-%s-timeout=%us", all[i].option, all[i].is_s);

		if (all[i].is_s && all[i].is_s != all[i].standard_s)
			add_note(w, sentence);
	}
}

static int port_cmp(const struct survey_vs *a, const struct survey_vs *b)
{
	const struct vs_key *x = &a->entry.key, *y = &b->entry.key;

	return x->port != y->port ? x->port - y->port : x->proto - y->proto;
}

static int vs_order(const void *pa, const void *pb)
{
	const struct survey_vs *a = pa, *b = pb;

	if (a->entry.mark != b->entry.mark)
		return a->entry.mark < b->entry.mark ? -1 : 1;
	return port_cmp(a, b) ? port_cmp(a, b) : ip_cmp(&a->entry.key.ip, &b->entry.key.ip);
}

bool export_text(struct survey *survey, const char *first_notes, struct text *ret, struct text *ret_notes)
{
	struct writer w = { .out = ret, .notes = ret_notes, .complete = true };
	struct survey_vs *all = survey->list.v;
	const size_t n = survey->list.n;

	sort_rows(all, n, sizeof(*all), vs_order);
	for (const char *end; (end = strchr(first_notes, '\n')); first_notes = end + 1) {
		CLEANUP(free_p) char *sentence = xfmt("%.*s", (int)(end - first_notes), first_notes);

		add_note(&w, sentence);
	}
	add_note(&w, UNKNOWN);
	add_timeouts(&w, &survey->timeouts);
	for (size_t i = 0; i < n; i++) {
		struct survey_vs *vs = &all[i];

		text_add(ret, "---\n");
		w.left_out = false;
		if (vs->entry.mark || !vs->entry.key.port) {
			add_catch_all(&w, vs);
			continue;
		}
		(void)vs_format(&vs->entry.key, w.subject);
		add_service(&w, vs, (i && !port_cmp(vs, vs - 1)) || (i + 1 < n && !port_cmp(vs, vs + 1)));
	}
	return w.complete;
}
