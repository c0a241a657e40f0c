/* Statements for changes by other programs to the kernel, and for the operator's commands. */
#include "scenario/statement.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

/* ---- another program ---- */

static bool hand_attrs(struct play *p, char **a, size_t n, struct vs_attrs *ret)
{
	*ret = (struct vs_attrs){ .sched = "rr" };
	for (size_t i = 0; i < n; i++) {
		int64_t ms;

		if (i + 1 < n && word_is(a[i], "affinity")) {
			if (!word_span(p, a[++i], &ms))
				return false;
			ret->flags = VS_FLAG_PERSISTENT;
			ret->timeout_s = (uint32_t)(ms / 1000);
		} else {
			*ret = (struct vs_attrs){ .flags = ret->flags, .timeout_s = ret->timeout_s };
			(void)snprintf(ret->sched, sizeof(ret->sched), "%s", a[i]);
		}
	}
	return true;
}

static bool done(struct play *p, int rc)
{
	return rc == 0 || p->faulted ? true : play_fail(p, "the kernel answered %s", code_word(rc));
}

static bool hand_rss(struct play *p, const struct vs_key *vs, struct rs_key rs, char **a, size_t n)
{
	int64_t count, weight;
	int rc = 0;

	if (!play_need(p, n, 3) || !word_number(p, a[0], &count) || !word_number(p, a[2], &weight))
		return false;
	for (; count > 0 && rc == 0; count--, next_ip(&rs.ip))
		rc = fake_rs_add(p->w.fake, vs, &rs, (int32_t)weight);
	return done(p, rc);
}

/* foreign rs-add|rs-set VS RS WEIGHT, rs-del VS RS, rss VS RS COUNT weight WEIGHT */
static bool hand_rs(struct play *p, char **a, size_t n)
{
	struct fake_kernel *f = p->w.fake;
	struct vs_key vs;
	struct rs_key rs;
	int64_t weight = 0;

	if (!play_need(p, n, 3) || !word_vs(p, a[1], &vs) || !word_rs(p, a[2], &rs))
		return false;
	if (word_is(a[0], "rss"))
		return hand_rss(p, &vs, rs, a + 3, n - 3);
	if (word_is(a[0], "rs-del"))
		return done(p, EVENTUALLY(p, fake_rs_del(f, &vs, &rs) == 0) ? 0 : -ENOENT);
	if (!play_need(p, n, 4) || !word_number(p, a[3], &weight))
		return false;
	if (word_is(a[0], "rs-add"))
		return done(p, fake_rs_add(f, &vs, &rs, (int32_t)weight));
	return done(p, EVENTUALLY(p, fake_rs_set(f, &vs, &rs, (int32_t)weight) == 0) ? 0 : -ENOENT);
}

/* foreign vs-add|vs-set VS [SCHED] [affinity SPAN], vs-del VS, unserve VS */
static bool hand_vs(struct play *p, char **a, size_t n)
{
	struct fake_kernel *f = p->w.fake;
	struct vs_attrs attrs;
	struct vs_key vs;

	if (!play_need(p, n, 2) || !word_vs(p, a[1], &vs) || !hand_attrs(p, a + 2, n - 2, &attrs))
		return false;
	if (word_is(a[0], "vs-add")) {
		*vec_push(&p->foreign) = xstrdup(a[1]);
		return done(p, fake_vs_add(f, &vs, &attrs));
	}
	if (word_is(a[0], "vs-set"))
		return done(p, EVENTUALLY(p, fake_vs_set(f, &vs, &attrs) == 0) ? 0 : -ESRCH);
	if (word_is(a[0], "unserve"))
		return done(p, EVENTUALLY(p, fake_unserve(f, &vs) == 0) ? 0 : -ENOENT);
	return done(p, EVENTUALLY(p, fake_vs_del(f, &vs) == 0) ? 0 : -ESRCH);
}

static bool hand_addr(struct play *p, char **a, size_t n)
{
	struct fake_kernel *f = p->w.fake;
	struct ip ip;

	if (!play_need(p, n, 2) || !word_ip(p, a[1], &ip))
		return false;
	if (word_is(a[0], "node-ip-add") || word_is(a[0], "node-ip-del"))
		return done(p, fake_node_ip(f, &ip, word_is(a[0], "node-ip-add")));
	if (word_is(a[0], "node-ip-hide") || word_is(a[0], "node-ip-announce")) {
		fake_only_on_lo(f, &ip, word_is(a[0], "node-ip-hide"));
		return true;
	}
	if (word_is(a[0], "addr-add"))
		return done(p, fake_addr_add(f, &ip));
	if (word_is(a[0], "addr-del"))
		return done(p, EVENTUALLY(p, fake_addr_del(f, &ip) == 0) ? 0 : -ENOENT);
	return done(p, EVENTUALLY(p, fake_unguard(f, &ip) == 0) ? 0 : -ENOENT);
}

static bool hand(struct play *p, char **a, size_t n)
{
	struct fake_kernel *f = p->w.fake;

	if (!play_need(p, n, 1))
		return false;
	if (word_is(a[0], "flush-vs"))
		fake_vs_flush(f);
	else if (word_is(a[0], "ipv6-off") || word_is(a[0], "ipv6-on"))
		fake_ipv6_off(f, word_is(a[0], "ipv6-off"));
	else if (word_is(a[0], "flush-addresses"))
		fake_addr_flush(f);
	else if (word_is(a[0], "flush-filter"))
		fake_filter_flush(f);
	else if (word_is(a[0], "damage-filter"))
		fake_filter_damage(f);
	else if (word_is(a[0], "rename-device"))
		fake_device_rename(p->w.fake);
	else if (word_is(a[0], "delete-device"))
		fake_device_del(f);
	else if (!strncmp(a[0], "rs", 2))
		return hand_rs(p, a, n);
	else if (!strncmp(a[0], "vs-", 3) || word_is(a[0], "unserve"))
		return hand_vs(p, a, n);
	else if (!strncmp(a[0], "addr-", 5) || !strncmp(a[0], "node-ip-", 8) || word_is(a[0], "unguard"))
		return hand_addr(p, a, n);
	else
		return play_fail(p, "no foreign statement '%s'", a[0]);
	return true;
}

bool st_foreign(struct play *p, char **a, size_t n)
{
	return hand(p, a, n);
}

/* No event reports the change, so an audit must find it. */
bool st_quietly(struct play *p, char **a, size_t n)
{
	bool ok;

	fake_quiet(p->w.fake, true);
	ok = hand(p, a, n);
	fake_quiet(p->w.fake, false);
	return ok;
}

/* From now on the virtual server of another program counts as sluice's, and its real servers are
 * checked. */
bool st_ours(struct play *p, char **a, size_t n)
{
	struct vs_key vs;

	if (!play_need(p, n, 1) || !word_vs(p, a[0], &vs))
		return false;
	fake_own(p->w.fake, &vs);
	for (size_t i = 0; i < p->foreign.n; i++) {
		if (strcmp(p->foreign.v[i], a[0]))
			continue;
		free(p->foreign.v[i]);
		p->foreign.v[i] = p->foreign.v[--p->foreign.n];
		return true;
	}
	return play_fail(p, "%s was not made by a foreign statement", a[0]);
}

/* sluice made this virtual server but cannot know that any more: its real servers are not checked. */
bool st_theirs(struct play *p, char **a, size_t n)
{
	if (!play_need(p, n, 1))
		return false;
	*vec_push(&p->foreign) = xstrdup(a[0]);
	return true;
}

/* ---- the operator ---- */

static bool order_of(struct play *p, char **a, size_t n, struct drain_order *ret, bool *ret_refused)
{
	size_t *named = &ret->backends.n;

	while (*named < n && backend_parse(a[*named], &ret->backends.v[*named].at) == 0)
		++*named;
	if (!*named)
		return play_fail(p, "'%s' is not a backend", a[0]);
	for (size_t i = *named; i < n; i++) {
		if (word_is(a[i], "force"))
			ret->force = true;
		else if (ret->forget && word_is(a[i], "affinity"))
			ret->forget = FORGET_AFFINITY;
		else if (word_is(a[i], "refused"))
			*ret_refused = true;
		else if (i + 1 < n && word_is(a[i], "as"))
			ret->backends.v->name = a[++i];
		else if (i + 1 < n && word_is(a[i], "of"))
			(void)snprintf(ret->backends.v->service, SERVICE_TEXT, "default/%s", a[++i]);
		else if (i + 1 < n && word_is(a[i], "limit") && limit_parse(a[i + 1], &ret->limit_ms) == 0)
			ret->limited = i++;
		else
			return play_fail(p, "'%s' is not an option of the operator", a[i]);
	}
	return true;
}

static int obey(struct play *p, const struct drain_order *order, struct err *err)
{
	size_t counts[BACKEND_LIST_MAX];

	world_start(&p->w);
	return reconcile_order(p->w.r, order, counts, err);
}

/* operator drain|undrain RS|IP [of SERVICE] [limit D|none] [force] [refused], operator forget RS|IP [of SERVICE] [affinity] */
bool st_operator(struct play *p, char **a, size_t n)
{
	struct drain_order order = { .undrain = n && word_is(a[0], "undrain") };
	struct err err = { "" };
	bool refused = false;

	if (n && word_is(a[0], "forget"))
		order.forget = FORGET_ALL;
	if (!play_need(p, n, 2) || !order_of(p, a + 1, n - 1, &order, &refused))
		return false;
	if (refused) /* after an extra fault there may be no reason to refuse it */
		return p->faulted || obey(p, &order, &err) < 0 ? true : play_fail(p, "the order was not refused");
	return EVENTUALLY(p, obey(p, &order, &err) == 0) ? true : play_fail(p, "the order was refused: %s", err.text);
}

/* check RS of SERVICE fails|passes|cannot-run: the result of its health checks */
bool st_check(struct play *p, char **a, size_t n)
{
	CLEANUP(free_p) char *service = NULL;
	struct rs_key rs;

	if (!play_need(p, n, 4) || !word_rs(p, a[0], &rs))
		return false;
	service = xfmt("default/%s", a[2]);
	world_start(&p->w);
	if (word_is(a[3], "cannot-run"))
		(void)first_checks_not_run(reconcile_detectors(p->w.r), service, &rs);
	else
		checks_result(reconcile_detectors(p->w.r), service, &rs, word_is(a[3], "fails"));
	return true;
}
