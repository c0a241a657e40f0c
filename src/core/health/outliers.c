/* Keeps the tables, and collects the next timer and the new verdicts of a run. */
#include "core/health/outliers.h"

#include <string.h>

void outliers_fini(struct outliers *o)
{
	struct map *owners[] = {
		&o->tcp,
		&o->udp,
		&o->nodes,
		&o->one_way_nodes,
		&o->samples[SAMPLES_NEW],
		&o->samples[SAMPLES_OPEN],
		&o->samples[SAMPLES_UDP],
	};
	void *entry;

	for (size_t i = 0; i < ARRAY_SIZE(owners); i++) {
		MAP_EACH(owners[i], entry)
			free(entry);
		map_fini(owners[i]);
	}
	map_fini(&o->failing_nodes);
}

bool outliers_elapsed(struct outliers *o, struct mono since, int64_t ms)
{
	if (!mono_set(since) || mono_reached(mono_after(since, ms), o->now))
		return true;
	o->due = mono_min(o->due, mono_after(since, ms));
	return false;
}

static bool is_at(const void *outlier, const void *at)
{
	return rs_same(&((const struct outlier *)outlier)->id.at, at);
}

void *outlier_find(const struct map *table, const struct rs_key *at)
{
	return map_find(table, at, sizeof(*at), is_at);
}

void *outlier_get(struct map *table, const struct rs_key *at, const void *blank, size_t size)
{
	struct outlier *outlier = outlier_find(table, at), *other;

	if (!outlier) {
		for (size_t place = 0; table->n >= OUTLIERS_MAX && (other = map_next(table, &place));)
			if (other->idle)
				outlier_drop(table, other);
		if (table->n >= OUTLIERS_MAX)
			return NULL;
		outlier = memcpy(xmalloc(size), blank, size);
		outlier->id.at = *at;
		map_add(table, at, sizeof(*at), outlier);
	}
	outlier->idle = false;
	return outlier;
}

void outlier_drop(struct map *table, struct outlier *outlier)
{
	map_remove(table, &outlier->id.at, sizeof(outlier->id.at), outlier);
	free(outlier);
}

void outlier_identify(struct outliers *o, struct outlier *outlier, const struct target *listed)
{
	if (!target_covers(&outlier->id, listed)) {
		outlier_publish(o, outlier, (struct ejected){ 0 }); /* its bucket may change */
		outlier->id = *listed;
	} else if (listed->uid) {
		outlier->id.uid = listed->uid;
	}
}

/* Another slice may list the same backend without its node. */
void outlier_publish(struct outliers *o, struct outlier *outlier, struct ejected verdict)
{
	const size_t by_node = slice_bucket(outlier->id.node, &outlier->id.at.ip), by_ip = slice_bucket(0, &outlier->id.at.ip);

	if (!ejected_equal(&verdict, &outlier->verdict))
		o->changed[by_node] = o->changed[by_ip] = true;
	outlier->verdict = verdict;
	if (ejected_fails(&verdict)) {
		o->has_verdict[by_node] = o->has_verdict[by_ip] = true;
		o->n_verdicts++;
	}
}
