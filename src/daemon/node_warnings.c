/* Logs the warnings of doctor_judge_daemon(), each once. */
#include "daemon/node_warnings.h"

#include "base/log.h"
#include "kernel/survey_read.h"
#include "reconcile/reconcile.h"

#define LOOK_AGAIN_MS 2000

static void add_service(void *ctx, const struct vs_key *vs)
{
	*vec_push(&((struct survey *)ctx)->services) = *vs;
}

void node_warnings_look(struct node_warnings *w)
{
	struct findings now = { 0 };
	struct survey survey;

	survey_read_running(&survey);
	survey.masquerade_all = w->masquerade_all;
	w->looked = mono_now();
	w->served = w->reconcile && reconcile_ready(w->reconcile);
	if (w->served && doctor_needs_services(&survey.foreign))
		reconcile_each_served(w->reconcile, add_service, &survey);
	doctor_judge_daemon(&survey, &now);
	for (size_t i = 0; i < now.rows.n; i++) {
		const struct finding *f = &now.rows.v[i];

		if (f->level >= DOCTOR_WARNING && !findings_have(&w->said, f->entry, f->level))
			log_warn("%s: %s; to fix it: %s", f->entry, f->found, f->advice);
	}
	findings_fini(&w->said);
	survey_fini(&survey);
	w->said = now;
}

static bool is_good(const struct node_warnings *w)
{
	for (size_t i = 0; i < w->said.rows.n; i++)
		if (w->said.rows.v[i].level >= DOCTOR_WARNING)
			return false;
	return true;
}

void node_warnings_view(struct node_warnings *w, struct view *view)
{
	if ((!is_good(w) || w->served != reconcile_ready(w->reconcile)) && mono_reached(mono_after(w->looked, LOOK_AGAIN_MS), mono_now()))
		node_warnings_look(w);
	view_add_findings(view, &w->said);
}
