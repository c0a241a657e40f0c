/* Saves a director's operator drains, and restores them after a boot. core/weight decides when a restored one yields. */
#include "reconcile/pass.h"

#include "base/log.h"
#include "store/lasting_drains.h"

#include <errno.h>

/* A bad disk must not stop a drain, so this only raises a problem. */
void restored_drains_save(struct reconcile *r)
{
	struct problem_check check;
	struct err err;

	if (!r->options.drains_file)
		return;
	check = problems_check(&r->problems, "saved drains", pass_now(r));
	r->drains_unsaved = lasting_drains_write(r->options.drains_file, &r->overrides.drains, &err) < 0;
	if (r->drains_unsaved)
		(void)problem_raise(&check, PROBLEM_DRAINS_UNSAVED, "operator drains", NULL, "not saved for the next boot: %s",
				    err.text);
	problems_commit(&check);
}

void reconcile_retry_saving(struct reconcile *r)
{
	if (r->drains_unsaved)
		restored_drains_save(r);
}

/* A deadline was on the clock of the last boot. Without one, the drain cuts nothing that its operator wanted to keep. */
static void restore(struct reconcile *r, struct operator_drain drain)
{
	char at[BACKEND_TEXT];

	drain.since = pass_now(r);
	drain.boots++;
	operator_store(r, &drain);
	log_info("drain-restored backend=%s%s%s (an operator ran `sluice drain` before this boot)",
		 backend_format(&drain.backend.at, at), *drain.backend.service ? " of " : "", drain.backend.service);
}

/* A whole journal decides alone. That it exists is not enough: the first start after a boot may have failed. */
void restored_drains_load(struct reconcile *r)
{
	const char *path = r->options.drains_file;
	const bool may_lack_drains = path && journal_adopting(r->journal);
	struct operator_drains saved = { 0 };
	struct err err;
	int rc = path ? lasting_drains_read(path, &saved, &err) : -ENOENT;

	if (rc == 0 && !r->options.trusts_drains_file)
		rc = err_set(&err, -ESTALE,
			     "may be outdated: the disk is read-only or another machine's, or a sluice of an older "
			     "version or with other --manifests has run since");
	if (rc < 0 && rc != -ENOENT && may_lack_drains)
		log_warn("%s %s; starting without its operator drains", path, err.text);
	for (size_t i = 0; rc == 0 && i < saved.list.n; i++) {
		struct operator_drain *known = operator_drains_get(&r->overrides.drains, &saved.list.v[i].backend);

		if (known)
			known->boots = saved.list.v[i].boots;
		else if (may_lack_drains)
			restore(r, saved.list.v[i]);
	}
	free(saved.list.v);
	restored_drains_save(r);
}

struct later_drain {
	const struct reconcile *r;
	const struct backend_list *backends;
};

static void log_yielding(void *ctx, const struct wanted_vs *vs, const char *service)
{
	const struct later_drain *later = ctx;
	char key[VS_TEXT];
	bool is_hit = false;

	for (size_t i = 0; i < vs->n_rs && !is_hit; i++)
		is_hit = backend_list_find(later->backends, service, &vs->rs[i].key);
	if (is_hit && weights_of(&later->r->overrides, service, vs).yielding_boots)
		log_warn("vs=%s service=%s: all servers are drained, so the drains from before a boot yield here. "
			 "`sluice undrain` ends one, and `sluice drain --force` enforces it",
			 vs_format(&vs->key, key), service);
}

void restored_drains_log_yielding(const struct reconcile *r, const struct backend_list *later)
{
	if (r->options.drains_file)
		wanted_each(r->wanted, log_yielding, &(struct later_drain){ r, later });
}
