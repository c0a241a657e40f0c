/* Follows the rule of each firewall mark from one reading of the firewalls to the next. */
#include "core/doctor/lost_marks.h"

#include "core/doctor/firewall_eval.h"

#include <sys/socket.h>

void lost_marks_fini(struct lost_marks *marks)
{
	for (size_t i = 0; i < marks->list.n; i++)
		free(marks->list.v[i].service);
	free(marks->list.v);
	*marks = (struct lost_marks){ 0 };
}

void lost_marks_add(struct lost_marks *wanted, const struct vs_key *key, const char *service)
{
	*vec_push(&wanted->list) = (struct watched_mark){ .key = *key, .service = xstrdup(service) };
}

static int mark_cmp(const void *a, const void *b)
{
	const struct watched_mark *x = a, *y = b;

	return vs_cmp(&x->key, &y->key);
}

static const struct watched_mark *find(const struct lost_marks *marks, struct vs_key key)
{
	const struct watched_mark sought = { .key = key };

	return marks->list.n ? bsearch(&sought, marks->list.v, marks->list.n, sizeof(sought), mark_cmp) : NULL;
}

bool lost_marks_watch(struct lost_marks *marks, struct lost_marks *wanted)
{
	bool any_new = false;

	if (wanted->list.n)
		qsort(wanted->list.v, wanted->list.n, sizeof(*wanted->list.v), mark_cmp);
	for (size_t i = 0; i < wanted->list.n; i++) {
		const struct watched_mark *known = find(marks, wanted->list.v[i].key);

		if (known)
			wanted->list.v[i].rule = known->rule;
		else
			any_new = true;
	}
	lost_marks_fini(marks);
	*marks = *wanted;
	*wanted = (struct lost_marks){ 0 };
	return any_new;
}

static bool has_all_rules(const struct host_info *host_info)
{
	static const enum host_info_text legacy_tables[] = { TEXT_IPTABLES, TEXT_IP6TABLES };

	for (size_t i = 0; i < ARRAY_SIZE(legacy_tables); i++) {
		const char *names = host_info->texts[legacy_tables[i]];

		if (names && *names && !host_info->legacy_read[i])
			return false;
	}
	return !host_info->foreign_error;
}

static bool takes_family(const struct foreign *foreign, const struct foreign_rule *rule, uint8_t family)
{
	const uint8_t named[] = { rule->goal.family, rule->goal.to.ip.family, rule->from.ip.family };

	for (size_t i = 0; i < ARRAY_SIZE(named); i++)
		if (named[i] && named[i] != family)
			return false;
	return foreign_is_of_family(&foreign->chains.v[rule->chain], family);
}

/* ret: by the place of each mark in the list. */
static void find_rules(const struct lost_marks *marks, const struct foreign *foreign, uint8_t family, bool *ret)
{
	for (size_t i = 0; i < foreign->rules.n; i++) {
		const struct foreign_rule *rule = &foreign->rules.v[i];
		const struct watched_mark *mark;

		if (rule->verdict != FOREIGN_MARK || !rule->mark || !takes_family(foreign, rule, family))
			continue;
		mark = find(marks, vs_of_mark(family, rule->mark));
		if (mark)
			ret[mark - marks->list.v] = true;
	}
}

static void see_no_rule(struct mark_rule *rule, const struct foreign *foreign, struct mono now)
{
	if (rule->state == MARK_RULE_UNSEEN || rule->state == MARK_RULE_ABSENT) {
		rule->state = foreign->computed_marks ? MARK_RULE_UNSEEN : MARK_RULE_ABSENT;
	} else if (foreign->computed_marks > rule->computed_marks) { /* a map, for example, may have replaced the rule */
		rule->state = MARK_RULE_SEEN;
	} else if (rule->state == MARK_RULE_SEEN) {
		rule->state = MARK_RULE_MISSING;
		rule->missing_since = now;
	} else if (mono_reached(mono_after(rule->missing_since, LOST_MARK_GRACE_MS), now)) {
		rule->state = MARK_RULE_LOST;
	}
}

void lost_marks_see(struct lost_marks *marks, const struct host_info *host_info, struct mono now)
{
	const struct foreign *foreign = &host_info->foreign;
	CLEANUP(free_p) bool *has_rule = NULL;

	if (!marks->list.n || !has_all_rules(host_info))
		return;
	has_rule = xzalloc(marks->list.n * sizeof(*has_rule));
	find_rules(marks, foreign, AF_INET, has_rule);
	find_rules(marks, foreign, AF_INET6, has_rule);
	for (size_t i = 0; i < marks->list.n; i++) {
		struct mark_rule *rule = &marks->list.v[i].rule;

		if (has_rule[i])
			*rule = (struct mark_rule){ .state = MARK_RULE_SEEN, .computed_marks = foreign->computed_marks };
		else
			see_no_rule(rule, foreign, now);
	}
}

void lost_marks_see_clients(struct lost_marks *marks, bool (*is_idle)(void *ctx, const struct vs_key *key), void *ctx)
{
	for (size_t i = 0; i < marks->list.n; i++) {
		struct watched_mark *mark = &marks->list.v[i];

		mark->rule.is_idle = mark->rule.state == MARK_RULE_ABSENT && is_idle(ctx, &mark->key);
	}
}

/* A site may use only one of the mark's IP families. */
static bool is_unset(const struct lost_marks *marks, const struct watched_mark *mark)
{
	const uint8_t other_family = mark->key.ip.family == AF_INET ? AF_INET6 : AF_INET;
	const struct watched_mark *other = find(marks, vs_of_mark(other_family, vs_mark(&mark->key)));

	return mark->rule.is_idle && (!other || other->rule.is_idle);
}

void lost_marks_raise(const struct lost_marks *marks, const struct problem_check *check)
{
	for (size_t i = 0; i < marks->list.n; i++) {
		const struct watched_mark *mark = &marks->list.v[i];
		char vs[VS_TEXT];

		if (mark->rule.state == MARK_RULE_LOST)
			(void)problem_raise(check, PROBLEM_MARK_LOST, mark->service, vs_format(&mark->key, vs),
					    "%s gets no new connections: the firewall rule that set its mark has gone", vs);
		else if (is_unset(marks, mark))
			(void)problem_raise(check, PROBLEM_MARK_UNSET, mark->service, vs_format(&mark->key, vs),
					    "%s gets no connections: no firewall rule sets its mark", vs);
	}
}
