/* The second try as a detector: feeds the state machines of core/health/outliers.h, and writes their verdicts to each Service
 * that has the backend. daemon/health.c reads the reports and makes the probes. */
#include "reconcile/health/detectors.h"

#include "base/log.h"
#include "base/text.h"
#include "core/health/samples.h"
#include "core/health/tcp_health.h"
#include "core/health/udp_health.h"
#include "core/plan/observed.h"
#include "core/problem/problems.h"
#include "core/status/history.h"
#include "core/wanted/backends.h"
#include "core/wanted/wanted.h"

#include <string.h>

#define FULL_AREA "outliers"
#define ROOM_AGAIN (OUTLIERS_MAX * 3 / 4) /* the warning ends well below the limit, so that it does not come and go */
#define ROUTES_AT_ONCE 256
#define CLIENTS_WAIT_MS 10000

static void warn_of_full_table(struct detectors *d)
{
	const struct problem_check check = problems_check(d->problems, FULL_AREA, detectors_now(d));

	problem_advise(problem_raise(&check, PROBLEM_NODE_WARNING, "second try", "full",
				     "the limit of %d suspect or ejected backends was reached: others that fail are not ejected",
				     OUTLIERS_MAX),
		       "repair or remove the backends that fail; `sluice status` lists the ejected ones");
	problems_commit(&check);
}

static void take_failure(struct detectors *d, const struct wanted_vs *w, const struct report *report)
{
	struct outliers *o = &d->outliers;
	struct report failure = *report;

	failure.stuck = !w->sticky && sched_needs_ejection(w->attrs.sched);
	if (w->key.proto == PROTO_UDP)
		udp_health_unanswered(o, report);
	else if (!tcp_health_failure(o, &failure, w->masquerades))
		warn_of_full_table(d);
}

/* IPVS refuses such a connection before conntrack learns of the backend. */
static void find_lost_routes(struct detectors *d, const struct wanted_vs *w, struct report report, const struct prober *prober)
{
	for (size_t i = 0; i < w->n_rs && i < ROUTES_AT_ONCE; i++) {
		report.rs = w->rs[d->next_route++ % w->n_rs].key;
		if (!prober->has_route(prober->ctx, &report.rs))
			take_failure(d, w, &report);
	}
}

/* Fetches a Node once this one sends to its pods, so that probing it needs no list of all Nodes. */
static void learn_node(const struct detectors *d, const char *service, const struct report *report)
{
	const uint64_t known = udp_health_node_of(&d->outliers, &report->rs);
	const char *name;

	if (!d->find_node || report->sign == SIGN_HEARD || (known && !node_health_lacks(&d->outliers, known)))
		return; /* saves a walk through the endpoints */
	name = targets_node_name(d->model, service, &report->rs.ip);
	if (*name && node_health_lacks(&d->outliers, slice_number(name)))
		d->find_node(d->find_node_ctx, name);
}

void ejections_report(struct detectors *d, const struct report *report, const struct prober *prober)
{
	const char *service;
	const struct wanted_vs *w = wanted_find(d->wanted, &report->vs, &service);
	const bool udp = report->vs.proto == PROTO_UDP;

	if (!w && ips_have(d->facts->own, &report->client)) /* a probe. Other direct connections count as successes */
		return;
	if (w && w->second_try)
		learn_node(d, service, report);
	d->outliers.now = detectors_now(d);
	if (report->sign != SIGN_SENT)
		samples_settle(&d->outliers, report);
	if (!udp && (report->sign == SIGN_SERVED || report->sign == SIGN_RESET || report->sign == SIGN_HEARD))
		silences_heard(&d->observed->silences, &report->rs, d->outliers.now);
	if (udp && (report->sign == SIGN_HEARD || report->sign == SIGN_SERVED))
		udp_health_reply(&d->outliers, &report->rs);
	else if (report->sign == SIGN_SERVED)
		tcp_health_success(&d->outliers, report);
	else if (report->sign == SIGN_HEARD)
		tcp_health_heard(&d->outliers, report);
	else if (!w || !w->second_try || (udp && report->sign == SIGN_ICMP))
		return;
	else if (report->sign == SIGN_SENT)
		samples_add(&d->outliers, report);
	else if (wanted_vs_find(w, &report->rs))
		take_failure(d, w, report);
	else if (report->sign == SIGN_ICMP && ip_equal(&report->rs.ip, &report->vs.ip))
		find_lost_routes(d, w, *report, prober);
}

void ejections_probed(struct detectors *d, const struct rs_key *to, enum answer answer)
{
	d->outliers.now = detectors_now(d);
	if (answer == ANSWER_ACCEPTED)
		silences_heard(&d->observed->silences, to, d->outliers.now);
	node_health_probed(&d->outliers, to, answer);
	tcp_health_probed(&d->outliers, to, answer);
}

void ejections_see_nodes(struct detectors *d)
{
	d->outliers.here = slice_number(d->facts->node);
	d->outliers.model = d->model;
	d->outliers.now = detectors_now(d);
	if (d->facts->second_try)
		node_health_update(&d->outliers);
}

bool ejections_clients_wait(const struct detectors *d, const struct rs_key *rs)
{
	const struct rs_key at = rs_first(rs);
	const struct mono failed_at = tcp_health_failed_at(&d->outliers, &at);

	return mono_set(failed_at) && detectors_now(d).ms - failed_at.ms < CLIENTS_WAIT_MS;
}

static struct ejected verdict_for(const struct outliers *o, uint8_t proto, const struct target *backend)
{
	const struct outlier *found = outlier_find(proto == PROTO_TCP ? &o->tcp : &o->udp, &backend->at);
	const struct ejected own = found && target_covers(&found->id, backend) ? found->verdict : (struct ejected){ 0 };
	struct ejected node = node_health_verdict(o, backend->node);

	if (!node.cause || node.unproven)
		return own;
	node.firm = node.firm || (own.firm && !own.blind);
	return node;
}

static void collect(const struct outliers *o, const struct service_entry *entry, struct verdicts *ret)
{
	for (size_t i = 0; service_has_second_try(entry->service) && i < entry->slices.n; i++) {
		const struct slice *slice = entry->slices.v[i];

		for (const struct slice_endpoint *e = slice->endpoints; e && e < slice->endpoints + slice->n_endpoints; e++) {
			if (!o->has_verdict[slice_bucket(e->node, &e->ip)] || !(e->ready || e->serving))
				continue;
			for (const struct slice_port *p = slice->ports; p && p < slice->ports + slice->n_ports; p++) {
				const struct rs_key rs = { .ip = e->ip, .port = p->port };
				const struct ejected verdict = verdict_for(o, p->proto, &(struct target){ rs, e->node, e->uid });

				if (service_may_eject(entry->service, p->proto))
					(void)verdicts_set_ejected(ret, entry->name, p->proto, &rs, &verdict, MONO_NEVER);
			}
		}
	}
}

/* The end of its problem would otherwise read as a recovery. */
static void note_expiry(struct detectors *d, const char *service, const struct rs_key *rs)
{
	const struct outlier *outlier = outlier_find(&d->outliers.tcp, rs);
	CLEANUP(free_p) char *line = NULL;
	char text[RS_TEXT];

	if (!outlier || !outlier->expired || verdicts_check(d->verdicts, service, rs) == VERDICT_FAILS)
		return;
	line = xfmt("backend %s is no longer counted as failing, without proof that it works: "
		    "no client has tried it for two minutes", rs_format(rs, text));
	log_info("service=%s: %s", service, line);
	history_note(d->history, service, line, detectors_now(d));
}

static void write_one(struct detectors *d, const char *service, uint8_t proto, const struct rs_key *rs, const struct ejected *to)
{
	const struct ejected was = *verdict_ejected(verdict_find(verdicts_of(d->verdicts, service), rs), proto, true);
	char text[RS_TEXT];

	if (!verdicts_set_ejected(d->verdicts, service, proto, rs, to, detectors_now(d)))
		return;
	detectors_changed(d, service, rs, was.cause && !to->cause);
	if (was.cause && !to->cause && proto == PROTO_TCP)
		note_expiry(d, service, rs);
	if (to->cause && to->cause != was.cause && backends_find(wanted_compiled(d->wanted, service), rs)) {
		CLEANUP(free_p) char *line = xfmt("backend %s is failing: it %s", rs_format(rs, text), ejection_text(to->cause));

		history_note(d->history, service, line, detectors_now(d));
	}
}

static void list_backends(const struct service_verdicts *of, struct targets *to)
{
	const struct verdict *verdict;

	for (size_t at = 0; of && of->n_ejected && (verdict = map_next(&of->backends, &at));)
		*vec_push(&to->list) = (struct target){ .at = verdict->rs };
}

void ejections_write(struct detectors *d, const struct service_entry *entry)
{
	const char *service = entry->name;
	CLEANUP(verdicts_fini) struct verdicts now = { 0 };
	CLEANUP(targets_fini) struct targets both = { 0 };

	collect(&d->outliers, entry, &now);
	list_backends(verdicts_of(d->verdicts, service), &both);
	list_backends(verdicts_of(&now, service), &both);
	for (size_t i = 0; i < both.list.n; i++) {
		const struct rs_key *rs = &both.list.v[i].at;
		const struct verdict *verdict = verdict_find(verdicts_of(&now, service), rs);

		write_one(d, service, PROTO_TCP, rs, &verdict->tcp);
		write_one(d, service, PROTO_UDP, rs, &verdict->udp);
	}
}

struct node_check {
	const struct outliers *outliers;
	struct problem_check check;
};

static void check_node(void *ctx, const struct node *node)
{
	const struct node_check *c = ctx;

	if (node_health_verdict(c->outliers, slice_number(node->name)).cause)
		(void)problem_raise(&c->check, PROBLEM_DEAD_NODE, "cluster", node->name,
				    "node %s does not answer: its backends are ejected", node->name);
}

static bool is_named(const void *entry, const void *name)
{
	return strcmp(((const struct service_entry *)entry)->name, name) == 0;
}

/* written: the Services that are done. */
static void write_bucket(struct detectors *d, size_t bucket, struct map *written)
{
	const struct slice *slice;

	MAP_EACH(model_slices_in(d->model, bucket), slice) {
		CLEANUP(free_p) char *name = xfmt("%s/%s", slice->ns, slice->service);
		const struct service_entry *entry = model_entry(d->model, name);

		if (map_find(written, name, strlen(name), is_named))
			continue;
		map_add(written, name, strlen(name), (void *)entry);
		ejections_write(d, entry);
	}
}

static void write_changes(struct detectors *d)
{
	struct node_check c = { &d->outliers, problems_check(d->problems, "dead nodes", detectors_now(d)) };
	CLEANUP(map_fini) struct map written = { 0 };

	if (d->outliers.failing_nodes.n)
		model_each_node(d->model, check_node, &c);
	problems_commit(&c.check);
	for (size_t i = 0; i < SLICE_BUCKETS; i++)
		if (d->outliers.changed[i])
			write_bucket(d, i, &written);
	memset(d->outliers.changed, 0, sizeof(d->outliers.changed));
}

bool ejections_want_run(const struct detectors *d)
{
	return d->outliers.nodes.n && mono_reached(d->outliers.unknown_due, detectors_now(d));
}

static struct targets backends_of(void *ctx, const struct vs_key *vs)
{
	const struct detectors *d = ctx;
	const char *service;
	const struct wanted_vs *w = wanted_find(d->wanted, vs, &service);

	return w ? targets_of(d->model, service, w->port_name, vs->proto, vs->ip.family) : (struct targets){ 0 };
}

struct mono ejections_run(struct detectors *d, const struct prober *prober, bool *ret_changed)
{
	struct outliers *o = &d->outliers;
	struct report unanswered;

	o->backends_of = backends_of;
	o->ctx = d;
	o->prober = prober;
	o->silences = &d->observed->silences;
	o->now = detectors_now(d);
	do { /* one machine's step may be an event for another */
		o->due = MONO_NEVER;
		o->n_verdicts = 0;
		memset(o->has_verdict, 0, sizeof(o->has_verdict));
		while (samples_take_unanswered(o, &unanswered))
			ejections_report(d, &unanswered, prober);
		tcp_health_run(o);
		node_health_run(o);
		udp_health_run(o);
	} while (mono_reached(o->due, o->now));
	*ret_changed = memchr(o->changed, 1, sizeof(o->changed)) != NULL;
	if (*ret_changed)
		write_changes(d);
	if (o->tcp.n <= ROOM_AGAIN)
		problems_clear(d->problems, FULL_AREA, o->now);
	return o->due;
}
