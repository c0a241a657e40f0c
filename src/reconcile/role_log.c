/* Logs a director's role at its start, and each change of it. A fail-over of many addresses takes one line. */
#include "reconcile/pass.h"

#include "base/log.h"
#include "base/text.h"
#include "core/wanted/director.h"

#define ADDRESSES_NAMED 5

void role_log_compare(const struct reconcile *r, const struct compiled *before, const struct compiled *now,
		      struct role_changes *changes)
{
	if (r->dry || !r->options.facts.vrrp)
		return;
	for (size_t i = 0; i < now->n_vss; i++) {
		const struct wanted_vs *w = &now->vss[i], *old = before ? compiled_find(before, &w->key) : NULL;
		const enum director_role role = director_shown_role(w);
		const bool is_news = old ? director_shown_role(old) != role : !reconcile_ready(r);

		if (is_news && role != ROLE_NONE)
			ips_set(role == ROLE_ACTIVE ? &changes->active : &changes->standby, compiled_role_ip(now, &w->key), true);
	}
}

static void log_role(const char *role, const struct ips *addresses)
{
	CLEANUP(text_fini) struct text list = { 0 };
	const size_t n = addresses->list.n;
	char ip[IP_TEXT];

	if (!n)
		return;
	for (size_t i = 0; i < n && i < ADDRESSES_NAMED; i++)
		text_add(&list, "%s%s", i ? ", " : "", ip_format(&addresses->list.v[i], ip));
	if (n > ADDRESSES_NAMED)
		text_add(&list, " and %zu more", n - ADDRESSES_NAMED);
	log_info("this director is now %s for %s", role, text_str(&list));
}

void role_log_finish(struct role_changes *changes)
{
	log_role("active", &changes->active);
	log_role("the standby", &changes->standby);
	free(changes->active.list.v);
	free(changes->standby.list.v);
}
