/* The second try as a detector: gives core/health/suspects the reports and answers, and writes its verdicts to each Service that
 * has the backend. daemon/second_try.c reads the reports and makes the probes. */
#include "reconcile/health/detectors.h"

#include "base/text.h"
#include "core/problem/problems.h"
#include "core/status/history.h"
#include "core/wanted/backends.h"
#include "core/wanted/wanted.h"

#define FULL_AREA "suspects"
#define ROOM_AGAIN (SUSPECTS_MAX * 3 / 4) /* the warning ends well below the limit, so that it does not come and go */
#define ROUTES_AT_ONCE 256
#define NODE_SAMPLES 3
#define NODE_BUCKETS 1021
#define CLIENTS_WAIT_MS 10000

static void warn_of_full_table(struct detectors *d)
{
	const struct problem_check check = problems_check(d->problems, FULL_AREA, detectors_now(d));

	problem_advise(problem_raise(&check, PROBLEM_NODE_WARNING, "second try", "full",
				     "the limit of %d suspect or ejected backends was reached: others that fail are not ejected",
				     SUSPECTS_MAX),
		       "repair or remove the backends that fail; `sluice status` lists the ejected ones");
	problems_commit(&check);
}

static void take(struct detectors *d, const char *service, const struct wanted_vs *w, const struct report *report)
{
	if (!suspects_report(&d->suspects, service, w->port_name, report, detectors_now(d)))
		warn_of_full_table(d);
}

/* IPVS refuses such a connection before conntrack learns of the backend. */
static void find_lost_routes(struct detectors *d, const char *service, const struct wanted_vs *w, struct report report,
			     const struct prober *prober)
{
	for (size_t i = 0; i < w->n_rs && i < ROUTES_AT_ONCE; i++) {
		report.rs = w->rs[d->next_route++ % w->n_rs].key;
		if (!prober->has_route(prober->ctx, &report.rs))
			take(d, service, w, &report);
	}
}

void ejections_report(struct detectors *d, const struct report *report, const struct prober *prober)
{
	const char *service = NULL;
	const struct wanted_vs *w = wanted_find(d->wanted, &report->vs, &service);

	/* A direct connection shows life too, but a probe is judged as a probe. */
	if (report->sign == SIGN_SERVED && (w || !ips_have(d->facts->own, &report->client)))
		(void)suspects_report(&d->suspects, NULL, NULL, report, detectors_now(d));
	else if (!w || !w->second_try || (report->vs.proto == PROTO_UDP && report->sign == SIGN_ICMP))
		return;
	else if (wanted_vs_find(w, &report->rs))
		take(d, service, w, report);
	else if (report->sign == SIGN_ICMP && ip_equal(&report->rs.ip, &report->vs.ip))
		find_lost_routes(d, service, w, *report, prober);
}

void ejections_probed(struct detectors *d, const struct rs_key *to, enum answer answer)
{
	suspects_note(&d->suspects, to, answer, detectors_now(d));
}

void ejections_see_nodes(struct detectors *d)
{
	d->suspects.here = slice_number(d->facts->node);
	if (d->facts->second_try)
		node_ports_update(&d->suspects.node_ports, d->model, d->facts->node, detectors_now(d));
}

bool ejections_clients_wait(const struct detectors *d, const struct rs_key *rs)
{
	const struct suspect *s = suspects_find(&d->suspects, PROTO_TCP, rs);

	return s && s->failed_at.ms > s->served_at.ms && detectors_now(d).ms - s->failed_at.ms < CLIENTS_WAIT_MS;
}

/* Makes a walk through many endpoints cheap: most fail this test at once. */
struct sieve {
	bool addresses[256], nodes[NODE_BUCKETS]; /* by the last byte of an address, and by a node's number */
};

static void sieve_add(struct sieve *sieve, const struct ip *ip, uint64_t node)
{
	if (node)
		sieve->nodes[node % NODE_BUCKETS] = true;
	else
		sieve->addresses[ip->bytes[ip_size(ip) - 1]] = true;
}

static bool sieve_has(const struct sieve *sieve, const struct slice_endpoint *e)
{
	return sieve->nodes[e->node % NODE_BUCKETS] || sieve->addresses[e->ip.bytes[ip_size(&e->ip) - 1]];
}

struct writer {
	struct detectors *d;
	struct sieve judged, changed; /* what has a verdict; what has a new one */
	VEC(struct suspect *) nodes;  /* that are ejected */
};

static void writer_init(struct writer *w, struct detectors *d)
{
	const struct targets *changed = &d->suspects.changed;
	struct suspect *s;

	*w = (struct writer){ .d = d };
	MAP_EACH(&d->suspects.all, s) {
		if (s->verdict.cause || s->verdict.all_refuse)
			sieve_add(&w->judged, &s->key.at.ip, s->verdict.node);
		if (s->verdict.node)
			*vec_push(&w->nodes) = s;
	}
	for (size_t i = 0; i < changed->list.n; i++)
		sieve_add(&w->changed, &changed->list.v[i].at.ip, changed->list.v[i].node);
}

static struct suspect *ejected_node(const struct writer *w, uint64_t node)
{
	for (size_t i = 0; w->judged.nodes[node % NODE_BUCKETS] && i < w->nodes.n; i++)
		if (w->nodes.v[i]->node == node)
			return w->nodes.v[i];
	return NULL;
}

/* If one of these answers, only the node's port is closed. A UDP backend answers with a reset. */
static void add_sample(struct suspect *node, const struct rs_key *rs)
{
	for (size_t i = 0; i < node->n_siblings; i++)
		if (ip_equal(&node->siblings[i].ip, &rs->ip))
			return;
	if (node->n_siblings < NODE_SAMPLES)
		node->siblings[node->n_siblings++] = *rs;
}

static struct ejected verdict_for(const struct writer *w, const struct slice_endpoint *e, uint8_t proto, const struct rs_key *rs)
{
	const struct suspect *own = suspects_find(&w->d->suspects, proto, rs);
	struct suspect *node = ejected_node(w, e->node);

	if (own && own->uid && e->uid && own->uid != e->uid)
		own = NULL;
	if (node)
		add_sample(node, rs);
	if (node && (!node->one_way || (own && proto == PROTO_UDP && mono_set(own->accused_at)))) {
		struct ejected verdict = node->verdict;

		verdict.firm = verdict.firm || (own && own->verdict.firm);
		return verdict;
	}
	return own ? own->verdict : (struct ejected){ 0 };
}

static void collect(const struct writer *w, const struct service_entry *entry, struct verdicts *ret)
{
	for (size_t i = 0; service_has_second_try(entry->service) && i < entry->slices.n; i++) {
		const struct slice *slice = entry->slices.v[i];

		for (const struct slice_endpoint *e = slice->endpoints; e && e < slice->endpoints + slice->n_endpoints; e++) {
			if (!sieve_has(&w->judged, e) || !(e->ready || e->serving))
				continue;
			for (const struct slice_port *p = slice->ports; p && p < slice->ports + slice->n_ports; p++) {
				const struct rs_key rs = { .ip = e->ip, .port = p->port };
				const struct ejected verdict = verdict_for(w, e, p->proto, &rs);

				if (p->proto != PROTO_SCTP)
					(void)verdicts_set_ejected(ret, entry->name, p->proto, &rs, &verdict, MONO_NEVER);
			}
		}
	}
}

static void write_one(struct detectors *d, const char *service, uint8_t proto, const struct rs_key *rs, const struct ejected *to)
{
	const struct ejected was = *verdict_ejected(verdict_find(verdicts_of(d->verdicts, service), rs), proto);
	char text[RS_TEXT];

	if (!verdicts_set_ejected(d->verdicts, service, proto, rs, to, detectors_now(d)))
		return;
	d->recount_nodes = d->recount_nodes || was.node;
	detectors_changed(d, service, rs);
	if (to->cause && to->cause != was.cause && backends_find(wanted_compiled(d->wanted, service), rs)) {
		CLEANUP(free_p) char *line = xfmt("backend %s ejected: it %s", rs_format(rs, text), ejection_text(to->cause));

		history_note(d->history, service, line, detectors_now(d));
	}
}

static void list_backends(const struct service_verdicts *of, struct targets *to)
{
	const struct verdict *verdict;

	for (size_t at = 0; of && of->n_ejected && (verdict = map_next(&of->backends, &at));)
		*vec_push(&to->list) = (struct target){ .at = verdict->rs };
}

static void write_service(const struct writer *w, const struct service_entry *entry)
{
	const char *service = entry->name;
	CLEANUP(verdicts_fini) struct verdicts now = { 0 };
	CLEANUP(targets_fini) struct targets both = { 0 };

	collect(w, entry, &now);
	list_backends(verdicts_of(w->d->verdicts, service), &both);
	list_backends(verdicts_of(&now, service), &both);
	for (size_t i = 0; i < both.list.n; i++) {
		const struct rs_key *rs = &both.list.v[i].at;
		const struct verdict *verdict = verdict_find(verdicts_of(&now, service), rs);

		write_one(w->d, service, PROTO_TCP, rs, &verdict->tcp);
		write_one(w->d, service, PROTO_UDP, rs, &verdict->udp);
	}
}

void ejections_write(struct detectors *d, const struct service_entry *entry)
{
	struct writer w;

	writer_init(&w, d);
	write_service(&w, entry);
	free(w.nodes.v);
}

static bool write_if_changed(void *ctx, const struct service_entry *entry)
{
	const struct writer *w = ctx;
	bool changed = false;

	for (size_t i = 0; i < entry->slices.n && !changed; i++)
		for (size_t e = 0; e < entry->slices.v[i]->n_endpoints && !changed; e++)
			changed = sieve_has(&w->changed, &entry->slices.v[i]->endpoints[e]);
	if (changed)
		write_service(w, entry);
	return false; /* detectors_changed() has it compiled, if that is needed */
}

static bool has_backend_on(const struct verdicts *verdicts, uint64_t node)
{
	const struct service_verdicts *of;
	const struct verdict *verdict;

	MAP_EACH(&verdicts->services, of)
		for (size_t at = 0; of->n_ejected && (verdict = map_next(&of->backends, &at));)
			if (verdict->tcp.node == node || verdict->udp.node == node)
				return true;
	return false;
}

static void release_empty_nodes(struct detectors *d)
{
	struct suspect *s;

	MAP_EACH(&d->suspects.all, s)
		if (!s->key.proto && s->verdict.cause && !has_backend_on(d->verdicts, s->node))
			suspect_acquit(s);
}

struct node_check {
	const struct writer *writer;
	struct problem_check check;
};

static void check_node(void *ctx, const struct node *node)
{
	const struct node_check *c = ctx;

	if (ejected_node(c->writer, slice_number(node->name)))
		(void)problem_raise(&c->check, PROBLEM_DEAD_NODE, "cluster", node->name,
				    "node %s does not answer: its backends are ejected", node->name);
}

/* Only a walk through all Services tells which ones have a backend. */
static void write_changes(struct detectors *d)
{
	struct writer w;
	struct node_check c = { &w, problems_check(d->problems, "dead nodes", detectors_now(d)) };

	writer_init(&w, d);
	if (w.nodes.n)
		model_each_node(d->model, check_node, &c);
	problems_commit(&c.check);
	model_touch(d->model, write_if_changed, &w);
	d->suspects.changed.list.n = 0;
	free(w.nodes.v);
}

bool ejections_want_run(const struct detectors *d)
{
	const struct node_ports *ports = &d->suspects.node_ports;

	return d->recount_nodes || (ports->by_number.n && mono_reached(ports->due, detectors_now(d)));
}

struct mono ejections_run(struct detectors *d, const struct prober *prober, bool *ret_changed)
{
	const struct mono now = detectors_now(d);
	struct mono due;

	if (d->recount_nodes)
		release_empty_nodes(d);
	d->recount_nodes = false;
	due = suspects_judge(&d->suspects, d->model, prober, now);
	*ret_changed = d->suspects.changed.list.n;
	if (*ret_changed)
		write_changes(d);
	if (d->suspects.all.n <= ROOM_AGAIN)
		problems_clear(d->problems, FULL_AREA, now);
	return due;
}
