/* First the state machine, then the sources of events: reports, probes and timers. */
#include "core/health/tcp_health.h"

#include "core/health/failed_clients.h"

#include <sys/param.h>

#define SILENT_PROBES 4 /* counted instead of time, which also passes while sluice is stalled */
#define SIBLINGS 16
#define SIBLINGS_AGAIN 4       /* after a round that has proved nothing */
#define RETRY_MS 3000          /* until waiting clients have repeated their SYN */
#define TRIAL_MS 10000         /* at most, while open connections show the silence */
#define EJECTION_MS 15000      /* probes will probably show its return sooner … */
#define EJECTION_BLIND_MS 3000 /* … unless a policy blocks them */
#define EJECTION_BRIEF_MS 1500 /* the first one then, if clients got errors: they repeat their SYN within a second */

enum tcp_state { HEALTHY, SUSPECT, UNPROVEN, EJECTED, HALF_OPEN, COMPARED, SKIPPED };
enum tcp_event { SUCCESS, FAILURE, CONFIRMED, TIMEOUT, SIBLING_FAILS, FAILS_ALIKE };

/* Why no policy explains the failures. The weakest comes first. */
enum proof {
	PROOF_NONE,
	PROOF_MASQUERADED, /* one may, but it would block all clients of a virtual server that masquerades */
	PROOF_CLIENT,      /* it admits that client, here or at a sibling */
	PROOF_SIBLING,     /* probes get through to a sibling, but only the node's own address has been reset here */
	PROOF_FULL,        /* probes get through, or open connections have long been ignored */
};

struct probes {
	struct mono sent_at;
	enum answer answer; /* the last one */
	unsigned missed;    /* since then */
};

/* What clients have met since the backend became suspect. */
struct outage {
	struct mono first, last;
	struct mono shown_at; /* when open connections last showed its silence */
	struct vs_key vs;     /* of the last failure */
	enum sign sign;       /* likewise */
	enum proof proof;
	unsigned ejections;
	bool firm;
	bool sticky_may_move;
	bool reported;      /* one of them was no sample */
	bool established;   /* one of them was on an open connection */
	bool unmasqueraded; /* one of them has another address than the probes */
	bool masquerades;   /* one of their virtual servers does */
};

struct siblings {
	size_t wanted; /* 0: they have been chosen */
	size_t n;
	struct rs_key at[SIBLINGS];
};

struct tcp_backend {
	struct outlier base;
	enum tcp_state state;
	struct mono served_at;
	bool admits_probes; /* it has accepted one */
	struct probes probes;
	struct outage outage;
	struct failed_clients clients;
	struct siblings siblings;
};
static const struct tcp_backend blank = {
	.served_at = { -1 },
	.outage = { .first = { -1 }, .last = { -1 }, .shown_at = { -1 } },
};

static enum tcp_state next_state(const struct tcp_backend *b, enum tcp_event event)
{
	if (event == SUCCESS)
		return HEALTHY;
	switch (b->state) {
	case HEALTHY:
		if (event == FAILURE)
			return SUSPECT;
		return event == SIBLING_FAILS ? COMPARED : b->state;
	case SUSPECT:
		if (event == CONFIRMED)
			return EJECTED;
		return event == TIMEOUT ? UNPROVEN : b->state;
	case UNPROVEN:
		if (event == FAILURE)
			return SUSPECT;
		return event == TIMEOUT ? HEALTHY : b->state;
	case EJECTED:
		return event == TIMEOUT ? HALF_OPEN : b->state;
	case HALF_OPEN:
		if (event == FAILURE || event == CONFIRMED)
			return EJECTED;
		if (event == FAILS_ALIKE)
			return SKIPPED;
		return event == TIMEOUT ? HEALTHY : b->state;
	case COMPARED:
		if (event == FAILURE)
			return SUSPECT;
		if (event == FAILS_ALIKE)
			return SKIPPED;
		return event == TIMEOUT ? HEALTHY : b->state;
	case SKIPPED:
		if (event == FAILURE)
			return EJECTED;
		if (event == TIMEOUT)
			return b->outage.ejections ? HALF_OPEN : HEALTHY;
	}
	return b->state;
}

static bool is_probed(const struct tcp_backend *b)
{
	return b->state != HEALTHY && b->state != UNPROVEN;
}

static void handle(struct outliers *o, struct tcp_backend *b, enum tcp_event event)
{
	const enum tcp_state next = next_state(b, event);

	if (next == b->state)
		return;
	if (!is_probed(b))
		b->probes = (struct probes){ .sent_at = MONO_NEVER };
	if (event == FAILURE)
		b->siblings = (struct siblings){ .wanted = b->state == UNPROVEN ? SIBLINGS_AGAIN : SIBLINGS };
	if (next == HEALTHY || next == SUSPECT)
		b->outage = blank.outage;
	if (next == SKIPPED)
		b->outage.proof = PROOF_FULL;
	if (next == EJECTED && ++b->outage.ejections == 1)
		o->ejections++;
	b->base.expired = b->state == HALF_OPEN && event == TIMEOUT;
	b->state = next;
	b->base.entered_at = o->due = o->now;
}

static const struct silence *silence(const struct outliers *o, const struct tcp_backend *b)
{
	return silence_of(o->silences, &b->base.id.at);
}

static bool is_long_silent(const struct outliers *o, const struct tcp_backend *b)
{
	return silence_is_shown(silence(o, b), o->now) && o->now.ms - silence(o, b)->since.ms >= FIRM_MS;
}

static bool needs_trial(struct outliers *o, const struct tcp_backend *b)
{
	const struct mono failed_at = { MAX(b->base.entered_at.ms, b->outage.shown_at.ms) };
	const bool blind = b->outage.proof == PROOF_CLIENT || b->outage.proof == PROOF_SIBLING;
	int64_t ms = blind ? EJECTION_BLIND_MS : EJECTION_MS;

	if (silence(o, b)->heard_at.ms > b->base.entered_at.ms && !silence_is_shown(silence(o, b), o->now))
		return true;
	/* After a reboot, its firewall may drop only the old connections. */
	if (outliers_elapsed(o, b->base.entered_at, EJECTION_MAX_MS))
		return true;
	if (blind && b->outage.ejections == 1 && b->outage.sign != SIGN_UNANSWERED)
		ms = EJECTION_BRIEF_MS;
	for (unsigned i = 1; i < b->outage.ejections && ms < EJECTION_MAX_MS; i++)
		ms *= 2;
	return outliers_elapsed(o, failed_at, ms);
}

static bool times_out(struct outliers *o, const struct tcp_backend *b)
{
	switch (b->state) {
	case HEALTHY:
		return outliers_elapsed(o, b->base.entered_at, REPORT_BACKEND_MS);
	case UNPROVEN:
	case HALF_OPEN: /* the packet filter would no longer report a success */
		return outliers_elapsed(o, b->outage.last, REPORT_BACKEND_MS);
	case SUSPECT:
	case SKIPPED:
		return outliers_elapsed(o, b->base.entered_at, RETRY_MS);
	case COMPARED:
		return outliers_elapsed(o, b->base.entered_at, PROBE_PERIOD_MS);
	case EJECTED:
		break;
	}
	return needs_trial(o, b);
}

static struct ejected verdict_of(const struct tcp_backend *b)
{
	struct ejected verdict = { .cause = EJECTED_SILENT, .firm = b->outage.firm, .on_trial = b->state == HALF_OPEN };

	if (b->state == HEALTHY || b->state == COMPARED)
		return (struct ejected){ 0 };
	if (b->state == SUSPECT || b->state == UNPROVEN)
		return (struct ejected){ .unproven = !b->admits_probes }; /* otherwise a probe is about to tell */
	verdict.unproven = b->outage.proof == PROOF_MASQUERADED;
	verdict.blind = !b->outage.sticky_may_move;
	if (b->probes.answer == ANSWER_REFUSED || b->outage.sign == SIGN_RESET)
		verdict.cause = EJECTED_REFUSES;
	else if (b->probes.answer || b->outage.sign == SIGN_ICMP)
		verdict.cause = EJECTED_UNREACHABLE;
	return verdict;
}

/* The first client had waited a second before it was reported. */
static bool has_lasted(const struct outage *outage)
{
	return outage->last.ms - outage->first.ms >= FIRM_MS - 1000;
}

static void note_failure(struct outage *outage, const struct report *report, bool masquerades, struct mono now)
{
	outage->first = mono_min(outage->first, now);
	outage->last = now;
	outage->vs = report->vs;
	outage->sign = report->sign;
	outage->reported = outage->reported || !report->sampled;
	outage->established = outage->established || report->established;
	outage->unmasqueraded = outage->unmasqueraded || !report->masqueraded;
	outage->masquerades = outage->masquerades || masquerades;
	if (report->sign == SIGN_RESET || has_lasted(outage))
		outage->firm = true;
}

/* The first refusal of the first trial may be a blocked client's, before any other has had a chance. */
static bool is_forgiven(const struct tcp_backend *b, enum sign sign)
{
	return b->state == HALF_OPEN && b->outage.ejections == 1 && sign != SIGN_UNANSWERED &&
	       b->outage.last.ms < b->base.entered_at.ms;
}

bool tcp_health_failure(struct outliers *o, const struct report *report, bool masquerades)
{
	struct tcp_backend *b = outlier_get(&o->tcp, &report->rs, &blank, sizeof(blank));
	struct failed_client *client;

	if (!b)
		return false;
	if (report->sign == SIGN_UNANSWERED && success_may_be_unreported(b->served_at, o->now))
		return true;
	if (b->state == HEALTHY)
		b->base.entered_at = o->now; /* remember blocked clients while they try */
	client = failed_clients_add(&b->clients, report);
	if (client->state == CLIENT_BLOCKED && !b->admits_probes)
		return true;
	if (is_probed(b) ? !is_forgiven(b, report->sign) : failed_client_take_turn(client, o->now))
		handle(o, b, FAILURE);
	if (b->state != HEALTHY)
		note_failure(&b->outage, report, masquerades, o->now);
	return true;
}

void tcp_health_success(struct outliers *o, const struct report *report)
{
	struct tcp_backend *b = outlier_find(&o->tcp, &report->rs), *any;

	MAP_EACH(&o->tcp, any)
		failed_clients_served(&any->clients, report, any == b);
	if (!b)
		return;
	if (b->outage.ejections) /* a policy may have begun to block the probes */
		b->admits_probes = false;
	b->served_at = o->now;
	failed_clients_block(&b->clients);
	handle(o, b, SUCCESS);
	node_health_success(o, b->base.id.node);
}

/* Samples say only that nothing came back. A repeated SYN also counts against a backend that still serves old connections. */
void tcp_health_heard(struct outliers *o, const struct report *report)
{
	const struct tcp_backend *b = outlier_find(&o->tcp, &report->rs);

	if (b && mono_set(b->outage.last) && !b->outage.reported && !b->probes.answer)
		tcp_health_success(o, report);
}

void tcp_health_probed(struct outliers *o, const struct rs_key *to, enum answer answer)
{
	struct tcp_backend *b = outlier_find(&o->tcp, to);

	if (b && answer == ANSWER_NOT_RUN && b->probes.missed)
		b->probes.missed--;
	if (!b || answer == ANSWER_NOT_RUN || answer == ANSWER_NONE)
		return;
	b->probes.answer = answer;
	b->probes.missed = 0;
	if (answer_shows_life(answer))
		node_health_success(o, b->base.id.node);
	if (answer != ANSWER_ACCEPTED)
		return;
	b->admits_probes = true;
	if (b->outage.ejections) /* its clients were right */
		b->clients.n = 0;
	failed_clients_block(&b->clients);
	handle(o, b, SUCCESS);
}

/* Starts from scratch if the pod has left (listed NULL), or another one has its address. */
static void identify(struct outliers *o, struct tcp_backend *b, const struct target *listed)
{
	if (!listed || !(target_covers(&b->base.id, listed) || target_covers(listed, &b->base.id))) {
		b->clients.n = 0;
		b->admits_probes = false;
		handle(o, b, SUCCESS);
	}
	if (listed)
		outlier_identify(o, &b->base, listed);
}

static void probe(struct outliers *o, struct tcp_backend *b)
{
	if (mono_set(b->outage.last)) {
		CLEANUP(targets_fini) struct targets pods = o->backends_of(o->ctx, &b->outage.vs);

		identify(o, b, targets_find(&pods, &b->base.id.at));
	}
	if (b->state == HEALTHY)
		return;
	b->probes.sent_at = o->due = o->now;
	if (++b->probes.missed > 1)
		b->probes.answer = ANSWER_NONE;
	tcp_health_probed(o, &b->base.id.at, o->prober->probe(o->prober->ctx, &b->base.id.at));
}

/* The last answer is a failure, or n probes have had their time. */
static bool probes_fail(struct outliers *o, const struct probes *probes, unsigned n)
{
	if (probes->answer)
		return probes->answer != ANSWER_ACCEPTED;
	return probes->missed > n || (probes->missed == n && outliers_elapsed(o, probes->sent_at, PROBE_GAP_MS));
}

/* No NetworkPolicy stands between a node and its own pods, so only a remote one says something about the probes. */
static bool sibling_accepts(const struct outliers *o, const struct tcp_backend *b, bool remote)
{
	for (size_t i = 0; i < b->siblings.n; i++) {
		const struct tcp_backend *sibling = outlier_find(&o->tcp, &b->siblings.at[i]);

		if (sibling && sibling->probes.answer == ANSWER_ACCEPTED && !(remote && sibling->base.id.node == o->here))
			return true;
	}
	return false;
}

static bool rules_out_policy(const struct outliers *o, const struct tcp_backend *b)
{
	return b->admits_probes || b->base.id.node == o->here || b->probes.answer == ANSWER_NO_ROUTE || is_long_silent(o, b);
}

/* A client without a reset waits a second in any case. That gives other clients time to succeed. */
static bool may_conclude(struct outliers *o, const struct tcp_backend *b)
{
	if (!probes_fail(o, &b->probes, SILENT_PROBES))
		return false;
	return rules_out_policy(o, b) || b->outage.sign == SIGN_RESET ||
	       outliers_elapsed(o, b->outage.first, (int64_t)SILENT_PROBES * PROBE_GAP_MS);
}

/* What the failure of its probes proves, or would prove. */
static enum proof find_proof(const struct outliers *o, const struct tcp_backend *b)
{
	const struct outage *outage = &b->outage;

	if (rules_out_policy(o, b))
		return PROOF_FULL;
	if (sibling_accepts(o, b, true))
		return outage->unmasqueraded || outage->masquerades || outage->sign != SIGN_RESET ? PROOF_FULL : PROOF_SIBLING;
	if (outage->established || failed_clients_served_elsewhere(&b->clients))
		return PROOF_CLIENT;
	return outage->masquerades ? PROOF_MASQUERADED : PROOF_NONE;
}

/* The clients that have failed were as good as probes. Only a remote sibling could tell more. */
static bool probes_are_in_vain(const struct outliers *o, const struct tcp_backend *b)
{
	return b->state == SUSPECT && !b->outage.unmasqueraded && find_proof(o, b) == PROOF_NONE;
}

static void probe_siblings_and_node(struct outliers *o, struct tcp_backend *b)
{
	CLEANUP(targets_fini) struct targets pods = o->backends_of(o->ctx, &b->outage.vs);
	const bool remote_only = probes_are_in_vain(o, b);

	targets_shuffle(&pods, SIBLINGS + 1, o->here + (uint64_t)o->now.ms);
	for (size_t i = 0; i < pods.list.n && b->siblings.n < b->siblings.wanted; i++) {
		struct tcp_backend *sibling = outlier_get(&o->tcp, &pods.list.v[i].at, &blank, sizeof(blank));

		if (!sibling || sibling == b || (remote_only && pods.list.v[i].node == o->here))
			continue;
		if (sibling->state == HEALTHY)
			identify(o, sibling, &pods.list.v[i]);
		handle(o, sibling, SIBLING_FAILS);
		b->siblings.at[b->siblings.n++] = sibling->base.id.at;
	}
	b->siblings.wanted = 0;
	if (b->outage.sign != SIGN_RESET && b->probes.answer != ANSWER_REFUSED)
		node_health_failure(o, b->base.id.node, false);
}

/* Backends often fail together, and a client's retry must not meet the next one. Their probes began one later. */
static void skip_failing_siblings(struct outliers *o, const struct tcp_backend *b)
{
	for (size_t i = 0; i < b->siblings.n; i++) {
		struct tcp_backend *sibling = outlier_find(&o->tcp, &b->siblings.at[i]);

		if (sibling && probes_fail(o, &sibling->probes, SILENT_PROBES - 1) &&
		    (sibling->probes.answer == ANSWER_REFUSED) == (b->outage.sign == SIGN_RESET))
			handle(o, sibling, FAILS_ALIKE);
	}
}

/* The first probes follow each other quickly. */
static int64_t probe_gap_ms(const struct outliers *o, const struct tcp_backend *b)
{
	if (probes_are_in_vain(o, b))
		return RETRY_MS;
	return b->probes.answer || b->probes.missed >= SILENT_PROBES ? PROBE_PERIOD_MS : PROBE_GAP_MS;
}

/* They never come back, and a policy may block them where they go. */
static bool may_move_sticky_clients(const struct outliers *o, const struct tcp_backend *b)
{
	if (b->state != EJECTED || b->outage.proof == PROOF_CLIENT)
		return false;
	return sibling_accepts(o, b, false) || has_lasted(&b->outage) || is_long_silent(o, b);
}

static void step(struct outliers *o, struct tcp_backend *b)
{
	const int64_t gap_ms = probe_gap_ms(o, b);
	enum proof proof;

	if (b->outage.ejections && silence_is_shown(silence(o, b), o->now)) {
		b->outage.shown_at = o->now;
		if (outliers_elapsed(o, b->base.entered_at, TRIAL_MS))
			handle(o, b, CONFIRMED);
	}
	if (times_out(o, b))
		handle(o, b, TIMEOUT);
	if (is_probed(b) && outliers_elapsed(o, b->probes.sent_at, gap_ms))
		probe(o, b);
	if (b->state != SUSPECT && b->state != EJECTED)
		return;
	if (b->siblings.wanted && probes_fail(o, &b->probes, 1))
		probe_siblings_and_node(o, b);
	proof = may_conclude(o, b) ? find_proof(o, b) : PROOF_NONE;
	if (proof > b->outage.proof) {
		b->outage.proof = proof;
		handle(o, b, CONFIRMED);
	}
	if (is_long_silent(o, b))
		b->outage.firm = true;
	if (may_move_sticky_clients(o, b))
		b->outage.sticky_may_move = true;
	if (b->state == EJECTED && o->now.ms - b->base.entered_at.ms < RETRY_MS && sibling_accepts(o, b, true))
		skip_failing_siblings(o, b);
}

void tcp_health_run(struct outliers *o)
{
	struct tcp_backend *b, *active[OUTLIERS_MAX]; /* a step may add backends, and drop healthy ones */
	size_t n = 0;

	MAP_EACH(&o->tcp, b)
		if (b->state != HEALTHY)
			active[n++] = b;
	for (size_t i = 0; i < n; i++)
		step(o, active[i]);
	MAP_EACH(&o->tcp, b) {
		outlier_publish(o, &b->base, verdict_of(b));
		b->base.idle = b->state == HEALTHY;
		if (times_out(o, b) && b->base.idle)
			outlier_drop(&o->tcp, &b->base);
	}
}

struct mono tcp_health_failed_at(const struct outliers *o, const struct rs_key *at)
{
	const struct tcp_backend *b = outlier_find(&o->tcp, at);

	return b ? b->outage.last : MONO_NEVER;
}
