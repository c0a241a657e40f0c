/* Decides when a backend is ejected, and when it returns. */
#include "core/health/suspects.h"

#include "base/text.h"
#include "core/model/slice.h"

#include <string.h>

const char *ejection_word(enum ejection why)
{
	return WORD_OF(EJECTIONS, why);
}

const char *ejection_text(enum ejection why)
{
	static const char *const texts[] = {
		[EJECTED_NOT] = "works",
		[EJECTED_REFUSES] = "refuses connections",
		[EJECTED_UNREACHABLE] = "cannot be reached",
		[EJECTED_SILENT] = "does not answer",
		[EJECTED_NODE] = "is on a node that does not answer",
	};

	return texts[why];
}

static bool has_key(const void *suspect, const void *key)
{
	return memcmp(suspect, key, sizeof(struct suspect_key)) == 0;
}

static struct suspect_key key_of(const char *service, uint8_t proto, const struct rs_key *rs)
{
	return (struct suspect_key){ slice_number(service), rs_first(rs), proto };
}

static void free_suspect(struct suspect *suspect)
{
	free(suspect->service);
	free(suspect->port_name);
	free(suspect);
}

void suspects_fini(struct suspects *suspects)
{
	struct suspect *suspect;

	MAP_EACH(&suspects->all, suspect)
		free_suspect(suspect);
	map_fini(&suspects->all);
	free(suspects->dead_nodes.v);
}

struct suspect *suspects_find(const struct suspects *suspects, const char *service, uint8_t proto, const struct rs_key *rs)
{
	struct suspect_key key;

	if (!suspects || !suspects->all.n)
		return NULL;
	key = key_of(service, proto, rs);
	return map_find(&suspects->all, &key, sizeof(key), has_key);
}

bool suspects_node_is_dead(const struct suspects *suspects, uint64_t node)
{
	for (size_t i = 0; suspects && i < suspects->dead_nodes.n; i++)
		if (suspects->dead_nodes.v[i] == node)
			return true;
	return false;
}

void suspects_report(struct suspects *suspects, const char *service, const char *port_name, const struct report *report,
		     struct mono now)
{
	struct suspect *s = suspects_find(suspects, service, report->vs.proto, &report->rs);

	if (!s && suspects->all.n >= SUSPECTS_MAX)
		return;
	if (!s) {
		s = xzalloc(sizeof(*s));
		s->key = key_of(service, report->vs.proto, &report->rs);
		s->service = xstrdup(service);
		s->port_name = xstrdup(port_name);
		s->next = s->fails_since = s->works_since = s->returned_at = MONO_NEVER;
		map_add(&suspects->all, &s->key, sizeof(s->key), s);
	}
	s->reset = report->reset;
	if (!s->probing && !mono_set(s->next))
		s->next = now;
}

void suspects_note(struct suspects *suspects, const struct rs_key *from, enum answer answer, struct mono now)
{
	struct suspect *s;

	MAP_EACH(&suspects->all, s) {
		if (s->probing)
			round_note(&s->round, from, answer, now);
		else if (s->why && !mono_set(s->works_since) && answer == ANSWER_ACCEPTED && rs_same(&s->key.rs, from))
			s->next = now; /* it has answered as the sibling of another suspect */
	}
}

/* A node is dead as long as one of its backends says so. */
static void set_why(struct suspects *suspects, struct suspect *suspect, enum ejection why)
{
	const bool of_node = suspect->why == EJECTED_NODE || why == EJECTED_NODE;
	const struct suspect *s;

	suspect->why = why;
	if (!of_node)
		return;
	suspects->dead_nodes.n = 0;
	MAP_EACH(&suspects->all, s)
		if (s->why == EJECTED_NODE && !suspects_node_is_dead(suspects, s->node))
			*vec_push(&suspects->dead_nodes) = s->node;
}

static bool are_siblings(const struct suspect *a, const struct suspect *b)
{
	return a != b && a->key.service == b->key.service && a->key.rs.ip.family == b->key.rs.ip.family &&
	       strcmp(a->port_name, b->port_name) == 0;
}

/* A full queue is silent too. Ejecting it fills those of the others, so leave half of them in service. */
static bool is_spared(const struct suspects *suspects, const struct suspect *suspect, size_t n_backends, struct mono now)
{
	const struct suspect *s;
	size_t silent = 1;

	MAP_EACH(&suspects->all, s)
		silent += s->why == EJECTED_SILENT && are_siblings(s, suspect);
	return 2 * silent > n_backends && now.ms - suspect->fails_since.ms < SUSPECT_SPARED_MS;
}

static void eject(struct suspects *suspects, struct suspect *suspect, enum ejection why, struct mono now)
{
	const bool relapse = mono_set(suspect->returned_at) && now.ms - suspect->returned_at.ms < SUSPECT_RELAPSE_MS;
	struct suspect *s;

	suspect->relapses = relapse ? suspect->relapses + 1 : 0;
	suspects->ejections++;
	set_why(suspects, suspect, why);
	MAP_EACH(&suspects->all, s) /* its control works, so not all refuse */
		s->all_refuse = s->all_refuse && !are_siblings(s, suspect);
	MAP_EACH(&suspects->all, s) /* siblings that work again are needed now */
		if (s->why && mono_set(s->works_since) && are_siblings(s, suspect)) {
			s->works_since.ms = 0;
			s->next = now;
		}
}

static int64_t probation_ms(const struct suspect *s)
{
	int64_t ms = s->relapses ? SUSPECT_PROBATION_MS : 0;

	for (unsigned i = 1; i < s->relapses && ms < SUSPECT_PROBATION_MAX_MS; i++)
		ms *= 2;
	return ms;
}

static void conclude_ejected(struct suspects *suspects, struct suspect *s, enum finding_of_round found, struct mono now)
{
	if (found != FOUND_WORKING) {
		s->works_since = MONO_NEVER;
		if (s->why == EJECTED_NODE && round_node_answers(&s->round))
			set_why(suspects, s, found == FOUND_REFUSING ? EJECTED_REFUSES : EJECTED_SILENT);
		return;
	}
	if (!mono_set(s->works_since))
		s->works_since = now;
	if (now.ms - s->works_since.ms < probation_ms(s))
		return;
	set_why(suspects, s, EJECTED_NOT);
	s->returned_at = now;
	s->next = s->fails_since = s->works_since = MONO_NEVER;
}

void suspects_conclude(struct suspects *suspects, struct suspect *s, enum finding_of_round found, size_t n_backends,
		       struct mono now)
{
	s->probing = false;
	s->rounds++;
	s->next = s->round.ends;
	if (s->why) {
		conclude_ejected(suspects, s, found, now);
		return;
	}
	if (!mono_set(s->fails_since))
		s->fails_since = now;
	if (found == FOUND_ALL_REFUSING && now.ms - s->fails_since.ms >= SUSPECT_ALL_REFUSE_MAX_MS)
		found = FOUND_NO_PROOF;
	s->all_refuse = found == FOUND_ALL_REFUSING && now.ms - s->fails_since.ms >= SUSPECT_ALL_REFUSE_MS;
	switch (found) {
	case FOUND_NOTHING_YET:
	case FOUND_WORKING:
	case FOUND_NO_PROOF:
		s->next = s->fails_since = MONO_NEVER;
		break;
	case FOUND_ALL_REFUSING:
		break;
	case FOUND_REFUSING:
		eject(suspects, s, EJECTED_REFUSES, now);
		break;
	case FOUND_UNREACHABLE:
		eject(suspects, s, EJECTED_UNREACHABLE, now);
		break;
	case FOUND_SILENT:
		if (!is_spared(suspects, s, n_backends, now))
			eject(suspects, s, EJECTED_SILENT, now);
		break;
	case FOUND_DEAD_NODE:
		eject(suspects, s, EJECTED_NODE, now);
		break;
	}
}

void suspects_dismiss(struct suspects *suspects, struct suspect *s)
{
	set_why(suspects, s, EJECTED_NOT);
	s->all_refuse = s->probing = false;
	s->next = s->fails_since = s->works_since = MONO_NEVER;
}

struct mono suspects_tidy(struct suspects *suspects, struct suspect *s, struct mono now)
{
	if (s->probing || mono_set(s->next))
		return s->probing ? s->round.ends : s->next;
	if (mono_set(s->returned_at) && now.ms - s->returned_at.ms < SUSPECT_RELAPSE_MS)
		return mono_after(s->returned_at, SUSPECT_RELAPSE_MS);
	map_remove(&suspects->all, &s->key, sizeof(s->key), s);
	free_suspect(s);
	return MONO_NEVER;
}
