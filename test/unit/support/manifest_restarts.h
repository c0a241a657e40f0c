/* For tests: reloads and stops the source of manifest_world.h. */
#pragma once
#include "test/unit/support/manifest_world.h"

static inline struct view_source state_of(const struct world *w)
{
	struct view_source state;

	w->source->v->state(w->source, &state);
	return state;
}

static inline bool has_read(const struct world *w, const char *arg)
{
	return !state_of(w).reading;
}

static inline void reload(struct world *w)
{
	(void)uv_run(&w->loop, UV_RUN_NOWAIT); /* otherwise the events delay the scan */
	w->source->v->rescan(w->source);
	assert_true(run_until(w, has_read, NULL, LIMIT_MS));
}

static inline void stop(struct world *w)
{
	w->source->v->stop(w->source);
	(void)uv_run(&w->loop, UV_RUN_DEFAULT);
	w->source->v->free(w->source);
	w->source = NULL;
	while (w->n_known)
		change_fini(&w->known[--w->n_known]);
	w->n_bursts = w->n_synced = 0;
	text_fini(&w->reports);
	world_model(w);
}
