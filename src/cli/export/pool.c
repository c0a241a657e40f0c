/* Decides which servers a Service has, with which weights, which one is its backup, and which check all of them share. */
#include "cli/export/pool.h"

#include "cli/export/trial_notes.h"

/* The entry in the table comes first, and then the configured ones in the order in which they were added. */
static int member_order(const void *pa, const void *pb)
{
	const struct member *a = pa, *b = pb;
	const int by_key = rs_cmp(&a->entry.row.key, &b->entry.row.key);

	if (by_key)
		return by_key;
	if (a->in_table != b->in_table)
		return a->in_table ? -1 : 1;
	return (a->rank > b->rank) - (a->rank < b->rank);
}

static void add_configured(struct pool *pool, const struct lvs_server *server, const struct vs_key *vs)
{
	struct member member = { .configured = server, .rank = pool->members.n };

	member.entry.row.key = lvs_key_in_table(server, vs);
	member.entry.row.attrs.forwarding = server->forwarding;
	member.entry.limited = server->limited;
	*vec_push(&pool->members) = member;
}

static void add_from_table(struct pool *pool, const struct rs_entry *rs, const struct vs_key *vs)
{
	struct member member = { .entry = *rs, .in_table = true, .in_service = rs->weight > 0, .rank = pool->members.n };

	member.entry.row.key = rs_first(&rs->row.key);
	if (!member.entry.row.key.port && !forwarding_is_direct(&rs->row.attrs.forwarding))
		member.entry.row.key.port = vs->port;
	*vec_push(&pool->members) = member;
}

/* Like keepalived, it uses the first definition of a server. */
static void merge_members(struct pool *pool)
{
	struct member *all = pool->members.v;
	size_t n = 0;

	sort_rows(all, pool->members.n, sizeof(*all), member_order);
	for (size_t i = 0; i < pool->members.n; i++) {
		if (!n || !rs_equal(&all[n - 1].entry.row.key, &all[i].entry.row.key))
			all[n++] = all[i];
		else if (!all[n - 1].configured)
			all[n - 1].configured = all[i].configured;
	}
	pool->members.n = n;
}

/* Takes the sorry server's entry out of the members. Returns false if it is a real server too. */
static bool separate_sorry(struct pool *pool, const struct lvs_server *sorry, const struct vs_key *vs, struct translation *t)
{
	const struct rs_key key = lvs_key_in_table(sorry, vs);
	size_t n = 0;
	bool is_real = false;

	for (size_t i = 0; i < pool->members.n; i++) {
		const struct member *m = &pool->members.v[i];
		const bool same = rs_equal(&m->entry.row.key, &key);

		if (same && m->configured)
			is_real = true;
		if (!same || m->configured)
			pool->members.v[n++] = *m;
	}
	pool->members.n = n;
	pool->always_serves = is_real && n == 1;
	if (is_real && n > 1)
		translation_note(t, EFFECT_LOST, "its sorry server is a real server too, and a backend cannot also be a backup");
	return !is_real;
}

/* The way of the majority of the members in service, if there is a majority. */
static struct forwarding usual_way(const struct pool *pool)
{
	struct forwarding way = pool->members.v[0].entry.row.attrs.forwarding;
	size_t lead = 0;

	for (size_t i = 0; i < pool->members.n; i++) {
		const struct member *m = &pool->members.v[i];

		if (!m->in_service)
			continue;
		if (!lead)
			way = m->entry.row.attrs.forwarding;
		if (forwarding_equal(&way, &m->entry.row.attrs.forwarding))
			lead++;
		else
			lead--;
	}
	return way;
}

/* IPVS delivers to the director itself with any way of forwarding. A manifest cannot have a loopback address. */
static void take_sorry(const struct old_director *director, const struct lvs_server *sorry, const struct vs_key *vs,
		       struct translation *t, struct pool *pool)
{
	const struct ip *near = pool->members.n ? &pool->members.v[0].entry.row.key.ip : &vs->ip;
	struct rs_key key = lvs_key_in_table(sorry, vs);
	char name[RS_TEXT], own[FORWARDING_TEXT], ip[IP_TEXT];
	const bool same_port = key.port == vs->port || !forwarding_is_direct(&pool->way);

	(void)rs_format(&key, name);
	if (key.ip.family != vs->ip.family) {
		translation_note(t, EFFECT_LOST, "sorry server %s has another address family", name);
		return;
	}
	if (!forwarding_equal(&sorry->forwarding, &pool->way) && !(old_director_has(director, &key.ip) && same_port)) {
		translation_note(t, EFFECT_LOST, "a Service has one way of forwarding, but sorry server %s has its own, %s", name,
				 forwarding_format(&sorry->forwarding, own));
		return;
	}
	if (ip_is_loopback(&key.ip)) {
		if (!old_director_address(director, &vs->ip, near, &key.ip)) {
			translation_note(t, EFFECT_LOST, "sorry server %s needs an address that stays with this director", name);
			return;
		}
		notes_tally(t->general, NOTE_ADVICE, t->subject,
			    "the sorry server is this director, and is exported as %s: let it listen there too. "
			    "Export on each director, and do not copy this file",
			    ip_format(&key.ip, ip));
	}
	for (size_t i = 0; i < pool->members.n; i++) {
		if (rs_equal(&pool->members.v[i].entry.row.key, &key)) {
			translation_note(t, EFFECT_LOST, "this director is a real server, and cannot also be a backup");
			return;
		}
	}
	pool->has_backup = true;
	pool->backup_stays = sorry->stays_in_table;
	pool->backup = key;
}

/* NULL: the old program never gives it connections, or does not know it. Then its check does not matter. */
static const struct lvs_server *counted(const struct member *m)
{
	return m->configured && (m->configured->weight || m->in_service) ? m->configured : NULL;
}

static uint16_t check_port(const struct member *m)
{
	return m->configured->check.port ? m->configured->check.port : m->entry.row.key.port;
}

/* How the checks of the members compare with the first one. */
struct comparison {
	const struct member *first, *other_request, *other_timing, *other_port; /* NULL: none */
	bool own_ports;                                                         /* each is checked at its own port */
	bool any_lost, any_weaker;
};

static void compare_check(struct comparison *c, const struct member *m)
{
	const struct check *first = &c->first->configured->check;
	struct check check = m->configured->check;

	if (check_port(m) != m->entry.row.key.port)
		c->own_ports = false;
	if (check_port(m) != check_port(c->first))
		c->other_port = m;
	check.port = first->port;
	if (first->kind == CHECK_NONE && check.kind == CHECK_NONE)
		return;
	if (!check_equal(first, &check))
		c->other_timing = m;
	check.interval_ms = first->interval_ms;
	check.timeout_ms = first->timeout_ms;
	check.fall = first->fall;
	check.retry_ms = first->retry_ms;
	if (!check_equal(first, &check))
		c->other_request = m;
}

static struct comparison compare_checks(const struct pool *pool)
{
	struct comparison c = { .own_ports = true };

	for (size_t i = 0; i < pool->members.n; i++) {
		const struct member *m = &pool->members.v[i];

		if (!counted(m))
			continue;
		if (m->configured->checking == LVS_LOST)
			c.any_lost = true;
		if (m->configured->checking == LVS_WEAKER)
			c.any_weaker = true;
		if (!c.first)
			c.first = m;
		compare_check(&c, m);
	}
	if (!c.other_request && !c.own_ports && c.first && c.first->configured->checking != LVS_UNCHECKED)
		c.other_request = c.other_port;
	return c;
}

/* Returns whether a server that passes pool->check would also pass its old one. */
static bool take_check(struct pool *pool, const struct vs_key *vs, struct translation *t)
{
	const struct comparison c = compare_checks(pool);
	const struct member *other = c.other_request ? c.other_request : c.other_timing;
	char first[RS_TEXT], second[RS_TEXT];

	if (!c.first || c.any_lost)
		return false;
	if (other)
		translation_note(t, EFFECT_LOST, "a Service has one check, but those of %s and %s differ%s",
				 rs_format(&c.first->entry.row.key, first), rs_format(&other->entry.row.key, second),
				 c.other_request ? ". It gets none: write one that suits all" :
						   " in their timing. It gets the first");
	if (c.other_request || c.first->configured->checking == LVS_UNCHECKED)
		return false;
	pool->check = c.first->configured->check;
	pool->check.port = c.own_ports ? 0 : check_port(c.first);
	/* A TCP check without a port counts as a mistake in a Service without a TCP port, unless the servers' ports differ. */
	if (vs->proto != PROTO_TCP && check_connects(&pool->check) && !c.other_port)
		pool->check.port = check_port(c.first);
	return !c.any_weaker;
}

static void note_dynamic_weight(const struct member *m, struct translation *t)
{
	const bool has_failed = !m->in_table || (!m->in_service && m->configured->stays_in_table);

	if (has_failed || m->entry.weight == m->configured->weight)
		notes_tally(t->general, NOTE_ADVICE, t->subject, "its script no longer sets weights (misc_dynamic)");
	else
		notes_tally(t->general, NOTE_LOSS, t->subject,
			    "its script has set a weight (misc_dynamic), and sluice keeps that one for good");
}

static void take_wrapper(const struct old_director *director, const struct vs_key *vs, struct translation *t, struct pool *pool)
{
	CLEANUP(free_p) struct wrapped_server *servers = xzalloc((pool->members.n + 1) * sizeof(*servers));
	size_t n = 0;

	for (size_t i = 0; i < pool->members.n; i++) {
		const struct member *m = &pool->members.v[i];

		if (!m->configured || !m->configured->command)
			continue;
		servers[n++] = (struct wrapped_server){ m->entry.row.key, m->configured->command };
		if (m->configured->command->sets_weight)
			note_dynamic_weight(m, t);
	}
	if (pool->has_backup)
		servers[n++] = (struct wrapped_server){ .key = pool->backup };
	pool->check.host = wrappers_add(director->wrappers, vs, servers, n);
	if (director->wrapper_stage == WRAPPERS_MISSING)
		notes_tally(t->general, NOTE_LOSS, t->subject,
			    "its MISC_CHECK needs a script in " SCRIPT_FOLDER ", which `sluice take-over` writes. "
			    "Without that script, no server serves after a boot");
}

/* Then the table does not show whether it works. */
static bool is_suspended(const struct pool *pool, const struct member *m)
{
	return pool->is_standby && m->configured && m->configured->suspends;
}

/* Does a trial show that something other than its check keeps it out? Silence proves nothing: servers limit their ICMP errors. */
static bool is_kept_out(const struct pool *pool, const struct member *m, struct trials *trials, struct translation *t)
{
	const struct rs_key *key = &m->entry.row.key;

	if (is_suspended(pool, m) || check_silence_passes(&pool->check)) {
		if (m->in_table)
			trial_note_untried(key, t);
		return false;
	}
	return trial_note_out_of_service(trials_get(trials, &pool->check, key), key, m->configured->weight, t);
}

/* For a member that is out of service. exact_check: the exported one demands as much as the old one. */
static void restore_weight(const struct pool *pool, struct member *m, bool exact_check, struct trials *trials,
			   struct translation *t)
{
	const struct lvs_server *server = m->configured;
	const struct rs_key *key = &m->entry.row.key;
	char name[RS_TEXT];

	(void)rs_format(key, name);
	if (!server) {
		translation_note(t, EFFECT_NONE,
				 "server %s has weight 0, so it drains. If it only fails a check, give it its weight", name);
	} else if (exact_check && (!m->in_table || server->stays_in_table)) {
		if (!server->weight || is_kept_out(pool, m, trials, t))
			return;
		m->entry.weight = server->weight;
		m->entry.row.attrs.weight = server->weight < UINT16_MAX ? (uint16_t)server->weight : UINT16_MAX;
	} else if (server->weight) {
		translation_note(t, EFFECT_NONE,
				 "server %s is out of service, and no exported check explains that. It has weight 0 "
				 "here, and %u in the configuration",
				 name, server->weight);
	}
}

/* A real server that is also the sorry server is in service whether it fails or not. */
static void try_in_service(const struct pool *pool, struct trials *trials, struct translation *t)
{
	if (pool->check.kind == CHECK_NONE || pool->always_serves)
		return;
	for (size_t i = 0; i < pool->members.n; i++) {
		const struct member *m = &pool->members.v[i];
		struct check_trial *trial;

		if (!m->in_service || is_suspended(pool, m))
			continue;
		trial = trials_get(trials, &pool->check, &m->entry.row.key);
		trial->in_service = true;
		trial_note_in_service(trial, &m->entry.row.key, t);
	}
}

static void take_weights(struct pool *pool, bool exact_check, struct trials *trials, struct translation *t)
{
	for (size_t i = 0; i < pool->members.n; i++) {
		struct member *m = &pool->members.v[i];
		char name[RS_TEXT];

		if (counted(m)) {
			pool->any_stays |= m->configured->stays_in_table;
			pool->any_leaves |= !m->configured->stays_in_table;
		}
		if (!m->in_service)
			restore_weight(pool, m, exact_check, trials, t);
		else if (!m->configured && pool->check.kind != CHECK_NONE)
			translation_note(t, EFFECT_NONE,
					 "server %s is not in the configuration, and gets the check of the others",
					 rs_format(&m->entry.row.key, name));
	}
}

void pool_join(const struct old_director *director, const struct survey_vs *vs, const struct definitions *definitions,
	       struct translation *t, struct pool *ret)
{
	const struct vs_key *key = &vs->entry.key;
	const struct ip *address = vs_kind(key) == KEY_MARK ? &t->draft.role_ip : &key->ip;
	const struct lvs_server *sorry = NULL;
	CLEANUP(trials_fini) struct trials never_sent = { 0 };
	struct trials *trials = director->trials;
	bool exact_check;

	*ret = (struct pool){ .check = CHECK_STANDARD, .is_standby = !old_director_has(director, address) };
	for (size_t i = 0; i < vs->servers.n; i++)
		add_from_table(ret, &vs->servers.v[i], key);
	for (size_t d = 0; d < definitions->list.n; d++) {
		const struct lvs_virtual *virtual = definitions->list.v[d];

		for (size_t i = 0; i < virtual->n_servers; i++)
			add_configured(ret, &virtual->servers[i], key);
		if (sorry && virtual->sorry)
			translation_note(t, EFFECT_LOST, "several blocks define it with a sorry server: join them");
		else if (virtual->sorry)
			sorry = virtual->sorry;
	}
	merge_members(ret);
	if (sorry && !separate_sorry(ret, sorry, key, t))
		sorry = NULL;
	if (ret->members.n)
		ret->way = usual_way(ret);
	else if (sorry)
		ret->way = sorry->forwarding;
	if (sorry)
		take_sorry(director, sorry, key, t, ret);
	exact_check = take_check(ret, key, t);
	if (ret->check.kind == CHECK_SCRIPT) {
		take_wrapper(director, key, t, ret);
		if (director->wrapper_stage != WRAPPERS_INSTALLED)
			trials = &never_sent;
	}
	take_weights(ret, exact_check, trials, t);
	try_in_service(ret, trials, t);
}

void pool_fini(struct pool *pool)
{
	free(pool->members.v);
}
